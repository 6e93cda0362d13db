# SPDX-License-Identifier: MPL-2.0
"""A damaged voter roll, or a damaged list of HQ's, is refused and never listed wrongly."""

import hashlib
import os
import re
import uuid

import restores
from dated import Dated
from days_test import bytes_of, equal, fill, refused
from federation import HEARD, check, main
from former import former_programs, upgrade_all

DATE = "2031-06-28"
ROLL = "the voter roll of %s is damaged" % DATE
LIST = "HQ's list of whom fr counted on %s is damaged" % DATE
# What follows a member's id: the token in a roll, and the hash, class and kind in HQ's list.
PLACE = rb"(?s)\x01%s(?!\x00{8}).{32}(?=\x01)"
ENTRY = rb"(?s)%s.{16}\x00{16}\x01."


def count(f, chapters, members):
    ids = {code: fill(f.join(code), members) for code in chapters}
    f.hq.ctl("days", "declare", DATE, "--for", "election")
    f.agree()
    f.pass_to(DATE)
    f.signed(DATE)
    return ids


def damage(node, pattern, ids, change):
    """Change the bytes around the first id that the pattern finds, and return that id."""
    path = os.path.join(node.dir, "db", "data.mdb")
    data = bytes_of(path)
    for member in ids:
        changed, found = re.subn(pattern % re.escape(uuid.UUID(member).bytes),
                                 lambda match: change(match[0]), data)
        if found:
            with open(path, "r+b") as file:
                file.write(changed)
            return member
    return check(False, "the database of %s has no such list" % node.code)


def zeroed(data):
    return bytes(len(data))


def with_another_id(place):
    return place[:1] + uuid.uuid4().bytes + place[17:]


def without_vote(place):
    """This keeps the leaf, and so the signed root."""
    leaf = hashlib.sha256(b"\0chapterd roll 1\0" + place[:1] + place[17:]).digest()
    return b"\0" + 16 * b"\xff" + leaf


def damaged(node):
    code, out, _ = node.ctl("--json", "verify", "--deep", check=False)
    found = re.findall("the voter roll of .*? is damaged|HQ's list .*? is damaged", out)
    equal(code, 4 if found else 0)
    return found


def test_damage_is_found():
    with Dated() as f:
        ids = count(f, ["fr"], 600)["fr"]
        hq, fr = f.hq, f.nodes["fr"]
        listed = [row["id"] for row in fr.json("roll", "export", DATE)]
        equal((sorted(listed), damaged(fr), damaged(hq)), (sorted(ids), [], []))
        restores.save(fr)
        path = os.path.join(fr.dir, "db", "data.mdb")
        fr.stop()
        whole = bytes_of(path)
        for change in zeroed, without_vote, with_another_id:
            fr.stop()
            with open(path, "r+b") as file:
                file.write(whole)
            damage(fr, PLACE, listed[550:], change)  # on the last page
            fr.start()
            refused(fr, ["roll", "export", DATE], ROLL)
            refused(fr, ["roll", "prove", DATE, listed[0]], "restore a backup")
            equal(damaged(fr), [ROLL])
        check(restores.alarm(fr, "roll-lost"), fr.status())
        check(ROLL in " ".join(fr.ctl("verify", "--deep", check=False)[1].split()), "as text")
        equal(len(hq.json("roll", "export", DATE, "--all")), 600)

        restores.go_back(fr)
        restores.recover(fr)
        equal([row["id"] for row in fr.json("roll", "export", DATE)], listed)

        for node, pattern, change in (hq, ENTRY, zeroed), (fr, PLACE, with_another_id):
            node.stop()
            damage(node, pattern, listed[550:], change)
            node.start()
        refused(hq, ["roll", "export", DATE, "--all"], LIST)
        refused(hq, ["days", "close", DATE], LIST)
        equal(damaged(hq), [LIST])

        # An erasure neither stops at the damage nor makes the rest pass for whole.
        fr.ask("members.erase", id=listed[-2])
        for node, pattern in (fr, PLACE), (hq, ENTRY):
            f.hurry_until(lambda: not re.search(
                pattern % re.escape(uuid.UUID(listed[-2]).bytes),
                bytes_of(os.path.join(node.dir, "db", "data.mdb"))), 6 * HEARD, "the purge")
        equal((damaged(fr), damaged(hq)), ([ROLL], [LIST]))


def test_lists_of_the_last_release():
    """They have no checksums.  The upgrade keeps whole ones, and does not hide earlier damage."""
    if not (former := former_programs()):
        return
    with Dated().using(former) as f:
        ids = count(f, ["be", "fr", "lu"], 10)
        hq, be, fr, lu = (f.nodes[code] for code in ("hq", "be", "fr", "lu"))
        before = be.json("roll", "export", DATE), be.json("roll", "prove", DATE, ids["be"][0])
        for node in hq, fr, lu:
            node.stop()
        damage(hq, ENTRY, ids["fr"], zeroed)
        damage(fr, PLACE, ids["fr"], lambda place: place[:17] + bytes(32))
        damage(lu, PLACE, ids["lu"], without_vote)
        upgrade_all(f)
        equal((be.json("roll", "export", DATE), be.json("roll", "prove", DATE, ids["be"][0])),
              before)
        equal([damaged(node) for node in (hq, be, fr, lu)], [[LIST], [], [ROLL], [ROLL]])


if __name__ == "__main__":
    main(test_damage_is_found, test_lists_of_the_last_release)
