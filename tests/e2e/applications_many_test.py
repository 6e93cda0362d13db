# SPDX-License-Identifier: MPL-2.0
"""A long list of applicants arrives in few signed steps, and skips none of the checks."""

import signal
import time

from applying import becomes, sign_up
from federation import MENDED, Federation, check, main, wait_until

PEOPLE = 9000  # more than one slice of HQ's feed
REST_S = 6  # the pass that follows a long list is over by then
EVERY = 6  # one person in this many applies to fr


def put_all(node, operations):
    return [result["id"] for at in range(0, len(operations), 1000)
            for result in node.ask("members.apply", 60, ops=operations[at:at + 1000])["results"]]


def person(number):
    fields = {"name": f"Person {number}", "email": f"p{number}@example.org"}
    return {"op": "put", "fields": fields if number % EVERY else {**fields, "applies_to": "fr"}}


def members_of(fr):
    return fr.json("members", "list", "--chapter", "fr")


def test_a_long_list():
    with Federation() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        fr.wait_roster()
        fr.add(name="Ada Lovelace", email="ada@example.org")
        f.agree()
        fr.stop()
        # One has a member's address.  The other has the chapter's code only in another field.
        people = put_all(hq, [person(number) for number in range(PEOPLE)])
        ada = sign_up(hq, "Ada King", "fr", email="ada@example.org")
        hq.add(name="Alfred", email="alfred@example.fr")
        applicants = PEOPLE // EVERY

        # HQ knows that the link is fast only if fr fetches the feed from HQ itself.
        de.stop()
        fr.start()
        wait_until(lambda: len(members_of(fr)) == applicants + 2, 2 * MENDED, "all arrive", 0.1)
        heads = fr.counters()["heads_signed"]
        check(heads <= 8, f"every node has to fetch {heads} heads")
        de.start()
        outcome = fr.json("members", "applications", "approve", "all")
        check(len(set(outcome["answered"])) == applicants, len(outcome["answered"]))
        check([row["name"] for row in fr.json("members", "applications")] == ["Ada King"],
              "the near match waits for the secretary")
        wait_until(lambda: sum(m.get("hq_link") == "home" for m in members_of(fr)) == applicants,
                   2 * MENDED, "all have their home", 0.3)

        # The one change that matters follows many that do not.  HQ is gone before fr can ask.
        member = next(m["id"] for m in members_of(fr) if m.get("hq_id") == ada)
        time.sleep(REST_S)
        fr.process.send_signal(signal.SIGSTOP)
        put_all(hq, [{"op": "put", "id": other, "fields": {"name": "Renamed " + other}}
                     for other in people[1::2]]
                + [{"op": "put", "id": ada, "fields": {"status": "left"}}])
        f.agree(nodes=[hq, de])
        hq.stop()
        fr.process.send_signal(signal.SIGCONT)
        becomes(fr, member, status="left", hq_link="ended")


def test_single_edits_do_not_put_off_an_erasure():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        gone = put_all(hq, [person(number) for number in range(0, 3000 * EVERY, EVERY)])[0]
        wait_until(lambda: len(members_of(fr)) == 3000, 2 * MENDED, "all arrive", 0.3)
        fr.ctl("members", "applications", "approve", "all")
        wait_until(lambda: all(m["hq_link"] == "home" for m in members_of(fr)), 2 * MENDED,
                   "all have their home", 0.3)
        linked = next(m["id"] for m in members_of(fr) if m["hq_id"] == gone)
        own = fr.add(name="Often Edited", email="often@example.org")["id"]
        hq.ask("members.erase", id=gone)

        def is_gone_after_an_edit():
            fr.ctl("members", "edit", own, f"city=Town {time.monotonic_ns()}")
            return fr.ctl("members", "show", linked, check=False)[0] != 0

        wait_until(is_gone_after_an_edit, MENDED / 2, "the erasure follows", 0.05)


if __name__ == "__main__":
    main(test_a_long_list, test_single_edits_do_not_put_off_an_erasure)
