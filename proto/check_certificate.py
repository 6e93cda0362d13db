#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""check_certificate.py FILE [FINGERPRINT]: checks a day's certificate by R23.17 of PROTOCOL.md.
It needs Python alone, and shares no code with chapterctl."""

import datetime
import hashlib
import io
import sys
from typing import Any

P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
Point = tuple[int, int, int]


def need(condition: object, problem: str) -> None:
    if not condition:
        raise ValueError(problem)


def take(stream: io.BytesIO, size: int) -> bytes:
    data = stream.read(size)
    need(len(data) == size, "it is cut short")
    return data


def read(stream: io.BytesIO) -> Any:
    """MessagePack in its shortest form, as far as a certificate has it (section 2)."""
    def number(size: int, least: int, signed: bool = False) -> int:
        value = int.from_bytes(take(stream, size), "big", signed=signed)
        need((-value if signed else value) >= least, "a number is not in its shortest form")
        return value

    lead = take(stream, 1)[0]
    if lead < 0x80 or lead >= 0xe0:
        return lead if lead < 0x80 else lead - 256
    if 0xcc <= lead <= 0xcf:
        return number(1 << lead - 0xcc, (2**7, 2**8, 2**16, 2**32)[lead - 0xcc])
    if 0xd0 <= lead <= 0xd2:
        return number(1 << lead - 0xd0, (33, 129, 32769)[lead - 0xd0], True)
    if 0x90 <= lead <= 0x9f or lead == 0xdc:
        return [read(stream) for _ in range(number(2, 16) if lead == 0xdc else lead - 0x90)]
    if 0xa0 <= lead <= 0xbf or lead == 0xd9:
        return take(stream, number(1, 32) if lead == 0xd9 else lead - 0xa0).decode()
    if lead in (0xc4, 0xc5):
        return take(stream, number(1, 0) if lead == 0xc4 else number(2, 256))
    need(lead == 0xc0, "it has a type that no certificate has")
    return None


def decode(data: bytes) -> list[Any]:
    stream = io.BytesIO(data)
    value: list[Any] = read(stream)
    need(isinstance(value, list) and not stream.read(1), "a part is no list, or goes on after it")
    return value


def add(a: Point, b: Point) -> Point:
    """On the curve of RFC 8032, with x and y as fractions of z."""
    xx, yy, zz = a[0] * b[0] % P, a[1] * b[1] % P, a[2] * b[2] % P
    minus, plus = (zz * zz - D * xx * yy) % P, (zz * zz + D * xx * yy) % P
    return (zz * minus * (a[0] * b[1] + a[1] * b[0]) % P, zz * plus * (yy + xx) % P,
            minus * plus % P)


def point(data: bytes) -> Point:
    odd, y = divmod(int.from_bytes(data, "little"), 2**255)
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    need(len(data) == 32 and y < P and x * x % P == square, "a key is not on the curve")
    return (x if x % 2 == odd else P - x, y, 1)


def is_signed(tag: bytes, body: bytes, signature: bytes, key: bytes) -> bool:
    """Ed25519: is s·B − h·A the signature's first half?"""
    message = tag.ljust(16, b"\0") + b"\1" + body
    h = int.from_bytes(hashlib.sha512(signature[:32] + key + message).digest(), "little") % ORDER
    s = int.from_bytes(signature[32:], "little")
    base, (x, y, _) = point(b"\x58" + b"\x66" * 31), point(key)
    total: Point = (0, 1, 1)
    for bit in reversed(range(253)):
        total = add(total, total)
        total = add(total, base) if s >> bit & 1 else total
        total = add(total, (-x, y, 1)) if h >> bit & 1 else total
    x, y = (part * pow(total[2], -1, P) % P for part in total[:2])
    return (len(signature) == 64 and s < ORDER and
            (y + (x % 2 << 255)).to_bytes(32, "little") == signature[:32])


def versioned(data: bytes) -> list[Any]:
    version, *rest = decode(data)
    need(version == 1, "it is of another version than 1")
    return rest


def check(data: bytes, fingerprint: str = "") -> str:
    genesis, successions, result, tallies = versioned(data)
    need(isinstance(successions, list) and isinstance(tallies, list), "it is not a certificate")
    name, first_key, recovery_key, _, _ = versioned(genesis)
    federation = hashlib.blake2b(b"chapterd gen 1\0\0" + genesis, digest_size=32).digest()
    need(federation.hex().startswith(fingerprint), "it is of another federation")
    result_body, result_signature = versioned(result)
    of, date, _, epoch, seq, *sums, count, listed, _ = decode(result_body)
    need(of == federation, "the result is of another federation")

    keys, last = [first_key], [-1, -1]
    for body, signature, proof in map(versioned, successions):
        of, code, key, *until = decode(body)
        need((of, code) == (federation, "hq") and last < until < [epoch, seq] and
             is_signed(b"chapterd key 1", body, proof, key) and
             any(is_signed(b"chapterd key 1", body, signature, by) for by in (keys[-1], recovery_key)),
             "a change of HQ's key is wrong")
        keys, last = keys + [key], until
    hashes = b"".join(hashlib.sha256(tally).digest() for tally in tallies)
    need((len(tallies), hashlib.sha256(hashes).digest()) == (count, listed), "it has other tallies")
    need(is_signed(b"chapterd day 1", result_body, result_signature, keys[-1]),
         "the result is not signed by HQ")

    signers: list[bytes] = []
    before, total = "", [0, 0, 0]
    for body, signature in map(versioned, tallies):
        of, code, day, _, _, _, _, key, *figures, _, _ = decode(body)
        need((of, day) == (federation, date) and code > before, "a tally does not belong there")
        need(is_signed(b"chapterd tally 1", body, signature, key), "a tally is not signed")
        need(key in keys or (code != "hq" and key not in signers), "a tally has another's key")
        need(len(figures) == 3 and min(figures) >= 0, "a tally is malformed")
        signers += [key] * (key not in keys)
        before, total = code, [a + b for a, b in zip(total, figures)]
    need(total == sums, "the tallies do not add up to the result")
    return "%r (fingerprint %s): %d members when %s began; %d of %d chapters signed" % (
        name, federation.hex()[:16], sum(sums), datetime.date(1970, 1, 1) + datetime.timedelta(date),
        len(signers), count - 1)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    try:
        with open(sys.argv[1], "rb") as file:
            print("valid:", check(file.read(2**18), "".join(sys.argv[2:]).replace(" ", "").lower()))
    except (OSError, ValueError, TypeError, OverflowError, RecursionError) as error:
        sys.exit("not valid: %s" % error)
