#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure how everyday operations on one member grow with the number of members.

everyday.py             28,000 and 280,000 members
everyday.py 500 5000    any other numbers of members

The store is a used one: a second import has changed every member.  The Markdown table gives the
daemon's processor time for the first call after a start, and the median of the later calls.  It
also gives the longest wait of another request during the first call.  The calls take turns, so each
one follows other changes.  Needs a release build."""

import argparse
import os
import pathlib
import statistics
import sys
from typing import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from commands import PATIENCE, daemon_ms  # noqa: E402
from federation import Federation, Node  # noqa: E402
from rows import write_rows  # noqa: E402
from usage import LongestWait, settle  # noqa: E402

ROUNDS = 4


def import_text(node: Node, text: str) -> None:
    path = pathlib.Path(node.federation.dir, "list.csv")
    path.write_text(text, encoding="utf-8")
    node.ctl("-t", str(PATIENCE), "import", str(path), "--apply", "--force", timeout=PATIENCE)


def all_pages(node: Node, command: str) -> None:
    page = node.ask(command)
    while "cursor" in page:
        page = node.ask(command, cursor=page["cursor"])


def operations(fr: Node, member: str, n: int) -> dict[str, Callable[[], object]]:
    def members(*words: str) -> Callable[[], object]:
        return lambda: fr.ctl("members", *words)

    saved = {"external_id": f"api{n}", "name": f"Api {n}", "email": f"api{n}@example.org"}
    return {
        "members history": members("history", member),
        "members add": members("add", f"name=New {n}", f"email=new{n}@example.org",
                               f"external_id=new{n}"),
        "members edit": members("edit", member, "expires=2099-12-31"),
        "members renew": members("renew", member),
        "Tag a member": lambda: fr.ask("members.tag", ids=[member], name=f"tag{n}"),
        "members remove": members("remove", member),
        "members list --removed": members("list", "--removed"),
        "log -n 5": lambda: fr.ctl("log", "-n", "5"),
        "members restore": members("restore", member),
        "Import one row": lambda: import_text(fr, f"name,email\nRow {n},row{n}@example.org\n"),
        "Import one dated row": lambda: import_text(
            fr, f"name,email,Timestamp\nDated {n},dated{n}@example.org,2026-01-01 10:00\n"),
        "Save by external id": lambda: fr.ask("members.save", by="external_id", fields=saved),
        "Check a membership": lambda: fr.ask("members.check", email=saved["email"]),
        "List 10 changes": lambda: fr.ask("members.changes", limit=10),
        "members transfers accept": members("transfers", "accept", "all"),
        "List finished transfers": lambda: all_pages(fr, "transfers.finished"),
    }


def fill(f: Federation, count: int) -> Node:
    fr, path = f.join("fr"), pathlib.Path(f.dir, "all.csv")
    f.hq.ask("chapters.edit", chapter="fr", records_max=4 * count, bytes_max=4000 * count)
    f.agree()
    write_rows(path, count)
    for prefix in "+33 1", "+33 2":
        import_text(fr, path.read_text(encoding="utf-8").replace("+33 1", prefix))
    f.agree(PATIENCE)
    return fr


def measure(f: Federation, fr: Node) -> dict[str, list[float]]:
    times: dict[str, list[float]] = {}
    fr.stop()
    fr.start()
    for n, member in enumerate(fr.ask("members.list", status="active", limit=ROUNDS)["members"]):
        mover = f.hq.add(name=f"Mover {n}", email=f"mover{n}@example.org")["id"]
        f.hq.ask("members.transfer", id=mover, to="fr")
        f.agree(PATIENCE)
        settle(f, 2)
        for name, call in operations(fr, member["id"], n).items():
            before = daemon_ms(fr)
            if n == 0:
                with LongestWait(fr) as wait:
                    call()
                times[name] = [wait.ms]
            else:
                call()
            times[name].append(daemon_ms(fr) - before)
            settle(f)
    return times


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("sizes", type=int, nargs="*", default=[28000, 280000])
    for count in parser.parse_args().sizes:
        with Federation() as f:
            times = measure(f, fill(f, count))
        print(f"| {count:,} members | First, ms | Others wait, ms | Later, ms |")
        print("|---|--:|--:|--:|")
        for name, (wait, first, *later) in times.items():
            print(f"| {name} | {first:.1f} | {wait:.0f} | {statistics.median(later):.1f} |")
        print()


if __name__ == "__main__":
    main()
