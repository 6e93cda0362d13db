# SPDX-License-Identifier: MPL-2.0
"""The web UI around New Year: the warnings, the membership year, Renew and Add."""

from applying import approve, becomes, sign_up
from browser import Browser, browser_of, run
from dated import Dated
from federation import Node, check
from lapse_test import equal, fill
from year_test import DUES, END, NEXT_END, end_of


def read_the_warnings(browser: Browser) -> None:
    browser.sees(".tasks", "32 have not renewed\nSet the membership year")
    browser.fits("expiring-members")
    browser.open("days")
    browser.sees(".expiring", "32 memberships will have expired by the count on Jan 4, 2032")
    browser.sees(".expiring", "30 will still be counted, because of their grace period")
    browser.sees(".expiring", "€320.00 for 32 members.")
    browser.sees(".expiring", "Jan 5, 2032. Only paid-up members count")
    browser.sees(".expiring", "renew first. Dues at stake: €224.00 for 32 members.")
    browser.press("Show these members")
    browser.sees(".count", "32 members")


def include_those_who_renew_at_hq(browser: Browser, hq: Node, lu: Node) -> None:
    lu.add(name="Bea Roy", expires=END)
    becomes(lu, approve(lu, sign_up(hq, "Ann Lee", "lu", expires=END)), hq_link="home")
    browser.open("days")
    browser.sees(".expiring", "€20.00 for 2 members. This includes members who renew at head")


def see_the_overdue(browser: Browser, fr: Node) -> None:
    """Only the daemon's clock has passed New Year.  A membership includes its last day."""
    paid = fr.add(name="Last Day", expires="2032-01-06")["id"]
    browser.open("members")
    browser.sees(".count", "42 members\n44 records")
    browser.press("Export")
    browser.sees("dialog h2", "Export 44 records")
    browser.press("Cancel", "dialog button")
    equal(len(browser.all("tbody .badge", "Overdue")), 30)
    browser.fits("overdue")
    browser.choose("#field-status", "overdue")
    browser.sees(".count", "30 members\nClear")
    browser.press("", "tbody a")
    browser.sees(".member-summary .badge", "Overdue")
    fr.ctl("members", "remove", paid)


def set_the_year(browser: Browser, fr: Node) -> None:
    browser.open("settings")
    browser.sees("#year h3", "no common end")
    browser.press("Edit", "#year button")
    browser.sees("dialog", "end on December 31")
    browser.type("#field-grace_days", "14")
    browser.choose("#field-month", "11")
    browser.type("#field-ends", "31")
    browser.press("Save", "dialog button.main")
    browser.sees("dialog .field-error", "does not have this day")
    browser.choose("#field-month", "12")
    browser.press("Save", "dialog button.main")
    browser.sees("#year h3", "Memberships end on December 31")
    browser.fits("year")
    equal(fr.json("members", "year")["grace_days"], 14)


def renew_and_add(browser: Browser, fr: Node, late: str) -> None:
    browser.open("members")
    browser.press("", ".results:not(.loading) #pick-all")
    browser.press("Renew", "button")
    browser.sees(".new-dates", "32 members will be paid until Dec 31, 2032")
    browser.sees(".new-dates", "10 members will be paid until Dec 31, 2033")
    browser.sees(".new-dates", "1 member cannot be renewed")
    browser.type("dialog #field-amount", "vingt")
    browser.press("Renew", "dialog button.main")
    browser.sees("dialog .field-error", "in digits")
    browser.fits("renew-dates")
    browser.choose("dialog #field-years", "2")
    browser.sees(".new-dates", "32 members will be paid until Dec 31, 2033")
    equal(end_of(fr, late), END)
    browser.choose("dialog #field-years", "1")
    browser.type("dialog #field-amount", "20")
    browser.press("Renew", "dialog button.main")
    browser.sees("#message", "42 members were renewed")
    equal(end_of(fr, late), NEXT_END)

    browser.open("add")
    equal(browser.sees("#field-expires").get_property("value"), NEXT_END)
    browser.type("#field-name", "Life Member")
    browser.choose("#field-expires", "")
    browser.press("Add member", "button.main")
    browser.sees("#message", "Life Member was added")
    member, = fr.json("members", "list", "--search", "Life Member")
    check("expires" not in member, member)


def test_new_year() -> None:
    with Dated(begins="2031-12-09 12:00") as f:
        fr = f.join("fr")
        f.hq.ctl("days", "declare", DUES, "--for", "dues", "--currency", "EUR",
                 "--rate", "individual=10")
        f.hq.ctl("days", "declare", "2032-01-05", "--for", "election", "--paid-up")
        f.hq.ctl("days", "declare", "2032-01-07", "--for", "dues", "--paid-up", "--currency", "EUR",
                 "--rate", "individual=7")
        lu = f.join("lu")
        with browser_of(lu) as browser:
            include_those_who_renew_at_hq(browser, f.hq, lu)
        fr.ctl("members", "year", "grace_days=10")
        ids = fill(fr, (30, END), (2, "2031-12-20"), (10, NEXT_END), (1, None))
        f.agree()
        with browser_of(fr) as browser:
            read_the_warnings(browser)
            f.pass_to("2032-01-06 12:00")
            f.signed("2032-01-05")
            see_the_overdue(browser, fr)
            set_the_year(browser, fr)
            renew_and_add(browser, fr, ids[0])
            browser.is_well()


if __name__ == "__main__":
    run(test_new_year)
