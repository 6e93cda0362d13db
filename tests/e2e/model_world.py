# SPDX-License-Identifier: MPL-2.0
"""The state that the parts of model_test.py share: the daemons, the model and the stories."""

import collections
import contextlib
import itertools
import random

from api import api_of
from federation import HEARD
from membership_model import HQ, Office, Person, Society

FEATURES = ("HQ first", "chapter first", "fee at HQ", "fee at chapter", "fee setting", "own year",
            "inherited year", "grace", "class", "paid-up", "mirror at HQ", "mirror at chapter",
            "API", "merge at HQ", "merge at chapter", "transfer", "dissolution", "erasure", "undo",
            "offline", "New Year", "life", "death", "late answer")
PAIRS = set(itertools.combinations(FEATURES, 2))


def make_names():
    """Yield names that share no word, because an import asks about a namesake of a lost row."""
    syllables = [consonant + vowel for consonant in "bdfklmnprstvz" for vowel in "aeiou"]
    dice = random.Random(0)
    while True:
        yield ["".join(dice.sample(syllables, 4)).title() for _ in range(2)]


def text(value):
    """Return a value of the model as the daemon writes it."""
    if isinstance(value, tuple):
        return " ".join(value) or "none"
    return None if value is None else str(value)


def words(facts):
    return ["%s=%s" % (name, text(value) or "") for name, value in facts.items()]


class World(contextlib.ExitStack):
    def __init__(self, federation, seed, today):
        super().__init__()
        self.f = federation
        self.random = random.Random(seed)
        self.model = Society(today)
        self.seen = self.model.seen
        self.backed_up = {}  # office -> when its last backup ended, by the daemons' clock
        self.classes = {}  # name -> whether it votes
        self.ids = collections.defaultdict(dict)  # office -> name -> id, as last compared
        self.events = []  # (name, or None for everybody; line)
        self.features = collections.defaultdict(set)  # by name
        self.names = make_names()
        self.apis = {}
        self.removals = collections.Counter()  # by office and date
        self.fixed_grace = set()  # the offices that never change their grace period
        self.endless = set()  # the people whose membership had no end, as last compared
        self.results = {}  # what a lost disk must not change
        self.unknown = set()  # the results that the node then refuses to give
        self.lost_rolls = set()  # (office, date), as an alarm has named them

    def configure(self, node):
        """Keep the file outside the node's directory, which a restore replaces."""
        with open(node.dir + ".conf", "w") as file:
            file.write("backups_copied = yes\n")
        node.options = ["--config", file.name]

    def found_chapter(self, code, grace_days=None):
        node = self.f.join(code, start=False)
        self.model.offices[code] = Office()
        self.configure(node)
        node.start().wait_roster()
        if grace_days is not None:
            self.fixed_grace.add(code)
            self.model.offices[code].grace_days = grace_days
            node.ctl("members", "year", "grace_days=%d" % grace_days)

    def api(self, code):
        if code not in self.apis:
            self.apis[code] = self.enter_context(api_of(self.f.nodes[code]))
        return self.apis[code]

    def chapters(self):
        return [code for code in self.model.offices if code != HQ]

    def online(self):
        return [code for code, office in self.model.offices.items() if office.online]

    def all_online(self):
        return len(self.online()) == len(self.model.offices)

    def chance(self, probability):
        return self.random.random() < probability

    def new_person(self):
        family, given = next(self.names)
        email = "%s.%s@example.org" % (given.lower(), family.lower())
        self.model.people.append(Person(given + " " + family, email))
        return self.model.people[-1]

    def pause(self):
        """Move the wall clocks on, because the time orders an application and an answer."""
        self.f.ahead += 3
        for code in self.f.nodes:
            self.f.write_clock(code)

    def lapse(self, code):
        """Start the daily job by hand, because it may sleep for an hour of real time."""
        self.f.hurry_until(lambda: not self.f.nodes[code].ask("members.lapse").get("clock_doubt"),
                           HEARD, code + " trusts its clock")
        self.model.lapse(code)

    def tell(self, person, event, *features):
        """Add to the story of a person, or with None to everybody's."""
        self.events.append((person and person.name, "  %s %s" % (self.model.today, event)))
        if person:
            self.meet(person, *features)

    def meet(self, person, *features):
        assert set(features) <= set(FEATURES), features
        self.features[person.name].update(features)

    def story(self, name):
        born = next((i for i, (who, _) in enumerate(self.events) if who == name), 0)
        lines = [line for who, line in self.events[born:] if who in (name, None)]
        facts = ["  at %s: %s" % (code, " ".join(words(vars(own))))
                 for p in self.model.people if p.name == name for code, own in p.at.items()]
        return "\n".join(["The story of %s:" % name, *lines, "The model has:", *facts])

    def pairs(self):
        """Return the pairs of features that have met in one person."""
        return {pair for pair in PAIRS
                if any(met.issuperset(pair) for met in self.features.values())}
