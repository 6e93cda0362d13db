# SPDX-License-Identifier: MPL-2.0
"""A fixed limit may refuse, or shorten a list and say so.  It never changes a result silently."""

import os

from applying import approve, linked, record, sign_up
from dated import Dated
from dissolve_test import offers
from erase_reach_test import remains
from federation import HEARD, MENDED, Federation, check, main
from restores import alarm, go_back, recover, save


def add_all(node, members):
    results = node.ask("members.apply", ops=[{"op": "put", "fields": x} for x in members])
    return [result["id"] for result in results["results"]]


def join_idle(f, count):
    """Enroll chapters that never start, and return their codes."""
    return [f.join("c%d" % i, listen=False, start=False).code for i in range(count)]


def refused(node, words, *args):
    code, out, error = node.ctl(*args, check=False)
    check(code != 0 and words in error, (code, out, error))


def test_a_merge_drops_no_chapter():
    with Federation() as f:
        hq, codes = f.hq, join_idle(f, 9)
        keep = sign_up(hq, "Ida Graf", " ".join(codes[:5]))
        other = sign_up(hq, "Ida Graf", " ".join(codes[4:]), email="ida@example.org")
        refused(hq, "more than 8 chapters", "members", "merge", keep, other)
        hq.ctl("members", "edit", other, "applies_to=" + " ".join(codes[4:8]))
        hq.ctl("members", "merge", keep, other)
        check(record(hq, keep)["applies_to"].split() == codes[:8], record(hq, keep))


if __name__ == "__main__":
    main(test_a_merge_drops_no_chapter)
