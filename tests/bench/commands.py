#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure how the cost of every chapterctl command grows with the number of members.

commands.py                  28,000 and 280,000 members
commands.py 2000 20000       any two other sizes
commands.py --check          only check that no command is missing from this script

HQ and one chapter, which has the members, run on this machine.  The Markdown table gives the
processor time of chapterctl and of the daemon that it asks, and chapterctl's peak memory.  The
daemon's time includes the background work that follows the command.  Exits with 1 if a time grows
over twice as fast as the members, or if the memory of a command more than doubles.
Needs a release build and GNU time."""

import argparse
import json
import os
import pathlib
import re
import resource
import shlex
import subprocess
import sys
from typing import NamedTuple

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "e2e"))
from dated import Dated  # noqa: E402
from federation import Node, check, task_seconds  # noqa: E402
from rows import write_rows  # noqa: E402
from usage import settle  # noqa: E402

PATIENCE = 900
NOISE_MS = 40  # shorter times are too uncertain to compare
DAY = "2031-06-10"
UUID = r"[0-9a-f]{8}-[0-9a-f-]{27}"
# "NODE: COMMAND".  "> NAME" saves the output in a file of that name.  {NAME} is the first id in
# that file, or else its text.  "exit N" allows that exit code.  "-" lets the count date begin.
SCRIPT = """
fr: import all.csv
fr: import all.csv --apply
hq: import tenth.csv --apply
fr: import one.csv
fr: export --diff all.csv
fr: import list
fr: import review
fr: members list
fr: -q members list --status active --limit 1 > member
fr: members list --limit 9999999
hq: --csv members list --limit 9999999
hq: --json members list
fr: members list --search nobody
fr: members list --search m00000077
fr: members count --chapter fr --by country
hq: members dupes
fr: export -o out.csv
fr: export --for excel -o out.xlsx
fr: export --for mailchimp -o out.csv
fr: log
fr: log -n 10
fr: members show {member}
fr: members history {member}
fr: who-sees {member}
fr: members add name=Ana expires=2031-12-31 > new
fr: members edit {new} city=Lyon
fr: members renew {new}
fr: members applications
hq: members applications
fr: members remove {new}
fr: members restore {new}
fr: members merge {member} {new} --dry-run
fr: members apply -
fr: tiers list
fr: tiers preset minimal --dry-run
fr: retention show --years 3 --all
fr: retention set 3
fr: retention off
fr: source set all.csv
fr: source show
fr: source run --dry-run
fr: source remove
fr: web invite ana --origin https://members.example.org
fr: web list
fr: web revoke ana
fr: web token list
hq: status
hq: counts
hq: counts --by country
hq: counts --trend
hq: explain fr
fr: doctor exit 4
fr: wait
hq: verify
hq: verify --deep
fr: check exit 1
hq: metrics
hq: report report.txt
hq: members year grace_days=0
hq: days declare {day} --for election --currency EUR --rate individual=1
hq: days declare 2031-08-15
hq: days withdraw 2031-08-15
-
hq: clock confirm {day}
fr: members year
fr: members lapse
hq: members lapse
hq: days list
hq: days show {day}
hq: days close {day}
hq: dues {day}
hq: counts certificate {day} -o day.certificate
hq: certificate day.certificate
fr: roll export {day}
fr: roll quorum {day} 10%
fr: roll prove {day} {member} > proof
hq: roll check {proof}
hq: chapters list
hq: chapters show fr
hq: chapters edit fr --region Europe
hq: invite lu
hq: --json invite list > invitation
hq: invite revoke {invitation}
fr: offices add seat=chair holder=Ana > office
hq: offices list
fr: offices end {office}
fr: offices remove {office}
hq: funding add source=meetings year=2031 amount=1 currency=EUR > income
hq: funding
hq: funding list
hq: funding remove {income}
hq: chapters health exit 4
hq: chapters rules
hq: classes
fr: backup fr/saved.backup
fr: surplus list
fr: keys backup --replace
fr: keys show
fr: keys rotate exit 4
fr: hq {address}
fr: feeds export fr.feeds
hq: feeds import fr.feeds
fr: compact
fr: config show
fr: config check
fr: config reload
fr: help
fr: version
fr: completion bash
hq: members transfer --all --to fr
fr: members transfers
hq: members transfers withdraw all
hq: tiers set city=federation
hq: import undo 1
hq: --json members list --removed
fr: members erase {new} exit 4
hq: chapters suspend fr
hq: chapters resume fr
hq: chapters rekey fr
hq: chapters revoke fr
hq: chapters dissolve fr
""".strip().splitlines()
NOT_TIMED = {
    "web": "runs until it is stopped; table.py, page.py and http_api.py measure its requests",
    "chapters backup": "needs a held backup; held.py measures it",
    "days open": "needs a wrong clock, and only starts the count that this script measures",
    "invite approve": "needs a node that is joining, and changes one record",
    "surplus adopt": "needs a recovery with conflicting changes",
    "surplus discard": "needs a recovery with conflicting changes",
}
HOLDS_ITS_FILE = "hq: feeds import fr.feeds"  # checks the whole file before it sends anything
# A compaction begins up to a second after these commands, so wait longer for them.
COMPACTS = ("fr: offices remove {office}", "hq: funding remove {income}", "fr: compact",
            "fr: members erase {new}", "hq: chapters dissolve fr")
# The background work after a revocation can also begin late.
WORKS_LATER = (*COMPACTS, "hq: chapters revoke fr")


class Cost(NamedTuple):
    client_ms: float
    daemon_ms: float
    memory_mb: float


def check_script() -> None:
    sources = pathlib.Path(HERE, "../../client/commands").rglob("*.c")
    text = "".join(path.read_text(encoding="utf-8") for path in sources)
    names = {" ".join(words).strip()
             for words in re.findall(r'COMMAND\(\w+,\s+"(.*?)",\s+"(.*?)"', text)}
    covered = set(NOT_TIMED)
    for line in SCRIPT:
        if words := [word for word in line.split()[1:] if not word.startswith("-")]:
            covered.add(" ".join(words[:2]) if " ".join(words[:2]) in names else words[0])
    if names != covered:
        sys.exit("SCRIPT and NOT_TIMED differ from the command table in: "
                 + ", ".join(sorted(names ^ covered)))


def daemon_ms(node: Node) -> float:
    return 1000 * task_seconds(node.process.pid)


def children_ms() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return 1000 * (usage.ru_utime + usage.ru_stime)


def compactions(node: Node) -> int:
    with open(node.log, encoding="utf-8") as file:
        return file.read().count("event=compacted ")


def value_of(path: str) -> str:
    with open(path, encoding="utf-8") as file:
        text = file.read().strip()
    if text.startswith("["):
        return str(next(x["id"] for x in json.loads(text) if x["chapter"] == "lu"))
    return (re.findall(UUID, text) or [text])[0]


def run(f: Dated, line: str, values: dict[str, str]) -> tuple[str, Cost]:
    label, name, allowed = re.findall(r"^(.*?)(?: > (\w+))?(?: exit (\d))?$", line)[0]
    code, command = label.split(": ")
    node = f.nodes[code]
    output, peak = os.path.join(f.dir, name or "output"), os.path.join(f.dir, "peak")
    client, daemon, compacted = children_ms(), daemon_ms(node), compactions(node)
    # The peak memory of a direct child would include that of this script.
    with open(output, "wb") as file:
        done = subprocess.run(
            ["time", "-qf", "%M", "-o", peak, os.path.abspath(os.path.join(f.bin, "chapterctl")),
             "-s", node.socket, "-t", str(PATIENCE),
             *(word.format(**values) for word in shlex.split(command))],
            input='{"op": "put", "fields": {"name": "Bo"}}\n', stdout=file, stderr=subprocess.PIPE,
            text=True, cwd=f.dir, timeout=PATIENCE)
    check(done.returncode in (0, int(allowed or 0)), f"{label}: {done.returncode} {done.stderr}")
    settle(f, 2 if label in WORKS_LATER else 0.05)
    check(label in COMPACTS or compactions(node) == compacted,
          f"the time of '{label}' includes a compaction; add the command that began it to COMPACTS")
    if name:
        values[name] = value_of(output)
    return label, Cost(children_ms() - client, daemon_ms(node) - daemon, int(value_of(peak)) / 1024)


def begin_day(f: Dated) -> tuple[str, Cost]:
    f.agree(PATIENCE)
    before = daemon_ms(f.nodes["fr"])
    f.pass_to(DAY + " 00:00:05")
    f.signed(DAY)
    settle(f)
    return "fr: (the count date begins)", Cost(0, daemon_ms(f.nodes["fr"]) - before, 0)


def measure(count: int) -> dict[str, Cost]:
    with Dated(begins="2031-06-02 12:00") as f:
        f.join("fr")
        for code in f.nodes:
            f.hq.ask("chapters.edit", chapter=code, records_max=4 * count, bytes_max=4000 * count)
        f.agree()
        for name, rows in ("all", count), ("tenth", count // 10), ("one", 1):
            write_rows(os.path.join(f.dir, name + ".csv"), rows)
        values = {"day": DAY, "address": "%s:%d" % (f.host, f.hq.port)}
        return dict(begin_day(f) if line == "-" else run(f, line, values) for line in SCRIPT)


def grows_too_fast(label: str, few: Cost, many: Cost, factor: float) -> bool:
    return (many.memory_mb > (factor if label == HOLDS_ITS_FILE else 2) * few.memory_mb
            or any(b > 2 * factor * max(a, NOISE_MS) for a, b in zip(few[:2], many[:2])))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("few", type=int, nargs="?", default=28000)
    parser.add_argument("many", type=int, nargs="?", default=280000)
    parser.add_argument("--check", action="store_true")
    options = parser.parse_args()
    if not 100 <= options.few < options.many:
        parser.error("give two ascending sizes of at least 100 members")
    check_script()
    if options.check:
        return
    few, many = measure(options.few), measure(options.many)
    quick = [label for label, cost in many.items() if max(cost[:2]) < NOISE_MS]
    print(f"| {options.few:,} → {options.many:,} members | chapterctl, ms | Daemon, ms "
          "| chapterctl, MB |\n|---|--:|--:|--:|")
    for label in many:
        if label not in quick:
            print("| `%s` | %s |" % (label, " | ".join(
                "%.0f → %.0f (%.1f×)" % (a, b, b / a) if a else ""
                for a, b in zip(few[label], many[label]))))
    print(f"\nThe other {len(quick)} commands take under {NOISE_MS} ms per program. Not timed:\n")
    for name, reason in NOT_TIMED.items():
        print(f"- `{name}` {reason}.")
    print("\nLoad of this machine: %.1f" % os.getloadavg()[0])
    if steep := [label for label in many
                 if grows_too_fast(label, few[label], many[label], options.many / options.few)]:
        sys.exit("These grow too fast:\n  " + "\n  ".join(steep))


if __name__ == "__main__":
    main()
