# SPDX-License-Identifier: MPL-2.0
"""Erase people whom commit 4e92554 has transferred.  It wrote no arrivals and departures, so only
the history shows where they came from.

With CHAPTERD_BIN naming that commit's programs, "--record FILE.tar.xz" writes the federation."""

import json
import os
import sys
import tarfile
from pathlib import Path

from history_test import History  # also puts e2e/ on the path
from dated import Dated
from erase_reach_test import CANARY, holders, remains, report_when, text_of, transfer, when_done
from federation import check, main
from former import former_programs
from record import without_owner
from released_test import WIDE, own_network
from skips import not_applicable, skip_all

FOLDER = "4e92554-transfers"


def record(path):
    """Only lu, which runs 1.9.0, writes an arrival."""
    with Dated(begins="2027-03-15 09:00") as f, tarfile.open(path, "w:xz") as archive:
        hq, fr = f.hq, f.join("fr")
        lu = f.using(former_programs("1.9.0")).join("lu")
        f.agree()
        ids = {"left": fr.add(**CANARY)["id"]}
        ids["at_lu"] = transfer(fr, lu, ids["left"])
        for role in "at_hq", "erased":
            ids[role] = transfer(fr, hq, fr.add(name=role, email=role + "@example.org")["id"])
        when_done(hq, ids["erased"])
        f.agree()
        for node in f.nodes.values():
            node.stop()
            archive.add(node.dir, node.code, filter=without_owner)
        Path(f.dir, "answers.json").write_text(json.dumps(ids))
        archive.add(os.path.join(f.dir, "answers.json"), "answers.json", filter=without_owner)


def test_the_former_chapter_has_to_erase_too():
    with History(FOLDER) as f:
        fr, lu = f.nodes["fr"], f.nodes["lu"]
        left, arrived = f.recorded["left"], f.recorded["at_lu"]
        result, text = when_done(lu, arrived), text_of(lu, arrived)
        check(not result["clean"] and "exceptions" in text and "older version" in text
              and "members erase " + left in text, text)
        when_done(fr, left)
        report_when(lu, arrived, lambda r: r["clean"], "the erasure is completed")
        check(not holders(f, left, arrived), holders(f, left, arrived))
        f.verify_all()


def test_a_former_chapter_that_nobody_can_name():
    """HQ's history shows one transfer.  The other person was erased before the upgrade."""
    with History(FOLDER) as f:
        for role in "at_hq", "erased":
            result = when_done(f.hq, f.recorded[role])
            check(not result["clean"] and remains(result, "former_chapter"), result)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--record"]:
        record(sys.argv[2])
    elif not WIDE:
        not_applicable("the stores need a machine with 64-bit addresses")
    elif not own_network():
        skip_all("this system does not allow creating a network namespace")
    else:
        main(test_the_former_chapter_has_to_erase_too, test_a_former_chapter_that_nobody_can_name)
