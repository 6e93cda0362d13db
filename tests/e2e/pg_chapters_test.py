# SPDX-License-Identifier: MPL-2.0
"""SQL and the mailing lists follow regions, interest groups, and revoked and dissolved chapters."""

import os
import subprocess

import postgres
from counts_linked_test import fill as fill_linked
from dated import Dated
from federation import CLEARED, MENDED, check, main, wait_until
from pg_lists_test import LIST, STAND_IN, SYNC, addresses, migrate
from pg_test import same, says, settle
from skips import finish

KINDS = ("memberships", "individuals", "organizations", "affiliates")
DATE = "2031-07-01"
REGION = "L'Ouest; \"é\" --"


def figures(rows, key):
    return {row[key]: [row[kind] for kind in KINDS] for row in rows}


def fill(f):
    """Ann is in a chapter and a group. Eve and Ida have unsubscribed only in Belgium."""
    ids = {}
    for code, names in (("fr", "ann eve"), ("be", "bert bea eve! ida!"), ("lu", "luc ida"),
                        ("sig", "ann sam")):
        node = f.join(code, listen=False)
        for name in names.split():
            ids[code, name] = node.add(
                name="%s of %s" % (name, code), email=name.rstrip("!") + "@example.org",
                country=code[:2].upper(), joined="2020-0%d-01" % len(code),
                **({"mail": "no"} if "!" in name else {}))["id"]
        node.ctl("offices", "add", "seat=chair", "holder=Chair of " + code, "begins=2020-01-01")
    f.hq.add(name="Acme", kind="organization")
    for code in ("fr", "be", "sig"):
        f.hq.ctl("chapters", "edit", code, "--region", REGION)
    f.hq.ctl("chapters", "edit", "sig", "--type", "group")
    settle(f)
    f.hq.stop()  # so that no chapter has to wait for its next heartbeat
    f.pass_to(DATE + " 09:00")
    f.hq.start()
    f.signed(DATE)
    f.hq.ctl("days", "close", DATE)
    wait_until(lambda: f.hq.ask("counts", date=DATE)["groups"], MENDED, "the group's tally")
    settle(f)
    return ids


def of_version_4(f, server):
    first = server.database("view", f.hq).start().in_step()
    same(sync(f, first, "--start", "all")[1], 2)
    first.stop()
    db = first.in_schema(4)
    first.pg("leave")
    db.psql("CREATE VIEW public.mine AS SELECT DISTINCT email FROM sympa, counts,"
            " counts_by_chapter, counts_by_country, growth, persons, closed_tallies, chapter;"
            "GRANT SELECT ON public.mine TO sympa")
    return db


def sync(f, db, *args):
    """Run sync-mailman for Belgium's list.  Return the result and the number of subscribers."""
    query = "SELECT email FROM chapterd.recipients WHERE chapter = 'be'"
    with open(os.open(f.dir + "/mailman", os.O_WRONLY | os.O_CREAT, 0o700), "w") as file:
        file.write(STAND_IN)
    path = ":".join([f.dir, postgres.TOOLS, os.environ["PATH"]])
    run = subprocess.run([SYNC, LIST, f.dir + "/state", "--query", query, *args], text=True,
                         env=dict(db.env, PGUSER="sympa", PATH=path), capture_output=True)
    with open(f.dir + "/list", encoding="utf-8") as file:
        return run, len(file.readlines())


def compare_counts(db):
    hq = db.node
    totals = wait_until(lambda: (x := hq.ask("counts"))["persons"] and x, MENDED, "the persons")
    row, = db.rows("TABLE counts")
    same(row, {key: totals[key] for key in row})
    for by in ("chapter", "region"):
        same(figures(db.rows("TABLE counts_by_" + by), by),
             figures(hq.ask("counts", by=by)["rows"], "key"))
    same({row["country"] or "": row["memberships"] for row in db.rows("TABLE counts_by_country")},
         {row["key"]: row["memberships"] for row in hq.ask("counts", by="country")["rows"]})
    same(db.column("SELECT max(memberships) FROM growth"), [totals["memberships"]])
    same(figures(db.rows("TABLE counts_by_group"), "chapter"), figures(totals["group_rows"], "key"))
    same(db.column("SELECT holder FROM serving_offices ORDER BY 1"),
         sorted(x["holder"] for x in hq.json("offices", "list") if x["state"] == "serving"))
    past = hq.ask("counts", by="region", date=DATE)
    same(figures(db.rows("TABLE closed_tallies_by_region"), "region"), figures(past["rows"], "key"))
    same({row["key"]: row["memberships"] for row in past["rows"]}, {REGION: 6, None: 3})
    same((db.column("SELECT memberships FROM group_tallies"), past["groups"]), ([2], 2))
    return totals["memberships"], totals["revoked"], totals["groups"]


def revoke_and_migrate(f, db):
    f.nodes["be"].stop()
    f.hq.ctl("chapters", "revoke", "be")
    says(sync(f, db)[0], "the list was not changed")
    same(migrate(db), 4)
    same(compare_counts(db.start().in_step()), (5, 4, 2))
    same(addresses(db), ["ann", "luc", "sam"])
    same(db.column("SELECT email FROM sympa ORDER BY 1"), db.column("TABLE public.mine ORDER BY 1"))
    run, subscribers = sync(f, db)
    same((run.returncode, subscribers), (0, 0))


def dump(db):
    return db.server.tool("pg_dump", db.name).stdout


def purge(f, db, ids):
    """An erasure and a dissolution each wait for the database, which then has no trace."""
    db.stop()
    code, output, _ = f.hq.ctl("members", "erase", ids["be", "eve!"], "--wait", "0", check=False)
    check(code == 4 and db.known_as in output, output)
    wait_until(lambda: len(f.hq.ask("members.list", chapter="be")["members"]) == 3, MENDED,
               "HQ has rewritten the feed")
    check(0 < db.json("status")["behind_changes"] < 100, "skipped numbers are not changes")
    db.start().in_step().stop()
    same(db.column("SELECT count(*) FROM member WHERE chapter = 'be'"), [3])
    code, output, _ = f.hq.ctl("chapters", "dissolve", "be", "--wait", "0", check=False)
    check(code == 4 and db.known_as in output, output)
    db.start()
    wait_until(lambda: f.hq.ask("chapters.dissolve", chapter="be")["done"], CLEARED, "the purge")
    db.proves()
    held = dump(db)
    for text in ("of be", "bert@", *(id for (code, _), id in ids.items() if code == "be")):
        check(text not in held and text.encode().hex() not in held, "the database has " + text)
    same(compare_counts(db), (5, 0, 2))
    same(db.column("SELECT chapter FROM chapter WHERE dissolved IS NOT NULL"), ["be"])
    says(sync(f, db)[0], "--allow-empty")
    same(sync(f, db, "--allow-empty")[0].returncode, 0)


def unsubscriptions_outlast_the_purge(f, db, ids):
    same(addresses(db), ["ann", "luc", "sam"])
    same(db.column("SELECT chapter FROM kept_unsubscription ORDER BY 1"), ["fr", "lu"])
    f.nodes["fr"].ctl("members", "edit", ids["fr", "eve"], "mail=no")
    f.nodes["lu"].ctl("members", "edit", ids["lu", "ida"], "email=new@example.org")
    wait_until(lambda: not db.rows("TABLE kept_unsubscription"), MENDED, "both are forgotten")
    same(addresses(db), ["ann", "luc", "new", "sam"])


def test_chapters_change():
    with Dated() as f, postgres.Server() as server:
        ids = fill(f)
        db = of_version_4(f, server)
        revoke_and_migrate(f, db)
        purge(f, db, ids)
        unsubscriptions_outlast_the_purge(f, db, ids)


def migrated(server, node, version):
    db = server.database(node.code, node).start().in_step().in_schema(version)
    same(migrate(db), version)
    db.pg("verify")
    return db.start()


def gauge_shows(node, members):
    same(node.ask("counts")["members"], members)
    check(f"\nchapterd_members {members}\n" in node.ctl("metrics")[1], "the gauge of members")


def recipes_work(db):
    with open(postgres.SCHEMA + "/../../doc/chapterd-pg.8.md", encoding="utf-8") as file:
        recipes = [line for line in file if line.startswith("SELECT") and "members" in line]
    same([db.psql(recipe, "sympa").stdout.split() for recipe in recipes],
         [["6"], ["DE|3", "FR|3"], [DATE + "|6|"]])


def test_linked_members():
    with Dated() as f, postgres.Server() as server:
        fill_linked(f)
        f.pass_to(DATE)
        f.signed(DATE)
        f.hq.ctl("days", "close", DATE)
        settle(f)
        for db in (migrated(server, f.nodes["lu"], 6), migrated(server, f.nodes["de"], 7),
                   server.database("view", f.hq).start()):
            db.proves()
            totals = db.node.ask("counts")
            row, = db.rows("TABLE counts")
            same(row, {key: totals[key] for key in row})
            same([row["members"], row["memberships"]], [6, 10])
            for by in ("chapter", "region", "country"):
                same({x[by]: x["linked"] for x in db.rows("TABLE counts_by_" + by)},
                     {x["key"]: x["linked"] for x in db.node.ask("counts", by=by)["rows"]})
            same(db.column("SELECT max(members) FROM growth"), [6])
            for view in ("closed_tallies", "closed_tallies_by_region"):
                same(db.column("SELECT sum(memberships - linked) FROM " + view), [6])
            recipes_work(db)
            gauge_shows(db.node, 6)
            db.psql("DELETE FROM tally WHERE counted IN ('de', 'lu')")
            same(db.rows("TABLE closed_counts"), [{"date": DATE, "members": 6, "memberships": 10}])
        f.hq.ctl("chapters", "revoke", "lu")
        gauge_shows(f.hq, 4)


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_chapters_change, test_linked_members)
