# SPDX-License-Identifier: MPL-2.0
"""Act as the operator who follows hosting.md at a terminal, for booted_host.py.

The commands and files come from the page.  The system has only a loopback network and no firewall,
so /etc/hosts stands in for DNS, a self-signed certificate for Let's Encrypt, and a local SSH server
for the other machine.  tests/package has run the step that builds the package."""

import os
import pty
import re
import secrets
import select
import subprocess
from pathlib import Path

from checklist import CHECKLIST, steps_of

DOMAIN = "chapters.example.org"
CERTIFICATE = f"/etc/letsencrypt/live/{DOMAIN}/fullchain.pem"
OUTSIDE = Path("/srv/outside")  # outlasts the system
COPIES = OUTSIDE / "copies"
SOURCES = "/root/chapterd"
BUILD_STEP = 3
CERTBOT = r"""#!/bin/sh -e
until [ "$1" = -d ]; do shift; done
mkdir -p "/etc/letsencrypt/live/${2#\*.}"
cd "/etc/letsencrypt/live/${2#\*.}"
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext "subjectAltName=DNS:$2" \
    -out fullchain.pem -keyout privkey.pem
"""
paper = {}  # the password, the recovery key, and the backup key of each node


class Operator:
    def __init__(self, page, **names):
        """`names` has the words that the operator puts in for those of the page."""
        self.page, self.names = page, names

    def prepare(self):
        """Set up the stand-ins."""
        with open("/etc/hosts", "a") as hosts:
            hosts.write("127.0.0.1 safe.example.org\n")
        Path("/usr/local/bin/certbot").write_text(CERTBOT)
        os.chmod("/usr/local/bin/certbot", 0o755)
        password = paper.setdefault("password", secrets.token_hex())
        subprocess.run(["useradd", "-u", "2000", "-d", COPIES, "copies"], check=True)
        subprocess.run(["install", "-d", "-o", "copies", "-m", "700", COPIES], check=True)
        subprocess.run(["chpasswd"], input="copies:" + password, text=True, check=True)

    def follow(self, heading, *numbers):
        """Do these steps, and return what the terminal has shown."""
        output = ""
        for number in numbers:
            step = steps_of(self.page, heading)[number]
            output += self.follow(CHECKLIST, *step.repeats)
            if (heading, number) == (CHECKLIST, BUILD_STEP):
                continue
            for path, text in step.blocks:
                for old, new in self.names.items():
                    text = re.sub(rf"\b{old}\b", new, text)
                if path:
                    Path(path).write_text(text)
                else:
                    output += self.type_in(text)
        return output

    def type_in(self, commands):
        pid, terminal = pty.fork()
        if pid == 0:
            os.chdir(SOURCES)
            os.execvpe("bash", ["bash", "-e", "-o", "pipefail", "-c", commands + "exit"],
                       {**os.environ, "HOME": "/root", "TERM": "dumb"})
        shown, answered = b"", 0
        while select.select([terminal], [], [], 300)[0]:
            try:
                shown += os.read(terminal, 65536)
            except OSError:  # the shell has ended
                break
            answer = answer_to(shown[answered:].decode(errors="replace"))
            if answer is not None:
                answered = len(shown)
                os.write(terminal, answer.encode() + b"\n")
        os.close(terminal)
        output = shown.decode().replace("\r", "")
        assert os.waitpid(pid, 0)[1] == 0, f"{commands}has failed:\n{output}"
        if re.search(r"^(chapterd|chapterctl|for) ", commands, re.M):
            print(re.sub("(?m)^", "   $ ", commands.strip()), output, sep="\n", end="")
        write_down(commands, output)
        return output


def answer_to(shown):
    """Return the answer if the terminal ends with a question."""
    last = shown.rstrip().rpartition("\n")[2]
    if re.search(r"\[(Y/n|y/N)\]$|\[fingerprint\]\)\?$", last):
        return "yes"
    if last.endswith("password:"):
        return paper["password"]
    if re.match("Type the recovery key.*:$", last):
        return paper["recovery"]
    if last.endswith("characters of your copy:"):
        return re.findall(r"AGE-SECRET-KEY-1\S+", shown)[-1][-8:]
    if re.match("Type the key from the paper.*:$", last):
        return paper[["hq", *re.findall(r"^Chapter (\S+)", shown, re.M)][-1]] + "\n"
    return None


def write_down(commands, output):
    if "chapterd init" in commands:
        paper["recovery"] = paper["hq"] = re.search(r"recovery1-\S+", output)[0]
    if creates := re.search(r"ctl (\S+) keys backup", commands):
        paper[creates[1]] = re.search(r"AGE-SECRET-KEY-1\S+", output)[0]
