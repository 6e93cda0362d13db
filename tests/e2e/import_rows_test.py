# SPDX-License-Identifier: MPL-2.0
"""An import names each row as a spreadsheet does, and in words that a page can show."""

import csv
import io
import json
import os

from federation import Federation, check, main
from page_server import page_of
from question_codes_test import TERMINAL_WORDS
from workbook_test import row, sheet, write_workbook, xlsx

ROWS = """Name,E-mail,Address,Paid until
Ann One,ann@example.org,"1 Long Road
Flat 3
Sampletown",25/12/2030
Bob Two,nowhere,2 Short Road,

Cat Three,cat@example.org,"3 High Road
Top floor",2031
Dan Four,dan@example.org,4 Low Road,31/02/2027
Eve Five,eve@example.org,a "broken" quote,
"""
# What may stand above the header, and the rows and lines that it adds.
TOPS = [("", 0, 0), ("sep=,\n", 0, 1), ('"Our members\nin 2026"\n\n', 2, 3)]


def save(federation, name, text):
    path = os.path.join(federation.dir, name)
    with open(path, "w", encoding="utf-8", newline="") as file:
        file.write(text)
    return path


def places(entries):
    return [(entry["name"], entry["row"], entry["line"]) for entry in entries]


def rejects_of(page, text, **choices):
    _, body = page.send_list(text.encode(), rejects=True, **choices)
    return list(csv.DictReader(io.StringIO(body.decode("utf-8-sig"))))


def check_numbers(f, page):
    for top, rows, lines in TOPS:
        for ending in ("\n", "\r\n"):
            text = (top + ROWS).replace("\n", ending)
            _, preview = page.send_list(text.encode())
            wanted = [("Bob Two", 3, 5), ("Dan Four", 6, 9), ("Eve Five", 7, 10)]
            found = places(x for x in preview["rows"] if x["action"] == "reject")
            check(found == [(name, r + rows, n + lines) for name, r, n in wanted], (text, found))
            found = places(x for x in preview["notices"] if x["code"] == "date-completed")
            check(found == [("Cat Three", 5 + rows, 7 + lines)], found)
            rejects = rejects_of(page, text)
            check([int(x["row"]) - rows for x in rejects] == [3, 6, 7], rejects)
    check(rejects[1]["reason"].startswith("Paid until is not a valid date. Check the day"), rejects)

    path = save(f, "rows.csv", ROWS)
    _, out, err = f.hq.ctl("import", path, check=False)
    check('row 3 (line 5): "Bob Two": ' in out and 'row 5 (line 7): "Cat Three": ' in err,
          out + err)
    result = json.loads(f.hq.ctl("--json", "import", path, check=False)[1])
    check(("Cat Three", 5, 7) in places(result["notices"] + result["preview"]["rows"]), result)
    found = json.loads(f.hq.ctl("--json", "export", "--diff", path, check=False)[1])
    check(places(found)[:2] == [("Ann One", 2, 2), ("Bob Two", 3, 5)], found)
    path = save(f, "titled.csv", TOPS[2][0] + ROWS)
    check('"Bob Two"' in f.hq.ctl("import", path, "--answer=header_row = 4", check=False)[1],
          "header_row still names a line")

    _, stop = page.send_list(b'Name,Notes\nAnn One,"a\nb"\nBob Two,died in May\n')
    check(stop["questions"][0]["text"].startswith("Row 3 (Bob Two) has the remark"), stop)
    path = os.path.join(f.dir, "book.xlsx")
    write_workbook(path, xlsx(sheet(row("Name", "Email", "Joined"),
                                    row("Ann\nOne", "a@example.org"),
                                    row("Bob Two", "b@example.org", "2020"))))
    found = [x for x in f.hq.json("import", path)["notices"] if x["row"]]
    check(places(found) == [("Bob Two", 3, 3)], found)


def check_words(f, page):
    f.hq.add(name="Ann One", email="ann@example.org", joined="2020-01-01")
    f.hq.add(name="Bob Two", email="bob@example.org", external_id="7", phone="555 0101")
    f.hq.ctl("members", "erase", f.hq.add(name="Gus Gone", email="gus@example.org")["id"],
             check=False)
    text = ("Name,Email,Member since,Status,Member number,Phone\n"
            "Ann One,other@example.org,2024-05-06,,,\nGus Gone,gus@example.org,,,,\n"
            "Bob Two,,,,8,555 0101\nCy Fox,both@example.org,,,,\nDi Fox,both@example.org,,,,\n"
            "Ed Late,ed@example.org,,Deceased,,\nHal Iver,hal@example.org,,zork,,\n")
    answers = ["active = empty cells in Status"]
    _, preview = page.send_list(text.encode(), answers=answers)
    told = {x["code"]: (x["name"], x["row"]) for x in preview["notices"]}
    check(told["same-name"] == ("Ann One", 2) and told["deceased"] == ("Ed Late", 7), told)
    check(places(preview["refused"]) == [("Gus Gone", 3, 3)], preview["refused"])
    reasons = [x["reason"] for x in rejects_of(page, text, answers=answers)]
    check(len(reasons) == 5 and not any(map(TERMINAL_WORDS.search, reasons)), reasons)

    path = save(f, "words.csv", text)
    _, out, err = f.hq.ctl("import", path, "--apply", "--answer", *answers, check=False)
    check("members add --again" in out and "import review" in err, out + err)
    late, = [x for x in f.hq.json("members", "list") if x["name"] == "Ed Late"]
    late = f.hq.ask("members.get", id=late["id"])["member"]
    check((late["status"], late["deceased"]) == ("left", "yes"), late)


def check_repeated_row(f, page):
    text = ("Name,Email,Expires\nFay Moss,fay@example.org,2040-12-31\n"
            "Fay Moss,fay@example.org,2041-12-31\n")
    _, preview = page.send_list(text.encode())
    check((preview["added"], preview["same"], preview["repeated"]) == (1, 0, 1), preview)
    told, = [x for x in preview["notices"] if x["code"] == "superseded"]
    check(told["row"] == 2 and told["text"].startswith("row 3 is the latest"), told)
    _, out, _ = f.hq.ctl("import", save(f, "twice.csv", text), check=False)
    check("0 unchanged, 0 rejected\n1 repeated row" in out, out)


def test_rows():
    with Federation() as f, page_of(f.hq) as page:
        page.enter()
        check_numbers(f, page)
        check_repeated_row(f, page)
        check_words(f, page)


if __name__ == "__main__":
    main(test_rows)
