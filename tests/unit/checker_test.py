# SPDX-License-Identifier: MPL-2.0
"""proto/check_certificate.py takes the example, and refuses it with any byte changed."""

import functools
import os
import re
import sys

PROTO = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "proto")
sys.path.insert(0, PROTO)

import check_certificate as checker  # noqa: E402

checker.is_signed = functools.cache(checker.is_signed)
with open(os.path.join(PROTO, "vectors", "certificate.hex"), encoding="utf-8") as file:
    good = bytes.fromhex("".join(re.findall(r"^ *([0-9a-f]+)(?: +#.*)?$", file.read(), re.M)))
assert "9 memberships when 2027-07-01 began; 1 of 2 chapters signed" in checker.check(good)
for at in range(len(good)):
    try:
        checker.check(good[:at] + bytes([good[at] ^ 1 << at % 8]) + good[at + 1:])
    except ValueError:
        continue
    sys.exit("taken with byte %d changed" % at)
