# SPDX-License-Identifier: MPL-2.0
"""The benchmark runs as a whole, measures every figure, and writes its results where they go."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)

from figures import FIGURES  # noqa: E402
from measures import BIN, SLOW, check  # noqa: E402
from federation import main  # noqa: E402
from network import MISSING  # noqa: E402
from postgres import TOOLS  # noqa: E402
from skips import not_applicable, skip  # noqa: E402


def test_a_small_run():
    if os.geteuid() != 0:
        skip("only root can see how much a daemon's connections received")
        return
    with tempfile.TemporaryDirectory() as directory:
        results = os.path.join(directory, "RESULTS.md")
        shutil.copy(os.path.join(HERE, os.pardir, "RESULTS.md"), results)
        with open(results, "a", encoding="utf-8") as file:
            file.write("\nBy hand.\n")
        run = subprocess.run(
            [sys.executable, os.path.join(HERE, "bench.py"), "--members", "3000", "--runs", "2",
             "--writes", "30", "--seconds", "1", "--write", results, "--dir", directory,
             "--max-load", "inf"],
            capture_output=True, text=True, timeout=200 * SLOW)
        check(run.returncode == 0, run.stdout + run.stderr)
        with open(results, encoding="utf-8") as file:
            text = file.read()
        for figure in FIGURES:
            check(figure.text in run.stdout, "%s is not printed:\n%s" % (figure.text, run.stdout))
            check("| %s |" % figure.text in text, "%s is not in the results" % figure.text)
        check(text.endswith("\nBy hand.\n"), "what was written by hand is gone")
        check(os.listdir(directory) == ["RESULTS.md"], "left behind: %s" % os.listdir(directory))


def test_beside_postgresql():
    if SLOW != 1:
        not_applicable("the comparison with PostgreSQL needs a release build")
        return
    if os.geteuid() != 0 or not TOOLS:
        skip("the comparison with PostgreSQL needs root and the package postgresql")
        return
    with tempfile.NamedTemporaryFile() as values:
        run = subprocess.run(
            [sys.executable, os.path.join(HERE, "bench.py"), "--members", "1000", "--runs", "1",
             "--writes", "10", "--seconds", "2", "--peers", "--only", "write,catchup,used,update",
             "--json", values.name], capture_output=True, text=True, timeout=200)
        check(run.returncode == 0 and "PostgreSQL  " in run.stdout, run.stdout + run.stderr)
        compared = set(json.load(values)["peers"])
    check(compared >= {"shared_rate", "pair_single", "pair_many", "pair_write", "pair_sync",
                       "update_single", "update_many", "catchup_seconds", "catchup_wire"}, compared)


def test_a_loaded_machine_gets_no_results():
    with tempfile.NamedTemporaryFile() as results, \
            subprocess.Popen([sys.executable, "-c", "while True: pass"]) as load:
        try:
            run = subprocess.run(
                [sys.executable, os.path.join(HERE, "bench.py"), "--members", "1000", "--only",
                 "counts", "--write", results.name], capture_output=True, text=True, timeout=200)
        finally:
            load.kill()
        check(run.returncode == 1 and "other work" in run.stderr, run.stdout + run.stderr)
        check(results.read() == b"", "results were written")


def test_lines():
    if MISSING:
        skip(MISSING)
        return
    for measure, words in (("idle", "HQ, per day"), ("slow", "that the bytes need")):
        run = subprocess.run(
            [sys.executable, os.path.join(HERE, "lines.py"), measure, "--nodes", "3", "--members",
             "300", "--seconds", "1"], capture_output=True, text=True, timeout=200 * SLOW)
        check(run.returncode == 0 and words in run.stdout, run.stdout + run.stderr)


def test_erasure():
    run = subprocess.run(
        [sys.executable, os.path.join(HERE, "erasure.py"), "--members", "3000", "--runs", "1"],
        capture_output=True, text=True, timeout=200 * SLOW)
    check(run.returncode == 0 and "second erasure" in run.stdout, run.stdout + run.stderr)


def test_two_builds():
    run = subprocess.run(
        [sys.executable, os.path.join(HERE, "compare.py"), BIN, BIN, "--members", "100", "--runs",
         "1", "--seconds", "1"], capture_output=True, text=True, timeout=200 * SLOW)
    check(run.returncode == 0 and len(re.findall(r"\| \d+\.\d\d \|\n", run.stdout)) == 11,
          run.stdout + run.stderr)


def test_what_is_refused():
    for args, words in ((["--only", "speed"], "no measure speed"), (["--runs", "0"], "at least 1"),
                        (["--members", "1000000000000"], "GB free")):
        run = subprocess.run([sys.executable, os.path.join(HERE, "bench.py"), *args],
                             capture_output=True, text=True, timeout=60 * SLOW)
        check(run.returncode == 2 and words in run.stderr, run.stderr)


if __name__ == "__main__":
    main(test_what_is_refused, test_a_loaded_machine_gets_no_results, test_a_small_run,
         test_beside_postgresql, test_lines, test_erasure, test_two_builds)
