#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""chapterd-pg beside COPY of the same rows into the same tables, on a server of its own with
PostgreSQL's default settings.  A million members need 5 GB in TMPDIR."""

import argparse
import os
import signal
import subprocess
import sys
import time
from statistics import median

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from federation import Federation, Node, check, task_seconds, wait_until  # noqa: E402
from measures import LONG, quantile  # noqa: E402
from postgres import TOOLS, Database, Server, available  # noqa: E402
from rows import write_rows  # noqa: E402
from skips import finish  # noqa: E402


def load_seconds(db: Database) -> float:
    db.psql("CHECKPOINT")
    begun = time.monotonic()
    db.start()
    wait_until(lambda: "in sync" in db.log(), LONG, "it is loaded")
    return time.monotonic() - begun


def copy_seconds(db: Database) -> float:
    """The fastest form: binary, from files that the server reads itself, in one transaction."""
    both = "COPY record {0} '{1}/record' (FORMAT binary); COPY member {0} '{1}/member' (FORMAT binary);"
    db.psql(both.format("TO", db.server.dir))
    empty = db.server.database("copied", db.node)
    empty.psql("CHECKPOINT")
    begun = time.monotonic()
    empty.psql("BEGIN; %s COMMIT" % both.format("FROM", db.server.dir))
    seconds = time.monotonic() - begun
    db.server.tool("dropdb", "copied")
    return seconds


def rename(node: Node, member: str) -> str:
    name = str(time.monotonic_ns())
    check(node.ask("members.apply", ops=[{"op": "put", "id": member, "fields": {"name": name}}])
          ["results"][0]["ok"], "a change")
    return name


def delays_ms(db: Database, chapter: Node, count: int) -> list[float]:
    """From before a change at the chapter until a query of HQ's database shows it."""
    delays = []
    with subprocess.Popen([os.path.join(TOOLS, "psql"), "-XAt"], env=db.env, text=True, bufsize=1,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as psql:
        assert psql.stdin and psql.stdout
        for member in db.column("SELECT id FROM member ORDER BY random() LIMIT %d" % count):
            time.sleep(0.05)
            begun = time.monotonic()
            name, seen = rename(chapter, member), ""
            while seen != name:
                check(time.monotonic() < begun + LONG, "the change arrives")
                time.sleep(0.001)
                psql.stdin.write("SELECT max(name) FROM chapterd.member WHERE id = '%s';\n" % member)
                seen = psql.stdout.readline().strip()
            delays.append(1e3 * (time.monotonic() - begun))
    return delays


def daemon_speed(db: Database, count: int) -> None:
    """Durable writes at HQ, one after the other; the cases take turns, so noise hits all alike."""
    hq = db.node
    member = hq.add(name="Renamed")["id"]
    times: dict[str, list[float]] = {"absent": [], "following": [], "stuck": []}
    used = dict.fromkeys(times, 0.0)
    for case in list(times) * 7:
        if case == "absent":
            db.stop(signal.SIGKILL)
        elif case == "following":
            db.start().in_step()
        else:
            db.process.send_signal(signal.SIGSTOP)
        used[case] -= task_seconds(hq.process.pid)
        for _ in range(count):
            begun = time.monotonic()
            rename(hq, member)
            times[case].append(1e3 * (time.monotonic() - begun))
        used[case] += task_seconds(hq.process.pid)
    db.process.send_signal(signal.SIGCONT)
    for case, took in times.items():
        print("a write at HQ, chapterd-pg %-10s p50 %.2f ms, ratio %.2f; the daemon's processor time, ratio %.2f" % (
            case + ":", median(took), median(took) / median(times["absent"]), used[case] / (used["absent"] or 1)))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--members", type=int, default=1000000)
    parser.add_argument("--changes", type=int, default=200)
    options = parser.parse_args()
    with Federation() as f, Server(settings=()) as server:
        fr = f.join("fr", token=f.invite("fr", "--records-max", str(2 * options.members), "--bytes-max", "64G"))
        write_rows(os.path.join(f.dir, "members.csv"), options.members)
        fr.ctl("import", os.path.join(f.dir, "members.csv"), "--apply", timeout=LONG)
        f.agree(LONG)
        f.hq_has_all(LONG)
        db = server.database("view", f.hq)
        ours = load_seconds(db)
        used = task_seconds(db.process.pid)
        limit = copy_seconds(db)
        print("%d members: loaded in %.1f s (%.1f s of the program's processor time), by COPY in %.1f s:"
              " %.2f of its speed" % (options.members, ours, used, limit, limit / ours), flush=True)
        delays = delays_ms(db, fr, options.changes)
        print("a change at a chapter is in HQ's database: p50 %.0f ms, p99 %.0f ms" % (
            median(delays), quantile(delays, 0.99)), flush=True)
        daemon_speed(db, options.changes)
        begun = time.monotonic()
        check(db.proves()["records"] > options.members, "all are there")
        print("verify: %.1f s; load of the machine: %.1f" % (time.monotonic() - begun, os.getloadavg()[0]))


if __name__ == "__main__":
    if not available():
        finish()
    main()
