# SPDX-License-Identifier: MPL-2.0
"""Paste the README's trial and the tutorial into a terminal, as a user without privileges."""

import contextlib
import os
import re
import shutil
import tempfile
import urllib.request
import zipfile

from console import Console
from federation import BIN, HEARD, Federation, check, free_port_pair, main, wait_until
from readme_test import NAMES, commands
from transcript import ROOT

TUTORIAL = "daemon/doc/tutorial.md"


@contextlib.contextmanager
def checkout():
    """Yield a directory with what the pages use, and a console in it.  It is a copy, because
    another user may be unable to read the real one."""
    with tempfile.TemporaryDirectory(prefix="chapterd-") as home:
        for path in ("bin/chapterd", "bin/chapterctl"):
            os.makedirs(os.path.join(home, "build/release/bin"), exist_ok=True)
            shutil.copy(os.path.join(BIN, "..", path), os.path.join(home, "build/release", path))
        shutil.copytree(os.path.join(BIN, "../share/chapterd"),
                        os.path.join(home, "build/release/share/chapterd"))
        shutil.copytree(os.path.join(ROOT, "tests/samples"), os.path.join(home, "tests/samples"))
        with Console(home, os.defpath + ":/usr/local/bin", ordinary=True) as console:
            check(console.paste("id -u").strip() != "0", "the shell runs as root")
            yield home, console


def test_the_trial():
    setup, (preview, apply, count, web, stop) = commands()
    with checkout() as (home, console):
        with Federation() as f:  # this federation only provides the file
            for name in NAMES:
                f.hq.add(name=name)
            f.hq.ctl("export", "-o", os.path.join(home, "members.xlsx"))
        os.chmod(os.path.join(home, "members.xlsx"), 0o644)

        screen = console.paste("\n".join(setup))
        check("[Y/n]" not in screen and "[y/N]" not in screen, screen)
        check(console.paste("jobs -r | wc -l").strip() == "2", "two daemons must run")
        check(NAMES[0] in console.paste(preview), "the preview names no member")
        check("3 added" in console.paste(apply), "the members were not added")
        wait_until(lambda: "3 members" in console.paste(count), HEARD, "HQ counts the members")

        console.type(web + "\n")
        link = re.search(r"http://\S+", console.read_until("http://"))[0]
        with urllib.request.build_opener(urllib.request.HTTPCookieProcessor).open(link) as page:
            check(b"<html" in page.read(), "the link does not open the web UI")
        console.type("\x03")

        example = re.search(r"(?m)^  chapterctl (export .*-o (\S+))$",
                            console.paste("chapterctl help export"))
        console.paste("chapterctl --dir fr " + example[1])
        check(zipfile.is_zipfile(os.path.join(home, "chapterd-trial", example[2])), example[0])
        console.paste(stop + "; wait")


def tutorial_in(home):
    """Copy the tutorial, with a directory and a port of its own.  Return its text."""
    with open(os.path.join(ROOT, TUTORIAL), encoding="utf-8") as file:
        text = file.read().replace("/tmp/society", home + "/society").replace(
            "127.0.0.1:7440", "127.0.0.1:%d" % free_port_pair())
    os.makedirs(os.path.join(home, os.path.dirname(TUTORIAL)))
    with open(os.path.join(home, TUTORIAL), "w", encoding="utf-8") as file:
        file.write(text)
    return text


def check_tutorial(home, screen):
    check("[Y/n]" not in screen and "chapterctl:" not in screen, screen)
    for result in ('Joined "Example Society" as fr', "5 added", "2 of 2 feeds match"):
        check(result in screen, "%s is missing:\n%s" % (result, screen))
    check(not os.path.exists(home + "/society"), "the tutorial leaves its files")


def test_the_tutorial_pasted():
    with checkout() as (home, console):
        text = tutorial_in(home)
        console.paste(re.search(r"(?m)^export PATH=.*", text)[0])
        blocks = re.findall(r"(?s)```console\n(.*?)```", text)
        check_tutorial(home, "".join(
            console.paste("\n".join(re.findall(r"(?m)^\$ (.*)", block))) for block in blocks))


def test_the_tutorial_in_one_line():
    with checkout() as (home, console):
        lines = re.findall(r"(?m)^(?:export PATH=|bash <).*", tutorial_in(home))
        check_tutorial(home, console.paste("\n".join(lines)))


if __name__ == "__main__":
    main(test_the_trial, test_the_tutorial_pasted, test_the_tutorial_in_one_line)
