# SPDX-License-Identifier: MPL-2.0
"""Test how HQ notices a chapter that loses its members, or whose secretary has stopped."""

from applying import approve, becomes, linked, sign_up
from counts_test import says
from dated import Dated
from days_test import equal
from federation import MENDED, main
from former import former_programs, restart
from support import write
from voters_test import PAID, UNPAID, add, settle

BEGIN, JANUARY, MARCH = "2031-12-20", "2032-01-01", "2032-03-01"


def load(f, node, count, prefix, expires):
    rows = "".join(f"{prefix} {chr(65 + i) * 4},{prefix}{i}@example.org,{expires}\n"
                   for i in range(count))
    node.ctl("import", write(f, "list.csv", "name,email,expires\n" + rows), "--apply")


def go(f, date):
    settle(f)
    f.pass_to(date + " 09:00")
    return f.signed(date[:8] + "01")


def changes(node):
    return {row["chapter"]: row["last_change"] for row in node.json("chapters", "health")
            if "last_change" in row}


def await_changes(f, **expected):
    f.hurry_until(lambda: changes(f.hq) == expected, MENDED, "the last changes")


def declines(day):
    keys = "before", "now", "lost", "since"
    return {row["chapter"]: (*row["reasons"], *map(row["decline"].get, keys))
            for row in day["review"]}


def sizes(node, *options):
    return {row["key"]: row["members"] for row in node.json("counts", *options)["rows"]}


def lose_members(f):
    """In January, fr's secretary enters nothing, and be's only enters newcomers.  Only five
    of lu lapse, and lu becomes the home of most of HQ's members."""
    hq, be, fr, lu = f.hq, f.join("be"), f.join("fr"), f.join("lu")
    hq.ctl("members", "year", "ends=12-31", "grace_days=30")
    hq.ctl("chapters", "edit", "fr", "--region", "West")
    hq.ctl("days", "declare", MARCH, "--currency", "EUR", "--rate", "individual=10")
    settle(f)
    load(f, fr, 11, "Marie", UNPAID["expires"])
    becomes(fr, approve(fr, sign_up(hq, "Omar Joly", "fr", **UNPAID)), hq_link="home")
    load(f, be, 7, "Jean", UNPAID["expires"])
    load(f, be, 7, "Paul", PAID["expires"])
    load(f, lu, 5, "Anna", UNPAID["expires"])
    load(f, lu, 7, "Clara", PAID["expires"])
    load(f, hq, 2, "Direct", PAID["expires"])
    people = [sign_up(hq, name, "lu", **PAID) for name in ("Uma Roy", "Max Weil", "Eva Kern")]
    linked(lu, people[-1])
    go(f, JANUARY)
    go(f, "2032-01-10")
    for person in people:
        becomes(lu, approve(lu, person), hq_link="home")
    go(f, "2032-02-02")
    load(f, be, 7, "Luc", PAID["expires"])
    load(f, lu, 7, "Clara", PAID["expires"])  # changes nothing
    linked(fr, sign_up(hq, "Ida Graf", "fr", **PAID))
    return go(f, MARCH)


def test_a_secretary_has_stopped():
    with Dated(begins=BEGIN + " 12:00") as f:
        day = lose_members(f)
        hq, fr = f.hq, f.nodes["fr"]
        expected = {"fr": ("shrank", 12, 0, 12, JANUARY), "be": ("many-lapsed", 14, 14, 7, JANUARY)}
        equal(declines(day), expected)
        equal(declines(f.signed(MARCH, at=fr)), expected)
        equal([(row["members"], row["amount"]) for row in day["review"]], [(12, 12000), (7, 7000)])

        await_changes(f, be="2032-02-02", fr=BEGIN, lu="2032-01-10")
        equal(changes(fr), {"fr": BEGIN})
        says(hq, ["days", "close", MARCH, "--dry-run"],
             f"fr 12 120.00 down from 12 on {JANUARY} to 0 {BEGIN}",
             f"be 7 70.00 7 lapsed since {JANUARY} 2032-02-02")
        says(hq, ["chapters", "health"], "LAST CHANGE", BEGIN)

        f.join("ch")
        settle(f)
        says(hq, ["chapters", "health", "ch"], "last change by a person or a list: not known")
        equal(sizes(hq, "--by", "chapter"), {"be": 14, "ch": 0, "fr": 0, "hq": 3, "lu": 10})
        equal(sizes(hq, "--by", "chapter", "--at", MARCH), {"be": 14, "fr": 0, "hq": 3, "lu": 10})
        equal(sizes(hq, "--by", "region"), {"West": 0, None: 27})
        says(hq, ["counts", "--by", "chapter"], "fr Chapter fr 0 0 0 0")

        # The comparison reaches back to the same date of last year, and no further.
        equal(declines(go(f, "2033-01-01"))["fr"], ("shrank", 12, 0, 12, JANUARY))
        found = declines(go(f, "2033-02-01"))
        equal(found["fr"], ("many-lapsed", None, 0, 11, None))
        equal(found["hq"], ("shrank", 3, 0, 3, "2033-01-01"))


def test_the_grace_period_hides_nobody_who_loses_the_vote():
    with Dated(begins=BEGIN + " 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("members", "year", "grace_days=30")
        hq.ctl("days", "declare", "2032-01-10", "--for", "election")
        hq.ctl("days", "declare", "2032-01-11", "--for", "election", "--paid-up")
        load(f, fr, 6, "Marie", UNPAID["expires"])
        go(f, "2032-01-11")
        equal(declines(f.signed("2032-01-10")), {})
        equal(declines(f.signed("2032-01-11")), {"fr": ("many-lapsed", 6, 6, 6, "2032-01-10")})


def test_a_chapter_of_the_last_release():
    if not (former := former_programs()):
        return
    with Dated(begins=BEGIN + " 12:00") as f:
        new, f.bin = f.bin, former
        fr = f.join("fr")
        f.bin = new
        add(fr, "Ann", **UNPAID)
        go(f, "2032-02-02")
        equal(changes(f.hq), {"fr": None})
        restart(fr)
        await_changes(f, fr=BEGIN)


if __name__ == "__main__":
    main(test_a_secretary_has_stopped, test_the_grace_period_hides_nobody_who_loses_the_vote,
         test_a_chapter_of_the_last_release)
