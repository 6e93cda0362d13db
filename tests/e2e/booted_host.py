# SPDX-License-Identifier: MPL-2.0
"""Follow hosting.md in a booted system, lose that system, and test hosted chapters beside HQ.

Only `tests/package --hosting` and `--memory` run this file, inside their disposable system.  The
arguments name the steps.  Links, cookies and tokens are kept in a file, to outlast a reboot and the
loss of the system."""

import collections
import concurrent.futures
import csv
import glob
import http.client
import itertools
import json
import os
import re
import socket
import ssl
import subprocess
import sys
import threading
import time
from pathlib import Path

from booted_operator import CERTIFICATE, COPIES, DOMAIN, OUTSIDE, Operator, paper
from checklist import CHECKLIST, LOSS, steps_of

MANUAL = Path("/usr/share/doc/chapterd/daemon/doc/hosting.md")
PAGE = Path("/root/hosting.md")  # the same page, before the package is installed
SECRETS = OUTSIDE / "secrets.json"
JOB = Path("/etc/cron.hourly/chapterd-copy")
NODES, BACKUPS = "/var/lib/chapterd-host", "/var/backups/chapterd-host"
NAMES = ["de", "fr", "metrics", "us-ny", "us-ny-rochester"]  # like a unit, a prefix, the longest
secrets = {}
expected = {}  # what must come back after the loss of the server


def attempt(*command):
    return subprocess.run(command, capture_output=True, text=True, timeout=600)


def run(*command):
    result = attempt(*command)
    assert result.returncode == 0, result
    return result.stdout


def client_of(name):
    return ["chapterctl"] if name == "hq" else ["chapterd", "host", "ctl", name]


def ctl(name, *words):
    return json.loads(run(*client_of(name), "--json", *words))


def listed():
    return {row["name"]: row for row in json.loads(run("chapterd", "host", "list", "--json"))}


def wait_until(is_true):
    deadline = time.monotonic() + 300
    while not is_true():
        assert time.monotonic() < deadline, "gave up waiting"
        time.sleep(0.3)


def send(connection, path, body, headers):
    connection.request("GET" if body is None else "POST", path,
                       json.dumps(body) if isinstance(body, dict) else body,
                       {"Content-Type": "application/json", **headers})
    response = connection.getresponse()
    response.text = response.read().decode()
    connection.close()
    return response


def request(name, path, body=None, **headers):
    """Send a request through nginx, as a browser would."""
    host = f"{name}.{DOMAIN}"
    connection = http.client.HTTPSConnection(host, context=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
    connection.sock = ssl.create_default_context(cafile=CERTIFICATE).wrap_socket(
        socket.create_connection(("127.0.0.1", 443), 120), server_hostname=host)
    if not path.startswith("/api/v1/"):
        headers.setdefault("Origin", "https://" + host)
    return send(connection, path, body, headers)


def answers(name, owner, via=request):
    """Return the status codes for the link, the cookie and the API token of `owner` at `name`."""
    own = secrets[owner]
    return {via(name, "/api/sign-in", {"token": own["link"]}).status,
            via(name, "/api/v1/status", Authorization=own["bearer"]).status,
            via(name, "/api/page", {}, Cookie=own["cookie"]).status}


def add_member(name, fields, via=request):
    """Return whether the chapter has acknowledged a new member."""
    return via(name, "/api/v1/members", fields, Authorization=secrets[name]["bearer"]).status == 201


def add_chapter(name):
    token = run("chapterctl", "-q", "invite", name).strip()
    sign_in(name, run("chapterd", "host", "add", token))


def sign_in(name, output):
    """Open the link that a command has printed, and create an API token too."""
    link = re.search(rf"^https://{name}\.{DOMAIN}/#/\?token=(.*)", output, re.M)[1]
    cookie = request(name, "/api/sign-in", {"token": link}).getheader("Set-Cookie")
    assert "Secure" in cookie and "domain" not in cookie.lower(), cookie
    token = ctl(name, "web", "token", "add", "tool", "--scope", "write")["token"]
    secrets[name] = {"link": link, "cookie": cookie.split(";")[0], "bearer": "Bearer " + token}


def active_units(name):
    return run("systemctl", "list-units", "--no-legend", "--state=active", f"chapterd*@{name}.*")


def set_up():
    """the checklist's first ten steps set up a host beside HQ"""
    operator = Operator(PAGE)
    operator.prepare()
    operator.follow(CHECKLIST, *range(1, 11))
    assert MANUAL.read_text() == PAGE.read_text()
    run("systemctl", "enable", "--now", "chapterd-metrics")


def add_by_checklist(name):
    operator = Operator(PAGE, fr=name, France=name.upper())
    sign_in(name, operator.follow(CHECKLIST, 12, 13, 14))


def import_members(name, count):
    """Upload a list as the web UI does."""
    rows = "".join(f"Member {name} {number},{name}{number}@example.org,Town {number}\n"
                   for number in range(count))
    answer = request(name, "/api/import",
                     '{"file": "list.csv", "apply": true}\nname,email,city\n' + rows,
                     Cookie=secrets[name]["cookie"])
    assert answer.status == 200, answer.text


def finish_checklist():
    """the other steps give HQ and two chapters their links, and copy the backups away"""
    operator = Operator(PAGE)
    wait_until(lambda: request("hq", "/").status == 200)
    sign_in("hq", operator.follow(CHECKLIST, 11))
    for name in ("fr", "de"):
        add_by_checklist(name)
    for name, count in (("hq", 40), ("fr", 300), ("de", 200)):
        import_members(name, count)
    for name, other in itertools.product(secrets, repeat=2):
        assert answers(name, other) == {200 if name == other else 401}
    # Nothing but HQ's own timer has asked for a backup so far.
    wait_until(lambda: glob.glob("/var/backups/chapterd/auto-hq-*.backup"))
    operator.follow(CHECKLIST, *range(15, len(steps_of(PAGE, CHECKLIST)) + 1))
    operator.follow(CHECKLIST, 15)  # as after a recovery that has put back the settings
    assert re.search(r"backups_copied\W+yes", run("chapterd", "check-config"))
    run("systemctl", "is-active", "cron")
    logs = run("journalctl") + "".join(log.read_text() for log in Path("/var/log/nginx").iterdir())
    hidden = [secret[-20:] for own in secrets.values() for secret in own.values()]
    assert "hq." + DOMAIN in logs
    assert not any(text in logs for text in [*hidden, *paper.values(), "Member fr"])


def members_of(name, *fields):
    rows = csv.DictReader(run(*client_of(name), "export").lstrip("\ufeff").splitlines())
    return sorted([row[field] for field in ("id", *fields)] for row in rows)


def counts_at(name):
    return ctl(name, "counts")["memberships"]


def work_for_a_day():
    """after the nightly backups, members come and go, a chapter joins, and the copy job runs"""
    for name in ("fr", "de"):
        ctl(name, "backup")
    erased = members_of("de")[0][0]
    wait_until(lambda: attempt(*client_of("de"), "members", "erase", erased).returncode == 0)
    add_by_checklist("lu")
    del secrets["lu"]["bearer"]  # newer than the chapter's only backup
    import_members("lu", 10)
    for name in ("hq", "fr"):
        assert add_member(name, {"name": "Late at " + name})
    wait_until(lambda: {counts_at(name) for name in secrets} == {551})
    for name in listed():
        wait_until(lambda: attempt(*client_of(name), "verify", "--against", "hq").returncode == 0)
    assert run("run-parts", "--report", "--regex", "chapterd", JOB.parent) == ""
    expected["shared"] = {name: members_of(name, "name", "email") for name in secrets}
    expected["private"] = {name: members_of(name, "city") for name in ("hq", "fr", "de")}
    assert add_member("fr", {"name": "After the last copy"})


def recover():
    """a new server follows the page, and its copy job cannot harm the lost server's copy"""
    def copy():
        return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}

    def run_job_too_early():
        job = steps_of(PAGE, CHECKLIST)[15].blocks[0].text
        attempt("sh", "-ec", job)
        assert copy() == before

    folder, = COPIES.glob("chapterd-*")
    before = copy()
    assert all(data.startswith(b"age-encryption") for data in before.values())
    operator = Operator(PAGE, FOLDER=folder.name)
    operator.prepare()
    for number in steps_of(PAGE, LOSS):
        output = operator.follow(LOSS, number)
        assert "not in sync" not in output and "chapterd: " not in output, output
        if number in (1, 5):  # without any node, and with HQ alone
            run_job_too_early()
        if number == 6:
            assert operator.follow(LOSS, number).count("already added") == 3
    folder, = COPIES.glob("chapterd-*")
    assert {path.parent.name for path in copy()} == {"chapterd", "de", "fr", "lu"}


def all_is_back():
    """members, counts and old links are back, and every node accepts edits and is backed up"""
    assert {name: row["state"] for name, row in listed().items()} == dict.fromkeys(
        ("de", "fr", "lu"), "ok")
    for name, members in expected["shared"].items():
        assert members_of(name, "name", "email") == members, name
        wait_until(lambda: counts_at(name) == 551)
        run(*client_of(name), "verify", "--deep")
        assert name == "hq" or ctl(name, "keys", "show")["backup_key"]
    for name, members in expected["private"].items():
        assert members_of(name, "city") == members, name
        assert answers(name, name) == {200}
        assert add_member(name, {"name": "New at " + name})
    assert request("lu", "/api/sign-in", {"token": secrets["lu"]["link"]}).status == 200
    wait_until(lambda: {counts_at(name) for name in secrets} == {554})
    run("systemctl", "is-active", "chapterd-backup.timer")
    assert all("chapterd-backup@" in active_units(name) for name in listed())
    assert "event=fork" not in run("journalctl")
    print(attempt("chapterctl", "status").stdout, end="")


def lose_a_backup_key():
    """a chapter whose backup cannot be opened gets its members back from HQ"""
    run("systemctl", "stop", "chapterd@lu")
    run("rm", "-r", NODES + "/lu", BACKUPS + "/lu")
    token = run("chapterctl", "-q", "chapters", "rekey", "lu").strip()
    sign_in("lu", run("chapterd", "host", "add", token))
    assert members_of("lu", "name", "email") == expected["shared"]["lu"]


def add_chapters():
    """one command adds each of five chapters"""
    for name in NAMES:
        add_chapter(name)
        assert add_member(name, {"name": "First of " + name, "notes": "private to " + name})
    all_work()
    print(run("chapterd", "host", "list"), end="")


def all_work():
    """all chapters are in sync, accept their links and tokens, and have their timers"""
    wait_until(lambda: [row["state"] for row in listed().values()] == ["ok"] * len(NAMES))
    for name in NAMES:
        assert answers(name, name) == {200}
        assert active_units(name).count(".timer") == 2, active_units(name)


def can_open(user, path):
    opening = ("socket.socket(socket.AF_UNIX).connect(%r)" if path.endswith(".sock")
               else "os.open(%r, os.O_RDONLY)")
    result = attempt("setpriv", "--reuid", user, "--regid", user, "--init-groups",
                     "python3", "-ISc", "import os, socket; " + opening % path)
    assert result.returncode == 0 or "PermissionError" in result.stderr, result
    return result.returncode == 0


def keep_apart():
    """no link, cookie, token or user of one chapter opens another"""
    for name, other in itertools.permutations(NAMES, 2):
        assert answers(name, other) == {401}
        assert request(name, "/api/page", {}, Cookie=secrets[name]["cookie"],
                       Origin=f"https://{other}.{DOMAIN}").status == 403
    for name in NAMES:
        assert re.findall("private to ([a-z-]+)", str(ctl(name, "members", "list"))) == [name]
        own = [f"{NODES}/{name}/{file}" for file in ("keys/sign", "db/data.mdb", "control.sock")]
        own.append(glob.glob(f"{BACKUPS}/{name}/*")[0])
        for user in ["chapterd-host-" + other for other in NAMES] + ["chapterd", "www-data"]:
            assert {can_open(user, path) for path in own} == {user == "chapterd-host-" + name}
            assert can_open(user, f"/run/chapterd-host/{name}.sock") == (user == "www-data")
        assert not can_open("chapterd-host-" + name, "/var/lib/chapterd/control.sock")
        for unit in ("chapterd", "chapterd-web", "chapterd-relay"):
            assert Path("/proc", main_pid(f"{unit}@{name}")).owner() == "chapterd-host-" + name
    assert answers("unknown", "fr") == {502}
    logs = run("journalctl") + Path("/var/log/nginx/chapterd-host.log").read_text()
    assert not any(secret[-20:] in logs for own in secrets.values() for secret in own.values())


def pass_large_requests():
    """the proxy passes on a large upload, and its refusal"""
    def upload(bearer):
        return request("de", "/api/v1/imports", b"name,notes\n" + b"".join(
            b"Member %d,%s\n" % (number, b"x" * 500) for number in range(10000)),
            **{"Authorization": bearer, "Content-Type": "text/csv"})

    plan = upload(secrets["de"]["bearer"])
    assert plan.status == 200 and "10000" in plan.text, (plan.status, plan.text[:1000])
    refusals = [upload(secrets["fr"]["bearer"]).status for _ in range(20)]
    assert set(refusals) == {401}, refusals


def main_pid(unit):
    return run("systemctl", "show", "-P", "MainPID", unit).strip()


def survive_crashes():
    """a chapter comes back after kill -9 of each process, a stop and a change of the domain"""
    for unit in ("chapterd@de", "chapterd-web@de", "chapterd-relay@de"):
        pid = main_pid(unit)
        run("systemctl", "kill", "-s", "KILL", unit)
        wait_until(lambda: main_pid(unit) not in (pid, "0"))
        all_work()
    run("systemctl", "stop", "chapterd-web@de", "chapterd-relay@de")
    assert listed()["de"]["state"] == "web-down"
    run("systemctl", "start", "chapterd-web@de")
    all_work()
    run("systemctl", "stop", "chapterd@de")
    wait_until(lambda: not active_units("de"))
    assert listed()["de"]["state"] == "stopped" and answers("de", "de") == {502}
    run("systemctl", "start", "chapterd@de")
    run("chapterd", "host", "setup", "other.example.org:8443")
    wait_until(lambda: listed()["de"]["state"] == "ok")
    assert request("de", "/").status == 403
    run("chapterd", "host", "setup", DOMAIN)
    all_work()


def back_up():
    """nightly backups rotate, and an erasure names them for as long as they hold the person"""
    def files():
        return sorted(glob.glob(BACKUPS + "/de/*"))

    def report():
        return attempt("chapterd", "host", "ctl", "de", "--json", "members", "erase", person).stdout

    person = ctl("de", "members", "add", "name=Soon Erased")["id"]
    for day in "123":
        older = re.sub(r".{17}\.backup", f"2020-01-0{day}.backup", files()[-1])
        run("cp", "-p", files()[-1], older)
    ctl("de", "backup")
    assert len(files()) == 4 and b"Soon Erased" in Path(files()[-1]).read_bytes(), files()
    wait_until(lambda: json.loads(report())["done"])
    assert files()[-1] in report()
    run("systemctl", "start", "chapterd-backup@de")
    assert len(files()) == 1 and b"Soon Erased" not in Path(files()[0]).read_bytes(), files()
    assert BACKUPS not in report()


def import_on_schedule():
    """the timer's service fetches and imports a chapter's list"""
    login = NODES + "/fr/source-login"
    Path("/root/login.txt").write_text("user:password\n")
    run("sh", "-c", "cd /root && " + re.search("install -o .*", MANUAL.read_text())[0])
    Path("/var/www/html/fr.csv").write_text(
        f"id,name\n{ctl('fr', 'members', 'list', '--chapter', 'fr')[0]['id']},First of fr\n"
        ",From the List\n")
    ctl("fr", "source", "set", "http://127.0.0.1/fr.csv", "--every", "24h", "--credentials", login)
    for name in NAMES:
        run("systemctl", "start", "chapterd-source@" + name)
        assert ("From the List" in str(ctl(name, "members", "list"))) == (name == "fr")


def moved_request(name, path, body=None, **headers):
    if not path.startswith("/api/v1/"):
        headers["Origin"] = "http://127.0.0.2:7450"
    return send(http.client.HTTPConnection("127.0.0.2", 7450), path, body, headers)


def moved_ctl(*words):
    return attempt("chapterctl", "-s", "/srv/fr/control.sock", *words).stdout


def move_out():
    """a chapter moves out while all five edit, and no acknowledged edit is lost"""
    acknowledged = {name: [] for name in NAMES}
    routes = dict.fromkeys(NAMES, request)
    done = threading.Event()

    def edit(name):
        for number in itertools.count():
            fields = {"name": f"Member {name} {number}.", "notes": f"note {name} {number}."}
            if add_member(name, fields, routes[name]):
                acknowledged[name].append(fields)
            else:
                assert name == "fr", name + " refused an edit"
            if done.wait(0.05):
                return

    def wait_for_edits():
        count = len(acknowledged["fr"])
        wait_until(lambda: len(acknowledged["fr"]) > count + 20)

    person = ctl("fr", "members", "add", "name=Zoé Durand", "city=Lyon")["id"]
    ctl("fr", "members", "edit", person, "city=Metz")
    with concurrent.futures.ThreadPoolExecutor(len(NAMES)) as pool:
        editors = [pool.submit(edit, name) for name in NAMES]
        try:
            wait_for_edits()
            backup = re.search(r"/\S+\.backup", run("chapterd", "host", "remove", "fr"))[0]
            run("chapterd", "restore", backup, "--dir", "/srv/fr",
                "--identity", backup.replace("final.backup", "files/backup-key.txt"))
            run("systemd-run", "-u", "moved", "-p", "Type=notify",
                "chapterd", "run", "--dir", "/srv/fr")
            run("systemd-run", "-u", "moved-web", "chapterctl", "-s", "/srv/fr/control.sock",
                "web", "--listen", "127.0.0.2:7450")
            wait_until(lambda: attempt("bash", "-c", ": </dev/tcp/127.0.0.2/7450").returncode == 0)
            routes["fr"] = moved_request
            wait_for_edits()
        finally:
            done.set()
    for name, editor in zip(NAMES, editors):
        editor.result()
        export = (moved_ctl("export") if name == "fr"
                  else run("chapterd", "host", "ctl", name, "export"))
        assert all(export.count(fields["notes"]) == 1 for fields in acknowledged[name])
        wait_until(lambda: {fields["name"] for fields in acknowledged[name]} <= set(re.findall(
            r"Member \S+ \d+\.", run("chapterctl", "export", "--chapter", name))))
    print("acknowledged:", {name: len(edits) for name, edits in acknowledged.items()})
    assert "fr.csv" in moved_ctl("source", "show")
    assert Path(backup).with_name("files").joinpath("source-login").exists()
    assert "Lyon" in moved_ctl("members", "history", person)
    assert answers("fr", "fr", moved_request) == {200} and answers("fr", "fr") == {502}
    assert attempt("systemctl", "start", "chapterd@fr").returncode != 0
    assert not active_units("fr") and "fr" not in listed()
    assert not any(can_open("chapterd-host-" + name, backup) for name in NAMES)
    moved_ctl("keys", "rotate")
    wait_until(lambda: "event=key_in_force" in run("journalctl", "-u", "moved"))


def move_in():
    """the chapter moves back with a backup, and nothing has forked"""
    members = moved_ctl("export")
    moved_ctl("backup", "/srv/move.backup", "--unencrypted")
    run("systemctl", "stop", "moved", "moved-web")
    added = attempt("chapterd", "host", "add", "--backup", "/srv/move.backup")
    assert added.returncode == 0 and "scheduled import" in added.stderr, added
    all_work()
    assert run("chapterd", "host", "ctl", "fr", "export") == members
    assert "event=fork" not in run("journalctl")


def print_memory(when):
    """Add up the proportional set size (PSS), which counts each shared page once."""
    totals = collections.defaultdict(collections.Counter)
    for unit in ("chapterd", "chapterd-web", "chapterd-relay"):
        for name in secrets:
            sizes = Path("/proc", main_pid(f"{unit}@{name}"), "smaps_rollup").read_text()
            for key, size in re.findall(r"^(Pss|Pss_Anon): +(\d+)", sizes, re.M):
                totals[key].update({unit: int(size), "all": int(size)})
    for key, units in totals.items():
        print(f"{when}: {key} in MiB:", {unit: size >> 10 for unit, size in units.items()})


def measure_memory():
    """85 hosted chapters hold a federation of 28,000 members"""
    def in_sync():
        feeds = json.loads(run("chapterctl", "--json", "status"))["feeds"]
        return all({feed["digest"] for feed in ctl(name, "status")["feeds"]}
                   == {feed["digest"] for feed in feeds} for name in names)

    run("python3", "/root/samples/generate.py", "--out", "/root/lists")
    names = sorted({path.stem for path in Path("/root/lists").glob("*.csv")} - {"hq"})
    for name in names:
        add_chapter(name)
    run("chapterctl", "import", "/root/lists/hq.csv", "--apply")
    for name in names:
        ctl(name, "import", f"/root/lists/{name}.csv", "--apply")
    wait_until(in_sync)
    print(len(names), "chapters;", run("chapterctl", "counts").splitlines()[0])
    print_memory("after the imports")
    time.sleep(60)
    print_memory("idle")
    begun = time.monotonic()
    for name in names:
        wait_until(lambda: request(name, "/api/members.find", {"search": "an"},
                                   Cookie=secrets[name]["cookie"]).status == 200)
        ctl(name, "backup")  # the timer's service would skip it, because today has one
    print(f"the searches and backups took {time.monotonic() - begun:.0f} s")
    print_memory("after a search and a backup at each chapter")
    time.sleep(15)
    print_memory("15 s later")
    print(run("du", "-sm", NODES, BACKUPS), end="")
    run("systemctl", "restart", "chapterd@*")
    wait_until(lambda: {row["state"] for row in listed().values()} == {"ok"})
    print_memory("after restarting all at once")


if __name__ == "__main__":
    if os.path.abspath(__file__) != "/root/booted_host.py":
        sys.exit("This file changes the whole system. Run tests/package --hosting instead.")
    if SECRETS.exists():
        for kept, stored in zip((secrets, paper, expected), json.loads(SECRETS.read_text())):
            kept.update(stored)
    for step in (globals()[name] for name in sys.argv[1:]):
        step()
        SECRETS.write_text(json.dumps([secrets, paper, expected]))
        print("== ok:", step.__doc__)
