#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""association.py DIR [DATE]: for the members that generate.py wrote to DIR, prints as JSON the rest
of an association on that date (today): {"offices": {CODE: [FIELDS]}, "income": [FIELDS], "rules":
FIELDS}, with the fields of `offices add`, `funding add` and `chapters rules set`.

The board has twelve seats with terms of three years, and each body fills a third of its own every
July.  Each chapter has three officers; Luxembourg has found no new treasurer.  All amounts are made up.
"""

import argparse
import csv
import datetime
import json
import pathlib
from typing import Dict, List

Fields = Dict[str, str]

BOARD = {"IETF": 3, "organizations": 6, "chapters": 3}
TERM_YEARS = 3
OFFICERS = ("chair", "secretary", "treasurer")
VACANT = ("lu", "treasurer")
YEARS = 10
# Dollars in the first year, and how many more in each that follows
INCOME = {"organization members": (1_150_000, 42_500), "meetings": (2_300_000, 118_250),
          "registry": (27_000_000, 1_400_000)}


def read_names(path: pathlib.Path) -> List[str]:
    with path.open(encoding="utf-8", newline="") as file:
        return list(dict.fromkeys(
            row["name"] for row in csv.DictReader(file) if row["status"] == "active"))


def term(first_year: int, years: int, **fields: str) -> Fields:
    return {**fields, "begins": "%d-07-01" % first_year, "ends": "%d-06-30" % (first_year + years)}


def board(names: List[str], year: int) -> List[Fields]:
    bodies = [body for body, seats in BOARD.items() for _ in range(seats)]
    return [term(year - at % TERM_YEARS, TERM_YEARS, body="board", seat="trustee",
                 appointed_by=body, holder=names[at * len(names) // len(bodies)])
            for at, body in enumerate(bodies)]


def officers(code: str, names: List[str], year: int) -> List[Fields]:
    return [term(year - 2 * ((code, seat) == VACANT), 2, body="officers", seat=seat,
                 appointed_by="members", holder=name) for seat, name in zip(OFFICERS, names)]


def income(last_year: int) -> List[Fields]:
    return [{"source": source, "year": str(last_year - YEARS + 1 + at), "currency": "USD",
             "amount": str(first + at * growth)}
            for source, (first, growth) in INCOME.items() for at in range(YEARS)]


def main() -> None:
    parser = argparse.ArgumentParser(description="Sample offices, income and rules.")
    parser.add_argument("dir", type=pathlib.Path)
    parser.add_argument("date", type=datetime.date.fromisoformat, nargs="?",
                        default=datetime.date.today())
    options = parser.parse_args()
    names = {path.stem: read_names(path) for path in sorted(options.dir.glob("*.csv"))
             if path.stem != "hq" and "." not in path.stem}
    if not any(names.values()):
        parser.error("no members there; first: generate.py --out %s" % options.dir)
    year = options.date.year - (options.date.month < 7)
    offices = {code: officers(code, of_chapter, year) for code, of_chapter in names.items()}
    offices["hq"] = board(list(dict.fromkeys(n for some in names.values() for n in some)), year)
    rules = {"members_min": "25", "offices": ",".join(OFFICERS), "days_missed_max": "2"}
    print(json.dumps({"offices": offices, "income": income(options.date.year - 1), "rules": rules},
                     indent=1))


if __name__ == "__main__":
    main()
