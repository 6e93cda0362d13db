# SPDX-License-Identifier: MPL-2.0
"""Test that homes follow what each chapter had decided when the count date began."""

import os

from applying import approve, linked, sign_up
from dated import Dated
from days_test import bytes_of, column, equal, refused
from dues_linked_test import RATES, by_chapter
from federation import BIN, check, main
from former import former_programs
from homes_test import homes_of_voters, join
from hq_restore_test import back_up, recover, restore
from open_merger_test import offers
from voters_test import DAY, PAID, UNPAID, add, settle


def amounts(node):
    return by_chapter(node.ask("dues.estimate", date=DAY), "amount")


def homeless(hq):
    return [row["name"] for row in hq.json("days", "show", DAY, "--names")
            if row["doubt"] == "no_home"]


def set_status(chapter, status, *members):
    for member in members:
        chapter.ctl("members", "edit", member, "status=" + status)


def test_decisions_that_arrive_late():
    """de is offline from before the date, and changes its mind afterward.  fr runs the last
    release, and HQ is restored before de connects."""
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de = f.hq, f.join("de")
        fr = f.using(former_programs() or BIN).join("fr")
        f.using(BIN)
        hq.ctl("members", "year", "grace_days=0")
        hq.ctl("days", "declare", DAY, "--for", "election", *RATES)
        people = {name: sign_up(hq, name, chapters, **PAID) for name, chapters in dict(
            Approved="de", After="de", First="de fr", Resigned="de fr", Suspended="de",
            Moved="de", Added="fr", Gone="fr", Old="fr").items()}
        at_de = {name: linked(de, people[name])["id"] for name in list(people)[:6]}
        set_status(de, "active", at_de["Resigned"], at_de["Suspended"])
        for name in "First", "Resigned", "Added", "Gone":
            approve(fr, people[name])
        old, gone = linked(fr, people["Old"])["id"], add(de, "Gone")
        settle(f)
        hq.stop()
        set_status(fr, "active", old)
        fr.stop()
        set_status(de, "active", at_de["Approved"], at_de["First"], at_de["Moved"])
        set_status(de, "left", at_de["Resigned"], gone)
        set_status(de, "suspended", at_de["Suspended"])
        added = add(de, "Added")
        f.pass_to(DAY + " 09:00")
        set_status(de, "active", at_de["After"], at_de["Resigned"], at_de["Suspended"], gone)
        set_status(de, "left", at_de["Approved"], added)
        de.stop()
        hq.start()
        fr.start()
        f.signed(DAY, missing=["de"])
        hq.ctl("members", "edit", people["Moved"], "applies_to=fr")
        equal(amounts(hq), {"de": 3000, "fr": 3000})
        backup = os.path.join(f.dir, "backup")
        hq.ctl("backup", backup)
        restore(f, backup)
        recover(f)
        f.hurry_to(f.now() + 60)
        de.start()
        f.signed(DAY)

        # de pays for Added as its own member.
        wanted = {"de": 4000, "fr": 3000}
        homes = dict(Approved="de", After="hq", First="de", Resigned="fr", Suspended="hq",
                     Moved="de", Added="de", Gone="fr", Old="fr")
        day = hq.json("days", "close", DAY, "--dry-run")
        equal(column(day, "members"), {"de": 4, "fr": 3, "hq": 3})
        equal([(row["chapter"], row["twice"]) for row in day["review"]], [("de", 1)])  # Added
        equal((amounts(hq), homes_of_voters(hq), homeless(hq)), (wanted, homes, ["Suspended"]))
        hq.ctl("days", "close", DAY)
        equal((homes_of_voters(hq), homeless(hq)), (homes, ["Suspended"]))
        f.agree()
        for node in hq, de, fr:
            equal(by_chapter(node.json("dues", DAY), "amount"), wanted)
        paths = {node: os.path.join(f.dir, node.code + ".cert") for node in (de, fr)}
        for node, path in paths.items():
            node.ctl("counts", "certificate", DAY, "-o", path, "--detailed")
            equal(by_chapter(node.json("certificate", path), "amount"), {**wanted, "hq": None})
        equal(bytes_of(paths[de]), bytes_of(paths[fr]))


def test_a_restore_loses_the_notes():
    """HQ's backup is from before two dates, and de is offline with approvals on both."""
    later = "2032-01-05"
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        hq.ctl("members", "year", "grace_days=0")
        hq.ctl("days", "declare", DAY, *RATES)
        hq.ctl("days", "declare", later, "--for", "election", *RATES)
        at_de = {name: linked(de, sign_up(hq, name, "de", **PAID))["id"]
                 for name in ("Approved", "After")}
        join(f, "Lapses", fr, expires="2032-01-02")
        dies, leaves = join(f, "Dies", fr, **PAID), join(f, "Leaves", fr, **PAID)
        settle(f)
        backup = back_up(f)
        hq.stop()
        set_status(de, "active", at_de["Approved"])
        f.pass_to(DAY + " 09:00")
        set_status(de, "active", at_de["After"])
        de.stop()
        hq.start()
        f.signed(DAY, missing=["de"])
        f.pass_to(later + " 09:00")
        f.signed(later, missing=["de"])
        undated = hq.json("members", "add", "name=Undated", "email=undated@example.org")["id"]
        f.agree()
        restore(f, backup)
        recover(f)
        f.hurry_to(f.now() + 60)
        de.start()
        f.signed(later)
        hq.ctl("members", "edit", dies, "deceased=yes")
        join(f, "New", fr, joined=later, **PAID)
        listed = hq.ctl("roll", "export", later, "--all", check=False)[1]
        check(leaves in listed and undated not in listed, "the voters: " + listed)
        hq.ctl("days", "close", DAY)
        f.agree()
        for node in hq, de:
            equal(by_chapter(node.json("dues", DAY), "amount"), {"de": 1000, "fr": 3000})

        # Nothing says whether these edits came before the date or after it.
        for edit in "status=left", "status=active applies_to=de":
            hq.ctl("members", "edit", leaves, *edit.split())
            refused(hq, ["days", "close", later], "cannot tell which chapter pays")
        hq.ctl("days", "declare", later, "--currency", "EUR", "--rate", "individual=0")
        hq.ctl("days", "close", later)


def test_the_receiver_of_a_merger_is_the_home():
    """HQ hears late that fr has approved Dan, and has accepted Fay, who then left.  The dues are
    added only after the monthly count."""
    with Dated(begins="2031-12-20 12:00") as f:
        hq, fr, lu, uk = f.hq, f.join("fr"), f.join("lu"), f.join("uk")
        hq.ctl("members", "year", "grace_days=0")
        join(f, "Ann", lu, **PAID)
        join(f, "Bea", lu, fr, **PAID)
        join(f, "Cy", uk, **PAID)
        fay = join(f, "Fay", lu, **PAID)
        dan = linked(fr, sign_up(hq, "Dan", "fr", **PAID))["id"]
        linked(lu, sign_up(hq, "Eva", "lu", **PAID))
        settle(f)
        lu.stop()
        uk.stop()
        hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        hq.ctl("chapters", "dissolve", "uk", "--into", "hq")
        offered = offers(fr, 3)
        hq.stop()
        fr.ctl("members", "transfers", "accept", offered["Fay"])
        set_status(fr, "left", linked(fr, fay, status="active")["id"])
        set_status(fr, "active", dan)
        f.pass_to(DAY + " 09:00")
        set_status(fr, "left", dan)
        fr.stop()
        hq.start().ctl("days", "open", DAY)
        fr.start()
        f.signed(DAY)
        hq.ctl("days", "declare", DAY, *RATES)
        hq.ctl("days", "close", DAY)
        equal(by_chapter(hq.json("dues", DAY), "amount"), {"fr": 3000})


def test_one_end_date_decides_the_vote_and_the_bill():
    """HQ's records have no end dates, except Uma's.  de is offline when Late pays."""
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        hq.ctl("members", "year", "grace_days=0")
        de.ctl("members", "year", "grace_days=30", "fee=chapter")
        hq.ctl("days", "declare", DAY, "--for", "election", "--paid-up", *RATES)
        people, members = {}, {}
        for name, chapter, end in (("Paid", de, PAID), ("Grace", de, UNPAID), ("Late", de, UNPAID),
                                   ("Lapsed", fr, UNPAID), ("Uma", de, UNPAID)):
            people[name] = sign_up(hq, name, chapter.code, **(PAID if name == "Uma" else {}))
            members[name] = approve(chapter, people[name])
            chapter.ctl("members", "edit", members[name], "expires=" + end["expires"])
        add(hq, "Direct", expires=None)
        settle(f)
        hq.stop()
        de.ctl("members", "edit", members["Late"], "expires=2032-12-31")
        de.stop()
        hq.start()
        f.pass_to(DAY + " 09:00")
        equal(f.signed(DAY, missing=["de"])["voters"]["individuals"], 3)

        def votes(*names):
            for options in [], ["--all"]:
                equal({row["name"] for row in hq.json("roll", "export", DAY, *options)}, {*names})
            for name, person in people.items():
                if name in names:
                    fr.ctl("roll", "check", hq.json("roll", "prove", DAY, person)["line"])
                else:
                    refused(hq, ["roll", "prove", DAY, person], "not on the voter roll")

        f.signed(DAY, missing=["de"], at=fr)
        votes("Paid", "Uma", "Direct")
        equal(amounts(hq), {"de": 1000, "fr": 0})
        hq.stop()
        de.start().ctl("members", "edit", members["Grace"], "expires=2032-12-31")  # too late
        hq.start()
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        equal([(row["name"], row["doubt"]) for row in hq.json("days", "show", DAY, "--names")],
              [("Direct", "undated")])
        votes("Paid", "Late", "Uma", "Direct")
        equal(by_chapter(hq.json("dues", DAY), "amount"), {"de": 2000, "fr": 0})
        equal(hq.json("roll", "quorum", DAY, "100")["quorum"], 4)


if __name__ == "__main__":
    main(test_decisions_that_arrive_late, test_a_restore_loses_the_notes,
         test_the_receiver_of_a_merger_is_the_home, test_one_end_date_decides_the_vote_and_the_bill)
