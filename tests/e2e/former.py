# SPDX-License-Identifier: MPL-2.0
"""Find the programs of the last release, for the cases that mix versions."""

import filecmp
import os
import subprocess

from federation import BIN, check
from skips import EXIT_SKIPPED, skip

BUILDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "former")


def former_programs():
    """Return the directory that CHAPTERD_FORMER names, or else the one that tests/former builds.
    Without git's history, record a skip and return None."""
    directory = os.environ.get("CHAPTERD_FORMER")
    if not directory:
        built = subprocess.run([BUILDER], stdout=subprocess.PIPE, text=True)
        if built.returncode == EXIT_SKIPPED:
            skip(built.stdout.strip(), fails_ci=False)
            return None
        check(built.returncode == 0, "tests/former could not build the last release")
        directory = built.stdout.strip()
    check(not filecmp.cmp(os.path.join(directory, "chapterd"), os.path.join(BIN, "chapterd")),
          directory + " has the programs under test, not those of a former version")
    return directory
