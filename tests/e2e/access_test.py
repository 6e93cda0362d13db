# SPDX-License-Identifier: MPL-2.0
"""Data-access requests: members history, members list --removed, removals in the log, and the
setting history_days."""

import json
import os
import re
import uuid

from dated import Dated
from federation import MENDED, Federation, check, main, wait_until

JULY = "2031-07-01"


def equal(found, expected):
    check(found == expected, "%r instead of %r" % (found, expected))


def has(text, *parts):
    for part in parts:
        check(part in text, "%r is missing from:\n%s" % (part, text))


def history(node, member):
    return node.json("members", "history", member)


def letter(node, member):
    return node.ctl("members", "history", member)[1]


def removed(node, *words):
    return node.json("members", "list", "--removed", *words)


def removals(node, *words):
    changes = map(json.loads, node.ctl("--json", "log", *words)[1].splitlines())
    return {change["id"]: change for change in changes if change["op"] == "remove"}


def differences(change):
    return {field["field"]: (field["before"], field["after"]) for field in change["fields"]}


def put(member, **fields):
    return {"op": "put", "id": member, "fields": fields}


def test_everything_about_a_member():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("days", "declare", JULY, "--for", "election")
        her = fr.add(name="Odile Martin", email="old@example.org", notes="pays late")["id"]
        other = fr.add(name="Someone Else", email="else@example.org", notes="secret")["id"]
        fr.ask("members.apply", who="Marie", ops=[
            put(her, name="Odile Quennevat", email="new@example.org", notes=None, shoe="\x1b[2J")])
        number = fr.ask("import.begin", file="list.csv")["import"]
        fr.ask("members.apply", ops=[put(her, city="Lyon")], **{"import": number})
        fr.ctl("offices", "add", "seat=treasurer", "holder=MARTIN, Odile")
        fr.ctl("offices", "add", "seat=chair", "holder=Someone Else")
        fr.ctl("offices", "add", "seat=auditor", "holder=X", "appointed_by=Odile Martin")
        fr.ctl("web", "invite", "Odile Quennevat", "--origin", "https://members.example.org")
        hq.ctl("funding", "add", "source=Odile Quennevat", "year=2031", "amount=5", "currency=EUR")
        fr.ask("review.add", ops=[
            {"fields": {"name": "O. M.", "email": "OLD@example.org"}, "reason": "unsure"},
            {"fields": {"name": "S. Else"}, "member": other, "reason": "unsure"}])
        f.agree()
        f.pass_to(JULY)
        f.signed(JULY)

        report = history(fr, her)
        equal((report["state"], report["own"], report["history_days"]), ("member", True, 400))
        fields = {x["field"]: (x["tier"], x["value"]) for x in report["fields"]}
        equal([fields[name] for name in ("status", "email", "city")],
              [("federation", "active"), ("hq", "new@example.org"), ("chapter", "Lyon")])
        imported, edited, added = report["changes"]
        equal((imported["file"], differences(imported)), ("list.csv", {"city": (None, "Lyon")}))
        equal((edited["who"], edited["time"][:10], edited["import"], edited["gap"]),
              ("Marie", "2031-06-20", None, False))
        equal(differences(edited), {
            "name": ("Odile Martin", "Odile Quennevat"), "notes": ("pays late", None),
            "email": ("old@example.org", "new@example.org"), "shoe": (None, "\x1b[2J")})
        equal(added["op"], "add")
        equal([office["seat"] for office in report["offices"]], ["treasurer"])
        equal({x["kind"] for x in report["other"]} - {"income"},
              {"appointment", "edits", "web_link"})
        equal([roll["date"] for roll in report["rolls"]], [JULY])
        equal([(x["fields"]["name"], x["matched_by"]) for x in report["reviews"]],
              [("O. M.", "email")])
        equal([x["matched_by"] for x in history(fr, other)["reviews"]], ["import"])
        text = letter(fr, her)
        has(text, 'notes: was "pays late"', "Changed by Marie", "matched by name", "treasurer",
            JULY + ": on the roll", "OLD@example.org", "kept for 400 days", "\\u001b")
        check(not re.search("Else|secret|\x1b", text), text)

        report = history(hq, her)
        equal((report["chapter"], report["own"], report["changes"]), ("fr", False, []))
        equal({x["tier"] for x in report["fields"]}, {"federation", "hq"})
        equal([x["kind"] for x in report["other"]], ["income", "person"])
        has(letter(hq, her), "new@example.org", "Ask it for its own report")

        code, out, error = fr.ctl("members", "history", str(uuid.UUID(int=7)), check=False)
        equal((code, out), (1, ""))
        has(error, "holds nothing")


def test_removed_transferred_and_erased():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        her = fr.add(name="Zoé Quennevat", email="zoe@example.org", city="Brest")["id"]
        mover = fr.add(name="Max Mover", notes="goes north")["id"]
        f.agree()
        fr.ask("members.apply", who="Marie", ops=[{"op": "remove", "id": her}])
        f.agree()

        has(fr.ctl("members", "list", "--search", "quennevat")[2], "--removed")
        equal(fr.ctl("members", "list", "--search", "mover")[2], "")
        found, = removed(fr, "--search", "brest ZOE")
        equal((found["id"], found["who"], found["restorable"]), (her, "Marie", True))
        has(fr.ctl("members", "list", "--removed")[1], her, "Zoé Quennevat", found["removed"])
        equal(removed(fr, "--search", "mover"), [])
        equal(fr.ctl("members", "list", "--removed", "--status", "left", check=False)[0], 2)
        equal(hq.ctl("members", "list", "--removed", "--chapter", "fr", check=False)[0], 1)

        entry = removals(fr)[her]
        equal((entry["time"], entry["who"], entry["name"]),
              (found["removed"], "Marie", "Zoé Quennevat"))
        has(fr.ctl("log", "--member", her)[1], found["removed"], "(by Marie)", "Zoé Quennevat")
        entry = removals(hq)[her]
        equal((entry["time"][:10], entry["received"], entry.get("name")),
              ("2031-06-20", True, None))
        for node in (fr, hq):
            equal(list(removals(node, "--since", "2031-06-20")), [her])
            equal(removals(node, "--since", "2031-06-21"), {})

        report = history(fr, her)
        equal((report["state"], report["removed"]), ("removed", found["removed"]))
        equal(differences(report["changes"][0])["city"], ("Brest", None))
        report = history(lu, her)
        equal((report["state"], report["received"], report["fields"]), ("removed", True, []))

        fr.ctl("members", "transfer", mover, "--to", "lu")
        f.agree()
        offer, = history(hq, mover)["transfers"]
        equal((offer["to"], offer["state"], offer["encrypted_copy"]), ("lu", "offered", True))
        copy, = history(lu, offer["new_id"])["copies"]
        equal(copy["fields"]["notes"], "goes north")
        lu.ctl("members", "transfers", "accept", offer["id"])
        wait_until(lambda: history(lu, offer["new_id"])["state"] == "member", MENDED, "arrival")
        equal(history(fr, mover)["state"], "transferred")
        has(letter(fr, mover), "was transferred", "goes north")
        later = [{"chapter": "lu", "id": offer["new_id"], "when": "later"}]
        wait_until(lambda: history(hq, mover)["memberships"] == later, MENDED, "the departure")
        equal(history(hq, mover)["state"], "transferred")
        has(letter(lu, offer["new_id"]), "Earlier at fr, with the id " + mover)
        found, = removed(fr, "--search", "mover")
        equal((found["transferred"], found["restorable"]), (True, False))

        fr.ctl("members", "erase", her, check=False)
        equal(history(fr, her)["state"], "erased")
        text = letter(fr, her)
        check("was erased" in text and "Quennevat" not in text, text)
        equal(removed(fr, "--search", "quennevat"), [])
        wait_until(lambda: history(hq, her)["state"] == "erased", MENDED, "HQ knows")
        equal(history(hq, her)["chapter"], "fr")


def test_long_answers_come_in_pages():
    with Federation() as f:
        hq = f.hq
        her = hq.add(name="Often Edited", notes="first")["id"]
        notes = ["first"] + ["%d " % n + "x" * 8000 for n in range(300)]
        check(all(r["ok"] for r in hq.apply([put(her, notes=n) for n in notes[1:]])), "edits")
        hq.ctl("offices", "add", "seat=chair", "holder=Often Edited")
        report = history(hq, her)
        check([differences(x).get("notes") for x in reversed(report["changes"])] ==
              [None] + list(zip(notes, notes[1:])), "the pages do not join up")
        equal(len(report["offices"]), 1)
        cursor = hq.ask("members.history", id=her)["cursor"]
        hq.apply([put(her, notes="changed meanwhile")])
        try:
            hq.ask("members.history", id=her, cursor=cursor)
        except AssertionError as error:
            has(str(error), "was changed")
        else:
            check(False, "a report mixes two versions")

        ids = [r["id"] for r in hq.apply([{"op": "put", "fields": {"name": "Gone %d" % n}}
                                          for n in range(1200)])]
        hq.apply([{"op": "remove", "id": member} for member in ids])
        hq.ctl("members", "restore", ids[0])
        hq.ctl("members", "restore", ids[1])
        hq.apply([put(ids[0], name="Renamed"), {"op": "remove", "id": ids[0]}])
        check([x["id"] for x in removed(hq)] == ids[:1] + ids[:1:-1], "each once, latest first")
        equal([x["name"] for x in removed(hq, "--limit", "2")], ["Renamed", "Gone 1199"])
        check({k: x["name"] for k, x in removals(hq).items()} ==
              {x["id"]: x["name"] for x in removed(hq)}, "the log names other people")


def test_the_remedy_for_a_full_store_works():
    with Federation() as f:
        hq = f.hq

        def restart_with(settings):
            hq.stop()
            with open(os.path.join(hq.dir, "chapterd.conf"), "w") as file:
                file.write(settings)
            hq.start()

        def add(count):
            return hq.apply([{"op": "put", "fields": {"name": "M", "notes": "n" * 8000}}] * count)

        her = hq.add(name="Stays", email="former.address@example.org")["id"]
        hq.apply([put(her, email="new@example.org")])
        members = add(1750)
        restart_with("store_size = 16M\n")
        has(hq.ctl("members", "add", "name=X", check=False)[2], "history_days = 0")
        for first in range(0, 200, 20):
            check(all(r["ok"] for r in hq.apply(
                [{"op": "remove", "id": m["id"]} for m in members[first:first + 20]])), "removed")
        last = removed(hq)[0]["removed"]
        check(not add(1)[0]["ok"], "removing members was enough")
        wait_until(lambda: history(hq, her)["time"] > last, MENDED, "the next second", 0.1)
        restart_with("store_size = 16M\nhistory_days = 0\n")
        wait_until(lambda: removed(hq) == [], MENDED, "the history is deleted", 0.1)
        equal(history(hq, her)["changes"], [])
        wait_until(lambda: add(1)[0]["ok"], MENDED, "there is space again", 0.1)
        has(hq.ctl("members", "restore", members[0]["id"], check=False)[2], "history_days")
        hq.ctl("compact")
        equal(f.files_contain("hq", "former.address"), None)


if __name__ == "__main__":
    main(test_everything_about_a_member, test_removed_transferred_and_erased,
         test_long_answers_come_in_pages, test_the_remedy_for_a_full_store_works)
