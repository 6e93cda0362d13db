#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Route people from HQ to their chapters, approve them there, and report the time and memory.

Each person names one chapter, and every tenth a second one.  All daemons run on this machine, so
the chapters' processor time includes 85 copies of every feed.  CHAPTERD_BIN names another build."""

import argparse
import os
import sys
import time
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from federation import Failed, Federation, Node, check, need_descriptors, wait_until  # noqa: E402
from idle import core_seconds  # noqa: E402

BATCH = 1000
PATIENCE_S = 3600
QUIET_S = 3  # longer than any pause between the steps of an application


def put_all(node: Node, operations: list[dict[str, object]]) -> None:
    for first in range(0, len(operations), BATCH):
        node.ask("members.apply", 300, brief=True, ops=operations[first:first + BATCH])


def chapters_of(number: int, codes: list[str]) -> list[str]:
    second = number + (number % 10 == 0)
    return sorted({codes[number % len(codes)], codes[second % len(codes)]})


def addition(number: int, **more: str) -> dict[str, object]:
    return {"op": "put", "fields": {"name": f"Person {number}", "country": "DE",
                                    "email": f"person{number}@example.org", **more}}


def sign_up(hq: Node, codes: list[str], people: int) -> None:
    put_all(hq, [addition(number, applies_to=" ".join(chapters_of(number, codes)))
                 for number in range(people)])


def enter(f: Federation, codes: list[str], people: int) -> None:
    """Give the chapters their own lists of the same people."""
    lists: dict[str, list[dict[str, object]]] = {code: [] for code in codes}
    for number in range(people):
        for code in chapters_of(number, codes):
            lists[code].append(addition(number))
    for code, operations in lists.items():
        put_all(f.nodes[code], operations)


def members(chapter: Node, **wanted: str) -> list[dict[str, str]]:
    found: list[dict[str, str]] = []
    page: dict[str, object] = {}
    while True:
        reply = chapter.ask("members.list", 300, chapter=chapter.code, limit=BATCH, private=True,
                            **wanted, **page)
        found += reply["members"]
        if not reply.get("cursor"):
            return found
        page = {"cursor": reply["cursor"]}


def approve(chapters: list[Node]) -> None:
    for chapter in chapters:
        put_all(chapter, [{"op": "put", "id": member["id"], "fields": {"status": "active"}}
                          for member in members(chapter, status="pending")])


def settle(f: Federation) -> None:
    """Wait until all nodes hold the same heads, and none has changed for a while."""
    def heads(node: Node) -> dict[str, int]:
        return {feed["chapter"]: feed["seq"] for feed in node.ask("status", 300)["feeds"]}

    def is_quiet() -> bool:
        before = heads(f.hq)
        time.sleep(QUIET_S)
        return heads(f.hq) == before and all(heads(node) == before for node in f.running())

    wait_until(is_quiet, PATIENCE_S, "the federation is quiet")


def route(f: Federation, codes: list[str], people: int) -> None:
    """Take the people from their sign-up to their approval."""
    sign_up(f.hq, codes, people)
    settle(f)
    approve([f.nodes[code] for code in codes])
    settle(f)


def step(f: Federation, chapters: list[Node], name: str, work: Callable[[], object]) -> None:
    def spent() -> tuple[float, float, float]:
        return (time.monotonic(), core_seconds(f.hq.process.pid),
                sum(core_seconds(node.process.pid) for node in chapters) / len(chapters))

    before = spent()
    work()
    settle(f)
    seconds, at_hq, at_chapter = (end - start for end, start in zip(spent(), before))
    print(f"{name:<22}{seconds - QUIET_S:>8.1f} s{at_hq:>12.1f} s{at_chapter:>12.2f} s"
          f"{f.hq.private_memory() / 1e6:>10.0f} MB"
          f"{max(node.private_memory() for node in chapters) / 1e6:>10.0f} MB", flush=True)


def measure(people: int, count: int, adopts: bool) -> None:
    with Federation("Benchmark Society") as f:
        codes = [f"c{number:02}" for number in range(count)]
        chapters = f.join_all(codes[::2], codes[1::2])
        f.hq.ctl("chapters", "edit", "hq", "--records-max", str(2 * people + 1000))
        f.agree(300)
        print(f"{f'{people} people':<22}{'elapsed':>10}{'CPU at HQ':>14}{'at a chapter':>14}"
              f"{'memory at HQ':>13}{'at a chapter':>13}")
        if adopts:
            step(f, chapters, "enter at the chapters", lambda: enter(f, codes, people))
        step(f, chapters, "sign up", lambda: sign_up(f.hq, codes, people))
        if not adopts:
            step(f, chapters, "approve", lambda: approve(chapters))
        homes = [member["hq_id"] for chapter in chapters for member in members(chapter)
                 if member["hq_link"] == "home"]
        check(len(homes) == len(set(homes)) == people, "each person has exactly one home")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--people", type=int, nargs="+", default=[28000, 280000])
    parser.add_argument("--chapters", type=int, default=85)
    parser.add_argument("--adopt", action="store_true",
                        help="let the chapters have the people first, and approve nobody")
    options = parser.parse_args()
    need_descriptors(4096)
    try:
        for people in options.people:
            measure(people, options.chapters, options.adopt)
    except Failed as failure:
        sys.exit(f"failed: {failure}")


if __name__ == "__main__":
    main()
