# SPDX-License-Identifier: MPL-2.0
"""Today's daemon opens federations that two earlier commits wrote, and gives the same answers."""

import json
import os
import tarfile

from released_test import HERE, WIDE, own_network  # also puts e2e/ on the path
from dated import Dated
from federation import MENDED, Node, check, fit_marker, main, wait_until
from skips import not_applicable, skip_all

# Keys whose values depend on when or where the question is asked.
VARYING = {"as_of", "chapters_current"}


class History(Dated):
    def __init__(self, folder, begins="2027-03-15 09:05", alone=None):
        """Call `alone` for each node before it has met another."""
        super().__init__(begins=begins)
        self.folder, self.alone = folder, alone

    def found(self):
        with tarfile.open(os.path.join(HERE, self.folder, "federation.tar.xz")) as archive:
            archive.extractall(self.dir)
        with open(os.path.join(self.dir, "answers.json")) as file:
            self.recorded = json.load(file)
        for code in ("hq", "fr", "lu"):
            self.nodes[code] = Node(self, code)
            fit_marker(self.nodes[code].dir)
            if self.alone:
                self.alone(self, self.nodes[code].start())
                self.nodes[code].stop()
        for node in self.nodes.values():
            node.start()
        self.hq = self.nodes["hq"]
        for node in self.nodes.values():
            wait_until(lambda: node.status()["node"]["state"] == "ok", MENDED, node.code + " syncs")
        self.agree()


def differences(old, new, path=""):
    """List what `new` lacks or changes.  It may have additional keys."""
    if isinstance(old, dict) and isinstance(new, dict):
        return [found for key in old.keys() - VARYING
                for found in differences(old[key], new.get(key, "no such key"), path + "." + key)]
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [found for pair in zip(old, new) for found in differences(*pair, path + "[]")]
    return [] if old == new else [(path, old, new)]


def answer_to(node, words):
    text = node.ctl("--json", *words)[1]
    return json.loads("[%s]" % ",".join(text.splitlines()) if words[0] == "log" else text)


def check_answers(f, answers):
    for code, words, old in answers:
        found = differences(old, answer_to(f.nodes[code], words))
        check(not found, "%s at %s: %s" % (words, code, found[:5]))


def same_answers_and_undo(folder, **clock):
    if not WIDE:
        not_applicable("the stores need a machine with 64-bit addresses")
        return
    with History(folder, **clock) as f:
        check_answers(f, f.recorded["answers"])
        check(f.hq.json("certificate", os.path.join(f.dir, "day.cert"))["valid"], "certificate")

        fr, removed = f.nodes["fr"], f.recorded["removed"]
        check(removed in [m["id"] for m in fr.json("members", "list", "--removed")], "--removed")
        fr.ctl("members", "restore", removed)
        before = len(fr.json("members", "list", "--chapter", "fr"))
        fr.ctl("import", "undo", str(f.recorded["import"]))
        gone = before - len(fr.json("members", "list", "--chapter", "fr"))
        check(gone == 5, "the undo removed %d of the import's 5 new members" % gone)
        member = fr.json("members", "show", f.recorded["changed_by_import"])
        check(member["city"] == "Ville", "the import's change of the city stays: %s" % member)
        f.agree()
        f.verify_all()
        f.check_logs()


def test_4e92554():
    same_answers_and_undo("history")


def test_e81728c():
    same_answers_and_undo("e81728c", begins="2027-03-15 00:15")  # before lu's source is overdue


if __name__ == "__main__":
    if not own_network():
        skip_all("this system does not allow creating a network namespace")
    main(test_4e92554, test_e81728c)
