# SPDX-License-Identifier: MPL-2.0
"""Two people join at HQ and apply to chapters, which approve or decline them."""

import os

from first_act import run_shown
from society import check

LIST = """name,email,applies_to
Ana Lima,ana@signup.example,fr lu
Ben Okoro,ben@signup.example,fr
"""


def at(node):
    """Return the node's own records of the two people, by first name."""
    found = node.json("members", "list", "--chapter", node.code, "--search", "@signup.example")
    return {member["name"].split()[0]: member for member in found}


def play(screen, society):
    hq, france, luxembourg = (society.nodes[code] for code in ("hq", "fr", "lu"))
    with screen.step("applications", "Two people join at HQ and apply to chapters"):
        with open(os.path.join(society.dir, "signups.csv"), "w", encoding="utf-8") as file:
            file.write(LIST)
        screen.say("Ana applies to France and Luxembourg, and Ben to France.")
        run_shown(screen, hq, "import", "signups.csv", "--apply")
        society.wait(lambda: len(at(france)) == 2 and at(luxembourg), "the applicants to arrive")
        run_shown(screen, france, "members", "applications", "approve",
                  *(member["id"] for member in at(france).values()))
        run_shown(screen, luxembourg, "members", "applications", "decline",
                  at(luxembourg)["Ana"]["id"])
        society.wait(lambda: [at(hq)["Ana"].get(field) for field in ("answers", "home")] ==
                     ["fr:active lu:left", "fr"], "the answers to reach HQ", pause=0.1)
        run_shown(screen, hq, "members", "show", at(hq)["Ana"]["id"])
        check(not society.nodes["qc"].json("members", "list", "--search", "@signup.example"),
              "Québec can see the applicants' addresses.")
        screen.say("HQ has both answers. France is Ana's home, so only France is billed for her."
                   " Québec has not received the names.")
        screen.tell("Two people joined at HQ and applied to chapters, which approved or declined.")
