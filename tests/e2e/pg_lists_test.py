# SPDX-License-Identifier: MPL-2.0
"""chapterd-pg never passes off a partial mailing list as whole, and keeps no samples of people.

The Mailman case uses a stand-in, unless CHAPTERD_MAILMAN names a directory with a `mailman` command
whose installation has the empty list members@lists.example.org."""

import os
import shutil
import subprocess

import postgres
from applying import approve, sign_up
from federation import MENDED, Federation, check, main, wait_until
from pg_test import same, says, settle
from skips import finish

LIST = "members@lists.example.org"
SYNC = os.path.join(postgres.SCHEMA, "..", "sync-mailman")
STAND_IN = """#!/bin/sh
cd "$(dirname "$0")" && touch list && export LC_ALL=C
parse() { sed '/^#/d; s/.*<//; s/>.*//'; }
case $1 in
members) grep . list || echo "members.lists.example.org has no members" ;;
addmembers) parse | sort -u -o list list - ;;
delmembers) parse | grep -vxFf - list >rest; mv rest list ;;
*) exit 2 ;;
esac
"""


def refuses(db, reason):
    """Every view but `proof` fails, however it is queried."""
    views = db.column("SELECT viewname FROM pg_views WHERE schemaname = 'chapterd'"
                      " AND viewname <> 'proof'")
    queries = ["TABLE " + view for view in views]
    queries += ["SELECT count(*) FROM mailman", "SELECT FROM recipients WHERE chapter = 'none'"]
    run = db.psql("\\set ON_ERROR_STOP 0\n" + ";\n".join(queries), "sympa")
    same((run.stdout, run.stderr.count(reason)), ("", 19))


def addresses(db):
    return [address.split("@")[0] for address in db.column("TABLE mailman ORDER BY 1")]


def add(node, *names):
    return [node.add(name=name, email=name + "@example.org")["id"] for name in names]


def test_views_wait_for_the_whole_copy():
    with Federation() as f, postgres.Server() as server:
        fr, lu = f.join("fr"), f.join("lu")
        add(f.hq, "ann")
        settle(f)
        backup = os.path.join(f.dir, "hq.backup")
        f.hq.ctl("backup", backup)
        add(fr, "bob")
        settle(f)
        db = server.database("view", f.hq)
        refuses(db, "first load has not finished")
        db.psql("ALTER TABLE member ADD CONSTRAINT in_the_way CHECK (chapter <> 'fr')")
        db.start()
        wait_until(lambda: "in_the_way" in (db.json("status")["problem"] or ""), MENDED, "an error")
        same(db.column("SELECT name FROM member"), ["ann"])
        refuses(db, "first load has not finished")
        says(db.pg("status"), "The views do not answer")
        db.psql("ALTER TABLE member DROP CONSTRAINT in_the_way")
        same(addresses(db.in_step()), ["ann", "bob"])
        wait_until(lambda: db.json("status")["problem"] is None, MENDED, "the problem is cleared")
        db.psql("CREATE USER narrow; CREATE VIEW public.mine AS TABLE mailman;"
                "GRANT SELECT ON public.mine TO narrow")
        same(db.psql("SELECT count(*) FROM public.mine", "narrow").stdout, "2\n")
        db.psql("ALTER TABLE member DROP CONSTRAINT member_pkey")
        refuses(db, "A restore has not finished")
        db.psql("ALTER TABLE member ADD PRIMARY KEY (chapter, id)")
        db.stop()
        db.pg("leave")
        refuses(db, "emptied with chapterd-pg leave")
        db.init()
        refuses(db, "first load has not finished")
        # A restored HQ gets fr's members from lu, but their addresses only from fr.
        fr.stop()
        f.hq.stop()
        shutil.rmtree(f.hq.dir)
        f.daemon("restore", backup, "--dir", f.hq.dir)
        f.hq.start()
        wait_until(lambda: f.hq.feeds()["fr"] == lu.feeds()["fr"], MENDED, "HQ has fr's members")
        db.start().in_step()
        refuses(db, "The node is still recovering")
        f.hq.stop()
        f.daemon("recover", "--dir", f.hq.dir, stdin=f.recovery_key)
        f.hq.start()
        db.logs("The node lacks data from fr.")
        wait_until(lambda: "from fr." in db.json("status")["incomplete"], MENDED, "status says so")
        refuses(db, "The node lacks data from fr.")
        fr.start()
        wait_until(lambda: db.json("status")["incomplete"] is None, 60, "the copy is complete")
        same(addresses(db), ["ann", "bob"])


def test_what_leaves_a_copy_complete():
    with Federation() as f, postgres.Server() as server:
        add(f.hq, "ann")
        db = server.database("view", f.hq).start().in_step()
        db.psql("ALTER TABLE about ADD CONSTRAINT stay_complete CHECK (incomplete IS NULL)")
        fr = f.join("fr", start=False)
        same(addresses(db.in_step()), ["ann"])
        f.hq.stop()
        new = server.database("new", fr.start()).start()
        new.logs("do not answer yet")
        refuses(new, "is incomplete. The node ")
        same(addresses(db), ["ann"])
        f.hq.start()
        wait_until(lambda: new.json("status")["incomplete"] is None, 60, "the copy is complete")
        add(fr, "bob")
        wait_until(lambda: addresses(db) == ["ann", "bob"], MENDED, "the list has fr's member")
        check("stay_complete" not in db.log(), db.log())


def samples(db):
    """Search the statistics for a name, which `record` holds in hexadecimal digits."""
    return db.psql("SELECT count(*) FROM pg_stats s WHERE schemaname = 'chapterd' AND s::text ~"
                   " ('canary|' || encode('canary', 'hex'))").stdout.strip()


def of_version(version, like):
    db = like.in_schema(version)
    db.psql("ANALYZE; CREATE VIEW public.mine AS"
            " SELECT email, packed FROM recipients JOIN record USING (id)")
    check(samples(db) != "0", "the older schema has samples")
    return db


def migrate(db):
    """Check that only init accepts the database, and that it keeps columns and privileges.
    Return the former version."""
    for command in ["run"], ["status"], ["verify", "--repair"], ["leave"]:
        says(db.pg(*command, code=1), "chapterd-pg -s %s init" % db.node.socket)
    query = ("SELECT attrelid::regclass, attnum, attname, atttypid, attcollation, attacl, relacl"
             " FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE attnum > 0"
             " AND relnamespace IN ('chapterd'::regnamespace, 'public'::regnamespace)")
    db.psql("GRANT SELECT ON mailman TO sympa; GRANT SELECT (email) ON recipients TO sympa")
    before = set(db.psql(query).stdout.splitlines())
    former = db.init()["former_version"]
    same(before - set(db.psql(query).stdout.splitlines()), set())
    return former


def test_migration_and_samples():
    with Federation() as f, postgres.Server() as server:
        add(f.join("fr"), "canary1", "canary2", "canary3")
        settle(f)
        db = server.database("view", f.hq).start().in_step()
        db.psql("ANALYZE")
        same(samples(db), "0")
        whole, partial = of_version(3, db), of_version(2, db)
        same(migrate(whole), 3)
        same(whole.psql("SELECT count(DISTINCT email) FROM public.mine").stdout, "3\n")
        same((addresses(whole), samples(whole)), (addresses(db), "0"))
        whole.pg("verify")
        partial.psql("DELETE FROM record; DELETE FROM member; DELETE FROM position"
                     " WHERE chapter = 'fr'")
        same(migrate(partial), 2)
        same(samples(partial), "0")
        refuses(partial, "first load has not finished")


def test_mailman():
    def mailman(*args, line=""):
        return subprocess.run(["mailman", *args], input=line, env=env, check=True, text=True,
                              stdout=subprocess.PIPE).stdout

    def sync(*args, wanted, error=None, code=1):
        run = subprocess.run([SYNC, LIST, state, *args], env=env, capture_output=True, text=True)
        same((run.returncode, run.stderr if error is None else error in run.stderr),
             (0, "") if error is None else (code, True))
        lines = mailman("members", "--email-only", LIST).splitlines()
        same(sorted(line.split("@")[0] for line in lines if "@" in line), wanted.split())

    with Federation() as f, postgres.Server() as server:
        with open(os.open(f.dir + "/mailman", os.O_WRONLY | os.O_CREAT, 0o700), "w") as file:
            file.write(STAND_IN)
        path = [os.environ.get("CHAPTERD_MAILMAN", f.dir), postgres.TOOLS, os.environ["PATH"]]
        env = dict(server.env, PGDATABASE="view", PGUSER="sympa", PATH=":".join(path))
        state = f.dir + "/state"
        _, _, cat = add(f.hq, "ann", "bob", "cat")
        db = server.database("view", f.hq).start().in_step()
        sync(wanted="", error="--start")
        sync("--start", "all", wanted="ann bob cat")
        sync("--start", "all", wanted="ann bob cat", error="only for the first run")
        mailman("delmembers", "-G", "-f", "-", "-l", LIST, line="bob@example.org")
        f.hq.ctl("members", "edit", cat, "status=lapsed")
        db.in_step()
        sync(wanted="ann")
        f.hq.ctl("members", "edit", cat, "status=active")
        db.in_step()
        sync(wanted="ann cat")
        os.remove(state)
        sync("--start", "present", wanted="ann cat")
        add(f.hq, "dan")
        db.in_step().stop()
        odd = "TABLE chapterd.mailman UNION VALUES ('#eve@example.org'), ('x<bob@example.org>')"
        sync("--query", odd + ", (E'x\\nbob@example.org')", wanted="#eve ann cat dan",
             error="skipped 'x<bob@example.org>'", code=0)
        sync(wanted="ann cat dan")
        sync("--query", "TABLE chapterd.sympa", wanted="ann cat dan", error="single column")
        sync("--query", "SELECT 1 / 0", wanted="ann cat dan", error="psql failed")
        sync("--query", "TABLE chapterd.mailman LIMIT 0", wanted="ann cat dan", error="one row")
        mailman("delmembers", "-G", "-f", "-", "-l", LIST,
                line=mailman("members", "--email-only", LIST))
        sync(wanted="", error="was empty")
        os.remove(state)
        sync("--start", "all", wanted="ann bob cat dan")
        db.psql("UPDATE about SET heard = now() - interval '1 hour'; DELETE FROM member"
                " WHERE name = 'ann'")
        sync(wanted="ann bob cat dan", error="out of date")
        os.truncate(state, len(LIST) + 1)
        sync(wanted="ann bob cat dan", error="not a complete state file")


def test_a_death_while_the_chapter_is_offline():
    with Federation() as f, postgres.Server() as server:
        fr = f.join("fr")
        omar, ida = sign_up(f.hq, "Omar", "fr"), sign_up(f.hq, "Ida", "fr")
        approve(fr, omar)
        approve(fr, ida)
        fr.add(name="Max", email="ida@example.org")
        settle(f)
        fr.stop()
        for person in omar, ida:
            f.hq.ctl("members", "edit", person, "deceased=yes")
        db = server.database("dead", f.hq)
        db.start()
        db.in_step()
        same(db.column("SELECT gecos || ' ' || email FROM sympa"), ["Max ida@example.org"])


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_views_wait_for_the_whole_copy, test_what_leaves_a_copy_complete,
         test_migration_and_samples, test_mailman, test_a_death_while_the_chapter_is_offline)
