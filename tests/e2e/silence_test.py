# SPDX-License-Identifier: MPL-2.0
"""Links that go silent, one way or both: who is cut off says so, the others go on, and all agree
again afterwards."""

import os
import time

from federation import HEARD, MENDED, check, main, wait_until
from proxy import Proxied
from skips import not_applicable

SEED = int(os.environ.get("CHAPTERD_TEST_SEED", "20260101"))


def peer(node, code):
    return next(p for p in node.status()["peers"] if p["chapter"] == code)


def feed(node, code):
    return next(x for x in node.status()["feeds"] if x["chapter"] == code)


def cut_for_a_while(f, fr, lu, ways, seconds, stale):
    """lu's links are held; all write; then all are let go.  That a feed is stale shows after 90 s;
    before, lu's status tells since when nobody was heard."""
    before = {n.code: n.feeds() for n in (lu, fr)}
    f.proxy.hold("lu", *ways)
    begun = time.monotonic()
    for n in range(10):
        for node in (f.hq, fr, lu):
            check(node.add(name="%s %d" % (node.code, n), country="LU")["ok"],
                  node.code + " writes")
    # the others agree without lu, which has nothing of it or says that it lacks it
    f.agree(nodes=[f.hq, fr], without=["lu"])
    if "down" in ways:
        check(feed(lu, "fr")["seq"] == before["lu"]["fr"][1], "lu heard through a held link")
    if "up" in ways:
        check(feed(fr, "lu")["seq"] == before["fr"]["lu"][1], "fr heard through a held link")

    def says_so():
        status = lu.status()
        return (all(p["state"] != "up" or (p["last_seen_seconds"] or 0) >= 10
                    for p in status["peers"] if p["dialled"])
                or status["node"]["state"] in ("alone", "catching-up")
                or any(x["state"] in ("stale", "behind") for x in status["feeds"]
                       if x["chapter"] != "lu"))

    wait_until(says_so, 90, "lu's status tells that nobody is heard", 0.2)
    took = time.monotonic() - begun
    while time.monotonic() < begun + seconds:
        time.sleep(0.5)
        for node in (f.hq, fr, lu):
            check(node.add(name="meanwhile", country="LU")["ok"], node.code + " writes")
    status = lu.status()
    print("        held %s: after %.0f s lu is %s; %s; %s" % (
        "+".join(ways), took, status["node"]["state"],
        ", ".join("%s %s %ss" % (p["chapter"], p["state"], p["last_seen_seconds"])
                  for p in status["peers"]),
        ", ".join("%s %s" % (x["chapter"], x["state"]) for x in status["feeds"])))
    if stale:
        for at, of in ((lu, "fr"), (lu, "hq"), (f.hq, "lu"), (fr, "lu")):
            check(feed(at, of)["state"] in ("stale", "behind"), "%s at %s is %s" % (
                of, at.code, feed(at, of)["state"]))
        check(status["node"]["state"] != "ok", "lu hears nobody, and its state is ok:\n" +
              lu.ctl("status", check=False)[1])
        check([a["code"] for a in status["alarms"]] == ["hq-offline"], status["alarms"])
    text = lu.ctl("status")[1]
    check("fr" in text and "hq" in text, text)
    f.proxy.release()
    f.agree(40)
    f.verify_all()
    for node in f.running():
        wait_until(lambda: node.status()["node"]["state"] == "ok", HEARD, node.code + " is ok")
    with open(fr.log) as log:
        lost = [line for line in log if "link_down" in line]
    if stale:  # after this long, fr has rightly given up the connection from lu
        lost = [line for line in lost if " peer=lu " not in line]
    check(not lost, "fr lost a connection: %s" % lost)


def links_held(*ways, seconds=16, stale=False):
    with Proxied(SEED) as f:
        f.proxy.label = "fr"
        fr = f.join("fr")
        f.agree()
        wait_until(lambda: peer(fr, "hq")["state"] == "up" and
                   f.proxy.live("fr") == [f.hq.port, f.hq.port + 1], MENDED,
                   "fr's links to HQ stand")
        f.proxy.label = "lu"  # whoever dials from here on
        lu = f.join("lu", listen=False)
        f.agree()
        # hello and beats of both ways, so that the states are the settled ones
        f.all_current([lu])
        cut_for_a_while(f, fr, lu, ways, seconds, stale)


def test_link_held_in_both_directions():
    links_held("up", "down")


def test_link_held_towards_the_chapter():
    links_held("down")


def test_link_held_from_the_chapter():
    links_held("up")


def test_link_held_until_stale():
    if not os.environ.get("CHAPTERD_TEST_LONG"):
        not_applicable("this case takes two minutes and runs with CHAPTERD_TEST_LONG=1")
        return
    links_held("up", "down", seconds=95, stale=True)


def test_a_router_forgets_its_connections():
    """Nobody is told; new ones pass.  The subscription is not left to find that out by itself.
    Meanwhile qc still receives HQ's events, but nothing from qc arrives."""
    with Proxied(SEED) as f:
        ports = [f.hq.port, f.hq.port + 1]
        for code in ("lu", "qc"):
            f.proxy.label = code
            f.join(code, listen=False)
            wait_until(lambda: f.proxy.live(code) == ports, MENDED, code + "'s link stands")
        f.agree()
        f.proxy.label = "after"
        f.proxy.hold("lu", "up", "down")
        f.proxy.hold("qc", "up")

        def both_are_back():
            check(f.hq.add(name="meanwhile")["ok"], "HQ writes")
            return f.proxy.live("after").count(f.hq.port) == 2

        wait_until(both_are_back, 95, "lu and qc dial again", 2)
        wait_until(lambda: f.proxy.live("after") == sorted(2 * ports), 3, "both subscribe again")
        check(f.hq.add(name="Ann")["ok"], "HQ writes")
        f.agree()
        f.all_current([f.nodes["lu"], f.nodes["qc"]])


if __name__ == "__main__":
    main(test_link_held_in_both_directions, test_link_held_towards_the_chapter,
         test_link_held_from_the_chapter, test_link_held_until_stale,
         test_a_router_forgets_its_connections)
