# SPDX-License-Identifier: MPL-2.0
"""An import asks about what it does not understand as a whole, and each answer has its effect."""

import json

from api import equal
from applying import members
from federation import check, main
from sheet_story import NEXT, THIS, cases, ctl, load, story, write

UNTIL = "paid_until = " + THIS
BY_AMOUNT = ("has_paid = entry in Amount", UNTIL)
PAID, UNPAID = ("active", THIS), ("lapsed", None)


def options(answers):
    return [word for answer in answers for word in ("--answer", answer)]


def look(c, rows, *answers):
    _, out, error = ctl(c.node, "--json", "import", write(c.node, rows), *options(answers),
                        check=False)
    return json.loads(out or error)


def sheet(c, heading, *cells, rest="25", **more):
    """Return the twelve people, of whom the first have these cells."""
    return [{"Name": x["name"], "E-mail": x["email"], heading: cell, **more}
            for x, cell in zip(c.people, [*cells, *[rest] * 12])]


def asked(result):
    return [(x["code"], *x["samples"]) for x in result.get("questions", [])]


def offered(result):
    return [x["answer"] for x in result["questions"][0]["choices"]]


def planned(result, name):
    """Return the status and the end of a new member, or None if the row is held."""
    fields = next((x.get("fields") for x in result["preview"]["rows"]
                   if x.get("fields", {}).get("name") == name and x["action"] == "add"), None)
    return fields and (fields.get("status", "active"), fields.get("expires"))


def stored(c, at, *fields):
    member = next(x for x in members(c.node) if x["name"] == c.people[at]["name"])
    return tuple(member.get(name) for name in ("status", "expires", *fields))


@story
def test_amounts_with_remarks(c):
    for heading, answers, rest, words in (
            ("Amount", BY_AMOUNT, "25", ("25 refunded", "cash", "25 DUE", "25 dû", "25?",
                                         "not waived", "0 owing", "25 возврат")),
            ("Amount", BY_AMOUNT, "25 zł", ("25 bounced", "cash")),
            ("Amount", BY_AMOUNT, "R-101", ("bounced",)),
            ("Amount", ("has_paid = no entry in Amount", UNTIL), "0", ("cash", "25 promised")),
            ("Paid 2031", ("paid = Paid 2031",), "25", ("25 DUE", "no life")),
            ("Paid", (UNTIL,), "25", ("25 due",))):
        rows = sheet(c, heading, *words, rest=rest)
        result = look(c, rows, *answers)
        equal((asked(result), result["rejected"]),
              ([("unknown-value", word) for word in words], len(words)))
        for status, wanted in ("active", PAID), ("lapsed", UNPAID):
            answer = next(x for x in offered(result) if x.startswith(status))
            after = look(c, rows, *answers, answer)
            equal((planned(after, c.name), asked(after)), (wanted, asked(result)[1:]))
    rows = sheet(c, "Amount", "25 euros", "SEK 250", "€ 25,00", "fee waived", "owes 25", "-")
    result = look(c, rows, *BY_AMOUNT)
    equal((asked(result), result["preview"]["outcome"]["members"]), ([], 10))
    rows = sheet(c, "Season", "2031 refunded", "Dues 2031", rest="2031")
    equal(asked(look(c, rows, "paid = Season")), [("unknown-value", "2031 refunded")])
    for status, wanted in ("active", PAID), ("lapsed", UNPAID):
        equal(planned(look(c, rows, "paid = Season", status + " = 2031 refunded"), c.name), wanted)


@story
def test_a_category_exempts_only_as_a_whole(c):
    for word in "Life Sciences", "Student life":
        rows = sheet(c, "Paid 2031", "", Category="Regular")
        rows[0]["Category"] = word
        answers = ("paid = Paid 2031", "active = %s in Category" % word)
        result = look(c, rows, *answers)
        equal((asked(result), result["rejected"]), ([("unknown-value", word)], 1))
        for answer, wanted in zip(offered(result), (UNPAID, ("active", None))):
            after = look(c, rows, *answers, answer)
            equal((planned(after, c.name), asked(after)), (wanted, []))
    for end in THIS, "":
        load(c.node, sheet(c, "Paid until", end, rest=THIS, Group="Life Sciences", Status="active"))
        equal(stored(c, 0), PAID)


@story
def test_towns_as_headings(c):
    def lone(name):
        return {"Name": name, "E-mail": "", "Paid until": ""}

    people = sheet(c, "Paid until", rest=THIS)
    towns = ["Le Havre", "La Rochelle"]
    rows = [lone(towns[0]), *people[:6], lone(towns[1]), *people[6:]]
    result = load(c.node, rows, exits=4)
    equal((asked(result), result["added"]), ([("section-heading", *towns)], 12))
    as_members, as_headings = offered(result)
    after = look(c, rows, as_members, "active = empty cells in Paid until")
    equal((asked(after), after["added"]), ([], 2))
    for answers in [as_headings], []:
        equal(asked(load(c.node, rows, *options(answers))), [])
    equal(len(members(c.node)), 12)
    equal(asked(look(c, [*rows, lone("Ida Graf")])), [("section-heading", *towns, "Ida Graf")])
    rows = [{"Name": x["Name"], "E-mail": x["E-mail"]} for x in
            (*people[:3], lone("Former members"), *people[3:5], lone("Le Havre"), *people[5:])]
    equal(asked(look(c, rows, "left = Former members"))[0], ("section-heading", "Le Havre"))


@story
def test_without_a_membership_year(c):
    c.node.ctl("members", "year", "ends=none")
    for heading, *cells in (("Postcode", "69001", "75010"), ("Age", "34", "40", "57", "21", "68"),
                            ("Street", "5 High St", "")):
        equal(asked(look(c, sheet(c, heading, *cells * 6))), [])
    for cells, held in (("25", "25"), 0), (("12 €", ""), 12):
        result = look(c, sheet(c, "Montant", *cells * 6))
        equal((asked(result), result.get("rejected", 12)), ([("no-end",)], held))
    rows = sheet(c, "Montant", "25", "")
    check({"has_paid = entry in Montant", UNTIL, "paid_until = none"} <= set(offered(result)),
          result)
    result = look(c, rows, "has_paid = entry in Montant", UNTIL)
    equal([planned(result, x["Name"]) for x in rows[:2]], [PAID, UNPAID])
    equal(asked(look(c, rows, "paid_until = 2030-12-31")), [("no-end",)])
    check("has_paid = all" in offered(look(c, rows, *BY_AMOUNT)), "the column is missing")
    equal(planned(look(c, rows, *BY_AMOUNT, "has_paid = all"), c.name), PAID)
    equal(load(c.node, rows[:11], "--answer", "paid_until = none")["added"], 11)
    equal(load(c.node, rows)["added"], 1)


@story
def test_a_remark_in_an_unpaid_row(c):
    rows = sheet(c, "Paid 2031", "", "", Notes="")
    load(c.node, rows, "--answer", "paid = Paid 2031")
    rows[0]["Notes"], rows[1]["Notes"] = "décédé en 2026", "lapsed"
    result = look(c, rows)
    equal(asked(result), [("remark", "décédé en 2026")])
    load(c.node, rows, "--answer", offered(result)[0])
    equal(stored(c, 0), ("left", None))
    rows = [*rows[2:], {**dict.fromkeys(rows[0], ""), "Name": "Former members"}, rows[1]]
    load(c.node, rows, "--answer", "left = Former members")
    equal(stored(c, 1), ("left", None))


@story
def test_payments_are_emptied_and_typed(c):
    rows = sheet(c, "Payé 2031", **{"Payé 2030": "25", "Payé 2032": ""})
    rows[1]["Payé 2030"] = rows[4]["Payé 2031"] = rows[5]["Payé 2030"] = rows[5]["Payé 2031"] = ""
    load(c.node, rows, "--answer", "paid = Payé 2031")
    rows[0]["Payé 2031"] = rows[1]["Payé 2031"] = ""
    result = load(c.node, rows, exits=4)
    equal([stored(c, at) for at in (0, 1)], [("lapsed", "2030-12-31"), PAID])
    c.node.ctl("import", "review", "all", "accept")
    check(not any("deletes nothing" in x["text"] for x in result["notices"]), result["notices"])
    equal([stored(c, at, "Payé 2031") for at in (0, 1)],
          [("lapsed", "2030-12-31", None), (*UNPAID, None)])

    export = c.export()
    equal(asked(look(c, export)), [])
    for row in export:
        if row["name"] in (rows[4]["Name"], rows[5]["Name"]):
            row["Payé 2031"] = "25"
    result = look(c, export)
    equal((asked(result), result["rejected"]), ([("which-paid",)], 2))
    renew, ignore = offered(result)
    after = look(c, export, ignore)
    equal((asked(after), after["changed"], after["preview"]["outcome"]["members"]), ([], 2, 8))
    load(c.node, export, "--answer", renew)
    equal([stored(c, at) for at in (4, 5)], [PAID] * 2)

    leaver = next(x["id"] for x in export if x["name"] == rows[2]["Name"])
    c.node.ctl("members", "edit", leaver, "status=left")
    rows[2]["Payé 2032"] = rows[3]["Payé 2032"] = "25"
    equal(load(c.node, rows[2:], exits=4)["waiting"], 1)
    equal([stored(c, at) for at in (2, 3)], [("left", THIS), ("active", NEXT)])


@story
def test_columns_and_rows(c):
    rows = sheet(c, "Active", "Inactive", rest="Active", Status="Paid", Expires=THIS)
    equal(planned(look(c, rows, "enrolled = Active"), c.name), ("lapsed", THIS))
    rows = [{"NameLast": last, "NameFirst": first} for first, last in
            (x["name"].split() for x in c.people)]
    check("last_name = NameLast" in offered(look(c, rows, "name = NameFirst")), "the other part")
    rows = [{"Name": "%s, %s." % (x["NameLast"], x["NameFirst"][0]), "First Name": x["NameFirst"],
             "Last Name": x["NameLast"]} for x in rows]
    check(planned(look(c, rows, offered(look(c, rows))[1], UNTIL), c.name), "her whole name")
    rows = sheet(c, "Start Date", "2025-01-01", rest="2026-01-01")
    check("paid_on = Start Date" in offered(look(c, rows)), "the start of the term")
    equal(planned(look(c, rows, "paid_on = Start Date", "accept = most-expired"), c.name),
          ("lapsed", "2025-12-31"))
    rows = [{"Name": x["name"], "E-mail": "m%d@example.org" % at}
            for at, x in enumerate(c.people[:4])]
    equal(asked(look(c, [{**x, "Name": x["Name"].split()[0]} for x in rows], UNTIL)), [])
    rows = sheet(c, "Expires", rest=THIS)
    for added in 12, 0:
        equal(load(c.node, [*rows, rows[0]])["added"], added)


@story
def test_a_namesake_in_a_file_of_strangers(c):
    row = {"Name": "Wang Wei", "E-mail": "wei@example.org", "City": "Beijing", "Expires": THIS}
    load(c.node, [row])
    equal(load(c.node, [{**row, "E-mail": "wang@example.org"}], exits=4)["changed"], 0)


if __name__ == "__main__":
    main(*cases(globals()))
