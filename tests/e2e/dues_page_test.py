# SPDX-License-Identifier: MPL-2.0
"""Test withdrawing, changing rates, expired members, regions and groups in a real browser."""

from browser import MISSING, Browser, start_driver
from dated import Dated
from days_test import equal, fill
from federation import HEARD, main, wait_until
from page_server import page_of
from skips import skip_all

VOTE, JULY = "2031-06-28", "2031-07-01"


def question(driver):
    """Return the browser's dialog, or False if none is open."""
    from selenium.webdriver.support.expected_conditions import alert_is_present
    return alert_is_present()(driver)


def test_corrections():
    with Dated() as f, start_driver() as driver, page_of(f.hq) as page:
        fill(f.join("fr"), 20, expires="2031-06-30")
        f.hq.ctl("days", "declare", VOTE, "--for", "election")
        f.hq.ctl("days", "declare", JULY, "--currency", "EUR", "--rate", "individual=1250")
        fill(f.join("lu"), 1)
        f.hq.ctl("chapters", "edit", "fr", "--region", "<b>West")
        fill(f.join("youth", token=f.invite("youth", "--type", "group")), 7)
        f.agree()
        f.nodes["lu"].stop()
        browser = Browser(driver, page)
        browser.press("Count dates")
        browser.press("Jun 28, 2031")
        browser.press("Withdraw this count date")
        driver.switch_to.alert.accept()
        browser.sees("h1", "Count dates")
        f.pass_to(JULY)
        equal(f.hq.json("days", "list")[0]["date"], JULY)
        f.signed(JULY, missing=["lu"])
        browser.press("Jul 1, 2031")
        browser.sees(".expired", "includes 20 memberships that had expired")
        browser.sees(".expired", "Chapter lu: it is not known whether")
        browser.press("Change the rates")
        equal(browser.sees("#field-currency").get_property("value"), "EUR")
        browser.type("#field-currency", "iqd")
        browser.type("#field-individual", "25,000\n")
        browser.sees("[role=alert]", "If you mean thousands")
        browser.type("#field-individual", "25.000\n")
        wait_until(lambda: question(driver), HEARD, "the question").dismiss()
        browser.sees("[role=alert]", "Nothing was changed")
        browser.type("#field-individual", "25.000.000\n")
        browser.sees(".dues", "25,000,000.000")
        browser.sees(".former-rates", "1,250.00")
        browser.sees(".regions tr", "<b>West\t1\t20")
        browser.sees(".regions tr", "(no region)\t1\t1")
        browser.sees(".groups tr", "youth\t7")
        browser.fits("day-rates")
        browser.press("Close this count date")
        f.hq.ctl("days", "declare", JULY, "--currency", "EUR", "--rate", "individual=5")
        driver.switch_to.alert.accept()
        browser.sees("[role=alert]", "has just changed the rates")
        equal(f.hq.json("days", "show", JULY)["closed"], False)
        browser.press("Count dates")
        browser.sees("tr", "Rates changed")
        f.hq.ctl("days", "close", JULY, "--without", "lu")
        f.hq.ctl("health", "rules", "set", "members_min=10")
        browser.press("Jul 1, 2031")
        browser.sees(".dues .regions tr", "<b>West\t1\t€100.00")
        browser.press("Chapters")
        browser.sees("tr", "Interest group")
        browser.sees(".regions tr", "(no region)\t0\t2\t0")
        browser.press("Chapter fr")
        browser.sees("p", "Region: <b>West")
        browser.is_well()
        driver.get("about:blank")


if __name__ == "__main__":
    if MISSING:
        skip_all("the packages chromium-driver and python3-selenium are not installed")
    main(test_corrections)
