# SPDX-License-Identifier: MPL-2.0
"""Lists from other programs and people, into a real daemon: what becomes of members whom it knows,
what is asked for, and what programs are told."""

import json
import os
import subprocess

from federation import BIN, Federation, check, main

OK, FAILED, USAGE, UNREACHABLE, REJECTS = range(5)


def write(f, name, *lines):
    path = os.path.join(f.dir, name)
    with open(path, "w") as file:
        file.write("\n".join(lines) + "\n")
    return path


def members(node):
    return {m["name"]: m for m in node.json("members", "list")}


def test_who_left_is_not_active():
    with Federation() as f:
        path = write(f, "a.csv", "Name,Email,Membership End Date,Status",
                     "Ana,a@x.org,2018-05-03,Current", "Bob,b@x.org,2099-05-03,Grace",
                     "Cid,c@x.org,,Cancelled", "Dan,d@x.org,2018-05-03,")
        result = f.hq.json("import", path, "--apply")
        check(result["added"] == 4, result)
        check({n: m["status"] for n, m in members(f.hq).items()} == {
            "Ana": "lapsed", "Bob": "active", "Cid": "left", "Dan": "lapsed"}, members(f.hq))
        result = f.hq.json("import", path, "--apply")
        check(result["same"] == 4, "the same file again: %s" % result)
        # Bob's new list has no status; his end date says it
        path = write(f, "b.csv", "Name,Email,Expiration Date", "Bob,b@x.org,2020-05-03")
        f.hq.ctl("import", path, "--apply", "--answer", "accept = changes-wait")
        check(members(f.hq)["Bob"]["status"] == "lapsed", members(f.hq)["Bob"])


def test_cleaned_addresses():
    """Nothing arrives there.  That makes nobody a member, and ends no membership."""
    with Federation() as f:
        check(f.hq.add(name="Ana", email="a@x.org")["ok"], "a member")
        path = write(f, "cleaned.csv", "Email Address,Name,CLEAN_TIME",
                     "a@x.org,Ana,2022-02-02 02:02:02", "b@x.org,Bob,2022-02-02 02:02:02")
        f.hq.ctl("import", path, "--apply")
        found = members(f.hq)
        check((found["Ana"]["status"], found["Bob"]["status"]) == ("active", "lapsed"), found)


def test_end_dates_that_have_passed():
    """A list that says why its members are lapsed needs no advice on renewals."""
    def notices(*rows):
        path = write(f, "a.csv", "name,email,Paid until", *rows)
        return [x["code"] for x in f.hq.json("import", path, "--apply")["notices"]]

    with Federation() as f:
        paid = ["Member %d,m%d@x.org,31/12/2099" % (i, i) for i in range(9)]
        for _ in range(2):
            check("still-lapsed" not in notices("Ann Bee,a@x.org,31/12/2019", *paid), "a warning")
        check(members(f.hq)["Ann Bee"]["status"] == "lapsed", members(f.hq))
        check("still-lapsed" in notices("Ann Bee,a@x.org,", *paid), "a row without a date")
        f.hq.ctl("members", "edit", members(f.hq)["Member 0"]["id"], "status=lapsed")
        check("still-lapsed" in notices(*paid), "a row that is paid up")


def test_half_a_year_later():
    """The next list of the same people: who has renewed, who is asked about, who only has a name."""
    with Federation() as f:
        for name, fields in {"Ann Bee": {"expires": "2019-12-31", "status": "lapsed"},
                             "Cid Dee": {"status": "lapsed"}, "Eve Fox": {"email": "e@x.org"},
                             "UNESCO": {}, "Gus Hay": {"email": "g@x.org"}}.items():
            check(f.hq.add(name=name, **fields)["ok"], name)
        f.hq.note_all_listed()
        path = write(f, "a.csv", "name,email,expires,No Bulk Emails", "Ann Bee,,2099-12-31,",
                     "Cid Dee,,,", "Eva Fuchs,e@x.org,,Yes", "UNESCO,,,", "PARIS,,,",
                     "Ida Jay,i@x.org,2099-12-31,", "Kim Low,k@x.org,2099-12-31,")
        out = f.hq.ctl("--json", "import", path, check=False)[1]
        check("still-lapsed" in out, "without --absent lapse, being listed renews nobody")
        code, out, _ = f.hq.ctl("--json", "import", path, "--apply", "--absent", "lapse", "--force",
                                "--answer", "active = empty cells in expires", check=False)
        codes = {n["code"]: n["line"] for n in json.loads(out)["notices"]}
        check(code == REJECTS and codes["row-is-no-member"] == 6 and codes["unsubscribed"] == 4, out)
        found = members(f.hq)
        check({n: m["status"] for n, m in found.items()} == {
            "Ann Bee": "active", "Cid Dee": "active", "Eve Fox": "active", "UNESCO": "active",
            "Gus Hay": "lapsed", "Ida Jay": "active", "Kim Low": "active"}, found)
        # whoever unsubscribed does not wait until somebody says whose name is right
        check(found["Eve Fox"]["mail"] == "no", found["Eve Fox"])
        # what was asked goes with the import
        check(len(f.hq.json("import", "review")) == 1, "one row waits")
        f.hq.ctl("import", "undo", "1")
        check(f.hq.json("import", "review") == [] and "mail" not in members(f.hq)["Eve Fox"], "undone")


def test_one_answer_for_a_couple():
    with Federation() as f:
        check(f.hq.add(name="Paul et Lise Morel", email="m@x.org")["ok"], "a member")
        path = write(f, "a.csv", "external_id,name,email", ",Paul Morel,m@x.org", ",Lise Morel,m@x.org")
        f.hq.ctl("import", path, "--apply", check=False)
        waiting = len(f.hq.json("import", "review"))
        f.hq.ctl("import", "review", "all", "same", check=False)
        check(waiting == 2 and len(f.hq.json("import", "review")) == 1, "one member is one row")


def test_a_number_and_a_mailbox_of_its_own():
    """Whoever has both is somebody new, though a member has the name.  Without a number it is asked."""
    with Federation() as f:
        check(f.hq.add(name="Zoé Durand", email="z@x.org")["ok"], "a member")
        path = write(f, "a.csv", "name,email", "Zoé Durand,zoe@x.org")
        code, out, _ = f.hq.ctl("import", path, check=False)
        check(code == REJECTS and "the same person?" in out, out)
        path = write(f, "b.csv", "external_id,name,email", "7,Zoé Durand,zoe@x.org")
        result = f.hq.json("import", path, "--apply")
        check(result["added"] == 1 and result["notices"][0]["code"] == "namesakes", result)


def test_who_unsubscribed_stays_so():
    with Federation() as f:
        path = write(f, "a.csv", "Email Address,First Name,Last Name,UNSUB_TIME",
                     "a@x.org,Ana,Diaz,2022-01-01 10:00:00")
        f.hq.ctl("import", path, "--apply")
        check(members(f.hq)["Ana Diaz"]["mail"] == "no", members(f.hq))
        for content in (("name,email,mail", "Ana Diaz,a@x.org,yes"),
                        ("name,email,mail", "Ana Diaz,a@x.org,"),
                        ("Name,Email,No Bulk Emails (User Opt Out)", "Ana Diaz,a@x.org,No")):
            f.hq.ctl("import", write(f, "b.csv", *content), "--apply")
            check(members(f.hq)["Ana Diaz"]["mail"] == "no", "%s" % (content,))


def test_what_is_asked_for():
    with Federation() as f:
        path = write(f, "a.csv", "Wer,Seit", "Ana,03/04/2024")
        code, out, err = f.hq.ctl("import", path, "--apply", check=False)
        check(code == FAILED and "--map" in err and "name = " in err, out + err)
        plan = write(f, "map.txt", "# field = column", "name = Wer", "joined = Seit")
        code, out, err = f.hq.ctl("import", path, "--apply", "--map", plan, check=False)
        check(code == FAILED and "03/04/2024" in err and "--dates" in err, out + err)
        check(members(f.hq) == {}, "something was done")
        code, out, err = f.hq.ctl("--json", "import", path, "--map", plan, check=False)
        check("--dates" in json.loads(err)["remedy"], err)
        f.hq.ctl("import", path, "--apply", "--map", plan, "--dates", "dmy")
        check(members(f.hq)["Ana"]["joined"] == "2024-04-03", members(f.hq))
        code, _, err = f.hq.ctl("import", path, "--dates", "ymd", check=False)
        check(code == USAGE and "dmy, mdy" in err, err)
        for content, text in (("nmae = Wer", "no field named nmae"), ("Wer", "field = column")):
            code, _, err = f.hq.ctl("import", path, "--map", write(f, "x", content), check=False)
            check(code == FAILED and text in err, err)
        code, _, err = f.hq.ctl("import", path, "--map", f.dir + "/none", check=False)
        check(code == FAILED and "cannot read" in err, err)


def test_what_was_said_is_remembered():
    """By the node, so that the next secretary need not say it again."""
    with Federation() as f:
        header = "Wer,Seit,Gruppe"
        path = write(f, "a.csv", header, "Ana,03/04/2024,x")
        plan = write(f, "map.txt", "name = Wer", "joined = Seit", "nothing = Gruppe")
        f.hq.ctl("import", path, "--map", plan, "--dates", "dmy")
        check(f.hq.ctl("import", path, check=False)[0] == FAILED, "a dry run is not remembered")
        f.hq.ctl("import", path, "--apply", "--map", plan, "--dates", "dmy")
        path = write(f, "b.csv", "Liste 2025,,", header.upper(), "Bob,05/06/2024,x")
        _, _, err = f.hq.ctl("import", path, "--apply")
        check("name = Wer, joined = Seit, nothing = Gruppe, dates = dmy" in err, err)
        found = members(f.hq)["Bob"]
        check(found["joined"] == "2024-06-05" and "Gruppe" not in found, found)
        code, _, err = f.hq.ctl("import", write(f, "c.csv", "Wer,Seit", "Bob,2024-01-01"),
                                check=False)
        check(code != FAILED and "name = Wer" in err and "dmy" not in err,
              "another list gets only the answers about its columns: " + err)
        # an empty map makes it forget, once something is imported with it
        plain = write(f, "d.csv", "name,Seit", "Cid,2024-01-01")
        f.hq.ctl("import", plain, "--apply", "--map", write(f, "own", "own = Seit"))
        check("Seit" in members(f.hq)["Cid"], members(f.hq))
        f.hq.ctl("import", plain, "--apply", "--map", write(f, "none", "# nothing"))
        check("remembered" not in json.dumps(f.hq.json("import", plain)), "not forgotten")


def test_what_programs_are_told():
    with Federation() as f:
        path = write(f, "a.csv", "Prénom,Nom,Pays,Tél", "Awa,Diop,Sénégal,3.3E+10",
                     "Ana,Diaz,Bolivia,#N/A")
        result = f.hq.json("import", path)
        notices = {(n["line"], n["code"]): n for n in result["notices"]}
        check(set(notices) == {(0, "names-joined"), (0, "columns-read"), (2, "country-read"),
                               (2, "number-lost"), (3, "country-read"), (3, "no-value")}, result)
        check(notices[3, "country-read"]["text"] == "Bolivia → BO", result)
        check(notices[2, "number-lost"]["column"] == "phone", result)
        # each row may have its notice: a terminal shows some, -v all
        path = write(f, "b.csv", "name,phone", *("N%d,####" % n for n in range(500)))
        _, _, err = f.hq.ctl("import", path)
        check(err.count("has damaged") == 5 and "495 more notices" in err, err[-500:])
        _, _, err = f.hq.ctl("import", path, "-v")
        check(err.count("has damaged") == 500, err[-500:])
        check(len(f.hq.json("import", path)["notices"]) == 500, "all of them")


def test_rejects_of_other_columns():
    """They come back with the columns and values of the list, and can be mended there."""
    with Federation() as f:
        path = write(f, "a.csv", "Prénom,Nom,Courriel,Pays", "Awa,Diop,awa@x.org,Sénégal",
                     "Ana,Diaz,ana@x,Bolivia")
        code, out, err = f.hq.ctl("import", path, "--apply", check=False)
        check(code == REJECTS and "no ending such as .org" in out, out + err)
        rejects = os.path.join(f.dir, "a.rejects.csv")
        with open(rejects) as file:
            text = file.read()
        check(text.startswith("row,reason,Prénom,Nom,Courriel,Pays\n3,") and
              text.endswith("Ana,Diaz,ana@x,Bolivia\n"), text)
        with open(rejects, "w") as file:
            file.write(text.replace("ana@x,", "ana@x.org,"))
        f.hq.ctl("import", rejects, "--apply")
        found = members(f.hq)
        check(found["Ana Diaz"]["country"] == "BO" and "reason" not in found["Ana Diaz"], found)


def test_without_a_terminal():
    """The import is a library: what it says goes to whoever called it, and nowhere else."""
    with Federation() as f:
        out = os.path.join(f.dir, "out")

        def page(path, *args):
            run = subprocess.run([os.path.join(BIN, "import_page"), f.hq.socket, path, out, *args],
                                 stdin=subprocess.DEVNULL, capture_output=True)
            check(run.stdout + run.stderr == b"", run)
            with open(out) as file:
                return run.returncode, file.read()

        path = write(f, "a.csv", "Nom,Prénom,Depuis,joined", "Diop,Awa,x,03/04/2024")
        code, said = page(path)
        check(code == FAILED and said == "notice: names-joined\nquestion: date-order\n", said)
        code, said = page(path, "dmy")
        check(code == OK and said == "notice: names-joined\nnotice: column-kept\nrow: 0 Awa Diop\n"
              "finished: 1 added\n", said)
        code, said = page(path + ".none")
        check(code == FAILED and "the file does not exist" in said, said)
        f.hq.stop()
        code, said = page(path, "dmy")
        check(code == UNREACHABLE and said.count("error: ") == 1, said)


def test_in_other_languages():
    """People read their own language, also where the system has no such locale; programs English."""
    with Federation() as f:
        path = write(f, "a.csv", "Nom;Prénom;Pays", "Diop;Awa;Sénégal", "Díaz;Ana;Atlantide",
                     '"Roy;Luc;FR', "Roy;Luc", "Diop;Awa;Mali")

        def ctl(language, *args):
            run = subprocess.run([os.path.join(BIN, "chapterctl"), "-s", f.hq.socket, *args],
                                 env={"LANG": language, "PATH": os.environ["PATH"]},
                                 stdin=subprocess.DEVNULL, capture_output=True, text=True)
            return run.stdout + run.stderr

        for language, texts in {
                "fr_SN.UTF-8": ("ligne 2", "ont été réunies", "rejetés", "n'est pas un code de pays",
                                "ceci était une simulation"),
                "es_BO.UTF-8": ("línea 2", "se han combinado", "rechazados",
                                "no es un código de país", "ha sido una simulación"),
                "C": ("line 2", "were combined", "rejected", "is not a two-letter country code",
                      "a dry run")}.items():
            said = ctl(language, "import", path, "-v")
            check(all(text in said for text in texts), said)
            check("this was a dry run" in ctl(language, "import", path) or language != "C", said)
            check(json.loads(ctl(language, "--json", "import", path))["notices"][0]["text"] ==
                  "the columns Prénom and Nom were combined into one name", "English for programs")
        # a file of rejects is understood in the language in which it was written
        said = ctl("fr_SN.UTF-8", "import", path, "--apply")
        rejects = path.replace(".csv", ".rejects.csv")
        with open(rejects) as file:
            text = file.read()
        check("semble faire partie de la ligne défectueuse" in text and "doublon : " in text, text)
        for args in ((), ("--json",)):  # nor does a program take them for mended
            again = ctl("fr_SN.UTF-8", *args, "import", rejects, "--apply")
            check(set(members(f.hq)) == {"Awa Diop"}, said + again)


if __name__ == "__main__":
    main(test_who_left_is_not_active, test_cleaned_addresses, test_half_a_year_later,
         test_one_answer_for_a_couple, test_a_number_and_a_mailbox_of_its_own,
         test_who_unsubscribed_stays_so, test_what_is_asked_for, test_what_was_said_is_remembered,
         test_what_programs_are_told, test_rejects_of_other_columns, test_without_a_terminal,
         test_in_other_languages, test_end_dates_that_have_passed)
