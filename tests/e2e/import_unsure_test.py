# SPDX-License-Identifier: MPL-2.0
"""Old lists, old answers and damaged cells do not lead an import to a wrong result."""

import json

from dated import Dated
from federation import check, main
from import_test import FAILED, OK, REJECTS, write
from transfers_test import answer, offer, own, sees
from workbook_test import MONTH, STRUCK, Lists, cell, ods, ods_cell, ods_row, row, sheet, xlsx


def imported(node, path, wanted, *options):
    code, out, err = node.ctl("--json", "import", path, *options, check=False)
    check(code == wanted, "exit %d\n%s%s" % (code, out, err))
    return json.loads(out or err)


def texts(result, code):
    return [notice["text"] for notice in result["notices"] if notice["code"] == code]


def test_a_transferred_member_is_not_added_again():
    with Dated() as f:
        fr, lu = f.hq, f.join("lu")
        member = fr.add(name="Nora Petit", email="nora@example.org")["id"]
        removed = fr.add(name="Luc Roy", email="luc@example.org")["id"]
        export = write(f, "export.csv", fr.ctl("export")[1])
        fr.ctl("members", "remove", removed, "--confirm")
        f.agree()
        answer(lu, "accept", offer(fr, lu, member))
        sees(lu)
        sees(fr)
        for text in (None, "name,email\nN. Petit,Nora@example.org\n",
                     "name,city\nNora Petit,Lyon\n"):
            path = export if text is None else write(f, "list.csv", text)
            for options in ((), ("--apply",)):
                result = imported(fr, path, OK, "--answer=accept = changes-wait", *options)
                check([x["code"] for x in result["notices"]].count("gone") == 1, result)
        # This may be a namesake, so somebody must look at the row.
        result = imported(fr, write(f, "list.csv", "external_id,name\nM7,Nora Petit\n"), REJECTS)
        with open(result["rejects_file"], encoding="utf-8") as file:
            check("transferred to chapter lu" in file.read(), result)
        check([m["name"] for m in own(fr)] == ["Luc Roy"], "only a removed member is added again")
        result = imported(fr, write(f, "others.csv", "name,email\nPaul Petit,nora@example.org\n"
                                    "Nora Petit,petit@example.com\n"), REJECTS)
        check(result["added"] == result["rejected"] == 1, "a new address may be hers")
        fr.add(name="Nora Petit", email="nora@example.org")
        imported(fr, write(f, "back.csv", "name,email\nNora Petit,nora@example.org\n"), OK)
        check(len(own(fr)) == 2 and len(own(lu)) == 1, own(fr))


def test_remembered_dates_are_checked():
    with Lists() as f:
        def run(header, dates, wanted, *options):
            return imported(f.hq, write(f, "list.csv", "name,email,%s\n" % header + "".join(
                "%s,%s@example.org,%s\n" % (name, name[:3], date)
                for name, date in zip(("Ann Abel", "Bob Ito", "Cid Roy"), dates))),
                wanted, "--answer=accept = changes-wait", *options)

        def asks(code, header, dates):
            question, = run(header, dates, FAILED)["questions"]
            check(question["code"] == code, question)
            for choice in question["choices"]:
                out = f.hq.ctl("--json", "import", f.dir + "/list.csv", "--answer",
                               choice["answer"], check=False)
                check('"%s"' % code not in out[1] + out[2], choice)

        year_first, day_first = ("24/03/05", "23/11/02"), ("14/03/21", "05/07/22")
        run("joined", year_first, OK, "--apply", "--answer=dates = ymd")
        run("joined", ("22/04/09", "24/01/15"), OK)
        asks("date-order", "joined", day_first)
        run("joined", day_first, OK, "--apply", "--answer=dates = dmy")
        run("joined", ("03/04/2021",), OK)
        asks("date-order", "joined", year_first)
        asks("date-order", "joined", ("03/14/2021", "04/25/2021", "13/04/2021"))

        run("Member since", ("2010-03-04",), OK, "--apply", "--answer=calendar = ethiopian")
        told = texts(run("Member since", ("2011-03-04",), OK), "calendar-remembered")
        check(len(told) == 1 and "2011-03-04 is read as 2018-11-13" in told[0], told)
        asks("which-calendar", "Member since", ("2011-03-04", "2012-01-31"))
        run("Member since", ("2010-03-04",), OK, "--apply", "--answer=calendar = gregorian")
        asks("which-calendar", "Member since", ("2011-03-04", "2012-13-02"))


def test_cells():
    with Lists() as f:
        for header, good in (("Status", "active"), ("Expires", "2091-12-31"),
                             ("Newsletter", "no"), ("Date left", "2020-01-31")):
            for error in ("#N/A", "#####"):
                parts = xlsx(sheet(row("Name", header), row("Ann Abel", good),
                                   row("Bob Ito", '<c t="e"><v>%s</v></c>' % error)))
                code, out, err = f.run(parts, "--apply")
                check(code == REJECTS or '"unknown-value"' in err, (header, error, out, err))
                f.lacks("Bob")
        f.imports(xlsx(sheet(row("Name", "Expires"), row("Bob Ito", "#N/A"))), "empty = #N/A")
        f.has("Bob Ito", expires=None)

        f.imports(xlsx(sheet(row("name", "joined", "expires"),
                             row("Cid Roy", cell(43891, MONTH), cell(54758, MONTH)))))
        f.has("Cid Roy", joined="2020-03-01", expires="2049-12-31")
        dates = {"Dee Fox": ("2049-12-01", "Dec 49", "2049-12-31"),
                 "Eve Lund": ("2049-01-01", "01/2049", "2049-01-31"),
                 "Fay Moss": ("2049-01-01", "2049", "2049-12-31"),
                 "Gus Hart": ("2049-01-01", "1 Jan", "2049-01-01"),
                 "Hal Iver": ("2049-03-14", "14/03", "2049-03-14")}
        f.imports(ods("<table:table>%s</table:table>" % (ods_row("name", "expires") + "".join(
            ods_row(name, ods_cell(shown, 'office:value-type="date" office:date-value="%s"' % day))
            for name, (day, shown, _) in dates.items()))))
        for name, (_, _, expires) in dates.items():
            f.has(name, expires=expires)

        parts = xlsx(sheet(row("name", "email"), row("Ida Jung", "ida@example.org"),
                           row(cell("Jon Katz", STRUCK), "jon@example.org")))
        check("column-kept" not in f.imports(parts, "struck_rows = left"), "no custom field")
        f.has("Jon Katz", status="left", gone=None)

        told = texts(imported(f.hq, write(
            f, "contacts.csv", "Name,E-mail 1 - Type,E-mail 1 - Value\n"
            "Kim Lowe,* Home,kim@example.org ::: lowe@example.org\n"), OK), "values-left-out")
        check(len(told) == 1 and "lowe@example.org" in told[0], told)


if __name__ == "__main__":
    main(test_a_transferred_member_is_not_added_again, test_remembered_dates_are_checked,
         test_cells)
