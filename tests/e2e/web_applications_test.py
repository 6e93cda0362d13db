# SPDX-License-Identifier: MPL-2.0
"""From HQ's import to the secretary's approval and back to HQ's page, in a browser."""

from answering_test import hold_endings, leavers, own, told, until
from api import equal
from browser import browser_of, run
from federation import Federation, check
from web_days_test import finish_dialog

LIST = """name,email,applies_to
Ann Lee,ann@example.org,fr lu
Bob Roy,bob@example.org,fr
Cy Known,cy@example.org,fr
"""


def shows_no_internals(browser):
    text = browser.sees("main").text
    check(not any(word in text for word in ("hq_", "applies_to", "fr:active")), text)


def select(browser, member):
    browser.press("", "#pick-" + member["id"])


def answer_applicants(browser, fr):
    browser.open("federation")
    browser.sees(".waiting-applicants", "2 applications are waiting")
    browser.press("Show applicants")
    select(browser, own(fr)["Bob Roy"])
    browser.sees(".selection button", "Approve")
    browser.fits("applicants")
    browser.press("Decline", ".selection button")
    browser.sees("#message", "1 applicant was declined.")
    browser.press("Undo", "#message button")
    browser.sees("#message", "The change was undone for 1 member.")

    browser.open("members")
    for name in ("Ann Lee", "Cy Known"):
        select(browser, own(fr)[name])
    browser.press("Approve", ".selection button")
    browser.sees("#message", "1 applicant was approved.")
    browser.sees("#message", "1 member was skipped. Only pending members")
    browser.open("member/" + own(fr)["Bob Roy"]["id"])
    browser.press("Decline", ".heading button")
    browser.sees(".member-summary", "Resigned")
    browser.open("changes")
    browser.sees(".recent-changes li", "Approved: Ann Lee")

    browser.open("member/" + own(fr)["Ann Lee"]["id"])
    browser.sees("main p", "Joined at headquarters. This chapter is billed")
    browser.sees(".history")
    shows_no_internals(browser)
    browser.press("Edit", ".heading a")
    browser.sees("#field-name")
    check(not browser.all(".member-form .own label"), "the daemon's fields cannot be edited")

    browser.open("lists")
    browser.sees(".review", "applies to your chapter")
    shows_no_internals(browser)
    browser.press("Same person")
    until(lambda: "hq_link" in own(fr)["Cy Known"], "the member is linked")


def see_answers(browser, hq):
    ann = own(hq)["Ann Lee"]["id"]
    browser.open("member/" + ann)
    browser.sees(".applications tr:first-child", "Home chapter")
    browser.sees(".applications tr:first-child", "Approved")
    browser.sees(".applications tr:last-child", "Not received by the chapter yet")
    browser.sees(".history")
    shows_no_internals(browser)
    browser.fits("applications-at-hq")
    browser.press("Choose chapters")
    browser.choose("#field-choice-1", "")
    browser.fits("choose-chapters")
    finish_dialog(browser, "Save")
    equal(own(hq)["Ann Lee"]["applies_to"], "fr")


def confirm_endings(browser, fr):
    browser.press("See what to do")
    browser.press("Review and confirm")
    browser.sees("dialog", "lapsed, ended or erased 7 of your members")
    browser.fits("endings")
    browser.press("Yes, erase 2 members", "dialog label")
    finish_dialog(browser, "Confirm")
    until(lambda: leavers(fr) == ["left"] * 5, "the endings are applied")


def test_apply_and_approve():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr", listen=False)
        f.join("lu", listen=False, start=False)
        fr.add(name="Cy Known", email="cy@example.org")
        with browser_of(hq) as browser:
            browser.open("lists")
            browser.drop("signups.csv", LIST.encode())
            browser.press("Import 3")
            browser.sees(".receipt h2", "signups.csv was imported")
        until(lambda: len(own(fr)) == 3, "the applicants arrive")
        with browser_of(fr) as browser:
            answer_applicants(browser, fr)
        with browser_of(hq) as browser:
            see_answers(browser, hq)
        hold_endings(hq, fr)
        with browser_of(fr) as browser:
            confirm_endings(browser, fr)
            hq.ask("members.erase", id=own(hq)["Cy Known"]["id"])
            alarm = until(lambda: told(fr, "erased-at-hq"), "the alarm")
            browser.open("member/" + alarm["values"]["member"])
            browser.sees(".caution", "Headquarters has erased this person")
            browser.press("Keep the member")
            until(lambda: not told(fr, "erased-at-hq"), "the alarm ends")


if __name__ == "__main__":
    run(test_apply_and_approve)
