#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare the processor time of a year's imports between two sets of programs.

Each set has its own daemon, and the two take turns at every step.  A figure is the median of the
runs, for chapterctl and chapterd together.  The edits concern every tenth member."""

import argparse
import contextlib
import csv
import os
import statistics
import tempfile
import time
from collections.abc import Callable

from dry_run import LAYOUTS, Node, check, processor_seconds, rows, start

Step = Callable[[Node], None]


def write_list(directory: str, count: int, years: int) -> str:
    """Write a list in which everybody has paid for that many further years."""
    path = os.path.join(directory, "list%d.csv" % years)
    table = rows(LAYOUTS["standard"], count)
    header = next(table)
    at, end = header.index("expires"), "%d-12-31" % (time.gmtime().tm_year + years)
    with open(path, "w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file)
        writer.writerow(header)
        writer.writerows([*row[:at], end, *row[at + 1:]] for row in table)
    return path


def importing(path: str, key: str, count: int) -> Step:
    def step(node: Node) -> None:
        os.utime(path)
        out = node.ctl("-q", "--csv", "import", path, "--apply", timeout=3600)[1]
        result = next(csv.DictReader(out.splitlines()))
        check(int(result[key]) == count, "%s: expected %d %s: %s" % (node.bin, count, key, result))

    return step


def editing(ids: list[str]) -> Step:
    def step(node: Node) -> None:
        for at in range(0, len(ids), 1000):
            node.ask("members.apply", 60, brief=True,
                     ops=[{"fields": {"city": "Town %d" % (n % 50)}, "id": member, "op": "put"}
                          for n, member in enumerate(ids[at:at + 1000])])

    return step


def seconds_of(step: Step, node: Node) -> float:
    used = processor_seconds(node)
    step(node)
    time.sleep(1)  # the daemon merges its deferred writes afterward
    return processor_seconds(node) - used


def run(programs: list[str], lists: list[str], count: int) -> dict[str, list[float]]:
    with contextlib.ExitStack() as stack:
        nodes = [start(stack, directory, count) for directory in programs]
        steps = {"First import": importing(lists[0], "added", count),
                 "Unchanged": importing(lists[0], "same", count),
                 "All renewed": importing(lists[1], "changed", count)}
        figures = {name: [seconds_of(step, node) for node in nodes] for name, step in steps.items()}
        edits = [editing([x["id"] for x in node.json("export", timeout=600)[::10]])
                 for node in nodes]
        figures["The edits"] = [seconds_of(step, node) for step, node in zip(edits, nodes)]
        renewal = importing(lists[2], "changed", count)
        figures["All renewed, after the edits"] = [seconds_of(renewal, node) for node in nodes]
        return figures


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="a directory with chapterd and chapterctl")
    parser.add_argument("new", help="another such directory")
    parser.add_argument("--rows", type=int, default=280000, help="default: 280000")
    parser.add_argument("--runs", type=int, default=5, help="default: 5")
    options = parser.parse_args()
    if min(options.runs, options.rows) < 1:
        parser.error("--rows and --runs must be at least 1")
    with tempfile.TemporaryDirectory() as directory:
        lists = [write_list(directory, options.rows, years) for years in (1, 2, 3)]
        runs = [run([options.old, options.new], lists, options.rows) for _ in range(options.runs)]
    print("%-32s     old     new ratio" % "processor seconds")
    for name in runs[0]:
        old, new = (statistics.median(x[name][side] for x in runs) for side in (0, 1))
        print("%-32s%8.2f%8.2f%6.2f" % (name, old, new, new / old))


if __name__ == "__main__":
    main()
