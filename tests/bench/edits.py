#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure the processor time of single edits in the last week of a month, by number of members.

Edits are 1.5 s apart, so a figure includes the background work that follows, such as a checkpoint,
and a request for the status.  The row "nothing" has no edit.  The first edit of each kind may build
an index, and is shown apart.  The script also reports what HQ needs to count the distinct persons
after the import."""

import argparse
import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from dated import Dated  # noqa: E402
from federation import check, task_seconds, wait_until  # noqa: E402
from rows import active_of, write_rows  # noqa: E402

BEGINS = "2031-06-26 01:00"
LONG = 3600


def used(node):
    return task_seconds(node.process.pid)


def load(f, chapter, members, random_ids):
    path = os.path.join(f.dir, "members.csv")
    write_rows(path, members, random_ids)
    chapter.ctl("import", path, "--apply", timeout=LONG)
    seq = chapter.feeds()["fr"][1]
    wait_until(lambda: any(x["chapter"] == "fr" and x["hq_seq"] == seq
                           for x in f.hq.ask("status", LONG)["feeds"]), LONG, "HQ follows", 0.05)
    begun, seconds, size = time.monotonic(), used(f.hq), f.hq.written()
    persons = wait_until(lambda: f.hq.ask("counts", LONG)["persons"], LONG, "HQ has counted")
    check(persons == active_of(members), "HQ counts %d persons" % persons)
    print("%d members\nHQ during the import: %.2f s of processor time, %d bytes written per member"
          % (members, seconds, size / members))
    print("HQ counting persons: %.2f s of processor time, %d bytes written per member, %.2f s"
          % (used(f.hq) - seconds, (f.hq.written() - size) / members, time.monotonic() - begun))


def kinds_of_edit(chapter, count):
    ids = [x["id"] for x in chapter.ask("members.list", limit=count)["members"]]

    def save(**arguments):
        return chapter.ask("members.save", LONG, **arguments)

    return {
        "nothing": lambda n: None,
        "edit": lambda n: save(id=ids[n], fields={"expires": "2031-06-29"}),
        "renew": lambda n: chapter.ctl("members", "renew", ids[n]),
        "add": lambda n: chapter.ctl("members", "add", "name=Added %d" % n, timeout=LONG),
        "add by external id": lambda n: save(
            by="external_id", fields={"external_id": "new-%d" % n, "name": "Saved %d" % n}),
        "tag": lambda n: chapter.ask("members.tag", ids=[ids[n]], name="board"),
        "remove": lambda n: save(id=ids[n], remove=True, confirm=True),
    }


def settle(f, pause):
    """Wait for the background work, and return the nodes' processor times."""
    time.sleep(pause)
    before = 0
    while (now := sum(map(used, f.nodes.values()))) > before + 0.001:
        before = now
        time.sleep(0.1)
    for node in f.nodes.values():
        node.ask("status", LONG)
    return {code: used(node) for code, node in f.nodes.items()}


def measure(members, options):
    with Dated(begins=BEGINS) as f:
        chapter = f.join("fr", token=f.invite("fr", "--records-max", str(2 * members + 10000),
                                              "--bytes-max", "64G"))
        load(f, chapter, members, options.random_ids)
        if options.edits == 0:
            return
        f.join("lu")
        f.agree(LONG)
        print("%-20s%10s%10s%10s%24s"
              % ("ms per edit", "chapter", "HQ", "other", "first edit at chapter"))
        for kind, edit in kinds_of_edit(chapter, 1 + options.edits).items():
            times = [settle(f, options.pause)]
            for n in range(1 + options.edits):
                edit(n)
                times.append(settle(f, options.pause))
            means = [1000 * (times[-1][code] - times[1][code]) / options.edits
                     for code in ("fr", "hq", "lu")]
            print("%-20s%10.1f%10.1f%10.1f%24.1f"
                  % (kind, *means, 1000 * (times[1]["fr"] - times[0]["fr"])), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--members", type=int, nargs="+", default=[28000, 280000],
                        help="default: 28000 280000")
    parser.add_argument("--edits", type=int, default=20,
                        help="of each kind; 0 measures only the persons; default: 20")
    parser.add_argument("--pause", type=float, default=1.5, help="seconds; default: 1.5")
    parser.add_argument("--random-ids", action="store_true", help="import ids in no order")
    options = parser.parse_args()
    if not 0 <= options.edits < min(1000, *options.members):
        parser.error("--edits must be from 0 to 999, and less than --members")
    for members in options.members:
        measure(members, options)


if __name__ == "__main__":
    main()
