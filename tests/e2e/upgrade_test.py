# SPDX-License-Identifier: MPL-2.0
"""Twelve nodes get this version one by one while all of them write: nothing that was acknowledged
is lost, and nobody waits longer than for the restart of the own node.

They begin with the last release (former.py)."""

import threading
import time

from federation import BIN, HEARD, MENDED, SLOW, Federation, check, main, wait_until
from former import former_programs

LISTENING = ("fr", "lu", "qc", "be", "ch")
DIAL_ONLY = ("sn", "ml", "ci", "jp", "br", "nz")
NOTHING = (0, 0)  # the epoch and seq of an empty feed
PAUSE_S = 0.2
WAIT_S = 10  # a start may wait 3 s before it signs; the rest is for busy machines


class Writer(threading.Thread):
    """Adds a member again and again, as a person would who tries again until it is said to be done."""

    def __init__(self, node):
        super().__init__()
        self.node = node
        self.done = []
        self.ending = False
        self.longest_s = 0
        self.restart_s = 0

    def run(self):
        last = time.monotonic()
        while not self.ending:
            name = "%s %d" % (self.node.code, len(self.done))
            lines = self.node.apply([{"op": "put", "fields": {"name": name}}])
            if lines and lines[0]["ok"]:
                self.longest_s = max(self.longest_s, time.monotonic() - last)
                last = time.monotonic()
                self.done.append(lines[0]["id"])
            time.sleep(PAUSE_S)

    def upgrade(self):
        begun = time.monotonic()
        self.node.stop()
        self.node.bin = BIN
        self.node.start()
        self.restart_s = time.monotonic() - begun


def wait_for_all_writes(f):
    """The versions must understand each other now, and not only catch up after the last upgrade."""
    wanted = {node.code: node.feeds().get(node.code, NOTHING)[:2] for node in f.running()}

    def arrived():
        views = f.views()
        return all(views.get(code, {}).get(origin, NOTHING)[:2] >= position
                   for code in wanted for origin, position in wanted.items())

    wait_until(arrived, HEARD, "both versions have each other's changes", 0.1)


def test_one_by_one():
    if not (former := former_programs()):
        return
    with Federation().using(former) as f:
        f.join_all(LISTENING, DIAL_ONLY)
        f.all_have_roster(f.running())
        writers = [Writer(node) for node in f.nodes.values()]
        for writer in writers:
            writer.start()
        try:
            for writer in writers:
                written = len(writer.done)
                writer.upgrade()
                wait_until(lambda: len(writer.done) > written + 1, WAIT_S,
                           writer.node.code + " writes again")
                if writer in (writers[0], writers[-2]):  # one new node, and one old node
                    wait_for_all_writes(f)
        finally:
            for writer in writers:
                writer.ending = True
            for writer in writers:
                writer.join()
        for writer in writers:
            check(writer.longest_s < writer.restart_s + WAIT_S * SLOW,
                  "%s could not write for %.1f s, its restart took %.1f s" % (
                      writer.node.code, writer.longest_s, writer.restart_s))
        f.agree(MENDED)
        there = {m["id"] for m in f.nodes["jp"].json("members", "list")}
        lost = [uid for writer in writers for uid in writer.done if uid not in there]
        check(not lost, "%d members were acknowledged and are gone" % len(lost))
        print("        %d members written meanwhile; nobody waited for more than %.1f s" % (
            len(there), max(w.longest_s for w in writers)))


main(test_one_by_one)
