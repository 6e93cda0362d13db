# SPDX-License-Identifier: MPL-2.0
"""Read the numbered steps of daemon/doc/hosting.md.

`checklist.py PAGE NUMBER` prints the commands of one step of the checklist."""

import collections
import re
import sys
import textwrap
from pathlib import Path

CHECKLIST, LOSS = "Checklist", "If the whole server is lost"

# `repeats` has the numbers of the checklist's steps that a step refers to.
Step = collections.namedtuple("Step", "repeats blocks")
# A block is a file if the text before it ends with "as `PATH`:".  Otherwise `path` is empty.
Block = collections.namedtuple("Block", "path text")


def read_step(text):
    found = re.search(r"Repeat steps? (\d+)(?: to (\d+))? of the checklist", " ".join(text.split()))
    blocks = re.findall(r"(?:as\s+`(/\S+)`:\n\n)? *```\w+\n(.*?\n) *```", text, re.S)
    return Step(range(int(found[1]), int(found[2] or found[1]) + 1) if found else (),
                [Block(path, textwrap.dedent(block)) for path, block in blocks])


def steps_of(page, heading):
    """Return the steps under a heading, by their numbers."""
    section = Path(page).read_text("utf-8").split(f"\n## {heading}\n")[1].split("\n#")[0]
    parts = re.split(r"^(\d+)\. ", section, flags=re.M)
    numbers = [int(number) for number in parts[1::2]]
    assert numbers == list(range(1, len(numbers) + 1)), numbers
    return dict(zip(numbers, map(read_step, parts[2::2])))


if __name__ == "__main__":
    for block in steps_of(sys.argv[1], CHECKLIST)[int(sys.argv[2])].blocks:
        print(block.text, end="")
