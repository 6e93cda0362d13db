# SPDX-License-Identifier: MPL-2.0
"""A chapter without a line: what it wrote and what it lacks travel in files."""

import hashlib
import json
import os

from control import Control, rows
from federation import CLEARED, MENDED, Federation, check, main, wait_until


def offline(f, code, members):
    """A node that has joined, has its roster and members, and reaches nobody: HQ is stopped."""
    node = f.join(code, listen=False)
    node.apply([{"op": "put", "fields": dict(m, country="FR")} for m in members])
    return node


def export(f, node, name):
    path = os.path.join(f.dir, name)
    node.ctl("feeds", "export", path)
    return path


def outcomes(node, path, code=0):
    found, out, error = node.ctl("--json", "feeds", "import", path, check=False)
    check(found == code, "exit %d: %s%s" % (found, out, error))
    return {(r["chapter"], r["tier"]): r["outcome"] for r in json.loads(out)["feeds"]}


def people(start, count):
    return [{"name": "Person %d" % n, "email": "p%d@example.fr" % n, "city": "Lyon"}
            for n in range(start, start + count)]


def test_there_and_back():
    """fr writes without a line, HQ takes its file, and lu takes HQ's."""
    with Federation() as f:
        fr, lu = offline(f, "fr", people(0, 10)), offline(f, "lu", people(100, 5))
        f.agree()
        f.hq_has_all()
        lu.stop()
        f.hq.stop()
        # more than one chunk holds
        first = fr.apply([{"op": "put", "fields": p} for p in people(10, 4000)])[0]["id"]
        fr.apply([{"op": "remove", "id": first}])
        path = export(f, fr, "from-fr")
        with open(path, "rb") as file:
            text = file.read()
        for secret in (b"Person 12", b"p12@example.fr", b"Lyon"):
            check(secret not in text, "the file shows %s" % secret)
        view = fr.feeds()
        fr.stop()

        f.hq.start()
        found = outcomes(f.hq, path)
        check(found[("fr", "federation")] == found[("fr", "hq")] == "applied" and
              found[("hq", "federation")] == "own", found)
        check(f.hq.feeds()["fr"] == view["fr"], "HQ stands where fr stands")
        check(len(list(rows(f.hq.control, search="p12@example.fr"))) == 1, "HQ has the names")
        check(set(outcomes(f.hq, path).values()) == {"known", "own"}, "the same file again")
        f.hq.ctl("verify", "--deep")
        path = export(f, f.hq, "from-hq")
        f.hq.stop()

        lu.start()
        found = outcomes(lu, path)
        check(found[("fr", "federation")] == "applied" and ("fr", "hq") not in found, found)
        check(lu.feeds()["fr"] == view["fr"], "lu stands where fr stands")
        lu.ctl("verify", "--deep")

        f.hq.start()
        fr.start()
        f.agree()
        f.hq_has_all()
        f.verify_all()
        f.check_logs()


def test_forgotten_meanwhile():
    """Who was away while removals were forgotten needs the whole feed, and gets it."""
    with Federation() as f:
        fr, lu = offline(f, "fr", people(0, 8)), offline(f, "lu", [])
        f.agree()
        f.hq_has_all()
        lu.stop()
        gone = next(m["id"] for m in rows(fr.control) if m["chapter"] == "fr")
        fr.ctl("members", "erase", gone, check=False)
        fr.apply([{"op": "put", "fields": p} for p in people(20, 3)])
        f.agree()
        wait_until(lambda: gone not in [m["id"] for m in rows(f.hq.control)], MENDED, "erased")
        # The head that drops the tombstone comes later, and must be in both the view and the file.
        wait_until(lambda: "hq" in fr.ask("members.erase", id=gone)["confirmed"], CLEARED, "purged")
        view = f.agree()
        path = export(f, f.hq, "from-hq")
        f.hq.stop()
        fr.stop()
        lu.start()
        found = outcomes(lu, path)
        check(found[("fr", "federation")] == "applied", found)
        check(lu.feeds()["fr"] == view["fr"], "lu stands where fr stands")
        check(gone not in [m["id"] for m in rows(lu.control)], "who was erased is gone at lu")
        lu.ctl("verify", "--deep")


def test_forged():
    """Whoever carries a file can make its hash right, and not what the chapter signed."""
    with Federation() as f:
        fr = offline(f, "fr", [{"name": "Zoé", "joined": "1998-05-04"}])
        f.agree()
        f.hq_has_all()
        f.hq.stop()
        fr.apply([{"op": "put", "fields": {"name": "Ann", "joined": "2001-02-03"}}])
        with open(export(f, fr, "from-fr"), "rb") as file:
            data = file.read()
        fr.stop()
        check(data.count(b"2001-02-03") == 1, "a date that everybody sees")
        data = data[:49] + data[49:].replace(b"2001-02-03", b"2001-02-04")
        data = data[:17] + hashlib.blake2b(data[49:], digest_size=32).digest() + data[49:]
        path = os.path.join(f.dir, "forged")
        with open(path, "wb") as file:
            file.write(data)
        f.hq.start()
        before = f.hq.feeds()
        found = outcomes(f.hq, path, 4)
        check(found[("fr", "federation")] == "refused", found)
        check(f.hq.feeds() == before, "nothing of it is taken")
        check("2001-02-04" not in [m.get("joined") for m in rows(f.hq.control)], "nor shown")


def test_a_file_that_is_none():
    """It gets a clear message, and changes nothing."""
    with Federation() as f, Federation("Another Society") as g:
        fr = offline(f, "fr", people(0, 3))
        f.agree()
        f.hq_has_all()
        before = f.hq.feeds()
        with open(export(f, fr, "good"), "rb") as file:
            good = file.read()
        with open(export(g, g.hq, "other"), "rb") as file:
            other = file.read()
        middle = len(good) // 2
        flipped = good[:middle] + bytes([good[middle] ^ 1]) + good[middle + 1:]
        for name, data, message in (
                ("short", good[:-40], "is incomplete"), ("shorter", good[:30], "is incomplete"),
                ("damaged", flipped, "damaged"), ("empty", b"", "not written by feeds export"),
                ("text", b"name;country\n" * 9, "not written by feeds export"),
                ("newer", good.replace(b"feeds 1\n", b"feeds 2\n", 1), "newer"),
                ("other", other, "another federation")):
            path = os.path.join(f.dir, name + ".wrong")
            with open(path, "wb") as file:
                file.write(data)
            code, out, error = f.hq.ctl("feeds", "import", path, check=False)
            check(code == 1 and message in error and out == "", "%s: %d %s" % (name, code, error))
            check(f.hq.feeds() == before, name + " changed something")
        os.truncate(path, os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE"))  # sparse
        code, _, error = f.hq.ctl("feeds", "import", path, check=False)
        os.unlink(path)
        check(code == 1 and "too large" in error, error)
        with Control(f.hq.socket) as control:
            number = control.send("feeds.import", {"message": bytes(5 << 20)})
            reply = control.receive(30)
            check(reply and reply[0] == number and "4 MiB" in reply[2]["error"], reply)


if __name__ == "__main__":
    main(test_there_and_back, test_forgotten_meanwhile, test_forged,
         test_a_file_that_is_none)
