# SPDX-License-Identifier: MPL-2.0
"""Fake clocks for the tests, the benchmarks and the demo.

clocks.c is preloaded into a daemon.  It shifts clock_gettime(), but the times of files stay
real.  A daemon that saw a shifted birth time would take its directory for a copy."""

import os
import struct

from sanitizers import preload_options


def set_clock(path, wall=0, boot=0, monotonic=0):
    """Put each clock that many seconds ahead. A daemon that is running sees the change."""
    page = os.open(path, os.O_WRONLY | os.O_CREAT, 0o644)
    os.write(page, struct.pack("iii", int(wall), int(boot), int(monotonic)))
    os.close(page)


def clock_environment(bin_directory, path):
    """Return the variables with which a program uses the clocks in that file."""
    return {"LD_PRELOAD": os.path.abspath(os.path.join(bin_directory, "libclocks.so")),
            "CLOCKS_PAGE": os.path.abspath(path), "ASAN_OPTIONS": preload_options()}


def clock_prefix(bin_directory, path):
    """Return the same variables as the first words of a command."""
    return ["env", *map("=".join, clock_environment(bin_directory, path).items())]
