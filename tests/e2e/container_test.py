# SPDX-License-Identifier: MPL-2.0
"""Test the container's entry point and health check as plain processes, against a real HQ.

container_image.py runs the cases in SHARED_CASES with the real image."""

import contextlib
import http.client
import json
import os
import shlex
import shutil
import signal
import subprocess
from pathlib import Path

from clocks import clock_prefix, set_clock
from federation import (BIN, HEARD, SLOW, Federation, check, die_with_parent, free_port_pair, main,
                        wait_until)

PACKAGE = Path(__file__).resolve().parents[2] / "daemon/package"


class Chapter:
    """A volume, a setup folder, and the entry point that runs on them."""

    def __init__(self, federation):
        self.dir = Path(federation.dir)
        self.dir.chmod(0o755)
        self.volume, self.setup = self.dir / "data", self.dir / "setup"
        self.setup.mkdir()
        self.user = os.geteuid() or 7450
        self.process = None
        self.install()

    def install(self):
        """Copy the programs to where the user can read them, and create the volume."""
        self.bin = self.dir / "bin"
        self.bin.mkdir()
        for name in "chapterd", "chapterctl", "libclocks.so":
            shutil.copy(Path(BIN, name), self.bin)
        for name in "container-start", "container-health":
            shutil.copy(PACKAGE / name, self.bin)
        for name in "share/chapterd", "libexec":
            shutil.copytree(Path(BIN, "..", name), self.dir / name)
        self.volume.mkdir()
        os.chown(self.volume, self.user, -1)
        self.port = free_port_pair()
        self.env = dict(os.environ, PATH=f"{self.bin}:/usr/bin:/bin", TMPDIR=f"{self.volume}/tmp",
                        CHAPTERD_SOCKET=f"{self.volume}/node/control.sock",
                        CHAPTERD_LISTEN=f"127.0.0.1:{self.port}",
                        CHAPTERD_ORIGIN=f"http://127.0.0.1:{self.port}")

    def launch(self, **options):
        return subprocess.Popen(["container-start", self.volume, self.setup], env=self.env,
                                user=self.user, cwd=self.dir, start_new_session=True, **options)

    def execute(self, command, **options):
        return subprocess.run(command, env=self.env, user=self.user, cwd=self.volume, **options)

    def main_pid(self):
        return self.process.pid

    def kill(self):
        """Kill all processes at once, as the kernel does when a container's first one dies."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.wait()
        subprocess.run(["flock", self.volume, "true"], timeout=60 * SLOW)

    def give(self, name, content):
        (self.setup / name).write_bytes(content.encode() if isinstance(content, str) else content)
        return self.setup / name

    def start(self):
        with open(self.dir / "container.log", "wb") as log:
            self.process = self.launch(stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                       preexec_fn=die_with_parent)
        return self

    def log(self):
        return (self.dir / "container.log").read_text(errors="replace")

    def run(self, *command):
        return self.execute(command, input="", capture_output=True, text=True, timeout=60 * SLOW)

    def json(self, *args):
        run = self.run("chapterctl", "--json", *args)
        check(run.returncode == 0, f"chapterctl {args}: {run.stdout}{run.stderr}")
        return json.loads(run.stdout)

    def health(self):
        return self.run("container-health")

    def until(self, question, text):
        def ask():
            check(self.process.poll() is None, "the container ended before this: " + text)
            return question()

        return wait_until(ask, HEARD, text, 0.1)

    def says(self, text):
        self.until(lambda: text in self.log(), "the log says " + text)

    def ready(self):
        def accepts_changes():
            status = self.json("status")
            return status["node"]["state"] in ("ok", "alone") and any(
                feed["chapter"] == "hq" and feed["seq"] for feed in status["feeds"])

        self.until(lambda: self.health().returncode == 0, "the container is healthy")
        self.until(accepts_changes, "the chapter accepts changes")

    def wait(self):
        return self.process.wait(60 * SLOW)

    def stop(self):
        os.kill(self.main_pid(), signal.SIGTERM)
        check(self.wait() == 0, f"a stop ends with status {self.process.returncode}")
        check(not (self.volume / "node/running").exists(), "the daemon did not stop cleanly")

    def refuses(self, text):
        check(self.start().wait() == 1 and text in self.log(), "no refusal that says " + text)

    def children(self, file="cmdline"):
        """Map the pid of each child of the entry point to one of its files in /proc."""
        parent, found = self.main_pid(), {}
        for pid in Path(f"/proc/{parent}/task/{parent}/children").read_text().split():
            with contextlib.suppress(OSError):
                found[int(pid)] = Path("/proc", pid, file).read_text().replace("\0", " ")
        return found

    def child(self, command):
        return self.until(lambda: [pid for pid, line in self.children().items()
                                   if line.startswith(command)], command + " runs")[0]

    def skip_five_minutes(self):
        """End the pause between two rounds of scheduled work, and wait for the next pause."""
        pause = self.child("sleep 300")
        os.kill(pause, signal.SIGTERM)
        self.until(lambda: self.child("sleep 300") != pause, "the next pause begins")

    def http(self, method, path, body=None, address="127.0.0.1", **headers):
        with contextlib.closing(http.client.HTTPConnection(address, self.port, 60 * SLOW)) as web:
            web.request(method, path, body, headers)
            answer = web.getresponse()
            answer.text = answer.read().decode()
        return answer

    def add(self, name):
        self.json("members", "add", "name=" + name, "country=FR")

    def members(self):
        return self.run("chapterctl", "export").stdout


KIND = Chapter  # container_image.py replaces this


@contextlib.contextmanager
def new_chapter():
    os.umask(0o022)
    with Federation() as federation:
        chapter = KIND(federation)
        try:
            yield federation, chapter
        except BaseException:
            if chapter.process:
                print("--- log of the container\n" + chapter.log()[-3000:])
            raise
        finally:
            if chapter.process:
                chapter.kill()


def test_join_and_sign_in_behind_a_proxy():
    with new_chapter() as (f, c):
        origin = "https://members.example.org"
        proxy = {"Host": "members.example.org", "Origin": origin}
        token = f.invite("fr")
        c.give("token.txt", token)
        c.env.update(CHAPTERD_ORIGIN=origin, CHAPTERD_PRESET="minimal")
        c.start().ready()
        check("minimal" in c.log(), "the preset is not used")
        link = c.json("web", "invite", "secretary")
        check(link["address"].startswith(origin + "/"), link["address"])
        cookie = c.http("GET", "/?token=" + link["token"], **proxy).getheader("Set-Cookie")
        upload = "{}\nname,country\nZoé Example,FR\n".encode("cp1252")
        check(c.http("POST", "/api/import", upload, **proxy).status == 401, "no link is needed")
        answer = c.http("POST", "/api/import", upload, Cookie=cookie.split(";")[0], **proxy)
        check(answer.status == 200 and "Zoé" in answer.text, answer.text)
        c.child("sleep 300")
        c.stop()
        check(token not in c.log() and "token=" not in c.log(), "the log has a secret")
        c.env["CHAPTERD_ORIGIN"] = "members.example.org"
        c.refuses("not a valid server address")


def test_crashes_while_offline():
    """HQ is offline, so a node that took itself for a copy would accept no changes."""
    with new_chapter() as (f, c):
        token = c.give("token.txt", f.invite("fr"))
        c.start().ready()
        token.unlink()
        f.hq.stop()
        second = c.launch(stderr=subprocess.PIPE, text=True)
        check("Another container" in second.communicate(timeout=60 * SLOW)[1], "two may run")
        for server, command in ("daemon", "chapterd run"), ("web UI", "chapterctl -q web"):
            c.add("Before " + server)
            os.kill(c.child(command), signal.SIGKILL)
            check(c.wait() != 0 and server + " has ended" in c.log(), "no failure: " + server)
            c.start().ready()
        c.add("Before all")
        c.kill()
        c.start().ready()
        check(c.members().count("Before ") == 3, c.members())
        f.hq.start()
        c.until(lambda: f.hq.ctl("members", "list", "--chapter", "fr")[1].count("Before ") == 3,
                "HQ has the members")
        c.stop()
        shutil.rmtree(c.volume / "node/keys")
        c.refuses("has a database but no keys")


def test_bad_setup():
    with new_chapter() as (f, c):
        token = f.invite("fr")
        c.refuses("save the token from HQ")
        (c.setup / "token.txt").mkdir()
        c.refuses("token.txt is not a file")
        (c.setup / "token.txt").rmdir()
        for content in "", token[:-9], "{\\rtf1 " + token + "}":
            c.give("token.txt", content)
            c.refuses("plain text with the whole token")
            check(token[20:60] not in c.log(), "the log has the token")
        file = c.give("token.txt", token)
        for path, mode, text in ((file, 0, "chmod 644"), (c.setup, 0, "chmod 755"),
                                 (c.volume, 0o555, f"chown -R {c.user}")):
            path.chmod(mode)
            c.refuses(text)
            path.chmod(0o755)
        c.give("fr.backup", "no backup")
        c.refuses("more than one token or backup")
        file.unlink()
        c.refuses("is not a chapterd backup")
        check(not (c.volume / "node").exists(), "a refusal left a node behind")
        if os.geteuid() == 0:
            c.user = 0
            c.refuses("does not run as root")


def test_windows_token_and_interrupted_join():
    with new_chapter() as (f, c):
        token = f.invite("fr", "--approve")
        text = f"\ufeff{token[:70]}\r\n{token[70:]}\r\n"
        for encoding in "utf-8", "utf-16-le", "utf-16-be":
            file = c.give("token.txt.txt", text.encode(encoding))
            c.start().says("HQ must approve")
            check(c.health().returncode == 1, "healthy without having joined")
            c.stop()

        f.hq.process.send_signal(signal.SIGSTOP)
        c.start().says("Contacting HQ")
        c.child("chapterd join")
        check(token[20:60] not in f"{c.children()}{c.children('environ')}{c.log()}",
              "the token is visible")
        c.kill()
        f.hq.process.send_signal(signal.SIGCONT)

        file.unlink()
        c.start().says("HQ must approve")
        f.hq.ctl("invite", "approve", str(f.hq.json("invite", "list")[0]["id"]))
        c.ready()


def test_spent_token():
    with new_chapter() as (f, c):
        token = f.invite("fr")
        f.join("fr", listen=False, start=False, token=token)
        c.give("token.txt", token)
        c.start().says("If you need a new token")
        check(" used" in c.log(), "the log does not give the reason")
        c.stop()
        c.give("token.txt", f.hq.json("chapters", "rekey", "fr")["token"])
        c.start().ready()


def test_move_in_and_back_up():
    with new_chapter() as (f, c):
        old = f.join("fr", listen=False)
        old.add(name="Early", country="FR", city="Lyon")
        c.give("my chapter.backup", Path(old.json("backup")["file"]).read_bytes())
        old.stop()
        c.refuses("needs its secret key in backup-key.txt")
        c.give("backup-key.txt.txt", old.paper.encode("utf-16"))
        c.start().ready()
        c.add("Late")
        c.stop()
        c.start().ready()
        check("is ignored" in c.log(), "the log does not say that the backup is ignored")
        check("Lyon" in c.members() and "Late" in c.members(), c.members())

        c.skip_five_minutes()
        backups = c.volume / "node/backups"
        wait_until(lambda: c.json("status")["node"]["state"] == "ok", HEARD, "fr has recovered")
        for _ in range(2):
            c.skip_five_minutes()
        dates = [path.name.partition("T")[0] for path in backups.glob("auto-fr-*.backup")]
        check(dates and len(dates) == len(set(dates)), "not one backup a day: %s" % dates)
        check(c.json("status")["node"]["backup"]["time"], "status names no backup")


def test_scheduled_import():
    with new_chapter() as (f, c):
        c.give("token.txt", f.invite("fr"))
        c.start().ready()
        c.give("list.csv", "name,email,country\nListed Person,listed@example.org,FR\n")
        c.json("source", "set", "../setup/list.csv", "--every", "1h")
        c.skip_five_minutes()
        check("Listed Person" in c.members(), "the list was not imported")
        check("Listed" not in c.log(), "the log names a member")


def test_healthy_when_offline():
    with new_chapter() as (f, c):
        c.give("token", f.invite("fr"))
        c.start().ready()
        no_web = c.run("env", f"CHAPTERD_LISTEN=127.0.0.1:{c.port + 1}", "container-health")
        check(no_web.returncode == 1 and "web UI does not answer" in no_web.stdout, no_web.stdout)
        f.hq.stop()
        c.add("Offline")
        c.stop()
        clock, wrapper = c.dir / "clock", c.bin / "chapterd"
        set_clock(clock)
        daemon = wrapper.rename(c.bin / "daemon")
        command = shlex.join([*clock_prefix(c.bin, clock), str(daemon)])
        wrapper.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        wrapper.chmod(0o755)
        c.start().ready()
        month = 30 * 86400
        set_clock(clock, wall=month, boot=month, monotonic=month)
        c.until(lambda: c.run("chapterctl", "check").returncode == 2, "HQ is long overdue")
        check(c.health().returncode == 0, c.health().stdout)
        c.stop()


def test_unhealthy_when_suspended():
    with new_chapter() as (f, c):
        c.give("token", f.invite("fr"))
        c.start().ready()
        f.hq.ctl("chapters", "suspend", "fr")
        c.until(lambda: "CRITICAL" in c.health().stdout, "the health check gives a reason")
        check(c.health().returncode == 1, "a suspended chapter is healthy")


SHARED_CASES = (test_join_and_sign_in_behind_a_proxy, test_crashes_while_offline, test_bad_setup,
                test_windows_token_and_interrupted_join, test_spent_token, test_move_in_and_back_up,
                test_scheduled_import, test_unhealthy_when_suspended)

if __name__ == "__main__":
    main(*SHARED_CASES, test_healthy_when_offline)
