# SPDX-License-Identifier: MPL-2.0
"""Find the programs of earlier releases, and upgrade nodes that run them.

Only the last release runs beside today's programs.  A case about an older one writes data with it,
and then upgrades every node."""

import filecmp
import os
import subprocess

from federation import BIN, check
from skips import EXIT_SKIPPED, not_applicable, skip

BUILDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "former")
RELEASES = ("1.9.0", "1.8.0", "1.0.0")
LAST, OLDEST = RELEASES[0], RELEASES[-1]


def former_programs(version=LAST):
    """Return the directory that tests/former builds, or for the last release the one that
    CHAPTERD_FORMER names.  If this run cannot have the release, record why and return None."""
    if version != LAST and os.environ.get("CHAPTERD_LAST_RELEASE_ONLY"):
        not_applicable("this run does not build version " + version)
        return None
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


def releases_before_last():
    """Return the directories of those that this run has."""
    return [directory for version in RELEASES[1:] if (directory := former_programs(version))]


def restart(node, programs=BIN):
    node.stop()
    node.bin = programs
    node.start()


def upgrade_all(federation):
    """Stop all nodes, and start them with today's programs, HQ first."""
    federation.bin = BIN
    for node in federation.running():
        node.stop()
    for node in federation.nodes.values():
        restart(node)
