# SPDX-License-Identifier: MPL-2.0
"""A small federation at work, for the tests of upgrades.  It keeps its own list of the members,
and computes the bills and the voters from that list."""

import contextlib
import dataclasses
import datetime
import itertools
import os
import pathlib
import tempfile

from applying import approve, linked, matches, members, sign_up
from federation import MENDED, Failed, check, wait_until
from mirror_test import mirror, roster
from support import equal

BEGINS = "2031-06-02 12:00"
CHAPTERS = "de", "fr", "lu"
BETWEEN_DATES = datetime.timedelta(days=8)
# "mirrored" is an alias of a mirror's mark that only some versions show.
BOOKKEEPING = {"seq", "updated", "hq_version", "mirrored"}


@dataclasses.dataclass
class Person:
    chapters: list  # the first one pays
    fields: dict
    hq_id: str = ""  # of someone who has joined at HQ


def eventually(question, wanted):
    with contextlib.suppress(Failed):
        wait_until(lambda: question() == wanted, MENDED, "")
    equal(question(), wanted)


def rows(node):
    return {member["name"]: member for member in members(node)}


def facts(node):
    """Return (id, name, value) for each field that this node can read, in every chapter."""
    return {(m["id"], name, m[name])
            for m in node.ask("members.list", limit=1000)["members"] + members(node)
            for name in m.keys() - BOOKKEEPING}


class Society:
    """de and lu edit their members by hand, and exchange some.  fr mirrors a list.  People who join
    at HQ apply to de and fr.  Students pay less, and do not vote."""

    def __init__(self, f):
        self.f, self.hq = f, f.hq
        self.de, self.fr, self.lu = f.join("de"), f.join("fr", listen=False), f.join("lu")
        self.people = {}  # name -> Person, for the active members
        self.numbers = itertools.count(1)
        self.applicants, self.offers = [], []
        self.date = BEGINS.split()[0]
        self.figures = {}  # count date -> what every node must show
        self.documents = {}  # closed date -> its bills and its certificate
        self.hq.ctl("classes", "set", "student=no-vote")
        f.agree()
        self.listed = roster(20, notes="from the list")
        self.people.update({row["name"]: Person(["fr"], row) for row in self.listed})
        mirror(self.fr, self.listed)
        for node in self.de, self.lu:
            self.add(node)
            self.add(node, member_class="student")
        self.apply("de")
        self.apply("fr", "de", member_class="student")
        self.finish_changes()

    # --- Changes

    def new_name(self):
        return "Person No%d" % next(self.numbers)

    def add(self, node, **fields):
        name = self.new_name()
        fields.update(name=name, notes="pays in cash", shirt="XL")
        check(node.add(**fields)["ok"], node.code + " refuses a member")
        self.people[name] = Person([node.code], fields)
        return name

    def edit(self, node, name, **fields):
        node.ctl("members", "edit", rows(node)[name]["id"], *map("=".join, fields.items()))
        self.people[name].fields.update(fields)

    def apply(self, *chapters, **fields):
        name = self.new_name()
        hq_id = sign_up(self.hq, name, " ".join(chapters), **fields)
        self.applicants.append(Person(list(chapters), {"name": name, **fields}, hq_id))

    def offer(self, old, new):
        name = self.add(old, member_class="student") if old is self.de else self.add(old)
        offer = old.json("members", "transfer", rows(old)[name]["id"], "--to", new.code)["id"]
        self.offers.append((name, new, offer))

    def begin_changes_at(self, node):
        """Make changes that need no other node."""
        linked_people = [name for name, person in self.people.items() if person.hq_id]
        if node is self.hq:
            self.apply("de", "fr")
            self.apply("fr", member_class="student")
            self.edit(node, linked_people[0], email="m%d@example.net" % next(self.numbers))
        elif node is self.fr:
            del self.people[self.listed.pop()["name"]]
            self.listed[0]["city"] = "Town %d" % next(self.numbers)
            mirror(node, self.listed)
        else:
            self.edit(node, self.add(node), member_class="student", phone="5550100")
            self.offer(node, self.lu if node is self.de else self.de)
            if node is self.de:
                self.edit(node, linked_people[0], notes="called %d times" % next(self.numbers))

    def begin_changes(self):
        for node in self.f.running():
            self.begin_changes_at(node)

    def finish_changes(self):
        """Approve the applicants and accept the transfers.  Then compare the members."""
        for person in self.applicants:
            for code in person.chapters:
                approve(self.f.nodes[code], person.hq_id)
            self.people[person.fields["name"]] = person
        for name, new, offer in self.offers:
            wait_until(lambda: offer in [x["id"] for x in new.ask("transfers.list")["transfers"]],
                       MENDED, "the offer arrives")
            new.ctl("members", "transfers", "accept", offer)
            self.people[name].chapters = [new.code]
        self.applicants, self.offers = [], []
        self.check_members()

    # --- Checks of the members

    def check_members(self):
        for code in CHAPTERS:
            node = self.f.nodes[code]
            wanted = {name: x for name, x in self.people.items() if code in x.chapters}
            eventually(lambda: sorted(m["name"] for m in members(node)), sorted(wanted))
            for name, person in wanted.items():
                fields = {**person.fields, "status": "active"}
                if person.hq_id:
                    linked(node, person.hq_id, **fields,
                           hq_link="home" if code == person.chapters[0] else "extra")
                check(matches(rows(node)[name], fields), (rows(node)[name], fields))
            eventually(lambda: node.ask("transfers.list")["transfers"], [])
        self.settle()
        equal(sorted((m["chapter"], m["name"])
                     for m in self.hq.ask("members.list", limit=1000)["members"]),
              sorted((code, name) for name, person in self.people.items()
                     for code in person.chapters + ["hq"] * bool(person.hq_id)))

    def settle(self):
        self.f.agree()
        self.f.hq_has_all()

    @contextlib.contextmanager
    def nothing_else_changes(self):
        """Check that every node shows each field of each member as it did before."""
        for person in (*self.applicants, *self.people.values()):
            for code in person.chapters if person.hq_id else ():
                linked(self.f.nodes[code], person.hq_id, **person.fields)
        self.settle()
        before = [facts(node) for node in self.f.nodes.values()]
        yield
        self.settle()
        for node, kept in zip(self.f.nodes.values(), before):
            eventually(lambda: facts(node) ^ kept, set())

    # --- Count dates

    def open_a_date(self):
        """Declare a date with rates of its own, correct them, and wait for the tallies."""
        self.date = str(datetime.date.fromisoformat(self.date) + BETWEEN_DATES)
        rates = {None: 10 + len(self.figures), "student": 4}
        for individual in 99, rates[None]:
            self.hq.ctl("days", "declare", self.date, "--for", "election", "--currency", "EUR",
                        "--rate", "individual=%d" % individual,
                        "--rate", "student=%d" % rates["student"])
        people = self.people.values()
        self.figures[self.date] = {
            "members": len(people),
            "voters": sum("member_class" not in person.fields for person in people),
            "dues": {code: sum(100 * rates[person.fields.get("member_class")] for person in people
                               if person.chapters[0] == code) for code in CHAPTERS}}
        self.settle()
        self.f.pass_to(self.date)
        self.f.signed(self.date)

    def close_the_date(self):
        """Close it, and check all closed dates at every node."""
        self.f.signed(self.date)
        self.hq.ctl("days", "close", self.date)
        self.f.agree()
        self.documents[self.date] = self.documents_at(self.hq, self.date)
        for node, date in itertools.product(self.f.running(), self.documents):
            day, dues = node.ask("days.show", date=date), node.json("dues", date)
            equal({"members": day["memberships"] - day["linked"],
                   "voters": day["voters"]["individuals"],
                   "dues": {row["chapter"]: row["amount"] for row in dues["rows"]}},
                  self.figures[date])
            equal(self.documents_at(node, date), self.documents[date])

    def documents_at(self, node, date):
        path = os.path.join(tempfile.mkdtemp(dir=self.f.dir), "certificate")
        node.ctl("counts", "certificate", date, "-o", path, "--detailed")
        return node.ctl("--csv", "dues", date)[1], pathlib.Path(path).read_bytes()
