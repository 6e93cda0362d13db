# SPDX-License-Identifier: MPL-2.0
"""Each rule of the daemon's gate holds for every way of writing a member."""

import json
import os
import shutil
import subprocess
import time

from api import add, api_of, equal, own_members
from control import Control, Refused
from dated import Dated
from federation import MENDED, Federation, check, main, wait_until
from short_list_test import CHAPTERCTL, relayed
from transfers_test import answer, offer, sees
from waiting_cells import accept, waiting

BY = "/members/by-external-id/"
PAST, SOON, LATE = "2020-12-31", "2090-12-31", "2099-12-31"
ANN, BOB, CID, DEE, EVE = "Ann Abel", "Bob Ito", "Cid Roy", "Dee Fox", "Eve Lund"


def person(name, number=None, **more):
    fields = {"name": name, "email": name.replace(" ", ".").lower() + "@example.org", **more}
    return fields if number is None else {"external_id": "M%s" % number, **fields}


def save(node, rows, age_s=60, name="list.csv"):
    path = os.path.join(node.federation.dir, name)
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(",".join(cells) + "\n" for cells in [rows[0], *(x.values() for x in rows)])
    os.utime(path, (time.time() - age_s,) * 2)
    return path


def imported(node, rows, *options, age_s=60):
    """Import the rows, and check that a dry run foresees the result."""
    path = save(node, rows, age_s)
    dry, real = (node.json("import", path, *options, *how, check=False)
                 for how in ([], ["--apply"]))
    for count in ("added", "changed", "same", "rejected", "lapsed"):
        equal((count, dry[count]), (count, real[count]))
    return real


def by_name(node, field):
    return sorted((x["name"], x.get(field, "")) for x in own_members(node))


def codes(result):
    return [x["code"] for x in result.get("warnings", [])]


def restore(node, backup):
    node.federation.agree()
    node.federation.hq_has_all()
    node.kill()
    shutil.rmtree(node.dir)
    node.federation.daemon("restore", backup, "--dir", node.dir)
    node.start()
    wait_until(lambda: node.status()["node"]["state"] == "ok", MENDED, "the recovery")
    node.federation.agree()


def test_a_number_has_one_member():
    with Federation() as f, api_of(f.hq) as api:
        hq = f.hq
        ann = add(hq, **person(ANN, 1, notes="about Ann"))
        bob = add(hq, **person(BOB, 2))
        hq.kill()
        hq.start()
        # An older importer has no plan, and must still not repeat a number.
        listed = {"import": hq.ask("import.begin", file="old.csv")["import"]}
        refused, = hq.ask("members.apply", ops=[{"op": "put", "fields": person(ANN, 1)}],
                          **listed)["results"]
        equal(refused["cause"], "number-taken")

        imported(hq, [person(BOB, 1)])
        moved = accept(hq, external_id="M1")
        equal(by_name(hq, "external_id"), [(ANN, ""), (BOB, "M1")])
        hq.ctl("import", "undo", str(moved["import"]))
        equal(by_name(hq, "external_id"), [(ANN, "M1"), (BOB, "M2")])

        api.expect(422, "PUT", BY + "M1", person(CID, country="Nowhere"))
        saved = api.expect(201, "PUT", BY + "M1", person(CID))
        equal([(x["code"], x["member"]) for x in saved["warnings"]], [("number-moved", ann)])
        check("notes" not in saved["member"], saved)
        equal(codes(api.expect(200, "PUT", BY + "M1", person("Cid Weber"))), ["renamed"])
        equal(imported(hq, [person(DEE, 1)])["rejected"], 1)
        hq.ctl("import", "review", "all", "new")
        equal(imported(hq, [person(DEE, 1)])["same"], 1)

        hq.ctl("members", "remove", bob)
        twin = api.expect(201, "PUT", BY + "M2", person(BOB))["id"]
        check(twin in hq.ctl("members", "restore", bob, check=False)[2], "Bob is there twice")
        hq.ctl("members", "edit", twin, "name=" + EVE)
        equal(codes(hq.json("members", "restore", bob)), ["number-dropped"])
        equal([x for x in by_name(hq, "external_id") if x[1]], [(DEE, "M1"), (EVE, "M2")])

        equal(codes(hq.json("members", "add", "name=Gus", "external_id=M1")), ["likely-duplicate"])
        equal(codes(hq.add(name="Hal", external_id="M2")), ["likely-duplicate"])


def test_an_undo_or_a_review_adds_nobody_twice():
    with Federation() as f:
        rows = [person(ANN), person(BOB)]
        imported(f.hq, rows)
        f.hq.ctl("import", "undo", "1")
        imported(f.hq, rows[:1])
        f.hq.ctl("import", "undo", "2", check=False)
        relative = {**person(ANN), "name": CID}
        equal(imported(f.hq, [relative])["rejected"], 1)
        add(f.hq, **relative)
        equal(f.hq.ctl("import", "review", "all", "new", check=False)[0], 4)
        equal([name for name, _ in by_name(f.hq, "id")], [ANN, BOB, CID])


def test_a_household_shares_a_number():
    with Federation() as f:
        rows = [{"Member number": number, **person(name)}
                for number, name in (("71", ANN), ("71", "Tom Abel"),
                                     ("93", BOB), ("93", "Yui Ito"))]
        code, _, err = f.hq.ctl("--json", "import", save(f.hq, rows), "--apply", check=False)
        question, = json.loads(err)["questions"]
        equal((code, question["code"], own_members(f.hq)), (1, "numbers-shared", []))
        equal(imported(f.hq, rows, "--answer", question["choices"][0]["answer"])["added"], 4)
        equal({(x["Member number"], x.get("external_id")) for x in own_members(f.hq)},
              {("71", None), ("93", None)})
        equal(imported(f.hq, rows)["same"], 4)


def test_writes_between_a_plan_and_its_changes():
    with Federation() as f:
        hq = f.hq
        ann, dee, eve, gus = (add(hq, **person(name, expires="2080-12-31"))
                              for name in (ANN, DEE, EVE, "Gus Hart"))
        add(hq, name="Hal Iver")
        hq.note_all_listed()
        path = save(hq, [person(name, number, city="Lyon", expires=SOON)
                         for number, name in enumerate((ANN, BOB, CID, DEE, "Ida Jung"))])

        def interfere(request):
            if b"import.begin" in request:
                hq.ctl("members", "renew", ann, eve, "--until", LATE)
                hq.ask("members.save", by="external_id", fields=person(BOB, 1))
                add(hq, **person(CID))
                hq.ask("members.erase", id=dee)
                hq.ctl("members", "remove", gus)
            return request

        (code, out, err), _ = relayed(f, "--json", "import", path, "--apply", "--absent", "lapse",
                                      "--force", edit=interfere)
        check(code == 4, out + err)
        result = json.loads(out)
        equal([result[x] for x in ("added", "changed", "rejected", "lapsed")], [1, 3, 1, 1])
        equal(sorted((x["name"], x["status"], x.get("expires"), x.get("city"))
                     for x in own_members(hq)),
              [(ANN, "active", LATE, "Lyon"), (BOB, "active", SOON, "Lyon"),
               (CID, "active", SOON, "Lyon"), (EVE, "active", LATE, None),
               ("Hal Iver", "lapsed", None, None), ("Ida Jung", "active", SOON, "Lyon")])
        equal(waiting(hq), [{"expires": SOON}])
        equal(len(hq.json("import", "list")), 1)


def test_imports_take_turns():
    with Dated(begins=None) as f, Control(f.hq.socket) as other:
        def wait_for(release, name):
            plan = wait_until(lambda: other.ask("import.lock")["plan"], MENDED, "the lock")
            with subprocess.Popen([CHAPTERCTL, "-s", f.hq.socket, "import", "--apply",
                                   save(f.hq, [person(name)])], text=True,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as run:
                try:
                    check(any("waiting for another" in line for line in run.stderr), "no wait")
                    other.ask("members.apply", plan=plan,
                              ops=[{"op": "put", "fields": person(name)}])
                    release()
                    equal(run.wait(MENDED), 0)
                finally:
                    run.kill()
            try:
                other.ask("members.apply", plan=plan, ops=[{"op": "put", "fields": person(name)}])
            except Refused:
                return
            check(False, "a plan outlasts its lock")

        def stay_silent():
            f.ahead, f.passed, f.skipped = 301, 301, 301
            f.write_clock("hq")

        wait_for(other.close, ANN)
        wait_for(stay_silent, BOB)
        equal(by_name(f.hq, "status"), [(ANN, "active"), (BOB, "active")])


def test_older_facts():
    with Federation() as f, api_of(f.hq) as api:
        hq = f.hq
        ann = add(hq, **person(ANN, 1, status="left"))
        imported(hq, [person(ANN, 1, status="active")])
        reactivation = accept(hq, status="active")["import"]
        hq.ctl("members", "edit", ann, "expires=" + LATE)
        told = hq.ctl("import", "undo", str(reactivation), check=False)[1]
        check("has renewed since" in told, told)
        for end in PAST, LATE:  # so that a row with her id can be an old export
            hq.ctl("members", "edit", ann, "expires=" + end)
        old = {"status": "lapsed", "expires": PAST}
        for row in (person(ANN, 1, **old), person(ANN, id=ann, **old),
                    person(ANN, status="lapsed"), person(ANN, status="left", expires=PAST)):
            result = imported(hq, [row])
            equal((row, result["changed"], result["waiting"] + result["kept"] > 0), (row, 0, True))
        equal(codes(imported(hq, [person(BOB)], "--absent", "lapse", "--force")), ["not-lapsed"])
        hq.ctl("source", "set", save(hq, [person(ANN, **old), person(BOB, **old)], -60))
        equal(hq.ctl("source", "run", check=False)[0], 4)
        with open(save(hq, [person(ANN, **old)]), "rb") as file:
            equal(api.expect(200, "POST", "/imports", file.read(), apply=True)["changed"], 0)
        saved = api.send("PUT", BY + "M1", person(ANN, city="Lyon", **old))
        equal([(x["code"], x["field"]) for x in saved.body["warnings"]],
              [("changes-wait", "expires"), ("changes-wait", "status")])
        equal([saved.body["member"][x] for x in ("status", "expires", "city")],
              ["active", LATE, "Lyon"])

        # A writer who has seen the renewal may take it back, and is told so.
        equal(codes(api.expect(200, "PUT", BY + "M1", {"expires": SOON},
                               {"If-Match": saved.headers["ETag"]})), ["ends-earlier"])
        hq.ctl("import", "review", "all", "reject")
        fresh = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 2))
        result = imported(hq, [person(ANN, id=ann, updated=fresh, **old)])
        check("ends-earlier" in codes(result), result)
        equal(by_name(hq, "expires")[0], (ANN, PAST))


def test_moved_and_merged_people_stay_out():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        ann, bob, cid, dee = (add(fr, **person(name, number))
                              for number, name in enumerate((ANN, BOB, CID, DEE)))
        for address in ("former@example.org", person(ANN)["email"]):
            fr.ctl("members", "edit", ann, "email=" + address)
        fr.ctl("members", "remove", bob)
        backup = os.path.join(f.dir, "backup")
        fr.ctl("backup", backup)
        fr.ctl("members", "restore", bob)
        fr.ctl("members", "merge", cid, dee)
        f.agree()
        for member in (ann, bob):
            answer(lu, "accept", offer(fr, lu, member))
            sees(lu)
            sees(fr)

        def stay_out():
            for row in (person(ANN, 0, email="ann@example.lu"), person("Ann Weber", 0),
                        person(ANN, email="former@example.org"), person(ANN, id=ann), person(BOB),
                        person(DEE, 3)):
                result = imported(fr, [row])
                equal((row, result["same"], result["rejected"]), (row, 1, 0))
            for member in (ann, bob, dee):
                equal(fr.ctl("members", "restore", member, check=False)[0], 1)
            check(not any(x["restorable"] for x in fr.json("members", "list", "--removed")), "")
            equal(by_name(fr, "status"), [(CID, "active")])

        stay_out()
        restore(fr, backup)
        stay_out()
        f.pass_to("2032-09-01")
        f.pass_a_day()  # after a sleep, the daily work may wait for an hour
        f.hurry_until(lambda: not fr.ask("members.removed")["members"], 120, "the history expires")
        stay_out()
        equal(imported(fr, [person(EVE, 0)])["added"], 1)
        fr.ask("members.erase", id=bob)
        equal(fr.add(**person(BOB))["cause"], "matches-erased")


def test_an_unchanged_list_keeps_the_result_of_a_merge():
    in_grace = ("active", time.strftime("%Y-%m-%d", time.gmtime(time.time() - 10 * 86400)))
    terms = [("active", ""), ("active", SOON), ("active", LATE), in_grace, ("lapsed", PAST),
             ("left", PAST), ("suspended", PAST), ("suspended", SOON), ("suspended", LATE)]
    pairs = [(own, other) for own in terms for other in terms]
    rows = [person(f"{name} {chr(97 + n // 9)}{chr(97 + n % 9)}", f"{name}{n}", member_class=kind,
                   status=status, expires=expires)
            for n, pair in enumerate(pairs)
            for name, kind, (status, expires) in zip(("Ann", "Bob"), ("senior", "student"), pair)]
    with Federation() as f:
        hq = f.hq
        hq.ctl("classes", "set", "student=no-vote", "senior=vote")
        hq.ctl("members", "year", "grace_days=60")
        imported(hq, rows)
        by_number = {m["external_id"]: m["id"] for m in own_members(hq)}
        ids = [by_number[row["external_id"]] for row in rows]
        for keep, other in zip(ids[::2], ids[1::2]):
            hq.ctl("members", "merge", keep, other)

        def results():
            return {(pairs[ids.index(m["id"]) // 2], m["status"], m["member_class"],
                     m.get("expires")) for m in own_members(hq)}

        merged = results()
        check(((in_grace, ("active", SOON)), "active", "student", SOON) in merged, merged)
        for mode in "update", "mirror":
            for ordered in rows, rows[::-1]:
                equal(imported(hq, ordered, "--mode", mode, age_s=-2)["rejected"], 0)
                equal(results() - merged, merged - results())
        # In a list with one row for each year, only the latest status counts.
        for earlier, latest in ("active", "left"), ("suspended", "active"):
            keys = [{k: row[k] for k in ("external_id", "name", "email")} for row in rows[:2]]
            imported(hq, [{**keys[0], "status": latest, "Year": time.strftime("%Y")},
                          {**keys[1], "status": "active", "Year": "2020"},
                          {**keys[1], "status": earlier, "Year": "2019"}], age_s=-2)
            if latest == "active":
                accept(hq, status=latest)  # she has left, and no new term shows that this is newer
            equal(hq.json("members", "show", ids[0])["status"], latest)


def test_a_list_with_a_merged_life_member():
    rows = [person(ANN, 1, member_class="student", expires=SOON),
            person(BOB, 2, member_class="senior", expires="Lifetime")]
    with Federation() as f:
        hq = f.hq
        hq.ctl("classes", "set", "student=no-vote", "senior=vote")
        imported(hq, rows)
        hq.ctl("members", "merge", *(member for _, member in by_name(hq, "id")))
        imported(hq, rows, age_s=-2)
        accept(hq, member_class="senior")  # the merge has kept the other record's class
        equal([(m["member_class"], m.get("expires")) for m in own_members(hq)], [("senior", None)])
        code, text, _ = hq.ctl("export", "--diff", save(hq, rows), check=False)
        check(code == 0, text)


def test_a_merged_row_keeps_its_member_from_lapsing():
    with Federation() as f:
        hq = f.hq
        keep, other, _ = (add(hq, **person(name, n)) for n, name in enumerate((ANN, BOB, CID)))
        hq.ctl("members", "merge", keep, other)
        hq.note_all_listed()
        equal(imported(hq, [person(BOB, 1)], "--absent", "lapse", "--force")["lapsed"], 1)
        equal(by_name(hq, "status"), [(ANN, "active"), (CID, "lapsed")])
        for ends in ((SOON, SOON), (PAST, SOON), (PAST, LATE), (LATE, PAST)):
            rows = [person(ANN, 0, city="Lyon", expires=ends[0]),
                    person(BOB, 1, city="Metz", expires=ends[1])]
            for ordered in (rows, rows[::-1]):
                equal(imported(hq, ordered, "--mode", "mirror")["rejected"], 0)
                member = hq.json("members", "show", keep)
                equal([member[x] for x in ("name", "city", "status", "expires")],
                      [ANN, "Lyon", "active", max(ends)])
        hq.ctl("source", "set", save(hq, rows))
        hq.ctl("source", "run")
        # In a large chapter, a short list loads only the members who resemble its rows.
        hq.ask("members.apply", ops=[{"op": "put", "fields": {"name": "Filler"}}] * 2000)
        equal(imported(hq, [person(BOB, 1, expires="2100-06-30")])["changed"], 1)
        hq.ctl("members", "remove", keep)
        equal(imported(hq, [person(BOB, 1)])["added"], 1)


def test_the_retention_rule_is_not_undone_by_a_list():
    with Dated() as f:
        rows = [person(ANN, 1, expires=PAST), person(BOB, 2, expires=LATE),
                person(DEE, 4, expires=PAST), person(EVE, 5, expires=PAST)]
        imported(f.hq, rows)
        eve, = (x["id"] for x in own_members(f.hq) if x["name"] == EVE)
        f.hq.ask("members.erase", id=eve)  # her own request
        equal(f.hq.json("retention", "set", "1")["erased"], 2)
        equal(imported(f.hq, rows)["same"], 3)
        equal(imported(f.hq, [person(DEE, 4, expires=LATE, status="left")])["same"], 1)
        equal(imported(f.hq, [person(DEE, 4, expires=LATE)])["added"], 1)
        equal(imported(f.hq, [person(EVE, 5, expires=LATE)])["rejected"], 1)
        with api_of(f.hq) as api:
            equal(api.expect(409, "PUT", BY + "M1", person(ANN))["cause"], "matches-erased")
            api.expect(201, "PUT", BY + "M1", person(CID))
            api.expect(201, "PUT", BY + "M3", person(ANN), again=True)
            api.expect(201, "PUT", BY + "M6", person(ANN, expires=LATE))


if __name__ == "__main__":
    main(test_an_undo_or_a_review_adds_nobody_twice,
         test_a_merged_row_keeps_its_member_from_lapsing,
         test_an_unchanged_list_keeps_the_result_of_a_merge, test_a_list_with_a_merged_life_member,
         test_a_number_has_one_member, test_a_household_shares_a_number,
         test_writes_between_a_plan_and_its_changes, test_imports_take_turns, test_older_facts,
         test_the_retention_rule_is_not_undone_by_a_list, test_moved_and_merged_people_stay_out)
