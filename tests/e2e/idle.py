# SPDX-License-Identifier: MPL-2.0
"""What idle daemons cost, in figures that do not depend on the machine: wake-ups, messages and
signatures checked, a minute.  The share of a core does depend on it: it is printed, not asserted.

Ceilings are twice what is usual or more: on a busy machine beats come late, and are asked for."""

import collections
import ctypes
import glob
import time

from federation import HEARD, check, wait_until

SETTLE_S = 8  # the work of the day begins 5 s after a start
MINUTE_S = 60  # all daemons beat together, every 30 s: a short look may miss that
WAKEUPS = 500  # of a daemon, for its timers and the heartbeats of its links
WAKEUPS_PER_MESSAGE = 2  # one of each thread; fewer where messages wait for a busy core

Cost = collections.namedtuple("Cost", "wakeups messages signatures core_seconds")


def wakeups(pid):
    """Of all its threads: how often they stopped to wait for something."""
    count = 0
    for path in glob.glob("/proc/%d/task/*/status" % pid):
        with open(path) as status:
            count += sum(int(line.split()[1]) for line in status
                         if line.startswith("voluntary_ctxt_switches:"))
    return count


def core_seconds(pid):
    """Of all its threads.  Not by /proc's ticks, of which an idle daemon has a few a minute."""
    clock = ctypes.c_int()
    check(ctypes.CDLL(None).clock_getcpuclockid(pid, ctypes.byref(clock)) == 0, "%d has ended" % pid)
    return time.clock_gettime(clock.value)


def cost_so_far(node, with_asking):
    """Since its start.  To ask costs two messages, a few wake-ups, and the signatures of the beats
    that wait: its processor time is outside the minute."""
    woken, used = wakeups(node.process.pid), core_seconds(node.process.pid)
    counters = node.ask("status")["counters"]
    if with_asking:
        used = core_seconds(node.process.pid)
    return Cost(woken, counters["sent_messages"] + counters["received_messages"],
                counters["signatures_checked"], used)


def idle_minute(nodes):
    """The cost of each."""
    def is_held(node):
        held = node.ask("status")["node"]["held"]
        return held["current"] and len({holder["time"] for holder in held["holders"]}) == 1

    time.sleep(SETTLE_S)
    for node in nodes:  # the last changes are sent 30 s later
        wait_until(lambda: is_held(node), 2 * HEARD, "the backup of %s is held" % node.code, 1)
    before = [cost_so_far(node, True) for node in nodes]
    time.sleep(MINUTE_S)
    return [Cost(*(b - a for a, b in zip(first, cost_so_far(node, False))))
            for node, first in zip(nodes, before)]


def check_idle(who, costs, messages, signatures):
    """Of one daemon or many.  messages, signatures: ceilings for each, on average."""
    cost = Cost(*map(sum, zip(*costs)))
    print("%s idle: %d wake-ups, %d messages, %d signatures checked a minute; %.2f %% of a core" % (
        who, cost.wakeups, cost.messages, cost.signatures, 100 * cost.core_seconds / MINUTE_S),
        flush=True)
    for name, measured, most in (
            ("wake-ups", cost.wakeups, WAKEUPS * len(costs) + WAKEUPS_PER_MESSAGE * cost.messages),
            ("messages", cost.messages, messages * len(costs)),
            ("signatures checked", cost.signatures, signatures * len(costs))):
        check(measured <= most, "%s idle: %d %s a minute, %d allowed" % (who, measured, name, most))
