# SPDX-License-Identifier: MPL-2.0
"""Usage: CHAPTERD_BIN=DIR /usr/bin/python3 tests/released/record.py FILE.tar.xz

Write the federation that members_test.py opens, with the programs in DIR."""

import json
import os
import sys
import tarfile
from pathlib import Path

from history_test import answer_to  # also puts e2e/ on the path
from applying import approve, linked, members, sign_up
from dated import Dated
from erase_reach_test import transfer, when_done
from federation import MENDED, check, wait_until
from members_test import ERASED, KEPT, LIST, MERGED, MOVED, OFFERED, PAID, import_rows


def fill(f):
    """Use each feature, and return the ids that the test needs."""
    hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
    hq.ctl("classes", "set", "student=no-vote", "fellow=vote")
    f.agree()
    ids = {role: fr.add(**person)["id"] for role, person in dict(
        kept=KEPT, merged=MERGED, moved=MOVED, offered=OFFERED, erased=ERASED).items()}
    f.hq_has_all()
    when_done(fr, ids["erased"])
    ids["arrived"] = transfer(fr, lu, ids["moved"])
    fr.ctl("members", "merge", ids["kept"], ids["merged"])
    ids["offer"] = fr.json("members", "transfer", ids["offered"], "--to", "lu")["id"]
    wait_until(lambda: lu.json("members", "transfers"), MENDED, "the offer arrives")

    ids["approved"] = sign_up(hq, "Amara Okafor", "fr", **PAID)
    ids["pending"] = sign_up(hq, "Pia Lindqvist", "fr", **PAID)
    approve(fr, ids["approved"])
    linked(fr, ids["pending"], status="pending")

    import_rows(lu, LIST, "--mode", "mirror")
    import_rows(lu, LIST[1:], "--mode", "mirror")
    ids["by_hand"] = lu.add(name="Hanne Decker", **PAID)["id"]
    Path(f.dir, "backup.key").write_text(fr.ctl("keys", "backup", "--replace")[1])
    f.hurry_to(f.now() + 60)  # the nodes finish their work in the background
    f.agree()
    f.hq_has_all()
    return ids


def questions(f, ids):
    for node in f.nodes.values():
        for text in ("members list", "members list --removed", "members transfers", "classes",
                     "members applications", "import list", "counts"):
            yield node, text.split()
        for member in members(node):
            yield node, ["members", "show", member["id"]]
    for role in ("kept", "merged"):
        yield f.nodes["fr"], ["log", "--member", ids[role]]


def without_owner(entry):
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


def record(path):
    with Dated(begins="2027-03-15 09:00") as f, tarfile.open(path, "w:xz") as archive:
        ids = fill(f)
        Path(f.dir, "answers.json").write_text(json.dumps({
            "ids": ids, "feeds": f.agree(),
            "answers": [(node.code, words, answer_to(node, words))
                        for node, words in questions(f, ids)]}))
        for node in f.nodes.values():
            node.stop()
            archive.add(node.dir, node.code, filter=without_owner)
        # A store remembers the path of each backup, so the backup comes after the copy.
        backup = f.nodes["fr"].start().json("backup", os.path.join(f.dir, "fr.backup"))
        check(backup["encrypted"], backup)
        for name in ("answers.json", "fr.backup", "backup.key"):
            archive.add(os.path.join(f.dir, name), name, filter=without_owner)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    record(sys.argv[1])
