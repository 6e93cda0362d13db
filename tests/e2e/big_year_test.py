# SPDX-License-Identifier: MPL-2.0
"""Test a federation with 28,000 people who join at HQ.  big_year.py has the story."""

import big_year
from federation import Federation, main, wait_until

MOVERS = 21000  # more than one request usually visits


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


def test_a_large_transfer_is_shown_as_accepted():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        ids = [result["id"] for result in fr.apply(
            [{"op": "put", "fields": {"name": f"Mover {number}"}} for number in range(MOVERS)])]
        bulk = fr.ask("bulk.begin", kind="transfer", name="lu")["bulk"]
        for first in range(0, MOVERS, 200):
            fr.ask("transfers.offer", 60, bulk=bulk, ids=ids[first:first + 200], to="lu")
        f.agree(300)
        lu.ctl("-t", "300", "members", "transfers", "accept", "all", timeout=300)
        wait_until(lambda: [(x["accepted"], x["undoable"]) for x in
                            fr.ask("bulk.list", 60)["changes"]] == [(MOVERS, False)],
                   300, "all are shown as accepted", 2)


if __name__ == "__main__":
    main(test_a_backup_after_a_count_of_everyone, test_the_year,
         test_a_large_transfer_is_shown_as_accepted)
