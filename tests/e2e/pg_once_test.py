# SPDX-License-Identifier: MPL-2.0
"""chapterd-pg takes each change exactly once: through kills, old dumps, epochs and revocations.

CHAPTERD_PG_KILLS=200 is the long form."""

import os
import random
import shutil
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import postgres
from control import Control
from federation import HEARD, SLOW, Federation, check, main, wait_until
from pg_test import equal_to_node, same, settle
from skips import finish

KILLS = int(os.environ.get("CHAPTERD_PG_KILLS", "20"))
SEED = int(os.environ.get("CHAPTERD_TEST_SEED", "20260101"))
# Feeds whose rows are not those of their position, at any moment.
TORN = """SELECT chapter FROM position FULL JOIN
    (SELECT chapter, tier, count(*) FILTER (WHERE NOT removed), max(seq) FROM record GROUP BY 1, 2) r
    USING (chapter, tier) WHERE (records = coalesce(count, 0) AND seq >= coalesce(max, 0)) IS NOT TRUE"""


def put(control, ops):
    results = control.ask("members.apply", 60 * SLOW, ops=ops, confirm=True)["results"]
    check(all(r["ok"] for r in results), results[:3])
    return [r["id"] for r in results]


def new(count):
    return [{"op": "put", "fields": {"name": "M%d" % i, "email": "m%d@example.org" % i}} for i in range(count)]


def write(node, ids, ending):
    dice = random.Random("%d %s" % (SEED, node.code))
    with Control(node.socket) as control:
        while not ending.wait(0.03):
            gone = ids.pop(dice.randrange(len(ids)))
            edits = [{"op": "put", "id": i, "fields": {"name": str(dice.random())}} for i in dice.sample(ids, 30)]
            ids.append(put(control, [*new(1), {"op": "remove", "id": gone}, *edits])[0])


def kill_at_random(server, db):
    dice = random.Random(SEED)
    for kill in range(KILLS):
        time.sleep(dice.uniform(0, 0.15))
        if kill % 4 != 1:
            same(db.stop(signal.SIGKILL), -signal.SIGKILL)
        if kill % 2 == 1:
            server.kill()
            server.start()
        same(db.column(TORN), [])
        if kill % 4 == 2:  # the next one meets a first load, of a list that changes under it
            db.psql("BEGIN; LOCK about; TRUNCATE position, record, member, chapter; COMMIT")
        before = db.column("SELECT max(written) FROM position")
        if db.process is None:
            db.start()
        if kill % 4 != 2:
            wait_until(lambda: db.column("SELECT max(written) FROM position") != before, 60, "it is at work again")


def restore_old_dump(server, db, dump):
    """Under the program's feet, and slowly; then into another database."""
    db.psql("BEGIN; LOCK about, heard, position; DROP SCHEMA chapterd CASCADE; COMMIT")
    server.tool("pg_restore", "-ed", db.name, "--section=pre-data", dump)
    server.tool("pg_restore", "-ed", db.name, "--section=data", dump)
    db.logs("A restore may be in progress")
    server.tool("pg_restore", "-ed", db.name, "--section=post-data", dump)
    equal_to_node(db)
    other = server.database("other", db.node, init=False)
    server.tool("pg_restore", "-1d", "other", dump)
    check(other.json("status")["behind_changes"] > 0, "the dump is old")
    roster = other.column("SELECT xmin::text FROM chapter")
    equal_to_node(other.start())
    same(other.column("SELECT xmin::text FROM chapter"), roster)  # only what it lacked was written
    same(len(other.json("status")["databases"]), 2)


def test_kills_and_dumps():
    with Federation() as f, postgres.Server() as server, ThreadPoolExecutor(3) as pool:
        ids = {f.hq: 100, f.join("fr"): 3000, f.join("lu"): 100}
        ids = {node: put(node.control, new(count)) + put(node.control, new(count)) for node, count in ids.items()}
        settle(f)
        db = server.database("view", f.hq).start().in_step()
        dump = os.path.join(server.dir, "dump")
        server.tool("pg_dump", "-Fc", "-f", dump, "view")
        ending = threading.Event()
        writers = [pool.submit(write, node, its, ending) for node, its in ids.items()]
        try:
            kill_at_random(server, db)
        finally:
            ending.set()
        for writer in writers:
            writer.result()
        settle(f)
        equal_to_node(db)
        same(db.column("SELECT id FROM member ORDER BY id"), sorted(sum(ids.values(), [])))
        print("        killed %d times during %d changes" % (KILLS, sum(x[1] for x in f.hq.feeds().values())))
        restore_old_dump(server, db, dump)
        for sign in ("reloading", "Sanitizer", "runtime error"):  # mending would hide a mistake
            check(sign not in db.log(), db.log())


def test_feeds_are_replaced():
    with Federation() as f, postgres.Server() as server:
        fr, lu = f.join("fr"), f.join("lu")
        put(fr.control, new(5))
        settle(f)
        db = server.database("view", lu).start().in_step()
        # A directory that was copied goes on in a new epoch.
        fr.stop()
        os.rename(fr.dir, fr.dir + ".old")
        shutil.copytree(fr.dir + ".old", fr.dir, ignore=shutil.ignore_patterns("*.sock"))
        fr.start()
        wait_until(lambda: lu.feeds()["fr"][0] == 2, HEARD, "a new epoch")
        settle(f)
        equal_to_node(db)
        same(db.column("SELECT epoch FROM position WHERE chapter = 'fr'"), [2])
        same(db.column("SELECT count(DISTINCT xmin::text) FROM member"), [1])
        # What HQ never had is taken back by a revocation.
        f.hq.stop()
        put(fr.control, new(3))
        f.agree(HEARD)
        same(db.in_step().column("SELECT count(*) FROM member"), [8])
        fr.stop()
        lu.stop()
        f.hq.start().ask("chapters.revoke", chapter="fr")
        lu.start()
        f.agree(HEARD)
        equal_to_node(db)
        same(db.column("SELECT state FROM member JOIN chapter USING (chapter)"), ["revoked"] * 5)
        check("reloading" not in db.log(), db.log())


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_kills_and_dumps, test_feeds_are_replaced)
