# SPDX-License-Identifier: MPL-2.0
"""Compare what proto/check_certificate.py reads in a date's certificates with a node's answers."""

import base64
import functools
import os
import re
import sys

from federation import check

PROTO = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "proto")
sys.path.append(PROTO)

import check_certificate as checker  # noqa: E402

checker.is_signed = functools.cache(checker.is_signed)


def printed(data):
    """Return the figures that the checker prints, with amounts in the smallest unit."""
    text = checker.check(data)
    size, noun = re.search(r"\): (\d+) (member|membership)s? when", text).groups()
    voters = re.findall(r"(\w+) (\d+)", text.splitlines()[1])
    dues = re.findall(r"(?m)^dues (?:of )?(.+): (\S+) ([A-Z]{3})$", text)
    return {noun + "s": int(size), "voters": {kind: int(count) for kind, count in voters},
            "dues": {code: (int(amount.replace(".", "")), unit) for code, amount, unit in dues}}


def dues_of(rows, currency):
    amounts = {row["chapter"]: row["amount"] for row in rows if row["amount"] is not None}
    amounts["in total"] = sum(amounts.values())
    return {code: (amount, currency) for code, amount in amounts.items()}


def compare(node, date):
    """Check the default and the detailed certificate of a closed date.  Return their versions."""
    day = node.ask("days.show", date=date)
    dues = dues_of(node.ask("dues", date=date)["rows"], day["currency"]) if day["currency"] else {}
    members = day["members"]
    default, detailed = (base64.b64decode(
        node.ask("days.certificate", date=date, detailed=flag)["certificate"])
        for flag in (False, True))
    # Only plain rates by kind are part of the result (R23.22, R23.27, R23.31, R23.34).
    plain = dues and len(day["rates"]) == 3 and not (
        day["large_rates"] or day["paid_up"] or day["linked"] or detailed[1] == 3)
    voters = {kind: day["voters"][kind] for kind in ("individuals", "organizations", "affiliates")}
    for data, expected in (
            (detailed, {"members": members, "voters": voters, "dues": dues}),
            (default, {"members" if day["linked"] else "memberships": members, "voters": {},
                       "dues": dues if plain else {}})):
        found = printed(data)
        check(found == expected, f"version {data[1]} of {date} has {found}, not {expected}")
    return default[1], detailed[1]
