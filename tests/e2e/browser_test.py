# SPDX-License-Identifier: MPL-2.0
"""The page in a real browser, against real daemons; skipped where the browser is missing."""

import contextlib
import os
import time

from browser import AXE, MISSING, Browser, start_driver
from federation import Federation, check, main
from page_server import page_of
from skips import skip, skip_all

shared = []  # the driver: a browser takes long to start
NAME = "<script>alert(1)</script>"


def days_from_now(days):
    return time.strftime("%Y-%m-%d", time.gmtime(time.time() + 86400 * days))


@contextlib.contextmanager
def browser_of(node, *options):
    with page_of(node, *options) as page:
        browser = Browser(shared[0], page)
        yield browser
        browser.is_well()
        shared[0].get("about:blank")  # or it would go on asking a server that has ended


def test_members():
    """A member is found, and the page says whether headquarters has all changes."""
    with Federation() as f:
        fr = f.join("fr")
        fr.add(name=NAME, email="script@example.org", country="FR")["id"]
        fr.add(name="محمد بن علي", email="m@example.org", expires=days_from_now(9))
        f.agree()
        f.hq_has_all()
        with browser_of(fr) as browser:
            browser.sees(".state h1", "2 members")
            browser.sees("#sync", "Up to date")
            browser.sees(".soon h2", "One membership ends within 60 days")
            browser.fits("home")
            browser.type("#search", "SCRIPT alert")
            browser.sees(".count", "1 found")
            browser.press(NAME, ".people a")
            browser.sees("h1", NAME)
            f.hq.stop()
            fr.add(name="Unheard")
            browser.press("Members")
            browser.sees("#sync", "Offline")


def test_health_and_moves():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.hq.ctl("health", "rules", "set", "offices=treasurer")
        moving = fr.add(name="Nora Petit", email="nora@example.org", notes="shy")["id"]
        f.agree()
        fr.ctl("members", "transfer", moving, "--to", "lu")
        with browser_of(lu) as browser:
            browser.sees(".moves", "Chapter fr asks to transfer Nora Petit to this chapter")
            browser.fits("moves")
            browser.press("Accept")
            browser.sees(".state h1", "1 member")
            browser.press("Nora Petit", ".people a")
            browser.press("Transfer to another chapter")
            browser.press('Leave out the private field "Notes"', "label")
            browser.choose("#field-to", "fr")
            browser.press("Ask that chapter")
            browser.sees(".moves", "Chapter fr has not yet answered the request to transfer Nora Petit")
            f.agree()
            offer, = [x for x in fr.json("members", "transfers") if x["waits"]]
            check(offer["name"] == "Nora Petit" and "notes" not in offer["fields"], offer)
            browser.press("Federation")
            browser.sees("tr", "At risk")


def test_reading():
    with Federation() as f:
        f.hq.add(name="Ann", email="ann@example.org")
        f.join("fr")
        with browser_of(f.hq, "--read-only") as browser:
            browser.press("Members")
            browser.sees(".people a", "Ann").click()
            browser.sees("h1", "Ann")
            check(not browser.all("main button"), "a button that would change something")
            browser.speak("fr-CA,fr,en")
            browser.sees("h1 + .well", "Tous les chapitres sont à jour.")
            browser.sees(".news a", "Ann")
            check(browser.weight() < 300000, "the page has %d bytes" % browser.weight())
            browser.speak("es")
            browser.sees("h2", "Miembros por país")
            browser.speak("en")
            browser.sees(".news a", "Ann")
            f.hq.stop()
            browser.sees("#banner", "The membership service is not responding")


if __name__ == "__main__":
    if MISSING:
        skip_all("the packages chromium-driver and python3-selenium are not installed")
    if not os.path.exists(AXE):
        skip("the accessibility checks need axe, which tests/run --full installs")
    with start_driver() as started:
        shared.append(started)
        main(test_members, test_health_and_moves, test_reading)
