# SPDX-License-Identifier: MPL-2.0
"""With a membership year, a missing end is asked for, filled in, or listed so that it can be."""

import collections
import json

from api import equal
from applying import members
from federation import check, main
from former import releases_before_last, restart
from questions_test import on_terminal
from restores import alarm
from sheet_story import NEXT, THIS, cases, chapter, ctl, load, story, warnings, write

UNTIL = ("--answer", "paid_until = " + THIS)
BY_AMOUNT = ("--answer", "has_paid = entry in Amount")
# Four of twelve have paid in each of these.
SHEETS = {"Amount": ("25", "", "0"), "Receipt no.": ("R-%d", "", "-"), "Kasse": ("€ 25,00", "", ""),
          "Method": ("cheque", "", ""), "Jan": ("5", "", "0.00"),
          "Sum": ("2%d", "owes 25", "")}


def rows(c, heading=None, cells=("25", "", "0")):
    return [{"Name": x["name"], "E-mail": x["email"],
             **({heading: cells[at % 3].replace("%d", str(100 + at))} if heading else {})}
            for at, x in enumerate(c.people)]


def look(c, listed, *options):
    _, out, error = ctl(c.node, "--json", "import", write(c.node, listed), *options, check=False)
    return json.loads(out or error)


def choices(result, code="no-end"):
    question = next((x for x in result.get("questions", []) if x["code"] == code), None)
    check(question, result["preview"]["columns"] if "preview" in result else result)
    return {x["answer"]: x["label"] for x in question["choices"]}


def stopped(c, listed, *options):
    """Import a list in which every row must wait."""
    before = members(c.node)
    result = look(c, listed, "--apply", *options)
    check("error" in result and members(c.node) == before, result)
    return result


def standing(c):
    return dict(collections.Counter((x["status"], x.get("expires")) for x in members(c.node)))


def undated(node):
    return sorted(x["name"] for x in node.json("members", "list", "--undated"))


# --- The question


@story
def test_each_choice_says_what_it_does(c):
    def check_choice(listed, answer, label, code="no-end"):
        found = choices(look(c, listed), code)[answer]
        check(label in found, found)
        result = look(c, listed, "--answer", answer, *UNTIL, "--answer", "accept = unlikely-year")
        check("questions" not in result, result.get("questions"))
        outcome = result["preview"]["outcome"]
        equal((outcome["members"], outcome["never_expire"]), (int(label.split()[-3]), 0))

    for heading, cells in SHEETS.items():
        check_choice(rows(c, heading, cells), "has_paid = entry in " + heading, "paid: 4 of 12")
    check_choice(rows(c, "Balance", ("0", "25", "50")), "has_paid = no entry in Balance",
                 "owed: 4 of 12")
    check_choice(rows(c, "Saldo", ("€-10.00", "25", "(5)")), "has_paid = no entry in Saldo",
                 "owed: 8 of 12")
    check("has_paid = entry in Amount" in choices(look(c, rows(c, "Amount", ("25 cash", "", "")))),
          "a column whose cells all need a question")
    check_choice([{**{f"Room {i}": f"{i + 10}" for i in range(20)}, **x} for x in rows(c, "Kasse")],
                 "has_paid = entry in Kasse", "paid: 4 of 12")
    check_choice(rows(c, "Fee due", ("", "25", "50")), "has_paid = no entry in Fee due",
                 "owed: 4 of 12", "which-paid")
    check_choice([{**x, "Status": "active"} for x in rows(c, "Last payment", (
        "20/01/2031", "14/02/2029", ""))], "paid_on = Last payment", "payment: 4 of 12")


@story
def test_a_total_is_not_counted(c):
    for heading, code in ("Amount", "no-end"), ("Fee", "which-paid"):
        listed = [*rows(c, heading, ("25", "", "")), {"Name": "Total", heading: "100"}]
        labels = choices(look(c, listed), code).values()
        check(any(x.endswith("means paid: 4 of 12") for x in labels), labels)


@story
def test_at_a_terminal(c):
    code, shown = on_terminal(["import", write(c.node, rows(c, "Amount")), "--apply"],
                              "1\n", "paid_until = %s\n" % THIS, node=c.node)
    check(code == 0 and "Active members after the import: 4. Of these, never expiring: 0" in shown,
          shown)
    equal(standing(c), {("active", THIS): 4, ("lapsed", None): 8})


@story
def test_a_script_adds_nobody_without_an_end(c):
    choices(stopped(c, rows(c, "Amount")))
    load(c.node, [{**rows(c)[0], "Paid until": THIS}])
    result = load(c.node, rows(c, "Amount"), exits=4)
    check(result["questions"][0]["waits"] and alarm(c.node, "list-question"), result)
    equal(standing(c), {("active", THIS): 1})
    result = load(c.node, rows(c, "Amount"), *BY_AMOUNT, *UNTIL)
    check("questions" not in result, result)
    equal(standing(c), {("active", THIS): 4, ("lapsed", None): 8})
    check(not alarm(c.node, "list-question"), "and no longer reported")


@story
def test_across_a_new_year(c):
    load(c.node, rows(c, "Amount"), *BY_AMOUNT, *UNTIL)
    c.id = next(x["id"] for x in members(c.node) if x["name"] == c.name)
    c.renew()
    result = load(c.node, rows(c, "Amount", ("25", "25", "")))
    equal((warnings(result), result.get("questions")), (["renewed-by-answer"] * 4, None))
    c.has(expires=NEXT)
    load(c.node, rows(c, "Amount", ("25", "", "")))
    equal(standing(c), {("active", THIS): 7, ("active", NEXT): 1, ("lapsed", None): 4})
    c.node.federation.pass_to("2032-01-20 12:00")
    c.node.ctl("members", "lapse", "--confirm")
    label = choices(load(c.node, rows(c, "Amount", ("25", "", ""))))["paid_until = " + NEXT]
    check("all 4, which renews 3" in label, label)
    load(c.node, rows(c, "Amount", ("25", "", "")), "--answer", "paid_until = " + NEXT)
    equal(standing(c), {("active", NEXT): 4, ("lapsed", THIS): 4, ("lapsed", None): 4})


@story
def test_a_date_holds_only_for_the_same_columns(c):
    load(c.node, [{**x, "City": "Metz"} for x in rows(c)[:6]], *UNTIL)
    choices(load(c.node, [{**x, "City": "Metz", "Phone": ""} for x in rows(c)], exits=4))
    equal(standing(c), {("active", THIS): 6})


@story
def test_changed_columns_are_asked_about_again(c):
    load(c.node, rows(c, "Amount")[:9], *BY_AMOUNT, *UNTIL)
    listed = [{**x, "Campaign": "roof"} for x in rows(c, "Amount", ("25", "25", ""))]
    choices(load(c.node, listed[:9]))
    load(c.node, listed, exits=4)
    equal(standing(c), {("active", THIS): 3, ("lapsed", None): 6})


@story
def test_a_newcomer_in_a_list_of_addresses(c):
    newcomer = c.people.pop()
    c.sheet(expires="2029-12-31")
    c.people.append(newcomer)
    offered = choices(look(c, rows(c)))
    check(offered["has_paid = undated"].endswith("1 of 12"), offered)
    check(offered["paid_until = " + THIS].endswith("all 12, which renews 1"), offered)
    load(c.node, rows(c), "--answer", "has_paid = undated", *UNTIL)
    equal(standing(c), {("active", THIS): 11, ("lapsed", "2029-12-31"): 1})
    c.node.federation.pass_to("2032-01-10 12:00")
    listed = [*rows(c), {**rows(c)[0], "Name": "Ida Graf", "E-mail": "ida@example.org"}]
    check(choices(load(c.node, listed, exits=4))["paid_until = " + NEXT].endswith("all 1"), "held")
    equal(undated(c.node), [])
    equal(load(c.node, listed, "--answer", "paid_until = " + NEXT)["added"], 1)
    equal(undated(c.node), [])


@story
def test_words_among_amounts(c):
    listed = rows(c, "Amount", ("25", "25", ""))
    for row, word in zip(listed, ("lifetime", "waived", "will pay")):
        row["Amount"] = word
    load(c.node, listed, *BY_AMOUNT, *UNTIL, "--answer", "lapsed = will pay")
    equal(standing(c), {("active", None): 1, ("active", THIS): 7, ("lapsed", None): 4})
    equal(undated(c.node), [])


@story
def test_payments_late_in_the_year_are_pointed_out(c):
    load(c.node, rows(c, "Amount")[:10], *BY_AMOUNT, *UNTIL)
    equal(warnings(load(c.node, rows(c, "Amount"))), [])
    c.node.federation.pass_to("2031-12-10 12:00")
    equal(warnings(load(c.node, rows(c, "Amount"))), [])
    listed = rows(c, "Amount", ("30", "", "0"))
    equal(warnings(load(c.node, listed)), ["answer-ending"])
    equal(warnings(load(c.node, listed, "--answer", "paid_until = " + NEXT)), [])
    equal(standing(c), {("active", NEXT): 4, ("lapsed", None): 8})


@story
def test_a_source_warns_of_its_standing_answer(c):
    def run(listed):
        write(c.node, listed)
        return "".join(ctl(c.node, "source", "run")[1:])

    ctl(c.node, "source", "set", write(c.node, rows(c, "Amount")), "--every", "30d", *BY_AMOUNT,
        *UNTIL)
    check("an earlier answer" not in run(rows(c, "Amount")), "the answer is new")
    c.node.federation.pass_to("2031-03-20 12:00")
    check("makes this member paid" in run(rows(c, "Amount", ("25", "25", ""))), "a late payer")


@story
def test_a_date_is_checked_and_spares_leavers(c):
    path = write(c.node, rows(c))
    equal(ctl(c.node, "import", path, "--answer", "paid_until = 31.12.2031", check=False)[0], 2)
    c.sheet(status="left", expires="2029-12-31")
    load(c.node, rows(c), *UNTIL)
    c.has(status="left", expires="2029-12-31")


@story
def test_a_missing_column_makes_nobody_paid(c):
    choices(stopped(c, rows(c, "Sum"), *BY_AMOUNT, *UNTIL))


@story
def test_an_empty_column_and_a_new_row_in_an_export(c):
    choices(look(c, rows(c, "Paid until", ("", "", ""))))
    c.sheet(expires="never")
    listed = [*c.export(), {"name": "Nora Petit"}]
    choices(look(c, listed))
    load(c.node, listed, *UNTIL)
    equal(undated(c.node), [c.name])


def test_who_is_never_asked():
    with chapter("fr") as c:
        def asks(*options):
            return "questions" in look(c, rows(c, "Amount"), *options)

        check(asks(), "a chapter that inherits the year")
        check(not asks("--mode", "mirror") and not asks("--absent", "lapse"), "a complete list")
        c.node.ctl("members", "year", "fee=hq")
        check(not asks(), "HQ collects the fees")
        c.node.ctl("members", "year", "fee=none", "ends=none")
        check(asks() and "questions" not in look(c, rows(c)), "without a year, only payments ask")
        c.node.ctl("members", "year", "ends=hq")
        load(c.node, rows(c, "Amount"), "--answer", "paid_until = none")
        c.node.federation.pass_to("2032-01-20 12:00")
        check(not asks(), "the answer holds for good")


# --- By hand


@story
def test_a_late_payer(c):
    c.sheet(status="lapsed", expires="")
    result = c.node.json("members", "edit", c.id, "status=active")
    equal([x["code"] for x in result["warnings"]], ["end-filled"])
    c.has(status="active", expires=THIS)


@story
def test_list_and_fix(c):
    load(c.node, rows(c)[:5], "--answer", "paid_until = none")
    ids = {x["name"]: x["id"] for x in members(c.node)}
    life, dated, lapsed, *others = (x["name"] for x in c.people[:5])
    for name, edit in (life, "expires=life"), (dated, "expires=" + NEXT), (lapsed, "status=lapsed"):
        c.node.ctl("members", "edit", ids[name], edit)
    equal(undated(c.node), sorted(others))
    equal(c.node.ask("members.find", undated=True, wait_ms=5000)["found"], 2)
    equal(c.node.ctl("members", "renew", ids[others[0]], check=False)[0], 1)
    results = c.node.ask("members.renew", ids=[ids[life], ids[dated]], undated=True)["results"]
    equal([x.get("changed", x.get("cause")) for x in results], ["never-expires", False])
    equal([x["expires"] for x in c.node.json("members", "renew", "--undated")], [THIS] * 2)
    equal(c.node.json("members", "renew", "--undated"), [])
    for wrong in [], ["--undated", ids[life]]:
        equal(c.node.ctl("members", "renew", *wrong, check=False)[0], 2)


@story
def test_a_mirror_keeps_its_own(c):
    load(c.node, rows(c), "--mode", "mirror")
    equal(undated(c.node), [])
    c.node.federation.pass_to("2031-04-10 12:00")
    equal(len(undated(c.node)), 12)


def test_an_upgrade_changes_nobody():
    for programs in releases_before_last():
        upgrade(programs)


def upgrade(programs):
    with chapter(programs=programs) as c:
        ctl(c.node, "source", "set", write(c.node, c.rows(expires="lifetime")), "--every", "30d")
        ctl(c.node, "source", "run")
        before = members(c.node)
        restart(c.node)
        equal(members(c.node), before)
        equal(undated(c.node), [c.name])
        ctl(c.node, "source", "run")
        equal(undated(c.node), [])


if __name__ == "__main__":
    main(*cases(globals()))
