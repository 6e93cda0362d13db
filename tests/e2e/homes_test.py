# SPDX-License-Identifier: MPL-2.0
"""Test that each person is shown in one chapter, whatever an offline chapter last said."""

import csv

from applying import approve, becomes, sign_up
from counts_test import says
from dated import Dated
from days_test import equal
from federation import HEARD, main
from former import former_programs, upgrade_all
from voters_test import DAY, PAID, UNPAID, add, settle


def join(f, name, *chapters, **fields):
    """Let a person join at HQ and be approved by the chapters.  Return HQ's id."""
    person = sign_up(f.hq, name, " ".join(chapter.code for chapter in chapters), **fields)
    for chapter in chapters:
        member = approve(chapter, person)
        if chapter is chapters[0]:
            becomes(chapter, member, hq_link="home")
    return person


def rows(node, by="chapter"):
    return {row["key"]: row["members"] for row in node.ask("counts", by=by)["rows"]}


def shows(f, node, wanted):
    f.hurry_until(lambda: rows(node).items() >= wanted.items(), 2 * HEARD,
                  f"{node.code} shows {wanted}")


def test_an_offline_chapter_changes_no_other_row():
    with Dated(begins="2031-12-10 12:00") as f:
        hq, de, fr, lu = f.hq, f.join("de"), f.join("fr"), f.join("lu")
        hq.ctl("members", "year", "ends=12-31")
        hq.ctl("chapters", "edit", "lu", "--region", "Benelux")
        hq.ctl("tiers", "set", "home=hq")
        add(hq, "Direct", home="lu")  # a field of the user's own
        lapsing = [join(f, f"Fr{i}", fr, **UNPAID) for i in range(4)]
        for i in range(3):
            join(f, f"Lu{i}", lu, **PAID)
        join(f, "Uma", de, **PAID)
        settle(f)
        de.stop()
        fr.stop()
        f.pass_to(DAY + " 09:00")
        shows(f, hq, {"de": 1, "fr": 0, "hq": 1, "lu": 3})
        equal(rows(hq, "region"), {"Benelux": 3, None: 2})
        says(hq, ["counts", "fr"], "CHAPTER MEMBERS MEMBERSHIPS fr 0 4")
        says(hq, ["counts", "fr", "--by", "kind"], "0 members are counted in fr")
        equal(hq.json("counts", "fr"), [{"key": "fr", "members": 0, "memberships": 4}])
        equal(hq.ctl("--csv", "counts", "fr")[1].split(), ["key,memberships,members", "fr,4,0"])
        says(hq, ["counts", "lu"], "CHAPTER MEMBERS MEMBERSHIPS lu 3 3")
        # A chapter has only the labels.  Those of fr get no more than lu leaves.
        shows(f, lu, {"de": 1, "fr": 2, "lu": 3})
        says(lu, ["counts", "--by", "chapter"], "The rows exceed the total")

        fr.start()
        shows(f, lu, {"de": 1, "hq": 1, "lu": 3})
        equal(sum(rows(lu).values()), 5)
        fr.stop()
        hq.ctl("members", "renew", lapsing[0])
        shows(f, hq, {"de": 1, "fr": 1, "hq": 1, "lu": 3})


def test_a_renewal_of_the_only_linked_member():
    with Dated(begins="2031-12-10 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        ann = join(f, "Ann", fr, **PAID)
        hq.ctl("members", "edit", ann, "status=lapsed")
        f.hurry_until(lambda: hq.ask("counts")["linked"] == 0, HEARD, "fr follows")
        settle(f)
        fr.stop()
        hq.ctl("members", "edit", ann, "status=active")
        shows(f, hq, {"fr": 1, "hq": 0})


def test_voters_are_shown_at_home():
    with Dated(begins="2031-12-10 12:00") as f:
        hq, de, lu = f.hq, f.join("de"), f.join("lu")
        hq.ctl("members", "year", "ends=12-31", "grace_days=30")
        hq.ctl("days", "declare", DAY, "--for", "election", "--paid-up")
        lu.ctl("members", "year", "fee=chapter")
        add(de, "Own")
        add(hq, "Direct")
        mover = join(f, "Ida", de, lu, **PAID)
        join(f, "Acme", de, kind="organization", **PAID)
        join(f, "Late", de, **UNPAID)
        owing = approve(lu, sign_up(hq, "Uma", "lu", **PAID))
        lu.ctl("members", "edit", owing, "expires=2031-12-31")
        add(hq, "Twice")
        add(lu, "Twice")
        settle(f)
        f.pass_to(DAY)
        f.signed(DAY)
        hq.ctl("members", "edit", mover, "applies_to=lu")  # too late for this date
        settle(f)
        hq.kill()
        hq.start()
        voters = csv.DictReader(hq.ctl("roll", "export", DAY, "--all")[1].splitlines())
        equal(voters.fieldnames,
              ["number", "id", "kind", "name", "email", "chapter", "same_mailbox_as", "home"])
        equal({row["name"]: (row["chapter"], row["home"]) for row in voters},
              {"Own": ("de", "de"), "Direct": ("hq", "hq"), "Ida": ("hq", "de"),
               "Acme": ("hq", "de"), "Uma": ("hq", "lu"), "Twice": ("hq", "lu")})
        day = hq.ask("days.show", date=DAY, deep=True)
        equal({row["chapter"]: row["voters_by_home"] for row in day["voter_list"]["chapters"]},
              {"de": {"individuals": 2, "organizations": 1, "affiliates": 0},
               "hq": {"individuals": 1, "organizations": 0, "affiliates": 0},
               "lu": {"individuals": 2, "organizations": 0, "affiliates": 0}})
        equal({row["chapter"]: row["members_expired"] for row in day["chapters"]},
              {"de": 1, "hq": 0, "lu": 1})


def homes_of_voters(hq):
    return {row["name"]: row["home"] for row in hq.json("roll", "export", DAY, "--all")}


def test_a_date_that_version_1_8_opened():
    programs = former_programs("1.8.0")
    if programs is None:
        return
    with Dated(begins="2031-12-20 12:00").using(programs) as f:
        hq, de = f.hq, f.join("de")
        hq.ctl("days", "declare", DAY, "--for", "election")
        join(f, "Ann", de, **PAID)
        add(hq, "Direct")
        settle(f)
        f.pass_to(DAY)
        f.signed(DAY)
        upgrade_all(f)
        equal(homes_of_voters(hq), {"Ann": "de", "Direct": "hq"})


if __name__ == "__main__":
    main(test_an_offline_chapter_changes_no_other_row, test_a_renewal_of_the_only_linked_member,
         test_voters_are_shown_at_home, test_a_date_that_version_1_8_opened)
