# SPDX-License-Identifier: MPL-2.0
"""A federation of a release before the last one works again once all of its nodes are upgraded."""

import contextlib

from dated import Dated
from federation import MENDED, main, wait_until
from former import OLDEST, former_programs, restart, upgrade_all
from restores import alarm
from society import BEGINS, Society
from support import equal
from year_test import published, setting


@contextlib.contextmanager
def society_at_work(former):
    """Close a date and open another with these programs.  After the upgrade, finish all that was
    begun, and count once more."""
    with Dated(begins=BEGINS).using(former) as f:
        society = Society(f)
        society.open_a_date()
        society.close_the_date()
        society.open_a_date()
        society.begin_changes()
        yield society
        society.close_the_date()
        society.finish_changes()
        society.open_a_date()
        society.close_the_date()
        f.verify_all()
        f.check_logs()


def test_all_at_once():
    for version in "1.8.0", OLDEST:
        if former := former_programs(version):
            with society_at_work(former) as society, society.nothing_else_changes():
                upgrade_all(society.f)


def edit_between_upgrades(version, *order):
    """Every node goes on working, whether or not the others hear of it.  fr stays offline with the
    older version until the end."""
    if not (former := former_programs(version)):
        return
    with society_at_work(former) as society:
        f = society.f
        society.fr.stop()
        for code in order:
            restart(f.nodes[code])
            society.begin_changes()
        for node in f.running():
            node.stop()
        society.begin_changes_at(society.fr.start())
        restart(society.fr)
        society.begin_changes_at(society.fr)
        upgrade_all(f)
        if version == OLDEST:  # R29.13: HQ has changed a linked member's address meanwhile
            wait_until(lambda: alarm(society.de, "links-waiting"), MENDED, "the change waits")
            society.de.ctl("members", "lapse", "--confirm")


def test_edits_with_hq_first():
    edit_between_upgrades("1.8.0", "hq", "de", "lu")


def test_edits_with_hq_last():
    edit_between_upgrades("1.8.0", "lu", "de", "hq")


def test_edits_at_nodes_that_are_refused():
    edit_between_upgrades(OLDEST, "de", "hq", "lu")


def test_a_chapter_keeps_its_own_year():
    """R26.5: the chapter publishes what it had stored, and inherits only when it says so."""
    if not (former := former_programs(OLDEST)):
        return
    with Dated().using(former) as f:
        fr = f.join("fr")
        fr.ctl("members", "year", "grace_days=7")
        f.hq.ctl("members", "year", "ends=06-30", "grace_days=20")
        upgrade_all(f)
        wait_until(lambda: published(f.hq).get("fr") == {"grace_days": 7, "opt_in": 1}, MENDED,
                   "HQ knows")
        wait_until(lambda: "ends=hq" in (alarm(fr, "year-offered") or {}).get("remedy", ""), MENDED,
                   "the notice has the command")
        equal(setting(fr), (None, None, 7, "own"))
        for answer, ends in (("none", (None, "own")), ("hq", ("06-30", "hq"))):
            equal(setting(fr, "ends=" + answer), (*ends, 7, "own"))
            equal(alarm(fr, "year-offered"), None)


if __name__ == "__main__":
    main(test_all_at_once, test_edits_with_hq_first, test_edits_with_hq_last,
         test_edits_at_nodes_that_are_refused, test_a_chapter_keeps_its_own_year)
