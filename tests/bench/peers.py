# SPDX-License-Identifier: MPL-2.0
"""The same work done by PostgreSQL's logical replication, which neither signs nor encrypts.

Three servers stand for the chapter, HQ and another chapter; each subscriber gets the columns of
its tiers, over TCP on 127.0.0.1.  Durability is PostgreSQL's default, and that of chapterd: the
publisher flushes before it answers, a subscriber shows a change before it flushes."""

import contextlib
import ctypes
import ctypes.util
import itertools
import os
import re
import secrets
import statistics
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from measures import LONG, check, program, shared_series, wait_until
from federation import free_port_pair
from postgres import Server
from rows import COLUMNS, batches
from usage import Usage
from wire import received_bytes

FEDERATION = "id, kind, country, joined, status"
SCHEMA = """
CREATE TABLE members (id %s PRIMARY KEY, external_id text, kind text, name text, email text,
    country text, city text, language text, phone text, joined date, status text);
CREATE TABLE marks (id bigserial PRIMARY KEY, name text, email text, country text, joined date);
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NOTIFY marked; RETURN NULL; END'"""
MARK = ("INSERT INTO marks (name, email, country, joined)"
        " VALUES ('Probe', 'probe@example.org', 'FR', '2001-02-03')")
COMMAND_OK, TUPLES_OK = 1, 2
ROWS_PER_COMMIT = 10000  # in one large transaction, the replica could only begin at its end


class Site(Server):
    """A server, and one connection to it by libpq: psql would cost more than what is measured."""

    def __init__(self):
        self.port = free_port_pair()
        super().__init__(("listen_addresses=127.0.0.1", "wal_level=logical", "shared_buffers=512MB",
                          "max_wal_size=4GB", "wal_retrieve_retry_interval=10ms",
                          "client_min_messages=warning"))
        self.env["PGPORT"] = str(self.port)
        self.connection = None
        self.pq = ctypes.CDLL(ctypes.util.find_library("pq"))
        self.pq.PQconnectdb.restype = self.pq.PQexec.restype = ctypes.c_void_p
        self.pq.PQgetvalue.restype = self.pq.PQerrorMessage.restype = ctypes.c_char_p

    def start(self):
        with open(os.path.join(self.data, "pg_hba.conf"), "a") as file:
            file.write("host all postgres 127.0.0.1/32 scram-sha-256\n")
        super().start()
        self.connection = ctypes.c_void_p(self.pq.PQconnectdb(self.address().encode()))

    def address(self):
        return "host='%s' port=%d user=postgres dbname=postgres" % (self.dir, self.port)

    def stop(self):
        self.pq.PQfinish(self.connection)
        self.process.terminate()
        self.process.wait()

    def sql(self, text):
        """The first value of the answer, if it has one."""
        result = ctypes.c_void_p(self.pq.PQexec(self.connection, text.encode()))
        check(self.pq.PQresultStatus(result) in (COMMAND_OK, TUPLES_OK),
              self.pq.PQerrorMessage(self.connection))
        value = self.pq.PQgetvalue(result, 0, 0).decode() if self.pq.PQntuples(result) else None
        self.pq.PQclear(result)
        return value

    def wait(self, question):
        wait_until(lambda: self.sql(question) == "t", LONG, question, 0.01)

    def received(self):
        return received_bytes(int(self.sql("SELECT pid FROM pg_stat_subscription")))


class Peers(contextlib.ExitStack):
    """The counterpart of measures.Loaded, for the measure "import" or "shared"."""

    def __init__(self, options, results, measure):
        super().__init__()
        self.options, self.add, self.measure = options, results.add_peer, measure
        self.foreign = measure != "import"  # the ids come from the CSV file
        self.password = secrets.token_hex(16)
        self.fr = self.hq = self.lu = None

    def site(self):
        site = self.enter_context(Site())
        site.sql(SCHEMA % ("uuid" if self.foreign else "bigserial"))
        os.sync()  # what initdb wrote is not part of the work
        return site

    def subscribe(self, site, name, columns):
        if self.measure == "shared":
            columns = "id," + COLUMNS
        self.fr.sql("CREATE PUBLICATION %s FOR TABLE members (%s), marks" % (name, columns))
        site.sql("CREATE SUBSCRIPTION %s CONNECTION 'host=127.0.0.1 port=%d user=postgres password=%s'"
                 " PUBLICATION %s" % (name, self.fr.port, self.password, name))

    def begin(self):
        self.fr, self.hq = self.site(), self.site()
        self.fr.sql("ALTER USER postgres PASSWORD '%s'" % self.password)
        self.subscribe(self.hq, "hq", FEDERATION + ", name, email, language")
        self.settle(self.hq)

    def marked(self):
        """A question that is true at whoever has all that was written so far."""
        return "SELECT max(id) >= %s FROM marks" % self.fr.sql(MARK + " RETURNING id")

    def settle(self, site):
        site.wait(self.marked())
        site.wait("SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")

    def write(self):
        self.hq.sql("CREATE TRIGGER tell AFTER INSERT ON marks FOR EACH ROW EXECUTE FUNCTION tell();"
                    "ALTER TABLE marks ENABLE ALWAYS TRIGGER tell")
        times = program("probe_pg", self.fr.address(), self.hq.address(), self.options.writes, MARK)
        self.hq.sql("DROP TRIGGER tell ON marks")
        self.add("pair_write", statistics.median(times) / 1e6)

    def load(self, csv):
        members = self.options.members
        before = self.hq.received()
        with open(csv, "rb") as rows, tempfile.TemporaryFile() as script:
            copy = b"COPY members (%s) FROM STDIN (FORMAT csv);\n" % next(rows).strip()
            while part := list(itertools.islice(rows, ROWS_PER_COMMIT)):
                script.writelines([copy, *part, b"\\.\n"])
            script.seek(0)
            os.sync()
            with Usage() as used:
                self.fr.tool("psql", "-Xq", "-vON_ERROR_STOP=1", stdin=script)
                self.hq.wait(self.marked())
        self.add(self.measure + "_rate", members / used.seconds)
        if not self.foreign:
            used.report(self.add, "import", members)
            self.add("import_disk_origin", self.size_per_member(self.fr))
            self.add("import_wire", (self.hq.received() - before) / members)
        check(int(self.hq.sql("SELECT count(*) FROM members")) >= members, "members are missing")

    def sync_rate(self):
        self.lu = self.site()
        begun = time.monotonic()
        self.subscribe(self.lu, "lu", FEDERATION)
        self.lu.wait("SELECT srsubstate IN ('f', 's', 'r') FROM pg_subscription_rel"
                     " WHERE srrelid = 'members'::regclass")
        return self.options.members / (time.monotonic() - begun)

    def sync(self):
        self.add("sync_rate", self.sync_rate())

    def apply_seconds(self, ids, word):
        """Rename the members in transactions of 256, the size of a request of `members apply`."""
        values = ["('%s'::uuid, '%s %d')" % (member, word, n) for n, member in enumerate(ids)]
        begun = time.monotonic()
        for at in range(0, len(values), 256):
            self.fr.sql("UPDATE members SET name = new.name FROM (VALUES %s) new (id, name)"
                        " WHERE members.id = new.id" % ",".join(values[at:at + 256]))
        return time.monotonic() - begun

    def size_per_member(self, site):
        return int(site.sql("SELECT pg_total_relation_size('members')")) / self.options.members

    def used(self):
        followed, missed = batches(self.options.members)
        self.settle(self.lu)
        self.add("used_apply", self.apply_seconds(followed, "Followed"))
        begun = time.monotonic()
        there = self.marked()
        self.hq.wait(there)
        self.lu.wait(there)
        self.add("used_lag", time.monotonic() - begun)
        self.add("used_disk", self.size_per_member(self.lu))
        self.lu.stop()
        self.apply_seconds(missed, "Missed")
        self.add("used_catchup", self.catchup_seconds())
        self.add("used_catchup_disk", self.size_per_member(self.lu))

    def update_rates(self, prefix, replicas, checkpoint):
        script = ("\\set n random(0, %d)\nUPDATE members SET name = 'Probe ' || random()"
                  " WHERE id = md5(:n)::uuid;\n" % (self.options.members - 1))
        self.at_all_sites("VACUUM ANALYZE")  # finish the earlier work before the time runs
        self.at_all_sites("CHECKPOINT")
        os.sync()
        for key, clients in ((prefix + "_single", 1), (prefix + "_many", 32)):
            with Usage() as used:
                said = self.fr.tool("pgbench", "-nf-", "-Mprepared", "-c%d" % clients,
                                    "-T%d" % self.options.seconds, input=script).stdout
                there = self.marked()
                for site in replicas:
                    site.wait(there)
                if checkpoint:
                    self.at_all_sites("CHECKPOINT")
            done = re.search(r"actually processed: ([1-9][0-9]*)", said)
            check(done, "pgbench made no update. Use more --seconds, or a quiet machine.")
            check(replicas[-1].sql("SELECT 1 FROM members WHERE name LIKE 'Probe %' LIMIT 1"),
                  "pgbench's ids match no member")
            self.add(key, int(done.group(1)) / used.seconds)
            used.report(self.add, key, int(done.group(1)))

    def pair(self):
        self.update_rates("pair", [self.hq], checkpoint=False)
        self.write()
        self.add("pair_sync", self.sync_rate())

    def update(self):
        self.settle(self.lu)
        self.update_rates("update", [self.hq, self.lu], checkpoint=True)

    def at_all_sites(self, statement):
        sites = [site for site in (self.fr, self.hq, self.lu) if site]
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda site: site.sql(statement), sites))

    def catchup(self):
        changes = min(10000, self.options.members)
        if self.lu is None:
            self.sync()
        self.settle(self.lu)
        self.lu.stop()
        self.fr.sql("UPDATE members SET country = CASE country WHEN 'FR' THEN 'LU' ELSE 'FR' END"
                    " WHERE id <= %d" % changes)
        self.add("catchup_seconds", self.catchup_seconds())
        self.add("catchup_wire", self.lu.received() / changes)

    def catchup_seconds(self):
        there = self.marked()
        self.hq.wait(there)
        begun = time.monotonic()
        self.lu.start()
        self.lu.wait(there)
        return time.monotonic() - begun


def one_run(options, csv, foreign_csv, results):
    for name in [name for name in os.environ if name.startswith("PG")]:
        del os.environ[name]  # libpq would follow them to another server
    if {"import", "sync", "catchup"} & set(options.measures):
        with Peers(options, results, "import") as peers:
            peers.begin()
            peers.load(csv)
            for measure in ("sync", "catchup"):
                if measure in options.measures:
                    getattr(peers, measure)()
    if series := shared_series(options.measures):
        with Peers(options, results, "shared") as peers:
            peers.begin()
            peers.load(foreign_csv)
            for measure in series[1:]:
                getattr(peers, measure)()
