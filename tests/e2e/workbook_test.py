# SPDX-License-Identifier: MPL-2.0
"""A workbook is imported as it appears on screen, and what the screen hides raises a question."""

import json
import os
import zipfile
from xml.sax.saxutils import escape, quoteattr

from federation import Federation, check, main
from import_test import FAILED, OK, REJECTS, members
from page_server import page_of

MAIN = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
TYPES = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
MC = 'xmlns:mc="http://schemas.openxmlformats.org/markup-compatibility/2006"'
FORMATS = ["dd/mm/yyyy", '0#" "##" "##" "##" "##', '"FR-"0000', '#,##0" EUR"', "mmm\\-yy"]
DATE, FRENCH, PREFIXED, AMOUNT, MONTH, STRUCK = range(1, 7)
STYLES = (
    '<styleSheet xmlns="%s" %s><numFmts>%s</numFmts><fonts><mc:AlternateContent><mc:Choice><font>'
    '<strike/></font></mc:Choice><mc:Fallback><font><strike val="0"/></font></mc:Fallback>'
    '</mc:AlternateContent><font><strike/></font></fonts><cellXfs><xf/>%s<xf fontId="1"/></cellXfs>'
    "<dxfs><dxf/><dxf><font><strike/></font></dxf></dxfs></styleSheet>" % (
        MAIN, MC,
        "".join('<numFmt numFmtId="%d" formatCode=%s/>' % (164 + i, quoteattr(code))
                for i, code in enumerate(FORMATS)),
        "".join('<xf numFmtId="%d"/>' % (164 + i) for i in range(len(FORMATS)))))
RULE = '<conditionalFormatting><cfRule dxfId="1"/></conditionalFormatting>'


def cell(value, style=0):
    if value is None:
        return "<c/>"
    if isinstance(value, int):
        return '<c s="%d"><v>%d</v></c>' % (style, value)
    if value.startswith("<c"):
        return value
    text = value if value.startswith("<r>") else "<t>%s</t>" % escape(value)
    return '<c s="%d" t="inlineStr"><is>%s</is></c>' % (style, text)


def row(*values, more=""):
    return "<row %s>%s</row>" % (more, "".join(map(cell, values)))


def sheet(*rows, merged="", before="", after=""):
    return '<worksheet xmlns="%s">%s<sheetData>%s</sheetData><mergeCells>%s</mergeCells>%s' \
        "</worksheet>" % (MAIN, before, "".join(rows),
                          "".join('<mergeCell ref="%s"/>' % r for r in merged.split()), after)


def relations(*targets):
    return "<Relationships>%s</Relationships>" % "".join(
        '<Relationship Id="r%d" Type="%s/%s" Target="%s"/>' % (i, TYPES, kind, target)
        for i, (kind, target) in enumerate(targets))


def xlsx(*sheets, book=""):
    """Return the parts.  The sheets are named S0, S1 and so on."""
    return {
        "_rels/.rels": relations(("officeDocument", "xl/book.xml")),
        "xl/book.xml": '<workbook xmlns="%s" xmlns:r="%s"><sheets>%s</sheets>%s</workbook>' % (
            MAIN, TYPES,
            "".join('<sheet name="S%d" r:id="r%d"/>' % (i, i + 1) for i in range(len(sheets))),
            book),
        "xl/_rels/book.xml.rels": relations(
            ("styles", "looks.xml"), *(("worksheet", "s%d.xml" % i) for i in range(len(sheets)))),
        "xl/looks.xml": STYLES,
        **{"xl/s%d.xml" % i: text for i, text in enumerate(sheets)}}


def ods(tables, styles=""):
    spaces = " ".join('xmlns:%s="urn:oasis:names:tc:opendocument:xmlns:%s:1.0"' % (name, name)
                      for name in ("office", "table", "text", "style"))
    return {"content.xml": "<office:document-content %s><office:automatic-styles>%s"
            "</office:automatic-styles><office:body><office:spreadsheet>%s</office:spreadsheet>"
            "</office:body></office:document-content>" % (spaces, styles, tables)}


def ods_cell(text, more=""):
    return "<table:table-cell %s><text:p>%s</text:p></table:table-cell>" % (more, text)


def ods_row(*cells, more=""):
    return "<table:table-row %s>%s</table:table-row>" % (
        more, "".join(text if text.startswith("<table:") else ods_cell(text) for text in cells))


def write_workbook(path, parts):
    """Write the same bytes for the same parts, because an `accept` answer is tied to the bytes.

    Given only a name, writestr() would store the current time.  ZipInfo has a fixed date.
    """
    with zipfile.ZipFile(path, "w") as archive:
        for name, text in parts.items():
            archive.writestr(zipfile.ZipInfo(name), text, zipfile.ZIP_DEFLATED)


class Lists(Federation):
    def run(self, parts, *args):
        path = os.path.join(self.dir, "list.xlsx")
        write_workbook(path, parts)
        return self.hq.ctl("--json", "import", path, *args, check=False)

    def imports(self, parts, *answers, code=OK, options=()):
        """Apply a list, and return the codes of the notices."""
        got, out, err = self.run(parts, "--apply", *options,
                                 *(word for line in answers for word in ("--answer", line)))
        check(got == code, out + err)
        return [notice["code"] for notice in json.loads(out)["notices"]]

    def asks(self, parts, *args):
        """Return the samples of each question by its code."""
        code, out, err = self.run(parts, "--apply", *args)
        check(code == FAILED and '"questions"' in err, out + err)
        return {q["code"]: q["samples"] for q in json.loads(err)["questions"]}

    def refuses(self, parts, text):
        code, out, err = self.run(parts)
        check(code == FAILED and text in out + err, out + err)

    def has(self, name, **fields):
        member = members(self.hq).get(name)
        check(member and {key: member.get(key) for key in fields} == fields, (name, member))

    def lacks(self, *words):
        names = members(self.hq)
        check(not [name for name in names for word in words if word in name], list(names))


def test_parts_and_cells():
    with Lists() as f:
        parts = xlsx(
            sheet(row("name", "joined", "Badge"),
                  row("_xD842__xDFB7_田 花子", 43903, cell(30000, DATE)),
                  row('<c t="inlineStr"><v>1</v><is><t>Ida Lind</t><rPh><t>x</t></rPh></is></c>',
                      cell(43903, DATE), '<c><o:v xmlns:o="urn:other">5</o:v></c>')),
            book='<workbookPr date1904="true"/><extLst><ext><sheet name="X"/></ext></extLst>')
        parts["xl/_rels/book.xml.rels"] = relations(("styles", "/XL/Looks.xml"),
                                                    ("worksheet", "..\\data/./a%20b.xml"))
        parts["data/a b.xml"] = parts.pop("xl/s0.xml").replace(
            MAIN, "http://purl.oclc.org/ooxml/spreadsheetml/main")
        f.imports({name.replace("/", "\\"): text for name, text in parts.items()})
        f.has("𠮷田 花子", joined="2024-03-14", Badge="1986-02-19")
        f.has("Ida Lind", joined="2024-03-14", Badge=None)
        del parts["xl/looks.xml"]
        f.refuses(parts, "Looks.xml is missing")

        notices = f.imports(xlsx(sheet(
            row("name", "phone", "Member number", "Fee", "Locker", "expires"),
            row("Nora Petit", cell(639980001, FRENCH), cell(7, PREFIXED), cell(1200, AMOUNT),
                cell(639980002, FRENCH), cell(54758, MONTH)),
            row("Luc Roy", 12345678901234567, cell(8, PREFIXED), None, None, "never"))))
        f.has("Nora Petit", phone="06 39 98 00 01", external_id="FR-0007", Fee="1200",
              Locker="06 39 98 00 02", expires="2049-12-31")
        f.has("Luc Roy", phone=None)
        check({"number-lost", "date-completed"} <= set(notices), notices)

        for formula, book in (("<f>1</f><v/>", ""),
                              ("<f>1</f><v>0</v>", '<calcPr fullCalcOnLoad="1"/>')):
            parts = xlsx(sheet(row("name", "expires"), row("Eva Berg", "<c>%s</c>" % formula)),
                         book=book)
            check(f.asks(parts) == {"formula-unsaved": ["Eva Berg"]}, formula)
        f.imports(parts, json.loads(f.run(parts)[2])["questions"][0]["choices"][0]["answer"])
        f.has("Eva Berg", expires=None)
        f.imports(xlsx(sheet(row("name", "expires"),
                             row("Eva Berg", '<c t="str"><f>""</f><v/></c>'))))

        for number, answers in ((1, ["external_id = Qx"]), (2, [])):
            f.imports(xlsx(sheet(row("name", "Qx"), row("Kai Wong" if answers else "Uma Rao",
                                                        cell(number, PREFIXED)))), *answers)
        f.has("Uma Rao", external_id="FR-0002")  # by the remembered map

        plain = [row("name"), row("Ann Lee")]
        f.refuses(xlsx(sheet(*plain, after="<a>" * 70 + "</a>" * 70)), "nested more than 64")
        f.refuses(xlsx(sheet(*plain, after='<a b="%s"/>' % ("c" * 2 ** 21))), "tag or comment")
        f.refuses(xlsx(sheet(*plain, after=" " * (2 ** 26))), "400 times its size")
        f.refuses(xlsx('<!DOCTYPE a [<!ENTITY b "c">]>' + sheet(*plain)), "entities")
        wide = ods_row(ods_cell("a" * 900, 'table:number-columns-repeated="99999999"'))
        f.refuses(ods("<table:table>%s</table:table>" % (wide * 400)), "repeats or merges")


def test_merged_cells():
    with Lists() as f:
        notices = f.imports(xlsx(sheet(
            row("Name and email of our members"), row(),
            row("Name", None, "Country", "Fee", None),
            row("First", "Last", None, "2023", "2024"),
            row("Nora", "Petit", "France", 10, 20),
            row("Luc", None, "left over", 11, 21),
            row("Around the world in eighty days"),
            row("Ana", "Silva", "Brazil"),
            merged="A7:E7 C5:C6 B5:B6 A1:E2 A3:B3 C3:C4 D3:E3")), "no_payments = Fee 2024")
        f.has("Nora Petit", country="FR", **{"Fee 2024": "20"})
        f.has("Luc Petit", country="FR")
        f.has("Ana Silva", country="BR")
        check(len(members(f.hq)) == 3 and "row-is-no-member" in notices, notices)

        notices = f.imports(xlsx(sheet(
            row("name", "email"), row("Ida Lind", "ida@example.org"),
            row(None, "lind@example.org"), row("Eva Berg", "eva@example.org"), row(None, None),
            merged="A2:A3 A4:A5 B4:B5")), code=REJECTS)
        check(len(members(f.hq)) == 5 and notices.count("merged-identity") == 1, notices)

        notices = f.imports(xlsx(sheet(
            row("Name", "Email", "Emergency contact", None), row(None, None, "Relation", "Phone"),
            row("Ola Dahl", "dahl@example.org", "son", "0123456789"), row("Kari Dahl"),
            merged="A1:A2 B1:B2 C1:D1 B3:B4")))
        f.has("Ola Dahl", email="dahl@example.org", phone=None)
        f.has("Kari Dahl", email=None)
        check("merged-identity" in notices, notices)

        f.imports(xlsx(sheet(row("Name", None, "Email"), row("Kai", "Wong", "kai@example.org"),
                             merged="A1:B1 C2:C1048576")))
        f.has("Kai Wong", email="kai@example.org")

        f.imports(xlsx(sheet(row("Name", None), row("Uma Rao"), merged="A1:B1 A2:B2")))
        f.has("Uma Rao")
        f.imports(xlsx(sheet(row("Name", "Remark", "Status"), row("Uma Rao", "resigned"),
                             merged="B2:C2")))
        f.has("Uma Rao", status="left")
        check("unknown-value" not in f.run(xlsx(sheet(
            row("Name", "Status", "Fee"), row("Uma Rao", "left", 5), row("Received", None, 5),
            merged="A3:B3")))[2], "the label of a total is no status")


def test_totals_and_damaged_dates():
    with Lists() as f:
        def total(number):
            return "<c><f>SUBTOTAL(9,B2:B3)</f><v>%d</v></c>" % number

        notices = f.imports(xlsx(sheet(
            row("Qz", "Name", "Fee"), row(total(1), "Nora Petit", 5),
            row(None, "Nord Qx", total(5)),
            row(total(2), "Luc Roy", 5), row(None, "Sud Qx", total(5)))))
        check(notices.count("row-is-no-member") == 2, notices)
        f.imports(ods("<table:table>%s</table:table>" % "".join((
            ods_row("Name", "Fee"), ods_row("Ana Silva", "5"),
            ods_row("Nord Qx", ods_cell("5", 'table:formula="of:=SUBTOTAL(9;[.B2:.B2])"')),
            ods_row("Ida Lind", "5")))))
        check(len(members(f.hq)) == 4, members(f.hq))
        f.lacks("Qx")

        def joined(*dates):
            names = ("Eva Berg", "Kai Wong", "Uma Rao", "Ola Dahl", "Ann Lee")
            return xlsx(sheet(row("name", "joined"), *(
                row(name, cell(date, DATE)) for name, date in zip(names, dates))))

        asked = f.asks(joined(45355, 2019))
        check(asked == {"year-as-date": ["Kai Wong"]}, asked)
        march_4, march_5, march_14, march_1, april_1 = 45355, 45356, 45365, 45352, 45383
        texts = ("25/03/2024", "14/07/2022")
        asked = f.asks(joined(march_4, march_5, *texts))
        check(asked == {"dates-swapped": ["2024-03-04", "25/03/2024"]}, asked)
        f.imports(joined(march_4, march_5, *texts), "accept = dates-swapped")
        for dates in ((march_4, march_5, *texts, march_14),
                      (march_4, march_5, *texts, "03/04/2024"), (march_1, april_1, *texts)):
            check("dates-swapped" not in f.run(joined(*dates))[2], dates)


def test_hidden_and_struck_out():
    with Lists() as f:
        people = [row("name", "email"), row("Nora Petit", "nora@example.org"),
                  row("Luc Roy", "luc@example.org", more='hidden="1"'),
                  row("Ana Silva", "ana@example.org", more='ht="0"'),
                  row(None, None, 0, more='hidden="1"'),
                  row(cell("Ida Lind", STRUCK), "ida@example.org"),
                  row("Eva Berg", "eva@example.org", more='s="%d" customFormat="1"' % STRUCK),
                  row("<r><rPr><strike/></rPr><t>Kai Wong</t></r>", "kai@example.org")]
        parts = xlsx(sheet(*people))
        asked = f.asks(parts)
        check(asked == {"hidden-rows": ["Luc Roy", "Ana Silva"],
                        "struck-rows": ["Ida Lind", "Eva Berg", "Kai Wong"]}, asked)
        f.imports(parts, "hidden_rows = skip", "struck_rows = skip")
        check(list(members(f.hq)) == ["Nora Petit"], "only the visible row")
        f.imports(parts, "hidden_rows = import", "struck_rows = import")
        f.has("Luc Roy", status="active")
        f.has("Ida Lind", status="active")
        asked = f.asks(parts, "--absent", "lapse", "--force", "--answer", "hidden_rows = skip",
                       "--answer", "struck_rows = left")
        check(asked == {"skipped-rows-lapse": ["Luc Roy", "Ana Silva"]}, asked)
        f.imports(parts, "hidden_rows = import", "struck_rows = left")
        f.has("Kai Wong", status="left", email="kai@example.org")
        f.has("Nora Petit", status="active")
        asked = f.asks(xlsx(sheet(people[2], people[1], row("Ann Lee", "ann@example.org"))))
        check(asked == {"hidden-rows": ["Luc Roy"]}, "a list without a header")
        check("struck-rows" in f.imports(parts), "the answers are remembered")

        notices = f.imports(xlsx(sheet(
            row("name", "email", "city"),
            row("Ola Dahl", cell("old@example.org", STRUCK),
                "<r><rPr><strike/></rPr><t>Oslo</t></r><r><t> Bergen</t></r>"),
            after=RULE)), "accept = struck-by-rule")
        f.has("Ola Dahl", email=None, city="Bergen")
        check(notices.count("struck-value") == 2 and "struck-by-rule" in notices, notices)
        check("struck-by-rule" in f.asks(xlsx(sheet(*people[:2], after=RULE))), "a rule")
        f.imports(xlsx(sheet(row("name", "status"), row("Ola Dahl", "active"), after=RULE)))
        asked = f.asks(xlsx(sheet(
            *people[:2], row("<r><rPr><strike/></rPr><t>Ola Dahl</t></r><r><t> (moved)</t></r>"))),
            "--absent", "lapse")
        check(asked == {"struck-names": ["(moved)"]}, asked)
        check("struck-values" in f.asks(xlsx(sheet(
            row("name", "status"), row("Ola Dahl", cell("active", STRUCK))))), "a status")

        parts = xlsx(sheet(row("name", "City", "Town"), row("Uma Rao", "Agra", "Pune"),
                           before='<cols><col min="2" max="2" hidden="1"/></cols>'))
        check(f.asks(parts) == {"hidden-columns": ["City"]}, "a hidden column")
        f.imports(parts, "hidden_columns = skip")
        f.has("Uma Rao", city="Pune")


def test_a_fifth_rule_strikes_out():
    def parts(*rules):
        return ods("<table:table>%s</table:table>" % "".join((
            ods_row("name", "city"),
            ods_row(ods_cell("Awa Diop", 'table:style-name="ruled"'), "Dakar"))),
            '<style:style style:name="line" style:family="table-cell"><style:text-properties '
            'style:text-line-through-style="solid"/></style:style>'
            '<style:style style:name="ruled" style:family="table-cell">%s</style:style>' % "".join(
                '<style:map style:apply-style-name="%s"/>' % rule for rule in rules))

    with Lists() as f, page_of(f.hq) as page:
        page.enter()
        check("struck-by-rule" in f.asks(parts(*"abc", "line")), "the fourth rule")
        check("struck-by-rule" not in f.imports(parts(*"abcde")), "harmless rules")
        check("struck-by-rule" in f.asks(parts(*"abcd", "line")), "the fifth rule")
        with open(os.path.join(f.dir, "list.xlsx"), "rb") as file:
            _, stop = page.send_list(file.read())
        check([x["code"] for x in stop["questions"]] == ["struck-by-rule"], "a person is asked")


def test_sheets_and_libreoffice():
    with Lists() as f:
        def people(name):
            return sheet(row("name", "email", "country"), row(name, "a@example.org", "Mali"))

        parts = xlsx(sheet(row("Please read this")), people("Old One"), people("New One"))
        check(f.asks(parts) == {"which-sheet": ["S1", "S2"]}, "two lists")
        f.imports(parts, "sheet = s2")
        f.imports(parts, "sheet = S2")
        asked = f.asks(xlsx(people("Old One")), "--answer", "sheet = S2")
        check(asked == {"which-sheet": ["S0"]}, "a sheet that the file does not have")
        f.imports(parts)
        check("which-sheet" in f.asks(xlsx(sheet(), people("A B"), people("C D"), people("E F"))),
              "a remembered answer does not cover a new sheet")
        f.imports(xlsx(people("New One"), sheet(row("name", "Receipt"), row("Pay Ment", 5))))
        check("which-sheet" in f.asks(xlsx(
            sheet(row("Jina", "Barua"), row("Amani Juma", "amani@example.org")), people("A B"))),
            "a list in an unknown language")
        f.imports(xlsx(sheet(row("name", "city"), row("Ann Lee", "Cork"), row("Bo Ek", "Lund")),
                       sheet(row("Made by", "Office"), row("Questions", "office@example.org"))))
        f.lacks("Old", "Pay")

        line = "><style:text-properties style:text-line-through-%s/>"
        styles = "".join(
            '<style:style style:name="%s" style:family="%s" %s</style:style>' % style for style in (
                ("gone", "table", '><style:table-properties table:display="false"/>'),
                ("line", "table-cell", line % 'style="solid"'),
                ("line", "text", line % 'type="single"'),
                ("heir", "table-cell", 'style:parent-style-name="line">')))
        parts = ods(
            '<table:table table:name="Hidden" table:style-name="gone">%s</table:table>'
            '<table:table table:name="Shown">%s</table:table>' % (
                ods_row("name") + ods_row("Hidden Sheet"), "".join((
                    ods_row("name", "phone", "country", "city"),
                    ods_row("Awa Diop", ods_cell("+221 70 555", 'office:value="22170555"'),
                            ods_cell("Senegal", 'table:number-rows-spanned="2"'),
                            '<table:table-cell office:string-value="Dakar"/>'),
                    ods_row("Omar Sy", "", "<table:covered-table-cell/>",
                            '<text:span text:style-name="line">Louga</text:span> Touba'),
                    ods_row("Fil Tered", more='table:visibility="filter"'),
                    ods_row(ods_cell("Struck Out", 'table:style-name="heir"'))))), styles)
        check(f.asks(parts) == {"hidden-rows": ["Fil Tered"], "struck-rows": ["Struck Out"]}, "ods")
        f.imports(parts, "hidden_rows = skip", "struck_rows = skip")
        f.has("Awa Diop", phone="+221 70 555", city="Dakar")
        f.has("Omar Sy", country="SN", city="Touba")
        f.lacks("Hidden", "Tered", "Struck")


if __name__ == "__main__":
    main(test_parts_and_cells, test_merged_cells, test_totals_and_damaged_dates,
         test_hidden_and_struck_out, test_a_fifth_rule_strikes_out, test_sheets_and_libreoffice)
