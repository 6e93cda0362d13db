# SPDX-License-Identifier: MPL-2.0
"""An operator's slips: symbolic links, sudo, and an address that names no machine."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from federation import BIN, Federation, check, free_port_pair, main, wait_until
from skips import skip

OWNER = 2003  # has no name


def test_a_symbolic_link_is_refused():
    with Federation() as f:
        hq, away = f.hq, os.path.join(f.dir, "a larger disk")
        hq.stop()
        for name in ("db", "db/data.mdb"):
            path = os.path.join(hq.dir, name)
            os.rename(path, away)
            os.symlink(away, path)
            for command in ("run", "recover"):
                code, _, err = f.daemon(command, "--dir", hq.dir, check=False)
                check(code == 1 and path + " is a symbolic link" in err, err)
            found = json.loads(f.daemon("check-config", "--json", "--dir", hq.dir)[1])
            check(found["state"] == "broken" and "symbolic link" in found["text"], found)
            subprocess.run(re.search(r"run: (.*)   \(", found["remedy"])[1], shell=True, check=True)
        os.rename(hq.dir, away)
        os.symlink(away, hq.dir)
        check(hq.start().add(name="Ann")["ok"], "the whole directory may be a link")

        os.rename(path, away + ".mdb")
        os.symlink(away + ".mdb", path)
        check(hq.ctl("compact", check=False)[0] == 1 and os.path.islink(path), "the link is gone")
        check("is a symbolic link" in hq.ctl("status", check=False, advises=False)[1], "no alarm")


def test_root_works_as_the_owner():
    if os.geteuid() != 0:
        skip("acting as another user needs root")
        return
    with Federation() as f:
        hq, backup = f.hq, os.path.join(f.dir, "backup")

        def belongs_to_owner(directory):
            others = [path for path in Path(directory).rglob("*") if path.lstat().st_uid != OWNER]
            check(not others, others)

        token = f.invite("fr")
        hq.ctl("backup", backup)
        hq.stop()
        subprocess.run(["chown", "-R", f"{OWNER}:{OWNER}", hq.dir], check=True)
        os.chmod(f.dir, 0o700)
        check("cannot reach" in f.daemon("run", "--dir", hq.dir, check=False)[2], "no reason")
        os.chmod(f.dir, 0o711)
        hq.start().ctl("compact")
        for command in (["init", "--hq", "--listen", f"{f.host}:{free_port_pair(f.host)}"],
                        ["join", token], ["restore", backup]):
            new = os.path.join(f.dir, command[0])
            os.mkdir(new)
            os.chown(new, OWNER, OWNER)
            f.daemon(*command, "--dir", new)
            belongs_to_owner(new)
        hq.stop()
        belongs_to_owner(hq.dir)

        marker = os.path.join(hq.dir, "run-marker")
        os.chown(marker, 0, 0)
        program = shutil.copy(os.path.join(BIN, "chapterd"), f.dir)
        run = subprocess.run([program, "run", "--dir", hq.dir], user=OWNER, capture_output=True,
                             text=True, timeout=60)
        check(run.returncode == 1 and f"chown -R {OWNER}" in run.stderr, run.stderr)
        os.chown(marker, OWNER, OWNER)
        check(hq.start().add(name="Ann")["ok"], "HQ takes itself for a copy")


def test_no_node_advertises_every_address():
    with Federation() as f:
        hq, new = f.hq, os.path.join(f.dir, "new")
        listen = ["--dir", new, "--listen", f"{f.host}:{free_port_pair(f.host)}"]
        for command in (["init", "--hq"], ["join", f.invite("de")]):
            for host in ("0.0.0.0", "0", "0x0.0", "0.0.0.0.", "::", "0:0::0", "::ffff:0.0.0.0"):
                code, _, err = f.daemon(*command, *listen, "--advertise", host, check=False)
                check(code == 2 and "names no machine" in err and not os.path.exists(new), err)

        fr = f.join("fr")
        for node in (hq, fr):
            Path(node.dir, "chapterd.conf").write_text("advertise = [::]:7440\n")
            for code, out, err in (f.daemon("check-config", "--dir", node.dir, check=False),
                                   node.ctl("config", "check", check=False)):
                check(code == 1 and "names no machine" in out + err, out + err)
            node.stop()
            node.start()
        check("advertise" in hq.ctl("invite", "it", check=False)[2], "HQ makes a useless token")

        def addresses():
            return {chapter["chapter"]: chapter["address"] or "" for chapter in fr.json("chapters")}

        wait_until(lambda: addresses()["fr"] == "", 20, "the chapter's address is not withdrawn")
        check(addresses()["hq"] == f"{f.host}:{hq.port}", "the chapters have lost HQ's address")


if __name__ == "__main__":
    main(test_a_symbolic_link_is_refused, test_root_works_as_the_owner,
         test_no_node_advertises_every_address)
