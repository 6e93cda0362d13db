# SPDX-License-Identifier: MPL-2.0
"""SQL has the member classes, and the same figures by class as `days show`."""

import os

import outsider
import postgres
from dated import Dated
from federation import main
from pg_lists_test import migrate
from pg_test import same, says, settle
from skips import finish

DATE = "2031-07-01"
FIGURES = ("class", "memberships", "individuals", "organizations", "affiliates", "expired")


def count(f):
    """Close a date.  lu signs no breakdown, as an older node would, and HQ counts be."""
    fr, lu, be = (f.join(code, listen=False) for code in ("fr", "lu", "be"))
    f.hq.ctl("classes", "set", "student=no-vote", "senior=vote")
    fr.ctl("members", "year", "fee=hq", "grace_days=30")  # a record without a table
    f.agree()
    for node in (fr, fr, lu, be):
        node.add(name="Student", member_class="student")
    for _ in range(8):
        fr.add(name="Late", member_class="student", expires="2031-06-30")
    fr.add(name="Acme", member_class="senior", kind="organization")
    fr.add(name="Ann")
    settle(f)
    for node in (be, f.hq):
        node.stop()
    f.pass_to(DATE + " 09:00")
    lu.add(name="Later")  # lu counts before it saves this change, but cannot sign without HQ
    lu.stop()
    with open(os.path.join(lu.dir, "db", "data.mdb"), "r+b") as file:
        renamed = file.read().replace(b"\xa9breakdown", b"\xa9breakdowx")
        file.seek(0)
        file.write(renamed)
    f.hq.start()
    lu.start()
    f.signed(DATE, ["be"])
    f.hq.ctl("days", "close", DATE, "--without", "be")
    settle(f)


def compare(db):
    rows = db.rows("SELECT * FROM closed_tallies_by_class ORDER BY chapter, class NULLS FIRST")
    same([[row["chapter"], *(row[key] for key in FIGURES), row["has_breakdown"]] for row in rows],
         [["be", "student", 1, 1, 0, 0, 0, True], ["fr", None, 1, 1, 0, 0, 0, True],
          ["fr", "senior", 1, 0, 1, 0, 0, True], ["fr", "student", 10, 10, 0, 0, 8, True],
          ["lu", None, 1, 1, 0, 0, None, False]])
    day = db.node.ask("days.show", date=DATE)
    for shown in day["chapters"]:
        same([{key: row[key] for key in FIGURES} for row in rows
              if row["chapter"] == shown["chapter"] and row["has_breakdown"]],
             [{key: row[key] for key in FIGURES} for row in shown["classes"] or []])
    same({row["class"]: row["sum"] for row in db.rows(
        "SELECT class, sum(memberships) FROM closed_tallies_by_class GROUP BY 1")},
        {row["class"]: row["memberships"] for row in day["classes"]})
    same(db.rows("SELECT name, votes FROM class ORDER BY name"), db.node.json("classes"))
    same(db.column("SELECT member_class FROM member WHERE name = 'Acme' AND other = '{}'"),
         ["senior"])


def test_classes():
    with Dated() as f, postgres.Server() as server:
        count(f)
        outsider.compare(f.hq, DATE)
        db = server.database("view", f.hq).start().in_step().in_schema(5)
        same(migrate(db), 5)
        compare(db)
        f.hq.ctl("classes", "set", "senior=", "fellow=vote")
        db.start().proves()
        compare(db)
        same(db.psql("TABLE chapterd.closed_tallies_by_class", "sympa").stdout.count("\n"), 5)

        db.psql("UPDATE tally SET breakdown = '' WHERE counted = 'fr'")
        same(db.rows("TABLE closed_tallies_by_class"), [])
        db.psql("UPDATE class SET votes = true")
        says(db.pg("verify", code=4), "changed: votes")


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_classes)
