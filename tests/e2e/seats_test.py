# SPDX-License-Identifier: MPL-2.0
"""Offices, income, the rules for chapters, and one person in two of them."""

import datetime

from dated import Dated
from federation import CLEARED, HEARD, Federation, check, main, wait_until

NO_ID = "00000000-0000-4000-8000-000000000001"


def day(after):
    return str(datetime.datetime.now(datetime.timezone.utc).date() + datetime.timedelta(after))


def add(node, noun, **fields):
    return node.json(noun, "add", *("%s=%s" % pair for pair in fields.items()))["id"]


def refused(node, exit_code, words, command):
    code, _, err = node.ctl(*command.split(), check=False)
    check(code == exit_code and words in err and "try:" in err, "%s: %d %s" % (command, code, err))


def holders(node, *options):
    return [office["holder"] for office in node.json("offices", "list", *options)]


def notices(node):
    return [notice["text"] for notice in node.status()["notices"]
            if notice["code"] != "grace-unset"]


def test_offices():
    with Federation() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        for year in (2093, 2091, 2092):
            add(hq, "offices", seat="trustee", holder="T%d" % year, appointed_by="IETF",
                begins="%d-07-01" % (year - 3), ends="%d-06-30" % year)
        chair = add(fr, "offices", seat="chair", holder="Quillebeuf")
        f.agree()
        f.hq_has_all()
        check(holders(hq) == holders(fr) == ["T2091", "T2092", "T2093", "Quillebeuf"], holders(hq))
        check(holders(lu) == ["T2091", "T2092", "T2093", None], holders(lu))
        check(not f.files_contain("lu", "Quillebeuf"), "an officer's name at a third chapter")
        check(holders(lu, "--expiring", "2092") == ["T2092"], "who leaves in a year")
        check(holders(hq, "--body", "Officers") == holders(hq, "--chapter", "fr") == ["Quillebeuf"],
              "of one body, of one chapter")
        check(not any(x["members"] for x in hq.status()["feeds"]), "offices count as members")

        refused(hq, 1, "hq has no term of office", "offices end " + chair)
        refused(fr, 1, "does not belong to a member", "members remove " + chair)
        refused(fr, 2, "did you mean holder", "offices add seat=a holdr=b")
        refused(fr, 2, "required", "offices add seat=a")
        refused(fr, 2, "valid date", "offices add seat=a holder=b ends=2091-02-29")
        refused(fr, 2, "before", "offices add seat=a holder=b ends=2001-01-01")
        refused(fr, 2, "too long", "offices add holder=b seat=" + "x" * 129)

        fr.ctl("offices", "end", chair)
        fr.kill()
        fr.start()
        check(holders(fr, "--chapter", "fr") == [] and "Quillebeuf" in holders(fr, "--all"), "ended")
        fr.ctl("offices", "remove", chair)
        wait_until(lambda: not any(f.files_contain(code, "Quillebeuf") for code in f.nodes),
                   CLEARED, "the name of a removed office is in no file", 0.2)
        f.verify_all()
        f.check_logs()


def test_terms_are_announced():
    with Federation() as f:
        end, after = day(30), day(31)
        seat = {"seat": "trustee", "holder": "Quillebeuf", "appointed_by": "IETF"}
        for ends in (end, end, day(400)):
            add(f.hq, "offices", begins="2020-01-01", ends=ends, **seat)
        text = f.hq.ctl("status")[1]
        check(end in text and "IETF" in text and "Quillebeuf" not in text, text)
        check(f.hq.status()["alarms"] == [], "nobody is woken up for it")
        for left in (2, 1, 0):
            check(len(notices(f.hq)) == left, "each needs a successor: %s" % notices(f.hq))
            add(f.hq, "offices", begins=after, ends=day(1000), **seat)


def test_every_ending_term_is_announced():
    with Federation() as f:
        for number in range(25):
            add(f.hq, "offices", seat="seat %d" % number, holder="Quillebeuf", begins="2020-01-01",
                ends=day(30))
        check(len(notices(f.hq)) == 25, notices(f.hq))


def test_a_full_shelf_comes_in_pages():
    with Federation() as f:
        fr = f.join("fr")
        fields = {"seat": "s" * 128, "body": "b" * 128, "holder": "h" * 256}
        for _ in range(2000 // 50):
            for _ in range(50):
                f.hq.control.send("offices.add", {"fields": fields})
            check(all(f.hq.control.receive(60)[1] == 0 for _ in range(50)), "added")
        refused(f.hq, 1, "2000 records", "offices add seat=a holder=b")
        add(fr, "offices", seat="chair", holder="last")
        f.agree()
        check("cursor" in fr.ask("offices.list"), "one page has all")
        check(holders(fr) == [fields["holder"]] * 2000 + ["last"], "all, and each once")


def test_funding():
    def sums(node, *options):
        return [(x["key"], x["currency"], x["amount"]) for x in node.json("funding", *options)["rows"]]

    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        add(hq, "funding", source="registry", year=2025, amount="30000000", currency="USD")
        add(hq, "funding", source="registry", year=2026, amount="0.1", currency="USD")
        add(hq, "funding", source="meetings", year=2026, amount="-0.05", currency="USD")
        yen = add(hq, "funding", source="meetings", year=2026, amount="700", currency="jpy")
        check(sums(hq) == [("meetings", "JPY", 700), ("meetings", "USD", -5),
                           ("registry", "USD", 3000000010)], sums(hq))
        check({"700", "-0.05", "30000000.10"} <= set(hq.ctl("funding")[1].split()), "as text")
        hq.ctl("funding", "remove", yen)
        check(sums(hq, "--by", "year") == [("2025", "USD", 3000000000), ("2026", "USD", 5)], "years")
        f.agree()
        check(sums(fr) == [("meetings", None, None), ("registry", None, None)], sums(fr))
        check(f.files_contain("hq", "amount") and not f.files_contain("fr", "amount"), "amounts")
        refused(fr, 1, "only HQ", "funding add source=a year=2026 amount=1 currency=EUR")
        for wrong in ("1,000 currency=EUR", "1.5 currency=JPY", "1",
                      "9" * 15 + " currency=EUR", "9" * 30 + " currency=EUR"):
            refused(hq, 2, "amount", "funding add source=a year=2026 amount=" + wrong)
        refused(hq, 2, "currency code", "funding add source=a year=2026 amount=1 currency=euro")
        refused(hq, 2, "funding list", "funding remove meetings")
        refused(hq, 2, "year", "funding add source=a year=26 amount=1 currency=EUR")
        refused(hq, 2, "source or year", "funding --by month")
        refused(hq, 1, "no income record", "funding remove " + yen)


def shared_health(node):
    """Only HQ knows when the other chapters were last changed."""
    return [{**row, "last_change": None} for row in node.json("health")]


def test_health():
    def states():
        f.agree()
        wait_until(lambda: shared_health(hq) == shared_health(fr) == shared_health(lu), 5, "alike")
        return [chapter["state"] for chapter in hq.json("health")]

    with Federation() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        check(states() == ["good", "good"], "without rules")
        hq.ctl("health", "rules", "set", "members_min=1", "offices=chair, trésorier")
        fr.add(name="A")
        lu.add(name="B", status="lapsed")
        add(fr, "offices", seat="Chair", holder="A")
        treasurer = add(fr, "offices", seat="TRÉSORIER", holder="A")
        add(lu, "offices", seat="chair", holder="B")
        add(lu, "offices", seat="trésorier", holder="B", begins=day(9))
        check(states() == ["good", "at-risk"], hq.json("health"))
        found = [(x["kept"], x["wanted"], x["found"]) for x in lu.json("health", "lu")[0]["rules"]]
        check(found == [(False, 1, 0), (False, ["chair", "trésorier"], ["chair"])], found)
        check("offices add: trésorier" in lu.ctl("health")[1], "what to do")
        fr.ctl("offices", "end", treasurer)
        check(states() == ["at-risk", "at-risk"], "a seat was left")
        hq.ctl("health", "rules", "set", "offices=", "grace_days=0")
        check(states() == ["good", "failing"], hq.json("health"))
        refused(fr, 1, "only HQ", "health rules set members_min=0")
        refused(hq, 2, "did you mean members_min", "health rules set member_min=1")
        refused(hq, 2, "whole number", "health rules set members_min=-1")
        refused(hq, 1, "no chapter", "health zz")


def test_health_over_the_months():
    def becomes(*wanted):
        wait_until(lambda: all([(x["state"], x["since"]) for x in node.json("health")] == list(wanted)
                               and shared_health(node) == shared_health(hq) for node in f.running()),
                   HEARD, "at all nodes: %s" % (wanted,), 0.1)

    with Dated() as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu")
        hq.ctl("health", "rules", "set", "members_min=1", "days_missed_max=1", "grace_days=40")
        fr.add(name="A", expires="2031-07-20")
        lu.add(name="B")
        f.pass_to("2031-07-01")
        f.signed("2031-07-01")
        becomes(("good", None), ("good", None))
        lu.stop()
        f.pass_to("2031-08-02")
        f.signed("2031-08-01", ["lu"])
        hq.ctl("days", "close", "2031-08-01", "--without", "lu")
        becomes(("at-risk", "2031-08-01"), ("good", None))
        f.pass_to("2031-09-01")
        f.signed("2031-09-01", ["lu"])
        becomes(("at-risk", "2031-08-01"), ("good", None))
        f.pass_to("2031-09-15")
        becomes(("failing", "2031-09-10"), ("at-risk", "2031-09-01"))
        lu.start()
        fr.add(name="C")
        becomes(("good", None), ("good", None))


def test_dupes():
    def dupes(*options):
        f.agree()
        f.hq_has_all()
        return [[member["chapter"] for member in person["members"]]
                for person in f.hq.json("members", "dupes", *options)]

    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        zoe = fr.add(name="Zoé", email="zoe@example.org")["id"]
        fr.apply([{"op": "put", "fields": {"name": "between two pages"}}] * 20000)
        lu.add(name="Zoe", email="ZOE@example.org")
        for name in ("Ann", "Bob"):
            fr.add(name=name, email="home@example.org")
        lu.add(name="Ann", email="home@example.org", status="left")
        check(dupes() == [["fr", "lu"]], dupes())
        f.hq.ctl("members", "dupes", "keep", zoe)
        f.hq.kill()
        f.hq.start()
        check(dupes() == [] and dupes("--all") == [["fr", "lu"]], "kept")
        f.hq.add(name="Zoé", email="zoe@example.org")
        check(dupes() == [["fr", "hq", "lu"]], "a third membership is news")
        refused(fr, 1, "only HQ", "members dupes")
        refused(f.hq, 1, "no member who belongs to several chapters", "members dupes keep " + NO_ID)


if __name__ == "__main__":
    main(test_offices, test_terms_are_announced, test_a_full_shelf_comes_in_pages, test_funding,
         test_health, test_health_over_the_months, test_dupes, test_every_ending_term_is_announced)
