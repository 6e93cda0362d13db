# SPDX-License-Identifier: MPL-2.0
"""Test long outputs: while members change, when something fails halfway, and their memory."""

import csv
import io
import json
import os
import random
import re
import subprocess
import tempfile
import uuid
from unittest import mock

import msgpack
import zmq

from control import rows
from dated import Dated
from federation import BIN, SLOW, Federation, check, main
from skips import not_applicable

CHAPTERCTL = os.path.join(BIN, "chapterctl")
COUNT = 2100  # three pages
IO_ERROR = 20
LIST_ALL = "members list --limit 99999"


def put(node, members):
    ops = [{"op": "put", "id": one, "fields": fields} for one, fields in members.items()]
    for start in range(0, len(ops), 1000):
        check(not node.ask("members.apply", 60, ops=ops[start:start + 1000], brief=True)["failed"],
              "all are saved")


def fill(node, numbers, **fields):
    """Add members whose ids and names are in no order, and return them by id."""
    chance = random.Random(node.code + str(numbers))
    members = {str(uuid.UUID(int=chance.getrandbits(128), version=4)): {
        "name": "Zoé %d %s" % (chance.randrange(5000), "x" * 80), "email": "m%d@example.org" % n,
        "country": "FR", **fields} for n in numbers}
    put(node, members)
    return members


def relayed(node, words, on_page):
    """Run chapterctl, and let on_page(number, reply) see each page of a list first.  Return the
    exit code and the output."""
    path = os.path.join(tempfile.mkdtemp(dir=node.federation.dir), "s")
    pages = 0
    with zmq.Context.instance().socket(zmq.ROUTER) as relay, tempfile.TemporaryFile("w+") as out:
        relay.linger = 0
        relay.bind("ipc://" + path)
        run = subprocess.Popen([CHAPTERCTL, "-s", path, "-t", "300", *words.split()], stdout=out,
                               stderr=subprocess.DEVNULL)
        try:
            while run.poll() is None:
                if not relay.poll(20):
                    continue
                sender, request = relay.recv_multipart()
                version, number, command, arguments = msgpack.unpackb(request)
                reply = [version, number, 0, node.ask(command, 60, **arguments)]
                if command in ("members.list", "log"):
                    pages += 1
                    on_page(pages, reply)
                relay.send_multipart([sender, msgpack.packb(reply)])
        finally:
            run.kill()
        out.seek(0)
        return run.wait(), out.read()


def table(text):
    return list(csv.DictReader(io.StringIO(text)))


def test_every_member_changes_between_pages():
    with Federation() as f:
        members = fill(f.hq, range(COUNT))

        def listed(words):
            seen = []

            def edit(number, reply):
                seen.extend(reply[3]["members"])
                check(len(seen) <= COUNT, words + " is sent members again")
                put(f.hq, dict.fromkeys(members, {"name": f"{words} {number}", "New": "field"}))

            code, out = relayed(f.hq, words, edit)
            check(code == 0, words)
            return table(out)

        exported = listed("export")
        check(sorted(x["id"] for x in exported) == sorted(members), "each is exported once")
        check({x["New"] for x in exported} == {"", "field"}, "a column that appears halfway")
        check(sorted(x["id"] for x in listed("--csv " + LIST_ALL)) == sorted(members), "once each")
        check(listed("--csv members count --chapter hq --by country")
              == [{"key": "FR", "memberships": str(COUNT)}], "each is counted once")

        def add(number, _):
            check(number < 20, "the log does not end")
            f.hq.add(name="Late")

        check(relayed(f.hq, "log", add)[0] == 0, "the log")


def test_short_and_long_lists_are_in_the_order_of_changes():
    with Federation() as f:
        ids = list(fill(f.hq, range(COUNT)))
        for limit in (1500, 99999):
            def edit_first(number, _, limit=limit):
                if number == 1 and limit == 1500:
                    put(f.hq, dict.fromkeys(ids, {"city": "Lyon"}))

            out = relayed(f.hq, "--csv members list --limit %d" % limit, edit_first)[1]
            check([x["id"] for x in table(out)] == ids[:limit], "once and in order: %d" % limit)


def test_a_long_list_keeps_each_chapter_together():
    with Federation() as f:
        fill(f.join("fr"), range(20))
        fill(f.hq, range(20))
        f.agree()
        short = f.hq.ctl("--csv", "members", "list")[1]
        check(len(table(short)) == 40, short)
        check(f.hq.ctl("--csv", *LIST_ALL.split())[1] == short, "the order of a short list")


def test_a_failure_halfway():
    def refuse(number, reply):
        if number == 2:
            reply[2:] = IO_ERROR, {"error": "the disk failed", "remedy": ""}

    with Federation() as f:
        fill(f.hq, range(COUNT))
        for words in (LIST_ALL, "--csv " + LIST_ALL, "export", "--json export", "--csv log",
                      "--json log"):
            code, out = relayed(f.hq, words, refuse)
            check(code != 0 and out == "", (words, code, out[:200]))
            with mock.patch.dict(os.environ, TMPDIR=os.path.join(f.dir, "missing")):
                code, out, error = f.hq.ctl(*words.split(), check=False)
            check(code == 1 and out == "" and "TMPDIR" in error, (words, code, out[:200], error))
        code, out = relayed(f.hq, "--json members list", refuse)
        check(code != 0 and out.startswith("[") and "]" not in out, "the JSON is not closed")


def test_long_sorted_lists():
    with Federation() as f:
        members = fill(f.hq, range(3001), status="left")
        shown = table(f.hq.ctl("--csv", "retention", "show", "--years", "3", "--all")[1])
        whole = f.hq.json("retention", "show", "--years", "3", "--all")
        check(len(shown) == whole["totals"]["later"] == len(members), len(shown))
        check(shown == sorted(whole["members"], key=lambda x: (x["due"], x["name"])), "the order")


def test_search_with_and_without_the_index():
    with Federation() as f:
        members = fill(f.hq, range(4500))
        one = min(members)
        put(f.hq, {one: {"notes": "treasurer"}})
        wanted = {"zoe": list(members), "treasurer": [one], one[9:23].upper(): [one], "yz": [],
                  "m1": [x for x in members if members[x]["email"].startswith("m1")]}
        for text, ids in wanted.items():
            f.hq.stop()
            f.hq.start()
            for when in "before", "after":
                check([x["id"] for x in rows(f.hq.control, search=text)] == ids, (text, when))
            check([x["id"] for x in rows(f.hq.control, search=text, by="id")] == sorted(ids), text)
        put(f.hq, {max(members): {"notes": "treasurer"}, one: {"notes": None}})
        check([x["id"] for x in rows(f.hq.control, search="treasurer")] == [max(members)], "edits")


def peak_memory(node, words):
    """Return chapterctl's peak memory in kB at its first output, and the whole output."""
    with subprocess.Popen([CHAPTERCTL, "-s", node.socket, "-t", "300", *words.split()],
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as run:
        run.stdout.peek()
        with open("/proc/%d/status" % run.pid) as status:
            return int(re.search(r"VmHWM:\s*(\d+)", status.read())[1]), run.stdout.read()


def test_memory_does_not_grow():
    if SLOW != 1:
        not_applicable("the sanitizer keeps freed memory")
        return
    with Dated() as f:
        fill(f.hq, range(15000))
        fill(f.hq, range(0, 15000, 100))
        f.hq.ctl("days", "declare", "2031-06-28", "--for", "election")
        f.pass_to("2031-06-28 00:00:05")
        f.signed("2031-06-28")
        few = peak_memory(f.hq, "members list --limit 2000")[0]
        for words in (LIST_ALL, "--csv " + LIST_ALL, "roll export 2031-06-28",
                      "--json roll export 2031-06-28 --for belenios"):
            many, out = peak_memory(f.hq, words)
            check(many < few + 5000 and out.count(b"@") == 15150, (words, few, many))
        seen = set()
        for voter in json.loads(out):
            check(("left_out" in voter) == (voter["email"] in seen), voter)
            seen.add(voter["email"])


if __name__ == "__main__":
    main(test_a_long_list_keeps_each_chapter_together,
         test_every_member_changes_between_pages,
         test_a_failure_halfway, test_long_sorted_lists, test_search_with_and_without_the_index,
         test_short_and_long_lists_are_in_the_order_of_changes,
         test_memory_does_not_grow)
