# SPDX-License-Identifier: MPL-2.0
"""Test that the pages of an election agree with each other, and with the list of all voters."""

from browser import browser_of, run
from dated import Dated
from days_test import equal
from federation import check
from homes_test import join
from open_merger_test import offers
from voters_test import PAID, add, settle
from web_days_test import finish_dialog, look_up, rows_of

VOTE, LATER = "2031-06-28", "2031-07-15"
RATES = "--currency", "EUR", "--rate", "individual=10"
ROWS = """return [...document.querySelectorAll(arguments[0] + " :is(tbody, tfoot) tr")].map(
    (row) => [...row.cells].map((cell) => cell.innerText));"""


def figures(browser, selector, *columns):
    """Return some columns of a table, by each row's name."""
    browser.sees(selector + " tfoot")
    return {row[0].partition(" (")[0]: [row[at] for at in columns]
            for row in browser.driver.execute_script(ROWS, selector)}


def check_later_dates_follow(f, browser):
    browser.open("days")
    browser.press("Declare a count date")
    browser.choose("#field-date", LATER)
    browser.choose("#field-purpose", "dues")
    browser.type("#field-individual", "10")
    equal(browser.sees("#field-payment").get_attribute("value"), "Old bank")
    finish_dialog(browser, "Declare")
    browser.sees("h1", "Jul 15")
    browser.open("day/" + VOTE)
    browser.sees("h1", "Jun 28")
    browser.press("Edit")
    browser.type("#field-payment", "New bank")
    finish_dialog(browser, "Save")
    equal(f.hq.json("days", "show", LATER)["payment"], "New bank")


def check_a_chapter_returns(f, fr, browser):
    """fr adds a member that HQ does not hear of before the date.  lu stays away."""
    for node in f.running():
        node.stop()
    add(fr.start(), "Nina")
    fr.stop()
    for node in f.hq, f.nodes["de"]:
        node.start()
    f.pass_to(VOTE)
    f.signed(VOTE, missing=["fr", "lu"])
    browser.open("day/%s?again" % VOTE)
    browser.sees(".roll .figures", "Voters\n5")
    fr.start()
    day = f.signed(VOTE, missing=["lu"])
    browser.sees(".day-summary", "voters\n6")
    browser.sees(".roll .figures", "Voters\n6")
    equal([row["chapter"] for row in day["review"] if row["reasons"]], ["lu"])
    browser.press("Close this count date")
    browser.sees("dialog", "voters: 6")
    check(not browser.all("dialog input"), "a choice that drops a voter")
    finish_dialog(browser, "Close permanently")


def check_one_number(browser):
    browser.sees(".quorum")
    _, workbook = browser.download(lambda: browser.press("Download all voters"))
    numbers = {row[3]: int(row[0]) for row in rows_of(workbook)[1:]}
    equal(sorted(numbers), ["Ann", "Direct", "Luc", "Max", "Nina", "Uma"])
    browser.press("Voters' proofs")
    look_up(browser, "Tardy", "Tardy may not vote")
    for name in "Ann", "Nina", "Luc", "Uma":
        look_up(browser, name, "%s may vote, as number %d in the list" % (name, numbers[name]))
    _, proof = browser.download(lambda: browser.press("Download the proof"))
    browser.choose("#field-proof", proof.decode())
    told = browser.sees(".proof .verdict", "Valid").text
    check("hq-" in told and "number" not in told, told)


def check_choices_survive_a_reload(browser):
    browser.type("#field-share", "1/2")
    browser.press("Organizations", ".election label")
    browser.sees(".quorum .figures", "7\nQuorum\n4")
    browser.fits("election-voters")
    browser.driver.refresh()
    browser.sees(".quorum .figures", "7\nQuorum\n4")


def check_certificate(browser):
    rows = figures(browser, ".counts", 2, 3, 4)
    equal({name: row[2] for name, row in rows.items()},
          {"Chapter de": "2", "Chapter fr": "4", "Chapter lu": "1", "Headquarters": "1",
           "Total": "8"})
    browser.press("Certificate")
    equal(figures(browser, ".certificate", 2, 3, 4), rows)


def test_one_figure_everywhere():
    with Dated() as f:
        de, fr, lu = (f.join(code) for code in ("de", "fr", "lu"))
        f.hq.ctl("days", "declare", VOTE, "--for", "election", *RATES, "--payment", "Old bank")
        for node, name in (f.hq, "Direct"), (de, "Ann"), (fr, "Ann"), (lu, "Luc"):
            add(node, name)
        add(de, "Club", kind="organization")
        join(f, "Uma", fr, de, **PAID)
        join(f, "Max", fr, **PAID)
        settle(f)
        with browser_of(f.hq) as browser:
            check_later_dates_follow(f, browser)
            f.agree()
            check_a_chapter_returns(f, fr, browser)
            add(f.hq, "Tardy")
            check_one_number(browser)
            check_choices_survive_a_reload(browser)
            check_certificate(browser)


def test_a_merger_is_accepted_after_the_date():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        hq.ctl("days", "declare", VOTE, "--for", "election", *RATES)
        for node, name in (fr, "Own"), (lu, "Lea"), (lu, "Luc"):
            add(node, name)
        join(f, "Uma", lu, **PAID)
        settle(f)
        f.pass_to("2031-06-26")
        hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        f.nodes.pop("lu").stop()
        offered = offers(fr, 3)
        f.pass_to(VOTE)
        f.signed(VOTE)
        for offer in offered.values():
            fr.ctl("members", "transfers", "accept", offer)
        f.hq_has_all(without=["lu"])
        hq.ctl("days", "close", VOTE)
        with browser_of(hq) as browser:
            browser.open("day/" + VOTE)
            equal(figures(browser, ".counts", 2, 3),
                  {"Chapter fr": ["4", "4"], "Headquarters": ["0", "0"], "Total": ["4", "4"]})
            browser.sees(".counts tr", "2 members who were on the way from")
            browser.sees(".quorum .figures", "federation\n4")
            check(not browser.all(".dues", "not billed"), "Uma is said to have no bill")
            browser.press("Voters' proofs")
            look_up(browser, "Lea", "Lea may vote")
            browser.fits("election-merger")
            browser.press("All statements")
            browser.sees(".statement .day-notes", "on the way from a dissolved chapter")
            browser.open("day/%s/certificate/detailed" % VOTE)
            equal(figures(browser, ".certificate", 2, 3)["Chapter fr"], ["4", "€40.00"])
        with browser_of(fr) as browser:
            browser.open("day/" + VOTE)
            browser.sees(".roll", "are in the list at headquarters instead")


if __name__ == "__main__":
    run(test_one_figure_everywhere, test_a_merger_is_accepted_after_the_date)
