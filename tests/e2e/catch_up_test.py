# SPDX-License-Identifier: MPL-2.0
"""A node that has missed very many changes pays for those, and not for the whole feed."""

import os
import random
import uuid

from federation import MENDED, Federation, check, main, wait_until

MEMBERS = 280000
MISSED = MEMBERS // 10  # more than one turn validates, but not more than one turn stores
BATCH = 4000


def rename(node, numbers, word):
    """The first member changes twice, so that the changes cannot be sent in steps (R12.20)."""
    ops = [{"op": "put", "id": str(uuid.UUID(int=number + 1)), "fields": {"name": f"{word} {at}"}}
           for at, number in enumerate([numbers[0], *numbers])]
    for at in range(0, len(ops), BATCH):
        reply = node.ask("members.apply", 60, brief=True, ops=ops[at:at + BATCH])
        check(not reply["failed"], reply)


def file_size(node):
    return os.path.getsize(os.path.join(node.dir, "db", "data.mdb"))


def test_catching_up_costs_what_was_missed():
    draw = random.Random(1)
    with Federation() as f:
        f.hq.ask("chapters.edit", chapter="hq", records_max=2 * MEMBERS)
        rename(f.hq, range(MEMBERS), "First")
        be = f.join("be", listen=False)
        f.agree(2 * MENDED, origins=2)
        be.stop()
        size = file_size(be)

        rename(f.hq, draw.sample(range(MEMBERS), MISSED), "Later")
        be.start()
        f.agree(2 * MENDED)
        work = be.counters()
        check(work["snapshots_applied"] == 0, f"be copied the feed: {work}")
        check(MISSED <= work["changes_applied"] < MISSED + 100, work)
        be.stop()

        # One turn with so many changes would keep other requests waiting.  The feed is copied in
        # slices instead, and its space is given back.
        rename(f.hq, draw.sample(range(MEMBERS), MEMBERS // 5), "Again")
        be.start()
        f.agree(2 * MENDED)
        check(be.counters()["snapshots_applied"] == 1, be.counters())
        wait_until(lambda: file_size(be) < 1.1 * size, 2 * MENDED, "be gives the space back", 0.2)
        be.ctl("verify")


if __name__ == "__main__":
    main(test_catching_up_costs_what_was_missed)
