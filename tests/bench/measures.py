# SPDX-License-Identifier: MPL-2.0
"""The measures: each does the same work with real daemons and with limit.c, one after the other,
on the same disk."""

import json
import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "e2e"))

from dated import Dated  # noqa: E402
from federation import BIN, SLOW, check, die_with_parent, task_seconds, wait_until  # noqa: E402
from rows import COLUMNS, active_of, batches  # noqa: E402
from usage import LongestWait, Usage, settle  # noqa: E402
from wire import received_bytes  # noqa: E402

PROGRAMS = os.path.join(BIN, "..", "tests", "bench")
LONG = 900  # seconds that nothing here takes
ID_SIZE = 16
# The daemons' date.  In the last week of a month, they also track who will lapse by its end.
DATE = "2031-06-26 12:00"
SHORT_SECONDS = 10  # the limit for idling and pipelined updates, which PostgreSQL does not run
QUIET_SECONDS = 2  # the audit of all members begins within this time after a start
MERGE_SECONDS = 2.5  # and the merge of deferred writes within this time after a burst


def new_federation():
    return Dated("Benchmark Society", DATE)


def program(name, *args):
    """Runs limit or probe: what it printed, as Python."""
    run = subprocess.run([os.path.join(PROGRAMS, name), *map(str, args)], capture_output=True,
                         text=True, timeout=LONG * SLOW, preexec_fn=die_with_parent)
    check(run.returncode == 0, "%s %s: exit %d\n%s" % (name, args, run.returncode,
                                                       run.stderr[-2000:]))
    return json.loads(run.stdout)


def limit(mode, csv, count, receivers, *more):
    """limit.c's result, with the bytes on disk at the writer and at the first receiver."""
    with tempfile.TemporaryDirectory(prefix="chapterd-limit-") as directory:
        with Usage() as used:
            result = program("limit", mode, csv, directory, count, receivers, *more)
        result["cpu"] = used.cpu
        result["disk"] = [disk_bytes(os.path.join(directory, name))
                          for name in ("writer", "receiver0")]
    return result


def disk_bytes(directory):
    """Blocks that the database takes, in bytes."""
    return sum(os.stat(os.path.join(directory, name)).st_blocks * 512
               for name in os.listdir(directory))


def quantile(values, share):
    return sorted(values)[min(len(values) - 1, int(len(values) * share))]


# --- the federation with all members ------------------------------------------------------------


class Loaded:
    """HQ and fr, into which the CSV is imported; each measure goes on from there."""

    def __init__(self, options, csv, results, foreign_csv=None):
        self.options, self.csv, self.results = options, csv, results
        self.list = foreign_csv or csv  # limit.c reads only `csv`
        self.federation = new_federation()
        self.fr = self.lu = self.import_seconds = None

    def __enter__(self):
        self.federation.__enter__()
        self.hq = self.federation.hq
        return self

    def __exit__(self, *what):
        return self.federation.__exit__(*what)

    def add(self, key, ours, limit_value=None):
        self.results.add(key, ours, limit_value)

    def join(self, code):
        token = self.federation.invite(code, "--records-max", str(4 * self.options.members),
                                       "--bytes-max", "64G")
        return self.federation.join(code, token=token)

    def standing(self, node):
        """Where a node stands in fr's feed: epoch, seq, digest."""
        return self.federation.views([node]).get(node.code, {}).get("fr")

    def wait_for(self, node):
        """Until the node has verified what fr has now."""
        target = wait_until(lambda: self.standing(self.fr), LONG, "fr answers")
        wait_until(lambda: self.standing(node) == target, LONG, node.code + " follows", 0.01)

    def load(self, report, every_field=False):
        """The import: time, wire, disk, memory."""
        members = self.options.members
        ceiling = limit("import", self.csv, members, 1) if report else None
        self.fr = self.join("fr")
        self.federation.agree()
        # In a federation, the rows of other feeds follow a chapter's own in every store.
        neighbor = self.federation.join("be")
        self.federation.agree()
        neighbor.apply([{"op": "put", "fields": {"name": "Neighbor %d" % n, "status": "pending"}}
                        for n in range(300)])
        self.federation.agree()
        neighbor.stop()
        if every_field:
            self.fr.ctl("tiers", "set", *(name + "=federation" for name in COLUMNS.split(",")
                                          if name not in ("kind", "status")))
        self.federation.agree()
        before = received_bytes(self.hq.process.pid)
        os.sync()
        with Usage() as used:
            begun = time.monotonic()
            client_memory = self.import_all()
            returned = time.monotonic() - begun
            self.wait_for(self.hq)
        seconds = used.seconds
        got = self.hq.json("counts")["memberships"]
        check(got == active_of(members), "HQ counts %d members of %d" % (got, members))
        wait_until(lambda: self.hq.json("counts")["persons"] == active_of(members), LONG,
                   "HQ has counted the persons", 0.05)
        persons = time.monotonic() - begun - seconds
        self.import_seconds = seconds
        if not report:
            return
        self.add("import_rate", members / seconds, members / ceiling["seconds"])
        self.add("import_client", returned)
        self.add("import_persons", persons)
        self.add("import_cpu", 1e6 * used.cpu / members, 1e6 * ceiling["cpu"] / members)
        self.add("import_written", used.written / members)
        self.add("import_wire", (received_bytes(self.hq.process.pid) - before) / members,
                 ceiling["sent_bytes"] / members)
        for key, node, disk in (("origin", self.fr, 0), ("hq", self.hq, 1)):
            self.add("import_disk_" + key, disk_bytes(os.path.join(node.dir, "db")) / members,
                     ceiling["disk"][disk] / members)
            self.add("import_memory_" + key, node.private_memory() / 1e6)
        self.add("import_client_memory", client_memory / 1e6)

    def import_all(self):
        """Runs chapterctl import --apply; returns its largest RssAnon as seen 20 times a second."""
        largest = 0
        with tempfile.TemporaryFile() as output, subprocess.Popen(
                [os.path.join(BIN, "chapterctl"), "-s", self.fr.socket, "-q", "import", self.list,
                 "--apply"], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                preexec_fn=die_with_parent) as client:
            while client.poll() is None:
                with open("/proc/%d/status" % client.pid) as status:
                    for line in status:
                        if line.startswith("RssAnon:"):
                            largest = max(largest, int(line.split()[1]) * 1024)
                try:
                    client.wait(0.05)
                except subprocess.TimeoutExpired:
                    continue
            output.seek(0)
            check(client.returncode == 0, "import: " + output.read().decode()[-2000:])
        return largest

    def counts(self):
        """What HQ's processor does for a request (all its threads), and how fast they go through."""
        pid = self.hq.process.pid
        settle(self.federation, QUIET_SECONDS)
        for key, by in (("counts", []), ("counts_country", ["country"])):
            before = task_seconds(pid)
            result = program("probe", "counts", self.hq.socket, 4000, 32, *by)
            check(result["members"] == active_of(self.options.members), "what is counted")
            self.add(key, 1e3 * (task_seconds(pid) - before) / result["requests"])
            self.add(key + "_elapsed", 1e3 * result["seconds"] / result["requests"])

    def sync_seconds(self):
        self.lu = self.federation.join("lu", start=False)
        begun = time.monotonic()
        self.lu.start()
        self.wait_for(self.lu)
        return time.monotonic() - begun

    def shared(self):
        """Import members with ids in random order, and send every field to every node."""
        self.load(False, every_field=True)
        self.add("shared_rate", self.options.members / self.import_seconds)
        self.add("shared_memory", self.hq.private_memory() / 1e6)

    def pair(self):
        """Update members while only HQ follows, and make no checkpoint.  Then add a chapter."""
        ids = self.write_ids()
        for key, clients in (("pair_single", 1), ("pair_many", 32)):
            with Usage() as used:
                done = program("probe", "update", self.fr.socket, "fr", self.options.seconds,
                               clients, 1, 1, self.hq.socket, ids)["updates"]
                self.wait_for(self.hq)
            self.add(key, done / used.seconds)
            used.report(self.add, key, done)
        settle(self.federation, MERGE_SECONDS)
        times = program("probe", "write", self.fr.socket, "fr", self.options.writes, self.hq.socket)
        self.add("pair_write", statistics.median(times["visible_ns"][0]) / 1e6)
        self.add("pair_sync", self.options.members / self.sync_seconds())
        self.add("pair_memory", self.lu.private_memory() / 1e6)
        member = self.lu.json("members", "list", "--chapter", "fr", "--limit", "1")[0]
        check(set(COLUMNS.split(",")) <= set(member), "the new chapter lacks fields: %s" % member)

    def apply_seconds(self, ids, word):
        """Rename the members with `members apply`."""
        with tempfile.TemporaryFile("w+") as lines:
            for n, member in enumerate(ids):
                print(json.dumps({"op": "put", "id": str(member),
                                  "fields": {"name": "%s %d" % (word, n)}}), file=lines)
            lines.seek(0)
            begun = time.monotonic()
            subprocess.run([os.path.join(BIN, "chapterctl"), "-s", self.fr.socket, "members", "apply",
                            "-"], stdin=lines, stdout=subprocess.DEVNULL, check=True, timeout=LONG * SLOW)
            return time.monotonic() - begun

    def used(self):
        """Apply one batch while lu follows and one while it is offline."""
        members = self.options.members
        followed, missed = batches(members)
        self.add("used_apply", self.apply_seconds(followed, "Followed"))
        begun = time.monotonic()
        self.wait_for(self.hq)
        self.wait_for(self.lu)
        self.add("used_lag", time.monotonic() - begun)
        self.add("used_disk", self.stop_and_weigh(self.lu) / members)
        self.apply_seconds(missed, "Missed")
        self.wait_for(self.hq)
        begun = time.monotonic()
        with LongestWait(self.lu.start()) as wait:
            self.wait_for(self.lu)
            self.add("used_catchup", time.monotonic() - begun)
            settle(self.federation, MERGE_SECONDS, 0.1)
        self.add("used_catchup_wait", wait.ms)
        self.add("used_catchup_disk", self.stop_and_weigh(self.lu) / members)
        self.lu.start()

    def stop_and_weigh(self, node):
        """Return the size of the store after a clean stop, which merges the deferred writes."""
        node.process.terminate()
        check(node.process.wait(LONG) == 0, "a daemon failed to stop")
        return disk_bytes(os.path.join(node.dir, "db"))

    def catchup_seconds(self):
        begun = time.monotonic()
        self.lu.start()
        self.wait_for(self.lu)
        return time.monotonic() - begun

    def sync(self):
        """A new chapter takes the whole feed over."""
        members = self.options.members
        ceiling = limit("sync", self.csv, members, 1)
        self.add("sync_rate", members / self.sync_seconds(), members / ceiling["seconds"])
        self.add("sync_wire", received_bytes(self.lu.process.pid) / members,
                 ceiling["sent_bytes"] / members)
        self.add("sync_disk", disk_bytes(os.path.join(self.lu.dir, "db")) / members,
                 ceiling["disk"][1] / members)
        self.add("sync_memory", self.lu.private_memory() / 1e6)

    def write_ids(self):
        """Return the path of a file with all members' ids, for `probe update`."""
        path = os.path.join(self.federation.dir, "ids")
        with open(self.list, "rb") as rows, open(path, "wb") as ids:
            next(rows)
            ids.writelines(row.partition(b",")[0] + b"\0" for row in rows)
        os.sync()
        return path

    def update(self):
        """Change members that are drawn evenly from the whole list."""
        seconds = self.options.seconds
        ids = self.write_ids()
        self.add("update_single", self.update_rate("update_single", ids, seconds, 1, 1, 1))
        self.add("update_many", self.update_rate("update_many", ids, seconds, 32, 1, 1))
        seconds = min(seconds, SHORT_SECONDS)
        rate = self.update_rate("update_one", ids, seconds, 1, 8, 128)
        done = max(1000, min(100000, int(rate) * seconds // 1000 * 1000))
        self.add("update_one", rate,
                 done / limit("update", self.csv, self.options.members, 1, done)["seconds"])

    def update_rate(self, key, ids, *load):
        """The time runs until both other nodes have every update, and all three have stopped.  A
        stop is a full checkpoint: it leaves no work on the store for later."""
        nodes = (self.hq, self.fr, self.lu)
        settle(self.federation, QUIET_SECONDS)
        first = self.standing(self.fr)[1]
        with Usage() as used:
            result = program("probe", "update", self.fr.socket, "fr", *load, self.hq.socket, ids)
            memory = self.fr.private_memory()
            self.wait_for(self.hq)
            self.wait_for(self.lu)
            check(self.standing(self.lu)[1] >= first + result["updates"], "updates are missing")
            for node in nodes:
                node.process.terminate()
            check(all(node.process.wait(LONG) == 0 for node in nodes), "a daemon failed to stop")
        used.report(self.add, key, result["updates"])
        self.add(key + "_memory", memory / 1e6)
        self.add(key + "_lag", 1e3 * statistics.mean(result["lag"]) * result["seconds"]
                 / result["updates"])
        for node in nodes:
            node.start()
        wait_until(lambda: self.fr.add(name=key)["ok"], LONG, "the chapter writes again")
        self.federation.agree(LONG)
        return result["updates"] / used.seconds

    def catchup(self):
        """lu is away while members change; then it asks for what it missed."""
        changes = min(10000, self.options.members)
        if self.lu is None:
            self.lu = self.federation.join("lu")
        self.wait_for(self.lu)
        self.lu.stop()
        members = self.fr.json("members", "list", "--chapter", "fr", "--limit", str(changes),
                               timeout=LONG)
        for member in members:
            member["country"] = "FR" if member["country"] != "FR" else "LU"
        done = self.fr.apply([{"op": "put", "id": m["id"], "fields": {"country": m["country"]}}
                              for m in members])
        check(len(done) == changes and all(line["ok"] for line in done), "changes at fr")
        self.wait_for(self.hq)
        self.add("catchup_seconds", self.catchup_seconds())
        self.add("catchup_wire", received_bytes(self.lu.process.pid) / changes)
        size = sum(ID_SIZE + federation_value_size(member) for member in members)
        self.add("catchup_bytes", received_bytes(self.lu.process.pid) / size)

    def idle(self):
        nodes = (("idle_origin", self.fr), ("idle_hq", self.hq))
        self.federation.agree(LONG)
        time.sleep(2)
        before = [task_seconds(node.process.pid) for _, node in nodes]
        seconds = min(self.options.seconds, SHORT_SECONDS)
        time.sleep(seconds)
        for (key, node), cpu in zip(nodes, before):
            self.add(key, 100 * (task_seconds(node.process.pid) - cpu) / seconds)


def federation_value_size(member):
    """Of a member's value of tier federation in MessagePack: what another chapter must have."""
    size = 1
    for name in ("country", "joined", "kind", "status"):
        size += 1 + len(name) + 1 + len(member[name])
    return size + 1 + len("updated") + 5


# --- one write in a federation of three ---------------------------------------------------------


def write(options, csv, results):
    ceiling = limit("write", csv, options.writes, 2)["latency_ns"]
    with new_federation() as federation:
        fr = federation.join("fr")
        lu = federation.join("lu")
        federation.agree()
        ours = program("probe", "write", fr.socket, "fr", options.writes, federation.hq.socket,
                       lu.socket)
        federation.agree()
    everywhere = [max(pair) for pair in zip(*ours["visible_ns"])]
    least = [max(pair) for pair in zip(*ceiling)]
    results.add("write_p50", quantile(everywhere, 0.5) / 1e6, quantile(least, 0.5) / 1e6)
    results.add("write_p99", quantile(everywhere, 0.99) / 1e6, quantile(least, 0.99) / 1e6)
    results.add("write_ack_p50", quantile(ours["acknowledged_ns"], 0.5) / 1e6)


def one_run(options, csv, foreign_csv, results):
    measures = options.measures
    if "write" in measures:
        write(options, csv, results)
    loaded_measures = [m for m in ("counts", "sync", "catchup", "idle") if m in measures]
    if "import" in measures or loaded_measures:
        with Loaded(options, csv, results) as loaded:
            loaded.load("import" in measures)
            for measure in loaded_measures:
                getattr(loaded, measure)()
    if series := shared_series(measures):
        with Loaded(options, csv, results, foreign_csv) as loaded:
            for measure in series:
                getattr(loaded, measure)()


def shared_series(measures):
    """List the measures with random ids.  All need the import, and the last two a third node."""
    later = [measure for measure in ("used", "update") if measure in measures]
    if later or "pair" in measures:
        return ["shared", "pair", *later]
    return ["shared"] if "shared" in measures else []


def free_bytes(directory):
    return shutil.disk_usage(directory).free
