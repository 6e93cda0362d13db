# SPDX-License-Identifier: MPL-2.0
"""The one lost disk of model_test.py.  The model is never told about it.

A history with the loss and one without it make the same choices and change the same settings.
Afterward, the operator may enter again only what the alarms name."""

import random

import model_checks as checks
import restores
from applying import linked
from control import rows
from membership_model import HQ
from model_world import text

BACKUP_KEY = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p"


class Loss:
    def __init__(self, world, seed, happens):
        chance = random.Random(seed)
        self.w, self.happens = world, happens
        self.code = HQ if seed % 2 else chance.choice(["fr", "lu"])
        self.how, self.writes_early = [
            ("restore", False), ("rollback", False), ("rollback", True)][seed % 3]
        saved = chance.randint(2, 14)
        self.moments = {saved: self.save, saved + chance.randint(1, 3): self.strike}
        self.moment = 0
        self.saved_at = 0  # by the model's count of moments
        self.log_events = ["event=recovering", *["event=fork "] * self.writes_early] * happens

    @property
    def node(self):
        return self.w.f.nodes[self.code]

    def consider(self):
        """Call this whenever the daemons agree with the model."""
        if self.w.all_online():
            self.moment += 1
            self.moments.pop(self.moment, lambda: None)()

    def save(self):
        self.w.api(self.code)  # a later token would be lost
        self.node.ctl("web", "invite", "Former treasurer")
        self.w.tell(None, "%s is saved for a %s" % (self.code, self.how))
        self.saved_at = next(self.w.model.moments)
        restores.save(self.node, self.how)
        self.node.ctl("web", "revoke", "Former treasurer")
        self.node.ctl("tiers", "set", "city=hq")
        self.node.ctl("retention", "set", "50")
        self.node.ask("keys.backup", recipient=BACKUP_KEY, confirm=True)

    def strike(self):
        f = self.w.f
        others = [node for node in f.running() if node is not self.node and self.writes_early]
        if self.code == HQ:
            self.drop_removed()
        checks.wait_for_copies(self.w)
        for node in others:
            node.stop()
        if self.happens:
            self.w.tell(None, self.code + " goes back")
            restores.go_back(self.node, self.how)
        if self.writes_early:
            f.hurry_to(f.now() + 4)
            self.node.ctl("offices", "add", "seat=secretary", "holder=Ida Graf")
        for node in others:
            node.start()
        if self.happens:
            restores.recover(self.node)
            f.hurry_to(f.now() + 61)  # counts wait this long for changes that peers offer
            self.decide_surplus()
            self.put_back()
        self.w.lapse(self.code)  # like any node that starts, it checks for expired memberships
        checks.compare_people(self.w)
        if self.writes_early:
            checks.equal("offices after the loss", self.node.ctl("offices")[1].count("Ida Graf"), 1)
        found = {row["name"]: (row.get("email"), row.get("applies_to", "none"))
                 for row in rows(f.hq.control, chapter=HQ)}
        for person in self.w.model.people:
            if HQ in person.at and "lyon" in self.w.chapters():  # a dissolved one stays named
                checks.equal("address and chapters of " + person.name, found[person.name],
                             (person.email, text(person.applies_to)), [person.name])

    def decide_surplus(self):
        """A rolled-back node may ask about records that its feed lacks.  The operator keeps the
        office that they have just entered, and drops the members who are gone."""
        for row in self.node.json("surplus", "list"):
            checks.equal("surplus after a " + self.how, (self.how, row["here"]),
                         ("rollback", "gone"))
            checks.equal("present members in the surplus",
                         {row["id"]} & {*self.w.ids[self.code].values()}, set())
            self.node.ctl("surplus", "adopt" if row["type"] == "office" else "discard", row["id"])

    def drop_removed(self):
        """A chapter that has removed a person cannot tell a restored HQ of their application.  So
        HQ withdraws those that its copy lacks, in both histories."""
        for person in self.w.model.people:
            kept = tuple(code for code in person.applies_to if code in person.at
                         or not self.saved_at < person.applied[code] < person.removed.get(code, 0))
            if HQ in person.at and kept != person.applies_to:
                self.w.tell(person, "hq keeps only the applications to " + text(kept))
                self.node.ctl("members", "edit", self.w.ids[HQ][person.name],
                              "applies_to=" + text(kept))
                self.w.model.apply(person, kept)
                self.w.f.hurry_to(self.w.f.now() + 2)

    def remove_withdrawn(self, person, key):
        """HQ may have sent an application whose withdrawal it had lost."""
        for code in set(person.applied) - {*person.applies_to, *person.at}:
            chapter = self.w.f.nodes[code]
            if any(row.get("hq_id") == key for row in rows(chapter.control, chapter=code)):
                chapter.ctl("members", "remove", linked(chapter, key, status="left")["id"])

    def put_back(self):
        w = self.w
        status = self.node.status()
        w.lost_rolls = {(self.code, alarm["values"]["date"]) for alarm in status["alarms"]
                        if alarm["code"] == "roll-lost"}
        # With the history, the day on which a membership ended can be lost.
        w.model.redated.update(p for p in w.model.people if self.code in p.at)
        told = restores.alarm(self.node, "fields-lost")["text"]
        for person in w.model.people:
            key = w.ids[self.code].get(person.name)
            if key and (key in told or told.endswith("...")):
                own = person.at[HQ]
                fields = {"name": person.name, "email": person.email, "mail": own.mail,
                          "applies_to": text(person.applies_to)}
                if own.deceased:
                    fields["deceased"] = "yes"
                if own.member_class in (None, *w.classes):  # a dropped class cannot be entered
                    fields["member_class"] = own.member_class
                w.tell(person, "hq enters the lost values again")
                result, = self.node.ask("members.apply", ops=[
                    {"op": "put", "id": key, "fields": fields, "again": True}])["results"]
                checks.equal("result of entering %s" % result, result["ok"], True, [person.name])
                self.remove_withdrawn(person, key)
