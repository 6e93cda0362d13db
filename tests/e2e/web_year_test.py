# SPDX-License-Identifier: MPL-2.0
"""A secretary's year and headquarters' year in a real browser.

Every step is taken on the page.  The tests use the terminal only to check the results and to play
the other chapters."""

import datetime
import json

from browser import browser_of, run
from dated import Dated
from days_test import equal, fill
from federation import Federation, check, wait_until
from web_days_test import DIALOG_BUTTON, count_pages, finish_dialog
from web_federation_test import confirm_preview

YEAR = datetime.date.today().year + 1  # the page offers months by the browser's clock
DUE, OTHERS = 40, 25
UNSUBSCRIBED = 7
ERASED = "Zebulon Quaxtrope"
READ_CLIPBOARD = "navigator.clipboard.readText().then(arguments[0]);"
JULY, VOTE = "2031-07-01", "2031-07-02"


def spreadsheet():
    """Forty members expire in January.  The others expire on the day before or after it."""
    lines = ["Name,E-mail,Paid until,Unsubscribed"]
    for at in range(DUE):
        lines.append("Due Member %d,due%d@example.org,%d-01-%02d,%s" % (
            at, at, YEAR, at % 31 + 1, "yes" if at == UNSUBSCRIBED else "no"))
    for at in range(OTHERS):
        expires = "%d-12-31" % (YEAR - 1) if at % 2 else "%d-02-01" % YEAR
        lines.append("%s,other%d@example.org,%s,no" % (
            ERASED if at == 0 else "Other Member %d" % at, at, expires))
    return "\n".join(lines).encode()


def expiry_dates(node):
    return {member["name"]: member["expires"] for member in node.json("members", "list")}


def import_the_list(browser):
    browser.drop("members.csv", spreadsheet())
    browser.press("Import 65 members", "#import:enabled")
    browser.press("Show the members")
    browser.sees(".count", "65 members")


def select_january(browser):
    browser.press("", "#field-expiry")
    browser.press("", "#field-expiry option[value^='%d-01-01/']" % YEAR)
    browser.sees(".count", "40 members")
    browser.press("", ".results:not(.loading) #pick-all")


def write_to_january(browser):
    browser.driver.execute_cdp_cmd("Browser.grantPermissions", {
        "permissions": ["clipboardReadWrite", "clipboardSanitizedWrite"]})
    select_january(browser)
    browser.press("Copy e-mail addresses", ".selection button")
    browser.sees("#message", "39 addresses were copied")
    equal(sorted(browser.driver.execute_async_script(READ_CLIPBOARD).split(", ")),
          sorted("due%d@example.org" % at for at in range(DUE) if at != UNSUBSCRIBED))


def renew_january(node, browser):
    before = expiry_dates(node)
    browser.press("Members", "#menu a")
    browser.sees(".count", "65 members")
    browser.clicks = 0
    select_january(browser)
    browser.press("Renew", ".selection button")
    browser.press("Renew", DIALOG_BUTTON)
    browser.sees("#message", "40 members were renewed")
    check(browser.clicks <= 6, "renewing took %d clicks" % browser.clicks)
    browser.sees(".nobody")
    equal(expiry_dates(node), {
        name: str(YEAR + 1) + date[4:] if name.startswith("Due") else date
        for name, date in before.items()})


def open_member(browser, name):
    browser.press("Members", "#menu a")
    browser.sees(".count", "65 members")
    browser.type("#search", name)
    browser.press(name, ".results:not(.loading) tbody tr:only-child a")
    browser.sees("h1", name)


def answer_a_data_request(browser):
    open_member(browser, "Due Member 39")
    browser.press("More actions")
    browser.press("Download personal data")
    _, document = browser.download(lambda: browser.press("Download document"))
    check(b"due39@example.org" in document and b"due38@" not in document, document)
    _, data = browser.download(lambda: browser.press("Download JSON"))
    for date in ("%d-01-09" % YEAR, "%d-01-09" % (YEAR + 1)):
        check(date in json.dumps(json.loads(data)), "the history lacks " + date)


def erase(f, browser):
    f.agree()
    f.hq_has_all()
    check(f.files_contain("hq", ERASED), "headquarters never had the name")
    open_member(browser, ERASED)
    browser.press("More actions")
    browser.press("Erase permanently", "main button")
    browser.press("I understand", "dialog label")
    browser.press("Erase permanently", DIALOG_BUTTON)
    browser.sees(".erasure", "Erased everywhere")
    check(not f.files_contain("fr", ERASED) and not f.files_contain("hq", ERASED), "the name stays")


def back_up(node, browser):
    browser.press("Settings")
    browser.press("Backups on this computer")
    browser.press("Back up now")
    browser.sees("#message", "The backup was saved")
    check(node.status()["node"]["backup"]["time"], "no backup is recorded")


def test_a_secretarys_year():
    with Federation() as f:
        fr = f.join("fr")
        with browser_of(fr) as browser:
            import_the_list(browser)
            write_to_january(browser)
            renew_january(fr, browser)
            answer_a_data_request(browser)
            erase(f, browser)
            back_up(fr, browser)
            browser.sees("#sync", "Up to date")
        equal(len(f.hq.json("members", "list")), DUE + OTHERS - 1)


def invite(f, browser, code, name):
    browser.press("Chapters", "#menu a")
    browser.press("Invite a chapter", "main a")
    browser.type("#field-chapter", code)
    browser.type("#field-name", name)
    browser.press("Invite a chapter", "button")
    letter = browser.sees("#letter").get_property("value")
    return f.join(code, token=letter.split("chapterd join ")[1].split()[0])


def declare(browser, date, purpose, **fields):
    browser.press("Dues and elections", "#menu a")
    browser.press("Declare a count date")
    browser.choose("#field-date", date)
    browser.choose("#field-purpose", purpose)
    for name, text in fields.items():
        browser.type("#field-" + name, text)
    finish_dialog(browser, "Declare")
    browser.sees(".day-summary")


def close(browser, date):
    browser.press("Dues and elections", "#menu a")
    browser.press("", ".declared a[href$='%s']" % date)
    browser.press("Close this count date")
    finish_dialog(browser, "Close permanently")


def bill_dues(browser):
    close(browser, JULY)
    browser.sees(".dues h2", "Final")
    browser.sees(".dues tfoot", "€187.50")
    browser.press("All statements")
    browser.sees(".statement", "€37.50")
    equal(count_pages(browser), 2)
    browser.driver.back()
    browser.press("Certificate")
    browser.sees(".certified", "had 15 active members")


def hold_the_election(browser):
    close(browser, VOTE)
    browser.type("#field-share", "2/3")
    browser.sees(".quorum .figures", "15\nQuorum\n10")
    browser.sees(".roll", "Download all voters")


def record_income(browser):
    browser.press("Funding", "#menu a")
    browser.press("Add income")
    for name, text in (("source", "Dues"), ("year", "2031"), ("currency", "EUR"),
                       ("amount", "187.50\n")):
        browser.type("#field-" + name, text)
    browser.sees(".figures", "€187.50")


def merge_luxembourg(f, browser):
    browser.press("Chapters", "#menu a")
    browser.press("Luxembourg", "th a")
    for step in ("Suspend", "Resume"):
        browser.press(step, "main button")
        finish_dialog(browser, step)
    browser.press("Merge into another chapter")
    browser.sees("dialog", "3 members are offered to France")
    browser.type("#field-code", "lu")
    confirm_preview(browser, "Merge")
    fr = f.nodes["fr"]
    wait_until(lambda: sum(x["waits"] for x in fr.json("members", "transfers")) == 3, 60, "offers")
    fr.ctl("members", "transfers", "accept", "all")
    browser.sees(".dissolution", "Complete")


def report(browser):
    browser.press("Overview", "#menu a")
    browser.sees("h1", "15 members")
    browser.press("15", "a[href*='members?chapter=fr']")
    browser.sees(".count", "15 members")


def test_headquarters_year():
    with Dated() as f, browser_of(f.hq) as browser:
        fill(invite(f, browser, "fr", "France"), 12)
        fill(invite(f, browser, "lu", "Luxembourg"), 3)
        declare(browser, JULY, "dues", grace_days="0", currency="EUR", individual="12.50")
        declare(browser, VOTE, "election")
        f.agree()
        f.pass_to(VOTE)
        f.signed(JULY)
        f.signed(VOTE)
        bill_dues(browser)
        hold_the_election(browser)
        record_income(browser)
        merge_luxembourg(f, browser)
        report(browser)


if __name__ == "__main__":
    run(test_a_secretarys_year, test_headquarters_year)
