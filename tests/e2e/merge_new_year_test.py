# SPDX-License-Identifier: MPL-2.0
"""Undo a merge after the kept person has lapsed on the other person's end date."""

from applying import becomes, linked, record, sign_up
from dated import Dated
from federation import main
from support import equal
from unmerging import answer, has_links, merge, undo

ENDED, PAID = "2031-12-31", "2032-12-31"


def new_year(f):
    f.agree()
    f.await_daily_work()
    f.pass_to("2032-01-01 12:00")
    f.signed("2032-01-01")


def test_in_one_list():
    with Dated(begins="2031-12-28 12:00") as f:
        hq = f.hq
        cases = {"Undated": ({}, "active"), "Ended": ({"expires": "2031-12-30"}, "lapsed"),
                 "Lapsed": ({"status": "lapsed"}, "lapsed"), "Resigns": ({}, "left")}
        pairs = {name: (hq.add(name=name, **fields)["id"],
                        hq.add(name="Other " + name, expires=ENDED)["id"])
                 for name, (fields, _) in cases.items()}
        for pair in pairs.values():
            merge(hq, *pair)
        new_year(f)
        for keep, _ in pairs.values():
            becomes(hq, keep, status="lapsed", expires=ENDED)
        hq.ctl("members", "edit", pairs["Resigns"][0], "status=left")
        for name, (fields, status) in cases.items():
            undo(hq, *pairs[name])
            kept = record(hq, pairs[name][0])
            equal((kept["status"], kept.get("expires")), (status, fields.get("expires")))


def test_linked_members():
    """The other person's end date is at HQ for Anna, and at the chapter for Carl."""
    with Dated(begins="2031-12-28 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        anna, carl, dora = (sign_up(hq, name, "fr") for name in ("Anna", "Carl", "Dora"))
        bert = hq.add(name="Bert", expires=ENDED)["id"]
        answer(fr, anna, "active", "expires=" + PAID)
        answer(fr, carl, "active")
        answer(fr, dora, "active", "expires=" + ENDED)
        merge(hq, anna, bert)
        merge(hq, carl, dora)
        has_links(fr, [anna, carl])
        new_year(f)
        for person in anna, carl:
            linked(fr, person, status="lapsed")
        undo(hq, anna, bert)
        undo(hq, carl, dora)
        linked(fr, anna, status="active", expires=PAID)
        linked(fr, carl, status="active", expires=None)
        linked(fr, dora, status="lapsed", expires=ENDED)
        for person in anna, carl:
            becomes(hq, person, status="active", expires=None, answers="fr:active", home="fr")


if __name__ == "__main__":
    main(test_in_one_list, test_linked_members)
