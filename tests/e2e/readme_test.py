# SPDX-License-Identifier: MPL-2.0
"""Run the commands with which README.md starts HQ and one chapter and imports a spreadsheet."""

import contextlib
import os
import re
import urllib.request

from federation import BIN, HEARD, Federation, Node, check, free_port_pair, main, wait_until
from transcript import ROOT, Shell

NAMES = ["Anna Weber", "Karim Benali", "Zoé Durand"]

with open(os.path.join(ROOT, "README.md"), encoding="utf-8") as readme:
    README = readme.read()


def commands():
    """Return the section's blocks as lists of commands, with free ports and without comments."""
    text = README.split("\n## Try your own spreadsheet\n")[1].split("\n## ")[0]
    text = text.replace("127.0.0.1:7440", "127.0.0.1:%d" % free_port_pair())
    text = re.sub(" +#.*", "", text)
    text = text.replace(" web\n", " web --listen 127.0.0.1:%d\n" % free_port_pair())
    return [block.splitlines() for block in re.findall("```sh\n(.*?)```", text, re.DOTALL)]


@contextlib.contextmanager
def terminal(home):
    """Yield a function that runs a command where the programs are in build/release/bin."""
    def run(command):
        status, output = shell.run(command)
        check(status == 0, "%s: exit status %s\n%s" % (command, status, output))
        return output

    os.makedirs(os.path.join(home, "build/release"))
    os.symlink(os.path.abspath(BIN), os.path.join(home, "build/release/bin"))
    shell = Shell(home, {"HOME": home, "PATH": os.defpath, "LC_ALL": "C.UTF-8"})
    try:
        yield run
    finally:
        shell.kill()


def names_at(node):
    return sorted(member.get("name", "") for member in node.ask("members.list")["members"])


def test_your_own_spreadsheet():
    setup, (preview, apply, count, web, stop) = commands()
    with Federation() as f, terminal(f.dir) as run:
        for name in NAMES:  # this federation only provides the file
            f.hq.add(name=name)
        f.hq.ctl("export", "-o", os.path.join(f.dir, "members.xlsx"))

        run("\n".join(["set -e", *setup]))  # as if pasted, without pauses
        hq, fr = Node(f, "chapterd-trial/hq"), Node(f, "chapterd-trial/fr")
        check(NAMES[0] in run(preview) and not names_at(fr), "the first import is no preview")
        run(apply)
        wait_until(lambda: names_at(hq) == NAMES, HEARD, "HQ has the members")
        counted = run(count)
        check(re.search(r"\b3 members\b|members +3\b", counted), counted)

        run("touch web.log; %s >web.log 2>&1 &" % web)
        link = wait_until(lambda: re.search(r"(http://\S+)\s", run("cat web.log")), HEARD, "a link")
        browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor)
        with browser.open(link[1]) as page:
            check(b"<html" in page.read(), "the link does not open the web UI")
        run("kill $!; %s; wait" % stop)


def test_it_is_short():
    lines = README.splitlines()
    check(len(lines) <= 120 and max(map(len, lines)) <= 120, "over 120 lines or 120 columns")


if __name__ == "__main__":
    main(test_your_own_spreadsheet, test_it_is_short)
