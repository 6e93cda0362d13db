# SPDX-License-Identifier: MPL-2.0
"""Rows that may mean a member: they are asked about, neither doubled nor merged."""

import json
import os

from federation import Federation, check, main

OK, FAILED, USAGE, UNREACHABLE, REJECTS = range(5)
LATER = "name,email,city\nNora Petit,nora@work.example,Lyon\nLéa Roy,luc@x.example,Paris\n"


def take(f, node, text, code=OK, name="m.csv"):
    path = os.path.join(f.dir, name)
    with open(path, "w") as file:
        file.write(text)
    got, out, err = node.ctl("--json", "import", path, "--apply", check=False)
    check(got == code, "exit %d: %s%s" % (got, out, err))
    return json.loads(out)


def enter(node):
    node.add(name="Nora Petit", email="nora@x.example", city="Lyon")
    node.add(name="Luc Roy", email="luc@x.example", city="Paris")


def people(node):
    """(name, email, city), sorted."""
    return sorted((m["name"], m.get("email", ""), m.get("city", ""))
                  for m in node.json("members", "list"))


def waiting(node):
    """Name in the file -> what waits."""
    return {r["fields"]["name"]: r for r in node.json("import", "review")}


def test_same_new_and_skip():
    with Federation() as f:
        fr = f.join("fr")
        enter(fr)
        before = people(fr)
        result = take(f, fr, LATER, REJECTS)
        check((result["added"], result["changed"], result["rejected"]) == (0, 0, 2), result)
        check("reviews-wait" in [n["code"] for n in result["notices"]], result)
        check(people(fr) == before, "nobody is doubled, and nobody merged")
        rows = waiting(fr)
        check(rows["Nora Petit"]["member"]["email"] == "nora@x.example" and
              rows["Nora Petit"]["fields"]["email"] == "nora@work.example" and
              rows["Léa Roy"]["member"]["name"] == "Luc Roy", rows)
        _, out, err = fr.ctl("import", "review")
        check("nora@work.example" in out and "nora@x.example" in out and
              "a different value for the e-mail address" in out and "same|new|skip" in err,
              out + err)
        fr.ctl("import", "review", rows["Nora Petit"]["id"], "same")
        answer = fr.json("import", "review", rows["Léa Roy"]["id"], "new")
        check(waiting(fr) == {}, waiting(fr))
        after = people(fr)
        check(after == [("Luc Roy", "luc@x.example", "Paris"),
                        ("Léa Roy", "luc@x.example", "Paris"),
                        ("Nora Petit", "nora@work.example", "Lyon")], after)
        # answered once, the same file asks nothing any more
        result = take(f, fr, LATER)
        check((result["same"], result["rejected"]) == (2, 0) and waiting(fr) == {}, result)
        # and there is a way back
        fr.ctl("import", "undo", str(answer["import"]))
        check(("Léa Roy", "luc@x.example", "Paris") not in people(fr), people(fr))
        f.agree()
        f.verify_all()


def test_what_was_skipped_is_not_asked_again():
    with Federation() as f:
        enter(f.hq)
        for _ in range(2):
            take(f, f.hq, LATER, REJECTS)
            check(len(waiting(f.hq)) == 2, "each row waits once")
        before = people(f.hq)
        check(f.hq.json("import", "review", "all", "skip") == {"answered": 2, "refused": 0}, "all")
        take(f, f.hq, LATER, REJECTS)
        check(waiting(f.hq) == {} and people(f.hq) == before, waiting(f.hq))
        f.hq.ctl("compact")
        f.hq.stop()
        with open(os.path.join(f.hq.dir, "db", "data.mdb"), "rb") as file:
            data = file.read()
        check(b"nora@x" in data and b"nora@work" not in data, "what it said is not kept")


def test_a_row_that_was_mended_waits_no_longer():
    with Federation() as f:
        enter(f.hq)
        take(f, f.hq, LATER, REJECTS)
        row = waiting(f.hq)["Léa Roy"]
        check(f.hq.ctl("import", "review", row["id"], "maybe", check=False)[0] == USAGE, "maybe")
        take(f, f.hq, "id,name,email,city\n0190b5f0-0000-7000-8000-000000000001,Léa Roy,"
             "luc@x.example,Paris\n")
        check(set(waiting(f.hq)) == {"Nora Petit"}, waiting(f.hq))
        code, _, err = f.hq.ctl("import", "review", row["id"], "new", check=False)
        check(code == FAILED and "is waiting for review" in err, err)


def test_two_new_people_with_one_mailbox():
    with Federation() as f:
        take(f, f.hq, "name,email\nAnn,club@x.example\nBob,club@x.example\n", REJECTS)
        rows = waiting(f.hq)
        check(set(rows) == {"Ann", "Bob"} and rows["Ann"]["member"] is None, rows)
        code, _, err = f.hq.ctl("import", "review", rows["Ann"]["id"], "same", check=False)
        check(code == FAILED and "that row matches no existing member" in err, err)
        f.hq.ctl("import", "review", "all", "new")
        check(len(people(f.hq)) == 2, people(f.hq))


def test_a_name_alone_is_said():
    """As before, whoever brings an e-mail address is new beside a bare name; but not in silence."""
    with Federation() as f:
        f.hq.add(name="Ann")
        result = take(f, f.hq, "name,email\nAnn,ann@x.example\n")
        check(result["added"] == 1 and [n["code"] for n in result["notices"]] == ["namesakes"],
              result)


def test_two_chapters_add_the_same_row():
    with Federation() as f:
        added = set()
        for node in f.hq, f.join("fr"):
            enter(node)
            take(f, node, LATER, REJECTS, "later.csv")
            row = waiting(node)["Léa Roy"]
            check((row["group"], row["file"], row["row"]) == ("similar", "later.csv", 3), row)
            check(node.ctl("import", "review", row["id"], "accept", check=False)[0] == FAILED,
                  "accept does not say who the person is")
            added.add(node.json("import", "review", row["id"], "new")["member"])
            f.agree()
        check(len(added) == 2, added)


def test_whoever_is_erased_waits_nowhere():
    with Federation() as f:
        enter(f.hq)
        take(f, f.hq, LATER, REJECTS)
        member = waiting(f.hq)["Nora Petit"]["member"]["id"]
        f.hq.ctl("members", "erase", member, "--wait", "60")
        check(set(waiting(f.hq)) == {"Léa Roy"}, waiting(f.hq))
        f.hq.stop()
        with open(os.path.join(f.hq.dir, "db", "data.mdb"), "rb") as file:
            data = file.read()
        check(b"luc@x.example" in data and b"nora@" not in data, "bytes of who was erased")


if __name__ == "__main__":
    main(test_same_new_and_skip, test_a_name_alone_is_said,
         test_what_was_skipped_is_not_asked_again,
         test_a_row_that_was_mended_waits_no_longer, test_two_new_people_with_one_mailbox,
         test_two_chapters_add_the_same_row, test_whoever_is_erased_waits_nowhere)
