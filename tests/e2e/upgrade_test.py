# SPDX-License-Identifier: MPL-2.0
"""Upgrade a running federation from each earlier release (former.py), node by node."""

import threading
import time

from api import equal
from applying import approve, becomes, linked, members, sign_up
from dated import Dated
from days_test import bytes_of
from federation import BIN, HEARD, MENDED, SLOW, Federation, check, main, wait_until
from former import OLDEST, each_release
from mirror_test import mirror, named, roster
from mixed_year_test import DAY, EARLIER, amounts, certificate, close, upgrade

LISTENING = ("fr", "lu", "qc", "be", "ch")
DIAL_ONLY = ("sn", "ml", "ci", "jp", "br", "nz")
NOTHING = (0, 0)  # the epoch and seq of an empty feed
BOOKKEEPING = {"seq", "updated"}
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
        upgrade(self.node)
        self.restart_s = time.monotonic() - begun


def wait_for_all_writes(f):
    """The versions must understand each other now, and not only catch up after the last upgrade."""
    wanted = {node.code: node.feeds().get(node.code, NOTHING)[:2] for node in f.running()}

    def arrived():
        views = f.views()
        return all(views.get(code, {}).get(origin, NOTHING)[:2] >= position
                   for code in wanted for origin, position in wanted.items())

    wait_until(arrived, HEARD, "both versions have each other's changes", 0.1)


def upgrade_one_by_one(former):
    """Twelve nodes keep writing.  No acknowledged write is lost, and a writer waits only for the
    restart of its own node."""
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


def test_one_by_one():
    for former in each_release().values():
        upgrade_one_by_one(former)


def fill(f, listed):
    """Ann is linked to de, Bob to both chapters, and Cid waits at de.  fr mirrors a list."""
    hq, de, fr = f.hq, f.join("de"), f.join("fr", listen=False)
    hq.ctl("classes", "set", "student=no-vote")
    mirror(fr, listed)
    de.add(name="Dan Oz", member_class="student", notes="pays in cash", shirt="XL")
    becomes(de, approve(de, sign_up(hq, "Ann Abel", "de")), hq_link="home")
    bob = sign_up(hq, "Bob Ito", "fr de", member_class="student")
    becomes(fr, approve(fr, bob), hq_link="home")
    becomes(de, approve(de, bob), hq_link="extra")
    cid = sign_up(hq, "Cid Roy", "de")
    linked(de, cid, status="pending")
    for date in EARLIER, DAY:
        hq.ctl("days", "declare", date, "--for", "election", "--currency", "EUR",
               "--rate", "individual=10", "--rate", "student=4")
    close(f, EARLIER)
    return cid


def facts_at(node, version):
    """Return (id, name, value) for each field that this node can read, in every chapter.
    Version 1.0.0 takes the internal fields of a newer chapter for custom ones.  With a later
    release, "mirrored" is only an alias, which an upgraded node adds."""
    def is_fact(name):
        if version != OLDEST:
            return name != "mirrored"
        return node.bin == BIN or not name.startswith("chapterd:")

    return {(m["id"], name, m[name])
            for m in node.ask("members.list", limit=1000)["members"] + members(node)
            for name in m.keys() - BOOKKEEPING if is_fact(name)}


def upgrade_with_links(node):
    """R29.13: a chapter rewrites each linked member, who has no version until HQ has answered."""
    before = {m["id"]: m["seq"] for m in members(node) if "hq_id" in m}
    upgrade(node)
    wait_until(lambda: all(m["seq"] > before[m["id"]] and "hq_version" in m
                           for m in members(node) if m["id"] in before),
               MENDED, node.code + " has HQ's values for its linked members")


def bills_of(f, node):
    return (node.ctl("--csv", "dues", EARLIER)[1],
            bytes_of(certificate(f, node, EARLIER, "--detailed")))


def upgrade_in_order(version, former, order):
    upgrade_node = upgrade_with_links if version == OLDEST else upgrade
    with Dated(begins="2031-12-10 12:00").using(former) as f:
        listed = roster(20, notes="from the list")
        cid = fill(f, listed)
        de, fr = f.nodes["de"], f.nodes["fr"]
        equal(amounts(f.hq, EARLIER), [1400, 20400])
        bills = [bills_of(f, node) for node in f.running()]
        for code in order:
            f.hq_has_all()
            leaver = named(fr, listed.pop()["name"])["id"]
            kept = [{fact for fact in facts_at(node, version) if fact[0] != leaver}
                    for node in f.running()]
            upgrade_node(f.nodes[code])
            mirror(fr, listed)
            f.agree(MENDED)
            f.hq_has_all()
            for node, facts in zip(f.running(), kept):
                equal(facts_at(node, version) ^ facts, set())
            equal([bills_of(f, node) for node in f.running()], bills)

        becomes(de, approve(de, cid), hq_link="home")
        close(f, DAY)
        for node in f.running():
            equal(amounts(node, DAY), [2400, 17400])  # with Cid, and without three of the list
            node.ctl("verify")
        equal([bills_of(f, node) for node in f.running()], bills)


def test_members_and_bills_with_hq_first():
    for version, former in each_release().items():
        upgrade_in_order(version, former, ("hq", "fr", "de"))


def test_members_and_bills_with_hq_last():
    for version, former in each_release().items():
        upgrade_in_order(version, former, ("de", "fr", "hq"))


main(test_one_by_one, test_members_and_bills_with_hq_first, test_members_and_bills_with_hq_last)
