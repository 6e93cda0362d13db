# SPDX-License-Identifier: MPL-2.0
"""A chapter on the last release takes an applicant, gets its bill and follows HQ's recovery."""

import os

from answering_test import told, until
from api import equal
from applying import approve, becomes, linked, sign_up
from dated import Dated
from federation import BIN, check, main
from former import former_programs
from hq_restore_test import recover, restore
from year_test import published, setting

DAY = "2032-01-01"


def check_year_after_upgrade(f, fr):
    """R26.5: the chapter publishes what it had stored, and inherits only when it says so."""
    f.hq.ctl("members", "year", "ends=06-30", "grace_days=20")
    f.agree()
    fr.stop()
    fr.bin = BIN
    equal(setting(fr.start()), (None, None, 7, "own"))
    until(lambda: published(f.hq).get("fr") == {"grace_days": 7, "opt_in": 1}, "HQ knows")
    check("ends=hq" in told(fr, "year-offered")["remedy"], "no command")
    for answer, ends in (("none", (None, "own")), ("hq", ("06-30", "hq"))):
        equal(setting(fr, "ends=" + answer), (*ends, 7, "own"))
        equal(told(fr, "year-offered"), None)


def test_a_year_with_a_former_chapter():
    if not (former := former_programs()):
        return
    with Dated(begins="2031-12-10 12:00") as f:
        hq = f.hq
        f.bin = former
        fr = f.join("fr")
        fr.ctl("members", "year", "grace_days=7")
        f.bin = BIN
        hq.ctl("classes", "set", "student=no-vote")
        ann = approve(fr, sign_up(hq, "Ann Abel", "fr"))
        becomes(fr, ann, hq_link="home")
        fr.ctl("members", "add", "name=Bob Ito", "member_class=student")
        hq.ctl("days", "declare", DAY, "--for", "election", "--currency", "EUR",
               "--rate", "individual=10", "--rate", "student=4")
        f.agree()
        f.pass_to(DAY)
        equal(f.signed(DAY)["voters"]["individuals"], 1)
        hq.ctl("days", "close", DAY)
        f.agree()
        for node in (hq, fr):
            equal([row["amount"] for row in node.json("dues", DAY)["rows"]], [1400])

        backup = os.path.join(f.dir, "backup")
        hq.ctl("backup", backup)
        restore(f, backup)
        recover(f)
        f.agree()
        linked(fr, sign_up(hq, "Cid Roy", "fr"))
        check_year_after_upgrade(f, fr)


if __name__ == "__main__":
    main(test_a_year_with_a_former_chapter)
