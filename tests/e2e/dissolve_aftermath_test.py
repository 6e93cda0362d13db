# SPDX-License-Identifier: MPL-2.0
"""Commands tell the truth during and after a dissolution, and a file carries its purge."""

import os

from dissolve_test import fill, listed, offers, progress, settle
from erase_reach_test import remains, transfer, when_done
from federation import MENDED, Federation, check, main, wait_until


def hand_over(f, lu):
    """Dissolve the suspended chapter be into lu, which is full at first."""
    hq = f.hq
    hq.ctl("chapters", "suspend", "be")
    _, out, error = hq.ctl("chapters", "dissolve", "be", "--into", "lu")
    check("chapters resume be" in out and "tiers preset minimal" in out, out)
    check("dissolve be --into lu --wait" in error, "the command to follow it purges nobody")
    offers(lu, 2)

    hq.ctl("chapters", "edit", "lu", "--records-max", "5")
    f.agree()
    lu.ctl("members", "transfers", "accept", "all", check=False)
    progress(f, "be", lambda r: "edit lu --records-max" in r["remedy"], "the limit is named")
    hq.ctl("chapters", "edit", "lu", "--records-max", "100")
    hq.ctl("chapters", "dissolve", "be", "--again")
    offers(lu, 1)

    hq.ctl("chapters", "suspend", "lu")
    progress(f, "be", lambda r: "resume lu" in r["remedy"], "the suspension is named")
    hq.ctl("chapters", "resume", "lu")
    lu.stop()
    lu.start()
    f.agree()
    lu.ctl("members", "transfers", "accept", "all")
    progress(f, "be", lambda r: r["missing"] == ["fr"], "only fr is missing")


def test_after_a_dissolution():
    with Federation() as f:
        hq, be, lu, fr = f.hq, f.join("be"), f.join("lu"), f.join("fr")
        be.ctl("tiers", "preset", "minimal")
        (old,) = fill(be, "Ysebaert")
        moved, stranger = fill(fr, "Quennevat", "Zwaenepoel")
        settle(f)
        transfer(fr, be, moved)
        settle(f)
        del f.nodes["be"]
        be.stop()
        fr.stop()
        hand_over(f, lu)

        status = hq.ctl("status")[1]
        check(status.count(" dissolved ") == 1 and "revoked" not in status, status)
        check("be" not in [peer["chapter"] for peer in hq.status()["peers"]], "be is no peer")
        check("HQ has dissolved be" in hq.ctl("explain", "be")[1], "explain says so")
        check(" of 3 feeds" in hq.ctl("check", check=False)[1], "check does not expect be")
        history = hq.ctl("members", "history", old)[1]
        check("member of be, which is dissolved" in history, history)

        # A chapter without a network learns of the purge from a file.
        path = os.path.join(f.dir, "hq.feeds")
        hq.ctl("feeds", "export", path)
        hq.stop()
        lu.stop()
        fr.start()
        check(listed(fr, "be"), "fr has missed the dissolution")
        fr.ctl("feeds", "import", path)
        wait_until(lambda: not listed(fr, "be"), MENDED, "the file purges the members")
        hq.start()
        lu.start()

        for member in (stranger, moved):
            fr.ctl("members", "erase", member, check=False)
        report = when_done(fr, stranger)
        check(report["clean"] and len(remains(report, "dissolved")) == 1, report)
        (later,) = remains(when_done(fr, moved), "later_chapter")
        check(later["id"] == listed(lu, "lu")["Quennevat"]["id"], later)
        check(not when_done(lu, later["id"])["clean"], "the computer of be still has her")


if __name__ == "__main__":
    main(test_after_a_dissolution)
