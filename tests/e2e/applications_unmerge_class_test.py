# SPDX-License-Identifier: MPL-2.0
"""After HQ has undone a merge, each person has the class and the kind that are their own."""

from applying import becomes, linked, record, sign_up
from federation import Federation, check, main
from unmerging import answer, has_links, merge, settle, undo


def terms(hq, person, status="active"):
    becomes(hq, person, answers="fr:" + status)
    found = record(hq, person)
    return found["kind"], found.get("member_class")


def test_the_kept_person_gets_their_own_class():
    """HQ takes the class and the kind from the first answer as if there had been no merge."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote", "regular=vote")
        # The other person has a class, a kind, or HQ's statement that they have neither.
        others = [sign_up(hq, "Student", "fr", member_class="student"),
                  sign_up(hq, "Firm", "fr", kind="organization"),
                  sign_up(hq, "Plain", "fr", kind="individual"),
                  sign_up(hq, "Second Student", "fr", member_class="student")]
        hq.ctl("members", "edit", others[2], "member_class=")
        kept = [sign_up(hq, name, "fr") for name in ("Anna", "Bert", "Carl")]
        kept.append(sign_up(hq, "Dora", "fr", kind="individual"))
        has_links(fr, kept + others)
        for pair in zip(kept, others):
            merge(hq, *pair)
        has_links(fr, kept)
        for pair in zip(kept, others):
            undo(hq, *pair)
        has_links(fr, kept + others)
        for person in kept:
            answer(fr, person, "active", "member_class=regular", "kind=affiliate")
        found = [terms(hq, person) for person in kept]
        check(found == [("affiliate", "regular")] * 3 + [("individual", "regular")], found)


def test_the_undo_is_no_first_answer():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote", "regular=vote")
        anna, bert, carl, dora = (sign_up(hq, x, "fr") for x in ("Anna", "Bert", "Carl", "Dora"))
        for person, status in (anna, "active"), (bert, "active"), (carl, "active"), (dora, "left"):
            answer(fr, person, status)
            terms(hq, person, status)
        answer(fr, bert, "active", "member_class=student", "kind=organization")
        for pair in (anna, bert), (carl, dora):
            merge(hq, *pair)
        has_links(fr, [anna, carl])
        for pair in (anna, bert), (carl, dora):
            undo(hq, *pair)
        check(terms(hq, bert) == ("individual", None), record(hq, bert))

        # Someone who was declined has their approval still to come.
        answer(fr, dora, "pending")
        terms(hq, dora, "pending")
        answer(fr, dora, "active", "member_class=student")
        check(terms(hq, dora) == ("individual", "student"), record(hq, dora))


def enter(chapter, name, **fields):
    return chapter.add(name=name, email=name.lower() + "@example.org", **fields)["id"]


def test_a_merge_is_no_first_answer():
    """The chapter is offline, so HQ sees the member's link to the kept record begin."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        enter(fr, "Firm", kind="organization")
        anna, firm = hq.add(name="Anna")["id"], sign_up(hq, "Firm", "fr")
        becomes(hq, firm, kind="organization", answers="fr:active")
        fr.stop()
        merge(hq, anna, firm)
        fr.start()
        check(terms(hq, anna) == ("individual", None), record(hq, anna))
        undo(hq, anna, firm)
        check(terms(hq, firm) == ("organization", None), record(hq, firm))
        becomes(hq, anna, kind="individual", answers=None)


def test_an_approval_that_hq_had_not_seen():
    """The kept records take the class and the kind from it, and the undo takes those back."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote", "regular=vote")
        kept = [hq.add(name="Anna")["id"], sign_up(hq, "Bert", "fr"), sign_up(hq, "Carl", "fr")]
        others = [sign_up(hq, name, "fr") for name in ("Dora", "Emil", "Fay")]
        has_links(fr, kept[1:] + others)
        f.agree()
        fr.stop()
        for pair in zip(kept, others):
            merge(hq, *pair)
        hq.stop()
        fr.start()
        for person in others:
            answer(fr, person, "active", "member_class=student", "kind=affiliate")
        hq.start()
        for person in kept[1:]:
            becomes(hq, person, member_class="student", kind="affiliate")
        hq.ctl("members", "edit", kept[2], "member_class=regular")

        # HQ must not read the merged member's answer again, even after a crash.
        fr.stop()
        for pair in zip(kept, others):
            undo(hq, *pair)
        hq.kill()
        hq.start()
        fr.start()
        for person in others:
            becomes(hq, person, member_class="student", kind="affiliate", answers="fr:active")
        check(terms(hq, kept[1], "pending") == ("individual", None), record(hq, kept[1]))
        check(terms(hq, kept[2], "pending") == ("individual", "regular"), record(hq, kept[2]))
        becomes(hq, kept[0], member_class=None, kind="individual")


def test_an_approval_during_the_merge():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote", "regular=vote")
        own = {name: enter(fr, name, status="pending", member_class="student")
               for name in ("Anna", "Carl", "Emil", "Gus")}
        anna, carl, emil, gus = (sign_up(hq, name, "fr") for name in own)
        bert = hq.add(name="Bert", member_class="regular")["id"]
        dora, fay = hq.add(name="Dora")["id"], sign_up(hq, "Fay", "fr")
        hans = sign_up(hq, "Hans", "fr")
        has_links(fr, [anna, carl, emil, fay, gus, hans])
        becomes(hq, gus, answers="fr:pending")
        pairs = (anna, bert), (dora, carl), (fay, emil), (gus, hans)
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [keep for keep, _ in pairs])
        for keep, _ in pairs:
            answer(fr, keep, "active")
            linked(fr, keep, hq_link="home")
        for pair in pairs:
            undo(hq, *pair)

        # A row that the chapter has entered stays that person, whatever name it has shown.
        for person, member in zip((anna, carl, emil, gus), own.values()):
            linked(fr, person, id=member, status="active")
            becomes(hq, person, member_class="student", answers="fr:active")
        for person in fay, hans:
            check(terms(hq, person, "pending") == ("individual", None), record(hq, person))
        becomes(hq, bert, member_class="regular")
        becomes(hq, dora, member_class=None)

        # HQ reads the answer only once more.
        answer(fr, anna, "active", "kind=affiliate")
        settle(hq, fr)
        f.agree()
        check(terms(hq, anna) == ("individual", "student"), record(hq, anna))


def test_the_link_was_the_home_already():
    """Such a link does not look new when it returns to the other record."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote")
        enter(fr, "Bert", status="pending", member_class="student")
        anna, bert = hq.add(name="Anna")["id"], sign_up(hq, "Bert", "fr")
        becomes(hq, bert, answers="fr:pending")
        merge(hq, anna, bert)
        answer(fr, anna, "active")
        linked(fr, anna, hq_link="home")
        # The chapter waits for no entry of a removed record, so HQ sees the link as it was.
        fr.stop()
        undo(hq, anna, bert)
        hq.ctl("members", "remove", anna)
        fr.start()
        becomes(hq, bert, member_class="student", answers="fr:active")


def test_hq_sees_the_approval_only_after_the_undo():
    """The merge has changed none of the kept record's fields, so neither does the undo."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote")
        enter(fr, "Bert", status="pending", member_class="student")
        bert, anna = sign_up(hq, "Bert", "fr"), sign_up(hq, "Anna", "fr")
        becomes(hq, anna, answers="fr:pending")
        merge(hq, anna, bert)
        has_links(fr, [anna])
        linked(fr, anna, hq_version=record(hq, anna)["hq_version"])
        hq.stop()
        answer(fr, anna, "active")
        fr.stop()
        hq.start()
        undo(hq, anna, bert)
        fr.start()
        becomes(hq, bert, member_class="student", answers="fr:active")
        check(terms(hq, anna, "pending") == ("individual", None), record(hq, anna))


def test_hq_decides_before_the_chapter_is_back():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote")
        anna, bert = sign_up(hq, "Anna", "fr"), hq.add(name="Bert")["id"]
        merge(hq, anna, bert)
        answer(fr, anna, "active", "member_class=student", "kind=affiliate")
        becomes(hq, anna, member_class="student")
        fr.stop()
        undo(hq, anna, bert)
        hq.ctl("members", "edit", anna, "member_class=")
        fr.start()
        becomes(hq, anna, kind="affiliate", member_class=None)


def test_the_kept_person_was_approved_before():
    """The chapter keeps the other person's row, which is pending again before its link returns."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote")
        enter(fr, "Bert", status="pending")
        anna, bert = sign_up(hq, "Anna", "fr"), sign_up(hq, "Bert", "fr")
        has_links(fr, [anna, bert])
        member = answer(fr, anna, "active")
        terms(hq, anna)
        answer(fr, anna, "active", "member_class=student")
        merge(hq, anna, bert)
        has_links(fr, [anna])
        linked(fr, anna, name="Anna", hq_link="home")
        undo(hq, anna, bert)
        linked(fr, anna, id=member, hq_link="home")
        check(terms(hq, anna) == ("individual", None), record(hq, anna))


if __name__ == "__main__":
    main(test_the_kept_person_gets_their_own_class, test_the_undo_is_no_first_answer,
         test_a_merge_is_no_first_answer, test_an_approval_that_hq_had_not_seen,
         test_an_approval_during_the_merge, test_the_link_was_the_home_already,
         test_hq_sees_the_approval_only_after_the_undo,
         test_hq_decides_before_the_chapter_is_back, test_the_kept_person_was_approved_before)
