# SPDX-License-Identifier: MPL-2.0
"""Seeded writers use every way into a chapter at once, and the gate's rules hold after each round.

The seed chooses the writes, but not how they interleave.  CHAPTERD_SEED chooses another one."""

import collections
import os
import random
from concurrent.futures import ThreadPoolExecutor

from api import add, api_of, equal, own_members
from federation import MENDED, Federation, check, main, wait_until
from gate_test import BY, LATE, SOON, person, restore, save
from short_list_test import relayed
from transfers_test import states

SEED = int(os.environ.get("CHAPTERD_SEED", "1"))
ROUNDS = 8


class World:
    """Each way of writing is a method that prepares its input and returns the work."""

    def __init__(self, f, api):
        self.f, self.fr, self.lu, self.api = f, f.nodes["fr"], f.nodes["lu"], api
        self.random = random.Random(SEED)
        self.people = []  # the rows of the chapter's own tool, which hears of nothing done here
        self.gone = set()  # names
        self.paid = set()
        self.free = []  # members on whom no single write of this round works yet

    def name(self):
        return " ".join("".join(self.random.choices("bcdfghjklmnprstvw", k=8)).title()
                        for _ in "12")

    def grow(self, count):
        for _ in range(count):
            self.people.append(person(self.name(), 7 * len(self.people) + 100, expires=SOON))

    def listed(self, name):
        city = self.name()
        rows = [{**row, "city": "%s %d" % (city, at)}  # one city for all would raise a question
                for at, row in enumerate(self.random.sample(self.people, len(self.people)))]
        return save(self.fr, rows, 3600, name)

    def run(self, *words):
        code, out, err = self.fr.ctl(*words, check=False)
        check(code in (0, 4), "%s: %s%s" % (words, out, err))

    def by_import(self):
        path = self.listed("manual.csv")
        return lambda: self.run("import", path, "--apply")

    def by_overtaken_import(self):
        """Someone is entered by hand after an import has planned to add them."""
        row = person(self.name(), expires=LATE)
        path = save(self.fr, [row], name="overtaken.csv")
        self.paid.add(row["name"])

        def overtake(request):
            if b"import.begin" in request:
                add(self.fr, **row)
            return request
        return lambda: relayed(self.f, "import", path, "--apply", edit=overtake, node=self.fr)

    def by_source(self):
        self.listed("source.csv")
        return lambda: self.run("source", "run", "--accept", "restored", "--accept", "missing")

    def by_upload(self):
        with open(self.listed("upload.csv"), "rb") as file:
            data = file.read()
        return lambda: self.api.expect(200, "POST", "/imports", data, apply=True, mode="fill")

    def by_put(self):
        rows = self.people[-8:] + [x for x in self.people if x["name"] in self.gone | self.paid]

        def work():
            for row in rows:
                answer = self.api.send("PUT", BY + row["external_id"], row)
                check(answer.code < 300 or row["name"] in self.gone, answer.body)
        return work

    def by_renewal(self):
        member = self.free.pop()
        self.paid.add(member["name"])
        return lambda: self.run("members", "renew", member["id"], "--until", LATE)

    def by_restore(self):
        member = self.free.pop()

        def work():
            self.run("members", "remove", member["id"], "--confirm")
            code, _, err = self.fr.ctl("members", "restore", member["id"], check=False)
            check(code == 0 or "already has this" in err, err)
        return work

    def by_undo(self):
        """Undo an import that has reactivated a member, who has renewed since."""
        member = self.free.pop()
        self.run("members", "edit", member["id"], "status=lapsed")
        path = save(self.fr, [{"id": member["id"], "name": member["name"], "status": "active"}])
        number = self.fr.json("import", path, "--apply",
                              "--answer", "accept = changes-wait")["import_id"]
        self.run("members", "renew", member["id"], "--until", LATE)
        self.paid.add(member["name"])
        return lambda: self.run("import", "undo", str(number))

    def by_review(self):
        """The tool gives a number to a newcomer."""
        member = self.free.pop()
        row, = (x for x in self.people if x["name"] == member["name"])
        row.update(person(self.name()))
        self.run("import", save(self.fr, [row]), "--apply")
        return lambda: self.run("import", "review", "all", "new")

    def by_merge(self):
        member = self.free.pop()
        other = add(self.fr, **person(self.name(), expires=LATE))
        self.paid.add(member["name"])
        return lambda: self.run("members", "merge", member["id"], other)

    def by_erasure(self):
        member = self.free.pop()
        self.gone.add(member["name"])
        return lambda: self.run("members", "erase", member["id"])

    @staticmethod
    def answer(new, member, answer):
        wait_until(lambda: new.ctl("members", "transfers", answer, member, check=False)[0] == 0,
                   MENDED, "the offer")

    def move(self, old, new, member, answer):
        old.ctl("members", "transfer", member, "--to", new.code)
        self.answer(new, member, answer)

    def by_departure(self):
        member = self.free.pop()
        self.gone.add(member["name"])
        return lambda: self.move(self.fr, self.lu, member["id"], "accept")

    def by_arrival(self):
        name = self.free.pop()["name"]
        member = add(self.lu, **person(name, expires=LATE))
        self.paid.add(name)
        return lambda: self.move(self.lu, self.fr, member, "merge")

    def by_dissolution(self):
        name = self.free.pop()["name"]
        old = self.f.join(self.name()[:8].lower())
        member = add(old, **person(name, expires=LATE))
        self.paid.add(name)
        self.f.agree()
        self.f.hq_has_all()
        self.f.nodes.pop(old.code).stop()

        def work():
            self.f.hq.ctl("chapters", "dissolve", old.code, "--into", "fr")
            self.answer(self.fr, member, "merge")
        return work

    def play(self, *more):
        names = {x["name"] for x in self.people} - self.paid
        self.free = sorted((x for x in own_members(self.fr) if x["name"] in names),
                           key=lambda member: member["name"])
        self.random.shuffle(self.free)
        self.grow(40)
        works = [way() for way in (
            self.by_renewal, self.by_restore, self.by_undo, self.by_review, self.by_merge,
            self.by_erasure, self.by_departure, self.by_arrival, self.by_import, self.by_source,
            self.by_upload, self.by_put, self.by_overtaken_import, *more)]
        self.random.shuffle(works)
        with ThreadPoolExecutor(6) as pool:
            list(pool.map(lambda work: work(), works))
        wait_until(lambda: not states(self.fr) and not states(self.lu), MENDED, "the transfers")

    def verify(self):
        members = own_members(self.fr)
        for field in ("name", "external_id"):
            counts = collections.Counter(x[field] for x in members if field in x)
            equal([value for value, count in counts.items() if count > 1], [])
        found = {x["name"]: x for x in members}
        equal(self.gone & set(found), set())
        equal({x["name"] for x in self.people} - self.gone - set(found), set())
        equal({(found[x]["status"], found[x]["expires"]) for x in self.paid}, {("active", LATE)})


def test_concurrent_writers():
    with Federation() as f:
        fr, _ = f.join("fr"), f.join("lu")
        f.agree()
        backup = os.path.join(f.dir, "backup")
        with api_of(fr) as api:
            world = World(f, api)
            world.grow(300)
            fr.ctl("source", "set", world.listed("source.csv"))
            world.by_source()()
            for number in range(ROUNDS):
                if number == ROUNDS // 2:
                    fr.ctl("backup", backup)
                world.play(*([world.by_dissolution] if number % 4 == 0 else []))
                if number == ROUNDS // 2:
                    restore(fr, backup)
                    world.by_import()()
                world.verify()
        f.agree()
        f.verify_all()


if __name__ == "__main__":
    main(test_concurrent_writers)
