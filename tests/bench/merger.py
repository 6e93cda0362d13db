#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure how a merger and a dissolution grow with the number of members.

    tests/bench/merger.py [MEMBERS...]

HQ, the old chapter, the new chapter and a bystander run on this machine.  Each line gives the
seconds until every node has purged the old records, the daemons' processor seconds, and the most
compactions at one node."""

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


def merge(f, old, new):
    old.ctl("members", "transfer", "--all", "--to", new.code, timeout=PATIENCE)
    accept_all(f, new)
    wait_until(lambda: all(map(compactions, f.running())), PATIENCE, "all nodes purge", 0.1)


def dissolve(f, old, new):
    f.hq.ctl("chapters", "dissolve", old.code, "--into", new.code, timeout=PATIENCE)
    accept_all(f, new)
    f.hq.ctl("chapters", "dissolve", old.code, "--wait", str(PATIENCE), timeout=PATIENCE)


def measure(action, members):
    with Federation() as f:
        old, new = f.join("be"), f.join("lu")
        f.join("fr")
        for first in range(0, members, 10000):
            old.apply([{"op": "put", "fields": {"name": "Member %d" % i,
                                                "email": "m%d@example.org" % i}}
                       for i in range(first, min(members, first + 10000))])
        f.agree(PATIENCE)
        f.hq_has_all()
        if action is dissolve:
            old.stop()
        started, used = time.monotonic(), sum(map(processor_seconds, f.running()))
        action(f, old, new)
        seconds = time.monotonic() - started
        used = sum(map(processor_seconds, f.running())) - used
        time.sleep(5)  # a second compaction would follow within this time
        check(f.hq.json("counts")["memberships"] == members, "every member is counted once")
        print("%-8s %7d members  %6.1f s  %6.1f processor s  compactions: %d"
              % (action.__name__, members, seconds, used, max(map(compactions, f.running()))),
              flush=True)


if __name__ == "__main__":
    for chosen in (merge, dissolve):
        for count in map(int, sys.argv[1:] or ["5000", "50000"]):
            measure(chosen, count)
