#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare the time of `counts --by chapter` at HQ between two sets of programs.

Each set has its own federation, and the two take turns.  An edit at HQ precedes each request, so
that HQ has to read its records again.  The figures are medians."""

import argparse
import contextlib
import os
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from applications import addition, put_all  # noqa: E402
from federation import Federation, Node, wait_until  # noqa: E402

CODES = ["de", "fr", "lu", "uk"]


def fill(f: Federation, people: int, linked: bool) -> None:
    for at, chapter in enumerate(f.join_all([], CODES)):
        numbers = range(at, people, len(CODES))
        put_all(chapter, [addition(number) for number in numbers])
        if linked:
            put_all(f.hq, [addition(number, applies_to=chapter.code) for number in numbers])

    def is_at_home() -> bool:
        rows = f.hq.ask("counts", 60, by="chapter")["rows"]
        return [row["members"] for row in rows if row["key"] == "hq"] in ([], [0])

    wait_until(is_at_home, 600, "everybody has a home", 0.5)
    f.agree(600)
    f.hq_has_all(600)


def milliseconds(hq: Node) -> float:
    hq.add(name="Somebody")
    time.sleep(0.3)
    begun = time.monotonic()
    hq.ask("counts", by="chapter")
    return 1000 * (time.monotonic() - begun)


def measure(programs: list[str], people: int, linked: bool, runs: int) -> None:
    with contextlib.ExitStack() as stack:
        federations = [stack.enter_context(Federation().using(path)) for path in programs]
        for federation in federations:
            fill(federation, people, linked)
        times = [[milliseconds(f.hq) for f in federations] for _ in range(runs)]
    old, new = map(statistics.median, zip(*times))
    print(f"{people} {'linked' if linked else 'unlinked'} members: old {old:.1f} ms, "
          f"new {new:.1f} ms, ratio {new / old:.2f}")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="a directory with chapterd and chapterctl")
    parser.add_argument("new", help="another such directory")
    parser.add_argument("--people", type=int, default=28000)
    parser.add_argument("--runs", type=int, default=21)
    options = parser.parse_args()
    for is_linked in True, False:
        measure([options.old, options.new], options.people, is_linked, options.runs)
