# SPDX-License-Identifier: MPL-2.0
"""Lists of members that go out: into spreadsheets and back, to other programs, and compared."""

import csv
import io
import json
import os
import random
import resource
import shutil
import signal
import subprocess
import time
import zipfile
from xml.etree import ElementTree

from federation import BIN, Federation, check, main, wait_until
from import_test import FAILED, OK, REJECTS, members, read, sums, write, write_people
from sheets import MAIN, place_of, read_cells, read_formats
from skips import skip
from support import equal

DIFFERENCES = REJECTS
SEED = int(os.environ.get("CHAPTERD_SEED", "7"))

# What a spreadsheet makes something else of, wherever it may.
PIECES = ["0033", "+33 6 39 98 12 34", "2024-03-14", "14/03/2024", "1,5", "3.10", "1e5", "TRUE",
          "1234567890123456789", "=1+1", "-5", "@x", "'", "''", "'=x", "\"", ";", ",", "\t", " ",
          "_x0041_", "_x005F_", "_x000D_", "é", "e\u0301", "山田", "محمد", "🙂", "ZoÃ©", "|", "<b>&amp;",
          "\u00a0", "\u202e", "\ufffe", "\uffff", "\x7f", "%s", "\\n", "\n"]


def some_text(chance, lines=False, plain=False):
    """plain: without what no spreadsheet keeps."""
    pieces = [p for p in PIECES if (lines or p not in "\n\t") and
              not (plain and p in ("\ufffe", "\uffff", "\x7f"))]
    return "".join(chance.choices(pieces, k=chance.randint(1, 4))).strip() or "0"


def add_people(f, chance, count, plain=False):
    people = [{"name": some_text(chance, plain=plain) + " %d" % n, "external_id": "%05d" % n,
               "phone": some_text(chance, plain=plain)[:20].strip() or "0",
               "notes": some_text(chance, lines=True, plain=plain),
               "T Shirt": some_text(chance, plain=plain), "joined": "2020-02-%02d" % (1 + n % 28)}
              for n in range(count)]
    for person, answer in zip(people, f.hq.apply([{"op": "put", "fields": p} for p in people])):
        check(answer["ok"], "%r: %s" % (person, answer))


def differences(node, path):
    """export --diff as JSON; its exit code agrees."""
    code, out, err = node.ctl("--json", "export", "--diff", path, check=False)
    found = json.loads(out)
    check(code == (DIFFERENCES if found else OK), "exit %d: %s%s" % (code, out, err))
    return found


def save_as_csv(rows, path):
    """As a spreadsheet does: it knows nothing of marks before formulas."""
    with open(path, "w", newline="", encoding="utf-8") as file:
        csv.writer(file).writerows(rows)


# --- into a spreadsheet and back ------------------------------------------------------------


def test_any_text_comes_back():
    count = 300
    with Federation() as f, Federation() as g:
        add_people(f, random.Random(SEED), count)
        plain, book, saved = (os.path.join(f.dir, n) for n in ("a.csv", "a.xlsx", "b.csv"))
        f.hq.ctl("export", "-o", plain)
        f.hq.ctl("export", "--for", "excel", "-o", book)
        check(os.stat(book).st_mode & 0o777 == 0o600, "personal data is the user's alone")
        check(read_formats(book) == {"@"}, "cells that change what is typed into them")
        rows = read_cells(book)
        check(len(rows) == count + 1, "%d rows" % len(rows))
        save_as_csv(rows, saved)
        for path in (plain, saved, book):
            check(sums(f.hq, path, "--apply") == (0, 0, count, 0), "seed %d: %s" % (SEED, path))
            check(differences(f.hq, path) == [], "seed %d: %s differs" % (SEED, path))
        # into a federation that has none of them
        check(sums(g.hq, saved, "--apply") == (count, 0, 0, 0), "seed %d: added" % SEED)
        have, again = members(f.hq), members(g.hq)
        for name, member in have.items():
            for field in set(member) - {"seq", "updated"}:
                check(again[name].get(field) == member[field], "seed %d: %s of %r: %r, was %r" % (
                    SEED, field, name, again[name].get(field), member[field]))


def edit_workbook(path, edit):
    """Call `edit` with the rows' elements and the numbers of the hidden columns, from 0."""
    name = "xl/worksheets/sheet1.xml"
    with zipfile.ZipFile(path) as book:
        parts = {part: book.read(part) for part in book.namelist()}
    sheet = ElementTree.fromstring(parts[name])
    edit(list(sheet.iter(MAIN + "row")),
         {int(x.get("min")) - 1 for x in sheet.iter(MAIN + "col") if x.get("hidden")})
    parts[name] = ElementTree.tostring(sheet)
    with zipfile.ZipFile(path, "w") as book:
        for part, data in parts.items():
            book.writestr(part, data)


def test_a_workbook_has_its_time_in_a_hidden_column():
    def clear_the_last_row(rows, hidden):
        equal([header[at] for at in hidden], ["updated"])
        check(0 < min(hidden) and max(hidden) < len(header) - 1, "sorting would leave it behind")
        rows[-1][:] = [cell for cell in rows[-1] if place_of(cell.get("r")) in hidden]

    with Federation() as f:
        book, saved = os.path.join(f.dir, "a.xlsx"), os.path.join(f.dir, "a.csv")
        ann = f.hq.add(name="Ann Roux", city="Lyon", phone="01")["id"]
        f.hq.ctl("members", "edit", ann, "city=Nantes")
        f.hq.add(name="Bob Joly")
        edited = int(time.time())
        wait_until(lambda: time.time() >= edited + 2, 5, "the export's time is after the edit")
        check("updated" not in f.hq.ctl("export")[1], "the plain format has no such column")
        f.hq.ctl("export", "-o", book)
        header, *rows = read_cells(book)
        edit_workbook(book, clear_the_last_row)
        equal(sums(f.hq, book), (0, 0, 1, 0))
        # She types a former city.  The phone number that was changed since is not undone.
        f.hq.ctl("members", "edit", ann, "phone=02")
        save_as_csv([header, *([x.replace("Nantes", "Lyon") for x in row] for row in rows)], saved)
        f.hq.ctl("import", saved, "--apply")
        equal([members(f.hq)["Ann Roux"][name] for name in ("city", "phone")], ["Lyon", "02"])


def test_members_move_as_they_are():
    """The mark of a life member moves, and an outdated copy of a consent has no effect."""
    def facts(node):
        return {name: [x.get(field) for field in ("chapterd:life", "status", "mail", "Newsletter")]
                for name, x in members(node).items()}

    with Federation() as f, Federation() as g, Federation() as h:
        f.hq.add(name="Ida Graf", expires="life")
        f.hq.add(name="Lea Roux", expires="life", status="left")
        f.hq.add(name="Omar Joly", email="omar@example.org", Newsletter="no")
        for form, node, mode in ("csv", g.hq, "update"), ("xlsx", h.hq, "mirror"):
            path = os.path.join(f.dir, "a." + form)
            f.hq.ctl("export", "-o", path)
            for _ in range(2):
                node.ctl("import", path, "--apply", "--mode", mode)
                equal(facts(node), facts(f.hq))
            f.hq.add(name="Tom " + form, mail="no", Newsletter="yes")
        text = f.hq.ctl("export")[1]
        equal(text.count(",lifetime,"), 2)
        save_as_csv(([*row, "Opted out" if at == 0 else "yes" * ("Ida Graf" in row)]
                     for at, row in enumerate(csv.reader(io.StringIO(text)))), path + ".csv")
        f.hq.ctl("import", path + ".csv", "--apply")
        equal([members(f.hq)[name].get("mail") for name in ("Ida Graf", "Omar Joly")], ["no", None])


def convert(path, form, directory):
    """Opens the file in LibreOffice and saves it in another form."""
    subprocess.run(["soffice", "-env:UserInstallation=file://" + directory + "/profile",
                    "--headless", "--convert-to", form, "--outdir", directory, path],
                   check=True, timeout=240, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return os.path.join(directory, os.path.basename(path)[:-len("xlsx")] + form.split(":")[0])


def test_opened_and_saved_in_a_spreadsheet():
    if shutil.which("soffice") is None:
        skip("LibreOffice is not installed")
        return
    count = 100
    with Federation() as f:
        add_people(f, random.Random(SEED), count, plain=True)
        book = os.path.join(f.dir, "a.xlsx")
        f.hq.ctl("export", "--for", "excel", "-o", book)
        saved = [convert(book, "csv:Text - txt - csv (StarCalc):44,34,76", f.dir + "/saved")]
        if ".xlsx" in f.hq.ctl("help", "import")[1]:  # as soon as an import reads them
            saved += [book, convert(book, "xlsx:Calc MS Excel 2007 XML", f.dir + "/saved")]
        for path in saved:
            check(sums(f.hq, path, "--apply") == (0, 0, count, 0), "seed %d: %s" % (SEED, path))
            check(differences(f.hq, path) == [], "seed %d: %s differs" % (SEED, path))


def export_with_room(node, path, size):
    """export --for excel where no file, also no working file, can be larger than size."""
    def limit():
        signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
        resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))

    return subprocess.run([os.path.join(BIN, "chapterctl"), "-s", node.socket, "export", "--for",
                           "excel", "-o", path], preexec_fn=limit, restore_signals=False,
                          capture_output=True, text=True, check=False)


def test_a_workbook_without_room():
    with Federation() as f:
        sums(f.hq, write_people(f, "m.csv", 2000), "--apply")
        out = os.path.join(f.dir, "out.xlsx")
        check(export_with_room(f.hq, out, 1 << 30).returncode == OK, "with room")
        with zipfile.ZipFile(out) as archive:
            size = archive.getinfo("xl/worksheets/sheet1.xml").file_size
        before = read(out)
        for room in (size // 2, size - 10):  # half of it, all but the end
            run = export_with_room(f.hq, out, room)
            check(run.returncode == FAILED and "cannot write" in run.stderr, run)
            check(read(out) == before, "the file that was there")
        check([n for n in os.listdir(f.dir) if "xlsx" in n] == ["out.xlsx"], "something is left")


# --- for other programs ---------------------------------------------------------------------


def test_who_may_be_written_to():
    with Federation() as f:
        for name, fields in {"Ann Roy": {}, "Bob": {"mail": "no"}, "Cid": {"status": "left"},
                             "Dan": {"email": None}, "Eve": {"status": "lapsed"},
                             "Fay": {"mail": "yes"}}.items():
            check(f.hq.add(**{"name": name, "email": name[:3] + "@example.org", **fields})["ok"], name)
        _, out, err = f.hq.ctl("export", "--for", "mailchimp")
        rows = list(csv.DictReader(io.StringIO(out)))
        check([r["First Name"] for r in rows] == ["Ann", "Eve", "Fay"], out)
        check("skipped 1 member who" in err and "skipped 2 addresses" in err, err)
        _, out, _ = f.hq.ctl("export", "--for", "civicrm")
        rows = {r["First Name"]: r for r in csv.DictReader(io.StringIO(out))}
        check(len(rows) == 6 and "mail" not in rows["Ann"], out)
        check([n for n, r in rows.items() if r["No Bulk Emails (User Opt Out)"]] == ["Bob"], out)


def test_no_formula_for_other_programs():
    with Federation() as f:
        check(f.hq.add(name="=cmd|x", phone="+33 (0)6-39", email="a@example.org",
                       notes="+1+cmd|x", Shoe="@SUM(1)")["ok"], "a member")
        for form in ("civicrm", "mailchimp"):
            _, out, _ = f.hq.ctl("export", "--for", form)
            cells = next(csv.reader(io.StringIO(out.split("\n", 1)[1])))
            check([c for c in cells if c[:1] in tuple("=+-@")] == ["+33 (0)6-39"] * (form == "civicrm"),
                  "%s: %s" % (form, cells))


# --- compared -------------------------------------------------------------------------------


def test_differences_in_both_directions():
    with Federation() as f:
        for name, fields in {"Ann": {"phone": "+33 1", "country": "FR"}, "Bob": {"city": "Lyon"},
                             "Cid": {"status": "left"}, "Dan": {}}.items():
            check(f.hq.add(name=name, email=name + "@example.org", **fields)["ok"], name)
        before = members(f.hq)
        path = write(f, "m.csv", "name;email;phone;country;city;status\n"
                     "ann;ANN@example.org;;fr;;\nBob;bob@example.org;;;Paris;active\n"
                     "Eve;eve@example.org;;;;\nFay;fay@example.org;;Atlantis;;\n")
        found = differences(f.hq, path)
        # a name that is only written otherwise is none, as for an import
        check([(d["difference"], d.get("line"), d["name"], d.get("field"), d.get("file"),
                d.get("here")) for d in found] == [
                    ("field", 2, "Ann", "email", "ANN@example.org", "Ann@example.org"),
                    ("field", 2, "Ann", "phone", "", "+33 1"),
                    ("field", 3, "Bob", "email", "bob@example.org", "Bob@example.org"),
                    ("field", 3, "Bob", "city", "Paris", "Lyon"),
                    ("only-in-file", 4, "Eve", None, None, None),
                    ("unclear", 5, "Fay", None, None, None),
                    ("only-here", None, "Dan", None, None, None)], found)
        check("country" in found[5]["reason"], found[5])
        code, out, _ = f.hq.ctl("--csv", "export", "--diff", path, check=False)
        rows = list(csv.DictReader(io.StringIO(out)))
        check(code == DIFFERENCES and len(rows) == len(found), out)
        check(all((row[k] or None) == (str(d[k]) if d.get(k) else None)
                  for row, d in zip(rows, found) for k in row if not row[k].startswith("'")), out)
        check(members(f.hq) == before and os.listdir(f.dir).count("m.rejects.csv") == 0, "changed")


def test_people_see_the_first_differences():
    with Federation() as f:
        code, out, err = f.hq.ctl("export", "--diff", write_people(f, "m.csv", 250), check=False)
        check(code == DIFFERENCES and out.count("only-in-file") == 100, out[-500:])
        check("only in the file: 250," in out and "the first 100 of 250" in err, out[-500:] + err)


if __name__ == "__main__":
    main(test_any_text_comes_back, test_opened_and_saved_in_a_spreadsheet,
         test_a_workbook_has_its_time_in_a_hidden_column, test_members_move_as_they_are,
         test_a_workbook_without_room, test_who_may_be_written_to,
         test_no_formula_for_other_programs, test_differences_in_both_directions,
         test_people_see_the_first_differences)
