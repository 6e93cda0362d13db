# SPDX-License-Identifier: MPL-2.0
"""Kill a daemon at every write of its first start, which converts its store."""

import itertools
import os
import signal

from federation import BIN, check, wait_until
from strike import AFTER, BEFORE, HALF_WAY, LIBRARY, Strike

KILLS_MIN = 4  # the conversion's commit alone writes and syncs twice


def kill_at_each_write(node):
    """Let each start get one call further than the one before, until the daemon answers.  Return
    the node, stopped."""
    strike = Strike(node.dir + ".strike")
    libraries = [LIBRARY]
    if node.federation.run_under(node):
        libraries.append(os.path.join(BIN, "libclocks.so"))
    prefix = [*strike.prefix, "LD_PRELOAD=" + ":".join(map(os.path.abspath, libraries))]

    def is_ready():
        with open(node.log, errors="replace") as log:
            return "event=ready" in log.read()

    for nth in itertools.count(1):
        strike.arm(nth, (BEFORE, HALF_WAY, AFTER)[nth % 3])
        node.start(wait=False, prefix=prefix)
        wait_until(lambda: not node.running() or is_ready(), 30, node.code + " starts or dies")
        check(node.kill() == -signal.SIGKILL, "%s does not start after a crash" % node.code)
        if is_ready():
            check(nth > KILLS_MIN, "only %d starts were killed" % (nth - 1))
            return node
