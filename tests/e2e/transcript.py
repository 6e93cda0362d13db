# SPDX-License-Identifier: MPL-2.0
"""Run the commands in a Markdown page's ```console blocks and compare their output with the page.

A line that starts with "$ " is a command. A prompt such as "hq$ " names the node at which the
command runs. The lines up to the next command are its standard output and standard error.
All commands of a page run in order, in one shell.

With CHAPTERD_UPDATE_GOLDEN=1, output that differs is rewritten in the page. A command that ends
with an unexpected exit status fails the test even then."""

import contextlib
import dataclasses
import difflib
import os
import re
import shlex
import signal
import subprocess
import threading

from federation import SLOW, check

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "..", ".."))
UPDATE = os.environ.get("CHAPTERD_UPDATE_GOLDEN") == "1"
COMMAND_SECONDS = 150
END_OF_OUTPUT = "end of output, exit status "

# Random values. Each real value is paired with the one that the page shows in its place. The pair
# holds for the rest of the page, so a later command can use an id from earlier output.
RANDOM_VALUES = [re.compile(pattern) for pattern in (
    r"\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b",  # id of a member or transfer
    r"(?<![\w-])[0-9a-f]{12,}(?![\w-])",  # hash, key, short fingerprint, id of an invitation
    r"\b[0-9a-f]{4}(?: [0-9a-f]{4}){7,}\b",  # full fingerprint
    r"\b(?:chapterd1|hqkeys1)\.[\w-]+",  # invitation token or key line
    r"\bchapterdroll1\.[\w-]+",  # proof that a member is on a roll
    r"\brecovery1(?:-[0-9A-Z]{4})+",  # recovery key
    r"(?<=\?token=)[\w-]+",  # link to the web UI
)]

# Values that differ from run to run and are ignored in the comparison.
IGNORED = re.compile("|".join((
    r"\d{4}-\d\d-\d\d(T\d\d:\d\d:\d\dZ| \d\d:\d\d UTC)",  # time
    r"\b\d+ (s|min|h|d|seconds?)\b",  # duration
    r"\b[\d,]+ bytes\b",  # size of a file that holds random values
    r"(?<![\d.])\d+\.\d+\.\d+(?![\d.])",  # version of chapterd
    r"\buid \d+",  # the user who runs the test
)))


@dataclasses.dataclass
class Command:
    node: str  # from the prompt, or ""
    text: str
    line: int  # index of the command's line in the page
    indent: str
    shown: list  # the lines of output that the page shows


def read_commands(lines):
    commands = []
    indent = None  # of the console block that is open
    for number, line in enumerate(lines):
        if line.strip().startswith("```"):
            indent = line[:line.index("`")] if line.strip() == "```console" else None
        elif indent is not None:
            prompt = re.fullmatch(r"([a-z]*)\$ (.*)", line[len(indent):])
            if prompt:
                commands.append(Command(prompt[1], prompt[2], number, indent, []))
            else:
                commands[-1].shown.append(line[len(indent):])
    return commands


def substitute(text, pairs):
    for old, new in pairs:
        text = text.replace(old, new)
    return text


def comparable(lines):
    """Mask the ignored values. Spacing is ignored too, because their width shifts columns."""
    return [IGNORED.sub("*", line).split() for line in lines]


class Shell:
    """One bash process, so that variables and background jobs last from command to command."""

    def __init__(self, directory, environment):
        self.process = subprocess.Popen(
            ["bash"], cwd=directory, env=environment, encoding="utf-8", start_new_session=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.run("trap 'kill 0' EXIT")  # End the background jobs even if the test is killed.

    def run(self, command):
        """Return the exit status and the output. The status is None after a timeout."""
        timer = threading.Timer(COMMAND_SECONDS * SLOW, self.kill)
        timer.start()
        try:
            print("{ %s\n} </dev/null; echo %s$?" % (command, END_OF_OUTPUT),
                  file=self.process.stdin, flush=True)
            output = ""
            for line in self.process.stdout:
                text, end, status = line.partition(END_OF_OUTPUT)
                output += text
                if end:
                    return int(status), output
            return None, output
        finally:
            timer.cancel()

    def kill(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


class Transcript:
    """with Transcript(...) as page: page.run("import"); ...

    The test acts between two commands by calling run() or run_until(). The commands that are
    left run at the end of the block. `values` maps paths and addresses in the page to the real
    ones. `socket_of` returns the control socket for the node named in a prompt."""

    def __init__(self, path, shell, values, socket_of):
        self.path = path
        self.shell = shell
        self.values = dict(values)
        self.socket_of = socket_of
        with open(os.path.join(ROOT, path), encoding="utf-8") as file:
            self.lines = file.read().splitlines()
        self.pending = read_commands(self.lines)
        self.outdated = []  # pairs of a command and its real output

    def __enter__(self):
        return self

    def __exit__(self, error, *_):
        try:
            while error is None and self.pending:
                self.run_next()
        finally:
            self.shell.kill()
        if error is None and self.outdated:
            check(UPDATE, self.differences())
            self.rewrite()

    def run_until(self, text):
        """Run the commands before the next one that contains text."""
        check(any(text in command.text for command in self.pending),
              "%s has no further command with %r" % (self.path, text))
        while text not in self.pending[0].text:
            self.run_next()

    def run(self, text, status=0):
        """Run the commands up to and including the next one that contains text."""
        self.run_until(text)
        self.run_next(status)

    def run_next(self, expected_status=0):
        command = self.pending.pop(0)
        self.shell.run("export CHAPTERD_SOCKET=" + shlex.quote(self.socket_of(command.node)))
        status, output = self.shell.run(substitute(command.text, self.values.items()))
        check(status == expected_status, "%s:%d: %s\nexit status %s, expected %d:\n%s" % (
            self.path, command.line + 1, command.text, status, expected_status, output))
        self.pair_values("\n".join(command.shown), output)
        output = substitute(output, ((real, shown) for shown, real in self.values.items()))
        lines = [line.rstrip() for line in output.splitlines()]
        if comparable(lines) != comparable(command.shown):
            self.outdated.append((command, lines))

    def real_value(self, prefix):
        """Return the real value behind the page's first random value with this prefix."""
        return next(real for shown, real in self.values.items() if shown.startswith(prefix))

    def pair_values(self, shown, output):
        """Pair the random values that appear for the first time, in order of appearance."""
        for pattern in RANDOM_VALUES:
            new_shown = [x for x in pattern.findall(shown) if x not in self.values]
            new_real = [x for x in pattern.findall(output) if x not in self.values.values()]
            places = iter(dict.fromkeys(new_shown))
            for real in dict.fromkeys(new_real):
                self.values[next(places, real)] = real

    def differences(self):
        report = ["%s is out of date. CHAPTERD_UPDATE_GOLDEN=1 rewrites it." % self.path]
        for command, lines in self.outdated:
            report += difflib.unified_diff(
                command.shown, lines, "%s:%d" % (self.path, command.line + 1), command.text,
                lineterm="")
        return "\n".join(report)

    def rewrite(self):
        for command, lines in reversed(self.outdated):
            first = command.line + 1
            self.lines[first:first + len(command.shown)] = [
                (command.indent + line).rstrip() for line in lines]
        with open(os.path.join(ROOT, self.path), "w", encoding="utf-8") as file:
            file.write("\n".join(self.lines) + "\n")
