#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure how one transfer, a merger and a dissolution grow with the number of members.

    tests/bench/merger.py [MEMBERS...]

HQ, the old chapter, the new chapter and a bystander run on this machine.  Each line gives the
seconds until all nodes have the result, the daemons' processor seconds, the most compactions at
one node, and what the bystander wrote.  In the line "missed", the bystander is offline during the
transfer, and its figure includes its start."""

import os
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from federation import Federation, check, wait_until  # noqa: E402

PATIENCE = 900


def processor_seconds(node):
    with open("/proc/%d/stat" % node.process.pid) as file:
        fields = file.read().split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def compactions(node):
    with open(node.log) as log:
        return log.read().count("event=compacted")


def accept_all(f, new):
    f.agree(PATIENCE)
    new.ctl("members", "transfers", "accept", "all", timeout=PATIENCE)


def merge(f, old, new, whom="--all"):
    old.ctl("members", "transfer", whom, "--to", new.code, timeout=PATIENCE)
    accept_all(f, new)
    wait_until(lambda: not any(node.ask("transfers.list", limit=1)["transfers"]
                               for node in (old, new)), PATIENCE, "the transfers end", 0.1)
    f.agree(PATIENCE)


def transfer(f, old, new):
    merge(f, old, new, old.ask("members.list", chapter=old.code, limit=1)["members"][0]["id"])


def missed(f, old, new):
    transfer(f, old, new)
    time.sleep(2)  # a horizon would move within this time
    f.nodes["fr"].start()
    f.agree(PATIENCE)


def dissolve(f, old, new):
    f.hq.ctl("chapters", "dissolve", old.code, "--into", new.code, timeout=PATIENCE)
    accept_all(f, new)
    f.hq.ctl("chapters", "dissolve", old.code, "--wait", str(PATIENCE), timeout=PATIENCE)


def measure(action, members):
    with Federation() as f:
        old, new = f.join("be"), f.join("lu")
        bystander = f.join("fr")
        for first in range(0, members, 10000):
            old.apply([{"op": "put", "fields": {"name": "Member %d" % i,
                                                "email": "m%d@example.org" % i}}
                       for i in range(first, min(members, first + 10000))])
        f.agree(PATIENCE)
        f.hq_has_all()
        time.sleep(3)  # for the last checkpoint of the members
        written = 0 if action is missed else bystander.written()
        if action is missed:
            bystander.stop()
        if action is dissolve:
            old.stop()
        started, used = time.monotonic(), sum(map(processor_seconds, f.running()))
        action(f, old, new)
        seconds = time.monotonic() - started
        used = sum(map(processor_seconds, f.running())) - used
        time.sleep(5)  # a second compaction would follow within this time
        check(f.hq.json("counts")["memberships"] == members, "every member is counted once")
        print("%-8s %7d members  %6.1f s  %6.1f processor s  compactions: %d  written: %d kB"
              % (action.__name__, members, seconds, used, max(map(compactions, f.running())),
                 (bystander.written() - written) // 1000), flush=True)


if __name__ == "__main__":
    for chosen in (transfer, missed, merge, dissolve):
        for count in map(int, sys.argv[1:] or ["5000", "50000"]):
            measure(chosen, count)
