# SPDX-License-Identifier: MPL-2.0
"""The helpers with which other tests wait neither return early nor wait for real timers."""

import time

from dated import ROUND_S, Dated
from federation import Failed, check, main
from proxy import Proxied


def fails(wait):
    try:
        wait()
    except Failed as failed:
        return str(failed)
    raise Failed("the wait returned")


def test_hq_has_all_waits_for_a_change_that_hq_has_not_heard_of():
    with Proxied(seed=1) as f:
        f.proxy.label = "fr"
        fr = f.join("fr", listen=False)
        fr.add(name="Ann")
        f.hq_has_all()
        f.proxy.hold("fr", "up")
        fr.add(name="Bob")
        check("'fr'" in fails(lambda: f.hq_has_all(0.2)), "the failure names the chapter")
        f.proxy.release()
        f.hq_has_all()
        check(f.hq.ask("counts")["memberships"] == 2, "HQ has both members")


def test_skipped_time_counts_for_the_daemons_and_for_the_limit():
    with Dated(begins=None) as f:
        begun = time.monotonic()
        f.hurry_to(f.now() + ROUND_S)
        check(f.skipped > 0, "no time was skipped in %.0f s" % (time.monotonic() - begun))
        check(f.hq.ask("status")["node"]["uptime_seconds"] >= ROUND_S, "HQ's clock has moved")
        check("never" in fails(lambda: f.hurry_until(lambda: False, 5, "never")), "the limit")


if __name__ == "__main__":
    main(test_hq_has_all_waits_for_a_change_that_hq_has_not_heard_of,
         test_skipped_time_counts_for_the_daemons_and_for_the_limit)
