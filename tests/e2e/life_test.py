# SPDX-License-Identifier: MPL-2.0
"""A membership for life is stated, it outlasts other lists' dates, and a blank does not say it."""

import os
from unittest import mock

from api import api_of, equal
from applying import members
from federation import MENDED, check, main, wait_until
from sheet_story import (ACCEPT, NEXT, THIS, cases, chapter, ctl, kept, load, story, warnings,
                         write)
from waiting_cells import accept, reject, waiting

MARK = "chapterd:life"
LAST = "2030-12-31"
TREASURER = {"without": ["phone", "status"], "more": "Bank"}


def is_for_life(c, node=None):
    member, = (x for x in members(node or c.node) if x["name"] == c.name)
    check(not (MARK in member and "expires" in member), member)
    return MARK in member


def has_life(c, status="active"):
    check(is_for_life(c), "she is a life member")
    c.has(status=status, expires=None)


def has_no_life(c, **fields):
    check(not is_for_life(c), "she is no life member")
    c.has(**fields)


# --- Saying it


@story
def test_by_hand(c):
    c.sheet(expires=LAST)
    c.has(status="lapsed")
    c.edit("expires=life")
    has_life(c)
    check("life" in c.node.ctl("members", "show", c.id)[1].split(), "people see the word")
    check("life" in c.node.ctl("members", "list", "--search", c.email)[1].split(), "in lists too")
    check(MARK not in c.node.ctl("export")[1], "an export has no column for the mark")
    check("life" not in c.node.ctl("--csv", "members", "list")[1], "scripts see no end date")
    code, _, error = c.node.ctl("members", "renew", c.id, check=False)
    check(code == 1 and "for life" in error, error)
    c.edit("expires=")
    has_life(c)
    check("became a member for life" in c.node.ctl("members", "history", c.id)[1], "the report")
    c.edit("expires=" + THIS, "--expect", "expires=life")
    has_no_life(c, expires=THIS)
    c.edit("expires=")
    has_no_life(c, expires=None)
    c.edit("expires=Lifetime")
    has_life(c)


@story
def test_words_for_life(c):
    c.sheet()
    for cells in ({"expires": "lifetime"}, {"expires": "Honorary"}, {"expires": "à vie"},
                  {"expires": "終身"}, {"expires": "", "status": "Life member"},
                  {"expires": "", "Category": "Senior Life Member"},
                  {"Category": "Ehrenmitglied", "without": ["expires", "status"]}):
        result = c.sheet(*ACCEPT, **cells)
        has_life(c)
        equal(result["preview"]["outcome"]["never_expire"], 1)
        equal([x["fields"].get("expires") for x in result["preview"]["rows"]], [None])
        equal(c.sheet(**cells)["changed"], 0)
        c.edit("expires=" + THIS)


@story
def test_words_that_do_not_mark(c):
    for cells in {"expires": "never"}, {"expires": "", "without": ["status"], "Category": "Waived"}:
        c.sheet("--answer", "active = Waived in Category", *ACCEPT, **cells)
        has_no_life(c, status="active", expires=None)
        c.sheet(*ACCEPT)
        c.has(expires=THIS)


@story
def test_an_honorary_treasurer_holds_an_office(c):
    hers = {"expires": "", "without": ["status"], "Category": "Honorary Treasurer"}
    c.sheet("--answer", "active = empty cells in Paid until", **hers)
    has_no_life(c, status="active")
    c.sheet()
    c.sheet(**hers)
    has_no_life(c, expires=THIS)


@story
def test_words_about_something_else(c):
    c.sheet()
    for word in "Lifetime Achievement Award", "Spouse of life member", "终身学习":
        c.sheet("--answer", "active = %s in Category" % word, without=["expires"], Category=word)
        has_no_life(c, expires=THIS)


@story
def test_which_of_several_categories_says_it(c):
    def result_of(*answers):
        load(c.node, listed, *answers)
        found = {x["name"]: (x["status"], x.get("expires"), MARK in x) for x in members(c.node)}
        return [found[x["name"]] for x in c.people[:4]]

    cells = [("Life member", "", ""), ("Fee waived", "", ""), ("Regular", "Life Sciences", ""),
             ("Regular", "Honorary", ""), *[("Regular", "", "25")] * 8]
    listed = [{"Name": x["name"], "E-mail": x["email"], "Role": "Member", "Category": category,
               "Group": group, "Amount": amount}
              for x, (category, group, amount) in zip(c.people, cells)]
    life, paid, lapsed = ("active", None, True), ("active", THIS, False), ("lapsed", None, False)
    answers = ("--answer", "has_paid = entry in Amount", "--answer", "paid_until = " + THIS,
               "--answer", "active = Fee waived in Category",
               "--answer", "active = Life Sciences in Group")
    asked = load(c.node, listed, *answers, exits=4)["questions"]
    equal([x["samples"] for x in asked], [["Life Sciences"], ["Honorary"]])
    equal(result_of(*answers, "--answer", "pays = Life Sciences in Group",
                    "--answer", "pays = Honorary in Group"), [life, paid, lapsed, lapsed])
    listed[2]["Group"] = ""
    equal(result_of("--answer", "category = Group"), [life, paid, lapsed, life])


@story
def test_a_corrected_category(c):
    plain = {"without": ["expires", "status"]}
    c.sheet("--answer", "paid_until = none", Category="Honorary", **plain)
    equal(warnings(c.sheet(Category="Life member", **plain)), [])
    equal(warnings(c.sheet(Category="Regular", **plain)), ["ends-earlier"])
    has_no_life(c, status="active", expires=None)
    c.edit("expires=life")
    equal(c.sheet(Category="Regular", **plain)["changed"], 0)
    c.sheet(Category="Honorary", **plain)
    c.sheet("--answer", "paid_until = " + THIS, Category="Regular", **plain)
    has_no_life(c, status="active", expires=THIS)


@story
def test_a_missing_column_is_no_correction(c):
    hers = {"without": ["status"], "expires": ""}
    c.sheet(Category="Life member", **hers)
    for _ in range(2):
        c.sheet("--answer", "active = empty cells in Paid until", exits=4, **hers)
        has_life(c)
    c.node.ctl("import", "review", "all", "accept")
    has_no_life(c, status="active", expires=None)


@story
def test_marking_renews_nobody(c):
    c.sheet(status="lapsed", expires="never")
    c.sheet(without=["expires", "status"], Category="Life member")
    has_no_life(c, status="lapsed")
    c.sheet(status="lapsed", expires="lifetime")
    has_life(c, "lapsed")
    equal(c.node.ctl("members", "renew", c.id, check=False)[0], 1)


@story
def test_a_doubtful_row_has_its_own_end(c):
    c.sheet()
    rows = [{"Name": x["name"], "E-mail": "new." + x["email"], "Paid until": end}
            for x, end in zip(c.people, ("lifetime", NEXT))]
    load(c.node, [{"Name": "Lily Ash", "E-mail": "", "Paid until": THIS}, rows[0],
                  {"Name": "Mia Ash", "E-mail": "", "Paid until": "lifetime"}, rows[1]], exits=4)
    c.node.ctl("import", "review", "all", "same")
    has_life(c)
    equal([x.get("expires") for x in members(c.node) if x["name"] == rows[1]["Name"]], [NEXT])


@story
def test_a_class_says_it(c):
    c.node.ctl("classes", "set", "Life member=vote")
    c.sheet("--answer", "member_class = Rate", "--answer", "class life-member = L", Rate="L",
            expires="")
    has_life(c)


@story
def test_a_payment_says_it(c):
    def paid(last, this, **options):
        rows = [{"Name": x["name"], "E-mail": x["email"], "Paid 2030": "x", "Paid 2031": "x"}
                for x in c.people]
        rows[0].update({"Paid 2030": last, "Paid 2031": this})
        return load(c.node, rows, "--answer", "paid = Paid 2031", **options)

    c.sheet()
    paid("x", "honorary")
    has_no_life(c, expires=THIS)
    paid("lifetime", "")
    has_life(c)
    paid("", "", exits=4)
    has_life(c)
    equal(waiting(c.node), [{"Paid 2030": None, "expires": None, "status": "lapsed"}])
    c.node.ctl("import", "review", "all", "reject")
    equal(warnings(paid("", "")), [])
    has_life(c)


@story
def test_a_date_beside_the_word(c):
    equal(warnings(c.sheet(Category="Life member")), ["ends-earlier"])
    has_no_life(c, expires=THIS)
    c.edit("expires=life")
    c.sheet(Category="Life member", expires="")
    equal(warnings(c.sheet(Category="Life member", expires=NEXT)), [])
    has_life(c)


@story
def test_in_an_export(c):
    c.sheet()
    load(c.node, c.export(expires="lifetime"))
    has_life(c)
    for cells in {}, {"expires": ""}:  # the second is an export of an older version
        equal(load(c.node, c.export(**cells))["changed"], 0)
    equal(warnings(load(c.node, c.export(expires=NEXT))), ["ends-earlier"])
    has_no_life(c, expires=NEXT)


@story
def test_after_a_date_by_hand(c):
    c.sheet("--answer", "paid_until = none", without=["expires"])
    c.edit("expires=" + THIS)
    c.sheet(expires="lifetime")
    has_life(c)


@story
def test_a_comparison_sees_no_end_date(c):
    c.sheet(expires="never")
    path = write(c.node, c.rows(expires="lifetime"))
    ctl(c.node, "export", "--diff", path)
    c.edit("expires=life")
    ctl(c.node, "export", "--diff", path)


# --- It outlasts dates


@story
def test_other_lists_do_not_end_it(c):
    def other(**cells):
        return c.sheet(without=["phone", "city"], more="Bank", **cells)

    c.sheet(expires="lifetime")
    for cells in {"expires": NEXT}, {"expires": LAST, "status": "lapsed"}:
        check("life-kept" in warnings(other(**cells)), cells)
        has_life(c)
    for cells in {"expires": "", "status": "pending"}, {"expires": "never"}:
        equal(other(**cells)["changed"], 0)
    other(expires=NEXT, status="suspended")
    has_life(c, "suspended")
    other(expires=NEXT, exits=4)
    accept(c.node, status="active")
    has_life(c)


@story
def test_a_list_of_payers_lapses_no_life_member(c):
    c.sheet(expires="lifetime")
    result = load(c.node, c.rows(first=2), "--absent", "lapse")
    equal((warnings(result), result["absent"], result["lapsed"]), (["life-kept"], 1, 1))
    has_life(c)


@story
@mock.patch.dict(os.environ, CLOCKS_ALL="1")  # so that the import believes the files' dates
def test_a_list_corrects_itself(c):
    c.sheet()
    c.sheet(expires="lifetime")
    equal(warnings(c.sheet(**TREASURER)), ["life-kept"])
    c.sheet(days_old=30, exits=4)
    has_life(c)
    equal(warnings(c.sheet()), ["ends-earlier"])
    has_no_life(c, expires=THIS)
    equal(waiting(c.node), [])
    c.sheet(expires="lifetime")
    c.sheet(expires=LAST, exits=4)
    reject(c.node, expires=LAST)
    equal(warnings(c.sheet(expires=LAST)), ["life-kept"])
    c.sheet(expires="lifetime")
    c.sheet("--answer", "accept = changes-wait", expires=LAST)
    has_no_life(c, status="lapsed", expires=LAST)


@story
def test_the_former_date_is_kept_out(c):
    c.sheet()
    c.edit("expires=life")
    for options in (), ACCEPT:
        result = c.sheet(*options)
        equal((warnings(result), kept(result)), (["life-kept"], []))
        has_life(c)


@story
def test_the_former_word_is_kept_out(c):
    c.sheet(expires="lifetime")
    c.edit("expires=" + THIS)
    equal(kept(c.sheet(expires="lifetime")), [(2, "expires", "life", THIS)])
    has_no_life(c, expires=THIS)


@story
def test_a_program_does_not_end_it(c):
    c.sheet(expires="lifetime")
    with api_of(c.node) as api:
        for fields in ({"expires": NEXT}, {"expires": LAST, "status": "lapsed"}, {"expires": None}):
            api.expect(200, "PUT", "/members/by-external-id/1001", {"name": c.name, **fields})
            has_life(c)
        api.expect(200, "PATCH", "/members/" + c.id,
                   {**api.get("/members/" + c.id), "city": "Brest"})
        has_life(c)
        api.expect(200, "PUT", "/members/by-external-id/1001",
                   {"name": c.name, "status": "suspended", "expires": NEXT})
        has_life(c, "suspended")
        api.expect(200, "PATCH", "/members/" + c.id, {"expires": NEXT})
        has_no_life(c, expires=NEXT)


@story
def test_an_unpaid_order_outranks_nothing(c):
    def order(number):
        put(number, status="pending", expires="life")
        c.id = next(x["id"] for x in c.members() if x["external_id"] == number)
        has_life(c, "pending")

    def put(number, **fields):
        c.name = "Buyer " + number
        api.send("PUT", "/members/by-external-id/" + number, {"name": c.name, **fields})

    with api_of(c.node) as api:
        order("A")
        put("A", status="active", expires=THIS)
        has_no_life(c, status="active", expires=THIS)
        put("A", status="pending", expires="life")
        has_no_life(c, status="active", expires=THIS)
        put("A", status="active", expires="life")
        has_life(c)
        order("B")
        load(c.node, [{"Member number": "B", "Name": c.name, "Status": "active",
                       "Paid until": THIS}])
        has_no_life(c, status="active", expires=THIS)
        order("C")
        c.renew()
        has_no_life(c, expires=NEXT)
        order("D")
        c.node.ctl("members", "merge", c.id, c.node.add(name=c.name, expires=THIS)["id"])
        has_no_life(c, status="active", expires=THIS)


@story
def test_a_merge_keeps_it(c):
    c.sheet(expires="lifetime")
    for keeps_hers in True, False:
        other = c.node.add(name=c.name, expires=NEXT)["id"]
        result = c.node.json("members", "merge", *[c.id, other][::1 if keeps_hers else -1])
        equal(warnings(result), ["life-kept"])
        c.id = c.id if keeps_hers else other
        has_life(c)


def test_a_transfer_keeps_it():
    with chapter("fr") as c:
        lu = c.node.federation.join("lu")
        c.sheet()
        c.sheet(expires="lifetime")
        c.node.ctl("members", "transfer", c.id, "--to", "lu")
        wait_until(lambda: lu.ask("transfers.list", to="lu")["transfers"], MENDED, "the offer")
        lu.ctl("members", "transfers", "accept", "all")
        wait_until(lambda: lu.json("export"), MENDED, "she arrives")
        equal(warnings(load(lu, c.rows()[:1])), ["life-kept"])  # the same headings, but not ours
        check(is_for_life(c, lu), "she is a life member at her new chapter")


def test_it_is_shared_like_the_end_date():
    with chapter("fr") as c:
        def hq_sees_it():
            c.node.federation.agree()
            return MARK in c.node.federation.hq.ctl("--json", "members", "list")[1]

        c.sheet(expires="lifetime")
        check(hq_sees_it(), "a merger and a recovery need HQ's copy")
        c.node.ctl("tiers", "set", "expires=chapter")
        wait_until(lambda: not hq_sees_it(), MENDED, "the mark is withdrawn")
        has_life(c)


# --- Ending it


@story
def test_a_wrong_status_does_not_end_it(c):
    c.sheet(expires="", status="Life member")
    for status in "left", "suspended":
        c.sheet(expires="", status=status)
        has_life(c, status)
        c.sheet("--answer", "accept = changes-wait", expires="", status="Life member")
        has_life(c)
    for status in "left", "lapsed", "pending":
        c.edit("status=" + status)
        c.edit("status=active")
        has_life(c)


@story
def test_someone_who_has_left(c):
    c.sheet(status="left")
    equal(c.sheet(expires="lifetime", without=["status"])["changed"], 0)
    c.edit("expires=life")
    has_life(c, "left")
    c.sheet(expires=NEXT, exits=4, **TREASURER)
    accept(c.node, expires=NEXT, status="active")
    has_no_life(c, expires=NEXT)


@story
def test_a_row_that_knows_of_it_sets_the_status(c):
    for status in "lapsed", "pending":
        c.sheet(expires="lifetime")
        has_life(c)
        c.sheet(expires="lifetime", status=status)
        has_life(c, status)


@story
def test_a_mirror_decides(c):
    mirror = ("--mode", "mirror", "--answer", "active = empty cells in Paid until")
    for ends in "", NEXT:
        c.sheet(*mirror, expires="lifetime")
        equal(c.sheet(*mirror, expires="lifetime", city="Brest")["changed"], 1)
        has_life(c)
        c.sheet(*mirror, expires=ends)
        has_no_life(c, expires=ends or None)
    c.sheet(*mirror, expires="lifetime")
    c.sheet(*mirror, expires="lifetime", status="left")
    has_life(c, "left")
    c.sheet(*mirror, expires="lifetime", status="active")
    c.sheet(*mirror, first=1)
    c.sheet(*mirror, expires="")
    has_no_life(c, expires=None)


@story
def test_undo(c):
    c.sheet()
    c.node.ctl("import", "undo", str(c.sheet(expires="lifetime")["import_id"]))
    has_no_life(c, expires=THIS)
    c.sheet(expires="lifetime")
    c.node.ctl("import", "undo", str(c.sheet()["import_id"]))
    has_life(c)
    c.edit("expires=" + NEXT)
    number = c.sheet(*ACCEPT, expires="never")["import_id"]
    c.edit("expires=life")
    c.node.ctl("import", "undo", str(number), check=False)
    has_life(c)
    c.node.ctl("members", "remove", c.id)
    c.node.ctl("members", "restore", c.id)
    has_life(c)


if __name__ == "__main__":
    main(*cases(globals()))
