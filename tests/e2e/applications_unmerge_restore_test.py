# SPDX-License-Identifier: MPL-2.0
"""HQ's undo of a merge also separates two people whose chapter has been restored since."""

import itertools
import shutil

from applying import becomes, linked, members, sign_up
from federation import MENDED, Federation, check, main, wait_until
from unmerging import (ANSWERS, answer, answered_pairs, answered_triples, has_links, has_rows,
                       merge, merge_triples, rows, settle, undo)

CASES = [*itertools.product(ANSWERS, ANSWERS), ("listed", "active"), ("active", "listed"),
         ("listed", "listed")]
PRIVATE = {"phone": None, "tags": None}


def back_up(f, chapter):
    f.agree()
    chapter.ctl("backup", f.dir + "/backup")


def lose_disk(f, chapter):
    f.agree()
    chapter.kill()
    shutil.rmtree(chapter.dir)
    f.daemon("restore", f.dir + "/backup", "--dir", chapter.dir)


def recover(f, chapter):
    chapter.start()
    wait_until(lambda: chapter.feeds().get("fr", [0])[0] > 1, MENDED, "a new epoch begins")
    f.agree()


def merge_all(hq, chapter, pairs):
    for pair in pairs:
        merge(hq, *pair)
    has_links(chapter, [keep for keep, _ in pairs])


def undo_all(hq, pairs):
    for pair in reversed(pairs):
        undo(hq, *pair)


def hq_has_answers(f, chapter, pairs):
    for person in itertools.chain(*pairs):
        status = linked(chapter, person)["status"]
        becomes(f.hq, person, answers="fr:" + status, home="fr" if status == "active" else None)
    f.agree()
    f.verify_all()


def test_every_pair_of_answers():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        pairs = answered_pairs(hq, fr, CASES)
        before = rows(fr)
        back_up(f, fr)
        merge_all(hq, fr, pairs)
        lose_disk(f, fr)
        recover(f, fr)
        fr.kill()
        fr.start()
        undo_all(hq, pairs)
        has_rows(fr, before)
        hq_has_answers(f, fr, pairs)


def test_a_backup_older_than_the_members():
    """HQ also undoes the merges before the chapter is back."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        back_up(f, fr)
        pairs = answered_pairs(hq, fr, CASES)
        before = rows(fr)
        merge_all(hq, fr, pairs)
        lose_disk(f, fr)
        undo_all(hq, pairs)
        recover(f, fr)
        has_rows(fr, {key: row | PRIVATE for key, row in before.items()})
        hq_has_answers(f, fr, pairs)


def test_a_backup_older_than_the_links():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        for name in "Anna", "Bert":
            fr.add(name=name, email=name.lower() + "@example.org", phone="555" + str(ord(name[0])))
        back_up(f, fr)
        pair = sign_up(hq, "Anna", "fr"), sign_up(hq, "Bert", "fr")
        has_links(fr, pair)
        before = rows(fr)
        merge_all(hq, fr, [pair])
        lose_disk(f, fr)
        recover(f, fr)
        undo(hq, *pair)
        has_rows(fr, before)


def test_answers_after_the_backup():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        fr.ctl("tiers", "set", "city=hq", "external_id=hq")
        pairs = answered_pairs(hq, fr, [("pending", "pending")] * len(ANSWERS) ** 2)
        back_up(f, fr)
        for pair, answers in zip(pairs, CASES):
            answer(fr, pair[0], answers[0], "joined=2020-05-06", "external_id=" + pair[0])
            answer(fr, pair[1], answers[1], "joined=2010-03-04", "expires=2098-12-31", "city=Lyon")

        def details():
            return {m["id"]: (m["joined"], m.get("city"), m.get("external_id"))
                    for m in members(fr)}
        before, details_before = rows(fr), details()
        merge_all(hq, fr, pairs)
        lose_disk(f, fr)
        recover(f, fr)
        undo_all(hq, pairs)
        has_rows(fr, before)
        check(details() == details_before, (details(), details_before))


def test_changes_during_the_merge():
    """An approval is the kept person's, and a renewal stays with the approved member."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        cases = [("pending", "pending"), ("pending", "left"), ("active", "active")]
        pairs = answered_pairs(hq, fr, cases * 2)
        expected = rows(fr)
        by_person = {row["hq_id"]: row for row in expected.values()}

        def change(some):
            for (keep, _), answers in zip(some, cases):
                fields = ["expires=2100-12-31"] if "active" in answers or "left" in answers else []
                answer(fr, keep, "active", *fields)
                by_person[keep].update(status="active", **dict(x.split("=") for x in fields))
        back_up(f, fr)
        merge_all(hq, fr, pairs)
        change(pairs[:3])
        lose_disk(f, fr)
        recover(f, fr)
        change(pairs[3:])
        undo_all(hq, pairs)
        has_rows(fr, expected)
        hq_has_answers(f, fr, pairs)


def test_a_backup_from_the_time_of_the_merge():
    """The restore loses the undo, which no peer has for the private fields."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        pairs = answered_pairs(hq, fr, CASES)
        expected = rows(fr)
        merge_all(hq, fr, pairs)
        back_up(f, fr)
        undo_all(hq, pairs)
        has_rows(fr, expected)
        # The merge had given this member the same date.
        expected[answer(fr, pairs[5][0], "active", "expires=2099-12-31")]["expires"] = "2099-12-31"
        lose_disk(f, fr)
        recover(f, fr)
        has_rows(fr, expected)
        hq.ctl("members", "erase", pairs[1][0], check=False)
        wait_until(lambda: not f.files_contain("fr", "kept1@"), MENDED, "Kept1 is erased")


def test_three_people():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        steps = answered_triples(hq, fr)
        before = rows(fr)
        back_up(f, fr)
        merge_triples(hq, fr, steps)
        lose_disk(f, fr)
        recover(f, fr)
        undo_all(hq, steps[0] + steps[1])
        has_rows(fr, before)


def test_only_one_person_at_the_chapter():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        f.join("de")
        fr.add(name="Other listed", email="other.listed@example.org")
        pairs = [(sign_up(hq, "Kept " + x, "de"), sign_up(hq, "Other " + x, "fr"))
                 for x in (*ANSWERS, "listed")]
        for (_, other), status in zip(pairs, (*ANSWERS, "active")):
            answer(fr, other, status, "phone=5550100", "expires=2099-12-31")
        before = rows(fr)
        back_up(f, fr)
        merge_all(hq, fr, pairs)
        lose_disk(f, fr)
        recover(f, fr)
        undo_all(hq, pairs)
        has_rows(fr, before)


def test_the_kept_person_never_had_a_member():
    """HQ merges before the chapter has heard of the second application."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        others = [sign_up(hq, "Other " + status, "fr") for status in ANSWERS + ("late",)]
        for other, status in zip(others, ANSWERS + ("pending",)):
            answer(fr, other, status, "phone=5550100")
        before = rows(fr)
        back_up(f, fr)
        fr.stop()
        pairs = [(sign_up(hq, f"Kept {number}", "fr"), x) for number, x in enumerate(others)]
        for pair in pairs:
            merge(hq, *pair)
        fr.start()
        has_links(fr, [keep for keep, _ in pairs])
        answer(fr, pairs[-1][0], "active")
        lose_disk(f, fr)
        recover(f, fr)
        undo_all(hq, pairs)
        has_links(fr, [*itertools.chain(*pairs)])
        for number, (keep, other) in enumerate(pairs):
            linked(fr, keep, name=f"Kept {number}", phone=None,
                   status="active" if other == others[-1] else "pending")
        for member, row in before.items():
            linked(fr, row["hq_id"], id=member, name=row["name"], status=row["status"],
                   phone="5550100")


def test_a_recovery_that_replaces_all_rows():
    """An erasure has moved the horizon past the backup."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        pairs = answered_pairs(hq, fr, CASES)
        before = rows(fr)
        back_up(f, fr)
        merge_all(hq, fr, pairs)
        fr.ctl("members", "erase", fr.add(name="Erased")["id"], "--wait", "30")
        lose_disk(f, fr)
        undo_all(hq, pairs)
        recover(f, fr)
        check(fr.counters()["snapshots_applied"] > 0, fr.counters())
        has_rows(fr, before)


def test_erasures():
    """The first person is erased while merged, and one of each other pair after the undo."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        fr.ctl("tiers", "set", "city=hq")
        pairs = answered_pairs(hq, fr, [("active", "active")] * 2 + [("pending", "active")])
        for number, (_, other) in enumerate(pairs):
            answer(fr, other, "active", f"notes=Secret{number}", f"city=Town{number}",
                   f"expires=209{number}-01-01")
        back_up(f, fr)
        merge_all(hq, fr, pairs)
        lose_disk(f, fr)
        recover(f, fr)
        for keep, _ in pairs:
            answer(fr, keep, "active", "tags=edited")
        undo_all(hq, pairs[1:])
        for person in pairs[0][0], pairs[1][1], pairs[2][0]:
            hq.ctl("members", "erase", person, check=False)
        has_links(fr, [pairs[1][0], pairs[2][1]])
        for text in ("Secret0", "Town0", "Other0", "Kept0", "2090-01-01", "Secret1", "Town1",
                     "Other1", "2091-01-01", "Kept2"):
            wait_until(lambda: not f.files_contain("fr", text), MENDED, text + " is erased")
        linked(fr, pairs[1][0], name="Kept1", status="active", notes=None, city=None)
        linked(fr, pairs[2][1], name="Other2", status="active", notes="Secret2", city="Town2")


def test_dates_become_private_during_the_merge():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        steps = answered_triples(hq, fr)
        before = rows(fr)
        merge_triples(hq, fr, steps)
        fr.ctl("tiers", "set", "expires=chapter")
        wait_until(lambda: not f.files_contain("hq", "2090-12-31"), MENDED, "it is withdrawn")
        undo_all(hq, steps[0] + steps[1])
        has_rows(fr, before)


def test_what_hq_keeps():
    """HQ gets no private value, and an erasure takes the rest, even from a revoked chapter."""
    for is_revoked, erased in (False, 0), (False, 1), (True, 0):
        with Federation() as f:
            hq, fr = f.hq, f.join("fr")
            fr.ctl("tiers", "set", "joined=chapter")
            [(keep, other)] = answered_pairs(hq, fr, [("active", "active")])
            answer(fr, keep, "active", "expires=2100-12-31")
            answer(fr, other, "active", "joined=2010-03-04", "notes=Secret")
            merge_all(hq, fr, [(keep, other)])
            settle(hq, fr)
            f.agree()
            check(f.files_contain("hq", "2099-12-31"), "HQ has the shared date")
            for text in "2010-03-04", "Secret", "5550100":
                check(not f.files_contain("hq", text), text)
            if is_revoked:
                fr.stop()
                hq.ctl("chapters", "revoke", "fr")
            hq.ctl("members", "erase", (keep, other)[erased], check=False)
            wait_until(lambda: not f.files_contain("hq", "2099-12-31"), MENDED, "it is erased")


if __name__ == "__main__":
    main(test_every_pair_of_answers, test_a_backup_older_than_the_members,
         test_a_backup_older_than_the_links, test_answers_after_the_backup,
         test_changes_during_the_merge, test_a_backup_from_the_time_of_the_merge,
         test_three_people, test_only_one_person_at_the_chapter,
         test_the_kept_person_never_had_a_member, test_a_recovery_that_replaces_all_rows,
         test_erasures, test_dates_become_private_during_the_merge, test_what_hq_keeps)
