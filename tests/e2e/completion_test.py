# SPDX-License-Identifier: MPL-2.0
"""What bash, zsh and fish offer when somebody presses Tab after a piece of a chapterctl command:
each shell that is installed is asked, with a real daemon behind it."""

import os
import pty
import re
import select
import shutil
import subprocess

from federation import BIN, Federation, check, main, wait_until
from skips import skip

# What was typed, what must be offered, and what must not.
TYPED = [
    ("chapterctl mem", ["members"], ["status"]),
    ("chapterctl members ", ["list", "show", "erase"], ["status", "rotate"]),
    ("chapterctl members list --st", ["--status"], ["--search"]),
    ("chapterctl members list --status ", ["active", "lapsed"], ["organization"]),
    ("chapterctl counts --by ", ["chapter", "country", "month"], ["active"]),
    ("chapterctl --json chapters show ", ["fr", "hq", "lu"], ["list"]),
    ("chapterctl members list --chapter ", ["fr", "hq", "lu"], ["--kind"]),
    ("chapterctl members edit ID ki", ["kind="], ["name="]),
    ("chapterctl --color=a", ["auto", "always"], ["never"]),
    ("chapterctl chapters -t 5 show --color never ", ["fr", "hq", "lu"], ["list"]),
    ("chapterctl status --di", ["--dir"], ["--json"]),
    ("chapterctl status --dir ./re", ["report one"], ["other"]),
    ("chapterctl invite re", ["revoke"], ["list"]),
    ("chapterctl help chap", ["chapters"], ["counts"]),
    ("chapterctl backup ./re", ["report one"], ["other"]),
]


class Terminal:
    """A shell that believes that somebody sits before it."""

    def __init__(self, command, env, directory):
        self.text = ""
        self.pid, self.fd = pty.fork()
        if self.pid == 0:
            os.chdir(directory)
            os.execvpe(command[0], command, env)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        os.close(self.fd)  # hangs up
        os.waitpid(self.pid, 0)

    def type(self, text):
        os.write(self.fd, text.encode())

    def read(self):
        """All that it has printed since the last forget(), without the terminal's escapes."""
        while select.select([self.fd], [], [], 0)[0]:
            self.text += os.read(self.fd, 65536).decode(errors="replace")
        return re.sub(r"\x1b\[[0-9;?]*[A-Za-z]|\x1b[=>]|\x07|\r", "", self.text)

    def expect(self, pattern, text):
        return wait_until(lambda: re.search(pattern, self.read(), re.S), 20, text)

    def forget(self):
        self.read()
        self.text = ""


def offers_of_terminal(f, shell, command, begin):
    """The shell's own list after Tab; a word that is alone is put into the line instead."""
    env = dict(os.environ, PATH=BIN + os.pathsep + os.environ["PATH"], TERM="xterm", HOME=f.dir,
               CHAPTERD_SOCKET=f.hq.socket, COLUMNS="200", LINES="50", LC_ALL="C.UTF-8")
    with Terminal(command, env, f.work) as terminal:
        # echo's quotes keep the command itself from being taken for its output
        terminal.type(begin + "; stty cols 200; PS1='at''> '; echo rea''dy\n")
        terminal.expect("ready.*at> ", shell + " is ready")
        for typed, expected, others in TYPED:
            terminal.forget()
            terminal.type(typed + "\t\t")
            for word in expected:
                shown = word.replace(" ", r"\\? ")
                terminal.expect(r"(^|[^-\w])%s(?![-\w])" % shown,
                                "%s offers %s after \"%s\": %r" % (
                                    shell, word, typed, terminal.read()))
            text = terminal.read().replace(typed, "")
            for word in others:
                check(not re.search(r"(^|[^-\w])%s(?![-\w])" % word, text),
                      "%s offers %s after \"%s\": %r" % (shell, word, typed, text))
            terminal.type("\x15\x0b")  # empties the line
            terminal.forget()
            terminal.type("echo ne''xt\n")
            terminal.expect("next\n.*at> ", shell + " goes on")


def test_bash():
    with Completed() as f:
        offers_of_terminal(f, "bash", ["bash", "--norc", "--noprofile", "-i"],
                           "source <(chapterctl completion bash)"
                           "; bind 'set show-all-if-ambiguous on'; bind 'set page-completions off'"
                           "; bind 'set enable-bracketed-paste off'")


def test_zsh():
    if shutil.which("zsh") is None:
        skip("zsh is not installed")
        return
    with Completed() as f:
        offers_of_terminal(f, "zsh", ["zsh", "-f", "-i"],
                           "autoload -Uz compinit; compinit -D -u; unsetopt list_beep"
                           "; source <(chapterctl completion zsh)")


def test_fish():
    if shutil.which("fish") is None:
        skip("fish is not installed")
        return
    with Completed() as f:
        env = dict(os.environ, PATH=BIN + os.pathsep + os.environ["PATH"], HOME=f.dir,
                   CHAPTERD_SOCKET=f.hq.socket)
        for typed, expected, others in TYPED:
            out = subprocess.run(
                ["fish", "--no-config", "-c",
                 "chapterctl completion fish | source; complete -C '%s'" % typed],
                env=env, cwd=f.work, check=True, capture_output=True, text=True).stdout
            offered = {re.sub(r"^--color=|^\./", "", line.split("\t")[0]).replace("\\ ", " ")
                       for line in out.splitlines()}
            check(offered.issuperset(expected) and not offered.intersection(others),
                  "fish offers %s after \"%s\"" % (sorted(offered), typed))


class Completed(Federation):
    """HQ, fr and lu, and a directory with files to choose from."""

    def __enter__(self):
        super().__enter__()
        self.work = os.path.join(self.dir, "work")
        os.mkdir(self.work)
        for name in ("report one", "other"):
            with open(os.path.join(self.work, name), "w"):
                pass
        self.join("fr", listen=False)
        self.join("lu", listen=False)
        return self


def test_without_a_daemon():
    """No chapters are offered then, and no error is in the way."""
    for words in (["chapters", "show", ""], [""], ["-s"], ["-s", ""], ["no", "such", ""]):
        run = subprocess.run([os.path.join(BIN, "chapterctl"), "-s", "/nowhere/control.sock",
                              "completion", "offer", "--", *words], capture_output=True, text=True)
        check(run.returncode == 0 and run.stderr == "", "%s: %s" % (words, run))


if __name__ == "__main__":
    main(test_without_a_daemon, test_bash, test_zsh, test_fish)
