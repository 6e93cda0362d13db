# SPDX-License-Identifier: MPL-2.0
"""Days between real daemons: midnight in and out of touch, wrong clocks, closing, the certificate,
dues, growth and rolls."""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import uuid

from dated import Dated
from federation import CLEARED, HEARD, Node, check, fit_marker, main, wait_until

CHECKER = os.path.join(os.path.dirname(__file__), "..", "..", "proto", "check_certificate.py")
JULY, AUGUST, SEPTEMBER = "2031-07-01", "2031-08-01", "2031-09-01"
DAY_S = 86400


def fill(node, count, **fields):
    lines = node.apply([{"op": "put", "fields": {"name": "M %d" % n, "country": "FR", **fields}}
                        for n in range(count)])
    check(len(lines) == count and all(line["ok"] for line in lines), lines[:3])
    return [line["id"] for line in lines]


def column(day, key):
    return {row["chapter"]: row[key] for row in day["chapters"]}


def equal(found, wanted):
    check(found == wanted, "%r, not %r" % (found, wanted))


def refused(node, words, part):
    code, out, err = node.ctl(*words, check=False)
    check(code == 1 and part in err, "%s: exit %d: %s%s" % (words, code, out, err))


def certificate(node, date):
    path = os.path.join(node.federation.dir, "%s-%s.certificate" % (node.code, date))
    node.ctl("counts", "certificate", date, "-o", path)
    return path


def bytes_of(path):
    with open(path, "rb") as file:
        return file.read()


def alarms(node):
    return json.dumps(node.status())


def warned(node, text):
    wait_until(lambda: text in alarms(node), HEARD, text, 0.1)


def test_the_warning_of_lapses_follows_the_members():
    with Dated() as f:
        f.hq.ctl("days", "declare", "2031-06-27")
        f.hq.ctl("members", "lapse")  # the day's own job is over
        ids = fill(f.hq, 8, expires="2031-06-26")
        warned(f.hq, "8 memberships expire before the count date 2031-06-27")
        f.hq.stop()
        warned(f.hq.start(), "8 memberships expire")
        f.hq.ctl("members", "edit", ids[0], "expires=2032-06-26")
        warned(f.hq, "7 memberships expire")
        for member in ids[1:3]:
            f.hq.ctl("members", "edit", member, "status=lapsed")
        wait_until(lambda: "memberships expire" not in alarms(f.hq), HEARD, "five need no word", 0.1)


def test_declared_again():
    def terms(*words):
        day = f.hq.json("days", "declare", JULY, *words)
        return [day["for"], day["currency"], day["rates"]["individual"], day["rates"]["affiliate"]]

    with Dated() as f:
        terms("--for", "election", "--currency", "eur", "--rate", "individual=10", "affiliate=3")
        equal(terms("--currency", "EUR", "--rate", "individual=11"), ["election", "EUR", 1100, 300])
        equal(terms("--for", "dues"), ["dues", "EUR", 1100, 300])
        equal(terms("--currency", "JPY", "--rate", "individual=900"), ["dues", "JPY", 900, 0])
        refused(f.hq, ["days", "declare", "2301-07-01"], "years in the future")


def test_a_day_with_dues():
    with Dated() as f:
        hq, fr, lu, qc = f.hq, f.join("fr"), f.join("lu", listen=False), f.join("qc")
        hq.ctl("days", "declare", JULY, "--for", "dues", "--currency", "EUR",
               "--rate", "individual=12.35", "--rate", "affiliate=-100")
        refused(hq, ["days", "declare", "2031-06-26"], "at least 7 days")
        fill(fr, 30)
        late = fill(fr, 2, expires="2031-06-30")
        fill(fr, 1, expires=JULY, country="TV")
        lu.ctl("members", "year", "grace_days=5")
        fill(lu, 7, expires="2031-06-30")
        fill(lu, 6, expires="2031-06-25")
        fill(lu, 1, kind="affiliate")
        fill(qc, 4)
        fill(hq, 2, kind="organization")
        f.agree()
        f.pass_to("2031-06-25")
        warned(lu, "6 memberships expire before the count date " + JULY)
        qc.stop()
        f.pass_to(JULY)
        day = f.signed(JULY, missing=["qc"])
        fr.ctl("members", "edit", late[0], "status=active", "expires=2032-06-30")
        equal(column(day, "memberships"), {"fr": 31, "hq": 2, "lu": 8, "qc": 4})
        equal(column(day, "compared"), {"fr": True, "hq": True, "lu": True, "qc": None})
        equal(column(day, "lapses_waiting")["lu"], 7)
        equal(fr.json("status", "fr")["feeds"][0]["members"], 33)

        refused(hq, ["dues", JULY], "not closed")
        refused(hq, ["days", "close", JULY], "--without qc")
        refused(hq, ["days", "close", JULY, "--without", "qc,lu"], "lu has signed")
        hq.ctl("keys", "rotate")
        wait_until(lambda: hq.ctl("days", "close", JULY, "--without", "qc", check=False)[0] == 0,
                   HEARD, "closed")
        refused(hq, ["days", "close", JULY, "--without", "qc"], "closed and cannot be changed")
        path = certificate(hq, JULY)
        hq.ctl("keys", "rotate")
        fr.ctl("keys", "rotate")
        qc.start()
        wait_until(lambda: column(hq.ask("days.show", date=JULY), "problem")["qc"] == "late",
                   HEARD, "the late tally")
        be = f.join("be", listen=False)  # never saw that day
        f.agree()
        for node in (fr, qc, be):
            equal(bytes_of(certificate(node, JULY)), bytes_of(path))
            equal(node.ctl("dues", JULY, "fr")[1], hq.ctl("dues", JULY, "fr")[1])
        equal(be.feeds()["be"][1], 1)
        equal({row["chapter"]: row["amount"] for row in lu.json("dues", JULY)["rows"]},
              {"fr": 31 * 1235, "lu": 7 * 1235 - 10000, "qc": 4 * 1235})
        equal({row["key"]: row["memberships"] for row in
               be.json("counts", "--at", JULY, "--by", "country")["rows"]}, {"FR": 44, "TV": 1})

        nobody = Node(f, "nobody")
        said = nobody.json("certificate", path, "--federation", hq.status()["node"]["federation"])
        equal([said[key] for key in ("valid", "memberships", "signed_by", "counted_by_hq")],
              [True, 45, ["fr", "lu"], ["qc"]])
        refused(nobody, ["certificate", path, "--federation", "0" * 16], "a federation with a different fingerprint")
        check(b"\x94\xa2TV" not in bytes_of(path), "it names a country")
        check("45 memberships" in subprocess.check_output([sys.executable, CHECKER, path], text=True),
              "the second program")
        f.verify_all()
        f.check_logs()


def test_three_months_without_hq():
    with Dated() as f:
        fr = f.join("fr")
        fill(fr, 40, joined="2030-03-15")
        for expires in ("2031-06-30", "2031-07-31", "2031-08-31"):
            fill(fr, 1, expires=expires, joined="2031-01-01")
        f.agree()
        f.hq.stop()
        f.pass_to(JULY)
        fill(fr, 40, joined=JULY)
        fr.kill()
        f.pass_to("2031-09-04")
        fr.start()
        fill(fr, 5, joined="2031-09-04")
        f.hq.start()
        equal([f.signed(date)["memberships"] for date in (JULY, AUGUST, SEPTEMBER)], [42, 81, 80])
        day = f.signed(SEPTEMBER)
        equal([column(day, key)["fr"] for key in ("compared", "changed_since", "at")],
              [None, 5, SEPTEMBER + "T00:00:00Z"])
        trend = f.hq.json("counts", "--trend", "--by", "chapter")
        equal([(p["date"], p["memberships"], p["source"]) for p in trend["points"][::15]],
              [("2030-04-01", 40, "joined"), (JULY, 42, "tallies")])
        equal((trend["series"][0]["memberships"][-3:], trend["doubling_months"]), ([42, 81, 80], None))
        f.pass_to("2032-07-01")
        members = f.signed("2032-07-01")["members"]
        equal((members, f.hq.ask("trend")["doubling_months"]), (85, 12))
        f.check_logs()


def test_wrong_clocks():
    with Dated(begins="2031-06-30 23:55") as f:
        ahead, behind = f.join("fr"), f.join("lu")
        fill(ahead, 3, expires="2031-07-10")
        f.all_current()
        ahead.stop()
        f.set_wrong("fr", 3600)
        f.hq.stop()
        fill(ahead.start(), 1)  # it counts, too early
        f.hq.start()
        wait_until(lambda: f.files_contain("fr", "event=count_was_early"), HEARD, "HQ denies it")
        f.set_wrong("fr", 45 * DAY_S)
        f.set_wrong("lu", -3 * DAY_S)
        equal(ahead.json("members", "lapse")["lapsed"], 0)
        fill(ahead, 1)
        f.set_wrong("fr", 1800)  # close enough to be trusted, so its next change is dated late
        fill(ahead, 1)
        fill(behind, 2)

        fill(f.hq, 1, expires="2031-07-10")
        f.set_wrong("hq", 35 * DAY_S)
        equal(f.hq.json("members", "lapse")["lapsed"], 0)
        check("jumped" in alarms(f.hq), alarms(f.hq))
        equal(f.hq.ask("days.show", date=JULY)["opened"], None)
        f.set_wrong("hq", 300)
        day = f.signed(JULY)
        equal(column(day, "memberships"), {"fr": 6, "hq": 1, "lu": 2})
        equal(column(day, "at"), {"fr": day["opened"], "hq": day["opened"], "lu": None})
        check("If HQ's clock was ahead" in f.hq.ctl("days", "close", JULY)[2], "no warning")
        f.check_logs()


def test_a_false_tally_is_seen_everywhere():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        fill(fr, 5)
        f.agree()
        f.hq.stop()
        f.pass_to(JULY)
        fill(fr, 1)
        fr.stop()
        with open(os.path.join(fr.dir, "db", "data.mdb"), "r+b") as file:  # its operator's work
            data = file.read()
            true = re.search(rb"\x93\xc4\x10.{16}\x9f\x05\0{14}\x91\x94\xa2FR\x05\0\0", data, re.S)[0]
            false = true.replace(b"\xa2FR", b"\xa2DE")
            file.seek(0)
            file.write(data.replace(true, false).replace(hashlib.sha256(true).digest(),
                                                         hashlib.sha256(false).digest()))
        f.hq.start()
        fr.start()
        for node in (f.hq, lu):
            wait_until(lambda: column(f.signed(JULY, ["fr"], node), "compared").get("fr") is False,
                       HEARD, "different at " + node.code)
        refused(f.hq, ["days", "close", JULY], "--without fr")
        f.hq.ctl("days", "close", JULY, "--without", "fr")
        equal([row["key"] for row in f.hq.json("counts", "--at", JULY, "--by", "country")["rows"]],
              ["FR"])


def test_who_hears_of_days_after_they_were():
    with Dated() as f:
        fr = f.join("fr")
        member, = fill(fr, 1)
        fill(fr, 1, expires="2031-06-29")
        f.agree()
        fr.stop()
        f.hq.ctl("days", "declare", "2031-06-28")
        f.hq.ctl("days", "declare", JULY, "--for", "election")
        f.hq.stop()
        f.pass_to(JULY)
        fr.start().ctl("members", "lapse")  # counts the first, and lapses one
        f.hq.start()
        check(column(f.signed("2031-06-28"), "at")["fr"] > JULY, "it is not said to be late")
        f.signed(JULY)
        f.hq.ctl("roll", "check", fr.ctl("roll", "prove", JULY, member)[1])


def test_a_machine_that_was_set_back_counts_again():
    with Dated() as f:
        fr = f.join("fr")
        fill(fr, 2)
        fr.stop()
        shutil.copytree(fr.dir, fr.dir + ".old", ignore=shutil.ignore_patterns("*.sock"))
        fill(fr.start(), 3)
        f.agree()
        fr.stop()
        f.hq.stop()
        shutil.rmtree(fr.dir)
        os.rename(fr.dir + ".old", fr.dir)
        fit_marker(fr.dir)
        f.pass_to(JULY)
        fr.start().ctl("members", "lapse")  # counts two
        f.hq.start()
        wait_until(lambda: fr.feeds()["fr"][0] == 2, HEARD, "it has recovered")
        f.pass_to(JULY + " 00:30")
        fr.ask("version")
        equal(f.signed(JULY)["memberships"], 5)


def test_a_full_chapter_signs_and_a_revoked_one_is_left_out():
    with Dated() as f:
        fr, lu = f.join("fr", token=f.invite("fr", "--records-max", "21")), f.join("lu")
        equal(sum(fr.add(name="M")["ok"] for _ in range(20)), 18)
        fill(lu, 3)
        f.agree()
        f.hq.ctl("chapters", "revoke", "lu")
        f.pass_to(JULY)
        equal(column(f.signed(JULY), "memberships"), {"fr": 18, "hq": 0})
        equal(f.hq.json("counts")["revoked"], 3)


def test_a_roll():
    date = "2031-06-28"
    with Dated() as f:
        fr, lu, nobody = f.join("fr"), f.join("lu"), Node(f, "nobody")
        f.hq.ctl("days", "declare", date, "--for", "election")
        ids = fill(fr, 600)
        pending, = fill(fr, 1, status="pending")
        fill(lu, 1, email="one@example.lu")
        f.agree()
        f.pass_to(date)
        after, = fill(fr, 1)
        f.signed(date)
        f.hq.ctl("days", "close", date)
        path = certificate(f.hq, date)
        f.agree()
        for member in (pending, after):
            refused(fr, ["roll", "prove", date, member], "not on the voter roll")
        equal(lu.json("roll", "quorum", date, "10%")["quorum"], 61)
        equal(lu.ctl("roll", "export", date, "--for", "belenios")[1], "one@example.lu\n")
        listed = [place["id"] for place in fr.json("roll", "export", date)]
        check(sorted(listed) == sorted(ids) and listed != ids, "the roll, in another order")

        before = fr.ctl("roll", "prove", date, listed[0])[1]
        fr.ctl("members", "erase", listed[1], "--wait", str(CLEARED), timeout=2 * CLEARED)
        check(uuid.UUID(listed[1]).bytes not in bytes_of(os.path.join(fr.dir, "db", "data.mdb")),
              "who was erased is still on the roll")
        equal(fr.json("roll", "export", date)[1], {"number": 2})
        equal(fr.ctl("roll", "prove", date, listed[0])[1], before)
        for at in (0, 2, 255, 256, 511, 512, 599):
            line = fr.ctl("roll", "prove", date, listed[at])[1]
            equal(lu.json("roll", "check", line)["number"], at + 1)
            equal(nobody.json("roll", "check", line, "--certificate", path)["of"], 600)
        for at in range(12, 36):  # date, chapter, number and kind; unit_day changes all
            wrong = before[:at] + "AB"[before[at] == "A"] + before[at + 1:]
            refused(lu, ["roll", "check", wrong], "not valid: ")
            refused(nobody, ["roll", "check", wrong, "--certificate", path], "not valid: ")
        f.check_logs()


if __name__ == "__main__":
    main(test_the_warning_of_lapses_follows_the_members, test_declared_again,
         test_a_day_with_dues, test_three_months_without_hq, test_wrong_clocks,
         test_a_false_tally_is_seen_everywhere, test_who_hears_of_days_after_they_were,
         test_a_machine_that_was_set_back_counts_again,
         test_a_full_chapter_signs_and_a_revoked_one_is_left_out, test_a_roll)
