# SPDX-License-Identifier: MPL-2.0
"""The web UI's member form in a real browser: renewals, warnings, and two people editing."""

from browser import MISSING, Browser, start_driver
from federation import check, main
from dated import Dated
from page_server import page_of
from skips import skip_all


def test_member_form():
    with Dated() as f, start_driver() as driver, page_of(f.hq) as page:
        ann = f.hq.add(name="Ann Bee", city="Paris", status="lapsed", expires="2030-01-31")["id"]
        browser = Browser(driver, page)
        browser.press("Members")
        browser.type("#search", "Ann")
        browser.press("Ann Bee", ".people a")
        browser.press("Change")
        browser.type("#field-city", "Lyon")
        browser.choose("#field-expires", "2032-01-31")
        f.hq.ctl("members", "edit", ann, "city=Nice", "phone=123")
        browser.press("Save")
        alert = browser.sees("[role=alert]", "someone else has changed").text
        check("City" in alert and "Nice" in alert, alert)
        check(f.hq.ask("members.get", id=ann)["member"]["city"] == "Nice", "nothing was saved")
        f.hq.ctl("members", "edit", ann, "city=")
        browser.press("Save")
        browser.sees("[role=alert]", "someone else has emptied")
        browser.press("Save")
        browser.sees("#message", "the membership is now: Active")
        found = f.hq.ask("members.get", id=ann)["member"]
        check((found["status"], found["city"], found["phone"]) == ("active", "Lyon", "123"), found)

        browser.press("Members")
        browser.press("Add a member")
        browser.type("#field-name", "BEE Ann")
        browser.choose("#field-joined", "2031-09-01")
        browser.sees("#field-name").send_keys("\n")
        browser.sees("#message", "is in the future")
        browser.sees("#message a", "Ann Bee")
        browser.is_well()


if __name__ == "__main__":
    if MISSING:
        skip_all("the packages chromium-driver and python3-selenium are not installed")
    main(test_member_form)
