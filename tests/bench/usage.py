# SPDX-License-Identifier: MPL-2.0
"""Measure what a piece of work costs in all processes that the benchmark has started, and detect
other work on the machine."""

import contextlib
import glob
import os
import time
from concurrent.futures import ThreadPoolExecutor
from threading import Event

from control import Control
from federation import Federation, Node, check, task_seconds

TICKS = os.sysconf("SC_CLK_TCK")
SETTLE_MAX_S = 900


def totals():
    """Return the processor seconds and the written bytes of this process and its descendants.

    The kernel adds a process that has ended to its parent's counters.  The bytes are those passed
    to write() and its variants, which both systems use for files but not for sockets."""
    children, ticks = {}, {}
    for path in glob.glob("/proc/[0-9]*/stat"):
        with contextlib.suppress(OSError), open(path, "rb") as file:
            pid, fields = int(path.split("/")[2]), file.read().rpartition(b")")[2].split()
            children.setdefault(int(fields[1]), []).append(pid)
            ticks[pid] = sum(map(int, fields[11:15]))
    seconds, written, waiting = 0, 0, [os.getpid()]
    while waiting:
        pid = waiting.pop()
        waiting += children.get(pid, [])
        seconds += ticks[pid] / TICKS
        with contextlib.suppress(FileNotFoundError, ProcessLookupError), \
                open("/proc/%d/io" % pid) as file:
            written += int(dict(line.split(": ") for line in file)["wchar"])
    return seconds, written


class Usage:
    """with Usage() as used: ...; then read used.seconds, used.cpu and used.written."""

    def __enter__(self):
        self.before = totals()
        self.begun = time.monotonic()
        return self

    def __exit__(self, *_):
        self.seconds = time.monotonic() - self.begun
        self.cpu, self.written = (end - start for end, start in zip(totals(), self.before))

    def report(self, add, key, count):
        """Call add() with the processor time and the bytes for each of `count` items."""
        add(key + "_cpu", 1e6 * self.cpu / count)
        add(key + "_written", self.written / count)


class LongestWait:
    """with LongestWait(node) as wait: ...; wait.ms is the longest that another request took."""

    def __init__(self, node: Node):
        self.node, self.ms, self.stop = node, 0.0, Event()

    def ask_until_stopped(self) -> None:
        with Control(self.node.socket) as control:
            while not self.stop.wait(0.01):
                begun = time.monotonic()
                control.ask("version", SETTLE_MAX_S)
                self.ms = max(self.ms, 1e3 * (time.monotonic() - begun))

    def __enter__(self):
        self.asking = ThreadPoolExecutor().submit(self.ask_until_stopped)
        return self

    def __exit__(self, *_):
        self.stop.set()
        self.asking.result()


def is_waiting(node: Node) -> bool:
    with open("/proc/%d/stat" % node.process.pid) as file:
        return file.read().split()[2] == "S"


def settle(f: Federation, quiet_s: float = 0.05, share: float = 0.02) -> None:
    """Wait until the daemons have used less than that share of a core for that long."""
    def seconds() -> float:
        return sum(task_seconds(node.process.pid) for node in f.running())

    for _ in range(int(SETTLE_MAX_S / quiet_s)):
        before = seconds()
        time.sleep(quiet_s)
        if seconds() - before < share * quiet_s and all(map(is_waiting, f.running())):
            return
    check(False, "the daemons keep working")


def busy_seconds():
    """Return the processor time of all programs, plus the time that a hypervisor has taken."""
    with open("/proc/stat") as file:
        user, nice, system, _, _, _, _, stolen = map(int, file.readline().split()[1:9])
    return (user + nice + system + stolen) / TICKS


class OtherWork(Usage):
    """with OtherWork() as other: ...; other.cores is the mean load from other programs."""

    def __enter__(self):
        self.busy = busy_seconds()
        return super().__enter__()

    def __exit__(self, *_):
        super().__exit__()
        self.cores = max(0, busy_seconds() - self.busy - self.cpu) / self.seconds
