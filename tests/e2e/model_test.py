# SPDX-License-Identifier: MPL-2.0
"""Random membership operations over three years, compared with membership_model.py.

Two chapters get the same kinds of operations.  One has a grace period, and either may be switched
off for weeks.  HQ declares and drops classes, and bills some dates only for paid-up members.
CHAPTERD_MODEL_SEEDS=FIRST-LAST runs other seeds."""

import collections
import datetime
import math
import os
import random
import time
from fractions import Fraction

from control import rows
from dated import Dated
from federation import HEARD, check, main, wait_until
from membership_model import DAY, KINDS, Chapter, Member, Terms

START = datetime.date(2031, 6, 20)
END = datetime.date(2034, 6, 20)
GRACE_DAYS = {"fr": None, "lu": 20}
CLASSES = ("student", "senior", "fellow", "honorary")
NOTICE = 7 * DAY  # who may vote is fixed for this long before an election
SITUATIONS = ("lapse", "confirmed lapse", "renewal of a lapsed member", "expired members counted",
              "late tally", "roll", "changed rate", "withdrawn date", "dropped class counted",
              "class in use kept", "class transferred", "class without a vote",
              "voting right fixed", "expired members not billed", "expired members without a vote")


def equal(what, found, wanted):
    check(found == wanted, "%s: %r, but the model has %r" % (what, found, wanted))


class Run:
    def __init__(self, federation, seed):
        self.f = federation
        self.random = random.Random(seed)
        self.today = START
        self.models = {code: Chapter(START, days) for code, days in GRACE_DAYS.items()}
        self.declared = {}  # date -> Terms
        self.classes = {}  # name -> whether it votes
        self.unclosed = {}  # date -> {chapter: Tally}
        self.totals = {}  # closed date -> memberships
        self.seen = collections.Counter()
        self.names = 0
        for code, days in GRACE_DAYS.items():
            node = federation.join(code, start=False)
            if days is not None:
                with open(node.dir + ".conf", "w") as file:
                    file.write("lapse_after_days = %d\n" % days)
                node.options = ["--config", file.name]
            node.start().wait_roster()

    # Operations on members.  Each changes the daemon and the model.

    def some(self, model, most, *statuses):
        keys = [key for key, m in model.members.items() if not statuses or m.status in statuses]
        return self.random.sample(keys, min(len(keys), self.random.randint(1, most)))

    def expiry(self):
        """Return a date on or near a boundary more often than chance would."""
        later = self.today + self.random.randint(0, 400) * DAY
        return self.random.choice([
            later, later.replace(day=1), later.replace(day=1) - DAY, self.today, self.today - DAY,
            later.replace(month=12, day=31), later.replace(month=12, day=31)])

    def some_class(self):
        return self.random.choice([None, *self.classes])

    def add(self, node, model, count=None):
        shared = self.random.choice([None, self.expiry()])
        members = []
        for _ in range(count or self.random.randint(1, 9)):
            self.names += 1
            members.append(Member(
                "Member %d" % self.names, "m%d@example.org" % self.names,
                self.random.choices(KINDS, [8, 1, 1])[0],
                self.random.choices(["active", "pending"], [9, 1])[0],
                shared or self.random.choice([None, self.expiry(), self.expiry()]), self.today,
                self.some_class()))
        results = node.ask("members.apply", ops=[{"op": "put", "fields": {
            "name": m.name, "email": m.email, "kind": m.kind, "status": m.status,
            **({"member_class": m.member_class} if m.member_class else {}),
            **({"expires": str(m.expires)} if m.expires else {})}} for m in members])["results"]
        check(all(result["ok"] for result in results), results)
        listed = {m["name"]: m["id"] for m in node.json("members", "list", "--chapter", node.code)}
        model.members.update({listed[m.name]: m for m in members})

    def edit(self, node, model):
        for key in self.some(model, 3):
            field, value = self.random.choice([
                ("expires", self.expiry()), ("kind", self.random.choice(KINDS)),
                ("member_class", self.some_class()),
                ("status", self.random.choice(["active", "suspended", "lapsed"]))])
            node.ctl("members", "edit", key, "%s=%s" % (field, value or ""))
            model.edit(key, **{field: value})

    def renew(self, node, model):
        until = datetime.date(self.today.year + 2, 12, 31)
        keys = [key for key in self.some(model, 8, "active", "lapsed")
                if model.members[key].expires]
        if keys:
            node.ctl("members", "renew", *keys, "--until", str(until))
        for key in keys:
            model.edit(key, expires=until, status="active")  # also if the date stays the same

    def renew_by_import(self, node, model):
        until = self.today + self.random.randint(0, 400) * DAY
        path = os.path.join(self.f.dir, "paid.csv")
        with open(path, "w") as file:
            file.write("name,email,expires\n")
            for key in self.some(model, 8):
                member = model.members[key]
                file.write("%s,%s,%s\n" % (member.name, member.email, until))
                model.edit(key, expires=until)
        # Date the file by the daemons' clock, or the import takes it for an outdated list.
        saved = time.time() + self.f.ahead
        os.utime(path, (saved, saved))
        node.ctl("import", path, "--apply")

    def remove(self, node, model):
        key, = self.some(model, 1)
        node.ctl("members", "remove", key)
        if self.random.random() < 0.3:
            node.ctl("members", "restore", key)
            model.members[key].updated = self.today
        else:
            del model.members[key]

    def confirm_lapses(self, node, model):
        node.ctl("members", "lapse", "--confirm")
        model.lapse(confirmed=True)

    def transfer(self, old, new):
        key, = self.some(self.models[old.code], 1)
        member = self.models[old.code].members.pop(key)
        offer = old.json("members", "transfer", key, "--to", new.code)["id"]
        self.f.hurry_until(
            lambda: any(row["id"] == offer for row in new.ask("transfers.list")["transfers"]),
            HEARD, "the offer arrives")
        new.ctl("members", "transfers", "accept", offer)
        key, = self.f.hurry_until(
            lambda: [m["id"] for m in rows(new.control, chapter=new.code)
                     if m["name"] == member.name],
            HEARD, "the member arrives")
        member.updated = self.today
        self.models[new.code].members[key] = member
        self.seen["class transferred"] += member.member_class is not None
        for node in old, new:
            self.compare_members(node, self.models[node.code])

    # Operations at HQ.

    def no_vote(self):
        return {name for name, votes in self.classes.items() if not votes}

    def coming(self):
        return {date: terms for date, terms in self.declared.items() if date > self.today}

    def declare(self, date):
        terms = self.declared[date]
        rates = {name: "%.2f" % (terms.rates[name] / 100) if name in terms.rates else ""
                 for name in (*KINDS, "chapter", *self.classes)}
        self.f.hq.ctl("days", "declare", str(date), "--for", terms.purpose, "--currency", "EUR",
                      "--paid-up" if terms.paid_up else "--no-paid-up",
                      *("--rate=%s=%s" % rate for rate in rates.items()))

    def set_rates(self, date):
        terms = self.declared[date]
        optional = [name for name in ("chapter", *self.classes) if self.random.random() < 0.5]
        terms.rates = {name: self.random.choice([0, *self.random.sample(range(-500, 500000), 5)])
                       for name in (*KINDS, *optional)}
        if terms.purpose != "election" or date >= self.today + NOTICE:
            terms.paid_up = self.random.random() < 0.5
        self.declare(date)

    def drop_class(self, name):
        rated = [date for date, terms in self.coming().items() if name in terms.rates]
        if rated:
            equal("exit code for dropping %s on %s" % (name, self.today),
                  self.f.hq.ctl("classes", "set", name + "=", check=False)[0], 1)
            self.seen["class in use kept"] += 1
        for date in rated:
            del self.declared[date].rates[name]
            self.declare(date)
        self.f.hq.ctl("classes", "set", name + "=")
        del self.classes[name]

    def change_class(self, name):
        """Declare the class, drop it, or reverse its right to vote."""
        if name in self.classes and self.random.random() < 0.4:
            self.drop_class(name)
        else:
            self.classes[name] = not self.classes.get(name, self.random.random() < 0.5)
            self.f.hq.ctl("classes", "set", name + ("=vote" if self.classes[name] else "=no-vote"))
        for date, terms in self.coming().items():
            if date >= self.today + NOTICE:
                terms.no_vote = self.no_vote()
            elif terms.purpose == "election":
                self.seen["voting right fixed"] += terms.no_vote != self.no_vote()
        self.f.agree()

    def plan_dates(self):
        """Change the calendar.  All nodes run, so that each chapter knows the dates in time."""
        date = self.today + self.random.randint(8, 90) * DAY
        date = self.random.choice([date, (date + 31 * DAY).replace(day=1)])
        if date not in self.declared:
            self.declared[date] = Terms(self.random.choice(["dues", "election"]), self.no_vote())
            self.set_rates(date)
        if self.random.random() < 0.2:
            date = self.random.choice(list(self.coming()))
            self.f.hq.ctl("days", "withdraw", str(date))
            del self.declared[date]
            self.seen["withdrawn date"] += 1

    # Comparisons.

    def compare_members(self, node, model):
        def state(members):
            return sorted((m["name"], m["kind"], m["status"], m.get("expires"),
                           m.get("member_class")) for m in members)

        found = state(rows(node.control, chapter=node.code))
        wanted = state({**vars(m), "expires": m.expires and str(m.expires)}
                       for m in model.members.values())
        equal("members of %s on %s" % (node.code, self.today),
              [m for m in found if m not in wanted], [m for m in wanted if m not in found])

    def compare_counts(self):
        wanted = collections.Counter(
            m.kind for model in self.models.values() for m in model.active().values())
        for node in self.f.running():
            counts = node.ask("counts")
            equal("counts at %s on %s" % (node.code, self.today),
                  [counts[kind + "s"] for kind in KINDS], [wanted[kind] for kind in KINDS])

    def close(self, date, tallies):
        day = self.f.signed(str(date))
        for row in day["chapters"]:
            if row["chapter"] in tallies:
                tally = tallies[row["chapter"]]
                equal("tally of %s for %s" % (row["chapter"], date),
                      [[row[kind + "s"] for kind in KINDS], row["lapses_waiting"]],
                      [[tally.kinds[kind] for kind in KINDS], tally.expired])
        counted = [m for tally in tallies.values() for m in tally.members.values()]
        if self.classes:
            equal("figures by class for %s" % date,
                  {row["class"]: (row["memberships"], row["expired"]) for row in day["classes"]},
                  {name: (count, sum(m.expired for m in counted if m.member_class == name))
                   for name, count in collections.Counter(m.member_class for m in counted).items()})
        if date in self.declared and self.random.random() < 0.3:
            self.set_rates(date)
            self.seen["changed rate"] += 1
        self.f.hq.ask("days.close", date=str(date))
        self.totals[date] = len(counted)
        if date in self.declared:
            self.f.agree()
            self.compare_dues(date, tallies)
            if self.declared[date].purpose == "election":
                self.compare_election(date, tallies)

    def compare_dues(self, date, tallies):
        terms = self.declared[date]
        wanted = {code: tally.dues(terms) for code, tally in tallies.items()}
        expired = any(tally.expired for tally in tallies.values())
        node = self.random.choice(self.f.running())
        dues = node.json("dues", str(date))
        equal("dues for %s" % date, {row["chapter"]: row["amount"] for row in dues["rows"]},
              wanted)
        equal("total dues for %s" % date, dues["total"], sum(wanted.values()))
        equal("expired members who are billed, and who are not, for %s" % date,
              {row["chapter"]: (row["lapses_waiting"], row["not_billed"]) for row in dues["rows"]},
              {code: (0, tally.expired) if terms.paid_up else (tally.expired, 0)
               for code, tally in tallies.items()})
        equal("warning about expired members for %s" % date,
              "expired" in "".join(node.ctl("dues", str(date))[1:]), expired)
        self.seen["expired members not billed"] += terms.paid_up and expired

    def compare_election(self, date, tallies):
        share = self.random.choice(["1/3", "2/3", "1/2"])
        terms = self.declared[date]
        voters = sum(m.kind == "individual" for tally in tallies.values()
                     for m in tally.roll(terms).values())
        found = self.random.choice(self.f.running()).json("roll", "quorum", str(date), share)
        equal("voters and quorum of %s for %s" % (share, date), (found["voters"], found["quorum"]),
              (voters, math.ceil(voters * Fraction(share))))
        for code, tally in tallies.items():
            wanted = tally.roll(terms)
            roll = self.f.nodes[code].json("roll", "export", str(date))
            equal("size of the roll of %s for %s" % (code, date), len(roll), len(wanted))
            equal("roll of %s for %s" % (code, date), {row["id"] for row in roll if "name" in row},
                  wanted.keys() & self.models[code].members.keys())
            self.seen["class without a vote"] += wanted != tally.billed(terms)
            self.seen["expired members without a vote"] += terms.paid_up and tally.expired > 0
        self.seen["roll"] += 1

    # The course of the run.

    def pass_days(self, days):
        for _ in range(days):
            self.today += DAY
            for model in self.models.values():
                model.next_day()
            if self.today.day == 1 or self.today in self.declared:
                terms = self.declared.get(self.today)
                fixed = terms.no_vote if terms and terms.purpose == "election" else ()
                self.unclosed[self.today] = {code: m.tally({*self.classes, *fixed})
                                             for code, m in self.models.items()}
                self.seen["late tally"] += len(self.f.running()) < len(self.f.nodes)
        self.f.pass_to("%s 12:00" % self.today)

    def work_at(self, node, model):
        # The daily job may sleep for an hour of real time, so start it by hand.
        wait_until(lambda: node.ctl("members", "lapse", check=False)[0] in (0, 4), HEARD,
                   node.code + " trusts its clock")
        self.compare_members(node, model)
        operations = [self.add, self.edit, self.renew, self.renew_by_import, self.remove,
                      self.confirm_lapses]
        for operation in self.random.choices(operations, [4, 3, 2, 2, 2, 1], k=2):
            operation(node, model)
            self.compare_members(node, model)

    def step(self):
        chapters = [self.f.nodes[code] for code in self.models]
        self.pass_days(self.random.choice([1, 2, 10, 25, 35, 39]))
        for node in chapters:
            if not node.running() and (self.random.random() < 0.5 or self.today >= END):
                node.start()
        if all(node.running() for node in chapters):
            for date in sorted(self.unclosed):
                self.close(date, self.unclosed.pop(date))
            self.plan_dates()
            if self.random.random() < 0.6:
                self.change_class(self.random.choice(CLASSES))
        for node in chapters:
            if node.running():
                self.work_at(node, self.models[node.code])
        if all(node.running() for node in chapters) and self.random.random() < 0.2:
            self.transfer(*self.random.sample(chapters, 2))
        self.f.agree()
        if all(node.running() for node in chapters):
            self.compare_counts()
            if self.random.random() < 0.2:
                self.random.choice(chapters).kill()

    def run(self):
        for name in CLASSES[:2]:
            self.change_class(name)
        for code, model in self.models.items():
            self.f.nodes[code].ctl("members", "lapse")
            self.add(self.f.nodes[code], model, 40)
        while self.today < END or self.unclosed:
            self.step()
        for date, total in self.totals.items():
            equal("final total for %s" % date,
                  self.f.hq.ask("days.show", date=str(date))["memberships"], total)
        self.f.verify_all()
        self.f.check_logs()
        return sum((model.seen for model in self.models.values()), self.seen)


def test_three_years():
    first, last = map(int, os.environ.get("CHAPTERD_MODEL_SEEDS", "1-1").split("-"))
    seen = collections.Counter()
    for seed in range(first, last + 1):
        print("seed", seed, flush=True)
        with Dated(begins="%s 12:00" % START) as federation:
            seen += Run(federation, seed).run()
    print(dict(seen))
    equal("situations that never occurred", [name for name in SITUATIONS if not seen[name]], [])


if __name__ == "__main__":
    main(test_three_years)
