# SPDX-License-Identifier: MPL-2.0
"""What all pages of the web UI share: the languages, read-only access and the size limit."""

from browser import browser_of, run
from federation import Federation, check

PAGE_BYTES_MAX = 300000
PAGES = ("federation", "chapters", "chapter/fr", "regions", "funding", "members", "changes",
         "transfers", "removed", "lists", "days", "seats", "settings", "status")
MOVE_DURING_CLICK = """addEventListener("mousedown", () => {
    document.body.style.paddingTop = "60px";
}, { once: true })"""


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
        ann = f.hq.add(name="Ann", email="ann@example.org", expires="2099-12-31")["id"]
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


def test_press_while_the_page_moves():
    """The other tests rely on this, because a banner can appear at any moment."""
    with Federation() as f, browser_of(f.hq) as browser:
        browser.open("member/" + f.hq.add(name="Ann")["id"])
        browser.press("More actions")
        browser.driver.execute_script(MOVE_DURING_CLICK)
        browser.press("Erase permanently", "main button")
        browser.sees("dialog label", "I understand")


if __name__ == "__main__":
    run(test_press_while_the_page_moves, test_frame)
