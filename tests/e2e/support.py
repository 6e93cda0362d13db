# SPDX-License-Identifier: MPL-2.0
"""Small helpers for any end-to-end test.  Import these instead of another test's."""

import os
import time

from federation import check


def equal(found, wanted):
    """Fail unless the two values are equal, and show both."""
    check(found == wanted, "%.1500r instead of %.1500r" % (found, wanted))


def write(federation, name, content, age_s=0):
    """Write a file into the federation's directory, and return its path.

    The content is bytes, or a text that is saved as UTF-8 with its own line ends.  The importer
    compares a file's time with the members' edits, so age_s dates the file back."""
    path = os.path.join(federation.dir, name)
    with open(path, "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())
    os.utime(path, (time.time() - age_s,) * 2)
    return path
