# SPDX-License-Identifier: MPL-2.0
"""Scheduled imports: what a run writes, when it stops, and what HQ and other users see."""

import json
import os
import pty
import shutil
import subprocess

from api import Api, new_token
from control import Refused
from dated import ROUND_S, Dated
from federation import BIN, CLEARED, HEARD, Federation, Slowed, check, main, wait_until
from list_server import (HEADER, SECRET, ListServer, alarms, feed_of, list_of, moved, people, runs,
                         shown, stops, written)
from page_server import page_of

LOGIN_PAGE = b"<!DOCTYPE html>\n<html><body><form>Name, email, password</form></body></html>\n"
TAKE_BACK = "--answer", "accept = changes-wait"


def begin(node, server, *options):
    node.ctl("source", "set", server.link, *options)
    runs(node, outcome="imported", added=20)
    return node


def start_run(node, terminal=None):
    return subprocess.Popen([os.path.join(BIN, "chapterctl"), "-s", node.socket, "source", "run"],
                            stdin=terminal or subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                            stderr=terminal)


def member(node, number):
    return node.json("members", "list", "--search", "zoe%d@example.org" % number)[0]


def erase(node, number):
    """Wait for the end of the erasure, which takes a sequence number of its own."""
    node.ctl("members", "erase", member(node, number)["id"], "--wait", str(CLEARED),
             timeout=2 * CLEARED)


def test_an_unchanged_list_writes_nothing():
    with Federation() as f, ListServer() as server:
        node = f.hq
        node.ctl("source", "set", server.link)
        runs(node, "--dry-run", outcome="checked", added=20)
        check(shown(node)["state"] == "waiting", "a dry run counts")
        runs(node, outcome="imported", added=20, import_id=1)
        check(node.ctl("log")[1].count("(by source)") == 20, "the author")
        node.ctl("members", "edit", member(node, 3)["id"], "city=Metz")
        before = written(node)
        runs(node, outcome="unchanged")
        check(server.status == 304, "the request is conditional")
        text = list_of(reversed(people(20))).decode()
        server.serve(text.replace(",", ";").replace("\n", "\r\n").encode("utf-16"))
        runs(node, outcome="unchanged", changed=0)
        check(server.status == 200 and written(node) == before, "other bytes were imported")
        runs(node, "--again", outcome="imported", changed=1)
        server.serve(list_of(people(21)))
        runs(node, added=1, changed=0)
        node.ctl("source", "remove")
        check(shown(node) is None and feed_of(node, "hq")["active"] == 21, "the members stay")


def test_a_doubtful_list_stops():
    rows = moved(20)
    renamed = HEADER.replace("city", "town")
    with Federation() as f, ListServer() as server:
        node = begin(f.hq, server, "--absent", "lapse")
        for cause, body in (("not-a-list", LOGIN_PAGE), ("empty", b""), ("empty", list_of([])),
                            ("header", list_of(rows, renamed)), ("missing", list_of(rows[:14])),
                            ("rejects", list_of(rows[:19] + [',"Zo\n'])), ("failed", b"PK\3\4cut")):
            server.serve(body)
            stops(node, cause)
            stops(node, cause)  # the same bytes are no success either
        code, out, _ = node.ctl("check", check=False)
        check(code == 1 and "scheduled import has stopped" in out, out)
        server.serve(list_of(people(20)))
        runs(node, outcome="unchanged")
        check(alarms(node) == [], "the alarm outlasts its cause")
        server.serve(list_of(rows[:15]))
        runs(node, lapsed=5)  # more than 10 %, but not more than five
        server.serve(list_of(rows[:9], renamed))
        stops(node, "missing", "--accept", "header")
        runs(node, "--accept", "header", "--accept", "missing", lapsed=6)
        server.serve(list_of(people(9), renamed))
        runs(node, "--answer", "accept = same-value", *TAKE_BACK, changed=9)


def test_a_new_category_costs_only_its_rows():
    def serve(*groups):
        server.serve(list_of(people(len(groups), "%s"), HEADER.replace("city", "Group")) % groups)

    with Federation() as f, ListServer() as server:
        serve(b"Oaks", b"Oaks", b"Oaks")
        f.hq.ctl("source", "set", server.link)
        runs(f.hq, added=3)
        serve(b"Oaks", b"Oaks", b"Elms", b"Oaks")
        told = runs(f.hq, status=4, added=0, rejected=2)["notices"]
        check('"Elms in Group"' in str(told) and alarms(f.hq), told)
        runs(f.hq, "--answer", "left = Elms in Group", "--answer", "active = Oaks in Group")
        check(f.hq.ask("counts")["memberships"] == 3, "the answers")


def test_questions():
    def serve(*statuses):
        server.serve(list_of(people(len(statuses), "%s"), HEADER.replace("city", "status"))
                     % statuses)

    with Federation() as f, ListServer() as server:
        node = f.hq
        serve(b"zorp", b"active", b"zorp", b"zorp")
        node.ctl("source", "set", server.link)
        check("zorp" not in str(stops(node, "question", "--due")), "the timer logs a cell")
        questions = json.loads(stops(node, "question")["stderr"])["questions"]
        serve(b"active", b"active", b"left", b"zorp")
        node.ctl("source", "set", server.link)  # which makes it due
        check("zorp" not in str(runs(node, "--due", status=4, added=3)), "the timer logs a cell")
        runs(node, "--answer", questions[0]["choices"][0]["answer"], added=1)
        serve(b"active", b"active", b"left", b"zorp", b"zorp")
        runs(node, added=1)
        serve(b"active", b"active", b"left", b"zorp", b"zorp", b"blap")
        node.ctl("source", "set", server.link, "--answer", "pending = blap")
        runs(node, "--due", added=1)
        check(member(node, 5)["status"] == "pending", "the source's own answer")
        serve(b"active", b"active", b"left", b"zorp", b"zorp", b"blap", b"quux")
        keyboard, terminal = pty.openpty()
        for choice, status in (len(questions[0]["choices"]) + 1, 4), (1, 0):  # leave out, then add
            node.ask("source.end", notes={}, outcome="ok")
            os.write(keyboard, b"%d\n" % choice)
            check(start_run(node, terminal).wait(HEARD) == status, "the choice %d" % choice)

        server.serve(b"name,country\nAnna Weber,France\nLuc Mbemba,Congo\n")
        accepted = "--accept", "header", "--accept", "missing"
        check("Congo" in str(runs(node, *accepted, status=4, added=1, rejected=1)), "the question")
        runs(node, status=4, outcome="unchanged")


def test_rejected_rows_and_missing_members():
    with Federation() as f, ListServer() as server:
        node = begin(f.hq, server)
        erase(node, 0)
        server.serve(list_of(people(19) + ["M77,Inès Moreau,ines.example.org,Lille\n"]))
        node.ctl("source", "set", server.link)
        code, out, error = node.ctl("source", "run", "--due", check=False)
        check(code == 4 and "Durand" not in out + error, "the timer logs a name: " + out + error)
        before = node.ask("import.list")
        result = runs(node, status=4, outcome="unchanged", rejected=2, missing=1)
        check(node.ask("import.list") == before, "an erased person causes an import in each run")
        check(sorted(row["line"] for row in result["rejects"]) == [2, 21], result)
        check([m["name"] for m in result["missing_members"]] == [member(node, 19)["name"]], result)
        check(alarms(node) == ["source-rejected", "source-missing"], alarms(node))
        check(shown(node)["state"] == "incomplete", shown(node))
        server.serve(list_of(people(14)[1:]))
        stops(node, "missing")
        runs(node, "--accept", "missing", missing=6, lapsed=0)
        server.serve(list_of(moved(14)[1:]))
        runs(node, changed=13)
        check((alarms(node), alarms(node, "notices")) == ([], ["source-missing"]), "only a notice")
        node.ctl("source", "set", server.link, "--absent", "lapse")
        stops(node, "missing", "--due")


def test_an_undone_import_is_not_repeated():
    with Federation() as f, ListServer() as server:
        node = begin(f.hq, server)
        server.serve(list_of(moved(20)))
        node.ctl("import", "undo", str(runs(node, changed=20)["import_id"]))
        check(member(node, 1)["city"] == "Lyon" and alarms(node) == ["source-undone"], "undone")
        stops(node, "undone")
        server.serve(list_of(moved(21)))
        stops(node, "undone")
        node.ctl("import", "undo", str(runs(node, "--accept", "undone", changed=20)["import_id"]))
        server.serve(list_of(people(20)))
        runs(node, import_id=None)
        check(alarms(node) == [], "a list that agrees with the members needs no decision")


def test_two_runs_and_a_killed_one():
    count = 12000  # more than a run sends without waiting
    with Federation() as f, ListServer() as server:
        node = f.hq
        server.serve(list_of(people(count)))
        server.open.clear()
        node.ctl("source", "set", server.link)
        first = start_run(node)
        wait_until(lambda: server.requests, HEARD, "the first run asks")
        check(node.ctl("source", "run", "--due") == (0, "", ""), "the timer gives way")
        for words in (["run"], ["remove"], ["set", server.link]):
            check("right now" in node.ctl("source", *words, check=False)[2], words)
        server.open.set()
        check(first.wait() == 0 and feed_of(node, "hq")["active"] == count, "one run imports")

        server.serve(list_of(moved(count)))
        killed = start_run(node)
        with Slowed(killed.pid, run_ms=2, pause_s=0.003):
            wait_until(lambda: node.ask("import.list")["imports"][0]["changed"], HEARD,
                       "the run writes", 0.001)
            killed.kill()
        killed.wait()
        node.kill()
        node.start()
        server.serve(list_of(people(count)))  # the last list that was imported completely
        runs(node, "--answer", "accept = same-value", *TAKE_BACK, outcome="imported", added=0)
        check(node.json("members", "list", "--search", "Paris") == [], "half an import stays")


def test_the_schedule_and_what_hq_sees():
    def hq_sees(state):
        wait_until(lambda: feed_of(f.hq, "fr").get("source", {}).get("state") == state, HEARD,
                   "HQ sees the state %s" % state)
        well = state in ("fresh", None)
        check(f.hq.ask("counts").get("stale_lists") == (None if well else ["fr"]), "the counts")
        check(alarms(f.hq) == ["chapter-source"] * (state in ("overdue", "stopped")), "HQ's alarm")

    def hq_remembers(state):
        def known():
            source = feed_of(f.hq, "fr").get("source", {})
            return [source.get(key) for key in ("state", "last_read", "every_seconds")]

        fr.stop()
        before = known()
        f.hq.kill()
        f.hq.start()
        check(known() == before and before[0] == state, (before, known()))
        hq_sees(state)
        fr.start()

    with Dated() as f, ListServer() as server:
        fr, lu = f.join("fr"), f.join("lu")
        columns = f.hq.ctl("--csv", "status")[1].splitlines()[0]
        check(fr.ctl("source", "run", "--due") == (0, "", ""), "without a source")
        fr.ctl("source", "set", server.link, "--every", "2h")
        hq_sees("waiting")
        runs(fr, "--due", added=20)
        hq_sees("fresh")
        check("source" not in feed_of(lu, "fr"), "another chapter sees the source")
        check(f.hq.ctl("--csv", "status")[1].splitlines()[0] == columns, "the columns of CSV")
        server.serve(LOGIN_PAGE)
        stops(fr, "not-a-list")
        hq_sees("stopped")
        wait_until(lambda: "import is stopped" in f.hq.ask("explain", chapter="fr")["text"], HEARD,
                   "explain names the stopped import")
        check("stopped, " in f.hq.ctl("status")[1], "the column")
        check("import of fr has stopped" in f.hq.ctl("check", check=False)[1], "check")
        check("import is late or incomplete: fr" in f.hq.ctl("counts")[1], "counts")
        hq_remembers("stopped")
        fr.ctl("source", "remove")
        hq_sees(None)
        hq_remembers(None)

        seq = feed_of(fr, "fr")["seq"]
        fr.ctl("source", "set", server.link, "--every", "2h")
        wait_until(lambda: feed_of(fr, "fr")["seq"] > seq, HEARD,
                   "the restarted node has heard from a peer, and copies its settings")
        stops(fr, "not-a-list", "--due")
        server.serve(list_of(people(20)))
        f.pass_to("2031-06-20 13:00")
        runs(fr, "--due", added=0)  # a stopped source is tried sooner
        hq_sees("fresh")
        source = feed_of(f.hq, "fr")["source"]
        check(source["every_seconds"] == 7200 and source["last_read"] > "2031-06-20T12:59", source)
        f.hurry_to(f.now() + 4 * ROUND_S)  # an hour has passed, so HQ stores the last contacts
        turns = f.hq.counters()["turns"]
        f.hurry_to(f.now() + 4 * ROUND_S)
        check(f.hq.counters()["turns"] - turns < 3, "HQ writes in every round")
        f.pass_to("2031-06-20 14:30")
        check(fr.ctl("source", "run", "--due") == (0, "", "") and not alarms(fr), "not due")
        fr.stop()
        f.hq.stop()
        f.pass_to("2031-06-20 16:30")
        later = feed_of(f.hq.start(), "fr")["source"]
        check(later["last_read"] == source["last_read"] and later["age_seconds"] > 3 * 3600, later)
        hq_sees("overdue")
        fr.start()
        check(alarms(fr) == ["source-overdue"], "a timer that does not run")
        runs(fr, "--due", outcome="unchanged")
        hq_sees("fresh")
        fr.ask("source.begin", notes={})  # all that a killed run leaves
        check(shown(fr)["due"], "a killed run is repeated at once")
        f.pass_to("2031-06-20 17:15")
        check(shown(fr)["cause"] == "unfinished" and alarms(fr) == ["source-stopped"], shown(fr))


def test_only_the_operator_knows_the_link():
    requests = {"source.set": {"location": "/nonexistent", "every_s": 300, "options": {}},
                "source.begin": {"notes": {}}, "source.end": {"notes": {}, "outcome": "ok"},
                "source.show": {}, "source.remove": {}}
    with Federation() as f, ListServer() as server:
        fr = f.join("fr")
        fr.ctl("source", "set", "-", stdin=server.link + "\n")
        runs(fr, added=20)
        server.serve(server.link.encode(), status=500)
        stops(fr, "unreadable")
        with page_of(fr) as page:
            page.enter()
            api = Api(page, new_token(fr, "crm", "write"))
            for path in "/status", "/counts", "/changes", "/members":
                check(SECRET not in str(api.get(path)), "the API has the link in " + path)
            for command, arguments in requests.items():
                check(page.ask(command, **arguments)[0] in (400, 404), "the web UI: " + command)
                api.expect(404, "POST", "/" + command, arguments)
                try:
                    fr.control.ask(command, HEARD, who="Anna", **arguments)
                    check(False, "a named user may use " + command)
                except Refused as refused:
                    check("only the operator" in str(refused), refused)
        for words in ["invite", "source"], ["token", "add", "source", "--scope", "write"]:
            check("reserved" in fr.ctl("web", *words, check=False)[2], "a user poses as the source")
        f.hq.ctl("web", "invite", "source")  # HQ has no source, so the name is free there.
        check(shown(fr)["location"] == server.link, "the source has changed")
        for words in (["status"], ["check"], ["metrics"], ["import", "list"], ["log"],
                      ["config", "show"], ["members", "history", member(fr, 1)["id"]]):
            check(SECRET not in str(fr.ctl("--json", *words, check=False)), words)
        report = os.path.join(f.dir, "report")
        fr.ctl("report", report)
        for path in report, fr.log:
            with open(path, encoding="utf-8") as file:
                check(SECRET not in file.read(), path + " has the link")
        f.agree()
        check(not f.files_contain("hq", SECRET), "HQ has the link")


def test_the_source_is_in_the_backup():
    with Federation() as f, ListServer() as server:
        fr = begin(f.join("fr"), server, "--every", "6h")
        backup = os.path.join(f.dir, "backup")
        before = shown(fr)
        fr.ctl("backup", backup)
        server.serve(list_of(people(25)))
        runs(fr, added=5)
        erase(fr, 24)
        f.agree()
        f.hq_has_all()
        fr.stop()
        shutil.rmtree(fr.dir)
        f.daemon("restore", backup, "--dir", fr.dir)
        check(shown(fr.start()) == before, "the settings are restored")
        wait_until(lambda: fr.ask("status")["node"]["state"] == "ok", HEARD, "the recovery ends")
        runs(fr, status=1, cause="restored")
        server.serve(list_of(people(24)))
        runs(fr, "--accept", "restored", outcome="imported", added=0)


if __name__ == "__main__":
    main(test_an_unchanged_list_writes_nothing, test_a_doubtful_list_stops, test_questions,
         test_a_new_category_costs_only_its_rows,
         test_rejected_rows_and_missing_members, test_an_undone_import_is_not_repeated,
         test_two_runs_and_a_killed_one, test_the_schedule_and_what_hq_sees,
         test_only_the_operator_knows_the_link, test_the_source_is_in_the_backup)
