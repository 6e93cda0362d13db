# SPDX-License-Identifier: MPL-2.0
"""The second act: edits travel, headquarters is killed, a chapter is away and comes back."""

import csv
import json
import os
import re
import signal
import statistics
import time

from first_act import Figure, run_shown
from screen import plural, seconds_text, size_text
from society import check
from watch import Watch, Writer

EDITS = 9
PAUSE_SECONDS = 0.25
MISSED = 10000
SEEN_SECONDS = 30


def someone(node):
    """The id of a member of that chapter."""
    return node.json("members", "list", "--chapter", node.code, "--status", "active",
                     "--limit", "1")[0]["id"]


def edits_travel(screen, society):
    """An edit at France, until the last node has it: median seconds."""
    france, nodes = society.nodes["fr"], society.running()
    with screen.step("edits", "An edit in France arrives in Québec"):
        argv = ["members", "add", "name=Zoé Durand", "email=zoe.durand@fr.example", "country=FR"]
        run_shown(screen, france, *argv)
        watch = Watch(society, nodes, "fr")
        member = watch.newest["fr"][1]
        writer = Writer(society, france)
        durable, quebec, everywhere = [], [], []
        for number in range(EDITS):
            time.sleep(PAUSE_SECONDS)
            change, begun, took = writer.put(member, country="CA" if number % 2 == 0 else "FR")
            seen = watch.see(change, begun)
            durable.append(took)
            quebec.append(seen["qc"])
            everywhere.append(max(seen.values()))
        run_shown(screen, society.nodes["qc"], "log", "--chapter", "fr", "-n", "1")
        screen.say("France made %d edits while chapterctl log -f watched at all %d nodes. These are"
                   " the median times from the request, with their ranges:" % (EDITS, len(nodes)))
        for what, times in (("saved to disk in France", durable), ("seen in Québec", quebec),
                            ("seen at all %d nodes" % len(nodes), everywhere)):
            screen.line("  %-32s %8s   (%s to %s)" % (
                what, seconds_text(statistics.median(times)), seconds_text(min(times)),
                seconds_text(max(times))))
        screen.tell("An edit in France typically reached all %d nodes in %s." % (
            len(nodes), seconds_text(statistics.median(everywhere))))
        writer.close()
    return statistics.median(everywhere), watch, member


def edit(society, node, watch, member, **fields):
    """Each node that is watched sees it: code -> seconds after the request."""
    writer = Writer(society, node)
    change, begun, _ = writer.put(member, **fields)
    seen = watch.see(change, begun)
    writer.close()
    return seen


def without_hq(screen, society, watch, member):
    quebec, hq = society.nodes["qc"], society.hq
    with screen.step("without HQ", "Chapters keep working when HQ is down"):
        pid = hq.process.pid
        watch.leave("hq")
        hq.stop(signal.SIGKILL)
        screen.say("Killed HQ's daemon with kill -9 %d." % pid)
        seen = edit(society, society.nodes["fr"], watch, member, country="LU", language="lb")
        watch.close()
        screen.say("An edit in France reached Québec in %s and all %d chapters in %s." % (
            seconds_text(seen["qc"]), len(seen), seconds_text(max(seen.values()))))
        other = someone(quebec)
        watch = Watch(society, society.running(), "qc")
        seen = edit(society, quebec, watch, other, country="BE", language="nl")
        watch.close()
        screen.say("An edit in Québec, which accepts no incoming connections, reached all chapters"
                   " in %s." % seconds_text(max(seen.values())))
        run_shown(screen, quebec, "explain", "hq")
        screen.tell("The demo killed HQ's daemon. Edits still reached all %d chapters." % len(seen))
        hq_returns(screen, hq, {member: ("LU", "lb"), other: ("BE", "nl")})
        screen.tell("HQ was restarted and received the edits that it had missed.")


def hq_returns(screen, hq, edited):
    begun = time.monotonic()

    def has(member, country, language):
        record = hq.json("members", "show", member)
        return (record.get("country"), record.get("language")) == (country, language)

    hq.start()
    hq.wait_answer()
    hq.society.wait(lambda: all(has(member, *fields) for member, fields in edited.items()),
                    "HQ to receive the edits that it missed", SEEN_SECONDS)
    screen.say("HQ was restarted and had both edits %s later." % (
        seconds_text(time.monotonic() - begun)))


def renewals(society):
    """[(node, lines for members apply, how many)]: the largest chapters renew their members, one
    change of each, until there are enough."""
    left, work = MISSED, []
    sizes = {row["key"]: row["memberships"] for row in
             society.hq.json("counts", "--by", "chapter")["rows"]}
    for code in sorted(sizes, key=lambda code: -sizes[code]):
        if code in ("hq", "lu") or left == 0:
            continue
        node = society.nodes[code]
        members = node.json("members", "list", "--chapter", code, "--status", "active",
                            "--limit", str(left))
        lines = [json.dumps({"op": "put", "id": member["id"], "fields": {"expires": "2109-12-31"}})
                 for member in members]
        work.append((node, "\n".join(lines) + "\n", len(lines)))
        left -= len(lines)
    return work


def catch_up(screen, society):
    luxembourg = society.nodes["lu"]
    work = renewals(society)
    missed = sum(number for _, _, number in work)
    with screen.step("catching up", "Luxembourg goes offline, misses %s and catches up" % (
            plural(missed, "change"))):
        luxembourg.stop()
        screen.say("Stopped Luxembourg's daemon.")
        begun = time.monotonic()

        def renew(item):
            node, lines, _ = item
            results = node.ctl("members", "apply", "-", stdin=lines).splitlines()
            return sum(json.loads(line)["ok"] for line in results)

        made = sum(society.each(renew, work))
        check(made == missed, "Only %d of %d changes succeeded." % (made, missed))
        nodes = society.running()
        society.agreement(nodes, lambda done: screen.progress("in sync", done, len(nodes)))
        screen.say("%s renewed %s. The %d running nodes were in sync after %.1f s." % (
            plural(len(work), "chapter"), plural(missed, "membership"), len(nodes),
            time.monotonic() - begun))
        screen.tell("Luxembourg was switched off. Meanwhile, other chapters renewed %s." % (
            plural(missed, "member")))
        screen.tell("Another chapter asks what is wrong with Luxembourg (lu):")
        run_shown(screen, dialler(society, "lu"), "explain", "lu", excerpt=without_advice)
        come_back(screen, society, luxembourg, missed)


def without_advice(explanation):
    """Cut before the advice, whose commands are for the machine of the offline chapter."""
    return re.split(r"(?m)^.*next:", explanation)[0]


def dialler(society, code):
    """A chapter that dials that one, and that nobody can dial if there is one: such a chapter is
    the first to know that the other is gone."""
    def dials(node):
        return any(peer["chapter"] == code and peer["dialled"]
                   for peer in node.json("status")["peers"])

    nodes = sorted(society.running(), key=lambda node: node.listens)
    return next(node for node in nodes if dials(node))


def come_back(screen, society, luxembourg, missed):
    begun = time.monotonic()
    luxembourg.start()
    luxembourg.wait_answer()
    luxembourg.wait_in_sync(SEEN_SECONDS)
    seconds = time.monotonic() - begun
    status = luxembourg.json("status")
    view = {feed["chapter"]: (feed["epoch"], feed["seq"], feed["digest"])
            for feed in status["feeds"]}
    check(view == society.nodes["fr"].feeds(),
          "Luxembourg reports that it is in sync, but its data differs from France's.")
    counters = status["counters"]
    fetched = sum(feed["fetched_bytes"] for feed in status["feeds"])
    received, sent = counters["received_bytes"], counters["sent_bytes"]
    check(counters["snapshots_applied"] == 0 and counters["changes_applied"] >= missed,
          "Luxembourg did not catch up from changes alone (changes: %d, snapshots: %d)." % (
              counters["changes_applied"], counters["snapshots_applied"]))
    screen.say("Luxembourg was restarted and was in sync %.2f s later. All digests match." % seconds)
    screen.say("It fetched %s of changes (%d bytes per change). In total, it received %s and sent %s." % (
        size_text(fetched), fetched / missed, size_text(received), size_text(sent)))
    screen.tell("Luxembourg was switched on again, and caught up in %s." % seconds_text(seconds))
    screen.tell("It downloaded %s for the %s that it had missed." % (
        size_text(received), plural(missed, "change")))


def privacy(screen, society):
    """A French member's e-mail is at France and at HQ, and nowhere in Luxembourg's files."""
    with screen.step("privacy", "Only France and HQ store a French member's e-mail address"):
        samples = os.path.join(society.dir, "samples")
        known = set()
        with open(os.path.join(samples, "lu.csv"), encoding="utf-8", newline="") as file:
            known.update(row["email"].lower() for row in csv.DictReader(file))
        with open(os.path.join(samples, "fr.csv"), encoding="utf-8", newline="") as file:
            email = next(row["email"] for row in csv.DictReader(file)
                         if row["email"].isascii() and row["email"].islower()
                         and row["email"] not in known)
        screen.say("Searching the files of three nodes for %s:" % email)
        for code, held in (("fr", True), ("hq", True), ("lu", False)):
            node = society.nodes[code]
            found, searched = node.files_with(email)
            check(bool(found) == held, "%s %s in the files of %s." % (
                email, "is missing" if held else "was found", code))
            screen.line("  %-11s searched %s, %s" % (
                node.place, size_text(searched), ("found in " + " ".join(found)) if found
                else "not found"))
        screen.tell("A French member's e-mail address reached HQ, but not Luxembourg.")


def agree_again(screen, society):
    nodes = society.running()
    with screen.step("sync again", "Checking the nodes after these outages"):
        society.agreement(nodes, lambda done: screen.progress("in sync", done, len(nodes)))
        screen.say("All %d nodes are in sync again." % len(nodes))
        screen.tell("All %d nodes are in sync again." % len(nodes))


def play(screen, society):
    """What was measured."""
    everywhere, watch, member = edits_travel(screen, society)
    without_hq(screen, society, watch, member)
    screen.part("A chapter goes offline and catches up")
    catch_up(screen, society)
    privacy(screen, society)
    agree_again(screen, society)
    return [Figure("Time for an edit to reach all %d nodes" % len(society.nodes), seconds_text(everywhere))]
