# SPDX-License-Identifier: MPL-2.0
"""Merging two records in the browser: from the member table, and when accepting a transfer."""

from browser import browser_of, run
from bulk_test import add, get
from erase_reach_test import members
from federation import MENDED, Federation, check, wait_until
from merge_test import LAPSED, LATE, MERGED, PAID, has, offer_all

RESULT = "dialog .merge td:last-child"


def test_merging():
    with Federation() as f:
        fr = f.join("fr")
        first, second = add(fr, LAPSED, {**PAID, "city": "<b>Lyon</b>"})
        with browser_of(fr) as browser:
            for member in (first, second):
                browser.press("", "input[value='%s']" % member)
            browser.press("Merge")
            browser.sees(RESULT, "Paris")
            browser.sees("dialog del", "Lapsed")
            browser.fits("merge")
            browser.press("Second record", "dialog label")
            browser.sees(RESULT, "<b>Lyon</b>")
            browser.press("Merge", "dialog button.main")
            browser.sees("#message", "were merged")
            check(members(fr) == {second}, "the wrong record was kept")
            browser.open("member/" + first)
            browser.sees(".former-member", "merged into another record")
            browser.open("changes")
            browser.sees(".recent-changes li", "Merge: ")
            browser.press("Undo", ".recent-changes button")
            browser.sees("#message", "The change was undone for 2 members.")
            has(fr, first, LAPSED)

            fr.ctl("members", "remove", second)
            ann = {"name": "Ann", "email": "ann@example.org"}
            known, = add(fr, ann)
            add(f.hq, PAID, {**ann, "expires": LATE})
            offer_all(f.hq, fr)
            hers, = [x["id"] for x in fr.json("members", "transfers") if x["name"] != "Ann"]
            browser.open("transfers")
            browser.press("Accept", "[id='%s'] button" % hers)
            browser.sees(RESULT, "2099")
            browser.fits("merge-transfer")
            browser.press("Accept", "dialog button.main")
            wait_until(lambda: get(fr, first, "expires") == [LATE], MENDED, "she has arrived")
            has(fr, first, MERGED)

            f.hq.ctl("members", "transfer", *add(f.hq, {"name": "Newcomer"}), "--to", "fr")
            browser.sees("#incoming", "Newcomer")
            browser.press("Accept all 2")
            browser.press("Merge those with the same name", "#message button")
            wait_until(lambda: get(fr, known, "expires") == [LATE], MENDED, "Ann has arrived")


if __name__ == "__main__":
    run(test_merging)
