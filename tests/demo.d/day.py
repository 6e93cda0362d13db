# SPDX-License-Identifier: MPL-2.0
"""A day: HQ declares it, midnight passes, all sign, and a stranger checks the certificate."""

import datetime
import glob
import json
import os
import sys
import time

from first_act import HERE, run_shown, show
from screen import plural
from society import Node, check, wait_until

CHECKER = os.path.abspath(os.path.join(HERE, "..", "..", "proto", "check_certificate.py"))
KEYS = ("memberships", "individuals", "organizations", "affiliates")
DAY_SECONDS = 86400
START_SECONDS = 2, 0.1  # for all daemons, and for each
RATE = 1250


def start_ahead(society, nodes, seconds):
    libraries = glob.glob("/usr/lib/*/faketime/libfaketime.so.1")
    check(libraries, "libfaketime is missing: tests/run --install demo")
    for node in nodes:
        node.start({"LD_PRELOAD": libraries[0], "FAKETIME": "%+d" % seconds,
                    "FAKETIME_DONT_FAKE_MONOTONIC": "1"})
    society.each(Node.wait_answer, nodes)


def agree(screen, society):
    nodes = society.running()
    society.agreement(nodes, lambda done: screen.progress("agree", done, len(nodes)))


def signed(society, date, missing):
    def there():
        day = society.hq.json("days", "show", date)
        return day if day["opened"] and day["missing"] == sorted(n.code for n in missing) else None

    return wait_until(there, society.patience, "the tallies of " + date, 0.2)


def declare(screen, society, date):
    france = society.nodes["fr"]
    with screen.step("declare", "HQ declares the day by which dues are billed"):
        run_shown(screen, society.hq, "days", "declare", date, "--currency", "EUR",
                  "--rate", "individual=%.2f" % (RATE / 100))
        zoe, = france.json("members", "list", "--search", "zoe.durand@fr.example")
        eve = datetime.date.fromisoformat(date) - datetime.timedelta(1)
        france.ctl("members", "edit", zoe["id"], "expires=%s" % eve)
        screen.line("Zoé, who is not of the samples, has paid until the evening before")
        agree(screen, society)
    return zoe["id"]


def pass_midnight(screen, society, date, midnight, zoe):
    nodes = list(society.nodes.values())
    wrong, off = society.nodes["lu"], nodes[3::10]
    with screen.step("midnight", "a week passes: the daemons start anew, under libfaketime"):
        society.stop_all()
        ahead = midnight - time.time() - START_SECONDS[0] - START_SECONDS[1] * len(nodes)
        start_ahead(society, [node for node in nodes if node not in (wrong, *off)], ahead)
        start_ahead(society, [wrong], ahead - 3 * DAY_SECONDS)
        screen.line("it is seconds before midnight; Luxembourg's clock is three days behind;")
        screen.line("switched off: %s" % " ".join(node.code for node in off))
        signed(society, date, off)
        society.nodes["fr"].ctl("members", "edit", zoe, "status=active", "expires=2099-12-31")
        screen.line("Zoé renews after midnight: too late for this day")
        run_shown(screen, society.hq, "days", "show", date, first=9, last=5)
        start_ahead(society, off, ahead)
        day = signed(society, date, [])
        check(all(row["compared"] for row in day["chapters"]), "a tally was not found the same")
        screen.line("the others come back: all %d tallies are in, each the same as HQ's rows" % (
            len(day["chapters"])))


def close(screen, society, date):
    hq, quebec = society.hq, society.nodes["qc"]
    with open(os.path.join(society.dir, "samples", "expected.json"), encoding="utf-8") as file:
        expected = json.load(file)
    with screen.step("certificate", "HQ closes the day; anybody can check it"):
        day = hq.json("days", "close", date)
        check(all(day[key] == expected[key] for key in KEYS),
              "the day has %s" % {key: day[key] for key in KEYS})
        screen.line("closed with %s: the sum of the samples" % plural(day["memberships"], "member"))
        agree(screen, society)
        run_shown(screen, quebec, "counts", "certificate", date, "-o", "certificate")
        fingerprint = hq.json("status")["node"]["federation"][:16]
        for argv in ([society.chapterctl, "certificate", "certificate", "--federation"],
                     [sys.executable, CHECKER, "certificate"]):
            status, output = screen.run(society.begin, [*argv, fingerprint])
            show(screen, [os.path.basename(word) for word in argv] + [fingerprint], output)
            check(status == 0 and str(expected["memberships"]) in output, "it is not valid")
        screen.line("two programs that share no code find it valid")
        run_shown(screen, quebec, "dues", date, "qc")
        check(quebec.json("dues", date) == hq.json("dues", date), "Québec and HQ bill differently")
        run_shown(screen, hq, "counts", "--trend", first=11, last=6)


def play(screen, society):
    midnight = (time.time() // DAY_SECONDS + 8) * DAY_SECONDS
    date = time.strftime("%Y-%m-%d", time.gmtime(midnight))
    zoe = declare(screen, society, date)
    pass_midnight(screen, society, date, midnight, zoe)
    close(screen, society, date)
