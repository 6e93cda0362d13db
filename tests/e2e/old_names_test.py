# SPDX-License-Identifier: MPL-2.0
"""A program for version 1.0.0 finds its names beside today's, and people see nothing twice."""

import json
import pathlib

from api import api_of, equal
from dated import Dated
from erase_reach_test import when_done
from federation import MENDED, Federation, check, main, wait_until
from import_classes_test import codes, give, listed
from page_server import page_of
from restores import alarm, go_back, recover, save


def aliases(node, level="alarms"):
    return {x["code"]: (x["alias_of"], x["values"].get("count"))
            for x in node.json("status")[level] if "alias_of" in x}


def check_shown_once(node, count):
    text = node.ctl("-v", "status")[1]
    check(text.count("\n  ! ") == count and "%d alarm" % count in text, text)
    equal(json.loads(node.ctl("--json", "check", check=False)[1])["perfdata"]["alarms"], count)
    check('chapterd_alarms{level="warning"} %d\n' % count in node.ctl("metrics")[1], "the metric")
    with page_of(node) as page:
        page.enter()
        shown = json.loads(page.request("POST", "/api/sync", b"{}")[2])["alarms"]
        equal({x["code"] for x in shown} & aliases(node).keys(), set())


def test_the_alarms_of_a_restore():
    with Dated() as f:
        hq = f.hq
        f.join("fr")
        erased = hq.add(name="Ida Graf", email="ida@example.org")["id"]
        save(hq)
        when_done(hq, erased)
        hq.add(name="Omar Joly", email="omar@example.org")
        f.agree()
        go_back(hq)
        recover(hq)
        wait_until(lambda: aliases(hq) == {"names-lost": ("fields-lost", 1),
                                           "erased-again": ("fields-lost", 1),
                                           "erased-unknown": ("fields-lost", None)},
                   MENDED, "the old codes")
        # The audit adds this alarm a moment later, which would change the number.
        wait_until(lambda: alarm(hq, "member-nameless"), MENDED, "the audit has run")
        check_shown_once(hq, len(hq.status()["alarms"]) - 3)
        with api_of(hq) as api:
            check("names-lost" in codes(api.get("/status"), "alarms"), "the API lacks the code")
        f.pass_to("2031-06-28 12:00")
        f.hurry_until(lambda: not aliases(hq), MENDED, "the old codes end with the new one")


def test_an_empty_status():
    with Federation() as f:
        path = pathlib.Path(f.dir, "list.csv")
        for cells, count in (("active", "lapsed", "left"), 0), (("lapsed", "", ""), 1):
            result = give(f.hq, listed("status", *cells), options=())
            equal(codes(result, "notices").count("status-empty"), count)
        check("is empty in some rows\n" not in "".join(f.hq.ctl("-v", "import", path)[1:]), "shown")
        f.hq.ctl("source", "set", path)
        check("status-empty" in codes(f.hq.json("source", "run", "--dry-run"), "notices"), "source")
        check("is empty in some rows\n" not in f.hq.ctl("source", "run")[1], "shown by a source")


def test_the_settings_take_no_members_place():
    """Under a small limit they do, because a year's tallies need the reserve."""
    with Federation() as f:
        for code, limit, members in ("fr", 200, 180), ("lu", 130, 116), ("de", 100, 88):
            node = f.join(code, token=f.invite(code, "--records-max", str(limit)))
            node.ctl("members", "year", "grace_days=7")
            results = node.apply([{"op": "put", "fields": {"name": "M"}}] * limit)
            equal(sum(result["ok"] for result in results), members)


if __name__ == "__main__":
    main(test_the_alarms_of_a_restore, test_an_empty_status,
         test_the_settings_take_no_members_place)
