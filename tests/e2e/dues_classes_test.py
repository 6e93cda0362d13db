# SPDX-License-Identifier: MPL-2.0
"""Test dues and elections by member class and for paid-up members, and payment details."""

import os

from dated import Dated
from days_test import bytes_of, column, equal, fill, refused
from dues_test import has, invalid
from federation import HEARD, MENDED, Failed, check, main, wait_until

DAY, LATER = "2031-06-28", "2031-07-15"
EXPIRED = "2031-06-27"
IEEE_CLASSES = ["student=no-vote", "associate=no-vote", "senior=vote", "fellow=vote"]
IEEE_RATES = ["--currency", "USD", "--rate", "chapter=-2000", "--rate", "individual=-3",
              "--rate", "senior=-4", "--rate", "fellow=-4", "--rate", "affiliate=-1.50"]


def by_class(figures):
    return {row["class"]: (row["memberships"], row["expired"]) for row in figures["classes"]}


def roll(node):
    return {member["id"] for member in node.json("roll", "export", DAY)}


def test_the_formula_of_ieee():
    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        invalid(hq, ["days", "declare", DAY, *IEEE_RATES], "a declared class")
        hq.ctl("classes", "set", *IEEE_CLASSES)
        has(hq.ctl("days", "declare", DAY, "--for", "election", *IEEE_RATES)[1],
            "-2000.00 per chapter", "-4.00 per senior", "without a vote: associate, student")
        f.agree()
        voters = fill(fr, 7) + fill(fr, 3, member_class="senior")
        voters += fill(fr, 1, member_class="fellow")
        students = fill(fr, 5, member_class="student") + fill(fr, 2, member_class="associate")
        affiliates = fill(fr, 4, kind="affiliate")
        fill(fr, 2, member_class="senior", status="lapsed")
        fill(lu, 2, member_class="student")
        f.agree()
        by_hand = -(200000 + (7 + 5 + 2) * 300 + (3 + 1) * 400 + 4 * 150)
        for node in hq, fr:
            equal(node.ask("dues.estimate", date=DAY, chapter="fr")["total"], by_hand)
        try:
            check(not lu.ask("dues.estimate", date=DAY, chapter="fr"), "lu sees no classes of fr")
        except Failed as refusal:
            has(str(refusal), "does not have the figures of fr")

        f.pass_to(DAY)
        day = f.signed(DAY)
        fr.ctl("members", "edit", students[0], "member_class=senior")  # too late for this date
        equal(by_class(day), {None: (11, 0), "associate": (2, 0), "fellow": (1, 0),
                              "senior": (3, 0), "student": (7, 0)})
        equal((column(day, "classes_at_hq"), day["without_classes"]),
              ({"fr": None, "hq": None, "lu": None}, []))
        refused(hq, ["days", "close", DAY, "--without", "fr"], "has signed")
        refused(hq, ["classes", "set", "senior="], "has a rate on " + DAY)
        hq.ctl("days", "close", DAY)
        hq.ctl("classes", "set", "senior=", "student=vote")
        f.agree()

        statements = {node.ctl("dues", DAY, "fr")[1] for node in (hq, fr, lu)}
        equal(len(statements), 1)
        has(statements.pop(), "senior 3 4.00 12.00", "chapter 1 2000.00", "HQ owes 2064.00 USD")
        dues = lu.json("dues", DAY)
        equal([row["amount"] for row in dues["rows"]], [by_hand, -200600])
        equal(sum(item["amount"] for item in dues["items"]), dues["total"])
        quorum = lu.json("roll", "quorum", DAY, "1/2")
        equal((quorum["voters"], quorum["quorum"]), (11, 6))
        equal(roll(fr), {*voters, *affiliates})
        refused(fr, ["roll", "prove", DAY, students[0]], "no right to vote")
        proof = fr.json("roll", "prove", DAY, voters[-1])["line"]

        paths = [os.path.join(f.dir, name) for name in ("hq.cert", "lu.cert", "plain.cert")]
        has(hq.ctl("counts", "certificate", DAY, "-o", paths[0], "--detailed")[2],
            "only one member")
        lu.ctl("counts", "certificate", DAY, "-o", paths[1], "--detailed")
        lu.ctl("counts", "certificate", DAY, "-o", paths[2])
        equal(bytes_of(paths[0]), bytes_of(paths[1]))
        check(b"student" not in bytes_of(paths[2]), "the ordinary certificate has no classes")
        audited = lu.json("certificate", paths[0])
        equal(([row["amount"] for row in audited["rows"]], by_class(audited), audited["no_vote"]),
              ([by_hand, None, -200600], by_class(day), ["associate", "student"]))
        for path in paths:
            lu.ctl("roll", "check", proof, "--certificate", path)
        f.check_logs()


def test_paid_up_members_at_a_chapter_that_was_offline():
    """The chapter counts before it learns who may vote, and keeps its end dates to itself."""
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=vote")
        hq.ctl("days", "declare", DAY, "--for", "election")
        f.agree()
        fr.ctl("tiers", "set", "expires=chapter")
        paid = fill(fr, 3, expires=DAY) + fill(fr, 1)
        fill(fr, 2, member_class="student")
        fr.ctl("members", "year", "grace_days=30")
        late = fill(fr, 8, expires=EXPIRED)
        f.agree()
        fr.stop()
        hq.ctl("classes", "set", "student=no-vote")
        hq.ctl("days", "declare", DAY, "--paid-up", "--currency", "EUR", "--rate", "individual=10",
               "--rate", "student=4")
        f.pass_to("2031-06-25")
        refused(hq, ["days", "declare", DAY, "--no-paid-up"], "who may vote")
        refused(hq, ["classes", "set", "student="], "--currency EUR --rate student=")
        hq.ctl("classes", "set", "student=vote")  # too late for this election
        hq.stop()
        f.pass_to(DAY + " 03:00")
        fr.start().ctl("members", "edit", late[0], "expires=2032-06-27")
        backup = os.path.join(f.dir, "fr.backup")
        fr.ctl("backup", backup)  # with a roll that is not signed yet
        hq.start()
        f.pass_to(DAY + " 03:01")
        wait_until(lambda: hq.ctl("days", "open", DAY, check=False)[0] == 0, HEARD, "the opening")
        day = f.signed(DAY)
        equal((by_class(day), day["voters"]["individuals"]),
              ({None: (12, 8), "student": (2, 0)}, 4))
        equal(roll(fr), set(paid))
        has(hq.ctl("days", "show", DAY)[1], "OF THESE EXPIRED none 12 8")
        equal("expired" in fr.ctl("roll", "export", DAY)[2], False)  # none is on the roll
        refused(hq, ["days", "close", DAY, "--without", "fr"], "has signed")
        hq.ctl("days", "close", DAY)
        f.agree()
        row = fr.json("dues", DAY, "fr")["rows"][0]
        equal((row["amount"], row["not_billed"], row["lapses_waiting"]), (4 * 1000 + 2 * 400, 8, 0))
        quorum = fr.json("roll", "quorum", DAY, "100%")
        equal((quorum["voters"], quorum["lapses_waiting"]), (4, 0))

        fr.stop()
        os.rename(fr.dir, fr.dir + ".lost")
        f.daemon("restore", backup, "--dir", fr.dir)
        fr.start()
        f.hurry_until(lambda: fr.ctl("roll", "export", DAY, check=False)[0] == 0, MENDED,
                      "the roll")
        equal(roll(fr), set(paid))


def count_without_hq(f, node, date, missing=()):
    """Let a stopped chapter count by what it knew, after HQ has opened the date."""
    f.pass_to(date)
    f.signed(date, missing=[node.code, *missing])
    f.hq.stop()
    node.start().add(name="Later", status="pending")
    f.hq.start()
    return f.signed(date, missing)


def test_hq_uses_its_own_count_by_class():
    """fr counts before it learns that HQ has declared the class of one member again."""
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=vote")
        f.agree()
        fill(fr, 2)
        fill(fr, 1, member_class="student")
        hq.ctl("classes", "set", "student=")
        hq.ctl("days", "declare", DAY, "--for", "report")
        f.agree()
        f.hq_has_all()
        fr.stop()
        hq.ctl("classes", "set", "student=vote")
        hq.ctl("days", "declare", DAY, "--currency", "EUR", "--rate", "individual=10", "student=0")
        f.join("lu", start=False)
        hq.ctl("days", "declare", DAY, "--paid-up")
        day = hq.json("days", "show", DAY)
        equal(day["without_classes"], [])
        equal(day["former_rates"][0]["rates"], day["rates"])
        day = count_without_hq(f, fr, DAY, ["lu"])
        equal(by_class({"classes": column(day, "classes_at_hq")["fr"]}),
              {None: (2, 0), "student": (1, 0)})
        row, = (row for row in day["review"] if row["chapter"] == "fr")
        equal((row["reasons"], row["members"] - row["undated"]), (["classes-differ"], 1))
        has(hq.ctl("days", "show", DAY)[1], "fr signed none 3",
            "HQ counted none 2 (0 expired), student 1")
        equal(hq.ask("dues.estimate", date=DAY)["total"], 3000)
        equal(hq.ask("dues.estimate", date=DAY, without=["fr"])["total"], 2000)
        hq.ctl("days", "close", DAY, "--without", "fr,lu")
        f.agree(without=["lu"])
        equal(fr.json("dues", DAY, "fr")["total"], 2000)


def test_a_dropped_class_stays_without_a_vote():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=no-vote")
        hq.ctl("days", "declare", DAY, "--for", "election")
        f.agree()
        voters = fill(fr, 2)
        fill(fr, 3, member_class="student")
        f.pass_to(EXPIRED)
        has(hq.ctl("classes", "set", "student=")[2], "keep their voting rights")
        f.agree()
        f.pass_to(DAY)
        equal(f.signed(DAY)["voters"]["individuals"], 2)
        equal(roll(fr), set(voters))


def test_no_late_roll_after_a_private_renewal():
    """The chapter counts a first of the month, and learns only later of its election."""
    july = "2031-07-01"
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        fr.ctl("tiers", "set", "expires=chapter")
        late = fill(fr, 6, expires="2031-06-30")[0]
        f.agree()
        fr.stop()
        hq.ctl("days", "declare", july, "--for", "election", "--paid-up")
        hq.stop()
        f.pass_to(july + " 03:00")
        fr.start().ctl("members", "edit", late, "expires=2032-06-30")
        hq.start()
        wait_until(lambda: hq.ctl("days", "open", july, check=False)[0] == 0, HEARD, "the opening")
        equal(f.signed(july)["voters"]["individuals"], 0)
        refused(fr, ["roll", "export", july], "no valid voter roll")


def test_people_read_the_names_of_classes():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        name = "Membre bienfaiteur à titre familial"
        code = hq.json("classes", "set", name + "=no-vote")[0]["name"]
        for rate in "=3", "=4":
            hq.ctl("days", "declare", DAY, "--for=election", "--currency=EUR",
                   "--rate", code + rate)
        f.agree()
        fill(fr, 1, member_class=code)
        f.pass_to(DAY)
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        has(hq.ctl("days", "show", DAY)[1], "per " + name, "vote: " + name, name + " 1")
        for command in ["days", "show", DAY], ["dues", DAY], ["dues", DAY, "fr"]:
            text, data = hq.ctl(*command)[1], str(hq.json(*command))
            check(name in text and code not in text, text)
            check(code in data and name not in data, data)
        has(hq.ctl("--csv", "dues", DAY, "fr")[1], code)


def test_payment_details():
    with Dated() as f:
        hq, fr = f.hq, f.join("fr")
        fill(fr, 2)
        rates = ["--currency", "EUR", "--rate", "individual=10"]
        invalid(hq, ["days", "declare", DAY, "--payment", "cash"], "need a date with dues")
        invalid(hq, ["days", "declare", DAY, *rates, "--due", EXPIRED], "cannot be before")
        invalid(hq, ["days", "declare", DAY, *rates, "--payment", "x" * 1001], "at most 1000")
        equal(hq.json("days", "declare", DAY, *rates)["due"], "2031-07-28")
        hq.ctl("days", "declare", LATER, *rates)
        f.agree()
        f.pass_to(DAY)
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        refused(hq, ["days", "declare", DAY, *rates, "--due", LATER], "is closed")
        hq.ctl("days", "declare", DAY, "--payment", "IBAN XX00 1234\nBIC \x1b[31mABCD")
        hq.ctl("days", "declare", DAY, "--due", "2031-08-31")
        refused(fr, ["days", "declare", DAY, "--payment", "cash"], "only HQ")
        f.agree()
        text = fr.ctl("dues", DAY, "fr")[1]
        has(text, "reference DUES-20310628-FR", "due on 2031-08-31", "IBAN XX00 1234 BIC")
        check("\x1b" not in text and not fr.json("dues", DAY)["closed_twice"], text)
        later = fr.json("days", "show", LATER)
        equal((later["due"], later["payment"][:9]), ("2031-08-14", "IBAN XX00"))
        equal(hq.json("days", "declare", LATER, "--payment", "")["payment"], None)
        hq.ctl("days", "withdraw", LATER)
        equal(hq.json("days", "declare", LATER, *rates)["payment"], later["payment"])
        for own, wanted in (later["payment"], "New bank"), ("Cash", "Cash"):
            hq.ctl("days", "declare", DAY, "--payment", later["payment"])
            hq.ctl("days", "declare", LATER, "--payment", own)
            hq.ctl("days", "declare", DAY, "--payment", "New bank")
            equal(hq.json("days", "show", LATER)["payment"], wanted)


if __name__ == "__main__":
    main(test_the_formula_of_ieee, test_paid_up_members_at_a_chapter_that_was_offline,
         test_hq_uses_its_own_count_by_class, test_a_dropped_class_stays_without_a_vote,
         test_no_late_roll_after_a_private_renewal, test_payment_details,
         test_people_read_the_names_of_classes)
