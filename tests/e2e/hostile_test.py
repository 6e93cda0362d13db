# SPDX-License-Identifier: MPL-2.0
"""Hostile links and strangers: bytes flipped on the way, unauthenticated noise against both ports,
a tap, and nonsense at the control socket."""

import os
import random
import select
import socket
import struct
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from federation import HEARD, MENDED, SLOW, Failed, Federation, check, main, wait_until
from proxy import Proxied
from sanitizers import SANITIZER_MEMORY, limit_quarantine

MEMORY_MAX = (40 << 20) + SANITIZER_MEMORY
SEED = int(os.environ.get("CHAPTERD_TEST_SEED", "20260101"))


# --- flipped bytes --------------------------------------------------------------------------

FLIPS_MIN = 10
BATCH_SIZE = 20  # few enough members to be published as an event
BATCHES_MIN, BATCHES_MAX = 50, 3000


class Ledger:
    """What fr wrote: id -> the values of tier federation that it ever had, put down before it is
    written."""

    def __init__(self, node):
        self.node = node
        self.random = random.Random(SEED + 1)
        self.versions = {}
        self.stored = []  # ids to edit; not those of a file that is still being imported
        self.lock = threading.Lock()

    def fields(self, n):
        return {"name": "Member %d" % n, "country": self.random.choice(("FR", "LU", "CA", "JP")),
                "joined": "20%02d-%02d-%02d" % (n % 24, n % 12 + 1, n % 28 + 1)}

    def note(self, record, fields):
        with self.lock:
            self.versions.setdefault(record, set()).add((fields["country"], fields["joined"]))

    def write_batch(self, batch):
        operations = []
        for n in range(batch * BATCH_SIZE, (batch + 1) * BATCH_SIZE):
            record = str(uuid.UUID(int=self.random.getrandbits(128), version=4))
            if self.stored and self.random.random() < 0.3:
                record = self.random.choice(self.stored)
            fields = self.fields(n)
            self.note(record, fields)
            operations.append({"op": "put", "id": record, "fields": fields})
        results = self.node.apply(operations)
        check(len(results) == BATCH_SIZE and all(r["ok"] for r in results), results[:1])
        self.stored.extend(operation["id"] for operation in operations)

    def import_file(self, path, rows):
        with open(path, "w") as file:
            file.write("id,name,country,joined,notes\n")
            for n in range(rows):
                record = str(uuid.UUID(int=self.random.getrandbits(128), version=4))
                fields = self.fields(n)
                self.note(record, fields)
                file.write("%s,%s,%s,%s,%s\n" % (record, fields["name"], fields["country"],
                                                 fields["joined"], "note " * 10))
        self.node.ctl("import", path, "--apply")
        with self.lock:
            self.stored.extend(self.versions)

    def compare(self, node, whole=False):
        """Nothing that node shows of fr is anything that fr did not write."""
        seen = node.json("members", "list", "--chapter", "fr")
        with self.lock:
            for member in seen:
                known = self.versions.get(member["id"])
                check(known is not None, "forged at %s: %s" % (node.code, member))
                check((member.get("country"), member.get("joined")) in known,
                      "altered at %s: %s" % (node.code, member))
            check(not whole or len(seen) == len(self.versions), "%s has %d of %d" % (
                node.code, len(seen), len(self.versions)))
        return len(seen)


def test_flipped_bytes():
    def write():
        """Count batches instead of seconds, so that a slow machine sends just as many bytes."""
        for batch in range(BATCHES_MAX):
            if batch >= BATCHES_MIN and f.proxy.flipped >= FLIPS_MIN:
                break
            ledger.write_batch(batch)
            time.sleep(0.02)  # do not use up the batches while a node waits for a lost chunk

    with Proxied(SEED) as f, ThreadPoolExecutor(1) as pool:
        fr, lu, qc = f.join("fr"), f.join("lu", listen=False), f.join("qc", listen=False)
        f.agree()
        ledger = Ledger(fr)
        f.proxy.flip_every = 128 << 10
        writer = pool.submit(write)
        ledger.import_file(os.path.join(f.dir, "m.csv"), 2000)
        compared = 0
        while not writer.done():
            for node in (lu, qc, f.hq):
                compared += ledger.compare(node)
                for feed in node.status()["feeds"]:
                    check(feed["state"] in ("current", "behind", "stale"),
                          "%s at %s: %s" % (feed["chapter"], node.code, feed["state"]))
            time.sleep(0.3)
        writer.result()
        f.proxy.flip_every = 0
        check(f.proxy.flipped >= FLIPS_MIN, "only %d bytes were flipped" % f.proxy.flipped)
        f.agree(40)
        for node in f.running():
            ledger.compare(node, whole=True)
        f.verify_all()
        for node in (lu, qc):
            check(not node.json("verify", "--against", "hq")["differences"], "against hq")
        print("        %d bytes flipped, %d rows compared meanwhile" % (f.proxy.flipped, compared))


# --- strangers ------------------------------------------------------------------------------


def greeting(mechanism, minor=0, server=0):
    return (b"\xff" + bytes(8) + b"\x7f" + bytes((3, minor)) + mechanism.ljust(20, b"\0")
            + bytes((server,)) + bytes(31))


def command(name, body=b""):
    body = bytes((len(name),)) + name + body
    return struct.pack(">BB", 4, len(body)) + body if len(body) < 256 else (
        struct.pack(">BQ", 6, len(body)) + body)


def ready(kind):
    def entry(name, value):
        return bytes((len(name),)) + name + struct.pack(">I", len(value)) + value

    return command(b"READY", entry(b"Socket-Type", kind) + entry(b"Identity", b""))


CLAIM = struct.pack(">BQ", 6, 1 << 30)  # a command of 1 GiB
CLAIM_FRAME = struct.pack(">BQ", 2, 1 << 30)  # a message's frame of 1 GiB


def noises(generator):
    """What strangers say first; after each the same bytes go on for a while."""
    return {
        "garbage": generator.randbytes(4096),
        "http": b"GET / HTTP/1.1\r\nHost: x\r\n\r\n" * 50,
        "tls": b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03" + generator.randbytes(500),
        "zeros": bytes(4096),
        "zmtp1": b"\x01\x00" + generator.randbytes(64),
        "null": greeting(b"NULL", 1) + ready(b"DEALER") + CLAIM_FRAME + bytes(1000),
        "null as a subscriber": greeting(b"NULL") + ready(b"SUB") + b"\0\1\1",
        "plain": greeting(b"PLAIN") + command(b"HELLO", b"\5admin\5admin") + ready(b"DEALER"),
        "curve, hello cut": greeting(b"CURVE") + command(b"HELLO", b"\1\0" + bytes(20)),
        "curve, hello of noise": greeting(b"CURVE") + command(
            b"HELLO", b"\1\0" + generator.randbytes(192)),
        "curve, 1 GiB": greeting(b"CURVE") + CLAIM + bytes(100000),
        "curve, 1 GiB frame": greeting(b"CURVE") + CLAIM_FRAME + bytes(100000),
        "curve, initiate": greeting(b"CURVE") + command(b"INITIATE", generator.randbytes(400)),
        "half a greeting": greeting(b"CURVE")[:20],
    }


def say(port, data):
    """Says data to a port: what comes back at once."""
    heard = b""
    with socket.socket() as s:
        s.settimeout(3)
        s.connect((Federation.host, port))
        try:
            s.sendall(data)
            s.settimeout(0.3)
            while len(heard) < 1 << 20:
                more = s.recv(65536)
                if not more:
                    break
                heard += more
        except OSError:  # hung up, or silent
            pass
    return heard


def hung_up(s):
    try:
        while s.recv(65536, socket.MSG_DONTWAIT):
            pass
    except BlockingIOError:
        return False
    except OSError:
        pass
    return True


def test_strangers_at_both_ports():
    generator = random.Random(SEED)
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu", listen=False)
        f.agree()
        added = [0]
        stop = threading.Event()
        errors = []

        def write():
            try:
                while not stop.is_set():
                    for node in (fr, lu, f.hq):
                        check(node.add(name="N%d" % added[0], country="FR")["ok"], "a write")
                        added[0] += 1
                    stop.wait(0.05)
            except (Failed, OSError, IndexError) as error:
                errors.append(error)

        targets = [(node, node.port + offset) for node in (f.hq, fr) for offset in (0, 1)]
        writer = threading.Thread(target=write, daemon=True)
        writer.start()
        idle = []
        peak = 0
        try:
            for _, port in targets:
                for n in range(200):
                    s = socket.create_connection((Federation.host, port))
                    idle.append(s)
                    if n % 4 == 0:
                        s.sendall(greeting(b"CURVE") + CLAIM)
            for name, data in noises(generator).items():
                for node, port in targets:
                    heard = say(port, data)
                    check(b"READY" not in heard, "%s is let in at %d" % (name, port))
                    check(b"WELCOME" not in heard, "%s is welcome at %d" % (name, port))
                    check(node.running(), "%s: %s ended" % (name, node.code))
                    peak = max(peak, node.private_memory())
            # many at once that claim 1 GiB and send some of it
            crowd = []
            for _, port in targets:
                for _ in range(50):
                    s = socket.create_connection((Federation.host, port))
                    s.setblocking(False)
                    crowd.append(s)
            blob = greeting(b"CURVE") + CLAIM + bytes(1 << 20)
            for s in crowd:
                try:
                    s.send(blob)
                except OSError:
                    pass
            for node in (f.hq, fr):
                peak = max(peak, node.private_memory())
            # meanwhile those who belong here are in step
            seen = added[0]
            wait_until(lambda: added[0] > seen + 9, 20, "writes go on")
            f.hq.ctl("wait", "--timeout", str(MENDED))
            lu.ctl("wait", "--timeout", str(MENDED))
            wait_until(lambda: all(hung_up(s) for s in idle + crowd), 20,
                       "the strangers are hung up on", 0.2)
            for node in (f.hq, fr):
                peak = max(peak, node.private_memory())
        finally:
            stop.set()
            writer.join()
            for s in idle:
                s.close()
        check(not errors, errors)
        check(peak < MEMORY_MAX, "RssAnon grew to %d MiB" % (peak >> 20))
        f.agree()
        f.verify_all()
        for node in f.running():
            wait_until(lambda: node.status()["node"]["state"] == "ok", HEARD, node.code + " is ok")
            with open(node.log) as log:
                size = len(log.read())
            check(size < 100000, "strangers filled the log of %s: %d bytes" % (node.code, size))
        print("        RssAnon at most %.1f MiB, %d writes meanwhile" % (peak / (1 << 20),
                                                                        added[0]))


# --- a tap ----------------------------------------------------------------------------------


def test_a_tap_reads_nothing():
    canaries = {"name": "Xqzcanaryname", "email": "xqzcanary@mail.example",
                "phone": "+35299887766554", "notes": "xqzcanarynote", "city": "Xqzcanaryville",
                "shoe": "xqzcanaryshoe"}
    with Proxied(SEED) as f:
        f.proxy.tap = []
        fr, lu = f.join("fr"), f.join("lu", listen=False)
        added = fr.add(country="FR", language="fr", **canaries)
        check(added["ok"], added)
        f.agree()
        # the other ways of data: a snapshot to a late one, a delta after an absence, an edit
        lu.stop()
        check(fr.apply([{"op": "put", "id": added["id"],
                         "fields": {"notes": canaries["notes"] + " again"}}])[0]["ok"], "an edit")
        for n in range(50):
            fr.add(name=canaries["name"] + str(n), email="%d%s" % (n, canaries["email"]),
                   notes=canaries["notes"])
        lu.start()
        qc = f.join("qc", listen=False)
        f.agree()
        f.hq_has_all()
        heard = b"".join(f.proxy.tap)
        check(len(heard) > 20000, "the tap heard %d bytes" % len(heard))
        check(b"CURVE" in heard, "the tap heard no handshake")
        for text in list(canaries.values()) + ["xqzcanary", "Xqzcanary"]:
            check(text.encode() not in heard, "in the clear on a link: " + text)
        for word in (b"individual", b"active", added["id"].encode(),
                     bytes.fromhex(added["id"].replace("-", ""))):
            check(word not in heard, "in the clear on a link: %r" % word)
        for node in (lu, qc):
            for text in canaries.values():
                check(f.files_contain(node.code, text) is None, "%s holds %s" % (node.code, text))
            check("name" not in node.json("members", "show", added["id"]), "shown at " + node.code)
        for field in ("phone", "notes", "city", "shoe"):
            check(f.files_contain("hq", canaries[field]) is None, "hq holds its " + field)
        for node in f.running():
            with open(node.log, errors="replace") as log:
                text = log.read().lower()
            check("xqz" not in text and canaries["phone"] not in text, "in a log: " + node.code)
        check(f.files_contain("fr", canaries["notes"]), "fr lost it")


# --- the control socket ---------------------------------------------------------------------


class ControlClient:
    """ZMTP 3.0, NULL, as a DEALER, by hand."""

    def __init__(self, path, kind=b"DEALER"):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(3)
        self.socket.connect(path)
        self.socket.sendall(greeting(b"NULL"))
        check(self.read(64)[:1] == b"\xff", "no greeting")
        self.socket.sendall(ready(kind))
        check(b"READY" in self.frame(), "no READY")

    def read(self, size):
        data = b""
        while len(data) < size:
            more = self.socket.recv(size - len(data))
            if not more:
                raise ConnectionError("hung up")
            data += more
        return data

    def frame(self):
        flags = self.read(1)[0]
        size = struct.unpack(">Q", self.read(8))[0] if flags & 2 else self.read(1)[0]
        return self.read(size)

    def send(self, body, flags=0):
        if len(body) < 256:
            self.socket.sendall(bytes((flags, len(body))) + body)
        else:
            self.socket.sendall(struct.pack(">BQ", flags | 2, len(body)) + body)

    def close(self):
        self.socket.close()


def request(number, name="version", arguments=b"\x80"):
    return b"\x94\x01" + bytes((number,)) + bytes((0xa0 | len(name),)) + name.encode() + arguments


def bad_requests(generator):
    good = request(7)
    for size in range(len(good)):
        yield good[:size]
    yield good + b"\0"
    yield good + good
    most = b"\xff\xff\xff\xff"
    for body in (b"", b"\xc1", b"\xdd" + most, b"\xdf" + most, b"\xc6" + most, b"\x91" * 100000,
                 b"\x81\xa1a" * 50000, b"\x94\x02\x07\xa7version\x80",
                 b"\x94\xcc\x01\x07\xa7version\x80", b"\x94\x01\xff\xa7version\x80",
                 b"\x94\x01\x07\xc4\x07version\x80", b"\x94\x01\x07\xa7versio\0\x80",
                 b"\x94\x01\x07\xa3\xff\xfe\xfd\x80", b"\x94\x01\x07\xa7version\x90",
                 b"\x94\x01\x07\xa7version\xc0", request(7, "nothing"),
                 request(7, "version", b"\x81\xa1x\x01"),
                 request(7, "status", b"\x81\xa7chapter\xc0"),
                 request(7, "members.list", b"\x81\xa5limit\xcf" + b"\xff" * 8),
                 request(7, "members.list", b"\x81\xa6cursor\xa3abc"),
                 request(7, "members.list", b"\x82\xa5limit\x01\xa5limit\x02"),
                 request(7, "members.get", b"\x81\xa2id\xa3abc"),
                 request(7, "members.apply", b"\x81\xa3ops\xdd\x7f\xff\xff\xff"),
                 request(7, "members.apply", b"\x81\xa3ops\xdc\xff\xff" + b"\x80" * 0xffff),
                 request(7, "members.apply", b"\x81\xa3ops\x91\x82\xa6fields\xc0\xa2op\xa3put"),
                 request(7, "log", b"\x81\xa7wait_ms\xcf" + b"\xff" * 8),
                 request(7, "invite", b"\x81\xa7chapter\xd9\xff" + b"a" * 255),
                 generator.randbytes(2 << 20)):
        yield body
    for _ in range(300):
        yield generator.randbytes(generator.randrange(1, 200))
    for _ in range(500):
        body = bytearray(request(7, "members.list", b"\x82\xa5limit\x05\xa6search\xa3abc"))
        for _ in range(generator.randrange(1, 4)):
            body[generator.randrange(len(body))] = generator.randrange(256)
        yield bytes(body)


def test_nonsense_at_the_control_socket():
    generator = random.Random(SEED)
    with Federation() as f:
        hq = f.hq
        check(hq.add(name="Ann", country="FR")["ok"], "a member")
        check(hq.private_memory() < MEMORY_MAX, "before")
        client = ControlClient(hq.socket)
        client.send(request(9))
        answer = client.frame()
        check(answer[:4] == b"\x94\x01\x09\x00" and b"protocol" in answer, "version: %r" % answer)
        peak = 0
        said = 0
        for body in bad_requests(generator):
            try:
                client.send(body)
                if generator.random() < 0.1:
                    client.send(body[:1], flags=1)  # a message of more than one frame
                    client.send(body)
                said += 1
                while select.select([client.socket], [], [], 0)[0]:
                    client.frame()
            except OSError:
                client.close()
                client = ControlClient(hq.socket)
            if said % 50 == 0:
                check(hq.running(), "it ended after %r" % body[:100])
                peak = max(peak, hq.private_memory())
        client.close()
        client = ControlClient(hq.socket)
        client.send(request(11))
        check(client.frame()[2] == 11, "the next client gets an answer")
        client.close()
        # frames that claim more than there is, or send more than is allowed
        clients = []
        for claim in (1 << 30, 1 << 40, (1 << 63) - 1, (1 << 64) - 1):
            for _ in range(10):
                client = ControlClient(hq.socket)
                client.socket.sendall(struct.pack(">BQ", 2, claim) + bytes(1000))
                clients.append(client)
        client = ControlClient(hq.socket)
        try:
            client.send(bytes(8 << 20))
        except OSError:
            pass
        clients.append(client)
        for kind in (b"PUB", b"ROUTER", b"x" * 200):
            try:
                clients.append(ControlClient(hq.socket, kind))
            except (OSError, Failed):
                pass
        # raw noise before any greeting, idle ones, and one that asks and never reads
        for n in range(100):
            s = socket.socket(socket.AF_UNIX)
            s.connect(hq.socket)
            if n % 2:
                s.sendall(generator.randbytes(500))
            clients.append(s)
        deaf = ControlClient(hq.socket)
        deaf.socket.settimeout(0.5)
        try:
            for n in range(20000):
                deaf.send(request(1, "members.list"))
        except OSError:
            pass
        begun = time.monotonic()
        check(hq.json("version")["protocol"] == 1, "it answers")
        check(time.monotonic() - begun < 5 * SLOW, "slowly")
        peak = max(peak, hq.private_memory())
        check(peak < MEMORY_MAX, "RssAnon grew to %d MiB" % (peak >> 20))
        check([m["name"] for m in hq.json("members", "list")] == ["Ann"], "something was written")
        check(hq.add(name="Bob")["ok"], "it writes")
        deaf.close()
        for client in clients:
            client.close()
        f.verify_all()
        check(hq.stop() == 0, "a clean stop")
        print("        %d bad requests, RssAnon at most %.1f MiB" % (said, peak / (1 << 20)))


if __name__ == "__main__":
    limit_quarantine()
    main(test_flipped_bytes, test_strangers_at_both_ports, test_a_tap_reads_nothing,
         test_nonsense_at_the_control_socket)
