# SPDX-License-Identifier: MPL-2.0
"""Find the programs of earlier releases, for the tests of upgrades."""

import filecmp
import os
import subprocess

from federation import BIN, check
from skips import EXIT_SKIPPED, skip

BUILDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "former")
RELEASES = ("1.9.0", "1.8.0", "1.0.0")
LAST, OLDEST = RELEASES[0], RELEASES[-1]


def former_programs(version=LAST):
    """Return the directory that tests/former builds, or for the last release the one that
    CHAPTERD_FORMER names.  If this run cannot have the release, record why and return None."""
    directory = version == LAST and os.environ.get("CHAPTERD_FORMER")
    if not directory:
        built = subprocess.run([BUILDER, version], stdout=subprocess.PIPE, text=True)
        if built.returncode == EXIT_SKIPPED:
            skip(built.stdout.strip())
            return None
        check(built.returncode == 0, "tests/former could not build version " + version)
        directory = built.stdout.strip()
    check(not filecmp.cmp(os.path.join(directory, "chapterd"), os.path.join(BIN, "chapterd")),
          directory + " has the programs under test, not those of a former version")
    return directory


def each_release():
    """Return {version: directory} for the releases that this run has."""
    return {version: directory for version in RELEASES if (directory := former_programs(version))}
