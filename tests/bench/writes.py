#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Compare the single writes of several builds, in alternating runs with one chapter and HQ.

Each ratio is relative to the first build, and computed run by run.  The client is the program
`probe` of the build that CHAPTERD_BIN names."""

import argparse
import os
import statistics
import time

from figures import spread
from measures import program
from rows import foreign_id, write_rows
from federation import Federation
from usage import settle


def measure(programs: str, members: int, seconds: int) -> tuple[float, float]:
    """Return the milliseconds until a write is visible at HQ, and one client's updates a second."""
    federation = Federation("Benchmark Society")
    federation.bin = programs
    with federation as f:
        fr, csv, ids = f.join("fr"), os.path.join(f.dir, "list.csv"), os.path.join(f.dir, "ids")
        f.agree()
        write_rows(csv, members, foreign=True)
        with open(ids, "w") as file:
            file.writelines(f"{foreign_id(number)}\0" for number in range(members))
        fr.ctl("import", csv, "--apply")
        f.agree()
        settle(f, 1)
        os.sync()
        times = program("probe", "write", fr.socket, "fr", 500, f.hq.socket)["visible_ns"][0]
        begun = time.monotonic()
        done = program("probe", "update", fr.socket, "fr", seconds, 1, 1, 1, f.hq.socket, ids)
        f.agree()
        return statistics.median(times) / 1e6, done["updates"] / (time.monotonic() - begun)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("builds", nargs="+", metavar="BIN", help="a directory of programs")
    parser.add_argument("--members", type=int, default=28000)
    parser.add_argument("--runs", type=int, default=7)
    parser.add_argument("--seconds", type=int, default=3, help="of updates in each run")
    options = parser.parse_args()
    runs = [[measure(build, options.members, options.seconds) for build in options.builds]
            for _ in range(options.runs)]
    print("| Build | Until visible, ms | Ratio | Updates/s | Ratio |\n|---|--:|--:|--:|--:|")
    for at, build in enumerate(options.builds):
        cells = [build]
        for figure, digits in enumerate((2, 0)):
            cells += [spread([run[at][figure] for run in runs], digits),
                      spread([run[at][figure] / run[0][figure] for run in runs], 2)]
        print("| " + " | ".join(cells) + " |")


if __name__ == "__main__":
    main()
