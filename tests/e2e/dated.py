# SPDX-License-Identifier: MPL-2.0
"""A federation whose clocks the test moves (clocks.c), so that its days are the same at each run."""

import datetime
import glob
import math
import os
import time
from unittest import mock

from clocks import clock_environment, clock_prefix, set_clock
from federation import BIN, HEARD, SLOW, Federation, check, wait_until

ROUND_S = 30
DAY_S = 86400


def seconds_of(moment):
    """Of "2031-07-01" or "2031-07-01 00:00:05", in UTC."""
    return datetime.datetime.fromisoformat(moment).replace(tzinfo=datetime.timezone.utc).timestamp()


def seconds_until(moment):
    """Round up, so that a clock never begins in the hour or the day before that moment."""
    return math.ceil(seconds_of(moment) - time.time())


def is_idle(pid):
    """Check whether every thread of a process waits for a message or a timer."""
    try:
        for path in glob.glob("/proc/%d/task/*/stat" % pid):
            with open(path) as stat:
                if stat.read().rsplit(")", 1)[1].split()[0] != "S":
                    return False
    except OSError:  # a thread has just ended
        return False
    return True


class Dated(Federation):
    """with Dated() as f: ...; f.pass_to("2031-07-01"); f.signed("2031-07-01")

    With begins=None, the clocks start at the real time."""

    def __init__(self, name="Testing Society", begins="2031-06-20 12:00"):
        super().__init__(name)
        self.ahead = seconds_until(begins) if begins else 0
        self.passed = 0
        self.skipped = 0  # the part of passed in which the machines were awake
        self.wrong = {}  # code -> seconds

    def write_clock(self, code):
        path = os.path.join(self.dir, code + ".clock")
        set_clock(path, wall=self.ahead + self.wrong.get(code, 0), boot=self.passed,
                  monotonic=self.skipped)
        return path

    def run_under(self, node):
        return clock_prefix(BIN, self.write_clock(node.code))

    def daemon(self, *args, **options):
        """Found the federation under the test's clock, so that a lone HQ trusts its date."""
        if args[0] != "init":
            return super().daemon(*args, **options)
        with mock.patch.dict(os.environ, clock_environment(BIN, self.write_clock("hq"))):
            return super().daemon(*args, **options)

    def pass_to(self, moment):
        """Time passes, as on machines that sleep."""
        step = seconds_until(moment) - self.ahead
        self.ahead += step
        self.passed += step
        for code in reversed(self.nodes):  # HQ last: it opens the day
            self.write_clock(code)

    def await_daily_work(self):
        """A new node begins today's work after up to 5 s, and then lapses expired members."""
        self.hurry_to(self.now() + 6)

    def pass_a_day(self):
        """A day passes on machines that stay awake, so that their daily work is due."""
        self.await_daily_work()
        self.ahead += DAY_S
        self.passed += DAY_S
        self.skipped += DAY_S
        for code in reversed(self.nodes):
            self.write_clock(code)
        self.ask_all("version", self.running())

    def set_wrong(self, code, seconds):
        """That node's wall clock jumps."""
        self.wrong[code] = seconds
        self.write_clock(code)

    def now(self):
        """Return the daemons' monotonic time."""
        return time.monotonic() + self.skipped

    def skip_a_second(self):
        """Move all clocks on, if the daemons have nothing to do but wait.  No message is on its way
        then, so a busy machine makes none of them late."""
        nodes = self.running()
        if not all(is_idle(node.process.pid) for node in 2 * nodes):
            return
        self.ahead += 1
        self.passed += 1
        self.skipped += 1
        for code in self.nodes:
            self.write_clock(code)
        self.ask_all("version", nodes)  # each wakes up and looks at its timers

    def hurry_until(self, question, seconds, text):
        """Wait like wait_until(), but skip the time in which nothing happens."""
        deadline = self.now() + seconds * SLOW

        def answered():
            if answer := question():
                return answer
            check(self.now() <= deadline, "%s: not within %.0f s" % (text, seconds * SLOW))
            self.skip_a_second()
            return None

        return wait_until(answered, seconds, text, 0.015)

    def hurry_to(self, moment):
        """Wait until now() has reached that moment."""
        self.hurry_until(lambda: self.now() >= moment, moment - self.now() + HEARD, "time passes")

    def signed(self, date, missing=(), at=None):
        """The day at a node (HQ), once it is open and exactly those are missing."""
        def there():
            self.hq.ask("version")  # a turn, in which it looks at its clock
            day = (at or self.hq).ask("days.show", date=date)
            return day if day["opened"] and day["missing"] == sorted(missing) else None

        # After a long sleep, the allowance for drift makes HQ's first summary look late (R15.11).
        # The chapter's answer corrects that, so it may take two rounds.
        return self.hurry_until(there, HEARD + ROUND_S, "the tallies of " + date)
