# SPDX-License-Identifier: MPL-2.0
"""Applicants, dues and a recovery while HQ, and then only a chapter, runs the last release."""

import os
import tempfile

from answering_test import told, until
from api import equal
from applying import approve, becomes, linked, sign_up
from dated import Dated
from days_test import bytes_of, refused
from dues_test import has
from federation import BIN, MENDED, check, main, wait_until
from former import OLDEST, former_programs
from hq_restore_test import recover, restore
from year_test import published, setting

EARLIER = "2031-12-20"
DAY = "2032-01-01"


def amounts(node, date):
    return [row["amount"] for row in node.json("dues", date)["rows"]]


def certificate(f, node, date, *options):
    path = os.path.join(tempfile.mkdtemp(dir=f.dir), "certificate")
    node.ctl("counts", "certificate", date, "-o", path, *options)
    return path


def close(f, date):
    f.agree()
    f.pass_to(date)
    f.signed(date)
    f.hq.ctl("days", "close", date)
    f.agree()


def upgrade(node):
    node.stop()
    node.bin = BIN
    node.start()


def check_former_hq(f, de, fr):
    """A date without shares is billed by the labels, before and after HQ's upgrade."""
    close(f, EARLIER)
    equal(amounts(de, EARLIER), [1000, 400])
    before = bytes_of(certificate(f, f.hq, EARLIER, "--detailed"))
    upgrade(f.hq)
    wait_until(lambda: not fr.json("days", "show", DAY)["rates"], MENDED, "HQ hides the rates")
    f.agree()
    for node in (f.hq, de, fr):
        equal(amounts(node, EARLIER), [1000, 400])
        equal(bytes_of(certificate(f, node, EARLIER, "--detailed")), before)


def check_former_chapter(f, de, fr):
    close(f, DAY)
    for node in (f.hq, de):
        equal(amounts(node, DAY), [1000, 1400])
    refused(fr, ["dues", DAY], "no dues rates")
    has(" ".join(f.hq.ctl("status", check=False)[1].split()), "to see dues: fr")
    day = fr.json("days", "show", DAY)
    equal((day["memberships"] - day["linked"], day["voters"]["individuals"]), (3, 2))
    refused(fr, ["certificate", certificate(f, de, DAY)], "is not valid")
    has(de.ctl("certificate", certificate(f, fr, DAY))[1],
        "had %d memberships" % day["memberships"])
    refused(fr, ["certificate", certificate(f, de, DAY, "--detailed")], "format version")
    equal({row["amount"] for row in
           de.json("certificate", certificate(f, fr, DAY, "--detailed"))["rows"]}, {None})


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
    if not (former := former_programs(OLDEST)):
        return
    f = Dated(begins="2031-12-10 12:00")
    f.bin = former
    with f:
        hq, fr = f.hq, f.join("fr")
        fr.ctl("members", "year", "grace_days=7")
        f.bin = BIN
        de = f.join("de")
        hq.ctl("classes", "set", "student=no-vote")
        becomes(de, approve(de, sign_up(hq, "Dan Oz", "de")), hq_link="home")
        fr.ctl("members", "add", "name=Bob Ito", "member_class=student")
        for date in (EARLIER, DAY):
            hq.ctl("days", "declare", date, "--for", "election", "--currency", "EUR",
                   "--rate", "individual=10", "--rate", "student=4")
        check_former_hq(f, de, fr)
        becomes(fr, approve(fr, sign_up(hq, "Ann Abel", "fr")), hq_link="home")
        check_former_chapter(f, de, fr)

        backup = os.path.join(f.dir, "backup")
        hq.ctl("backup", backup)
        restore(f, backup)
        recover(f)
        f.agree()
        linked(fr, sign_up(hq, "Cid Roy", "fr"))
        check_year_after_upgrade(f, fr)
        equal(amounts(fr, DAY), [1000, 1400])


if __name__ == "__main__":
    main(test_a_year_with_a_former_chapter)
