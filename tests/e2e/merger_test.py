# SPDX-License-Identifier: MPL-2.0
"""Transfers of many members with one command."""

import json

from dated import Dated
from federation import CLEARED, MENDED, check, main, wait_until
from seats_test import NO_ID, refused

MANY = 2100  # more than one page and one answer can hold
KEPT = {"joined": "2001-02-03", "expires": "2091-12-31", "shoe": "44"}


def outcome(node, exit_code, *words):
    code, out, err = node.ctl("--json", "members", *words, check=False)
    check(code == exit_code, "%s: exit %d: %s" % (words, code, err))
    return json.loads(out)


def fill(node, people):
    fields = [{"notes": "stays behind", **KEPT, **person} for person in people]
    return [x["id"] for x in node.apply([{"op": "put", "fields": x} for x in fields])]


def waits_for(node, count):
    text = "%d incoming transfers are waiting for your answer" % count
    wait_until(lambda: text in [x["text"] for x in node.ask("status")["notices"]], MENDED,
               text, 0.1)


def all_end(node):
    wait_until(lambda: not node.ask("transfers.list", limit=1)["transfers"], CLEARED,
               "the transfers of %s end" % node.code, 0.1)


def compactions(node):
    with open(node.log) as log:
        return log.read().count("event=compacted")


def check_mistakes(be, ids):
    refused(be, 2, "--without shoe", "members transfer --all --to lu --without sheo")
    refused(be, 2, "Nothing was sent", "members transfer %s --to lu --without note" % ids[0])
    refused(be, 2, "needs it", "members transfer --all --to lu --without expires")
    refused(be, 2, "either", "members transfer %s --all --to lu" % ids[0])
    refused(be, 1, "xx", "members transfers accept all --from xx")
    preview = outcome(be, 0, "transfer", "--all", "--to", "lu", "--without", "notes", "--dry-run")
    fields = {x["field"]: (x["members"], x["sent"]) for x in preview["fields"]}
    check(preview["inactive"] == 2 and fields["notes"] == (len(ids), False) and
          fields["shoe"] == (len(ids), True), preview)
    check(not be.json("members", "transfers"), "something was sent")


def test_a_merger():
    with Dated() as f:
        be, lu = f.join("be"), f.join("lu")
        lu.add(name="Known", email="known@example.org")
        ids = fill(be, [{"name": "Mother", "email": "family@example.org"},
                        {"name": "Son", "email": "family@example.org", "status": "left"},
                        {"name": "Daughter", "email": "family@example.org", "status": "lapsed"},
                        {"name": "Known", "email": "Known@example.org"}] +
                   [{"name": "M %d" % i, "email": "m%d@example.org" % i} for i in range(MANY)])
        f.agree()
        check_mistakes(be, ids)

        # An interrupted batch is completed by the same command, and not by a stricter one.
        first = outcome(be, 1, "transfer", *ids[:2], NO_ID, "--to", "lu", "--without", "notes")
        check(first["offered"] == 2 and [x["id"] for x in first["skipped"]] == [NO_ID], first)
        stricter = outcome(be, 1, "transfer", *ids[:2], "--to", "lu", "--without", "shoe")
        check(len(stricter["skipped"]) == 2, stricter)
        be.kill()
        be.start()
        _, out, err = be.ctl("members", "transfer", "--all", "--to", "lu", "--without", "notes")
        check("offered %d " % (len(ids) - 2) in out and "shoe: %d " % (len(ids) - 2) in err,
              out + err)
        waits_for(lu, len(ids))
        check(len({x["id"] for x in be.json("members", "transfers")}) == len(ids), "the list")

        check(outcome(lu, 0, "transfers", "accept", "all", "--from", "hq")["answered"] == 0, "hq")
        lu.ctl("members", "transfers", "accept", ids[0])
        wait_until(lambda: lu.json("members", "list", "--chapter", "lu", "--search", "Mother"),
                   MENDED, "one of the family has arrived")
        accepted = outcome(lu, 1, "transfers", "accept", "all")
        check(accepted["answered"] == len(ids) - 2 and
              [x["name"] for x in accepted["skipped"]] == ["Known"], accepted)
        check(outcome(lu, 0, "transfers", "refuse", "all", "--from", "be")["answered"] == 1, "rest")
        wait_until(lambda: [x["state"] for x in be.ask("transfers.list", limit=2)["transfers"]] ==
                   ["refused"], CLEARED, "only the refusal is left", 0.1)
        all_end(lu)
        f.agree()
        f.pass_a_day()
        f.hurry_until(lambda: all(map(compactions, f.nodes.values())), CLEARED, "the purge")
        for node in f.nodes.values():
            check(not f.files_contain(node.code, "sealed") and compactions(node) == 1,
                  "%s compacted %d times" % (node.code, compactions(node)))
        check(not f.files_contain("lu", "stays behind"), "the notes went along")
        check(f.hq.json("counts")["memberships"] == MANY + 3, "each is counted once")
        for name, status in (("Son", "left"), ("Daughter", "lapsed"), ("Mother", "active")):
            found, = lu.json("members", "list", "--chapter", "lu", "--search", name)
            member = lu.json("members", "show", found["id"])
            check({**KEPT, "status": status}.items() <= member.items(), member)

        check(be.json("members", "show", ids[3])["notes"] == "stays behind", "the notes are lost")
        check(outcome(be, 0, "transfer", *ids[4:304], "--to", "lu")["already"] == 300, "repeated")
        check(outcome(be, 0, "transfers", "withdraw", "all")["answered"] == 1, "the refusal")
        all_end(be)
        be.ctl("members", "remove", ids[3])  # needs no confirmation
        check(not [x for x in f.hq.ask("status")["alarms"] if "removed" in x["text"]], "an alarm")
        f.check_logs()


if __name__ == "__main__":
    main(test_a_merger)
