#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure each step of the year in tests/e2e/big_year.py.

Meanwhile, every node is asked for its status up to ten times a second.  A line has the longest wait
for such an answer, and the processor time of all daemons and commands.  With several sizes, a last
table compares the processor times with those of the first.  CHAPTERD_BIN names another build."""

import argparse
import contextlib
import os
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

import big_year  # noqa: E402
from control import Control  # noqa: E402
from federation import Failed, Node  # noqa: E402
from usage import Usage  # noqa: E402

PAUSE_S = 0.1
REST_FACTOR = 10  # answers that are always slow must not become a large part of the work


class StatusWait:
    """with StatusWait(node) as wait: ...; wait.seconds is the longest that a status took.

    A daemon that is stopped or has yet to open its socket keeps nobody waiting."""

    def __init__(self, node: Node):
        self.node, self.seconds, self.stop = node, 0.0, threading.Event()
        self.thread = threading.Thread(target=self.run)

    def time_one(self, control: Control) -> float:
        process, begun = self.node.process, time.monotonic()
        control.send("status")
        while not control.receive(PAUSE_S):
            if self.node.process is not process or not is_listening(self.node):
                control.close()
                return 0
        return time.monotonic() - begun

    def run(self) -> None:
        times = [0.0]
        with Control(self.node.socket) as control:
            while not self.stop.wait(max(PAUSE_S, REST_FACTOR * min(times[-3:]))):
                if is_listening(self.node):
                    times.append(self.time_one(control))
        self.seconds = max(times)

    def __enter__(self) -> "StatusWait":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop.set()
        self.thread.join()


def is_listening(node: Node) -> bool:
    with open("/proc/net/unix") as sockets:
        return node.socket in sockets.read()


def measure(people: int) -> dict[str, float]:
    """Return the processor seconds of each step."""
    costs = {}
    print(f"{f'{people} people':<22}{'elapsed':>10}{'processor':>12}   longest wait")
    with big_year.founded(people) as year:
        for step in big_year.STEPS:
            own = time.process_time()
            with Usage() as used, contextlib.ExitStack() as stack:
                waits = [stack.enter_context(StatusWait(node)) for node in year.f.running()]
                step(year)
            costs[step.__name__] = used.cpu - (time.process_time() - own)
            longest = max(waits, key=lambda wait: wait.seconds)
            print(f"{step.__name__:<22}{used.seconds:>8.1f} s{costs[step.__name__]:>10.2f} s"
                  f"{longest.seconds:>8.2f} s at {longest.node.code}", flush=True)
    return costs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--people", type=int, nargs="+", default=[big_year.PEOPLE])
    sizes = parser.parse_args().people
    try:
        first, *others = map(measure, sizes)
    except Failed as failure:
        sys.exit(f"failed: {failure}")
    for size, costs in zip(sizes[1:], others):
        print(f"processor time of {size} people relative to {sizes[0]}")
        for name, seconds in costs.items():
            print(f"{name:<22}{seconds / max(first[name], 0.01):>8.1f}")


if __name__ == "__main__":
    main()
