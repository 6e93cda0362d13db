# SPDX-License-Identifier: MPL-2.0
"""A federation whose clocks the test moves (clocks.c), so that its days are the same at each run."""

import datetime
import os
import time
from unittest import mock

from clocks import clock_environment, clock_prefix, set_clock
from federation import BIN, HEARD, Federation, wait_until


def seconds_of(moment):
    """Of "2031-07-01" or "2031-07-01 00:00:05", in UTC."""
    return datetime.datetime.fromisoformat(moment).replace(tzinfo=datetime.timezone.utc).timestamp()


class Dated(Federation):
    """with Dated() as f: ...; f.pass_to("2031-07-01"); f.signed("2031-07-01")"""

    def __init__(self, name="Testing Society", begins="2031-06-20 12:00"):
        super().__init__(name)
        self.ahead = int(seconds_of(begins) - time.time())
        self.passed = 0
        self.wrong = {}  # code -> seconds

    def write_clock(self, code):
        path = os.path.join(self.dir, code + ".clock")
        set_clock(path, wall=self.ahead + self.wrong.get(code, 0), boot=self.passed)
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
        step = int(seconds_of(moment) - time.time()) + 1 - self.ahead
        self.ahead += step
        self.passed += step
        for code in reversed(self.nodes):  # HQ last: it opens the day
            self.write_clock(code)

    def set_wrong(self, code, seconds):
        """That node's wall clock jumps."""
        self.wrong[code] = seconds
        self.write_clock(code)

    def signed(self, date, missing=(), at=None):
        """The day at a node (HQ), once it is open and exactly those are missing."""
        def there():
            self.hq.ask("version")  # a turn, in which it looks at its clock
            day = (at or self.hq).ask("days.show", date=date)
            return day if day["opened"] and day["missing"] == sorted(missing) else None

        return wait_until(there, HEARD, "the tallies of " + date, 0.05)
