# SPDX-License-Identifier: MPL-2.0
"""What the benchmark reports: names, units, goals; medians over the runs; the tables."""

import statistics
from collections import namedtuple

# ratio_of: how chapterd and the limit are set against each other, None if there is no limit
# goal: (what, "at least" | "at most", number), what being "ratio" (to the limit), "peer" (the ratio
# to PostgreSQL) or "value"; None: no goal
Figure = namedtuple("Figure", "key measure text unit digits goal")

FIGURES = [
    Figure("shared_rate", "shared", "**one replica:** import with random ids", "members/s", 0,
           ("peer", "at least", 0.85)),
    Figure("shared_memory", "shared", "– private memory of HQ", "MB", 1, ("value", "at most", 24)),
    Figure("pair_single", "pair", "updates, one client", "updates/s", 0, ("peer", "at least", 0.8)),
    Figure("pair_many", "pair", "updates, 32 clients", "updates/s", 0, ("peer", "at least", 1.4)),
    Figure("pair_write", "pair", "one durable write until visible at HQ, p50", "ms", 3,
           ("peer", "at most", 1.2)),
    Figure("pair_sync", "pair", "first sync of that used store", "members/s", 0,
           ("peer", "at least", 1.2)),
    Figure("pair_memory", "pair", "– private memory of the new chapter", "MB", 1, None),
    Figure("used_apply", "used", "**two replicas:** `members apply` to a tenth of the members", "s",
           2, None),
    Figure("used_lag", "used", "– further time until both have the updates", "s", 2,
           ("value", "at most", 2)),
    Figure("used_disk", "used", "– disk space per member at the other chapter", "B", 0,
           ("value", "at most", 450)),
    Figure("used_catchup", "used", "restart and catch up on as many updates", "s", 2, None),
    Figure("used_catchup_wait", "used", "– longest wait of another request", "ms", 0,
           ("value", "at most", 250)),
    Figure("used_catchup_disk", "used", "– disk space per member afterward", "B", 0,
           ("value", "at most", 450)),
    Figure("update_single", "update", "updates and a checkpoint, one client", "updates/s", 0,
           ("peer", "at least", 0.8)),
    Figure("update_single_cpu", "update", "– processor time per update", "µs", 0, None),
    Figure("update_single_written", "update", "– written per update", "B", 0, None),
    Figure("update_many", "update", "updates and a checkpoint, 32 clients", "updates/s", 0,
           ("peer", "at least", 1.44)),
    Figure("update_many_cpu", "update", "– processor time per update", "µs", 0, None),
    Figure("update_many_written", "update", "– written per update", "B", 0, None),
    Figure("update_many_memory", "update", "– private memory of the chapter", "MB", 1, None),
    Figure("update_many_lag", "update", "– HQ's mean lag", "ms", 1, None),
    Figure("update_one", "update", "updates, one client with pipelined batches", "updates/s", 0, None),
    Figure("update_one_lag", "update", "– HQ's mean lag", "ms", 1, None),
    Figure("write_p50", "write", "one durable write until visible at both others, p50", "ms", 3,
           ("ratio", "at most", 2)),
    Figure("write_p99", "write", "– p99", "ms", 3, ("ratio", "at most", 4)),
    Figure("write_ack_p50", "write", "– acknowledged to the writer, p50", "ms", 3, None),
    Figure("import_rate", "import", "**default tiers:** import with ascending ids",
           "members/s", 0, ("peer", "at least", 0.6)),
    Figure("import_client", "import", "– time until `import --apply` returns", "s", 2, None),
    Figure("import_persons", "import", "– further time until HQ has counted distinct persons", "s",
           2, None),
    Figure("import_cpu", "import", "– processor time per member", "µs", 1, None),
    Figure("import_written", "import", "– written per member", "B", 0, None),
    Figure("import_wire", "import", "– sent to HQ per member", "B", 0, None),
    Figure("import_disk_origin", "import", "– disk space per member at the chapter", "B", 0,
           ("value", "at most", 360)),
    Figure("import_disk_hq", "import", "– disk space per member at HQ", "B", 0, None),
    Figure("import_memory_origin", "import", "– private memory of the chapter", "MB", 1, None),
    Figure("import_memory_hq", "import", "– private memory of HQ", "MB", 1, None),
    Figure("import_client_memory", "import", "– peak private memory of the importer", "MB", 1, None),
    Figure("counts", "counts", "counts, processor time at the daemon", "ms", 4,
           ("value", "at most", 0.1)),
    Figure("counts_elapsed", "counts", "– time per pipelined request", "ms", 4, None),
    Figure("counts_country", "counts", "counts by country, processor time at the daemon", "ms", 4,
           ("value", "at most", 0.1)),
    Figure("counts_country_elapsed", "counts", "– time per pipelined request", "ms", 4, None),
    Figure("sync_rate", "sync", "first sync of a new chapter", "members/s", 0, None),
    Figure("sync_wire", "sync", "– received per member", "B", 0, None),
    Figure("sync_disk", "sync", "– disk space per member", "B", 0, None),
    Figure("sync_memory", "sync", "– private memory of the new chapter", "MB", 1, None),
    Figure("catchup_seconds", "catchup", "restart and catch up on 10,000 changes", "s", 2,
           ("peer", "at most", 0.6)),
    Figure("catchup_wire", "catchup", "– received per change", "B", 0, ("peer", "at most", 0.3)),
    Figure("catchup_bytes", "catchup", "– relative to the size of the changed records", "ratio", 3,
           ("value", "at most", 1.5)),
    Figure("idle_origin", "idle", "idle: the chapter", "% of a core", 3, None),
    Figure("idle_hq", "idle", "idle: HQ", "% of a core", 3, None),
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

    def line(self, figure):
        """The cells with numbers, the goal, whether it is met (None: there is none)."""
        pairs = self.values[figure.key]
        ours = [pair[0] for pair in pairs]
        limits = [pair[1] for pair in pairs if pair[1] is not None]
        peers = self.peers.get(figure.key, [])
        judged = {"value": ours, "ratio": [a / b for a, b in pairs if b],
                  "peer": [a / b for a, b in zip(ours, peers)]}
        cells = [spread(ours, figure.digits), spread(limits, figure.digits),
                 spread(judged["ratio"], 2)]
        if self.peers:
            cells += [spread(peers, figure.digits), spread(judged["peer"], 2)]
        if not figure.goal or not judged[figure.goal[0]]:
            return cells, "", None
        what, direction, bound = figure.goal
        value = statistics.median(judged[what])
        of = {"value": "", "ratio": " of the limit", "peer": " of PostgreSQL's"}[what]
        return (cells, "%s %g%s" % (direction, bound, of),
                value >= bound if direction == "at least" else value <= bound)

    def table(self):
        """Rows of text: a heading, then the figures that were measured."""
        peers = ("PostgreSQL", "ratio") if self.peers else ()
        rows = [("", "unit", "chapterd", "the limit", "ratio", *peers, "goal", "")]
        for figure in FIGURES:
            if figure.key in self.values:
                cells, goal, met = self.line(figure)
                rows.append((figure.text, figure.unit, *cells, goal,
                             "" if met is None else "met" if met else "MISSED"))
        return rows

    def missed(self):
        return [f for f in FIGURES if f.key in self.values and self.line(f)[2] is False]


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
        cell.rjust(width) if 2 <= i < len(row) - 2 else cell.ljust(width)
        for i, (cell, width) in enumerate(zip(row, widths))).rstrip() for row in rows)


def as_markdown(rows):
    lines = ["| " + " | ".join(rows[0]) + " |",
             "|---|---|" + "---:|" * (len(rows[0]) - 4) + "---|---|"]
    lines += ["| " + " | ".join(row) + " |" for row in rows[1:]]
    return "\n".join(lines)
