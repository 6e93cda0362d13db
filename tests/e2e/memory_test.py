# SPDX-License-Identifier: MPL-2.0
"""A chapter gives back the memory of a search and of a backup, so that a host can run many."""

import re
from pathlib import Path

from dated import Dated
from federation import SLOW, check, main

MEMBERS = 10000
IDLE_S = 10  # SEARCH_INDEX_OTHERS_IDLE_MS


def mapped(node):
    """Return the resident bytes of the data file."""
    maps = Path("/proc/%d/smaps" % node.process.pid).read_text()
    return 1024 * int(re.search(r"/data\.mdb\n.*?^Rss: +(\d+)", maps, re.M | re.S)[1])


def position(node, **arguments):
    """Search, and return a text that changes when the index is built again."""
    return node.ask("members.find", brief=True, limit=0, **arguments)["position"]


def test_a_search_and_a_backup():
    with Dated() as f:
        fr = f.join("fr", listen=False)
        f.hq.apply([{"op": "put", "fields": {"name": "Member %d" % i}} for i in range(MEMBERS)])
        fr.add(name="Own")
        f.agree()
        f.hq_has_all()
        f.hurry_to(f.now() + 3 * IDLE_S)  # the memory of the first sync is given back

        before = fr.private_memory()
        everyone, own, at_hq = position(fr), position(fr, chapter="fr"), position(f.hq)
        index = fr.private_memory() - before
        f.hurry_to(f.now() + IDLE_S + 2)
        check(position(fr, chapter="fr") == own and position(f.hq) == at_hq, "an index is lost")
        if SLOW == 1:  # sanitizers keep freed memory
            kept = fr.private_memory() - before
            check(kept < index / 2, "%d of the index's %d bytes are kept" % (kept, index))
        check(position(fr) != everyone, "the index of the other chapters is kept")
        check(fr.ask("members.find", limit=0)["found"] == MEMBERS + 1, "the new index is complete")

        searched = mapped(fr)
        fr.ctl("backup", str(Path(f.dir, "backup")))
        check(mapped(fr) < searched, "%d bytes of the data file are resident" % mapped(fr))


if __name__ == "__main__":
    main(test_a_search_and_a_backup)
