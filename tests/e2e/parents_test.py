# SPDX-License-Identifier: MPL-2.0
"""Each event once a node, and what happens when its parent fails (PROTOCOL.md, section 11)."""

import os
import signal
import sys
import time

from federation import HEARD, MENDED, SLOW, Federation, check, main, wait_until

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "bench"))
from wire import received_bytes  # noqa: E402

NAME = "n" * 200
PUTS = [{"op": "put", "fields": {"kind": "organization", "name": NAME}}] * 10
EVENTS = 20  # each is small enough to be sent unasked
COPY = EVENTS * (len(PUTS) * (len(NAME) + 80) + 400)  # bytes of those events, about
VECTOR_S = 1  # after a change: without hints nothing is mended sooner


def received(node):
    """Over TCP: a SUB drops what it has not subscribed to before the daemon counts it."""
    return received_bytes(node.process.pid)


def seq_at(node, origin):
    return next(x["seq"] for x in node.ask("status")["feeds"] if x["chapter"] == origin.code)


def copies(f, origin, reader):
    """How often a bulk of changes comes to the reader, and to its origin."""
    before = received(reader), received(origin)
    for _ in range(EVENTS):
        origin.ask("members.apply", ops=PUTS)
    wait_until(lambda: all(seq_at(node, origin) == seq_at(origin, origin) for node in f.running()),
               MENDED, "all have them", 0.1)
    time.sleep(1)  # for the beat, and for copies that are late
    return (round((received(reader) - before[0]) / COPY),
            round((received(origin) - before[1]) / COPY))


def federation_with_parents(f):
    """fr and qc cannot be dialled; both dial HQ, be and lu."""
    f.join("be")
    f.join("lu")
    fr, qc = f.join("fr", listen=False), f.join("qc", listen=False)
    f.agree()
    f.all_linked()
    # On a busy machine HQ may be late once, and is no parent until the next beat.
    wait_until(lambda: copies(f, fr, qc) == (1, 0), 2 * HEARD, "once to qc, never back to fr", 2)
    return fr, qc


def seconds_of_an_edit(origin, reader):
    origin.add(name="Ann")
    begun, seq = time.monotonic(), seq_at(origin, origin)
    wait_until(lambda: seq_at(reader, origin) == seq, MENDED, "the edit arrives", 0.002)
    return time.monotonic() - begun


def test_hq_ends():
    with Federation() as f:
        fr, qc = federation_with_parents(f)
        f.hq.kill()
        time.sleep(0.5 * SLOW)
        wants = qc.counters()["wants_sent"]
        seconds_of_an_edit(fr, qc)
        check(qc.counters()["wants_sent"] == wants, "the first edit comes unasked")
        wait_until(lambda: copies(f, fr, qc) == (2, 0), MENDED, "from both chapters, not back to fr")
        f.hq.start()
        wait_until(lambda: copies(f, fr, qc) == (1, 0), 2 * HEARD, "HQ is the parent again", 2)


def test_hq_hangs():
    """Its connections stand, so only the hints of others tell."""
    with Federation() as f:
        fr, qc = federation_with_parents(f)
        time.sleep(2 * VECTOR_S)
        f.hq.process.send_signal(signal.SIGSTOP)
        try:
            first = seconds_of_an_edit(fr, qc)
            events = qc.counters()["events_applied"]
            second = seconds_of_an_edit(fr, qc)
            print("the first edit took %.0f ms, the second %.0f ms" % (1e3 * first, 1e3 * second))
            check(first < VECTOR_S * SLOW, "the first edit took %.2f s" % first)
            check(qc.counters()["events_applied"] == events + 1, "the second comes as an event")
        finally:
            f.hq.process.send_signal(signal.SIGCONT)


if __name__ == "__main__":
    main(test_hq_ends, test_hq_hangs)
