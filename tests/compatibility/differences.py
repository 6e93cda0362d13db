# SPDX-License-Identifier: MPL-2.0
"""Read the list of the cases that may fail."""

import os
import sys

from former import LAST, RELEASES

FILE = "tests/compatibility/differences.txt"
REASONS = {"text", "corrected", "accepted"}
REASONS_BEFORE_LAST = REASONS | {"released"}


def read(version):
    """Return the cases of a release by their check.  Exit if any line of the file is wrong."""
    listed = {}
    path = os.path.join(os.path.dirname(os.path.abspath(__file__)), os.path.basename(FILE))
    with open(path, encoding="utf-8") as file:
        for number, line in enumerate(file, 1):
            if line.startswith("#") or not line.strip():
                continue
            words = line.split(maxsplit=4)
            if len(words) < 5 or words[0] not in RELEASES:
                sys.exit(f"{FILE}:{number}: expected VERSION CHECK CASE REASON EXPLANATION")
            release, check, case, reason, _ = words
            reasons = REASONS if release == LAST else REASONS_BEFORE_LAST
            if reason not in reasons:
                sys.exit(f"{FILE}:{number}: the reason must be one of {sorted(reasons)}")
            if release == version:
                listed.setdefault(check, []).append(case)
    return listed
