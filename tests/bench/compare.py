#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare two builds in alternating runs, such as the last release and today's.

Each run imports the members with random ids at one chapter, which sends every field to HQ and to
a second chapter.  All times are by the clock.  A ratio is the second build's time divided by the
first's, and is computed run by run.  Both builds must be optimized.  The client for single writes
is the program `probe` of the build that CHAPTERD_BIN names.

A shared machine changes its speed from one minute to the next.  So both federations exist at once,
and take turns at each step."""

import argparse
import os
import shutil
import statistics
import time
from typing import Callable

from figures import spread
from measures import LONG, MERGE_SECONDS, QUIET_SECONDS, program
from rows import COLUMNS, batches, foreign_id, write_rows
from federation import Federation, Node, fit_marker, wait_until
from usage import settle

SINGLE_WRITES = 4000  # enough to use up a link's allowance of single events
BATCH = 4000
CATCH_UPS = 5  # in each run, which gives their median
CATCH_UPS_AT_HQ = 3


def milliseconds(work: Callable[[], object]) -> float:
    begun = time.monotonic()
    work()
    return 1e3 * (time.monotonic() - begun)


class Run:
    """One federation of a build, and the steps that follow each other in it.

    Each step leaves the daemons idle, so that they do not disturb the other build."""

    def __init__(self, f: Federation, options: argparse.Namespace):
        self.f, self.members, self.seconds = f, options.members, options.seconds
        token = f.invite("fr", "--records-max", str(4 * self.members + SINGLE_WRITES),
                         "--bytes-max", "64G")
        self.fr = f.join("fr", token=token)
        self.fr.ctl("tiers", "set", *(f"{name}=federation" for name in COLUMNS.split(",")
                                      if name not in ("kind", "status")))
        self.times: dict[str, list[float]] = {}
        self.longest_wait_ms = 0.0  # of a request during the last wait_for()
        self.rest()

    def note(self, name: str, time_ms: float) -> None:
        self.times.setdefault(name, []).append(time_ms)

    def wait_for(self, node: Node) -> None:
        head = self.fr.feeds()["fr"]
        self.longest_wait_ms = 0.0

        def follows() -> bool:
            begun = time.monotonic()
            found = node.feeds().get("fr")
            self.longest_wait_ms = max(self.longest_wait_ms, 1e3 * (time.monotonic() - begun))
            return found == head
        wait_until(follows, LONG, f"{node.code} follows", 0.01)

    def rest(self) -> None:
        self.f.agree(LONG)
        settle(self.f, max(QUIET_SECONDS, MERGE_SECONDS))
        os.sync()

    def load(self) -> None:
        path = os.path.join(self.f.dir, "list.csv")
        write_rows(path, self.members, foreign=True)
        os.sync()
        self.note("Import, until verified at HQ",
                  milliseconds(lambda: self.fr.ctl("import", path, "--apply", timeout=LONG))
                  + milliseconds(lambda: self.wait_for(self.f.hq)))
        self.rest()

    def write(self) -> None:
        fr, hq, path = self.fr, self.f.hq, os.path.join(self.f.dir, "ids")
        with open(path, "w", encoding="ascii") as file:
            file.writelines(f"{foreign_id(number)}\0" for number in range(self.members))
        os.sync()
        ns = program("probe", "write", fr.socket, "fr", SINGLE_WRITES, hq.socket)["visible_ns"][0]
        self.note("One write, until visible at HQ", statistics.median(ns) / 1e6)
        self.note(f"The slowest of {SINGLE_WRITES:,} such writes", max(ns) / 1e6)
        done = program("probe", "update", fr.socket, "fr", self.seconds, 1, 1, 1, hq.socket, path)
        self.note("One update of a series by one client", 1e3 * done["seconds"] / done["updates"])
        self.rest()

    def sync(self) -> None:
        lu = self.f.join("lu", start=False)
        self.note("First sync of a new chapter", milliseconds(lambda: self.wait_for(lu.start())))
        self.rest()
        for node in lu, self.f.hq:
            node.stop()
            shutil.copytree(node.dir, node.dir + ".behind")
        self.f.hq.start()
        self.rest()

    def update(self) -> None:
        ops = [{"op": "put", "id": str(member), "fields": {"name": f"Missed {n}"}}
               for n, member in enumerate(batches(self.members)[0])]
        self.note("`members.apply` to a tenth of the members", milliseconds(lambda: [
            self.fr.ask("members.apply", LONG, brief=True, ops=ops[at:at + BATCH])
            for at in range(0, len(ops), BATCH)]))
        self.rest()

    def catch_up_at(self, node: Node, name: str) -> None:
        node.stop()
        shutil.rmtree(node.dir)
        shutil.copytree(node.dir + ".behind", node.dir)
        fit_marker(node.dir)
        os.sync()
        self.note(f"Restart {name} and catch up on those updates",
                  milliseconds(lambda: self.wait_for(node.start())))
        self.note(f"Longest wait of a request at {name} meanwhile", self.longest_wait_ms)

    def catch_up(self) -> None:
        self.catch_up_at(self.f.nodes["lu"], "a chapter")
        self.f.nodes["lu"].stop()

    def catch_up_at_hq(self) -> None:
        self.catch_up_at(self.f.hq, "HQ")
        self.rest()

    def add(self) -> None:
        self.fr.stop()
        self.fr.start()
        self.rest()
        self.note("First `members add` after a start", milliseconds(lambda: self.fr.ctl(
            "members", "add", "name=New Member", "email=new@example.org", "external_id=new",
            timeout=LONG)))


def federation_of(programs: str) -> Federation:
    federation = Federation("Benchmark Society")
    federation.bin = programs
    return federation


def measure(options: argparse.Namespace, old_is_first: bool) -> list[dict[str, float]]:
    """Return the times of the old build and of the new one."""
    with federation_of(options.old) as old, federation_of(options.new) as new:
        runs = [Run(old, options), Run(new, options)]
        for step in [Run.load, Run.write, Run.sync, Run.update, *[Run.catch_up] * CATCH_UPS,
                     *[Run.catch_up_at_hq] * CATCH_UPS_AT_HQ, Run.add]:
            for run in runs if old_is_first else reversed(runs):
                step(run)
    return [{name: statistics.median(times) for name, times in run.times.items()} for run in runs]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("old", help="a directory of programs")
    parser.add_argument("new", help="another one")
    parser.add_argument("--members", type=int, default=280000)
    parser.add_argument("--runs", type=int, default=6)
    parser.add_argument("--seconds", type=int, default=3, help="of updates in each run")
    options = parser.parse_args()
    runs = [measure(options, old_is_first=run % 2 == 0) for run in range(options.runs)]
    print(f"| {options.members:,} members | Old, ms | New, ms | Ratio |\n|---|--:|--:|--:|")
    for name in runs[0][0]:
        old, new = ([run[build][name] for run in runs] for build in range(2))
        digits = 2 if max(old + new) < 10 else 0
        ratio = spread([b / a for a, b in zip(old, new)], 2)
        print(f"| {name} | {spread(old, digits)} | {spread(new, digits)} | {ratio} |")


if __name__ == "__main__":
    main()
