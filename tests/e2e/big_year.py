# SPDX-License-Identifier: MPL-2.0
"""Take a federation of the real size through a year, and compare it with a list in Python.

Everyone joins at HQ, and three in seven belong to Lyon.  Each of the STEPS changes the list as it
changes the federation, and waits until all nodes agree with it.  big_year_test.py runs the steps,
and tests/bench/year.py measures them."""

import collections
import contextlib
import csv
import dataclasses
import os
import random

import restores
from control import rows
from dated import Dated, is_idle
from federation import Failed, check, wait_until

PEOPLE = 28000
SHARES = {"lyon": 12, "fr": 8, "de": 5, "lu": 2, None: 1}  # of 28 people
RATES = {"individual": 1250, "student": 500, "organization": 10000}  # cents
FIRST_COUNT, DUES_DATE, ELECTION = "2031-11-15", "2032-01-15", "2032-06-15"
IDS_PER_COMMAND = 2000
RESTS_MAX = 30  # a few steps wait for heartbeats, which are 30 seconds apart


@dataclasses.dataclass
class Person:
    name: str
    email: str
    kind: str
    member_class: str
    applies_to: list  # the chapters, in order of preference
    listed: bool  # the first chapter has the person in its own list too
    renews: bool
    declined_by: str = None
    answered: bool = False
    expires: str = "2031-12-31"
    erased: bool = False


def make_up(count):
    draw = random.Random(count)
    chapters = [code for code, share in SHARES.items() for _ in range(share)]
    people = []
    for number in range(count):
        first = chapters[number % len(chapters)]
        kind = "organization" if draw.random() < 0.02 else "individual"
        person = Person(name=f"Person {number}", email=f"person{number}@example.org", kind=kind,
                        member_class="student" if kind == "individual" and draw.random() < 0.1
                        else "",
                        applies_to=[first] if first else [],
                        listed=first == "fr" and draw.random() < 0.25, renews=draw.random() < 0.7)
        if first in ("lyon", "lu") and draw.random() < 0.1:
            person.applies_to.append("de")
        if first == "lu" and draw.random() < 0.05:
            person.declined_by = "lu"
        people.append(person)
    return people


def equal(found, expected, subject):
    check(found == expected, f"{subject}: {found}, and not {expected}")


def same_set(found, expected, subject):
    found, expected = collections.Counter(found), collections.Counter(expected)
    check(found == expected, f"{subject}: too many {list(found - expected)[:5]}, "
                             f"missing {list(expected - found)[:5]}")


class Year:
    def __init__(self, f, count):
        self.f, self.hq = f, f.hq
        self.people = make_up(count)
        self.today = "2031-10-20"
        self.patience = max(300, count // 100)  # seconds for any one thing

    # --- what the list says ---

    def is_active(self, person):
        return person.expires >= self.today

    def active(self):
        return [person for person in self.people if self.is_active(person)]

    def status_at(self, code, person):
        """Return the status of the node's record of the person, or None if it has none."""
        if code == "hq" and not person.erased:
            return "active" if self.is_active(person) else "lapsed"
        if code not in person.applies_to:
            return None
        if person.erased:
            return "left" if person.listed else None
        if person.answered and person.declined_by == code:
            return "left"
        if not person.answered and not person.listed:
            return "pending"
        return "active" if self.is_active(person) else "lapsed"

    def home_of(self, person):
        return next((code for code in person.applies_to
                     if self.status_at(code, person) == "active"), "hq")

    def records(self, code):
        return [(person.email, status) for person in self.people
                if (status := self.status_at(code, person))]

    def voters(self):
        return [person.email for person in self.active()
                if person.kind == "individual" and person.member_class != "student"]

    def bills(self):
        bills = collections.Counter()
        for person in self.active():
            bills[self.home_of(person)] += RATES[person.member_class or person.kind]
        del bills["hq"]
        return bills

    # --- what the federation says ---

    def ctl(self, node, *words):
        return node.json("-t", str(self.patience), *words, timeout=self.patience)

    def ask(self, node, command, **arguments):
        return node.ask(command, self.patience, **arguments)

    def members(self, node):
        return rows(node.control, self.patience, chapter=node.code, private=True)

    def rest(self):
        """Wait until the daemons agree, and have written nothing during their longest pauses.

        Skip the time in which they are idle.  Questions would add to their work meanwhile."""
        def heads_after(seconds):
            for _ in range(seconds):
                wait_until(lambda: all(is_idle(node.process.pid) for node in self.f.running()),
                           self.patience, "the daemons are idle")
                self.f.skip_a_second()
            return self.f.agree(self.patience)

        before, after = None, heads_after(1)
        while before != after:
            before, after = after, heads_after(5 + len(self.people) // 4000)

    def await_figures(self, find, expected, subject):
        for _ in range(RESTS_MAX):
            if (found := find()) == expected:
                return
            self.rest()
        raise Failed(f"{subject}: {found}, and not {expected}")

    def counted(self, node, by, figure):
        result = self.ask(node, "counts", by=by)
        return {row["key"]: row[figure] for row in result["rows"] if row[figure]}

    def compare(self):
        self.rest()
        statuses = collections.Counter(status for node in self.f.running()
                                       for _, status in self.records(node.code))
        homes = collections.Counter(map(self.home_of, self.active()))
        for node in self.f.running():
            self.await_figures(lambda: self.counted(node, "status", "memberships"), statuses,
                               "the memberships by status at " + node.code)
            self.await_figures(lambda: self.counted(node, "chapter", "members"), homes,
                               "the members by chapter at " + node.code)
        kinds = self.ctl(self.hq, "counts")["members_by_kind"]
        equal({kind[:-1]: count for kind, count in kinds.items() if count},
              collections.Counter(person.kind for person in self.active()), "the members by kind")

    def check_records(self):
        for node in self.f.running():
            same_set([(member["email"], member["status"]) for member in self.members(node)],
                     self.records(node.code), "the members at " + node.code)

    # --- what people do ---

    def import_list(self, node, people, **columns):
        """Import a file with the names, the addresses and more columns, given as functions."""
        path = os.path.join(self.f.dir, "list.csv")
        with open(path, "w", newline="") as file:
            csv.writer(file).writerows(
                [["name", "email", *columns]]
                + [[person.name, person.email, *(cell(person) for cell in columns.values())]
                   for person in people])
        return self.ctl(node, "import", path, "--apply", "--force", "--answer=paid_until = none")

    def run_on(self, node, people, *words):
        """Run a command on the node's records of those people."""
        emails = {person.email for person in people}
        ids = [member["id"] for member in self.members(node) if member["email"] in emails]
        for first in range(0, len(ids), IDS_PER_COMMAND):
            self.ctl(node, *words, *ids[first:first + IDS_PER_COMMAND])

    def pass_to(self, date):
        self.today = date
        self.f.pass_to(date + " 10:00")

    def count_on(self, date):
        def missing():
            day = self.ask(self.hq, "days.show", date=date)
            return day["missing"] if day["opened"] else None

        self.pass_to(date)
        self.await_figures(missing, [], "the missing tallies of " + date)
        self.compare()
        equal(self.ctl(self.hq, "days", "close", date)["members"], len(self.active()), date)
        self.rest()

    def check_voters(self, date):
        voters = self.ctl(self.hq, "roll", "export", date, "--all", "--kind", "individual")
        same_set([voter["email"] for voter in voters], self.voters(), "the voters of " + date)
        equal(self.ctl(self.hq, "roll", "quorum", date, "1/3")["quorum"],
              -(-len(self.voters()) // 3), "the quorum")


def sign_up(year):
    year.import_list(year.hq, year.people, kind=lambda person: person.kind,
                     member_class=lambda person: person.member_class,
                     expires=lambda person: person.expires,
                     applies_to=lambda person: " ".join(person.applies_to))
    year.compare()


def join(year):
    """France has some people in its own list already.  They are linked without a question."""
    year.import_list(year.f.nodes["fr"], [person for person in year.people if person.listed])
    sign_up(year)


def approve(year):
    declined = [person for person in year.people if person.declined_by]
    year.run_on(year.f.nodes["lu"], declined, "members", "applications", "decline")
    for node in year.f.running()[1:]:
        year.ctl(node, "members", "applications", "approve", "all")
    for person in year.people:
        person.answered = True
    year.compare()


def count_everyone(year):
    year.count_on(FIRST_COUNT)
    year.check_voters(FIRST_COUNT)


def back_up(year):
    year.ctl(year.hq, "backup", year.hq.dir + ".saved")


def restore(year):
    """HQ loses its disk.  Only its backup has the list of the people whom it counted."""
    restores.go_back(year.hq)
    restores.recover(year.hq)
    year.compare()
    year.check_voters(FIRST_COUNT)


def renew_by_list(year):
    year.pass_to("2031-12-10")
    payers = [person for person in year.people if person.renews]
    for person in payers:
        person.expires = "2032-12-31"
    year.import_list(year.hq, payers, expires=lambda person: person.expires)
    year.compare()


def undo_a_wrong_list(year):
    """A wrong list ends the memberships of a fifth of the people."""
    wrong = year.people[::5]
    result = year.import_list(year.hq, wrong, status=lambda _: "left")
    year.rest()
    year.await_figures(lambda: sum(year.counted(year.hq, "chapter", "members").values()),
                       len(year.people) - len(wrong), "the members after the wrong list")
    year.ctl(year.hq, "import", "undo", str(result["import_id"]))
    year.compare()


def new_year(year):
    year.pass_to("2032-01-01")
    year.compare()


def bill(year):
    year.count_on(DUES_DATE)
    for node in year.f.running():
        dues = year.ctl(node, "dues", DUES_DATE)
        equal({row["chapter"]: row["amount"] for row in dues["rows"] if row["amount"]},
              year.bills(), "the dues at " + node.code)


def merge(year):
    """Lyon merges into France, where the offers wait for a while."""
    lyon, fr = year.f.nodes["lyon"], year.f.nodes["fr"]
    offers = len(year.records("lyon"))
    year.ctl(year.hq, "chapters", "dissolve", "lyon", "--into", "fr")
    lyon.stop()
    year.rest()
    equal(len(year.ctl(fr, "members", "transfers")), offers, "the offers")
    year.ctl(fr, "members", "transfers", "accept", "all")
    for person in year.people:
        person.applies_to = ["fr" if code == "lyon" else code for code in person.applies_to]
    year.compare()
    year.ctl(year.hq, "chapters", "dissolve", "lyon", "--wait", str(year.patience))


def elect(year):
    year.count_on(ELECTION)
    year.check_voters(ELECTION)


def renew_by_hand(year):
    year.pass_to("2032-12-10")
    year.rest()
    year.run_on(year.hq, year.active(), "members", "renew")
    for person in year.active():
        person.expires = "2033-12-31"
    year.compare()


def erase_former_members(year):
    """A year has passed since the others lapsed."""
    year.pass_to("2033-01-02")
    year.compare()
    year.ctl(year.hq, "retention", "set", "1")
    for person in year.people:
        person.erased = not year.is_active(person)
    year.compare()


def verify(year):
    year.f.verify_all(year.patience)
    year.ctl(year.hq, "backup", year.hq.dir + ".last")
    year.f.check_logs(expected=["event=recovering"])


STEPS = (join, approve, count_everyone, back_up, restore, renew_by_list, undo_a_wrong_list,
         new_year, bill, merge, elect, renew_by_hand, erase_former_members, verify)


@contextlib.contextmanager
def founded(count=PEOPLE, chapters=tuple(filter(None, SHARES))):
    """Start HQ and its chapters, with the settings and the count dates but without members."""
    with Dated(begins="2031-10-20 10:00") as f:
        for code in chapters:
            f.join(code, listen=code in ("lyon", "de"))
        for code in f.nodes:  # each merged or erased person leaves further records
            f.hq.ctl("chapters", "edit", code, "--records-max", str(max(200000, 4 * count)),
                     "--bytes-max", str(max(256 << 20, 4096 * count)))
        f.hq.ctl("members", "year", "ends=12-31")
        f.hq.ctl("classes", "set", "student=no-vote")
        for date in FIRST_COUNT, ELECTION:
            f.hq.ctl("days", "declare", date, "--for", "election")
        f.hq.ctl("days", "declare", DUES_DATE, "--for", "dues", "--currency", "EUR",
                 *(f"--rate={name}={cents / 100:.2f}" for name, cents in RATES.items()))
        f.agree()
        yield Year(f, count)
