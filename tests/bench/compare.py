#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare two builds in alternating runs, such as the last release and today's.

Each run imports the members with random ids at one chapter, which sends every field to HQ and to
a second chapter.  All times are by the clock.  A ratio is the second build's time divided by the
first's, and is computed run by run.  Both builds must be optimized.  The client for single writes
is the program `probe` of the build that CHAPTERD_BIN names."""

import argparse
import os
import statistics
import time
from typing import Callable

from figures import spread
from measures import LONG, MERGE_SECONDS, QUIET_SECONDS, program
from rows import COLUMNS, batches, foreign_id, write_rows
from federation import Federation, Node, wait_until
from usage import settle

SINGLE_WRITES = 4000  # enough to use up a link's allowance of single events
BATCH = 4000


def milliseconds(work: Callable[[], object]) -> float:
    begun = time.monotonic()
    work()
    return 1e3 * (time.monotonic() - begun)


class Run:
    """One federation of a build, and the measurements that follow each other in it."""

    def __init__(self, f: Federation, members: int):
        self.f, self.members = f, members
        token = f.invite("fr", "--records-max", str(4 * members + SINGLE_WRITES),
                         "--bytes-max", "64G")
        self.fr = f.join("fr", token=token)
        self.times: dict[str, float] = {}
        f.agree()

    def wait_for(self, node: Node) -> None:
        head = self.fr.feeds()["fr"]
        wait_until(lambda: node.feeds().get("fr") == head, LONG, f"{node.code} follows", 0.01)

    def rest(self) -> None:
        self.f.agree(LONG)
        settle(self.f, max(QUIET_SECONDS, MERGE_SECONDS))
        os.sync()

    def load(self) -> None:
        path = os.path.join(self.f.dir, "list.csv")
        write_rows(path, self.members, foreign=True)
        self.fr.ctl("tiers", "set", *(f"{name}=federation" for name in COLUMNS.split(",")
                                      if name not in ("kind", "status")))
        self.rest()
        self.times["Import, until verified at HQ"] = (
            milliseconds(lambda: self.fr.ctl("import", path, "--apply", timeout=LONG))
            + milliseconds(lambda: self.wait_for(self.f.hq)))

    def write(self, seconds: int) -> None:
        fr, hq, path = self.fr, self.f.hq, os.path.join(self.f.dir, "ids")
        with open(path, "w", encoding="ascii") as file:
            file.writelines(f"{foreign_id(number)}\0" for number in range(self.members))
        self.rest()
        ns = program("probe", "write", fr.socket, "fr", SINGLE_WRITES, hq.socket)["visible_ns"][0]
        self.times["One write, until visible at HQ"] = statistics.median(ns) / 1e6
        self.times[f"The slowest of {SINGLE_WRITES:,} such writes"] = max(ns) / 1e6
        done = program("probe", "update", fr.socket, "fr", seconds, 1, 1, 1, hq.socket, path)
        self.times["One update of a series by one client"] = 1e3 * done["seconds"] / done["updates"]

    def sync(self) -> None:
        self.rest()
        lu = self.f.join("lu", start=False)
        self.times["First sync of a new chapter"] = milliseconds(lambda: self.wait_for(lu.start()))
        self.rest()
        lu.stop()
        ops = [{"op": "put", "id": str(member), "fields": {"name": f"Missed {n}"}}
               for n, member in enumerate(batches(self.members)[0])]
        for at in range(0, len(ops), BATCH):
            self.fr.ask("members.apply", LONG, brief=True, ops=ops[at:at + BATCH])
        self.rest()
        self.times["Restart and catch up on updates to a tenth"] = milliseconds(
            lambda: self.wait_for(lu.start()))

    def add(self) -> None:
        self.fr.stop()
        self.fr.start()
        self.rest()
        self.times["First `members add` after a start"] = milliseconds(lambda: self.fr.ctl(
            "members", "add", "name=New Member", "email=new@example.org", "external_id=new",
            timeout=LONG))


def measure(programs: str, members: int, seconds: int) -> dict[str, float]:
    federation = Federation("Benchmark Society")
    federation.bin = programs
    with federation as f:
        run = Run(f, members)
        run.load()
        run.write(seconds)
        run.sync()
        run.add()
        return run.times


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", help="a directory of programs")
    parser.add_argument("new", help="another one")
    parser.add_argument("--members", type=int, default=280000)
    parser.add_argument("--runs", type=int, default=6)
    parser.add_argument("--seconds", type=int, default=3, help="of updates in each run")
    options = parser.parse_args()
    builds = options.old, options.new
    runs = []
    for run in range(options.runs):
        order = (0, 1) if run % 2 == 0 else (1, 0)  # neither build always follows the other
        runs.append({at: measure(builds[at], options.members, options.seconds) for at in order})
    print(f"| {options.members:,} members | Old, ms | New, ms | Ratio |\n|---|--:|--:|--:|")
    for name in runs[0][0]:
        old, new = ([run[build][name] for run in runs] for build in range(2))
        digits = 2 if max(old + new) < 10 else 0
        ratio = spread([b / a for a, b in zip(old, new)], 2)
        print(f"| {name} | {spread(old, digits)} | {spread(new, digits)} | {ratio} |")


if __name__ == "__main__":
    main()
