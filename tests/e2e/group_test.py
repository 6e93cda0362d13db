# SPDX-License-Identifier: MPL-2.0
"""The control socket's group: its members look, and change nothing; what a stranger is advised
works when it is followed to the letter.  Needs root, to be several users."""

import os
import re
import shutil
import signal
import subprocess

from federation import BIN, Federation, check, die_with_parent, free_port_pair, main, wait_until
from skips import skip

OWNER, MEMBER, GROUP = 2001, 2002, 2001


def run_as(uid, groups, *command):
    return subprocess.run(["setpriv", "--reuid=%d" % uid, "--regid=%d" % uid, groups, *command],
                          capture_output=True, text=True, stdin=subprocess.DEVNULL, timeout=60)


def ask(socket, groups, *words, uid=MEMBER):
    return run_as(uid, groups, "chapterctl", "-s", socket, *words)


def offer_programs(directory):
    """To all users: the checkout may lie in somebody's home."""
    os.mkdir(directory, 0o755)
    for name in ("chapterd", "chapterctl"):
        shutil.copy(os.path.join(BIN, name), directory)
    os.environ["PATH"] = directory + ":" + os.environ["PATH"]


def test_the_group_looks():
    if os.geteuid() != 0 or not shutil.which("setpriv"):
        skip("acting as other users needs root and setpriv")
        return
    with Federation() as f:
        os.chmod(f.dir, 0o755)
        home = os.path.join(f.dir, "home")
        os.mkdir(home, 0o755)
        os.chown(home, OWNER, OWNER)
        place, port = os.path.join(home, "hq"), free_port_pair()
        offer_programs(os.path.join(f.dir, "bin"))
        made = run_as(OWNER, "--clear-groups", "sh", "-c", "umask 077; exec \"$@\"", "sh", "chapterd",
                      "init", "--hq", "--dir", place, "--listen", "127.0.0.1:%d" % port)
        check(made.returncode == 0, made.stderr)
        check(os.stat(place).st_mode & 0o777 == 0o710, "its mode, whatever the umask")
        process = subprocess.Popen(
            ["setpriv", "--reuid=%d" % OWNER, "--regid=%d" % GROUP, "--clear-groups", "chapterd",
             "run", "--dir", place], stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
        socket, member = os.path.join(place, "control.sock"), "--groups=%d" % GROUP
        try:
            wait_until(lambda: ask(socket, member, "status").returncode == 0, 20,
                       "a member of the group sees the status")
            for words in (["counts"], ["explain", "hq"], ["chapters", "list"], ["check"]):
                check(ask(socket, member, *words).returncode == 0, words)
            for words in (["members", "add", "name=Ann"], ["invite", "fr"], ["keys", "rotate"],
                          ["members", "list"], ["backup", os.path.join(home, "copy")],
                          ["members", "list", "--removed"], ["source", "show"], ["source", "run"],
                          ["source", "set", os.path.join(home, "list")], ["source", "remove"],
                          ["members", "history", "01890a5d-ac96-774b-bcce-b302099a8057"],
                          ["tiers", "set", "email=chapter"], ["compact"]):
                done = ask(socket, member, *words)
                check(done.returncode == 1 and "only root and the user" in done.stderr and
                      "sudo chapterctl -s %s %s" % (socket, " ".join(words)) in
                      " ".join(done.stderr.split()), (words, done.stderr))
            check(run_as(MEMBER, member, "ls", place).returncode != 0, "nor reads the directory")
            check(ask(socket, "--clear-groups", "members", "add", "name=Ann",
                      uid=OWNER).returncode == 0, "the owner writes")
            # a directory of an earlier version: the advice opens it
            for mode, steps in ((0o710, []), (0o700, ["chmod g+x " + place])):
                os.chmod(place, mode)
                told = ask(socket, "--clear-groups", "status")
                text = " ".join(told.stderr.split())
                check("sudo chapterctl -s %s status " % socket in text, text)
                check(ask(socket, "--clear-groups", "check").returncode == 3, "unknown to check")
                check(told.returncode == 3 and "usermod -aG %d " % GROUP in text, text)
                advised = re.findall(r"sudo (chmod g\+x [^ ,]+)", text)
                check(advised == steps, text)
                for step in advised:
                    subprocess.run(step.split(), check=True)
                check(ask(socket, member, "status").returncode == 0, "as a member of that group")
        finally:
            process.send_signal(signal.SIGTERM)
            process.wait(20)


if __name__ == "__main__":
    main(test_the_group_looks)
