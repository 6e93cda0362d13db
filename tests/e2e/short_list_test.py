# SPDX-License-Identifier: MPL-2.0
"""A short list in a large chapter: the daemon sends few members, and the import says the same as if
it had sent all."""

import contextlib
import json
import os
import select
import socket
import subprocess
import threading

from control import Control, Refused
from federation import Federation, check, main
from import_test import CHAPTERCTL, ID, sums, write, write_people

MEMBERS = 21000  # more than are looked at for one page
KNOWN = f"""id,external_id,name,email,phone,status,Shoe Size
{ID % 1},,By Id,,,active,
,X-1,By Number,,,active,
,,By Mailbox,Élan@Example.org,,active,
,,Zoé Petit,,+33 1 23456789,active,
,,Has Lapsed,lapsed@example.org,,lapsed,
,,Lapsed Too,,,lapsed,
,,Has Shoes,,,active,42
"""
# Each of the first four is found by one sort of key alone.
SHORT = f"""id,external_id,name,email,phone,country,shoe size
{ID % 1},,Renamed Once,,,France,
,X-1,By Number Alone,,,,38
,,Somebody Else,élan@example.org,,,
,,PETIT Zoe,,01 23456789,FR,
,,Has Lapsed,lapsed@example.org,,,
,M-0000007,Zoé Durand-7,,,BE,
,,Quite New,new@example.org,#N/A,,
"""


def relayed(f, *args, edit=lambda request: request, node=None, edit_reply=lambda reply: reply):
    """chapterctl, with what it sends passed through edit: (exit code, output, errors), and the
    bytes that the daemon sent."""
    path = os.path.join(f.dir, "relay")
    sizes = []

    def relay(client):
        with client, socket.socket(socket.AF_UNIX) as daemon, contextlib.suppress(ConnectionError):
            daemon.connect((node or f.hq).socket)
            while True:
                source = select.select([client, daemon], [], [])[0][0]
                data = source.recv(1 << 20)
                if not data:
                    return
                if source is client:
                    daemon.sendall(edit(data))
                else:
                    sizes.append(len(data))
                    client.sendall(edit_reply(data))

    def accept():
        while select.select([listener, ended], [], [])[0] == [listener]:
            threading.Thread(target=relay, args=(listener.accept()[0],), daemon=True).start()

    ended, end = socket.socketpair()
    with socket.socket(socket.AF_UNIX) as listener, ended, end:
        listener.bind(path)
        listener.listen()
        thread = threading.Thread(target=accept, daemon=True)
        thread.start()
        run = subprocess.run([CHAPTERCTL, "-s", path, "-t", "60", *args], capture_output=True,
                             text=True, stdin=subprocess.DEVNULL)
        end.send(b".")
        thread.join()
    os.unlink(path)
    return (run.returncode, run.stdout, run.stderr), sum(sizes)


def without_a_count(reply):
    """Make the import start again and read all members."""
    return reply.replace(b"others_active", b"others_activf")


def fill(f):
    sums(f.hq, write_people(f, "many.csv", MEMBERS), "--apply")
    check(sums(f.hq, write(f, "known.csv", KNOWN), "--apply") == (7, 0, 0, 0), "known ones")
    # The last change is one that only HQ's tier has.
    sums(f.hq, write(f, "one.csv", "external_id,name\nM-0000001,Zoé Durand-1 Changed\n"), "--apply")
    return write(f, "short.csv", SHORT)


def test_the_same_from_few_bytes():
    with Federation() as f:
        path = fill(f)
        f.hq.ctl("classes", "set", "student=vote", "senior=vote")
        sums(f.hq, write(f, "classes.csv", "name,member_class,expires,status\n" + "".join(
            "Classed %s,%s,%s,active\n" % (chr(65 + n) * 5, ("student", "senior", "")[n % 3],
                                           "2050-01-01" * (n % 2)) for n in range(20))), "--apply")
        garbled = write(f, "garbled.csv", "name,phone,hat\nZoÃ© Petit,01 23456789,red\n")
        for args in (("import", path, "-v"), ("--json", "import", path), ("import", garbled)):
            picked, few = relayed(f, *args)
            listed, many = relayed(f, *args, edit_reply=without_a_count)
            check(picked == listed, "%s\n%s" % (picked, listed))
            check(few < 20000 and many > 100 * MEMBERS, "%d and %d bytes" % (few, many))
        for file in (path, garbled):  # with lapses the rows are not read for their keys first
            said = [json.loads(f.hq.ctl("--json", "import", file, *more, check=False)[1])["notices"]
                    for more in ((), ("--absent", "lapse", "--force"))]
            check(said[0] == said[1], said)
        check(sums(f.hq, path, "--apply", "--answer", "accept = changes-wait") == (1, 4, 1, 1),
              "what the rows mean")


def test_what_needs_all_members():
    with Federation() as f:
        path = fill(f)
        long = write(f, "long.csv", "name\nPetit%sZoé\n" % ("-" * 600))
        for args in (("export", "--diff", path), ("import", path, "--absent", "lapse"),
                     ("import", long)):
            check(relayed(f, *args)[1] > 100 * MEMBERS, args)


def test_a_change_between_pages_is_counted_once():
    with Federation() as f:
        path = fill(f)
        f.hq.stop()  # Only the first import after a start needs several pages.
        f.hq.start()
        changes = [write(f, "change.csv", "external_id,name\nM-0000000,Zoé Durand-0 Changed\n")]

        def change(request):
            if b"\xa6cursor" in request and changes:
                sums(f.hq, changes.pop(), "--apply")
            return request

        (_, out, _), _ = relayed(f, "--json", "import", path, edit=change)
        check(not changes and json.loads(out)["absent"] == MEMBERS, out)


def test_a_wrong_like_is_refused():
    with Federation() as f, Control(f.hq.socket) as control:
        for like in ({"city": []}, {"id": ["7"]}, {"name": "Ann"}, {"name": [7]},
                     {"name": ["a"] * 1001}, {"email": ["a" * 513]}):
            try:
                check(False, control.ask("members.list", like=like))
            except Refused as refused:
                check("each with up to 1000 strings" in str(refused), refused)


def test_a_daemon_that_is_too_old():
    """A command stops if the reply lacks a key without which its result would be wrong."""
    with Federation() as f:
        path = write(f, "list.csv", "name\nAnn Abel\n")
        for key, *args in (("edit_base", "import", path), ("members", "status"),
                           ("edit_base", "import", path, "--apply"), ("members", "export"),
                           ("revoked_rows", "counts"), ("backup_key", "keys", "backup")):
            def drop(reply, key=key.encode()):
                return reply.replace(key, key[:-1] + bytes([key[-1] + 1]))

            (code, out, err), _ = relayed(f, *args, edit_reply=drop)
            check(code == 1 and out == "" and "restart or upgrade chapterd" in err, (args, err))
        check(f.hq.json("members", "list") == [], "the import has written")


if __name__ == "__main__":
    main(test_the_same_from_few_bytes, test_what_needs_all_members,
         test_a_change_between_pages_is_counted_once, test_a_wrong_like_is_refused,
         test_a_daemon_that_is_too_old)
