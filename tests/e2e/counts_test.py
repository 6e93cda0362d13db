# SPDX-License-Identifier: MPL-2.0
"""Counts by region, and counts that leave out interest groups and revoked chapters."""

import csv
import re

from applying import becomes, sign_up
from dated import Dated
from federation import HEARD, Federation, check, main, wait_until

JULY, AUGUST, ESTIMATED = "2031-07-01", "2031-08-01", "2025-01-01"
EAST = '=East, "<b>Far</b>"'  # stays text in a spreadsheet
GROUPINGS = ("chapter", "region", "country", "kind", "month")


def equal(found, expected):
    check(found == expected, "%r, expected %r" % (found, expected))


def pairs(rows):
    return [(row["key"], row["memberships"]) for row in rows]


def totals(node, *args):
    counts = node.json("counts", *args)
    return [counts[key] for key in ("memberships", "groups", "revoked", "countries", "persons")]


def dupes(hq):
    return {person["email"]: [member["chapter"] for member in person["members"]]
            for person in hq.json("members", "dupes")}


def says(node, args, *texts):
    out = " ".join(node.ctl(*args)[1].split())
    check(all(text in out for text in texts), out)


def rows_add_up(node):
    for by in GROUPINGS:
        counts = node.ask("counts", by=by)
        equal(sum(row["memberships"] for row in counts["rows"]), counts["memberships"])


def signed_figures(node):
    """Return everything that the node says about July 1."""
    figures = {by: node.json("counts", "--at", JULY, "--by", by)
               for by in ("chapter", "region", "country")}
    trend = node.ask("trend", by="chapter")
    at = [point["date"] for point in trend["points"]].index(JULY)
    return ({by: [counts[key] for key in ("memberships", "rows", "groups", "group_rows", "revoked")]
             for by, counts in figures.items()},
            trend["points"][at],
            [{line["key"]: line["memberships"][at]
              for line in trend[key] if line["memberships"][at]}
             for key in ("series", "group_series")])


def fill(f):
    """Ann is in two chapters and the group, Bob in one chapter and the group."""
    fr, be, chess = (f.join(code) for code in ("fr", "be", "chess"))
    for node, country, joined, names in ((fr, "FR", "2020-05-04", "ann bob cy"),
                                         (be, "BE", "2021-02-03", "ann dee"),
                                         (chess, "IS", "2022-03-04", "ann bob"),
                                         (f.hq, "US", "2023-01-01", "eve fay gus hal")):
        node.apply([dict(op="put", fields=dict(name=name, email=name + "@example.org",
                                               country=country, joined=joined))
                    for name in names.split()])
    check(chess.add(name="Ida", status="lapsed")["ok"], "a former member of the group")
    f.agree()
    f.hq_has_all()


def check_groups(f):
    hq, chess = f.hq, f.nodes["chess"]
    equal(totals(hq), [11, 0, 0, 4, 8])
    equal(dupes(hq), {"ann@example.org": ["be", "chess", "fr"], "bob@example.org": ["chess", "fr"]})
    equal(hq.ctl("--csv", "counts")[1].split()[-3:], ["groups,0", "linked,0", "members,11"])

    hq.ctl("chapters", "edit", "chess", "--type", "group")
    equal(totals(hq), [9, 2, 0, 3, 8])
    equal(dupes(hq), {"ann@example.org": ["be", "fr"]})
    equal(pairs(hq.ask("counts", by="status")["rows"]), [("active", 9)])
    equal(totals(hq, "--at", ESTIMATED), [9, 2, 0, 3, None])
    equal(hq.ctl("--csv", "counts")[1].split()[-3:], ["groups,2", "linked,0", "members,9"])
    says(hq, ["counts", "--by", "chapter"], "not included: 2 memberships in 1 interest group",
         "Interest groups (not in the total): CHAPTER", "of 2 chapters")
    f.agree()
    equal([node.ask("counts")["own_group"] for node in (hq, chess)], [None, 2])
    says(chess, ["counts"], "9 members in 3 countries", "your interest group has 2 memberships")


def check_regions(f):
    hq = f.hq
    equal(pairs(hq.ask("counts", by="region")["rows"]), [(None, 9)])
    for code in ("fr", "be", "chess"):
        hq.ctl("chapters", "edit", code, "--region", "West")
    equal(pairs(hq.ask("counts", by="region")["rows"]), [("West", 5), (None, 4)])
    f.agree()
    f.pass_to(JULY)
    f.signed(JULY)
    wait_until(lambda: hq.ask("counts", date=JULY)["groups_current"], HEARD, "the group's tally")
    f.agree()

    hq.ctl("chapters", "edit", "be", "--region", EAST)
    expected = [("West", 3), (EAST, 2), (None, 4)]
    for args in ((), ("--at", JULY), ("--at", ESTIMATED)):
        counts = hq.json("counts", "--by", "region", *args)
        equal((pairs(counts["rows"]), counts["groups"]), (expected, 2))
    says(hq, ["counts", "--by", "region"], EAST + " 2 2 0 0", "(no region) 4 4 0 0")
    _, out, err = hq.ctl("--csv", "counts", "--by", "region")
    equal([row[:2] for row in csv.reader(out.splitlines())][1:],
          [["West", "3"], ["'" + EAST, "2"], ["", "4"]])
    check("2 memberships in 1 interest group" in err, err)

    trend = hq.json("counts", "--trend", "--by", "region")
    equal({line["key"]: line["memberships"][-2:] for line in trend["series"]},
          {key: [count, count] for key, count in expected})
    table = list(csv.reader(hq.ctl("--csv", "counts", "--trend", "--by", "region")[1].splitlines()))
    equal([table[0][3:], table[-1]], [["'" + EAST, "West", "(no region)", "interest_groups",
                                       "linked", "members"],
                                      [JULY, "tallies", "9", "2", "3", "4", "2", "0", "9"]])
    says(hq, ["counts", "--trend", "--by", "region"], "(no region) 4",
         "not included: 2 memberships in interest groups")


def check_revoked(f):
    hq, fr = f.hq, f.nodes["fr"]
    hq.ctl("chapters", "revoke", "be")
    equal(totals(hq), [7, 2, 2, 2, 7])
    equal(dupes(hq), {})
    counts = hq.ask("counts", by="chapter")
    equal([pairs(counts[key]) for key in ("rows", "group_rows", "revoked_rows")],
          [[("hq", 4), ("fr", 3)], [("chess", 2)], [("be", 2)]])
    says(hq, ["counts"], "not included: 2 memberships in 1 revoked chapter")
    says(hq, ["status"], "revoked 2 (not in total)")
    equal(sorted(re.findall(r'^chapterd_feed_(\w+)_members\{chapter="(\w+)"\} (\d+)',
                            hq.ctl("metrics")[1], re.M)),
          [("active", "fr", "3"), ("active", "hq", "4"), ("group", "chess", "2"),
           ("linked", "fr", "0"), ("linked", "hq", "0"), ("revoked", "be", "2")])
    says(hq, ["counts", "--at", ESTIMATED], "Estimates leave out 1 revoked or dissolved chapter")

    check(fr.add(name="dee", email="dee@example.org", joined="2021-02-03")["ok"], "taken in")
    f.nodes["be"].stop()
    f.agree()
    f.hq_has_all()
    equal(totals(hq), [8, 2, 2, 2, 8])
    equal(totals(fr, "--at", ESTIMATED), [8, 2, 2, 2, None])
    equal(fr.ask("trend")["points"][-2]["memberships"], 8)
    equal(dupes(hq), {})
    rows_add_up(hq)
    rows_add_up(fr)


def check_change_of_type(f):
    hq = f.hq
    f.nodes["chess"].stop()
    f.pass_to(AUGUST)
    f.signed(AUGUST)
    point = hq.ask("trend")["points"][-1]
    equal([point[key] for key in ("memberships", "groups", "groups_missing")], [8, 2, 1])
    says(hq, ["counts", "--at", AUGUST], "1 interest group has no tally for that date")

    hq.ctl("chapters", "edit", "fr", "--type", "group")
    equal(totals(hq), [4, 6, 2, 1, 4])
    hq.kill()
    hq.start()
    equal(totals(hq), [4, 6, 2, 1, 4])
    hq.ctl("chapters", "edit", "fr", "--type", "chapter")
    hq.ctl("chapters", "edit", "chess", "--type", "chapter")
    equal(totals(hq), [10, 0, 2, 3, 8])
    equal(dupes(hq), {"ann@example.org": ["chess", "fr"], "bob@example.org": ["chess", "fr"]})


def test_households():
    """Different names in one chapter are different people, in whatever order they come and go."""
    with Federation() as f:
        hq, fr, be = f.hq, f.join("fr"), f.join("be")

        def people(count):
            f.agree()
            f.hq_has_all()
            equal(hq.json("counts")["persons"], count)

        def add(node, name):
            return node.add(name=name, email="couple@example.org")["id"]

        anne = add(fr, "Anne Couple")
        add(be, "A. Couple")
        people(1)
        marc = add(fr, "Marc Couple")
        people(2)
        add(be, "M. Couple")
        add(fr, "COUPLE, Anne")
        people(2)
        fr.ctl("members", "edit", anne, "name=Zoe Couple")
        people(3)
        fr.ctl("members", "edit", marc, "email=marc@example.org")
        people(3)
        fr.ctl("members", "edit", marc, "email=couple@example.org", "status=lapsed")
        people(2)
        hq.stop()
        hq.start()
        people(2)
        eva = sign_up(hq, "Eva Lind", "fr", email="couple@example.org")
        becomes(hq, eva, answers="fr:pending")
        people(2)
        wait_until(lambda: fr.json("import", "review"), HEARD, "the question about Eva")
        fr.ctl("import", "review", "all", "new")
        fr.ctl("members", "applications", "approve", "all")
        becomes(hq, eva, answers="fr:active")
        people(3)


def test_regions_groups_and_revoked_chapters():
    with Dated() as f:
        fill(f)
        check_groups(f)
        check_regions(f)
        before = signed_figures(f.hq)
        equal(before[2], [{"be": 2, "fr": 3, "hq": 4}, {"chess": 2}])
        check_revoked(f)
        check_change_of_type(f)
        equal(signed_figures(f.hq), before)


if __name__ == "__main__":
    main(test_households, test_regions_groups_and_revoked_chapters)
