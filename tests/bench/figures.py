# SPDX-License-Identifier: MPL-2.0
"""What the benchmark reports: names and units; medians over the runs; the tables."""

import statistics
from collections import namedtuple

Figure = namedtuple("Figure", "key measure text unit digits")

FIGURES = [
    Figure("shared_rate", "shared", "**one replica:** import with random ids", "members/s", 0),
    Figure("shared_memory", "shared", "– private memory of HQ", "MB", 1),
    Figure("pair_single", "pair", "updates, one client", "updates/s", 0),
    Figure("pair_many", "pair", "updates, 32 clients", "updates/s", 0),
    Figure("pair_write", "pair", "one durable write until visible at HQ, p50", "ms", 3),
    Figure("pair_sync", "pair", "first sync of that used store", "members/s", 0),
    Figure("pair_memory", "pair", "– private memory of the new chapter", "MB", 1),
    Figure("used_apply", "used", "**two replicas:** `members apply` to a tenth of the members", "s",
           2),
    Figure("used_lag", "used", "– further time until both have the updates", "s", 2),
    Figure("used_disk", "used", "– disk space per member at the other chapter", "B", 0),
    Figure("used_catchup", "used", "restart and catch up on as many updates", "s", 2),
    Figure("used_catchup_wait", "used", "– longest wait of another request", "ms", 0),
    Figure("used_catchup_disk", "used", "– disk space per member afterward", "B", 0),
    Figure("update_single", "update", "updates and a checkpoint, one client", "updates/s", 0),
    Figure("update_single_cpu", "update", "– processor time per update", "µs", 0),
    Figure("update_single_written", "update", "– written per update", "B", 0),
    Figure("update_many", "update", "updates and a checkpoint, 32 clients", "updates/s", 0),
    Figure("update_many_cpu", "update", "– processor time per update", "µs", 0),
    Figure("update_many_written", "update", "– written per update", "B", 0),
    Figure("update_many_memory", "update", "– private memory of the chapter", "MB", 1),
    Figure("update_many_lag", "update", "– HQ's mean lag", "ms", 1),
    Figure("update_one", "update", "updates, one client with pipelined batches", "updates/s", 0),
    Figure("update_one_lag", "update", "– HQ's mean lag", "ms", 1),
    Figure("write_p50", "write", "one durable write until visible at both others, p50", "ms", 3),
    Figure("write_p99", "write", "– p99", "ms", 3),
    Figure("write_ack_p50", "write", "– acknowledged to the writer, p50", "ms", 3),
    Figure("import_rate", "import", "**default tiers:** import with ascending ids",
           "members/s", 0),
    Figure("import_client", "import", "– time until `import --apply` returns", "s", 2),
    Figure("import_persons", "import", "– further time until HQ has counted distinct persons", "s",
           2),
    Figure("import_cpu", "import", "– processor time per member", "µs", 1),
    Figure("import_written", "import", "– written per member", "B", 0),
    Figure("import_wire", "import", "– sent to HQ per member", "B", 0),
    Figure("import_disk_origin", "import", "– disk space per member at the chapter", "B", 0),
    Figure("import_disk_hq", "import", "– disk space per member at HQ", "B", 0),
    Figure("import_memory_origin", "import", "– private memory of the chapter", "MB", 1),
    Figure("import_memory_hq", "import", "– private memory of HQ", "MB", 1),
    Figure("import_client_memory", "import", "– peak private memory of the importer", "MB", 1),
    Figure("counts", "counts", "counts, processor time at the daemon", "ms", 4),
    Figure("counts_elapsed", "counts", "– time per pipelined request", "ms", 4),
    Figure("counts_country", "counts", "counts by country, processor time at the daemon", "ms", 4),
    Figure("counts_country_elapsed", "counts", "– time per pipelined request", "ms", 4),
    Figure("sync_rate", "sync", "first sync of a new chapter", "members/s", 0),
    Figure("sync_wire", "sync", "– received per member", "B", 0),
    Figure("sync_disk", "sync", "– disk space per member", "B", 0),
    Figure("sync_memory", "sync", "– private memory of the new chapter", "MB", 1),
    Figure("catchup_seconds", "catchup", "restart and catch up on 10,000 changes", "s", 2),
    Figure("catchup_wire", "catchup", "– received per change", "B", 0),
    Figure("catchup_bytes", "catchup", "– relative to the size of the changed records", "ratio", 3),
    Figure("idle_origin", "idle", "idle: the chapter", "% of a core", 3),
    Figure("idle_hq", "idle", "idle: HQ", "% of a core", 3),
]
MEASURES = list(dict.fromkeys(figure.measure for figure in FIGURES))


class Results:
    """Of each figure and run: chapterd's value and the limit's (None if it has none)."""

    def __init__(self):
        self.values = {}
        self.peers = {}  # PostgreSQL's values

    def add_peer(self, key, value):
        self.peers.setdefault(key, []).append(value)

    def add(self, key, ours, limit=None):
        self.values.setdefault(key, []).append((ours, limit))

    def cells(self, figure):
        """Return a figure's values and ratios as text."""
        pairs = self.values[figure.key]
        ours = [pair[0] for pair in pairs]
        limits = [pair[1] for pair in pairs if pair[1] is not None]
        peers = self.peers.get(figure.key, [])
        cells = [spread(ours, figure.digits), spread(limits, figure.digits),
                 spread([a / b for a, b in pairs if b], 2)]
        if self.peers:
            cells += [spread(peers, figure.digits), spread([a / b for a, b in zip(ours, peers)], 2)]
        return cells

    def table(self):
        """Rows of text: a heading, then the figures that were measured."""
        peers = ("PostgreSQL", "ratio") if self.peers else ()
        return [("", "unit", "chapterd", "the limit", "ratio", *peers)] + [
            (figure.text, figure.unit, *self.cells(figure))
            for figure in FIGURES if figure.key in self.values]


def spread(values, digits):
    """Median (smallest – largest); the median alone if there is only one."""
    if not values:
        return ""

    def text(value):
        return "{:,.{}f}".format(value, digits)
    median = text(statistics.median(values))
    return median if len(values) == 1 else "%s (%s – %s)" % (median, text(min(values)),
                                                             text(max(values)))


def as_text(rows):
    widths = [max(len(row[i]) for row in rows) for i in range(len(rows[0]))]
    return "\n".join("  ".join(
        cell.rjust(width) if i >= 2 else cell.ljust(width)
        for i, (cell, width) in enumerate(zip(row, widths))).rstrip() for row in rows)


def as_markdown(rows):
    lines = ["| " + " | ".join(rows[0]) + " |",
             "|---|---|" + "---:|" * (len(rows[0]) - 2)]
    lines += ["| " + " | ".join(row) + " |" for row in rows[1:]]
    return "\n".join(lines)
