# SPDX-License-Identifier: MPL-2.0
"""A member whose join date is in the future is pending, and counts from that date."""

import os

from api import api_of
from dated import Dated
from days_test import equal
from federation import MENDED, check, main, wait_until
from former import former_programs, restart
from restores import alarm

JULY, AUGUST, SEPTEMBER = "2031-07-01", "2031-08-01", "2031-09-01"
MARK = "chapterd:joining"


def state(node, member):
    """Return the status, or "waits" for a member who waits for the join date."""
    fields = node.json("members", "show", member)
    check(MARK not in fields or fields["status"] == "pending", fields)
    return "waits" if MARK in fields else fields["status"]


def add(node, name, *fields):
    return node.json("members", "add", "name=" + name, *fields)["id"]


def counted(f, date, code):
    row, = (row for row in f.signed(date)["chapters"] if row["chapter"] == code)
    return row["individuals"]


def check_edits(f, hq):
    """It is already 21 June east of Greenwich."""
    equal(state(hq, add(hq, "East", "joined=2031-06-21")), "active")
    added = hq.json("members", "add", "name=Typo", "joined=2062-03-01")
    typo = added["id"]
    equal(([x["code"] for x in added["warnings"]], state(hq, typo)), (["joins-later"], "waits"))
    check("pending (joins later)" in hq.ctl("members", "show", typo)[1], "the status is bare")
    f.hurry_until(lambda: alarm(hq, "joins-far-ahead"), MENDED, "the year is questioned")
    hq.ctl("members", "edit", typo, "city=Metz")
    with api_of(hq) as api:
        read = api.expect(200, "GET", "/members/" + typo)
        hq.apply([{"op": "put", "id": typo, "fields": read}])
        equal(state(hq, typo), "waits")
        record = {"name": "Put", "status": "active", "joined": AUGUST}
        put = api.expect(201, "PUT", "/members/by-external-id/7", record)["id"]
        before = hq.feeds()
        api.expect(200, "PUT", "/members/by-external-id/7", record)
        equal((state(hq, put), hq.feeds()["hq"]), ("waits", before["hq"]))
    equal(hq.json("members", "applications"), [])
    equal(hq.ask("members.find", status="pending", limit=0)["joining"], 2)
    hq.ctl("members", "edit", typo, "joined=1962-03-01")
    equal((state(hq, typo), alarm(hq, "joins-far-ahead")), ("active", None))
    hq.ctl("members", "edit", typo, "joined=" + JULY)
    equal(state(hq, typo), "waits")

    hq.ctl("members", "year", "ends=12-31")
    equal(hq.json("members", "show", add(hq, "Next", "joined=2032-02-01"))["expires"], "2032-12-31")
    hq.ctl("members", "year", "ends=")


def imported(node, path):
    result = node.json("import", path, "--apply", "--answer", "accept = unlikely-year")
    check(not result.get("questions") and not result.get("waiting"), result)
    return result["added"], result["changed"], [notice["code"] for notice in result["notices"]]


def check_lists(f, fr):
    path, exported = os.path.join(f.dir, "list.csv"), os.path.join(f.dir, "export.csv")
    with open(path, "w") as file:
        file.write("name,email,status,joined\nAnn Old,ann@example.org,active,2020-01-01\n"
                   "Bo July,bo@example.org,active,%s\nCy August,cy@example.org,active,2031-07-20\n"
                   "Di Applies,di@example.org,pending,%s\n" % (JULY, JULY))
    equal(imported(fr, path), (4, 0, ["joins-later"] * 2))
    before = fr.feeds()["fr"]
    with open(exported, "w") as file:
        file.write(fr.ctl("export")[1])
    equal([imported(fr, path), imported(fr, exported)], [(0, 0, [])] * 2)
    equal(fr.feeds()["fr"], before)
    equal([row["name"] for row in fr.json("members", "applications")], ["Di Applies"])
    return path


def link_a_newcomer(f, fr):
    """Return the chapter's id of a member of HQ who joins the chapter in September."""
    at_hq = add(f.hq, "Eve Linked", "email=eve@example.org", "applies_to=fr")
    member = wait_until(lambda: fr.json("members", "list", "--search", "Eve"), MENDED,
                        "the application")[0]["id"]
    fr.ctl("members", "edit", member, "status=active", "joined=" + SEPTEMBER)
    equal(state(fr, member), "waits")
    wait_until(lambda: "active" in f.hq.json("members", "show", at_hq).get("answers", ""), MENDED,
               "HQ hears of the approval")
    return member


def test_from_the_join_date():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("tiers", "set", "joined=chapter")
        check_edits(f, hq)
        path = check_lists(f, fr)
        linked = link_a_newcomer(f, fr)
        daily = add(hq, "Daily", "joined=2031-06-22")
        f.pass_to("2031-06-22 09:00")
        f.hurry_until(lambda: state(hq, daily) == "active", MENDED, "the daily job")

        # The chapter is off for three count dates.
        f.agree()
        fr.stop()
        f.pass_to(SEPTEMBER + " 09:00")
        f.signed(JULY, missing=["fr"])
        equal(hq.json("days", "close", JULY, "--without", "fr", "--dry-run")["members"], 4 + 2)
        fr.start()
        equal([counted(f, date, "fr") for date in (JULY, AUGUST, SEPTEMBER)], [2, 3, 4])
        equal([counted(f, date, "hq") for date in (JULY, AUGUST)], [4, 5])
        equal(state(fr, linked), "active")
        equal([row["name"] for row in fr.json("members", "applications")], ["Di Applies"])
        equal(imported(fr, path), (0, 0, []))
        f.verify_all()


def test_stored_by_the_last_release():
    if not (former := former_programs()):
        return
    with Dated().using(former) as f:
        later, typo = add(f.hq, "Later", "joined=" + AUGUST), add(f.hq, "Typo", "joined=2062-03-01")
        f.hq.stop()
        f.pass_to(AUGUST + " 09:00")
        restart(f.hq)
        f.hq.ctl("clock", "confirm", AUGUST)
        equal([counted(f, date, "hq") for date in (JULY, AUGUST)], [0, 1])
        equal((state(f.hq, later), state(f.hq, typo)), ("active", "waits"))


if __name__ == "__main__":
    main(test_from_the_join_date, test_stored_by_the_last_release)
