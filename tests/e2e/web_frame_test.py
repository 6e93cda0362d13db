# SPDX-License-Identifier: MPL-2.0
"""What all pages of the web UI share: the languages, read-only access and the size limit."""

from browser import browser_of, run
from federation import Federation, check

PAGE_BYTES_MAX = 300000
PAGES = ("federation", "chapters", "chapter/fr", "regions", "funding", "members", "changes",
         "transfers", "removed", "lists", "days", "seats", "settings", "status")


def visit(browser, path):
    """Open a page afresh.  The test turns off the cache, so everything is fetched again."""
    browser.driver.get("about:blank")
    browser.driver.get("http://%s/#/%s" % (browser.host, path))
    browser.sees("title", " - ")  # the title is set when the page is complete
    check(not browser.all("main [role=alert]"), "%s shows an error" % path)
    check(not browser.all("main button.main, main .danger"), "%s offers a change" % path)
    check(browser.weight() < PAGE_BYTES_MAX, "%s has %d bytes" % (path, browser.weight()))


def test_frame():
    with Federation() as f:
        ann = f.hq.add(name="Ann", email="ann@example.org")["id"]
        f.join("fr")
        with browser_of(f.hq, "--read-only") as browser:
            browser.driver.execute_cdp_cmd("Network.enable", {})
            browser.driver.execute_cdp_cmd("Network.setCacheDisabled", {"cacheDisabled": True})
            browser.speak("fr-CA,fr,en")
            for path in (*PAGES, "member/" + ann):
                visit(browser, path)
            browser.sees("html[lang=fr] #menu", "Membres")
            browser.choose("#language", "es")
            browser.sees("html[lang=es] #menu", "Miembros")
            visit(browser, "members")
            browser.sees("th", "Pagado hasta")
            browser.open("add")
            browser.sees("h1", "no encontrada")


if __name__ == "__main__":
    run(test_frame)
