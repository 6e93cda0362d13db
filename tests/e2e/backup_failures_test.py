# SPDX-License-Identifier: MPL-2.0
"""Automatic backups that fail: the cause, the warning after two days, and its end."""

import json
import os
import shutil
import subprocess

from dated import Dated
from federation import MENDED, Federation, check, main, wait_until
from skips import skip
from strike import HANG, Strike

# Root may write anywhere, unless it gives up that right.
UNPRIVILEGED = ["setpriv", "--bounding-set", "-dac_override,-dac_read_search"] * (os.geteuid() == 0)


def use_disk(node, prefix):
    """Restart the node with a backup directory, and return its path."""
    disk = os.path.join(node.federation.dir, "disk")
    os.mkdir(disk)
    node.stop()
    with open(os.path.join(node.dir, "chapterd.conf"), "a") as file:
        file.write("\nbackup_dir = %s\nbackups_copied = yes\n" % disk)
    node.start(prefix=prefix)
    return disk


def with_mounts(script):
    """Return the prefix of a daemon that has its own mounts."""
    return ["unshare", "--mount", "sh", "-ec", script + '; exec "$@"', "sh"]


def can_mount():
    if subprocess.run([*with_mounts("true"), "true"], capture_output=True).returncode != 0:
        skip("a mount namespace needs root")
        return False
    return True


def report(node):
    """Return the level and the cause of backup-failed."""
    status = node.ask("status")
    found = [(x.get("level", "notice"), x["values"]["cause"])
             for x in status["alarms"] + status["notices"] if x["code"] == "backup-failed"]
    check(len(found) <= 1, found)
    return found[0] if found else None


def fails(node, cause, words, level="notice"):
    code, _, error = node.ctl("backup", "--due", check=False)
    check(code == 1 and words in error, "%d: %s" % (code, error))
    check(report(node) == (level, cause), "%s, not %s %s" % (report(node), level, cause))


def monitors(node):
    """Return the exit code and the line of check, doctor's finding, and the metrics."""
    code, line, _ = node.ctl("check", "-w", "1000d", "-c", "1000d", check=False)
    findings = json.loads(node.ctl("--json", "doctor", check=False)[1])
    return code, line, next(x for x in findings if x["check"] == "backup"), node.ctl("metrics")[1]


def check_calm(node):
    code, line, finding, metrics = monitors(node)
    check(code == 0 and finding["ok"] and "\nchapterd_backup_due 0\n" in metrics, (line, finding))


def test_two_days_of_failures():
    with Dated(begins="2031-06-02 12:00") as f:
        hq = f.hq
        disk = use_disk(hq, [])
        hq.ctl("backup", "--due")
        os.rename(disk, disk + ".unplugged")
        for moment in ("2031-06-03 12:00", "2031-06-05 11:00"):
            f.pass_to(moment)
            fails(hq, "missing", disk + " does not exist, or its disk is not mounted")
            hq.kill()
            check(report(hq.start()) == ("notice", "missing"), "a restart forgets the failure")
        check_calm(hq)

        named = os.path.join(hq.dir, "named.backup")
        hq.ctl("backup", named)
        f.pass_to("2031-06-05 12:05")
        fails(hq, "missing", "not mounted", "warning")
        code, line, finding, metrics = monitors(hq)
        said = "failing since 2031-06-03: %s does not exist" % disk
        check(code == 1 and said in line and not finding["ok"] and said in finding["text"],
              (line, finding))
        check("last tried on 2031-06-05" in line, line)
        check("\nchapterd_backup_due 1\n" in metrics and
              '\nchapterd_backup_failing_seconds{cause="missing"} 173' in metrics, metrics)
        backup = hq.ask("status")["node"]["backup"]
        check(backup["reason"] == "failing" and backup["failure"]["since"] < "2031-06-04", backup)

        os.rename(disk + ".unplugged", disk)
        hq.ctl("backup", "--due")
        hq.kill()
        check(report(hq.start()) is None, "the warning outlasts a success")
        check_calm(hq)

        # A machine that was switched off after one failure has not failed for days.
        f.pass_to("2031-06-06 12:00")
        os.rename(disk, disk + ".unplugged")
        fails(hq, "missing", "not mounted")
        hq.stop()
        f.pass_to("2031-06-16 12:00")
        check(report(hq.start()) == ("notice", "missing"), report(hq))

        hq.stop()
        saved = shutil.move(named, f.dir)
        shutil.rmtree(hq.dir)
        f.daemon("restore", saved, "--dir", hq.dir)
        check(report(hq.start()) is None, "a restore brings back an old failure")


def test_causes():
    with Federation() as f:
        hq = f.hq
        disk = use_disk(hq, UNPRIVILEGED)
        os.chmod(disk, 0o500)
        fails(hq, "permission", "no permission to write to " + disk)
        os.chmod(disk, 0o700)
        hq.ctl("backup")
        check(report(hq) is None, "a backup in the same directory leaves the notice")

        hq.ctl("keys", "backup")  # makes another backup due
        os.rename(disk, disk + ".unplugged")
        os.mkdir(disk, 0o500)
        fails(hq, "unmounted", "probably not mounted")
        error = hq.ctl("backup", os.path.join(hq.dir, "no", "such"), check=False)[2]
        check("does not exist" in error and "permission" not in error, error)
        if not can_mount():
            return
        for source, cause, words in (("-o bind,ro %s.unplugged" % disk, "read-only", "read-only"),
                                     ("-t tmpfs -o size=8m none", "full", "not enough disk space")):
            hq.stop()
            hq.start(prefix=with_mounts("mount %s %s" % (source, disk)))
            fails(hq, cause, words)
        hq.ctl("backup")  # needs less space, and gives this hour its backup
        check(report(hq) == ("notice", "full"), "a backup by hand hides the full disk")
        hq.stop()
        os.chmod(disk, 0o700)
        check(hq.start().json("backup", "--due")["file"] and report(hq) is None, "no new attempt")


def test_a_crash():
    with Federation() as f:
        hq = f.hq
        strike = Strike(os.path.join(f.dir, "strike"))
        disk = use_disk(hq, strike.prefix)

        def strikes_the_backup(nth):
            """Let one call hang. The database's calls come in between, in any order."""
            hq.kill()
            hq.start(prefix=strike.prefix).ctl("keys", "backup", "--replace")
            strike.arm(nth, HANG)
            with subprocess.Popen([os.path.join(f.bin, "chapterctl"), "-s", hq.socket, "backup",
                                   "--due"], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as run:
                wait_until(lambda: strike.struck or run.poll() is not None, MENDED, "the backup")
                run.kill()
            hit = strike.struck
            strike.disarm()
            return bool(hit and hit[1].startswith(disk))

        check(any(strikes_the_backup(nth) for nth in range(1, 40)), "no call hit the backup")
        fails(hq, "busy", "another backup is in progress")
        hq.kill()
        check(report(hq.start()) == ("notice", "interrupted"), report(hq))


if __name__ == "__main__":
    main(test_two_days_of_failures, test_causes, test_a_crash)
