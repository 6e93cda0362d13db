#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure chapterd on metered and slow lines, with real TCP in network namespaces.

lines.py idle                   bytes per day and processor time of 86 idle nodes
lines.py idle --nodes 500       the same for a larger federation
lines.py idle --restarting      the same while a neighbor of the metered chapter keeps restarting
lines.py idle --applications    the same if all members have joined at HQ
lines.py idle --outage HOW      the same without HQ, and then an edit and an import at 16 kbit/s
lines.py slow                   a first sync and an import at 64 kbit/s with a 600 ms round trip
lines.py poor                   a first sync at 16 kbit/s with 3 % loss and a cut every 2 minutes

In an outage, HQ's daemon is stopped, its line is silent, or it is blocked for one chapter alone.
Needs root and a release build. CHAPTERD_BIN names another build. Bytes are those of whole IP
packets. Every second chapter listens, so each chapter dials HQ and three other chapters."""

import argparse
import contextlib
import csv
import os
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from applications import route  # noqa: E402
from federation import SAMPLES, Failed, Node, check, need_descriptors, wait_until  # noqa: E402
from idle import core_seconds  # noqa: E402
from network import MISSING, Networked  # noqa: E402

DAY_S = 86400
SLOW = {"kbit": 64, "round_trip_s": 0.6}
POOR = {"kbit": 16, "round_trip_s": 0.6, "loss": 0.03}
CUT_EVERY_S, CUT_FOR_S = 120, 5
RESTART_EVERY_S = 10
PATIENCE_S = 3600
WINDOW_MINUTES = 3
STARTS_AT_ONCE = 20  # all daemons share this machine's cores


def report(what: str, value: str) -> None:
    print(f"{what:<62} {value}", flush=True)


def generate(directory: str, chapters: str, members: int) -> None:
    subprocess.run([os.path.join(SAMPLES, "generate.py"), "--chapters", chapters, "--members",
                    str(members), "--out", directory], check=True, stdout=subprocess.DEVNULL)


def prefer(pid: int) -> None:
    """Give a process's threads the processor first, as if they had a machine of their own."""
    for thread in os.listdir(f"/proc/{pid}/task"):
        with contextlib.suppress(PermissionError):
            os.setpriority(os.PRIO_PROCESS, int(thread), -20)


def populate(f: Networked, chapters: int, members: int, at_hq: bool = False) -> None:
    """Join that many chapters.  Import the sample members at the first 85, or let as many people
    apply to those."""
    with open(os.path.join(SAMPLES, "chapters.csv"), encoding="utf-8", newline="") as file:
        sampled = [row["id"] for row in csv.DictReader(file)][:chapters]
    codes = sampled + [f"c{n:03}" for n in range(chapters - len(sampled))]
    generate(os.path.join(f.dir, "samples"), ",".join(sampled), members)
    prefer(f.hq.process.pid)
    nodes = [f.join(code, listen=number % 2 == 0, start=False) for number, code in enumerate(codes)]
    for first in range(0, len(nodes), STARTS_AT_ONCE):
        batch = [node.start(wait=False) for node in nodes[first:first + STARTS_AT_ONCE]]
        f.all_answer(batch, PATIENCE_S)
        f.all_have_roster(batch, PATIENCE_S)
    if at_hq:
        route(f, sampled, members)
    for code in [] if at_hq else sampled:
        path = os.path.join(f.dir, "samples", code + ".csv")
        f.nodes[code].ctl("-t", str(PATIENCE_S), "import", path, "--apply", timeout=PATIENCE_S)
    wait_all_current(f)
    f.hq_has_all(PATIENCE_S)


def positions(node: Node) -> dict[str, int]:
    return {feed["chapter"]: feed["seq"] for feed in node.ask("status", 60)["feeds"]}


def is_current(node: Node, wanted: dict[str, int]) -> bool:
    feeds = node.ask("status", 60)["feeds"]
    return ({feed["chapter"]: feed["seq"] for feed in feeds} == wanted
            and all(feed["state"] == "current" for feed in feeds))


def wait_all_current(f: Networked) -> None:
    """Ask one node at a time, because the answers of hundreds of nodes are large."""
    for node in f.running():
        wait_until(lambda: is_current(node, positions(f.hq)), PATIENCE_S,
                   f"all feeds are current at {node.code}", pause=0.5)


# --- idle ---------------------------------------------------------------------------------------

def spend(seconds: float, restarting: Node | None) -> None:
    end = time.monotonic() + seconds
    while restarting and end - time.monotonic() > RESTART_EVERY_S:
        restarting.stop()
        restarting.start(wait=False)
        time.sleep(RESTART_EVERY_S)
    time.sleep(max(0, end - time.monotonic()))


def lose_hq(f: Networked, how: str) -> None:
    if how == "stopped":
        f.hq.stop()
    elif how == "silent":
        f.lines["hq"].cut(DAY_S, resets=False)
    else:
        f.lines["metered"].block(lambda port: port in (f.hq.port, f.hq.port + 1))
        f.lines["metered"].cut()


def regain_hq(f: Networked, how: str) -> None:
    if how == "stopped":
        f.hq.start()
    elif how == "silent":
        f.lines["hq"].cut()
    else:
        f.lines["metered"].block(lambda port: False)


def report_minutes(who: str, totals: list[int]) -> None:
    """Report from a line's bytes at the start of the outage and after each minute."""
    def per_day(first: int, last: int) -> float:
        return (totals[last] - totals[first]) * DAY_S / (60 * (last - first)) / 1e6

    end = len(totals) - 1
    report(f"{who}: the first two minutes", f"{(totals[2] - totals[0]) / 1000:.0f} kB")
    report(f"{who}: third to fifth minute, per day", f"{per_day(2, 5):.1f} MB")
    report(f"{who}: from the third minute on, per day", f"{per_day(2, end):.1f} MB")
    worst = max(per_day(n, n + WINDOW_MINUTES) for n in range(2, end - WINDOW_MINUTES + 1))
    report(f"{who}: the worst {WINDOW_MINUTES} minutes of those, per day", f"{worst:.1f} MB")


def spread(f: Networked, origin: Node) -> float:
    """Return the seconds until every chapter has the origin's newest change."""
    began, seq = time.monotonic(), positions(origin)[origin.code]
    for node in f.running():
        wait_until(lambda: node is f.hq or
                   node.ask("status", 60, chapter=origin.code)["feeds"][0]["seq"] >= seq,
                   PATIENCE_S, f"{node.code} has the changes of {origin.code}")
    return time.monotonic() - began


def outage(f: Networked, options: argparse.Namespace, restarting: Node | None) -> None:
    metered = f.nodes["metered"]
    time.sleep(60)  # the summaries about the last chapter's arrival
    lose_hq(f, options.outage)
    began = time.monotonic()
    totals = {code: [f.lines[code].bytes()] for code in ("metered", "listening")}
    stale, oldest = 0, 0
    for look in range(1, 4 * max(5, options.seconds // 60) + 1):
        spend(began + 15 * look - time.monotonic(), restarting)
        for code in totals if look % 4 == 0 else []:
            totals[code].append(f.lines[code].bytes())
        status = metered.ask("status", 60)
        stale += any(feed["state"] != "current" and feed["chapter"] != "hq"
                     for feed in status["feeds"])
        oldest = max(oldest, status["node"].get("heard_seconds") or 0)
    report_minutes("a dial-only chapter", totals["metered"])
    report_minutes("a listening chapter", totals["listening"])
    report("looks, 15 s apart, at which a chapter was not current", f"{stale} of {look}")
    report("the oldest knowledge of a current chapter", f"{oldest} s")

    metered.add(name="Ann")
    report("an edit has reached every chapter after", f"{spread(f, metered):.1f} s")
    line, directory = f.lines["metered"], os.path.join(f.dir, "upload")
    line.cut(resets=False)
    metered.add(name="Bob")
    report("the same if all its connections have just died silently", f"{spread(f, metered):.0f} s")
    generate(directory, "fr", options.members // 10)
    line.set(kbit=POOR["kbit"], round_trip_s=POOR["round_trip_s"])
    for origin, direction, way in ((metered, line.up, "from"),
                                   (f.nodes["listening"], line.down, "to")):
        before = direction.bytes
        origin.ctl("import", os.path.join(directory, "fr.csv"), "--apply", timeout=300)
        report(f"import of {options.members // 10} members {way} a line of 16 kbit/s",
               f"{spread(f, origin):.0f} s, {(direction.bytes - before) / 1000:.0f} kB")
    line.set()

    regain_hq(f, options.outage)
    began = time.monotonic()
    wait_until(lambda: is_current(f.hq, positions(metered)), PATIENCE_S,
               "all feeds are current at HQ", pause=0.5)
    report("all feeds are current at HQ after its return", f"{time.monotonic() - began:.0f} s")
    wait_all_current(f)
    f.check_logs()


def idle(options: argparse.Namespace) -> None:
    with Networked("Benchmark Society", hq_line=True) as f:
        began = time.monotonic()
        populate(f, options.nodes - (3 if options.outage else 2), options.members,
                 options.applications)
        f.add_line("metered")
        if options.outage:
            f.add_line("listening")
            f.join("listening")
        metered = f.join("metered", listen=False)
        if options.applications:
            route(f, ["metered"], options.members // options.nodes)
        wait_all_current(f)
        report(f"{options.nodes} nodes have joined and are current after",
               f"{time.monotonic() - began:.0f} s")
        neighbors = [p["chapter"] for p in metered.status()["peers"] if p["chapter"] != "hq"]
        restarting = f.nodes[neighbors[0]] if options.restarting else None
        if options.outage:
            outage(f, options, restarting)
            return
        nodes = [node for node in f.running() if node is not restarting]

        def totals() -> tuple[float, ...]:
            return (f.lines["metered"].bytes(), f.lines["hq"].bytes(),
                    sum(core_seconds(node.process.pid) for node in nodes))

        spend(options.seconds / 5, restarting)
        before = totals()
        spend(options.seconds, restarting)
        chapter, hq, cores = ((b - a) / options.seconds for a, b in zip(before, totals()))
        report("a dial-only chapter, per day", f"{chapter * DAY_S / 1e6:.1f} MB")
        report("HQ, per day", f"{hq * DAY_S / 1e6:.0f} MB")
        report("processor time of all daemons", f"{100 * cores:.2f} % of a core")
        report("private memory of the chapter, and of HQ",
               f"{metered.private_memory() / 1e6:.0f} MB, {f.hq.private_memory() / 1e6:.0f} MB")
        wanted = positions(f.hq)
        check(all(is_current(node, wanted) for node in nodes), "a feed is not current")
        f.check_logs()


# --- slow and poor lines ------------------------------------------------------------------------

def first_sync(f: Networked, code: str, cuts: bool = False, **quality: float) -> tuple[float, int]:
    """Join over a new line. Return the seconds from the daemon's start until it has every feed,
    and the bytes that it received meanwhile."""
    line = f.add_line(code, **quality)
    node = f.join(code, listen=False, start=False)
    wanted = {origin: seq for origin, seq in positions(f.hq).items() if origin != code}
    began, before = time.monotonic(), line.down.bytes
    node.start()
    cut_count = 0

    def finished() -> bool:
        nonlocal cut_count
        if cuts and time.monotonic() - began >= CUT_EVERY_S * (cut_count + 1):
            cut_count += 1
            line.cut(CUT_FOR_S)
        held = positions(node)
        return all(held.get(origin, 0) >= seq for origin, seq in wanted.items())

    wait_until(finished, PATIENCE_S, f"{code} has every feed", pause=0.5)
    result = time.monotonic() - began, line.down.bytes - before
    verified = node.ask("verify", 60, deep=True)
    check(verified["ok"] == verified["origins"], f"verify at {code}: {verified}")
    return result


def upload(f: Networked, code: str, members: int) -> tuple[float, int]:
    """Import at a chapter. Return the seconds until HQ has everything, and the bytes sent."""
    node, line, directory = f.nodes[code], f.lines[code], os.path.join(f.dir, "upload")
    generate(directory, "fr", members)
    wait_all_current(f)
    began, before = time.monotonic(), line.up.bytes
    node.ctl("import", os.path.join(directory, "fr.csv"), "--apply", timeout=300)
    seq = positions(node)[code]
    wait_until(lambda: any(feed["chapter"] == code and feed["hq_seq"] >= seq
                           for feed in f.hq.ask("status")["feeds"]),
               PATIENCE_S, f"HQ has the members of {code}", pause=0.5)
    return time.monotonic() - began, line.up.bytes - before


def compare(what: str, needed_bytes: int, kbit: float, seconds: float, carried: int) -> None:
    """The bytes that a transfer needs are those of the same transfer on a fast line."""
    needed_s = needed_bytes * 8 / (1000 * kbit)
    report(f"{what}: bytes on a fast line, and on this one",
           f"{needed_bytes / 1000:.0f} kB, {carried / 1000:.0f} kB")
    report(f"{what}: time", f"{seconds:.0f} s, {seconds / needed_s:.2f} times the"
           f" {needed_s:.0f} s that the bytes need")


def slow(options: argparse.Namespace) -> None:
    with Networked("Benchmark Society") as f:
        populate(f, options.nodes - 1, options.members)
        needed = first_sync(f, "fast")[1]
        compare("first sync", needed, SLOW["kbit"], *first_sync(f, "slow", **SLOW))
        imported = options.members // 10
        seconds, carried = upload(f, "slow", imported)
        compare(f"import of {imported} members", upload(f, "fast", imported)[1], SLOW["kbit"],
                seconds, carried)
        f.check_logs()


def poor(options: argparse.Namespace) -> None:
    with Networked("Benchmark Society") as f:
        populate(f, options.nodes - 1, options.members)
        needed = first_sync(f, "fast")[1]
        compare("first sync", needed, POOR["kbit"], *first_sync(f, "poor", cuts=True, **POOR))
        f.check_logs()


def main() -> None:
    measures = {"idle": idle, "slow": slow, "poor": poor}
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measure", choices=measures)
    parser.add_argument("--nodes", type=int, default=86, help="including HQ (default: 86)")
    parser.add_argument("--members", type=int, default=28000, help="default: 28000")
    parser.add_argument("--seconds", type=int, default=600,
                        help="how long to measure idle nodes (default: 600)")
    parser.add_argument("--restarting", action="store_true")
    parser.add_argument("--applications", action="store_true")
    parser.add_argument("--outage", choices=("stopped", "silent", "blocked"))
    options = parser.parse_args()
    if options.nodes < 3 or options.seconds < 1:
        parser.error("--nodes must be at least 3, and --seconds at least 1")
    if MISSING:
        sys.exit(MISSING)
    need_descriptors(8192)
    try:
        measures[options.measure](options)
    except Failed as failure:
        sys.exit(f"failed: {failure}")


if __name__ == "__main__":
    main()
