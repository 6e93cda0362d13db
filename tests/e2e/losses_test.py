# SPDX-License-Identifier: MPL-2.0
"""What a node says after a restore, a suspension and a revocation."""

import os
import shlex
import shutil

from dated import Dated
from federation import MENDED, Federation, check, main, wait_until

ELECTION = "2031-07-01"


def told(node, words, kind="alarms"):
    return [report for report in node.status()[kind] if words in report["text"]]


def back_up(node, name):
    path = os.path.join(node.federation.dir, name)
    node.ctl("backup", path)
    return path


def restore(node, backup):
    node.stop()
    shutil.rmtree(node.dir)
    node.federation.daemon("restore", backup, "--dir", node.dir)
    node.start()


def recovers(node):
    wait_until(lambda: node.status()["node"]["state"] == "ok", MENDED, node.code + " recovers")


def follow(node, report):
    """Type the command of a remedy, and return its JSON output."""
    program, *words = shlex.split(report["remedy"].split("   ")[0])
    check(program == "chapterctl", report)
    return node.json(*words)


def test_a_lost_roll():
    with Dated() as f:
        fr = f.join("fr")
        fr.add(name="Ann")
        f.hq.ctl("days", "declare", ELECTION, "--for", "election")
        f.agree()
        before = back_up(fr, "before")
        f.pass_to(ELECTION + " 09:00")
        f.signed(ELECTION)
        f.hq.ctl("days", "close", ELECTION)
        f.agree()
        after = back_up(fr, "after")
        check(f.hq.json("roll", "quorum", ELECTION, "50")["roll_in_doubt"] == [], "no doubt")

        restore(fr, before)
        recovers(fr)
        wait_until(lambda: told(fr, "roll of %s is lost" % ELECTION), MENDED, "the alarm")
        check("chapterctl roll export %s --all" % ELECTION in str(fr.status()["alarms"]) and
              [x["name"] for x in f.hq.json("roll", "export", ELECTION, "--all")] == ["Ann"],
              "the alarm names HQ's list, which has the voters")
        check(f.hq.json("roll", "quorum", ELECTION, "50")["roll_in_doubt"] == ["fr"], "doubt")
        text = " ".join(f.hq.ctl("roll", "quorum", ELECTION, "50")[1].split())
        check("fr may have lost its voter roll" in text, text)
        f.pass_to("2031-07-09 09:00")
        check(not told(fr, "roll") and told(fr, "is lost", "notices"), "a notice after a week")

        restore(fr, after)
        recovers(fr)
        check(len(fr.json("roll", "export", ELECTION)) == 1, "the remedy brings the roll back")
        check(not told(fr, "roll") and not told(fr, "roll", "notices"), fr.status())


def test_lost_income_and_offices():
    """HQ and a chapter lose their disks, and with them the only copies of the hidden fields."""
    with Federation() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        f.agree()
        f.all_linked()
        backups = {node: back_up(node, node.code + ".backup") for node in (hq, fr)}
        income = ("funding", "add", "source=grant", "year=2026", "amount=950", "currency=EUR")
        hq.ctl(*income)
        hq.ctl("offices", "add", "seat=trustee", "holder=Ann")
        hq.ctl("offices", "add", "seat=chair", "holder=Bob")
        f.agree()
        hq.stop()
        fr.ctl("offices", "add", "seat=chair", "holder=Cy")
        wait_until(lambda: lu.json("offices", "list", "--chapter", "fr"), MENDED, "the office")
        fr.stop()
        restore(hq, backups[hq])
        wait_until(lambda: hq.feeds() == lu.feeds(), MENDED, "HQ has its changes back")
        hq.stop()
        f.daemon("recover", "--dir", hq.dir, stdin=f.recovery_key + "\n")
        hq.start()

        alarm = wait_until(lambda: told(hq, "1 entry of income"), MENDED, "the alarm at HQ")[0]
        check(not told(hq, "e-mail") and not told(hq, "of office"), hq.status()["alarms"])
        (entry,) = follow(hq, alarm)
        hq.ctl(*income)
        hq.ctl("funding", "remove", entry["id"])
        check(not told(hq, "income"), "the remedy ends the alarm")

        restore(fr, backups[fr])
        alarm = wait_until(lambda: told(fr, "1 term of office"), MENDED, "the alarm at fr")[0]
        check(not told(fr, "e-mail"), fr.status()["alarms"])
        (term,) = [office for office in follow(fr, alarm) if office["holder"] is None]
        fr.ctl("offices", "remove", term["id"])
        fr.ctl("offices", "add", "seat=chair", "holder=Cy")
        check(not told(fr, "of office"), "the remedy ends the alarm")


def test_suspended_and_revoked():
    with Federation() as f:
        for code, command, word, cause in (("fr", "suspend", "suspended", "quarantined"),
                                           ("lu", "revoke", "revoked", "revoked")):
            node = f.join(code)
            f.agree(nodes=[f.hq, node])
            f.hq.ctl("chapters", command, code)
            wait_until(lambda: node.status()["node"]["state"] == "quarantined", MENDED, word)
            check(node.status()["node"]["state_detail"] == word, node.status()["node"])
            for asked in (node, f.hq):
                answer = asked.json("explain", code)
                check((answer["cause"], answer["cause_detail"]) == (cause, word), answer)
            for asked, words in ((node, ["status"]), (node, ["check"]), (node, ["doctor"]),
                                 (node, ["explain", code]), (f.hq, ["explain", code]),
                                 (node, ["members", "add", "name=Ann"])):
                text = " ".join("".join(asked.ctl(*words, check=False)[1:]).split())
                check(word in text and "quarantined" not in text and
                      "suspended or revoked" not in text, "%s: %s" % (words, text))


if __name__ == "__main__":
    main(test_a_lost_roll, test_lost_income_and_offices, test_suspended_and_revoked)
