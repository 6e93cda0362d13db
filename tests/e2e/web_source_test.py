# SPDX-License-Identifier: MPL-2.0
"""A secretary answers and restarts a scheduled import in the browser."""

from browser import browser_of, run
from federation import Federation, check
from list_server import HEADER, SECRET, ListServer, list_of, people, runs, stops


def test_a_stopped_source():
    def serve(count, header="status", cells="zorp"):
        server.serve(list_of(people(count, cells), HEADER.replace("city", header)))

    def reply(text, selector="button", **wanted):
        browser.press(text, ".source " + selector)
        browser.sees(".source [role=status]")
        runs(node, "--due", **wanted)

    with Federation() as f, ListServer() as server, browser_of(f.hq) as browser:
        node = f.hq
        serve(20)
        node.ctl("source", "set", server.link)
        stops(node, "question", "--due")
        browser.speak("fr")
        browser.open("lists")
        browser.sees(".source .question", "colonne")
        browser.fits("source-question")
        browser.speak("en")
        browser.open("lists")
        browser.press("Active", ".source .question option")
        reply("Use this answer", added=20)
        browser.sees(".source", "last read")
        serve(10)
        reply("Read the list again", status=1, cause="missing")
        browser.sees(".source .samples", "Durand")
        browser.fits("source-missing")
        check(SECRET not in browser.driver.page_source, "the page has the link")
        reply("Import this list anyway", missing=10)
        serve(10, "status,city", "zorp,Lyon")
        reply("Read the list again", changed=0)
        reply("Import these columns too", changed=10)


if __name__ == "__main__":
    run(test_a_stopped_source)
