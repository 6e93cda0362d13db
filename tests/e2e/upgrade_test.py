# SPDX-License-Identifier: MPL-2.0
"""Upgrade a running federation from the last release, one node at a time."""

import threading
import time

from dated import Dated
from federation import HEARD, MENDED, SLOW, Federation, check, main, wait_until
from former import former_programs, restart
from society import BEGINS, Society

LISTENING = ("fr", "lu", "qc", "be", "ch")
DIAL_ONLY = ("sn", "ml", "ci", "jp", "br", "nz")
NOTHING = (0, 0)  # the epoch and seq of an empty feed
PAUSE_S = 0.2
WAIT_S = 10  # a start may wait 3 s before it signs; the rest is for busy machines


class Writer(threading.Thread):
    """Keeps adding a member and editing the one before, and retries until each is acknowledged."""

    def __init__(self, node):
        super().__init__()
        self.node = node
        self.done = []
        self.edited = []
        self.ending = False
        self.longest_s = 0
        self.restart_s = 0

    def run(self):
        last = time.monotonic()
        while not self.ending:
            name = "%s %d" % (self.node.code, len(self.done))
            edits = [{"op": "put", "id": x, "fields": {"country": "BE"}} for x in self.done[-1:]]
            lines = self.node.apply([{"op": "put", "fields": {"name": name}}, *edits])
            self.edited += [line["id"] for line in lines[1:] if line["ok"]]
            if lines and lines[0]["ok"]:
                self.longest_s = max(self.longest_s, time.monotonic() - last)
                last = time.monotonic()
                self.done.append(lines[0]["id"])
            time.sleep(PAUSE_S)

    def upgrade(self):
        begun = time.monotonic()
        restart(self.node)
        self.restart_s = time.monotonic() - begun


def wait_for_all_writes(f):
    """The versions must understand each other now, and not only catch up after the last upgrade."""
    wanted = {node.code: node.feeds().get(node.code, NOTHING)[:2] for node in f.running()}

    def arrived():
        views = f.views()
        return all(views.get(code, {}).get(origin, NOTHING)[:2] >= position
                   for code in wanted for origin, position in wanted.items())

    wait_until(arrived, HEARD, "both versions have each other's changes", 0.1)


def upgrade_under_load(listening, dial_only, hq_last):
    """All nodes keep writing.  No acknowledged write is lost, and a writer waits only for the
    restart of its own node."""
    if not (former := former_programs()):
        return
    with Federation().using(former) as f:
        f.join_all(listening, dial_only)
        f.all_have_roster(f.running())
        writers = [Writer(node) for node in f.nodes.values()]
        if hq_last:
            writers.reverse()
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
        there = {m["id"]: m for m in f.nodes[dial_only[0]].json("members", "list")}
        lost = [uid for writer in writers for uid in writer.done if uid not in there]
        check(not lost, "%d members were acknowledged and are gone" % len(lost))
        check(all(writer.edited for writer in writers), "a node has acknowledged no edit")
        lost = [uid for w in writers for uid in w.edited if there[uid].get("country") != "BE"]
        check(not lost, "%d edits were acknowledged and are gone" % len(lost))
        print("        %d members written meanwhile; nobody waited for more than %.1f s" % (
            len(there), max(w.longest_s for w in writers)))


def test_under_load_with_hq_first():
    upgrade_under_load(LISTENING, DIAL_ONLY, hq_last=False)


def test_under_load_with_hq_last():
    upgrade_under_load(LISTENING[:2], DIAL_ONLY[:2], hq_last=True)


def upgrade_in_order(*order):
    """Each node is upgraded with transfers, applications and a count date under way."""
    if not (former := former_programs()):
        return
    with Dated(begins=BEGINS).using(former) as f:
        society = Society(f)
        for code in order:
            society.open_a_date()
            society.begin_changes()
            with society.nothing_else_changes():
                restart(f.nodes[code])
            society.close_the_date()
            society.finish_changes()
        society.open_a_date()
        society.close_the_date()
        f.verify_all()
        f.check_logs()


def test_members_and_bills_with_hq_first():
    upgrade_in_order("hq", "de", "fr", "lu")


def test_members_and_bills_with_hq_last():
    upgrade_in_order("lu", "fr", "de", "hq")


if __name__ == "__main__":
    main(test_under_load_with_hq_first, test_under_load_with_hq_last,
         test_members_and_bills_with_hq_first, test_members_and_bills_with_hq_last)
