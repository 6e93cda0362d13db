# SPDX-License-Identifier: MPL-2.0
"""A simple model of one chapter's members, written from client/doc/days.md and chapterctl(1).

The model never sleeps: it lives through every day in turn.  model_test.py compares real daemons,
which skip days and get switched off, with it."""

import collections
import dataclasses
import datetime

DAY = datetime.timedelta(days=1)
KINDS = ("individual", "organization", "affiliate")


@dataclasses.dataclass
class Member:
    name: str
    email: str
    kind: str
    status: str
    expires: datetime.date | None
    updated: datetime.date
    member_class: str | None = None


@dataclasses.dataclass
class Terms:
    """What HQ has declared for a count date."""

    purpose: str
    no_vote: set[str]
    paid_up: bool = False
    rates: dict[str, int] = dataclasses.field(default_factory=dict)  # in cents


@dataclasses.dataclass
class Counted:
    """An active member at the start of a count date."""

    kind: str
    member_class: str | None
    expired: bool


@dataclasses.dataclass
class Tally:
    members: dict[str, Counted]

    @property
    def kinds(self):
        return collections.Counter(m.kind for m in self.members.values())

    @property
    def expired(self):
        return sum(m.expired for m in self.members.values())

    def billed(self, terms):
        return {key: m for key, m in self.members.items() if not (terms.paid_up and m.expired)}

    def dues(self, terms):
        rates = terms.rates
        return rates.get("chapter", 0) + sum(
            rates.get(m.member_class, rates[m.kind]) for m in self.billed(terms).values())

    def roll(self, terms):
        return {key: m for key, m in self.billed(terms).items()
                if m.member_class not in terms.no_vote}


class Chapter:
    def __init__(self, today, grace_days=None):
        self.today = today
        self.grace_days = grace_days
        self.members = {}
        self.seen = collections.Counter()  # which situations have occurred

    def active(self):
        return {key: m for key, m in self.members.items() if m.status == "active"}

    def last_day(self, member):
        if member.expires is None:
            return datetime.date.max
        return member.expires + (self.grace_days or 0) * DAY

    def overdue(self):
        return {key: m for key, m in self.active().items() if self.last_day(m) < self.today}

    def waiting(self):
        """Return the ids of the overdue members who are in a large group."""
        groups = collections.defaultdict(set)
        overdue = self.overdue()
        for key, member in overdue.items():
            if self.grace_days is None:
                groups["expired together", self.last_day(member)].add(key)
            if member.updated > self.last_day(member):
                groups["entered late", member.updated].add(key)
        waiting = set()
        for (_, day), group in groups.items():
            total = group | {key for key, m in self.active().items()
                             if key not in overdue or self.last_day(m) > day}
            if len(group) > 5 and len(group) * 10 > len(total):
                waiting |= group
        return waiting

    def lapse(self, confirmed=False):
        for key in self.overdue().keys() - (set() if confirmed else self.waiting()):
            self.members[key].status = "lapsed"
            self.members[key].updated = self.today
            self.seen["confirmed lapse" if confirmed else "lapse"] += 1

    def next_day(self):
        self.today += DAY
        self.lapse()

    def edit(self, key, **fields):
        member = self.members[key]
        changed = dataclasses.replace(member, **fields)
        if "status" not in fields and changed.expires != member.expires:
            if member.status == "lapsed" and changed.expires >= self.today:
                changed.status = "active"
                self.seen["renewal of a lapsed member"] += 1
            elif member.status == "active" and self.last_day(changed) < self.today:
                changed.status = "lapsed"
        if changed != member:
            changed.updated = self.today
            self.members[key] = changed

    def tally(self, classes):
        """Count the active members.  A class that HQ has dropped counts as none."""
        active = self.active()
        tally = Tally({key: Counted(m.kind, m.member_class if m.member_class in classes else None,
                                    m.expires is not None and m.expires < self.today)
                       for key, m in active.items()})
        self.seen["expired members counted"] += tally.expired > 0
        self.seen["dropped class counted"] += any(
            m.member_class not in (None, *classes) for m in active.values())
        return tally
