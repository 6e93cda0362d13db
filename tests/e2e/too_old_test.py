# SPDX-License-Identifier: MPL-2.0
"""A peer is refused for a capability that it lacks, and never for its version (R18.9)."""

import json
import pathlib

import msgpack

from api import equal
from federation import MENDED, Federation, check, main, wait_until
from peer import CHANGES, HELLO, REQUIRED, REQUIRED_BITS, Peer
from restores import alarm

CODE = "peer-too-old"
LACKS = {1: "reachability probes", 2: "summaries", 3: "layers for linked members",
         4: "count dates", 9: "hints"}
OLD = REQUIRED & ~(1 << 3)


def refused(node, lacks):
    return wait_until(lambda: (found := alarm(node, CODE)) and lacks in found["text"] and found,
                      MENDED, "the alarm about " + lacks)


def logged(node):
    return pathlib.Path(node.log).read_text().count("event=peer_too_old ")


def state_of(node, code):
    return next(x["state"] for x in node.status()["peers"] if x["chapter"] == code)


def first_answer(socket):
    """Return the request that the next chunk answers, and how many hellos were answered."""
    hellos = 0
    while True:
        check(socket.poll(int(1000 * MENDED)), "no answer")
        message = msgpack.unpackb(socket.recv(), strict_map_key=False)
        hellos += message[0] == HELLO and message[5]
        if message[0] == CHANGES:
            return message[1], hellos


def check_told(node, code, about=None):
    text = "%s cannot sync with this node, because its software (version 1.0.0)" % code
    for command in ["status"], ["check"], ["doctor"], ["explain", about or code]:
        said = " ".join("".join(node.ctl(*command, check=False)[1:]).split())
        check(text in said and "at %s: install chapterd" % code in said, (command, said))
    explained = json.loads(node.ctl("--json", "explain", about or code, check=False)[1])
    equal(explained["cause"], "too-old")


def test_each_required_capability():
    with Federation() as f:
        hq = f.hq
        f.join("lu", listen=False, start=False)
        with Peer(f, "lu") as peer:
            socket = peer.dial("hq")
            for count, bit in enumerate(REQUIRED_BITS, 1):
                for _ in range(2):  # the newest version is no excuse
                    socket.send(peer.hello(software=0x7f0000, capabilities=REQUIRED & ~(1 << bit)))
                socket.send(peer.want(1, "hq"))
                found = refused(hq, LACKS[bit])
                equal((found["level"], found["values"]["chapter"]), ("warning", "lu"))
                check(state_of(hq, "lu") != "up", "a refused peer is up")

                socket.send(peer.hello(software=0))
                socket.send(peer.want(2, "hq"))
                equal(first_answer(socket), (2, 1))
                equal((alarm(hq, CODE), state_of(hq, "lu"), logged(hq)), (None, "up", count))


def test_hq_remembers_an_old_chapter():
    with Federation() as f:
        hq, lu = f.hq, f.join("lu", listen=False)
        f.join("be", listen=False, start=False)
        lu.stop()
        with Peer(f, "lu") as peer:
            peer.dial("hq").send(peer.hello(software=0x010000, capabilities=OLD))
            refused(hq, LACKS[3])
        check_told(hq, "lu")
        check_told(hq, "lu", about="hq")
        hq.add(name="Meanwhile")
        lu.start()
        f.agree(nodes=[hq, lu])
        equal(alarm(hq, CODE), None)

        with Peer(f, "be") as peer:
            peer.dial("hq").send(peer.hello(capabilities=0))
            check("version" not in refused(hq, LACKS[3])["text"], "a version was made up")
        hq.ctl("chapters", "revoke", "be")
        equal(alarm(hq, CODE), None)


def test_a_chapter_tells_of_old_peers():
    with Federation() as f:
        fr = f.join("fr")
        f.join("lu", listen=False)
        f.agree()
        f.nodes["lu"].stop()
        with Peer(f, "lu") as peer:
            peer.dial("fr").send(peer.hello(capabilities=OLD))
            equal(refused(fr, LACKS[3])["level"], "passing")
        wait_until(lambda: not alarm(fr, CODE), MENDED, "the alarm ends with the link")

        with Peer(f, "hq") as peer:
            f.hq.stop()
            peer.dial("fr").send(peer.hello(software=0x010000, capabilities=OLD))
            equal(refused(fr, LACKS[3])["level"], "warning")
            fr.add(name="Meanwhile")
            check_told(fr, "hq")
            said = " ".join(fr.ctl("doctor", check=False)[1].split())
            check("1 with an older one" in said, said)
            check_told(fr, "hq", about="fr")
        f.hq.start()
        f.agree(nodes=[f.hq, fr])
        equal(alarm(fr, CODE), None)


if __name__ == "__main__":
    main(test_each_required_capability, test_hq_remembers_an_old_chapter,
         test_a_chapter_tells_of_old_peers)
