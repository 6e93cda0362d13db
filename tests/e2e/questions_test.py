# SPDX-License-Identifier: MPL-2.0
"""An import's questions reach people and programs, and the answers are remembered."""

import hashlib
import json
import os
import pty
import re
import select
import shlex
import signal
import subprocess
import time

from federation import BIN, SLOW, Federation, check, main
from page_server import page_of
from workbook_test import row, sheet, write_workbook, xlsx

OK, FAILED, USAGE, UNREACHABLE, REJECTS = range(5)
PROMPT = "q to stop: "
shared = []  # the federation; each case uses a header of its own


def write(name, *lines, encoding="utf-8"):
    path = os.path.join(shared[0].dir, name)
    with open(path, "w", encoding=encoding) as file:
        file.write("\n".join(lines) + "\n")
    return path


def statuses(name, value):
    """Write a list in which most members have an unknown status."""
    return write(name + ".csv", "name,status," + name, 'Ann %s,"%s",x' % (name, value),
                 'Eve %s,"%s",x' % (name, value), "Bob %s,active,x" % name)


def ctl(*args):
    return shared[0].hq.ctl(*args, check=False)


def member(name):
    return {m["name"]: m for m in shared[0].hq.json("members", "list")}.get(name)


def questions(*args):
    code, out, err = ctl("--json", *args)
    check(code == FAILED and out == "", out + err)
    error = json.loads(err)
    check(error["error"] and error["remedy"], err)
    return error["questions"]


def waiting(*args):
    """Return the questions of an import that goes on without some rows."""
    code, out, err = ctl("--json", *args)
    check(code == REJECTS, out + err)
    return json.loads(out)["questions"]


def answer_of(question, start):
    return next(c["answer"] for c in question["choices"] if c["answer"].startswith(start))


def on_terminal(args, *replies, node=None):
    """Give one reply at each prompt: (exit code, all that was shown)."""
    master, slave = pty.openpty()
    command = [os.path.join(BIN, "chapterctl"), "-s", (node or shared[0].hq).socket, *args]
    shown, replied = b"", 0
    with subprocess.Popen(command, stdin=slave, stdout=slave, stderr=slave) as process:
        os.close(slave)
        try:
            while select.select([master], [], [], 60 * SLOW)[0]:
                shown += os.read(master, 65536)
                if shown.count(PROMPT.encode()) > replied:
                    check(replied < len(replies), "one prompt too many: %s" % shown)
                    if replies[replied] == signal.SIGINT:
                        process.send_signal(signal.SIGINT)
                    else:
                        os.write(master, replies[replied].encode())
                    replied += 1
        except OSError:  # the program has closed the terminal
            pass
        finally:
            os.close(master)
    check(replied == len(replies), shown)
    return process.returncode, shown.decode()


def test_a_script_pastes_an_option():
    path = statuses("script", "it's $(odd)\nname = script\x1b[2J")
    code, out, err = ctl("import", path, "--apply")
    check(code == FAILED and "\x1b" not in out + err and not member("Bob script"), out + err)
    option = shlex.split(re.search(r"^ +(--answer 'left = .*)$", err, re.M)[1])
    check(option[1] == answer_of(questions("import", path)[0], "left"), option)
    check(ctl("export", "--diff", path, *option)[0] == REJECTS, "the comparison takes it")
    check(ctl("import", path, *option)[0] == OK and questions("import", path), "a dry run")
    check(ctl("import", path, "--apply", *option)[0] == OK, "applied")
    check(member("Ann script")["status"] == "left", member("Ann script"))
    code, _, err = ctl("import", path, "--apply", "--answer", option[1].replace("left", "pending"))
    check(code == OK and member("Ann script")["status"] == "pending", err)
    code, _, err = ctl("import", path, "--answer", "phone = Handy")
    check(code == OK and "pending = it's" in err and "left = " not in err, err)
    check('column "Handy" has no effect' in err, err)
    check(ctl("import", path, "--answer", "no = a\nname = b")[0] == USAGE, "two lines")


def test_a_person_is_prompted():
    path = statuses("prompt", "zork")
    for reply in ("\x04", "q\n", signal.SIGINT):
        code, shown = on_terminal(["import", path, "--apply"], "\n", "99\n", reply)
        check(code == FAILED and "Nothing was changed" in shown, shown)
    check(not member("Bob prompt"), "a default was taken")
    code, shown = on_terminal(["export", "--diff", path], "3\n")
    check(code == REJECTS and "--answer 'lapsed = zork'" in shown, shown)
    code, shown = on_terminal(["import", path, "--answer", "city = Ort"], "no = other\n", "3\n")
    check(code == OK and "remembered" in shown and shown.count("has no effect") == 1, shown)
    check(not member("Bob prompt"), "a dry run stored members")
    code, _, err = ctl("import", path, "--apply")
    check(code == OK and "lapsed = zork" in err and "city = Ort" not in err, err)
    check(member("Ann prompt")["status"] == "lapsed", member("Ann prompt"))


def test_a_question_about_few_rows():
    path = write("few.csv", "name,status,few", "Ann few,zork,x", "Bob few,active,x")
    code, out, _ = ctl("--json", "import", path)
    check(code == REJECTS and json.loads(out)["questions"][0]["blocking"] is False, out)
    code, out, err = ctl("--csv", "import", path)
    check(code == REJECTS and len(out.splitlines()) == 2 and "'left = zork'" in err, out + err)
    check(ctl("-q", "import", path)[2] == "", "-q")
    out = ctl("import", write("none.csv", "name,status,few", "Ann few,active,x,y"))[1]
    check("full name" in out and "(empty)" not in out, "a rejected row is not empty: " + out)
    _, shown = on_terminal(["import", path], "q\n")
    last = re.search(r"(\d+)\) Decide later", shown)[1]
    code, shown = on_terminal(["import", path, "--apply"], last + "\n")
    check(code == REJECTS and member("Bob few") and not member("Ann few"), shown)


def test_categories_are_asked_about_once():
    def sorted_into(*groups):
        return write("sorted.csv", "Name,Email,Group", *(
            "%s Sorted,%s.sorted@example.org,%s" % (name, name, group)
            for name, group in zip(("Ann", "Bob", "Eve", "Ian"), groups)))

    def stored():
        return [m and m["status"] for m in (member(n + " Sorted") for n in ("Ann", "Bob", "Ian"))]

    path = sorted_into("Oaks", "Ashes", "Oaks", "Applicant")
    [question] = questions("import", path, "--apply")
    check([(v["value"], v["rows"], v["member"], v["if_not"]) for v in question["values"]] == [
        ("Oaks", 2, True, "left = Oaks in Group"), ("Ashes", 1, True, "left = Ashes in Group"),
        ("Applicant", 1, False, "pending = Applicant in Group")], question)
    err = ctl("import", path)[2]
    check("Oaks (2 rows)" in err and "--answer 'left = Ashes in Group'" in err, err)
    code, shown = on_terminal(["import", path, "--apply"], "\n", "1 9\n", "1, 2\n")
    check(code == OK and stored() == ["active", "active", "pending"], shown)
    check(member("Ann Sorted")["Group"] == "Oaks", "the column is still a custom field")
    path = sorted_into("Elms", "Ashes", "Oaks", "Oaks")
    code, out, _ = ctl("--json", "import", path, "--apply", "--answer", "left = Ashes in Group")
    check(code == REJECTS and json.loads(out)["rejected"] == 1, "a new value: " + out)
    check(stored() == ["active", "left", "active"], stored())


def test_secrets_are_neither_stored_nor_shown():
    path = write("secrets.csv", "Name,Email,Mot de passe,apiToken,Zork,Bus pass",
                 "Ann Secret,as@example.org,hush1,hush2,$2y$10$hush3aaaaaaaaaaaaaa,North",
                 "Bob Secret,nowhere,hush4,hush5,$2y$10$hush6aaaaaaaaaaaaaa,South")
    code, out, err = ctl("import", path, "-v", "--answer", "own = Mot de passe")
    check(code == REJECTS and "hush" not in out + err and "passwords" in out + err, out + err)
    ctl("import", path, "--apply")
    stored = member("Ann Secret")
    check("hush" not in str(stored) and stored["Bus pass"] == "North", stored)
    with open(path.replace(".csv", ".rejects.csv"), encoding="utf-8") as rejects:
        text = rejects.read()
    check("South" in text and "hush" not in text, text)
    with page_of(shared[0].hq) as page, open(path, "rb") as file:
        page.enter()
        picture = str(page.send_list(file.read()))
        check("North" in picture and "hush" not in picture, picture)


def test_a_sheet_is_remembered_for_the_same_sheets():
    def book(count, status="active"):
        path = os.path.join(shared[0].dir, "book.xlsx")
        sheets = [sheet(row("name", "email", "status", "tab"),
                        row(name, "s%d@example.org" % i, status, "tab %d" % i))
                  for i, name in enumerate(("Ann Sorel", "Bea Tran", "Cyd Ueda")[:count])]
        write_workbook(path, xlsx(*sheets))
        return path

    answer = answer_of(questions("import", book(2))[0], "sheet = S1")
    check(ctl("import", book(2), "--apply", "--answer", answer)[0] == OK, "applied")
    code, out, err = ctl("import", book(2))
    check(code == OK and answer in err and "in sheet S1" in out, out + err)
    check(questions("import", book(3)), "a new sheet")
    check(on_terminal(["import", book(3, "zork"), "--answer", "sheet = S2"], "1\n")[0] == OK, "S2")
    check(questions("import", book(3)), "another answer has renewed the old choice of sheet")


def test_a_file_without_a_header_is_its_own_kind():
    path = write("bare.csv", "Ann Bare,ann@example.org,Lyon", "Bob Bare,bob@example.org,Metz")
    answers = ["--answer=" + x for x in ("header_row = none", "name = Column 1", "city = Column 3")]
    code, _, err = ctl("import", path, "--apply", *answers)
    check(code == OK and "no effect" not in err and member("Ann Bare")["city"] == "Lyon", err)
    check("city = Column 3" in ctl("import", path, answers[0])[2], "the same file")
    path = write("bare.csv", "Cid Bare,cid@example.org,red", "Dan Bare,dan@example.org,blue")
    check("city = Column 3" not in ctl("import", path, *answers[:2])[2], "another file")


def test_an_encoding_answers_only_its_question():
    header = "name,city,shoe"
    path = write("close.csv", header, "Zoé,Győr,1", encoding="cp1250")
    answer = answer_of(questions("import", path)[0], "encoding = Windows-1250")
    check(ctl("import", path, "--apply", "--answer", answer)[0] == OK, "applied")
    code, _, err = ctl("import", write("close.csv", header, "Léa,Győr,1", encoding="cp1250"),
                       "--apply")
    check(code == OK and answer in err and member("Léa")["city"] == "Győr", err)
    code, _, err = ctl("import", write("close.csv", header, "Noé,Győr,1"), "--apply")
    check(code == OK and answer not in err and member("Noé")["city"] == "Győr", err)
    other = write("close.csv", "name,city", "Zoé,Győr", encoding="cp1250")
    check(questions("import", other)[0]["code"] == "encoding", "another header")


def test_an_unreadable_map_is_accepted_for_one_file():
    kind = hashlib.blake2b(b"name\0ruf\0", digest_size=16).hexdigest()  # as stored by any version
    path = write("old.csv", "Name,Ruf", "Ann Old,555")
    lines = ["phone = Ruf", "future = thing"]
    shared[0].hq.ask("map.put", header=kind, map=lines)
    question, = questions("import", path)
    check((question["code"], question["samples"]) == ("unreadable-map", lines[1:]), question)
    answer = answer_of(question, "accept")
    check(questions("import", write("new.csv", "Name,Ruf", "Bob Old,556"), "--answer", answer),
          "the answer holds for another file")
    check(ctl("import", path, "--apply", "--answer", answer, "--answer", "accept = other")[0] == OK
          and member("Ann Old")["phone"] == "555", "the readable line")
    kept = shared[0].hq.ask("map.get", header=kind)["map"]
    check(kept[0].startswith("# columns ") and kept[1:] == ["phone = Ruf", answer], kept)


def people(name, header, *cells):
    return write(name + ".csv", "name,%s,%s" % (header, name), *(
        "%s %s,%s,x" % (first, name, cells[i % len(cells)])
        for i, first in enumerate(("Ann", "Bob", "Cid", "Dee", "Eve", "Fay"))))


def applies(path, start):
    """Import a list with the first question's choice that starts so."""
    answer = answer_of(questions("import", path)[0], start)
    code, _, err = ctl("import", path, "--apply", "--answer", answer)
    check(code == OK, err)


def test_an_answer_stays_with_its_column():
    for name, start in (("blank", "empty"), ("bounce", "no_mail")):
        word = "zork" + name
        applies(people(name, "status,newsletter", word + ",yes", word + ",no"), start)
        check(ctl("import", people(name, "status,newsletter", word + ",no"))[0] == OK, "next month")
        question, = questions("import", people(name, "status,newsletter", word + "," + word))
        check(question["column"] == "newsletter", question)
    applies(people("gone", "newsletter,deceased", "zork,no"), "no =")
    out = ctl("--json", "import", people("gone", "newsletter,deceased", "zork,zork"))[1]
    check([x["column"] for x in json.loads(out)["questions"]] == ["deceased"], out)


def test_a_column_without_a_name_can_be_kept():
    for field, value in (("status", "zork"), ("joined", "3 zorkuuta 2020")):
        args = ["import", people("nameless", "", value), "--answer", field + " = Column 2"]
        check(ctl(*args, "--answer", answer_of(questions(*args)[0], "own"))[0] == OK, field)


def test_countries_are_confirmed_once():
    applies(people("states", "country", "CA", "DE", "IN", "PA", "CO", "AR"), "country")
    check(ctl("import", people("states", "country", "DE", "CA", "IN", "PA", "CO", "AR"))[0] == OK,
          "next month")


def test_a_calendar_is_not_forced_on_a_later_list():
    applies(people("amharic", "country,joined", "ET,2010-03-04"), "calendar = ethiopian")
    check(ctl("import", people("amharic", "country,joined", "et,2010-03-04"))[0] == OK, "next list")
    path = people("amharic", "country,joined", "ET,2010-03-04", "ET,2010-03-04",
                  "ET,%d-01-01" % (time.gmtime().tm_year - 1))
    question, = questions("import", path)
    for choice in question["choices"]:
        check(ctl("import", path, "--answer", choice["answer"])[0] != FAILED, choice)


def test_consent_to_end_memberships_is_used_up():
    with Federation() as f:
        check(f.hq.ctl("import", people("old", "status", "active"), "--apply")[0] == OK, "added")
        command = ["import", people("old", "status", "left"), "--apply"]
        check(on_terminal(command[:2], "1\n", node=f.hq)[0] == OK, "the dry run")
        check(f.hq.ctl(*command, check=False)[0] == OK, "the typed answer holds for --apply")
        f.hq.ctl("import", "undo", "2")
        code, _, err = f.hq.ctl(*command, check=False)
        check(code == FAILED and "accept = most-lapse" in err, err)


def test_a_name_is_not_remembered():
    def path(fee):
        return write("fees.csv", "name,email,fee", "Ann Fee,af@example.org,%d" % fee,
                     "Bob Fee,bf@example.org,%d" % fee, "Cid Fee,cf@example.org,%d" % fee,
                     "Quennevat,,%d" % (3 * fee))

    answer = answer_of(waiting("import", path(10))[0], "individual")
    check(ctl("import", path(10), "--apply", "--answer", answer)[0] == OK, "applied")
    code, _, err = ctl("import", path(20))
    check(code == OK and member("Quennevat") and "individual = " in err, err)
    remembered = err.split("individual = ")[1].split("To change one")[0]
    check("Quennevat" not in remembered, "erasing the member would leave the name in the map")


def test_answers_that_the_daemon_refuses_are_printed():
    lines = write("long.map", *("lapsed = %023d" % n for n in range(1950)))
    code, shown = on_terminal(["import", statuses("refused", "zork"), "--map", lines], "3\n")
    check(code == OK and "not remembered" in shown and "--answer 'lapsed = zork'" in shown, shown)


def test_the_web_server_asks():
    with page_of(shared[0].hq) as page:
        page.enter()
        text = b"name,status,web\nAnn web,zork,x\nEve web,zork,x\nBob web,active,x\n"
        code, picture = page.send_list(text, apply=True)
        check(code == 422 and picture["error"] == picture["questions"][0]["text"], picture)
        check(page.send_list(text, answers=["no = a\nname = web"])[0] == 400, "two lines")
        answer = answer_of(picture["questions"][0], "left")
        check(page.send_list(text, answers=[answer], apply=True)[0] == 200, "applied")
        check(member("Ann web")["status"] == "left", member("Ann web"))
        check(page.send_list(text)[1]["map"][-1] == answer, "remembered")


if __name__ == "__main__":
    with Federation() as federation:
        shared.append(federation)
        try:
            main(test_a_script_pastes_an_option, test_a_person_is_prompted,
                 test_a_question_about_few_rows, test_a_sheet_is_remembered_for_the_same_sheets,
                 test_categories_are_asked_about_once, test_a_file_without_a_header_is_its_own_kind,
                 test_secrets_are_neither_stored_nor_shown,
                 test_an_encoding_answers_only_its_question,
                 test_an_unreadable_map_is_accepted_for_one_file,
                 test_an_answer_stays_with_its_column, test_a_column_without_a_name_can_be_kept,
                 test_countries_are_confirmed_once, test_a_calendar_is_not_forced_on_a_later_list,
                 test_consent_to_end_memberships_is_used_up, test_a_name_is_not_remembered,
                 test_answers_that_the_daemon_refuses_are_printed, test_the_web_server_asks)
        except SystemExit as end:
            if end.code:  # only a failure prints the daemon's log
                raise
