# SPDX-License-Identifier: MPL-2.0
"""chapterd-pg outlasts time limits, locks and failovers, and says what it is waiting for."""

import contextlib
import os
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

import network
import postgres
from clocks import clock_environment, set_clock
from federation import BIN, MENDED, Federation, check, main, wait_until
from pg_test import same, says
from skips import finish, skip

LEADER = "SELECT pid FROM pg_locks WHERE locktype = 'advisory'"
ON_LOOPBACK = ("fsync=off", "listen_addresses=127.0.0.1")


@contextlib.contextmanager
def session(db):
    """Open a transaction, and yield a function that runs a statement in it."""
    def send(statement, wait=True):
        print(statement + (";\n\\echo done" if wait else ";"), file=psql.stdin, flush=True)
        if wait:
            same(psql.stdout.readline(), "done\n")

    command = [os.path.join(postgres.TOOLS, "psql"), "-Xq", "-vON_ERROR_STOP=1", db.name]
    with subprocess.Popen(command, env=db.server.env, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          text=True) as psql:
        send("BEGIN")
        yield send


def leader(db):
    return wait_until(lambda: db.column(LEADER), MENDED, "a leader")[0]


def is_blocked(db, sessions=1):
    wait_until(lambda: len(db.column("SELECT pid FROM pg_locks WHERE NOT granted")) == sessions,
               MENDED, "it waits")


def test_limits_and_locks():
    with Federation() as f, postgres.Server() as server:
        db = server.database("view", f.hq)
        db.psql("ALTER USER chapterd SET statement_timeout = '1s';"
                "ALTER USER chapterd SET lock_timeout = '1s';"
                "ALTER USER chapterd SET idle_session_timeout = '1s';"
                "ALTER USER chapterd SET idle_in_transaction_session_timeout = '1s'")
        db.start().logs("is in sync")
        # On a slow machine, a new session could reach a limit before it has turned the limits off.
        db.psql("ALTER USER chapterd RESET ALL")
        pid, earlier = leader(db), len(db.log())
        idle = ("SELECT state_change < now() - interval '1.2 s' FROM pg_stat_activity"
                f" WHERE pid = {pid}")
        wait_until(lambda: db.psql(idle).stdout == "t\n", MENDED, "the session stays idle", 0.1)
        with session(db) as send:
            send("UPDATE chapterd.position SET written = written")
            f.hq.add(name="Ann")
            db.logs("waiting for a lock held by server process")
            says(db.pg("status"), "(user postgres, program psql)")
            db.process.send_signal(signal.SIGSTOP)  # its transaction stays open and idle
        wait_until(lambda: db.psql(idle + " AND state = 'idle in transaction'").stdout == "t\n",
                   MENDED, "the transaction stays idle", 0.1)
        db.process.send_signal(signal.SIGCONT)
        same(leader(db.in_step()), pid)
        check("timeout" not in db.log()[earlier:], db.log())
        with session(db) as send:
            send("LOCK chapterd.about")
            is_blocked(db)
            says(db.pg("status", code=1), "are locked. The update is waiting for a lock held by")
        with session(db) as send:
            send("LOCK chapterd.member")
            f.hq.add(name="Bob")
            for function, text in (("cancel", "canceling statement"), ("terminate", "terminating")):
                is_blocked(db)
                db.psql("SELECT pg_%s_backend(%d)" % (function, leader(db)))
                db.logs(text)
            is_blocked(db)
            says(db.pg("status"), "The last attempt to update the database failed")
        db.in_step()
        # chapterd-pg must be the last to start waiting, so that it is the one to find the deadlock.
        with session(db) as send:
            send("SET deadlock_timeout = '1h'; LOCK chapterd.member")
            with session(db) as delay:
                delay("LOCK chapterd.record")
                f.hq.add(name="Cat")
                is_blocked(db)
                send("UPDATE chapterd.about SET heard = heard", wait=False)
                is_blocked(db, 2)
            db.logs("deadlock detected")
        same(db.proves()["differences"], [])
        same(db.column("SELECT name FROM member ORDER BY 1"), ["Ann", "Bob", "Cat"])


def test_the_clock_jumps_while_connecting():
    with Federation() as f, postgres.Server() as server, ThreadPoolExecutor() as pool:
        def sockets():
            with open("/proc/net/unix", "rb") as file:
                return file.read().count(os.fsencode(server.dir))

        db = server.database("view", f.hq)
        clock = os.path.join(f.dir, "clock")
        set_clock(clock)
        wait_until(lambda: sockets() == 1, MENDED, "only the listening socket is left")
        server.process.send_signal(signal.SIGSTOP)
        try:
            # The delay makes libpq wait once more after the jump.
            status = pool.submit(db.json, "status", PGOPTIONS="-c post_auth_delay=1",
                                 PGCONNECT_TIMEOUT="600", CLOCKS_ALL="1",
                                 **clock_environment(BIN, clock))
            wait_until(lambda: sockets() == 2, MENDED, "chapterd-pg connects")
            says(db.pg("status", code=1, PGCONNECT_TIMEOUT="2"), "timeout expired")
            set_clock(clock, wall=3600)
        finally:
            server.process.send_signal(signal.SIGCONT)
        same(status.result()["database"], db.known_as)


def make_standby(server):
    open(os.path.join(server.data, "standby.signal"), "w").close()
    server.start()


def test_failover():
    with Federation() as f, postgres.Server() as first, contextlib.ExitStack() as stack:
        db = first.database("view", f.hq)
        second = stack.push(postgres.Server())
        first.kill()
        first.tool("/bin/cp", "-a", first.data, second.data)
        make_standby(second)
        first.start()
        db.env["PGHOST"] = first.dir + "," + second.dir
        db.start().in_step()
        first.kill()
        make_standby(first)
        f.hq.add(name="Ann")
        db.logs("read-only transaction")
        says(db.pg("status"), "waiting for a server that accepts writes")
        second.tool("psql", "-Xc", "SELECT pg_promote()")
        db.in_step()
        same(postgres.Database(second, "view", f.hq).column("SELECT name FROM member"), ["Ann"])


def listen_on_loopback(server, db):
    with open(os.path.join(server.data, "pg_hba.conf"), "a") as file:
        file.write("host all all 127.0.0.1/32 trust\n")
    server.tool("psql", "-Xc", "SELECT pg_reload_conf()")
    db.env["PGHOST"] = "127.0.0.1"


def unread_bytes(port):
    """Count the bytes that the client with this port has sent and its server has not read."""
    with open("/proc/net/tcp") as file:
        rows = [line.split() for line in file]
    return sum(int(row[4].split(":")[side], 16) for row in rows for side in (0, 1)
               if row[1 + side].endswith(":%04X" % port))


def test_a_lock_does_not_fill_the_connection():
    """tcp_user_timeout would end a connection that stays full."""
    if network.MISSING:
        skip(network.MISSING)
        return
    with Federation() as f, network.inside(None), postgres.Server(ON_LOOPBACK) as server:
        db = server.database("view", f.hq)
        listen_on_loopback(server, db)
        added = f.hq.apply([{"op": "put", "fields": {"name": "N %d" % n}} for n in range(2000)])
        db.start().in_step()
        with session(db) as send:
            send("SELECT FROM chapterd.record FOR SHARE \\g /dev/null\n")
            f.hq.apply([{"op": "remove", "id": member["id"]} for member in added])
            is_blocked(db)
            port = db.psql(f"SELECT client_port FROM pg_stat_activity WHERE pid = {leader(db)}")
            unread = unread_bytes(int(port.stdout))
            check(0 < unread < 32768, "%d bytes wait for the server" % unread)
        same(db.in_step().column("SELECT count(*) FROM member"), [0])


def test_a_server_vanishes():
    if network.MISSING:
        skip(network.MISSING)
        return
    with Federation() as f, network.inside(None), postgres.Server(ON_LOOPBACK) as server:
        db = server.database("view", f.hq)
        listen_on_loopback(server, db)
        db.start().logs("is in sync")
        network.ip("link set lo down")
        f.hq.add(name="Ann")
        db.logs("waiting for an answer from PostgreSQL")
        wait_until(lambda: "chapterd-pg: " in db.log(), 90, "it gives up the connection", 0.2)
        network.ip("link set lo up")
        wait_until(lambda: db.column("SELECT name FROM member"), 120, "it reconnects", 0.2)


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_limits_and_locks, test_failover, test_a_lock_does_not_fill_the_connection,
         test_a_server_vanishes, test_the_clock_jumps_while_connecting)
