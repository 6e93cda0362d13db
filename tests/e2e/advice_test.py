# SPDX-License-Identifier: MPL-2.0
"""Check that a command which a message suggests can be pasted, and acts on the right node.

Node.ctl() in federation.py also checks the advice in the output of every other test."""

import json
import os
import re
from pathlib import Path

from console import Console
from federation import BIN, HEARD, Federation, advice_without_node, check, main, wait_until

# A command, with the lines that continue it, up to the end of its sentence.
COMMAND = r"chapterctl (?:.*\\\n)*.*?(?=\.?$|\. )"


def console_beside(f):
    """Open a console in which a plain chapterctl talks to HQ, as on HQ's server."""
    return Console(f.dir, os.path.abspath(BIN) + ":" + os.defpath, CHAPTERD_SOCKET=f.hq.socket)


def suggested(screen, words):
    found = [x for x in re.findall(COMMAND, screen, re.MULTILINE)
             if words in " ".join(x.replace("\\\n", "").split())]
    check(found, "no whole command has %r:\n%s" % (words, screen))
    return found[0]


def test_pasted_advice_acts_on_its_node():
    with Federation() as f, console_beside(f) as console:
        f.keeps_papers = False
        fr = f.join("fr")
        # The quotes and the length make the command span several lines.
        os.symlink("fr", os.path.join(f.dir, "the secretary's folder, with a rather long name."))
        program = "chapterctl --dir \"$PWD/the secretary's folder, with a rather long name.\" "
        Path(f.dir, "list.csv").write_text("name\nAnna Weber\nKarim Benali\n")
        f.hq.ctl("import", os.path.join(f.dir, "list.csv"), "--apply")

        screen = console.paste(program + "import list.csv --apply")
        advice = re.search(r"(?s)chapterctl -s.*undo\s+(?:\\\s+)?1", screen)[0]
        check("\\\n" in advice, "the command must be continued:\n" + screen)
        console.paste(advice)
        check([len(node.json("export")) for node in (f.hq, fr)] == [2, 0], screen)

        # This advice comes from the daemon.
        console.paste(suggested(console.paste("chapterctl --dir fr status || true"), "keys backup")
                      + " >key.txt")
        keys = [bool(node.json("keys", "show")["backup_key"]) for node in (f.hq, fr)]
        check(keys == [False, True], "the key was saved at the wrong node")


def test_advice_for_another_node_is_unchanged():
    with Federation() as f:
        said = f.join("fr").ctl("invite", "lu", check=False)[2]
        check("ask HQ to run: chapterctl invite" in said, said)
        said = f.nodes["fr"].ctl("classes")[2]
        check("at HQ: chapterctl classes set" in said, said)
        said = f.hq.ctl("classes")[2]
        check("at HQ: chapterctl -s %s classes set" % f.hq.socket in said, said)


def test_a_remark_has_a_line_of_its_own():
    with Federation() as f, console_beside(f) as console:
        member = f.hq.add(name="Anna Weber")["id"]
        f.hq.ctl("offices", "add", "seat=chair", "holder=Anna Weber", "ends=2099-06-30")
        screen = console.paste("chapterctl --dir hq members erase %s </dev/null || true" % member)
        check(re.search(r"(?m)^ +\(run this, unless", screen), screen)
        console.paste(suggested(screen, "offices remove"))
        check(not f.hq.json("offices", "list"), "the office is still there")


def test_members_texts_are_unchanged():
    with Federation() as f:
        note = "I ran chapterctl import undo 1 twice"
        member = f.hq.add(name="Anna Weber", notes=note)["id"]
        for words in (["members", "show", member], ["members", "history", member], ["export"]):
            check(note in f.hq.ctl(*words, advises=False)[1], "%s alters the note" % words)
        path = os.path.join(f.dir, "my chapterctl export.csv")
        said = f.hq.ctl("export", "-o", path, advises=False)[2]
        check(path in said, said)


def test_the_log_and_the_messages_of_chapterd():
    with Federation() as f:
        fr = f.join("fr")
        f.agree()
        fr.ctl("backup", os.path.join(f.dir, "fr.backup"))
        f.hq.stop()
        wait_until(lambda: " explain hq" in Path(fr.log).read_text(), HEARD, "advice in the log")
        log = Path(fr.log).read_text()
        check("chapterctl -s %s explain hq" % fr.socket in log, log)
        check(not advice_without_node(log), log)
        fr.ctl("report", os.path.join(f.dir, "report"))
        report = json.dumps(json.loads(Path(f.dir, "report").read_text())["log"])
        check("chapterctl explain hq" in report and "control.sock" not in report, report)

        said = "".join(f.daemon("restore", os.path.join(f.dir, "fr.backup"),
                                "--dir", os.path.join(f.dir, "new"))[1:])
        check("chapterctl -s %s/new/control.sock status" % f.dir in said, said)


if __name__ == "__main__":
    main(test_pasted_advice_acts_on_its_node, test_advice_for_another_node_is_unchanged,
         test_a_remark_has_a_line_of_its_own, test_members_texts_are_unchanged,
         test_the_log_and_the_messages_of_chapterd)
