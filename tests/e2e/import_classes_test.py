# SPDX-License-Identifier: MPL-2.0
"""An import gives members their classes, and adds nobody while it is open which column has them."""

import json
import os
import pathlib

from api import equal
from dry_run_test import check_outcome
from federation import BIN, Federation, check, main
from list_server import ListServer, runs
from page_server import page_of
from terminal_test import Terminal

NAMES = ["Ann Abel", "Bob Ito", "Cid Roy"]
GRADES = ["member_class = Tariff", "class student = Schüler", "class none = Voll"]
WORDS = ["Z%s%su" % (first, second) for first in "aeiou" for second in "bdklmnr"]


def listed(header, *values):
    return "Name,Email,%s\n" % header + "".join(
        "%s,%s@example.org,%s\n" % (name, name[:3].lower(), value)
        for name, value in zip(NAMES, values))


def graded(*values):
    return listed("Status,Tariff", *("active," + value for value in values))


def give(node, text, *answers, options=("--apply",)):
    path = os.path.join(node.federation.dir, "list.csv")
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    _, out, err = node.ctl("--json", "import", path, *options, *("--answer=" + x for x in answers),
                           check=False)
    result = json.loads(out or err)
    if result.get("applied") and node.bin == BIN:
        check_outcome(node, result)
    return result


def stored(node, field="member_class"):
    members = [node.ask("members.get", id=x["id"])["member"] for x in node.json("members", "list")]
    return [x.get(field) for x in sorted(members, key=lambda x: x["name"])]


def codes(result, key="questions"):
    return [x["code"] for x in result.get(key, [])]


def check_map(node, page):
    text = graded("Schüler", "Voll", "Senior")
    check(codes(give(node, text)) == ["which-class"] and not stored(node), "a script adds nobody")
    _, stop = page.send_list(text.encode())
    answers = [x["answer"] for x in stop["questions"][0]["choices"]]
    check(codes(stop) == ["which-class"] and answers == [GRADES[0], "member_class = none"], stop)
    check(not codes(page.send_list(text.encode(), answers=answers[1:])[1]), "it is settled")

    result = give(node, text, GRADES[0])
    check(codes(result) == ["unknown-class"] * 2 and result["rejected"] == 2, result)
    check(not codes(give(node, text, *GRADES[1:])), "every word is known")
    check(stored(node) == ["student", None, "senior"], stored(node))
    check(stored(node, "Tariff") == [None] * 3, "the column is stored only as the class")

    later = graded("Voll", "Schüler", "")
    give(node, later, options=("--apply", "--mode=fill"))
    check(stored(node) == ["student", "student", "senior"], "filling takes no class away")
    give(node, later)
    check(stored(node) == [None, "student", "senior"], "only a word takes a class away")


def check_export(node, page):
    node.ctl("classes", "set", "senior=")
    text = node.ctl("export")[1]
    _, preview = page.send_list(text.encode())
    check("member_class" in text and not codes(preview) and preview["same"] == 3, preview)
    result = give(node, text.replace("student", "studnet"))
    check(codes(result) == ["unknown-class"] and result["rejected"] == 1, result)
    node.ctl("classes", "set", "senior=vote")


def check_terminal(node):
    path = os.path.join(node.federation.dir, "groups.csv")
    with open(path, "w", encoding="utf-8") as file:
        file.write(listed("Group", "Oaks", "Elms", "Firs"))
    terminal = Terminal(node, "import", path, "--apply", keys=True)
    for prompt, keys in (("all that are members", "1 2"), ('"Oaks" have.*Type', "1"),
                         ('"Elms" have.*Type', "3"), ("apply these rows.*Type", "1")):
        terminal.read(20, prompt)
        os.write(terminal.master, keys.encode() + b"\n")
    terminal.read(20, "3 changed")
    terminal.process.wait()
    check(stored(node) == ["senior", None, None], stored(node))
    check(stored(node, "Group") == [None] * 3, "the column is stored only as the class")
    text = node.ctl("import", path, "--answer=class student = Elms",
                    "--answer=accept = changes-wait")[1]
    check(text.startswith("Active members after the import: 2. Of these, never expiring: 2.\n") and
          text.index("1 senior, 1 student") < text.index("change ") < text.index("=student"), text)
    check(stored(node, "status")[2] == "left", "the same question says who is a member")


def check_source(node):
    def serve(*values):
        server.serve(graded(*values).encode())

    with ListServer() as server:
        serve("Schüler", "Voll", "Senior")
        node.ctl("source", "set", server.link, "--mode", "mirror")
        runs(node, outcome="imported")
        check(stored(node) == ["student", None, "senior"], "the answers are remembered")
        serve("", "Schüler", "Senior")
        runs(node, changed=2)
        check(stored(node) == [None, "student", "senior"], "a mirror copies an empty cell")
        serve("Gold", "Schüler", "Senior")
        check(codes(runs(node, status=4, rejected=1)) == ["unknown-class"], "the others go on")


def check_consent_copy(node, page):
    page.send_list(listed("Newsletter", "yes", "no", "yes").encode(), apply=True)
    check((stored(node, "mail"), stored(node, "Newsletter")) == ([None, "no", None], [None] * 3),
          "one column becomes one field")
    error = node.ctl("members", "edit", stored(node, "id")[0], "Newsletter=no")[2]
    check("set mail=no" in error, error)
    page.send_list(listed("Newsletter", "yes", "no", "no").encode(), apply=True)
    check(stored(node, "Newsletter") == ["no", None, None], "no copy is updated or deleted")
    equal(stored(node, "mail"), [None, "no", "no"])


def with_many_words(header, words):
    return "Name,Email,%s\n" % header + "".join(
        "Eva %s,e%d@example.org,%s\n" % (WORDS[at], at, word) for at, word in enumerate(words))


def check_column_of_many_words(node, page):
    text = with_many_words("Tariff", ["Oak", "Elm", "Oak", "Elm and " * 30])
    equal(codes(give(node, text, options=())), ["which-class"])
    check(codes(page.send_list(text.encode())[1]) == ["which-class"], "a long cell")
    text = with_many_words("Membership type", WORDS)
    equal(codes(give(node, text, options=())), ["which-class"])
    check(codes(page.send_list(with_many_words("Employer", WORDS).encode())[1]) == [], "employers")


def check_unknown_word_after_many(node):
    result = give(node, with_many_words("Member Class", WORDS[:33] + WORDS[32:33]),
                  *("class student = " + word for word in WORDS[:32]), options=())
    check([(x["code"], x["samples"], x["waits"]) for x in result.get("questions", [])] ==
          [("unknown-class", [WORDS[32]], True)] and result["rejected"] == 2, result)


def test_classes():
    with Federation() as f, page_of(f.hq) as page:
        page.enter()
        f.hq.ctl("classes", "set", "student=no-vote", "senior=vote")
        check_column_of_many_words(f.hq, page)
        check_unknown_word_after_many(f.hq)
        check_map(f.hq, page)
        check_export(f.hq, page)
        check_terminal(f.hq)
        check_source(f.hq)
        check_consent_copy(f.hq, page)


def test_an_unattended_list_stores_a_consent_once():
    """A custom field of the same name, which a member already has, stays as it is."""
    def by_script(node, text):
        give(node, text)

    def by_mirror(node, text):
        path = pathlib.Path(node.federation.dir, "source.csv")
        path.write_text(text)
        node.ctl("source", "set", path, "--mode", "mirror")
        node.ctl("source", "run")

    for send in by_script, by_mirror:
        with Federation() as f:
            def consents(*rows):
                send(f.hq, listed("Newsletter,Opted out", *rows))
                return [stored(f.hq, field) for field in ("mail", "Newsletter", "Opted out")]

            nothing = [None] * 3
            equal(consents("yes,", "yes,", "no,"), [[None, None, "no"], nothing, nothing])
            equal(consents("yes,", "yes,2026-03-04", "no,"), [[None, "no", "no"], nothing, nothing])
            f.hq.ctl("members", "edit", stored(f.hq, "id")[0], "Newsletter=yes")
            equal(consents("no,", "yes,2026-03-04", "no,"),
                  [["no"] * 3, ["yes", None, None], nothing])


def test_only_newcomers_wait_for_classes():
    with Federation() as f, ListServer() as server:
        text = graded("Schüler", "Voll", "Student")
        server.serve(text[:text.index("Cid")].encode())
        f.hq.ctl("source", "set", server.link)
        runs(f.hq, added=2)
        f.hq.ctl("classes", "set", "student=no-vote")
        text = text.replace("active,Voll", "left,Voll")
        server.serve(text.encode())
        equal(codes(runs(f.hq, status=4, added=0, changed=1, rejected=1)), ["which-class"])
        equal(stored(f.hq, "status"), ["active", "left"])
        server.serve(text.replace("Tariff", "Member Class").encode())
        equal(codes(runs(f.hq, "--accept=header", status=4, added=1)), ["unknown-class"] * 2)
        equal((stored(f.hq), stored(f.hq, "Member Class")), ([None, None, "student"], [None] * 3))


if __name__ == "__main__":
    main(test_classes, test_an_unattended_list_stores_a_consent_once,
         test_only_newcomers_wait_for_classes)
