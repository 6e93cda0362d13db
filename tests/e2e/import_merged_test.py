# SPDX-License-Identifier: MPL-2.0
"""Test where a list with the rows of two merged records departs from the merge rule.

gate_test.py tests the pairs of terms for which an import gives the result of the merge."""

import time

from federation import Federation, main
from support import equal, write

PAST, SOON, LATE = "2020-12-31", "2090-12-31", "2099-12-31"
IN_GRACE = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 10 * 86400))
PEOPLE = "M1,Ann Abel,ann@example.org", "M2,Ann Roy,roy@example.org"


def imported(columns, kept, merged):
    """Merge two records, and import a row for each.  The kept one's row has the class senior.
    Return the member's status, class and end, which must not depend on the order of the rows."""
    rows = [f"{PEOPLE[0]},senior,{kept}\n", f"{PEOPLE[1]},student,{merged}\n"]
    results = []
    for ordered in rows, rows[::-1]:
        with Federation() as f:
            hq = f.hq
            hq.ctl("classes", "set", "student=no-vote", "senior=vote")
            hq.ctl("members", "year", "grace_days=60")
            ids = [hq.add(**dict(zip(("external_id", "name", "email"), person.split(","))))["id"]
                   for person in PEOPLE]
            hq.ctl("members", "merge", *ids)
            text = f"external_id,name,email,member_class,{columns}\n" + "".join(ordered)
            hq.ctl("import", write(f, "list.csv", text, age_s=-2), "--apply", "--force")
            member = hq.json("members", "show", ids[0])
            results.append((member["status"], member["member_class"], member.get("expires")))
    equal(results[0], results[1])
    return results[0]


def test_a_running_term_keeps_its_class_unless_the_other_is_for_life():
    equal(imported("status,expires", f"active,{SOON}", f"active,{LATE}"),
          ("active", "senior", LATE))
    equal(imported("status,expires", f"active,{SOON}", "active,Lifetime"),
          ("active", "student", None))


def test_an_application_gives_way_to_a_running_term():
    equal(imported("status,expires", f"pending,{LATE}", f"active,{SOON}"),
          ("active", "student", SOON))


def test_a_cancelled_term_does_not_end_a_running_one():
    equal(imported("status,expires", f"left,{LATE}", f"active,{SOON}"),
          ("active", "student", SOON))


def test_a_later_cancellation_ends_a_grace_period():
    equal(imported("status,expires,Timestamp", f"active,{IN_GRACE},2025-01-20",
                   "left,,2026-01-20")[0], "left")


def test_a_former_life_membership_does_not_remove_the_end_date():
    equal(imported("status,expires", f"active,{PAST}", "lapsed,Lifetime"),
          ("lapsed", "senior", PAST))
    equal(imported("status,expires,Timestamp", f"active,{SOON},2025-01-20",
                   "left,Lifetime,2026-01-20"), ("active", "senior", SOON))


def test_a_death_ends_a_running_term():
    equal(imported("expires,Deceased", f"{SOON},no", f"{LATE},yes")[0], "left")


if __name__ == "__main__":
    main(test_a_running_term_keeps_its_class_unless_the_other_is_for_life,
         test_an_application_gives_way_to_a_running_term,
         test_a_cancelled_term_does_not_end_a_running_one,
         test_a_later_cancellation_ends_a_grace_period,
         test_a_former_life_membership_does_not_remove_the_end_date,
         test_a_death_ends_a_running_term)
