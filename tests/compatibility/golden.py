# SPDX-License-Identifier: MPL-2.0
"""Run the commands of a release's golden test, and compare what a program would read.

Text for people may change, so the files are not compared as they are.  The exit code must be the
same.  JSON may gain keys, CSV may gain rows and last columns, and a help text keeps its options."""

import json
import os
import re
import shutil
import subprocess

from federation import BIN
from old_tests import API_DESCRIPTION, API_RELEASED, OUTPUT_MAX, ROOT, cause_in, run_script

CASES = ("test_golden", "test_seats", "test_days", "test_sources")
KEYS_FOR_PEOPLE = {"text", "remedy", "error", "warning", "reason", "meaning", "label", "help",
                   "description", "summary"}
LISTS_THAT_GROW = re.compile(r"\.(notices|enum|parameters)$|^(metrics|doctor)-json\[\]$")
PRINTS_DATA = re.compile(r"(?:^| )(?:--json|--csv|-q|export|metrics)(?: |$)")


def read(path):
    """Return the command, its standard output, its errors and its exit code."""
    with open(path, encoding="utf-8") as file:
        command, _, rest = file.read().partition("\n")
    printed, _, code = rest.rpartition("exit ")
    output, _, errors = printed.partition("stderr: ")
    return command, output, errors, code.strip()


def json_values(text):
    """Parse JSON in which the golden test has replaced numbers by N.  Return None for others."""
    text = re.sub(r'("(?:[^"\\]|\\.)*")|\bN\b', lambda found: found[1] or '"N"', text).strip()
    values = []
    try:
        while text.startswith(("{", "[")):
            value, end = json.JSONDecoder().raw_decode(text)
            values.append(value)
            text = text[end:].lstrip()
    except ValueError:
        return None
    return values if values and not text else None


def is_for_people(key, old, new):
    """Some of these keys hold a code in one place and a sentence in another."""
    return key in KEYS_FOR_PEOPLE and isinstance(new, str) and " " in str(old)


def json_losses(old, new, path=""):
    """List what `new` lacks or changes.  Only the lists in LISTS_THAT_GROW may gain items."""
    if isinstance(old, dict) and isinstance(new, dict):
        found = [f"{path}.{key} is gone" for key in old if key not in new]
        for key in old:
            if key in new and not is_for_people(key, old[key], new[key]):
                found += json_losses(old[key], new[key], f"{path}.{key}")
        return found
    if isinstance(old, list) and isinstance(new, list):
        rest = iter(new)
        if LISTS_THAT_GROW.search(path) and all(
                any(not json_losses(item, other, path + "[]") for other in rest) for item in old):
            return []
        if len(old) == len(new):
            return [loss for pair in zip(old, new) for loss in json_losses(*pair, path + "[]")]
    return [] if old == new else [f"{path} was {old!r}, and is {new!r}"]


def line_losses(old, new):
    rest = iter(new.splitlines())
    for line in old.splitlines():
        if not line.startswith("# HELP ") and not any(
                other == line or other.startswith(line + ",") for other in rest):
            return [f"this line is gone: {line}"]
    return []


def options_in(text):
    return set(re.findall(r"(?<![\w-])--[a-z][a-z-]*", text))


def help_losses(command, old_output):
    ran = subprocess.run([os.path.join(BIN, "chapterctl"), *command.split()[2:]],
                         stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return [option + " is gone" for option in options_in(old_output) - options_in(ran.stdout)] + (
        [ran.stderr] if ran.returncode != 0 else [])


def losses(name, old_path, new_path):
    """List what a program would miss.  Return None if the command has not run."""
    command, old_output, old_errors, old_code = read(old_path)
    if command.startswith("$ chapterctl help ") and old_code == "0":
        return help_losses(command, old_output)
    if not os.path.exists(new_path):
        return None
    _, output, errors, code = read(new_path)
    found = [] if code == old_code else [f"the exit code was {old_code}, and is {code}"]
    for old, new in (old_output, output), (old_errors, errors):
        if (values := json_values(old)) is not None:
            found += json_losses(values, json_values(new), name)
    if PRINTS_DATA.search(command) and json_values(old_output) is None:
        found += line_losses(old_output, output)
    return found


def compare(tree):
    """Return {name of a golden file or of a case: what is wrong}."""
    golden = os.path.join(tree, "tests", "golden")
    printed, released = os.path.join(golden, "expected"), os.path.join(golden, "released")
    shutil.move(printed, released)
    os.mkdir(printed)
    failures = {case: cause_in(output) for case in CASES if (output := run_script(
        os.path.join(golden, "golden_test.py"), case, CHAPTERD_UPDATE_GOLDEN="1")) is not None}
    is_complete = not failures
    for file in sorted(os.listdir(released)):
        name = file.removesuffix(".golden")
        found = losses(name, os.path.join(released, file), os.path.join(printed, file))
        if found or (found is None and is_complete):
            failures[name] = "; ".join(found or ["the command has not run"])[:OUTPUT_MAX]
    return failures


def compare_api(tree):
    """The API's description must keep every route, parameter and key."""
    with open(os.path.join(tree, API_RELEASED), encoding="utf-8") as old, \
            open(os.path.join(ROOT, API_DESCRIPTION), encoding="utf-8") as new:
        found = json_losses(json.load(old), json.load(new))
    return {loss.split()[0]: loss for loss in found}
