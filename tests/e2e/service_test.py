# SPDX-License-Identifier: MPL-2.0
"""`chapterd init --hq` and `chapterd join`, as root and without --dir, put the node in service:
directory, user, start, in step.  The machine is a mount namespace with its own /etc, /var/lib
and /run; its `systemctl` is this test's, and starts the real daemon as the unit says."""

import json
import os
import shutil
import subprocess
import tempfile

from federation import BIN, SLOW, Failed, check, die_with_parent, free_port_pair, main
from forward_proxy import ForwardProxy
from skips import skip_all

USER = 4242
SYSTEMCTL = """#!/bin/sh
echo "$*" >>{dir}/asked
case "$*" in
"show --property=LoadState --value chapterd.service") echo {state} ;;
"--quiet enable --now chapterd.service")
    mkdir -p /run/chapterd
    ln -sfn /var/lib/chapterd/control.sock /run/chapterd/control.sock
    : >>{dir}/log
    starts=$(grep -c event=ready {dir}/log)
    setpriv --reuid {user} --regid {user} --clear-groups --inh-caps {caps} --ambient-caps {caps} \\
        {dir}/bin/chapterd run --dir /var/lib/chapterd >>{dir}/log 2>&1 </dev/null &
    echo $! >{dir}/pid
    # The unit has Type=notify, so systemctl returns only when the daemon is ready.
    while [ "$(grep -c event=ready {dir}/log)" = "$starts" ]; do
        kill -0 $! && sleep 0.05 || exit 1
    done ;;
*) exit 1 ;;
esac
"""
# The first process reaps what the others leave, and all end with it.
FIRST = """
set -e
mount --bind {dir}/lib /var/lib
mount --bind {dir}/backups /var/backups
mount --bind {dir}/run /run
mount --bind {dir}/etc /etc
read -r pid rest </proc/self/stat
mount -t proc proc /proc
echo "$pid"
while sleep 1; do :; done
"""
NAMESPACES = ["unshare", "--mount", "--pid", "--fork", "--kill-child"]


def unit_capabilities():
    """The capabilities that the unit grants, in the notation of setpriv."""
    unit = os.path.join(os.path.dirname(__file__), "..", "..", "daemon", "chapterd.service.in")
    with open(unit) as file:
        settings = dict(line.strip().split("=", 1) for line in file if "Capabilit" in line)
    granted = set(settings["AmbientCapabilities"].split()) & set(
        settings["CapabilityBoundingSet"].split())
    return ",".join(["-all", *("+" + name[len("CAP_"):].lower() for name in granted)])


class Machine:
    """with Machine() as m: m.run("chapterd", ...), as root there."""

    def __init__(self, state="loaded"):
        self.dir = tempfile.mkdtemp(prefix="chapterd-service-")
        self.state = state
        self.first = None
        self.pid = None

    def __enter__(self):
        os.chmod(self.dir, 0o755)
        for name in ("lib", "run", "bin", "etc", "etc/chapterd", "run/systemd", "run/systemd/system"):
            os.mkdir(self.path(name))
        os.makedirs(self.path("backups/chapterd"))
        os.chown(self.path("backups/chapterd"), USER, USER)
        if os.path.exists("/etc/ld.so.cache"):
            shutil.copy("/etc/ld.so.cache", self.path("etc"))
        self.write("etc/passwd", "root:x:0:0::/root:/bin/sh\n"
                   "chapterd:x:%d:%d::/var/lib/chapterd:/usr/sbin/nologin\n" % (USER, USER))
        self.write("etc/group", "root:x:0:\nchapterd:x:%d:\n" % USER)
        for name in ("chapterd", "chapterctl"):  # the checkout may lie in somebody's home
            shutil.copy(os.path.join(BIN, name), self.path("bin"))
        self.write("bin/systemctl", SYSTEMCTL.format(dir=self.dir, state=self.state, user=USER,
                                                     caps=unit_capabilities()))
        os.chmod(self.path("bin/systemctl"), 0o755)
        self.first = subprocess.Popen([*NAMESPACES, "sh", "-c", FIRST.format(dir=self.dir)],
                                      stdout=subprocess.PIPE, text=True,
                                      preexec_fn=die_with_parent)
        self.pid = self.first.stdout.readline().strip()
        check(self.pid, "no machine")
        return self

    def __exit__(self, kind, value, trace):
        self.first.kill()
        self.first.wait()
        self.first.stdout.close()
        if kind is not None and os.path.exists(self.path("log")):
            with open(self.path("log"), errors="replace") as log:
                print("--- log\n" + log.read()[-1500:])
        shutil.rmtree(self.dir, ignore_errors=True)

    def path(self, name):
        return os.path.join(self.dir, name)

    def write(self, name, text):
        with open(self.path(name), "w") as file:
            file.write(text)
        os.chmod(self.path(name), 0o644)

    def read(self, name):
        with open(self.path(name)) as file:
            return file.read()

    def start(self, program, *args):
        environment = dict(os.environ, PATH=self.path("bin") + ":" + os.environ["PATH"],
                           HOME=self.dir)
        for name in ("CHAPTERD_SOCKET", "XDG_STATE_HOME"):
            environment.pop(name, None)
        return subprocess.Popen(["nsenter", "-t", self.pid, "-m", "-p", "-r", "-w", program, *args],
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, text=True, env=environment)

    def run(self, program, *args, stdin="", code=0):
        process = self.start(program, *args)
        try:
            out, err = process.communicate(stdin, timeout=120 * SLOW)
        finally:
            process.kill()
        if process.returncode != code:
            raise Failed("%s %s: exit %d\n%s%s" % (program, " ".join(args), process.returncode,
                                                   out, err))
        return out, err

    def stop(self):
        self.run("sh", "-c", "pid=$(cat %s) && kill $pid && while kill -0 $pid 2>/dev/null; do"
                 " sleep 0.1; done" % self.path("pid"))

    def found(self):
        """A headquarters in service here."""
        return self.run("chapterd", "init", "--hq", "--name", "Testing Society",
                        "--listen", "127.0.0.1:%d" % free_port_pair())[0]

    def invite(self, code, *args):
        return self.run("chapterctl", "invite", code, *args)[0].split()[0]


def owners(directory):
    found = {os.lstat(directory).st_uid}
    for parent, directories, files in os.walk(directory):
        found |= {os.lstat(os.path.join(parent, x)).st_uid for x in directories + files}
    return found


def test_one_command_each():
    with Machine() as hq, Machine() as chapter:
        out = hq.found()
        check("recovery1-" in out and "chapterctl invite" in out and "chapterd run" not in out, out)
        token = hq.invite("fr")
        out, err = chapter.run("chapterd", "join", "-", stdin=token + "\n")
        check("in sync after" in out and "chapterctl import FILE" in out and
              "--dir" not in out + err, out + err)
        for machine in (hq, chapter):
            node = machine.path("lib/chapterd")
            check(owners(node) == {USER}, "files of others than the service's user")
            check(os.stat(node).st_mode & 0o777 == 0o710, "mode of the directory")
            check("enable --now chapterd.service" in machine.read("asked"), "it is enabled")
        # It was stopped: the same command has it in service again.
        chapter.stop()
        out, err = chapter.run("chapterd", "join", token)
        check("has already joined" in out and "in sync after" in out, out + err)


def test_proxy_and_credentials_reach_the_service():
    """Only root can read the given file and change the settings in /etc."""
    with Machine() as hq, Machine() as chapter:
        hq.found()
        token = hq.invite("fr")
        listen = json.loads(hq.run("chapterctl", "--json", "config", "show")[0])["listen"]
        port = int(listen.split(":")[1])
        chapter.write("etc/chapterd/chapterd.conf", "# Ours\nhistory_days = 99\n")
        chapter.write("login", "ana:secret\n")
        os.chmod(chapter.path("login"), 0o600)
        with ForwardProxy("http", {("127.0.0.1", port): port}, "ana:secret") as proxy:
            out, err = chapter.run("chapterd", "join", token, "--proxy", proxy.url,
                                   "--proxy-credentials", chapter.path("login"))
            check("in sync after" in out and "event=proxy_used" in chapter.read("log"), out + err)
            check(chapter.read("etc/chapterd/chapterd.conf") ==
                  '# Ours\nhistory_days = 99\nproxy = "%s"\n' % proxy.url +
                  'proxy_credentials = "proxy-credentials"\n', "the settings in /etc")
            check(owners(chapter.path("lib/chapterd")) == {USER}, "files of others")


def test_hq_listens_on_port_443():
    """The port is in a network namespace without a connection to any other."""
    with Machine() as hq:
        hq.run("unshare", "--net", "chapterd", "init", "--hq", "--listen", "*:443",
               "--advertise", "hq.example.invalid")
        check("listen=*:443" in hq.read("log"), "the service listens")


def test_approval_is_waited_for():
    with Machine() as hq, Machine() as chapter:
        hq.found()
        token = hq.invite("fr", "--approve")
        process = chapter.start("chapterd", "join", token)
        try:
            line = ""
            while "this chapter's key: " not in line:
                line = process.stderr.readline()
                check(line, "join ended")
            waiting = json.loads(hq.run("chapterctl", "--json", "invite", "list")[0])[0]
            check(line.split()[-1] == waiting["key"], "the key is HQ's: %s" % waiting)
            hq.run("chapterctl", "invite", "approve", waiting["id"])
            out, err = process.communicate(timeout=120 * SLOW)
            check(process.returncode == 0 and "in sync" in out, out + err)
        finally:
            process.kill()


def test_root_leaves_no_files_of_its_own():
    """A backup that only root can read is restored, and HQ is recovered and run by hand."""
    with Machine() as hq:
        key = next(x for x in hq.found().split() if x.startswith("recovery1-"))
        node, backup = hq.path("lib/chapterd"), hq.path("backup")
        hq.run("chapterctl", "members", "add", "name=Zoé Durand")
        hq.run("chapterctl", "backup", "/var/lib/chapterd/backup")
        hq.run("chapterctl", "backup")
        check(len(os.listdir(hq.path("backups/chapterd"))) == 1, "the backup is not in its folder")
        hq.stop()
        err = hq.run("chapterctl", "-t", "1", "status", code=3)[1]
        check("systemctl start chapterd" in err, err)
        os.rename(os.path.join(node, "backup"), backup)
        os.chown(backup, 0, 0)
        for place in ([], ["--dir", "/var/lib/chapterd/"]):
            shutil.rmtree(node)
            out = hq.run("chapterd", "restore", backup, *place, "--identity", "-", stdin=key)[0]
            check("systemctl enable --now chapterd" in out, out)
            check(owners(node) == {USER}, "files of root's after restore")
            check(os.stat(node).st_mode & 0o777 == 0o710, "mode of the directory")

        hq.run("sh", "-c", "chapterd run >>%s 2>&1 & echo $! >%s" % (hq.path("log"), hq.path("pid")))
        hq.run("sh", "-c", "until chapterctl members list | grep Durand; do sleep 0.1; done")
        hq.stop()
        check(owners(node) == {USER}, "files of root's after run")

        os.unlink(os.path.join(node, "keys/sign"))
        out = hq.run("chapterd", "recover", stdin=key + "\n")[0]
        check("a new signing key" in out and "systemctl enable" in out, out)
        check(owners(node) == {USER}, "files of root's after recover")


def test_without_the_unit_all_is_as_ever():
    with Machine("not-found") as hq:
        out = hq.found()
        check("chapterd run --dir /var/lib/chapterd" in out, out)
        check(owners(hq.path("lib/chapterd")) == {0} and "enable" not in hq.read("asked"),
              "nothing is given to the service")


def test_settings_in_etc():
    """They are in force unless the service's own directory has some."""
    with Machine() as hq:
        hq.write("etc/chapterd/chapterd.conf", "store_size = 300M\n")
        hq.found()
        check('"300M"' in hq.run("chapterd", "check-config")[0], "check-config")
        check(str(300 << 20) in hq.run("chapterctl", "--json", "config", "show")[0], "the daemon")
        hq.write("lib/chapterd/chapterd.conf", "store_size = 500M\n")
        check('"500M"' in hq.run("chapterd", "check-config")[0], "check-config, in DIR")


if __name__ == "__main__":
    if os.geteuid() != 0 or subprocess.run([*NAMESPACES, "setpriv", "--clear-groups", "true"],
                                           capture_output=True).returncode != 0:
        skip_all("installing the service needs root, namespaces and setpriv")
    main(test_one_command_each, test_proxy_and_credentials_reach_the_service,
         test_hq_listens_on_port_443,
         test_approval_is_waited_for, test_root_leaves_no_files_of_its_own,
         test_settings_in_etc, test_without_the_unit_all_is_as_ever)
