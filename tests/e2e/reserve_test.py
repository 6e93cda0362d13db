# SPDX-License-Identifier: MPL-2.0
"""The space that a chapter reserves under its size limit (PROTOCOL.md, R23.1)."""

from api import equal
from federation import Federation, main


def test_the_settings_take_no_members_place():
    """Under a small limit they do, because a year's tallies need the reserve."""
    with Federation() as f:
        for code, limit, members in ("fr", 200, 180), ("lu", 130, 116), ("de", 100, 88):
            node = f.join(code, token=f.invite(code, "--records-max", str(limit)))
            node.ctl("members", "year", "grace_days=7")
            results = node.apply([{"op": "put", "fields": {"name": "M"}}] * limit)
            equal(sum(result["ok"] for result in results), members)


if __name__ == "__main__":
    main(test_the_settings_take_no_members_place)
