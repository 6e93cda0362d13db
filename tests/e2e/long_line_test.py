#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""`join` and `doctor` do not mistake a long round trip for a blocked port, nor the reverse."""

import time

import skips
from doctor_test import outside
from federation import check, main, wait_until
from network import MISSING, Networked


def test_join_waits_for_a_slow_handshake():
    """The handshake takes longer than the 15 s that `join` allows on a fast line."""
    with Networked() as f:
        line = f.add_line("ml", round_trip_s=4)
        ml = f.join("ml", listen=False, start=False)
        line.set()
        ml.start().wait_roster()


def test_doctor_shows_a_late_result():
    with Networked() as f:
        line = f.add_line("ml")
        ml = f.join("ml", start=False)
        line.set(round_trip_s=2)
        ml.start()
        wait_until(ml.has_roster, 120, "ml has HQ's roster", pause=0.5)
        asked = time.monotonic()
        found = outside(ml)
        check(found["ok"] and "run doctor again in a minute" in found["text"], found)
        time.sleep(max(0, asked + 62 - time.monotonic()))
        found = outside(ml)
        check(found["ok"] and "hq can reach both ports" in found["text"], found)


def test_doctor_notices_a_silent_second_port():
    with Networked() as f:
        line = f.add_line("ml")
        ml = f.join("ml")
        line.block(lambda port: port == ml.port + 1)
        f.all_linked()

        def result():
            found = outside(ml)
            check("both ports of this node" not in found["text"], found)
            return not found["ok"] and found

        found = wait_until(result, 150, "doctor reports the second port", pause=1)
        check(str(ml.port + 1) in found["text"], found)


if __name__ == "__main__":
    if MISSING:
        skips.skip_all(MISSING)
    main(test_join_waits_for_a_slow_handshake, test_doctor_shows_a_late_result,
         test_doctor_notices_a_silent_second_port)
