# SPDX-License-Identifier: MPL-2.0
"""The first act: a federation is made, joined, filled, counted and proven."""

import collections
import json
import os
import sys
import time

from screen import percent, plural, seconds_text, size_text
from society import Node, check, need_descriptors

HERE = os.path.dirname(os.path.abspath(__file__))
SAMPLES = os.path.join(HERE, "..", "samples")
GROUPINGS = ("chapter", "kind", "country", "status", "month")
NODE_BYTES = 3 << 20       # of a node without members
MEMBER_BYTES = 600         # on each node, old versions and free pages among them
DESCRIPTORS = 160, 4       # of a process, and for each chapter
COUNTRIES_SHOWN = 12
SETTLE_SECONDS, IDLE_SECONDS = 2, 5
FEW_NODES, FEW_SECONDS = 20, 2  # so few are settled at once, and looked at for that time


Figure = collections.namedtuple("Figure", "name text")


def show(screen, argv, output, **parts):
    screen.command(argv)
    screen.output(output, **parts)


def run_shown(screen, node, *args, excerpt=None, **parts):
    """A command at a node, as its operator would see it.  excerpt(output) returns the part that
    is shown even without --verbose."""
    status, output = screen.run(node.society.begin, node.argv(*args))
    show(screen, node.argv(*args), output, **parts)
    check(status == 0, "chapterctl %s at %s failed with exit code %d." % (
        " ".join(args), node.code, status))
    if excerpt is not None:
        screen.quote(node.argv(*args), excerpt(output))


def make_samples(screen, society, options):
    """What the samples hold, as expected.json says."""
    with screen.step("sample members", "Generating sample members"):
        argv = [sys.executable, os.path.join(SAMPLES, "generate.py"), "--chapters",
                ",".join(row["id"] for row in society.chapters),
                "--members", str(options.members), "--out", "samples"]
        status, _, errors = society.run(argv)
        check(status == 0, errors.strip())
        with open(os.path.join(society.dir, "samples", "expected.json"), encoding="utf-8") as file:
            expected = json.load(file)
        screen.say("Generated %s for %s and headquarters (HQ)." % (
            plural(sum(expected["rows"].values()), "made-up record"),
            plural(expected["chapters"], "chapter")))
        screen.say("They include %s in %s." % (
            plural(expected["individuals"], "active individual membership"),
            plural(expected["countries"], "country", "countries")))
        screen.say("Those memberships belong to %s, because %s in two chapters." % (
            plural(expected["persons"], "person", "people"),
            plural(expected["shared"], "person is", "people are")))
        nodes = len(society.nodes)
        society.check_room(nodes * (NODE_BYTES + MEMBER_BYTES * sum(expected["rows"].values())))
        need_descriptors(DESCRIPTORS[0] + DESCRIPTORS[1] * nodes)
        screen.tell("The demo made up %s, including some former members." % (
            plural(sum(expected["rows"].values()), "member record")))
    return expected


def found(screen, society):
    with screen.step("headquarters", "Setting up headquarters"):
        society.found(lambda argv, output: show(screen, argv, output))
        screen.tell("HQ founded the federation.")


def join_all(screen, society):
    """When all were joined."""
    chapters = [node for node in society.nodes.values() if node is not society.hq]
    listening = sum(node.listens for node in chapters)
    with screen.step("join", "%d chapters join with invitation tokens" % len(chapters)):
        screen.say("%s incoming connections. %s out, as if behind a firewall." % (
            plural(listening, "chapter accepts", "chapters accept"),
            plural(len(chapters) - listening, "chapter only connects", "chapters only connect")))
        join_shown(screen, society, chapters[0])
        screen.command(chapters[0].start())
        chapters[0].wait_answer()
        society.each(society.join, chapters[1:],
                     lambda done: screen.progress("joining", done + 1, len(chapters)))
        for done, node in enumerate(chapters[1:], 2):
            node.start()
            screen.progress("starting", done, len(chapters))
        society.each(Node.wait_answer, chapters,
                     lambda done: screen.progress("answering", done, len(chapters)))
        society.each(Node.wait_in_sync, chapters,
                     lambda done: screen.progress("in sync", done, len(chapters)))
        screen.say("The other chapters joined in the same way. %d daemons are running, and each"
                   " has the list of chapters." % len(society.running()))
        screen.tell("%d chapters joined by invitation, %d of them as if from behind a firewall." % (
            len(chapters), len(chapters) - listening))
    return time.monotonic()


def join_shown(screen, society, node):
    """The first chapter's way, in full but for the token."""
    def shortened(argv, output):
        token = next((word for word in [output, *argv] if word.startswith("chapterd1.")))
        short = token[:24] + "..."
        show(screen, [word.replace(token, short) for word in argv], output.replace(token, short))

    society.join(node, shortened)


def import_all(screen, society, expected):
    with screen.step("import", "Every chapter imports its CSV file"):
        nodes = [society.nodes[code] for code in expected["rows"]]
        run_shown(screen, nodes[1], "import", "samples/%s.csv" % nodes[1].code, "--apply",
                  first=4, last=2)

        def load(node):
            return node.json("import", "samples/%s.csv" % node.code, "--apply")

        # the largest first, so that none is left over at the end
        rest = sorted((node for node in nodes if node is not nodes[1]),
                      key=lambda node: -expected["rows"][node.code])
        results = society.each(load, rest,
                               lambda done: screen.progress("importing", done + 1, len(nodes)))
        added = sum(result["added"] for result in results)
        rejected = sum(result["rejected"] for result in results)
        wanted = sum(expected["rows"][node.code] for node in rest)
        check((added, rejected) == (wanted, 0), "Of %d rows, the imports added %d and rejected %d." % (
            wanted, added, rejected))
        screen.say("The other %d nodes imported %s and rejected none." % (
            len(rest), plural(added, "member")))
        screen.tell("Each node imported its own members from a CSV file. No row was rejected.")


def agree(screen, society, all_joined):
    """Waits for it; how long after all had joined."""
    nodes = society.running()
    with screen.step("sync", "Waiting until all %d nodes are in sync" % len(nodes)):
        society.agreement(nodes, lambda done: screen.progress("in sync", done, len(nodes)))
        seconds = time.monotonic() - all_joined
        screen.say("All %d nodes have every change, %.1f s after the last chapter joined." % (
            len(nodes), seconds))
        screen.tell("All %d nodes were in sync %.1f s after the last chapter joined." % (
            len(nodes), seconds))
    return seconds


def prove(screen, society):
    """Every node's digest of every feed is the same, and is that of its rows."""
    nodes = society.running()
    with screen.step("verify", "Verifying that all nodes hold the same data"):
        views = society.each(Node.feeds, nodes,
                             lambda done: screen.progress("asking", done, len(nodes)))
        for code in society.nodes:
            found = collections.Counter(view.get(code) for view in views)
            check(len(found) == 1 and None not in found,
                  "The nodes disagree about the data of %s: %s" % (code, found))
        screen.say("Each node publishes its changes as a feed and keeps a checksum (digest) of every"
                   " feed. All %d nodes report the same digest for each of the %d feeds (%s digests"
                   " compared). Here are three:" % (
                       len(nodes), len(views[0]), format(sum(map(len, views)), ",")))
        screen.line("  feed  change  digest")
        for place in ("hq", "fr", "lu"):
            _, seq, digest = views[0][place]
            screen.line("  %-4s %7d  %s" % (place, seq, digest))

        def recount(node):
            result = node.json("verify", "--deep")
            check(result["deep"] and result["ok"] == result["origins"] == len(society.nodes) and
                  not result["differences"], "verify --deep failed at %s: %s" % (node.code, result))

        society.each(recount, nodes,
                     lambda done: screen.progress("verifying", done, len(nodes)))
        screen.say("On every node, chapterctl verify --deep recomputed the digests from the stored"
                   " records and found no difference.")
        screen.tell("Checksums confirm that every node has every chapter's changes.")


def has_names(hq):
    """Changes that reach HQ over others come without them."""
    return (all(feed["hq_seq"] == feed["seq"] for feed in hq.json("status")["feeds"]) and
            hq.json("counts")["persons"] is not None)


def count(screen, society, expected):
    chapters = len(society.nodes) - 1
    hq = society.hq
    with screen.step("counts", "HQ counts the members"):
        society.wait(lambda: hq.json("counts")["chapters_current"] == chapters,
                     "all %d chapters to be current at HQ" % chapters, 60, 0.2)
        society.wait(lambda: has_names(hq), "HQ to receive and count all names", 60, 0.2)
        run_shown(screen, hq, "counts", "--by", "kind")
        run_shown(screen, hq, "counts", "--by", "country", first=1 + COUNTRIES_SHOWN)
        screen.part("HQ counts the members")
        screen.tell("HQ needs no reports from the chapters, because it has a copy of each list.")
        run_shown(screen, hq, "counts", "--by", "region", excerpt=str)
        totals = hq.json("counts")
        for key in ("memberships", "individuals", "organizations", "affiliates", "countries",
                    "persons"):
            check(totals[key] == expected[key], "HQ counts %s %s, but the sample data has %s." % (
                totals[key], key, expected[key]))
        rows = 0
        for by in GROUPINGS:
            found = {row["key"]: row["memberships"] for row in hq.json("counts", "--by", by)["rows"]}
            check(found == expected["by_" + by], "HQ's counts by %s differ from the sample data." % by)
            rows += len(found)
        screen.say("HQ recognizes that the %s individual memberships belong to %s distinct people." % (
            format(totals["individuals"], ","), format(totals["persons"], ",")))
        screen.say("%s in two chapters." % (
            plural(totals["individuals"] - totals["persons"], "person is", "people are")))
        screen.say("The totals and all %d subtotals match the sample data." % rows)
        screen.tell("The last row is HQ's direct members. %s in two chapters." % (
            plural(totals["individuals"] - totals["persons"], "person is", "people are")))
        screen.tell("The totals match the made-up lists, also by chapter, country and kind.")


def status(screen, society):
    with screen.step("status", "The status as Québec sees it"):
        run_shown(screen, society.nodes["qc"], "status")


def cost(screen, society):
    """(share of a core, bytes of private memory) of all daemons, idle"""
    nodes = society.running()
    with screen.step("idle", "Measuring %d idle daemons" % len(nodes)):
        few = len(nodes) < FEW_NODES
        time.sleep(0 if few else SETTLE_SECONDS)
        begun = time.monotonic()
        before = sum(node.cpu_seconds() for node in nodes)
        time.sleep(FEW_SECONDS if few else IDLE_SECONDS)
        used = sum(node.cpu_seconds() for node in nodes) - before
        share = used / (time.monotonic() - begun)
        memory = sum(node.private_memory() for node in nodes)
        screen.say("Over %s, the daemons together used %s of one CPU core." % (
            seconds_text(time.monotonic() - begun), percent(share)))
        screen.say("They hold %s of private memory (RssAnon), of which HQ holds %s." % (
            size_text(memory), size_text(society.hq.private_memory())))
        screen.tell("The %d idle nodes together use %s of a CPU core and %s of memory." % (
            len(nodes), percent(share), size_text(memory)))
    return share, memory


def play(screen, society, options):
    """What was measured."""
    screen.part("The chapters join")
    expected = make_samples(screen, society, options)
    found(screen, society)
    all_joined = join_all(screen, society)
    import_all(screen, society, expected)
    agreed = agree(screen, society, all_joined)
    prove(screen, society)
    status(screen, society)
    count(screen, society, expected)
    screen.part("The federation at work")
    share, memory = cost(screen, society)
    return [Figure("From the last join until all are in sync", seconds_text(agreed)),
            Figure("Share of one core used by all idle daemons", percent(share)),
            Figure("Private memory of all daemons", size_text(memory))]
