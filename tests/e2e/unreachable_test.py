# SPDX-License-Identifier: MPL-2.0
"""Why HQ cannot be reached: each cause has its own words, and its remedy, followed to the letter,
finds it or ends it."""

import os
import shlex
import signal
import subprocess
import time

from federation import (BIN, HEARD, MENDED, SLOW, Federation, check, free_port_pair, main,
                        wait_until)
from sanitizers import preload_options
from skips import skip

NAME = "hq.test"


class Named(Federation):
    """HQ is dialled by a name, which the test's own name server knows."""

    def __init__(self):
        super().__init__()
        self.names = os.path.join(self.dir, "names")
        self.prefix = ["env", "NAMES=" + self.names, "ASAN_OPTIONS=" + preload_options(),
                       "LD_PRELOAD=" + os.path.abspath(os.path.join(BIN, "libnames.so"))]
        self.say("127.0.0.1")

    def place(self, node):
        return [*super().place(node), "--advertise", NAME]

    def say(self, answer):
        with open(self.names, "w") as file:
            file.write("%s %s\n" % (NAME, answer))

    def run(self, *words):
        return subprocess.run([*self.prefix, *words], capture_output=True, text=True,
                              timeout=60 * SLOW)

    def join_by_name(self, code):
        """A chapter that only dials, and its daemon runs."""
        node = self.chapter(code)
        done = self.run(os.path.join(BIN, "chapterd"), "join", self.invite(code), "--dir",
                        node.dir)
        check(done.returncode == 0, done)
        node.start(prefix=self.prefix).wait_roster()
        return node

    def chapter(self, code):
        from federation import Node
        self.nodes[code] = Node(self, code)
        return self.nodes[code]


def trouble(node, kind, *texts):
    """explain and status tell it within seconds; the remedy."""
    def found():
        result = node.json("explain", "hq")
        return result if (result["trouble"] or {}).get("kind") == kind else None

    result = wait_until(found, 15, "%s at %s" % (kind, node.code), 0.1)
    for text in texts:
        check(text in result["text"], "no %r in: %s" % (text, result["text"]))
    wait_until(lambda: any(texts[0] in a["text"] for a in node.status()["alarms"]), 15,
               "status of %s tells %s" % (node.code, kind))
    return result["remedy"]


def command_of(remedy):
    return remedy.split("   (")[0].split(": ", 1)[-1]


def linked(node):
    return any(p["chapter"] == "hq" and p["state"] == "up" for p in node.status()["peers"])


def test_names():
    with Named() as f:
        fr = f.join_by_name("fr")
        port = f.hq.port
        # HQ is away, and then nobody can look its name up
        f.hq.stop()
        f.say("gone")
        remedy = trouble(fr, "no-name", NAME, "cannot be resolved")
        check(command_of(remedy) == "getent hosts " + NAME, remedy)
        check(f.run(*shlex.split(command_of(remedy))).returncode == 2, "getent finds no line")
        # where it was, it is found without the name server
        f.hq.start()
        wait_until(lambda: linked(fr), MENDED, "fr finds HQ where it was")
        f.hq.stop()
        # a silent name server holds up neither this daemon's answers nor its end
        f.say("silent")
        remedy = trouble(fr, "name-silent", NAME, "name server")
        begun = time.monotonic()
        fr.ctl("status")
        check(time.monotonic() - begun < 2 * SLOW, "status waited for the name server")
        fr.stop()
        check(time.monotonic() - begun < 5 * SLOW, "the end waited for the name server")
        f.say("::1 127.0.0.3 127.0.0.1")
        f.hq.start()
        fr.start(prefix=f.prefix)
        wait_until(lambda: linked(fr), HEARD, "fr finds HQ by its third address")
        check(f.hq.port == port, "HQ stayed where it was")


def test_join_says_why():
    with Named() as f:
        token, node = f.invite("fr"), f.chapter("fr")
        join = [os.path.join(BIN, "chapterd"), "join", token, "--dir", node.dir]
        f.say("gone")
        for text in ("knows no address", "getent hosts " + NAME):
            check(text in f.run(*join).stderr, text)
        f.say("silent")
        check("name server does not answer" in f.run(*join).stderr, "a silent name server")
        f.say("127.0.0.3")
        check("nothing listens" in f.run(*join).stderr, "a closed port")
        f.say("127.0.0.1")
        check(f.run(*join).returncode == 0, "the same command again")


def test_a_closed_port():
    """The remedy: at HQ, status does not answer, so its daemon is started."""
    with Federation() as f:
        fr = f.join("fr", listen=False)
        f.hq.stop()
        remedy = trouble(fr, "closed", "nothing listens on its port %d" % f.hq.port)
        check(remedy.startswith("at hq: chapterctl status   (If the daemon does not answer, "
                                "start it with chapterd run"), remedy)
        own = fr.json("explain", "fr")
        check("nothing listens" in own["text"] and "Your edits are saved here" in own["text"], own)
        check(f.hq.ctl("status", check=False)[0] == 3, "status at HQ")
        f.hq.start()
        wait_until(lambda: linked(fr), MENDED, "HQ is back")


def test_another_node_has_the_place():
    """HQ has moved, and somebody else listens where it was: its own settings say where it is."""
    with Federation() as f, Federation("Others") as others:
        fr = f.join("fr", listen=False)
        f.hq.stop()
        others.hq.stop()
        former, f.hq.port = f.hq.port, free_port_pair()
        for node, port in ((others.hq, former), (f.hq, f.hq.port)):
            with open(os.path.join(node.dir, "chapterd.conf"), "w") as file:
                file.write("listen = 127.0.0.1:%d\nadvertise = 127.0.0.1\n" % port)
            node.start()
        remedy = trouble(fr, "other-key", "key of hq")
        check(command_of(remedy) == "chapterctl config show", remedy)
        address = f.hq.json("config", "show")["advertise"]
        check("run chapterctl hq HOST:PORT here" in remedy, remedy)
        fr.ctl("hq", address)
        wait_until(lambda: linked(fr), MENDED, "HQ is found")


def test_a_daemon_that_hangs():
    """The kernel takes connections for it."""
    with Federation() as f:
        fr = f.join("fr", listen=False)
        fr.stop()
        os.kill(f.hq.process.pid, signal.SIGSTOP)
        fr.start()
        remedy = trouble(fr, "mute", "sends nothing")
        check(command_of(remedy) == "chapterctl status", remedy)
        check(f.hq.ctl("-t", "1", "status", check=False)[0] == 3, "status at HQ")
        os.kill(f.hq.process.pid, signal.SIGCONT)
        wait_until(lambda: linked(fr), MENDED, "HQ is back")


def test_no_way_there():
    """A machine without a network: its remedy says so."""
    alone = ["unshare", "-n"] if os.geteuid() == 0 else ["unshare", "-rn"]
    if subprocess.run([*alone, "true"], capture_output=True).returncode != 0:
        skip("this system does not allow creating a network namespace")
        return
    with Federation() as f:
        fr = f.join("fr", listen=False)
        fr.stop()
        fr.start(prefix=alone)
        remedy = trouble(fr, "no-route", "has no route")
        check(command_of(remedy) == "ip route get 127.0.0.1", remedy)
        done = subprocess.run([*alone, *shlex.split(command_of(remedy))], capture_output=True)
        check(done.returncode != 0, "ip tells an error: %s" % done)


if __name__ == "__main__":
    main(test_names, test_join_says_why, test_a_closed_port, test_another_node_has_the_place,
         test_a_daemon_that_hangs, test_no_way_there)
