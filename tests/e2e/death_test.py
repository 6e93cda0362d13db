# SPDX-License-Identifier: MPL-2.0
"""Test that a death is a fact of its own, which only an edit by hand takes back."""

import pathlib

from api import Api, api_of
from applying import approve, becomes, linked, members, record, sign_up
from dated import Dated
from days_test import equal, refused
from dues_linked_test import by_chapter
from federation import Federation, check, main
from held_rows_test import give, listed, stored
from hq_restore_test import back_up, recover, restore
from page_server import page_of

DEAD = {"status": "left", "deceased": "yes"}
ALIVE = {"status": "active", "deceased": None}


def fact(node, member):
    found = record(node, member)
    return {key: found.get(key) for key in DEAD}


def edit(node, member, *fields):
    """Edit a member, and return the codes of the warnings."""
    return [x["code"] for x in node.json("members", "edit", member, *fields).get("warnings", [])]


def stays_still(f):
    """Check that the nodes have stopped correcting each other."""
    f.agree()
    before = f.hq.feeds()
    f.agree()
    equal(f.hq.feeds(), before)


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
        everywhere(**DEAD)
        edit(fr, in_fr, "status=active")
        everywhere(**ALIVE)
        stays_still(f)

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
        equal((fact(hq, member), record(hq, member)["expires"]), (DEAD, ida["expires"]))

        twin = hq.add(name="Ida Graf", email="ida@example.org", expires="2099-12-31")["id"]
        hq.ctl("members", "merge", twin, member)
        equal(fact(hq, twin), DEAD)
        hq.ctl("members", "merge", twin, member, "--undo")
        equal([fact(hq, twin), fact(hq, member)], [ALIVE, DEAD])
        hq.ctl("members", "remove", member)
        hq.ctl("members", "restore", member)
        equal(fact(hq, member), DEAD)
        edit(hq, member, "deceased=no")
        equal(fact(hq, member), ALIVE)

        # A program that repeats a death does not undo its correction.
        with page_of(hq) as page:
            body = {"name": "Paul Roy", "status": "deceased"}
            api = Api(page, api.token)
            member = api.expect(201, "PUT", "/members/by-external-id/8", body)["id"]
            equal(fact(hq, member), DEAD)
            edit(hq, member, "status=active")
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


def test_no_ballot_and_no_bill():
    date, paid = "2032-01-10", {"expires": "2032-12-31"}
    with Dated(begins="2031-12-01 12:00") as f:
        hq = f.hq
        f.join_all([], ["fr", "de"])
        fr, de = f.nodes["fr"], f.nodes["de"]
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
        equal((owed["fr"], owed["de"]), (2000, 1000))
        _, out, err = hq.ctl("roll", "export", date, "--all", "--for", "belenios")
        equal(sorted(out.split()), ["ida@example.org", "late@example.org"])
        check("2 voters have died" in err, err)
        equal(hq.json("roll", "quorum", date, "100%")["quorum"], 2)
        equal(hq.json("days", "show", date)["review"], [])
        for node, name in (hq, "Omar"), (fr, "Late"):
            f.agree()
            _, out, err = node.ctl("roll", "export", date)
            check(name not in out and "1 voter has died" in err and "removed" not in err, out + err)
        refused(fr, ["roll", "prove", date, late], "has died")


if __name__ == "__main__":
    main(test_a_death_reaches_every_record, test_only_an_edit_by_hand_takes_it_back,
         test_lists_record_it, test_no_ballot_and_no_bill)
