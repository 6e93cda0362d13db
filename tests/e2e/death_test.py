# SPDX-License-Identifier: MPL-2.0
"""Test that a death is a fact of its own, which only an edit by hand takes back."""

import json
import pathlib
import re
import time

from api import Api, api_of
from applying import approve, becomes, linked, members, record, sign_up
from dated import Dated
from days_test import equal, refused
from dues_linked_test import by_chapter
from federation import CLEARED, MENDED, Federation, check, main, wait_until
from held_rows_test import give, listed, stored
from hq_restore_test import back_up, recover, restore
from list_server import ListServer
from open_merger_test import offers
from page_server import page_of

DEAD = {"status": "left", "deceased": "yes"}
ALIVE = {"status": "active", "deceased": None}
STILL_S = 3  # longer than the pause between corrections (PASS_SPACING_MS in endings.c)


def fact(node, member):
    found = record(node, member)
    return {key: found.get(key) for key in DEAD}


def edit(node, member, *fields):
    """Edit a member, and return the codes of the warnings."""
    return [x["code"] for x in node.json("members", "edit", member, *fields).get("warnings", [])]


def stays_still(f):
    """Check that the nodes stop correcting each other.  They may agree between two corrections."""
    def is_still():
        before = f.agree()
        time.sleep(STILL_S)
        return f.agree() == before

    wait_until(is_still, MENDED, "the corrections end")


def test_a_death_reaches_every_record():
    with Federation() as f:
        hq = f.hq
        f.join_all([], ["fr", "de"])
        fr, de = f.nodes["fr"], f.nodes["de"]
        omar = sign_up(hq, "Omar", "fr de", expires="2099-12-31")
        in_fr, in_de = approve(fr, omar), approve(de, omar)
        records = (hq, omar), (fr, in_fr), (de, in_de)

        def everywhere(**expected):
            for node, member in records:
                becomes(node, member, **expected)

        becomes(hq, omar, answers="fr:active de:active")
        hq.stop()
        edit(fr, in_fr, "status=deceased")
        equal(fact(fr, in_fr), DEAD)
        hq.start()
        everywhere(**DEAD)
        check("deceased" not in record(de, in_fr), "another chapter sees the death")
        edit(hq, omar, "applies_to=de")  # a new application reopens no answer
        edit(hq, omar, "applies_to=fr de", "city=Lyon")

        # The other chapter corrects it, and HQ records and corrects it again.
        equal(edit(de, in_de, "deceased=no"), ["correction-waits"])
        everywhere(**ALIVE)
        edit(hq, omar, "deceased=2026-05-01")
        everywhere(status="left", deceased="2026-05-01")
        edit(hq, omar, "status=active")
        everywhere(**ALIVE)
        linked(fr, omar, hq_link="home")

        # A restored HQ learns of it again.
        backup = back_up(f)
        edit(fr, in_fr, "deceased=yes")
        everywhere(**DEAD)
        f.agree()
        restore(f, backup)
        recover(f)
        wait_until(lambda: f.files_contain("hq", "event=surplus_seen"), MENDED,
                   "HQ writes its lost changes again")
        everywhere(**DEAD)
        edit(fr, in_fr, "status=active")
        everywhere(**ALIVE)
        stays_still(f)
        equal([fact(node, member) for node, member in records], [ALIVE] * len(records))

        # A mistaken merge at HQ leaves the death with the person who has died.
        ida = sign_up(hq, "Ida", "fr", expires="2099-12-31")
        ida_in_fr = approve(fr, ida)
        edit(hq, omar, "deceased=yes")
        everywhere(**DEAD)
        hq.ctl("members", "merge", ida, omar)
        equal(fact(hq, ida), DEAD)
        linked(de, ida, **DEAD)
        linked(fr, ida, **DEAD)
        hq.ctl("members", "merge", ida, omar, "--undo")
        becomes(hq, ida, **ALIVE)
        linked(fr, omar, **DEAD)
        linked(de, omar, **DEAD)
        linked(fr, ida, id=ida_in_fr, **ALIVE)
        stays_still(f)
        equal([fact(hq, ida), fact(hq, omar)], [ALIVE, DEAD])


def notices(result):
    return [x["code"] for x in result["notices"]]


def test_only_an_edit_by_hand_takes_it_back():
    with Federation() as f:
        hq = f.hq
        ida = {"name": "Ida Graf", "email": "graf@example.org", "expires": "2098-12-31"}
        member = hq.add(external_id="7", **ida)["id"]
        hq.add(name="Max Graf", email=ida["email"])
        own = hq.add(name="Own Field", status="left", deceased="no")["id"]
        hq.ctl("members", "edit", own, "status=active")
        equal(fact(hq, own), {"status": "active", "deceased": "no"})
        refused(hq, ["members", "edit", member, "deceased=yse"], "must be yes, no or the date")
        refused(hq, ["members", "edit", member, "deceased=2099-01-01"], "is in the future")
        edit(hq, member, "deceased=yes")
        out = hq.ctl("export", "--for", "mailchimp")[1]
        check("graf@example.org,Max" in out and "Ida" not in out, out)

        refused(hq, ["members", "renew", member], "this member has died")
        for mode in "update", "fill":
            text = "Name,Email,Status,Expires\nIda Graf,graf@example.org,active,2099-12-31"
            result = give(hq, text, "--apply", "--mode", mode, exits=0)
            check(result["changed"] == 0 and "still-deceased" in notices(result), result)
        with api_of(hq) as api:
            seen = api.send("GET", "/members/" + member)
            body = {**ida, "status": "active", "expires": "2099-12-31", "deceased": None}
            answer = api.expect(200, "PUT", "/members/by-external-id/7", body,
                                {"If-Match": seen.headers["ETag"]})
            check("still-deceased" in str(answer), answer)
            for body in {"status": "active"}, {"deceased": None}, {"id": member, "deceased": ""}:
                answer = api.expect(200, "PATCH", "/members/" + member, body)
                check("still-deceased" in str(answer), answer)
        equal((fact(hq, member), record(hq, member)["expires"]), (DEAD, ida["expires"]))
        for fields in {"status": "active"}, {"status": "active", "deceased": None}:
            line = json.dumps({"op": "put", "id": member, "fields": fields})
            out = hq.ctl("members", "apply", "-", stdin=line)[1]
            check("still-deceased" in out and fact(hq, member) == DEAD, out)

        twin = hq.add(name="Ida Graf", email="ida@example.org", expires="2099-12-31")["id"]
        hq.ctl("members", "merge", twin, member)
        equal(fact(hq, twin), DEAD)
        hq.ctl("members", "merge", twin, member, "--undo")
        equal([fact(hq, twin), fact(hq, member)], [ALIVE, DEAD])
        hq.ctl("members", "remove", member)
        hq.ctl("members", "restore", member)
        equal(fact(hq, member), DEAD)
        equal(hq.ctl("members", "edit", member, "deceased=no")[2], "")
        equal(fact(hq, member), ALIVE)

        # A program that repeats a death does not undo its correction.
        with page_of(hq) as page:
            body = {"name": "Paul Roy", "status": "deceased"}
            api = Api(page, api.token)
            member = api.expect(201, "PUT", "/members/by-external-id/8", body)["id"]
            equal(fact(hq, member), DEAD)
            api.expect(200, "PATCH", "/members/" + member, {"deceased": "no", "status": "active"})
            api.expect(200, "PUT", "/members/by-external-id/8", body)
            equal(fact(hq, member), ALIVE)

        # The undo of a resignation leaves a later death, and that of a death takes it back.
        member = hq.add(name="Eva Paz", email="eva@example.org")["id"]
        for word, expected in ("deceased", ALIVE), ("resigned", DEAD):
            text = "Name,Email,Status\nEva Paz,eva@example.org," + word
            made = give(hq, text, "--apply", exits=0)
            equal(record(hq, member)["status"], "left")
            edit(hq, member, "deceased=yes")
            hq.ctl("import", "undo", str(made["import_id"]), check=False)
            equal(fact(hq, member), expected)

        hq.ctl("members", "remove", member)
        give(hq, "Name,Email\nEva Paz,eva@example.org", "--apply")
        out = hq.ctl("import", "review")[1]
        check("removed here after their death" in out, out)


def test_lists_record_it():
    def dead(node):
        return sorted(name for name, text in stored(node, "deceased").items() if text == "yes")

    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        text = listed("Status,Deceased,Date of death,Notes", "active,no,,", count=6,
                      Ann="décédée,,,", Bob="resigned,,,", Cid=",yes,,", Dee=",,2020-05-01,",
                      Eve=",,,died in May") + "In memoriam,,,,,\nGus Hart,gus@example.org,,,,\n"
        asked = give(hq, text)["questions"]
        answers = [x["choices"][0]["answer"] for x in asked]
        equal([x.split()[0] for x in answers], ["deceased"] * 2)
        give(hq, text, "--apply", "--answer", answers[0], "--answer", answers[1], exits=0)
        everybody = ["Ann", "Cid", "Dee", "Eve", "Gus"]
        equal(dead(hq), everybody)
        equal([name for name, status in stored(hq, "status").items() if status != "left"], ["Fay"])

        # The unchanged list does not undo a correction.
        cid = next(x["id"] for x in members(hq) if x["name"] == "Cid Roy")
        edit(hq, cid, "status=active")
        equal(give(hq, text, "--apply", exits=0)["changed"], 0)
        edit(hq, cid, "deceased=2021-02-03")

        # An export keeps it, here and at another node.
        for form in "plain", "excel":
            path = pathlib.Path(f.dir, "export." + ("csv" if form == "plain" else "xlsx"))
            hq.ctl("export", "--for", form, "-o", str(path))
            equal(hq.json("import", str(path), "--apply")["changed"], 0)
        rows = pathlib.Path(f.dir, "export.csv").read_text().splitlines()
        give(fr, "".join(x.split(",", 1)[1] + "\n" for x in rows), "--apply", exits=0)
        equal(stored(fr, "deceased"), stored(hq, "deceased"))

        # Even a mirror changes nothing, and says so.
        text = listed("Status", "active", count=7)
        for _ in range(2):
            result = give(fr, text, "--apply", "--mode", "mirror", exits=0)
        check(result["changed"] == 0 and "still-deceased" in notices(result), result)
        equal(stored(fr, "deceased"), stored(hq, "deceased"))

        # A widow takes over the row, but not the record.
        gus = "gus@example.org"
        give(hq, "Name,Email\nClaire Hart," + gus, "--apply")
        out = hq.ctl("import", "review")[1]
        check(re.search(r"^deceased +yes$", out, re.MULTILINE), out)
        code, _, err = hq.ctl("import", "review", "similar", "same", check=False)
        check(code != 0 and "Answer new" in err and "Claire" not in stored(hq, "status"), err)

        # Her address is not unsubscribed if she is in another chapter, or on her way here.
        def unsubscribed(node):
            return gus in node.ctl("export", "--for", "mailchimp-unsubscribed")[1]

        check(unsubscribed(hq) and unsubscribed(fr), "the dead still get mail")
        claire = fr.add(name="Claire Hart", email=gus)["id"]
        f.agree()
        check(not unsubscribed(hq), "HQ unsubscribes a chapter's member")
        check(gus not in hq.ctl("export", "--for", "mailchimp")[1], "the dead get mail")
        fr.ctl("members", "remove", claire)
        claire = hq.add(name="Claire Hart", email=gus)["id"]
        hq.ctl("members", "transfer", claire, "--to", "fr")
        f.agree()
        check(not unsubscribed(fr), "a chapter unsubscribes a member who is on her way")
        _, out, err = fr.ctl("members", "transfers", "accept", "all", check=False)
        check("Gus Hart, deceased" in out + err, out + err)

        # A second record of the dead person himself is no survivor.
        fr.ctl("members", "edit", fr.add(name="Otto Berg", email="otto@example.org")["id"],
               "deceased=yes")
        otto = hq.add(name="BERG, Otto", email="Otto@example.org")["id"]
        hq.ctl("members", "transfer", otto, "--to", "fr")
        f.agree()
        check("otto@" in fr.ctl("export", "--for", "mailchimp-unsubscribed")[1], "he gets mail")


def test_a_source_does_not_take_it_back():
    def run(*rows):
        server.serve(("Number,Name,Email,Status,Expires\n" + "".join(
            "%d,%s Roy,%s@example.org,%s\n" % (n, name, name.lower(), row)
            for n, (name, row) in enumerate(zip(("Ann", "Bob", "Cid"), rows), 1))).encode())
        hq.ctl("source", "run")
        return stored(hq, "status"), stored(hq, "deceased")

    with Federation() as f, ListServer() as server:
        hq = f.hq
        hq.ctl("source", "set", server.link, "--absent", "lapse")
        run(*["active,2098-12-31"] * 3)
        edit(hq, next(x["id"] for x in members(hq) if x["name"] == "Ann Roy"), "deceased=yes")
        wanted = run("active,2098-12-31", "deceased,2098-12-31", "active,2098-12-31")
        equal(wanted[0], {"Ann": "left", "Bob": "left", "Cid": "active"})
        equal((wanted[1]["Ann"], wanted[1]["Bob"]), ("yes", "yes"))
        equal(run(*["active,2099-12-31"] * 3), wanted)
        equal(stored(hq, "expires")["Cid"], "2099-12-31")


def test_it_survives_a_move():
    """There and Here have a record in each chapter, and only one of the two has the death."""
    def add(node, name, **fields):
        return node.add(name=name, email=name.lower() + "@example.org", expires="2099-12-31",
                        **fields)["id"]

    def are_dead(*names):
        found = [x for x in members(fr) if x["name"] in names]
        equal(sorted((x["name"], x["status"], x.get("deceased")) for x in found),
              [(name, "left", "yes") for name in sorted(names)])

    with Dated() as f:
        hq = f.hq
        f.join_all([], ["fr", "lu"])
        fr, lu = f.nodes["fr"], f.nodes["lu"]
        for way in "Transfer", "Merger":
            ids = {name: add(lu, way + name) for name in ("Dead", "There", "Here")}
            add(fr, way + "There")
            edit(fr, add(fr, way + "Here"), "deceased=yes")
            edit(lu, ids["Dead"], "deceased=yes")
            if way == "Transfer":
                err = lu.ctl("members", "transfer", ids["Dead"], "--to", "fr",
                             "--without", "deceased", check=False)[2]
                check("cannot be left out" in err, err)
                for member in ids.values():
                    lu.ctl("members", "transfer", member, "--to", "fr")
            edit(lu, ids["There"], "deceased=yes")  # a transfer has been offered without it
            if way == "Merger":
                f.agree()
                f.hq_has_all()
                hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
                f.nodes.pop("lu").stop()
            offered = offers(fr, 3)
            fr.ctl("members", "transfers", "accept", offered[way + "Dead"])
            for name in "There", "Here":
                fr.ctl("members", "transfers", "merge", offered[way + name])
            f.hurry_until(lambda: not fr.json("members", "transfers"), CLEARED, "the moves")
            are_dead(*(way + name for name in ids))
        equal(hq.ctl("export", "--for", "mailchimp")[1].count("@"), 0)
        for member in members(fr):
            refused(fr, ["members", "renew", member["id"]], "this member has died")
            edit(fr, member["id"], "status=active")
            equal(fact(fr, member["id"]), ALIVE)


def test_no_ballot_and_no_bill():
    date, paid = "2032-01-10", {"expires": "2032-12-31"}
    with Dated(begins="2031-12-01 12:00") as f:
        hq = f.hq
        f.join_all([], ["fr", "de", "ly"])
        fr, de, ly = f.nodes["fr"], f.nodes["de"], f.nodes["ly"]
        hq.ctl("members", "year", "ends=12-31", "grace_days=30")
        hq.ctl("days", "declare", date, "--for", "election",
               "--currency", "EUR", "--rate", "individual=10")
        omar, ida = sign_up(hq, "Omar", "fr de", **paid), sign_up(hq, "Ida", "de", **paid)
        in_fr = approve(fr, omar)
        approve(de, omar)
        approve(de, ida)
        late = fr.add(name="Late", email="late@example.org", **paid)["id"]
        fr.add(name="Spouse", email="late@example.org", **paid)
        becomes(hq, omar, answers="fr:active de:active")

        # de knows of two deaths that fr, and ly which merges into de, have not recorded.
        twice = de.add(name="Twice", email="twice@example.org", deceased="yes")["id"]
        de.add(name="Moving", email="moving@example.org", deceased="yes")
        fr.add(name="Twice", email="twice@example.org", **paid)
        moving = ly.add(name="Moving", email="moving@example.org", **paid)["id"]
        f.agree()
        hq.ctl("chapters", "dissolve", "ly", "--into", "de")
        f.nodes.pop("ly").stop()
        offers(de, 1)
        f.agree()

        # fr records one death before the date, but HQ hears of it only after its own count.
        hq.stop()
        edit(fr, in_fr, "deceased=yes")
        fr.stop()
        hq.start()
        f.pass_to(date)
        f.signed(date, ["fr"])
        fr.start()
        f.signed(date)
        becomes(hq, omar, **DEAD)
        edit(fr, late, "deceased=yes")
        f.agree()
        hq.ctl("days", "close", date)

        owed = by_chapter(hq.json("dues", date), "amount")
        equal((owed["fr"], owed["de"]), (3000, 1000))
        _, out, err = hq.ctl("roll", "export", date, "--all", "--for", "belenios")
        equal(sorted(out.split()), ["ida@example.org", "late@example.org"])
        check("5 signed, 0 repeated, 0 erased since, 3 deceased, 2 listed" in err, err)
        equal(hq.json("roll", "quorum", date, "100%")["quorum"], 2)
        equal(hq.json("days", "show", date)["review"], [])
        for node, name in (hq, "Omar"), (fr, "Late"):
            f.agree()
            _, out, err = node.ctl("roll", "export", date)
            check(name not in out and "1 voter has died" in err and "removed" not in err, out + err)
        refused(fr, ["roll", "prove", date, late], "has died")
        refused(hq, ["members", "edit", moving, "deceased=yes"], "make the change there")

        # HQ remembers the death of a removed member, until it sees a correction.
        def quorum():
            f.agree()
            return hq.json("roll", "quorum", date, "100%")["quorum"]

        fr.ctl("members", "remove", late)
        de.ctl("members", "remove", twice)
        equal(quorum(), 2)
        fr.ctl("members", "restore", late)
        edit(fr, late, "deceased=no")
        equal(quorum(), 3)
        fr.ctl("members", "remove", late)
        equal(quorum(), 3)
        de.ctl("members", "erase", twice, check=False)
        equal(quorum(), 4)


if __name__ == "__main__":
    main(test_a_death_reaches_every_record, test_only_an_edit_by_hand_takes_it_back,
         test_lists_record_it, test_a_source_does_not_take_it_back, test_it_survives_a_move,
         test_no_ballot_and_no_bill)
