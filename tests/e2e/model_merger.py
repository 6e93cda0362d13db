# SPDX-License-Identifier: MPL-2.0
"""The merger of model_test.py, which stays open over a count date.

The model moves all members at once.  The receiver accepts them in three parts: before the date
without HQ, after the date, and after the closing."""

import model_checks as checks
from control import rows
from membership_model import DAY, HQ


class Merger:
    def __init__(self, history, old, new):
        self.history, self.old, self.new = history, old, new
        self.w, self.model, self.actions = history.w, history.model, history.actions
        self.receiver = self.w.f.nodes[new]
        self.offers = {}  # name -> id, of those that are still open
        self.in_both = []

    def ends_if_accepted_early(self, person, days):
        """A running term replaces a membership without an end, but a past one does not."""
        today = self.model.today
        return self.model.has_no_end(person, self.old, self.new) and any(
            own.expires and today <= own.expires < today + days * DAY
            for own in filter(None, map(person.at.get, (self.old, self.new))))

    def prepare(self, days):
        """The old chapter first removes its own members whom the new one would not accept, and
        those whose term would depend on the day of the acceptance."""
        for person in self.model.people:
            own, other = person.at.get(self.old), person.at.get(self.new)
            if own and (person.erased_at_hq or (person, self.new) in self.actions.barred
                        or other and not (own.linked and other.linked)
                        or self.ends_if_accepted_early(person, days)):
                self.w.tell(person, self.old + " removes the person")
                self.w.f.nodes[self.old].ctl("members", "remove", self.actions.id(person, self.old),
                                             "--confirm")
                self.actions.forget(person, self.old)
        self.actions.recruit(self.old, 6)

    def dissolve(self):
        self.w.tell(None, "hq dissolves %s into %s" % (self.old, self.new))
        members = [p for p in self.model.people if self.old in p.at]
        own = {p.name for p in members if p.at[self.old].entered}
        self.in_both = [p for p in members if self.new in p.at]
        for person in members:
            self.w.meet(person, "dissolution")
        self.w.f.nodes[self.old].stop()
        self.w.f.hq.ctl("chapters", "dissolve", self.old, "--into", self.new)
        self.model.dissolve(self.old, self.new)

        def offered(_):
            offers = self.receiver.ask("transfers.list", to=self.new, limit=1000)["transfers"]
            self.offers = {offer.get("name"): offer["id"] for offer in offers}
            missing = sorted(own - {*self.offers})
            checks.equal("members who are not offered", missing, [], missing)

        checks.eventually(self.w, offered)
        self.w.lapse(self.new)  # its grace period may be shorter

    def accept_some(self, when):
        """Draw for every person, so that the choices do not depend on the offers seen so far."""
        chosen = [p for p in self.model.people if p in self.model.on_the_way and self.w.chance(0.4)]
        accepted = set()
        for person in chosen:
            if offer := self.offers.pop(person.name, None):
                accepted.add(offer)
                self.w.tell(person, "%s accepts the person %s" % (self.new, when))
                self.receiver.ask("transfers.answer", id=offer, answer="accept")
                self.model.on_the_way.remove(person)
                self.model.unheard.add((person, self.new))
                self.w.seen["accepted " + when] += 1

        def have_arrived(_):
            offers = self.receiver.ask("transfers.list", to=self.new, limit=1000)["transfers"]
            late = [offer["name"] for offer in offers
                    if offer["id"] in accepted and offer["state"] != "arrived"]
            checks.equal("accepted members who are still on their way", late, [], late)

        checks.eventually(self.w, have_arrived)

    def accept_without_hq(self):
        self.accept_some("before the date")

        def arrived(w):
            ids = {row.get("name"): row["id"]
                   for row in rows(self.receiver.control, chapter=self.new)}
            missing = [p.name for p, _ in self.model.unheard if p.name not in ids]
            checks.equal("accepted members who have not arrived", missing, [], missing)
            w.ids[self.new] = ids

        checks.eventually(self.w, arrived)

    def accept_all(self):
        def dissolved(_):
            skipped = self.receiver.ask("transfers.answer_all", answer="accept")["skipped"]
            checks.equal("offers that %s cannot accept" % self.new, skipped, [],
                         [s["name"] for s in skipped])
            left = [m["name"] for m in rows(self.w.f.nodes[HQ].control, chapter=self.old)]
            checks.equal("members of the dissolved chapter", left, [], left)

        self.w.seen["accepted after the closing"] += len(self.offers)
        checks.eventually(self.w, dissolved)
        self.model.merger, self.model.on_the_way = None, set()
        self.w.lapse(self.new)
        yield
        for person in self.in_both:  # the two chapters may have disagreed
            if not person.has_died():
                self.actions.change(person, self.new, kind=person.at[self.new].kind,
                                    member_class=self.actions.some_class())

    def run(self, days):
        """Pass that many days, which include an election."""
        history = self.history
        history.calendar.declare_election_within(days)
        history.play([lambda: self.prepare(days)])
        history.play([self.dissolve])
        history.cut_off(self.new, self.accept_without_hq)
        history.pass_days(days)
        history.switch(self.new, on=True)
        history.play([lambda: self.accept_some("after the date"), lambda: self.w.lapse(self.new)])
        history.calendar.close_all()
        history.play([self.accept_all])
