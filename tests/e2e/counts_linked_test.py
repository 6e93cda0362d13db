# SPDX-License-Identifier: MPL-2.0
"""A person who joins at HQ and belongs to chapters counts once on every node."""

import contextlib
import re

import postgres
import surfaces
from api import api_of
from applying import approve, becomes, linked, sign_up
from audit_test import all_is_well
from counts_test import dupes, equal, says
from dated import Dated
from federation import main

DATE = "2031-07-01"


def settle(f):
    f.agree()
    f.hq_has_all()


def fill(f):
    """Make 6 members with 10 memberships.  An interest group and pending applicants have more."""
    de = f.join("de", token=f.invite("de", "--region", "East"))
    fr, lu = f.join("fr"), f.join("lu")
    group = f.join("ig", token=f.invite("ig", "--type", "group"))
    old = {"joined": "2020-03-04", "country": "DE"}
    ann = sign_up(f.hq, "Ann", "de fr ig", **old)
    bob = f.hq.add(name="Bob", applies_to="de fr", **old)["id"]  # without an e-mail address
    acme = sign_up(f.hq, "Acme", "de", kind="organization", **old)
    sign_up(f.hq, "Cem", "fr ig", joined="2021-01-01", country="FR")
    lu.add(name="Ann", email="ann@example.org", joined="2021-01-01", country="FR")
    lu.add(name="Dan", joined="2021-01-01", country="FR")
    for chapter, person in ((de, ann), (group, ann), (de, bob), (de, acme)):
        approve(chapter, person)
    member = approve(fr, ann)
    becomes(f.hq, ann, home="de", answers="de:active fr:active ig:active")
    fr.ctl("members", "edit", member, "email=other@example.org", "country=JP")
    for person in (ann, bob, acme):
        linked(de, person, hq_link="home")
    settle(f)
    return ann


def table(node, *args):
    """Return the figures of the table that `counts` prints, by key."""
    lines = node.ctl("counts", *args)[1].split("\n\n")[1].splitlines()
    figures = lines[0].index("MEMBERS")
    return {line.split()[0]: line[figures:].split() for line in lines}


def check_today(node):
    counts = node.json("counts")
    equal([counts[key] for key in ("members", "memberships", "linked", "individuals", "groups")],
          [6, 10, 4, 8, 1])
    says(node, ["counts"], "6 members in 2 countries: 5 individuals, 1 organization")
    for by in ("chapter", "region", "country", "kind", "month"):
        rows = node.ask("counts", by=by)["rows"]
        equal([sum(row[key] for row in rows) for key in ("memberships", "linked")], [10, 4])
    for by, expected in (("country", {"DE": "3", "FR": "3"}), ("status", {"active": "6"}),
                         ("kind", {"individual": "5", "organization": "1"}),
                         ("month", {"2020-03": "3", "2021-01": "3"})):
        equal({key: row[0] for key, row in table(node, "--by", by).items()},
              {by.upper(): "MEMBERS", **expected})
    equal(table(node, "--by", "chapter")["de"], ["3", "2", "1", "0", "3"])
    says(node, ["counts", "--by", "chapter"], "CHAPTER NAME MEMBERS", "de de 3")
    equal(table(node, "--by", "chapter")["fr"][:5], ["0", "0", "0", "0", "1"])
    says(node, ["counts", "--by", "region"], "East 3 2 1 0 (no region) 3 3 0 0")
    equal(node.ctl("--csv", "counts", "--by", "kind")[1].splitlines()[:2],
          ["key,memberships,individuals,organizations,affiliates,name,linked,members",
           "individual,8,8,0,0,individual,3,5"])
    equal(re.findall(r'feed_linked_members\{chapter="(\w+)"\} ([1-9]\d*)', node.ctl("metrics")[1]),
          [("de", "3"), ("fr", "1")])
    last = node.ask("trend")["points"][-1]
    equal([last["source"], last["memberships"], last["linked"]], ["joined", 10, 4])
    equal(node.ask("counts", date="2031-01-01")["members"], 6)


def check_member_table(hq, de, lu):
    def listed(node, **filters):
        reply = node.ask("members.find", once=True, **filters)
        equal(node.ask("members.find", once=True, brief=True, **filters)["ids"],
              [member["id"] for member in reply["members"]])
        return reply["counted"], sorted(member["chapter"] for member in reply["members"])

    for node in hq, de, lu:
        equal(listed(node), (node.ask("counts")["members"], ["hq"] * 4 + ["lu"] * 2))
        equal(listed(node, chapter="de"), (3, ["de"] * 3))
    equal(listed(hq, region="East"), (3, ["de"] * 3))
    equal(listed(hq, status="pending"), (0, ["fr", "fr", "ig"]))
    equal(listed(hq, search="Bob"), (1, ["hq"]))
    equal(listed(de, search="Bob"), (0, ["de"]))
    equal([hq.ask("members.find")[key] for key in ("found", "active", "counted")], [14, 11, 6])


def check_date(node):
    says(node, ["counts", "--at", DATE], "6 members in", ": 5 individuals, 1 organization")
    equal(table(node, "--at", DATE, "--by", "kind")["individual"][0], "5")
    equal(table(node, "--at", DATE, "--by", "chapter")["de"][4], "3")
    says(node, ["counts", "--at", DATE, "--by", "country"], "DE Germany 3 2 1", "FR France 3 3 0")
    says(node, ["days", "show", DATE], "East 1 2 0")  # Ann counts at lu too, so she has no home
    says(node, ["counts", "--trend", "--by", "region"], "East 2 ")
    trend = node.ask("trend", by="kind")
    equal([(row["memberships"][-1], row["linked"][-1]) for row in trend["series"]],
          [(8, 3), (2, 1)])
    equal(trend["doubling_months"], None)  # the chapters grew, but nobody has joined
    says(node, ["counts", "--trend"], DATE + " 6 tallies")
    says(node, ["counts", "--trend", "--by", "kind"], "individual 5 ")
    equal(node.ctl("--csv", "counts", "--trend")[1].splitlines()[-1], DATE + ",tallies,10,1,4,6")


def test_counted_once():
    with Dated() as f, contextlib.ExitStack() as stack:
        ann = fill(f)
        api = stack.enter_context(api_of(f.hq))
        database = postgres.available() and stack.enter_context(postgres.Server()).database(
            "members", f.hq).start()
        nodes = [f.nodes[code] for code in ("hq", "de", "lu")]
        for node in nodes:
            check_today(node)
        check_member_table(*nodes)
        equal(f.hq.ask("counts")["persons"], 4)
        equal(dupes(f.hq), {"ann@example.org": ["hq", "lu"]})
        f.pass_to(DATE)
        for node in nodes:
            f.signed(DATE, at=node)
            check_date(node)
        f.hq.ctl("days", "close", DATE)
        f.agree()
        for node in nodes:
            equal(surfaces.differing(surfaces.today(node, api, database), 6), {})
            equal(surfaces.differing(surfaces.closed(node, DATE, api, database), 6), {})
        f.verify_all()
        all_is_well(f)

        f.hq.ctl("chapters", "revoke", "fr")
        counts = f.hq.json("counts")
        equal([counts[key] for key in ("members", "linked", "revoked")], [6, 3, 1])
        f.hq.ctl("members", "edit", ann, "status=lapsed")
        linked(f.nodes["de"], ann, status="lapsed")
        equal([f.nodes["de"].ask("counts")[key] for key in ("members", "linked")], [5, 2])


def test_tallies_follow_the_lapses_at_hq():
    """fr reaches midnight before HQ does.  lu charges its own fee, and is switched off."""
    with Dated(begins="2031-06-30 23:30") as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        hq.ctl("days", "declare", "2031-08-01", "--currency", "EUR", "--rate", "individual=1")
        lu.ctl("members", "year", "fee=chapter", "grace_days=90")
        ann, bob, cem, dan = people = [
            sign_up(hq, name, "fr lu", expires=end) for name, end in (
                ("Ann", "2031-06-30"), ("Bob", "2031-07-31"), ("Cem", "2031-12-31"),
                ("Dan", "2031-12-31"))]
        for person in people:
            approve(fr, person)
            lu.ctl("members", "edit", approve(lu, person),
                   "expires=" + ("2031-06-30" if person == ann else "2031-12-31"))
        settle(f)
        lu.stop()
        f.pass_to("2031-06-30 23:59")
        f.set_wrong("fr", 60)
        hq.ctl("members", "edit", cem, "status=suspended")  # so fr has something to write
        f.hurry_to(f.now() + 3)
        f.set_wrong("fr", 0)
        f.pass_to(DATE)
        f.signed(DATE, missing=["lu"])
        f.pass_to("2031-08-01 12:00")
        f.signed("2031-08-01", missing=["lu"])
        hq.ctl("members", "edit", dan, "status=lapsed")
        lu.start()
        for date, count in (DATE, 2), ("2031-08-01", 1):
            day = f.signed(date)
            equal([(row["memberships"], row["lapses_waiting"]) for row in day["chapters"]],
                  [(count, 0)] * 3)
            equal([row["reasons"] for row in day["review"]], [] if date == DATE else [["shrank"]])
        all_is_well(f)
        hq.ctl("members", "renew", bob)
        linked(lu, bob, status="active")


if __name__ == "__main__":
    main(test_counted_once, test_tallies_follow_the_lapses_at_hq)
