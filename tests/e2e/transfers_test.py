# SPDX-License-Identifier: MPL-2.0
"""Members who move to another chapter: none is lost, none counted twice.

Clocks are the test's own: around some midnights nobody moves."""

import itertools
import os
import shutil
import time

from dated import Dated
from federation import BIN, CLEARED, HEARD, check, main, wait_until
from former import former_programs, restart
from merger_test import compactions
from seats_test import NO_ID, add, holders, notices, refused

FIELDS = {"name": "Quillebeuf", "email": "q@example.org", "joined": "2001-02-03",
          "expires": "2091-12-31", "notes": "plays the ophicleide", "shoe": "44"}


def own(node):
    return node.ask("members.list", chapter=node.code)["members"]


def states(node):
    return [x["state"] for x in node.ask("transfers.list")["transfers"]]


def sees(node, *wanted):
    wait_until(lambda: states(node) == list(wanted), HEARD, "%s at %s" % (wanted, node.code))


def offer(old, new, member):
    transfer = old.json("members", "transfer", member, "--to", new.code)["id"]
    sees(new, "offered")
    return transfer


def answer(node, *words):
    return node.json("members", "transfers", *words)


def ends_at(node, other):
    """The one member, once all is over."""
    sees(other)
    sees(node)
    check(len(own(node)) == 1 and not own(other), "%s and %s" % (own(node), own(other)))
    member = node.json("members", "show", own(node)[0]["id"])
    check(FIELDS.items() <= member.items(), member)
    return member


def no_box_is_left(f, codes):
    f.hurry_until(lambda: not any(f.files_contain(code, "sealed") for code in codes), CLEARED,
                  "the box is in no file")


def there_and_back(carriers):
    """HQ and qc, which only carry the transfers, begin with the programs in that directory."""
    with Dated().using(carriers) as f:
        qc = f.join("qc", listen=False)
        f.bin = BIN
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        add(fr, "offices", seat="chair", holder="Ana")
        member = fr.add(external_id="17", **FIELDS)["id"]
        f.agree()
        transfer = offer(fr, lu, member)
        f.agree()
        check(answer(lu)[0]["name"] == "Quillebeuf" and "answer" in notices(lu)[0], "lu is told")
        check(fr.json("who-sees", member)["sealed_for"] == "lu", "who-sees says it")
        check(f.files_contain("qc", "sealed") and not f.files_contain("qc", "Quillebeuf") and
              not f.files_contain("hq", "ophicleide"), "others carry it, and cannot read it")
        fr.ctl("members", "edit", member, "phone=123")
        answer(lu, "accept", transfer)
        moved = ends_at(lu, fr)
        check(moved["phone"] == "123" and "external_id" not in moved, moved)
        refused(fr, 1, "was transferred", "members restore " + member)
        offer(lu, fr, moved["id"])
        answer(fr, "accept", moved["id"])
        member = ends_at(fr, lu)["id"]
        f.agree()
        f.pass_a_day()
        no_box_is_left(f, f.nodes)

        # What each has carried, it finds once it is updated.
        fr.ctl("members", "transfer", member, "--to", "qc")
        for node in (f.hq, qc):
            f.agree()
            f.hq_has_all()
            f.verify_all()
            check(node.json("counts")["memberships"] == 1, "counted once")
            restart(node)
            add(f.hq, "funding", source="meetings", year=2026, amount=1, currency="EUR")
            f.hq.ctl("health", "rules", "set", "members_min=1")
        check(holders(f.hq) == ["Ana"] and qc.json("funding", "list"), "offices and income")
        answer(qc, "accept", member)
        ends_at(qc, fr)
        f.check_logs()


def test_there_and_back():
    there_and_back(BIN)


def test_there_and_back_through_former_nodes():
    if former := former_programs():
        there_and_back(former)


def test_to_a_former_node_and_back():
    """Each version opens the box that the other has sealed, and passes an erasure on."""
    if not (former := former_programs()):
        return
    with Dated() as f:
        fr = f.join("fr")
        f.bin = former
        lu = f.join("lu")
        member = fr.add(**FIELDS)["id"]
        f.agree()
        for old, new in ((fr, lu), (lu, fr)):
            answer(new, "accept", offer(old, new, member))
            member = ends_at(new, old)["id"]
        f.agree()
        f.hurry_until(lambda: fr.ask("members.erase", id=member)["clean"], CLEARED, "the erasure")
        f.hurry_until(lambda: not any(f.files_contain(code, FIELDS["name"]) for code in f.nodes),
                      CLEARED, "the name is in no file")
        f.verify_all()
        f.check_logs()


def test_a_transfer_costs_the_others_little():
    def settle():
        f.agree()
        f.hurry_to(f.now() + 5)  # a compaction would begin within this time

    def compacted(times):
        settle()
        counts = [compactions(node) for node in f.running()]
        check(set(counts) == {times}, "compactions: %s instead of %d" % (counts, times))

    with Dated() as f:
        fr, lu, online, away = (f.join(code, listen=False) for code in ("fr", "lu", "be", "qc"))
        ids = [x["id"] for x in fr.apply([{"op": "put", "fields": {"name": "Member %d" % i}}
                                          for i in range(4000)])]
        member = fr.add(**FIELDS)["id"]
        settle()
        before = online.written()
        transfer = offer(fr, lu, ids[0])
        f.agree()
        away.stop()
        answer(lu, "accept", transfer)
        sees(fr)
        sees(lu)
        away.start()
        settle()
        written = online.written() - before
        check(written <= 300000, "be has written %d bytes" % written)
        check(away.counters()["snapshots_applied"] == 0, "qc has copied a whole feed")

        answer(fr, "withdraw", offer(fr, lu, ids[1]))
        sees(lu)
        answer(lu, "refuse", offer(fr, lu, ids[2]))
        sees(lu)
        compacted(0)
        online.kill()
        online.start()
        for _ in range(2):  # the second day has nothing to purge
            f.agree()
            f.pass_a_day()
            no_box_is_left(f, f.nodes)
            f.hurry_until(lambda: all(map(compactions, f.running())), CLEARED, "the daily purge")
            compacted(1)

        # An erasure does not wait for the next day.
        transfer = offer(fr, lu, member)
        f.agree()
        away.stop()
        answer(lu, "accept", transfer)
        sees(lu)
        moved, = lu.json("members", "list", "--chapter", "lu", "--search", FIELDS["name"])
        lu.ask("members.erase", id=moved["id"])
        away.start()
        no_box_is_left(f, f.nodes)
        f.hurry_until(lambda: not any(f.files_contain(code, FIELDS["name"]) for code in f.nodes),
                      CLEARED, "the name is in no file")


def test_each_order_of_being_away():
    """All three are killed in the midst of it, and come back in the same order."""
    with Dated() as f:
        old, new = f.join("fr"), f.join("lu")
        member = old.add(**FIELDS)["id"]
        f.agree()
        for order in itertools.permutations(range(3)):
            nodes = [(old, new, f.hq)[at] for at in order]
            transfer = offer(old, new, member)
            for node in nodes:
                if node is new:
                    new.ask("transfers.answer", id=transfer, answer="accept")
                node.kill()
            for node in nodes:
                node.start()
                if old.running() and new.running():  # with HQ or without
                    wait_until(lambda: own(new), HEARD, "arrived: %s" % (order,))
                    check(not own(old), "counted twice: %s" % (order,))
            member = ends_at(new, old)["id"]
            old, new = new, old
        f.agree()
        check(all(x["memberships"] == 1 for x in f.ask_all("counts").values()), "counted once")
        f.check_logs()


def test_nobody_is_let_go_to_who_has_just_left():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()
        transfer = offer(fr, lu, fr.add(**FIELDS)["id"])
        before = fr.feeds()["fr"]
        f.all_current()
        fr.kill()
        answer(lu, "accept", transfer)
        f.agree()
        f.all_current([lu])
        lu.kill()
        fr.start()
        sees(fr, "taken")
        deadline = time.monotonic() + 3  # it asks, if it still takes lu for current
        while fr.feeds()["fr"] == before and time.monotonic() < deadline:
            time.sleep(0.1)
        check(own(fr) and states(fr) == ["taken"], "let go to nobody")

        # lu comes back with nothing, and with keys that cannot open the box.
        shutil.rmtree(lu.dir)
        lu = f.join("lu", token=f.hq.json("chapters", "rekey", "lu")["token"])
        ends_at(lu, fr)


def test_refused_withdrawn_erased():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        member = fr.add(**FIELDS)["id"]
        f.agree()
        refused(fr, 1, "no chapter", "members transfer %s --to zz" % member)
        refused(fr, 1, "already belongs to fr", "members transfer %s --to fr" % member)
        refused(lu, 1, "no member", "members transfer %s --to hq" % member)
        refused(fr, 2, "new chapter", "members transfer " + member)
        refused(lu, 1, "no transfer", "members transfers accept " + NO_ID)
        transfer = offer(fr, lu, member)
        refused(fr, 1, "not finished", "members transfer %s --to hq" % member)
        refused(fr, 1, "only lu can accept or refuse", "members transfers accept " + transfer)
        answer(lu, "refuse", transfer)
        sees(lu)
        check(answer(fr)[0]["why"] == "declined" and "refused" in notices(fr)[0], answer(fr))
        refused(lu, 1, "no longer waiting for an answer", "members transfers accept " + transfer)
        answer(fr, "withdraw", offer(fr, lu, member))
        ends_at(fr, lu)

        lu.ask("members.erase", id=lu.add(name="Q", email=FIELDS["email"])["id"])
        refused(lu, 1, "--again", "members transfers accept " + offer(fr, lu, member))
        fr.ctl("members", "erase", member, "--wait", str(CLEARED), timeout=2 * CLEARED)
        check(not any(f.files_contain(code, text) for code in f.nodes
                      for text in ("sealed", "ophicleide")), "erased on the way")
        sees(lu)
        f.check_logs()


def test_back_from_a_chapter_that_became_full():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()
        transfer = offer(fr, lu, fr.add(external_id="17", **FIELDS)["id"])
        fr.stop()
        answer(lu, "accept", transfer)
        f.hq.ctl("chapters", "edit", "lu", "--records-max", "2")
        f.agree()
        fr.start()
        sees(lu)
        check(answer(fr)[0]["why"] == "unfit", answer(fr))
        answer(fr, "withdraw", transfer)
        check(ends_at(fr, lu)["external_id"] == "17", "back with everything")


def carry(f, source, target):
    """Without links, files carry each step, so that it can stop after any."""
    path = os.path.join(f.dir, "feeds")
    source.ctl("feeds", "export", path)
    target.ctl("feeds", "import", path)
    os.remove(path)


def step(f, source, target):
    before = target.feeds()[target.code]
    carry(f, source, target)
    wait_until(lambda: target.feeds()[target.code] != before, HEARD, "the next step")


def let_go_unheard(f, old, new, member):
    transfer = offer(old, new, member)
    f.all_current()
    f.hq.kill()
    answer(new, "accept", transfer)
    step(f, new, old)
    while states(old) != ["released"]:
        step(f, old, new)
        step(f, new, old)
    return transfer


def test_known_email_taken_id_and_last_place():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.hq.ctl("chapters", "edit", "lu", "--records-max", "40")
        twin = lu.add(name="Q", email=FIELDS["email"].upper())["id"]
        f.agree()
        while (added := lu.add(name="Filler"))["ok"]:
            last = added["id"]
        transfer = offer(fr, lu, fr.add(**FIELDS)["id"])
        refused(lu, 1, "reached the size limit", "members transfers accept --again " + transfer)
        lu.ctl("members", "remove", last)
        refused(lu, 1, twin, "members transfers accept " + transfer)
        member = answer(lu)[0]["member"]
        f.hq.apply([{"op": "put", "id": member, "fields": {"name": "In the way"}}])
        check(own(f.hq)[0]["id"] == member, "a third chapter has the id")
        f.agree()
        answer(lu, "accept", transfer, "--again")
        sees(lu)
        check(member in [x["id"] for x in own(lu)] and not own(fr), answer(fr))


def test_an_erasure_covers_the_box():
    with Dated() as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        f.agree()
        member = fr.add(**FIELDS)["id"]
        let_go_unheard(f, fr, lu, member)
        later = fr.add(name="While the box is there")["seq"]
        check(fr.ask("members.erase", id=member)["seq"] > later, "confirmed too early")


def test_restored_and_then_refused():
    with Dated() as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        f.agree()
        backup = os.path.join(f.dir, "backup")
        fr.ctl("backup", backup)
        transfer = let_go_unheard(f, fr, lu, fr.add(**FIELDS)["id"])
        answer(lu, "refuse", transfer)
        check(not answer(lu)[0]["fields"], "a refused offer fills the list")
        lu.stop()
        f.hq.start()
        f.agree(without=["lu"])
        f.hq_has_all(without=["lu"])
        fr.stop()
        shutil.rmtree(fr.dir)
        f.daemon("restore", backup, "--dir", fr.dir)
        fr.start()
        lu.start()
        sees(fr, "refused")
        wait_until(lambda: own(fr), HEARD, "back from the box")
        answer(fr, "withdraw", transfer)
        ends_at(fr, lu)


def test_lost_fields_are_sent_again():
    """Only the old chapter's history still has them.  What was left out stays behind."""
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        members = [fr.add(**FIELDS)["id"],
                   fr.add(name="Band", kind="organization", email="band@example.org")["id"]]
        f.agree()
        backup = os.path.join(f.dir, "backup")
        lu.ctl("backup", backup)
        f.hq.stop()
        fr.ctl("members", "transfer", members[0], "--to", "lu", "--without", "notes")
        fr.ctl("members", "transfer", members[1], "--to", "lu")
        sees(lu, "offered", "offered")
        answer(lu, "accept", "all")
        sees(fr)
        sees(lu)
        lu.kill()
        shutil.rmtree(lu.dir)
        f.daemon("restore", backup, "--dir", lu.dir)
        lu.start()
        f.hq.start()
        wait_until(lambda: {x.get("email") for x in own(lu)} == {FIELDS["email"], "band@example.org"},
                   CLEARED, "both addresses are back")
        moved = lu.json("members", "show", next(x["id"] for x in own(lu) if x["name"] == FIELDS["name"]))
        check(moved["shoe"] == "44" and "notes" not in moved and not own(fr), moved)
        sees(fr)


def test_a_member_whom_two_revocations_lose_is_reported():
    def lost():
        return [x for x in f.hq.ask("status")["alarms"] if x["code"] == "member-lost"]

    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        member = fr.add(**FIELDS)["id"]
        f.agree()
        fr.stop()
        lu.stop()
        f.hq.ctl("chapters", "suspend", "lu")  # HQ accepts no later change of lu
        f.hq.stop()
        answer(lu.start(), "accept", offer(fr.start(), lu, member))
        ends_at(lu, fr)
        lu.stop()
        f.hq.start()
        wait_until(lambda: f.hq.feeds()["fr"] == fr.feeds()["fr"], HEARD, "the departure at HQ")
        fr.stop()
        f.hq.ctl("chapters", "revoke", "fr")
        f.hq.ctl("chapters", "revoke", "lu")
        wait_until(lost, HEARD, "the alarm")
        check("members erase " + member in lost()[0]["remedy"], lost())
        f.hq.ask("members.erase", id=member)
        wait_until(lambda: not lost(), HEARD, "the end of the alarm")


def test_nowhere_and_twice_are_said():
    def alarm(node, words):
        wait_until(lambda: any(words in x["text"] for x in node.ask("status")["alarms"]), HEARD,
                   "%s says: %s" % (node.code, words), 0.2)

    with Dated() as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        f.agree()
        member = fr.add(**FIELDS)["id"]
        transfer = let_go_unheard(f, fr, lu, member)
        step(f, fr, lu)
        check(own(lu) and not own(fr), "arrived, and fr has not heard of it")
        f.pass_to("2031-06-20 13:00")
        alarm(fr, "in neither")
        check(answer(fr)[0]["name"] == FIELDS["name"], "who it is")
        refused(fr, 1, "--confirm", "members transfers withdraw " + transfer)
        answer(fr, "withdraw", transfer, "--confirm")
        refused(fr, 1, "already", "members transfers withdraw " + transfer)
        f.hq.start()
        alarm(fr, "in both")
        alarm(lu, "in both")
        lu.ctl("members", "remove", answer(lu)[0]["member"])
        check(ends_at(fr, lu)["id"] == member, "back under the old id")


def test_a_day_counts_a_mover_once():
    def counted(date):
        return {x["chapter"]: x["individuals"] for x in f.signed(date)["chapters"]}

    with Dated(begins="2031-06-30 23:55:30") as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()
        f.all_current()
        answer(lu, "accept", offer(fr, lu, fr.add(**FIELDS)["id"]))
        time.sleep(1)
        check(own(fr), "let go just before midnight")
        f.pass_to("2031-07-01")
        member = ends_at(lu, fr)["id"]
        check(counted("2031-07-01") == {"fr": 1, "hq": 0, "lu": 0}, counted("2031-07-01"))

        # Without HQ it is the move that has both count, before it changes anything.
        transfer = offer(lu, fr, member)
        lu.stop()
        answer(fr, "accept", transfer)
        f.hq.stop()
        f.pass_to("2031-08-01 09:00")
        lu.start()
        ends_at(fr, lu)
        f.hq.start()
        check(counted("2031-08-01") == {"fr": 0, "hq": 0, "lu": 1}, counted("2031-08-01"))


if __name__ == "__main__":
    main(test_there_and_back, test_there_and_back_through_former_nodes,
         test_to_a_former_node_and_back, test_each_order_of_being_away,
         test_nobody_is_let_go_to_who_has_just_left, test_refused_withdrawn_erased,
         test_back_from_a_chapter_that_became_full, test_nowhere_and_twice_are_said,
         test_a_day_counts_a_mover_once, test_known_email_taken_id_and_last_place,
         test_an_erasure_covers_the_box, test_restored_and_then_refused,
         test_lost_fields_are_sent_again, test_a_member_whom_two_revocations_lose_is_reported,
         test_a_transfer_costs_the_others_little)
