# SPDX-License-Identifier: MPL-2.0
"""Test the table of chapters that need a look in both directions.

A healthy federation has no row, and each fault gives exactly one."""

import os

from applying import approve, becomes, linked, sign_up
from counts_test import says
from dated import Dated
from days_test import equal, fill, refused
from federation import MENDED, check, main, need_descriptors
from homes_test import join
from hq_restore_test import recover, restore
from lapse_test import hold_lapses
from size_test import chapter_codes
from voters_test import PAID, UNPAID, add, settle

DUES, ELECTION = "2032-01-05", "2032-01-10"
DOUBTS = "past_grace", "undated", "twice", "similar", "no_home"
RATES = "--currency", "EUR", "--rate", "individual=10", "--rate", "student=4"


def declare(f):
    f.hq.ctl("classes", "set", "student=no-vote")
    f.hq.ctl("members", "year", "ends=12-31", "grace_days=30")
    f.hq.ctl("days", "declare", DUES, *RATES)
    f.hq.ctl("days", "declare", ELECTION, "--for", "election", "--paid-up", *RATES)
    f.agree(60)


def table(day):
    """Return each row's reasons and doubts, and the members and dues in doubt."""
    return {row["chapter"]: (*row["reasons"], *(f"{key} {row[key]}" for key in DOUBTS if row[key]),
                             row["members"], row["amount"]) for row in day["review"]}


def people(hq, date):
    return [(row["chapter"], row["doubt"], row["name"], row["also_in"])
            for row in hq.json("days", "show", date, "--names")]


def count(f, date, missing=()):
    f.pass_to(date)
    return f.signed(date, missing)


def live_normally(f, chapters):
    """Give the chapters all that an ordinary January has, apart from faults."""
    hq = f.hq
    for at, chapter in enumerate(chapters):
        code = chapter.code
        add(chapter, code + "-paid")
        add(chapter, code + "-late", **UNPAID)
        add(chapter, code + "-life", expires="life")
        if at % 2:  # a small chapter has no students
            add(chapter, code + "-student", member_class="student")
    first, second, third, private = chapters[:4]
    private.ctl("tiers", "set", "expires=chapter")
    add(first, "Spouse", email=first.code + "-paid@example.org")
    add(first, "Namesake", email="one@example.org")
    add(second, "Namesake", email="other@example.org")
    both = add(first, "Both")
    add(second, "Both")
    add(hq, "Direct")
    add(hq, "Patron", expires="life")
    sign_up(hq, "Nomad", "none", **PAID)
    join(f, "Ida", first, second, **PAID)
    join(f, "Uma", second, **UNPAID)
    # This chapter charges its own fee, so HQ's records need no end date.
    third.ctl("members", "year", "fee=chapter")
    for name, end in ("Kai", "2032-12-31"), ("Lea", "life"):
        person = sign_up(hq, name, third.code)
        hq.ctl("members", "edit", person, "expires=")
        third.ctl("members", "edit", approve(third, person), "expires=" + end)
    third.ctl("members", "edit", approve(third, sign_up(hq, "Max", third.code, **PAID)),
              "status=lapsed")
    linked(first, sign_up(hq, "Newcomer", first.code, **PAID), status="pending")
    add(second, "Newcomer", email="namesake@example.org")
    for chapter in first, second:
        add(chapter, "Acme", kind="organization")
    f.hq_has_all(60)
    hq.ctl("members", "dupes", "keep", both)


def check_healthy(size):
    need_descriptors(4096)
    with Dated(begins="2031-12-20 12:00") as f:
        codes = chapter_codes()[:size]
        f.join_all([], codes)
        group = f.join("youth", token=f.invite("youth", "--type", "group"))
        declare(f)
        live_normally(f, [f.nodes[code] for code in codes])
        approve(group, sign_up(f.hq, "Young", "youth", **PAID))
        add(group, codes[0] + "-paid")
        f.agree(60)
        f.hq_has_all(60)
        for date in DUES, ELECTION:
            day = count(f, date)
            equal((len(day["chapters"]), day["members_expired"]), (size + 1, size + 1))
            equal(table(day), {})
            equal(table(f.signed(date, at=f.nodes[codes[0]])), {})
            equal(people(f.hq, date), [])
            says(f.hq, ["days", "close", date, "--dry-run"], "No chapter needs a look.")
        f.hq.ctl("members", "year", "grace_days=none")  # this does not change a past date
        equal(table(f.hq.json("days", "show", DUES)), {})


def test_a_healthy_federation_has_no_row():
    check_healthy(4)


def test_each_fault_gives_one_row():
    with Dated(begins="2031-12-01 12:00") as f:
        hq = f.hq
        codes = "dead gone slow twin name both bare wait away fine".split()
        f.join_all([], codes)
        dead, gone, slow, twin, name, both, bare, wait, away, fine = map(f.nodes.get, codes)
        declare(f)
        omar = sign_up(hq, "Omar", "dead", **PAID)
        dead.ctl("members", "edit", approve(dead, omar), "status=left")
        removed = sign_up(hq, "Rita", "gone", member_class="student", **PAID)
        gone.ctl("members", "remove", approve(gone, removed))
        becomes(hq, removed, answers="gone:removed")
        linked(slow, sign_up(hq, "Paul", "slow", **PAID), status="pending")
        add(twin, "Ida Graf", email="ida@example.org")
        add(name, "Eva Paz", email="old@example.org")
        add(both, "Ann")
        add(fine, "Ann")
        bare.ctl("members", "edit", add(bare, "Undated"), "expires=")
        add(away, "Lea")
        f.pass_to("2032-01-04")
        hold_lapses(wait)
        fill(wait, 7, expires="2031-10-31")
        linked(twin, sign_up(hq, "Ida Joly", "twin", email="ida@example.org", **PAID))
        eva = join(f, "Eva Paz", away, **PAID)
        hq.ctl("members", "edit", eva, "applies_to=away name")
        linked(name, eva, status="pending")
        settle(f)
        away.stop()
        wanted = {"dead": ("no_home 1", 1, 1000), "gone": ("no_home 1", 1, 400),
                  "slow": ("no_home 1", 1, 1000), "twin": ("similar 1", 1, 1000),
                  "name": ("similar 1", 1, 1000), "fine": ("twice 1", 1, 1000),
                  "wait": ("past_grace 7", 7, 7000),
                  "away": ("silent", 2, 2000)}
        equal(table(count(f, DUES, ["away"])), wanted)
        equal(table(count(f, ELECTION, ["away"])), {**wanted, "bare": ("undated 1", 1, 1000)})
        equal(table(f.signed(DUES, ["away"], at=fine)),
              {"wait": wanted["wait"], "away": ("silent", None, None)})

        # The table describes the count, whatever is corrected later.
        hq.ctl("members", "edit", omar, "status=left")
        hq.kill()
        hq.start()
        equal(table(hq.json("days", "close", DUES, "--without", "away")), wanted)
        equal(people(hq, DUES),
              [("dead", "no_home", "Omar", None), ("fine", "twice", "Ann", "both"),
               ("gone", "no_home", "Rita", None), ("name", "similar", "Eva Paz", None),
               ("slow", "no_home", "Paul", None), ("twin", "similar", "Ida Joly", None)])
        says(hq, ["days", "show", DUES], "dead 1 10.00 no home: 1", f"days show {DUES} --names")
        says(hq, ["days", "show", DUES, "--names"], "dead no home Omar omar@example.org left")
        equal([row["name"] for row in
               hq.ask("roll.list", date=DUES, doubts=True, chapter="slow")["members"]], ["Paul"])
        refused(fine, ["days", "show", DUES, "--names"], "only HQ")
        check("--names" not in fine.ctl("days", "show", DUES)[1], "a chapter has no names")

        hq.ctl("members", "erase", omar, check=False)
        f.hurry_until(lambda: "dead" not in table(hq.json("days", "show", DUES)), MENDED,
                      "the erased person leaves the table")


def test_only_the_same_name_in_that_chapter_is_like_a_member():
    with Dated(begins="2031-12-28 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        declare(f)
        for chapter, name in ((fr, "Daniel Roth"), (fr, "Arnold Weis"), (fr, "Jörg Müller"),
                              (de, "Lena Falk")):
            chapter.add(name=name, **PAID)
        for number, name in enumerate(("Daniela Roth", "Ronald Wise", "Lena Falk",
                                       "MUELLER, Joerg")):
            linked(fr, sign_up(hq, name, "fr", email=f"new{number}@example.org", **PAID))
        settle(f)
        count(f, DUES)
        equal([name for _, doubt, name, _ in people(hq, DUES) if doubt == "similar"],
              ["MUELLER, Joerg"])


def test_a_fault_at_hq_gives_one_row():
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        declare(f)
        hq.ctl("members", "year", "ends=06-30", "grace_days=none")
        f.pass_to("2031-12-31 12:00")
        hold_lapses(hq, "hq")
        for i in range(6):
            join(f, f"Member{i}", (de, fr)[i % 2], **UNPAID)
        add(hq, "Direct", **UNPAID)
        settle(f)
        equal(table(count(f, DUES)), {"hq": ("past_grace 7", 7, 6000)})
        equal(table(f.signed(DUES, at=de)), {"hq": ("past_grace 7", 7, None)})


def test_a_link_that_has_ended():
    """The chapter keeps the member under another address, while HQ's record is active again."""
    with Dated(begins="2031-12-20 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        declare(f)
        member = add(fr, "Ann")
        person = sign_up(hq, "Ann", "fr", **PAID)
        becomes(fr, member, hq_id=person)
        hq.ctl("members", "edit", person, "status=pending")
        becomes(fr, member, hq_link="ended", status="active")
        settle(f)
        fr.stop()
        hq.ctl("members", "edit", person, "status=active", "email=new@example.org")
        equal(table(count(f, DUES, ["fr"])), {"fr": ("silent", "twice 1", 1, 1000)})
        equal(people(hq, DUES), [("fr", "twice", "Ann", "hq")])


def test_a_second_record_costs_the_home():
    with Dated(begins="2031-12-20 12:00") as f:
        de, fr = f.join("de"), f.join("fr")
        declare(f)
        join(f, "Twin", de, **PAID)
        add(fr, "Twin")
        settle(f)
        equal(table(count(f, DUES)), {"fr": ("twice 1", 1, 1000)})


def test_an_expired_member_is_no_doubt_among_the_paid_up():
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        declare(f)
        de.ctl("members", "edit", approve(de, sign_up(hq, "Leaver", "de", **UNPAID)), "status=left")
        add(de, "Mover", **UNPAID)
        add(fr, "Mover")
        settle(f)
        equal(table(count(f, DUES)), {"de": ("no_home 1", 1, 1000), "fr": ("twice 1", 1, 1000)})
        equal(table(count(f, ELECTION)), {})


def test_private_end_dates():
    with Dated(begins="2031-12-20 12:00") as f:
        fr, lu = f.join("fr"), f.join("lu")
        declare(f)
        for chapter in fr, lu:
            chapter.ctl("tiers", "set", "expires=chapter")
            add(chapter, chapter.code, **UNPAID)
        count(f, DUES)
        hold_lapses(fr)
        fill(fr, 6, expires="2031-10-31")
        settle(f)
        lu.stop()
        equal(table(count(f, ELECTION, ["lu"])),
              {"fr": ("past_grace 6", 6, 6000), "lu": ("silent", 1, 1000)})


def test_news_that_arrives_after_the_opening():
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        declare(f)
        join(f, "Twin", de, **PAID)
        twin, renewed = add(fr, "Twin"), add(fr, "Renewed", expires="2031-12-01")
        add(fr, "Late", **UNPAID)
        settle(f)
        hq.stop()
        de.stop()
        fr.ctl("members", "edit", twin, "status=left")
        fr.stop()
        hq.start()
        de.start()
        count(f, DUES, ["fr"])
        hq.stop()
        de.stop()
        fr.start().ctl("members", "renew", renewed)  # fr has lapsed her for the count
        hq.start()
        de.start()
        # Twin had no home while fr seemed to count her.
        equal(people(hq, f.signed(DUES)["date"]), [])


def test_a_third_record_and_a_revoked_chapter():
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr, lu, uk = f.hq, *(f.join(code) for code in ("de", "fr", "lu", "uk"))
        declare(f)
        ann = add(fr, "Ann")
        add(lu, "Ann")
        join(f, "Ida", uk, **PAID)
        settle(f)
        hq.ctl("members", "dupes", "keep", ann)
        add(de, "Ann")
        settle(f)
        hq.ctl("chapters", "revoke", "uk")
        equal(table(count(f, DUES)), {"de": ("twice 1", 1, 1000), "hq": ("no_home 1", 1, 1000)})


def test_a_restore_invents_no_doubt():
    """The restored HQ counts again before the tally that it really signed comes back."""
    with Dated(begins="2031-12-20 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        declare(f)
        ann = join(f, "Ann", fr, **PAID)
        settle(f)
        backup = os.path.join(f.dir, "hq.backup")
        hq.ctl("backup", backup)
        count(f, DUES)
        hq.ctl("days", "close", DUES)
        fr.ctl("members", "edit", linked(fr, ann)["id"], "status=left")
        becomes(hq, ann, answers="fr:left")
        settle(f)
        restore(f, backup)
        f.hurry_until(lambda: hq.feeds()["fr"] == fr.feeds()["fr"], MENDED, "Ann has left")
        recover(f)
        f.hurry_until(lambda: hq.ask("days.show", date=DUES)["closed"], MENDED, "the result")
        settle(f)
        equal(table(hq.json("days", "show", DUES)), {})


def test_many_names():
    with Dated(begins="2031-12-20 12:00") as f:
        hq = f.hq
        declare(f)
        hq.ctl("members", "year", "ends=none")
        for first in range(0, 9000, 1000):
            hq.apply([{"op": "put", "fields": {"name": f"Member {i} {'x' * 150}"}}
                      for i in range(first, first + 1000)])
        f.pass_to(ELECTION)
        f.hurry_until(lambda: hq.ask("days.show", date=ELECTION)["review"], MENDED,
                      "the count")
        check("cursor" in hq.ask("roll.list", date=ELECTION, doubts=True), "one page has all names")
        found = people(hq, ELECTION)
        equal((len(found), len(set(found))), (9000, 9000))


if __name__ == "__main__":
    main(test_a_healthy_federation_has_no_row,
         test_each_fault_gives_one_row, test_a_fault_at_hq_gives_one_row,
         test_only_the_same_name_in_that_chapter_is_like_a_member,
         test_a_link_that_has_ended, test_an_expired_member_is_no_doubt_among_the_paid_up,
         test_private_end_dates, test_news_that_arrives_after_the_opening,
         test_a_third_record_and_a_revoked_chapter, test_a_restore_invents_no_doubt,
         test_a_second_record_costs_the_home, test_many_names)
