# SPDX-License-Identifier: MPL-2.0
"""The rest of the association: who leaves the board next, where the money comes from, and which
chapter is at risk."""

import json
import os
import sys

from first_act import SAMPLES, run_shown
from screen import plural
from society import check


def words(fields):
    return ["%s=%s" % pair for pair in fields.items()]


def enter(screen, society):
    """The samples, once all nodes have them."""
    with screen.step("offices", "Entering trustees, officers, income and chapter rules"):
        today = society.hq.json("counts")["as_of"][:10]
        status, output, errors = society.run(
            [sys.executable, os.path.join(SAMPLES, "association.py"), "samples", today])
        check(status == 0, errors.strip())
        samples = json.loads(output)
        terms = [(code, "offices", fields) for code, offices in samples["offices"].items()
                 for fields in offices]
        entries = terms + [("hq", "funding", fields) for fields in samples["income"]]
        society.each(lambda entry: society.nodes[entry[0]].ctl(entry[1], "add", *words(entry[2])),
                     entries, lambda done: screen.progress("entering", done, len(entries)))
        screen.say("Entered %s of office and ten years of income." % plural(len(terms), "term"))
        run_shown(screen, society.hq, "health", "rules", "set", *words(samples["rules"]))
        nodes = society.running()
        society.agreement(nodes, lambda done: screen.progress("in sync", done, len(nodes)))
    return samples


def who_leaves(screen, society, board):
    screen.heading("Which board terms end next")
    last_day = min(term["ends"] for term in board)
    command = "offices", "list", "--body", "board", "--expiring", last_day[:4]
    run_shown(screen, society.nodes["qc"], *command)
    leaving = society.nodes["qc"].json(*command)
    check(sorted(term["holder"] for term in leaving) ==
          sorted(term["holder"] for term in board if term["ends"] == last_day), str(leaving))
    ending, seats = (sum(term["appointed_by"] == "IETF" for term in terms)
                     for terms in (leaving, board))
    screen.say("The IETF appoints %s, and %s on %s." % (
        plural(seats, "trustee"), plural(ending, "of them leaves", "of them leave"), last_day))
    screen.tell("The nodes recorded their officers. %s on %s." % (
        plural(len(leaving), "board term ends", "board terms end"), last_day))


def funding(screen, society, income):
    screen.heading("Where the money comes from")
    run_shown(screen, society.hq, "funding")
    check(sum(row["amount"] for row in society.hq.json("funding")["rows"]) ==
          100 * sum(int(entry["amount"]) for entry in income), "The income differs from the sample data.")
    check(all(row["amount"] is None for row in society.nodes["fr"].json("funding")["rows"]),
          "France can see the amounts, but only HQ should.")
    screen.say("Chapters can see the sources of income, but not the amounts.")
    screen.tell("HQ recorded its income. Chapters see the sources, but not the amounts.")


def shared_health(node):
    """Only HQ knows when the other chapters were last changed."""
    return [{**row, "last_change": None} for row in node.json("health")]


def health(screen, society):
    screen.heading("Which chapters are at risk")
    lu = society.nodes["lu"]
    run_shown(screen, society.hq, "health", first=5)
    run_shown(screen, lu, "health", "lu")
    own = lu.json("health", "lu")[0]
    check(own["state"] == "at-risk" and "treasurer" in own["rules"][1]["remedy"], str(own))
    check(shared_health(lu) == shared_health(society.hq),
          "Luxembourg and HQ show different health reports.")
    screen.say("Luxembourg is at risk because it has no treasurer. It sees the same report as HQ.")
    screen.tell("HQ's health report flags Luxembourg, which has no treasurer.")


def play(screen, society):
    screen.part("Running the association")
    samples = enter(screen, society)
    who_leaves(screen, society, samples["offices"]["hq"])
    funding(screen, society, samples["income"])
    health(screen, society)
