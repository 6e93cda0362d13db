# SPDX-License-Identifier: MPL-2.0
"""Test `chapterd host` without a booted system.

The machine is that of service_test.py.  Its mock `systemctl` runs the real commands of the
generated units, as their users.  `tests/package --hosting` tests systemd and the reverse proxy."""

import itertools
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from federation import BIN, SLOW, Federation, Node, check, main, wait_until
from service_test import NAMESPACES, Machine
from skips import skip_all

NODES, BACKUPS = "/var/lib/chapterd-host", "/var/backups/chapterd-host"
SYSTEMCTL = r"""#!/bin/sh
for unit; do :; done
name=${unit#*@}
name=${name%.service}
here=${0%/*}
. /etc/chapterd/host.env

setting() {
    sed -n "s,%i,$name,g; s,=[^ ]*/bin/,=,; s,[$]{DOMAIN},$DOMAIN,; s,^$2=,,p" "$here/../units/$1"
}
command_of() {
    user=$(setting "$1" User)
    echo "setpriv --reuid $user --regid $user --clear-groups $(setting "$1" ExecStart)"
}
answers() {
    chapterd host ctl "$name" -t 1 version >/dev/null 2>&1
}

case "$*" in
*LoadState*) echo loaded ;;
*ActiveState*) [ -f "/run/$name.pid" ] && echo active || echo inactive ;;
*" enable --now "* | *" start "*)
    [ -e "$(setting chapterd@.service AssertPathExists)" ] || exit 1
    [ ! -f "/run/$name.pid" ] || exit 0
    exec </dev/null >>"$here/../log" 2>&1
    $(command_of chapterd@.service) &
    echo $! >"/run/$name.pid"
    until answers; do kill -0 $! && sleep 0.05 || exit 1; done
    setsid unshare --net sh -c "ip link set lo up; $(command_of chapterd-web@.service) &
        systemd-socket-activate -l $(setting chapterd-relay@.socket ListenStream) \
        $(command_of chapterd-relay@.service)" &
    echo $! >"/run/$name.group" ;;
*" stop "*)
    [ -f "/run/$name.pid" ] || exit 0
    # Leave the last edits in the redo log, as a daemon does that has to be killed.
    kill -9 "$(cat "/run/$name.pid")" "-$(cat "/run/$name.group")"
    flock "/var/lib/chapterd-host/$name/lock" unlink "/run/$name.pid" ;;
esac
"""
# Runs the real program, and then kills chapterd if the countdown has ended.
INTERRUPTER = """#!/bin/sh
PATH=${PATH#*:}
"${0##*/}" "$@" || exit
read -r left </run/countdown
echo $((left - 1)) >/run/countdown
[ "$left" -ne 0 ] || kill -9 $PPID
"""


class Host(Machine):
    def __enter__(self):
        super().__enter__()
        self.write_program("bin/systemctl", SYSTEMCTL)
        shutil.copytree(BIN + "/../daemon/host-units", self.path("units"))
        shutil.copytree(BIN + "/../share/chapterd", self.path("share/chapterd"))
        os.mkdir(self.path("interrupters"))
        for program in ("systemctl", "systemd-sysusers", "rm", "cp", "sync"):
            self.write_program("interrupters/" + program, INTERRUPTER)
        self.host("setup", "chapters.example.org")
        return self

    def write_program(self, name, text):
        self.write(name, text)
        os.chmod(self.path(name), 0o755)

    def file(self, path):
        return Path(self.path(path.removeprefix("/var/")))

    def host(self, *words, **options):
        return "".join(self.run("chapterd", "host", *words, **options))

    def refuses(self, text, *words, code=1):
        output = self.host(*words, code=code)
        check(text in output, output)

    def states(self):
        return {row["name"]: row["state"] for row in json.loads(self.host("list", "--json"))}

    def interrupted(self, *words):
        """Repeat a command, killing it later each time.  Yield after each kill."""
        for count in itertools.count():
            self.write("run/countdown", f"{count}\n")
            output = self.run("sh", "-c", 'PATH=$0:$PATH chapterd host "$@" 2>&1; echo $?',
                              self.path("interrupters"), *words)[0]
            if output.split()[-1] != "137":
                check(output.split()[-1] == "0" and count > 1, output)
                return
            yield


def test_bad_input_changes_nothing():
    with Federation() as f, Host() as host:
        token = f.invite("fr-")
        for domain in ("", "https://a.org", "A.org", "a..org", "a.org\nB=1", "a b", "a.org:65536",
                       "$a.org", "127.0.0.1", "a." * 50 + "org"):
            host.refuses("needs a domain", "setup", domain, code=2)
        for name in ("", "..", "../chapterd", "a b", "Fr", "a" * 16, "xn--a", "%i", "*"):
            host.refuses("cannot be the name", "add", token, "--name", name, code=2)
            host.refuses("no chapter named", "remove", name)
        host.refuses("--name", "add", token, code=2)
        host.refuses("HQ's own web UI", "add", token, "--name", "hq", code=2)
        host.refuses("not valid", "add", token[:-9], code=2)
        host.refuses("either", "add", code=2)
        host.refuses("--secretary", "add", token, "--secretary", "a\nb", code=2)
        host.refuses("host list?", "lst", code=2)
        host.refuses("not a chapterd backup", "add", "--backup", f.hq.log)
        host.refuses("backup of HQ", "add", "--backup", f.hq.json("backup")["file"],
                     "--identity", key_file(f, f.recovery_key))
        os.remove(host.path("etc/chapterd/host.env"))
        host.refuses("host setup", "add", token, "--name", "fr")
        check(host.states() == {} and "chapterd-host" not in host.read("etc/passwd"), "changed")


def test_add_can_be_repeated():
    with Federation() as f, Host() as host:
        token = f.invite("fr", "--approve")
        waiting = host.start("sh", "-c", 'echo $$ >&2; exec chapterd host add "$0"', token)
        pid = waiting.stderr.readline().strip()
        check(any("Waiting for HQ" in line for line in waiting.stderr), "did not wait")
        key = host.file(NODES + "/fr/keys/sign").read_text()
        host.refuses("another command", "remove", "fr", "--discard-keys")
        host.run("sh", "-c", f"kill -9 {pid}; flock /run/chapterd-host/fr.lock true")
        waiting.communicate(timeout=60 * SLOW)
        check(host.states() == {"fr": "joining"}, host.states())
        host.refuses("--discard-keys", "remove", "fr")
        f.hq.ctl("invite", "approve", f.hq.json("invite", "list")[0]["id"])
        list(host.interrupted("add", token))
        check(host.file(NODES + "/fr/keys/sign").read_text() == key, "the keys were replaced")
        check("token=" not in host.host("add", "-", stdin=token), "a second link")

        other = f.invite("de")
        host.refuses("already hosted", "add", other, "--name", "fr")
        output = host.host("add", other, "--name", "berlin", "--secretary", "-Zoé $(x)")
        check("\nhttps://berlin.chapters.example.org/#/?token=" in output, output)
        check("-Zoé $(x)" in host.host("ctl", "berlin", "web", "list"), "the secretary's name")
        check(re.search(r"fr +\S+ +\d{4}-\S+ https://fr\.", host.host("list")), host.host("list"))
        for user, code in (("chapterd-host-fr", 0), ("chapterd-host-berlin", 1)):
            for path in (NODES + "/fr/control.sock", BACKUPS + "/fr"):
                host.run("setpriv", "--reuid", user, "--regid", user, "--clear-groups",
                         "test", "-r", path, code=code)

        host.host("add", other, "--name", "twice", code=1)
        host.host("remove", "twice", "--discard-keys")
        wait_until(lambda: host.states() == {"berlin": "ok", "fr": "ok"}, 60, "both are in sync")


def test_a_chapter_keeps_the_name_hq():
    """The directory of its backups shows that a chapter was already hosted under that name."""
    with Federation() as f, Host() as host:
        host.file(BACKUPS + "/hq").mkdir(parents=True)
        host.host("add", f.invite("fr"), "--name", "hq")
        check(host.states() == {"hq": "ok"}, host.states())
        host.host("remove", "hq")
        host.refuses("HQ's own web UI", "add", f.invite("de"), "--name", "hq", code=2)


def test_advice_names_the_chapter():
    """On HQ's server, a plain "chapterctl import undo 1" would undo HQ's import."""
    with Federation() as f, Host() as host:
        host.host("add", f.invite("fr"))
        host.write("run/list.csv", "name\nZoé Durand\n")
        said = host.host("ctl", "fr", "import", "/run/list.csv", "--apply")
        check(f"chapterctl -s {NODES}/fr/control.sock import undo 1" in said, said)


def key_file(f, key):
    path = Path(f.dir, "key.txt")
    path.touch(0o600)  # so the chapter's user cannot read it
    path.write_text(key)
    return str(path)


def test_move_out_loses_nothing():
    """HQ is offline, so the final backup has the only copy of the last edits.  Nobody has saved
    the backup key."""
    with Federation() as f, Host() as host:
        check("host ctl fr keys backup" in host.host("add", f.invite("fr")), "no advice")
        host.file(NODES + "/fr/chapterd.conf").write_text("history_days = 30\n")
        host.host("ctl", "fr", "backup", BACKUPS + "/fr/auto-election", "--unencrypted")
        f.hq.stop()
        member = json.loads(host.host("ctl", "fr", "--json", "members", "add", "name=Zoé Durand",
                                      "city=Lyon"))["id"]
        host.run("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", BACKUPS + "/fr")
        host.refuses("Nothing was deleted, and fr is running again", "remove", "fr")
        host.run("umount", "--lazy", BACKUPS + "/fr")
        host.host("ctl", "fr", "members", "edit", member, "city=Metz")
        for _ in host.interrupted("remove", "fr"):
            if not host.states():
                break
            if list(host.file(BACKUPS).glob("*/final.backup")):
                check(host.states() == {"fr": "leaving"}, host.states())
                host.run("systemctl", "--quiet", "start", "chapterd@fr.service", code=1)
        check(not os.listdir(host.file(NODES)), "the node is left")
        archive, = host.file(BACKUPS).iterdir()
        kept = sorted(str(path.relative_to(archive))
                      for path in archive.rglob("*") if path.is_file())
        check(kept == ["backups/auto-election", "files/backup-key.txt", "files/chapterd.conf",
                       "final.backup"], kept)
        check(archive.stat().st_mode & 0o77 == 0 and archive.stat().st_uid == 0, "others can read")

        fr = f.nodes["fr"] = Node(f, "fr")
        final = archive / "final.backup"
        check(b"Metz" not in final.read_bytes(), "the final backup is not encrypted")
        f.daemon("restore", str(final), "--dir", fr.dir, "--identity",
                 str(archive / "files/backup-key.txt"))
        f.hq.start()
        fr.start()
        wait_until(lambda: "Durand" in f.hq.ctl("members", "list")[1]
                   and fr.status()["node"]["state"] == "ok", 60, "HQ has the member")
        check("Metz" in fr.ctl("export")[1], "the last edit is lost")
        check("Lyon" in fr.ctl("members", "history", member)[1], "the history is lost")
        check("secretary" in fr.ctl("web", "list")[1], "the link is lost")


def test_move_in_and_restore():
    with Federation() as f, Host() as host:
        fr = f.join("fr")
        fr.add(name="Zoé Durand", city="Lyon")
        backup = os.path.join(f.dir, "plain.backup")
        fr.ctl("backup", backup, "--unencrypted")
        key = key_file(f, fr.paper)
        sealed = fr.json("backup")["file"]
        fr.stop()
        host.refuses("no key was given", "add", "--backup", sealed)
        said = host.host("add", "--backup", sealed, "--identity", key)
        check("token=" in said and "keys backup" not in said, said)
        check("listen=dial-only" in host.read("log"), "the node listens on its former port")
        host.host("ctl", "fr", "members", "add", "name=Karim Benali", "city=Paris")
        said = host.host("add", "--backup", sealed, "--identity", key)
        check("already added" in said, "not recognized")
        check(re.search("Lyon.*Paris", host.host("ctl", "fr", "export"), re.S), "members are lost")

        nightly = host.file(json.loads(host.host("ctl", "fr", "--json", "backup"))["file"])
        newer = nightly.read_bytes()
        host.run("systemctl", "--quiet", "stop", "chapterd@fr.service")
        check(host.states() == {"fr": "stopped"}, host.states())
        error = host.run("chapterd", "run", "--dir", NODES + "/fr/", code=1)[1]
        check("systemctl start chapterd@fr" in error, error)
        host.run("mv", NODES + "/fr", NODES + "/fr.before")
        host.host("add", "--backup", backup)
        check(list(host.states()) == ["fr"], host.states())
        check(nightly.read_bytes() == newer, "the newer backup was replaced")

        f.hq.stop()
        rotation = host.start("chapterd", "host", "ctl", "fr", "keys", "rotate")
        wait_until(lambda: host.file(NODES + "/fr/keys/sign.next").exists(), 60, "a new key")
        host.refuses("changing its signing key", "remove", "fr")
    rotation.communicate()


def test_hq_is_lost_too():
    """A chapter that is restored before HQ has recovered names that step, and resumes after it."""
    with Federation() as f, Host() as host:
        fr = f.join("fr")
        backups = {node: os.path.join(f.dir, name) for node, name in ((fr, "fr.b"), (f.hq, "hq.b"))}
        fr.ctl("backup", backups[fr])
        fr.add(name="Zoé Durand")
        wait_until(lambda: "Durand" in f.hq.ctl("members", "list")[1], 60, "HQ has the member")
        f.hq.ctl("backup", backups[f.hq])
        for node in backups:
            node.stop()
            shutil.rmtree(node.dir)
        f.daemon("restore", backups[f.hq], "--dir", f.hq.dir)
        f.hq.start()
        said = host.host("add", "--backup", backups[fr], "--identity", key_file(f, fr.paper))
        check("chapterd recover" in said and host.states() == {"fr": "recovering"}, said)
        f.hq.stop()
        f.daemon("recover", "--dir", f.hq.dir, stdin=f.recovery_key)
        f.hq.start()
        wait_until(lambda: host.states() == {"fr": "ok"}, 60, "the chapter resumes")
        check("Durand" in host.host("ctl", "fr", "export"), "the member is lost")


if __name__ == "__main__":
    if (os.geteuid() != 0 or not shutil.which("systemd-socket-activate")
            or subprocess.run([*NAMESPACES, "--net", "true"], capture_output=True).returncode != 0):
        skip_all("hosting needs root, namespaces and the package systemd")
    main(test_bad_input_changes_nothing, test_add_can_be_repeated,
         test_a_chapter_keeps_the_name_hq, test_advice_names_the_chapter,
         test_move_out_loses_nothing, test_move_in_and_restore,
         test_hq_is_lost_too)
