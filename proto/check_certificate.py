#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""check_certificate.py FILE [FINGERPRINT]: verify a certificate and print its members, voters
and dues, by section 23 of PROTOCOL.md. It needs only Python and shares no code with chapterctl."""

import datetime
import decimal
import hashlib
import io
import re
import sys
from typing import Any

P = 2**255 - 19
ORDER = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
Point = tuple[int, int, int]
Rows = list[list[Any]]  # each is [kind, class, link, count, expired]

FILE_SIZE_MAX = 512 * (384 + 2 * 4608)  # a tally, a breakdown and a share for each chapter
KINDS = {1: "individual", 2: "organization", 3: "affiliate"}
DECIMALS = {0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF",
            3: "BHD IQD JOD KWD LYD OMR TND", 4: "CLF UYW"}  # ISO 4217; all others have 2

# The shapes of the signed parts. fits() explains the notation.
B32, U32, U64, SEQ, DATE = b".{32}", range(2**32), range(2**64), range(2**62 + 1), range(2932897)
CODE = "[a-z][a-z0-9-]{0,14}"
CLASS = "(?!(individual|organization|affiliate|chapter|none)$)" + CODE
ROWS = [153, (range(1, 4), "|" + CLASS, range(3), range(1, 2**32), U32)]
RATES = ("[A-Z]{3}", *[range(1 - 2**31, 2**31)] * 3)
CLASS_RATES = ("[A-Z]{3}", [20, ("(?!none$)" + CODE, range(1 - 10**15, 10**15))])
TALLY = (B32, CODE, DATE, range(2**63), U32, SEQ, B32, B32, U32, U32, U32, B32, {"nil or": B32})
RESULT = (B32, DATE, "|dues|election|report", U32, SEQ, U32, U32, U32, U32, B32, {"nil or": RATES})
SUPPLEMENT = (B32, B32, [16, CLASS], {"nil or": CLASS_RATES}, bool)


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
    if 0xd0 <= lead <= 0xd3:
        return number(1 << lead - 0xd0, (33, 129, 32769, 2**31 + 1)[lead - 0xd0], True)
    if 0x90 <= lead <= 0x9f or lead == 0xdc:
        return [read(stream) for _ in range(number(2, 16) if lead == 0xdc else lead - 0x90)]
    if 0xa0 <= lead <= 0xbf or lead == 0xd9:
        return take(stream, number(1, 32) if lead == 0xd9 else lead - 0xa0).decode()
    if 0xc4 <= lead <= 0xc6:
        return take(stream, number(1 << lead - 0xc4, (0, 2**8, 2**16)[lead - 0xc4]))
    need(lead in (0xc0, 0xc2, 0xc3), "it has a type that no certificate has")
    return None if lead == 0xc0 else lead == 0xc3


def fits(value: Any, shape: Any) -> bool:
    if isinstance(shape, tuple):  # a list with exactly these items
        return type(value) is list and len(value) == len(shape) and all(map(fits, value, shape))
    if isinstance(shape, list):  # [the most items that a list may have, the shape of each]
        return type(value) is list and fits(value, (shape[1],) * min(len(value), shape[0]))
    if isinstance(shape, dict):
        return value is None or fits(value, shape["nil or"])
    if isinstance(shape, (str, bytes)):  # a regular expression
        return type(value) is type(shape) and bool(re.fullmatch(shape, value, re.DOTALL))
    if type(value) is int:  # a range, or one number
        return value in shape if isinstance(shape, range) else bool(value == shape)
    return type(value) is shape


def decode(data: bytes, *shapes: Any) -> list[Any]:
    stream = io.BytesIO(data)
    value: list[Any] = read(stream)
    need(any(fits(value, shape) for shape in shapes) and not stream.read(1),
         "a part is malformed, or has an unknown version")
    return value


def ascends(items: list[Any]) -> bool:
    return all(a < b for a, b in zip(items, items[1:]))


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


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
    return (x if x % 2 == odd else P - x, y, 1) if y < P and x * x % P == square else (0, 1, 1)


def is_weak(a: Point) -> bool:
    """Detect a point of small order, such as the one that point() returns for invalid bytes."""
    return add(add(a, a), add(a, a))[0] == 0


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
    return (len(signature) == 64 and s < ORDER and not (is_weak(point(key)) or is_weak(total)) and
            (y + (x % 2 << 255)).to_bytes(32, "little") == signature[:32])


def signed(envelope: bytes, tag: str, key: bytes, *shapes: Any) -> list[Any]:
    """Verify an envelope (section 7), and return its body."""
    _, body, signature = decode(envelope, (1, bytes, bytes))
    need(is_signed(tag.encode(), body, signature, key), f"a signature is wrong ({tag})")
    return decode(body, *shapes)


def by_kind(rows: Rows) -> list[int]:
    return [sum(row[3] for row in rows if row[0] == kind) for kind in KINDS]


def are_valid(rows: Rows) -> bool:
    """Check the rows of a breakdown or a share (R23.25)."""
    return (ascends([(name, kind, link) for kind, name, link, _, _ in rows]) and
            all(expired <= count for *_, count, expired in rows) and
            len({name for _, name, *_ in rows if name}) <= 16)


class Certificate:
    """A verified certificate. A figure is None if the file does not hold enough to know it."""

    def __init__(self, data: bytes) -> None:
        self.members: int | None = None
        self.voters: list[int] | None = None
        self.billed: dict[str, Rows] = {}  # by chapter
        version, inner, *more = decode(
            data, (1, bytes, list, bytes, list), (2, bytes, bytes, [512, bytes]),
            (3, bytes, bytes, [512, bytes], b".{1,%d}" % (512 * 4608)), (4, bytes, bytes))
        self.check_result(data if version == 1 else inner)
        if version == 4:
            of, self.members = signed(more[0], "chapterd size 1", self.keys[-1],
                                      (B32, range(self.memberships + 1)))
            need(of == self.result_hash, "the number of members belongs to another result")
        elif version != 1:
            self.check_details(*more)

    def check_result(self, data: bytes) -> None:
        """Verify a certificate of version 1 (R23.17)."""
        _, genesis, successions, result, tallies = decode(
            data, (1, bytes, [32, bytes], bytes, [512, bytes]))
        _, self.name, key, recovery, _, _ = decode(genesis, (1, "[^\0]*", B32, B32, U64, b".{16}"))
        need(len(self.name.encode()) < 256, "the federation's name is too long")
        self.federation = hashlib.blake2b(b"chapterd gen 1\0\0" + genesis, digest_size=32).digest()
        self.keys, last = [key], [-1, -1]
        for succession in successions:
            _, body, signature, proof = decode(succession, (1, bytes, bytes, bytes))
            of, _, key, *until = decode(body, (B32, "hq", B32, U64, U64))
            need(of == self.federation and last < until and
                 is_signed(b"chapterd key 1", body, proof, key) and
                 any(is_signed(b"chapterd key 1", body, signature, by)
                     for by in (self.keys[-1], recovery)), "a change of HQ's key is wrong")
            self.keys, last = self.keys + [key], until
        of, self.date, _, epoch, seq, *sums, count, listed, rates = signed(
            result, "chapterd day 1", key, RESULT)
        need(of == self.federation, "the result is of another federation")
        need(last < [epoch, seq], "a change of HQ's key is later than the result")
        need((len(tallies), sha256(b"".join(map(sha256, tallies)))) == (count, listed),
             "the tallies are not the ones that HQ signed")
        self.result_hash, self.memberships, self.paid_up = sha256(result), sum(sums), False
        self.currency, *prices = rates or ["", 0, 0, 0]
        self.rates = dict(zip(KINDS.values(), prices), chapter=0)
        self.check_tallies(tallies)
        need(by_kind(sum(self.billed.values(), [])) == sums and self.memberships in U32,
             "the tallies do not add up to the result")

    def check_tallies(self, tallies: list[bytes]) -> None:
        self.signers: list[bytes] = []
        self.tallies: list[tuple[str, bytes, bytes]] = []
        self.mergers: dict[str, str] = {}  # dissolved chapters and their receivers (R23.39)
        for tally in tallies:
            _, body, signature = decode(tally, (1, bytes, bytes))
            of, code, date, _, epoch, _, head, key, *figures, _, _ = decode(body, TALLY)
            need((of, date) == (self.federation, self.date) and ascends([*self.billed, code]),
                 "a tally does not belong there")
            need(is_signed(b"chapterd tally 1", body, signature, key), "a tally is not signed")
            if key not in self.keys:
                need(code != "hq" and key not in self.signers, "a tally has another's key")
                self.signers.append(key)
            elif epoch == 0 and head[0]:
                self.mergers[code] = head.partition(b"\0")[0].decode("latin-1")
            self.tallies.append((code, key, sha256(tally)))
            self.billed[code] = [[kind, "", 0, count, 0] for kind, count in zip(KINDS, figures)]

    def check_details(self, supplement: bytes, parts: list[bytes], shares: bytes = b"") -> None:
        """Verify what versions 2 and 3 add (R23.29), and count the members and voters (R23.26)."""
        endings: list[tuple[Any, ...]] = [(U32, B32)] if shares else [(), (range(1, 2**32),)]
        of, listed, no_vote, rates, self.paid_up, *ending = signed(
            supplement, "chapterd more 1", self.keys[-1], *(SUPPLEMENT + end for end in endings))
        need(of == self.result_hash and ascends(no_vote), "the supplement is wrong")
        self.take_rates(*(rates or [self.currency, sorted(self.rates.items())]))
        need(len(parts) == len(self.tallies), "it does not have one breakdown for each tally")
        chain = bytes(32)
        for (code, key, tally_hash), part in zip(self.tallies, parts):
            chain = sha256(chain + part)
            if part:
                of, rows = signed(part, "chapterd part 1", key, (B32, ROWS))
                need(of == tally_hash and are_valid(rows) and
                     by_kind(rows) == by_kind(self.billed[code]), "a breakdown is wrong")
                self.billed[code] = rows
        self.members = sum(row[3] for rows in self.billed.values() for row in rows if row[2] == 0)
        for code in self.mergers if self.paid_up else ():  # they have paid only here (R23.39)
            self.billed[code] = [[*row[:2], 0, *row[3:]] for row in self.billed[code]]
        unlinked = [row for rows in self.billed.values() for row in rows if row[2] == 0]
        self.voters = by_kind([[kind, name, 0, count - expired * self.paid_up] for
                               kind, name, _, count, expired in unlinked if name not in no_vote])
        need(chain == listed and self.memberships - self.members == (ending[0] if ending else 0),
             "the breakdowns are not the ones that HQ signed")
        if shares:
            need(sha256(shares) == ending[1], "the shares are not the ones that HQ signed")
            self.take_shares(shares, [code for code, part in zip(self.billed, parts) if part])

    def take_rates(self, currency: str, prices: list[Any]) -> None:
        """Use the supplement's rates, which must agree with any in the result (R23.28)."""
        rates = dict.fromkeys(self.rates, 0) | dict(prices)
        need(ascends([name for name, _ in prices]) and len(rates) <= 20, "the rates are malformed")
        need(not self.currency or
             (currency == self.currency and rates == self.rates and not self.paid_up),
             "the supplement has other rates than the result")
        self.currency, self.rates = currency, rates

    def take_shares(self, shares: bytes, codes: list[str]) -> None:
        """Bill those chapters for their shares instead of their linked members (R23.32)."""
        stream, found = io.BytesIO(shares), dict[str, Rows]()
        try:
            while stream.tell() < len(shares):
                share = read(stream)
                need(fits(share, (CODE, ROWS, ROWS)) and all(map(are_valid, share[1:])), "invalid")
                found.setdefault(share[0], share[2] if self.paid_up else share[1])
        except (ValueError, RecursionError):
            self.currency = ""  # HQ signed these bytes, so the file is valid, but it gives no dues
        for code in codes:
            unlinked = [row for row in self.billed[code] if row[2] == 0]
            self.billed[code] = unlinked + found.get(code, [])

    def dues(self) -> dict[str, int] | None:
        """Compute each chapter's dues in the currency's smallest unit (R23.26)."""
        return {home: self.rates["chapter"] + sum(
                    self.rates.get(name, self.rates[KINDS[kind]]) * (count - expired * self.paid_up)
                    for code, rows in self.billed.items() if self.mergers.get(code, code) == home
                    for kind, name, link, count, expired in rows if link != 2)
                for home in self.chapters()} if self.currency else None

    def chapters(self) -> list[str]:
        return [code for code in self.billed if code != "hq" and code not in self.mergers]


def money(amount: int, currency: str) -> str:
    decimals = next((number for number, codes in DECIMALS.items() if currency in codes), 2)
    return f"{decimal.Decimal(amount).scaleb(-decimals)} {currency}"


def check(data: bytes, fingerprint: str = "") -> str:
    """Describe a valid certificate, or raise ValueError."""
    file = Certificate(data)
    need(file.federation.hex().startswith(fingerprint), "it is of another federation")
    size = f"{file.memberships} memberships" if file.members is None else f"{file.members} members"
    lines = [f"{file.name!r} (fingerprint {file.federation.hex()[:16]}): {size} "
             f"when {datetime.date(1970, 1, 1) + datetime.timedelta(file.date)} began; "
             f"{len(file.signers)} of {len(file.chapters())} chapters signed",
             "voters: not in this file" if file.voters is None else
             "voters: individuals {}, organizations {}, affiliates {}".format(*file.voters)]
    if (dues := file.dues()) is None:
        return "\n".join([*lines, "dues: not in this file"])
    lines += [f"dues of {code}: {money(amount, file.currency)}" for code, amount in dues.items()]
    return "\n".join([*lines, f"dues in total: {money(sum(dues.values()), file.currency)}"])


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    try:
        with open(sys.argv[1], "rb") as source:
            digits = re.sub("[ :-]", "", "".join(sys.argv[2:])).lower()
            print("valid:", check(source.read(FILE_SIZE_MAX), digits))
    except (OSError, ValueError, RecursionError) as error:
        sys.exit("not valid: %s" % error)
