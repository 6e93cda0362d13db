# SPDX-License-Identifier: MPL-2.0
"""Life members in the web UI, and the members who have no end date."""

from api import equal
from applying import becomes, record, sign_up
from browser import Browser, browser_of, run
from dated import Dated
from federation import Node, check
from sheet_story import THIS

MARK = "chapterd:life"
BOX, DATE, CLASS = "#field-life", "#field-expires", "#field-member_class"
CONFIRM = "dialog button.main"


def end_of(node: Node, member: str) -> str | None:
    fields = record(node, member)
    return "life" if MARK in fields else fields.get("expires")


def save(browser: Browser, summary: str) -> None:
    browser.press("", ".save-bar button.main")
    browser.sees(".member-summary", summary)


def tick_and_clear(browser: Browser, fr: Node) -> None:
    ida = fr.add(name="Ida Graf", expires="2030-12-31")["id"]
    browser.open(f"member/{ida}/edit")
    browser.press("", BOX)
    browser.sees(DATE + ":disabled")
    browser.fits("for-life")
    save(browser, "Active\nFor life")
    equal(end_of(fr, ida), "life")
    check(not browser.all("main button", "Renew"), "a life member needs no renewal")
    browser.sees(".history", "→ For life")
    browser.open("members")
    browser.sees("td[data-field=expires]", "For life")
    browser.press("", "#pick-" + ida)
    browser.sees(".selection", "Edit tags")
    check(not browser.all(".selection button", "Renew"), "nor in the table")
    browser.open(f"member/{ida}/edit")
    browser.press("", BOX + ":checked")
    save(browser, "Paid until Dec 31, 2031")
    equal(end_of(fr, ida), THIS)


def correct_a_wrong_status(browser: Browser, fr: Node) -> None:
    eva = fr.add(name="Eva Lind", status="left", expires="2030-12-31")["id"]
    browser.open(f"member/{eva}/edit")
    browser.press("", BOX)
    save(browser, "Left\nFor life")
    for status in "Active", "Left", "Active":
        browser.open(f"member/{eva}/edit")
        browser.choose("#field-status", status.lower())
        save(browser, status + "\nFor life")
    equal(end_of(fr, eva), "life")


def choose_the_class(browser: Browser, fr: Node) -> None:
    browser.open("add")
    browser.type("#field-name", "Maya Foster")
    for code, state in ("life-member", ":checked"), ("student", ":not(:checked)"):
        browser.choose(CLASS, code)
        browser.sees(BOX + state)
    equal(browser.sees(DATE).get_attribute("value"), THIS)
    browser.choose(CLASS, "life-member")
    save(browser, "For life")
    omar = fr.add(name="Omar Joly")["id"]
    browser.open("members?search=Omar")
    browser.press("", "#pick-" + omar)
    browser.press("Set class")
    browser.choose("#field-choice", "life-member")
    browser.sees("dialog input:checked")
    browser.press("Save", CONFIRM)
    becomes(fr, omar, member_class="life-member", expires=None, **{MARK: "yes"})


def fix_the_undated(browser: Browser, fr: Node) -> None:
    life, *others = (fr.add(name=name, expires=None)["id"] for name in ("Al Ba", "Bo Ca", "Cy Da"))
    browser.open("members")
    browser.press("3 have no end date")
    browser.sees(".count", "3 members")
    browser.fits("undated")
    browser.press("", "#pick-" + life)
    browser.press("For life", ".selection button")
    browser.press("Save", CONFIRM)
    browser.sees(".count", "2 members")
    browser.press("", ".results:not(.loading) #pick-all")
    browser.press("Renew", ".selection button")
    browser.sees("dialog", "2 members will be paid until Dec 31, 2031")
    browser.press("Renew", CONFIRM)
    browser.sees("#message", "2 members were renewed")
    equal([end_of(fr, x) for x in (life, *others)], ["life", THIS, THIS])


def activate_a_late_payer(browser: Browser, fr: Node) -> None:
    browser.open("member/%s/edit" % fr.add(name="Tom Ford", status="lapsed")["id"])
    browser.choose("#field-status", "active")
    save(browser, "Paid until Dec 31, 2031")


def import_amounts(browser: Browser) -> None:
    browser.open("lists")
    browser.sees("h1", "Import")
    browser.drop("list.csv", b"Name,Amount\nNora Petit,25\nLuc Roy,\nEva Novak,0\n")
    browser.press('An amount in "Amount" means paid: 1 of 3')
    browser.sees(".question", "but not until when")
    browser.press("Paid until " + THIS)
    outcome = browser.sees(".outcome").text
    browser.press("", "#import")
    browser.sees(".receipt .outcome", outcome)


def undo_what_hq_took(browser: Browser, hq: Node, fr: Node) -> None:
    fr.add(name="Lea Roux", email="lea.roux@example.org", member_class="student")
    lea = sign_up(hq, "Lea Roux", "fr")
    becomes(hq, lea, member_class="student")
    browser.open("member/" + lea)
    browser.sees(".history", "Taken from the member's chapter")
    browser.open("changes")
    browser.sees(".recent-changes li", "Class or type taken from the chapter: Lea Roux")
    browser.press("Undo", ".recent-changes button")
    becomes(hq, lea, member_class=None)


def add_a_firm(browser: Browser, hq: Node, fr: Node) -> None:
    fr.add(name="Acme Ltd", email="acme@example.org", kind="organization")
    browser.open("add")
    browser.type("#field-name", "Acme Ltd")
    browser.type("#field-email", "acme@example.org")
    browser.choose(".membership select[id^=field-own]", "fr")
    browser.press("Add member")
    browser.sees("#message", "Acme Ltd was added")
    firm, = (x["id"] for x in hq.json("export") if x["name"] == "Acme Ltd")
    becomes(hq, firm, answers="fr:active", kind="organization")


def test_life_members():
    with Dated(begins="2031-03-10 12:00") as f:
        f.hq.ctl("members", "year", "ends=12-31")
        f.hq.ctl("classes", "set", "Life member=vote", "student=no-vote")
        fr = f.join("fr")
        f.agree()
        with browser_of(fr) as browser:
            for step in (tick_and_clear, correct_a_wrong_status, choose_the_class, fix_the_undated,
                         activate_a_late_payer):
                step(browser, fr)
            import_amounts(browser)
            browser.is_well()
        with browser_of(f.hq) as browser:
            undo_what_hq_took(browser, f.hq, fr)
            add_a_firm(browser, f.hq, fr)


def test_someone_who_joins_later() -> None:
    with Dated() as f:
        odile = f.hq.add(name="Odile Later")["id"]
        f.hq.add(name="Paul Applies", status="pending")
        with browser_of(f.hq) as browser:
            browser.open(f"member/{odile}/edit")
            browser.choose("#field-joined", "2031-09-01")
            save(browser, "Joins later")
            browser.sees(".note", "not counted until then")
            check(not browser.all("main button", "Approve"), "she is shown as an applicant")
            browser.open("members")
            browser.sees(".tasks", "1 applicant\n1 joins later")


if __name__ == "__main__":
    run(test_life_members, test_someone_who_joins_later)
