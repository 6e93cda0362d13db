# SPDX-License-Identifier: MPL-2.0
"""What a system does to a node: a signal too early, a disk that lies or takes no more."""

import contextlib
import os
import resource
import shutil
import signal
import subprocess

from federation import BIN, MENDED, Failed, Federation, check, main, wait_until
from sanitizers import preload_options
from skips import skip

MEDDLE = os.path.join(BIN, "libmeddle.so")


class Meddle:
    """What meddle.c does in the processes that begin with its prefix."""

    def __init__(self, federation, what=None):
        self.path = os.path.join(federation.dir, "meddle")
        self.prefix = ["env", "LD_PRELOAD=" + os.path.abspath(MEDDLE), "MEDDLE=" + self.path,
                       "ASAN_OPTIONS=" + preload_options()]
        if what:
            self.begin(what)

    def begin(self, what):
        with open(self.path + ".new", "w") as file:
            file.write(what)
        os.rename(self.path + ".new", self.path)

    def end(self):
        os.unlink(self.path)


def test_a_reload_before_anything_else():
    with Federation() as f:
        f.hq.stop()
        f.hq.start(prefix=Meddle(f, "hup").prefix)
        f.hq.process.send_signal(signal.SIGHUP)
        check(f.hq.add(name="Somebody")["ok"], "hq writes")
        check(f.hq.stop() == 0, "a clean stop")


# --- no room --------------------------------------------------------------------------------


def names(node):
    return {m["name"] for m in node.json("members", "list")}


def write_until_refused(node):
    """What was acknowledged, and what was said of the rest."""
    done = set()
    for n in range(400):
        name = "%s %d" % (node.code, n)
        code, out, err = node.ctl("members", "add", "name=" + name, "notes=" + "n" * 4000,
                                  check=False)
        if code != 0:
            return done, out + err
        done.add(name)
    raise Failed("%s goes on writing" % node.code)


def check_reads(f, node, words, refuse):
    """Nothing can be written: that is said, with the reason, and everything can be read."""
    acknowledged, said = refuse(node)
    check(all(w in said for w in words), said)
    check(names(node) >= acknowledged, "%s lost members" % node.code)
    wait_until(lambda: any(all(w in a["text"] + a["remedy"] for w in words)
                           for a in node.status()["alarms"]), MENDED, "an alarm")
    check(words[0] in node.ctl("explain", node.code)[1], "explain does not name the cause")
    backup = os.path.join(f.dir, "backup-" + node.code)
    node.ctl("backup", backup)
    check(os.path.getsize(backup) > 0, "a backup")
    check(node.running(), "%s ended" % node.code)
    return acknowledged


def test_a_limit_of_file_size():
    with Federation() as f:
        fr = f.join("fr", listen=False, start=False)
        fr.start(prefix=["sh", "-c", 'ulimit -f 2048; exec "$@"', "sh"]).wait_roster()
        acknowledged = check_reads(f, fr, ["file size limit", "LimitFSIZE"], write_until_refused)
        fr.stop()
        fr.start()
        wait_until(lambda: fr.add(name="After")["ok"], MENDED, "fr writes without the limit")
        check(names(fr) >= acknowledged | {"After"}, "members are lost")
        f.agree()


def has_alarm(node, words):
    return any(words in a["text"] for a in node.status()["alarms"])


def test_a_small_write_does_not_end_the_alarm():
    with Federation() as f:
        def limit_files(size):
            resource.prlimit(f.hq.process.pid, resource.RLIMIT_FSIZE,
                             (size, resource.RLIM_INFINITY))

        f.hq.stop()
        f.hq.start(prefix=["sh", "-c", 'ulimit -S -f 2048; exec "$@"', "sh"])
        limit_files(8192)
        check(not f.hq.add(name="Refused")["ok"], "a member fitted")
        limit_files(1 << 20)
        check(f.hq.add(name="Small")["ok"], "a small write")
        check(has_alarm(f.hq, "file size limit"), f.hq.status()["alarms"])
        check("file size limit" in f.hq.ctl("explain", "hq")[1], "explain omits the cause")
        limit_files(resource.RLIM_INFINITY)
        wait_until(lambda: not has_alarm(f.hq, "file size limit"), MENDED, "the alarm ends")


def test_the_alarm_of_a_full_store_lasts_until_members_fit():
    with Federation() as f:
        def restart_with(store_size):
            f.hq.stop()
            with open(os.path.join(f.hq.dir, "chapterd.conf"), "w") as file:
                file.write("store_size = %s\n" % store_size)
            f.hq.start()

        def adds(count):
            member = {"op": "put", "fields": {"name": "M", "notes": "n" * 8000}}
            return all(r["ok"] for r in f.hq.apply([member] * count))

        restart_with("16M")
        check(adds(1400), "hq writes")
        while not has_alarm(f.hq, "nearly full"):
            check(adds(8), "full without a warning")
        # Overfill it, so that removing one member does not make space.
        restart_with("32M")
        check(adds(120), "hq writes")
        restart_with("16M")
        check(not adds(1), "the store is not full")
        f.hq.ctl("members", "remove", f.hq.json("members", "list")[0]["id"])
        check(has_alarm(f.hq, "the store is full"), f.hq.status()["alarms"])
        check(not adds(1), "the alarm is false, because a member fitted")


def refused_at_once(node):
    return set(), "".join(node.ctl("members", "add", "name=X", "notes=" + "n" * 4000,
                                   check=False)[1:])


def check_passing_trouble(what, words):
    with Federation() as f:
        fr = f.join("fr", listen=False, start=False)
        meddle = Meddle(f)
        fr.start(prefix=meddle.prefix).wait_roster()
        check(fr.add(name="Before")["ok"], "fr writes")
        meddle.begin(what)
        check_reads(f, fr, words, refused_at_once)
        meddle.end()
        wait_until(lambda: not has_alarm(fr, words[0]), MENDED, "the alarm ends")
        wait_until(lambda: fr.add(name="After")["ok"], MENDED, "fr writes again")
        check(names(fr) >= {"Before", "After"}, "members are lost")
        f.agree()


def test_a_quota():
    check_passing_trouble("quota", ["quota"])


def test_a_read_only_file_system():
    check_passing_trouble("read-only", ["read-only", "dmesg"])


@contextlib.contextmanager
def mounted(f, code, *how):
    """A file system of its own at the place of a node that is not there yet; None where this
    system does not let one mount it."""
    place = os.path.join(f.dir, code)
    os.mkdir(place)
    run = subprocess.run(["mount", *how, place], capture_output=True, text=True)
    if run.returncode != 0:
        skip("cannot mount a file system: " + " ".join(run.stderr.split()))
        yield None
        return
    try:
        os.chmod(place, 0o700)
        yield place
    finally:
        if code in f.nodes and f.nodes[code].running():
            f.nodes[code].kill()
        subprocess.run(["umount", "-l", place], check=True)


def test_a_start_on_a_read_only_file_system():
    with Federation() as f, mounted(f, "fr", "-t", "tmpfs", "-o", "size=16m", "none") as place:
        if place is None:
            return
        fr = f.join("fr", listen=False)
        fr.stop()
        subprocess.run(["mount", "-o", "remount,ro", place], check=True)
        code, _, said = f.daemon("run", "--dir", fr.dir, check=False)
        check(code == 1 and "read-only" in said and "dmesg" in said, said)
        subprocess.run(["mount", "-o", "remount,rw", place], check=True)
        fr.start()
        check(fr.add(name="After")["ok"], "fr writes")


def fill(place):
    """Until nothing more fits, in ever smaller files."""
    for n, size in enumerate((1 << 20, 1 << 16, 4096, 4096, 512, 512)):
        with contextlib.suppress(OSError), \
                open(os.path.join(place, "filler%d" % n), "ab", buffering=0) as file:
            while file.write(b"x" * size):
                os.fsync(file.fileno())


def test_a_full_btrfs():
    """There even a page that was written before needs new room."""
    if shutil.which("mkfs.btrfs") is None:
        skip("mkfs.btrfs (package btrfs-progs) is not installed")
        return
    with Federation() as f:
        image = os.path.join(f.dir, "image")
        with open(image, "wb") as file:
            file.truncate(128 << 20)
        subprocess.run(["mkfs.btrfs", "-q", image], check=True)
        with mounted(f, "fr", "-o", "loop", image) as place:
            if place is None:
                return
            fr = f.join("fr", listen=False)
            check(fr.add(name="Before")["ok"], "fr writes")
            fill(place)
            check_reads(f, fr, ["disk is full", "free"], write_until_refused)
            fr.kill()
            fr.start()
            check("Before" in names(fr), "members can be looked at after a restart")
            for name in os.listdir(place):
                if name.startswith("filler"):
                    os.unlink(os.path.join(place, name))
            wait_until(lambda: fr.add(name="After")["ok"], MENDED, "fr writes again")
            f.agree()


# --- a disk that lies -----------------------------------------------------------------------


def halve(node):
    path = os.path.join(node.dir, "db", "data.mdb")
    os.truncate(path, os.path.getsize(path) // 2 // 4096 * 4096)


def remedies(said):
    """What the message says to do with the directory, word by word."""
    check("is damaged" in said and 'remedy="' in said, said)
    parts = said.split('remedy="')[-1].split(". ")
    return {"move": parts[1].split("Run ")[1].split(" to set the directory aside")[0].split(),
            "restore": parts[2].split("If you have a backup, run ")[1].split(" to restore")[0].split()}


def test_a_store_that_is_cut_and_the_ways_back():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        everybody = {"Member %d" % n for n in range(2000)}
        fr.apply([{"op": "put", "fields": {"name": name}} for name in everybody])
        f.agree()
        backup = os.path.join(f.dir, "backup")
        fr.ctl("backup", backup)

        # while the daemon runs
        halve(fr)
        fr.ctl("members", "list", check=False)
        check(fr.process.wait(30) == 1, "ended with %s" % fr.process.returncode)
        with open(fr.log) as log:
            check("event=store_damaged" in log.read(), "the log does not say why")

        # and when it is to start; first with a backup
        code, _, said = f.daemon("run", "--dir", fr.dir, check=False)
        check(code == 1, "exit %d" % code)
        ways = remedies(said)
        subprocess.run(ways["move"], check=True)
        f.daemon(*(backup if word == "FILE" else word for word in ways["restore"][1:]),
                 stdin=fr.paper)
        fr.start()
        wait_until(lambda: fr.add(name="After")["ok"], MENDED, "fr writes again")
        check(names(fr) == everybody | {"After"}, "members are lost")
        f.agree()

        # then without
        fr.stop()
        halve(fr)
        code, _, said = f.daemon("run", "--dir", fr.dir, check=False)
        shutil.rmtree(fr.dir + ".before")
        subprocess.run(remedies(said)["move"], check=True)
        token = f.hq.json("chapters", "rekey", "fr")["token"]
        f.daemon("join", token, "--dir", fr.dir)
        fr.start()
        wait_until(lambda: fr.add(name="Again")["ok"], MENDED, "fr writes once more")
        check(names(fr) == everybody | {"After", "Again"}, "members are lost")
        f.agree()


if __name__ == "__main__":
    main(test_a_reload_before_anything_else, test_a_limit_of_file_size,
         test_a_small_write_does_not_end_the_alarm,
         test_the_alarm_of_a_full_store_lasts_until_members_fit, test_a_quota,
         test_a_read_only_file_system, test_a_start_on_a_read_only_file_system,
         test_a_full_btrfs, test_a_store_that_is_cut_and_the_ways_back)
