# SPDX-License-Identifier: MPL-2.0
"""Run the examples of the guides against real daemons (see transcript.py).

Each test does what its page describes only in prose, such as stopping HQ or letting a month pass.
It also waits for the daemons wherever the next output depends on replication.
CHAPTERD_UPDATE_GOLDEN=1 rewrites the output that the pages show."""

import csv
import glob
import json
import os
import re
import shlex
import shutil
import unittest.mock

from checklist import steps_of
from dated import Dated
from federation import (BIN, CLEARED, HEARD, MENDED, Node, check, free_port_pair, main,
                        wait_until)
from transcript import ROOT, Shell, Transcript

GUIDE = "client/doc/guide.md"
TERMINAL_GUIDE = "client/doc/terminal.md"
HQ_GUIDE = "client/doc/hq.md"
TUTORIAL = "daemon/doc/tutorial.md"
RECOVERY_GUIDE = "daemon/doc/recovery.md"
CHAPTER_NAMES = {"fr": "Example Society France", "lu": "Example Society Luxembourg",
                 "lyon": "Example Society Lyon", "sw": "Example Society Switzerland"}
COUNTRIES = {"lyon": "FR", "sw": "CH"}
# Values that the guide for HQ uses without first showing them in any output.
FINGERPRINT = "c9c6188a316dc24f"
VOTER_ID = "01c3a083-2565-7918-8050-180cdefd4be8"


class Society(Dated):
    """The federation of the examples. Every chapterd command shares one fake clock, including the
    commands that a page runs. chapterctl uses the real date, so no sample membership expires."""

    def __init__(self):
        super().__init__("Example Society")
        self.bin = self.path("bin")
        os.mkdir(self.bin)
        os.symlink(os.path.abspath(os.path.join(BIN, "chapterctl")), self.path("bin/chapterctl"))
        daemon = [*super().run_under(Node(self, "hq")), os.path.abspath(BIN + "/chapterd")]
        self.write("bin/chapterd", '#!/bin/sh\nexec %s "$@"\n' % shlex.join(daemon), 0o700)
        self.write("bin/sudo", '#!/bin/sh\nexec "$@"\n', 0o700)  # The test owns its daemons.

    def run_under(self, node):
        return []  # bin/chapterd sets the clock.

    def path(self, name):
        return os.path.join(self.dir, name)

    def write(self, name, text, mode=0o600):
        with open(self.path(name), "w", encoding="utf-8") as file:
            file.write(text)
        os.chmod(self.path(name), mode)

    def page(self, path, values, default_node="nowhere", directory=None):
        """Open a page. Commands with a plain "$" prompt talk to default_node."""
        shell = Shell(directory or self.dir, {
            **os.environ, "PATH": self.bin + os.pathsep + os.environ["PATH"],
            "LC_ALL": "C.UTF-8", "LANG": "C.UTF-8", "LANGUAGE": "en"})
        return Transcript(path, shell, values,
                          lambda code: self.path((code or default_node) + "/control.sock"))

    def chapter(self, code, token=None):
        token = token or self.invite(code, "--name", CHAPTER_NAMES[code],
                                     "--country", COUNTRIES.get(code, code.upper()))
        return self.join(code, listen=False, token=token)

    def hq_address(self):
        return {"192.0.2.10:7440": "127.0.0.1:%d" % self.hq.port}

    def in_sync(self):
        self.agree(origins=len(self.nodes))
        self.hq_has_all()

    def count_date(self, date, missing=()):
        """Let the date begin. Wait until HQ has compared the tallies that can arrive."""
        self.in_sync()
        self.pass_to(date)
        wait_until(lambda: all(row["compared"] for row in self.signed(date, missing)["chapters"]
                               if row["chapter"] not in missing), HEARD, "HQ compares the tallies")


class Unfounded(Society):
    """For the tutorial, which founds the federation itself."""

    def found(self):
        pass


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


def sample_spreadsheet():
    """Return the table of members that the secretaries' guide shows, as CSV."""
    table = re.search(r"^\| First name .*?\n\n", read(GUIDE), re.MULTILINE | re.DOTALL)[0]
    rows = [row.strip("| ").split(" | ") for row in table.splitlines() if row.startswith("| ")]
    return "".join(",".join(row) + "\n" for row in rows)


def corrected_spreadsheet():
    return sample_spreadsheet().replace("ines.example.org", "ines@example.org")


def wait_for_state(node, state):
    wait_until(lambda: node.ask("status")["node"]["state"] == state, HEARD,
               "%s is %s" % (node.code, state))
    f = node.federation
    f.hurry_to(f.now() + 7)  # the verdict counts alarms and notices, some of which wait for 5 s
    f.hurry_until(lambda: "out of date" not in node.ctl("status")[1].splitlines()[0], HEARD,
                  node.code + " hears from all")


def is_held(node):
    return node.ask("status")["node"]["held"]["current"]


def wait_for_transfers(node, count):
    wait_until(lambda: len(node.ask("transfers.list")["transfers"]) == count, CLEARED,
               "%s lists %d transfers" % (node.code, count))


def test_terminal_guide():
    with Society() as f, f.page(TERMINAL_GUIDE, {"/var/backups/chapterd": f.dir}, "fr") as page:
        lu, fr = f.chapter("lu"), f.chapter("fr")
        f.in_sync()
        wait_for_state(fr, "ok")
        f.write("members.csv", sample_spreadsheet())
        page.run("import members.csv", status=4)
        page.run("import members.csv --apply", status=4)
        f.write("members.csv", corrected_spreadsheet())

        page.run("members transfer ")
        wait_for_transfers(lu, 1)
        page.run("transfers accept")
        wait_for_transfers(lu, 0)
        wait_for_transfers(fr, 0)

        page.run("tiers set")
        f.hq.stop()
        wait_for_state(fr, "alone")
        page.run("members edit")
        f.hq.start()
        f.in_sync()
        wait_for_state(fr, "ok")


def test_guide_for_headquarters():
    with Society() as f:
        fingerprint = {FINGERPRINT: f.hq.status()["node"]["federation"][:16]}
        with f.page(HQ_GUIDE, {**fingerprint, **f.hq_address(), "/srv": f.dir}) as page:
            page.run("invite fr")
            fr, lu = f.chapter("fr", page.real_value("chapterd1.")), f.chapter("lu")
            f.write("members.csv", corrected_spreadsheet())
            fr.ctl("import", f.path("members.csv"), "--apply")
            lu.add(name="Anna Weber", email="anna@example.org", country="FR")
            lu.add(name="Luc Schmit", email="luc@example.org", country="LU")
            lu.add(name="Example Library", kind="organization", country="LU")
            f.in_sync()
            f.all_current([f.hq])

            page.run("days list")
            f.count_date("2031-07-01")
            f.count_date("2031-07-15")
            page.run("days close 2031-07-15")
            f.in_sync()

            page.run_until("days close 2031-09-01")
            f.count_date("2031-08-01")
            f.count_date("2031-09-01")

            page.run("> roll.csv")
            with open(f.path("roll.csv"), encoding="utf-8") as file:
                # A roll is in random order. The page shows the proof of voter number 1.
                page.values[VOTER_ID] = next(csv.DictReader(file))["id"]
            page.run("roll check")
            del page.values[VOTER_ID]  # Later output may name the same member.
            f.in_sync()
            lu.stop()
            f.count_date("2031-10-01", missing=["lu"])
            page.run("days close 2031-10-01", status=1)
            page.run("days close 2031-10-01")
            lu.start()
            f.in_sync()
            f.all_current([f.hq])
            page.run("counts --by region")
            merge_chapters(f, page)
            close_a_chapter(f, page)
            correct_a_code(f, page)


def new_chapter(f, code, *names):
    node = f.chapter(code)
    for name in names:
        node.add(name=name, email=name.split()[0].lower() + "@example.org", phone="555 0100")
    f.agree()
    f.hq_has_all()
    f.hurry_until(lambda: is_held(node), 700, "a held backup")  # `dissolve` mentions it
    return node


def members_of(node):
    return {member["name"]: member.get("phone")
            for member in node.json("members", "list", "--chapter", node.code)}


def merge_chapters(f, page):
    fr, lyon = f.nodes["fr"], new_chapter(f, "lyon", "Yves Roux", "Rose Blanc")
    page.run("members transfer --all")
    wait_for_transfers(fr, 2)
    f.agree()
    page.run("accept all")
    wait_for_transfers(lyon, 0)
    wait_for_transfers(fr, 0)
    f.in_sync()
    f.all_current([f.hq])
    page.run("dissolve lyon --into fr --wait")
    lyon.stop()
    check(members_of(fr)["Yves Roux"] == "555 0100", "a merger keeps private fields")


def close_a_chapter(f, page):
    fr = f.nodes["fr"]
    f.nodes["lu"].stop()
    wait_until(lambda: not f.hq.ask("chapters.dissolve", chapter="lu")["current"], HEARD,
               "HQ notices that lu is gone")
    page.run("dissolve lu --into fr")
    wait_for_transfers(fr, 3)
    page.run("accept all", status=1)
    wait_for_transfers(fr, 1)
    page.run("merge all")
    page.run("dissolve lu --wait")
    check("Luc Schmit" in members_of(fr), "a closure passes the members on")


def correct_a_code(f, page):
    sw = new_chapter(f, "sw", "Urs Meier")
    cuts = f.hq.counters()["cuts"]
    page.run("invite ch")
    wait_until(lambda: f.hq.counters()["cuts"] > cuts, MENDED, "HQ reopens its ports")
    sw.stop()
    page.run("chapterd join")
    ch = f.nodes["ch"] = Node(f, "ch")
    ch.start().wait_roster()
    f.agree()
    page.run("import sw.csv")
    f.agree()
    f.hq_has_all()
    page.run("dissolve sw")
    check(members_of(ch) == {"Urs Meier": "555 0100"}, "the new code has the members")


def test_tutorial():
    with Unfounded() as f:
        hq, fr = Node(f, "society/hq"), Node(f, "society/fr")
        values = {"/tmp/society": f.path("society"),
                  "127.0.0.1:7440": "127.0.0.1:%d" % free_port_pair()}
        with f.page(TUTORIAL, values, directory=ROOT) as page:
            page.run_until("counts")
            f.hq = hq
            f.hq_has_all()
            with open(f.path("society/samples/expected.json")) as file:
                expected = json.load(file)["by_chapter"]["fr"] + 6  # Zoé and five.csv
            counted = [node.ask("counts")["memberships"] for node in (hq, fr)]
            check(counted == [expected] * 2, "the nodes count %s, not %d" % (counted, expected))

            page.run_until("status")
            f.pass_to("2031-06-20 12:30")
            f.write_clock("hq")  # which both of the page's daemons use
            wait_until(lambda: is_held(hq), MENDED, "fr holds HQ's backup")
            wait_until(lambda: all(peer["sent"] == peer["stored"] == peer["verified"]
                                   for peer in hq.ask("status")["peers"]),
                       MENDED, "fr confirms HQ's changes")
            wait_until(lambda: "all is well" in hq.ctl("status")[1], HEARD, "HQ hears from fr")


def follow(heading, number, node, paper=None):
    """Type the lines of one step of the recovery guide.  The test's node stands in for the
    service, so every command gets its directory."""
    f = node.federation
    blocks = steps_of(os.path.join(ROOT, RECOVERY_GUIDE), heading)[number].blocks
    output = ""
    for line in "".join(block.text for block in blocks).splitlines():
        match [f.path(word) if word.endswith(".backup") else word for word in line.split()]:
            case ["sudo", "apt", "install", _]:
                pass
            case ["sudo", "systemctl", "stop", "chapterd"]:
                node.stop()
            case ["sudo", "systemctl", *verb, "chapterd"] if verb[-1] in ("start", "--now"):
                node.start()
            case ["sudo", "chapterd", *words]:
                f.daemon(*words, "--dir", node.dir, stdin=paper + "\n\n")
            case ["sudo", "chapterctl", *words]:
                output += node.ctl(*words)[1]
            case _:
                check(False, "an unknown command: " + line)
    return output


def lose_disk(node):
    f = node.federation
    f.hurry_until(lambda: is_held(node), 700, "a held backup")
    members = node.json("export", "--chapter", node.code)
    node.kill()
    shutil.rmtree(node.dir)
    return members


def restore_a_chapter(f, fr):
    heading, paper = "Restore a chapter", fr.paper
    members = lose_disk(fr)
    with unittest.mock.patch.dict(os.environ, SUDO_UID="1234", SUDO_GID="1234"):
        follow(heading, 1, f.hq)
    check(os.stat(f.path("fr.backup")).st_uid == (os.geteuid() or 1234), "only root can mail it")
    follow(heading, 2, fr, paper)
    follow(heading, 3, fr)
    f.hurry_until(lambda: "recovering" not in follow(heading, 4, fr), HEARD, "fr has recovered")
    check(fr.json("export", "--chapter", "fr") == members and members[0]["city"], members)
    check(fr.paper == paper, "the paper is no longer valid")


def restore_hq(f, fr):
    heading, hq = "Restore HQ", f.hq
    hq.add(name="Hanna Quist", email="hanna@example.org", phone="555 0100")
    members = lose_disk(hq)
    follow(heading, 1, fr)
    follow(heading, 2, hq, f.recovery_key)
    check("recovering" in follow(heading, 3, hq), "HQ waits for its recovery key")
    wait_until(lambda: [peer["state"] for peer in hq.ask("status")["peers"]] == ["up"],
               HEARD, "fr connects to the restored HQ")
    follow(heading, 4, hq, f.recovery_key)
    wait_until(lambda: "recovering" not in follow(heading, 5, hq), HEARD, "HQ has recovered")
    check(hq.json("export", "--chapter", "hq") == members and members[0]["phone"], members)


def test_recovery_guide():
    with Society() as f, f.page(RECOVERY_GUIDE, {"/srv": f.dir, **f.hq_address()}) as page:
        f.hq.answer_grace()
        fr = f.chapter("fr")
        f.write("members.csv", corrected_spreadsheet())
        f.write("recovery-key.txt", f.recovery_key + "\n")
        fr.ctl("import", f.path("members.csv"), "--apply")
        f.in_sync()
        restore_a_chapter(f, fr)
        f.in_sync()
        restore_hq(f, fr)
        f.in_sync()

        page.run("chapters rekey")
        fr.stop()
        shutil.rmtree(fr.dir)
        f.write("token.txt", page.real_value("chapterd1.") + "\n")
        page.run("chapterd join")
        fr.start().wait_roster()
        f.in_sync()
        wait_for_state(fr, "ok")
        page.run("members list")

        replace_a_secretary(f, page)
        page.run("keys rotate")
        f.in_sync()


def replace_a_secretary(f, page):
    fr = f.nodes["fr"]
    page.run_until("chapters rekey")
    zoe = next(x["id"] for x in fr.json("export") if x["name"] == "Zoé Durand")
    fr.ctl("members", "edit", zoe, "email=newer@example.org")
    f.in_sync()
    before = {x["id"]: (x["email"], x["city"]) for x in fr.json("export")}
    old_paper = fr.paper
    fr.stop()
    shutil.rmtree(fr.dir)

    page.run("chapterd join")
    fr.start().wait_roster()
    f.in_sync()
    wait_for_state(fr, "ok")
    page.run("import members.csv")
    fr.ctl("backup", f.path("fr-new.backup"))
    check({x["id"]: (x["email"], x.get("city")) for x in fr.json("export")} == before,
          "the import brings back the cities, and keeps the newer address")
    for key, code in ((old_paper, 1), (fr.paper, 0)):
        restored = f.daemon("restore", f.path("fr-new.backup"), "--dir", f.path("trial"),
                            "--identity", "-", stdin=key, check=False)
        check(restored[0] == code, "only the new key opens the backup: %s" % (restored,))
    f.in_sync()


def test_bold_words_are_labels_of_the_web_ui():
    scripts = "".join(map(read, glob.glob(os.path.join(ROOT, "client/web/page/*.js"))))
    for path in (GUIDE, HQ_GUIDE):
        labels = {" ".join(bold.split())
                  for bold in re.findall(r"\*\*(.+?)\*\*", read(path), re.DOTALL)}
        unknown = [label for label in sorted(labels) if '"%s"' % label not in scripts
                   and '"%s"' % re.sub(r"\d+", "{count}", label) not in scripts]
        check(not unknown, "%s names labels that the web UI lacks: %s" % (path, unknown))


def test_guide_for_secretaries_has_no_commands():
    commands = re.findall(r"```.*|.*\b(?:chapterctl|sudo)\b.*", read(GUIDE))
    check(not commands, "these lines of %s belong in %s: %s" % (GUIDE, TERMINAL_GUIDE, commands))


if __name__ == "__main__":
    main(test_terminal_guide, test_guide_for_headquarters, test_tutorial, test_recovery_guide,
         test_bold_words_are_labels_of_the_web_ui, test_guide_for_secretaries_has_no_commands)
