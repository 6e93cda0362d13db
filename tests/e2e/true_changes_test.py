# SPDX-License-Identifier: MPL-2.0
"""A true change arrives, at once or after one answer.  Some stories guard the other side: an
outdated cell replaces nothing."""

from api import api_of, equal
from federation import check, main
from questions_test import on_terminal
from sheet_story import (NEXT, THIS, WAITS, at_its_time, cases, ctl, dated_export, kept, load,
                         story, warnings, write)
from waiting_cells import accept, reject, waiting

TREASURER = {"without": ["phone", "status"], "more": "Bank"}


# --- A file of changes


@story
def test_an_export_gets_a_new_value(c):
    c.sheet()
    c.edit("city=Brest")
    equal(warnings(load(c.node, c.export(city="Laval"))), [])
    c.has(city="Laval")


@story
def test_a_value_is_typed_into_an_export_from_before_an_edit(c):
    c.sheet()
    saved = c.export(city="Laval", phone="+33 6 39 98 11 11")
    c.edit("city=Brest")
    load(c.node, saved, exits=WAITS)
    c.has(phone="+33 6 39 98 11 11")
    accept(c.node, city="Laval")


@story
def test_an_export_takes_a_renewal_back(c):
    c.sheet()
    c.renew()
    load(c.node, c.export(expires=THIS), exits=WAITS)
    accept(c.node, expires=THIS)


@story
def test_yesterdays_export_repairs_edits(c):
    c.sheet()
    saved = c.export()
    c.edit("city=X", "phone=")
    load(c.node, saved, days_old=1, exits=WAITS)
    accept(c.node, city="Nantes", phone=c.people[0]["phone"])


@story
def test_an_export_that_undoes_a_shorter_term_waits(c):
    c.sheet()
    saved = c.export()
    c.edit("expires=2031-06-30")
    load(c.node, saved, exits=WAITS)
    reject(c.node, expires=THIS)
    load(c.node, saved)
    c.has(expires="2031-06-30")


@story
def test_a_dated_export_corrects_its_own_mistake(c):
    c.sheet()
    c.node.federation.pass_to("2031-03-11 12:00")
    saved = dated_export(c)
    c.node.federation.pass_to("2031-03-12 12:00")
    load(c.node, [{**x, "status": "left"} if x["id"] == c.id else x for x in saved])
    c.has(status="left")
    load(c.node, saved, exits=WAITS)  # an untouched copy looks the same
    accept(c.node, status="active")


@story
def test_renewed_while_a_listing_is_open(c):
    c.sheet()
    saved = c.export("seq", city="Laval")
    c.renew()
    load(c.node, saved, exits=WAITS)
    reject(c.node, expires=THIS)
    c.has(city="Laval", expires=NEXT)


@story
def test_a_script_reinstates(c):
    c.sheet()
    for _ in range(2):
        c.edit("status=suspended")
        load(c.node, [{"external_id": "1001", "name": c.name, "status": "active"}], exits=WAITS)
        accept(c.node, status="active")


@story
def test_renewed_in_an_export(c):
    c.sheet()
    load(c.node, c.export(expires=NEXT))
    equal(warnings(c.sheet()), ["renewal-kept"])
    c.has(expires=NEXT)


@story
def test_an_export_is_undone(c):
    c.sheet()
    c.node.ctl("import", "undo", str(load(c.node, c.export(city="Brest"))["import_id"]))
    c.sheet(city="Brest")
    c.has(city="Brest")


@story
def test_an_older_export_spoils_nothing(c):
    c.sheet()
    saved = c.export()
    c.sheet(city="Brest", expires=NEXT)
    load(c.node, saved, exits=WAITS)
    equal(waiting(c.node), [{"city": "Nantes", "expires": THIS}])
    c.has(city="Brest", expires=NEXT)


# --- An edit that is taken back


@story
def test_a_mistaken_renewal_and_then_a_true_one(c):
    c.sheet()
    c.renew()
    c.edit("expires=" + THIS)
    equal(warnings(c.sheet(expires=NEXT)), [])
    c.has(expires=NEXT)


@story
def test_an_edit_is_taken_back_after_the_sheet_has_followed(c):
    c.sheet()
    c.edit("city=Brest")
    c.sheet(city="Brest")
    c.edit("city=Nantes")
    c.sheet(city="Brest")
    c.has(city="Nantes")


@story
def test_a_lapsed_member_leaves_by_mistake_and_then_really(c):
    c.sheet(status="lapsed")
    c.edit("status=left")
    c.edit("status=lapsed")
    c.sheet(status="left")
    c.has(status="left")


# --- A dropped row


@story
def test_a_row_is_deleted_and_comes_back(c):
    c.sheet()
    c.edit("status=left")
    c.sheet(first=1)
    c.sheet(exits=WAITS)
    accept(c.node, status="active")


@story
def test_a_short_version_of_the_sheet_drops_nobody(c):
    c.sheet()
    c.edit("status=left")
    c.sheet(first=8)
    equal(kept(c.sheet()), [(2, "status", "active", "left")])


# --- A new header


@story
def test_she_moves_back(c):
    c.sheet()
    c.edit("city=Brest")
    c.sheet(city="Brest")
    c.sheet(exits=WAITS)
    accept(c.node, city="Nantes")


@story
def test_she_moves_when_the_sheet_gains_a_column(c):
    c.sheet()
    c.edit("city=Brest")
    c.sheet(city="Brest")
    equal(warnings(c.sheet(city="Pau", more="Receipt")), [])
    c.has(city="Pau")


@story
def test_she_moves_long_after_the_new_column(c):
    c.sheet()
    c.edit("city=Brest")
    c.sheet(city="Brest")
    c.sheet(city="Brest", more="Receipt")
    c.sheet(city="Pau", more="Receipt")
    c.has(city="Pau")


@story
def test_she_moves_after_an_answer_in_a_dry_run(c):
    c.sheet()
    c.edit("city=Brest")
    c.sheet(city="Brest")
    rows = [{**row, "Flag": "unsubscribed" if at == 5 else ""}
            for at, row in enumerate(c.rows(city="Pau"))]
    with at_its_time(c.node):
        code, shown = on_terminal(["import", write(c.node, rows)], "own = Flag\n", node=c.node)
    check(code == 0, shown)
    load(c.node, rows)
    c.has(city="Pau")


@story
def test_she_moves_in_next_years_sheet(c):
    def sheet(year, **hers):
        more = {"Badge %d" % year: "blue", "Desk %d/%02d" % (year, (year + 1) % 100): "east"}
        load(c.node, [{**row, **more} for row in c.rows(**hers)])

    c.sheet()
    c.edit("city=Brest")
    sheet(2029, city="Brest")
    sheet(2030, city="Pau")
    c.has(city="Pau")


@story
def test_a_new_column_makes_no_old_cell_true(c):
    c.sheet()
    c.edit("city=Brest")
    c.sheet(more="Receipt")
    c.has(city="Brest")


@story
def test_two_sheets_and_an_edit(c):
    c.sheet()
    c.sheet(**TREASURER)
    c.edit("email=new@example.net")
    c.sheet(email="new@example.net")
    equal(kept(c.sheet(**TREASURER)), [(2, "email", c.email, "new@example.net")])
    c.has(email="new@example.net")


# --- A late return


@story
def test_she_resigns_and_pays_next_year(c):
    c.sheet()
    c.edit("status=left")
    c.node.federation.pass_to("2032-01-10 12:00")
    c.edit("notes=has asked about the fee")
    c.people = [{**x, "expires": NEXT} for x in c.people]
    c.sheet(more="Receipt", exits=WAITS)
    accept(c.node, status="active", expires=NEXT)


@story
def test_she_pays_and_dies(c):
    c.sheet()
    c.edit("status=left")
    c.sheet(expires=NEXT, exits=WAITS)
    reject(c.node, status="active", expires=NEXT)
    c.node.federation.pass_to("2031-09-25 12:00")
    c.sheet(expires=NEXT)
    c.has(status="left")


# --- Other changes


@story
def test_a_typing_error_is_corrected_twice(c):
    c.sheet(city="Qimper")
    c.edit("city=Quimpre")
    c.sheet(city="Quimper", exits=WAITS)
    accept(c.node, city="Quimper")


@story
def test_a_column_of_the_second_sheet_is_left_out(c):
    c.sheet()
    c.sheet("--answer", "nothing = E-mail", **TREASURER)
    c.sheet(email="new@example.net")
    c.sheet(**TREASURER)
    c.has(email="new@example.net")


@story
def test_a_second_sheet_has_an_old_address(c):
    c.sheet()
    c.sheet(email="old@example.net", exits=WAITS, **TREASURER)
    reject(c.node, email="old@example.net")
    c.sheet(email="old@example.net", **TREASURER)
    c.has(email=c.email)


@story
def test_a_failed_payment_is_repeated(c):
    c.sheet()
    with api_of(c.node) as api:
        api.expect(200, "PUT", "/members/by-external-id/1001", {"status": "lapsed"})
    equal(kept(c.sheet(expires=NEXT)), [])
    c.has(status="active", expires=NEXT)


@story
def test_the_familys_address_passes_on(c):
    c.sheet(without=["external_id"])
    c.edit("email=own@example.net")
    brother = {"Name": "Paul " + c.name.split()[1], "E-mail": c.email, "Paid until": NEXT}
    equal(load(c.node, [brother])["added"], 1)
    c.has(email="own@example.net", expires=THIS)


@story
def test_lifetime_in_the_wrong_row(c):
    c.sheet()
    c.sheet(expires="lifetime")
    c.sheet()
    c.has(expires=THIS)


@story
def test_lifetime_is_corrected_by_hand(c):
    c.sheet(expires="lifetime")
    c.edit("expires=" + THIS)
    equal(kept(c.sheet(expires="lifetime")), [(2, "expires", "life", THIS)])
    c.has(expires=THIS)


@story
def test_lapsed_beside_an_empty_date(c):
    c.sheet(expires="2031-06-30")
    c.edit("expires=" + THIS)
    c.sheet(expires="", status="lapsed", exits=WAITS)
    accept(c.node, status="lapsed")


@story
def test_a_doubtful_date_is_emptied(c):
    c.sheet(expires="2041-12-31")
    c.edit("expires=")
    c.sheet(expires="2041-12-31")
    c.has(expires=None)
    c.sheet()
    c.has(expires=THIS)


@story
def test_a_dry_run_agrees_with_nothing(c):
    c.sheet()
    c.edit("city=Brest")
    ctl(c.node, "import", write(c.node, c.rows(city="Brest")))
    c.sheet()
    c.has(city="Brest")


if __name__ == "__main__":
    main(*cases(globals()))
