#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Route people from HQ to their chapters, approve them there, and report the time and memory.

The baseline is a second federation, whose chapters import the same people from their own lists.
Each person names one chapter, and every tenth a second one.  All daemons run on this machine, so
the chapters' processor time includes 85 copies of every feed.  CHAPTERD_BIN names another build."""

import argparse
import os
import resource
import sys
import time
from collections.abc import Callable
from typing import NamedTuple

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from federation import Failed, Federation, Node, check, need_descriptors, wait_until  # noqa: E402
from federation import task_seconds  # noqa: E402
from rows import COLUMNS, row  # noqa: E402
from usage import settle as wait_for_rest  # noqa: E402

HEADINGS = ("elapsed", "CPU: commands", "at HQ", "at a chapter", "memory: HQ", "a chapter")
BATCH = 1000
PATIENCE_S = 3600
POLL_S = 0.25
QUIET_S = 3  # longer than any pause between the steps of an application


class Cost(NamedTuple):
    """The seconds that a step took.  All but the first are processor time."""

    elapsed: float
    commands: float
    at_hq: float
    at_chapter: float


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


def write_lists(f: Federation, codes: list[str], people: int) -> None:
    """Give each chapter a file with its people."""
    lists = {code: ["name,country,email\n"] for code in codes}
    for number in range(people):
        for code in chapters_of(number, codes):
            lists[code].append(f"Person {number},DE,person{number}@example.org\n")
    for code, lines in lists.items():
        with open(os.path.join(f.dir, code + ".csv"), "w") as file:
            file.writelines(lines)


def run_at(chapter: Node, *words: str) -> float:
    """Run chapterctl.  Return its processor time, plus that of its daemon meanwhile."""
    def spent() -> float:
        clients = resource.getrusage(resource.RUSAGE_CHILDREN)
        return clients.ru_utime + clients.ru_stime + task_seconds(chapter.process.pid)

    before = spent()
    chapter.ctl("-t", str(PATIENCE_S), *words, timeout=PATIENCE_S)
    return spent() - before


def import_lists(chapters: list[Node]) -> float:
    return sum(run_at(node, "import", os.path.join(node.federation.dir, node.code + ".csv"),
                      "--apply") for node in chapters)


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


def approve(chapters: list[Node]) -> float:
    return sum(run_at(node, "members", "applications", "approve", "all") for node in chapters)


def settle(f: Federation) -> float:
    """Wait until all nodes hold the same heads for a while.  Return when they first did."""
    def heads(node: Node) -> dict[str, int]:
        return {feed["chapter"]: feed["seq"] for feed in node.ask("status", 300)["feeds"]}

    def quiet_since() -> float:
        before = heads(f.hq)
        if any(heads(node) != before for node in f.running()):
            return 0
        agreed = time.monotonic()
        while heads(f.hq) == before:
            if time.monotonic() > agreed + QUIET_S:
                return agreed
            time.sleep(POLL_S)
        return 0

    return wait_until(quiet_since, PATIENCE_S, "the federation is quiet", POLL_S)


def route(f: Federation, codes: list[str], people: int) -> None:
    """Take the people from their sign-up to their approval."""
    sign_up(f.hq, codes, people)
    settle(f)
    approve([f.nodes[code] for code in codes])
    settle(f)


def step(f: Federation, name: str, work: Callable[[], float | None]) -> Cost:
    chapters = [node for node in f.running() if node is not f.hq]

    def spent() -> tuple[float, float]:
        return (task_seconds(f.hq.process.pid),
                sum(task_seconds(node.process.pid) for node in chapters) / len(chapters))

    before, begun = spent(), time.monotonic()
    commands = work() or 0
    elapsed = settle(f) - begun
    wait_for_rest(f, 1, 0.2)
    cost = Cost(elapsed, commands, *(end - start for end, start in zip(spent(), before)))
    print(f"{name:<16}" + "".join(f"{seconds:>12.2f} s" for seconds in cost)
          + f"{f.hq.private_memory() / 1e6:>11.0f} MB"
          f"{max(node.private_memory() for node in chapters) / 1e6:>11.0f} MB", flush=True)
    return cost


def found(f: Federation, codes: list[str], people: int) -> list[Node]:
    chapters: list[Node] = f.join_all(codes[::2], codes[1::2])
    f.hq.ctl("chapters", "edit", "hq", "--records-max", str(2 * people + 1000))
    f.agree(300)
    wait_for_rest(f, 1, 0.2)
    return chapters


def check_homes(chapters: list[Node], people: int) -> None:
    homes = [member["hq_id"] for chapter in chapters for member in members(chapter)
             if member["hq_link"] == "home"]
    check(len(homes) == len(set(homes)) == people, "each person has exactly one home")


def measure(people: int, count: int, adopts: bool) -> None:
    codes = [f"c{number:02}" for number in range(count)]
    print(f"{f'{people} people':<16}" + "".join(f"{heading:>14}" for heading in HEADINGS))
    with Federation("Benchmark Society") as f:
        chapters = found(f, codes, people)
        write_lists(f, codes, people)
        imported = step(f, "import", lambda: import_lists(chapters))
        if adopts:
            step(f, "sign up", lambda: sign_up(f.hq, codes, people))
            check_homes(chapters, people)
            return
    with Federation("Benchmark Society") as f:
        chapters = found(f, codes, people)
        signed_up = step(f, "sign up", lambda: sign_up(f.hq, codes, people))
        approved = step(f, "approve", lambda: approve(chapters))
        check_homes(chapters, people)
    ratios = ((first + second) / base for first, second, base in zip(signed_up, approved, imported))
    print(f"{'both / import':<16}" + "".join(f"{ratio:>12.2f}  " for ratio in ratios))


def measure_approval(people: int) -> None:
    """Compare the two commands for members of a chapter, while no other work adds to the time."""
    with Federation("Benchmark Society") as f:
        fr, path = f.join("fr"), os.path.join(f.dir, "fr.csv")
        with open(path, "w") as file:
            file.write(COLUMNS + "\n")
            file.writelines(row(n).rpartition(",")[0] + ",pending\n" for n in range(people))
        f.hq.ctl("chapters", "edit", "fr", "--records-max", str(2 * people + 1000))
        f.agree()
        f.hq.stop()
        imported = run_at(fr, "import", path, "--apply", "--force")
        wait_for_rest(f, 2)
        approved = approve([fr])
        check(fr.ask("counts")["memberships"] == people, "all are approved")
    print(f"{people} pending members at one chapter: import {imported:.2f} s, approve all "
          f"{approved:.2f} s, ratio {approved / imported:.2f}")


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
            measure_approval(people)
            measure(people, options.chapters, options.adopt)
    except Failed as failure:
        sys.exit(f"failed: {failure}")


if __name__ == "__main__":
    main()
