# SPDX-License-Identifier: MPL-2.0
"""Signing in to the web UI with a personal link, in a real browser."""

from browser import browser_of, run
from federation import Federation, check


def has_no_token(browser):
    history = browser.driver.execute_cdp_cmd("Page.getNavigationHistory", {})["entries"]
    addresses = [browser.driver.current_url, *(entry["url"] for entry in history)]
    check(not any("token" in address for address in addresses), addresses)


def test_links():
    with Federation() as f, browser_of(f.hq) as browser:
        start = "http://%s/#/?token=" % browser.host  # the form of a link behind a proxy
        ana, luc = (start + f.hq.json("web", "invite", name)["token"] for name in ("Ana", "Luc"))

        def open_in_new_page(link):
            browser.driver.get("about:blank")
            browser.driver.get(link)

        has_no_token(browser)
        browser.driver.get(ana)  # in a tab that already shows the page
        browser.sees("footer", "Signed in as Ana")
        browser.driver.get(luc[:-1])
        browser.sees("#message", "This link does not work")
        has_no_token(browser)

        open_in_new_page(luc.replace("/#/", "/"))  # as earlier versions wrote it
        browser.sees("footer", "Signed in as Luc")
        f.hq.ctl("web", "revoke", "Luc")
        browser.is_well()
        open_in_new_page(luc.replace("/#/", "/"))
        browser.sees("h1", "This link does not work")
        has_no_token(browser)
        browser.driver.get_log("browser")  # discard the expected report of status 403
        browser.driver.refresh()
        browser.sees("h1", "Open your personal link")
        browser.fits("locked")

        f.hq.stop()
        open_in_new_page(ana)
        browser.sees("h1", "Could not sign you in")
        has_no_token(browser)
        f.hq.start()
        browser.press("Try again")
        browser.sees("footer", "Signed in as Ana")


if __name__ == "__main__":
    run(test_links)
