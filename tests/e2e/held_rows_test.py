# SPDX-License-Identifier: MPL-2.0
"""An open question holds the rows that it concerns, and the rest of the list is imported."""

import json
import os
import pathlib

from api import equal
from federation import Federation, check, main
from list_server import ListServer, alarms, runs, stops
from questions_test import on_terminal
from workbook_test import DATE, STRUCK, cell, row, sheet, write_workbook, xlsx

FAILED, REJECTS = 1, 4
NAMES = ["Ann Abel", "Bob Ito", "Cid Roy", "Dee Fox", "Eve Lund", "Fay Moss", "Gus Hart"]


def address(name):
    return name.split()[0].lower() + "@example.org"


def listed(header, usual, count=6, **others):
    """Return a list whose rows have the usual cells, unless others are given by first name."""
    return "Name,Email,%s\n" % header + "".join(
        "%s,%s,%s\n" % (name, address(name), others.get(name.split()[0], usual))
        for name in NAMES[:count])


def give(node, text, *options, exits=REJECTS):
    path = pathlib.Path(node.federation.dir, "list.csv")
    path.write_text(text)
    code, out, error = node.ctl("--json", "import", path, *options, check=False)
    check(code == exits, "the import exited with %d: %s%s" % (code, out, error))
    return json.loads(out or error)


def codes(result):
    return [x["code"] for x in result.get("questions", [])]


def stored(node, field):
    return {x["name"].split()[0]: x.get(field) for x in node.json("export")}


def test_a_question_holds_only_its_rows():
    def holds(text, code, added, held):
        result = give(f.hq, text, "--answer", "paid_until = none")
        equal((codes(result), result["added"], result["rejected"]), ([code], added, held))

    with Federation() as f:
        holds(listed("Fee", "10") + "Yhteensa,,60\n", "total-row", 6, 1)
        holds(listed("Membership type", "Regular", Bob="Corporate"), "which-kind", 5, 1)
        holds(listed("Notes", "", Bob="died in May"), "remark", 5, 1)
        holds(listed("Newsletter", "no", Bob="zork"), "unknown-value", 5, 1)
        holds(listed("Status,Date left", "active,", Bob="active,2020-01-31",
                     Cid="active,2021-01-31"), "columns-disagree", 4, 2)
        for heading in "expires", "Paid until":
            holds(listed(heading + ",Role", "2090-12-31,Member", Bob=",Honorary Treasurer"),
                  "empty-cells", 5, 1)

        # A list in which every row waits is not saved again as rejects.
        rejects = pathlib.Path(f.dir, "list.rejects.csv")
        rejects.unlink()
        result = give(f.hq, listed("Membership type", "Corporate"), "--apply", exits=FAILED)
        check(result["questions"][0]["blocking"] and not rejects.exists(), result)

        text = listed("City", "Lyon").replace("Eve", "Former members,,\nEve", 1)
        equal(codes(give(f.hq, text, "--apply")), ["section-heading"])
        give(f.hq, rejects.read_text(), "--apply")  # this file has lost the heading
        equal(sorted(stored(f.hq, "status")), ["Ann", "Bob", "Cid", "Dee"])
        give(f.hq, text, "--apply", "--answer", "left = Former members", exits=0)
        equal(stored(f.hq, "status")["Fay"], "left")


def test_a_held_member_is_not_absent_and_can_unsubscribe():
    for options in ("--absent", "lapse"), ("--mode", "mirror"):
        with Federation() as f:
            header = "Notes,Newsletter"
            give(f.hq, listed(header, ",yes"), "--apply", *options, exits=0)
            text = listed(header, ",yes", Bob="died in May,no")
            headed = text.replace("Fay", "Former members,,,\nFay", 1)
            result = give(f.hq, headed, "--apply", *options)
            equal((result["lapsed"], result["removed"], result["absent"]), (0, 0, 0))
            equal(list(stored(f.hq, "status").values()), ["active"] * 6)
            equal((stored(f.hq, "mail")["Bob"], stored(f.hq, "notes")["Bob"] or ""), ("no", ""))
            bare = text.replace("Bob Ito,bob@example.org,died in May", "Bob Ito (died),,")
            give(f.hq, bare, "--apply", *options, exits=FAILED if "mirror" in options else REJECTS)
            equal(stored(f.hq, "status")["Bob"], "active")
            # An unsubscription applies even if no other row can be imported.
            give(f.hq, listed(header, "died in May,no", count=1), "--apply")
            equal(stored(f.hq, "mail")["Ann"], "no")


def test_a_source_goes_on_past_one_row():
    header, usual = "Status,Newsletter,Joined,Expires", "active,yes,2020-03-14,2090-12-31"
    with Federation() as f, ListServer() as server:
        server.serve(listed(header, usual).encode())
        f.hq.ctl("source", "set", server.link)
        runs(f.hq, added=6)
        for turn, (code, old, new) in enumerate((
                ("unknown-value", "yes", "zork"), ("empty-cells", "yes", ""),
                ("unlikely-year", "2020", "2202"), ("year-99", "2090-12-31", "31/12/99"))):
            server.serve(listed(header, usual, count=7, Gus=usual.replace(old, new),
                                Ann=usual.replace("2090", str(2091 + turn))).encode())
            equal(codes(runs(f.hq, status=REJECTS, added=0, changed=1, rejected=1)), [code])
        equal(alarms(f.hq), ["source-rejected"])
        code, shown = on_terminal(["source", "run"], "2\n", node=f.hq)
        check(code == 0 and "Gus" in stored(f.hq, "status"), "a person is asked at once: " + shown)
        server.serve(listed(header, usual.replace("active", "zork"), count=7).encode())
        stops(f.hq, "question")


def test_a_known_workbook_goes_on_past_marked_rows():
    def book(*rows):
        path = os.path.join(f.dir, "list.xlsx")
        write_workbook(path, xlsx(sheet(row("Name", "Email", "Joined"), *rows)))
        return path

    def person(at, style=None, joined=45366, **more):
        name = NAMES[at] if style is None else cell(NAMES[at], style)
        return row(name, address(NAMES[at]), cell(joined, DATE), **more)

    def run(path, *options):
        code, out, error = f.hq.ctl("--json", "import", path, "--apply", "--absent=lapse", *options,
                                    check=False)
        return code, json.loads(out or error)

    marked = person(0, STRUCK), person(1, more='hidden="1"'), person(2), person(3, joined=2019)
    with Federation() as f:
        equal(run(book(*marked))[0], FAILED)
        equal(run(book(*map(person, range(3))))[0], 0)
        code, result = run(book(*marked, person(4)))
        equal((code, codes(result)), (REJECTS, ["hidden-rows", "struck-rows", "year-as-date"]))
        equal(stored(f.hq, "status"), dict.fromkeys(("Ann", "Bob", "Cid", "Eve"), "active"))
        renamed = row("<r><rPr><strike/></rPr><t>Ann</t></r><r><t> Abel</t></r>")
        equal(run(book(renamed, person(1), person(2), person(4)))[0], FAILED)  # Ann is not absent
        path = book(person(0, STRUCK), person(1), person(2), person(4))
        equal(run(path, "--answer=struck_rows = left")[0], 0)
        equal((run(path)[0], stored(f.hq, "status")["Ann"]), (0, "left"))


def test_new_columns_of_a_source():
    with Federation() as f, ListServer() as server:
        server.serve(listed("Status", "active").encode())
        f.hq.ctl("source", "set", server.link)
        runs(f.hq, added=6)
        header = "Status,Shirt size,Unsubscribed"
        server.serve(listed(header, "active,M,no", Ann="active,L,yes",
                            Bob="active,S,zork").encode())
        runs(f.hq, status=REJECTS, rejected=1, left_out=[])
        equal((stored(f.hq, "mail")["Ann"], stored(f.hq, "Shirt size")["Ann"]), ("no", "L"))

        server.serve(listed(header + ",Paid until", "active,M,no,2090-12-31", count=7,
                            Ann="active,L,yes,2090-12-31", Bob="left,S,no,2090-12-31").encode())
        result = runs(f.hq, status=REJECTS, added=0, rejected=1, left_out=["Paid until"])
        equal((codes(result), stored(f.hq, "status")["Bob"]), (["new-column"], "left"))
        runs(f.hq, "--answer", "expires = Paid until", added=1, left_out=[])
        equal((stored(f.hq, "expires")["Gus"], alarms(f.hq)), ("2090-12-31", []))


if __name__ == "__main__":
    main(*(case for name, case in list(globals().items()) if name.startswith("test_")))
