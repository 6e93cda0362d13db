# SPDX-License-Identifier: MPL-2.0
"""A secretary who keeps a spreadsheet and also edits members in chapterd."""

import contextlib
import csv
import io
import json
import os
import time
from unittest import mock

from api import equal
from clocks import clock_environment
from dated import DAY_S, Dated
from federation import BIN, check

THIS, NEXT = "2031-12-31", "2032-12-31"
HEADINGS = {"external_id": "Member number", "name": "Name", "email": "E-mail", "city": "City",
            "phone": "Phone", "status": "Status", "expires": "Paid until"}
FIRST = "Ada Bruno Carla Dmitri Elif Farid Greta Hugo Ines Jonas".split()
LAST = "Arnaud Becker Costa Dubois Eriksen Fontaine".split()
WAITS = 4  # the exit code
ACCEPT = ("--answer", "accept = reverts-edit")


def people(count):
    names = [(FIRST[n % 10], LAST[(n + n // 10) % 6]) for n in range(count)]
    return [{"external_id": str(1001 + n), "name": " ".join(name),
             "email": ".".join(name).lower() + "@example.org", "city": "Nantes",
             "phone": "+33 6 39 98 00 %02d" % n, "status": "active", "expires": THIS}
            for n, name in enumerate(names)]


def warnings(result):
    return sorted(x["code"] for x in result.get("warnings", []))


def kept(result):
    """Return the cells that were not imported, as (row, field, the file's value, the member's)."""
    cells = [(x["row"], x["field"], x["file"], x["here"])
             for x in result["notices"] if "field" in x]
    equal(result["kept"], len(cells))
    return cells


def write(node, rows, days_old=0):
    """Save the rows.  By default, the file is newer than every edit."""
    path = os.path.join(node.federation.dir, "list.csv")
    with open(path, "w", newline="", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)
    os.utime(path, (time.time() + node.federation.ahead + 1 - days_old * DAY_S,) * 2)
    return path


def at_its_time(node):
    """Give the node's clock to the programs that start in this context."""
    clock = clock_environment(BIN, node.federation.write_clock(node.code))
    return mock.patch.dict(os.environ, clock, CLOCKS_ALL="1")


def ctl(node, *arguments, **options):
    with at_its_time(node):
        return node.ctl(*arguments, **options)


def load(node, rows, *options, days_old=0, exits=0):
    """Import the rows, and check that a dry run foresees the result.  With exits=None, cells may
    wait or not."""
    path = write(node, rows, days_old)
    results = []
    for how in ([], ["--apply"]):
        code, out, error = ctl(node, "--json", "import", path, *options, *how, check=False)
        wanted = WAITS if exits is None and code and out and json.loads(out)["waiting"] else exits
        check(code == (wanted or 0), "the import exited with %d: %s%s" % (code, out[:900], error))
        results.append(json.loads(out))
    dry, real = ([x.get(key) for key in ("added", "changed", "kept", "waiting", "warnings")]
                 for x in results)
    equal(dry, real)
    return results[1]


class Chapter:
    """Twelve members who have paid for this year.  The methods are about the first."""

    def __init__(self, node):
        self.node, self.people = node, people(12)
        self.name, self.email = self.people[0]["name"], self.people[0]["email"]
        self.id = None

    def rows(self, without=(), more=None, first=0, **hers):
        fields = [name for name in {**HEADINGS, **hers} if name not in without]
        people = [{**self.people[0], **hers}, *self.people[1:]][first:]
        return [{**{HEADINGS.get(name, name): x.get(name, "") for name in fields},
                 **({more: "ref " + x["name"][:3]} if more else {})} for x in people]

    def sheet(self, *options, days_old=0, exits=0, **cells):
        """Save and import the sheet, with these cells in her row."""
        result = load(self.node, self.rows(**cells), *options, days_old=days_old, exits=exits)
        self.id = self.id or next(x["id"] for x in self.members() if x["name"] == self.name)
        return result

    def members(self):
        return self.node.json("export")

    def export(self, *more, **hers):
        """Return the rows of an export with these further columns, and these cells in hers."""
        rows = ([{name: x[name] for name in ("id", *more, *HEADINGS)} for x in self.members()]
                if more else csv.DictReader(io.StringIO(self.node.ctl("export")[1])))
        return [{**row, **(hers if row["id"] == self.id else {})} for row in rows]

    def edit(self, *fields):
        self.node.ctl("members", "edit", self.id, *fields)

    def renew(self):
        self.node.ctl("members", "renew", self.id, "--until", NEXT)

    def has(self, **fields):
        member = self.node.ask("members.get", id=self.id)["member"]
        equal({name: member.get(name) for name in fields}, fields)


def dated_export(c, **hers):
    """Like the browser's, it says when it was made."""
    now = time.gmtime(time.time() + c.node.federation.ahead)
    return [{**row, "updated": time.strftime("%Y-%m-%dT%H:%M:%SZ", now)}
            for row in c.export(**hers)]


@contextlib.contextmanager
def chapter(code="hq", programs=BIN):
    with Dated(begins="2031-03-10 12:00").using(programs) as f:
        f.hq.ctl("members", "year", "ends=12-31")
        yield Chapter(f.hq if code == "hq" else f.join(code))


def story(play):
    """Turn a function of a Chapter into a case."""
    def case():
        with chapter() as c:
            play(c)

    case.__name__ = play.__name__
    return case


def cases(names):
    return (case for name, case in names.items() if name.startswith("test_"))
