# SPDX-License-Identifier: MPL-2.0
"""Test the pages of an election in January: who needs a look, and where the voters are shown."""

import io
import zipfile
from xml.etree import ElementTree

from applying import approve, linked, sign_up
from browser import browser_of, run
from dated import Dated
from days_test import equal
from decline_test import BEGIN, MARCH, await_changes, lose_members
from doubts_test import DUES, ELECTION, count, declare
from federation import check
from homes_test import join
from support import write
from voters_test import PAID, UNPAID, add, settle
from web_days_test import SHEET, finish_dialog, rows_of


def plant_faults(f, de, fr, lu, uk):
    de.ctl("members", "edit", approve(de, sign_up(f.hq, "Omar Joly", "de", **PAID)), "status=left")
    add(fr, "Ida Graf", email="ida@example.org")
    linked(fr, sign_up(f.hq, "Ida Joly", "fr", email="ida@example.org", **PAID))
    add(de, "Ann")
    add(lu, "Ann")
    uk.ctl("members", "edit", add(uk, "Undated"), "expires=")
    uk.ctl("import", write(f, "list.csv", "Name,Email\nUndated,other@example.org\n"), "--apply",
           check=False)
    settle(f)


def check_healthy(browser):
    browser.open("day/" + DUES)
    browser.sees(".counts th", "Overdue")
    browser.sees(".counts tr", "Chapter fr\tSigned and verified\t4\t2")
    browser.sees(".counts tfoot", "5\t2")
    check(not browser.all(".day-review"), "a healthy federation needs a look")


def check_names(browser):
    browser.open("day/" + ELECTION)
    browser.sees(".day-summary", "Voters\n8\nMembers in the federation\n11")
    equal(len(browser.all(".day-review tbody tr")), 4)
    browser.sees(".day-review tr", "1 imported row was waiting for an answer")
    browser.fits("doubts-day")
    browser.press("1 person counts twice.")
    browser.sees("main tr", "Ann\tann@example.org\tChapter de\tActive")
    browser.driver.back()
    browser.press("has no home chapter")
    browser.sees("main tr", "Omar Joly")
    browser.fits("doubts-names")
    browser.press("Omar Joly")
    browser.sees("h1", "Omar Joly")


def check_closing(browser):
    browser.open("day/" + ELECTION)
    browser.resize(390, 600)
    browser.press("Close this count date")
    browser.sees("dialog [role=status]", "Voters: 8\nMembers: 11")
    top, hidden = browser.driver.execute_script(
        "const d = document.querySelector('dialog');"
        "return [d.scrollTop, d.scrollHeight - d.clientHeight]")
    check(top == 0 < hidden, (top, hidden))
    finish_dialog(browser, "Close permanently")
    browser.resize(1280)
    browser.sees("details.day-review:not([open])", "In doubt when the date was closed")
    check(not browser.all("section.day-review"), "a closed date needs a look")


def check_voters(browser):
    browser.sees(".counts tr", "Chapter fr\tSigned and verified\t5\t2\t3")
    browser.sees(".counts tfoot", "11\t2\t8")
    browser.sees(".roll .day-notes", "1 person was counted twice, and is listed once.")
    browser.fits("doubts-closed")
    _, workbook = browser.download(lambda: browser.press("Download all voters"))
    titles, *rows = rows_of(workbook)
    equal(titles[5:], ["Chapter", "Same e-mail as number", "Home chapter"])
    equal([(row[5], row[7]) for row in rows if row[3] == "Uma"], [("hq", "Chapter fr")])
    with zipfile.ZipFile(io.BytesIO(workbook)) as package:
        sheet = ElementTree.fromstring(package.read("xl/worksheets/sheet1.xml"))
    hidden = [column.get("min") for column in sheet.iter(SHEET + "col") if column.get("hidden")]
    equal(hidden, ["6"])


def test_an_election_in_january():
    with Dated(begins="2031-12-20 12:00") as f:
        de, fr, lu, uk = (f.join(code) for code in ("de", "fr", "lu", "uk"))
        declare(f)
        add(f.hq, "Direct")
        add(fr, "Life", expires="life")
        add(fr, "Late", **UNPAID)
        join(f, "Uma", fr, **PAID)
        join(f, "Max", fr, **UNPAID)
        settle(f)
        count(f, DUES)
        with browser_of(f.hq) as browser:
            check_healthy(browser)
        plant_faults(f, de, fr, lu, uk)
        lu.stop()
        count(f, ELECTION, ["lu"])
        with browser_of(f.hq) as browser:
            check_names(browser)
            check_closing(browser)
            check_voters(browser)
        lu.start()
        f.agree()
        with browser_of(lu) as browser:
            browser.open("day/" + ELECTION)
            browser.sees(".dues", "Final")
            browser.sees(".counts tfoot")
            check(not browser.all(".day-review, .quorum"), "a chapter sees what is for HQ")


def test_a_secretary_has_stopped():
    with Dated(begins=BEGIN + " 12:00") as f:
        lose_members(f)
        f.join("ch")
        await_changes(f, be="2032-02-02", ch=None, fr=BEGIN, lu="2032-01-10")
        with browser_of(f.hq) as browser:
            browser.open("day/" + MARCH)
            browser.sees(".day-review tr",
                         "fallen from \u206812\u2069 on \u2068Jan 1, 2032\u2069 to \u20680")
            browser.sees(".day-review tr", "Last change by a person or a list: Dec 20, 2031")
            browser.sees(".day-review tr", "Many members have lapsed since")
            browser.open("chapters")
            browser.sees("main tr", "Dec 20, 2031")
            browser.sees("main tr", "not known")
            browser.fits("decline-chapters")
            browser.press("Chapter fr")
            browser.sees(".chapter-facts", "Last change by a person or a list: Dec 20, 2031")


if __name__ == "__main__":
    run(test_an_election_in_january, test_a_secretary_has_stopped)
