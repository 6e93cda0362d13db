# SPDX-License-Identifier: MPL-2.0
"""Check that a file holds the same whether its command ran at a terminal or in a pipe, and that
its content matches its name."""

import csv
import json
import os
import re
import shlex
import zipfile
from pathlib import Path

from console import Console
from dated import Dated
from federation import BIN, HEARD, Federation, check, main

DUES, ELECTION = "2031-07-01", "2031-07-02"
# A terminal would show these texts escaped or cut.
NOTE = "pays in cash\nask for Nora"
LONG_NAME = "Wolfeschlegelsteinhausenbergerdorff-Hohenzollern von und zu \u200fSigmaringen " * 2
LIST = 'name,email,notes\nAda Lovelace,no address,"%s"\n' % NOTE
# The commands whose usage names a FILE that they do not write.
READERS = {"certificate", "config check", "feeds import", "import review", "roll check",
           "source set"}


def unchanged(path):
    return path.read_bytes()


def cells(path):
    """A workbook holds the time at which it was written, in its other parts and in the column
    `updated`."""
    with zipfile.ZipFile(path) as book:
        return {name: re.sub(rb"<t>\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ</t>", b"<t>TIME</t>",
                             book.read(name))
                for name in book.namelist() if name.startswith("xl/")}


def shape(path):
    """The figures of a report change from moment to moment."""
    text = path.read_text(encoding="utf-8")
    report = json.loads(text)
    del report["settings"]["settings"]["store_used"]
    return list(report), report["versions"], report["settings"], text.count("\x1b")


def restored_members(f):
    def read(path):
        f.daemon("restore", str(path), "--dir", str(path) + ".node")
        store = Path(str(path) + ".node", "db", "data.mdb").read_bytes()
        return [text.encode() in store for text in (NOTE, LONG_NAME.strip())]
    return read


def feeds_in(f):
    """A feeds file holds the time at which it was written."""
    return lambda path: (path.stat().st_size, f.hq.json("feeds", "import", str(path))["feeds"])


def writers(f):
    """Return the name of each command, its words, the file that it writes and how to read it."""
    formats = re.search(r"one of (.*), not", f.hq.ctl("export", "--for", "?", check=False)[2])[1]
    return [
        *(("export", "export --for %s -o out" % name, "out",
           cells if name == "excel" else unchanged) for name in formats.split(", ")),
        ("export", "export -o out.xlsx", "out.xlsx", cells),
        ("export", "--json export -o out.json", "out.json", unchanged),
        ("export", "export >out", "out", unchanged),
        ("export", "export --for excel >out", "out", cells),
        ("members list", "members list >out", "out", unchanged),
        ("members list", "--csv members list >out", "out", unchanged),
        ("roll export", "roll export %s >out" % ELECTION, "out", unchanged),
        ("dues", "--csv dues %s >out" % DUES, "out", unchanged),
        ("counts certificate", "counts certificate %s -o out" % DUES, "out", unchanged),
        ("import", "import list.csv --apply || [ $? = 4 ]", "list.rejects.csv", unchanged),
        ("backup", "backup out", "out", restored_members(f)),
        ("chapters backup", "chapters backup fr out", "out", unchanged),
        ("feeds export", "feeds export out", "out", feeds_in(f)),
        ("report", "report out", "out", shape),
    ]


def commands_with_files(node):
    names = re.findall(r"(?m)^  ([a-z-]+(?: [a-z]+)?)  ", node.ctl("help", "all")[1])
    return {name for name in names
            if "FILE" in node.ctl("help", *name.split())[1].split("\n\n")[0]}


def test_a_terminal_changes_no_file():
    with Dated() as f, Console(f.dir, os.path.abspath(BIN) + ":" + os.defpath,
                               CHAPTERD_SOCKET=f.hq.socket) as console:
        f.hq.add(name=LONG_NAME.strip(), email="w@example.org", notes=NOTE, joined="2020-01-31")
        f.hq.add(name="Zoé Durand", email="zoe@example.org", mail="no", joined="2020-01-31")
        f.hq.ctl("days", "declare", DUES, "--for", "dues", "--currency", "EUR",
                 "--rate", "individual=10")
        f.hq.ctl("days", "declare", ELECTION, "--for", "election")
        for date in (DUES, ELECTION):
            f.pass_to(date)
            f.signed(date)
            f.hq.ctl("days", "close", date)
        fr = f.join("fr")
        f.hurry_until(lambda: fr.status()["node"]["held"]["current"], HEARD, "HQ holds a backup")
        f.hurry_to(f.now() + HEARD)  # a certificate needs the chapter's heartbeat

        cases = writers(f)
        untested = commands_with_files(f.hq) - READERS - {case[0] for case in cases}
        check(not untested, "add these commands to writers() or READERS: %s" % untested)
        for number, (_, words, name, read) in enumerate(cases):
            contents = []
            for place, ending in (("terminal", ""), ("pipe", " </dev/null 2>&1 | cat")):
                folder = Path(f.dir, "%s%d" % (place, number))
                folder.mkdir()
                Path(folder, "list.csv").write_text(LIST, encoding="utf-8")
                console.paste("set -o pipefail; cd %s; { chapterctl %s; }%s" % (
                    shlex.quote(str(folder)), words, ending))
                contents.append(read(folder / name))
            check(contents[0] and contents[0] == contents[1], "%s: %s" % (words, contents))

        with open(os.path.join(f.dir, "terminal0", "out"), encoding="utf-8-sig") as file:
            check(NOTE in [row["notes"] for row in csv.DictReader(file)], "the note was altered")
        check("cannot be shown" in console.paste("chapterctl export --for excel", status=2),
              "a workbook must not go to the screen")


def test_the_ending_chooses_the_format():
    with Federation() as f:
        f.hq.add(name="Zoé Durand")

        def export(name, *words):
            path = Path(f.dir, name)
            said = f.hq.ctl("export", "-o", str(path), *words)[2]
            return zipfile.is_zipfile(path), "Change its ending" in said

        for name, words, expected in (
                ("a.xlsx", [], (True, False)), ("A.XLSX", [], (True, False)),
                ("a.csv", [], (False, False)), ("a.xlsx.txt", [], (False, False)),
                ("xlsx", [], (False, False)), ("a.json", ["--json"], (False, False)),
                ("b.xlsx", ["--for", "plain"], (False, True)),
                ("c.xlsx", ["--json"], (False, True)), ("d.xlsx", ["--csv"], (False, True)),
                ("b.csv", ["--for", "excel"], (True, True)),
                ("a.ods", [], (False, True)), ("a.xls", [], (False, True))):
            check(export(name, *words) == expected, "%s %s: not %s" % (name, words, expected))
        check(f.hq.json("import", os.path.join(f.dir, "a.xlsx"))["same"] == 1, "a.xlsx differs")


if __name__ == "__main__":
    main(test_a_terminal_changes_no_file, test_the_ending_chooses_the_format)
