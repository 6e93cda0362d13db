# SPDX-License-Identifier: MPL-2.0
"""Run the container image with an OCI runtime and the restrictions of the Compose example.

tests/container starts this script in a new network namespace, which HQ and the containers share.
CHAPTERD_IMAGE names the directory with the unpacked image."""

import json
import os
import shutil
import subprocess
import uuid
from pathlib import Path

import container_test
from container_test import PACKAGE, SHARED_CASES, Chapter, new_chapter
from federation import check, main
from skips import skip

WORK = Path(os.environ["CHAPTERD_IMAGE"])
ROOT = WORK / "bundle/rootfs"
IMAGE = json.loads((WORK / "image.json").read_text())["Docker"]["config"]
RUNTIME = [os.environ.get("RUNTIME", "crun"), "--root", WORK / "runtime"]


def bind(source, destination, mode):
    return {"type": "bind", "source": str(source), "destination": destination,
            "options": ["bind", mode]}


class Container(Chapter):
    """Each start creates a new container, with a new host name, machine id and mounts."""

    def install(self):
        # An engine gives a new volume the owner and mode of the image's directory.
        subprocess.run(["cp", "-a", ROOT / "data", self.volume], check=True)
        self.user = int(IMAGE["User"].split(":")[0])
        self.volume_mode = "rw"
        self.port = 7450
        self.env = dict(line.split("=", 1) for line in IMAGE["Env"])

    def launch(self, command=None, **options):
        name = uuid.uuid4().hex
        bundle = self.dir / name
        bundle.mkdir()
        (bundle / "machine-id").write_text(name + "\n")
        spec = json.loads((WORK / "bundle/config.json").read_text())
        spec.update(hostname=name, root={"path": str(ROOT), "readonly": True})
        spec["process"].update(
            args=command or spec["process"]["args"], user={"uid": self.user, "gid": self.user},
            env=["=".join(pair) for pair in self.env.items()], terminal=False, capabilities={},
            noNewPrivileges=True)
        spec["mounts"] = [x for x in spec["mounts"] if x["destination"] != "/data"] + [
            bind(self.volume, "/data", self.volume_mode), bind(self.setup, "/setup", "ro"),
            bind(bundle / "machine-id", "/etc/machine-id", "ro")]
        linux = spec["linux"]
        linux["namespaces"] = [x for x in linux["namespaces"] if x["type"] != "network"]
        (bundle / "config.json").write_text(json.dumps(spec))
        return subprocess.Popen([*RUNTIME, "run", "--bundle", bundle, name], **options)

    def name(self):
        return self.process.args[-1]

    def execute(self, command, **options):
        return subprocess.run([*RUNTIME, "exec", self.name(), *command], **options)

    def main_pid(self):
        return json.loads(subprocess.check_output([*RUNTIME, "state", self.name()]))["pid"]

    def kill(self):
        if self.process.poll() is None:
            subprocess.run([*RUNTIME, "kill", self.name(), "KILL"])
        self.wait()

    def health(self):
        return self.run(*IMAGE["Healthcheck"]["Test"][1:])


def test_image():
    check(list(IMAGE["Volumes"]) == ["/data"], IMAGE["Volumes"])
    check((ROOT / "etc/ssl/certs/ca-certificates.crt").stat().st_size, "no CA certificates")
    for path in "usr/bin/gcc", "usr/lib/systemd/systemd":
        check(not (ROOT / path).exists(), "the image has " + path)
    with new_chapter() as (f, c):
        c.give("token.txt", f.invite("fr"))
        c.volume_mode = "ro"
        c.refuses("not mounted read-only")
        c.volume_mode = "rw"
        c.start().ready()
        for status in c.children("status").values():
            check("Uid:\t7450\t" in status and "CapEff:\t" + "0" * 16 in status, status)
        check("Read-only" in c.run("touch", "/tmp/file").stderr, "the root is writable")
        # A published port does not arrive at the container's 127.0.0.1.
        host, path = c.json("web", "invite", "secretary")["address"].split("/")[2:]
        check(c.http("GET", "/" + path, address="127.0.0.2", Host=host).status == 303, host)


def test_nas_user_restores_a_daily_backup():
    """Follow the manual, as a user whom the image does not know."""
    with new_chapter() as (f, c):
        c.user = 1026
        token = c.give("token.txt", f.invite("fr"))
        c.refuses("chown -R 1026")
        os.chown(c.volume, c.user, -1)
        c.start().ready()
        c.child("sleep 300")
        c.add("After the backup")
        c.until(lambda: "After" in f.hq.ctl("members", "list", "--chapter", "fr")[1], "HQ has it")
        c.stop()
        token.unlink()
        backup = max((c.volume / "node/backups").iterdir())
        c.give(backup.name, backup.read_bytes())
        c.give("backup-key.txt", (c.volume / "node/keys/backup").read_bytes())
        check(c.launch(["mv", "-T", "node", "node.before"]).wait() == 0, "the node was not moved")
        setting = "mkdir -p node && echo log_format = json >> node/chapterd.conf"
        c.launch(["sh", "-c", setting]).wait()
        c.start().ready()
        check('"event"' in c.log(), "the setting is not used")
        check("After the backup" in c.members(), c.members())


def test_compose_file():
    compose = os.environ.get("COMPOSE", "docker-compose").split()
    if not shutil.which(compose[0]):
        skip("checking compose.yaml needs docker-compose, or the variable COMPOSE")
        return
    shutil.copy(PACKAGE / "compose.yaml", WORK)
    (WORK / "chapterd").symlink_to(PACKAGE.parents[1])
    config = subprocess.check_output([*compose, "config", "--format", "json"], cwd=WORK)
    service = json.loads(config)["services"]["chapterd"]
    check(Path(service["build"]["context"], service["build"]["dockerfile"]).is_file(), service)
    check([(x["host_ip"], x["target"]) for x in service["ports"]] == [("127.0.0.1", 7450)], service)
    check([x["target"] for x in service["volumes"]] == IMAGE["Cmd"][1:], service)
    check(service["read_only"] and service["cap_drop"] == ["ALL"], service)


if __name__ == "__main__":
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    container_test.KIND = Container
    main(*SHARED_CASES, test_image, test_nas_user_restores_a_daily_backup, test_compose_file)
