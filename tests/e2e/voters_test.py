# SPDX-License-Identifier: MPL-2.0
"""Test HQ's review before closing a count date, and its list of all voters."""

import csv
import json
import os
import pathlib
import uuid

from applying import approve, becomes, sign_up
from counts_test import says
from dated import Dated
from days_test import equal, fill, refused
from federation import MENDED, check, main
from hq_restore_test import recover, restore

DAY = "2032-01-01"
PAID, UNPAID = {"expires": "2032-12-31"}, {"expires": "2031-12-31"}


def add(node, name, **fields):
    return node.add(name=name,
                    **{"email": name.lower() + "@example.org", **PAID, **fields})["id"]


def settle(f):
    f.agree()
    f.hq_has_all()


def declare(f):
    f.hq.ctl("classes", "set", "student=no-vote")
    f.hq.ctl("members", "year", "ends=12-31", "grace_days=30")
    f.hq.ctl("days", "declare", DAY, "--for", "election", "--paid-up", "--currency", "EUR",
             "--rate", "individual=10", "--rate", "student=4")
    f.agree()


def voters(hq, code=0):
    found, out, err = hq.ctl("roll", "export", DAY, "--all", check=False)
    check(found == code, err)
    return list(csv.DictReader(out.splitlines())), err


def names(hq, code=0):
    return " ".join(sorted(row["name"] or "?" for row in voters(hq, code)[0]))


def review(day):
    keys = "reasons", "expired", "undated", "twice", "members", "amount"
    return {row["chapter"]: tuple(row[key] for key in keys) for row in day["review"]}


def stores(node, member):
    path = pathlib.Path(node.dir, "db", "data.mdb")
    return uuid.UUID(member).bytes in path.read_bytes()


def test_review_and_list():
    with Dated(begins="2031-12-10 12:00") as f:
        hq, de, fr, lu = f.hq, f.join("de"), f.join("fr"), f.join("lu")
        declare(f)
        fr.ctl("offices", "add", "seat=chair", "holder=Paul")
        fr.ctl("offices", "add", "seat=Secrétaire", "holder=Odile")
        ida = sign_up(hq, "Ida", "de fr", **PAID)
        becomes(de, approve(de, sign_up(hq, "Uma", "de", **UNPAID)), hq_link="home")
        approve(de, ida)
        approve(fr, ida)
        add(de, "Ann")
        add(de, "Sam", member_class="student")
        ann = add(fr, "Ann", email="ANN@example.org")
        add(fr, "Bob", email="ann@example.org")
        add(fr, "Stu", member_class="student", **UNPAID)
        late, mover, gone, erased = (add(fr, "Late", **UNPAID), add(fr, "Mo"), add(fr, "Go"),
                                     add(fr, "Era"))
        fr.ctl("members", "edit", add(fr, "Life"), "expires=")
        add(lu, "Lea")
        settle(f)
        lu.stop()
        f.pass_to(DAY)
        f.signed(DAY, missing=["lu"])
        says(hq, ["counts"], "3 of them are expired")

        # Nothing that happens after midnight changes the review or the voters.
        fr.ctl("members", "edit", ann, "email=new@example.org")
        fr.ctl("members", "edit", late, "expires=2032-12-31")
        add(fr, "New")
        settle(f)
        equal({row["key"]: row["expired"] for row in hq.ask("counts", by="chapter")["rows"]},
              {"de": 1, "fr": 1, "hq": 0, "lu": 0})
        f.hurry_until(lambda: "lu" in hq.ask("counts")["stale_chapters"], 300, "lu is stale")
        says(hq, ["counts", "--by", "chapter"], "lu Chapter lu 1 1 0 0 1 yes")
        wanted = {"lu": (["silent"], 0, 0, 0, 1, 1000), "fr": ([], 2, 1, 1, 2, 2000)}
        trial = hq.json("days", "close", DAY, "--dry-run")
        equal((review(trial), trial["closed"]), (wanted, False))
        equal(list(review(trial)), ["lu", "fr"])
        check("Odile" not in json.dumps(hq.json("days", "show", DAY)), "days show names nobody")
        for option in "--dry-run", "--without=lu":
            says(hq, ["days", "close", DAY, option], "13 members",
                 "fr 2 20.00 no end date: 1, maybe twice: 1 Odile")

        equal(names(hq), "Ann Bob Era Go Ida Lea Life Mo")
        rows, err = voters(hq)
        equal({row["name"]: row["same_mailbox_as"] for row in rows if row["same_mailbox_as"]},
              {"Bob": "1"})
        check("9 signed, 1 repeated, 0 erased since, 8 listed" in err, err)
        quorum = hq.json("roll", "quorum", DAY, "1/2")
        equal([quorum[key] for key in ("quorum", "voters", "at_most", "listed")],
              [4, 8, False, {"voters": 8, "quorum": 4}])
        told = hq.ctl("roll", "quorum", DAY, "1/2")[1]
        check(told.startswith("the quorum is 4 of the 8 voters") and "5 of" not in told, told)
        f.agree()
        equal(fr.json("roll", "quorum", DAY, "1/2")["at_most"], True)
        says(fr, ["roll", "quorum", DAY, "1/2"], "is at most 5 of at most 9 voters")
        code, out, _ = hq.ctl("roll", "export", DAY, "--all", "--for", "belenios", check=False)
        equal((code, len(out.split())), (4, 7))
        refused(fr, ["roll", "export", DAY, "--all"], "only HQ")

        fr.ctl("members", "transfer", mover, "--to", "de")
        f.hurry_until(lambda: de.json("members", "transfers"), MENDED, "the offer")
        de.ctl("members", "transfers", "accept", "all")
        f.hurry_until(lambda: not fr.json("members", "list", "--chapter", "fr", "--search", "mo@"),
                      MENDED, "the transfer")
        hq.ctl("chapters", "dissolve", "lu", "--into", "hq", check=False)
        fr.ctl("members", "remove", gone)
        check(stores(hq, erased), "HQ has the id before the erasure")
        fr.ctl("members", "erase", erased, check=False)
        f.hurry_until(lambda: not stores(hq, erased), MENDED, "HQ forgets the erased voter")
        hq.kill()
        hq.start()
        equal(names(hq), "? Ann Bob Ida Lea Life Mo")
        moved, = (row["id"] for row in voters(hq)[0] if row["name"] == "Mo")
        de.ctl("members", "erase", moved, check=False)
        f.hurry_until(lambda: not stores(hq, mover), 2 * MENDED, "HQ forgets the former id too")
        equal(names(hq), "? Ann Bob Ida Lea Life")
        de.ctl("tiers", "set", "name=chapter")
        f.hq_has_all()
        equal(names(hq, 4), "? Ann Bob Ida Lea Life")
        equal(hq.json("roll", "quorum", DAY, "1/2")["voters"], 6)


def test_a_restored_hq_knows_what_is_uncertain():
    """The two edits cancel out, so the signed number cannot reveal them.  lu is too large to mark
    all its voters."""
    with Dated(begins="2031-12-10 12:00") as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        declare(f)
        student = fill(lu, 2001, member_class="student", **PAID)[0]
        voter = add(lu, "Lea")
        late, leaver = add(fr, "Late", **UNPAID), add(fr, "Left")
        settle(f)
        backup = os.path.join(f.dir, "hq.backup")
        hq.ctl("backup", backup)
        hq.stop()
        f.pass_to(DAY + " 09:00")
        lu.ctl("members", "edit", voter, "status=left")
        hq.start()
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        lu.ctl("members", "edit", student, "name=Sam")
        fr.ctl("members", "edit", late, "expires=2032-12-31")
        fr.ctl("members", "edit", leaver, "status=left")
        settle(f)
        restore(f, backup)
        recover(f)
        f.hurry_until(lambda: hq.ask("days.show", date=DAY)["closed"], MENDED, "the result is back")
        settle(f)
        equal(names(hq, 4), "Lea Left")
        summary = hq.ask("roll.list", date=DAY, all=True)["voter_list"]
        equal([row["uncertain"] for row in summary["chapters"]], [0, 0, 1])
        quorum = hq.json("roll", "quorum", DAY, "100")
        equal((quorum["at_most"], "listed" in quorum), (True, False))


def test_hq_is_off_and_chapters_withhold():
    with Dated(begins="2031-12-10 12:00") as f:
        hq, de, fr, lu = f.hq, f.join("de"), f.join("fr"), f.join("lu")
        declare(f)
        de.ctl("tiers", "set", "name=chapter")
        lu.ctl("tiers", "set", "expires=chapter")
        for node in de, lu:
            add(node, node.code + "1")
            add(node, node.code + "2", **UNPAID)
        early, late, leaver = add(fr, "Early", **UNPAID), add(fr, "Late", **UNPAID), add(fr, "Left")
        settle(f)
        hq.stop()
        fr.ctl("members", "edit", early, "expires=2032-12-31")
        unseen, lost = add(fr, "Unseen"), add(fr, "Lost")
        f.pass_to("2032-01-03")
        fr.ctl("members", "edit", late, "expires=2032-12-31")
        for member in early, leaver, unseen:
            fr.ctl("members", "edit", member, "status=left")
        add(fr, "New", joined="2020-01-01")
        fr.ctl("members", "erase", lost, check=False)
        hq.start()
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        equal(names(hq, 4), "Early Left Unseen")
        err = voters(hq, 4)[1]
        for part in "de withholds", "lu withholds", "fr has 4 voters, and HQ found 3":
            check(part in err, err)
        says(hq, ["roll", "quorum", DAY, "1/2"], "at most 3 of at most 6 voters")
        de.ctl("tiers", "set", "name=hq")
        f.hurry_until(lambda: "de1" in names(hq, 4), MENDED, "de shares its names")


def test_blank_end_dates_are_not_withheld():
    """The only member with an end date has changed before HQ makes its list."""
    with Dated(begins="2031-12-10 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        declare(f)
        add(fr, "Undated", expires=None)
        late = add(fr, "Late", **UNPAID)
        settle(f)
        hq.stop()
        f.pass_to("2032-01-03")
        fr.ctl("members", "edit", late, "status=left")
        hq.start()
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        equal(names(hq), "Undated")


def test_voters_get_other_records():
    with Dated(begins="2031-12-10 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        declare(f)
        ids = {name: add(fr, name) for name in ("Again", "Elsewhere", "Linked")}
        spouse = add(fr, "Spouse", email="again@example.org")
        settle(f)
        f.pass_to(DAY)
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        for member in ids["Again"], ids["Elsewhere"], spouse:
            fr.ctl("members", "remove", member)
        again = add(fr, "Again")
        add(de, "Elsewhere")
        person = sign_up(hq, "Linked", "fr", **PAID)
        becomes(fr, ids["Linked"], hq_id=person)
        hq.ctl("members", "edit", person, "applies_to=de")
        becomes(fr, ids["Linked"], hq_link="ended")
        hq.ctl("members", "edit", person, "email=new@example.org")
        settle(f)
        equal({row["name"]: row["email"] for row in voters(hq)[0]},
              {"Again": "again@example.org", "Elsewhere": "elsewhere@example.org",
               "Linked": "new@example.org", "": ""})

        fr.ctl("members", "erase", again, check=False)
        f.hurry_until(lambda: not any(stores(node, ids["Again"]) for node in (hq, fr)), MENDED,
                      "the earlier record is erased too")
        equal(names(hq), "? Elsewhere Linked")
        says(fr, ["members", "list", "--removed"], "Spouse")


def test_a_newer_tally_is_not_in_doubt():
    with Dated(begins="2031-12-20 12:00") as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        declare(f)
        path = pathlib.Path(f.dir, "list.csv")
        path.write_text("name,expires,member_class\nSam,2032-12-31,student\n")
        de.ctl("source", "set", str(path), "--every", "30d")
        de.ctl("source", "run")
        de.ctl("members", "year", "fee=chapter")
        owing = approve(de, sign_up(hq, "Uma", "de", member_class="student", **PAID))
        de.ctl("members", "edit", owing, "expires=2031-12-31")
        becomes(de, owing, hq_link="home")
        fill(fr, 3, member_class="student", **PAID)
        late = add(fr, "Late", **UNPAID)
        settle(f)
        hq.stop()
        de.stop()  # or else it could pass the renewal on to HQ
        fr.ctl("members", "edit", late, "expires=2032-12-31")
        fr.stop()
        hq.start()
        de.start()
        f.pass_to(DAY)
        f.signed(DAY, missing=["fr"])
        fr.start()
        f.signed(DAY)
        path.unlink()
        de.ctl("source", "run", check=False)
        f.hurry_until(lambda: hq.ask("counts").get("stale_lists"), MENDED, "HQ hears of it")
        day = hq.json("days", "close", DAY)
        equal(review(day), {})
        check("Late" in names(hq), "a renewal before the date gives no vote")
        check("members" not in day["chapters"][0]["classes"][0], "these would not go by home")


def test_a_stopped_list_is_remembered():
    with Dated(begins="2031-12-05 12:00") as f:
        hq, fr = f.hq, f.join("fr")
        fr.ctl("members", "year", "ends=12-31")
        hq.ctl("days", "declare", DAY, "--currency", "EUR", "--rate", "individual=10")
        path = os.path.join(f.dir, "list.csv")

        def save(year):
            with open(path, "w") as file:
                file.write("name,email,expires\n")
                file.writelines(f"{name},{name}@example.org,{year}-12-31\n"
                                for name in ("Ann", "Bo"))

        save(2031)
        fr.ctl("source", "set", path, "--mode", "mirror")
        fr.ctl("source", "run")
        settle(f)
        f.pass_to(DAY + " 09:00")
        f.signed(DAY)
        save(2032)
        fr.ctl("source", "run")
        settle(f)
        says(hq, ["days", "close", DAY], "0 members", "fr 2 20.00 list last read 2031-12-05")


if __name__ == "__main__":
    main(test_review_and_list, test_hq_is_off_and_chapters_withhold,
         test_blank_end_dates_are_not_withheld,
         test_a_stopped_list_is_remembered, test_a_restored_hq_knows_what_is_uncertain,
         test_voters_get_other_records, test_a_newer_tally_is_not_in_doubt)
