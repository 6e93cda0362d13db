# SPDX-License-Identifier: MPL-2.0
"""What doctor finds at a real node is gone once its remedy was followed to the letter."""

import json
import os
import re
import shutil
import subprocess
import time

from federation import Federation, check, free_port_pair, main, wait_until
from skips import skip


def findings(node):
    """Of what is to be mended: check -> (text, remedy)."""
    code, out, err = node.ctl("--json", "doctor", check=False)
    found = {f["check"]: (f["text"], f["remedy"]) for f in json.loads(out) if not f["ok"]}
    check(code == (4 if found else 0), "exit %d: %s%s" % (code, out, err))
    return found


def follow(remedy):
    """As it stands; root needs no sudo."""
    if os.geteuid() == 0 and not shutil.which("sudo"):
        remedy = remedy.removeprefix("sudo ")
    subprocess.run(remedy, shell=True, check=True)


def test_rights_of_files():
    with Federation() as f:
        check(findings(f.hq) == {}, findings(f.hq))
        for name, mode in (("keys", 0o750), ("keys/sign", 0o644), ("db/data.mdb", 0o640),
                           ("", 0o730)):
            path = os.path.join(f.hq.dir, name)
            os.chmod(path, mode)
            text, remedy = findings(f.hq)["files"]
            check(path.rstrip("/") in text, "%s: %s" % (path, text))
            follow(remedy)
            check(findings(f.hq) == {}, "after %s: %s" % (remedy, findings(f.hq)))
        if os.geteuid() == 0:
            os.chown(os.path.join(f.hq.dir, "keys/sign"), 2001, 2001)
            text, remedy = findings(f.hq)["files"]
            check("another user" in text, text)
            follow(remedy)
            check(findings(f.hq) == {}, findings(f.hq))
        else:
            skip("giving a file to another user needs root")
        f.hq.stop()
        f.hq.start()


def test_room_in_the_store():
    with Federation() as f:
        settings = os.path.join(f.hq.dir, "chapterd.conf")
        with open(settings, "w") as file:
            file.write("store_size = 16M\n")
        f.hq.stop()
        f.hq.start()
        for _ in range(40):
            f.hq.apply([{"op": "put", "fields": {"name": "M", "notes": "n" * 8000}}] * 100)
            if "room" in findings(f.hq):
                break
        text, remedy = findings(f.hq)["room"]
        place, line = re.match(r"in (\S+): (store_size = \S+)", remedy).groups()
        check(place == settings, remedy)
        with open(place, "w") as file:
            file.write(line + "\n")
        f.hq.stop()
        f.hq.start()
        check("room" not in findings(f.hq), findings(f.hq))


def test_a_port_that_is_closed():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        check(findings(fr) == {}, findings(fr))
        check({p["version"] for p in fr.status()["peers"]} == {fr.json("version")["version"]},
              "versions of others")
        f.hq.stop()
        text, remedy = wait_until(lambda: findings(fr).get("ports"), 60, "HQ's port is closed")
        check(str(f.hq.port) in text and "chapterctl status" in remedy, text)
        f.hq.start()
        wait_until(lambda: findings(fr) == {}, 60, "HQ is back")


def outside(node):
    return next(f for f in node.ask("doctor", 30)["findings"] if f["check"] == "outside")


def test_from_outside():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu", listen=False)
        f.all_linked()
        check("needs no open port" in outside(lu)["text"], outside(lu))
        found = outside(fr)
        check(found["ok"] and "hq can reach both ports" in found["text"] and
              "127.0.0.1:%d" % fr.port in found["text"], found)
        wait_until(lambda: not any(p["dialled"] for p in f.hq.status()["peers"]), 30,
                   "HQ hangs up again")
        # fr moves to where nobody finds it: its own socket, but another port in the roster
        closed = free_port_pair()
        fr.stop()
        with open(os.path.join(fr.dir, "chapterd.conf"), "w") as file:
            file.write("advertise = 127.0.0.1:%d\n" % closed)
        fr.start()
        wait_until(lambda: f.hq.json("chapters", "show", "fr")["address"] ==
                   "127.0.0.1:%d" % closed, 60, "HQ knows the new address")
        # whoever asks too soon is not tried again
        check(outside(fr)["ok"] and "in a minute" in outside(fr)["text"], outside(fr))


def elsewhere(f, address):
    """fr, which says that it is at a port of that address where nobody listens."""
    fr = f.join("fr", start=False)
    closed = free_port_pair(address)
    with open(os.path.join(fr.dir, "chapterd.conf"), "w") as file:
        file.write("advertise = %s:%d\n" % (address, closed))
    fr.start().wait_roster()
    f.all_linked()
    wait_until(lambda: f.hq.json("chapters", "show", "fr")["address"] ==
               "%s:%d" % (address, closed), 60, "HQ knows the address")
    return fr, closed


def test_from_outside_where_it_does_not_come_from():
    """HQ's network is not to be explored by a chapter that names addresses in it."""
    with Federation() as f:
        fr, _ = elsewhere(f, "127.0.0.2")
        begun = time.monotonic()
        found = outside(fr)
        check(not found["ok"] and "does not have this node's key" in found["text"], found)
        check(time.monotonic() - begun > 5, "a quick answer tells that the port is closed")


def test_from_outside_a_closed_port():
    with Federation() as f:
        fr, closed = elsewhere(f, "127.0.0.1")
        found = outside(fr)
        check(not found["ok"] and "nothing is listening" in found["text"] and
              "127.0.0.1:%d" % closed in found["text"], found)
        check(found["remedy"].startswith("ss -ltn 'sport = :%d'" % fr.port), found["remedy"])


if __name__ == "__main__":
    main(test_rights_of_files, test_room_in_the_store, test_a_port_that_is_closed,
         test_from_outside, test_from_outside_where_it_does_not_come_from,
         test_from_outside_a_closed_port)
