# SPDX-License-Identifier: MPL-2.0
"""Report checks that could not run.

A test that skips anything ends with exit code 77, which ctest reports as "Skipped".  With CI=true
it fails instead.  tests/skips.h does the same for tests written in C."""

import os
import sys

EXIT_SKIPPED = 77

skipped = []  # the reason of each skip so far
inapplicable = []


def skip(reason):
    """Record that a package, a privilege, a kernel feature or git's history is missing."""
    skipped.append(reason)
    print("skipped: " + reason, flush=True)


def not_applicable(reason):
    """Record that a case makes no sense in this kind of run, and return.

    This is not a skip.  Use it only where installing something or being root would not help."""
    inapplicable.append(reason)
    print("not applicable: " + reason, flush=True)


def finish(failed=False):
    """End the test.  A failure takes precedence over a skip."""
    if skipped and os.environ.get("CI") == "true":
        print("FAILED  a skip is a failure when CI=true", flush=True)
        failed = True
    sys.exit(1 if failed else EXIT_SKIPPED if skipped else 0)


def skip_all(reason):
    """Skip the whole test and exit."""
    skip(reason)
    finish()
