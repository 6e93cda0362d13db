# SPDX-License-Identifier: MPL-2.0
"""The report for whoever helps holds nothing of any member, and no key."""

import json
import os
import re

from control import rows
from federation import Federation, check, main

# Words of the program itself, and numbers and times that belong to a feed as well.
SHARED = {"chapter", "kind", "seq", "status", "updated"}


def keys_of(f):
    """Secret ones as their files have them, public ones as everybody is told."""
    for node in f.nodes.values():
        for name in os.listdir(os.path.join(node.dir, "keys")):
            with open(os.path.join(node.dir, "keys", name)) as file:
                yield from re.findall(r"[\w+/=-]{32,}", file.read())
        yield from (k for k in node.ask("keys.show").values() if isinstance(k, str))
    for chapter in f.hq.json("chapters", "list"):
        yield from (chapter["sign_key"], chapter["curve_key"])
    yield f.recovery_key


def trouble(f, fr, ids):
    """What a log or an alarm might tell of persons: errors about them, and their ways out."""
    fr.ctl("members", "edit", ids[0], "country=Atlantis", check=False)
    fr.ctl("members", "add", "name=Refused Person", "joined=yesterday", check=False)
    fr.ctl("members", "erase", ids[1], check=False)
    fr.ctl("members", "remove", ids[2], "--confirm")
    listed = os.path.join(f.dir, "Zoé Durand's list.csv")
    with open(listed, "w") as file:
        file.write("name;country\nListed Person;Atlantis\n")
    fr.ctl("import", listed, "--apply", check=False)
    with open(os.path.join(fr.dir, "chapterd.conf"), "w") as file:
        file.write("Zoé_Durand = zoe@example.fr\nbackup_dir = /home/Zoé Durand\n")
    fr.ctl("config", "reload", check=False)


def test_nothing_of_anybody():
    with Federation() as f:
        fr, _ = f.join("fr"), f.join("lu", listen=False)
        people = [{"name": "Zoé Durand %d" % n, "email": "zoe%d@example.fr" % n, "city": "Lyon-%d" % n,
                   "phone": "+33 1 22 33 %04d" % n, "notes": "met in Nantes %d" % n,
                   "country": "GF", "language": "oc", "joined": "1998-05-%02d" % (n + 1),
                   "expires": "2098-07-%02d" % (n + 1), "external_id": "M-%05d" % n,
                   "T Shirt": "blue %d" % n} for n in range(20)]
        done = fr.apply([{"op": "put", "fields": p} for p in people])
        check(all(r["ok"] for r in done), done)
        f.agree()
        f.hq_has_all()
        members = [m for node in f.running() for m in rows(node.control, private=True)]
        secrets = {str(v) for m in members for k, v in m.items() if k not in SHARED}
        check({"Zoé Durand 3", "zoe3@example.fr", "blue 3", "GF", "1998-05-04"} <= secrets, secrets)
        secrets |= {"Durand", "Refused Person", "Listed Person", f.dir, *keys_of(f)}
        trouble(f, fr, [r["id"] for r in done])
        for node in f.running():
            path = os.path.join(f.dir, node.code + ".report")
            out = node.ctl("report", path)[1]
            with open(path) as file:
                text = file.read()
            text_and_out = text + out.replace(path, "")
            found = [s for s in secrets if re.search(r"(?<!\w)%s(?!\w)" % re.escape(s),
                                                     text_and_out)]
            check(not found, "the report of %s holds %s" % (node.code, found[:5]))
            report = json.loads(text)
            check(set(report["contents"]) < set(report), "it says what is in it")
            check([x["chapter"] for x in report["status"]["feeds"]] == ["fr", "hq", "lu"] and
                  len(report["causes"]) == 3 and report["proof"]["ok"] == 3 and
                  any("event=ready" in line for line in report["log"]["events"]), text)


def test_without_a_daemon():
    with Federation() as f:
        f.hq.stop()
        path = os.path.join(f.dir, "report")
        code, _, error = f.hq.ctl("report", path, check=False)
        check(code == 3 and "chapterd" in error, error)
        with open(path) as file:
            report = json.load(file)
        check(report["versions"]["chapterctl"] and report["system"]["kernel"], report)
        check("status" not in report, report)
        code, _, error = f.hq.ctl("report", path, check=False)
        check(code == 1 and "already exists" in error, error)


if __name__ == "__main__":
    main(test_nothing_of_anybody, test_without_a_daemon)
