#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Take the screenshots of the guides in client/doc, from a federation with made-up members.

Needs a build, chromium-driver and python3-selenium.  tests/bench/page.py takes the README's."""

import csv
import datetime
import os
import random
import subprocess

from browser import browser_of, run
from dated import Dated
from federation import SAMPLES

DOC = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "client", "doc")
CHAPTERS = {"fr": ("France", "Europe"), "lu": ("Luxembourg", "Europe"), "ke": ("Kenya", "Africa")}
TAGS = ("volunteer", "student", "board, volunteer")
TODAY = datetime.date.today()
JANUARY = datetime.date(TODAY.year + 1, 1, 1)
LIST = """First name,Last name,Email,City,Country,Joined
Zoé,Durand,zoe@example.org,Lyon,France,2021-03-15
Karim,Benali,karim@example.org,Paris,France,2022-09-01
Anna,Weber,anna@example.org,Metz,France,2023-01-20
Paul,Martin,paul@example.org,Nantes,France,2024-06-30
Inès,Moreau,ines.example.org,Lille,France,2025-02-11
"""


def save(browser, name, height):
    browser.resize(1280, height)
    browser.driver.execute_script("document.activeElement.blur(); scrollTo(0, 0)")
    browser.driver.save_screenshot(os.path.join(DOC, name + ".png"))


def add_members(node, path):
    chance = random.Random(1)
    with open(path, encoding="utf-8", newline="") as file:
        rows = {row["name"]: {field: value for field, value in row.items() if value}
                for row in csv.DictReader(file)}
    for row in rows.values():
        row.pop("id", None)
        if row["status"] == "active":
            row["expires"] = str(JANUARY + datetime.timedelta(chance.randrange(365)))
        if chance.random() < 0.3:
            row["tags"] = chance.choice(TAGS)
    node.apply([{"op": "put", "fields": row} for row in rows.values()])


def show_members(browser):
    browser.press("", "#field-expiry option[value^='%s/']" % JANUARY)
    browser.sees(".count", "Clear filters")
    for row in (1, 2, 4):
        browser.press("", ".results:not(.loading) tbody tr:nth-child(%d) input" % row)
    save(browser, "members", 640)
    browser.press("Renew", ".selection button")
    browser.type("#field-amount", "25 EUR\n")
    browser.sees("#message", "were renewed")
    browser.press("Close", "#message button")


def take_all():
    with Dated("Example Society", begins="%s 12:00" % TODAY) as f:
        samples = os.path.join(f.dir, "samples")
        subprocess.run([os.path.join(SAMPLES, "generate.py"), "--chapters", ",".join(CHAPTERS),
                        "--members", "1400", "--out", samples],
                       check=True, stdout=subprocess.DEVNULL)
        for code, (name, region) in CHAPTERS.items():
            f.join(code, token=f.invite(code, "--name", f.name + " " + name, "--region", region))
        with browser_of(f.nodes["fr"]) as browser:
            browser.drop("members.csv", LIST.encode())
            browser.sees("#import:enabled")
            save(browser, "import", 800)
            browser.press("Cancel")
            for code in CHAPTERS:
                add_members(f.nodes[code], os.path.join(samples, code + ".csv"))
            f.hq_has_all()
            browser.press("Members", "#menu a")
            show_members(browser)
            browser.open("members?sort=-renewal_note_amount")
            browser.sees("th[aria-sort=descending]")
            browser.press("", "tbody a")
            browser.sees(".history li")
            save(browser, "member", 720)
        f.hq.ctl("days", "declare", str(JANUARY), "--currency", "EUR", "--rate", "individual=5")
        f.agree()
        f.pass_to(str(JANUARY))
        f.signed(str(JANUARY))
        f.hq.ctl("days", "close", str(JANUARY))
        with browser_of(f.hq) as browser:
            browser.open("day/%s" % JANUARY)
            browser.sees(".dues h2", "Final")
            save(browser, "dues", 800)
            browser.open("chapter/fr")
            browser.sees("main button", "Merge")
            save(browser, "chapter", 740)


if __name__ == "__main__":
    run(take_all)
