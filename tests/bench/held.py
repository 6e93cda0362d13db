#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure held backups: their sizes, the time to make and restore one, and the pauses meanwhile.

    tests/bench/held.py [MEMBERS...]

One chapter has the members, with random names and a phone number each.  Its file and HQ's are
compared with an ordinary backup of the same node.  The clocks skip the waits for quiet."""

import os
import random
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from erasure import BATCH, PATIENCE, erase, measure, member_id  # noqa: E402
from federation import wait_until  # noqa: E402
from machines import Machines, written  # noqa: E402

DAILY_WORK_S = 3


def put(node, numbers, dice):
    for first in range(0, len(numbers), BATCH):
        node.ask("members.apply", PATIENCE, ops=[
            {"op": "put", "id": member_id(n),
             "fields": {"name": "Member %x" % dice.getrandbits(40), "country": "FR",
                        "email": "%x@example.org" % dice.getrandbits(40),
                        "phone": "+33 1 %08d" % dice.randrange(10 ** 8)}}
            for n in numbers[first:first + BATCH]])


def hold(f, day):
    f.pass_to("2031-06-%d 12:00" % day)
    wait_until(lambda: all(node.status()["node"]["held"]["current"] for node in f.running()),
               PATIENCE, "the backups are held")


def seconds(action, *arguments):
    begun = time.monotonic()
    action(*arguments)
    return time.monotonic() - begun


def run(members):
    dice = random.Random(members)
    with Machines() as f:
        fr = f.join("fr", token=f.invite("fr", "--records-max", str(2 * members + 1000),
                                         "--bytes-max", "64G"))
        nodes = fr, f.hq
        edited = [(node, node.add(name="Edited")["id"]) for node in nodes]
        put(fr, range(members), dice)
        sizes = []
        for day, edits in (21, 0), (22, 1), (23, 300):
            put(fr, dice.sample(range(members), edits), dice)
            f.hq_has_all(PATIENCE)
            time.sleep(1.1)  # a node looks at its feeds once a second
            hold(f, day)
            sizes.append([written(node)[-1][1] for node in nodes])
        counts = [len(written(node)) for node in nodes]
        hold(f, 25)  # so that there is credit for a base
        time.sleep(DAILY_WORK_S)
        renewal, *pauses = measure(edited, erase, fr, 0)
        for i, (node, holder) in enumerate(zip(nodes, reversed(nodes))):
            assert any(is_base for is_base, _ in written(node)[counts[i]:])
            plain = node.dir + ".backup"
            node.ctl("backup", plain, timeout=PATIENCE)
            fetch = seconds(f.fetch, holder, node.code)
            restores = [seconds(f.daemon, "restore", path, "--dir", path + ".d")
                        for path in (f.fetch(holder, node.code), plain)]
            print("%8d %4s %9.0f %8.2f %8.1f %9.1f %9.1f %9.0f %8.2f %9.2f" % (
                members, node.code, sizes[0][i] / 1000, sizes[0][i] / os.path.getsize(plain),
                sizes[1][i] / 1000, sizes[2][i] / 1000, renewal, pauses[i], fetch,
                restores[0] / restores[1]), flush=True)


if __name__ == "__main__":
    print(" members node  base, kB  /backup   1 edit 300 edits erasure,s  pause,ms  fetch,s"
          "  restore/")
    for count in sys.argv[1:] or (330, 28000, 280000):
        run(int(count))
