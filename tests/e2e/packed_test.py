# SPDX-License-Identifier: MPL-2.0
"""Compressed changes (PROTOCOL.md, R18.7): for those who say that they take them, and bounded."""

import ctypes
import ctypes.util
import os

import msgpack

from federation import MENDED, SLOW, Federation, check, main, wait_until
from peer import CHANGES, REQUIRED, Peer, pack

MAGIC = bytes.fromhex("28b52ffd")
UNPACKS = 256
zstd = ctypes.CDLL(ctypes.util.find_library("zstd"))


def through(function, data, *more):
    out = ctypes.create_string_buffer(2 << 20)
    size = function(out, ctypes.c_size_t(len(out)), data, ctypes.c_size_t(len(data)), *more)
    check(size > 0, "zstd: %d" % size)
    return out.raw[:size]


def frame(data):
    return through(zstd.ZSTD_compress, data, 1)


def answer(peer, socket, capabilities):
    socket.send(peer.hello(reply=True, capabilities=REQUIRED | capabilities))
    socket.send(peer.want(1, "hq"))
    while True:
        check(socket.poll(int(30000 * SLOW)), "no answer")
        message = socket.recv()
        if message.startswith(MAGIC) or message[1] == CHANGES:
            return message


def test_negotiated_and_bounded():
    with Federation() as f:
        f.join("fr", listen=False, start=False)
        f.hq.apply([{"op": "put", "fields": {"name": "N", "country": "FR"}}] * 1000)
        with Peer(f, "fr") as peer:
            socket = peer.dial("hq")
            plain = answer(peer, socket, 0)
            packed = answer(peer, socket, UNPACKS)
            check(through(zstd.ZSTD_decompress, packed) == plain, "it is another message")
            check(len(packed) < len(plain) / 2, "%d of %d bytes" % (len(packed), len(plain)))

            chunk = msgpack.unpackb(plain)
            chunk[8] = chunk[8][-1:]
            chunk[8][0][-1]["zz"] = "z" * 15000
            chunk[9] = None
            good = [packed, pack(chunk)]
            bad = [MAGIC, packed[:-1], packed + frame(b""), frame(packed), frame(peer.hello()),
                   frame(pack(chunk)), frame(os.urandom(513 * 1024)), frame(bytes(1 << 20))]
            for message in good + bad:
                socket.send(message)
            answer(peer, socket, 0)
            check(f.hq.counters()["messages_malformed"] == len(bad), f.hq.counters())
        lu = f.join("lu", listen=False)
        wait_until(lambda: lu.feeds().get("hq") == f.hq.feeds()["hq"], MENDED, "lu has it all")
        counters = lu.counters()
        check(counters["received_bytes"] / counters["changes_received"] < len(plain) / 2000, counters)


if __name__ == "__main__":
    main(test_negotiated_and_bounded)
