#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare `roll export --all` at HQ with the export of as many members from one chapter.

The two commands take turns, after the chapters have stopped.  CHAPTERD_BIN names another build."""

import argparse
import os
import statistics
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from applications import addition, put_all  # noqa: E402
from dated import Dated  # noqa: E402
from federation import BIN, Federation, Node, check, need_descriptors  # noqa: E402

DATE = "2031-07-01"


def milliseconds(node: Node, words: list[str]) -> float:
    begun = time.monotonic()
    subprocess.run([os.path.join(BIN, "chapterctl"), "-s", node.socket, *words], check=True,
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return 1000 * (time.monotonic() - begun)


def measure(people: int, count: int, runs: int) -> None:
    with Dated() as f, Federation("One List") as single:
        single.hq.ctl("chapters", "edit", "hq", "--records-max", str(2 * people))
        put_all(single.hq, [addition(number) for number in range(people)])
        chapters = f.join_all([], [f"c{number:02}" for number in range(count)])
        f.hq.ctl("days", "declare", DATE, "--for", "election")
        for at, chapter in enumerate(chapters):
            put_all(chapter, [addition(number) for number in range(at, people, count)])
        f.hq_has_all(600)
        f.agree(600)
        f.pass_to(DATE)
        f.signed(DATE)
        # A removed voter makes HQ search all chapters for another record.
        chapters[0].ctl("members", "remove", chapters[0].json("roll", "export", DATE)[0]["id"])
        f.hq_has_all(600)
        for chapter in chapters:
            chapter.stop()
        export = ["roll", "export", DATE, "--all"]
        check(len(f.hq.ctl(*export)[1].splitlines()) == people + 1, "everyone is listed")
        commands = [(single.hq, ["export"]), (f.hq, export),
                    (f.hq, ["days", "close", DATE, "--dry-run"])]
        times = [[milliseconds(*command) for command in commands] for _ in range(runs)]
        members, voters, review = map(statistics.median, zip(*times))
        print(f"{people} members in {count} chapters: export {members:.0f} ms, all voters "
              f"{voters:.0f} ms, ratio {voters / members:.2f}; review {review:.0f} ms")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--people", type=int, default=28000)
    parser.add_argument("--chapters", type=int, default=85)
    parser.add_argument("--runs", type=int, default=11)
    options = parser.parse_args()
    need_descriptors(4096)
    measure(options.people, options.chapters, options.runs)
