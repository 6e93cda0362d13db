# SPDX-License-Identifier: MPL-2.0
"""Merging two records of one person: by hand, on arrival and in a review."""

from bulk_test import add, edit, get
from dated import Dated
from days_test import fill
from erase_reach_test import (back_up, holders, import_file, is_ok, members, remains, report,
                              report_when, restore, transfer, when_done)
from federation import CLEARED, MENDED, check, main, wait_until
from seats_test import NO_ID, refused

PAST, SOON, LATE = "2020-12-31", "2090-12-31", "2099-12-31"
HER = {"name": "Odile Quennevat", "email": "quennevat@example.org"}
LAPSED = {**HER, "joined": "2012-03-01", "expires": PAST, "status": "lapsed", "city": "Paris"}
PAID = {**HER, "joined": "2021-02-01", "expires": LATE, "status": "active", "mail": "no"}
MERGED = {**LAPSED, "expires": LATE, "status": "active", "mail": "no"}
# The status and the end date of KEEP, of OTHER and of the result.
MEMBERSHIPS = [("active", LATE, "lapsed", PAST, "active", LATE),
               ("left", PAST, "active", SOON, "active", SOON),
               ("left", SOON, "active", SOON, "left", SOON),
               ("active", SOON, "pending", LATE, "active", LATE),
               ("pending", None, "active", None, "active", None),
               ("suspended", SOON, "active", LATE, "suspended", LATE),
               ("lapsed", PAST, "suspended", LATE, "suspended", LATE),
               ("active", "2019-01-01", "lapsed", PAST, "lapsed", PAST),
               ("active", None, "lapsed", PAST, "active", None),
               ("lapsed", PAST, "active", None, "active", None),
               ("active", None, "active", SOON, "active", SOON),
               ("active", SOON, "active", None, "active", SOON)]


def merge(node, keep, other, *options):
    return node.json("members", "merge", keep, other, *options)


def has(node, member, fields):
    found = get(node, member, *fields)
    check(found == list(fields.values()), "%s instead of %s" % (found, fields))


def check_rule(hq):
    for row in MEMBERSHIPS:
        pair = [{"name": "N", "status": row[at], "expires": row[at + 1]} for at in (0, 2)]
        keep, other = add(hq, *pair)
        warned = "end-gained" in str(merge(hq, keep, other))
        check(tuple(get(hq, keep, "status", "expires")) == row[4:], row)
        check(warned == (None in row[:4] and row[5] is not None), "the warning for %s" % (row,))
        merge(hq, keep, other, "--undo")
        has(hq, keep, pair[0])
        has(hq, other, pair[1])


def check_undo(hq):
    second = {**PAID, "city": "Lyon", "external_id": "7", "phone": "1"}
    keep, other, third = add(hq, {**LAPSED, "mail": "yes"}, second, {**HER, "mail": "no"})
    preview = merge(hq, keep, other, "--dry-run")
    check(other in members(hq) and get(hq, keep, "status") == ["lapsed"], "the dry run wrote")
    check(merge(hq, keep, other)["merged"] == preview["merged"], preview)
    has(hq, keep, {**MERGED, "external_id": "7", "phone": "1"})
    listed = hq.json("members", "list", "--removed")[0]
    check(listed["merged_into"] == keep and not listed["restorable"], listed)
    check(hq.json("members", "history", other)["state"] == "merged", "the state")
    check(other in hq.ctl("members", "history", keep)[2], "the report names the other record")

    merge(hq, keep, third)
    refused(hq, 1, "Undo that first", "members merge %s %s --undo" % (keep, other))
    merge(hq, keep, third, "--undo")
    edit(hq, keep, phone="2")
    check([x["field"] for x in merge(hq, keep, other, "--undo")["left"]] == ["phone"], "left")
    has(hq, keep, {**LAPSED, "mail": "yes", "external_id": None, "phone": "2"})
    has(hq, other, second)
    refused(hq, 1, "no merge", "members merge %s %s --undo" % (keep, other))


def check_numbers(hq):
    """An undo brings back a shared number, but not one that a third member has taken since."""
    keep, twin, other = [hq.add(name="N", external_id=x)["id"] for x in "889"]
    merge(hq, keep, twin)
    refused(hq, 1, "merged", "members restore " + twin)
    merge(hq, keep, twin, "--undo")
    has(hq, twin, {"external_id": "8"})
    merge(hq, keep, other)
    hq.add(name="Third", external_id="9")
    check(merge(hq, keep, other, "--undo")["left"], "the lost number is not reported")
    has(hq, other, {"external_id": None})


def check_refusals(hq):
    large = [{"name": "N", **{"%s%d" % (x, n): "x" * 4000 for n in range(3)}} for x in "ab"]
    keep, other = add(hq, *large)
    refused(hq, 1, "16 KiB", "members merge %s %s" % (keep, other))
    refused(hq, 2, "itself", "members merge %s %s" % (keep, keep))
    refused(hq, 1, "nothing was merged", "members merge %s %s" % (NO_ID, other))
    check({keep, other} <= members(hq), "a refused merge removed a member")


def check_review(hq):
    """The row brings a new address and old dates, for a record that is merged away meanwhile."""
    keep, other = add(hq, {**PAID, "name": "Row"}, {"name": "Row"})
    row = {**LAPSED, "email": "new@example.org", "mail": "yes"}
    hq.ask("review.add", ops=[{"fields": row, "member": other, "reason": "unclear"}])
    merge(hq, keep, other)
    hq.ctl("import", "review", "all", "same")
    has(hq, keep, {**MERGED, "email": row["email"]})
    check(other not in members(hq), "the review brought the duplicate back")


def check_import_undo(f):
    """An imported record that has absorbed an older one outlasts the undo of its import."""
    older, = add(f.hq, {"name": "Older"})
    before = members(f.hq)
    import_file(f, f.hq, "list.csv", "Ida Imported,ida@example.org")
    imported, = members(f.hq) - before
    merge(f.hq, imported, older)
    f.hq.ctl("import", "undo", "1", check=False)
    check(imported in members(f.hq), "the person is lost")


def test_by_hand():
    with Dated() as f:
        f.await_daily_work()  # some active members have expired
        check_import_undo(f)
        for part in (check_rule, check_undo, check_numbers, check_refusals, check_review):
            part(f.hq)
        f.verify_all()


def test_an_erasure_covers_merged_records():
    """The chain of merges is newer than the backup, and one record came from another chapter."""
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()
        at_lu, = add(lu, PAID)
        first = transfer(lu, fr, at_lu)
        second, keep, spared = add(fr, {"name": "O. Quennevat"}, {"name": "Odile"},
                                   {"name": "Someone Else"})
        merge(fr, keep, spared)
        backup = back_up(f, fr, "fr.backup")
        merge(fr, keep, spared, "--undo")
        merge(fr, second, first)
        merge(fr, keep, second)
        f.agree()
        restore(f, fr, backup)
        fr.start()
        wait_until(lambda: is_ok(fr), CLEARED, "fr has recovered")
        fr.ctl("members", "remove", spared)
        lu.stop()
        report_when(fr, keep, lambda r: remains(r, "former_chapter"), "lu is named")
        lu.start()
        check(when_done(fr, keep)["clean"], report(fr, keep))
        left = holders(f, at_lu, first, second, keep)
        check(not left, left)
        fr.ctl("members", "restore", spared)

        duplicate, = add(fr, {"name": "S. Else"})
        merge(fr, spared, duplicate)
        check([x["id"] for x in remains(report(fr, duplicate), "merged")] == [spared], "not named")
        fr.ctl("offices", "add", "seat=chair", "holder=S. Else", "begins=2020-01-01")
        check(remains(when_done(fr, spared), "office"), "the office under the other name")


def test_an_erasure_covers_an_undone_merge():
    """The kept member's history has the other's values, among more entries than a turn reads."""
    with Dated() as f:
        fr = f.join("fr")
        keep, other, bystander = add(fr, {"name": "Kim", "city": "Nice"}, HER, {"name": "Bo"})
        edit(fr, keep, city="Metz")
        merge(fr, keep, other)
        edit(fr, bystander, city="Brest")
        edit(fr, bystander, city="Caen")
        fill(fr, 3000)
        edit(fr, keep, city="Pau")
        merge(fr, keep, other, "--undo")
        edit(fr, keep, city="Lille")
        check(when_done(fr, other)["clean"], report(fr, other))
        check(not holders(f, other), holders(f, other))
        history = fr.ctl("members", "history", keep)[1]
        check(all(city in history for city in ("Nice", "Metz", "Pau", "Lille")), history)
        check("Brest" in fr.ctl("members", "history", bystander)[1], "other members' entries stay")


def offer_all(old, new):
    count = old.json("members", "transfer", "--all", "--to", new.code)["offered"]
    wait_until(lambda: sum(x["waits"] for x in new.json("members", "transfers")) == count, MENDED,
               "the offers arrive")


def test_on_arrival():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()
        erased = {"name": "Erased Meanwhile", "email": "erased@example.org"}
        keep, _, renamed, goes = add(fr, LAPSED, {**HER, "name": "Her Son"},
                                     {"name": "Ann Old", "email": "ann@example.org"}, erased)
        her, ann, new, stays = add(lu, PAID, {"name": "Ann New", "email": "ann@example.org",
                                              "phone": "1"}, {"name": "Newcomer"}, erased)
        offer_all(lu, fr)
        refused(lu, 1, "being transferred", "members merge %s %s" % (her, ann))
        refused(fr, 1, "another chapter", "members merge %s %s" % (keep, her))
        refused(fr, 1, "keeps waiting", "members transfers merge " + new)
        error = fr.ctl("members", "transfers", "accept", her, check=False)[2]
        check(all(x in error for x in ("transfers merge", "lapsed", PAST, LATE, keep)), error)
        lu.stop()
        refused(fr, 1, "Ann New", "members transfers merge all")
        fr.ctl("members", "transfers", "merge", ann)
        report(fr, goes)
        fr.kill()
        fr.start()
        lu.start()
        wait_until(lambda: [x["state"] for x in lu.json("members", "transfers")] == ["refused"],
                   CLEARED, "the transfers end")
        has(fr, keep, MERGED)
        check(keep in [x["member"] for x in fr.ask("transfers.finished")["transfers"]], "the list")
        has(fr, renamed, {"name": "Ann Old", "phone": "1"})
        check(len(members(fr)) == 4 and members(lu) == {stays}, "someone is there twice")
        f.check_logs()


def test_between_acceptance_and_arrival():
    with Dated() as f:
        fr, lu, be = (f.join(code) for code in ("fr", "lu", "be"))
        f.agree()
        ann, bob, cid = ({"name": x, "email": x + "@example.org"} for x in ("Ann", "Bob", "Cid"))
        apart = add(lu, bob, PAID, {**ann, "phone": "1"}, cid, cid)[0]
        add(be, LAPSED)
        for old in (lu, be):
            old.ctl("members", "transfer", "--all", "--to", "fr")
            f.agree()
            old.stop()
        fr.ctl("members", "transfers", "accept", apart, "--again")
        fr.ctl("members", "transfers", "accept", "all")
        keep, _ = add(fr, ann, bob)
        lu.start()
        be.start()
        wait_until(lambda: not fr.json("members", "transfers"), CLEARED, "the transfers end")
        found = sorted((get(fr, x, "name")[0], x) for x in members(fr))
        check([x[0] for x in found] == ["Ann", "Bob", "Bob", "Cid", "Cid", HER["name"]], found)
        has(fr, keep, {"phone": "1"})
        has(fr, found[-1][1], MERGED)


def test_in_a_dissolution():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        add(lu, PAID)
        at_fr, = add(fr, {**HER, "expires": SOON})
        keep, = add(f.hq, LAPSED)
        f.agree()
        f.hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        f.nodes.pop("lu").stop()
        wait_until(lambda: fr.json("members", "transfers"), MENDED, "the offer arrives")
        fr.ctl("members", "transfers", "merge", "all")
        f.hq.ctl("chapters", "dissolve", "lu", "--wait", "50")
        has(fr, at_fr, PAID)
        f.agree()
        f.hq.ctl("chapters", "dissolve", "fr", "--into", "hq")
        f.nodes.pop("fr").stop()
        wait_until(lambda: "--merge" in f.hq.ctl("chapters", "dissolve", "fr")[1], MENDED, "advice")
        f.hq.ctl("chapters", "dissolve", "fr", "--merge", "--wait", "50")
        has(f.hq, keep, MERGED)
        check(members(f.hq) == {keep}, "she is there twice")
        when_done(f.hq, keep)
        check(not holders(f), holders(f))


if __name__ == "__main__":
    main(test_by_hand, test_an_erasure_covers_merged_records,
         test_an_erasure_covers_an_undone_merge, test_on_arrival,
         test_between_acceptance_and_arrival, test_in_a_dissolution)
