#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure how long erasures take, and how long the daemons leave their clients waiting meanwhile.

    tests/bench/erasure.py [--members N] [--runs N]

HQ and one chapter run on this machine.  At each, one client alternates between reading and editing
a member.  A pause is the longest time that such a request took.  An erasure lasts until both nodes
have confirmed it.  The second begins 1.5 s later, when they have freed their old files.  The line
"no erasure" shows the pauses that have other causes."""

import argparse
import os
import statistics
import sys
import time
import uuid

from concurrent.futures import ThreadPoolExecutor
from threading import Event

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from control import Control  # noqa: E402
from federation import Federation, check, wait_until  # noqa: E402

PATIENCE = 900
BATCH = 4000
AFTERMATH_S = 1.5  # the old file is freed, and the redo log is created again


def member_id(number):
    return str(uuid.uuid5(uuid.NAMESPACE_DNS, str(number)))


def fill(node, members):
    for first in range(0, members, BATCH):
        reply = node.ask("members.apply", PATIENCE, ops=[
            {"op": "put", "id": member_id(n),
             "fields": {"name": "Member %d" % n, "email": "member%d@example.org" % n,
                        "country": "FR", "city": "Town %d" % (n % 500), "language": "fr",
                        "phone": "+33 1 %08d" % n, "external_id": "M-%d" % n}}
            for n in range(first, min(members, first + BATCH))])
        check(all(result["ok"] for result in reply["results"]), reply["results"][-1])


def longest_pause_ms(node, member, stop):
    longest = 0
    with Control(node.control.path) as control:
        control.ask("version", PATIENCE)
        while not stop.wait(0.002):
            begun = time.monotonic()
            control.ask("members.get", PATIENCE, id=member)
            read = time.monotonic()
            reply = control.ask("members.apply", PATIENCE, ops=[
                {"op": "put", "id": member, "fields": {"name": "Edited at %f" % read}}])
            longest = max(longest, read - begun, time.monotonic() - read)
            check(reply["results"][0]["ok"], reply)
    return longest * 1000


def measure(edited, action, *arguments):
    """Return the action's seconds, and the pause at each node."""
    stop = Event()
    with ThreadPoolExecutor() as pool:
        pauses = [pool.submit(longest_pause_ms, node, member, stop) for node, member in edited]
        try:
            time.sleep(0.05)
            begun = time.monotonic()
            action(*arguments)
            seconds = time.monotonic() - begun
            time.sleep(AFTERMATH_S)
        finally:
            stop.set()
        return [seconds] + [pause.result() for pause in pauses]


def erase(node, number):
    wait_until(lambda: node.ask("members.erase", PATIENCE, id=member_id(number))["done"], PATIENCE,
               "the erasure", 0.05)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--members", type=int, default=280000)
    parser.add_argument("--runs", type=int, default=5)
    options = parser.parse_args()
    if not 0 < 2 * options.runs <= options.members:
        parser.error("at least 1 run is needed, and 2 members for each")
    rows = {"no erasure": [], "first erasure": [], "second erasure": []}
    with Federation() as f:
        fr = f.join("fr", token=f.invite("fr", "--records-max", str(2 * options.members + 1000),
                                         "--bytes-max", "64G"))
        edited = [(node, node.add(name="Edited")["id"]) for node in (fr, f.hq)]
        fill(fr, options.members)
        f.agree(PATIENCE)
        f.hq_has_all(PATIENCE)
        wait_until(lambda: f.hq.ask("counts", PATIENCE)["persons"] is not None,
                   PATIENCE, "HQ has counted the persons", 0.2)
        for run in range(options.runs):
            rows["no erasure"].append(measure(edited, time.sleep, 2))
            rows["first erasure"].append(measure(edited, erase, fr, 2 * run))
            rows["second erasure"].append(measure(edited, erase, fr, 2 * run + 1))
        f.agree(PATIENCE)
    print("%d members, load %.1f; median (maximum) of %d runs"
          % (options.members, os.getloadavg()[0], options.runs))
    print("%-16s%22s%22s%22s" % ("", "seconds", "chapter's pause, ms", "HQ's pause, ms"))
    for name, runs in rows.items():
        cells = ["%.1f (%.1f)" % (statistics.median(column), max(column)) for column in zip(*runs)]
        print("%-16s%22s%22s%22s" % (name, *cells))


if __name__ == "__main__":
    main()
