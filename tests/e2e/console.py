# SPDX-License-Identifier: MPL-2.0
"""An interactive shell in a pseudo-terminal of 80 columns, as a person has it."""

import contextlib
import fcntl
import os
import pty
import re
import select
import signal
import struct
import termios
import time

from federation import SLOW, check

NOBODY = 65534
WAIT_SECONDS = 150
DONE = re.compile(r"^finished with (\d+)$", re.MULTILINE)


class Console:
    """with Console(home, path) as console: console.paste("..."); ...

    With ordinary=True, root's shell runs as the user nobody, who gets the home directory."""

    def __init__(self, home, path, ordinary=False, **variables):
        command = ["bash", "--norc", "--noediting"]
        if ordinary and os.geteuid() == 0:
            os.chown(home, NOBODY, NOBODY)
            command = ["setpriv", "--reuid", str(NOBODY), "--regid", str(NOBODY),
                       "--clear-groups", *command]
        environment = {"HOME": home, "PATH": path, "TERM": "dumb", "LC_ALL": "C.UTF-8",
                       "HISTFILE": "", "PS1": "", "PS2": "", **variables}
        self.unread = b""
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            try:
                os.chdir(home)
                os.execvpe(command[0], command, environment)
            finally:
                os._exit(127)
        fcntl.ioctl(self.terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, 80, 0, 0))
        self.paste("stty -echo")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(FileNotFoundError):
            with open("/proc/%d/task/%d/children" % (self.pid, self.pid)) as children:
                for job in children.read().split():
                    with contextlib.suppress(ProcessLookupError):
                        os.killpg(int(job), signal.SIGKILL)
        os.kill(self.pid, signal.SIGKILL)
        os.waitpid(self.pid, 0)
        os.close(self.terminal)

    def type(self, text):
        os.write(self.terminal, text.encode())

    def read_until(self, pattern):
        """Return the screen up to the end of the first line that matches."""
        deadline = time.monotonic() + WAIT_SECONDS * SLOW
        while True:
            screen = self.unread.decode(errors="replace").replace("\r\n", "\n")
            found = re.search(pattern, screen[:screen.rfind("\n") + 1])
            if found:
                self.unread = b""
                return screen
            check(time.monotonic() < deadline, "the terminal hangs after:\n" + screen[-1500:])
            if select.select([self.terminal], [], [], 1)[0]:
                self.unread += os.read(self.terminal, 65536)

    def paste(self, text, status=0):
        """Send all lines at once, as if they were typed.  Return what they print."""
        self.type(text.rstrip("\n") + "\nprintf '\\nfinished with %s\\n' $?\n")
        screen = self.read_until(DONE)
        found = DONE.search(screen)
        check(int(found[1]) == status, "%s\nexit status %s:\n%s" % (text, found[1], screen))
        return screen[:found.start() - 1]
