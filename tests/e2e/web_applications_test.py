# SPDX-License-Identifier: MPL-2.0
"""From HQ's import to the secretary's approval and back to HQ's page, in a browser."""

from answering_test import hold_endings, leavers, own, told, until
from api import equal
from applying import approve, becomes, sign_up
from browser import browser_of, run
from federation import Federation, check
from former import OLDEST, former_programs, upgrade_all
from web_days_test import finish_dialog

LIST = """name,email,applies_to
Ann Lee,ann@example.org,fr lu
Bob Roy,bob@example.org,fr
Cyril Known,cy@example.org,fr
"""


def shows_no_internals(browser):
    text = browser.sees("main").text
    check(not any(word in text for word in ("hq_", "applies_to", "fr:active")), text)


def select(browser, member):
    browser.press("", "#pick-" + member["id"])


def answer_applicants(browser, fr):
    browser.open("members")
    browser.press("3 applicants", ".tasks a")
    browser.sees(".review", "Is Cyril Known the same person")
    select(browser, own(fr)["Bob Roy"])
    browser.sees(".selection button", "Approve")
    check("Transfer" not in browser.sees(".selection").text, "a transfer is offered")
    browser.fits("applicants")
    browser.press("Decline", ".selection button")
    browser.sees("#message", "1 applicant was declined.")
    browser.press("Undo", "#message button")
    browser.sees("#message", "The change was undone for 1 member.")

    browser.open("members")
    for name in ("Ann Lee", "Cy Known", "Cyril Known"):
        select(browser, own(fr)[name])
    browser.press("Approve", ".selection button")
    browser.sees("#message", "1 applicant was approved.")
    browser.sees("#message", "1 member was skipped. Only pending members")
    browser.sees("#message", "1 applicant was left out")
    browser.open("member/" + own(fr)["Bob Roy"]["id"])
    browser.press("Decline", ".heading button")
    browser.sees(".member-summary", "Declined")
    browser.open("members")
    browser.sees("tbody .badge", "Declined")
    browser.open("changes")
    browser.sees(".recent-changes li", "Approved: Ann Lee")

    browser.open("member/" + own(fr)["Ann Lee"]["id"])
    browser.sees("main p", "Joined at headquarters. This chapter is billed")
    browser.sees(".history")
    shows_no_internals(browser)
    browser.press("Edit", ".heading a")
    browser.sees("#field-name")
    check(not browser.all(".member-form .own label"), "the daemon's fields cannot be edited")

    browser.open("member/" + own(fr)["Cyril Known"]["id"])
    browser.sees(".review", "applies to your chapter")
    browser.sees(".review .differs", "Student")
    shows_no_internals(browser)
    browser.press("Same person")
    browser.sees(".member-summary", "Active")
    equal(sorted(own(fr)), ["Ann Lee", "Bob Roy", "Cyril Known"])


def choose_who_charges(browser, hq, fr):
    ann = own(fr)["Ann Lee"]["id"]
    hq.ctl("members", "edit", own(hq)["Ann Lee"]["id"], "expires=2090-12-31")
    hq.ctl("members", "year", "ends=12-31", "grace_days=9")
    until(lambda: "expires" in own(fr)["Ann Lee"], "the date arrives")
    browser.open("member/" + ann)
    browser.sees(".member-summary", "Renews at headquarters")
    browser.press("More actions")
    check(not {"Renew", "Transfer"} & {x.text for x in browser.all("main button")}, "dead buttons")
    browser.press("Edit", "main a")
    browser.sees("#field-expires:disabled")
    browser.open("members?status=active&renews=here")
    browser.sees(".count", "1 member")
    browser.open("members?status=active")
    browser.sees(".count", "2 members")
    browser.press("", "#pick-all")
    check(not {"Merge", "Set country"} & {x.text for x in browser.all(".selection button")},
          "headquarters decides about both members")
    browser.press("Renew", ".selection button")
    browser.sees("dialog", "Members who joined at headquarters renew there.")
    finish_dialog(browser, "Renew")
    browser.sees("#message", "renew there")
    equal(own(fr)["Ann Lee"]["expires"], "2090-12-31")
    browser.open("settings")
    browser.sees("main p", "Same as headquarters")
    browser.press("Edit", "#year button")
    browser.choose("#field-fee", "chapter")
    browser.type("#field-grace_days", "\n")
    browser.sees("#message", "The membership year was saved.")
    year = fr.ask("members.year")
    equal((year["fee"], year["ends_from"], year["grace_from"]), ("chapter", "hq", "hq"))
    until(lambda: "link_note" not in fr.ask("members.get", id=ann), "the chapter charges")


def set_countries(browser, fr):
    other = fr.add(name="Di Local")
    browser.open("members")
    for member in own(fr)["Ann Lee"], other:
        select(browser, member)
    browser.press("Set country")
    browser.choose("#field-choice", "FR")
    finish_dialog(browser, "Save")
    browser.sees("#message", "The record at headquarters decides")
    fr.ctl("members", "remove", other["id"])


def see_answers(browser, hq):
    ann = own(hq)["Ann Lee"]["id"]
    browser.open("members")
    browser.sees(".count strong", "3 members")
    equal([cell.text.split(", ")[1:] for cell in browser.all("td[data-field=chapter]")],
          [["Chapter fr"], [], ["Chapter fr"]])
    browser.fits("one-row-each")
    browser.open("member/" + ann)
    browser.sees(".applications tr:first-child", "Home chapter")
    browser.sees(".applications tr:first-child", "Approved")
    browser.sees(".applications tr:last-child", "Not received by the chapter yet")
    browser.sees(".history")
    shows_no_internals(browser)
    browser.fits("applications-at-hq")
    browser.press("More actions")
    browser.press("Choose chapters")
    browser.choose("#field-choice-1", "")
    browser.fits("choose-chapters")
    finish_dialog(browser, "Save")
    equal(own(hq)["Ann Lee"]["applies_to"], "fr")
    browser.press("Who sees these details")
    browser.sees(".personal-data dt", "Answers of the chapters")
    browser.open("add")
    browser.sees("#field-name")
    browser.type("#field-name", "Di Form")
    browser.sees(".membership .hint", "City and phone stay at headquarters")
    browser.choose(".membership .field:last-child select", "lu")
    browser.press("Add member")
    browser.sees(".applications", "Not received by the chapter yet")


def confirm_endings(browser, fr):
    browser.press("See what to do")
    browser.press("Review and confirm")
    browser.sees("dialog", "has erased 6 of your members")
    browser.fits("endings")
    browser.press("Yes, erase 6 members", "dialog label")
    finish_dialog(browser, "Confirm")
    until(lambda: leavers(fr) == ["left"] * 5, "the endings are applied")


def test_apply_and_approve():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr", listen=False)
        f.join("lu", listen=False, start=False)
        hq.ctl("classes", "set", "Student=vote")
        until(lambda: fr.ask("classes")["rows"], "the class")
        fr.add(name="Cy Known", email="cy@example.org", member_class="student")
        with browser_of(hq) as browser:
            browser.open("lists")
            browser.drop("signups.csv", LIST.encode())
            browser.press("Import 3")
            browser.sees(".receipt h2", "signups.csv was imported")
        until(lambda: len(own(fr)) == 4 and told(fr, "applicants-in-review"), "the applicants")
        with browser_of(fr) as browser:
            answer_applicants(browser, fr)
            choose_who_charges(browser, hq, fr)
            set_countries(browser, fr)
        with browser_of(hq) as browser:
            see_answers(browser, hq)
        hold_endings(hq, fr)
        with browser_of(fr) as browser:
            confirm_endings(browser, fr)
            hq.ask("members.erase", id=own(hq)["Cyril Known"]["id"])
            alarm = until(lambda: told(fr, "erased-at-hq"), "the alarm")
            browser.open("member/" + alarm["values"]["member"])
            browser.sees(".notice", "Headquarters has erased this person")
            browser.sees(".notice", "is not counted")
            browser.press("Keep the member")
            browser.sees(".note", "is not counted")
            until(lambda: not told(fr, "erased-at-hq"), "the alarm ends")


def test_confirm_changes_that_an_upgrade_holds():
    if not (former := former_programs(OLDEST)):
        return
    with Federation().using(former) as f:
        lu = f.join("lu", listen=False)
        member = approve(lu, sign_up(f.hq, "Ed Held", "lu", language="en"))
        lu.ctl("members", "edit", member, "language=de")
        upgrade_all(f)
        until(lambda: told(lu, "links-waiting"), "the alarm")
        with browser_of(lu) as browser:
            browser.press("See what to do")
            browser.press("Review and confirm")
            browser.sees("dialog li", "Ed Held (Language: German → English)")
            browser.fits("held-changes")
            finish_dialog(browser, "Confirm")
        becomes(lu, member, language="en")


if __name__ == "__main__":
    run(test_apply_and_approve, test_confirm_changes_that_an_upgrade_holds)
