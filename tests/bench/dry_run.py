#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare the time and peak memory of an import's dry run between two sets of programs.

Each set has its own daemon.  The runs alternate, so that a change in the machine's load affects
both.  A figure is the median of the runs.  Processor time is that of chapterctl and chapterd
together, and memory is that of chapterctl."""

import argparse
import contextlib
import csv
import itertools
import json
import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
import zipfile
from collections.abc import Iterator
from typing import NamedTuple

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))

from federation import Federation, Node, check, task_seconds  # noqa: E402


class Layout(NamedTuple):
    """The header and the cells to choose from.  Lists are separated by commas."""
    header: str = "Member number,First name,Last name,Email,Country,City,Joined,Expires,Status"
    first: str = "Mary,John,Grace"
    last: str = "Smith,Taylor,Evans"
    countries: str = "France,Belgium,DE,Japan"
    cities: str = "Leeds,York"
    statuses: str = "Pending,Current"
    date: str = "{day}/{month:02}/{year}"
    encoding: str = "utf-8"
    custom: int = 0


FRENCH = Layout("Numéro d'adhérent,Prénom,Nom,Courriel,Pays,Ville,Date d'adhésion,"
                "Date d'expiration,Statut", "Hélène,François,Zoé", "Lefèvre,Béranger,Noël",
                "Allemagne,Belgique,États-Unis,Sénégal", "Orléans,Besançon", "En attente,Actif",
                "{day:02}/{month:02}/{year}")
LAYOUTS = {
    "standard": Layout("external_id,name,email,country,city,joined,expires,status",
                       countries="FR,BE,DE,JP", statuses="pending,active",
                       date="{year}-{month:02}-{day:02}"),
    "english": Layout(),
    "french": FRENCH,
    "windows-1252": FRENCH._replace(encoding="cp1252"),
    "utf-16": FRENCH._replace(encoding="utf-16"),
    "non-latin": Layout(first="Мария,محمد,花子", last="Иванова,الحسن,山田", cities="Казань,東京"),
    "custom": Layout(custom=30),
}
SCHEMAS = "http://schemas.openxmlformats.org/"
MAIN = SCHEMAS + "spreadsheetml/2006/main"
RELATIONS = SCHEMAS + "officeDocument/2006/relationships"


def rows(layout: Layout, count: int) -> Iterator[list[str]]:
    header, first, last, countries, cities, statuses = (text.split(",") for text in layout[:6])
    letters = list(dict.fromkeys("".join(last).lower()))
    yield header + ["Survey %d" % at for at in range(layout.custom)]
    for n in range(count):
        name = [first[n % 3], last[n % 3] + "".join(letters[int(digit)] for digit in str(n))]
        yield ["M-%07d" % n, *([" ".join(name)] if "name" in header else name),
               "member.%d@example.org" % n, countries[n % 4], cities[n % 2],
               layout.date.format(day=1 + n % 28, month=1 + n // 28 % 12, year=1995 + n % 25),
               layout.date.format(day=31, month=12, year=time.gmtime().tm_year + 1),
               statuses[n % 20 != 0],
               *(("red", "size %d" % (n % 7), "ticket %d" % (n * 7))[at % 3]
                 for at in range(layout.custom))]


def relation(kind: str, target: str) -> str:
    return ('<Relationships xmlns="%spackage/2006/relationships"><Relationship Id="rId1" '
            'Type="%s/%s" Target="%s"/></Relationships>' % (SCHEMAS, RELATIONS, kind, target))


def write_xlsx(path: str, table: Iterator[list[str]]) -> None:
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as book:
        book.writestr("[Content_Types].xml",
                      '<Types xmlns="%spackage/2006/content-types"/>' % SCHEMAS)
        book.writestr("_rels/.rels", relation("officeDocument", "xl/workbook.xml"))
        book.writestr("xl/_rels/workbook.xml.rels", relation("worksheet", "worksheets/sheet1.xml"))
        book.writestr("xl/workbook.xml",
                      '<workbook xmlns="%s" xmlns:r="%s"><sheets><sheet name="Members" sheetId="1" '
                      'r:id="rId1"/></sheets></workbook>' % (MAIN, RELATIONS))
        with book.open("xl/worksheets/sheet1.xml", "w") as sheet:
            sheet.write(('<worksheet xmlns="%s"><sheetData>' % MAIN).encode())
            for number, row in enumerate(table, 1):
                cells = "".join('<c t="inlineStr"><is><t>%s</t></is></c>' % cell for cell in row)
                sheet.write(('<row r="%d">%s</row>' % (number, cells)).encode())
            sheet.write(b"</sheetData></worksheet>")


def write_lists(directory: str, layout: Layout, count: int) -> dict[str, str]:
    paths = {"csv": os.path.join(directory, "list.csv")}
    with open(paths["csv"], "w", encoding=layout.encoding, newline="") as file:
        csv.writer(file).writerows(rows(layout, count))
    if layout.encoding == "utf-8":
        paths["xlsx"] = os.path.join(directory, "list.xlsx")
        write_xlsx(paths["xlsx"], rows(layout, count))
    return paths


def peak_bytes(pid: int) -> int:
    """wait4() would report this script's own memory, which the child had before its exec."""
    with contextlib.suppress(OSError), open("/proc/%d/status" % pid) as status:
        return sum(int(line.split()[1]) * 1024 for line in status if line.startswith("VmHWM:"))
    return 0


def processor_seconds(node: Node) -> float:
    """Return the time that the daemon and this script's finished children have used."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return task_seconds(node.process.pid) + usage.ru_utime + usage.ru_stime


def dry_run(node: Node, path: str, key: str, count: int) -> tuple[float, float, float]:
    """Return processor seconds, elapsed seconds and MiB.

    The result must have `count` rows under `key`."""
    with tempfile.TemporaryFile() as output:
        used, begun = processor_seconds(node), time.monotonic()
        process = subprocess.Popen(
            [os.path.join(node.bin, "chapterctl"), "-s", node.socket, "--json", "import", path],
            stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        peak = 0
        while process.poll() is None:
            peak = max(peak, peak_bytes(process.pid))
            time.sleep(0.002)
        figures = processor_seconds(node) - used, time.monotonic() - begun, peak / 2**20
        output.seek(0)
        text = output.read()
    check(process.returncode == 0 and json.loads(text)[key] == count,
          "%s: expected %d %s, got %r" % (node.bin, count, key, text[:600]))
    return figures


def compare(nodes: list[Node], label: str, path: str, key: str, count: int, runs: int) -> None:
    results = [[dry_run(node, path, key, count) for node in nodes] for _ in range(runs)]
    old, new = ([statistics.median(figure) for figure in zip(*side)] for side in zip(*results))
    print("%-34s" % label + "".join("%9.3f %7.3f %5.2f" % (before, after, after / before)
                                    for before, after in zip(old[:2], new))
          + "%8.1f %6.1f" % (old[2], new[2]), flush=True)


def start(stack: contextlib.ExitStack, programs: str, count: int) -> Node:
    federation = Federation("Benchmark Society")
    federation.bin = os.path.abspath(programs)
    node: Node = stack.enter_context(federation).hq
    node.ctl("chapters", "edit", "hq", "--records-max", str(max(200000, 2 * count)),
             "--bytes-max", str(max(256 << 20, 2600 * count)))
    return node


def measure(options: argparse.Namespace, layout: str, count: int) -> None:
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        paths = write_lists(directory, LAYOUTS[layout], count)
        nodes = [start(stack, programs, count) for programs in (options.old, options.new)]
        for node in nodes if options.erased else []:
            erased = node.add(name="Erased Person", email="erased@example.org", external_id="E-1")
            node.ctl("members", "erase", erased["id"], check=False)
        for members, key in (("new", "added"), ("existing", "same")):
            for node in nodes if members == "existing" else []:
                node.ctl("import", paths["csv"], "--apply", timeout=3600)
            for form, path in paths.items():
                compare(nodes, "%d %s %s %s" % (count, form, layout, members), path, key, count,
                        options.runs)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="a directory with chapterd and chapterctl")
    parser.add_argument("new", help="another such directory")
    parser.add_argument("--rows", type=int, nargs="+", default=[100000], help="default: 100000")
    parser.add_argument("--runs", type=int, default=5, help="default: 5")
    parser.add_argument("--layouts", nargs="+", choices=LAYOUTS, default=list(LAYOUTS),
                        help="default: all")
    parser.add_argument("--erased", action="store_true",
                        help="erase a member first, so that the daemon must check each new row")
    options = parser.parse_args()
    if min(options.runs, *options.rows) < 1:
        parser.error("--rows and --runs must be at least 1")
    print("%34s%23s%23s%15s" % ("", "processor seconds", "elapsed seconds", "MiB"))
    print("%-34s" % "rows" + "      old     new ratio" * 2 + "     old    new")
    for count, layout in itertools.product(options.rows, options.layouts):
        measure(options, layout, count)


if __name__ == "__main__":
    main()
