# SPDX-License-Identifier: MPL-2.0
"""The audit: each fault raises an alarm, its remedy clears it, and sound data raises none."""

import re

from applying import linked
from dated import Dated
from federation import HEARD, check, main, wait_until
from gate_test import imported
from transfers_test import FIELDS, answer, ends_at, let_go_unheard, offer, own, sees

JULY = "2031-07-01"


def alarms(node, code):
    return [alarm for alarm in node.status()["alarms"] if alarm["code"] == code]


def raised(f, node, code):
    return f.hurry_until(lambda: alarms(node, code), HEARD, "%s at %s" % (code, node.code))[0]


def cleared(f, code):
    f.hurry_until(lambda: not any(alarms(node, code) for node in f.running()), HEARD, "no " + code)


def follow(f, node, alarm):
    """Run the alarm's remedy as it is written."""
    code, words = re.match(r"(?:at (\w+): )?chapterctl (.*?)   \(", alarm["remedy"]).groups()
    words = words.replace("ADDRESS", "a@example.org").split()
    ended = f.nodes[code or node.code].ctl(*words, check=False)
    check(ended[0] in (0, 4), ended)  # 4: an erasure awaits its confirmations


def found(node):
    return [alarm["code"] for alarm in node.json("verify", "--deep")["alarms"]]


def all_is_well(f):
    for node in f.running():
        check(not found(node), "%s finds %s" % (node.code, found(node)))


def add(node, *fields):
    return node.json("members", "add", *fields)["id"]


def test_repeated_numbers():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        lu.ctl("tiers", "set", "external_id=hq")
        lu.apply([{"op": "put", "fields": {"name": "M", "external_id": "n%d" % n}}
                  for n in range(2500)])
        for node in (fr, lu):
            node.ctl("members", "remove", add(node, "name=Ana", "external_id=a7"))
            add(node, "name=Ana", "external_id=a7")
            add(node, "name=Di", "external_id=A7")
        f.agree()
        all_is_well(f)
        second = add(fr, "name=Bo", "external_id=a7")
        active = add(lu, "name=M", "external_id=n0")
        former = add(lu, "name=Ana", "external_id=a7", "status=left")
        f.hq_has_all()
        check(second in fr.ctl("-v", "verify", "--deep")[1].split("SECOND RECORD")[1], "listed")
        code, out, _ = fr.ctl("doctor", check=False)
        check(code == 4 and second in out, out)
        findings = f.hq.json("verify", "--deep")["findings"]
        check({x["id"]: x["affects_count"] for x in findings} == {active: True, former: False},
              findings)
        fr.stop()
        raised(f, fr.start(), "number-twice")
        fr.ctl("members", "edit", second, "external_id=8")

        f.pass_to(JULY + " 12:00")
        f.signed(JULY)
        out = f.hq.ctl("days", "close", JULY)[1]
        check(active in out and former not in out, out)
        check(not f.hq.json("days", "show", JULY)["alarms"], "a closed date has no alarms")
        for left in (2, 1):
            f.hurry_until(lambda: raised(f, f.hq, "number-twice")["values"]["count"] == left,
                          HEARD, "left")
            follow(f, f.hq, raised(f, f.hq, "number-twice"))
        cleared(f, "number-twice")
        all_is_well(f)

        add(fr, "name=Cy", "external_id=8")
        f.pass_to("2031-07-02 12:00")
        raised(f, fr, "number-twice")


def test_twice_and_erased_after_a_dissolution():
    with Dated() as f:
        fr, lu, be = (f.join(code) for code in ("fr", "lu", "be"))
        members = [add(lu, "name=" + name) for name in ("Ana", "Bo")]
        f.agree()
        f.hq_has_all()
        be.stop()
        f.hq.stop()
        for member in members:
            answer(fr, "accept", offer(lu, fr, member))
            sees(fr)
        f.nodes.pop("lu").stop()
        fr.stop()
        f.hq.start()
        be.start()
        f.hq.ctl("chapters", "dissolve", "lu", "--into", "be")
        sees(be, "released", "released")
        answer(be, "accept", "all")
        sees(be)
        all_is_well(f)
        fr.start()
        for node in (f.hq, fr, be):
            check(raised(f, node, "member-twice")["values"]["count"] == 2, node.status())
        for node in (fr, be):  # a merge does not hide the trail
            for member in own(node):
                node.ctl("members", "merge", add(node, "name=Known"), member["id"])
        f.agree()
        check(len(fr.json("verify", "--deep")["findings"]) == 2, fr.status())
        follow(f, fr, raised(f, fr, "member-twice"))
        be.ask("members.erase", id=own(be)[0]["id"])
        cleared(f, "member-twice")
        raised(f, fr, "erased-present")
        follow(f, f.hq, raised(f, f.hq, "erased-present"))
        cleared(f, "erased-present")
        check(len(own(fr)) == 1 and not own(be), own(fr))


def test_a_list_has_added_a_mover_again():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.agree()
        answer(lu, "accept", offer(fr, lu, fr.add(**FIELDS)["id"]))
        ends_at(lu, fr)
        # Only an older version would import her row as it is.
        imported(fr, [{**FIELDS, "name": "Somebody Else", "email": "other@example.org"}])
        all_is_well(f)
        fr.ctl("members", "edit", own(fr)[0]["id"], "email=" + FIELDS["email"],
               "name=" + FIELDS["name"])
        check(found(fr) == ["member-twice"], fr.status())
        follow(f, fr, raised(f, fr, "member-twice"))
        ends_at(lu, fr)
        check(fr.add(**FIELDS)["ok"], "she may belong to both chapters")
        all_is_well(f)


def test_a_linked_member_is_no_second_record():
    with Dated() as f:
        fr = f.join("fr")
        f.agree()
        answer(f.hq, "accept", offer(fr, f.hq, fr.add(**FIELDS)["id"]))
        ends_at(f.hq, fr)
        imported(fr, [{**FIELDS, "name": "Somebody Else", "email": "other@example.org"}])
        fr.ctl("members", "edit", own(fr)[0]["id"], "email=" + FIELDS["email"],
               "name=" + FIELDS["name"])
        check(found(fr) == ["member-twice"], fr.status())
        person = own(f.hq)[0]["id"]
        f.hq.ctl("members", "edit", person, "applies_to=fr")
        linked(fr, person)
        f.agree()
        all_is_well(f)


def test_erased_but_in_a_revoked_feed():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        member, path = add(lu, "name=Ana", "email=a@example.org"), f.dir + "/lu.csv"
        with open(path, "w") as file:
            file.write("id,name,email\n%s,Ana,a@example.org\n" % member)
        f.agree()
        f.nodes.pop("lu").stop()
        f.hq.ctl("chapters", "revoke", "lu")
        f.agree()
        fr.ctl("import", path, "--apply")
        f.hq.ctl("chapters", "edit", "fr", "--records-max", "3")  # no room to remind HQ
        f.agree()
        all_is_well(f)
        fr.ask("members.erase", id=member)
        f.agree()
        follow(f, f.hq, *f.hq.json("verify", "--deep")["alarms"])
        cleared(f, "erased-present")


def test_a_hidden_name_is_lost_in_a_dissolution():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        lu.ctl("tiers", "set", "name=chapter")
        add(lu, "name=Ana")
        f.agree()
        f.hq_has_all()
        all_is_well(f)
        f.nodes.pop("lu").stop()
        f.hq.ctl("chapters", "dissolve", "lu", "--into", "fr")
        sees(fr, "released")
        all_is_well(f)
        f.pass_to("2031-06-28 12:00")
        follow(f, f.hq, raised(f, f.hq, "transfer-stuck"))
        cleared(f, "transfer-stuck")
        follow(f, fr, raised(f, fr, "member-nameless"))
        cleared(f, "member-nameless")


def test_lapsed_by_a_wrong_clock():
    """The daemon takes back its own lapse, and leaves that of an edit to a person."""
    with Dated() as f:
        fr = f.join("fr")
        ana, bo, cy = (add(fr, "name=" + x, "expires=2031-12-31") for x in ("Ana", "Bo", "Cy"))
        fr.ctl("members", "edit", cy, "status=lapsed")
        fr.ctl("members", "edit", bo, "expires=2031-06-22")
        f.set_wrong("fr", 5 * 86400)
        fr.ctl("clock", "confirm", "2031-06-25")
        fr.ctl("members", "edit", ana, "expires=2031-06-22")
        fr.ctl("members", "lapse")
        check(not found(fr), "an ordinary lapse")
        f.set_wrong("fr", 0)
        fr.ctl("clock", "confirm", "2031-06-20")
        wait_until(lambda: fr.json("members", "show", bo)["status"] == "active", HEARD, "Bo")
        check(raised(f, fr, "lapsed-paid-up")["values"]["count"] == 1, fr.status())
        f.agree()
        check([x["id"] for x in f.hq.json("verify", "--deep")["findings"]] == [ana], "HQ sees one")
        follow(f, f.hq, raised(f, f.hq, "lapsed-paid-up"))
        cleared(f, "lapsed-paid-up")


def test_a_right_lapse_at_hq_is_no_finding():
    """The chapter's later end date shows, but its secretary has marked the member as lapsed."""
    with Dated() as f:
        fr = f.join("fr")
        member = add(fr, "name=Ana", "email=ana@example.org", "expires=2032-12-31")
        add(f.hq, "name=Ana", "email=ana@example.org", "expires=2031-06-30", "applies_to=fr")
        wait_until(lambda: fr.json("members", "show", member).get("hq_id"), HEARD, "the link")
        fr.ctl("members", "edit", member, "status=lapsed")
        f.agree()
        f.pass_to("2031-07-10")
        f.signed("2031-07-01")
        wait_until(lambda: fr.json("members", "show", member)["status"] == "lapsed", HEARD, "lapse")
        check(not found(fr), found(fr))


def test_ordinary_and_stuck_transfers():
    with Dated() as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        first = member = fr.add(**FIELDS)["id"]
        f.agree()
        for old, new in ((fr, lu), (lu, fr)):
            answer(new, "accept", offer(old, new, member))
            wait_until(lambda: all_is_well(f) or own(new), HEARD, "arrived")
            member = ends_at(new, old)["id"]
        fr.ask("members.erase", id=first)  # only the former membership
        f.agree()
        all_is_well(f)

        transfer = offer(fr, lu, member)
        fr.stop()
        answer(lu, "accept", transfer)
        f.agree()
        lu.stop()
        all_is_well(f)
        f.pass_to("2031-06-28 12:00")
        raised(f, f.hq, "transfer-stuck")
        follow(f, fr.start(), raised(f, fr, "transfer-stuck"))
        cleared(f, "transfer-stuck")


def test_a_member_in_no_chapter():
    with Dated() as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        f.agree()
        transfer = let_go_unheard(f, fr, lu, fr.add(**FIELDS)["id"])
        lu.stop()
        f.hq.start()
        f.agree()
        f.pass_to(JULY + " 12:00")
        f.signed(JULY, ["lu"])
        alarm, = f.hq.json("days", "close", JULY, "--without", "lu")["alarms"]
        check(transfer in alarm["text"] and found(fr) == ["counted-nowhere"], alarm)
        follow(f, f.hq, alarm)
        cleared(f, "transfer-stuck")
        check(own(fr), "the member is back")


if __name__ == "__main__":
    main(test_repeated_numbers, test_twice_and_erased_after_a_dissolution,
         test_a_list_has_added_a_mover_again, test_a_linked_member_is_no_second_record,
         test_erased_but_in_a_revoked_feed,
         test_a_hidden_name_is_lost_in_a_dissolution, test_a_right_lapse_at_hq_is_no_finding,
         test_lapsed_by_a_wrong_clock,
         test_ordinary_and_stuck_transfers, test_a_member_in_no_chapter)
