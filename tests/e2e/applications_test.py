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
        equal(record(fr, second)["hq_link"], "extra")
        becomes(hq, ada, answers="de:active fr:active", home="de")

        edit(de, member, "street=Corrected Street")
        edit(fr, second, "status=left")
        becomes(hq, ada, answers="de:active fr:left")
        edit(hq, waiting, "status=active")
        linked(de, waiting, status="pending")
        equal(record(de, member)["street"], "Corrected Street")
        edit(hq, ada, "street=New Street", "mail=yes")
        becomes(de, member, street="New Street", mail="no")

        for status in "lapsed", "suspended":
            edit(hq, ada, "status=" + status)
            becomes(de, member, status="lapsed")
            edit(de, member, "status=active")
            equal(record(de, member)["status"], "lapsed")
            edit(hq, ada, "status=active")
            becomes(de, member, status="active", hq_link="home")
        equal(record(fr, second)["status"], "left")
        check("suspended or left" in refusal(de, "members", "edit", member, "status=lapsed"), "own")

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
        for node in hq, de, lu:
            with open(node.log) as log:
                check("event=compacted" not in log.read(), node.code + " has not compacted")
        f.verify_all()


def test_the_home_moves_only_after_the_former_one_has_let_go():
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
        catch_up(f, fr)
        equal((record(hq, ada).get("home"), record(fr, second)["hq_link"]), (None, "extra"))
        de.start()
        becomes(fr, second, hq_link="home")
        equal(record(de, first)["hq_link"], "extra")

        fr.stop()
        hq.ctl("chapters", "revoke", "fr")
        becomes(de, first, hq_link="home")
        becomes(hq, ada, answers="sig:active de:active", home="de")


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
                                 (de, local, "hq_link=extra")):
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


def test_a_known_address_is_reviewed():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        known = de.add(name="A. Lovelace", email="ADA@example.org", expires="2099-01-01")["id"]
        ada = sign_up(hq, "Ada Lovelace", "de", email="ada@example.org", expires="2098-01-01")
        wait_until(lambda: de.ask("review.list")["reviews"], MENDED, "a row to review")
        edit(hq, ada, "language=en")
        catch_up(f, de)
        answer_review(de, "same")
        becomes(de, known, hq_link="home", name="Ada Lovelace", expires="2099-01-01",
                language="en")
        edit(hq, ada, "status=lapsed", "email=new@example.org")
        becomes(de, known, email="new@example.org")
        catch_up(f, de)
        equal(statuses(de), ["active"])
        check("inactive-at-hq" in [notice["code"] for notice in de.status()["notices"]], "notice")
        edit(hq, ada, "status=left")
        becomes(de, known, hq_link="ended", status="active")

        sister = sign_up(hq, "Her Sister", "de", email="new@example.org")
        answer_review(de, "new")
        linked(de, sister, status="pending")
        hq.ctl("members", "erase", ada, check=False)
        becomes(de, known, hq_id=None, hq_erased="yes", status="active")


def test_a_second_record_adds_nobody_twice():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        first = sign_up(hq, "Ada Lovelace", "de")
        member = approve(de, first)
        second = sign_up(hq, "Ada Lovelace", "de")
        row = wait_until(lambda: de.ask("review.list")["reviews"], MENDED, "a review")[0]["id"]
        check("merge" in refusal(de, "import", "review", row, "same"), "both records are in use")
        hq.ctl("members", "remove", first)
        becomes(de, member, hq_link="ended", status="left")
        answer_review(de, "same")
        equal(approve(de, second), member)
        becomes(de, member, hq_link="home")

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
        de.ctl("members", "erase", linked(de, stays)["id"], check=False)
        for person in people[2], stays:
            becomes(hq, person, answers="de:removed")
            edit(hq, person, "language=de")
        gone_from_files([de], "Erased There")  # the removed member's tombstone is gone too
        de.stop()
        de.start()
        catch_up(f, de)
        equal(statuses(de), ["active", "active", "left"])

        de.stop()
        for person in people:
            hq.ctl("members", "erase", person, check=False)
        de.start()
        gone_from_files([hq, de], "Gone ")
        equal((statuses(de), de.ask("review.list")["reviews"]), (["active"], []))
        again = hq.json("members", "add", "--again", "name=Gone Approved", "applies_to=de",
                        "email=gone.approved@example.org")["id"]
        linked(de, again, status="pending")


def holds_endings(chapter, count):
    def logged():
        with open(chapter.log) as log:
            return f"event=endings_wait members={count} " in log.read()
    wait_until(logged, MENDED, f"{count} endings wait")


def test_many_endings_wait():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        people = [sign_up(hq, f"Person {number}", "de") for number in range(12)]
        for person in people:
            approve(de, person)

        def change(who, **fields):
            hq.apply([{"op": "put", "id": person, "fields": fields} for person in who])

        change(people[:8], applies_to="none")
        holds_endings(de, 8)
        equal(statuses(de), ["active"] * 12)
        change(people[:8], applies_to="de")
        catch_up(f, de)
        change(people[:3], status="left")
        wait_until(lambda: statuses(de).count("left") == 3, MENDED, "a few end at once")

        change(people[3:4], status="lapsed")
        hq.apply([{"op": "remove", "id": people[4]}])
        hq.ctl("members", "erase", people[5], check=False)
        wait_until(lambda: "confirm" in de.ctl("status", check=False)[1], MENDED, "an alarm")
        de.kill()
        de.start()
        catch_up(f, de)
        check(statuses(de).count("active") >= 7, "at most five have ended, also after a restart")
        de.ctl("members", "lapse", "--confirm")
        wait_until(lambda: statuses(de) == ["active"] * 6 + ["lapsed"] + ["left"] * 4, MENDED,
                   "the confirmed endings follow")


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
        becomes(hq, late, applies_to=None, answers="fr:active", home="fr")
        becomes(hq, ada, applies_to="de", answers="de:left fr:active", home="fr")
        becomes(fr, second, hq_link="home", status="active", email="new@example.org")
        becomes(fr, late_member, hq_link="home", status="active", name="Signed Up Late")
        becomes(de, first, hq_link="ended", status="left")


if __name__ == "__main__":
    main(test_from_sign_up_to_resignation, test_the_home_moves_only_after_the_former_one_has_let_go,
         test_the_fields_are_checked, test_a_known_address_is_reviewed,
         test_a_second_record_adds_nobody_twice, test_an_erasure_follows,
         test_many_endings_wait, test_restores_change_nothing)
