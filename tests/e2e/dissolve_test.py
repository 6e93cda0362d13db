# SPDX-License-Identifier: MPL-2.0
"""HQ dissolves chapters and erases the members of revoked ones, without losing anybody."""

import json
import os

from erase_reach_test import holders, remains, transfer, when_done
from erase_test import files_hold
from federation import BIN, CLEARED, MENDED, Federation, check, main, wait_until
from former import former_programs
from hq_restore_test import back_up, recover, restore

KEPT = {"joined": "2019-03-04", "expires": "2099-05-06", "country": "BE"}


def fill(node, *names):
    return [node.add(name=name, email=name.lower() + "@example.org", **KEPT)["id"]
            for name in names]


def settle(f):
    f.agree()
    f.hq_has_all()


def listed(node, chapter):
    return {m.get("name"): m for m in node.json("members", "list", "--chapter", chapter)}


def progress(f, code, condition, text):
    def reached():
        report = f.hq.ask("chapters.dissolve", chapter=code)
        return report if not report["working"] and condition(report) else None

    return wait_until(reached, CLEARED, text, 0.1)


def offers(node, count):
    def waiting():
        found = {t["name"]: t["id"] for t in node.ask("transfers.list")["transfers"] if t["waits"]}
        return found if len(found) == count else None

    return wait_until(waiting, MENDED, "%d offers arrive" % count)


def refused(node, *words):
    code, _, error = node.ctl("chapters", "dissolve", *words, check=False)
    check(code != 0, "dissolve %s was accepted" % (words,))
    return error


def check_accepted_count_once(f):
    """Two of be's four members are accepted, one of them active, and be's feed still has all."""
    progress(f, "be", lambda r: r["offered"] == 2, "two are accepted")
    for node in (f.hq, f.nodes["lu"]):
        wait_until(lambda: node.ask("status", chapter="be")["feeds"][0].get("moved") == 2, MENDED,
                   node.code + " knows of the moves")
        feed, = node.ask("status", chapter="be")["feeds"]
        check((feed["members"], feed["active"]) == (4, 2), feed)
        for date in ((), ("--at", "2024-01-01")):
            counts = node.json("counts", *date)
            check((counts["memberships"], counts["revoked"]) == (1, 2), counts)
        active = node.json("members", "list", "--chapter", "be", "--status", "active")
        check(len(active) == 2, active)
    check("not included: 2 memberships" in f.hq.ctl("counts")[1], "the text of counts")


def pass_members_on(bystander):
    """fr, which neither gives nor gets a member, runs the programs in that directory."""
    with Federation() as f:
        hq, be, lu = f.hq, f.join("be"), f.join("lu")
        f.bin = bystander
        fr = f.join("fr")
        fill(be, "Quennevat", "Ysebaert", "Zwaenepoel")
        be.ctl("offices", "add", "seat=chair", "holder=Xhignesse")
        be.add(name="Wuytack", email="wuytack@example.org", mail="no", status="left")
        settle(f)
        check("only HQ" in refused(lu, "be"), "a chapter cannot dissolve another")
        check("its own members" in refused(hq, "be", "--into", "be"), "into itself")
        check("lu" in refused(hq, "be", "--into", "lux"), "a misspelled receiver")
        refused(hq, "hq")
        be.kill()
        fr.stop()

        preview = hq.json("chapters", "dissolve", "be", "--into", "lu", "--dry-run")
        check([preview[key] for key in ("members", "active", "unsubscribed")] == [4, 3, 1], preview)
        check(hq.json("chapters", "show", "be")["state"] == "enrolled", "a dry run changes nothing")

        # The decision is durable, and the offers follow from it.
        hq.ask("chapters.dissolve", chapter="be", to="lu", confirm=True)
        hq.kill()
        hq.start()
        offered = offers(lu, 4)
        report = hq.json("chapters", "dissolve", "be")
        check((report["into"], report["offered"]) == ("lu", 4), "a repeat purges nobody")
        check("accept all" in str(hq.status()["notices"]), "HQ is reminded")

        for name in ("Quennevat", "Wuytack"):
            lu.ctl("members", "transfers", "accept", offered[name])
        check_accepted_count_once(f)
        for name in ("Ysebaert", "Zwaenepoel"):
            lu.ctl("members", "transfers", "refuse", offered[name])
        progress(f, "be", lambda r: (r["offered"], r["refused"]) == (0, 2), "the answers arrive")
        check(set(listed(hq, "be")) == {"Ysebaert", "Zwaenepoel"}, "refused members stay")

        hq.ctl("chapters", "dissolve", "be", "--again")
        offered = offers(lu, 2)
        lu.ctl("members", "transfers", "accept", offered["Ysebaert"])
        # lu may still accept the last offer, so HQ must not take that member yet.
        hq.ctl("chapters", "dissolve", "be", "--into", "hq")
        progress(f, "be", lambda r: r["offered"] == 1, "one offer is open")
        check(not listed(hq, "hq"), "an offered member goes nowhere else")
        lu.ctl("members", "transfers", "refuse", offered["Zwaenepoel"])

        report = progress(f, "be", lambda r: r["missing"] == ["fr"], "only fr is missing")
        check(not report["done"] and report["shut_out"] == ["be"], report)
        check(hq.ctl("chapters", "dissolve", "be", "--wait", "0", check=False)[0] == 4, "not done")
        fr.start()
        progress(f, "be", lambda r: r["done"], "every node confirms")

        at_lu, at_hq = listed(lu, "lu"), listed(hq, "hq")
        check(set(at_lu) == {"Quennevat", "Wuytack", "Ysebaert"}, at_lu)
        check(set(at_hq) == {"Zwaenepoel"} and at_lu["Wuytack"]["mail"] == "no", (at_hq, at_lu))
        for node, count in ((lu, 3), (hq, 1)):
            origins = [x["chapter"] for x in node.ask("transfers.finished")["transfers"]]
            check(origins == ["be"] * count, "%s has members from %s" % (node.code, origins))
        for member in (at_lu["Quennevat"], at_hq["Zwaenepoel"]):
            check(KEPT.items() <= member.items(), member)
        settle(f)
        for node in (hq, lu, fr):
            check(not listed(node, "be"), node.code + " still lists members of be")
            check(node.json("counts")["memberships"] == 3, node.code + " counts each once")
            node.ctl("verify")
        check(not files_hold(hq, b"Xhignesse"), "the officer is purged")
        check(not hq.status()["alarms"], hq.status()["alarms"])
        check("no members left" in refused(hq, "be", "--into", "lu"), "nobody is left to offer")


def test_members_are_passed_on():
    pass_members_on(BIN)


def test_with_a_former_bystander():
    if former := former_programs():
        pass_members_on(former)


def test_a_closure_purges_every_node():
    with Federation() as f:
        hq, be, lu = f.hq, f.join("be"), f.join("lu")
        (member,) = fill(be, "Quennevat")
        settle(f)
        out = hq.ctl("chapters", "dissolve", "be", "--wait", str(CLEARED), timeout=2 * CLEARED)[1]
        check("permanently deletes" in out and "dissolved be" in out, out)
        check(set(listed(be, "be")) == {"Quennevat"}, "the chapter's own node keeps its data")
        del f.nodes["be"]
        be.stop()
        check(not holders(f, member), holders(f, member))
        check(lu.json("counts")["revoked"] == 0, "no member is left")


def test_hq_erases_from_a_revoked_chapter():
    with Federation() as f:
        hq, fr, be = f.hq, f.join("fr"), f.join("be")
        (first,) = fill(fr, "Quennevat")
        settle(f)
        member = transfer(fr, be, first)
        fill(be, "Ysebaert")
        be.ctl("offices", "add", "seat=chair", "holder=Quennevat")
        be.ctl("offices", "add", "seat=treasurer", "holder=Ysebaert")
        settle(f)
        check(hq.ctl("members", "erase", member, check=False)[0] == 1, "be is still enrolled")
        hq.ctl("chapters", "revoke", "be")
        del f.nodes["be"]
        be.stop()
        f.agree()
        backup = back_up(f)
        check("at HQ" in fr.ctl("members", "erase", member, check=False)[2], "only HQ may")

        check(when_done(hq, member)["shut_out"] == ["be"], "the revoked node is named")
        wait_until(lambda: not holders(f, member), CLEARED, "the former chapter erases her too")

        # The backup has her name.  HQ learns of the erasure from its own feed.
        restore(f, backup)
        wait_until(lambda: hq.feeds() == fr.feeds(), MENDED, "HQ fetches the feeds back")
        recover(f)
        wait_until(lambda: not holders(f, member), CLEARED, "the restored HQ erases her again")
        f.agree()
        check(set(listed(hq, "be")) == {"Ysebaert"}, "the others keep their names")
        offices = hq.json("offices", "list", "--all")
        check([o["holder"] for o in offices] == ["Ysebaert"], offices)
        hq.ctl("verify")
        fr.ctl("verify")


def test_an_erasure_during_an_offer():
    with Federation() as f:
        hq, be, lu = f.hq, f.join("be"), f.join("lu")
        member, other = fill(be, "Quennevat", "Ysebaert")
        settle(f)
        del f.nodes["be"]
        be.stop()
        hq.ctl("chapters", "dissolve", "be", "--into", "lu")
        offered = offers(lu, 2)
        hq.stop()
        lu.ctl("members", "transfers", "accept", offered["Quennevat"])
        wait_until(lambda: listed(lu, "lu"), MENDED, "lu takes her in without HQ")
        lu.stop()
        hq.start()
        check(not json.loads(hq.ctl("--json", "members", "erase", member, check=False)[1])["done"],
              "lu has not confirmed")
        lu.start()
        (later,) = remains(when_done(hq, member), "later_chapter")
        check(later["id"] == listed(lu, "lu")["Quennevat"]["id"], later)

        # An erasure at the receiver reaches HQ's records of the handover.
        lu.ctl("members", "transfers", "accept", offered["Ysebaert"])
        progress(f, "be", lambda r: r["done"], "the dissolution ends")
        when_done(lu, listed(lu, "lu")["Ysebaert"]["id"])
        check(not holders(f, other, word=b"sebaert"), holders(f, other, word=b"sebaert"))


def test_an_imported_member_is_not_offered():
    with Federation() as f:
        hq, be, lu = f.hq, f.join("be"), f.join("lu")
        fill(be, "Quennevat")
        export = os.path.join(f.dir, "be.csv")
        be.ctl("export", "-o", export)
        fill(be, "Ysebaert")
        settle(f)
        be.stop()
        hq.ctl("chapters", "revoke", "be")
        f.agree()
        lu.ctl("import", export, "--apply")
        settle(f)
        out = hq.ctl("chapters", "dissolve", "be", "--into", "lu")[1]
        check("1 of the members already belongs to another chapter" in out, out)
        check(set(offers(lu, 1)) == {"Ysebaert"}, "only the other member is offered")


def test_hq_does_not_sign_damaged_rows():
    with Federation() as f:
        hq, be = f.hq, f.join("be")
        f.join("lu")
        fill(be, "Quennevat")
        settle(f)
        be.stop()
        hq.stop()
        with open(os.path.join(hq.dir, "db", "data.mdb"), "r+b") as file:
            damaged = file.read().replace(b"Quennevat", b"Quennevax")
            file.seek(0)
            file.write(damaged)
        hq.start()
        report = hq.json("chapters", "dissolve", "be", "--into", "hq")
        check("damaged" in report["waits_for"] and not listed(hq, "hq"), report)
        hq.ctl("chapters", "dissolve", "be", "--purge", "--wait", str(CLEARED))


def test_direct_members_survive_a_restore():
    with Federation() as f:
        hq, be, lu = f.hq, f.join("be"), f.join("lu")
        fill(be, "Quennevat", "Ysebaert")
        fill(hq, "Ysebaert")
        settle(f)
        del f.nodes["be"]
        be.stop()
        backup = back_up(f)
        report = hq.json("chapters", "dissolve", "be", "--into", "hq")
        check(report["refused"] == 1 and set(listed(hq, "be")) == {"Ysebaert"}, "a duplicate")
        hq.ctl("chapters", "dissolve", "be", "--purge", "--wait", str(CLEARED))
        restore(f, backup)
        wait_until(lambda: hq.feeds() == lu.feeds(), MENDED, "HQ fetches the feeds back")
        recover(f)
        progress(f, "be", lambda r: r["done"], "the dissolution ends again")
        names = sorted(m.get("name", "") for m in hq.json("members", "list"))
        check(names == ["Quennevat", "Ysebaert"] and not listed(hq, "be"), names)


if __name__ == "__main__":
    main(test_members_are_passed_on, test_with_a_former_bystander, test_a_closure_purges_every_node,
         test_hq_erases_from_a_revoked_chapter, test_an_erasure_during_an_offer,
         test_an_imported_member_is_not_offered, test_hq_does_not_sign_damaged_rows,
         test_direct_members_survive_a_restore)
