# SPDX-License-Identifier: MPL-2.0
"""Encrypted backups: saving the key, restoring with it, and exchanging files with `age`."""

import contextlib
import os
import pty
import re
import shlex
import shutil
import subprocess
import time
from pathlib import Path

from control import Refused
from dated import Dated
from federation import BIN, MENDED, SLOW, Federation, check, main

CHAPTERD, CHAPTERCTL = os.path.join(BIN, "chapterd"), os.path.join(BIN, "chapterctl")
AGE = b"age-encryption.org/v1\n"
SEALED_CHUNK = 65536 + 16


def run(*words, data=b""):
    return subprocess.run(words, input=data, capture_output=True, check=True, timeout=60).stdout


class Unattended(Federation):
    keeps_papers = False


class UnattendedDated(Dated):
    keeps_papers = False


def key_of(node):
    return node.json("keys", "show")["backup_key"]


def back_up(node, name, *options):
    path = Path(node.federation.dir, name)
    done = node.json("backup", str(path), *options)
    content = path.read_bytes()
    check(done["bytes"] == len(content) and done["encrypted"] == content.startswith(AGE), done)
    return content


def restore(f, backup, key, expected=None):
    """Restore these bytes.  With `expected`, the command must fail with that text."""
    place = Path(f.dir, "try-%d" % len(os.listdir(f.dir)))
    place.mkdir()
    (place / "file").write_bytes(backup)
    (place / "key").write_bytes(key.encode() if isinstance(key, str) else key or b"")
    option = [] if key is None else ["--identity", str(place / "key")]
    code, _, error = f.daemon("restore", str(place / "file"), "--dir", str(place / "node"), *option,
                              check=False)
    if expected is None:
        check(code == 0 and (place / "node/keys/sign").exists(), error)
    else:
        check(code == 1 and expected in error, "no %r in %r" % (expected, error))
        check(sorted(os.listdir(place)) == ["file", "key"], "something was left behind")
    return error


def at_terminal(typed, *words):
    """Return the exit code and the screen."""
    keyboard, terminal = pty.openpty()
    os.write(keyboard, typed.encode())
    code = subprocess.run(words, stdin=terminal, stdout=terminal, stderr=terminal,
                          timeout=60 * SLOW).returncode
    os.close(terminal)
    shown = b""
    with open(keyboard, "rb", 0) as screen, contextlib.suppress(OSError):
        while piece := screen.read(4096):
            shown += piece
    return code, shown.decode()


def waiting(node):
    """Return the secret that waits, or None.  The alarm and the file must agree with it."""
    secret = node.ask("keys.waiting")["secret"]
    alarmed = any(x["code"] == "backup-key-unsaved" for x in node.status()["alarms"])
    file = Path(node.dir, "keys/backup")
    check(bool(secret) == alarmed == file.exists() and (not secret or secret in file.read_text()),
          "%s: secret %s, alarm %s" % (node.code, bool(secret), alarmed))
    return secret


def test_a_chapter_makes_its_key():
    with Unattended() as f:
        fr = f.join("fr", listen=False, start=False)
        os.mkdir(fr.dir + "/keys/backup.new")  # so the key cannot be written, as on a full disk
        fr.start().wait_roster()
        check(fr.ctl("backup", check=False)[0] == 1, "a backup without a key")
        os.rmdir(fr.dir + "/keys/backup.new")
        ann = fr.add(name="Ann Canary", city="Lyon")["id"]
        secret = waiting(fr)
        check(secret and not waiting(f.hq) and key_of(fr) is None, "only a chapter's key waits")
        code, _, error = fr.ctl("backup", f.dir + "/refused", check=False)
        check(code == 1 and "keys backup" in error and not os.path.exists(f.dir + "/refused"),
              error)
        check(fr.ctl("backup", "--unencrypted", check=False)[0] == 2, "clear text in the series")
        check(b"Canary" in back_up(fr, "plain", "--unencrypted"), "no clear text on request")
        nightly = Path(fr.json("backup", "--due")["file"]).read_bytes()
        restore(f, nightly, None, "keys/backup")
        restore(f, nightly, f.recovery_key, "only the backups of its own HQ")
        restore(f, nightly, Path(fr.dir, "keys/backup").read_bytes())

        fr.kill()
        signed = fr.start().feeds()["fr"]
        command = (CHAPTERCTL, "-s", fr.socket, "keys", "backup")
        for typed in "\x04", "\n%s\n%s\n" % (secret[-7:], secret[-9:-1]):
            code, shown = at_terminal(typed, *command)
            check(code == 1 and secret in shown and waiting(fr) == secret, shown)
        kept = Path(fr.dir, "keys/backup").read_bytes()
        code, shown = at_terminal("wrong\n%s %s\n" % (secret[-8:-2].lower(), secret[-2:]), *command)
        check(code == 0 and not waiting(fr), shown)
        public = key_of(fr)
        check(run("age-keygen", "-y", data=kept).decode().strip() == public, shown)
        check(b"Canary" not in back_up(fr, "sealed"), "the backup can be read")
        check(fr.feeds()["fr"] == signed, "saving the key has signed something")

        fr.kill()
        Path(fr.dir, "keys/backup").write_bytes(kept)  # as after a crash before its deletion
        check(not waiting(fr.start()) and key_of(fr) == public, "the key waits again")
        for code in f.nodes:
            check(not f.files_contain(code, secret[16:]), "%s has the secret" % code)

        fr.stop()
        os.rename(fr.dir, fr.dir + ".lost")
        paper = re.sub("[#\r]", "", shown.split("by hand:")[1].split("Print")[0]).lower()
        code, shown = at_terminal(paper.strip() + "\n\n", CHAPTERD, "restore", f.dir + "/sealed",
                                  "--dir", fr.dir, "--identity", "-")
        check(code == 0 and "Lyon" in fr.start().ctl("members", "show", ann)[1], shown)
        check(key_of(fr) == public and not waiting(fr), "the key was lost")


def test_no_key_that_nobody_has():
    """The chapter's feed names a key whose paper is lost."""
    with UnattendedDated() as f:
        fr = f.join("fr", listen=False)
        back_up(fr, "early", "--unencrypted")
        seen = {waiting(fr)}
        lost = fr.json("keys", "backup", "--replace")
        check(not waiting(fr) and lost["secret"] not in seen, "the waiting key was not replaced")

        def recovers():
            f.hurry_until(lambda: fr.status()["node"]["state"] == "ok"
                          and fr.feeds()["fr"][0] > epoch, 4 * MENDED, "fr has recovered")

        def lose_the_disk():
            f.hq_has_all()
            epoch = fr.feeds()["fr"][0]
            fr.stop()
            shutil.rmtree(fr.dir)
            return epoch

        epoch = lose_the_disk()
        f.daemon("restore", f.dir + "/early", "--dir", fr.dir)
        secret = waiting(fr.start())
        recovers()
        check(secret not in seen and waiting(fr) == secret, "the restored node took the old key")
        os.unlink(fr.dir + "/keys/backup")
        check(waiting(fr) not in (None, secret), "a deleted secret is still in use")

        for _ in range(5):  # each change is dated later, so the last is ahead of the clock
            fr.ctl("keys", "backup", "--replace")
        epoch = lose_the_disk()
        token = f.hq.json("chapters", "rekey", "fr")["token"]
        fr = f.join("fr", listen=False, start=False, token=token)
        f.hq.stop()
        saved = fr.start().json("keys", "backup")
        f.hq.start()
        recovers()
        check(key_of(fr) == saved["backup_key"], "a rebuilt chapter took the old key")
        restore(f, back_up(fr, "rebuilt"), saved["secret"])


def test_the_recovery_key_opens_hqs_backups():
    with Unattended() as f:
        key, sealed = f.recovery_key, back_up(f.hq, "sealed")
        groups = key.split("-")[1:]
        for spelling in (key, "Our key of 2027:\r\n  %s\r\nAsk Ida." % key, key.encode("utf-16"),
                         " ".join(groups[:7]) + "\n" + " ".join(groups[7:]).lower(),
                         key.replace("0", "O").replace("-", "\u2013").encode("utf-8-sig")):
            restore(f, sealed, spelling)
        restore(f, sealed, None, "recovery key")
        restore(f, sealed, key[:-1], "wrong or missing")
        error = f.daemon("restore", f.dir + "/sealed", "--identity", key, "--dir", f.dir + "/none",
                         check=False)[2]
        check("not the key itself" in error and key not in error, error)


def test_no_key_without_its_secret():
    with Federation() as f:
        hq = f.hq
        command = shlex.join([CHAPTERCTL, "-s", hq.socket, "keys", "backup"])
        for output in (">/dev/full", ">/dev/null", ">&-", "| true", "| sleep 0.3"):
            done = subprocess.run(["bash", "-o", "pipefail", "-c", command + " " + output],
                                  capture_output=True, timeout=60)
            check(done.returncode != 0 and key_of(hq) is None, "a key was set with " + output)

        old = hq.json("keys", "backup")
        before = back_up(hq, "before")
        code, out, error = hq.ctl("keys", "backup", check=False)
        check(code == 1 and out == "" and "--replace" in error, (code, out, error))
        other = run("age-keygen", "-y", data=run("age-keygen")).decode().strip()
        zero = "age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq5cu47z"  # of small order
        for wrong in ({"recipient": other}, *({"recipient": x, "confirm": True}
                                              for x in ("", other[:-1], old["secret"], zero))):
            try:
                hq.control.ask("keys.backup", 10 * SLOW, **wrong)
            except Refused:
                pass
            check(key_of(hq) == old["backup_key"], "the key was replaced by %s" % wrong)

        _, new, said = hq.ctl("keys", "backup", "--replace")
        check("still need the old secret" in said and key_of(hq) in new, said)
        restore(f, before, new, "not the one for " + key_of(hq))
        restore(f, back_up(hq, "after"), old["secret"], "a different key")
        restore(f, before, new + old["secret"])


def test_files_and_keys():
    with Unattended() as f:
        hq = f.hq
        hq.apply([{"op": "put", "fields": {"name": "Member %d" % n, "notes": "n" * 300}}
                  for n in range(400)])
        sheet = hq.ctl("keys", "backup")[1]
        secret = re.search("AGE-SECRET-KEY-1\\w+", sheet)[0]
        key_file = Path(f.dir, "key.txt")
        key_file.write_text(sheet)
        sealed = back_up(hq, "sealed")
        check(len(sealed) > 2 * SEALED_CHUNK, "the backup must have several chunks")

        plain = run("age", "-d", "-i", key_file, data=sealed)
        restore(f, plain, None)
        check("not encrypted" in restore(f, plain, "no key"), "a key does not disturb")
        stranger = run("age-keygen")
        recipients = ["-r", run("age-keygen", "-y", data=stranger).strip(), "-r", key_of(hq)]
        theirs = run("age", *recipients, data=plain)
        restore(f, theirs, stranger)
        restore(f, theirs, secret)
        restore(f, run("age", "-a", *recipients, data=plain), secret, "ASCII armor")
        restore(f, run("age", *recipients, data=b"x" * 65536), secret, "not a chapterd backup")

        for spelling in (sheet.replace("\n", "\r\n").encode("utf-8-sig"), sheet.encode("utf-16"),
                         secret[16:].lower(), secret.replace("0", "O").replace("L", "1")):
            restore(f, sealed, spelling)
        typo = secret[:30] + ("Q" if secret[30] != "Q" else "P") + secret[31:]
        for key, expected in ((None, "--identity KEYFILE"), ("", "no secret key"),
                              (stranger, "a different key"), (typo, "wrong or missing"),
                              (secret[:-1], "wrong or missing"),
                              (key_of(hq), "only a public key"),
                              (f.recovery_key, "recovery key"),
                              (sealed, "itself an encrypted file")):
            restore(f, sealed, key, expected)
        error = f.daemon("restore", os.path.join(f.dir, "sealed"), "--identity", secret, "--dir",
                         os.path.join(f.dir, "none"), check=False)[2]
        check("not the key itself" in error and secret not in error, error)

        def flipped(at):
            return sealed[:at] + bytes([sealed[at] ^ 1]) + sealed[at + 1:]

        start = sealed.index(b"\n--- ") + 49 + 16
        body = sealed[len(AGE):]
        for damaged in (sealed[:60], sealed[:start], sealed[:start + SEALED_CHUNK], sealed[:-1],
                        sealed + b"\n", flipped(start - 20), flipped(start + SEALED_CHUNK + 9),
                        sealed.replace(b"\n", b"\r\n"), AGE + b"-> added\n\n" + body):
            restore(f, damaged, secret, "an encrypted backup, but it is incomplete or damaged")
        restore(f, AGE + b"-> endless\n\n" * 6000 + body, secret, "a header over 64 KiB")
        restore(f, sealed, "#\n" * 20000 + secret, "no key in its first 32 KiB")
        scrypt = b"-> scrypt " + b"A" * 22 + b" 18\n" + b"A" * 43 + b"\n"
        restore(f, AGE + scrypt, None, "passphrase")


def private_bytes(pid):
    found = re.search(r"RssAnon:\s*(\d+)", Path("/proc/%d/status" % pid).read_text())
    return 1024 * int(found[1]) if found else 0


def peak_bytes(command, pid=None):
    """Run a command, and sample its memory or that of another process."""
    peak = 0
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        while process.poll() is None:
            peak = max(peak, private_bytes(pid or process.pid))
            time.sleep(0.002)
    check(process.returncode == 0, command)
    return peak


def test_encryption_needs_constant_memory():
    with Federation() as f:
        hq = f.hq
        for first in range(0, 6000, 1000):
            hq.apply([{"op": "put", "fields": {"name": "Member %d" % n, "notes": "n" * 1000}}
                      for n in range(first, first + 1000)])
        key, sealed, plain = (Path(f.dir, name) for name in ("key", "sealed", "plain"))
        key.write_text(hq.ctl("keys", "backup")[1])
        hq.stop()
        before = private_bytes(hq.start().process.pid)
        writing = peak_bytes([CHAPTERCTL, "-q", "-s", hq.socket, "backup", sealed], hq.process.pid)
        run("age", "-d", "-i", key, "-o", plain, sealed)
        reading = [peak_bytes([CHAPTERD, "restore", path, "--identity", key,
                               "--dir", "%s.node" % path]) for path in (sealed, plain)]
        limit = sealed.stat().st_size / 2
        if SLOW == 1:  # sanitizers need more
            check(max(writing - before, reading[0] - reading[1]) < limit,
                  (before, writing, reading, limit))


if __name__ == "__main__":
    main(test_a_chapter_makes_its_key, test_no_key_that_nobody_has,
         test_the_recovery_key_opens_hqs_backups, test_no_key_without_its_secret,
         test_files_and_keys, test_encryption_needs_constant_memory)
