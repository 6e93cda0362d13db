# SPDX-License-Identifier: MPL-2.0
"""Check that ctest reports a skip with its reason, that a skip fails with CI=true, and that
tests/timed measures a test without changing its result."""

import json
import os
import re
import signal
import subprocess
import sys
import tempfile

from federation import BIN, check, main

HERE = os.path.dirname(os.path.abspath(__file__))
TIMED = os.path.join(HERE, "..", "timed")
REASON = "the example tool is not installed"
PYTHON_EXAMPLE = """
from federation import check, main
from skips import not_applicable, skip
def passes(): not_applicable("this is not a skip")
def skips(): skip("%s")
def fails(): check(False, "on purpose")
main(passes, skips, fails)
""" % REASON
# A process works for 0.3 s after its parent has ended.  The test waits until it is gone.
ORPHAN_EXAMPLE = """
import os, subprocess, sys, time
work = "import os, time\\nif os.fork() == 0:\\n print(os.getpid())\\n" \
    " while time.process_time() < 0.3: pass"
orphan = int(subprocess.check_output([sys.executable, "-c", work]))
while os.path.exists("/proc/%d" % orphan): time.sleep(0.01)
"""
EXAMPLES = {
    "c_passes": [os.path.abspath(os.path.join(BIN, "skip_example")), "passes"],
    "c_skips": [os.path.abspath(os.path.join(BIN, "skip_example")), "skips"],
    "c_skips_and_fails": [os.path.abspath(os.path.join(BIN, "skip_example")), "*"],
    "python_passes": [sys.executable, "-c", PYTHON_EXAMPLE, "passes"],
    "python_skips": [sys.executable, "-c", PYTHON_EXAMPLE, "--except", "fails"],
    "python_skips_and_fails": [sys.executable, "-c", PYTHON_EXAMPLE],
    "python_unknown_case": [sys.executable, "-c", PYTHON_EXAMPLE, "misspelled"],
}


def output_of(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          **options).stdout


def run_examples(ci):
    """Return ctest's verdict on each example, and the output of tests/summary."""
    with tempfile.TemporaryDirectory() as directory:
        with open(os.path.join(directory, "CTestTestfile.cmake"), "w") as file:
            for name, command in EXAMPLES.items():
                file.write("add_test(%s [[%s]])\n" % (name, "]] [[".join([TIMED, *command])))
                file.write("set_tests_properties(%s PROPERTIES SKIP_RETURN_CODE 77)\n" % name)
        output = output_of("ctest", cwd=directory, env={**os.environ, "CI": ci, "PYTHONPATH": HERE})
        summary = output_of(os.path.join(HERE, "..", "summary"),
                            os.path.join(directory, "Testing", "Temporary", "LastTest.log"))
    return dict(re.findall(r"Test +#\d+: (\w+) [. *]+(\w+)", output)), summary


def check_examples(ci, verdict_on_skip):
    verdicts, summary = run_examples(ci)
    expected = {name: "Passed" if name.endswith("passes") else
                verdict_on_skip if name.endswith("skips") else "Failed" for name in EXAMPLES}
    check(verdicts == expected, verdicts)
    reasons, slowest = summary.split("Most expensive tests:")
    for name in EXAMPLES:
        check(("%s: %s" % (name, REASON) in reasons) == ("skips" in name), summary)
        check(re.search(r"\d s +[\d.]+ s  %s\n" % name, slowest), summary)


def test_a_skip_is_reported():
    check_examples("", "Skipped")


def test_a_skip_fails_in_ci():
    check_examples("true", "Failed")


def test_every_test_can_report_a_skip():
    """Catch tests that were added without chapterd_register_test()."""
    with tempfile.TemporaryDirectory() as directory:  # leaves the log of the running ctest alone
        with open(os.path.join(directory, "CTestTestfile.cmake"), "w") as file:
            file.write("subdirs([[%s]])\n" % os.path.abspath(os.path.join(BIN, "..")))
        tests = json.loads(output_of("ctest", "--show-only=json-v1", cwd=directory))["tests"]
    check(tests, "ctest lists no tests")
    for test in tests:
        check({"name": "SKIP_RETURN_CODE", "value": 77} in test["properties"], test["name"])


def test_the_time_includes_orphans():
    output = output_of(TIMED, sys.executable, "-c", ORPHAN_EXAMPLE, timeout=60)
    check(float(output.split()[-2]) >= 0.3, output)


def test_a_signal_is_passed_on():
    for number in (signal.SIGKILL, signal.SIGPIPE, signal.SIGINT):
        ended = subprocess.run([TIMED, "sh", "-c", "kill -%d $$" % number], capture_output=True)
        check(ended.returncode == -number, ended)


if __name__ == "__main__":
    main(test_a_skip_is_reported, test_a_skip_fails_in_ci, test_every_test_can_report_a_skip,
         test_the_time_includes_orphans, test_a_signal_is_passed_on)
