# SPDX-License-Identifier: MPL-2.0
"""proto/check_certificate.py gives the same verdicts and figures as chapterctl."""

import hashlib
import json
import os
import subprocess
import sys
import tarfile
import tempfile

from msgpack import packb, unpackb

from applying import approve, becomes, sign_up
from dated import Dated
from federation import BIN, check, main
from outsider import PROTO, checker, compare, dues_of, printed
from peer import SignKey

FIRST, RECOVERY, HQ, FR, LU = (SignKey(bytes([seed]) * 32) for seed in range(5))
ZEROS = bytes(32)
VERSIONS = 1, 2, 3, 4


def equal(found, expected):
    check(found == expected, f"{found!r} is not {expected!r}")


def sha256(data):
    return hashlib.sha256(data).digest()


def build(version, change=lambda name, value: value, currency="EUR", rates=None):
    """Make a certificate.  change() may replace each part before it is signed or hashed."""
    def part(name, value):
        return packb(change(name, value))

    def sign(key, tag, body):
        return unpackb(key.envelope(f"chapterd {tag} 1".encode().ljust(16, b"\0"), body))

    def signed(key, tag, body, code=""):
        return part(tag + code + " envelope", sign(key, tag, part(tag + code, body)))

    genesis = part("genesis", [1, "Society", FIRST.public.raw, RECOVERY.public.raw, 1, bytes(16)])
    of = hashlib.blake2b(b"chapterd gen 1\0\0" + genesis, digest_size=32).digest()
    body = part("key", [of, "hq", HQ.public.raw, 1, 5])
    succession = part("key envelope", sign(RECOVERY, "key", body) + sign(HQ, "key", body)[2:])
    tallies, parts, chain = [], [], ZEROS
    for code, key, figures, rows in (
            ("fr", FR, [9, 1, 0], [[1, "", 1, 2, 0], [1, "", 2, 1, 0], [2, "", 0, 1, 0],
                                   [1, "student", 0, 6, 2]]),
            ("hq", HQ, [3, 0, 0], [[1, "", 0, 3, 1]]), ("lu", LU, [1, 0, 1], None)):
        tallies.append(signed(key, "tally", [of, code, 21000, 0, 1, 1, ZEROS, key.public.raw,
                                             *figures, ZEROS, None], code))
        parts.append(signed(key, "part", [sha256(tallies[-1]), rows], code)
                     if rows and version in (2, 3) else b"")
        chain = sha256(chain + parts[-1])
    result = signed(HQ, "day", [of, 21000, "election", 1, 9, 13, 1, 1, 3,
                                sha256(b"".join(map(sha256, tallies))),
                                [currency, 1000, 5, -1001] if version == 1 else rates])
    inner = part("inner", [1, genesis, [succession], result, tallies])
    if version == 1:
        return inner
    if version == 4:
        return part("file", [4, inner, signed(HQ, "size", [sha256(result), 12])])
    shares = [b"".join(part("share" + code, [code, [[1, "", 1, 3, 0]], [[1, "", 1, 2, 1]]])
                       for code in ("fr", "lu"))] if version == 3 else []
    prices = [currency, [["chapter", 7], ["individual", 1000], ["student", 400]]]
    more = [sha256(result), chain, ["student"], prices, True, 3, *map(sha256, shares)]
    return part("file", [version, inner, signed(HQ, "more", more), parts, *shares])


def replacing(name, new):
    return lambda other, value: new(value) if other == name else value


def parts_of(version):
    parts = {}
    build(version, parts.setdefault)
    return parts


def run(data, program, *args):
    with tempfile.NamedTemporaryFile() as file:
        file.write(data)
        file.flush()
        return subprocess.run([*program, file.name, *args], capture_output=True, text=True)


def script(data, *args):
    return run(data, [sys.executable, "-IS", PROTO + "/check_certificate.py"], *args)


def verdict(data, label="", with_dues=True):
    """Return whether the file is valid, after checking that both programs agree."""
    with tempfile.TemporaryDirectory() as empty:
        theirs = json.loads(run(data, [BIN + "/chapterctl", "-s", empty + "/socket", "--json",
                                       "certificate"]).stdout)
    try:
        ours = printed(data)
    except ValueError as error:
        check(not theirs["valid"], f"only chapterctl accepts {label}: {error}")
        return False
    check(theirs["valid"], f"only chapterctl refuses {label}: {theirs['problem']}")
    size = "memberships" if data[1] == 1 else "members"
    equal(ours[size], theirs[size])
    if theirs.get("currency") and (with_dues or ours["dues"]):
        equal(ours["dues"], dues_of(theirs["rows"], theirs["currency"]))
    return True


def issue_each_version(examine):
    """Close two dates, whose certificates have the four versions.  examine(node, date) checks the
    default and the detailed one, and returns their versions."""
    with Dated() as f:
        hq, de, fr = f.hq, f.join("de"), f.join("fr")
        hq.ctl("classes", "set", "student=no-vote")
        for date, terms in ("2031-07-01", []), ("2031-07-02", ["--rate", "student=4", "--paid-up"]):
            hq.ctl("days", "declare", date, "--for", "election", "--currency", "KWD",
                   "--rate", "individual=10", "--rate", "organization=-1", *terms)
        f.agree()
        fr.add(name="Student", member_class="student")
        fr.add(name="Late", expires="2031-07-01")
        de.add(name="Acme", kind="organization")

        def close(date):
            f.agree()
            f.pass_to(date)
            f.signed(date)
            hq.ctl("days", "close", date)
            f.agree()
            return examine(fr, date)

        equal(close("2031-07-01"), (1, 2))
        person = sign_up(hq, "Ann", "de fr")
        becomes(de, approve(de, person), hq_link="home")
        approve(fr, person)
        equal(close("2031-07-02"), (4, 3))


def test_issued():
    issue_each_version(compare)


def test_released():
    for name in "0090720", "e81728c", "history":
        with tarfile.open(os.path.join(PROTO, "../tests/released", name,
                                       "federation.tar.xz")) as archive:
            check(verdict(archive.extractfile("day.cert").read()), name)
    for name in "certificate", "certificate-shares":
        with open(f"{PROTO}/vectors/{name}.hex", encoding="utf-8") as file:
            check(verdict(bytes.fromhex("".join(line.split("#")[0] for line in file))), name)


def test_amounts():
    for currency, fr, lu in (("JPY", "9005", "-1"), ("EUR", "90.05", "-0.01"),
                             ("KWD", "9.005", "-0.001"), ("CLF", "0.9005", "-0.0001")):
        equal(checker.check(build(1, currency=currency)).splitlines()[2:4],
              [f"dues of fr: {fr} {currency}", f"dues of lu: {lu} {currency}"])
    equal(checker.check(build(3)).splitlines()[1:],
          ["voters: individuals 3, organizations 1, affiliates 1", "dues of fr: 26.07 EUR",
           "dues of lu: 10.07 EUR", "dues in total: 36.14 EUR"])
    equal(printed(build(4)), {"members": 12, "voters": {}, "dues": {}})
    equal(printed(build(1))["memberships"], 15)


def test_altered():
    for version in VERSIONS:
        good = build(version)
        check(verdict(good), f"version {version}")
        check(not verdict(good + b"\0") and not verdict(good[:-1]), "another length")
        check(not verdict(good[:-1] + bytes([good[-1] ^ 1])), "another last byte")
        for name, parts in parts_of(version).items():
            for at in range(1, len(parts)) if "envelope" in name else ():
                altered = [*parts[:at], parts[at][:-1] + bytes([parts[at][-1] ^ 1]),
                           *parts[at + 1:]]
                check(not verdict(build(version, replacing(name, lambda _: altered))), name)
    digits = checker.Certificate(good).federation.hex()
    check(script(good, digits[:8].upper() + ":", digits[8:16]).stdout.startswith("valid: "), digits)
    for wrong in "0" * 16, digits[:15] + "g":
        refusal = script(good, wrong)
        equal((refusal.returncode, refusal.stdout, refusal.stderr[:10]), (1, "", "not valid:"))


def variants(value):
    """Yield copies in which one item has another type, length or value."""
    yield None
    if isinstance(value, list):
        yield from (value[:-1], value + value[-1:], value[::-1])
        for at, item in enumerate(value):
            yield from ([*value[:at], other, *value[at + 1:]] for other in variants(item))
    elif isinstance(value, int):
        yield from (not value, bool(value), 0, value + 1, -2**31 - 1, 2**32, 2**63)
    elif isinstance(value, str):
        yield from ("", "none", "chapter", "hq", value + "\n", value + "\0", "a" * 16)
    else:
        yield from (b"", ZEROS, FR.public.raw)


def test_signed_but_wrong():
    for version, names in ((1, ["genesis", "key", "tallylu", "day", "day envelope", "inner"]),
                           (2, ["partfr", "more", "file"]), (3, ["more", "sharefr", "file"]),
                           (4, ["size", "file"])):
        for name in names:
            for other in variants(parts_of(version)[name]):
                verdict(build(version, replacing(name, lambda _: other)), f"{name} {other}",
                        with_dues=name != "sharefr")
    for rate, paid_up, valid in (5, False, True), (5, True, False), (6, False, False):
        change = replacing("more", lambda old: [*old[:3], ["EUR", [["individual", rate]]],
                                                paid_up, 3])
        equal(verdict(build(2, change, rates=["EUR", 5, 0, 0])), valid)


def test_limits():
    for members, valid in (15, True), (16, False):
        equal(verdict(build(4, replacing("size", lambda old: [old[0], members]))), valid)
    room = 512 * 4608 - len(packb(parts_of(3)["sharefr"])) - 5
    for size, valid in (room, True), (room + 1, False):
        data = build(3, replacing("sharelu", lambda _: bytes(size)))
        equal((verdict(data, with_dues=False), script(data).returncode == 0), (valid, valid))
    # With the neutral point as its key, this signature would fit every tally.
    tally = parts_of(1)["tallylu"]
    tally[7] = b"\1" + bytes(31)
    envelope = [1, packb(tally), b"\x58" + b"\x66" * 31 + tally[7]]
    check(not verdict(build(1, replacing("tallylu envelope", lambda _: envelope))), "a weak key")


if __name__ == "__main__":
    main(test_issued, test_released, test_amounts, test_altered, test_signed_but_wrong, test_limits)
