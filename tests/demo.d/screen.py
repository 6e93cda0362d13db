# SPDX-License-Identifier: MPL-2.0
"""What the demo prints: headings with the time that each step took, commands and their output,
progress.  Off a terminal no line is drawn twice, and long work says so every few seconds.

Without --verbose, all of that is held back, and is printed only for a step that fails.  The reader
then sees what part(), tell() and quote() print, and whatever is printed inside shown()."""

import contextlib
import fcntl
import os
import pty
import re
import shlex
import shutil
import struct
import subprocess
import sys
import termios
import textwrap
import time
import unicodedata

QUIET_SECONDS = 5  # off a terminal, between two lines of progress
WIDTH_MAX = 160
BAR_WIDTH = 30
ROWS = 1000  # of the terminal that commands see: what they write may scroll by
COLOR = re.compile("\033\\[[0-9;]*m")


def plural(number, one, many=None):
    return "%s %s" % (format(number, ","), one if number == 1 else many or one + "s")


def size_text(size):
    for unit in ("bytes", "kB", "MB"):
        if size < 1000 or unit == "MB":
            return "%.*f %s" % (0 if unit == "bytes" or size >= 100 else 1, size, unit)
        size /= 1000
    return ""


def seconds_text(seconds):
    return "%.0f ms" % (1000 * seconds) if seconds < 1 else "%.1f s" % seconds


def percent(share):
    return "%.1f %%" % (100 * share)


def width_of(text):
    """Columns that it takes on a terminal, colours aside."""
    return sum(0 if unicodedata.combining(c) else
               2 if unicodedata.east_asian_width(c) in "WF" else 1 for c in COLOR.sub("", text))


def shorten(text, first=None, last=0):
    """Keep the first and last lines of each paragraph.  A cut across paragraphs would put the rows
    of one table under the headings of another."""
    paragraphs = [paragraph.splitlines() for paragraph in text.split("\n\n")]
    for lines in paragraphs:
        hidden = len(lines) - first - last if first is not None else 0
        if hidden > 1:
            lines[first:first + hidden] = ["... (%d more lines)" % hidden]
    return "\n\n".join("\n".join(lines) for lines in paragraphs)


class Screen:
    def __init__(self, verbose):
        self.verbose = verbose
        self.showing = verbose
        self.held = []  # the lines since the last heading that were not shown
        self.live = sys.stdout.isatty() and os.environ.get("TERM", "dumb") != "dumb"
        self.bold = ("\033[1m", "\033[0m") if self.live and not os.environ.get("NO_COLOR") \
            else ("", "")
        self.width = min(shutil.get_terminal_size((80, 24)).columns, WIDTH_MAX)
        self.wraps = self.live or not verbose
        self.steps = []  # (name, seconds)
        self.drawn = False
        self.said_at = 0.0

    def line(self, text=""):
        if not self.showing:
            self.held.append(text)
            return
        self.clear()
        print(text, flush=True)

    def say(self, text):
        """Prose, wrapped to the width of the terminal."""
        for part in textwrap.wrap(text, self.width - 1) if self.wraps else [text]:
            self.line(part)

    def heading(self, text):
        if not self.showing:
            self.held = []
            self.draw(text + " ...")
        self.line()
        self.line("%s== %s%s" % (self.bold[0], text, self.bold[1]))

    @contextlib.contextmanager
    def step(self, name, text=None):
        """A heading, and how long what follows takes."""
        self.heading(text or name)
        begun = self.said_at = time.monotonic()
        yield
        self.clear()
        self.steps.append((name, time.monotonic() - begun))

    # --- without --verbose ----------------------------------------------------------------------

    @contextlib.contextmanager
    def shown(self):
        """Print the enclosed output with or without --verbose."""
        before, self.showing = self.showing, True
        try:
            yield
        finally:
            self.showing = before

    def part(self, text):
        """Print the heading of several steps."""
        if not self.verbose:
            with self.shown():
                self.heading(text)

    def tell(self, text):
        """Print a step's result in plain words."""
        if not self.verbose:
            with self.shown():
                self.say(text)

    def quote(self, argv, output):
        """Print a command and its output, set off from the steps."""
        if not self.verbose:
            with self.shown():
                self.line()
                self.command(argv)
                self.output(output.rstrip())
                self.line()

    def show_held(self):
        with self.shown():
            for text in self.held:
                self.line(text)

    # --- progress -------------------------------------------------------------------------------

    def progress(self, text, done, total):
        if not self.live:
            if self.verbose and done < total and time.monotonic() - self.said_at >= QUIET_SECONDS:
                self.said_at = time.monotonic()
                self.line("%s: %d of %d" % (text, done, total))
            return
        full = BAR_WIDTH * done // max(total, 1)
        self.draw("%s  [%s%s] %d of %d" % (text, "#" * full, "." * (BAR_WIDTH - full), done, total))

    def draw(self, text):
        """On a terminal, print a line that the next one replaces."""
        if self.live:
            print("\r" + text[:self.width - 1] + "\033[K", end="", flush=True)
            self.drawn = True

    def clear(self):
        if self.drawn:
            self.drawn = False
            print("\r\033[K", end="", flush=True)

    # --- commands -------------------------------------------------------------------------------

    def command(self, argv):
        """A command as somebody would type it, over several lines where it is long."""
        words = [shlex.quote(word) for word in [os.path.basename(argv[0]), *argv[1:]]]
        lines = ["$"]
        for word in words:
            if len(lines[-1]) + len(word) + 3 > self.width and len(lines[-1]) > 4:
                lines[-1] += " \\"
                lines.append("   ")
            lines[-1] += " " + word
        for text in lines:
            self.line(text)

    def output(self, text, first=None, last=0):
        """Lines that a command wrote; where they are many, only the first and last ones."""
        for shown in shorten(text, first, last).splitlines():
            for part in self.fit(shown):
                self.line(part)

    def fit(self, text):
        """The lines that a long one takes: a terminal would break it within a word."""
        if not self.wraps or width_of(text.rstrip()) <= self.width:
            return [text.rstrip()]
        return textwrap.wrap(text, self.width - 1, subsequent_indent="    ",
                             break_on_hyphens=False)

    def run(self, begin, argv):
        """(exit status, output) of a command that believes to write to this screen.  begin is like
        Popen."""
        if not self.live:
            child = begin(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT)
            written = child.communicate()[0]
            return child.returncode, written.decode(errors="replace")
        master, slave = pty.openpty()
        try:
            fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", ROWS, self.width, 0, 0))
            child = begin(argv, stdin=subprocess.DEVNULL, stdout=slave, stderr=subprocess.STDOUT)
            os.close(slave)
            slave = None
            written = b""
            while block := read_or_end(master):
                written += block
            return child.wait(), written.decode(errors="replace").replace("\r\n", "\n")
        finally:
            os.close(master)
            if slave is not None:
                os.close(slave)


def read_or_end(descriptor):
    try:
        return os.read(descriptor, 65536)
    except OSError:  # how a terminal says that nobody has it open any more
        return b""
