# SPDX-License-Identifier: MPL-2.0
"""A PostgreSQL server that a test starts for itself, and chapterd-pg on its databases.

It listens on a socket in a temporary directory alone.  Nothing of the caller's PG* variables or
files reaches a program that is started here."""

import contextlib
import glob
import json
import os
import pwd
import shutil
import signal
import subprocess
import tempfile

from federation import BIN, SLOW, check, die_with_parent, wait_until
from skips import skip

SCHEMA = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../client/pg/schema")
PROGRAM = os.path.join(BIN, "chapterd-pg")
PASSWORD = "not on the command line"
FOUND = sorted(glob.glob("/usr/lib/postgresql/*/bin/initdb")) or [shutil.which("initdb")]
TOOLS = FOUND[-1] and os.path.dirname(os.path.realpath(FOUND[-1]))


def available():
    if TOOLS and os.path.exists(PROGRAM):
        return True
    skip("chapterd-pg's tests need the packages libpq-dev and postgresql")
    return False


class Server:
    """with Server() as server: server.database("name", node)"""

    def __init__(self, settings=("fsync=off", "shared_buffers=32MB")):
        self.settings = ("listen_addresses=", "dynamic_shared_memory_type=mmap", *settings)
        self.dir = tempfile.mkdtemp(prefix="chapterd-pg-")
        self.data = os.path.join(self.dir, "data")
        self.process = None
        self.databases = []
        self.env = {k: v for k, v in os.environ.items() if not k.startswith("PG")}
        self.env.update(PGHOST=self.dir, PGPORT="5432", PGUSER="postgres", PGDATABASE="postgres",
                        PGPASSFILE=os.path.join(self.dir, "pgpass"), PGTZ="UTC", LC_ALL="C.UTF-8")
        self.owner = {}
        if os.geteuid() == 0:  # the server refuses to be root
            nobody = pwd.getpwnam("nobody")
            os.chown(self.dir, nobody.pw_uid, nobody.pw_gid)
            self.owner = {"user": nobody.pw_uid, "group": nobody.pw_gid, "extra_groups": []}

    def __enter__(self):
        with contextlib.ExitStack() as failing:
            failing.push(self)
            self.tool("initdb", "-NU", "postgres", "-E", "UTF8", "--locale=C", self.data, **self.owner)
            with open(os.path.join(self.data, "pg_hba.conf"), "w") as file:
                file.write("local all chapterd scram-sha-256\nlocal all all trust\n")
            with open(os.open(self.env["PGPASSFILE"], os.O_WRONLY | os.O_CREAT, 0o600), "w") as file:
                file.write("*:*:*:chapterd:%s\n" % PASSWORD)
            self.start()
            self.tool("psql", "-Xc", "CREATE USER chapterd PASSWORD '%s'; CREATE USER sympa" % PASSWORD)
            failing.pop_all()
        return self

    def __exit__(self, kind, value, trace):
        for database in self.databases:
            database.stop(signal.SIGKILL)
            if kind is not None:
                print("--- log of chapterd-pg on %s\n%s" % (database.name, database.log()[-1500:]))
        if self.process is not None:
            self.process.send_signal(signal.SIGQUIT)
            self.process.wait()
        shutil.rmtree(self.dir, ignore_errors=True)

    def tool(self, name, *args, must=True, **options):
        run = subprocess.run([os.path.join(TOOLS, name), *args], env=self.env, cwd=self.dir,
                             capture_output=True, encoding="utf-8", timeout=600 * SLOW, **options)
        check(not must or run.returncode == 0, "%s %s: %s" % (name, args, run.stderr))
        return run

    def start(self):
        def ready():
            # It ends at once while a process of the one that was killed is still there.
            if self.process is None or self.process.poll() is not None:
                with open(os.path.join(self.dir, "server.log"), "ab") as log:
                    self.process = subprocess.Popen(
                        [os.path.join(TOOLS, "postgres"), "-D", self.data, "-k", self.dir,
                         *("--" + s for s in self.settings)], env=self.env, cwd=self.dir, stdout=log,
                        stderr=log, preexec_fn=die_with_parent, **self.owner)
            return self.tool("pg_isready", must=False).returncode == 0

        wait_until(ready, 120, "PostgreSQL is ready", 0.05)

    def kill(self):
        """kill -9 of the server and of its children."""
        self.process.send_signal(signal.SIGSTOP)  # it neither starts nor reaps any more
        os.waitid(os.P_PID, self.process.pid, os.WSTOPPED)
        for path in glob.glob("/proc/[0-9]*/stat"):
            with contextlib.suppress(OSError), open(path, "rb") as file:
                if int(file.read().rpartition(b")")[2].split()[1]) == self.process.pid:
                    os.kill(int(path.split("/")[2]), signal.SIGKILL)
        self.process.kill()
        self.process.wait()
        self.process = None

    def database(self, name, node, init=True):
        self.tool("createdb", name)
        database = Database(self, name, node)
        if init:
            database.init()
        return database


class Database:
    """chapterd-pg has the least rights that it is meant to have, and needs its password."""

    def __init__(self, server, name, node):
        self.server, self.name, self.node = server, name, node
        self.env = dict(server.env, PGDATABASE=name, PGUSER="chapterd")
        self.log_path = os.path.join(server.dir, "run-%d.log" % len(server.databases))
        self.process = None
        server.databases.append(self)

    def psql(self, text, user="postgres", must=True):
        return self.server.tool("psql", "-XqAt", "-vON_ERROR_STOP=1", "-U", user, self.name, must=must,
                                input="SET search_path = chapterd;\n" + text)

    def rows(self, query):
        """As a reader sees them."""
        return json.loads(self.psql("SELECT coalesce(json_agg(r), '[]') FROM (%s) r" % query, "sympa").stdout)

    def column(self, query):
        return [next(iter(row.values())) for row in self.rows(query)]

    def in_schema(self, version, name=None):
        """Return a copy of this database with an older schema, without the newer columns."""
        old = self.server.database(name or "%s_%d" % (self.name, version), self.node, init=False)
        scripts = [f"-f{SCHEMA}/{script}.sql" for script in (*range(1, version + 1), "rights")]
        self.server.tool("psql", "-X1", "-vON_ERROR_STOP=1", *scripts, old.name)
        for table in old.psql("SELECT tablename FROM pg_tables WHERE schemaname = 'chapterd'"
                              " AND tablename <> 'about'").stdout.split():
            columns = old.psql("SELECT string_agg(attname, ', ') FROM pg_attribute WHERE attnum > 0"
                               " AND attrelid = 'chapterd.%s'::regclass" % table).stdout.strip()
            copy = "COPY chapterd.%s (%s)" % (table, columns)
            old.psql("%s FROM STDIN;\n%s\\.\n" % (copy, self.psql(copy + " TO STDOUT").stdout))
        old.psql("UPDATE about SET node = '%s', federation = '%s'%s" % (
            self.node.code, self.node.status()["node"]["federation"],
            ", incomplete = NULL" * (version >= 4)))
        return old

    def pg(self, *args, code=0, **env):
        run = subprocess.run([PROGRAM, "-s", self.node.socket, *args], env={**self.env, **env},
                             capture_output=True, encoding="utf-8", timeout=300 * SLOW)
        check(run.returncode == code and "Sanitizer" not in run.stderr,
              "chapterd-pg %s: exit %d\n%s%s" % (" ".join(args), run.returncode, run.stdout[-3000:], run.stderr))
        return run

    def json(self, *args, **options):
        return json.loads(self.pg("--json", *args, **options).stdout)

    def init(self):
        done = self.json("init", PGUSER="postgres")
        self.psql("GRANT chapterd_writer TO chapterd; GRANT chapterd_reader TO sympa")
        self.known_as = done["database"]
        return done

    def start(self):
        with open(self.log_path, "ab") as log:
            self.process = subprocess.Popen([PROGRAM, "-s", self.node.socket, "run"], env=self.env,
                                            stdout=log, stderr=log, preexec_fn=die_with_parent)
        return self

    def stop(self, how=signal.SIGTERM):
        process, self.process = self.process, None
        if process is None:
            return None
        process.send_signal(how)
        return process.wait(30 * SLOW)

    def log(self):
        with open(self.log_path, "a+", errors="replace") as log:
            log.seek(0)
            return log.read()

    def logs(self, text):
        wait_until(lambda: text in self.log(), 60, "chapterd-pg says: " + text)

    def in_step(self):
        def there():
            check(self.process.poll() is None, "chapterd-pg has ended")
            return self.json("status")["behind_changes"] == 0

        wait_until(there, 120, self.name + " is in step", 0.05)
        return self

    def proves(self):
        return self.in_step().json("verify")
