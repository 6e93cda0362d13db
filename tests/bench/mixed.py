#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Check that a federation of old and new versions stays current, with each version as HQ.

mixed.py BIN...     each BIN is a directory with the programs of an older version

Each version runs one chapter that listens and one that only dials. All of them import members,
stay idle for longer than any timer, make an edit, and then do without HQ for a while."""

import argparse
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from federation import BIN, Failed, Federation, check  # noqa: E402

MEMBERS = 1500  # enough for events that are too large to be pushed
LOOK_EVERY_S = 2
WITHOUT_HQ_S = 120


def stays_current(f: Federation, seconds: int, phase: str) -> None:
    """Check the feeds of all running nodes, at all running nodes."""
    running = {node.code for node in f.running()}
    began = time.monotonic()
    while time.monotonic() - began < seconds:
        for node in f.running():
            for feed in node.ask("status")["feeds"]:
                check(feed["chapter"] not in running or feed["state"] == "current",
                      f"{phase}: {feed['chapter']} is {feed['state']} at {node.code} after"
                      f" {time.monotonic() - began:.0f} s")
        time.sleep(LOOK_EVERY_S)


def edit_everywhere(f: Federation, count: int) -> None:
    for node in f.running():
        results = node.apply([{"op": "put", "fields": {"name": f"Member {time.time()} {n}"}}
                              for n in range(count)])
        check(len(results) == count and all(result["ok"] for result in results), results[:1])
    f.agree()


def run(hq: str, versions: list[str], seconds: int) -> None:
    f = Federation("Mixed Society")
    f.bin = hq
    with f:
        for number, f.bin in enumerate(versions):
            f.join(f"listens{number}")
            f.join(f"dials{number}", listen=False)
        edit_everywhere(f, MEMBERS)
        f.all_current()
        stays_current(f, seconds, "idle")
        edit_everywhere(f, 1)
        f.hq.stop()
        stays_current(f, WITHOUT_HQ_S, "without HQ")
        edit_everywhere(f, MEMBERS)
        f.hq.start()
        f.agree(90)
        f.all_current()
        f.verify_all()
        f.check_logs()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("older", nargs="+", metavar="BIN")
    parser.add_argument("--seconds", type=int, default=400, help="of idling (default: 400)")
    options = parser.parse_args()
    versions = [BIN, *options.older]

    def result(hq: str) -> str:
        try:
            run(hq, versions, options.seconds)
        except Failed as failure:
            return f"FAILED: {failure}"
        return "ok"

    with ThreadPoolExecutor(len(versions)) as pool:
        results = list(pool.map(result, versions))
    for hq, text in zip(versions, results):
        print(f"HQ from {os.path.normpath(hq)}: {text}")
    sys.exit(any(text != "ok" for text in results))


if __name__ == "__main__":
    main()
