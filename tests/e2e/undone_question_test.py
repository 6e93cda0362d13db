# SPDX-License-Identifier: MPL-2.0
"""A list's open question ends with the imports that left it open, and no sooner."""

from federation import Federation, main
from support import equal, write

WRONG = "name,Paid until\nAna Gil,2099-12-31\nBo Li,\n"
DATED = "Full name,City,expires\nCy Paz,Lyon,2099-12-31\n"


def has_question(node):
    status = node.status()
    return "list-question" in [item["code"] for item in status["alarms"] + status["notices"]]


def load(node, text):
    path = write(node.federation, "list.csv", text)
    node.ctl("import", path, "--apply", "--force", check=False)
    return str(max(item["import"] for item in node.json("import", "list")))


def test_an_undo_ends_the_question_of_its_list():
    with Federation() as f:
        hq = f.hq
        hq.ctl("members", "year", "ends=12-31")
        before = load(hq, DATED)
        first = load(hq, WRONG)
        second = load(hq, WRONG + "Di Ito,2099-12-31\n")
        after = load(hq, DATED + "Ed Roy,Nice,2099-12-31\n")
        equal(has_question(hq), True)
        hq.ctl("import", "undo", second)
        equal(has_question(hq), True)  # the first import has left it open too
        hq.ctl("import", "undo", first)
        equal(has_question(hq), False)
        equal(hq.ask("counts")["memberships"], 2)

        load(hq, WRONG)
        for unrelated in after, before:
            hq.ctl("import", "undo", unrelated)
            equal(has_question(hq), True)


if __name__ == "__main__":
    main(test_an_undo_ends_the_question_of_its_list)
