# SPDX-License-Identifier: MPL-2.0
"""Test a federation with 28,000 people who join at HQ.  big_year.py has the story."""

import big_year
from federation import main


def test_a_backup_after_a_count_of_everyone():
    """HQ keeps the counted people in one value of 1.4 MB.  Nobody names a chapter here."""
    with big_year.founded(chapters=["fr"]) as year:
        for person in year.people:
            person.applies_to = []
        for step in big_year.sign_up, big_year.count_everyone, big_year.back_up, big_year.restore:
            step(year)


def test_the_year():
    with big_year.founded() as year:
        for step in big_year.STEPS:
            print(step.__name__, flush=True)
            step(year)
            year.check_records()


if __name__ == "__main__":
    main(test_a_backup_after_a_count_of_everyone, test_the_year)
