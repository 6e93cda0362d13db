# SPDX-License-Identifier: MPL-2.0
"""Test corrections of count dates and rates, amounts of money, quorums and voter lists."""

import json
import os
import pty
import select
import subprocess
import uuid

from dated import Dated
from days_test import bytes_of, column, equal, fill, refused
from federation import HEARD, MENDED, check, main, wait_until
from lapse_test import hold_lapses

VOTE, JULY = "2031-06-28", "2031-07-01"
LARGE = 33000  # more rows than HQ reads for its own counts before it ends the turn
ISO_4217 = "/usr/share/iso-codes/json/iso_4217.json"


def has(text, *parts):
    text = " ".join(text.split())
    check(all(part in text for part in parts), "%r is not in %r" % (parts, text))


def invalid(node, words, part):
    code, out, err = node.ctl(*words, check=False)
    check(code == 2 and part in err, "%s: exit %d: %s%s" % (words, code, out, err))


def rates(currency, amount):
    return ["--currency", currency, "--rate", "individual=" + amount]


def dates(node):
    return {day["date"]: day["for"] for day in node.json("days", "list")}


def confirm(node, words, answer, meanwhile=lambda: None):
    """Answer a command's question on a terminal.  Return the exit code and the output."""
    terminal, inside = pty.openpty()
    seen = bytearray()

    def shows(text):
        if select.select([terminal], [], [], 0)[0]:
            seen.extend(os.read(terminal, 65536))
        return text in seen

    with subprocess.Popen([os.path.join(node.bin, "chapterctl"), "-s", node.socket, *words],
                          stdin=inside, stdout=inside, stderr=inside) as process:
        try:
            wait_until(lambda: shows(b"[y/N]"), HEARD, "the question")
            meanwhile()
        finally:
            os.write(terminal, answer.encode() + b"\n")
    os.write(inside, b"(end)")
    wait_until(lambda: shows(b"(end)"), HEARD, "the output")
    os.close(inside)
    os.close(terminal)
    return process.returncode, seen.decode()


def restore_hq(f, backup):
    f.hq.stop()
    os.rename(f.hq.dir, f.hq.dir + ".lost")
    f.daemon("restore", backup, "--dir", f.hq.dir)
    f.hq.start()


def recover_hq(f):
    f.agree()
    f.hq.stop()
    f.daemon("recover", "--dir", f.hq.dir, stdin=f.recovery_key)
    f.hq.start()
    wait_until(lambda: f.hq.feeds()["hq"][0] == 2, MENDED, "HQ's next epoch")


def test_withdrawing():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        refused(hq, ["days", "withdraw", JULY], "nothing is declared")
        refused(hq, ["days", "withdraw", VOTE], "not a count date")
        hq.ctl("days", "declare", VOTE, "--for", "election", *rates("EUR", "5"))
        hq.ctl("days", "declare", JULY, *rates("EUR", "5"))
        f.agree()
        refused(fr, ["days", "withdraw", VOTE], "only HQ")
        equal(hq.json("days", "withdraw", VOTE), {"date": VOTE, "still_counted": False})
        has(hq.ctl("days", "withdraw", JULY)[1], "remains a count date")
        f.agree()
        equal(dates(fr), {JULY: None})
        refused(fr, ["days", "show", VOTE], "HQ has withdrawn it")
        day = hq.json("days", "declare", VOTE, "--for", "report")
        equal((day["for"], day["rates"]), ("report", None))
        f.agree()
        equal(dates(fr), {VOTE: "report"})

        f.pass_to("2031-06-27 23:00")
        equal(confirm(hq, ["days", "withdraw", VOTE], "n")[0], 1)
        equal(confirm(hq, ["days", "withdraw", VOTE], "y")[0], 0)
        refused(hq, ["days", "declare", VOTE], "at least 7 days")
        f.pass_to(JULY)
        equal(f.signed(JULY)["rates"], None)
        equal(dates(hq), {JULY: None, "2031-08-01": None})
        refused(hq, ["days", "withdraw", JULY], "already begun")
        f.check_logs()


def test_corrections_under_a_wrong_clock():
    with Dated() as f:
        hq = f.hq
        f.join("fr")
        hq.ctl("days", "declare", VOTE, *rates("EUR", "5"))
        f.agree()
        for days in (-30, 30):
            f.set_wrong("hq", days * 86400)
            refused(hq, ["days", "withdraw", VOTE], "cannot tell whether that date has begun")
            day = hq.json("days", "declare", VOTE, *rates("EUR", str(100 + days)))
            equal(day["former_rates"][-1]["until"][:10], "2031-06-20")


def test_an_offline_chapter_forgets_the_rolls_of_withdrawn_dates():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        member, = fill(fr, 1)
        for date in (VOTE, JULY):
            hq.ctl("days", "declare", date, "--for", "election")
        f.agree()
        fr.stop()
        for date in (VOTE, JULY):
            hq.ctl("days", "withdraw", date)
        hq.stop()
        f.pass_to(JULY)
        fill(fr.start(), 1)  # counts both dates first
        place = b"\x01" + uuid.UUID(member).bytes

        def rolls():
            fr.ctl("compact")
            data = bytes_of(os.path.join(fr.dir, "db", "data.mdb"))
            return [date for date in (VOTE, JULY)
                    if place in data.partition(b"roll.%s." % date.encode())[2][:200]]

        equal(rolls(), [VOTE, JULY])
        hq.start()
        day = f.signed(JULY)
        equal((day["memberships"], column(day, "roll")["fr"]), (1, None))
        equal(rolls(), [])
        check(not f.files_contain("fr", "event=count_was_early"), "the log blames the clock")


def test_changing_rates():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        fill(fr, 10)
        hq.ctl("days", "declare", VOTE, "--for", "election", *rates("EUR", "1250"))
        f.pass_to("2031-06-26")
        hq.ctl("days", "declare", VOTE, *rates("EUR", "12.50"))
        refused(hq, ["days", "declare", VOTE, "--for", "dues"], "purpose of an election")
        refused(hq, ["days", "declare", JULY, "--for", "election"], "at least 7 days")
        refused(hq, ["days", "declare", "2031-06-01", *rates("EUR", "1")], "at least 7 days")
        f.agree()
        f.pass_to(VOTE)
        f.signed(VOTE)
        for _ in range(2):
            hq.ctl("days", "declare", VOTE, *rates("IDR", "25,000,000"))
        code, text = confirm(hq, ["days", "close", VOTE], "y")
        equal(code, 0)
        has(text.partition("[y/N]")[0], "25000000.00 per individual")
        refused(hq, ["days", "declare", VOTE, *rates("EUR", "1")], "is closed")
        f.agree()
        day = fr.json("days", "show", VOTE)
        equal((day["for"], day["rates"]["individual"]), ("election", 2500000000))
        equal([(x["until"][:10], x["currency"], x["rates"]["individual"])
               for x in day["former_rates"]], [("2031-06-26", "EUR", 125000), (VOTE, "EUR", 1250)])
        for words in (["days", "show", VOTE], ["dues", VOTE, "fr"]):
            has(fr.ctl(*words)[1], "HQ changed the rates on 2031-06-26", "1250.00 per individual")
        has(fr.ctl("dues", VOTE)[1], "HQ is owed 250000000.00 IDR")
        equal(fr.ctl("days", "list")[1].splitlines()[1].split()[-1], VOTE)
        equal(fr.ctl("--csv", "days", "list")[1].splitlines()[1], VOTE + ",election,closed,10,,10")

        f.pass_to(JULY)
        f.signed(JULY)
        has(hq.ctl("days", "declare", JULY, *rates("JPY", "9" * 15))[1], "there were no dues")
        refused(hq, ["days", "close", JULY], "too large")
        refused(hq, ["days", "close", JULY, "--dry-run"], "too large")
        hq.ctl("days", "declare", JULY, *rates("JPY", "1"))
        code, text = confirm(hq, ["days", "close", JULY], "y",
                             lambda: hq.ctl("days", "declare", JULY, *rates("JPY", "9" * 14)))
        equal(code, 1)
        has(text, "has just changed the rates")
        hq.ctl("days", "close", JULY)
        equal(hq.json("dues", JULY)["total"], 10 * int("9" * 14))
        f.check_logs()


def test_expired_members_are_reported():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        hq.ctl("members", "year", "grace_days=30")
        fr.ctl("members", "year", "grace_days=0")
        fill(fr, 20, expires="2031-06-30")
        fill(lu, 2, expires="2031-06-30")
        fill(lu, 1, expires=JULY)
        fill(lu, 1, expires="2031-06-30", status="lapsed")
        hq.ctl("days", "declare", JULY, "--for", "election", *rates("EUR", "10"))
        f.pass_to("2031-06-30")
        hold_lapses(fr)
        f.agree()
        lu.stop()
        f.pass_to(JULY)
        f.signed(JULY, missing=["lu"])
        notes = ["fr: the dues include 20 memberships that had expired",
                 "lu: the dues include 2 memberships that had expired"]
        table = ["lu 3 30.00 count missing", "fr 20 200.00 expired: 20"]
        has(hq.ctl("days", "close", JULY, "--without", "lu")[1], *table)
        f.agree()
        for node in (hq, fr):
            has(node.ctl("days", "show", JULY)[1], *table)
            has(node.ctl("--csv", "days", "show", JULY)[2], "fr: expired: 20")
            has(node.ctl("roll", "quorum", JULY, "50")[1], "expired before the count date: 22")
            has(node.ctl("dues", JULY)[1], *notes)
            _, out, err = node.ctl("--csv", "dues", JULY)
            has(err, *notes)
            check("expired" not in out, out)
            has(node.ctl("dues", JULY, "lu")[1], notes[1], "that HQ had received")
            equal([row["lapses_waiting"] for row in node.json("dues", JULY)["rows"]], [20, 2])
            equal(node.json("days", "show", JULY)["lapses_waiting"], 22)
            equal(node.json("roll", "quorum", JULY, "50")["lapses_waiting"], 22)
        has(fr.ctl("roll", "export", JULY)[2], "expired before the count date: 20")


def test_an_unknown_number_of_expired_members_is_not_zero():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        lu.ctl("tiers", "set", "expires=chapter")
        fill(fr, 1)
        fill(lu, 2, expires="2031-06-30")
        hq.ctl("days", "declare", JULY, *rates("EUR", "10"))
        f.agree()
        lu.stop()
        f.pass_to(JULY)
        f.signed(JULY, missing=["lu"])
        note = "lu: it is not known whether the count includes expired memberships"
        has(confirm(hq, ["days", "close", JULY, "--without", "lu"], "y")[1].partition("[y/N]")[0],
            "lu 2 20.00 count missing")
        f.agree()
        equal(fr.json("days", "show", JULY)["lapses_unknown"], ["lu"])
        for words in (["dues", JULY], ["dues", JULY, "lu"], ["roll", "quorum", JULY, "50"]):
            has(fr.ctl(*words)[1], note)
            has(fr.ctl("--csv", *words)[2], note)
            equal(fr.json(*words)["lapses_unknown"], ["lu"])
        equal(fr.json("dues", JULY, "fr")["lapses_unknown"], [])


def test_hq_counts_large_chapters_in_several_turns():
    with Dated() as f:
        f.hq.ctl("members", "year", "grace_days=5")
        for code, count in (("fr", LARGE), ("lu", 3)):
            fill(f.join(code), count, expires="2031-06-30")
        f.join("qc")
        f.agree()
        for code in ("fr", "lu"):
            f.nodes[code].stop()
        f.pass_to(JULY)
        equal(column(f.signed(JULY, missing=["fr", "lu"]), "lapses_waiting"),
              {"fr": LARGE, "hq": 0, "lu": 3, "qc": 0})


def test_voters_and_quorum():
    spellings = [["ann@example.org", "Ann@EXAMPLE.org", "ann@example.org\u00a0"],
                 ["b@b\u00fccher.example", "b@xn--bcher-kva.example", "b@BU\u0308CHER.example."],
                 ["b@bucher.example"], ["ann+vote@example.org"], ["ann@-invalid-.example"]]
    refused_by_belenios = ["zo\u00e9@example.org", "ZOE\u0301@example.org", "o'neil@example.org",
                           "ann@localhost", "ann@example.o", "ann@example.c0m", "ann@exa_mple.org"]
    with Dated() as f:
        hq = f.hq
        f.join("fr")
        for number, email in enumerate(sum(spellings, refused_by_belenios)):
            fill(hq, 1, name="Voter %d" % number, email=email)
        fill(hq, 31)
        gone = fill(hq, 1, email="gone@example.org") + fill(hq, 1, kind="affiliate")
        fill(hq, 1, kind="organization", email="club@example.org")
        hq.ctl("days", "declare", VOTE, "--for", "election")
        f.agree()
        f.pass_to(VOTE)
        f.signed(VOTE)
        hq.ctl("days", "close", VOTE)
        for member in gone:
            hq.ctl("members", "remove", member)

        def quorum(*words):
            return hq.json("roll", "quorum", VOTE, *words)["quorum"]

        equal([quorum(share) for share in ("1/3", "2/3", "1/7", "1/1", "33.34%", "25")],
              [16, 32, 7, 48, 17, 12])
        equal(quorum("1/1", "--kind", "individual", "--kind", "organization"), 49)
        for share in ("0/3", "4/3", "1/0", "0/0", "1/", "/3", "1/3%", "1/3/3", "1/" + "9" * 30):
            invalid(hq, ["roll", "quorum", VOTE, share], "is not a share")
        invalid(hq, ["roll", "quorum", VOTE, "1/3", "--kind", "club"], "not a kind")

        export = ["roll", "export", VOTE, "--for", "belenios"]
        code, out, err = hq.ctl(*export, check=False)
        equal(code, 4)
        equal(len(out.splitlines()), len(spellings))
        for group in spellings:
            equal(sum(line in group for line in out.splitlines()), 1)
        check(out.isascii(), out)
        has(err, "leaves out 1 organization", "counts 48 voters", "has 5 addresses",
            "1 voter has been removed", "31 voters have no usable", "4 voters have the same",
            "7 voters have an e-mail address that Belenios refuses")
        reasons = [member.get("left_out") for member in hq.json(*export)]
        equal([reasons.count(x) for x in (None, "kind", "removed", "no-address", "shared-mailbox")],
              [5, 1, 2, 38, 4])
        equal(hq.ctl(*export, "--kind", "organization"), (0, "club@example.org\n", ""))
        _, out, err = hq.ctl("roll", "export", VOTE)
        equal(len(out.splitlines()), 1 + 50)
        has(err, "includes 1 organization", "5 voters have the same")
        check("Belenios" not in err, err)


def test_money():
    with Dated() as f:
        hq = f.hq

        def income(amount, currency, source="grant"):
            return ["funding", "add", "source=" + source, "year=2031", "amount=" + amount,
                    "currency=" + currency]

        invalid(hq, income("1", "ERU"), "not a currency code")
        invalid(hq, ["days", "declare", JULY, *rates("YEN", "900")], "not a currency code")
        invalid(hq, ["days", "declare", JULY, *rates("EUR", "9" * 14)], "15 digits")
        for amount, currency in (("25,000", "IDR"), ("25.000", "IDR"), ("1,250", "KWD"),
                                 ("2,50,000", "INR"), ("1,000,00", "EUR"), ("1.000.00", "EUR"),
                                 ("0,100.5", "EUR"), ("1,250.", "EUR"), ("12,", "EUR"),
                                 ("1 000.000,5", "EUR"), ("25 00", "JPY"), ("1,250.500", "EUR")):
            invalid(hq, income(amount, currency), "not a valid amount")
        invalid(hq, income("-25.000", "IDR"), "write -25000 without")
        for amount, cents in (("12,50", 1250), ("-1.250,5", -125050), ("1 250.50", 125050),
                              ("25.000.000", 2500000000), ("25.000,00", 2500000), ("12.", 1200),
                              ("25\u202f000\u202f000,00", 2500000000), ("25\u00a0000", 2500000)):
            day = hq.json("days", "declare", JULY, *rates("IDR", amount))
            equal(day["rates"]["individual"], cents)
        has(hq.ctl(*income("1.250", "KWD"))[2], "read as a decimal point")
        equal(hq.ctl(*income("25,000,000", "IDR"))[2], "")
        hq.ctl(*income("-1,250.50", "EUR", source="-5"))
        equal([line.split(",", 2)[2] for line in hq.ctl("--csv", "funding", "list")[1].split()[1:]],
              ["\"'-5\",EUR,-1250.50", "grant,IDR,25000000.00", "grant,KWD,1.250"])
        with open(ISO_4217, encoding="utf-8") as file:
            for currency in json.load(file)["4217"]:
                day = hq.ask("days.declare", date=JULY, currency=currency["alpha_3"],
                             rates={"individual": 1})
                equal(day["currency"], currency["alpha_3"])


def test_a_restored_hq_gets_its_corrections_back():
    with Dated() as f:
        hq = f.hq
        f.join("fr")
        backup = os.path.join(f.dir, "backup")
        hq.ctl("days", "declare", VOTE, "--for", "election")
        hq.ctl("days", "declare", JULY, *rates("EUR", "1250"))
        hq.ctl("backup", backup)
        hq.ctl("days", "withdraw", VOTE)
        hq.ctl("days", "declare", JULY, *rates("EUR", "12.50"))
        f.agree()
        restore_hq(f, backup)
        wait_until(lambda: [(day["date"], day["rates"] and day["rates"]["individual"])
                            for day in hq.ask("days.list")["days"]] == [(JULY, 1250)],
                   HEARD, "the corrections")


def test_large_rates_stay_final_after_a_restore_of_hq():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        fill(fr, 2)
        backup = os.path.join(f.dir, "backup")
        hq.ctl("days", "declare", VOTE, *rates("IDR", "99,000,000"))
        f.agree()
        f.pass_to(VOTE)
        f.signed(VOTE)
        hq.ctl("backup", backup)
        hq.ctl("days", "declare", VOTE, *rates("IDR", "25,000,000"))
        hq.ctl("days", "close", VOTE)
        f.agree()
        restore_hq(f, backup)
        recover_hq(f)
        f.agree()
        refused(hq, ["days", "declare", VOTE, *rates("IDR", "99,000,000")], "is closed")
        for node in (hq, fr):
            dues = node.json("dues", VOTE)
            equal((dues["total"], dues["closed_twice"]), (5000000000, False))


def test_a_statement_mentions_a_second_result():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        fill(fr, 2)
        backup = os.path.join(f.dir, "backup")
        hq.ctl("days", "declare", VOTE, *rates("IDR", "99,000,000"))
        f.agree()
        f.pass_to(VOTE)
        f.signed(VOTE)
        f.agree()
        hq.ctl("backup", backup)
        lu.stop()
        hq.ctl("days", "declare", VOTE, *rates("IDR", "25,000,000"))
        hq.ctl("days", "close", VOTE)
        f.agree()
        fr.stop()
        restore_hq(f, backup)
        lu.start()
        recover_hq(f)
        f.pass_to(VOTE + " 00:30")  # HQ stops waiting for an earlier result
        hq.ctl("days", "close", VOTE)
        fr.start()
        wait_until(lambda: fr.json("dues", VOTE)["closed_twice"], MENDED, "the second result")
        has(fr.ctl("dues", VOTE, "fr")[1], "HQ is owed 50000000.00 IDR", "HQ signed two results")

        def told(key):
            return [row for row in hq.ask("status")[key] if row["code"] == "closed-twice"]
        wait_until(lambda: "including fr" in str(told("alarms")), MENDED, "the alarm at HQ")
        has(hq.ctl("days", "show", VOTE)[1], "HQ signed two results", "declare a new count date")
        check(not lu.json("dues", VOTE)["closed_twice"], "lu has only HQ's result")
        f.pass_to("2031-07-07")
        f.signed(JULY)
        equal((len(told("alarms")), len(told("notices"))), (0, 1))
        hq.ctl("days", "close", JULY)
        equal(told("notices"), [])


if __name__ == "__main__":
    main(test_withdrawing, test_an_offline_chapter_forgets_the_rolls_of_withdrawn_dates,
         test_changing_rates, test_expired_members_are_reported, test_voters_and_quorum,
         test_hq_counts_large_chapters_in_several_turns, test_money,
         test_a_restored_hq_gets_its_corrections_back, test_corrections_under_a_wrong_clock,
         test_an_unknown_number_of_expired_members_is_not_zero,
         test_large_rates_stay_final_after_a_restore_of_hq,
         test_a_statement_mentions_a_second_result)
