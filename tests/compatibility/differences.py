# SPDX-License-Identifier: MPL-2.0
"""Read the list of the cases that may fail."""

import os
import sys

FILE = "tests/compatibility/differences.txt"
REASONS = {"text", "corrected", "accepted", "removed"}


def read():
    """Return the cases by their check.  Exit if any line of the file is wrong."""
    listed = {}
    path = os.path.join(os.path.dirname(os.path.abspath(__file__)), os.path.basename(FILE))
    with open(path, encoding="utf-8") as file:
        for number, line in enumerate(file, 1):
            if line.startswith("#") or not line.strip():
                continue
            words = line.split(maxsplit=3)
            if len(words) < 4:
                sys.exit(f"{FILE}:{number}: expected CHECK CASE REASON EXPLANATION")
            check, case, reason, _ = words
            if reason not in REASONS:
                sys.exit(f"{FILE}:{number}: the reason must be one of {sorted(REASONS)}")
            listed.setdefault(check, []).append(case)
    return listed
