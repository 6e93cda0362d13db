# SPDX-License-Identifier: MPL-2.0
"""Helpers for tests in which HQ merges two people by mistake, and undoes that."""

import itertools
import time

from applying import linked, members, sign_up
from federation import MENDED, check, wait_until

ANSWERS = "pending", "active", "left", "suspended"
COMPARED = "hq_id", "name", "email", "status", "phone", "tags", "expires", "mail"


def rows(chapter):
    return {m["id"]: {name: m.get(name) for name in COMPARED} for m in members(chapter)}


def has_rows(chapter, expected):
    def differences():
        found = rows(chapter)
        return [(expected.get(key), found.get(key)) for key in {*expected, *found}
                if expected.get(key) != found.get(key)]
    deadline = time.monotonic() + MENDED
    while (different := differences()) and time.monotonic() < deadline:
        time.sleep(0.1)
    check(not different, different)


def has_links(chapter, people):
    wait_until(lambda: sorted(m.get("hq_id", "") for m in members(chapter)) == sorted(people),
               MENDED, "each person has one member")


def answer(chapter, person, status, *fields):
    member = linked(chapter, person)["id"]
    chapter.ctl("members", "edit", member, "status=" + status, *fields)
    return member


def answered_pairs(hq, fr, cases):
    """Sign up two people for each pair of answers.  The chapter has entered "listed" ones."""
    pairs = []
    for number, answers in enumerate(cases):
        names = f"Kept{number}", f"Other{number}"
        for name, given in zip(names, answers):
            if given == "listed":
                fr.add(name=name, email=name.lower() + "@example.org")
        pairs.append([sign_up(hq, name, "fr") for name in names])
    for (keep, other), answers in zip(pairs, cases):
        kept_status, other_status = (x.replace("listed", "active") for x in answers)
        answer(fr, keep, kept_status, "tags=board")
        answer(fr, other, other_status, "phone=5550100", "mail=no", "expires=2099-12-31")
    return pairs


def answered_triples(hq, fr):
    """Return two rounds of merges: two people into the first, or each into the next."""
    orders = [*itertools.permutations(ANSWERS[:3])]
    # The order of the members' random ids matters, so the hardest case is repeated.
    cases = orders * 2 + [("left", "pending", "active")] * 10
    triples = [[sign_up(hq, f"Person {n} {x}", "fr") for x in "abc"] for n in range(len(cases))]
    steps = [], []
    for number, (people, answers) in enumerate(zip(triples, cases)):
        for year, (person, status) in enumerate(zip(people, answers), 2090):
            answer(fr, person, status, f"expires={year}-12-31", f"phone=555{year}")
        one, two, three = people
        steps[0].append((one, two))
        steps[1].append((one, three) if number < len(orders) else (three, one))
    return steps


def merge_triples(hq, fr, steps):
    for pairs in steps:
        for pair in pairs:
            merge(hq, *pair)
        has_links(fr, [record["id"] for record in members(hq)])


def settle(hq, chapter):
    """Wait until the chapter has had HQ's entries for all earlier changes."""
    last = sign_up(hq, f"Last {time.monotonic_ns()}", chapter.code)
    chapter.ctl("members", "remove", linked(chapter, last)["id"])


def merge(hq, keep, other):
    hq.ctl("members", "merge", keep, other)


def undo(hq, keep, other):
    hq.ctl("members", "merge", keep, other, "--undo")
