#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure the requests of the member table, through the web server.

table.py           28,000 and 280,000 members
table.py 5000      any other numbers of members

Prints a Markdown table.  Exits with 1 if a median misses the goal for its size.
Needs a release build."""

import argparse
import os
import statistics
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from federation import Federation, Node, check  # noqa: E402
from page_server import PageServer, page_of  # noqa: E402
from rows import COLUMNS, COUNTRIES, row  # noqa: E402

GOALS_MS = {28000: 100, 280000: 500}
RUNS = 9
BATCH = 2000
PAGE = 50
TAGS = ["board", "bénévole", "newsletter; bénévole", "press, newsletter", "speaker"]
INTERESTS = ["IPv6", "DNS and routing security", "Community networks", "Éthique du numérique"]


def member(number: int) -> dict[str, str]:
    """Return a member with ten standard fields, an expiry date and four custom fields."""
    mixed = number * 2654435761 % 2 ** 32
    return {**dict(zip(COLUMNS.split(","), row(number).strip().split(","))),
            "expires": "2090-%02d-%02d" % (1 + mixed % 12, 1 + mixed // 12 % 28),
            "Born": "%02d/%02d/%d" % (1 + mixed % 28, 1 + mixed // 28 % 12, 1940 + mixed % 61),
            "Dues": "%d,%02d €" % (mixed % 499, mixed % 97),
            "Interests": INTERESTS[mixed // 7 % len(INTERESTS)],
            "Tags": TAGS[mixed // 11 % len(TAGS)]}


def fill(node: Node, count: int) -> None:
    node.ask("chapters.edit", chapter="hq", records_max=2 * count, bytes_max=1000 * count)
    for start in range(0, count, BATCH):
        ops = [{"op": "put", "fields": member(n)} for n in range(start, min(start + BATCH, count))]
        check(not node.ask("members.apply", 120, ops=ops, brief=True)["failed"], "all are added")


def requests(count: int) -> dict[str, dict[str, Any]]:
    return {
        "By name, first page": {},
        "By name, middle page": {"offset": count // 2},
        "By name, last page": {"offset": count - PAGE},
        "By status, which most members share": {"sort": "status", "offset": count // 2},
        "By country, in a given order": {
            "sort": "country", "order": COUNTRIES[::-1], "offset": count // 2},
        "By a custom amount, descending, last page": {"sort": "-Dues", "offset": count - PAGE},
        "By a custom date, middle page": {"sort": "Born", "offset": count // 2},
        "One tag, by city": {"tag": "Bénévole", "sort": "city"},
        "Status, country and expiry range": {
            "status": "active", "country": "FR", "expires_from": "2090-01-01",
            "expires_to": "2090-06-30", "sort": "expires"},
        "Search in a custom field": {"search": "ipv6"},
        "20,000 ids": {"brief": True, "limit": 20000},
    }


def complete_answer(page: PageServer, command: str, **arguments: Any) -> Any:
    """Ask as the page does: again, until the index is complete."""
    while True:
        code, answer = page.ask(command, **arguments)
        check(code == 200, answer)
        if answer["complete"]:
            return answer


def milliseconds(work: Callable[[], object]) -> float:
    begun = time.monotonic()
    work()
    return 1000 * (time.monotonic() - begun)


def measure_requests(node: Node, page: PageServer, count: int) -> dict[str, list[float]]:
    def find(**arguments: Any) -> float:
        return milliseconds(lambda: complete_answer(page, "members.find", **arguments))

    times = {name: [find(**arguments) for _ in range(RUNS)]
             for name, arguments in requests(count).items()}
    times["Fields, tags and countries in use"] = [
        milliseconds(lambda: complete_answer(page, "members.facets")) for _ in range(RUNS)]
    edits, after = [], []
    for one in complete_answer(page, "members.find", brief=True, limit=RUNS)["ids"]:
        ops = [{"op": "put", "id": one, "fields": {"name": "Edited", "Dues": "1"}}]
        edits.append(milliseconds(lambda: node.ask("members.apply", ops=ops)))
        after.append(find(sort="Dues", offset=count // 2))
    return {**times, "Saving an edit": edits, "By a custom amount, right after that edit": after}


def measure(count: int) -> tuple[dict[str, str], bool]:
    """Return one column of the table, and whether the goal is met."""
    with Federation() as f:
        fill(f.hq, count)
        with page_of(f.hq) as page:
            page.enter()
            before = f.hq.private_memory()
            cold = milliseconds(lambda: complete_answer(page, "members.find"))
            memory = f.hq.private_memory() - before
            times = measure_requests(f.hq, page, count)
    column = {name: "%.0f ms (%.0f)" % (statistics.median(runs), max(runs))
              for name, runs in times.items()}
    column["First request, which builds the index"] = "%.0f ms" % cold
    column["Memory of the index"] = "%.0f MB" % (memory / 1e6)
    slowest = max(statistics.median(runs) for runs in times.values())
    return column, slowest <= GOALS_MS.get(count, slowest)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("sizes", type=int, nargs="*", default=list(GOALS_MS), metavar="MEMBERS")
    sizes = parser.parse_args().sizes
    columns, goals_met = zip(*map(measure, sizes))
    print("| Median (slowest) | %s |" % " | ".join(f"{size:,} members" for size in sizes))
    print("|---|" + "--:|" * len(sizes))
    for name in columns[0]:
        print("| %s | %s |" % (name, " | ".join(column[name] for column in columns)))
    print("\nLoad of this machine: %.1f" % os.getloadavg()[0])
    if not all(goals_met):
        sys.exit("A median misses its goal.")


if __name__ == "__main__":
    main()
