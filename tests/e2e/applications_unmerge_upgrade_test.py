# SPDX-License-Identifier: MPL-2.0
"""HQ undoes a merge that the chapter has followed before its upgrade from version 1.8.0."""

import contextlib
import itertools

import restores
from applying import becomes, linked, sign_up
from erase_reach_test import holders, when_done
from federation import CLEARED, MENDED, Federation, check, main, wait_until
from former import former_programs, restart, upgrade_all
from unmerging import (ANSWERS, answer, answered_pairs, has_links, has_rows, merge, rows, settle,
                       undo)


@contextlib.contextmanager
def old_federation(former):
    with Federation().using(former) as f:
        yield f, f.hq, f.join("fr")


def test_every_pair_of_answers():
    """The chapter is offline during the undo, and hears of it at its first start."""
    if not (former := former_programs("1.8.0")):
        return
    with old_federation(former) as (f, hq, fr):
        cases = [*itertools.product((*ANSWERS, "listed"), repeat=2)]
        pairs = answered_pairs(hq, fr, cases)
        before = rows(fr)
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [keep for keep, _ in pairs])
        f.agree()
        fr.kill()
        restart(hq)
        for pair in pairs:
            undo(hq, *pair)
        restart(fr)
        has_rows(fr, before)
        for member in before.values():
            becomes(hq, member["hq_id"], answers="fr:" + member["status"])
        f.agree()
        f.verify_all()


def test_a_restore_from_before_the_merge():
    if not (former := former_programs("1.8.0")):
        return
    with old_federation(former) as (f, hq, fr):
        pairs = answered_pairs(hq, fr, [*itertools.product((*ANSWERS, "listed"), repeat=2)])

        def shared_rows():
            return {key: row | {"phone": None, "tags": None} for key, row in rows(fr).items()}
        before = shared_rows()
        restores.save(fr)
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [keep for keep, _ in pairs])
        upgrade_all(f)
        settle(hq, fr)
        f.agree()
        restores.go_back(fr)
        for pair in pairs:
            undo(hq, *pair)
        wait_until(lambda: fr.feeds().get("fr", [0])[0] > 1 and shared_rows() == before, MENDED,
                   "everyone has their own answer and dates")


def test_merges_of_both_versions():
    """The chapter has gone back and forth between 1.8.0 and 1.9.0.  Only HQ's merges are undone."""
    if not (former := former_programs("1.8.0")) or not (later := former_programs("1.9.0")):
        return
    with old_federation(former) as (f, hq, fr):
        names = "Anna", "Twin", "Bert", "Carl", "Dora"
        anna, twin, bert, carl, dora = (sign_up(hq, name, "fr") for name in names)
        answer(fr, twin, "active", "city=Lyon")
        answer(fr, anna, "pending", "phone=5550100")
        answer(fr, bert, "pending", "tags=board")
        answer(fr, carl, "left", "mail=no")
        linked(fr, dora)
        restart(hq, later)
        people = [anna, twin, bert, carl, dora]
        steps = []
        for programs, keep, other in ((former, anna, twin), (former, bert, anna),
                                      (later, carl, bert), (former, dora, carl)):
            restart(fr, programs)
            steps.append((keep, other, rows(fr)))
            merge(hq, keep, other)
            people.remove(other)
            has_links(fr, people)
            settle(hq, fr)
        merged = rows(fr)
        upgrade_all(f)
        settle(hq, fr)
        has_rows(fr, merged)
        for keep, other, before in reversed(steps):
            undo(hq, keep, other)
            has_rows(fr, before)


def test_the_kept_record_never_applied():
    """Version 1.8.0 adds an applicant for that record, and then merges the two members."""
    if not (former := former_programs("1.8.0")):
        return
    with old_federation(former) as (f, hq, fr):
        pairs = [(hq.add(name=f"Quennevat{number}")["id"], sign_up(hq, f"Other{number}", "fr"))
                 for number in range(8)]
        for (_, other), status in zip(pairs, ANSWERS * 2):
            answer(fr, other, status)
        before = rows(fr)
        # That happens to about every second merge, which arrives between two passes over the links.
        for keep, other in pairs:
            merge(hq, keep, other)
            linked(fr, keep)
        has_links(fr, [keep for keep, _ in pairs])
        upgrade_all(f)
        for pair in pairs:
            undo(hq, *pair)
        has_rows(fr, before)

        hq.ctl("members", "edit", pairs[1][0], "applies_to=fr")
        applicant = linked(fr, pairs[1][0], name="Quennevat1", status="pending")["id"]
        check(applicant not in before, "the applicant has taken someone else's member")
        for keep, _ in pairs:
            hq.ctl("members", "erase", keep, check=False)
        wait_until(lambda: not holders(f), CLEARED, "no file holds the kept people")
        has_rows(fr, before)


def test_the_history_loses_the_values_that_filled_blanks_at_hq():
    if not (former := former_programs("1.8.0")):
        return
    with old_federation(former) as (f, hq, fr):
        anna = hq.add(name="Anna", applies_to="fr")["id"]
        at_anna = answer(fr, anna, "active", "phone=5550100")
        answer(fr, anna, "active", "phone=5550101")
        other = hq.add(name="Someone", email="quennevat@example.org")["id"]
        merge(hq, anna, other)
        linked(fr, anna, email="quennevat@example.org")
        answer(fr, anna, "active", "phone=5550102")
        upgrade_all(f)
        undo(hq, anna, other)
        linked(fr, anna, email=None, phone="5550102")
        check(holders(f), "the test is void")
        check(when_done(hq, other)["clean"], "the report has an exception")
        wait_until(lambda: not holders(f, other), CLEARED, "no file holds the person")
        check("5550100" in fr.ctl("members", "history", at_anna)[1], "earlier entries stay")


def test_the_upgrade_leaves_an_undone_merge_alone():
    """The secretary has sorted the two people out by hand, and HQ has merged them again."""
    if not (former := former_programs("1.8.0")):
        return
    with old_federation(former) as (f, hq, fr):
        names = "Anna", "Bert", "Carl", "Dora"
        anna, bert, carl, dora = (sign_up(hq, name, "fr") for name in names)
        pairs = (anna, bert), (carl, dora)
        for keep, other in pairs:
            linked(fr, keep)
            answer(fr, other, "active", "phone=5550100")
            merge(hq, keep, other)
        has_links(fr, [anna, carl])
        for keep, other in pairs:
            undo(hq, keep, other)
            answer(fr, keep, "active", "phone=5550101")
            answer(fr, other, "active", "phone=5550100")
        before = rows(fr)
        merge(hq, carl, dora)
        has_links(fr, [anna, bert, carl])
        upgrade_all(f)
        undo(hq, carl, dora)
        has_rows(fr, before)
        settle(hq, fr)
        has_rows(fr, before)


def test_a_link_that_has_come_back():
    """HQ has merged in the wrong direction first.  The link has then moved twice."""
    if not (former := former_programs("1.8.0")) or not (later := former_programs("1.9.0")):
        return
    with old_federation(later) as (f, hq, fr):
        anna, bert = hq.add(name="Anna")["id"], sign_up(hq, "Bert", "fr")
        member = answer(fr, bert, "active", "phone=5550100")
        before = rows(fr)
        merge(hq, anna, bert)
        has_links(fr, [anna])
        undo(hq, anna, bert)
        has_rows(fr, before)
        merge(hq, bert, anna)
        f.agree()
        restart(fr, former)  # so that the upgrade has to read the history
        upgrade_all(f)
        undo(hq, bert, anna)
        settle(hq, fr)  # a member would first ask for HQ's entry, and only then be separated
        settle(hq, fr)
        has_rows(fr, before)
        history = fr.ctl("members", "history", member)[1]
        check(history.count('name: was "Bert"') == 1, history)


if __name__ == "__main__":
    main(test_every_pair_of_answers, test_merges_of_both_versions,
         test_the_kept_record_never_applied,
         test_the_history_loses_the_values_that_filled_blanks_at_hq,
         test_the_upgrade_leaves_an_undone_merge_alone, test_a_link_that_has_come_back,
         test_a_restore_from_before_the_merge)
