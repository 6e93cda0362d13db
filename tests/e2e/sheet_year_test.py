# SPDX-License-Identifier: MPL-2.0
"""For a year, a secretary makes each change either in her spreadsheet or in chapterd.  Sometimes
she copies a change into the sheet later, and in most months she imports it.  After each import,
every field must be what she last intended.

An import may ask about two kinds of change: an emptied cell, and a value that the field has had
before.  It also asks if the field has changed in both places since the last import.  She accepts
what she has intended, and rejects the rest.  She edits no field whose change waits in the sheet,
because nobody could tell which came last.

CHAPTERD_SHEET_SEEDS="5 6 7" plays other years."""

import collections
import os
import random

from api import equal
from federation import check, main
from sheet_story import HEADINGS, chapter, load, people
from waiting_cells import changes

SEEDS = [int(word) for word in os.environ.get("CHAPTERD_SHEET_SEEDS", "1 2").split()]
FIELDS = ["email", "city", "phone", "member_class", "status", "expires"]
CITIES = "Nantes Brest Rennes Angers Vannes Lorient Quimper Laval Cholet Saumur".split()
CLASSES = ["student", "senior", ""]
DAYS = ["%d-%02d-10" % (2031 + month // 12, month % 12 + 1) for month in range(6, 18)]


class Year:
    """Members are known by their positions.  A cell is (position, field)."""

    def __init__(self, node, seed, numbers=True, treasurer=False):
        self.node, self.seed, self.random = node, seed, random.Random(seed)
        self.without = [] if numbers else ["external_id"]
        self.treasurer = treasurer  # a second sheet has the only end dates, and the addresses too
        self.wanted = [{**x, "city": self.random.choice(CITIES),
                        "member_class": self.random.choice(CLASSES)} for x in people(60)]
        self.sheet = [dict(x) for x in self.wanted]
        self.first_emails = [x["email"] for x in self.wanted]
        self.former = {}  # cell -> its value before the last change
        self.waiting = set()  # cells that have changed in the sheet since the last import
        self.had = collections.defaultdict(set)  # cell -> all its earlier values
        self.edited = set()  # cells that have changed in chapterd since the last import
        node.ctl("classes", "set", "student=no-vote", "senior=vote")
        self.load(self.sheet)
        by_name = {x["name"]: x["id"] for x in node.json("export")}
        self.ids = [by_name[x["name"]] for x in self.wanted]

    def new_value(self, at, field):
        now, pick = self.wanted[at][field], self.random.choice
        number = self.random.randrange(10, 99)
        if field == "expires":
            return "%d-12-31" % (int(now[:4]) + 1)
        if field == "status":
            return pick(["left", "left", "suspended"]) if now == "active" else "active"
        return {"email": "member%d.%d@example.net" % (at, self.random.randrange(10**5)),
                "city": pick([x for x in CITIES if x != now]),
                "phone": "" if now and number < 28 else "+33 6 39 97 %02d %d" % (at, number),
                "member_class": pick([x for x in CLASSES if x != now])}[field]

    def edit(self, at, field, value):
        if field == "expires" and value > self.wanted[at][field]:
            self.node.ask("members.renew", ids=[self.ids[at]], date=value, confirm=True)
        else:
            self.node.ctl("members", "edit", self.ids[at], "%s=%s" % (field, value))

    def change(self):
        if self.former and self.random.random() < 0.15:
            (at, field), value = self.random.choice(sorted(self.former.items()))
        else:
            at, field = self.random.randrange(60), self.random.choice(FIELDS + ["expires"] * 3)
            value = self.new_value(at, field)
        by_hand = (self.random.random() < 0.5 or self.sheet[at][field] == value
                   or (field == "email" and (self.treasurer or self.without)))
        if ((field == "expires" and self.wanted[at]["status"] != "active")
                or (by_hand and (at, field) in self.waiting)):
            return
        if by_hand:
            self.edit(at, field, value)
            self.edited.add((at, field))
        else:
            self.sheet[at][field] = value
            self.waiting.add((at, field))
        self.had[at, field].add(self.wanted[at][field])
        self.former[at, field], self.wanted[at][field] = self.wanted[at][field], value

    def catch_up(self):
        for at, field in sorted(self.former):
            if self.random.random() < 0.15 and self.sheet[at][field] != self.wanted[at][field]:
                self.sheet[at][field] = self.wanted[at][field]
                self.waiting.add((at, field))

    def load(self, sheet, *without):
        fields = [x for x in [*HEADINGS, "member_class"] if x not in [*without, *self.without]]
        # Otherwise the daemon may lapse someone between the dry run and the import.
        self.node.ctl("members", "lapse", "--confirm")
        rows = [{HEADINGS.get(x, x): row[x] for x in fields} for row in sheet]
        equal(load(self.node, rows, exits=None)["rejected"], 0)
        for review in changes(self.node):
            for field, value in review["fields"].items():
                self.answer(review, field, value or "")

    def answer(self, review, field, value):
        at = self.ids.index(review["member"]["id"])
        together = ["status", "expires"] if field in ("status", "expires") else [field]
        check(value in {"", *self.had[at, field]} or any((at, x) in self.edited for x in together),
              (self.seed, "a needless question", review))
        self.node.ask("review.answer", id=review["id"], field=field,
                      answer="accept" if value == self.wanted[at][field] else "reject")

    def wrong(self, today):
        """Whether an overdue member has lapsed yet is not her decision."""
        stored = {x["id"]: x for x in self.node.json("export")}
        equal(len(stored), len(self.wanted))
        return {(at, field): (got, wanted[field])
                for at, wanted in enumerate(self.wanted) for field in FIELDS
                if (got := stored[self.ids[at]].get(field, "")) != wanted[field]
                and ((got, wanted[field]) != ("lapsed", "active") or wanted["expires"] >= today)}

    def import_and_check(self, today):
        self.load(self.sheet, *["expires"] * self.treasurer)
        if self.treasurer:
            fees = [{**row, "email": email} for row, email in zip(self.sheet, self.first_emails)]
            self.load(fees, "city", "phone", "member_class", "status")
        equal((self.seed, today, self.wrong(today)), (self.seed, today, {}))
        self.edited.clear()
        self.waiting.clear()

    def play(self):
        for today in DAYS:
            self.node.federation.pass_to(today + " 12:00")
            for _ in range(15):
                self.change()
            self.catch_up()
            if self.random.random() < 0.7 or today == DAYS[-1]:
                self.import_and_check(today)


def play(**options):
    for seed in SEEDS:
        with chapter() as c:
            Year(c.node, seed, **options).play()


def test_one_sheet():
    play()


def test_a_sheet_without_numbers():
    play(numbers=False)


def test_a_treasurers_sheet_too():
    play(treasurer=True)


if __name__ == "__main__":
    main(test_one_sheet, test_a_sheet_without_numbers, test_a_treasurers_sheet_too)
