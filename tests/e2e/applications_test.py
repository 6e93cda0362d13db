# SPDX-License-Identifier: MPL-2.0
"""Test how people who join at HQ reach their chapters, and how later changes follow them."""

import os
import shutil

from applying import approve, becomes, begin_applications, linked, members, record, sign_up
from days_test import equal
from erase_test import files_hold
from federation import MENDED, Federation, check, main, wait_until
from hq_restore_test import back_up, recover, restore


def edit(node, member, *fields):
    node.ctl("members", "edit", member, *fields)


def warnings(node, *arguments):
    return [warning["code"] for warning in node.json(*arguments).get("warnings", [])]


def refusal(node, *arguments):
    code, _, error = node.ctl(*arguments, check=False)
    check(code != 0, f"{arguments} is refused")
    return error


def catch_up(f, chapter):
    """Wait until the chapter has dealt with HQ's changes, by sending an applicant after them."""
    person = sign_up(f.hq, "Marker " + os.urandom(4).hex(), chapter.code)
    member = linked(chapter, person)["id"]
    edit(f.hq, person, "status=left")
    becomes(chapter, member, hq_link="ended")


def statuses(chapter):
    return sorted(m["status"] for m in members(chapter) if not m["name"].startswith("Marker"))


def gone_from_files(nodes, text):
    wait_until(lambda: not any(files_hold(node, text.encode()) for node in nodes), 60,
               f"no file holds {text}")


def test_from_sign_up_to_resignation():
    with Federation() as f:
        hq, de, fr, lu = f.hq, f.join("de"), f.join("fr"), f.join("lu")
        hq.ctl("tiers", "set", "street=hq")
        de.ctl("tiers", "set", "email=federation")
        fr.wait_roster()
        fr.stop()
        waiting = sign_up(hq, "Not Paid", "de", status="pending")
        ada = sign_up(hq, "Ada Lovelace", "DE, fr", external_id="77", street="Old Street",
                      phone="5550100", joined="2001-02-03", country="GB", mail="no")
        member = linked(de, ada, status="pending", hq_link="extra", hq_number="77", mail="no",
                        street="Old Street", country="GB", phone=None, joined=None,
                        external_id=None)["id"]
        becomes(hq, ada, applies_to="de fr", answers="de:pending", home=None)
        equal(len(members(de)), 1)

        fr.start()
        second = approve(fr, ada)
        becomes(fr, second, hq_link="home")
        approve(de, ada)
        becomes(de, member, hq_link="home")
        becomes(fr, second, hq_link="extra")
        becomes(hq, ada, answers="de:active fr:active", home="de")

        equal(warnings(de, "members", "edit", member, "street=Corrected Street"), ["hq-decides"])
        edit(fr, second, "status=left")
        becomes(hq, ada, answers="de:active fr:left")
        edit(hq, waiting, "status=active")
        linked(de, waiting, status="pending")
        equal(record(de, member)["street"], "Old Street")
        check("Corrected Street" in de.ctl("members", "history", member)[1], "all data is reported")
        edit(fr, second, "mail=no")
        edit(hq, ada, "street=New Street", "mail=yes")
        becomes(de, member, street="New Street", mail=None)
        becomes(fr, second, street="New Street", mail="no")
        edit(hq, ada, "street=", "country=")
        becomes(de, member, street="Corrected Street", country=None)

        for status in "lapsed", "suspended":
            edit(hq, ada, "status=" + status)
            becomes(de, member, status="lapsed")
            edit(de, member, "status=active")
            equal(record(de, member)["status"], "lapsed")
            edit(hq, ada, "status=active")
            becomes(de, member, status="active", hq_link="home")
        equal(record(fr, second)["status"], "left")

        edit(hq, ada, "applies_to=de")
        becomes(fr, second, hq_link="ended")
        edit(hq, ada, "applies_to=de fr")
        becomes(fr, second, hq_link="extra", status="pending")
        edit(hq, ada, "status=left")
        becomes(de, member, hq_link="ended", status="left")
        becomes(hq, ada, answers="de:left fr:left", home=None)
        stale = os.path.join(f.dir, "stale.csv")
        with open(stale, "w") as file:
            file.write("name,email,status\nAda Lovelace,ada.lovelace@example.org,active\n")
        de.ctl("import", stale, "--apply")
        equal(record(de, member)["status"], "left")

        f.agree()
        for text in "Lovelace", "ada.lovelace@", "Street":
            equal(files_hold(lu, text.encode()), None)
        equal(files_hold(hq, b"Corrected Street"), None)
        check("chapterd:" not in hq.ctl("export")[1] + de.ctl("export")[1], "the layers are hidden")
        for node in hq, de, lu:
            with open(node.log) as log:
                check("event=compacted" not in log.read(), node.code + " has not compacted")
        f.verify_all()


def test_the_home_is_the_first_chapter_that_has_approved():
    with Federation() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        group = f.join("sig", token=f.invite("sig", "--type", "group"))
        ada = sign_up(hq, "Ada Lovelace", "sig de fr")
        approve(group, ada)
        first, second = approve(de, ada), approve(fr, ada)
        becomes(de, first, hq_link="home")
        f.agree()
        de.stop()
        edit(hq, ada, "applies_to=sig fr de")
        hq.kill()
        hq.start()
        becomes(fr, second, hq_link="home")
        de.start()
        becomes(de, first, hq_link="extra")

        fr.stop()
        hq.ctl("chapters", "revoke", "fr")
        becomes(de, first, hq_link="home")
        becomes(hq, ada, answers="sig:active de:active", home="de")

        # A chapter that begins to charge makes nobody a member for life.
        edit(hq, ada, "expires=2097-12-31")
        becomes(de, first, expires="2097-12-31")
        check("now lapse" in de.ctl("members", "year", "fee=chapter")[2], "the effect is named")
        edit(hq, ada, "expires=2099-12-31", "language=de")
        becomes(de, first, expires="2097-12-31", language="de")
        edit(de, first, "expires=")
        de.ctl("members", "renew", first, "--until", "2095-12-31")
        edit(hq, ada, "status=lapsed")
        becomes(de, first, status="lapsed")
        check("own renewal" in de.ctl("members", "renew", first, "--until", "2096-12-31")[2],
              "the renewal says why the member stays lapsed")


def test_the_fields_are_checked():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        begin_applications(hq, "de")
        for value, reason in (("xx", '"xx"'), ("hq", '"hq"'), ("de/fr", "codes"),
                              ("none de", "codes"), ("a b c d e f g h i", "more than 8")):
            check(reason in refusal(hq, "members", "add", "name=A", "applies_to=" + value), value)
        own = hq.add(name="Own Field", home="At the lake")["id"]
        check("another name" in refusal(hq, "members", "edit", own, "applies_to=de"), "home")
        local = de.add(name="Local", home="Hill", hq_id="17", hq_link="https://example.org/17",
                       applies_to="the board")["id"]
        edit(de, local, "hq_id=18")

        ada = sign_up(hq, "Ada Lovelace", "de")
        member = linked(de, ada)["id"]
        for node, who, field in ((hq, ada, "home=de"), (hq, ada, "answers=de:active"),
                                 (de, member, "hq_link=home"), (de, member, "hq_id="),
                                 (de, member, "chapterd:own:name=A"),
                                 (de, member, "chapterd:link="),
                                 (hq, ada, "chapterd:applied="), (de, local, "hq_link=extra")):
            check("automatically" in refusal(node, "members", "edit", who, field), field)
        check("headquarters" in refusal(de, "members", "add", "name=B", "hq_link=extra"), "add")
        edit(hq, ada, "applies_to=")
        becomes(de, member, hq_link="ended")
        equal(record(hq, ada)["applies_to"], "none")
        f.hq_has_all()
        for text in b"Hill", b"example.org/17", b"the board":
            equal(files_hold(hq, text), None)


def answer_review(chapter, answer):
    rows = wait_until(lambda: chapter.ask("review.list")["reviews"], MENDED, "a row to review")
    equal(len(rows), 1)
    chapter.ctl("import", "review", rows[0]["id"], answer)


def test_the_order_does_not_matter():
    """Each fate befalls one person whom the chapter had first, and one whom HQ had first."""
    fates = {"Active": ("language=en", "active"), "Lapsed": ("status=lapsed", "lapsed"),
             "Dropped": ("applies_to=none", "left"), "Resigned": ("status=left", "left")}
    with Federation() as f:
        hq, de = f.hq, f.join("de")

        def enter(name):
            return de.add(name=name.upper(), email=name.replace(" ", ".") + "@example.org",
                          expires="2097-01-01", joined="2001-02-03", country="DE")["id"]

        rows = {"First " + fate: enter("First " + fate) for fate in fates}
        f.agree()
        de.stop()
        people = {f"{order} {fate}": sign_up(hq, f"{order} {fate}", "de", expires="2098-01-01")
                  for order in ("First", "Second") for fate in fates}
        for name, person in people.items():
            edit(hq, person, fates[name.split()[1]][0])
        de.start()
        linked(de, people["Second Active"], status="pending")
        equal(files_hold(de, b"Second Dropped"), None)
        rows |= {"Second " + fate: enter("Second " + fate) for fate in fates}
        for name, member in rows.items():
            becomes(de, member, hq_id=people[name], status=fates[name.split()[1]][1],
                    joined="2001-02-03", country="DE",
                    expires="2097-01-01" if "Dropped" in name else "2098-01-01")
        equal((len(members(de)), de.ask("review.list")["reviews"]), (8, []))

        for name in "First Active", "Second Active":
            hq.ctl("members", "remove", people[name])
            becomes(de, rows[name], hq_link="ended", status="active", name=name.upper(),
                    expires="2097-01-01")
            equal(warnings(de, "members", "edit", rows[name], "status=active",
                           "expires=2002-01-01"), ["overdue"])  # as for any unlinked member
            hq.ctl("members", "restore", people[name])
            becomes(de, rows[name], hq_link="home", name=name, expires="2098-01-01")
            hq.ctl("members", "erase", people[name], check=False)
            becomes(de, rows[name], hq_id=None, hq_erased="yes", status="left", language=None)


def test_a_near_match_is_reviewed():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        known = de.add(name="A. Lovelace", email="ADA@example.org", expires="2099-01-01")["id"]
        ada = sign_up(hq, "Ada Lovelace", "de", email="ada@example.org", expires="2098-01-01")
        becomes(hq, ada, answers="de:pending")
        answer_review(de, "same")
        becomes(de, known, hq_link="home", name="Ada Lovelace", expires="2099-01-01")
        equal(statuses(de), ["active"])

        bob = sign_up(hq, "Bob Ito", "de")
        applicant = linked(de, bob)["id"]
        de.add(name="Ito, Bob", email="other@example.org")
        answer_review(de, "new")
        catch_up(f, de)
        equal((record(de, applicant)["status"], de.ask("review.list")["reviews"]), ("pending", []))


def test_a_second_record_adds_nobody_twice():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        first = sign_up(hq, "Ada Lovelace", "de")
        member = approve(de, first)
        second = sign_up(hq, "Ada Lovelace", "de")
        row = wait_until(lambda: de.ask("review.list")["reviews"], MENDED, "a review")[0]["id"]
        check("merge" in refusal(de, "import", "review", row, "same"), "both records are in use")
        hq.ctl("members", "remove", first)
        becomes(de, member, hq_id=second, hq_link="home", status="active")
        equal(statuses(de), ["active"])

        tagged = sign_up(hq, "Ada Lovelace", "de", status="pending", tags="known-address")
        other = sign_up(hq, "Somebody Else", "de", status="pending")
        check(tagged in hq.ctl("members", "applications", "approve", "all")[2], "a warning")
        equal([record(hq, person)["status"] for person in (tagged, other)], ["pending", "active"])


def test_an_erasure_follows():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        de.add(name="Own Member", email="shared@example.org")
        names = ["Gone Approved", "Gone Declined", "Gone Removed"]
        people = [sign_up(hq, name, "de") for name in names]
        people.append(sign_up(hq, "Gone Reviewed", "de", email="shared@example.org"))
        stays = sign_up(hq, "Erased There", "de")
        approve(de, people[0])
        edit(de, linked(de, people[1])["id"], "status=left")
        removed = linked(de, people[2])["id"]
        becomes(hq, people[2], answers="de:pending")
        de.ctl("members", "remove", removed)
        becomes(hq, stays, answers="de:pending")
        de.ctl("members", "erase", linked(de, stays)["id"], check=False)
        for person in people[2], stays:
            becomes(hq, person, answers="de:removed")
            edit(hq, person, "language=de")
        for verb in "remove", "restore":
            hq.ctl("members", verb, people[2])
        gone_from_files([de], "Erased There")  # the removed member's tombstone is gone too
        de.stop()
        de.start()
        catch_up(f, de)
        equal(statuses(de), ["active", "active", "left", "pending"])

        de.stop()
        for person in people:
            hq.ctl("members", "erase", person, check=False)
        de.start()
        gone_from_files([hq, de], "Gone ")
        equal((statuses(de), de.ask("review.list")["reviews"]), (["active"], []))
        again = hq.json("members", "add", "--again", "name=Gone Approved", "applies_to=de",
                        "email=gone.approved@example.org")["id"]
        linked(de, again, status="pending")
        edit(hq, stays, "applies_to=none")
        edit(hq, stays, "applies_to=de")
        linked(de, stays, status="pending")


def test_only_many_erasures_wait():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        people = [sign_up(hq, f"Person {number}", "de") for number in range(12)]
        for person in people:
            approve(de, person)

        def change(who, **fields):
            hq.apply([{"op": "put", "id": person, "fields": fields} for person in who])

        change(people[:8], applies_to="none")
        wait_until(lambda: statuses(de).count("left") == 8, MENDED, "nothing holds them back")
        change(people[:8], applies_to="de")
        wait_until(lambda: statuses(de) == ["active"] * 12, MENDED, "the approvals apply again")

        for person in people[:6]:
            hq.ask("members.erase", id=person)
        wait_until(lambda: "confirm" in de.ctl("status", check=False)[1], MENDED, "an alarm")
        de.kill()
        de.start()
        catch_up(f, de)
        check(statuses(de).count("active") >= 7, "at most five are erased, also after a restart")
        de.ctl("members", "lapse", "--confirm")
        wait_until(lambda: statuses(de) == ["active"] * 6, MENDED, "the confirmed erasures follow")


def test_restores_change_nothing():
    with Federation() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        ada = sign_up(hq, "Ada Lovelace", "de")
        first = approve(de, ada)
        becomes(de, first, hq_link="home")
        backup, chapter_backup = back_up(f), os.path.join(f.dir, "de.backup")
        de.ctl("backup", chapter_backup)

        edit(hq, ada, "applies_to=fr", "email=new@example.org")
        late = sign_up(hq, "Signed Up Late", "fr")
        second, late_member = approve(fr, ada), approve(fr, late)
        for member in second, late_member:
            becomes(fr, member, hq_link="home")
        becomes(de, first, hq_link="ended")
        f.agree()
        f.hq_has_all()
        de.stop()
        shutil.rmtree(de.dir)
        f.daemon("restore", chapter_backup, "--dir", de.dir)
        de.start()
        wait_until(lambda: de.feeds()["de"][0] == 2, MENDED, "de has recovered")
        restore(f, backup)
        f.agree()
        recover(f)
        for chapter in de, fr:
            catch_up(f, chapter)
        date = hq.ask("days.list")["earliest"]
        hq.ctl("days", "declare", date, "--currency", "EUR", "--rate", "individual=1")
        wait_until(lambda: [row["share"] for row in hq.ask("dues.estimate", date=date)["rows"]]
                   == [0, 2], MENDED, "fr is billed for both")
        becomes(hq, late, applies_to="fr", answers="fr:active", home="fr")
        becomes(hq, ada, applies_to="fr", answers="fr:active", home="fr", email="new@example.org")
        becomes(fr, second, hq_link="home", status="active", email="new@example.org")
        becomes(fr, late_member, hq_link="home", status="active", name="Signed Up Late")
        becomes(de, first, hq_link="ended", status="left")


if __name__ == "__main__":
    main(test_from_sign_up_to_resignation, test_the_home_is_the_first_chapter_that_has_approved,
         test_the_fields_are_checked, test_the_order_does_not_matter, test_a_near_match_is_reviewed,
         test_a_second_record_adds_nobody_twice, test_an_erasure_follows,
         test_only_many_erasures_wait, test_restores_change_nothing)
