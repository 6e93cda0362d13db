# SPDX-License-Identifier: MPL-2.0
"""Run a release's own end-to-end tests, unchanged, against today's programs."""

import os
import re
import shutil
import subprocess

from federation import BIN, SLOW
from skips import EXIT_SKIPPED

ROOT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..")
BUILD = os.path.realpath(os.path.join(BIN, ".."))
# The files tests/e2e/NAME_test.py that are about an interface.  The longest ones start first.
NAMES = """days one_restore import input pg source api_changes undo merge dues dues_linked
    import_applications mirror backups backup_download backup_key
    api api_members api_recipes join_form library metrics check doctor
    commands config classes counts counts_linked lapse year membership removals own_fields
    export export_programs outputs source_broken source_fetch
    import_classes import_consent import_header import_identity import_languages import_paid
    import_preview import_rows import_steps import_unsure dry_run lists questions question_codes
    rejects repeated_questions review short_list text_files workbook""".split()
LIBRARY_USERS = ("keep_copy", "use_library")
API_DESCRIPTION = "client/web/api/openapi.json"
API_RELEASED = API_DESCRIPTION + ".released"
HELPERS = "tests/e2e/federation.py"
UPGRADE_STEPS = os.path.join(ROOT, "tests/compatibility/upgrade_steps.py")
TIMEOUT_S = 600
OUTPUT_MAX = 3000
FAILED_CASE = re.compile(r"(?ms)^FAILED  (test_\w+): (.*?)(?=^(?:ok|FAILED|SKIPPED|n/a|---) |\Z)")


def path_of(tree, name):
    return os.path.join(tree, "tests", "e2e", name + "_test.py")


def prepare(tree):
    """Put today's programs where the release's tests expect their own."""
    build = os.path.join(tree, "build", "release")
    os.makedirs(os.path.join(build, "bin"))
    for name in ("libexec", "share"):
        os.symlink(os.path.join(BUILD, name), os.path.join(build, name))
    for name in set(os.listdir(BIN)) - set(LIBRARY_USERS):
        os.symlink(os.path.join(BUILD, "bin", name), os.path.join(build, "bin", name))
    # The tests take the version from the first file, and allow only the keys in the second one.
    shutil.move(os.path.join(tree, API_DESCRIPTION), os.path.join(tree, API_RELEASED))
    for path in ("CMakeLists.txt", API_DESCRIPTION):
        shutil.copy(os.path.join(ROOT, path), os.path.join(tree, path))
    compile_library_users(tree, build)
    with open(UPGRADE_STEPS) as steps, open(os.path.join(tree, HELPERS), "a") as helpers:
        helpers.write(steps.read() + "\n\ntake_upgrade_steps(Node, Failed)\n"
                      "keep_papers(Node, Federation)\n")


def compile_library_users(tree, build):
    """Build the release's programs that use the library, with today's headers and library."""
    prefix = os.path.join(build, "prefix")
    subprocess.run(["cmake", "--install", BUILD, "--prefix", prefix, "--component", "dev"],
                   check=True, stdout=subprocess.DEVNULL)
    package, = (os.path.join(folder, name) for folder, _, files in os.walk(prefix)
                for name in files if name.endswith(".pc"))
    flags = subprocess.check_output(["pkg-config", "--cflags", "--libs", package], text=True)
    for name in LIBRARY_USERS:
        subprocess.run([os.environ.get("CC") or "cc", os.path.join(tree, "tests/e2e", name + ".c"),
                        "-o", os.path.join(build, "bin", name), *flags.split()], check=True)


def run_script(path, *arguments, **variables):
    """Run one of the release's tests.  Return its output if it fails, and otherwise None."""
    environment = {name: value for name, value in os.environ.items()
                   if name not in ("CHAPTERD_BIN", "CHAPTERD_FORMER", "CHAPTERD_TEST_LONG")}
    try:
        ran = subprocess.run(
            ["/usr/bin/python3", path, *arguments], stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace",
            env={**environment, "LC_ALL": "C.UTF-8", "JOURNAL_STREAM": "", **variables},
            timeout=TIMEOUT_S * SLOW)
    except subprocess.TimeoutExpired as expired:
        return str(expired)
    # The cases that mix in a still older version skip, because the tree has no history.
    for reason in re.findall(r"(?m)^skipped: (?!version \d)(.*)", ran.stdout):
        print(f"skipped: {os.path.basename(path)}: {reason}", flush=True)
    return None if ran.returncode in (0, EXIT_SKIPPED) else ran.stdout


def cause_in(output):
    """Return the part of a failed test's output that says why, without the daemons' logs."""
    _, found, trace = output.rpartition("Traceback (most recent call last):")
    if found:
        return (trace.splitlines()[-1] + trace)[:OUTPUT_MAX]
    return output.partition("FAILED  ")[2][:OUTPUT_MAX] or output[-OUTPUT_MAX:]


def run(tree, name, listed):
    """Return {case: why it failed}.  An exception ends a whole file, so each listed case runs
    alone."""
    failures = {}
    if (output := run_script(path_of(tree, name), "--except", *listed)) is not None:
        failures = {case: why[:OUTPUT_MAX].strip() for case, why in FAILED_CASE.findall(output)}
        if not failures or "Traceback (most recent call last):" in output:
            failures["(the file)"] = cause_in(output)
    for case in listed:
        if (output := run_script(path_of(tree, name), case)) is not None:
            failures[case] = cause_in(output)
    return failures
