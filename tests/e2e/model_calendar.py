# SPDX-License-Identifier: MPL-2.0
"""What HQ's treasurer does in model_test.py: declare classes and count dates, and close them."""

import model_checks as checks
from federation import Failed
from membership_model import DAY, HQ, KINDS, Terms

CLASSES = ("student", "senior", "fellow", "honorary")
NOTICE = 7 * DAY  # who may vote is fixed for this long before an election


class Calendar:
    def __init__(self, world):
        self.w = world
        self.f, self.model, self.random = world.f, world.model, world.random
        self.classes, self.seen = world.classes, world.seen
        self.declared = {}  # date -> Terms
        self.unclosed = []  # of Count
        self.closed = []

    def no_vote(self):
        return {name for name, votes in self.classes.items() if not votes}

    def coming(self):
        return {date: terms for date, terms in self.declared.items() if date > self.model.today}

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
        if terms.purpose != "election" or date >= self.model.today + NOTICE:
            terms.paid_up = self.random.random() < 0.5
        self.declare(date)

    def has_date_within(self, days):
        return any(date <= self.model.today + days * DAY for date in self.coming())

    def declare_election_within(self, days):
        date = self.model.today + self.random.randint(NOTICE.days + 1, days) * DAY
        self.declared[date] = Terms("election", self.no_vote())
        self.set_rates(date)
        checks.wait_for_copies(self.w)

    def declare_first_election(self):
        date = self.model.today + NOTICE + DAY
        self.declared[date] = Terms("election", self.no_vote(), True, dict.fromkeys(KINDS, 1250))
        self.declare(date)

    def drop_class(self, name):
        rated = [date for date, terms in self.coming().items() if name in terms.rates]
        if rated:
            checks.equal("exit code for dropping " + name,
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
            if date >= self.model.today + NOTICE:
                terms.no_vote = self.no_vote()
            elif terms.purpose == "election":
                self.seen["voting right fixed"] += terms.no_vote != self.no_vote()
        checks.wait_for_copies(self.w)

    def plan_dates(self):
        """Change the calendar.  All nodes run, so that each chapter knows the dates in time."""
        date = self.model.today + self.random.randint(8, 90) * DAY
        date = self.random.choice([date, (date + 31 * DAY).replace(day=1)])
        if date not in self.declared:
            self.declared[date] = Terms(self.random.choice(["dues", "election"]), self.no_vote())
            self.set_rates(date)
        if self.random.random() < 0.2:
            date = self.random.choice(list(self.coming()))
            self.f.hq.ctl("days", "withdraw", str(date))
            del self.declared[date]
            self.seen["withdrawn date"] += 1

    def begin_day(self):
        """Count the model's members if today is a count date."""
        today = self.model.today
        terms = self.declared.get(today)
        if today.day != 1 and not terms:
            return
        fixed = terms.no_vote if terms and terms.purpose == "election" else ()
        members = self.model.count({*self.classes, *fixed})
        dissolved = self.model.merger[0] if self.model.merger else None
        ids = {code: self.w.ids[code] for code in (*self.model.offices, dissolved) if code}
        self.unclosed.append(checks.Count(today, members, ids, dissolved,
                                          {person for person, _ in self.model.unheard}))
        if terms:
            self.seen["member on the way billed"] += any(m.office == dissolved for m in members)
            self.seen["late approval billed"] += any(
                (m.person, terms.payer(m)) in self.model.unheard for m in members)
        self.seen["late tally"] += not self.w.all_online()
        self.seen["expired members counted"] += any(m.expired for m in members)
        self.seen["dropped class counted"] += any(
            m.member_class != m.person.at[m.office].member_class
            for m in members if m.office != dissolved)

    def close_with_dues(self, date):
        """Return False if a restored HQ has lost the homes, and closes only without dues."""
        try:
            self.f.hq.ask("days.close", date=str(date))
            return True
        except Failed as refused:
            if "cannot tell which chapter pays" not in str(refused):
                raise
        self.seen["dues refused after a restore"] += 1
        terms = self.declared[date]
        terms.rates = dict.fromkeys(terms.rates, 0)
        self.declare(date)
        self.f.hq.ask("days.close", date=str(date))
        return False

    def close(self, count):
        terms = self.declared.get(count.date)
        checks.compare_tallies(self.w, count, terms, self.f.signed(str(count.date)))
        if terms and self.w.chance(0.3):
            self.set_rates(count.date)
            self.seen["changed rate"] += 1
        has_dues = self.close_with_dues(count.date)
        self.closed.append(count)
        if terms:
            checks.wait_for_copies(self.w)
            if terms.purpose == "election":
                checks.compare_election(self.w, count, terms)
            if has_dues:
                checks.compare_dues(self.w, count, terms)
            else:
                self.w.unknown.add("dues for %s" % count.date)
                self.random.choice(self.w.chapters())  # as in the history without the loss
            for member in count.members:
                self.note_features(member, terms)

    def note_features(self, member, terms):
        if member.member_class in (*terms.rates, *terms.no_vote):
            self.w.meet(member.person, "class")
        if terms.paid_up and (member.expired or not all(member.payers.values())):
            self.w.meet(member.person, "paid-up")
        self.seen["one bill for two chapters"] += member.office == HQ and len(member.payers) > 1

    def close_all(self):
        while self.unclosed:
            self.close(self.unclosed.pop(0))

    def work(self):
        self.close_all()
        self.plan_dates()
        near = any(date < self.model.today + NOTICE for date in self.coming())
        if near or self.w.chance(0.5):
            self.change_class(self.random.choice(CLASSES))
