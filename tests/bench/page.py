#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""How soon the page is there, and how fast it finds a member, in a real browser.

page.py                    HQ and 85 chapters with 28,000 members
page.py --picture FILE     also takes the README's picture of HQ's page
page.py --alone 1000000    HQ alone, with so many members

Needs a release build, chromium-driver and python3-selenium."""

import argparse
import csv
import os
import statistics
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from browser import MISSING, Browser, start_driver  # noqa: E402
from dated import Dated  # noqa: E402
from federation import SAMPLES, Federation  # noqa: E402
from page_server import PageServer, page_of  # noqa: E402
from rows import write_rows  # noqa: E402

RUNS = 9
TYPED = "zoe durand"
# Notes when the frame was drawn that first had each of these.
WATCH = """window.seen = {};
new MutationObserver(() => ["h1 strong", ".world svg"].filter((x) => document.querySelector(x)).forEach(
    (x) => requestAnimationFrame(() => setTimeout(() => { seen[x] ??= performance.now(); })),
)).observe(document, { childList: true, subtree: true });"""
TIMES = """const done = arguments[0];
setInterval(() => {
    const [paint] = performance.getEntriesByName("first-contentful-paint");
    if (paint && (seen[".world svg"] || document.contentType === "text/plain"))
        done([paint.startTime, seen["h1 strong"], seen[".world svg"]]);
}, 100);"""


def milliseconds(work: Callable[[], object]) -> float:
    begun = time.monotonic()
    work()
    return 1000 * (time.monotonic() - begun)


def tell(what: str, times: list[float]) -> None:
    print("%-44s %6.0f ms (%.0f to %.0f)" % (what, statistics.median(times), min(times), max(times)))


def fill_federation(f: Federation) -> None:
    samples = os.path.join(f.dir, "samples")
    subprocess.run([os.path.join(SAMPLES, "generate.py"), "--chapters", "all", "--members", "28000",
                    "--shared", "600", "--out", samples], check=True, stdout=subprocess.DEVNULL)
    with open(os.path.join(SAMPLES, "chapters.csv"), encoding="utf-8", newline="") as file:
        for row in csv.DictReader(file):
            name = row["name"].replace("Internet Society", f.name)
            f.join(row["id"], listen=False, token=f.invite(row["id"], "--name", name))
    for node in f.running():
        if os.path.exists(path := os.path.join(samples, node.code + ".csv")):
            node.ctl("import", path, "--apply", timeout=300)
    f.hq.ctl("health", "rules", "set", "members_min=25")
    f.agree(600)
    for date in "2026-01-01", "2026-02-01":  # the chart needs counts
        f.pass_to(date + " 12:00")
        f.signed(date)
    for node in f.running()[1:6]:  # the latest changes
        member, = node.ask("members.list", chapter=node.code, status="active", limit=1)["members"]
        node.ctl("members", "edit", member["id"], "expires=2030-12-31")
    f.agree(600)
    f.hq_has_all()
    f.all_current([f.hq])


def fill_alone(f: Federation, members: int) -> None:
    path = os.path.join(f.dir, "rows.csv")
    write_rows(path, members)
    f.hq.ask("chapters.edit", chapter="hq", records_max=2 * members, bytes_max=1000 * members)
    f.hq.ctl("import", path, "--apply", timeout=1800)


def measure_finding(f: Federation, page: PageServer) -> None:
    before = f.hq.private_memory()
    tell("making the index", [milliseconds(lambda: f.hq.ask("members.find", seconds=300))])
    print("%-44s %6.0f MB" % ("its memory", (f.hq.private_memory() - before) / 1e6))
    page.enter()
    tell("a search, at each key of \"%s\"" % TYPED,
         [milliseconds(lambda: page.ask("members.find", search=TYPED[:at + 1]))
          for at in range(len(TYPED))])
    tell("in the terminal: members list --search",
         [milliseconds(lambda: f.hq.ctl("members", "list", "--search", "nobody"))])


def measure_paint(browser: Browser) -> None:
    driver = browser.driver
    driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": WATCH})
    plain = []
    for _ in range(RUNS):
        time.sleep(1)
        driver.get("http://%s/nothing" % browser.host)
        plain.append(driver.execute_async_script(TIMES)[0])
    tell("first paint of one line of plain text", plain)
    runs = []
    for _ in range(RUNS):
        time.sleep(1)
        driver.get("http://%s/" % browser.host)
        runs.append(driver.execute_async_script(TIMES))
    for what, times in zip(("first paint", "the figures are drawn", "the map is drawn"), zip(*runs)):
        tell(what, list(times))
    browser.sees(".news li")
    print("%-44s %6.0f kB" % ("over the line", browser.weight() / 1000))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--alone", type=int, metavar="MEMBERS")
    parser.add_argument("--picture", metavar="FILE")
    options = parser.parse_args()
    if MISSING:
        sys.exit("install the packages chromium-driver and python3-selenium")
    with Dated("Example Society", begins="2025-12-31 12:00") as f:  # when the samples end
        if options.alone:
            fill_alone(f, options.alone)
        else:
            fill_federation(f)
        with page_of(f.hq) as page:
            measure_finding(f, page)
            with start_driver() as driver:
                browser = Browser(driver, page)
                browser.resize(1280)
                measure_paint(browser)
                print("load of this machine: %.1f" % os.getloadavg()[0])
                if options.picture:
                    browser.fits("society")
                    browser.photograph(options.picture, 1280, down_to=".world")


if __name__ == "__main__":
    main()
