# SPDX-License-Identifier: MPL-2.0
"""A chapter of 60 members lives through a year.  News reaches it by the main sheet, by hand, by
monthly files of payments, by short lists of addresses, by a script's file with ids, by edited
exports and by a website's PUTs.  Once, the treasurer's own list is imported, with some addresses of
years ago.  Only the main sheet ever catches up with the other routes.

The secretary answers each waiting cell truthfully, and reads no warning.  At the end of each month,
every field must be as last reported.

CHAPTERD_SHEET_SEEDS="5 6 7" plays other years."""

import csv
import io
import json
import os
import random

from api import api_of
from federation import check, main
from sheet_story import HEADINGS, NEXT, THIS, chapter, ctl, people, write
from support import equal
from waiting_cells import changes

SEEDS = [int(word) for word in os.environ.get("CHAPTERD_SHEET_SEEDS", "1").split()]
CITIES = "Nantes Brest Rennes Angers Vannes Lorient Quimper Laval Cholet Saumur".split()
DAYS = ["%d-%02d-10" % (2031 + month // 12, month % 12 + 1) for month in range(6, 18)]
DETAILS = ("email", "city", "phone")


def headed(rows, *fields, **more):
    return [{**{HEADINGS[field]: row[field] for field in fields}, **more} for row in rows]


class Year:
    """Members are known by their positions."""

    def __init__(self, node, api, seed):
        self.node, self.api, self.seed, self.random = node, api, seed, random.Random(seed)
        self.truth = [{**x, "city": self.random.choice(CITIES)} for x in people(60)]
        self.sheet, self.site, self.treasurer = ([dict(x) for x in self.truth] for _ in range(3))
        for row in self.random.sample(self.treasurer, 6):
            row["email"] = row["email"].replace(".org", ".com")
        self.pays_in = [self.random.choice([4, 5, 5, 6, 6, 6, 7, 8]) for _ in self.truth]
        self.busy = set()  # members who have had news this month
        self.dead = None  # his standing order goes on
        self.answers = []
        node.ctl("members", "year", "grace_days=90")
        self.load(headed(self.sheet, *HEADINGS))
        self.ids = [x["id"] for x in self.members()]

    def members(self):
        return sorted(self.node.json("export"), key=lambda x: x["external_id"])

    def review(self):
        for review in changes(self.node):
            wanted = self.truth[self.ids.index(review["member"]["id"])]
            for cell in review["cells"]:
                is_true = (cell["listed"] or "") == wanted[cell["field"]]
                self.answers.append("accept" if is_true else "reject")
                self.node.ctl("import", "review", review["id"], self.answers[-1], cell["field"])
        equal(self.node.json("import", "review"), [])

    def load(self, rows):
        command = ["--json", "import", write(self.node, rows), "--apply"]
        code, out, error = ctl(self.node, *command, check=False)
        if code == 1:  # a short list of new addresses looks like a mistake
            question, = json.loads(out + error)["questions"]
            equal(question["code"], "most-readdressed")
            code, out, error = ctl(self.node, *command, "--answer", "accept = most-readdressed",
                                   check=False)
        check(code in (0, 4) and json.loads(out)["rejected"] == 0, out + error)
        if code == 4:
            self.review()

    def news(self, count, fields=DETAILS):
        """Give so many members a new value, and return their positions and the fields."""
        free = [at for at, x in enumerate(self.truth)
                if x["status"] == "active" and at not in self.busy]
        found = [(at, self.random.choice(fields)) for at in self.random.sample(free, count)]
        for at, field in found:
            self.busy.add(at)
            self.truth[at][field] = {
                "email": "member%d@example.net" % self.random.randrange(10**6),
                "city": self.random.choice([x for x in CITIES if x != self.truth[at]["city"]]),
                "phone": "+33 6 39 97 %02d %d" % (at, self.random.randrange(10, 99)),
                "status": "left"}[field]
        return found

    def by_hand(self, count, fields=DETAILS):
        for at, field in self.news(count, fields):
            self.node.ctl("members", "edit", self.ids[at], field + "=" + self.truth[at][field])
            if field == "status" and self.dead is None:
                self.dead = at

    def payments(self, month):
        payers = [at for at, x in enumerate(self.truth)
                  if self.pays_in[at] == month and (x["status"] == "active" or at == self.dead)]
        if month == 7:  # someone who had resigned comes back
            payers += [at for at, x in enumerate(self.truth)
                       if x["status"] == "left" and at != self.dead and x["expires"] == THIS][:1]
        for at in set(payers) - {self.dead}:
            self.truth[at].update(expires=NEXT, status="active")
            self.busy.add(at)
        if payers:
            self.load(headed([{**self.truth[at], "expires": NEXT} for at in payers],
                             "external_id", "name", "expires", Amount="25"))

    def edited_export(self):
        rows = list(csv.DictReader(io.StringIO(self.node.ctl("export")[1])))
        self.by_hand(1)
        for at, field in self.news(6):
            next(x for x in rows if x["id"] == self.ids[at])[field] = self.truth[at][field]
        self.load(rows)

    def other_routes(self, month):
        if month == 2:
            self.load(headed(self.treasurer, "external_id", "name", "email", "expires", Bank="x1"))
        if month in (3, 9):
            self.load(headed([self.truth[at] for at, _ in self.news(5, ["email"])],
                             "external_id", "name", "email"))
        if month % 2 == 0:
            self.load([{"id": self.ids[at], "name": self.truth[at]["name"],
                        "phone": self.truth[at]["phone"]} for at, _ in self.news(2, ["phone"])])
        if month in (5, 11):
            self.edited_export()
        for at, field in self.news(1):
            row = self.site[at]
            row[field] = self.truth[at][field]
            self.api.expect(200, "PUT", "/members/by-external-id/" + row["external_id"],
                            {name: row[name] for name in ("name", *DETAILS)})
            self.review()

    def main_sheet(self, month):
        for at, field in self.news(1) + self.news(month % 4 == 0, ["status"]):
            self.sheet[at][field] = self.truth[at][field]
        for at, row in enumerate(self.sheet):
            if at != self.dead and self.random.random() < 0.2:
                row.update(self.truth[at])
        self.load(headed(self.sheet, *HEADINGS))

    def wrong(self, today):
        """Whether an overdue member has lapsed yet is not her decision."""
        return {(at, field): (got, wanted[field])
                for at, (member, wanted) in enumerate(zip(self.members(), self.truth, strict=True))
                for field in HEADINGS if (got := member.get(field, "")) != wanted[field]
                and ((got, wanted[field]) != ("lapsed", "active") or wanted["expires"] >= today)}

    def play(self):
        for month, today in enumerate(DAYS, 1):
            self.node.federation.pass_to(today + " 12:00")
            self.busy.clear()
            self.by_hand(1)
            self.by_hand(month % 2, ["status"])
            self.payments(month)
            self.other_routes(month)
            self.main_sheet(month)
            equal((self.seed, today, self.wrong(today)), (self.seed, today, {}))
        equal(set(self.answers), {"accept", "reject"})
        print("seed %d: %d cells accepted, %d rejected"
              % (self.seed, self.answers.count("accept"), self.answers.count("reject")))


def test_no_field_is_ever_wrong():
    for seed in SEEDS:
        with chapter() as c, api_of(c.node) as api:
            Year(c.node, api, seed).play()


if __name__ == "__main__":
    main(test_no_field_is_ever_wrong)
