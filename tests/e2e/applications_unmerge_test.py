# SPDX-License-Identifier: MPL-2.0
"""When HQ undoes a merge, each person gets their own member back at the chapter."""

import itertools
import os
import time

from applying import becomes, linked, members, sign_up
from federation import Federation, check, main
from unmerging import (ANSWERS, answer, answered_pairs, answered_triples, has_links, has_rows,
                       merge, merge_triples, rows, settle, undo)


def test_every_pair_of_answers():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        cases = [*itertools.product(ANSWERS, ANSWERS), ("listed", "active"), ("active", "listed"),
                 ("listed", "listed")]
        pairs = answered_pairs(hq, fr, cases)
        before = rows(fr)

        # The second time, the chapter hears of the undo only after a crash.
        for crashes in False, True:
            for pair in pairs:
                merge(hq, *pair)
            has_links(fr, [keep for keep, _ in pairs])
            if crashes:
                f.agree()
                fr.kill()
            for pair in pairs:
                undo(hq, *pair)
            if crashes:
                fr.start()
            has_rows(fr, before)
            for pair in pairs:
                for person in pair:
                    status = linked(fr, person)["status"]
                    becomes(hq, person, answers="fr:" + status,
                            home="fr" if status == "active" else None)
        states = {x["state"] for x in fr.ask("bulk.list", limit=100)["changes"]
                  if x["kind"] == "merge"}
        check(states == {"undone"}, states)
        f.agree()
        f.verify_all()


def test_two_undos_arrive_together():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        steps = answered_triples(hq, fr)
        before = rows(fr)
        merge_triples(hq, fr, steps)
        f.agree()
        fr.stop()
        for pair in steps[1] + steps[0]:
            undo(hq, *pair)
        fr.start()
        has_rows(fr, before)


def test_changes_during_the_merge():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        names = "Anna", "Bert", "Carl", "Dora", "Emil", "Fay", "Gus", "Hans"
        anna, bert, carl, dora, emil, fay, gus, hans = (sign_up(hq, x, "fr") for x in names)
        at_bert = answer(fr, bert, "active")
        at_emil = answer(fr, emil, "active")
        at_fay = answer(fr, fay, "active", "phone=5550101")
        at_hans = answer(fr, hans, "active")
        pairs = (anna, bert), (carl, dora), (emil, fay), (gus, hans)
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [anna, carl, emil, gus])

        answer(fr, anna, "active", "expires=2099-12-31")
        at_carl = answer(fr, carl, "active")
        answer(fr, emil, "left")
        payment = fr.add(name="Hans", expires="2098-12-31")["id"]
        fr.ctl("members", "merge", at_hans, payment)
        for pair in pairs:
            undo(hq, *pair)
        has_links(fr, [person for pair in pairs for person in pair])

        # An edit stays with the member, but an applicant's answer with the name that was shown.
        linked(fr, bert, id=at_bert, name="Bert", status="active", expires="2099-12-31")
        linked(fr, anna, name="Anna", status="pending", expires=None)
        linked(fr, carl, id=at_carl, name="Carl", status="active")
        linked(fr, dora, name="Dora", status="pending")
        linked(fr, emil, id=at_emil, status="left", phone=None)
        linked(fr, fay, id=at_fay, name="Fay", status="active", phone="5550101")
        # The secretary's own merge stays too.
        linked(fr, hans, id=at_hans, name="Hans", status="active", expires="2098-12-31")
        linked(fr, gus, name="Gus", status="pending")


def test_an_answer_during_the_merge_moves_no_details():
    """The answer and the edits go to the person whose name was shown, and nothing else does."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        cases = [(kept, other, given) for kept in ("pending", "left")
                 for other in ("pending", "left", "applies again")
                 for given in ("active", "suspended", "left")
                 if given != "left" or "left" not in (kept, other)]
        pairs = [(sign_up(hq, f"Kept{number}", "fr"), sign_up(hq, f"Other{number}", "fr"))
                 for number in range(len(cases))]
        for (keep, other), (kept_status, other_status, _) in zip(pairs, cases):
            answer(fr, keep, kept_status, "phone=5550101")
            answer(fr, other, other_status.replace("applies again", "left"), "phone=5550102",
                   "tags=board", "mail=no")
        time.sleep(2.1)  # an answer is dated up to a second ahead
        for (_, other), (_, other_status, _) in zip(pairs, cases):
            if other_status == "applies again":
                hq.ctl("members", "edit", other, "applies_to=none")
                hq.ctl("members", "edit", other, "applies_to=fr")
                linked(fr, other, status="pending")
        expected = rows(fr)
        ids = {row["hq_id"]: member for member, row in expected.items()}

        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [keep for keep, _ in pairs])
        for (keep, _), (_, _, given) in zip(pairs, cases):
            answer(fr, keep, given, "expires=2099-12-31")
            expected[ids[keep]].update(status=given, expires="2099-12-31")
        for pair in pairs:
            undo(hq, *pair)
        has_rows(fr, expected)
        for member in expected.values():
            becomes(hq, member["hq_id"], answers="fr:" + member["status"])
        fr.kill()
        fr.start()
        settle(hq, fr)
        has_rows(fr, expected)


def test_an_answer_for_someone_who_has_no_member_yet():
    """The chapter hears of the kept person's application and of the merge together."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        others = [sign_up(hq, name, "fr") for name in ("Bert", "Dora")]
        for other, status in zip(others, ("pending", "left")):
            answer(fr, other, status, "phone=5550102", "mail=no")
        before = rows(fr)
        f.agree()
        fr.stop()
        kept = [sign_up(hq, name, "fr") for name in ("Anna", "Carl")]
        for pair in zip(kept, others):
            merge(hq, *pair)
        fr.start()
        has_links(fr, kept)
        for number, pair in enumerate(zip(kept, others)):
            answer(fr, pair[0], "active", "tags=new", f"external_id=N{number}")
            undo(hq, *pair)
        for number, person in enumerate(kept):
            linked(fr, person, status="active", tags="new", external_id=f"N{number}", phone=None,
                   mail=None)
            becomes(hq, person, answers="fr:active", home="fr")
        has_rows(fr, {**rows(fr), **before})
        has_links(fr, kept + others)


def test_the_other_persons_dates_do_not_spoil_an_approval():
    """The kept people end up with the dates of those who were approved without a merge."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        fr.ctl("members", "year", "ends=12-31")
        cases = [*itertools.product(((), ("expires=2016-12-31",)), ("pending", "left"))]
        people = [[sign_up(hq, f"{name}{number}", "fr") for name in ("Kept", "Other", "Twin")]
                  for number in range(len(cases))]
        for (keep, other, twin), (dates, status) in zip(people, cases):
            answer(fr, keep, "pending", *dates)
            answer(fr, twin, "pending", *dates)
            answer(fr, other, status, "joined=2005-01-01", "expires=2099-12-31")
            merge(hq, keep, other)
        has_links(fr, [person for keep, _, twin in people for person in (keep, twin)])
        for keep, other, twin in people:
            answer(fr, twin, "active")
            answer(fr, keep, "active")
            undo(hq, keep, other)
        for (keep, other, twin), (_, status) in zip(people, cases):
            linked(fr, other, status=status, joined="2005-01-01", expires="2099-12-31")
            linked(fr, keep, status="active", expires=linked(fr, twin)["expires"])
            check(linked(fr, keep).get("joined", "") >= linked(fr, twin)["joined"], "no join date")


def test_an_applicants_edits_go_to_the_name_that_was_shown():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna, bert = sign_up(hq, "Anna", "fr"), sign_up(hq, "Bert", "fr")
        at_anna = linked(fr, anna)["id"]
        at_bert = answer(fr, bert, "left", "phone=5550102")
        expected = rows(fr)
        merge(hq, anna, bert)
        has_links(fr, [anna])
        fr.ctl("members", "edit", at_bert, "phone=5550101")
        undo(hq, anna, bert)
        expected[at_anna]["phone"] = "5550101"
        has_rows(fr, expected)


def test_of_two_equal_members_the_kept_record_keeps_the_id():
    """The order of the ids must not matter, so there are several pairs of each kind."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        people = []
        for number in range(32):
            if number >= 16:
                fr.add(name=f"Person{number}", email=f"person{number}@example.org")
            people.append(sign_up(hq, f"Person{number}", "fr"))
        ids = {person: answer(fr, person, "active") for person in people}
        for keep, other in zip(people[::2], people[1::2]):
            merge(hq, keep, other)
        has_links(fr, people[::2])
        check(set(rows(fr)) == {ids[keep] for keep in people[::2]}, rows(fr))


def test_several_merges():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        carl, bert, anna = (sign_up(hq, name, "fr") for name in ("Carl", "Bert", "Anna"))
        at_anna = answer(fr, anna, "active", "phone=5550100")
        answer(fr, bert, "pending", "tags=board")
        answer(fr, carl, "left", "mail=no")
        before = rows(fr)

        # The chapter follows the merges one by one, and then both at once.
        for is_offline in False, True:
            if is_offline:
                fr.stop()
            merge(hq, bert, anna)
            if not is_offline:
                has_links(fr, [bert, carl])
            merge(hq, carl, bert)
            if is_offline:
                fr.start()
            has_links(fr, [carl])
            undo(hq, carl, bert)
            has_links(fr, [bert, carl])
            linked(fr, bert, id=at_anna, status="active", tags="board", mail=None)
            undo(hq, bert, anna)
            has_rows(fr, before)

        # HQ corrects a merge into the wrong record while the chapter is offline.
        merge(hq, bert, anna)
        has_links(fr, [bert, carl])
        fr.stop()
        undo(hq, bert, anna)
        merge(hq, carl, anna)
        fr.start()
        linked(fr, carl, id=at_anna, status="active", phone="5550100", tags=None)
        linked(fr, bert, status="pending", phone=None, tags="board")

        # Anna's member has had the links of the others, but is not their former member.
        undo(hq, carl, anna)
        has_rows(fr, before)
        hq.ctl("members", "edit", anna, "applies_to=none")
        linked(fr, anna, id=at_anna, status="left")
        hq.ctl("members", "remove", carl)  # the chapter then compares all its members
        linked(fr, carl, hq_link="ended")
        has_links(fr, [anna, bert, carl])


def test_an_earlier_merge_stays():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna, twin, bert = (sign_up(hq, name, "fr") for name in ("Anna", "Anna B", "Bert"))
        at_anna = answer(fr, twin, "left")
        linked(fr, bert)
        merge(hq, anna, twin)
        has_links(fr, [anna, bert])
        check(answer(fr, anna, "active") == at_anna, "the declined member is kept")
        linked(fr, anna, name="Anna")
        before = rows(fr)
        merge(hq, bert, anna)
        has_links(fr, [bert])
        undo(hq, bert, anna)
        has_rows(fr, before)


def test_the_chapters_list_does_not_add_a_merged_member_again():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        path = os.path.join(f.dir, "fr.csv")
        with open(path, "w", encoding="utf-8") as file:
            file.write("external_id,name,email\n1,Anna,anna@example.org\n2,Bert,bert@example.org\n")
        fr.ctl("import", "--apply", path)
        anna, bert = sign_up(hq, "Anna", "fr"), sign_up(hq, "Bert", "fr")
        has_links(fr, [anna, bert])
        hq.ctl("members", "edit", bert, "name=Hubert Berg", "email=berg@example.org")
        linked(fr, bert, name="Hubert Berg")
        before = rows(fr)
        merge(hq, anna, bert)
        has_links(fr, [anna])
        fr.ctl("import", "--apply", path, check=False)
        check(len(members(fr)) == 1, members(fr))
        undo(hq, anna, bert)
        has_rows(fr, before)


def test_a_decline_outlasts_the_other_persons_application():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = sign_up(hq, "Anna", "fr")
        answer(fr, anna, "left")
        time.sleep(2.1)  # an answer is dated up to a second ahead
        bert = sign_up(hq, "Bert", "fr")
        linked(fr, bert)
        before = rows(fr)
        for keep, other in (bert, anna), (anna, bert):
            merge(hq, keep, other)
            has_links(fr, [keep])
            linked(fr, keep, status="pending")
            undo(hq, keep, other)
            has_rows(fr, before)
            settle(hq, fr)
            has_rows(fr, before)


def test_a_former_member_gets_their_name_back():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = sign_up(hq, "Anna", "fr", expires="2098-12-31")
        at_anna = answer(fr, anna, "active")
        hq.ctl("members", "edit", anna, "applies_to=none")
        linked(fr, anna, status="left")
        fr.stop()
        bert = sign_up(hq, "Bert", "fr")
        merge(hq, bert, anna)
        fr.start()
        linked(fr, bert, id=at_anna, name="Bert", status="active")
        undo(hq, bert, anna)
        linked(fr, bert, name="Bert", status="pending")
        linked(fr, anna, id=at_anna, name="Anna", email="anna@example.org", status="left")


def test_the_kept_record_never_had_a_member():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        f.join("de")
        anna, carl = sign_up(hq, "Anna", "fr"), sign_up(hq, "Carl", "fr")
        at_anna, at_carl = answer(fr, anna, "active"), answer(fr, carl, "active")
        bert, dora = (hq.add(name=name)["id"] for name in ("Bert", "Dora"))
        merge(hq, bert, anna)
        merge(hq, dora, carl)
        becomes(hq, bert, answers="fr:active")
        becomes(hq, dora, answers="fr:active")

        # Only Bert still names the chapter after the undo, because this edit stays.
        hq.ctl("members", "edit", bert, "applies_to=fr de")
        undo(hq, bert, anna)
        undo(hq, dora, carl)
        has_links(fr, [anna, bert, carl])
        linked(fr, anna, id=at_anna, name="Anna", status="active")
        linked(fr, carl, id=at_carl, name="Carl", status="active")
        becomes(hq, bert, answers="fr:pending de:pending")


def test_the_kept_record_never_applied():
    """The chapter may get HQ's entry before or after it has seen the merge in HQ's feed."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        pairs = [(hq.add(name=f"Kept{number}")["id"], sign_up(hq, f"Other{number}", "fr"))
                 for number in range(8)]
        for (_, other), status in zip(pairs, ANSWERS * 2):
            answer(fr, other, status)
        before = rows(fr)
        for keep, other in pairs:
            merge(hq, keep, other)
            linked(fr, keep)
        has_links(fr, [keep for keep, _ in pairs])
        for pair in pairs:
            undo(hq, *pair)
        has_rows(fr, before)

        # An approval in the meantime is not lost with the kept record's application.
        keep, other = pairs[0]
        merge(hq, keep, other)
        member = answer(fr, keep, "active")
        undo(hq, keep, other)
        linked(fr, other, id=member, status="active")


def test_the_chapter_has_entered_the_kept_person():
    """That member gets a link only through the merge, and stays a member after the undo."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        pairs = []
        for number, status in enumerate(ANSWERS):
            person = {"name": f"Kept{number}", "email": f"kept{number}@example.org"}
            fr.add(**person, expires="2098-12-31")
            pairs.append((hq.add(**person)["id"], sign_up(hq, f"Other{number}", "fr")))
            answer(fr, pairs[-1][1], status, "phone=5550100")
        before = rows(fr)
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [keep for keep, _ in pairs])
        for pair in pairs:
            undo(hq, *pair)
        has_rows(fr, before)
        fr.stop()
        fr.start()
        settle(hq, fr)
        has_rows(fr, before)


def test_a_member_is_removed_and_restored():
    """The secretary restores the member before or after the undo, or never."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        pairs = [(sign_up(hq, f"Kept{number}", "fr"), sign_up(hq, f"Other{number}", "fr"))
                 for number in range(4)]
        for (keep, other), status in zip(pairs, ("pending", "active", "active", "pending")):
            answer(fr, keep, status, "tags=board")
            answer(fr, other, "active", "phone=5550100")
        expected = rows(fr)
        gone = linked(fr, pairs[3][0])["id"]
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [keep for keep, _ in pairs])
        removed = [linked(fr, keep)["id"] for keep, _ in pairs]
        for member in removed:
            fr.ctl("members", "remove", member)
        settle(hq, fr)
        for member in removed[:2]:
            fr.ctl("members", "restore", member)
        for pair in pairs:
            undo(hq, *pair)
        for _, other in pairs[2:]:
            linked(fr, other, status="pending", phone=None)
        fr.ctl("members", "restore", removed[2])
        del expected[gone]
        expected[removed[3]].update(status="pending", phone=None)
        has_rows(fr, expected)


if __name__ == "__main__":
    main(test_every_pair_of_answers, test_changes_during_the_merge,
         test_an_answer_during_the_merge_moves_no_details,
         test_an_answer_for_someone_who_has_no_member_yet,
         test_the_other_persons_dates_do_not_spoil_an_approval,
         test_an_applicants_edits_go_to_the_name_that_was_shown,
         test_of_two_equal_members_the_kept_record_keeps_the_id, test_several_merges,
         test_an_earlier_merge_stays, test_the_chapters_list_does_not_add_a_merged_member_again,
         test_a_decline_outlasts_the_other_persons_application,
         test_a_former_member_gets_their_name_back,
         test_the_kept_record_never_had_a_member, test_the_kept_record_never_applied,
         test_the_chapter_has_entered_the_kept_person, test_a_member_is_removed_and_restored,
         test_two_undos_arrive_together)
