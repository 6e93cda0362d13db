# SPDX-License-Identifier: MPL-2.0
"""An erasure survives a restore, follows transfers, and names what it leaves."""

import os
import shutil
import uuid

from dated import Dated
from erase_test import files_hold
from federation import CLEARED, MENDED, check, main, wait_until
from lapse_test import go_offline

CANARY = {"name": "Odile Quennevat", "email": "quennevat@example.org", "notes": "of Quennevat"}
ELECTION = "2031-06-28"


def holders(f, *ids, word=b"uennevat"):
    """The files that hold the canary's name or one of these ids."""
    needles = [word] + [uuid.UUID(x).bytes for x in ids] + [x.encode() for x in ids]
    return [(needle, path) for node in f.nodes.values() for needle in needles
            if (path := files_hold(node, needle))]


def report(node, member):
    return node.ask("members.erase", id=member)


def report_when(node, member, condition, text):
    def reached():
        result = report(node, member)
        return result if condition(result) else None

    return wait_until(reached, CLEARED, text, 0.1)


def when_done(node, member):
    return report_when(node, member, lambda r: r["done"], "the erasure is done")


def remains(result, kind):
    return [x for x in result["remains"] if x["kind"] == kind]


def text_of(node, member):
    return node.ctl("members", "erase", member, check=False)[1]


def members(node):
    return {x["id"] for x in node.ask("members.list", chapter=node.code)["members"]}


def transfer(old, new, member):
    """Return the member's id at the new chapter."""
    def listed(node):
        return node.ask("transfers.list")["transfers"]

    before = members(new)
    offer = old.json("members", "transfer", member, "--to", new.code)["id"]
    wait_until(lambda: listed(new), MENDED, "the offer arrives")
    new.ctl("members", "transfers", "accept", offer)
    wait_until(lambda: not listed(old) and not listed(new), MENDED, "the transfer ends")
    (arrived,) = members(new) - before
    return arrived


def import_file(f, node, name, row):
    path = os.path.join(f.dir, name)
    with open(path, "w") as file:
        file.write("name,email\n%s\n" % row)
    node.ctl("import", path, "--apply", check=False)


def back_up(f, node, name):
    path = os.path.join(f.dir, name)
    node.ctl("backup", path)
    return path


def restore(f, node, backup):
    node.stop()
    shutil.rmtree(node.dir)
    f.daemon("restore", backup, "--dir", node.dir)


def forget_history(f, node):
    node.stop()
    with open(os.path.join(node.dir, "chapterd.conf"), "a") as file:
        file.write("history_days = 0\n")
    f.pass_to("2031-06-20 14:00")
    node.start()


def is_ok(node):
    return node.ask("status")["node"]["state"] == "ok"


def test_a_chapter_is_restored():
    """One person was removed before the backup, and one transferred.  A third is not erased."""
    with Dated() as f:
        fr = f.join("fr")
        f.agree()
        import_file(f, fr, "list.csv", "%(name)s,%(email)s" % CANARY)
        (removed,) = members(fr)
        fr.ctl("import", "undo", "1")
        check(not members(fr), "undoing that undo would bring her back")
        fr.ask("review.add", ops=[{"fields": CANARY, "reason": "unclear"}])
        fr.ask("review.add", ops=[{"fields": {"name": "Later Quennevat"}, "reason": "unclear"}])
        spared = fr.add(name="Only Removed", email="spared@example.org")["id"]
        fr.ctl("members", "remove", spared, "--confirm")
        moved = fr.add(name="Marc Quennevat", email="m.quennevat@example.org")["id"]
        at_hq = transfer(fr, f.hq, moved)
        backup = back_up(f, fr, "fr.backup")
        (row,) = [x["id"] for x in fr.ask("review.list")["reviews"] if "email" not in x["fields"]]
        report(fr, fr.ask("review.answer", id=row, answer="new")["member"])
        report(fr, removed)
        check(when_done(f.hq, at_hq)["clean"] and when_done(fr, removed)["clean"], "erased")
        check(not holders(f, removed, moved, at_hq), holders(f, removed, moved, at_hq))

        f.hq.stop()
        restore(f, fr, backup)
        fr.start()
        check(files_hold(fr, b"uennevat"), "the backup holds them")
        for words in (["members", "restore", removed], ["import", "undo", "2"]):
            check(fr.ctl(*words, check=False)[0] == 1, "%s works before a peer is met" % words)
        f.hq.start()
        wait_until(lambda: is_ok(fr), CLEARED, "fr has recovered")
        code, _, error = fr.ctl("members", "restore", removed, check=False)
        check(code == 1 and "erased" in error, error)
        shown = fr.ctl("members", "list", "--removed")[1]
        check("Only Removed" in shown and "uennevat" not in shown, shown)
        check("uennevat" not in fr.ctl("members", "history", removed, check=False)[1], "history")
        fr.ctl("import", "undo", "2", check=False)
        wait_until(lambda: not holders(f, removed, moved), CLEARED, "erased again", 0.1)
        check(not fr.add(email=CANARY["email"], name="O")["ok"], "she is not recognized")
        fr.ctl("members", "restore", spared)
        check(members(fr) == {spared}, members(fr))


def test_hq_is_restored_alone():
    """HQ opens its next epoch before it has met a chapter, so the erased member is back."""
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        own, theirs = hq.add(**CANARY)["id"], fr.add(**CANARY)["id"]
        f.hq_has_all()
        backup = back_up(f, hq, "hq.backup")
        report(fr, theirs)
        check(when_done(hq, own)["clean"] and when_done(fr, theirs)["clean"], "erased")
        fr.stop()
        restore(f, hq, backup)
        hq.start().stop()
        f.daemon("recover", "--dir", hq.dir, stdin=f.recovery_key)
        hq.start()
        wait_until(lambda: hq.feeds()["hq"][0] == 2, CLEARED, "HQ's next epoch", 0.1)
        check(members(hq) == {own}, "HQ cannot know yet")
        fr.start()
        wait_until(lambda: not holders(f, own, theirs), CLEARED, "erased again", 0.1)
        check(not members(hq), members(hq))


def test_a_chain_of_transfers():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        f.agree()
        first = fr.add(**CANARY)["id"]
        office = fr.json("offices", "add", "seat=chair", "holder=" + CANARY["name"])["id"]
        second = transfer(fr, lu, first)
        third = transfer(lu, hq, second)

        # An erasure at a former chapter leaves the person at the later one.
        other = fr.add(name="Lives On")["id"]
        moved = transfer(fr, lu, other)
        (later,) = remains(report(fr, other), "later_chapter")
        check((later["chapter"], later["id"]) == ("lu", moved) and moved in members(lu), later)

        # A chapter that did not receive the member cannot erase them, whatever id it erases.
        stays = fr.add(name="Stays Put")["id"]
        fr.ctl("members", "remove", stays, "--confirm")
        f.agree()
        check(lu.apply([{"op": "put", "id": stays, "fields": {"name": "X"}}])[0]["ok"], "lu's")
        report(lu, stays)

        fr.stop()
        result = report_when(hq, third, lambda r: [x["chapter"] for x in remains(r, "files")] ==
                             ["lu", None], "lu has erased her")
        waiting = [(x["chapter"], x["id"]) for x in remains(result, "former_chapter")]
        check(waiting == [("lu", second), ("fr", first)] and not result["done"], result)
        fr.start()
        result = when_done(hq, third)
        check(not result["clean"] and remains(result, "former_office"), result)
        check(not holders(f, first, second, third, word=b"quennevat@"), "done too early")
        text = text_of(fr, other)
        check("everywhere" not in text and "still a member" in text and moved in text, text)
        fr.ctl("members", "restore", stays)

        fr.ctl("offices", "remove", office)
        report_when(hq, third, lambda r: r["clean"], "the office is gone")
        check(not holders(f, first, second, third), holders(f, first, second, third))
        check("erased everywhere" in text_of(hq, third), text_of(hq, third))
        f.check_logs()


def test_what_remains():
    with Dated() as f:
        hq = f.hq
        f.join("fr")
        back_up(f, hq, "too-early.backup")
        import_file(f, hq, "june.csv", "Odile Quennevat,o@example.org")
        (member,) = members(hq)
        import_file(f, hq, "quennevat.csv", "Another,a@example.org\nOdile Quennevat,o@")
        hq.ctl("members", "edit", member, "name=Odile Married")
        office = hq.json("offices", "add", "seat=chair", "holder=QUENNEVAT, Odíle")["id"]
        hq.ctl("offices", "add", "seat=treasurer", "holder=Someone Else")
        filled = hq.json("offices", "add", "seat=auditor", "holder=X",
                         "appointed_by=Odile Quennevat")["id"]
        gift = hq.json("funding", "add", "source=Odile Quennevat", "year=2031", "amount=5",
                       "currency=EUR")["id"]
        hq.ctl("days", "declare", ELECTION, "--for", "election")
        f.agree()
        f.pass_to(ELECTION)
        f.signed(ELECTION)
        held = back_up(f, hq, "held.backup")
        back_up(f, hq, "before-erasing-Quennevat.backup")
        hq.ask("databases.confirm", name="reports", after={"hq": 1000})
        result = when_done(hq, member)
        back_up(f, hq, "afterward.backup")
        text = text_of(hq, member)
        check(not result["clean"] and "everywhere" not in text, text)
        check({x["id"] for x in remains(result, "office")} == {office, filled}, result)
        check([x["id"] for x in remains(result, "income")] == [gift], result)
        removal = "chapterctl -s %s offices remove %s" % (hq.socket, office)
        for wanted in (removal, "june.rejects.csv", held,
                       "roll of " + ELECTION, "database reports", "exports"):
            check(wanted in text, "%s is missing in %s" % (wanted, text))
        for unwanted in ("too-early", "afterward", "uennevat", "Odile"):
            check(unwanted not in text, "%s is in %s" % (unwanted, text))
        hq.ctl("offices", "remove", office)
        hq.ctl("funding", "remove", gift)
        hq.ctl("offices", "remove", filled)
        report_when(hq, member, lambda r: r["clean"], "the office is gone")
        check(not holders(f, member) + holders(f, word=b"UENNEVAT"), holders(f, member))


def test_a_secretary_is_erased():
    with Dated() as f:
        hq = f.hq
        member = hq.add(**CANARY)["id"]
        hq.ctl("web", "invite", CANARY["name"], "--origin", "https://members.example.org")
        hq.ask("members.apply", who=CANARY["name"], ops=[{"op": "put", "fields": {"name": "X"}}])
        result = when_done(hq, member)
        check(remains(result, "web_link") and remains(result, "author"), result)
        hq.ctl("web", "revoke", CANARY["name"])
        check(not report(hq, member)["clean"], "she is still the author of a change")
        forget_history(f, hq)
        report_when(hq, member, lambda r: r["clean"], "the history is deleted")
        hq.ctl("compact")
        check(not holders(f, member), holders(f, member))


def test_she_came_back_and_a_feed_is_full():
    """Nothing is awaited that needs an operator, and the report's commands finish the job."""
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        f.agree()
        first = hq.add(**CANARY)["id"]
        second = transfer(hq, fr, first)
        third = transfer(fr, hq, second)
        advice = hq.ctl("members", "history", third)[2]
        check("members history " + first in advice and second not in advice, advice)

        # An erasure drops fr's tombstones, which leaves its erasure, arrival and departure.
        when_done(fr, fr.add(name="Someone Else")["id"])
        hq.ctl("chapters", "edit", "fr", "--records-max", "4")
        f.agree()
        result = when_done(hq, third)
        full, stopped = remains(result, "former_chapter")
        check(not result["clean"] and (full["id"], stopped["id"]) == (second, first), result)
        check("size limit" in full["text"] and remains(report(fr, second), "unrecorded"), result)
        hq.ctl("chapters", "edit", "fr", "--records-max", "100")
        f.agree()
        report(fr, second)
        report_when(hq, third, lambda r: r["clean"], "all three memberships are erased")
        check(not holders(f, first, second, third), holders(f, first, second, third))


def test_the_former_chapter_is_revoked():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        f.agree()
        second = transfer(fr, hq, fr.add(**CANARY)["id"])
        fr.stop()
        hq.ctl("chapters", "revoke", "fr")
        result = when_done(hq, second)
        (former,) = remains(result, "former_chapter")
        check(not result["clean"] and "revoked" in former["text"], result)


def test_a_provisional_lapse_is_erased():
    with Dated() as f:
        fr = f.join("fr")
        member = fr.add(expires="2031-06-25", **CANARY)["id"]
        go_offline(f)
        f.set_wrong("fr", 30 * 86400)
        fr.add(name="Makes The Node Count")
        other = fr.json("members", "history", member)["other"]
        check([x["kind"] for x in other] == ["provisional"], other)
        report(fr, member)
        fr.ctl("compact")
        check(not files_hold(fr, b"provisional." + member.encode()), "the note is left")


def test_the_former_history_has_expired():
    """The former chapter still erases the id, and says that it cannot check its offices."""
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        f.agree()
        first = fr.add(**CANARY)["id"]
        fr.ctl("offices", "add", "seat=chair", "holder=" + CANARY["name"])
        second = transfer(fr, hq, first)
        forget_history(f, fr)
        wait_until(lambda: fr.ask("compact") and not files_hold(fr, b"quennevat@"), CLEARED,
                   "the history expires", 0.1)
        result = when_done(hq, second)
        check(not result["clean"] and remains(result, "unchecked_offices"), result)
        check(not holders(f, first, second, word=b"quennevat@"), "an id is left")


if __name__ == "__main__":
    main(test_a_chapter_is_restored, test_hq_is_restored_alone, test_a_chain_of_transfers,
         test_what_remains, test_a_secretary_is_erased, test_she_came_back_and_a_feed_is_full,
         test_the_former_chapter_is_revoked, test_a_provisional_lapse_is_erased,
         test_the_former_history_has_expired)
