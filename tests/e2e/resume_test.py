#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Fetches over a slow line finish, and no cut or restart makes them fetch a record twice."""

import random

import skips
from federation import CLEARED, check, main, wait_until
from network import MISSING, Networked

MEMBERS = 6000
OTHER_RECORDS = 20  # the roster, count dates and the like
PATIENCE_S = 180


def add_members(node):
    """Add members whose names cannot be compressed."""
    dice = random.Random(1)
    return node.apply([{"op": "put", "fields": {"name": "%080x" % dice.getrandbits(320)}}
                       for _ in range(MEMBERS)])


def received(node):
    return node.ask("status")["counters"]["changes_received"]


def wait_for_more(node, before):
    wait_until(lambda: received(node) > before + OTHER_RECORDS, PATIENCE_S,
               f"{node.code} receives more members", pause=0.1)
    return received(node)


def test_a_snapshot_survives_a_cut_and_a_restart():
    """The erasure moves the horizon, so a request for a delta is answered with a snapshot, and
    that has to resume below the horizon."""
    with Networked() as f:
        fr = f.join("fr", listen=False)
        line = f.add_line("ml")
        ml = f.join("ml", listen=False)
        erased = fr.add(name="Erased")["id"]
        f.agree()
        ml.stop()
        add_members(fr)
        wait_until(lambda: "hq" in fr.json("members", "erase", erased, check=False)["confirmed"],
                   CLEARED, "HQ confirms the erasure", pause=0.2)
        line.set(kbit=24, round_trip_s=0.4)  # without the names, the members take few bytes
        ml.start()
        count = wait_for_more(ml, 0)
        line.cut()
        count = wait_for_more(ml, count)
        ml.stop()
        check(count < MEMBERS, "the fetch ended before the restart")
        line.set()
        ml.start()
        f.agree(PATIENCE_S)
        check(count + received(ml) <= MEMBERS + OTHER_RECORDS,
              f"{count} records arrived before the restart and {received(ml)} after it")
        f.verify_all()
        f.check_logs()


def test_hq_fetches_both_tiers_through_cuts():
    with Networked() as f:
        line = f.add_line("ml")
        ml = f.join("ml", listen=False)
        ml.add(name="First")
        f.hq_has_all()
        ml.stop()  # the next connection is slow from its start
        line.set(kbit=96, round_trip_s=0.2)
        ml.start()
        count = before = received(f.hq)
        add_members(ml)
        for _ in range(3):
            count = wait_for_more(f.hq, count)
            line.cut()
        check(count - before < MEMBERS, "the fetch ended before the last cut")
        line.set()
        f.hq_has_all(PATIENCE_S)
        check(received(f.hq) - before <= MEMBERS + OTHER_RECORDS,
              f"HQ received {received(f.hq) - before} records")
        f.verify_all()
        f.check_logs()


if __name__ == "__main__":
    if MISSING:
        skips.skip_all(MISSING)
    main(test_a_snapshot_survives_a_cut_and_a_restart, test_hq_fetches_both_tiers_through_cuts)
