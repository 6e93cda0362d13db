# SPDX-License-Identifier: MPL-2.0
"""Chapters change: Lyon merges with France, HQ dissolves Montréal, and then counts by region."""

import collections
import os
import shutil
import signal

from day import agree, start_ahead
from first_act import has_names, run_shown
from screen import plural
from society import Node, check

MEMBERS = 100  # of each of the two chapters


def members_of(chapter):
    return [("%s %d" % (chapter.place, number), "m%d@%s.example" % (number, chapter.code),
             "%d-03-01" % (2000 + number % 20), "%d-12-31" % (2090 + number % 9))
            for number in range(MEMBERS)]


def add_chapter(society, code, place, neighbor):
    chapter = society.nodes[code] = Node(society, code, "Internet Society " + place,
                                         neighbor.country, neighbor.region, listens=False)
    society.join(chapter)
    start_ahead(society, [chapter], society.ahead)
    chapter.wait_in_sync()
    with open(os.path.join(society.dir, code + ".csv"), "w", encoding="utf-8") as file:
        file.write("name,email,joined,expires\n")
        file.writelines(",".join(member) + "\n" for member in members_of(chapter))
    chapter.ctl("import", code + ".csv", "--apply")
    return chapter


def wait_for_hq(screen, society):
    """HQ refuses to dissolve a chapter into another while that chapter's changes are arriving."""
    agree(screen, society)
    society.wait(lambda: has_names(society.hq), "HQ to receive the names", pause=0.1)


def accept_all(screen, society, receiver):
    society.wait(lambda: sum(x["waits"] for x in receiver.json("members", "transfers")) == MEMBERS,
                 "the offers to reach " + receiver.place, pause=0.1)
    run_shown(screen, receiver, "members", "transfers", "accept", "all")


def finish(screen, society, closed, receiver, total):
    """Wait for the purge.  Every node must then count each member once, at the receiver."""
    run_shown(screen, society.hq, "chapters", "dissolve", closed.code, "--into", receiver.code,
              "--wait", "100")
    if closed.running():
        closed.stop()
    del society.nodes[closed.code]
    agree(screen, society)
    found = society.hq.json("members", "list", "--search", "@%s.example" % closed.code,
                            "--limit", str(2 * MEMBERS))
    check(sorted((m["chapter"], m["name"], m["email"], m["joined"], m["expires"]) for m in found) ==
          sorted((receiver.code, *member) for member in members_of(closed)),
          "%s does not have each member of %s exactly once." % (receiver.place, closed.place))
    for counts in society.each(lambda node: node.json("counts"), society.running()):
        check((counts["memberships"], counts["revoked"]) == (total, 0),
              "A node does not count %d memberships: %s" % (total, counts))
    screen.say("%s has taken over all %d members of %s. None is lost or counted twice, and all keep"
               " their dates." % (receiver.place, MEMBERS, closed.place))


def merge(screen, society, lyon, total):
    france = society.nodes["fr"]
    with screen.step("merger", "Lyon merges with France"):
        run_shown(screen, lyon, "members", "transfer", "--all", "--to", "fr")
        accept_all(screen, society, france)
        society.wait(lambda: not lyon.json("members", "transfers"), "the transfers to end",
                     pause=0.1)
        wait_for_hq(screen, society)
        finish(screen, society, lyon, france, total)
        screen.tell("Lyon merged with France. No member was lost or counted twice.")


def dissolve(screen, society, montreal, total):
    quebec = society.nodes["qc"]
    with screen.step("dissolution", "Montréal has closed, and its computer is gone"):
        montreal.stop(signal.SIGKILL)
        shutil.rmtree(os.path.join(society.dir, montreal.code))
        run_shown(screen, society.hq, "chapters", "dissolve", montreal.code, "--into", "qc")
        accept_all(screen, society, quebec)
        finish(screen, society, montreal, quebec, total)
        screen.say("All %d remaining nodes have confirmed the purge of Montréal's records." % (
            len(society.running())))
        screen.tell("Montréal closed and lost its computer. HQ moved its members to Québec.")


def count_by_region(screen, society, expected):
    with screen.step("regions", "HQ counts by region"):
        run_shown(screen, society.hq, "counts", "--by", "region")
        found = {row["key"]: row["memberships"]
                 for row in society.hq.json("counts", "--by", "region")["rows"]}
        check(found == expected, "HQ counts %s, but its chapters had %s." % (found, expected))
        screen.say("The subtotals of the %s are the same as before both changes. HQ's direct"
                   " members are in no region." % plural(len(found.keys() - {None}), "region"))
        screen.tell("Each region has as many members as before these two changes.")


def play(screen, society):
    with screen.step("two more", "Two more chapters join, with %d members each" % MEMBERS):
        lyon = add_chapter(society, "lyon", "Lyon", society.nodes["fr"])
        montreal = add_chapter(society, "mtl", "Montréal", society.nodes["qc"])
        wait_for_hq(screen, society)
        regions = collections.Counter()
        for row in society.hq.json("counts", "--by", "chapter")["rows"]:
            regions[society.nodes[row["key"]].region] += row["memberships"]
        total = sum(regions.values())
        screen.say("With Lyon and Montréal, the federation has %s." % plural(total, "membership"))
        screen.tell("Lyon and Montréal joined as new chapters, with %d members each." % MEMBERS)
    merge(screen, society, lyon, total)
    dissolve(screen, society, montreal, total)
    count_by_region(screen, society, dict(regions))
