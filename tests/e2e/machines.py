# SPDX-License-Identifier: MPL-2.0
"""A Dated federation in which each node has a machine of its own (machine.c)."""

import os
import re
import tempfile

from dated import Dated
from federation import BIN, HEARD


def written(node):
    """List the held files that a node has made, as (is a base, bytes)."""
    with open(node.log) as log:
        found = re.findall(r"event=held_written base=(\d) bytes=(\d+)", log.read())
    return [(kind == "1", int(size)) for kind, size in found]


class Machines(Dated):
    """To let two nodes share a machine, set f.machines[code] to the other's code."""

    def __init__(self, *args, **options):
        super().__init__(*args, **options)
        self.machines = {}

    def run_under(self, node):
        library = os.path.abspath(os.path.join(BIN, "libmachine.so"))
        words = [word + ":" + library if word.startswith("LD_PRELOAD=") else word
                 for word in super().run_under(node)]
        return [*words, "TEST_MACHINE=" + self.machines.get(node.code, node.code)]

    def all_held(self, *nodes):
        """Wait until each holder of these nodes (all that run) has their newest state."""
        def is_held(node):
            held = node.status()["node"]["held"]
            return held["current"] and len({x["time"] for x in held["holders"]}) == 1

        self.hurry_to(self.now() + 1)  # a node looks at its feeds once a second
        self.hurry_until(lambda: all(map(is_held, nodes or self.running())), 4 * HEARD,
                         "the backups are held")

    def fetch(self, holder, code, *options):
        """Save a held file, and return its path."""
        path = os.path.join(tempfile.mkdtemp(dir=self.dir), code + ".backup")
        holder.ctl("chapters", "backup", code, path, *options)
        return path

    def opened(self, holder, code, *options):
        """Return the bytes of the store that a held file restores."""
        path = self.fetch(holder, code, *options)
        self.daemon("restore", path, "--dir", path + ".d")
        with open(path + ".d/db/data.mdb", "rb") as store:
            return store.read()
