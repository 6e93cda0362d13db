# SPDX-License-Identifier: MPL-2.0
"""Held backups: every node's encrypted backup is at another node, with no set-up."""

import glob
import hashlib
import os
import random
import shutil

import msgpack

import restores
from federation import CLEARED, HEARD, MENDED, check, main
from machines import Machines, written
from peer import Peer, pack
from restores import alarm
from support import equal, write

NOTE = "needs the ramp at the side door"
OFFER, WANT, PIECE, RECEIPT = range(29, 33)
AT_REST, DAMAGED, NOT_NOW, NO_SPACE, TOO_LARGE = 0, 2, 3, 4, 5


def add(node, name, **fields):
    return node.add(name=name, email=name.split()[0].lower() + "@example.org", **fields)["id"]


def held(node):
    return node.status()["node"]["held"]


def files(node):
    return {file["chapter"]: file for file in node.ask("held.list")["files"]}


def refusal(node, code):
    return node.ctl("chapters", "backup", code, node.dir + ".refused", check=False)[2]


def restore(node, path):
    """Lose the node's disk, and bring it back from a file."""
    node.kill()
    shutil.rmtree(node.dir)
    node.federation.daemon("restore", path, "--dir", node.dir)
    node.start()
    if node.code == "hq":
        node.federation.hurry_until(lambda: {x["time"][:10] for x in held(node)["holders"]}
                                    == {"2031-07-01"}, MENDED, "the holders say what they have")
        restores.recover(node)
    node.federation.hurry_until(lambda: node.status()["node"]["state"] == "ok", MENDED, "recovery")


def erase(node, member):
    """Return a function that erases the member, and from then on reports the progress."""
    return lambda: node.ask("members.erase", id=member)


def test_a_lost_laptop():
    with Machines() as f:
        fr = f.join("fr", listen=False)
        dice = random.Random(1)
        fr.apply([{"op": "put", "fields": {"name": "M %x" % dice.getrandbits(40), "notes": NOTE,
                                           "email": "%x@example.org" % dice.getrandbits(40)}}
                  for _ in range(330)])
        odile = add(fr, "Odile Quennevat", phone="+33 6 39 98 00 01")
        f.all_held()
        fr.ctl("members", "edit", odile, "phone=+33 6 39 98 00 02")
        check(not held(fr)["current"], "a private edit is not held yet")
        fr.kill()
        fr.start()
        f.all_held()
        (is_base, base), (is_second_base, difference) = written(fr)[-2:]
        check(is_base and not is_second_base and difference < 8000 < base < 80000, str(written(fr)))
        equal([(x["chapter"], x["elsewhere"]) for x in held(fr)["holders"]], [("hq", True)])
        equal(f.files_contain("hq", NOTE), None)

        made = written(fr), written(f.hq)
        for node in f.hq, fr:
            node.stop()
            node.start()
        f.pass_to("2031-06-23 12:00")
        f.hurry_to(f.now() + 70)
        equal((written(fr), written(f.hq)), made)
        equal((alarm(fr, "backup-unheld"), alarm(f.hq, "backup-unheld")), (None, None))

        # No history and no feed shows this change.
        fr.ask("web.token_add", name="website", scope="read", secret="ab" * 32)
        f.all_held()
        # The holder's disk damages the base.  The owner sends it again.
        part = max(glob.glob(f.hq.dir + "/held/fr/*"), key=os.path.getsize)
        with open(part, "r+b") as file:
            file.write(b"rot")
        check("damaged" in refusal(f.hq, "fr"), "a damaged file is not handed out")
        f.hurry_until(lambda: "fr" in files(f.hq), HEARD, "the file is sent again")

        path = f.fetch(f.hq, "fr")
        with open(path, "rb") as file:
            whole = file.read()
        for name, content, key, words in (("cut", whole[:-1], fr.paper, "incomplete or damaged"),
                                          ("hq's key", whole, f.recovery_key, "does not open")):
            code, _, error = f.daemon("restore", write(f, name, content), "--dir", f.dir + "/new",
                                      "--identity", "-", stdin=key, check=False)
            check(code == 1 and words in error and not os.path.exists(f.dir + "/new"), error)
        restore(fr, path)
        equal(fr.json("members", "show", odile)["phone"], "+33 6 39 98 00 02")
        check("+33 6 39 98 00 01" in fr.ctl("--json", "members", "history", odile)[1], "history")
        equal([token["name"] for token in fr.ask("web.token_list")["tokens"]], ["website"])
        f.agree()
        f.all_held()
        f.verify_all()
        equal(files(f.hq)["fr"]["earlier"], None)

        f.hq.ask("keys.rotate", recovery=f.recovery_key)
        f.hurry_to(f.now() + 40)
        f.all_held()
        restore(fr, f.fetch(f.hq, "fr"))
        f.all_held()

        f.hq.stop()
        add(fr, "Ida Graf")
        f.hurry_to(f.now() + 2)
        f.pass_to("2031-06-24 13:00")
        found = f.hurry_until(lambda: alarm(fr, "backup-unheld"), 2 * HEARD, "the alarm")
        equal(found["values"], {"cause": "offline", "date": "2031-06-23"})
        f.hq.start()
        f.hurry_until(lambda: not alarm(fr, "backup-unheld"), 2 * HEARD, "the alarm ends")


def test_a_lost_hq():
    with Machines() as f:
        def holders_are(*codes):
            f.hurry_until(lambda: all(node.ask("held.list")["hq_holders"] == sorted(codes)
                                      and ("hq" in files(node)) == (node.code in codes)
                                      for node in f.running()), 4 * HEARD, "holders: %s" % (codes,))

        be, de = f.join("be", listen=False), f.join("de")
        ida = add(f.hq, "Ida Graf", notes=NOTE)
        fr = f.join("fr")
        holders_are("be", "de", "fr")
        check(alarm(fr, "holds-hq-backup"), "a holder is told")
        lu = f.join("lu")
        holders_are("de", "fr", "lu")
        check("de (Chapter de), fr" in refusal(be, "hq"), "another node names the holders")
        de.ctl("chapters", "backup", "hq", "--decline")
        holders_are("be", "fr", "lu")
        de.ctl("chapters", "backup", "hq", "--accept")
        holders_are("de", "fr", "lu")
        lu.stop()
        f.pass_to("2031-06-28 12:00")
        holders_are("be", "de", "fr")
        lu.start()
        holders_are("de", "fr", "lu")

        f.hq.ctl("keys", "rotate")
        f.all_held()
        count = len(written(f.hq))
        f.pass_to("2031-07-01 00:00:05")
        f.signed("2031-07-01")
        f.hurry_until(lambda: len(written(f.hq)) > count, 5, "a count is held at once")
        f.all_held()
        equal(f.files_contain("fr", NOTE), None)
        f.hq.kill()
        restore(f.hq, f.fetch(fr, "hq"))
        equal(f.hq.json("members", "show", ida)["notes"], NOTE)
        f.all_held()
        equal((sorted(files(f.hq)), files(fr)["hq"]["earlier"]), (["be", "de", "fr", "lu"], None))

        f.hq.ctl("chapters", "suspend", "be")
        f.hq.ask("chapters.revoke", chapter="lu")
        equal(sorted(files(f.hq)), ["be", "de", "fr"])
        equal(glob.glob(f.hq.dir + "/held/lu"), [])


def test_a_worse_file_never_replaces_a_better_one():
    with Machines() as f:
        fr = f.join("fr")

        def edit(note):
            fr.ctl("members", "edit", odile, "notes=" + note)
            f.all_held(fr)

        odile = add(fr, "Odile Quennevat")
        gaspard = add(fr, "Gaspard Orsatelle")
        edit("the oldest note")
        fr.ctl("backup", f.dir + "/old.backup")
        restores.save(fr, "rollback")
        edit("a better note")
        restores.go_back(fr, "rollback")
        f.hurry_until(lambda: alarm(fr, "backup-earlier") and alarm(f.hq, "backup-earlier"),
                      2 * HEARD, "both nodes name the earlier file")
        check(b"a better note" in f.opened(f.hq, "fr", "--earlier"), "the file is set aside")

        edit("the newest note")
        restore(fr, f.dir + "/old.backup")
        f.hurry_until(lambda: held(fr)["holders"][0]["refusal"] == "has-earlier", 2 * HEARD,
                      "the refusal")
        check(b"the newest note" in f.opened(f.hq, "fr"), "a second worse file is refused")
        f.hq.ctl("chapters", "backup", "fr", "--drop-earlier")
        f.all_held(fr)
        check(b"the newest note" in f.opened(f.hq, "fr", "--earlier"), "it is set aside in turn")

        report = erase(fr, gaspard)
        f.hurry_until(lambda: report()["missing"] == ["hq"] and report()["held"], CLEARED,
                      "the erasure waits")
        f.hurry_to(f.now() + 5)
        check(not report()["done"] and "held backup" in report()["waits_for"], str(report()))
        f.pass_to("2031-07-04 13:00")
        f.hurry_until(lambda: report()["done"], CLEARED, "the earlier file expires")
        equal((files(f.hq)["fr"]["earlier"], alarm(fr, "backup-earlier")), (None, None))

        for _ in range(2):
            fr.ctl("keys", "backup", "--replace")
            f.all_held(fr)
        for path, paper in ((f.fetch(f.hq, "fr", "--earlier"), fr.paper),
                            (f.fetch(f.hq, "fr"), f.papers[-1])):
            f.daemon("restore", path, "--dir", path + ".d", "--identity", "-", stdin=paper)


def test_a_shared_machine_and_erasures():
    with Machines() as f:
        f.machines["fr"] = "hq"
        fr = f.join("fr")
        add(fr, "Odile Quennevat", notes=NOTE)
        gaspard = add(fr, "Gaspard Orsatelle")
        f.all_held()
        f.pass_to("2031-06-21 13:00")
        for node in f.hq, fr:
            found = f.hurry_until(lambda: alarm(node, "backup-unheld"), HEARD, "the alarm")
            equal(found["values"]["cause"], "same-machine")
        equal(alarm(fr, "holds-hq-backup"), None)

        lu = f.join("lu")
        f.hurry_until(lambda: sorted(files(lu)) == ["fr", "hq"] and not held(fr)["unheld"]
                      and not held(f.hq)["unheld"], 2 * HEARD, "HQ passes the file on")
        check(NOTE.encode() in f.opened(lu, "fr"), "the file restores the guest")
        f.all_held()
        check(b"Orsatelle" in f.opened(lu, "hq"), "HQ's file has the person")

        report = erase(fr, gaspard)
        f.hurry_until(lambda: report()["done"], CLEARED, "the erasure is confirmed")
        for node in f.running():
            node.kill()
        for node in f.nodes.values():
            for label in glob.glob(node.dir + "/held/*/*"):
                if len(os.path.basename(label)) < 64:
                    with open(label, "rb") as file:
                        check(msgpack.unpackb(file.read())[1][-1].get("fr", [0, 1])[1] > 0
                              or label.endswith("sent"), label + " is from before the erasure")
        f.machines["fr"] = "fr"
        for node in f.nodes.values():
            node.start()
        for holder, code in (f.hq, "fr"), (fr, "hq"), (lu, "hq"):
            check(b"Orsatelle" not in f.opened(holder, code), holder.code + "'s file of " + code)
        f.hurry_until(lambda: sorted(files(lu)) == ["hq"], 2 * HEARD, "fr is no guest now")


def test_a_chapter_that_misbehaves():
    with Machines() as f:
        f.join("lu").stop()
        f.join("fr").stop()
        base = random.Random(2).randbytes(40000)
        digest = hashlib.blake2b(base, digest_size=32).digest()

        def offer(owner="fr", epoch=1, serial=1, size=len(base), part=digest):
            return pack([OFFER, [owner, epoch, serial, 0, 1, "", size, part, 0, bytes(32),
                                 {owner: [0, 0]}]])

        with Peer(f, "fr") as peer:
            def connect():
                socket = peer.dial("hq")
                socket.send(peer.hello(software=0x020000))
                return socket

            def answer(*messages):
                for message in messages:
                    socket.send(message)
                while socket.poll(MENDED * 1000):
                    found = msgpack.unpackb(socket.recv(), strict_map_key=False)
                    if found[0] in (WANT, RECEIPT):
                        return found[0], found[3 if found[0] == WANT else 2]
                return None

            def piece(at, size=16384, part=digest):
                return pack([PIECE, "fr", part, at, base[at:at + size]])

            socket = connect()
            equal(answer(offer(owner="lu"), offer(owner="hq"), offer(epoch=2)), (RECEIPT, NOT_NOW))
            equal(answer(offer(size=(256 << 20) + 1)), (RECEIPT, TOO_LARGE))
            equal(answer(offer(size=100, part=b"x" * 32)), (WANT, 0))
            equal(answer(piece(0, 101, b"x" * 32), piece(0, 100, b"x" * 32)), (RECEIPT, DAMAGED))
            equal(glob.glob(f.hq.dir + "/held/[fl]*"), [])
            equal(answer(offer()), (WANT, 0))
            equal(answer(piece(16384), piece(0)), (WANT, 16384))
            f.hq.kill()
            peer.hang_up()
            f.hq.start()
            socket = connect()
            equal(answer(offer()), (WANT, 16384))
            equal(answer(piece(0), piece(16384)), (WANT, 32768))
            equal(answer(piece(32768)), (RECEIPT, AT_REST))
            equal(list(files(f.hq)), ["fr"])

            f.hq.ctl("chapters", "edit", "fr", "--bytes-max", str(1 << 40))
            equal(answer(offer(serial=2, size=1 << 40, part=b"y" * 32)), (RECEIPT, NO_SPACE))
            equal(len(os.listdir(f.hq.dir + "/held/fr")), 2)


if __name__ == "__main__":
    main(test_a_lost_laptop, test_a_lost_hq, test_a_worse_file_never_replaces_a_better_one,
         test_a_shared_machine_and_erasures, test_a_chapter_that_misbehaves)
