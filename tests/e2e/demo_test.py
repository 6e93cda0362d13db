# SPDX-License-Identifier: MPL-2.0
"""The demo's short form: it says what is so, fails where it is not so, and leaves nothing
but the logs of a failure."""

import contextlib
import http.client
import math
import os
import pty
import re
import resource
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from urllib.parse import urlsplit

HERE = os.path.dirname(os.path.abspath(__file__))
PARTS = os.path.join(HERE, "..", "demo.d")
sys.path.insert(0, PARTS)

from federation import BIN, SLOW, Failed, check, main  # noqa: E402
from screen import read_or_end, shorten, width_of  # noqa: E402
import society as demo  # noqa: E402

SHORT = ["--chapters", "3", "--members", "500"]
CLAIMS = (
    "500 active individual memberships in 17 countries",
    "2 chapters accept incoming connections. 1 chapter only connects out",
    "4 daemons are running",
    "All 4 nodes have every change",
    "All 4 nodes report the same digest for each of the 4 feeds (16 digests compared)",
    "490 distinct people",
    "subtotals match the sample data",
    "HQ was restarted and had both edits",
    "All digests match",
    "All 4 nodes are in sync again",
    "All 4 signed member counts (tallies) have arrived, and each matches HQ's records",
    "Two independent programs confirm that the certificate is valid", "in two chapters listed once",
    "Québec pays for 5 students and",
    "The IETF appoints 3 trustees, and 1 of them leaves",
    "Luxembourg is at risk because it has no treasurer. It sees the same report as HQ",
    "France has taken over all 100 members of Lyon. None is lost or counted twice",
    "Québec has taken over all 100 members of Montréal. None is lost or counted twice",
    "All 4 remaining nodes have confirmed the purge",
    "The subtotals of the 2 regions are the same as before",
    "HQ has both answers. France is Ana's home",
    "Québec runs again, and its phone numbers are back",
    "Stopped 4 daemons cleanly. None logged an error",
)
COLUMNS, LINES_MAX = 80, 120
# Runs the script that follows it, and prints each place that calls into society.py.  That module
# has check(), the waits and the means to ask a node.
RECORDER = """
import os, runpy, sys, threading
places = set()

def record(frame, event, _):
    if event == "call" and frame.f_code.co_filename.endswith("/society.py"):
        folder, name = os.path.split(frame.f_back.f_code.co_filename)
        if folder.endswith("demo.d") and name != "society.py":
            places.add("%s:%d %s" % (name, frame.f_back.f_lineno, frame.f_code.co_name))

del sys.argv[0]
sys.path.insert(0, os.path.dirname(sys.argv[0]))
sys.setprofile(record)
threading.setprofile(record)
try:
    runpy.run_path(sys.argv[0], run_name="__main__")
finally:
    print("== Calls", *places, sep="\\n")
"""


class Run:
    """The demo, in a directory for temporary files of its own."""

    def __init__(self, *args, bin_directory=BIN, python=(), **options):
        self.directory = tempfile.TemporaryDirectory(prefix="chapterd-e2e-")
        self.process = subprocess.Popen(
            [sys.executable, "-B", *python, os.path.join(PARTS, "demo.py"), "--bin",
             os.path.abspath(bin_directory), *SHORT, *args],
            env={**os.environ, "TMPDIR": self.directory.name}, stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, start_new_session=True,
            **options)
        self.output = ""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()
        self.directory.cleanup()

    def until(self, text):
        """Reads on until a line has that text."""
        for line in self.process.stdout:
            self.output += line
            if text in line:
                return
        raise Failed("the demo ended before %r:\n%s" % (text, self.output))

    def end(self, keeps_logs=False):
        """The exit status.  Nothing is left by then, except the logs if they are to be kept."""
        self.output += self.process.stdout.read()
        status = self.process.wait(60 * SLOW)
        left = os.listdir(self.directory.name)
        check(len(left) == keeps_logs, "files left: %s\n%s" % (left, self.output))
        if keeps_logs:
            self.logs = os.path.join(self.directory.name, left[0])
            check("logs are kept in %s\n" % self.logs in self.output, self.output)
            check(sorted(os.listdir(self.logs)) == ["fr.log", "hq.log", "lu.log", "qc.log"],
                  "files left: %s" % os.listdir(self.logs))
        check(not self.processes(), "processes are left: %s" % self.processes())
        return status

    def processes(self):
        """Those of its session that have not ended, but for itself."""
        found = []
        for entry in filter(str.isdecimal, os.listdir("/proc")):
            with contextlib.suppress(OSError), open("/proc/%s/stat" % entry) as stat:
                state, _, _, session, *_ = stat.read().rsplit(")", 1)[1].split()
                if state != "Z" and int(session) == self.process.pid != int(entry):
                    found.append(entry)
        return found


def test_short_form():
    with Run("--verbose") as run:
        status = run.end()
        check(status == 0, "exit status %d:\n%s" % (status, run.output))
        for claim in CLAIMS:
            check(claim in run.output, "%r is missing:\n%s" % (claim, run.output))
        check("\r" not in run.output and "\033" not in run.output, "drawing off a terminal")
        ending = run.output.rsplit("\n== ", 1)[1]
        check(ending.startswith("Summary\nHQ and 3 chapters synchronized 500 members") and
              ending.endswith("./tests/demo %s --stay\n" % " ".join(SHORT)), ending)


def check_fits(output):
    """At full size, more regions and longer numbers add up to six lines.  tests/demo adds one line
    about the build."""
    lines = sum(max(1, math.ceil(width_of(line) / COLUMNS)) for line in output.splitlines())
    check(lines + 6 + 1 <= LINES_MAX, "%d lines:\n%s" % (lines, output))
    commands = re.findall(r"(?m)^\$ chapterctl -s \S+ (\w+)", output)
    check(commands == ["counts", "explain", "dues"], output)
    for text in ("490 distinct people", "Luxembourg: unreachable", "caught up in", "HQ is owed",
                 "every check passed", "--verbose"):
        check(text in output, "%r is missing:\n%s" % (text, output))
    check(not re.search(r"chapterctl (?!-s )", output), "a command names no node:\n" + output)
    check(output.endswith("./tests/demo %s --stay\n" % " ".join(SHORT)), output)


def test_default_output_on_a_terminal():
    pid, terminal = pty.fork()
    if pid == 0:
        os.execve(sys.executable, [sys.executable, "-B", os.path.join(PARTS, "demo.py"), "--bin",
                                   os.path.abspath(BIN), *SHORT],
                  {**os.environ, "TERM": "xterm", "COLUMNS": str(COLUMNS)})
    shown = b"".join(iter(lambda: read_or_end(terminal), b"")).decode().replace("\r\n", "\n")
    os.close(terminal)
    check(os.waitpid(pid, 0)[1] == 0, shown)
    check_fits(re.sub("\r.*\033\\[K", "", shown))  # without the progress, which was erased


def test_both_modes_make_the_same_checks():
    def record(*args):
        with Run(*args, python=("-c", RECORDER)) as run:
            check(run.end() == 0, run.output)
        output, calls = run.output.split("== Calls\n")
        return output, set(calls.splitlines())

    (output, calls), (_, verbose_calls) = record(), record("--verbose")
    check(calls == verbose_calls, "only in one mode: %s" % sorted(calls ^ verbose_calls))
    for name in set(os.listdir(PARTS)) - {"demo.py", "society.py", "__pycache__"}:
        with open(os.path.join(PARTS, name), encoding="utf-8") as file:
            for number, line in enumerate(file, 1):
                check(not line.lstrip().startswith("check(") or
                      "%s:%d check" % (name, number) in calls, "%s never ran %s" % (name, line))
    check_fits(output)


def test_a_failure_shows_its_step():
    script = 'case $3 in classes) echo the disk is full; exit 1 ;; esac\nexec %s "$@"'
    with tempfile.TemporaryDirectory() as directory, \
            Run(bin_directory=replaced(directory, "chapterctl", script)) as run:
        check(run.end(keeps_logs=True) == 1, run.output)
    step, failure = run.output.split("\n== ")[-2:]
    check(step.startswith("HQ declares a class") and
          step.endswith("hq/control.sock classes set student=no-vote\nthe disk is full\n") and
          failure.startswith("FAILED\nchapterctl classes set student=no-vote at hq"), run.output)
    check("$ chapterd init" not in run.output, "earlier steps are shown too:\n" + run.output)


def test_a_cut_keeps_tables_apart():
    """As in days show, a table of dues follows a table of counts."""
    counts = ["CHAPTER INDIVIDUALS", *("c%d 10" % number for number in range(86))]
    dues = ["CHAPTER EUR", *("c%d 12.50" % number for number in range(60))]
    shown = shorten("\n".join(["open", "", *counts, "", *dues, ""]), first=3, last=1).splitlines()
    check(shown == ["open", "", *counts[:3], "... (83 more lines)", counts[-1], "",
                    *dues[:3], "... (57 more lines)", dues[-1]], shown)


def test_interrupted():
    """At different moments, by different signals; also by somebody who presses on and on."""
    for text, number, again in (("chapterd1.", signal.SIGINT, False),
                                ("== Every chapter imports", signal.SIGTERM, True),
                                ("Killed HQ's daemon", signal.SIGHUP, False),
                                ("Stopped Luxembourg's", signal.SIGINT, True)):
        with Run("--verbose") as run:
            run.until(text)
            check(run.processes(), "something is to be ended")
            run.process.send_signal(number)
            while again and run.process.poll() is None:
                time.sleep(0.005)
                run.process.send_signal(number)
            status = run.end()
            check(status == 128 + number, "exit status %d after signal %d:\n%s" % (
                status, number, run.output))


def test_stay():
    with Run("--stay") as run:
        run.until("== Summary")
        run.until("  cd /")
        directory = run.output.rsplit("  cd ", 1)[1].strip()
        shown = subprocess.run([os.path.join(os.path.abspath(BIN), "chapterctl"), "-s",
                                "lu/control.sock", "status"], cwd=directory, capture_output=True,
                               text=True, timeout=30 * SLOW)
        check(shown.returncode == 0 and "current" in shown.stdout, shown)
        for _ in ("HQ", "France"):
            run.until("  http://127.0.0.1:")
            address = urlsplit(run.output.split()[-1])
            with contextlib.closing(http.client.HTTPConnection(address.netloc)) as page:
                page.request("GET", "/?" + address.query)
                check(page.getresponse().status == 303, "the address does not open the page")
        *lines, follow = re.findall(r"(?m)^  ((?:export|cd|chapterctl) .*)", run.output)
        pasted = captured(["sh", "-ec", "\n".join([*lines, follow.replace(" -f", "")])])
        check(pasted.returncode == 0 and "Luxembourg" in pasted.stdout, pasted)
        check(len(run.processes()) == 6, "four daemons and two pages stay")
        run.process.send_signal(signal.SIGINT)
        status = run.end()
        check(status == 0, "exit status %d:\n%s" % (status, run.output))


def replaced(directory, program, script):
    """A directory of programs in which one is replaced; %s is the real one."""
    for name in ("chapterd", "chapterctl", "libclocks.so"):
        real = os.path.join(os.path.abspath(BIN), name)
        path = os.path.join(directory, name)
        if name == program:
            with open(path, "w") as file:
                file.write("#!/bin/sh\n" + script.replace("%s", real))
            os.chmod(path, 0o755)
        else:
            os.symlink(real, path)
    return directory


def test_false_claims():
    """What daemons or chapterctl get wrong ends the demo, and is named."""
    for program, script, complaint, deaths, *options in (
            ("chapterctl", "%s \"$@\" | sed 's/\"persons\":490/\"persons\":491/'",
             "HQ counts 491 persons, but the sample data has 490", "No daemon died."),
            ("chapterctl", "case $2$6 in lu/*status) %s \"$@\" | sed 's/\"digest\":\"[0-9a-f]/"
             "\"digest\":\"x/' ;; *) %s \"$@\" ;; esac", "not in sync", "No daemon died.",
             "--patience", "3"),
            ("chapterd", "case $1$3 in runlu) exit 3 ;; esac\nexec %s \"$@\"",
             "The daemon of lu ended unexpectedly",
             "The daemon of lu died: it exited with status 3."),
            ("chapterctl", "case $6 in verify) echo not JSON ;; *) exec %s \"$@\" ;; esac",
             "JSONDecodeError", "No daemon died.")):
        with tempfile.TemporaryDirectory() as directory, \
                Run(*options, bin_directory=replaced(directory, program, script)) as run:
            status = run.end(keeps_logs=True)
            check(status == 1 and all(text in run.output for text in ("FAILED", complaint, deaths)),
                  "%s: exit status %d:\n%s" % (complaint, status, run.output))


def test_a_node_cannot_go_on():
    """HQ's directory is replaced by a copy before the count date, which only an operator can fix."""
    script = ('[ -z "$CLOCKS_PAGE" ] || [ "$3" != hq ] ||\n'
              '    { mv hq hq.old && cp -a hq.old hq; }\nexec %s "$@"')
    with tempfile.TemporaryDirectory() as directory, \
            Run(bin_directory=replaced(directory, "chapterd", script)) as run:
        status = run.end(keeps_logs=True)
        check(status == 1 and "The node hq cannot go on" in run.output and
              "copied or restored" in run.output and "Gave up" not in run.output, run.output)


def test_a_daemon_is_killed():
    """The demo names the daemon and the signal, and keeps the log."""
    with Run("--verbose") as run:
        run.until("== Measuring")
        for pid in run.processes():
            with contextlib.suppress(OSError), open("/proc/%s/cmdline" % pid) as command:
                if command.read().split("\0")[1:4] == ["run", "--dir", "qc"]:
                    os.kill(int(pid), signal.SIGKILL)
        status = run.end(keeps_logs=True)
        check(status == 1 and run.output.count(" died") == 1 and
              "The daemon of qc died: it was killed by signal 9" in run.output, run.output)
        check(os.path.getsize(os.path.join(run.logs, "qc.log")) > 0, "the log is empty")


def test_too_few_descriptors():
    with Run(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (100, 100))) as run:
        status = run.end()
        check(status == 1 and "open files" in run.output and "ulimit" in run.output, run.output)


@contextlib.contextmanager
def copied_script(install="", build=""):
    """Yield a command for a copy of tests/demo.  Stand-ins install, build and play the demo."""
    scripts = {"tests/run": "#!/bin/sh\n%s\necho 'Setting up gcc (12)'" % install,
               "cmake": "#!/bin/sh\necho '[ 50%%] main.o'; echo a warning >&2\n%s" % build,
               "tests/demo.d/demo.py": "import sys\nif '--bin' in sys.argv: print('playing')"}
    with tempfile.TemporaryDirectory() as tree:
        os.makedirs(os.path.join(tree, "tests/demo.d"))
        for name, text in scripts.items():
            with open(os.path.join(tree, name), "w") as file:
                file.write(text)
            os.chmod(file.name, 0o755)
        yield ["env", "PATH=%s:%s" % (tree, os.environ["PATH"]),
               shutil.copy(os.path.join(HERE, "..", "demo"), os.path.join(tree, "tests"))]


def captured(command):
    return subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL,
                          timeout=60 * SLOW)


def test_the_log_is_shown_only_on_failure():
    with copied_script() as command:
        run = captured(command)
    check((run.returncode, run.stdout.splitlines()[1:], run.stderr) == (0, ["playing"], ""), run)
    for step in "install", "build":
        with copied_script(**{step: "echo the disk is full >&2; exit 3"}) as command:
            run = captured(command)
        check(run.returncode == 1 and "the disk is full" in run.stderr and
              "playing" not in run.stdout, run)


def test_a_prompt_and_progress_on_a_terminal():
    """The stand-in asks on /dev/tty, as sudo does."""
    ask = 'printf Password: >/dev/tty; read -r word </dev/tty; [ "$word" = sesame ] || exit 1'
    with copied_script(install=ask) as command:
        pid, terminal = pty.fork()
        if pid == 0:
            os.execvp(command[0], command)
        shown = ""
        while block := read_or_end(terminal):
            shown += block.decode()
            if shown.endswith("Password:"):
                os.write(terminal, b"sesame\n")
        check(os.waitpid(pid, 0)[1] == 0, shown)
        os.close(terminal)
    _, prompt, progress = shown.strip().split("\r\n")
    check(prompt == "Password:sesame", shown)
    check({text.strip() for text in progress.split("\r")} ==
          {"Setting up gcc", "Building [ 50%]", "", "playing"}, shown)


def test_options():
    """A wrong one is refused before anything is built."""
    for args, status, text in ((["--help"], 0, "--chapters 3 --members 500"),
                               (["--chapters", "86"], 2, "--chapters must be between 3 and 85"),
                               (["--chapters", "85", "--members", "500"], 2, "--members must be"),
                               (["--faster"], 2, "--faster")):
        with copied_script(build="exit 1") as command:
            shutil.rmtree(command[-1] + ".d")
            for name in "demo.d", "e2e", "samples":
                os.symlink(os.path.join(HERE, "..", name),
                           os.path.join(os.path.dirname(command[-1]), name))
            run = captured(command + args)
        check(run.returncode == status and text in run.stdout + run.stderr, run)


def test_taken_ports():
    """A port that somebody else took between the look and the use is not used."""
    chapters = demo.read_chapters(os.path.join(HERE, "..", "samples", "chapters.csv"))[:1]
    with socket.socket() as taken, demo.Society(os.path.abspath(BIN), chapters) as society:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        free = society.ports.take
        offers = [taken.getsockname()[1], free(), taken.getsockname()[1], free()]
        society.ports.take = lambda: offers.pop(0)
        society.found(lambda argv, output: None)
        society.join(society.nodes["fr"])
        check(offers == [], "ports that were not tried: %s" % offers)
        society.nodes["fr"].start()
        society.nodes["fr"].wait_answer()
        society.agreement(society.running(), lambda done: None)


if __name__ == "__main__":
    main(test_short_form, test_interrupted, test_stay, test_false_claims, test_a_daemon_is_killed,
         test_a_node_cannot_go_on, test_too_few_descriptors, test_options, test_taken_ports,
         test_the_log_is_shown_only_on_failure, test_a_prompt_and_progress_on_a_terminal,
         test_a_cut_keeps_tables_apart, test_default_output_on_a_terminal,
         test_both_modes_make_the_same_checks, test_a_failure_shows_its_step)
