# SPDX-License-Identifier: MPL-2.0
"""The first start converts a store of the last release (daemon/upgrade/)."""

import errno
import itertools
import os
from pathlib import Path

from dated import Dated
from federation import BIN, HEARD, MENDED, Federation, check, main, wait_until
from former import former_programs, restart
from strike import BEFORE, FAIL, Strike
from support import equal

MOVED = "lapse_after_days is not a setting of this version"


def configure(node, text):
    Path(node.dir, "chapterd.conf").write_text(text)


def refusal(node, programs=BIN, prefix=()):
    """Start a daemon that must not start, and return what it logs."""
    node.stop()
    node.bin = programs
    os.remove(node.log)
    equal(node.start(wait=False, prefix=prefix).process.wait(60), 1)
    return Path(node.log).read_text()


def names(node):
    """A member who is being recovered has no name for a moment."""
    return sorted(m.get("name", "") for m in node.json("members", "list", "--chapter", node.code))


def grace(node):
    year = node.json("members", "year")
    return year["grace_days"], year["grace_from"]


def statuses(node):
    return {m["status"] for m in node.json("members", "list", "--chapter", node.code)}


def test_the_way_back_is_a_backup():
    """The old daemon is killed, so the conversion finds its last edit only in the redo log."""
    if (former := former_programs()) is None:
        return
    with Federation().using(former) as f:
        fr = f.join("fr")
        for name in "Ana", "Bruno", "Clara":
            fr.add(name=name)
        before = fr.json("backup", os.path.join(f.dir, "before.backup"))
        fr.add(name="Denis")
        fr.kill()
        check(os.path.exists(os.path.join(fr.dir, "db", "redo.log")), before)
        restart(fr)
        equal(names(fr), ["Ana", "Bruno", "Clara", "Denis"])
        fr.add(name="Eva")
        f.hq_has_all()
        restart(fr)
        fr.ctl("backup", os.path.join(f.dir, "after.backup"))
        equal(Path(fr.log).read_text().count("event=store_upgraded"), 1)

        check("written by a newer version" in refusal(fr, former), "1.9.0 opens the new format")
        os.rename(fr.dir, fr.dir + "-new")
        code, _, error = f.daemon("restore", os.path.join(f.dir, "after.backup"), "--dir", fr.dir,
                                  check=False)
        check(code == 1 and "different version" in error, error)
        f.daemon("restore", os.path.join(f.dir, "before.backup"), "--dir", fr.dir)
        fr.start()
        wait_until(lambda: names(fr) == ["Ana", "Bruno", "Clara", "Denis", "Eva"], MENDED,
                   "the later changes come back")


def first_write_of_the_store(node, strike):
    """Return its number among the calls of a start."""
    node.stop()
    node.bin = BIN
    for nth in itertools.count(1):
        strike.arm(nth, BEFORE)
        node.start(wait=False, prefix=strike.prefix).process.wait(60)
        call, path = strike.struck
        if "write" in call and path.endswith("data.mdb"):
            return nth


def test_a_full_disk():
    if (former := former_programs()) is None:
        return
    with Federation().using(former) as f:
        f.hq.add(name="Ana")
        strike = Strike(os.path.join(f.dir, "strike"))
        strike.arm(first_write_of_the_store(f.hq, strike), FAIL, errno.ENOSPC)
        log = refusal(f.hq, prefix=strike.prefix)
        check("could not be converted" in log and "free space on the disk" in log, log)
        restart(f.hq, former)
        f.hq.add(name="Bruno")
        restart(f.hq)
        equal(names(f.hq), ["Ana", "Bruno"])
        f.verify_all()


def test_the_grace_period_moves_into_the_year():
    """Each chapter's members expire on 31 December.  nl stays on the last release."""
    if (former := former_programs()) is None:
        return
    with Dated(begins="2031-12-20 12:00").using(former) as f:
        kept, emptied, edited, own, heir, old = nodes = [
            f.join(code) for code in ("fr", "lu", "be", "de", "it", "nl")]
        f.hq.ctl("members", "year", "ends=12-31")
        own.ctl("members", "year", "grace_days=5")
        for node, days in (f.hq, 10), (kept, 30), (emptied, 30), (edited, 2), (own, 30):
            configure(node, "lapse_after_days = %d\n" % days)
            node.ctl("config", "reload")
        for node in nodes:
            for number in range(3):
                node.add(name="Member %s %d" % (node.code, number), expires="2031-12-31")
        f.agree()
        for node in f.hq, *nodes[:-1]:
            node.stop()
        configure(emptied, "")
        configure(edited, "lapse_after_days = 30\n")
        for node in f.hq, *nodes[:-1]:
            restart(node)
        wanted = [(30, "own"), (30, "own"), (30, "own"), (5, "own"), (10, "hq"), (10, "hq")]
        equal(list(map(grace, nodes)), wanted)

        for node in f.hq, edited:
            configure(node, "")
            restart(node)
        check_the_line_stays_harmless(kept)
        equal(list(map(grace, nodes)), wanted)
        for date, active in ("2032-01-04", nodes), ("2032-01-20", nodes[:3]), ("2032-01-31", []):
            f.pass_to(date + " 12:00")
            for node in nodes:
                f.hurry_until(lambda: node.ctl("members", "lapse", check=False)[0] == 0, HEARD,
                              node.code + " trusts the date")
                equal((date, node.code, statuses(node)),
                      (date, node.code, {"active" if node in active else "lapsed"}))

        kept.ctl("members", "year", "grace_days=hq")
        restart(kept)
        equal(grace(kept), (10, "hq"))


def check_the_line_stays_harmless(node):
    """Another value would have no effect, so it is refused."""
    check("event=setting_moved" in Path(node.log).read_text(), "no advice")
    node.ctl("config", "reload")
    configure(node, "# a comment\nlapse_after_days = 60\n")
    code, out, error = node.ctl("config", "reload", check=False)
    check(code != 0 and MOVED in out + error, out + error)
    code, _, error = node.federation.using(BIN).daemon("check-config", "--dir", node.dir,
                                                       check=False)
    check(code == 1 and "chapterd.conf:2: " + MOVED in error, error)
    check(MOVED in refusal(node), "the start does not say why")
    check(MOVED in node.ctl("doctor", check=False, advises=False)[1], "doctor does not say why")
    configure(node, "lapse_after_days = 30\n")
    restart(node)


def test_the_file_comes_back_after_the_store():
    """That happens after a restore, because a backup lacks the file."""
    if (former := former_programs()) is None:
        return
    with Federation().using(former) as f:
        restart(f.hq)
        equal(grace(f.hq), (None, None))
        for text in "lapse_after_days = 45\n", "":
            configure(f.hq, text)
            restart(f.hq)
            equal(grace(f.hq), (45, "own"))


def test_a_new_node_refuses_the_line():
    with Federation() as f:
        configure(f.hq, "lapse_after_days = 30\n")
        check(MOVED in refusal(f.hq), "members would lapse without that grace period")
        configure(f.hq, 'lapse_after_days = ""\n')  # as check-config has printed it
        restart(f.hq)


if __name__ == "__main__":
    main(test_the_way_back_is_a_backup, test_a_full_disk, test_the_grace_period_moves_into_the_year,
         test_the_file_comes_back_after_the_store, test_a_new_node_refuses_the_line)
