# SPDX-License-Identifier: MPL-2.0
"""chapterd-pg: its tables and views, its proof, erasure, and what it says to an operator."""

import os
import re
import shutil
import uuid

import msgpack

import postgres
from control import Refused, ordered, rows
from dated import Dated
from federation import CLEARED, MENDED, Failed, Federation, check, main, wait_until
from skips import finish

FIELDS = "id, chapter, kind, status, name, email, country, language, joined, expires, seq"


def same(got, wanted):
    check(got == wanted, "%.1500r, not %.1500r" % (got, wanted))


def says(run, text):
    check(text in run.stdout + run.stderr, "no %r in: %s%s" % (text, run.stdout, run.stderr))


def equal_to_node(db):
    """By `verify`, and by a way that shares no code with it."""
    proof = db.proves()
    # The node lists a revoked chapter's members only when it is asked for that chapter.
    listed = [{name: member.get(name) for name in FIELDS.split(", ")}
              for chapter in db.node.feeds() for member in rows(db.node.control, chapter=chapter)]
    same(db.rows("SELECT %s FROM member ORDER BY id" % FIELDS), sorted(listed, key=lambda m: m["id"]))
    return proof


def counts_as_node(db):
    counts = db.node.ask("counts", by="country")
    figures = ("memberships", "individuals", "organizations", "affiliates")
    same({r["country"] or "": [r[k] for k in figures] for r in db.rows("TABLE counts_by_country")},
         {r["key"]: [r[k] for k in figures] for r in counts["rows"]})
    same(db.column("SELECT persons FROM counts"), [counts["persons"]])
    same(db.column("SELECT max(memberships) FROM growth"), [counts["memberships"]])


def settle(f):
    f.agree()
    f.hq_has_all()


def fill(f):
    fr, lu = f.join("fr"), f.join("lu")
    fr.ctl("tiers", "set", "shoe=hq")
    for node, fields in (
            (fr, dict(name="Zoé", email="ZOÉ@example.fr", country="FR", joined="1969-05-04", phone="1")),
            (lu, dict(name="Zoé", email="zoé@example.fr", country="LU", joined="2001-05-31")),
            (fr, dict(name="x'); DROP TABLE member; --\\N", shoe='4"\t\n\\.', expires="2999-12-31")),
            (fr, dict(name="Ann", email="home@example.fr", joined="2001-05-01", mail="2 rue Haute")),
            (fr, dict(name="Bob", email="home@example.fr", language="fr")),
            (fr, dict(name="Quiet", email="quiet@example.fr", mail="No")),
            (lu, dict(name="Quiet", email="Quiet@example.fr")),
            (lu, dict(name="Gone", email="gone@example.lu", status="lapsed")),
            (f.hq, dict(name="Acme", kind="organization", country="US"))):
        check(node.add(**fields)["ok"], fields)
    settle(f)
    return fr, lu


def tables_and_views(db):
    same(equal_to_node(db)["ok"], 3)
    counts_as_node(db)
    same(db.psql("BEGIN; UPDATE member SET name = CASE name WHEN 'Ann' THEN 'Zoé' ELSE 'ZOÉ' END"
                 " WHERE email = 'home@example.fr'; SELECT persons + 1 FROM counts; ROLLBACK"
                 ).stdout.strip(), str(db.node.ask("counts")["persons"]))
    same(db.column("SELECT other FROM member WHERE other <> '{}' OR phone IS NOT NULL"), [{"shoe": '4"\t\n\\.'}])
    same(db.column("SELECT bool_and(updated BETWEEN now() - interval '1 hour' AND now()) FROM member"), [True])
    same(db.rows("TABLE sympa ORDER BY 1"), [{"email": "home@example.fr", "gecos": "Ann"},
                                             {"email": "zoé@example.fr", "gecos": "Zoé"}])
    same(db.column("TABLE mailman ORDER BY 1"), ["home@example.fr", "zoé@example.fr"])
    same([list(r.values()) for r in db.rows("TABLE growth ORDER BY month")],
         [["1969-05-01", 1, 6, 6], ["2001-05-01", 2, 8, 8], [None, 5, 5, 5]])
    same(db.column("SELECT c.name FROM member m JOIN chapter c USING (chapter) WHERE m.name = 'Gone'"), ["Chapter lu"])
    same(db.column("SELECT in_step FROM proof"), [True] * 6)


def catalogue_and_rights(db):
    ours = "relnamespace = 'chapterd'::regnamespace"
    same(db.column("SELECT DISTINCT pg_get_indexdef(indexrelid, 1, true) FROM pg_index"
                   " JOIN pg_class ON oid = indrelid WHERE indisunique AND " + ours), ["chapter"])
    same(db.column("SELECT relname FROM pg_class WHERE relkind IN ('r', 'v') AND %s AND"
                   " (obj_description(oid) IS NULL OR NOT has_table_privilege(oid, 'SELECT') OR"
                   " has_table_privilege(oid, 'INSERT, UPDATE, DELETE, TRUNCATE'))" % ours), [])
    for user, statement in (("sympa", "DELETE FROM member"), ("sympa", "CREATE TABLE mine ()"),
                            ("chapterd", "CREATE TABLE mine ()"), ("chapterd", "UPDATE about SET version = 9")):
        says(db.psql(statement, user, must=False), "permission denied")


def changes_are_found(db, fr):
    ann, = db.column("SELECT id FROM member WHERE name = 'Ann'")
    hers = " WHERE id = '%s'" % ann
    before = db.node.feeds()
    same(db.stop(), 0)
    for statement, wanted in (
            ("UPDATE member SET name = NULL, country = 'DE'" + hers, ("fr", "member", ann, "changed: country, name")),
            ("DELETE FROM member" + hers, ("fr", "member", ann, "deleted")),
            ("INSERT INTO member (chapter, id, seq) VALUES ('No such chapter at all', '%s', 1)" % ann,
             ("No such chapter at all", "member", ann, "added")),
            ("UPDATE chapter SET state = 'x' WHERE chapter = 'lu'", ("hq", "chapter", ".*", "changed: state")),
            ("UPDATE record SET packed = overlay(packed PLACING 'Eve' FROM length(packed) - 2) %s AND tier = 'hq';"
             "UPDATE member SET name = 'Eve' %s" % (hers, hers), ("fr", "record", "None", "tier hq does not match the signed")),
            ("UPDATE record SET seq = 77" + hers, ("fr", "record", "None", "rows whose columns do not match")),
            ("UPDATE position SET head = overlay(head PLACING 'forged' FROM length(head) - 9) WHERE chapter = 'lu'",
             ("lu", "position", "None", "the head is not signed")),
            ("UPDATE position SET seq = 99 WHERE chapter = 'lu'", ("lu", "position", "None", "changes behind the node"))):
        db.psql(statement)
        first = db.json("verify", code=4)["differences"][0]
        check(all(re.match(w, str(first[k])) for w, k in zip(wanted, ("chapter", "table", "id", "problem"))),
              "%s: %s" % (statement, first))
        says(db.pg("verify", "--repair"), "were reloaded")
    db.pg("verify")
    same(db.node.feeds(), before)
    # Damage that it meets on its way it mends unasked.
    db.psql("DELETE FROM record" + hers)
    same(db.column("SELECT DISTINCT chapter FROM proof WHERE NOT in_step"), ["fr"])
    fr.apply([{"op": "remove", "id": ann}])
    settle(fr.federation)
    says(db.pg("status"), "behind hq by 1 change.\nThe database is not being updated")
    equal_to_node(db.start())
    db.logs("reloading fr")


def test_tables_and_proof():
    with Federation() as f, postgres.Server() as server:
        fr, lu = fill(f)
        db = server.database("view", f.hq).start()
        tables_and_views(db)
        catalogue_and_rights(db)
        at_lu = server.database("lu", lu).start()
        equal_to_node(at_lu)
        same(at_lu.column("SELECT DISTINCT chapter FROM member WHERE email IS NOT NULL OR unsubscribed"), ["lu"])
        changes_are_found(db, fr)
        fr.ctl("tiers", "set", "mail=chapter")
        wait_until(lambda: not db.rows("SELECT FROM member WHERE unsubscribed"), MENDED, "a chapter's choice holds")
        fr.ctl("tiers", "set", "mail=")
        wait_until(lambda: db.rows("SELECT FROM member WHERE unsubscribed"), MENDED, "it is published again")


def test_erasure():
    def report(node, member):
        return node.ask("members.erase", id=member)

    def held_back(node, member, db):
        wait_until(lambda: any(db.known_as in a["text"] for a in db.node.status()["alarms"]), CLEARED,
                   "the node has cleared its own files", 0.1)
        line = "database %s at %s" % (db.known_as, db.node.code)
        if db.node in (node, f.hq):
            wait_until(lambda: line in node.ctl("members", "erase", member, check=False)[1], CLEARED, line, 0.1)
        wait_until(lambda: report(node, member)["missing"] == [db.node.code], CLEARED, "all others confirm")

    def done(node, member):
        wait_until(lambda: report(node, member)["done"], CLEARED, "the erasure is done")

    with Federation() as f, postgres.Server() as server:
        fr = f.join("fr")
        ids = [node.add(name="Erased %d" % i)["id"] for i, node in enumerate((fr, fr, f.hq))]
        settle(f)
        db = server.database("view", f.hq).start().in_step()
        report(fr, ids[0])
        done(fr, ids[0])
        same(db.rows("SELECT FROM record WHERE id = '%s'" % ids[0]), [])
        db.stop()
        f.hq.kill()  # it remembers the database
        f.hq.start()
        report(fr, ids[1])
        held_back(fr, ids[1], db)
        db.start()
        done(fr, ids[1])
        same(db.column("SELECT name FROM member"), ["Erased 2"])
        check("reloading" not in db.log(), db.log())
        # A chapter's database, which is lost; HQ's own, which is given up.
        says(db.pg("leave", code=1), "still running")
        lost = server.database("lost", fr).start().in_step()
        lost.stop()
        server.tool("dropdb", "--force", "lost")
        report(f.hq, ids[2])
        held_back(f.hq, ids[2], lost)
        says(lost.pg("leave", code=1), "leave NAME")
        says(lost.pg("status", code=1), "Erasures are waiting for the database " + lost.known_as)
        lost.pg("leave", lost.known_as)
        done(f.hq, ids[2])
        last = f.hq.add(name="Last")["id"]
        db.in_step().stop()
        report(f.hq, last)
        held_back(f.hq, last, db)
        db.pg("leave")
        done(f.hq, last)
        same(db.rows("SELECT FROM record UNION ALL SELECT FROM member"), [])
        says(db.pg("run", code=1), "was unregistered")
        db.init()
        equal_to_node(db.start())
        f.check_logs()


def test_a_restored_node_brings_nobody_back():
    def restore_hq():
        f.hq.stop()
        shutil.rmtree(f.hq.dir)
        f.daemon("restore", backup, "--dir", f.hq.dir)
        f.hq.start()

    with Federation() as f, postgres.Server() as server:
        fr = f.join("fr")
        gone, quiet, _ = (fr.add(name=x, email=x + "@example.org")["id"] for x in ("gone", "quiet", "stays"))
        settle(f)
        db = server.database("view", f.hq).start().in_step()
        backup = os.path.join(f.dir, "hq.backup")
        f.hq.ctl("backup", backup)
        fr.ask("members.erase", id=gone)
        check("only for unsubscribing (mail=no)" in fr.ctl("members", "edit", quiet, "mail=non")[2], "a warning")
        check(fr.ctl("members", "edit", quiet, "mail=no")[2] == "", "no warning")
        wait_until(lambda: fr.ask("members.erase", id=gone)["done"], CLEARED, "the erasure is done")
        settle(f)
        db.in_step()
        fr.stop()
        restore_hq()
        db.logs("has changes from fr that the node lacks")
        says(db.pg("status"), "waiting for the node")
        same(db.column("TABLE mailman"), ["stays@example.org"])
        fr.start()
        same(db.in_step().column("TABLE mailman"), ["stays@example.org"])
        # Those changes are lost for good.
        fr.stop()
        restore_hq()
        db.pg("verify", "--repair")
        same(len(db.in_step().column("TABLE mailman")), 3)


def test_one_feed_fails():
    with Federation() as f, postgres.Server() as server:
        fr = f.join("fr")
        settle(f)
        db = server.database("view", f.hq).start().in_step()
        leader = "SELECT pid FROM pg_locks WHERE locktype = 'advisory'"
        before = db.column(leader)
        db.psql("ALTER TABLE member ADD CONSTRAINT in_the_way CHECK (chapter <> 'fr')")
        fr.add(name="Held")
        db.logs("in_the_way")
        f.hq.add(name="Passes")
        wait_until(lambda: db.column("SELECT name FROM member") == ["Passes"], MENDED, "others go on")
        db.psql("ALTER TABLE member DROP CONSTRAINT in_the_way")
        settle(f)
        equal_to_node(db)
        check(before and db.column(leader) == before, "it has disconnected")


def node_refuses(node):
    for i in range(16 - len(node.ask("databases.list")["databases"])):
        node.ask("databases.confirm", name="db%d" % i, after={})
    for name, after, text in (("", {}, "name"), ("x" * 73, {}, "name"), ("a\nb", {}, "name"),
                              ("db1", {"FR": 1}, "after"), ("db1", {"fr": "1"}, "after"), ("more", {}, "16")):
        try:
            node.control.ask("databases.confirm", 60, name=name, after=after)
            raise Failed("taken: %r %r" % (name, after))
        except Refused as refused:
            check(text in refused.error, refused)


def test_operator():
    with Federation() as f, Federation() as other, postgres.Server() as server:
        db = server.database("view", f.hq, init=False)
        says(db.pg("run", code=1), "chapterd-pg -s %s init" % f.hq.socket)
        says(db.pg("init", code=1), "administrator")
        same(db.init()["former_version"], 0)
        says(db.pg("init", PGUSER="postgres"), "is ready")
        says(db.pg("run", code=1, PGUSER="sympa"), "chapterd_writer")
        says(db.pg("status", code=1, PGPASSFILE=server.dir + "/none"), "pgpass")
        says(db.pg("verfy", code=2), "Did you mean verify")
        says(db.pg("leave", "nobody", code=1), "no database")
        for args in (["run", "password=secret"], ["--password=secret", "run"], ["-h", "secret", "run"], []):
            check("secret" not in db.pg(*args, code=2).stderr, args)
        server.tool("createdb", "-E", "LATIN1", "-T", "template0", "latin")
        says(db.pg("init", code=1, PGDATABASE="latin"), "UTF8")
        db.start().logs("is behind by")
        says(db.in_step().pg("-s", other.hq.socket, "verify", code=1), "mirrors the node hq of federation")
        for command in ("run", "leave"):
            says(db.pg("-s", other.hq.socket, command, code=1), "give that node's socket")
        second = postgres.Database(server, "view", f.hq).start()
        second.logs("another chapterd-pg")
        db.stop()
        f.hq.kill()
        says(db.pg("status", code=3), "no answer from a daemon")
        f.hq.start().add(name="After")
        equal_to_node(second)
        node_refuses(f.hq)
        db.psql("UPDATE about SET version = 99")
        says(db.pg("init", code=1, PGUSER="postgres"), "a newer chapterd-pg")


def seats_and_days(db):
    equal_to_node(db)
    for query, wanted in (
            ("SELECT chapter, body, seat, holder, begins, ends FROM office",
             [["fr", "officers", "chair", "Zoé", "2031-01-01", "2033-12-31"]]),
            ("SELECT source, year, amount, currency FROM income", [["meetings", 2030, 123450, "EUR"]]),
            ("SELECT counted, date, individuals, organizations, affiliates, countries FROM tally ORDER BY 1",
             [["fr", "2031-07-01", 2, 0, 1, {"": 1, "FR": 2}], ["hq", "2031-07-01", 0, 0, 0, {}]])):
        same([list(row.values()) for row in db.rows(query)], wanted)


def any_value_has_a_place(db):
    """No chapterd signs such records; another implementation may."""
    odd = {"country": "France", "email": "a@" + os.urandom(4000).hex(), "joined": "2023-02-30", "kind": 7,
           "name": [None, {"": -1}], "photo": b"\0\xff", "updated": 2**63 - 1, "year": 2**64 - 1, "tally": b""}
    for kind in (1, 2, 3, 4, 5, 255):
        record = uuid.UUID(int=kind)
        db.psql("INSERT INTO record VALUES ('hq', '%s', 'federation', false, %d, 99, '\\x%s')" % (
            record, kind, msgpack.packb([kind, record.bytes, 99, ordered(odd)]).hex()))
    db.init()
    for table in ("member", "office", "income"):
        same(db.column("SELECT other FROM %s WHERE seq = 99" % table),
             [dict(odd, photo="00ff", tally="", year=str(2**64 - 1))])
    same(db.rows("SELECT FROM (SELECT seq FROM tally UNION SELECT seq FROM chapter) s WHERE seq = 99"), [])


def test_migration():
    with Dated() as f, postgres.Server() as server:
        fr = f.join("fr")
        db = server.database("view", f.hq).start()
        for fields in ({}, {"country": "FR"}, {"country": "FR", "kind": "affiliate"}):
            fr.add(name="N", **fields)
        fr.ctl("offices", "add", "body=officers", "seat=chair", "holder=Zoé", "begins=2031-01-01", "ends=2033-12-31")
        f.hq.ctl("funding", "add", "source=meetings", "year=2030", "amount=1234.50", "currency=EUR")
        settle(f)
        f.pass_to("2031-07-01")
        f.signed("2031-07-01")
        settle(f)
        seats_and_days(db)
        old = db.in_schema(1)
        says(old.pg("run", code=1), "must be migrated")
        old.psql("CREATE TABLE tally ()")  # one that fails leaves nothing behind
        old.pg("init", code=1, PGUSER="postgres")
        old.psql("DROP TABLE tally")
        same(old.init()["former_version"], 1)
        old.pg("verify")
        seats_and_days(old.start())
        catalogue_and_rights(old)
        any_value_has_a_place(db.in_schema(1, "odd"))


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_tables_and_proof, test_erasure, test_a_restored_node_brings_nobody_back, test_one_feed_fails,
         test_operator, test_migration)
