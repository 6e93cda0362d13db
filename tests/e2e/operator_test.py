# SPDX-License-Identifier: MPL-2.0
"""What an operator is asked, and told first: commands whose effect is for good, the own members,
those who are away, and what HQ lacks."""

import os
import signal
import time

from dated import Dated
from federation import HEARD, Federation, check, main, wait_until
from terminal_test import Terminal


def answer(node, words, typed, exit_code):
    """Runs a command on a terminal, answers its question, and returns all that was printed."""
    terminal = Terminal(node, *words, keys=True, columns=200)
    text = terminal.read(20, r"\[y/N\] ")
    os.write(terminal.master, typed)
    text += terminal.read(60)
    code = terminal.process.wait(10)
    terminal.close()
    check(code == exit_code, "%s, answered %r: exit %d: %s" % (words, typed, code, text))
    return text


def members_here(node, record):
    return node.ctl("members", "show", record, check=False)[0] == 0


def test_for_good_is_asked_for():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu", listen=False)
        ann, bob = (fr.add(name=name, email=name.lower() + "@example.org")["id"]
                    for name in ("Ann", "Bob"))
        f.agree()
        for typed in (b"\n", b"n\n", b"\x04"):
            text = answer(fr, ["members", "erase", ann], typed, 1)
            check("Ann, ann@example.org" in text and "nothing was changed" in text, text)
            check(members_here(fr, ann), "she is still there after %r" % typed)
        text = answer(fr, ["members", "erase", ann, "--wait", "0"], b"y\n", 4)
        check("erased here" in text and not members_here(fr, ann), text)
        # how far it is: nobody is asked again
        terminal = Terminal(fr, "members", "erase", ann, "--wait", "60", keys=True)
        check("[y/N]" not in terminal.read(90), "an erasure is asked for once")
        terminal.close()
        # a script is not asked, whatever its output is
        check(fr.ctl("members", "erase", bob, check=False)[0] in (0, 4), "a script")
        check(not members_here(fr, bob), "it was done")
        text = answer(f.hq, ["chapters", "revoke", "fr"], b"no\n", 1)
        check("fr is Chapter fr, with 0 members" in text, text)
        check(f.hq.json("chapters", "show", "fr")["state"] == "enrolled", "not revoked")
        answer(f.hq, ["chapters", "revoke", "fr"], b"yes\n", 0)
        check(f.hq.json("chapters", "show", "fr")["state"] == "revoked", "revoked")
        f.hq.ctl("chapters", "revoke", "lu")
        # who may not do it is told so, and not asked
        terminal = Terminal(lu, "chapters", "revoke", "fr", keys=True)
        check("[y/N]" not in terminal.read(20), "a chapter revokes nobody")
        terminal.close()


def test_own_members_lead():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu", listen=False)
        for node in (fr, lu):
            check(all(r["ok"] for r in node.apply(
                [{"op": "put", "fields": {"name": "M %d" % n}} for n in range(1500)])), "added")
        f.agree()
        for node, order in ((lu, ["lu", "fr"]), (fr, ["fr", "lu"]), (f.hq, ["fr", "lu"])):
            chapters = [m["chapter"] for m in node.json("members", "list")]
            check(chapters == [order[0]] * 1500 + [order[1]] * 1500,
                  "%s: %d members, the first of %s" % (node.code, len(chapters), chapters[0]))


def test_who_is_away_and_what_hq_lacks():
    with Dated(begins=None) as f:
        fr, lu, qc = f.join("fr"), f.join("lu", listen=False), f.join("qc", listen=False)
        f.agree()
        f.all_current()
        check(f.hq.json("wait")["away"] == [], "all are there")
        # HQ has lu's first change a moment before it says so
        wait_until(lambda: lu.status()["node"]["at_hq"]["behind_changes"] == 0, 40,
                   "lu knows what HQ has", 0.2)
        qc.kill()
        f.hq.process.send_signal(signal.SIGSTOP)
        try:
            lu.add(name="Ann")
            killed = time.monotonic()
            told = wait_until(lambda: lu.status()["node"]["at_hq"]["text"], 60,
                              "lu says that HQ lacks its change", 0.5)
            check("1 change has been waiting for" in told and "to reach HQ" in told, told)
            check(time.monotonic() - killed >= 14, "it gives news the time to arrive")
            check("to reach HQ" in lu.ctl("status")[1], "in the text, too")
        finally:
            f.hq.process.send_signal(signal.SIGCONT)
        wait_until(lambda: lu.status()["node"]["at_hq"]["behind_changes"] == 0, 40,
                   "HQ has it, and lu knows", 0.2)
        # until it was silent for 35 s it is current, and nothing is to be waited for
        f.hurry_until(lambda: f.hq.json("wait")["away"] == ["qc"], HEARD, "qc is named")
        # the other chapters learn it from HQ, a round later
        f.hurry_until(lambda: "did not wait for these silent nodes: qc" in fr.ctl("wait")[1], HEARD,
                      "in the text, too")


def test_wait_for_feeds_that_the_roster_names():
    with Dated(begins=None) as f:
        def come_and_go(code, without=()):
            node = f.join(code, listen=False)
            node.add(name="Ann")
            f.hq_has_all(without=without)
            node.stop()

        def has_after_wait(node, code):
            check(node.ask("wait", timeout_ms=20000)["in_step"], "wait has given up")
            check(len(node.ask("members.list", chapter=code)["members"]) == 1, code + " is missing")

        come_and_go("sw")
        f.hq.ctl("chapters", "revoke", "sw")
        f.hurry_to(f.now() + 3)
        ch = f.join("ch", listen=False)
        has_after_wait(ch, "sw")
        # A chapter has come and gone silent while ch was cut off.
        f.hurry_to(f.now() + 40)
        ch.process.send_signal(signal.SIGSTOP)
        try:
            f.hq.stop()
            f.hq.start()
            come_and_go("lu", without=["ch"])
        finally:
            ch.process.send_signal(signal.SIGCONT)
        wait_until(lambda: "lu" in [x["chapter"] for x in ch.ask("chapters.list")["chapters"]],
                   HEARD, "the roster", 0.01)
        has_after_wait(ch, "lu")


if __name__ == "__main__":
    main(test_for_good_is_asked_for, test_own_members_lead, test_who_is_away_and_what_hq_lacks,
         test_wait_for_feeds_that_the_roster_names)
