# SPDX-License-Identifier: MPL-2.0
"""The members of a dissolved chapter count, vote and are billed once, whenever they are accepted.
HQ's count of a chapter goes by the end dates."""

import csv

import outsider
import restores
from applying import approve, sign_up
from dated import Dated
from federation import CLEARED, main, wait_until
from support import equal

DAY = "2031-07-15"
PAID = "2031-12-31"


def add(node, name, expires=PAID, **fields):
    return node.add(name=name, email=name.lower() + "@example.org", expires=expires, **fields)


def declare(hq):
    hq.ctl("members", "year", "grace_days=10")
    hq.ctl("classes", "set", "student=no-vote")
    hq.ctl("days", "declare", DAY, "--for", "election", "--currency", "EUR",
           "--rate", "individual=10", "--rate", "student=3", "--rate", "chapter=100")


def offers(node, count):
    def listed():
        found = node.json("members", "transfers")
        return len(found) == count and {offer["name"]: offer["id"] for offer in found}
    return wait_until(listed, CLEARED, "the offers arrive")


def take_over(node, offered, name):
    """The command returns before the member arrives, which may be in a later turn."""
    node.ctl("members", "transfers", "accept", offered[name])
    wait_until(lambda: node.json("members", "list", "--search", name, "--chapter", node.code),
               CLEARED, name + " arrives")


def owed(dues):
    return {row["chapter"]: row["amount"] for row in dues["rows"]}


def homes(hq):
    out = hq.ctl("roll", "export", DAY, "--all")[1]
    return sorted((row["name"], row["home"]) for row in csv.DictReader(out.splitlines()))


def test_each_member_counts_once():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr", listen=False), f.join("lu", listen=False)
        declare(hq)
        f.agree()
        add(fr, "Own", country="FR")
        add(fr, "Both", expires="2031-07-10", country="FR")
        for name in ("Both", "Early", "Offline", "Late", "Never"):
            add(lu, name, country="DE" if name == "Offline" else "LU")
        add(lu, "Student", member_class="student", country="LU")
        add(lu, "Grace", expires="2031-07-10", country="LU")
        add(lu, "Expired", expires="2031-07-02", country="LU")
        f.hq_has_all()
        hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        f.nodes.pop("lu").stop()
        offered = offers(fr, 8)
        fr.ctl("members", "transfers", "accept", offered["Early"])
        f.hurry_until(lambda: len(fr.json("members", "transfers")) == 7, CLEARED, "the move")

        # The estimate and a date without a purpose have them too.  Neither compares names, so
        # they still have both records of the person who was in both chapters.
        equal(owed(hq.ask("dues.estimate", date=DAY)), {"fr": 100 * (100 + 8 * 10 + 3)})
        f.pass_to("2031-07-01")
        f.signed("2031-07-01")
        equal(hq.json("days", "show", "2031-07-01")["members"], 10)

        # HQ hears of two acceptances only after it has opened the date.
        hq.stop()
        take_over(fr, offered, "Offline")
        f.pass_to(DAY + " 09:00")
        fr.ctl("clock", "confirm", DAY)
        fr.ctl("members", "transfers", "accept", offered["Late"])
        hq.start()
        day = f.signed(DAY)
        equal(day["mergers"], [{"chapter": "lu", "into": "fr"}])
        f.hq_has_all(without=["lu"])
        equal(hq.json("days", "close", DAY, "--dry-run")["review"], [])
        day = hq.json("days", "close", DAY)
        equal({row["chapter"]: row["members"] for row in day["chapters"]},
              {"hq": 0, "fr": 4, "lu": 4})
        equal(homes(hq), [(name, "fr") for name in
                          ("Both", "Early", "Grace", "Late", "Never", "Offline", "Own")])
        f.agree()
        for node in (hq, fr):
            dues = node.json("dues", DAY)
            equal((owed(dues), dues["rows"][0]["incoming"]), ({"fr": 100 * (100 + 7 * 10 + 3)}, 4))
            equal(node.json("days", "show", DAY)["missing"], [])
            for by, rows in (("chapter", {"fr": 8}), ("country", {"FR": 2, "DE": 1, "LU": 5})):
                counts = node.json("counts", "--at", DAY, "--by", by)
                equal({row["key"]: row["members"] for row in counts["rows"] if row["members"]},
                      rows)
        outsider.compare(hq, DAY)


def test_two_terms_of_one_person():
    """fr charges its own fee, and has an end date that has passed for everybody but Covered."""
    dues_day = "2031-07-16"
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        declare(hq)
        hq.ctl("days", "declare", DAY, "--for", "election", "--paid-up")
        hq.ctl("days", "declare", dues_day, "--currency", "EUR", "--rate", "individual=10")
        fr.ctl("members", "year", "fee=chapter")
        add(fr, "Both", expires="2031-07-10", country="FR")
        add(lu, "Both", country="LU")
        # HQ's end date applies in lu, and goes along to fr.
        covered = approve(lu, sign_up(hq, "Covered", "lu", expires=PAID))
        lu.ctl("members", "edit", covered, "expires=2030-12-31")
        # These have no end date in lu.
        for name, fields in ("Early", {}), ("Mailless", {"email": None}), ("Late", {}):
            person = sign_up(hq, name, "fr lu", **fields)
            fr.ctl("members", "edit", approve(fr, person), "expires=2030-12-31")
            approve(lu, person)
        f.agree()
        f.hq_has_all()
        hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        f.nodes.pop("lu").stop()
        offered = offers(fr, 5)
        for name in "Early", "Mailless":
            fr.ctl("members", "transfers", "accept", offered[name])

        def members():
            return sorted((row["name"], row["status"])
                          for row in fr.json("members", "list", "--chapter", "fr"))

        f.hurry_until(lambda: len(fr.json("members", "transfers")) == 3 and len(members()) == 5,
                      CLEARED, "the moves")
        equal(members(), [("Both", "active"), ("Covered", "pending"), ("Early", "active"),
                          ("Late", "lapsed"), ("Mailless", "active")])
        f.pass_to(dues_day)
        for date in DAY, dues_day:
            f.signed(date)
        f.hq_has_all(without=["lu"])
        equal(owed(hq.ask("dues.estimate", date=dues_day)), {"fr": 5000})
        hq.ctl("days", "declare", dues_day, "--paid-up")
        for date in DAY, dues_day:
            hq.ctl("days", "close", date)
        equal(homes(hq), [(name, "fr") for name in
                          ("Both", "Covered", "Early", "Late", "Mailless")])
        equal(sorted(row["name"] for row in hq.json("days", "show", DAY, "--names")
                     if row["doubt"] == "undated"), ["Early", "Late", "Mailless"])
        f.agree()
        for node in hq, fr:
            day = node.json("days", "show", DAY)
            equal((day["members"], day["voters"]["individuals"]), (5, 5))
            equal(owed(node.json("dues", DAY)), {"fr": 15000})
            equal(owed(node.json("dues", dues_day)), {"fr": 5000})
            for by, rows in ("chapter", {"fr": 5}), ("country", {"FR": 1, "": 4}):
                counts = node.json("counts", "--at", DAY, "--by", by)
                equal({row["key"]: row["members"] for row in counts["rows"] if row["members"]},
                      rows)
        outsider.compare(hq, DAY)


def test_hq_is_restored_after_the_members_have_moved():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        declare(hq)
        for name in ("Early", "Late"):
            add(lu, name)
        f.hq_has_all()
        hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        f.nodes.pop("lu").stop()
        offered = offers(fr, 2)
        restores.save(hq)
        take_over(fr, offered, "Early")
        f.pass_to(DAY)
        f.signed(DAY)
        fr.ctl("members", "transfers", "accept", offered["Late"])
        f.hurry_until(lambda: not fr.json("members", "list", "--chapter", "lu"), CLEARED,
                      "the purge")
        f.agree()
        restores.go_back(hq)
        restores.recover(hq)
        f.hurry_until(lambda: hq.ctl("days", "close", DAY, check=False)[0] == 0, CLEARED,
                      "HQ closes the date")
        equal(homes(hq), [("Early", "fr"), ("Late", "fr")])
        equal(owed(hq.json("dues", DAY)), {"fr": 12000})


def test_a_silent_chapter_is_counted_by_its_end_dates():
    with Dated() as f:
        hq, fr, de = f.hq, f.join("fr"), f.join("de")
        declare(hq)
        for name, expires in (("Paid", PAID), ("Grace", "2031-07-05"), ("Over", "2031-07-04")):
            add(de, name, expires=expires)
        f.agree()
        f.hq_has_all()
        de.stop()
        f.pass_to(DAY)
        f.signed(DAY, missing=["de"])
        hq.ctl("days", "close", DAY, "--without", "de")
        equal(homes(hq), [("Grace", "de"), ("Paid", "de")])
        f.agree()
        equal(owed(fr.json("dues", DAY)), {"de": 12000, "fr": 10000})
        equal([row["compared"] for row in fr.json("days", "show", DAY)["chapters"]
               if row["chapter"] == "de"], [None])


if __name__ == "__main__":
    main(test_each_member_counts_once, test_two_terms_of_one_person,
         test_hq_is_restored_after_the_members_have_moved,
         test_a_silent_chapter_is_counted_by_its_end_dates)
