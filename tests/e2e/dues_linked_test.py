# SPDX-License-Identifier: MPL-2.0
"""Test that a person who joined through HQ is billed once, has one vote and counts once."""

import os

from applying import approve, becomes, linked, sign_up
from dated import Dated
from days_test import bytes_of, column, equal, fill, refused
from dues_classes_test import DAY, EXPIRED, roll
from dues_test import has
from federation import MENDED, check, main
from hq_restore_test import recover, restore

RATES = ["--currency", "EUR", "--rate", "individual=10"]


def by_chapter(dues, key):
    return {row["chapter"]: row[key] for row in dues["rows"]}


def join_both(f, de, fr, name):
    """Make a person a member of both chapters, with de as the home.  Return the three ids."""
    person = sign_up(f.hq, name, "de fr")
    at_de = approve(de, person)
    becomes(de, at_de, hq_link="home")
    return person, at_de, approve(fr, person)


def test_billed_once_and_one_vote():
    with Dated() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        hq.ctl("days", "declare", DAY, "--for", "election", *RATES)
        f.agree()
        own = fill(fr, 2)
        matched = fr.add(name="Bea Roy", email="bea.roy@example.org")["id"]
        ann, ann_at_de, ann_at_fr = join_both(f, de, fr, "Ann Lee")
        bea = sign_up(hq, "Bea Roy", "fr")
        hq.ctl("classes", "set", "student=vote")  # rewrites the record that tells fr to ask HQ
        f.agree()
        linked(fr, bea, id=matched, hq_link="home")
        f.agree()
        equal(de.json("days", "show", DAY)["former_rates"], [])
        amounts = {"de": 1000, "fr": 3000}
        for node in hq, de:
            equal(by_chapter(node.ask("dues.estimate", date=DAY), "amount"), amounts)

        f.pass_to(DAY)
        day = f.signed(DAY)
        equal((day["memberships"], day["linked"], day["voters"]["individuals"]), (7, 3, 4))
        equal(column(day, "linked"), {"de": 1, "fr": 2, "hq": 0})
        refused(hq, ["days", "close", DAY, "--without", "fr"], "has signed")
        has(hq.ctl("days", "close", DAY)[1], "4 members: 4 individuals")
        f.agree()
        equal([one["linked"] for one in de.json("days", "list") if one["date"] == DAY], [3])

        dues = de.json("dues", DAY)
        equal(by_chapter(dues, "amount"), amounts)
        equal(by_chapter(dues, "billed_elsewhere"), {"de": 0, "fr": 1})
        has(fr.ctl("dues", DAY, "fr")[1], "1 member is not billed here")

        equal((roll(hq), roll(de), roll(fr)), ({ann, bea}, set(), set(own)))
        for node, member in (de, ann_at_de), (fr, ann_at_fr), (fr, matched):
            refused(node, ["roll", "prove", DAY, member], "is on HQ's roll")
        for node, member in (hq, ann), (fr, own[0]):
            de.ctl("roll", "check", node.json("roll", "prove", DAY, member)["line"])
        equal(fr.json("roll", "quorum", DAY, "1/2")["quorum"], 2)

        paths = [os.path.join(f.dir, name) for name in ("hq.cert", "de.cert", "plain.cert")]
        for node, path in (hq, paths[0]), (de, paths[1]):
            warnings = node.ctl("counts", "certificate", DAY, "-o", path, "--detailed")[2]
            check("--detailed" not in warnings, warnings)
        de.ctl("counts", "certificate", DAY, "-o", paths[2])
        has(fr.ctl("certificate", paths[2])[1], "had 4 members")
        check(b"EUR" not in bytes_of(paths[2]), "the default certificate discloses the rates")
        equal(bytes_of(paths[0]), bytes_of(paths[1]))
        has(fr.ctl("certificate", paths[0])[1], "had 4 members")
        audited = fr.json("certificate", paths[0])
        equal((audited["memberships"], audited["linked"]), (7, 3))
        equal(by_chapter(audited, "amount"), {**amounts, "hq": None})
        f.check_logs()


def test_hq_checks_and_counts_linked_members():
    """fr signs a linked member of whom HQ has not heard, and de signs nothing."""
    with Dated() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        _, at_de, at_fr = join_both(f, de, fr, "Ann Lee")
        join_both(f, de, fr, "Cem Kaya")
        waiting = linked(fr, sign_up(hq, "Bea Roy", "fr"), status="pending")["id"]
        hq.ctl("days", "declare", DAY, *RATES)
        for node, member in (de, at_de), (fr, at_fr):
            node.ctl("members", "year", "ends=12-31", "grace_days=30")
            node.ctl("members", "edit", member, "expires=" + EXPIRED)
        f.agree()
        equal(by_chapter(hq.ask("dues.estimate", date=DAY), "expiring"),
              {"de": {"amount": 1000, "count": 1}, "fr": {"amount": 0, "count": 0}})
        de.stop()
        hq.stop()
        fr.ctl("members", "edit", waiting, "status=active")
        fr.stop()
        hq.start()
        f.pass_to(DAY)
        f.signed(DAY, missing=["de", "fr"])
        fr.start()
        f.signed(DAY, missing=["de"])
        refused(hq, ["days", "close", DAY, "--without", "de,fr"], "fr has signed")
        day = hq.json("days", "close", DAY, "--without", "de")
        equal((day["memberships"], day["linked"]), (8, 5))
        dues = hq.json("dues", DAY)
        equal(by_chapter(dues, "amount"), {"de": 2000, "fr": 1000})
        equal(by_chapter(dues, "lapses_waiting"), {"de": 1, "fr": 0})


def test_shares_follow_hq():
    """de is offline while HQ's records change.  Then HQ is restored and opens the date again."""
    with Dated() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        mover, leaver, late, double = (join_both(f, de, fr, name) for name in
                                       ("Ann Lee", "Bea Roy", "Cem Kaya", "Dan Oz"))
        de.ctl("members", "year", "ends=12-31", "grace_days=30")
        de.ctl("members", "edit", late[1], "expires=" + EXPIRED)
        twice = sign_up(hq, "Eva Paz", "fr")
        approve(fr, twice)
        unlinked = de.add(name="Eva Paz", email="eva.paz@example.org")["id"]
        hq.add(name="Eve Paz", email="eva.paz@example.org")  # a relative, who counts once
        second = sign_up(hq, "Daniel Oz", "de")
        de.ctl("members", "edit", approve(de, second), "status=suspended")
        hq.ctl("days", "declare", DAY, *RATES)
        f.agree()
        de.stop()
        hq.ctl("members", "edit", leaver[0], "status=left")
        for question in {"id": leaver[1]}, {"email": "bea.roy@example.org"}:
            equal(hq.ask("members.check", **question)["active"], False)
        equal(hq.ask("members.check", id=mover[1])["active"], True)
        hq.ctl("members", "merge", double[0], second)
        backup = os.path.join(f.dir, "backup")
        hq.ctl("backup", backup)
        hq.ctl("members", "edit", mover[0], "applies_to=fr de")

        def estimate():
            return by_chapter(hq.ask("dues.estimate", date=DAY), "amount")

        equal(estimate(), {"de": 2000, "fr": 2000})  # Cem and Eva; Ann and Dan
        f.pass_to(DAY)
        f.signed(DAY, missing=["de"])
        equal(estimate(), {"de": 2000, "fr": 2000})
        hq.ctl("days", "declare", DAY, "--paid-up")
        equal(estimate(), {"de": 1000, "fr": 3000})  # Cem has paid only fr

        fr.stop()
        restore(f, backup)
        de.start()
        f.hurry_until(lambda: de.feeds()["hq"] == hq.feeds()["hq"], MENDED, "de hears of Bea")
        recover(f)
        f.hurry_to(f.now() + 60)
        f.signed(DAY, missing=["fr"])
        equal(hq.json("days", "show", DAY)["twice_counted"], [{"chapter": "de", "id": twice}])
        hq.ctl("members", "edit", twice, "applies_to=fr de")  # too late for de's tally
        linked(de, twice, id=unlinked)
        becomes(hq, twice, answers="fr:active de:active")
        day = hq.json("days", "close", DAY, "--without", "fr")
        equal(day["twice_counted"], [{"chapter": "de", "id": twice}])
        equal({row["chapter"]: row["twice"] for row in day["review"]}, {"de": 1, "fr": 0})
        fr.start()
        f.hurry_until(lambda: fr.json("days", "show", DAY)["closed"], MENDED, "fr has the result")
        f.agree()
        for node in hq, de, fr:
            equal(by_chapter(node.json("dues", DAY), "amount"), {"de": 3000, "fr": 1000})
        has(de.ctl("dues", DAY, "de")[1], "home of 2, but its own list showed 3")  # without Bea
        path = os.path.join(f.dir, "fr.cert")
        fr.ctl("counts", "certificate", DAY, "-o", path, "--detailed")
        equal(by_chapter(fr.json("certificate", path), "amount"),
              {"de": 3000, "fr": 1000, "hq": None})


def test_expired_members_of_two_chapters():
    with Dated() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        # Ann has paid fr, but neither her home nor HQ.
        ann, at_de, _ = join_both(f, de, fr, "Ann Lee")
        hq.ctl("members", "year", "grace_days=30")
        de.ctl("members", "year", "fee=chapter")
        fr.ctl("members", "year", "grace_days=1")
        for node, member in (de, at_de), (hq, ann):
            node.ctl("members", "edit", member, "expires=" + EXPIRED)
        # These are in the grace period of fr.  Cem belongs to de too, through HQ.
        for name in "Cem", "Dan", "Eva", "Fay", "Gus", "Hal":
            fr.add(name=name, email=name + "@example.org", expires=EXPIRED)
        approve(de, sign_up(hq, "Cem", "de"))
        # These lapse before the count, and so does a linked member.
        for name in "Ida", "Jan", "Kai", "Lea", "Max", "Nia":
            fr.add(name=name, email=name + "@example.org", expires="2031-06-21")
        linked(fr, sign_up(hq, "Nia", "fr"), hq_link="home")
        hq.ctl("days", "declare", DAY, *RATES)
        f.agree()
        f.pass_to(DAY)
        f.signed(DAY)
        equal(by_chapter(hq.ask("dues.estimate", date=DAY), "amount"), {"de": 1000, "fr": 6000})
        hq.ctl("days", "declare", DAY, "--paid-up")
        equal(by_chapter(hq.ask("dues.estimate", date=DAY), "not_billed"), {"de": 1, "fr": 6})


def test_only_voters_are_noted_as_expired():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("members", "year", "grace_days=30")
        hq.ctl("classes", "set", "Jeune Étudiant=no-vote")
        becomes(fr, approve(fr, sign_up(hq, "Ann Lee", "fr", expires=EXPIRED)), hq_link="home")
        fr.add(name="Bea Roy", expires=EXPIRED)
        fr.add(name="Cem Oz", expires=EXPIRED, member_class="jeune-etudiant")
        fr.add(name="Acme", expires=EXPIRED, kind="organization")
        hq.ctl("days", "declare", DAY, "--for", "election")
        f.agree()
        f.pass_to(DAY)
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        has(hq.ctl("roll", "quorum", DAY, "50")[1], "before the count date: 2", "Jeune Étudiant")
        has(hq.ctl("roll", "export", DAY, "--all")[2], "before the count date: 2")
        has(fr.ctl("roll", "export", DAY, "--kind", "individual")[2], "before the count date: 1")


def test_an_unpaid_chapter_fee_hides_no_expired_member_of_hq():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("members", "year", "grace_days=30")
        fr.ctl("members", "year", "fee=chapter")
        ann = approve(fr, sign_up(hq, "Ann Lee", "fr", expires="2032-12-31"))
        becomes(fr, ann, hq_link="home")
        fr.ctl("members", "edit", ann, "expires=" + EXPIRED)
        for name in "Bea Roy", "Cem Oz":
            hq.add(name=name, expires=EXPIRED)
        hq.ctl("days", "declare", DAY, *RATES)
        f.agree()
        f.pass_to(DAY)
        f.signed(DAY)
        day = hq.json("days", "close", DAY)
        equal((column(day, "members_expired"), day["review"]), ({"hq": 2, "fr": 1}, []))


def test_a_later_end_date_at_the_chapter():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("members", "year", "grace_days=30")
        for name, expires in ("Ann Lee", EXPIRED), ("Bea Roy", DAY):
            member = approve(fr, sign_up(hq, name, "fr", expires=expires))
            becomes(fr, member, hq_link="home")
            fr.ctl("members", "edit", member, "expires=2032-12-31")
        hq.ctl("days", "declare", DAY, "--paid-up", *RATES)
        f.agree()
        equal([node.ask("dues.estimate", date=DAY)["total"] for node in (hq, fr)], [1000, 1000])
        f.pass_to(DAY)
        equal(column(f.signed(DAY), "classes")["fr"][0]["expired"], 0)  # as the rows show it
        hq.ctl("days", "close", DAY)
        equal(hq.json("dues", DAY)["total"], 1000)
        has(hq.ctl("dues", DAY)[1], "fr: the dues leave out 1 membership")


def test_an_applicant_may_wait_for_a_while():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=vote")
        ann, _ = (sign_up(hq, name, "fr") for name in ("Ann Lee", "Bea Roy"))

        def in_doubt(date):
            hq.ctl("days", "declare", date, *RATES, "--rate", "student=4")
            f.agree()
            f.pass_to(date)
            return [(row["chapter"], row["members"], row["amount"])
                    for row in f.signed(date)["review"]]

        equal(in_doubt(DAY), [])
        becomes(fr, approve(fr, ann), hq_link="home")
        equal(in_doubt("2031-07-25"), [("fr", 1, 1000)])  # Bea has waited for too long


if __name__ == "__main__":
    main(test_billed_once_and_one_vote, test_hq_checks_and_counts_linked_members,
         test_shares_follow_hq, test_expired_members_of_two_chapters,
         test_a_later_end_date_at_the_chapter,
         test_an_unpaid_chapter_fee_hides_no_expired_member_of_hq,
         test_only_voters_are_noted_as_expired, test_an_applicant_may_wait_for_a_while)
