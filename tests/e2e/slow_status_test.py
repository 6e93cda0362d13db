# SPDX-License-Identifier: MPL-2.0
"""What imports and bursts of edits cost a slow line (R11.3 to R11.5), and what users are told."""

import random
import re

from federation import MENDED, SLOW, check, main, wait_until
from network import MISSING, Networked
from skips import skip

FIGURES = (r"[Ss]low connection to %s \(about \d+ kbit/s\): \d+ of \d+ changes %s \(\d+%%\), "
           r"about \d+ (s|min) remaining")
ARRIVING = 'chapterd_feed_arriving{chapter="ml"}'
dice = random.Random(1)


def members(count):
    return [{"op": "put", "fields": {"name": "N%x" % dice.getrandbits(40), "country": "ML"}}
            for _ in range(count)]


def feed(node, code):
    return node.ask("status", chapter=code)["feeds"][0]


def wait_for_feed(f, origin):
    seq = feed(origin, origin.code)["seq"]
    wait_until(lambda: all(feed(node, origin.code)["seq"] == seq for node in f.running()),
               3 * MENDED, "all have the changes of " + origin.code, 0.2)


def metrics(node):
    return node.ctl("metrics")[1].splitlines()


def report(node, subject, peer, verb):
    """Return what the node says about the transfer, if it has all figures."""
    status, why = node.ask("status"), node.ask("explain", chapter=subject)
    texts = [" ".join(notice["text"] for notice in status["notices"]), why["text"]]
    if not all(re.search(FIGURES % (peer, verb), text) for text in texts):
        return None
    return {"status": status, "why": why, "counts": node.ask("counts"),
            "check": node.json("check", "-w", "1s", check=False), "metrics": metrics(node)}


def check_calm(seen):
    why, figures = seen["why"], seen["check"]["perfdata"]
    check((why["cause"], why["cause_detail"]) == ("behind", "slow"), why)
    check(0 < why["progress"]["done"] <= why["progress"]["total"], why)
    check(why["progress"]["slow"] and why["progress"]["bytes_per_second"] < 32000, why)
    check(not [alarm for alarm in seen["status"]["alarms"] if alarm["level"] == "passing"], seen)
    check(figures["behind"] == 0 and not figures.get("undelivered"), figures)


def test_an_import_is_uploaded_once():
    if MISSING:
        return skip(MISSING)
    with Networked() as f:
        for code in ("be", "fr", "lu"):
            f.join(code)
        line = f.add_line("ml")
        ml = f.join("ml", listen=False)
        f.agree(origins=5)
        ml.stop()  # on a connection that began fast, all chunks may leave at once
        line.set(kbit=64, round_trip_s=0.3)
        ml.start()
        wait_until(lambda: [peer["state"] for peer in ml.status()["peers"]] == 4 * ["up"],
                   MENDED, "ml is connected again", 0.2)
        before, served = line.up.bytes, ml.counters()["wants_served"]
        hellos = ml.counters()["hellos"]
        ml.ask("members.apply", ops=members(4000), brief=True)

        at_ml = wait_until(lambda: report(ml, "ml", "HQ", "sent"), MENDED, "ml tells", 0.2)
        check_calm(at_ml)
        check("chapterd_delivering 1" in at_ml["metrics"], at_ml["metrics"])
        at_hq = wait_until(lambda: report(f.hq, "ml", "ml", "received"), MENDED, "HQ tells", 0.2)
        check_calm(at_hq)
        check(at_hq["counts"]["incomplete"], at_hq["counts"])
        check(ARRIVING + " 1" in at_hq["metrics"], at_hq["metrics"])
        wait_for_feed(f, ml)
        sent, served = line.up.bytes - before, ml.counters()["wants_served"] - served
        print("the import cost %d kB in %d answers" % (sent // 1000, served))
        check(sent < 300000, "%d bytes; the events for four peers take 1,300,000" % sent)
        check(served <= 2 * SLOW, "the other chapters get it from HQ, but %d were served" % served)
        hellos = ml.counters()["hellos"] - hellos
        check(hellos <= 4 * SLOW, "%d hellos, each as long as the list of chapters" % hellos)
        check(not f.hq.ask("counts")["incomplete"], "the counts are complete again")
        check(ARRIVING + " 0" in metrics(f.hq), "nothing is arriving at HQ")
        wait_until(lambda: "chapterd_delivering 0" in metrics(ml), MENDED, "ml is done", 0.2)


def test_a_first_sync_does_not_look_complete():
    if MISSING:
        return skip(MISSING)
    with Networked() as f:
        fr = f.join("fr", listen=False)
        for _ in range(3):
            fr.ask("members.apply", ops=members(4000), brief=True)
        f.agree()
        line = f.add_line("ml", kbit=80, round_trip_s=0.3)
        ml = f.join("ml", listen=False)
        check(ml.ask("counts")["incomplete"], "with the roster alone, the counts are incomplete")
        check(ml.ask("status")["node"]["state"] == "catching-up", "and the node is not ok")

        check_calm(wait_until(lambda: report(ml, "fr", "HQ", "received"), MENDED, "ml tells", 0.2))
        for command in (["counts"], ["members", "list", "--limit", "1"]):
            _, _, warning = ml.ctl(*command)
            check("incomplete" in warning or feed(ml, "fr")["members"] == 12000, command)
        line.set()  # the rest would only be waiting
        wait_for_feed(f, fr)
        _, out, warning = ml.ctl("counts")
        check(out.startswith("12000 members ") and not warning, out + warning)
        check(ml.ask("status")["node"]["progress"] is None, "nothing is under way")


def test_bursts_of_edits_do_not_queue_up():
    if MISSING:
        return skip(MISSING)
    with Networked() as f:
        fr = f.join("fr", listen=False)
        line = f.add_line("ml")
        ml = f.join("ml", listen=False)
        f.agree(origins=3)
        line.set(kbit=64, round_trip_s=0.1)
        for origin, direction in ((fr, line.down), (ml, line.up)):
            before = direction.bytes
            for put in members(600):
                origin.ask("members.apply", ops=[put])
            wait_for_feed(f, origin)
            carried = direction.bytes - before
            print("600 edits at %s cost %d kB" % (origin.code, carried // 1000))
            check(carried < 180000 * SLOW, "%d bytes; the events take 250,000" % carried)


if __name__ == "__main__":
    main(test_an_import_is_uploaded_once, test_a_first_sync_does_not_look_complete,
         test_bursts_of_edits_do_not_queue_up)
