# SPDX-License-Identifier: MPL-2.0
"""Usage: CHAPTERD_BIN=DIR /usr/bin/python3 tests/released/record_format.py FILE.tar.xz

Write a federation for released_test.py, with the programs in DIR.  This uses only commands that
every release has."""

import json
import os
import sys
import tarfile
from pathlib import Path

from record import without_owner  # also puts e2e/ on the path
from control import rows
from federation import Federation, check

NAMES = ("Zoë Müller", "Siân Ó Súilleabháin", "李明", "Łucja Wałęsa")
COUNTRIES = ("FR", "LU", "JP", "SN", "BR")


def person(code, number):
    return {"name": "%s %d" % (NAMES[number % 4], number), "country": COUNTRIES[number % 5],
            "email": "m%d.%s@example.org" % (number, code), "phone": "+33 1 %08d" % number,
            "joined": "%d-02-14" % (1998 + number % 25), "expires": "2099-12-31",
            "notes": "note %d" % number, "Mitgliedsnummer": "%s-%05d" % (code, number),
            "kind": "organization" if number % 17 == 0 else "individual",
            "status": "left" if number % 11 == 0 else "active"}


def fill(node, count):
    """Add members, and then edit and remove some."""
    added = node.apply([{"op": "put", "fields": person(node.code, n)} for n in range(count)])
    ids = [result["id"] for result in added]
    changes = node.apply([{"op": "put", "id": i, "fields": {"city": "Metz"}} for i in ids[::3]] +
                         [{"op": "remove", "id": i} for i in ids[1:4]])
    check(all(result["ok"] for result in changes), changes)


def answers_of(node):
    members = list(rows(node.control))
    counts = node.json("counts", "--by", "country")
    return {"members": members, "digests": {code: x[2] for code, x in node.feeds().items()},
            "counts": {k: v for k, v in counts.items() if k not in ("expired", "stale_chapters")},
            "shown": {m["id"]: node.ask("members.get", id=m["id"])["member"]
                      for m in members if m["chapter"] == node.code}}


def record(path):
    with Federation() as f, tarfile.open(path, "w:xz") as archive:
        for code, count in ("fr", 120), ("lu", 30):
            fill(f.join(code), count)
        f.nodes["fr"].ctl("backup", os.path.join(f.dir, "fr.backup"), "--unencrypted")
        f.agree()
        f.all_current()
        answers = {code: answers_of(node) for code, node in f.nodes.items()}
        Path(f.dir, "expected.json").write_text(json.dumps(answers))
        for node in f.nodes.values():
            node.stop()
        for name in (*f.nodes, "fr.backup", "expected.json"):
            archive.add(os.path.join(f.dir, name), name, filter=without_owner)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    record(sys.argv[1])
