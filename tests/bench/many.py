#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""86 daemons on one machine: how long an edit takes until all have it, and what they cost when idle.

many.py            the release build
many.py BIN...     the programs of each of these directories in turn, to compare them"""

import os
import signal
import statistics
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from federation import BIN, Federation, Node, need_descriptors  # noqa: E402
from idle import MINUTE_S, idle_minute  # noqa: E402
from size_test import see_edit  # noqa: E402

CHAPTERS = 85
EDITS = 11
PAUSE_S = 2  # beats and vectors of the last edit have passed by then


def edit_ms(federation: Federation, origin: Node, away: Node | None = None) -> float:
    time.sleep(PAUSE_S)
    return 1e3 * float(see_edit(federation, origin, origin.feeds()[origin.code][1], away))


def measure(programs: str) -> None:
    federation = Federation("Benchmark Society")
    federation.bin = programs
    with federation:
        codes = ["c%02d" % n for n in range(CHAPTERS)]
        federation.join_all(codes[::2], codes[1::2])
        federation.agree(120)
        time.sleep(30)  # until each has sent a beat
        nodes, hq = federation.running(), federation.hq
        costs = idle_minute(nodes)
        print("%s\nidle: %.1f %% of a core, %d messages and %d wake-ups a minute" % (
            programs, 100 * sum(c.core_seconds for c in costs) / MINUTE_S,
            sum(c.messages for c in costs), sum(c.wakeups for c in costs)), flush=True)
        chapters = [node for node in nodes if node is not hq]
        times = [edit_ms(federation, origin) for origin in chapters[:EDITS]]
        print("an edit: %.0f ms (%.0f - %.0f)" % (statistics.median(times), min(times), max(times)))
        time.sleep(PAUSE_S)
        hq.process.send_signal(signal.SIGSTOP)
        try:
            print("HQ hangs: the first edit %.0f ms, the second %.0f ms" % (
                edit_ms(federation, chapters[0], hq), edit_ms(federation, chapters[0], hq)))
        finally:
            hq.kill()
        print("HQ has ended: the first edit %.0f ms" % edit_ms(federation, chapters[1]))


if __name__ == "__main__":
    if not all(os.path.exists(os.path.join(path, "chapterd")) for path in sys.argv[1:]):
        sys.exit(__doc__)
    need_descriptors(4096)
    for directory in sys.argv[1:] or [BIN]:
        measure(directory)
