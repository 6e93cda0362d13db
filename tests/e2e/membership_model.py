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


@dataclasses.dataclass
class Tally:
    kinds: collections.Counter
    expired: int  # counted although the membership had ended
    roll: set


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

    def tally(self):
        active = self.active()
        expired = sum(m.expires is not None and m.expires < self.today for m in active.values())
        if expired:
            self.seen["expired members counted"] += 1
        return Tally(collections.Counter(m.kind for m in active.values()), expired, set(active))
