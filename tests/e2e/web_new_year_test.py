# SPDX-License-Identifier: MPL-2.0
"""Take a federation across New Year in a browser, with students, a grace period and late payers.

HQ and the secretaries take every step on their pages.  All figures are worked out by hand from the
two lists below.  France has a grace period of 30 days, and Luxembourg has none.  The dues are for
all active members, and the election is only for those who are paid up."""

from collections.abc import Iterator
from contextlib import contextmanager

from browser import Browser, browser_of, run
from dated import Dated
from days_test import equal
from federation import Node, check
from web_days_test import DIALOG_BUTTON, finish_dialog, rows_of
from web_year_test import close

END, NEXT_END = "2031-12-31", "2032-12-31"
DUES, VOTE = "2032-01-04", "2032-01-05"
PAYMENT = "Bank transfer to IBAN XX00 1234 5678"
CHAPTER, FULL, STUDENT = 100, 20, 5  # the rates in euros.  Seniors have none of their own.

# Each line is a family: its name, its size, the chapter's own category, and its end date.
FRANCE = [("Ahead", 4, "Adult", NEXT_END),
          ("Prompt", 9, "Adult", END),  # renews in December
          ("Promptson", 3, "Pupil", END),  # renews in December
          ("Elder", 2, "Retired", NEXT_END),
          ("Late", 1, "Adult", END),  # renews on January 6
          ("Silent", 7, "Adult", END),
          ("Quiet", 2, "Pupil", END),
          ("Gone", 2, "Former member", NEXT_END)]
LUXEMBOURG = [("Prompt", 6, "Regular", END),  # renews in December
              ("Young", 2, "Campus", NEXT_END),
              ("Late", 1, "Regular", END),  # renews on January 6
              ("Silent", 6, "Regular", END),
              ("Quiet", 1, "Campus", END)]


def euros(amount: int) -> str:
    return "€%d.00" % amount


def family(name: str, size: int) -> list[str]:
    return ["%s %s" % (first, name) for first in "Ann Bo Cy Di Ed Flo Gus Hal Ida".split()[:size]]


@contextmanager
def visit(f: Dated, node: Node) -> Iterator[Browser]:
    """Open a node's page once the node has heard of everything that the others did."""
    f.agree()
    with browser_of(node) as browser:
        yield browser


def declare_classes(browser: Browser) -> None:
    browser.press("Settings", "#menu a")
    for name, right in ("student", "no-vote"), ("senior", "vote"):
        browser.press("Add a class")
        browser.type("#field-name", name)
        browser.choose("#field-right", right)
        finish_dialog(browser, "Add the class")
        browser.sees(".classes tr", name)


def declare_dates(browser: Browser) -> None:
    browser.press("Dues and elections", "#menu a")
    browser.press("Declare a count date")
    browser.choose("#field-date", DUES)
    browser.choose("#field-purpose", "dues")
    equal(browser.sees("#field-grace_days").get_attribute("value"), "")
    browser.sees("#field-grace_days-hint", "still billed")
    browser.type("#field-grace_days", "0")
    for name, value in (("currency", "EUR"), ("individual", FULL), ("rate-student", STUDENT),
                        ("rate-chapter", CHAPTER), ("payment", PAYMENT)):
        browser.type("#field-" + name, str(value))
    browser.choose("#field-due", "2032-02-15")
    finish_dialog(browser, "Declare")
    browser.sees(".day-summary", "per member of the class")

    browser.press("Dues and elections", "#menu a")
    browser.press("Declare a count date")
    browser.choose("#field-date", VOTE)
    browser.choose("#field-purpose", "election")
    check(not browser.all("#field-grace_days"), "HQ is asked again")
    browser.press("Only paid-up members", "dialog label")
    finish_dialog(browser, "Declare")
    browser.sees("h1", "Jan 5, 2032")


def drop_list(browser: Browser, families: list[tuple[str, int, str, str]]) -> None:
    lines = ["%s,%s@example.org,%s,%s" % (name, name.replace(" ", "."), category, expires)
             for last, size, category, expires in families for name in family(last, size)]
    browser.drop("members.csv", "\n".join(["Name,E-mail,Category,Paid until", *lines]).encode())


def finish_import(browser: Browser, count: int, former: int = 0) -> None:
    browser.press("Import %d members" % count, "#import:enabled")
    browser.press("Show the members")
    browser.sees(".count", "%d members" % (count - former))


def import_france(browser: Browser) -> None:
    """The question about who is a member also asks for the classes."""
    drop_list(browser, FRANCE)
    for category, name in ("Pupil", "student"), ("Retired", "senior"):
        browser.choose(".category select[aria-label*='%s']" % category, name)
    browser.press("The ticked values are members")
    browser.sees(".answers", "senior")
    finish_import(browser, 30, former=2)


def import_luxembourg(browser: Browser) -> None:
    """All categories are members, so the page asks for the column and then for its words."""
    drop_list(browser, LUXEMBOURG)
    browser.press("Category, such as")
    browser.sees(".question select[aria-label=Campus]")
    browser.sees(".lead", "Nothing is imported until you answer")
    for category, answer in ("Regular", "No class"), ("Campus", "student"):
        browser.press(answer, ".question select[aria-label=%s] option" % category)
    browser.press("Use these answers")
    finish_import(browser, 16)


def set_the_year(browser: Browser, grace_days: str) -> None:
    browser.press("Set the membership year")
    browser.press("Edit", "#year button")
    browser.type("#field-grace_days", grace_days)
    browser.press("Save", DIALOG_BUTTON)
    browser.sees("#year h3", "Memberships end on December 31")


def read_the_notice(browser: Browser, expired: int, cost: int, outlook: str) -> None:
    browser.press("Members", "#menu a")
    browser.sees(".tasks", "%d have not renewed" % expired)
    browser.press("Dues", "#menu a")
    notice = browser.sees(
        ".expiring", "%d memberships will have expired by the count on Jan 4" % expired).text
    check(euros(cost) in notice and outlook in notice, notice)
    browser.sees(".expiring", "Jan 5, 2032. Only paid-up members count")


def renew_in_time(browser: Browser, expired: int, paid: int) -> None:
    browser.press("Show these members")
    browser.sees(".count", "%d members" % expired)
    browser.type("#search", "Prompt")
    browser.sees(".count", "%d members" % paid)
    browser.press("", ".results:not(.loading) #pick-all")
    browser.press("Renew", ".selection button")
    browser.sees(".new-dates", "%d members will be paid until Dec 31, 2032" % paid)
    browser.press("Renew", DIALOG_BUTTON)
    browser.sees("#message", "%d members were renewed" % paid)


def renew_late(browser: Browser, node: Node, status: str) -> None:
    def standing() -> tuple[str, str]:
        member, = node.json("members", "list", "--search", "Ann Late")
        return member["status"], member["expires"]

    equal(standing(), (status, END))
    browser.type("#search", "Ann Late")
    browser.press("Ann Late", ".results:not(.loading) tbody tr:only-child a")
    browser.sees("h1", "Ann Late")
    browser.press("Renew", "main button")
    browser.sees(".new-dates", "Dec 31, 2032")
    browser.press("Renew", DIALOG_BUTTON)
    browser.sees("#message", "was renewed until Dec 31, 2032")
    equal(standing(), ("active", NEXT_END))


def read_the_statement(browser: Browser, code: str, full: int, students: int) -> None:
    browser.press("Dues", "#menu a")
    browser.press("View statement", ".dues.final a")
    text = browser.sees(".statement", "Final").get_property("innerText").replace("\u2069", "")
    for wanted in ("Individuals\t%d\t×\xa0€20.00\t%s" % (full, euros(full * FULL)),
                   "student\t%d\t×\xa0€5.00\t%s" % (students, euros(students * STUDENT)),
                   "Reference\nDUES-20320104-" + code, "Due date\nFebruary 15, 2032", PAYMENT):
        check(wanted in text, "%r is not in %r" % (wanted, text))
    browser.sees(".statement .owed", euros(CHAPTER + full * FULL + students * STUDENT))


def download_the_roll(browser: Browser) -> list[str]:
    browser.press("Dues", "#menu a")
    browser.press("", "main a[href$='day/%s']" % VOTE)
    _, workbook = browser.download(lambda: browser.press("Download the roll"))
    return sorted(row[3] for row in rows_of(workbook)[1:])


def december(f: Dated, fr: Node, lu: Node) -> None:
    with visit(f, f.hq) as browser:
        declare_classes(browser)
        declare_dates(browser)
    with visit(f, fr) as browser:
        import_france(browser)
        set_the_year(browser, grace_days="30")
        adults, pupils = 9 + 1 + 7, 3 + 2
        read_the_notice(browser, adults + pupils, adults * FULL + pupils * STUDENT,
                        "22 will still be counted")
        renew_in_time(browser, adults + pupils, paid=9 + 3)
        read_the_notice(browser, 1 + 7 + 2, (1 + 7) * FULL + 2 * STUDENT,
                        "10 will still be counted")
    with visit(f, lu) as browser:
        import_luxembourg(browser)
        set_the_year(browser, grace_days="")
        read_the_notice(browser, 6 + 1 + 6 + 1, (6 + 1 + 6) * FULL + 1 * STUDENT,
                        "will not be counted")
        renew_in_time(browser, 6 + 1 + 6 + 1, paid=6)


def january(f: Dated, fr: Node, lu: Node) -> None:
    # The late payers miss both counts.  Only France's grace period has kept its own active.
    for node, status in (fr, "active"), (lu, "lapsed"):
        with visit(f, node) as browser:
            renew_late(browser, node, status)

    # France is also billed for the members in their grace period.  At Luxembourg they have lapsed.
    fr_full, fr_students = 4 + 9 + 2 + 1 + 7, 3 + 2
    lu_full, lu_students = 6, 2
    with visit(f, f.hq) as browser:
        close(browser, DUES)
        browser.sees(".dues h2", "Final")
        fr_dues = CHAPTER + fr_full * FULL + fr_students * STUDENT
        lu_dues = CHAPTER + lu_full * FULL + lu_students * STUDENT
        browser.sees(".dues tbody tr:first-child", euros(fr_dues))
        browser.sees(".dues tbody tr:last-child", euros(lu_dues))
        browser.sees(".dues tfoot", euros(fr_dues + lu_dues))
        close(browser, VOTE)
        browser.type("#field-share", "1/2")
        voters = 4 + 9 + 2  # Luxembourg's 6 voters are members in France too
        quorum = (voters + 1) // 2  # rounded up
        browser.sees(".quorum .figures", "federation\n%d\nQuorum\n%d" % (voters, quorum))
        check(not browser.all(".day-notes", "not billed"), "France was billed the day before")

    # Neither students nor the members in their grace period are on the rolls.
    with visit(f, fr) as browser:
        read_the_statement(browser, "FR", fr_full, fr_students)
        browser.sees(".statement", "%d memberships that had expired" % (1 + 7 + 2))
        browser.fits("new-year-statement")
        equal(download_the_roll(browser),
              sorted(family("Ahead", 4) + family("Prompt", 9) + family("Elder", 2)))
    with visit(f, lu) as browser:
        read_the_statement(browser, "LU", lu_full, lu_students)
        equal(download_the_roll(browser), sorted(family("Prompt", 6)))


def test_across_new_year() -> None:
    with Dated(begins="2031-12-09 12:00") as f:
        fr, lu = f.join("fr"), f.join("lu")
        december(f, fr, lu)
        f.agree()
        f.pass_to("2032-01-06 12:00")
        for date in DUES, VOTE:
            f.signed(date)
        january(f, fr, lu)
        f.check_logs()


if __name__ == "__main__":
    run(test_across_new_year)
