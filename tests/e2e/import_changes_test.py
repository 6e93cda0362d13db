# SPDX-License-Identifier: MPL-2.0
"""An import applies what has changed in its list, and the node keeps what it needs to know that."""

import base64
import json
import os
import shutil
import uuid

from api import api_of, equal
from applying import approve, begin_applications, linked, sign_up
from control import Refused
from federation import CLEARED, MENDED, Federation, check, main
from former import former_programs, releases_before_last, restart
from list_server import ListServer, alarms, list_of, people, runs
from page_server import page_of
from restores import alarm, go_back, recover, save
from sheet_story import (ACCEPT, NEXT, THIS, WAITS, at_its_time, cases, chapter, ctl, dated_export,
                         kept, load, story, warnings, write)
from short_list_test import relayed
from waiting_cells import accept, changes, reject, waiting

PAST = "2030-06-30"


def edit_notes(c):
    return [x["text"] for x in c.node.json("members", "history", c.id)["other"]
            if x["kind"] == "edits"]


# --- The rule


@story
def test_unchanged_cells_are_listed(c):
    c.sheet()
    c.renew()
    c.edit("email=new@example.org", "phone=")
    result = c.sheet(city="Pau")
    equal(sorted(kept(result)), [(2, "email", c.email, "new@example.org"),
                                 (2, "expires", THIS, NEXT),
                                 (2, "phone", c.people[0]["phone"], "")])
    equal(warnings(result), ["edit-kept", "edit-kept", "renewal-kept"])
    c.has(email="new@example.org", expires=NEXT, phone=None, city="Pau")
    path = write(c.node, c.rows(city="Pau"))
    for how in [], ["--apply"]:
        text = " ".join(ctl(c.node, "import", path, *how)[1].split())
        for words in ('line 2: "%s"' % c.name, "3 cells have not changed", ACCEPT[1],
                      'Paid until: "%s", but the row gives "%s"' % (NEXT, THIS)):
            check(words in text, text)


@story
def test_one_answer_imports_them_once(c):
    """That holds even for a file that is older than a renewal and a suspension."""
    c.sheet()
    c.renew()
    c.edit("city=Brest", "status=suspended")
    equal(warnings(c.sheet(days_old=2)), ["edit-kept", "renewal-kept", "still-suspended"])
    result = c.sheet(*ACCEPT, days_old=2)
    c.has(city="Nantes", expires=THIS, status="active")
    equal(kept(result), [])
    c.node.ctl("import", "undo", str(result["import_id"]))
    equal(len(kept(c.sheet())), 3)
    c.has(city="Brest", expires=NEXT, status="suspended")


@story
def test_an_undone_change_can_be_imported_again(c):
    c.sheet()
    c.node.ctl("import", "undo", str(c.sheet(city="Brest")["import_id"]))
    c.has(city="Nantes")
    c.sheet(city="Brest")
    c.has(city="Brest")


@story
def test_derived_statuses(c):
    c.sheet(expires=PAST)
    c.edit("status=left")
    for status in "active", "lapsed":
        c.sheet(status=status, expires=PAST)
    c.sheet(status="Paid", expires=PAST, exits=WAITS)
    reject(c.node, status="active")
    c.has(status="left")
    c.edit("status=active", "expires=" + NEXT)
    c.sheet(expires=PAST)
    result = c.sheet(status="lapsed", expires=PAST)
    equal([warnings(result), len(kept(result))], [["edit-kept", "renewal-kept"], 2])
    c.has(status="active", expires=NEXT)
    c.sheet(status="left", expires=PAST, exits=WAITS)
    accept(c.node, status="left")
    c.has(expires=NEXT)


@story
def test_former_details_still_match(c):
    c.sheet(without=["external_id"])
    c.edit("email=new@example.org", "phone=+33 6 39 98 11 11", "city=Brest")
    equal(c.sheet(without=["external_id"], expires=NEXT)["changed"], 1)
    c.has(email="new@example.org", city="Brest", expires=NEXT)
    c.edit("name=Eve Other", "external_id=1001")
    equal(c.sheet(expires=NEXT, notes="seen")["rejected"], 0)
    c.has(name="Eve Other", notes="seen")


@story
def test_a_row_without_keys_still_matches(c):
    c.people[0].update(email="", external_id="")
    c.sheet()
    c.edit("phone=+33 6 39 98 11 11", "city=Brest", "name=Ada Arnault")
    c.edit("phone=" + c.people[0]["phone"])
    equal(sorted(field for _, field, _, _ in kept(c.sheet())), ["city", "name"])
    c.sheet(*ACCEPT)
    c.has(name=c.name)
    c.edit("phone=+33 6 39 98 22 22", "city=Pau")
    equal(len(kept(c.sheet())), 2)


@story
def test_a_number_without_its_leading_zero(c):
    c.sheet(phone="06 39 98 00 00")
    c.edit("phone=06 39 98 11 11")
    equal(kept(c.sheet(phone="639980000")), [(2, "phone", "639980000", "06 39 98 11 11")])


@story
def test_an_edit_during_the_import(c):
    def interfere(request):
        if b"import.begin" in request:
            c.edit("phone=+33 6 39 98 11 11")
        return request

    c.sheet()
    c.edit("city=Brest")
    path = write(c.node, c.rows(expires=NEXT))
    (_, out, _), _ = relayed(c.node.federation, "--json", "import", path, "--apply", edit=interfere)
    equal([field for _, field, _, _ in kept(json.loads(out))], ["city", "phone"])
    c.has(city="Brest", phone="+33 6 39 98 11 11", expires=NEXT)


@story
def test_a_put_a_merge_and_a_deletion_are_edits(c):
    c.sheet()
    with api_of(c.node) as api:
        api.expect(200, "PUT", "/members/by-external-id/1001", {"city": "Lille"})
    c.node.ctl("members", "merge", c.id, c.node.add(name="A. Arnaud", expires=NEXT)["id"])
    c.edit("phone=")
    equal([field for _, field, _, _ in kept(c.sheet("--mode", "fill"))], ["phone"])
    c.sheet()
    c.has(city="Lille", expires=NEXT, phone=None)


@story
def test_a_mirror_wins(c):
    c.sheet(mail="no")
    c.edit("city=Lille", "mail=")
    c.sheet(mail="no")
    c.has(mail=None, city="Lille")
    c.sheet("--mode", "mirror", mail="no")
    c.has(mail="no", city="Nantes")


@story
def test_an_emptied_cell_deletes_nothing_unasked(c):
    def noticed(**cells):
        return [x["text"] for x in c.sheet(**cells)["notices"] if x["code"] == "empty-kept"]

    equal(noticed(notes="", kind=""), [])
    c.edit("notes=called")
    equal(noticed(notes="", kind=""), [])
    c.sheet(notes="", kind="", phone="", exits=WAITS)
    accept(c.node, phone=None)
    c.has(notes="called")


@story
def test_many_edits_push_nothing_out(c):
    c.sheet(notes="first")
    c.renew()
    for at in range(0, 1200, 100):
        c.node.apply([{"op": "put", "id": c.id, "fields": {"notes": "visit %d" % n}}
                      for n in range(at, at + 100)])
    equal(len(kept(c.sheet(notes="first"))), 2)
    c.sheet(notes="visit 1198", exits=WAITS)
    c.has(expires=NEXT, notes="visit 1199")


def test_more_edits_than_a_page_or_a_batch():
    count = 17000
    with Federation() as f, api_of(f.hq) as api:
        def send(year):
            rows = (f"{n},Member {n},m{n}@example.org,{year}-12-31\n" for n in range(count))
            body = ("external_id,name,email,expires\n" + "".join(rows)).encode()
            return api.expect(200, "POST", "/imports", body, {"Content-Type": "text/csv"},
                              apply=True)

        equal(send(2090)["added"], count)
        ids = [x["id"] for x in f.hq.json("export")]
        for at in range(0, count, 1000):
            f.hq.ask("members.renew", ids=ids[at:at + 1000], date="2091-12-31")
        result = send(2090)
        equal([result["changed"], result["kept"], len(result["notices"])], [0, count, 300])
        equal(send(2091)["kept"], 0)
        result = send(2090)
        equal([result["changed"], result["waiting"]], [0, count])


def test_a_source():
    with Federation() as f, ListServer() as server:
        f.hq.ctl("source", "set", server.link)
        runs(f.hq, outcome="imported", added=20)
        member = f.hq.json("members", "list", "--search", "zoe3@example.org")[0]["id"]

        def city():
            return f.hq.ask("members.get", id=member)["member"]["city"]

        f.hq.ctl("members", "edit", member, "city=Metz")
        server.serve(list_of(people(21)))
        equal(len(kept(runs(f.hq, outcome="imported", added=1, changed=0))), 1)
        server.serve(list_of(reversed(people(21))))
        runs(f.hq, outcome="unchanged", kept=1)
        check("cells that differ: 1" in f.hq.ctl("source", "show")[1], "the count")
        equal([city(), alarms(f.hq)], ["Metz", []])
        runs(f.hq, *ACCEPT, outcome="imported", changed=1)
        equal(city(), "Lyon")
        f.hq.ctl("members", "edit", member, "status=left")
        header, rows = "external_id,name,email,city,status\n", people(21)
        rows = [row.replace("\n", ",active\n") for row in rows]
        server.serve(list_of(rows, header))
        runs(f.hq, "--accept", "header", "--answer", "status = status", status=4, waiting=1)
        reject(f.hq, status="active")
        server.serve(list_of(rows[:3] + rows[4:], header.replace("city", "town")))
        runs(f.hq, status=1, outcome="stopped")
        server.serve(list_of(rows, header))
        runs(f.hq, changed=0, kept=1)


def test_a_source_that_changes_nobody_is_noted():
    with Federation() as f, ListServer() as server:
        f.hq.ctl("source", "set", server.link)
        runs(f.hq, outcome="imported")
        member = f.hq.json("members", "list", "--search", "zoe0@example.org")[0]["id"]
        moved = [people(1, "Metz")[0], *people(20)[1:]]
        f.hq.ctl("members", "edit", member, "city=Metz")
        server.serve(list_of(moved))
        runs(f.hq, changed=0, kept=0)
        server.serve(list_of([people(1, "Pau")[0], *moved[1:]]))
        runs(f.hq, outcome="imported", changed=1)


@story
def test_the_browsers_files_say_when_they_were_made(c):
    c.sheet()
    c.edit("city=Brest")
    c.node.federation.pass_to("2031-03-11 12:00")
    paths = {form: os.path.join(c.node.federation.dir, name)
             for form, name in (("excel", "members.xlsx"), ("plain", "export.csv"))}
    with at_its_time(c.node), page_of(c.node) as page:
        page.enter()
        for form, path in paths.items():
            data = base64.b64decode(page.ask("export", ids=[c.id], format=form)[1]["file"])
            with open(path, "wb") as file:
                file.write(data)
    equal(data.decode().splitlines()[0], c.node.ctl("export")[1].splitlines()[0] + ",updated")
    c.edit("city=Pau")
    for path in paths.values():
        result = json.loads(ctl(c.node, "--json", "import", path, "--apply")[1])
        equal([x for x in result["notices"] if "updated" in x["text"]], [])
        equal(kept(result), [(2, "city", "Brest", "Pau")])
    c.has(city="Pau")


def test_a_linked_member():
    with chapter("fr") as c:
        hq = c.node.federation.hq
        c.sheet()
        begin_applications(hq, "fr")
        linked(c.node, sign_up(hq, c.name, "fr", email=c.email), external_id="1001")
        c.edit("phone=+33 6 39 98 11 11")
        equal([field for _, field, _, _ in kept(c.sheet())], ["phone"])
        c.sheet(phone="+33 6 39 98 11 11")
        c.sheet(exits=WAITS)
        accept(c.node, phone=c.people[0]["phone"])
        for number in range(14):
            approve(c.node, sign_up(hq, "Applicant " + "abcdefghijklmn"[number] * 5, "fr"))
        c.edit("phone=")
        equal(len(kept(c.sheet())), 1)  # the sheet is whole, although most members came from HQ


# --- Two lists


@story
def test_another_list_has_a_leaver(c):
    leaver = [{"Member number": "1001", "Name": c.name, "Status": "left"}]
    c.sheet()
    load(c.node, leaver)
    equal(kept(c.sheet()), [(2, "status", "active", "left")])
    warning, = c.sheet("--mode", "mirror")["warnings"]
    check(warning["code"] == "rejoins" and c.name in warning["text"], warning)
    c.has(status="active")
    load(c.node, leaver, exits=WAITS)  # it may be the same file again
    accept(c.node, status="left")
    c.sheet(name="Someone Else", exits=4)
    review, = c.node.json("import", "review")
    equal(warnings(c.node.json("import", "review", review["id"], "same")), ["rejoins"])


@story
def test_an_old_file_after_a_newer_list(c):
    c.sheet()
    c.sheet(email="new@example.org", expires=NEXT)
    c.sheet(days_old=7, exits=WAITS)
    equal(waiting(c.node), [{"email": c.email, "expires": THIS}])
    c.sheet(email="new@example.org", expires=NEXT)
    equal(waiting(c.node), [])
    c.has(email="new@example.org", expires=NEXT)


# --- The notes


@story
def test_the_notes_are_personal_data(c):
    c.sheet()
    c.edit("city=Lille", "phone=")
    c.sheet(city="Quimperlé", exits=WAITS)
    c.node.kill()
    c.node.start()
    equal(waiting(c.node), [{"city": "Quimperlé"}])
    equal(len(kept(c.sheet(city="Quimperlé", exits=WAITS))), 1)
    text, = edit_notes(c)
    check("hashes of 9 values" in text, text)
    for command in ["export"], ["members", "show", c.id]:
        check("base" not in str(c.node.json(*command)), command)
    check(c.node.federation.files_contain("hq", "replaced." + c.id), "the note has another name")
    c.node.ctl("members", "erase", c.id, "--wait", str(CLEARED), timeout=2 * CLEARED)
    for text in "replaced." + c.id, "Quimperl":
        equal(c.node.federation.files_contain("hq", text), None)


@story
def test_the_note_goes_with_a_removal(c):
    c.sheet()
    c.edit("city=Lille")
    c.sheet(city="Pau", exits=WAITS)
    c.node.ctl("members", "remove", c.id)
    equal([edit_notes(c), waiting(c.node)], [[], []])


@story
def test_malformed_notes_are_refused(c):
    c.sheet()
    c.edit("city=Lille")
    for ops in ([7], [[c.id]], [["nobody", [1, b""]]], [[c.id, 7]], [[c.id, []]], [[c.id, [1]]],
                [[c.id, [0, b""]]], [[c.id, [2**32, b""]]], [[c.id, [1, b"", {"city": "Pau"}]]],
                [[c.id, [1, b"", "Pau", "", 2]]], [[c.id, [1, b"", {"city": "Pau"}, 2, ""]]],
                [[c.id, [1, b"", {"city": [1]}, "", 2]]], [[c.id, [1, b""]]] * 1001):
        try:
            check(False, (ops[0], c.node.control.ask("import.base", ops=ops)))
        except Refused as refused:
            check("ops" in str(refused), refused)
    for cells in b"\xff" * 3, b"\x7f" * 20000, b"\xff" * 20000:
        c.node.ask("import.base", ops=[[c.id, [1, cells]], [str(uuid.uuid4()), [1, cells]]])
    equal([kept(c.sheet()), waiting(c.node)], [[(2, "city", "Nantes", "Lille")], []])


def test_a_restore_brings_back_no_note_of_an_erased_person():
    with chapter("fr") as c:
        f, note = c.node.federation, "replaced."
        c.sheet()
        c.edit("city=Lille")
        other = next(x["id"] for x in c.members() if x["external_id"] == "1002")
        c.node.ctl("members", "edit", other, "city=Pau")
        save(c.node)
        c.node.ctl("members", "erase", other, check=False)
        f.hq_has_all()
        go_back(c.node)
        recover(c.node)
        c.node.ctl("compact")
        f.hurry_until(lambda: not f.files_contain("fr", note + other), MENDED, "the note goes")
        del c.people[1]
        equal(kept(c.sheet()), [(2, "city", "Nantes", "Lille")])


def test_an_old_export_after_a_restore():
    with chapter("fr") as c:
        c.sheet()
        save(c.node)
        c.node.federation.pass_to("2031-03-10 12:05")
        plain, workbook = c.export(), dated_export(c)
        c.edit("status=left", "email=new@example.org")
        c.node.federation.hq_has_all()
        go_back(c.node)
        recover(c.node)
        for rows in plain, workbook:
            load(c.node, rows, exits=4)
            c.has(status="left", email="new@example.org")
        equal({cell["stored_by"] for x in changes(c.node) for cell in x["cells"]}, {None})


@story
def test_a_workbook_that_is_imported_again(c):
    c.sheet()
    c.node.federation.pass_to("2031-03-11 12:00")
    rows = dated_export(c, expires=PAST)
    load(c.node, rows)
    c.edit("expires=" + THIS)
    load(c.node, rows, exits=4)
    c.has(status="active", expires=THIS)


def pay(c, hers, years, *options, exits=0):
    """Import a column for each of the years.  The others have paid for all of them."""
    load(c.node, [{"Name": x["name"], "E-mail": x["email"],
                   **{"Paid %d" % year: "25" * (at > 0 or year in hers) for year in years}}
                  for at, x in enumerate(c.people)], *options, exits=exits)
    c.id = next(x["id"] for x in c.members() if x["name"] == c.name)


@story
def test_dropping_last_years_column_ends_no_renewal(c):
    pay(c, [2030], [2030, 2031], "--answer", "paid = Paid 2030")
    c.renew()
    for years in [2030, 2031], [2031], [2031], [2032]:
        pay(c, [2030], years)
        c.has(status="active", expires=NEXT)


@story
def test_a_renewal_elsewhere_after_the_sheet_has_moved_on(c):
    pay(c, [2031], [2031], "--answer", "paid = Paid 2031")
    pay(c, [], [2032])
    c.renew()
    for _ in range(2):
        pay(c, [], [2032])
        c.has(status="active", expires=NEXT)


@story
def test_a_wrong_tick_costs_no_earlier_year(c):
    pay(c, [2031], [2031], "--answer", "paid = Paid 2031")
    pay(c, [2032], [2032])
    for _ in range(2):
        pay(c, [], [2032], exits=WAITS)
    accept(c.node, expires=THIS, **{"Paid 2032": None})
    pay(c, [], [2032])
    c.has(status="active", expires=THIS)
    pay(c, [2032], [2032])
    c.has(status="active", expires=NEXT)


@story
def test_a_wrong_tick_after_a_year_that_has_ended(c):
    pay(c, [2030], [2030], "--answer", "paid = Paid 2030", "--answer", "accept = most-expired")
    pay(c, [2031], [2031])
    c.has(status="active", expires=THIS)
    pay(c, [], [2031], exits=WAITS)
    c.node.ctl("import", "review", "all", "accept")
    c.has(status="lapsed", expires="2030-12-31")
    pay(c, [], [2031])


@story
def test_a_put_finds_a_member_whom_a_merge_has_renamed(c):
    c.sheet(without=["external_id"])
    row = {"name": "Addie Arnaud", "email": "addie@example.net", "expires": THIS}
    with at_its_time(c.node), api_of(c.node) as api:
        other = api.expect(201, "PUT", "/members/by-external-id/7", row)["id"]
        c.node.ctl("members", "merge", c.id, other)
        saved = api.expect(200, "PUT", "/members/by-external-id/7", {**row, "expires": NEXT})
    equal({x["code"] for x in saved["warnings"]}, {"edit-kept"})
    c.has(name=c.name, email=c.email, expires=NEXT)


@story
def test_a_put_finds_a_member_whom_an_edit_has_renamed(c):
    c.sheet()
    with at_its_time(c.node), api_of(c.node) as api:
        row = {"name": c.name, "email": c.email}
        api.expect(200, "PUT", "/members/by-external-id/1001", row)
        c.edit("name=Zoe Quist", "email=zoe@example.net")
        api.expect(200, "PUT", "/members/by-external-id/1001", {**row, "expires": NEXT})
    c.has(name="Zoe Quist", external_id="1001", expires=NEXT)
    equal(len(c.members()), len(c.people))


@story
def test_a_new_header_takes_over_the_waiting_cells(c):
    c.sheet(mail="no")
    c.edit("city=Lille")
    c.sheet(mail="yes", city="Pau", exits=4)
    c.sheet(mail="no", city="Pau", more="Receipt", exits=4)
    reject(c.node, city="Pau")
    equal([x["code"] for x in c.node.json("status")["notices"] if "question" in x["code"]], [])


def plain_import(c, **cells):
    ctl(c.node, "import", write(c.node, c.rows(**cells)), "--apply")


def import_and_edit(c):
    """Do so with an earlier version.  Return the second member's id."""
    plain_import(c)
    c.id, other = (next(x["id"] for x in c.members() if x["external_id"] == number)
                   for number in ("1001", "1002"))
    c.edit("notes=called")
    plain_import(c, city="Brest")
    c.renew()
    return other


def test_an_export_from_before_the_upgrade():
    if not (programs := former_programs()):
        return
    with chapter(programs=programs) as c:
        import_and_edit(c)
        saved = c.export(phone="+33 6 39 98 22 22")
        c.edit("phone=+33 6 39 98 11 11")
        restart(c.node)
        load(c.node, saved, exits=WAITS)
        reject(c.node, phone="+33 6 39 98 22 22")


def test_edits_under_an_older_version():
    for programs in releases_before_last():
        with chapter(programs=programs) as c:
            import_and_edit(c)
            restart(c.node)
            c.sheet(exits=WAITS)
            reject(c.node, city="Nantes", expires=THIS)


def test_notes_that_an_older_version_has_ignored():
    """The node has gone from 1.8.0 to 1.9.0 and back before its upgrade."""
    if not (former := former_programs("1.8.0")) or not (later := former_programs("1.9.0")):
        return
    with chapter(programs=former) as c:
        other = import_and_edit(c)
        restart(c.node, later)
        plain_import(c)
        c.node.ctl("members", "edit", other, "city=Pau")
        c.edit("city=Laval")
        plain_import(c, city="Laval")
        c.node.federation.pass_to("2031-03-11 12:00")
        restart(c.node, former)
        c.edit("status=left")
        c.node.ctl("members", "erase", other, check=False)
        restart(c.node)
        del c.people[1]
        c.sheet(exits=WAITS)
        reject(c.node, status="active", expires=THIS, city="Nantes")
        c.node.ctl("compact")
        c.node.federation.hurry_until(
            lambda: not c.node.federation.files_contain("hq", "replaced." + other), MENDED,
            "the erased member's note goes")


# --- After a lost laptop


def rebuild(node):
    f = node.federation
    f.hq_has_all()
    node.kill()
    shutil.rmtree(node.dir)
    token = f.hq.json("chapters", "rekey", node.code)["token"]
    f.daemon("join", token, "--dir", node.dir, "--listen", "127.0.0.1:%d" % node.port)
    node.start()
    recover(node)
    return f.hurry_until(lambda: alarm(node, "fields-lost"), MENDED, "the node reports the loss")


def test_a_rebuilt_chapter():
    with chapter("fr") as c:
        for person in c.people[:3]:
            person["email"] = ""
        c.sheet()
        last = next(x["id"] for x in c.members() if x["external_id"] == "1012")
        for member in c.id, last:
            c.node.ctl("members", "edit", member, "status=left")
        check("--mode fill" in rebuild(c.node)["remedy"], "the advice")
        preview = ctl(c.node, "import", write(c.node, c.rows()), check=False)[2]
        check('Status stays "left" until' in " ".join(preview.split()), preview)
        for _ in range(2):
            result = c.sheet("--mode", "fill", exits=4)
            equal([result["added"], result["rejected"]], [0, 3])
        c.node.ctl("import", "review", "all", "same")
        equal(waiting(c.node), [{"status": "active"}])
        equal(c.sheet("--mode", "fill")["same"], 12)
        equal(sum(x["status"] == "active" and "phone" in x for x in c.members()), 10)
        c.has(status="left", external_id="1001")
        c.node.add(name="Noor Haddad")
        c.people.append({"external_id": "1013", "name": "Noor Haddad", "expires": THIS})
        equal(c.sheet("--mode", "fill")["added"], 1)  # a namesake, as on any other node


if __name__ == "__main__":
    main(*cases(globals()))
