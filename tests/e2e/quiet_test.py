# SPDX-License-Identifier: MPL-2.0
"""An idle federation is nearly silent, and feeds stay current (PROTOCOL.md, R15.11 to R15.13)."""

import os
import signal
import sys
import time

from federation import MENDED, Federation, check, main, wait_until

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "bench"))
from wire import received_bytes  # noqa: E402

ROUND_S = 30
SUMMARY_BYTES = 300  # with HQ's heartbeat and the encryption; a relayed heartbeat adds 200
MANY_STARTS = 11
SLOW_HANDSHAKE_S = 3
SETTLED_S = 7  # longer than a chapter may wait before it answers HQ's heartbeat


def federation(f):
    """fr and qc only dial. Both dial HQ, be and lu."""
    f.join_all(["be", "lu"], ["fr", "qc"])
    f.all_have_roster(f.running())
    f.agree()
    f.all_linked()
    f.all_current()
    return f.nodes["fr"], f.nodes["qc"]


def wait_silent(node):
    last = [None, 0]

    def silent():
        if last[0] != received_bytes(node.process.pid):
            last[:] = received_bytes(node.process.pid), time.monotonic()
        return time.monotonic() - last[1] >= SETTLED_S

    wait_until(silent, 3 * ROUND_S, f"nothing arrives at {node.code} for {SETTLED_S} s", 0.2)


def states(node):
    return {feed["chapter"]: feed["state"] for feed in node.ask("status")["feeds"]}


def test_idle_beside_a_restarting_chapter():
    with Federation() as f:
        fr, qc = federation(f)
        wait_silent(fr)
        before, checked = received_bytes(fr.process.pid), fr.counters()["signatures_checked"]
        began = time.monotonic()
        for _ in range(MANY_STARTS):
            qc.stop()
            qc.start()
            f.all_current([qc])
        wait_until(lambda: received_bytes(fr.process.pid) > before, 2 * ROUND_S, "a round", 0.2)
        time.sleep(1)  # heartbeats would be relayed now
        rounds = 1 + (time.monotonic() - began) // ROUND_S
        received = received_bytes(fr.process.pid) - before
        check(received <= rounds * SUMMARY_BYTES, f"{received} bytes in {rounds} rounds")
        check(fr.counters()["signatures_checked"] - checked <= rounds, "only HQ's heartbeat")
        check(set(states(fr).values()) == {"current"}, states(fr))

        qc.stop()
        f.hq.process.send_signal(signal.SIGSTOP)
        try:
            qc.start()
            time.sleep(SLOW_HANDSHAKE_S)
        finally:
            f.hq.process.send_signal(signal.SIGCONT)
        f.all_current([qc])
        check([peer["chapter"] for peer in qc.ask("status")["peers"]] == ["hq"],
              "a chapter that keeps restarting dials only HQ, even if HQ answers slowly")

        f.hq.stop()
        qc.add(name="Ann")
        f.agree()


def hellos_while_busy(f, observer):
    wait_silent(observer)
    before = observer.counters()["hellos"]
    for _ in range(30):
        for node in f.running()[1:]:
            node.add(name="Ann")
        check("stale" not in states(observer).values(), states(observer))
        time.sleep(0.1)
    f.agree()
    return observer.counters()["hellos"] - before


def test_busy_without_hellos_and_then_without_hq():
    with Federation() as f:
        fr, qc = federation(f)
        # A daemon that stands still for 2 s on a loaded machine is rightly sent a hello.
        check(any(hellos_while_busy(f, fr) == 0 for _ in range(3)),
              "summaries have explained every difference")

        f.hq.stop()
        qc.stop()
        qc.start()
        wait_until(lambda: [code for code, state in states(qc).items() if state != "current"]
                   in ([], ["hq"]), MENDED, "the chapters' own heartbeats arrive")
        status = qc.ask("status")
        check(0 <= status["node"]["heard_seconds"] < 3 * ROUND_S, status["node"])


if __name__ == "__main__":
    main(test_idle_beside_a_restarting_chapter, test_busy_without_hellos_and_then_without_hq)
