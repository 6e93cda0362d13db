# SPDX-License-Identifier: MPL-2.0
"""Linked members in transfers, dissolutions, erasures, undos and merges."""

import os
import time

from applying import approve, becomes, linked, members, record, sign_up
from erase_test import files_hold
from dated import Dated
from federation import CLEARED, MENDED, Federation, check, main, wait_until

LINK_FIELDS = {"hq_link", "hq_id", "hq_version", "applies_to", "answers", "home"}


def refused(node, text, *words):
    code, output, error = node.ctl(*words, check=False)
    check(code != 0 and text in output + error, (words, code, output, error))


def own(chapter, name):
    return chapter.add(name=name, email=name.lower() + "@example.org")["id"]


def match(hq, chapter, name):
    """Link a member of the chapter's own, and return the ids at HQ and at the chapter."""
    member = own(chapter, name)
    at_hq = sign_up(hq, name, chapter.code)
    becomes(hq, at_hq, answers=chapter.code + ":active")
    return at_hq, member


def offers(node, count):
    def waiting():
        found = [t for t in node.ask("transfers.list")["transfers"] if t["waits"]]
        return found if len(found) == count else None
    return wait_until(waiting, MENDED, f"{count} offers arrive")


def arrived(node, name):
    def found():
        return [m for m in members(node) if m["name"] == name and "hq_link" not in m]
    return wait_until(found, MENDED, name + " arrives")[0]


def report(node, member, condition=lambda r: r["done"]):
    def reached():
        result = node.ask("members.erase", id=member)
        return result if condition(result) else None
    return wait_until(reached, CLEARED, "the erasure gets that far", 0.1)


def in_nodes(result):
    return sorted((r["kind"], r["chapter"]) for r in result["remains"] if r["in_nodes"])


def write_list(f, name, text):
    path = os.path.join(f.dir, name)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return path


def test_transfers():
    with Federation() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        anna = sign_up(hq, "Anna", "de")
        member = approve(de, anna)
        refused(de, "change applies_to at HQ", "members", "transfer", member, "--to", "fr")
        refused(hq, "change applies_to at HQ", "members", "transfer", anna, "--to", "fr")
        de.ctl("members", "edit", member, "instrument=oboe", "tags=board")
        refused(de, "private fields: instrument, tags", "members", "transfer", "--all", "--to=fr")
        bert = own(de, "Bert")
        for command in ("transfers.preview", "transfers.offer"):
            result = de.ask(command, to="fr", all=True)
            skipped = [s["id"] for s in result["skipped"]]
            check((result["offered"], skipped) == (1, [member]), result)

        # A link that begins after the offer stops the transfer.
        offers(fr, 1)
        at_hq = sign_up(hq, "Bert", "de")
        linked(de, at_hq)
        fr.ctl("members", "transfers", "accept", "all")
        wait_until(lambda: de.ask("transfers.list")["transfers"][0]["state"] == "refused", MENDED,
                   "the transfer stops")
        check(record(de, bert)["hq_id"] == at_hq and members(fr) == [], "Bert stays")

        # Once the link has ended, both records can move, and leave their link behind.
        hq.ctl("members", "edit", at_hq, "applies_to=none")
        becomes(de, bert, hq_link="ended")
        becomes(hq, at_hq, answers=None)
        hq.ctl("members", "edit", at_hq, "name=Berta", "email=berta@example.org")
        de.ctl("members", "edit", bert, "home=Bonn")
        preview = de.ask("transfers.preview", to="fr", id=bert)
        check(LINK_FIELDS & {field["field"] for field in preview["fields"]} == {"home"}, preview)
        de.ctl("members", "transfer", bert, "--to", "fr")
        hq.ctl("members", "transfer", at_hq, "--to", "fr")
        offers(fr, 2)
        fr.ctl("members", "transfers", "accept", "all")
        check(LINK_FIELDS & set(arrived(fr, "Bert")) == {"home"}, "only the custom field moves")
        check(not LINK_FIELDS & set(arrived(fr, "Berta")), "HQ's fields stay behind")

        # Bert is erased at fr and joins de anew.  The old transfer does not block a restore.
        report(fr, arrived(fr, "Bert")["id"])
        bert = de.json("members", "add", "--again", "name=Bert", "email=bert@example.org")["id"]
        for verb in "remove", "restore":
            de.ctl("members", verb, bert)


def test_dissolution():
    with Federation() as f:
        hq, be, lu = f.hq, f.join("be"), f.join("lu")
        made, erased, ended, declined, waiting = (
            sign_up(hq, name, "be") for name in ("Made", "Quennevat", "Ended", "No", "Waiting"))
        for at_hq in (made, erased, ended):
            approve(be, at_hq)
        be.ctl("members", "edit", linked(be, declined)["id"], "status=left")
        facts = {"joined": "2010-01-01", "expires": "2099-12-31", "mail": "no", "phone": "5550177"}
        be.apply([{"op": "put", "id": linked(be, made)["id"], "fields": facts}])
        linked(be, waiting)
        be.ctl("tiers", "set", "phone=hq")
        matched, member = match(hq, be, "Matched")
        # This member last paid the chapter long ago, and has paid HQ since.
        be.ctl("members", "edit", member, "expires=2001-12-31")
        hq.ctl("members", "edit", matched, "expires=2098-12-31")
        becomes(be, member, status="active")
        lu.ctl("members", "year", "fee=chapter")
        lapsed, _ = match(hq, be, "Lapsed")
        hq.ctl("members", "edit", lapsed, "status=lapsed")
        hq.ctl("members", "remove", ended)
        be.ctl("members", "edit", linked(be, ended, hq_link="ended")["id"], "status=active")
        f.hq_has_all()
        header, *rows = be.ctl("export", "--chapter", "be")[1].splitlines(keepends=True)
        export = write_list(f, "be.csv", header + next(row for row in rows if "Made" in row))

        # The chapter never hears of the erasure, so HQ removes its member.
        be.kill()
        hq.ask("members.erase", id=erased)
        hq.ctl("chapters", "revoke", "be")
        result = report(hq, erased)
        check(in_nodes(result) == [("excluded", "be")], result)
        check(not files_hold(hq, b"Quennevat"), "HQ's files still have the person")
        refused(lu, "They arrive as an applicant", "import", "--apply", export)

        words = ("chapters", "dissolve", "be", "--into", "lu")
        preview = hq.json(*words, "--dry-run")
        check((preview["members"], preview["linked"]) == (6, 1), preview)
        hq.ctl(*words)
        check("Waiting" not in [t["name"] for t in offers(lu, 5)], "only answers are offered")
        check("lapse" not in lu.ctl("members", "transfers", "accept", "all")[2], "a false warning")
        result = hq.json(*words, "--wait", "60", timeout=90)
        check(result["done"] and result["linked"] == 1, result)
        linked(lu, made, status="active", hq_link="home", **facts)
        linked(lu, matched, expires="2098-12-31")
        for at_hq, status in ((matched, "active"), (lapsed, "lapsed"), (declined, "left"),
                              (waiting, "pending"), (ended, "active")):
            linked(lu, at_hq, status=status)
        wait_until(lambda: len(members(lu)) == 6, MENDED, "each person has one row")
        hq.ctl("members", "edit", declined, "applies_to=lu", "language=lb")
        linked(lu, declined, status="left", language="lb")
        check(hq.status()["alarms"] == [], hq.status())
        check(not files_hold(hq, b"5550177"), "HQ has only passed the phone number on")
        result = report(hq, ended)
        check(("linked", "lu") in in_nodes(result), result)


def test_erasure_report():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        many = [sign_up(hq, f"Zwaenepoel{i}", "de") for i in range(6)]
        made = [approve(de, at_hq) for at_hq in many]
        member = own(de, "Matched")
        matched, removed = sign_up(hq, "Merged", "de"), sign_up(hq, "Removed", "de")
        de.ctl("members", "merge", member, linked(de, matched)["id"])
        de.ctl("members", "remove", linked(de, removed)["id"])
        becomes(hq, removed, answers="de:removed")
        becomes(hq, many[0], home="de")
        for node, asked, other in ((hq, many[0], made[0]), (de, made[0], many[0])):
            check(other in node.ctl("members", "history", asked)[1], "the other record is named")

        # Every node has purged HQ's record, but the chapter holds so many erasures back.
        de.stop()
        for at_hq in many + [matched, removed]:
            hq.ask("members.erase", id=at_hq)
        de.start()
        result = report(hq, many[0], lambda r: not r["missing"])
        check(not result["done"] and in_nodes(result) == [("former_chapter", "de")], result)
        wait_until(lambda: de.ask("members.lapse", confirm=True) and len(members(de)) == 1, MENDED,
                   "the chapter erases them")
        for at_hq in many + [removed]:
            check(report(hq, at_hq)["clean"], "the erasure is clean")
        check(not files_hold(hq, b"Zwaenepoel") and not files_hold(de, b"Zwaenepoel"), "the files")

        becomes(de, member, hq_id=None)
        kept, = [r for r in report(hq, matched)["remains"] if r["in_nodes"]]
        check((kept["kind"], kept["chapter"], kept["id"]) == ("linked", "de", member), kept)
        anna = sign_up(hq, "Anna", "de")
        applicant = linked(de, anna)["id"]
        for erased in (member, applicant):
            de.ask("members.erase", id=erased)
        check(report(de, member)["clean"] and report(hq, matched)["clean"], "nothing is left")
        kept, = [r for r in report(de, applicant)["remains"] if r["in_nodes"]]
        check((kept["kind"], kept["chapter"], kept["id"]) == ("linked", "hq", anna), kept)


def test_retention():
    """Someone whom a retention rule has erased can apply again, and no node is alarmed."""
    with Dated() as f:
        hq, de = f.hq, f.join("de")
        gone = {"status": "lapsed", "expires": "2001-01-01"}
        sign_up(hq, "Anna", "de", **gone)
        de.add(name="Bert", email="bert@example.org", **gone)
        # An older chapter follows HQ's rule with such a full erasure.
        de.ask("members.erase", id=own(de, "Anna"))
        for node in (hq, de):
            node.ctl("retention", "set", "1")
            wait_until(lambda: members(node) == [], MENDED, "the rule erases the member")
        for name in ("Anna", "Bert"):
            linked(de, sign_up(hq, name, "de"), status="pending")

        for node in (hq, de):
            node.ctl("retention", "off")
        own(de, "Cleo")
        ids = [sign_up(hq, name, "de", expires="2031-06-30") for name in ("Cleo", *"DEFGHIJK")]
        for key in ids:
            de.ctl("members", "edit", linked(de, key)["id"], "status=active")
        f.pass_to("2032-08-02")
        f.hurry_until(lambda: not hq.ask("members.lapse").get("clock_doubt"), MENDED, "the date")
        hq.ctl("members", "lapse", "--confirm")
        cleo, *_ = [linked(de, key, status="lapsed")["id"] for key in ids]
        de.ctl("members", "edit", cleo, "status=suspended")
        check(de.json("retention", "set", "1")["erased"] == 8, "the outage delays the erasures")
        f.hurry_until(lambda: "de:removed" in hq.ctl("members", "show", ids[1])[1], MENDED, "HQ")
        f.pass_to("2032-08-02 00:01")
        hq.ctl("members", "renew", ids[1])
        linked(de, ids[1], status="pending")
        hq.ctl("retention", "set", "1")
        f.hurry_until(lambda: "hq_id" not in de.json("members", "show", cleo), MENDED, "the link")
        check("hq_erased" not in de.json("members", "show", cleo), "the chapter must decide")
        f.agree()
        for node in (hq, de):
            alarms = node.ask("status")["alarms"]
            check(not [x for x in alarms if "remov" in x["code"] or "eras" in x["code"]], alarms)
            node.ctl("members", "remove", members(node)[0]["id"])


def test_retention_sees_a_member_who_is_just_changing():
    """HQ's changes reach a linked member at any moment.  Here, an edit shares the turn."""
    def with_an_edit(command, **arguments):
        control = f.hq.control
        control.send("members.apply", {"ops": [
            {"op": "put", "id": member, "fields": {"name": "Anna " + command}}]})
        asked = control.send(command, arguments)
        return {number: result for number, _, result in
                (control.receive(MENDED), control.receive(MENDED))}[asked]

    with Dated() as f:
        member = f.hq.add(name="Anna", status="lapsed", expires="2001-01-01")["id"]
        listed = with_an_edit("retention.show", years=1)["members"]
        check([row["ended"] for row in listed] == ["2001-01-01"], listed)
        with_an_edit("retention.set", years=1)
        wait_until(lambda: members(f.hq) == [], MENDED, "the rule erases the member")


def undo_import(node):
    node.ctl("import", "undo", str(node.json("import", "list")[0]["import"]))


def test_undo():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        old = hq.add(name="Olga", email="olga@example.org", expires="2098-12-31")["id"]
        rows = "name,email,applies_to\nAnna,anna@example.org,de\nOlga,olga@example.org,de\n"
        hq.ctl("import", "--apply", write_list(f, "hq.csv", rows))
        anna, = [m["id"] for m in members(hq) if m["name"] == "Anna"]
        made = [approve(de, at_hq) for at_hq in (anna, old)]
        for at_hq in (anna, old):
            becomes(hq, at_hq, home="de")
        edits = [x for member in (anna, old)
                 for x in hq.ask("members.history", id=member)["changes"]
                 if x["op"] == "edit" and not x["automatic"] and not x["import"]]
        check(edits == [], edits)
        undo_import(hq)
        check([(m["id"], m["applies_to"]) for m in members(hq)] == [(old, "none")], members(hq))
        for member in made:
            becomes(de, member, hq_link="ended", status="left")

        # A bulk change is undone although the record has had other changes and answers since.
        hq.ctl("members", "edit", old, "applies_to=de")
        de.ctl("members", "edit", linked(de, old, status="active")["id"], "status=pending")
        renewal = hq.ask("bulk.begin", kind="renew")["bulk"]
        renewed, = hq.ask("members.renew", ids=[old], bulk=renewal, date="2099-12-31")["results"]
        check(renewed["ok"], renewed)
        hq.ctl("members", "edit", old, "name=Olga Berg")
        linked(de, old, name="Olga Berg", expires="2099-12-31")
        de.ctl("members", "applications", "approve", "all")
        linked(de, old, hq_link="home")
        de.ctl("members", "applications", "--undo")
        result = hq.ask("bulk.undo", bulk=renewal)
        check((result["done"], result["left"]) == (1, []), result)
        linked(de, old, status="pending", hq_link="extra", expires="2098-12-31")
        becomes(hq, old, answers="de:pending", home=None)

        # The chapter's undo takes back its own layer, and leaves the application.
        rows = "name,email,phone\nBert,bert@example.org,5550100\n"
        de.ctl("import", "--apply", write_list(f, "de.csv", rows))
        bert = sign_up(hq, "Bert", "de")
        linked(de, bert, hq_link="home", phone="5550100")
        undo_import(de)
        linked(de, bert, status="pending", phone=None)
        becomes(hq, bert, answers="de:pending", home=None)


def test_restore_and_merge():
    with Federation() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        anna = sign_up(hq, "Anna", "de fr")
        at_de, at_fr = approve(de, anna), approve(fr, anna)
        becomes(de, at_de, hq_link="home")
        de.ctl("members", "remove", at_de)
        becomes(fr, at_fr, hq_link="home")
        fr.stop()
        de.ctl("members", "restore", at_de)
        becomes(de, at_de, hq_link="home")
        fr.start()
        becomes(fr, at_fr, hq_link="extra")

        # The member's link to somebody else has ended, so the applicant's link replaces it.
        former, member = match(hq, de, "Bert")
        hq.ctl("members", "edit", former, "applies_to=none")
        becomes(de, member, hq_link="ended")
        bert = sign_up(hq, "Bert Berg", "de")
        applicant = linked(de, bert)["id"]
        refused(de, "different records at HQ", "members", "merge", at_de, applicant)
        de.ctl("members", "merge", member, applicant)
        becomes(de, member, hq_id=bert, hq_link="home", status="active")
        de.ctl("members", "merge", member, applicant, "--undo")
        becomes(hq, bert, answers="de:pending", home=None)
        becomes(de, member, hq_id=former, hq_link="ended")
        check(linked(de, bert)["id"] == applicant, "the applicant is back")

        # HQ's merge keeps the answers, whichever record stays.
        second = sign_up(hq, "B Berg", "fr de")
        at_fr = approve(fr, second)
        approve(de, bert)
        de.ctl("members", "edit", linked(de, second)["id"], "status=left", "mail=no")
        hq.ctl("members", "merge", bert, second)
        check(record(hq, bert)["applies_to"] == "de fr", record(hq, bert))
        becomes(fr, at_fr, hq_id=bert, status="active", name="Bert Berg")
        linked(de, bert, status="active", mail="no")
        plain = own(hq, "Berti")
        hq.ctl("members", "merge", plain, bert)
        becomes(fr, at_fr, hq_id=plain, status="active", name="Berti")
        hq.ctl("members", "merge", plain, bert, "--undo")
        becomes(fr, at_fr, hq_id=bert, status="active", name="Bert Berg")


def test_an_approved_member_keeps_the_id_through_two_merges_at_hq():
    """The order of the ids must not matter, so there are several people for each answer."""
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        people, approved = [], {}
        for number in range(24):
            name = f"Person{number}"
            first, second = sign_up(hq, name + " Berg", "fr"), sign_up(hq, name + " B", "fr")
            people.append((own(hq, name), first, second))
        for (kept, first, second), answer in zip(people, ["pending", "left"] * 12):
            approved[kept] = approve(fr, first)
            fr.ctl("members", "edit", linked(fr, second)["id"], "status=" + answer)
        fr.stop()
        for kept, first, second in people:
            hq.ctl("members", "merge", second, first)
            hq.ctl("members", "merge", kept, second)
        fr.start()
        wait_until(lambda: sorted(x["hq_id"] for x in members(fr)) == sorted(approved), MENDED,
                   "each person has one member")
        for kept, member in approved.items():
            check(linked(fr, kept, status="active")["id"] == member, members(fr))


def test_returns_after_a_removal_or_an_erasure():
    with Federation() as f:
        hq, de = f.hq, f.join("de")
        anna, bert, carl = (sign_up(hq, name, "de") for name in ("Anna", "Bert", "Carl"))
        for at_hq, verb in (anna, "remove"), (bert, "erase"), (carl, "erase"):
            becomes(hq, at_hq, answers="de:pending")
            de.ctl("members", verb, linked(de, at_hq)["id"], check=False)
            becomes(hq, at_hq, answers="de:removed")
        de.ctl("members", "add", "--again", "name=Bert", "email=bert@example.org")
        linked(de, bert, status="active", hq_link="home")

        # Both apply again, in a later second, while the chapter is offline.
        de.stop()
        time.sleep(1)
        hq.ctl("members", "merge", anna, sign_up(hq, "Anna Berg", "de"))
        for chapters in "none", "de":
            hq.ctl("members", "edit", carl, "applies_to=" + chapters)
        de.start()
        for at_hq in anna, carl:
            linked(de, at_hq, status="pending")
        de.ctl("import", "--apply", write_list(f, "de.csv", "name,email\nCarl,carl@example.org\n"))
        linked(de, carl, status="active")

        # The payment of a pending applicant renews the lapsed row that it is merged with.
        de.ctl("members", "edit", linked(de, anna)["id"], "expires=2099-12-31")
        former = de.add(name="Anna", email="anna@example.org", status="lapsed")["id"]
        becomes(de, former, status="active", expires="2099-12-31")


def test_a_full_chapter_gets_its_applicants_later():
    def refusals():
        with open(lu.log) as log:
            return log.read().count("event=application_refused")

    def turn_away(name):
        before, person = refusals(), sign_up(hq, name, "lu")
        wait_until(lambda: refusals() > before, MENDED, "the chapter is full")
        return person

    with Federation() as f:
        hq, lu = f.hq, f.join("lu")
        hq.ctl("chapters", "edit", "lu", "--records-max", "5")
        f.agree()
        ids = [result["id"] for number in range(5)
               if "error" not in (result := lu.add(name=f"Member {number}"))]
        anna = turn_away("Anna")
        lu.ctl("members", "remove", ids[0])
        linked(lu, anna, status="pending")
        bert = turn_away("Bert")
        hq.ctl("chapters", "edit", "lu", "--records-max", "5000")
        linked(lu, bert, status="pending")


if __name__ == "__main__":
    main(test_transfers, test_dissolution, test_erasure_report, test_retention, test_undo,
         test_restore_and_merge,
         test_an_approved_member_keeps_the_id_through_two_merges_at_hq,
         test_returns_after_a_removal_or_an_erasure,
         test_retention_sees_a_member_who_is_just_changing,
         test_a_full_chapter_gets_its_applicants_later)
