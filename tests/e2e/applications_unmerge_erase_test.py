# SPDX-License-Identifier: MPL-2.0
"""After an undone merge, an erasure covers one person in full and spares the other."""

from applying import linked, sign_up
from erase_reach_test import holders, report_when, when_done
from federation import CLEARED, Federation, check, main, wait_until
from merger_test import compactions
from unmerging import answer, has_links, merge, undo


def test_erasure_after_the_undo():
    """The chapter is offline, so it hears of the undo and of the erasure together."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        names = "Anna", "Bert", "Carl", "Dora", "Emil", "Fay"
        anna, bert, carl, dora, emil, fay = (sign_up(hq, name, "fr") for name in names)
        ids = {person: answer(fr, person, "active") for person in (bert, dora, fay)}
        for pair in (anna, bert), (carl, dora), (emil, fay):
            merge(hq, *pair)
        has_links(fr, [anna, carl, emil])
        fr.stop()
        undo(hq, anna, bert)
        undo(hq, carl, dora)
        for person in anna, dora, fay:
            hq.ctl("members", "erase", person, check=False)
        fr.start()
        has_links(fr, [bert, carl, emil])
        linked(fr, bert, id=ids[bert], name="Bert", status="active")
        linked(fr, carl, name="Carl", status="pending")
        # Erasing a record that is still merged leaves the kept one alone.
        linked(fr, emil, id=ids[fay], status="active")


def check_erased(f, person, stays):
    """Erase the person called Quennevat.  No file may keep the name, and Anna's member stays."""
    check(holders(f), "the test is void")
    check(when_done(f.hq, person)["clean"], "the report has an exception")
    wait_until(lambda: not holders(f, person), CLEARED, "no file holds the person")
    linked(f.nodes["fr"], stays, name="Anna", status="active")


def test_the_history_loses_an_erased_persons_name():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = sign_up(hq, "Anna", "fr")
        at_anna = answer(fr, anna, "active", "phone=5550100")
        answer(fr, anna, "active", "phone=5550101")
        # The second person has no member, so the chapter itself has nobody to erase.
        for name, fields in ("Odile Quennevat", {"applies_to": "fr"}), ("Yves Quennevat", {}):
            other = hq.add(name=name, **fields)["id"]
            if fields:
                linked(fr, other)
            merge(hq, other, anna)
            linked(fr, other, id=at_anna, name=name)
            undo(hq, other, anna)
            linked(fr, anna, id=at_anna, name="Anna")
            check_erased(f, other, anna)
        check("5550100" in fr.ctl("members", "history", at_anna)[1], "earlier entries stay")


def test_the_chapter_erases_the_other_person():
    """HQ keeps its record, so only the member's link shows whose details the history has."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = sign_up(hq, "Anna", "fr")
        at_anna = answer(fr, anna, "active", "phone=5550100")
        answer(fr, anna, "active", "phone=5550101")
        for name, is_removed in ("Odile Quennevat", False), ("Yves Quennevat", True):
            other = sign_up(hq, name, "fr")
            member = linked(fr, other)["id"]
            merge(hq, other, anna)
            linked(fr, other, id=at_anna, name=name)
            undo(hq, other, anna)
            linked(fr, anna, id=at_anna, name="Anna")
            linked(fr, other, id=member)
            check(f.files_contain("fr", "uennevat"), "the test is void")
            if is_removed:
                fr.ctl("members", "remove", member)
            hq.stop()  # news from HQ would make the chapter look at its history again
            fr.stop()
            fr.start()
            fr.ctl("members", "erase", member, check=False)
            wait_until(lambda: not f.files_contain("fr", "uennevat"), CLEARED, "the name is gone")
            check("5550100" in fr.ctl("members", "history", at_anna)[1], "earlier entries stay")
            hq.start()


def test_the_history_loses_an_erased_persons_details():
    """The chapter is offline, so it hears of the undo and of the erasure together."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = sign_up(hq, "Anna", "fr")
        other = sign_up(hq, "Odile Quennevat", "fr", notes="Ask Quennevat at HQ")
        answer(fr, anna, "active")
        answer(fr, other, "pending", "notes=Ask Quennevat")
        merge(hq, anna, other)
        linked(fr, anna, notes="Ask Quennevat")
        fr.stop()
        undo(hq, anna, other)
        hq.ctl("members", "erase", other, check=False)
        fr.start()
        check_erased(f, other, anna)


def test_the_history_loses_the_erased_applicant_whom_a_member_began_as():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        other = sign_up(hq, "Odile Quennevat", "fr")
        member = linked(fr, other)["id"]
        fr.stop()
        anna = sign_up(hq, "Anna", "fr")
        merge(hq, anna, other)
        fr.start()
        linked(fr, anna, id=member, name="Anna")
        answer(fr, anna, "active")
        undo(hq, anna, other)
        has_links(fr, [anna, other])
        check_erased(f, other, anna)


def test_the_history_loses_the_edits_that_were_handed_over():
    """Anna had left, and her member was approved under the other name.  Either may be erased."""
    for erases_kept in True, False:
        with Federation() as f:
            hq, fr = f.hq, f.join("fr")
            anna, erased = sign_up(hq, "Anna", "fr"), sign_up(hq, "Odile Quennevat", "fr")
            keep, other = (erased, anna) if erases_kept else (anna, erased)
            notes = {anna: "notes=Ask Anna", erased: "notes=Ask Quennevat"}
            linked(fr, keep)
            answer(fr, other, "left", notes[other])
            merge(hq, keep, other)
            has_links(fr, [keep])
            answer(fr, keep, "active", notes[keep])
            fr.stop()
            undo(hq, keep, other)
            hq.ctl("members", "erase", erased, check=False)
            fr.start()
            linked(fr, anna, name="Anna", notes="Ask Anna",
                   status="left" if erases_kept else "active")
            answer(fr, anna, "active")
            check_erased(f, erased, anna)


def test_the_kept_person_is_erased_before_the_chapter_hears_of_the_undo():
    """The chapter has merged two approved members, and has kept either one."""
    for is_listed in False, True:
        with Federation() as f:
            hq, fr = f.hq, f.join("fr")
            if is_listed:
                fr.add(name="Anna", email="anna@example.org")
            anna, other = sign_up(hq, "Anna", "fr"), sign_up(hq, "Odile Quennevat", "fr")
            at_anna = answer(fr, anna, "active", "phone=5550100")
            answer(fr, other, "active")
            merge(hq, other, anna)
            has_links(fr, [other])
            fr.stop()
            undo(hq, other, anna)
            hq.ctl("members", "erase", other, check=False)
            fr.start()
            linked(fr, anna, id=at_anna, phone="5550100")
            check_erased(f, other, anna)


def test_the_history_loses_the_values_that_filled_blanks_at_hq():
    """Only the first of the two other people has a member, and the second is erased unseen."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = hq.add(name="Anna", applies_to="fr")["id"]
        at_anna = answer(fr, anna, "active", "phone=5550100")
        answer(fr, anna, "active", "phone=5550101")
        for is_offline in False, True:
            address = f"quennevat{is_offline:d}@example.org"
            fields = {} if is_offline else {"applies_to": "fr"}
            other = hq.add(name="Someone", email=address, **fields)["id"]
            if fields:
                answer(fr, other, "active")
            merge(hq, anna, other)
            linked(fr, anna, email=address)
            has_links(fr, [anna])
            if is_offline:
                fr.stop()
            undo(hq, anna, other)
            if is_offline:
                hq.ctl("members", "erase", other, check=False)
                fr.start()
            else:
                linked(fr, anna, email=None)
            check_erased(f, other, anna)
        check("5550100" in fr.ctl("members", "history", at_anna)[1], "earlier entries stay")


def test_hq_purges_its_copy_of_a_chapter_that_was_offline():
    """HQ has compacted its store while that copy still showed the erased person's address."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna = hq.add(name="Anna", applies_to="fr")["id"]
        answer(fr, anna, "active")
        other = hq.add(name="Someone", email="quennevat@example.org")["id"]
        merge(hq, anna, other)
        linked(fr, anna, email="quennevat@example.org")
        f.agree()
        fr.stop()
        undo(hq, anna, other)
        report_when(hq, other, lambda r: "hq" in r["confirmed"], "HQ has compacted its store")
        before = compactions(hq)
        fr.start()
        linked(fr, anna, email=None)
        # A later write may reuse the page, so clean files alone would prove little.
        wait_until(lambda: compactions(hq) > before, CLEARED, "HQ compacts its store again")
        check(when_done(hq, other)["clean"], "the report has an exception")
        wait_until(lambda: not holders(f, other), CLEARED, "no file holds the person")


def test_the_other_person_is_not_taken_for_the_erased_one():
    """The chapter has merged a linked member into one of its own by mistake."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        own = fr.add(name="Odile Quennevat", email="quennevat@example.org")["id"]
        anna = sign_up(hq, "Anna", "fr")
        at_anna = answer(fr, anna, "active")
        fr.ctl("members", "merge", own, at_anna)
        linked(fr, anna, id=own, name="Anna")
        fr.ctl("members", "merge", own, at_anna, "--undo")
        result = when_done(fr, own)
        check(result["clean"], result)
        linked(fr, anna, id=at_anna, name="Anna", status="active")


def test_a_merge_that_holds_leaves_the_former_addresses_known():
    """They are the erased person's own, so the chapter must recognize them."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        anna, twin = sign_up(hq, "Anna", "fr"), hq.add(name="Anna")["id"]
        member = answer(fr, anna, "active")
        merge(hq, anna, twin)
        for address in "second@example.org", "third@example.org":
            hq.ctl("members", "edit", anna, "email=" + address)
            linked(fr, anna, email=address)
        when_done(fr, member)
        code = fr.ctl("members", "add", "name=A. B.", "email=second@example.org", check=False)[0]
        check(code != 0, "the erased person is added again without a question")


if __name__ == "__main__":
    main(test_erasure_after_the_undo, test_the_history_loses_an_erased_persons_name,
         test_the_chapter_erases_the_other_person, test_the_history_loses_an_erased_persons_details,
         test_the_history_loses_the_erased_applicant_whom_a_member_began_as,
         test_the_history_loses_the_edits_that_were_handed_over,
         test_the_kept_person_is_erased_before_the_chapter_hears_of_the_undo,
         test_the_history_loses_the_values_that_filled_blanks_at_hq,
         test_hq_purges_its_copy_of_a_chapter_that_was_offline,
         test_the_other_person_is_not_taken_for_the_erased_one,
         test_a_merge_that_holds_leaves_the_former_addresses_known)
