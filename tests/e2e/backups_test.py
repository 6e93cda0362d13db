# SPDX-License-Identifier: MPL-2.0
"""The age of the last local backup, the automatic ones, and file copies of a running node."""

import json
import os
import pathlib
import shutil
import struct
import subprocess

from dated import Dated
from federation import MENDED, SLOW, Federation, check, main, wait_until
from trouble_test import Meddle

DAY = 86400


def backup(node, name):
    path = os.path.join(node.federation.dir, name)
    node.ctl("backup", path)
    return path


def automatic(node):
    return node.json("backup", "--due")["file"]


def last(node):
    return node.ask("status")["node"]["backup"]


def days(node):
    """The age in whole days."""
    age = last(node)["age_seconds"]
    return None if age is None else round(age / DAY)


def told(node, kind):
    return [x["text"] for x in node.ask("status")[kind] if "chapterctl backup" in x["remedy"]]


def checked(node):
    """`check`, with thresholds that no delay of a busy machine reaches."""
    code, out, _ = node.ctl("check", "-w", "1000d", "-c", "1000d", check=False)
    return code, out


def monitors(node):
    """Ask each kind of monitor whether changes wait for another machine."""
    said = "no other machine has a backup"
    metrics = node.ctl("metrics")[1]
    finding, = (x for x in json.loads(node.ctl("--json", "doctor", check=False)[1])
                if x["check"] == "backup")
    return [last(node)["due"] and last(node)["reason"] == "unheld",
            said in checked(node)[1],
            said in finding["text"] and not finding["ok"],
            "\nchapterd_backup_due 1\n" in metrics, "\nchapterd_backup_away_due 1\n" in metrics]


def pass_to(f, moment):
    f.pass_to(moment)
    for node in f.running():
        node.ask("version")


def test_the_last_backup():
    with Dated(begins="2031-06-02 12:00") as f:
        hq = f.hq
        fr = f.join("fr", listen=False)
        check(hq.ctl("backup", os.path.join(f.dir, "no", "such"), check=False)[0] == 1, "it fails")
        check(days(hq) is None and "backup_age" not in hq.ctl("metrics")[1], "a failure counts")
        for node in (hq, fr):
            check(automatic(node) and not automatic(node), "one automatic backup is due")
            node.kill()
            check(days(node.start()) == 0 and not automatic(node), last(node))
        check(" backup_age=" in checked(hq)[1], checked(hq))
        pass_to(f, "2031-06-02 13:10")
        check(automatic(hq) and not automatic(fr), "every hour at HQ, and every day elsewhere")
        fr.ctl("keys", "rotate")
        wait_until(lambda: automatic(fr), MENDED, "a backup with the new key")

        pass_to(f, "2031-07-16 12:00")
        for node in (hq, fr):
            check(days(node) == 44, last(node))
            check(not told(node, "notices"), "a reminder to make a backup")

        # HQ's only holder is on its own machine.
        wait_until(lambda: monitors(hq) == [True] * 5, MENDED, "all monitors name the problem")
        with open(os.path.join(hq.dir, "chapterd.conf"), "a") as file:
            file.write("backups_copied = yes\n")
        hq.ctl("config", "reload")
        check(monitors(hq) == [False] * 5, monitors(hq))


def test_a_restore_and_a_wrong_clock():
    with Dated(begins="2031-06-02 12:00") as f:
        hq = f.hq
        fr = f.join("fr", listen=False)
        check(fr.add(name="Ann")["ok"], "a member")
        backup(fr, "first")
        pass_to(f, "2031-06-12 12:00")
        second = backup(fr, "second")
        pass_to(f, "2031-06-15 12:00")
        backup(fr, "third")
        fr.stop()
        shutil.rmtree(fr.dir)
        f.daemon("restore", second, "--dir", fr.dir)
        hq.stop()
        for _ in range(2):
            check(not automatic(fr.start()), "a recovering node makes an automatic backup")
            check(days(fr) == 3, "the restored backup is the last: %s" % last(fr))
            fr.stop()
        hq.start()
        fr.start()
        wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "fr has recovered")

        f.set_wrong("fr", 400 * DAY)
        check(days(fr) == 3, "a clock that jumps ages the backup: %s" % last(fr))
        backup(fr, "fourth")
        f.set_wrong("fr", 0)
        check(days(fr) == 0, "it is dated by the true time: %s" % last(fr))


def test_a_backup_from_the_future():
    with Dated(begins="2031-06-02 12:00") as f:
        backup(f.hq, "first")
        f.set_wrong("hq", -30 * DAY)
        f.hq.ctl("clock", "confirm", "2031-05-03")
        check(days(f.hq) is None and last(f.hq)["time"], last(f.hq))


def test_a_backup_that_cannot_be_recorded():
    """The disk turns read-only unnoticed, so the turn that records the backup fails."""
    with Federation() as f:
        meddle = Meddle(f)
        f.hq.stop()
        f.hq.start(prefix=meddle.prefix)
        check(f.hq.add(name="Ann")["ok"], "a member")
        meddle.begin("read-only")
        check(os.path.getsize(backup(f.hq, "first")) > 0 and days(f.hq) == 0, last(f.hq))
        meddle.end()


# --- file copies -------------------------------------------------------------------------------

def copy_of(node, name):
    path = os.path.join(node.federation.dir, name)
    shutil.copytree(node.dir, path, ignore=shutil.ignore_patterns("control.sock"))
    return path


def change_data(directory, change):
    with open(os.path.join(directory, "db", "data.mdb"), "r+b") as file:
        data = file.read()
        changed = change(data)
        check(changed != data, "the data file is unchanged")
        file.seek(0)
        file.write(changed)


def refusal(f, directory):
    run = subprocess.run([os.path.join(f.bin, "chapterd"), "run", "--dir", directory],
                         capture_output=True, text=True, timeout=20 * SLOW)
    check(run.returncode == 1 and "event=start_failed" in run.stderr, run.stderr)
    return run.stderr


def zeroed(data):
    pages = 2 * os.sysconf("SC_PAGE_SIZE")
    return data[:pages] + bytes(len(data) - pages)


def with_older_history(data):
    """The leaf that holds the history lacks its last entry, as it did a moment before."""
    size, lower = os.sysconf("SC_PAGE_SIZE"), struct.calcsize("NHH")
    data = bytearray(data)
    for at in range(0, len(data), size):
        if b"\xa3add\xc4\x10" in data[at:at + size]:
            end, = struct.unpack_from("H", data, at + lower)
            struct.pack_into("H", data, at + lower, end - 2)
    return data


def with_misplaced_cities(data):
    """The cities' leaf has as many entries as before, but a search misses one."""
    size, first = os.sysconf("SC_PAGE_SIZE"), struct.calcsize("NHHHH")
    data = bytearray(data)
    for at in range(0, len(data), size):
        if b"\x81\xa4city\xa4Lyon" in data[at:at + size]:
            struct.pack_into("HH", data, at + first,
                             *reversed(struct.unpack_from("HH", data, at + first)))
    return data


def test_file_copies():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        check(fr.add(name="Annabelle", city="Lyon")["ok"] and fr.add(name="Bob", city="Metz")["ok"],
              "two members")
        backup(fr, "checkpoint")
        whole, torn, mixed, local, subtle, bare = (copy_of(fr, "copy-%d" % i) for i in range(6))
        fr.kill()
        crashed = fr.dir + ".crashed"
        os.rename(fr.dir, crashed)

        change_data(torn, zeroed)
        said = refusal(f, torn)
        check("file copy of a running node" in said and "chapterctl backup" in said and
              "check the disk" not in said, said)
        change_data(mixed, with_older_history)
        check("file copy of a running node" in refusal(f, mixed), "a page from another moment")
        change_data(local, with_misplaced_cities)
        check("file copy of a running node" in refusal(f, local), "fields without a signature")
        change_data(crashed, zeroed)
        said = refusal(f, crashed)
        check("check the disk" in said and "cop" not in said.replace(f.dir, ""), said)

        os.remove(os.path.join(bare, "running"))  # as an older version leaves it
        for directory in (subtle, bare):
            change_data(directory, lambda data: data.replace(b"Annabelle", b"Annabella"))
            for _ in range(2):
                check("file copy of a running node" in refusal(f, directory), "well-formed pages")

        os.rename(whole, fr.dir)
        fr.start()
        check(any("file copy" in text for text in told(fr, "notices")), fr.status())
        wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "the copy has recovered")
        backup(fr, "proper")
        check(not told(fr, "notices"), "the remedy ends the notice")
        fr.kill()
        check(not told(fr.start(), "notices"), "a crash is no copy")
        check(fr.add(name="Cleo")["ok"], "a member in the redo log")
        fr.kill()
        os.truncate(os.path.join(fr.dir, "running"), 0)
        check(not told(fr.start(), "notices"), "nor is a power cut that empties the mark")
        fr.stop()
        stopped = copy_of(fr, "stopped")
        shutil.rmtree(fr.dir)
        os.rename(stopped, fr.dir)
        f.hq.stop()
        check(not told(fr.start(), "notices"), "a copy of a stopped node is sound")
        files = [fr.json("backup")["file"] for _ in range(5)]
        check(all(map(os.path.exists, files)), "a recovering node has deleted a backup")


def test_backups_without_a_file_name():
    """They take bounded space, spare other files, and do not outlive an erasure."""
    with Dated(begins="2031-06-02 12:00") as f:
        hq = f.hq
        folder = os.path.join(os.path.realpath(hq.dir), "backups")
        member = hq.add(name="Quirin Vogel")["id"]

        def back_up():
            path = hq.json("backup")["file"]
            check(os.path.dirname(path) == folder and hq.ask("backup.place")["file"] == path, path)
            return sorted(x[22:27] for x in os.listdir(folder) if x.startswith("auto-"))

        def reported():
            remains = hq.ask("members.erase", id=member)["remains"]
            return [x["text"] for x in remains if x["kind"] == "backup"]

        check([len(back_up()) for _ in range(3)] == [1, 2, 3], "a backup has replaced another")
        first = os.path.join(folder, min(os.listdir(folder)))
        os.rename(first, first[:-14] + ".backup")  # as older versions name it
        check(os.stat(folder).st_mode & 0o777 == 0o700, "the folder is private")
        named = os.path.join(folder, "hq-2031-06-02.backup")
        hq.ctl("backup", named + ".part")
        hq.ctl("backup", named)
        check(os.path.exists(named + ".part"), "a backup was taken for an unfinished one")
        for day in (3, 4, 5):
            pass_to(f, "2031-06-%02d 12:00" % day)
            kept = back_up()
        check(kept == ["06-03", "06-04", "06-05"], kept)

        check(len(reported()) == 5, "an erasure lists the files that exist: %s" % reported())
        wait_until(lambda: hq.ask("members.erase", id=member)["done"], MENDED, "the erasure")
        check(automatic(hq) and len(os.listdir(folder)) == 3 and os.path.exists(named),
              os.listdir(folder))
        wait_until(lambda: len(reported()) == 2, MENDED, "only the named backups are listed")

        place = os.path.join(f.dir, "disk")
        hq.stop()
        with open(os.path.join(hq.dir, "chapterd.conf"), "w") as file:
            file.write("backup_dir = %s\n" % place)
        check(hq.start().ctl("backup", "--due", check=False)[0] == 1, "backup_dir was created")
        check("backup-failed" in str(hq.status()["notices"]), "the failure is not reported")
        os.mkdir(place)
        check(os.path.dirname(automatic(hq)) == place, "a disk that comes later is not used")
        check("backup-failed" not in str(hq.status()["notices"]), "the notice stays")


def test_backups_that_are_named_by_their_day():
    """Releases up to 1.9.0 leave such names.  They go, but no backup goes before its turn."""
    with Dated(begins="2031-06-02 08:00") as f:
        hq = f.hq
        folder = pathlib.Path(hq.dir, "backups")
        member = hq.add(name="Quirin Vogel")["id"]

        def back_up():
            """Return the new file, and the name of its day."""
            path = hq.json("backup")["file"]
            return pathlib.Path(path), pathlib.Path(path[:-14] + ".backup")

        def names():
            return sorted(path.name[22:30] for path in folder.iterdir())

        only, day = back_up()
        content = only.read_bytes()
        os.link(only.rename(day), os.path.join(f.dir, "snapshot"))
        pass_to(f, "2031-06-03 08:00")
        newest, day = back_up()
        check(names() == ["06-02T00", "06-03T08"], names())
        check(min(folder.iterdir()).read_bytes() == content, "the only backup is lost")

        os.link(newest, day)
        back_up()
        check(names() == ["06-02T00", "06-03T08", "06-03T08"], names())

        # A copy of the folder has separate files, and the name of midnight may be taken.
        hq.ask("members.erase", id=member)
        wait_until(lambda: hq.ask("members.erase", id=member)["done"], MENDED, "the erasure")
        day.write_bytes(content)
        check(f.backup_contains(day, "Quirin"), "the test cannot see the person")
        day.with_name(day.stem + "T000000.backup").write_bytes(content)
        pass_to(f, "2031-06-03 12:00")
        check(not f.backup_contains(back_up()[0], "Quirin") and names() == ["06-03T12"], names())


if __name__ == "__main__":
    main(test_the_last_backup, test_a_restore_and_a_wrong_clock,
         test_a_backup_from_the_future, test_a_backup_that_cannot_be_recorded, test_file_copies,
         test_backups_without_a_file_name, test_backups_that_are_named_by_their_day)
