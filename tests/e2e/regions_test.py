# SPDX-License-Identifier: MPL-2.0
"""Test regions, interest groups and dissolved chapters on count dates, in one federation."""

import csv
import io

from dated import Dated
from days_test import JULY, certificate, column, equal, fill, refused
from federation import HEARD, check, main, wait_until

AUGUST = "2031-08-01"
ODD = '=Ülke, "1"'  # a formula with a comma and quotes


def rows_of(node, *words):
    return list(csv.DictReader(io.StringIO(node.ctl("--csv", *words)[1])))


def lines_of(node, *words):
    return [" ".join(line.split()) for line in node.ctl(*words)[1].splitlines()]


def has(found, wanted):
    check(wanted in found, "%r is not in %r" % (wanted, found))


def by_region(regions, *keys):
    return [(row["region"], *(row[key] for key in keys)) for row in regions]


def begin(f, date):
    """HQ restarts, so that no chapter has to wait for its next heartbeat."""
    f.hq.stop()
    f.pass_to(date)
    f.hq.start()


def join_after_a_restart(f):
    """Both invitations are made before either region is in the roster."""
    first = f.invite("fr", "--region", "Europe")
    second = f.invite("youth", "--region", "EUROPE", "--type", "group")
    f.hq.stop()
    f.hq.start()
    f.join("fr", token=first)
    f.join("youth", token=second)


def check_the_roster(f):
    hq = f.hq
    entry = hq.json("chapters", "show", "youth")
    equal([entry[key] for key in ("region", "type", "dissolved", "into")],
          ["Europe", "group", None, None])
    has(hq.ctl("chapters", "edit", "be", "--region", "europe")[2], '"Europe" already exists')
    equal(hq.json("chapters", "edit", "lu", "--region", "west")["region"], "west")
    equal(hq.json("chapters", "edit", "lu", "--region", "West")["region"], "West")
    equal(hq.json("chapters", "edit", "lu", "--region", "")["region"], None)
    for name in (" Asia", "Asia\u00a0", "A\x1b[1m", "a\nb", "é" * 32, "(No Region)"):
        refused(hq, ["chapters", "edit", "lu", "--region", name], "region")
    refused(hq, ["invite", "jp", "--region", "Asia "], "space")
    refused(hq, ["chapters", "edit", "hq", "--type", "group"], "HQ cannot be")
    equal(hq.ctl("chapters", "edit", "lu", "--type", "club", check=False)[0], 2)
    hq.ctl("chapters", "edit", "lu", "--region", ODD)
    equal([(row["region"], row["type"]) for row in rows_of(hq, "chapters", "list")],
          [("Europe", "chapter"), ("Europe", "chapter"), ("", "chapter"), ("'" + ODD, "chapter"),
           ("Europe", "group")])


def close_without_the_revoked(f):
    hq = f.hq
    day = f.signed(JULY, missing=["be"])
    equal((day["memberships"], day["groups"][0]["memberships"]), (15, None))
    has(lines_of(hq, "days", "show", JULY), "interest groups, not included above:")
    equal(by_region(f.signed(JULY, ["be"], at=f.nodes["fr"])["regions"], "not_counted"),
          [(ODD, 0), ("Europe", 1), (None, 0)])
    refused(hq, ["days", "close", JULY], "you can also wait")
    hq.ctl("chapters", "revoke", "be")
    refused(hq, ["days", "close", JULY], "--without be   (permanently uses HQ's own count instead; "
            "a revoked chapter can no longer sign)")
    refused(hq, ["days", "close", JULY, "--without", "be,youth"], "interest group")
    has(hq.ctl("chapters", "edit", "lu", "--type", "group")[2], "still counts lu as a chapter")
    equal(hq.json("days", "show", JULY)["why_missing"][0]["problem"], "shut-out")
    closed = hq.json("days", "close", JULY, "--without", "be")
    equal(closed["why_missing"][0]["problem"], "silent")  # whatever happens to be later
    f.nodes["youth"].start()
    for node in (hq, f.nodes["fr"], f.nodes["youth"]):
        wait_until(lambda: node.ask("days.show", date=JULY)["group_memberships"] == 16, HEARD,
                   "the group's late tally at " + node.code)


def check_the_figures(node):
    day = node.json("days", "show", JULY)
    equal(column(day, "region"), {"be": "Europe", "fr": "Europe", "hq": None, "lu": ODD})
    equal(by_region(day["regions"], "chapters", "memberships", "individuals", "organizations"),
          [(ODD, 1, 8, 8, 0), ("Europe", 2, 6, 5, 1), (None, 0, 1, 1, 0)])
    equal((day["memberships"], day["missing"]), (15, ["be"]))
    text = lines_of(node, "days", "show", JULY)
    for line in ("Europe 2 6 5 1 0 0", "(no region) 0 1 1 0 0 0", "youth 16 0 0 Europe",
                 "interest groups, not included above: 16 memberships"):
        has(text, line)
    dues = node.json("dues", JULY)
    equal((dues["total"], dues["groups"]), (23000, ["youth"]))
    equal(by_region(dues["regions"], "chapters", "amount"), [(ODD, 1, 8000), ("Europe", 2, 15000)])
    has(lines_of(node, "dues", JULY), "Europe 2 5 1 0 150.00 EUR")
    for by, count in (([], 3), (["--by", "region"], 2)):
        rows = rows_of(node, "dues", JULY, *by)
        equal((len(rows), sum(float(row["owes"]) for row in rows)), (count, 230))
        equal(sum(int(row["individuals"]) for row in rows_of(node, "days", "show", JULY, *by)), 14)
    refused(node, ["dues", JULY, "youth"], "interest group")
    equal(node.json("roll", "quorum", JULY, "50%")["voters"], 14)
    equal(node.json("certificate", certificate(node, JULY))["memberships"], 15)


def check_health_and_offices(hq):
    equal([(row["chapter"], row["region"], row["type"], row["state"]) for row in hq.json("health")],
          [("fr", "Europe", "chapter", "at-risk"), ("lu", ODD, "group", "at-risk"),
           ("youth", "Europe", "group", "at-risk")])
    equal([hq.json("health", "youth")[0][key] for key in ("since", "undated")], [JULY, False])
    hq.ctl("health", "rules", "set", "members_min=5")
    equal(by_region(hq.json("health", "--by", "region"), "chapters", "at_risk", "good"),
          [(ODD, 1, 0, 1), ("Europe", 2, 1, 1)])
    has(lines_of(hq, "health"), "Europe 2 0 1 1")
    equal(len(rows_of(hq, "health")), 3)
    for words in ([], ["--expiring", "2033"]):
        equal([term["chapter"] for term in hq.json("offices", "list", *words)], ["fr"])
    equal([(term["chapter"], term["state"]) for term in hq.json("offices", "list", "--all")],
          [("be", "ended"), ("fr", "serving")])


def record_of(node):
    """Return what must never change about a closed date.  The rest depends on the node."""
    day = node.json("days", "show", JULY)
    for row in day["chapters"] + day["why_missing"]:
        for key in ("came", "compared", "changed_since", "heard"):
            row.pop(key, None)
    return day, node.json("dues", JULY), node.ask("days.certificate", date=JULY)


def check_the_past_stays(f):
    hq, fr = f.hq, f.nodes["fr"]
    before = record_of(hq)
    hq.ctl("chapters", "edit", "youth", "--type", "chapter")
    fr.stop()
    begin(f, AUGUST)
    day = f.signed(AUGUST, missing=["fr"])
    equal((column(day, "memberships"), day["groups"][0]["chapter"]),
          ({"fr": 4, "hq": 1, "youth": 16}, "lu"))
    wait_until(lambda: hq.ask("days.show", date=AUGUST)["group_memberships"] == 8, HEARD,
               "the group's tally")
    f.agree()
    f.nodes["lu"].stop()
    hq.ctl("chapters", "revoke", "fr")
    equal(record_of(hq), before)
    for words in (["be"], ["fr", "--into", "hq"], ["lu"]):
        hq.ctl("chapters", "dissolve", *words)
    wait_until(lambda: not any(hq.json("members", "list", "--chapter", code)
                               for code in ("be", "fr", "lu")), HEARD, "the purges")
    refused(hq, ["days", "close", AUGUST], "--without fr   (permanently")
    equal(hq.json("days", "close", AUGUST, "--without", "fr")["memberships"], 21)
    late = f.join("ch")
    f.agree()
    for node in (hq, f.nodes["youth"], late):
        equal(record_of(node), before)
        equal(node.json("days", "show", AUGUST)["group_memberships"], 8)
    entry = late.json("chapters", "show", "fr")
    equal((entry["state"], entry["dissolved"][:10], entry["into"]), ("revoked", AUGUST, "hq"))
    has(lines_of(late, "chapters", "show", "fr"), "state dissolved")
    has(lines_of(late, "chapters", "list")[1], "be Chapter be dissolved")
    equal(rows_of(late, "chapters", "list")[0]["state"], "revoked")


def test_a_count_date():
    with Dated() as f:
        hq = f.hq
        join_after_a_restart(f)
        for code in ("be", "lu"):
            f.join(code)
        fr, youth = f.nodes["fr"], f.nodes["youth"]
        for code, count in (("hq", 1), ("be", 2), ("lu", 8)):
            fill(f.nodes[code], count)
        voter = fill(fr, 3)[0]
        fill(fr, 1, kind="organization")
        twice = fill(youth, 16)[0]
        for code in ("be", "fr"):
            f.nodes[code].ctl("offices", "add", "seat=chair", "holder=Ann", "ends=2033-01-01")
        check_the_roster(f)
        hq.ctl("health", "rules", "set", "members_min=20")
        hq.ctl("days", "declare", JULY, "--for", "election", "--currency", "EUR",
               "--rate", "individual=10", "--rate", "organization=100")
        f.agree()
        youth.stop()
        f.nodes["be"].stop()
        begin(f, JULY)
        close_without_the_revoked(f)
        for node in (hq, fr):
            check_the_figures(node)
        hq.ctl("roll", "check", fr.json("roll", "prove", JULY, voter)["line"])
        for words in (["prove", JULY, twice], ["export", JULY]):
            refused(youth, ["roll", *words], "Its members vote through their chapters")
        equal(youth.json("members", "history", twice)["rolls"], [])
        check_health_and_offices(hq)
        check_the_past_stays(f)
        f.check_logs()


if __name__ == "__main__":
    main(test_a_count_date)
