# SPDX-License-Identifier: MPL-2.0
"""Options of the address sanitizer for the processes that a test starts."""

import os

SLOW = float(os.environ.get("CHAPTERD_TEST_SLOWNESS", "1"))  # multiplies the tests' timeouts
QUARANTINE_MB = 16
# The memory that the sanitizer itself needs after limit_quarantine(), in bytes.
SANITIZER_MEMORY = 0 if SLOW == 1 else 3 * QUARANTINE_MB * 1e6


def options_with(option):
    return ":".join(filter(None, [os.environ.get("ASAN_OPTIONS"), option]))


def preload_options():
    """The sanitizer refuses to start after a library in LD_PRELOAD unless it has these options."""
    return options_with("verify_asan_link_order=0")


def limit_quarantine(megabytes=QUARANTINE_MB):
    """Call this before starting daemons whose memory the test measures.

    By default the sanitizer keeps 256 MB of freed memory, with an overhead that depends on the
    sizes of the blocks.  That is more than the limits under test, and a faster machine fills more
    of it."""
    os.environ["ASAN_OPTIONS"] = options_with("quarantine_size_mb=%d" % megabytes)
