# SPDX-License-Identifier: MPL-2.0
"""Québec loses its disk, and comes back from the encrypted backup that HQ holds."""

import os
import shutil
import signal
import time

from day import start_ahead
from first_act import run_shown, show
from society import check

FILE = "qc.backup"


def is_held_since(society, chapter, moment):
    return any(holder["time"] and holder["age_seconds"] < time.time() + society.ahead - moment
               for holder in chapter.json("status")["node"]["held"]["holders"])


def print_key(society):
    """Call this after the import.  Return Québec's paper key, and the time."""
    return society.nodes["qc"].ctl("keys", "backup"), time.time()


def play(screen, society, paper, printed):
    hq, quebec = society.hq, society.nodes["qc"]
    with screen.step("lost disk", "Québec loses its disk, and HQ has its encrypted backup"):
        screen.say("Québec's secretary has printed her key with chapterctl keys backup.")
        member = next(member for member in quebec.json("members", "list", "--chapter", "qc")
                      if member.get("phone"))
        check("phone" not in hq.json("members", "show", member["id"]), "HQ has a phone number.")
        society.wait(lambda: is_held_since(society, quebec, printed), "HQ to hold the backup")
        quebec.stop(signal.SIGKILL)
        shutil.rmtree(os.path.join(society.dir, quebec.code))
        screen.say("Deleted Québec's directory. No other node can read its phone numbers.")
        run_shown(screen, hq, "chapters", "backup", quebec.code, FILE)
        argv = society.daemon_command("restore", FILE, "--identity", "-", "--dir", quebec.code)
        status, output, errors = society.run(argv, paper)
        check(status == 0, "Québec's backup cannot be restored:\n" + errors)
        show(screen, argv, output, first=1)
        quebec.expected_error = "event=recovering reason=copied"
        start_ahead(society, [quebec], society.ahead)
        check(quebec.json("members", "show", member["id"]).get("phone") == member["phone"],
              "The phone number of %s is not back." % member["name"])
        screen.say("Québec runs again, and its phone numbers are back:")
        screen.line("  %s  %s" % (member["name"], member["phone"]))
        screen.tell("Québec lost its disk. Its paper key and HQ's file restored its phone numbers.")
