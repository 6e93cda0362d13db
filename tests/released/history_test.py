# SPDX-License-Identifier: MPL-2.0
"""Today's daemon opens federations that earlier releases wrote, and gives the same answers.

Each conversion is first interrupted at every write."""

import json
import os
import tarfile

from released_test import HERE, WIDE, own_network  # also puts e2e/ on the path
from applying import matches, members
from crashes import kill_at_each_write
from dated import Dated
from federation import HEARD, MENDED, Node, check, fit_marker, main, wait_until
from skips import not_applicable, skip_all
from support import equal, write
from waiting_cells import changes

# Keys whose values depend on when or where the question is asked.
VARYING = {"as_of", "chapters_current", "stale_chapters", "version"}
REMOVED = {"grace_in_file"}  # see the changelog
# A chapter gives layers to the linked members of 1.0.0, which rewrites them with the same values.
WITHOUT_LAYERS = {"8a51596"}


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
            kill_at_each_write(self.nodes[code])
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
        return [found for key in old.keys() - VARYING - REMOVED
                for found in differences(old[key], new.get(key, "no such key"), path + "." + key)]
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [found for pair in zip(old, new) for found in differences(*pair, path + "[]")]
    return [] if old == new else [(path, old, new)]


def answer_to(node, words):
    text = node.ctl("--json", *words)[1]
    return json.loads("[%s]" % ",".join(text.splitlines()) if words[0] == "log" else text)


def corrected(answer):
    """Version 1.8.0 put a chapter in doubt merely because none of its members had a class."""
    if not isinstance(answer, dict) or "review" not in answer:
        return answer
    rows = [{**row, "reasons": [reason for reason in row["reasons"] if reason != "no-classes"]}
            for row in answer["review"]]
    return {**answer, "review": [row for row in rows if row["reasons"] or row["undated"]]}


def each_voter_once(answer):
    """Up to 1.9.0, the first quorum counted a person in each of their chapters."""
    if not isinstance(answer, dict) or "quorum" not in answer or not answer.get("listed"):
        return answer
    return {**answer, **{key: answer["listed"][key] for key in ("voters", "quorum")}}


def without_alias(member):
    """Version 1.9.0 showed a mirror's mark under two names."""
    return {key: value for key, value in member.items()
            if key != "mirrored" or "chapterd:mirrored" not in member}


def rewritten(member):
    return {key: value for key, value in member.items() if key != "seq" or "hq_link" not in member}


def each_member(change, words, answer):
    if words[:2] == ["members", "show"]:
        return change(answer)
    return list(map(change, answer)) if words[:2] == ["members", "list"] else answer


def check_answers(f, answers):
    for code, words, old in answers:
        old = each_member(without_alias, words, each_voter_once(corrected(old)))
        new = answer_to(f.nodes[code], words)
        if f.folder in WITHOUT_LAYERS:
            old = each_member(rewritten, words, old)
            if words == ["members", "list"]:
                old, new = (sorted(rows, key=lambda row: row["id"]) for rows in (old, new))
        found = differences(old, new)
        check(not found, "%s at %s: %s" % (words, code, found[:5]))


def same_answers_and_undo(folder, go_on=lambda f: None, **clock):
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
        go_on(f)
        f.agree()
        f.verify_all()
        f.check_logs()


def test_4e92554():
    same_answers_and_undo("history")


def test_e81728c():
    same_answers_and_undo("e81728c", begins="2027-03-15 00:15")  # before lu's source is overdue


def finish_work(f):
    """The transfer and the application that the release left open come to their ends."""
    fr, lu = f.nodes["fr"], f.nodes["lu"]
    offer, = lu.json("members", "transfers")
    lu.ctl("members", "transfers", "accept", offer["id"])
    wait_until(lambda: any(matches(m, offer["fields"]) for m in members(lu)), HEARD, "arrival")
    check(f.recorded["moving"] not in [m["id"] for m in members(fr)], "the member is in both")
    applicant, = lu.json("members", "applications")
    lu.ctl("members", "applications", "approve", applicant["id"])
    wait_until(lambda: not f.hq.json("members", "applications"), MENDED, "HQ sees the approval")


def restore_backup(f):
    fr = f.nodes["fr"]
    fr.stop()
    os.rename(fr.dir, fr.dir + "-lost")
    f.daemon("restore", os.path.join(f.dir, "fr.backup"), "--dir", fr.dir,
             "--identity", os.path.join(f.dir, "backup.key"))
    os.remove(fr.log)
    kill_at_each_write(fr).start()
    f.hurry_until(lambda: fr.status()["node"]["state"] == "ok", HEARD, "fr is back")


def test_8a51596():
    same_answers_and_undo("8a51596", finish_work, begins="2027-03-15 00:15")


def test_0090720():
    same_answers_and_undo("0090720", finish_work, begins="2027-03-15 00:15")


def know_former_values(f):
    """Version 1.9.0 noted the values that edits replaced, so an old export brings none back."""
    lu = f.nodes["lu"]
    member, = (m for m in members(lu) if m["email"] == "m0.lu@example.org")
    path = write(f, "old.csv", "id,name,notes\n%(id)s,%(name)s,canary-note-lu-0\n" % member)
    lu.ctl("import", path, "--apply", check=False)
    equal([cell["reason"] for row in changes(lu) for cell in row["cells"]], ["earlier-value"])
    finish_work(f)


def test_6317d9b():
    same_answers_and_undo("6317d9b", know_former_values, begins="2027-03-15 00:15")


def test_the_backups():
    if not WIDE:
        not_applicable("the stores need a machine with 64-bit addresses")
        return
    for folder in "8a51596", "0090720", "6317d9b":
        check_backup(folder)


def check_backup(folder):
    with History(folder, begins="2027-03-15 00:15") as f:
        restore_backup(f)
        check_answers(f, [(code, words, old) for code, words, old in f.recorded["answers"]
                          if (code == "fr" and words[0] != "log") or words == ["members", "list"]])
        f.agree()
        f.verify_all()


if __name__ == "__main__":
    if not own_network():
        skip_all("this system does not allow creating a network namespace")
    main(test_4e92554, test_e81728c, test_8a51596, test_0090720, test_6317d9b, test_the_backups)
