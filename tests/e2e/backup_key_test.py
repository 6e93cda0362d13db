# SPDX-License-Identifier: MPL-2.0
"""Encrypted backups: creating the key, restoring with it, and exchanging files with `age`."""

import contextlib
import json
import os
import pty
import re
import shlex
import subprocess
import time
from pathlib import Path

from control import Refused
from federation import BIN, SLOW, Federation, Node, check, free_port_pair, main

CHAPTERD, CHAPTERCTL = os.path.join(BIN, "chapterd"), os.path.join(BIN, "chapterctl")
AGE = b"age-encryption.org/v1\n"
SEALED_CHUNK = 65536 + 16


def run(*words, data=b""):
    return subprocess.run(words, input=data, capture_output=True, check=True, timeout=60).stdout


def key_of(node):
    return node.json("keys", "show")["backup_key"]


def back_up(node, name):
    path = Path(node.federation.dir, name)
    done = node.json("backup", str(path))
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


def test_the_file_and_the_paper_are_enough():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        check(fr.add(name="Ann Canary", city="Lyon")["ok"], "a member")

        def finding():
            findings = json.loads(fr.ctl("--json", "doctor", check=False)[1])
            return next(x for x in findings if x["check"] == "backup")

        check(finding()["ok"] and "keys backup" in finding()["text"], finding())
        check(key_of(fr) is None and b"Canary" in back_up(fr, "plain"), "plain without a key")
        _, sheet, said = fr.ctl("keys", "backup")
        check("not encrypted" in said and os.path.join(fr.dir, "backups") in said, said)
        public = key_of(fr)
        check(run("age-keygen", "-y", data=sheet.encode()).decode().strip() == public, sheet)
        check("keys backup" not in finding()["text"], finding())
        fr.kill()
        fr.start()
        nightly = Path(fr.json("backup")["file"])
        check(nightly.read_bytes().startswith(AGE), "a backup without a name is encrypted")
        secret = re.search("AGE-SECRET-KEY-1(\\w+)", sheet)[1].encode()
        for path in [Path(fr.log), *Path(fr.dir).rglob("*")]:
            check(not path.is_file() or secret not in path.read_bytes(), "secret in %s" % path)
        check(b"Canary" not in back_up(fr, "sealed"), "the backup can be read")

        fr.stop()
        os.rename(fr.dir, fr.dir + ".lost")
        paper = sheet.split("by hand:")[1].replace("#", "").lower()
        keyboard, terminal = pty.openpty()
        os.write(keyboard, paper.lstrip().encode() + b"\n")
        subprocess.run([CHAPTERD, "restore", os.path.join(f.dir, "sealed"),
                        "--dir", fr.dir, "--identity", "-"],
                       stdin=terminal, capture_output=True, check=True, timeout=30 * SLOW)
        os.close(keyboard)
        os.close(terminal)
        fr.start()
        check("Lyon" in fr.ctl("export")[1], "the local data is back")
        check(key_of(fr) == public and back_up(fr, "later").startswith(AGE), "the key was lost")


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
    with Federation() as f:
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


def at_terminal(typed, *words):
    keyboard, terminal = pty.openpty()
    os.write(keyboard, typed)
    subprocess.run(["setsid", "-cw", CHAPTERD, *words], stdin=terminal, stdout=terminal, check=True,
                   timeout=60)
    os.close(terminal)
    shown = b""
    with open(keyboard, "rb", 0) as screen, contextlib.suppress(OSError):
        while piece := screen.read(4096):
            shown += piece
    return shown.decode()


def test_a_node_in_a_directory_asks_no_question():
    """service_test.py has the question that the system service asks."""
    with Federation() as f:
        for code in ("fr", "new"):
            node = f.nodes[code] = Node(f, code, free_port_pair())
            words = ["init", "--hq"] if code == "new" else ["join", f.invite(code)]
            shown = at_terminal(b"y\ny\n", *words, "--dir", node.dir, *f.place(node))
            check(key_of(node.start()) is None and "[Y/n]" not in shown, shown)
            check("chapterctl -s %s keys backup" % node.socket in shown, shown)


if __name__ == "__main__":
    main(test_the_file_and_the_paper_are_enough, test_no_key_without_its_secret,
         test_files_and_keys, test_encryption_needs_constant_memory,
         test_a_node_in_a_directory_asks_no_question)
