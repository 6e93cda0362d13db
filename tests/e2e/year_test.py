# SPDX-License-Identifier: MPL-2.0
"""A chapter's membership year: new end dates, lapses at New Year, and the warnings before it."""

import os
import shutil

from api import api_of
from dated import Dated
from federation import MENDED, Node, check, main, wait_until
from lapse_test import equal, figures, fill, having, hold_lapses, set_grace, told

END, NEXT_END, DUES = "2031-12-31", "2032-12-31", "2032-01-04"


def end_of(node: Node, member: str) -> object:
    return node.json("members", "show", member).get("expires")


def renewed(node: Node, expires: str, *options: str) -> object:
    """Add a member with that end date, and return the date after a renewal."""
    member = node.add(name="Paid until " + expires, expires=expires)["id"]
    return node.json("members", "renew", member, *options)[0]["expires"]


def check_adding(f: Dated) -> None:
    hq = f.hq
    equal(end_of(hq, hq.json("members", "add", "name=By Command")["id"]), END)
    equal(end_of(hq, hq.json("members", "add", "name=For Life", "expires=")["id"]), None)
    applicant = hq.add(name="Applicant", status="pending")["id"]
    equal(end_of(hq, applicant), None)
    hq.ctl("members", "edit", applicant, "status=active")
    equal(end_of(hq, applicant), END)
    with api_of(hq) as api:
        equal(api.expect(201, "POST", "/members", {"name": "By API"})["member"]["expires"], END)
        life = api.expect(201, "POST", "/members", {"name": "Life", "expires": None})["id"]
        api.expect(200, "PATCH", "/members/" + life, {"city": "Metz"})
        equal(end_of(hq, life), None)
        copied = api.expect(201, "PUT", "/members/by-external-id/7", {"name": "Put"})["id"]
        equal(end_of(hq, copied), END)
    path = os.path.join(f.dir, "list.csv")
    with open(path, "w") as file:
        file.write("name,email\nFrom List,list@example.org\n")
    hq.ctl("import", path, "--apply", "--answer", "paid_until = none")
    equal([m.get("expires") for m in hq.json("members", "list", "--search", "From List")], [None])


def test_new_end_dates() -> None:
    with Dated(begins="2031-10-31 12:00") as f:
        hq = f.hq
        equal(end_of(hq, hq.add(name="Before")["id"]), None)
        equal(renewed(hq, "2030-12-31"), "2032-10-31")
        for wrong in ("ends=02-30", "ends=2031-12-31", "ends=31-12", "grace_days=366", "end=12-31",
                      "grace_days=-1", "ends=hq", "grace_days=hq", "fee=chapter", "fee=both"):
            equal((wrong, hq.ctl("members", "year", wrong, check=False)[0]), (wrong, 2))
        equal(hq.json("members", "year", "ends=12-31")["proposed"], END)
        check_adding(f)
        for expires, wanted in (("2030-12-31", END), ("2024-03-05", END), (END, NEXT_END),
                                ("2031-12-20", NEXT_END), ("2032-01-06", NEXT_END)):
            equal((expires, renewed(hq, expires)), (expires, wanted))
        equal(renewed(hq, "2030-12-31", "--years", "3"), "2033-12-31")
        hq.ctl("members", "year", "grace_days=365")
        equal(renewed(hq, "2030-12-31"), END)

        f.pass_to("2031-11-01 12:00")
        equal(end_of(hq, hq.add(name="In November")["id"]), NEXT_END)
        member, = fill(hq, (1, "2030-12-31"))
        preview = hq.ask("members.renew", ids=[member], dry_run=True)["results"][0]
        equal((preview["expires"], end_of(hq, member)), (NEXT_END, "2030-12-31"))
        for _ in range(2):  # the second one is a retry
            hq.ctl("members", "renew", member)
        equal(end_of(hq, member), NEXT_END)

        hq.ctl("members", "year", "ends=02-29")
        equal([renewed(hq, "2031-02-28", "--years", n) for n in "12"], ["2032-02-29", "2033-02-28"])
        for amount in ("20", "20 EUR", "€20,50", "CHF 20.-", "２０"):
            hq.ctl("members", "renew", member, "--until", "2040-01-01", "--amount", amount)
        code, _, error = hq.ctl("members", "renew", member, "--amount", "vingt", check=False)
        check(code == 2 and "digits" in error, error)
        equal(end_of(hq, member), "2040-01-01")


def outlook(node: Node) -> list[tuple[object, ...]]:
    return [(day["date"], day["expired"], day["in_grace"], day["waiting"])
            for day in node.ask("members.year")["count_dates"]]


def setting(node: Node, *words: str) -> tuple[object, ...]:
    year = node.json("members", "year", *words)
    return year["ends"], year["ends_from"], year["grace_days"], year["grace_from"]


def published(node: Node) -> dict[str, object]:
    return {change["chapter"]: change["fields"] for change in node.ask("log", limit=500)["changes"]
            if change["type"] == "settings"}


def check_inheritance(f: Dated, chapter: Node, with_grace: Node) -> None:
    """R26.5.  Both chapters begin with a year of their own."""
    check("inherit" in f.hq.ctl("members", "year", "ends=06-30", "grace_days=20")[1], "not said")
    new = f.join("nl")
    f.agree()
    equal(setting(new), ("06-30", "hq", 20, "hq"))
    equal(end_of(new, new.add(name="Heir")["id"]), "2032-06-30")
    check("06-30 (inherited from HQ)" in new.ctl("members", "year")[1], "no origin")
    equal(setting(chapter), ("12-31", "own", 20, "hq"))
    equal(setting(chapter, "ends=none"), (None, "own", 20, "hq"))
    equal(setting(chapter, "ends=hq", "grace_days=none"), ("06-30", "hq", None, "own"))
    equal(setting(chapter, "grace_days=hq"), ("06-30", "hq", 20, "hq"))
    equal(setting(with_grace, "ends=hq"), ("06-30", "hq", 2, "own"))
    f.agree()
    equal(published(f.hq),
          {"hq": {"ends": 630, "grace_days": 20}, "fr": {}, "be": {"ends": 1231, "grace_days": 30},
           "lu": {"fee": 2, "grace_days": 2}})


def test_new_year() -> None:
    with Dated(begins="2031-12-04 12:00") as f:
        nodes = strict, gentle, unset = [f.join(code) for code in ("fr", "lu", "be")]
        f.hq.ctl("days", "declare", DUES, "--for", "report")
        for node in nodes:
            fill(node, (30, END), (10, "2031-12-20"), (2, "2031-12-10"), (1, DUES), (20, NEXT_END))
        f.agree()
        equal(outlook(strict), [])
        equal(strict.json("members", "year")["suggested_ends"], "12-31")
        check("ends=12-31" in told(strict, "notices", "most memberships")["remedy"], "no command")
        strict.ctl("members", "year", "ends=12-31")
        check("most memberships" not in str(strict.status()), "the suggestion stays")
        set_grace(gentle, 2)
        equal(gentle.json("members", "year", "ends=12-31")["grace_days"], 2)
        equal(gentle.json("members", "year", "grace_days=10")["grace_days"], 10)

        f.pass_to("2031-12-05 12:00")
        f.hurry_until(lambda: all(outlook(node) for node in nodes), MENDED, "the warnings")
        equal([outlook(node) for node in nodes],
              [[(DUES, 42, 0, 0)], [(DUES, 42, 30, 0)], [(DUES, 42, 0, 0)]])
        backup = os.path.join(f.dir, "lu.backup")
        gentle.ctl("backup", backup)
        gentle.ctl("members", "year", "fee=chapter")

        # The missed counts come before the new setting, as if the node had been running.
        unset.stop()
        f.pass_to("2032-01-06 12:00")
        unset.start().ctl("members", "year", "ends=12-31", "grace_days=30")
        day = f.signed(DUES)
        equal([figures(day, node.code) for node in nodes], [(21, 0), (51, 30), (21, 0)])

        gentle.stop()
        shutil.rmtree(gentle.dir)
        f.daemon("restore", backup, "--dir", gentle.dir)
        year = gentle.start().json("members", "year")
        equal((year["ends"], year["grace_days"]), ("12-31", 10))
        wait_until(lambda: gentle.status()["node"]["state"] == "ok", MENDED, "lu has recovered")
        equal(gentle.json("members", "year")["fee"], "chapter")
        equal(gentle.json("members", "year", "grace_days=")["grace_from"], "hq")
        set_grace(gentle, 2)
        check_inheritance(f, strict, gentle)


def test_confirmed_lapses_are_listed_and_can_be_undone() -> None:
    with Dated() as f:
        fr = f.join("fr")
        hold_lapses(fr)
        expired = set(fill(fr, (1100, "2031-06-10")))
        fill(fr, (5, None))
        preview = fr.ask("members.lapse", confirm=True, dry_run=True)
        listed = {member["id"] for member in preview["members"] if member["name"]}
        equal((preview["lapsed"], len(listed & expired), having(fr, "lapsed")), (1100, 500, set()))
        check("wait after a restore" in fr.ctl("members", "lapse")[2], "no reason for the wait")
        equal(fr.ask("bulk.list")["changes"], [])
        done = fr.json("members", "lapse", "--confirm")
        equal(having(fr, "lapsed"), expired)
        equal([(change["bulk"], change["kind"], change["members"])
               for change in fr.ask("bulk.list")["changes"]], [(done["bulk"], "lapse", 1100)])
        while fr.ask("bulk.undo", bulk=done["bulk"], time=done["time"])["more"]:
            pass
        equal((fr.json("members", "lapse")["due"], having(fr, "lapsed")), (1100, set()))


if __name__ == "__main__":
    main(test_new_end_dates, test_new_year, test_confirmed_lapses_are_listed_and_can_be_undone)
