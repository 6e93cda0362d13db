# SPDX-License-Identifier: MPL-2.0
"""The texts of a workbook (.xlsx), as a spreadsheet shows them."""

import re
import zipfile
from xml.etree import ElementTree

MAIN = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"


def text_of(element):
    """ECMA-376 writes characters that XML cannot hold as _xHHHH_."""
    text = "".join(t.text or "" for t in element.iter(MAIN + "t"))
    return re.sub("_x([0-9A-Fa-f]{4})_", lambda m: chr(int(m.group(1), 16)), text)


def place_of(reference):
    """B7 is 1."""
    place = 0
    for letter in reference.rstrip("0123456789"):
        place = place * 26 + ord(letter) - ord("A") + 1
    return place - 1


def read_cells(path, numbers=False):
    """Rows of texts.  Fails for a formula.  A number or a date is a float, if `numbers` allows it."""
    with zipfile.ZipFile(path) as archive:
        shared = []
        if "xl/sharedStrings.xml" in archive.namelist():
            root = ElementTree.fromstring(archive.read("xl/sharedStrings.xml"))
            shared = [text_of(item) for item in root.iter(MAIN + "si")]
        sheet = ElementTree.fromstring(archive.read("xl/worksheets/sheet1.xml"))
    rows = []
    for row in sheet.iter(MAIN + "row"):
        cells = {}
        for cell in row.iter(MAIN + "c"):
            kind, value = cell.get("t"), cell.find(MAIN + "v")
            is_number = kind not in ("s", "inlineStr") and value is not None
            if cell.find(MAIN + "f") is not None or (is_number and not numbers):
                raise AssertionError("%s is no text" % cell.get("r"))
            if is_number:
                cells[place_of(cell.get("r"))] = float(value.text)
            elif kind is not None:
                cells[place_of(cell.get("r"))] = \
                    shared[int(value.text)] if kind == "s" else text_of(cell.find(MAIN + "is"))
        rows.append([cells.get(i, "") for i in range(max(cells, default=-1) + 1)])
    width = max(map(len, rows), default=0)
    return [row + [""] * (width - len(row)) for row in rows]


def read_formats(path):
    """The number formats of its cells and columns; "@" is text."""
    with zipfile.ZipFile(path) as archive:
        styles = ElementTree.fromstring(archive.read("xl/styles.xml"))
        sheet = ElementTree.fromstring(archive.read("xl/worksheets/sheet1.xml"))
    codes = {"0": "General", "49": "@"}
    codes.update((f.get("numFmtId"), f.get("formatCode")) for f in styles.iter(MAIN + "numFmt"))
    formats = [codes[x.get("numFmtId")] for x in styles.find(MAIN + "cellXfs")]
    return {formats[int(c.get("s", 0))] for c in sheet.iter(MAIN + "c")} | \
        {formats[int(c.get("style", 0))] for c in sheet.iter(MAIN + "col")}
