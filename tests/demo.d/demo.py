# SPDX-License-Identifier: MPL-2.0
"""tests/demo, once everything is installed and built."""

import argparse
import contextlib
import os
import shlex
import signal
import subprocess
import sys
import time
import traceback

import applications
import closures
import day
import first_act
import lost_disk
import seats
import second_act
from screen import Screen, plural
from society import Failed, Society, check, die_with_parent, read_chapters

CHAPTERS_MIN = 3  # France, Luxembourg, Québec: the second act is theirs
MEMBERS = 28000


class Interrupted(Exception):
    """By a signal."""


def on_signals(handler):
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, handler)


def interrupt(number, _):
    on_signals(signal.SIG_IGN)  # what follows is the cleaning up, and it ends
    raise Interrupted(number)


def timed_step(text):
    name, _, seconds = text.rpartition("=")
    return name, float(seconds)


def read_options(chapters):
    parser = argparse.ArgumentParser(
        prog="tests/demo", description="Run a federation of HQ and 85 chapters on this machine.")
    parser.add_argument("--chapters", type=int, default=len(chapters), metavar="N",
                        help="use only the first N of the 85 chapters (at least %d)" % CHAPTERS_MIN)
    parser.add_argument("--members", type=int, default=MEMBERS, metavar="N",
                        help="number of active individual members in total (default: 28,000)")
    parser.add_argument("--stay", action="store_true",
                        help="keep the federation running until Ctrl-C, and show commands to try")
    parser.add_argument("--verbose", action="store_true",
                        help="show each step's commands and their output, and how long it took")
    parser.add_argument("--bin", help=argparse.SUPPRESS)  # without it only options are checked
    parser.add_argument("--step", type=timed_step, action="append", default=[],
                        help=argparse.SUPPRESS)
    parser.add_argument("--patience", type=float, default=300, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if not CHAPTERS_MIN <= options.chapters <= len(chapters):
        parser.error("--chapters must be between %d and %d" % (CHAPTERS_MIN, len(chapters)))
    if options.members < 40 * options.chapters:
        parser.error("--members must be at least %d for %d chapters" % (
            40 * options.chapters, options.chapters))
    return options


def introduce(screen, options):
    screen.part("A federation on this machine")
    screen.tell("An association has a headquarters (HQ) and %d chapters. Each of them runs a node:"
                " a chapterd daemon with its own membership database. The nodes keep each other up"
                " to date, and together they form a federation. The demo starts all of them here,"
                " and checks every result." % options.chapters)


def show_measurements(screen, figures, begun):
    screen.heading("Measured on this machine")
    for figure in figures:
        screen.line("%-44s %9s" % figure)
    screen.heading("Time per step")
    for name, seconds in screen.steps:
        screen.line("%-16s %6.1f s" % (name, seconds))
    screen.line("%-16s %6.1f s, excluding packages and build" % ("total", time.monotonic() - begun))


def show_summary(screen, options):
    with screen.shown():
        screen.heading("Summary")
        screen.say("HQ and %d chapters synchronized %s, and every check passed." % (
            options.chapters, plural(options.members, "member")))
    for text in ("Each chapter imported its own list, and all copies were verified.",
                 "Edits arrived while HQ was down, and an offline chapter caught up.",
                 "Only a member's chapter and HQ stored the e-mail address.",
                 "HQ billed dues, listed the voters and found the chapters at risk.",
                 "One chapter was merged, and another was dissolved.",
                 "Two people joined at HQ and applied to chapters."):
        screen.say("- " + text)


def show_next_steps(screen):
    screen.part("Explore")
    screen.tell("To see every command and its output, run the demo again with --verbose.")
    screen.tell("To try your own spreadsheet, follow the steps in README.md.")
    screen.line()
    with screen.shown():
        screen.say("To open the web UI, run this smaller demo and follow a link that it prints:")
        screen.line("  ./tests/demo --chapters 3 --members 500 --stay")


def stay(screen, society):
    with screen.shown(), contextlib.suppress(Interrupted):
        show_what_to_try(screen, society)
        show_pages(screen, society)
        while True:
            time.sleep(1)
    on_signals(interrupt)
    with screen.shown():
        screen.line()


def show_pages(screen, society):
    screen.heading("Or open the web UI in a browser")
    for node in (society.hq, society.nodes["fr"]):
        server = society.begin(node.argv("-q", "web", "--listen", "127.0.0.1:%d" % society.ports.take()),
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                               preexec_fn=die_with_parent)
        address = server.stdout.readline().strip()
        check(address, "The web UI of %s did not start." % node.place)
        screen.line("  %s:" % node.place)
        print("  " + address, flush=True)  # in one piece, however narrow the terminal


def show_what_to_try(screen, society):
    screen.heading("The federation runs until you press Ctrl-C. Try this in another terminal")
    for text in ("export PATH=%s:$PATH" % shlex.quote(os.path.dirname(society.chapterctl)),
                 "cd %s" % shlex.quote(society.dir),
                 "chapterctl -s hq/control.sock status",
                 "chapterctl -s fr/control.sock members add name=Zoé country=FR",
                 "chapterctl -s hq/control.sock members list --search Zoé",
                 "chapterctl -s lu/control.sock members list --search Zoé   # only its own",
                 "chapterctl -s lu/control.sock counts --by country",
                 "chapterctl -s qc/control.sock explain lu",
                 "chapterctl -s qc/control.sock log --chapter fr -n 1 -f   # runs until Ctrl-C"):
        screen.line("  " + text)


def report_failure(screen, society, text):
    findings = society.post_mortem()
    screen.show_held()
    with screen.shown():
        screen.heading("FAILED")
        for line in (text.rstrip(), "", *findings):
            screen.line(line)


def play(screen, options, chapters):
    """Returns whether the demo succeeded."""
    begun = time.monotonic()
    with Society(options.bin, chapters[:options.chapters], options.patience) as society:
        try:
            introduce(screen, options)
            figures = first_act.play(screen, society, options)
            paper, printed = lost_disk.print_key(society)
            figures += second_act.play(screen, society)
            day.play(screen, society)
            seats.play(screen, society)
            closures.play(screen, society)
            applications.play(screen, society)
            lost_disk.play(screen, society, paper, printed)
            society.running()  # fails if a daemon has died
            show_measurements(screen, figures, begun)
            if options.stay:
                show_summary(screen, options)
                stay(screen, society)
            screen.heading("Cleaning up")
            stopped = plural(society.stop_all(), "daemon")
            with screen.shown():
                screen.say("Stopped %s cleanly. None logged an error." % stopped)
            screen.line("Removing %s" % society.dir)
            on_signals(signal.SIG_IGN)
            if not options.stay:
                show_summary(screen, options)
                show_next_steps(screen)
            return True
        except (Interrupted, BrokenPipeError):
            on_signals(signal.SIG_IGN)
            with screen.shown(), contextlib.suppress(OSError):
                screen.line("Stopping all processes and removing %s" % society.dir)
            raise
        except Exception as error:
            on_signals(signal.SIG_IGN)
            report_failure(screen, society,
                           str(error) if isinstance(error, Failed) else traceback.format_exc())
            return False


def main():
    chapters = read_chapters(os.path.join(first_act.SAMPLES, "chapters.csv"))
    options = read_options(chapters)
    if options.bin is None:
        return
    screen = Screen(options.verbose)
    screen.steps = options.step
    on_signals(interrupt)
    try:
        sys.exit(0 if play(screen, options, chapters) else 1)
    except Interrupted as interrupted:
        with screen.shown(), contextlib.suppress(OSError):
            screen.line("Interrupted. All processes have been stopped and all files removed.")
        sys.exit(128 + interrupted.args[0])
    except BrokenPipeError:  # whoever read this has seen enough
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        sys.exit(1)


if __name__ == "__main__":
    main()
