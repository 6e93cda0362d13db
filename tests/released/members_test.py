# SPDX-License-Identifier: MPL-2.0
"""Today's daemon opens federations of 1.0.0 and 1.9.0, and continues what they began.

record.py wrote them, with the people below."""

import csv
import functools
import json
import os

from history_test import History, check_answers  # also puts e2e/ on the path
from released_test import WIDE, own_network
from applying import approve, linked, matches, members, record
from federation import HEARD, MENDED, check, main, wait_until
from skips import not_applicable, skip_all

VERSIONS = ("1.0.0", "1.9.0")
PAID = {"joined": "2019-03-04", "expires": "2099-12-31"}
KEPT = {"name": "Zoé Lebœuf", "email": "zoe@example.org", "member_class": "fellow", **PAID}
MERGED = {"name": "Zoé Weiß", "email": "weiss@example.org", "city": "Metz", "mail": "no", **PAID}
MOVED = {"name": "Jörg Müller", "email": "joerg@example.org", "external_id": "17", **PAID}
OFFERED = {"name": "Łucja Wałęsa", "member_class": "student", "notes": "plays the tuba", **PAID}
ERASED = {"name": "Åsa Söderström", "email": "asa@example.org", "external_id": "18", **PAID}
# lu mirrored this list, and then the same list without its first row.
LIST = [{"external_id": str(number), "name": name, "email": "%d@example.org" % number, **PAID}
        for number, name in enumerate(("Ana Arnaud", "Bruno Bertin", "Clara Caron", "Denis Delmas",
                                       "Eva Engel", "Hugo Hamel"), 101)]


def import_rows(node, rows, *options, exits=(0,)):
    path = os.path.join(node.federation.dir, "list.csv")
    with open(path, "w", encoding="utf-8") as file:
        writer = csv.DictWriter(file, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)
    code, out, error = node.ctl("--json", "import", path, "--apply", *options, check=False)
    check(code in exits, "import exits with %d: %s%s" % (code, out, error))
    return json.loads(out)


def names(node):
    return sorted(member["name"] for member in members(node))


def check_nobody_comes_back(fr):
    """An old list has three people who have gone.  Only its newcomer is added."""
    before = names(fr)
    newcomer = {"name": "Nadia Roux", "email": "nadia@example.org"}
    import_rows(fr, [{"name": person["name"], "email": person["email"]}
                     for person in (MOVED, MERGED, ERASED, newcomer)], exits=(0, 4))
    import_rows(fr, [{"name": ERASED["name"], **PAID}], exits=(0, 4))
    check(names(fr) == sorted([*before, newcomer["name"]]), names(fr))


def check_merge_is_undone(fr, ids):
    fr.ctl("members", "merge", ids["kept"], ids["merged"], "--undo")
    for role, fields in (("kept", {**KEPT, "city": None}), ("merged", MERGED)):
        check(matches(record(fr, ids[role]), fields), record(fr, ids[role]))


def check_transfer_ends(fr, lu, ids):
    lu.ctl("members", "transfers", "accept", ids["offer"])
    wait_until(lambda: any(matches(member, OFFERED) for member in members(lu)), HEARD, "arrival")
    check(OFFERED["name"] not in names(fr), names(fr))


def check_applicants_are_linked(hq, fr, ids):
    approve(fr, ids["pending"])
    wait_until(lambda: not hq.json("members", "applications"), MENDED, "HQ sees the approval")
    hq.ctl("members", "edit", ids["approved"], "email=amara@example.net")
    linked(fr, ids["approved"], email="amara@example.net", status="active")


def check_origins_are_known(lu):
    """Of three absent members, one was transferred and one was added by hand."""
    notices = import_rows(lu, LIST[1:-1], "--absent", "lapse")["notices"]
    spared = sorted(x["text"].split(" did ")[0] for x in notices if x["code"] == "not-in-list")
    check(spared == ["Hanne Decker", MOVED["name"]], notices)


def check_mirror_knows_its_members(lu):
    """The first row returns and the last one goes.  Members from elsewhere stay."""
    expected = {*names(lu), LIST[0]["name"]} - {LIST[-1]["name"]}
    removed, = lu.json("members", "list", "--removed")
    import_rows(lu, LIST[:-1], "--mode", "mirror")
    check(names(lu) == sorted(expected), names(lu))
    check(matches(record(lu, removed["id"]), LIST[0]), "the first row has its former id")


def check_health(f):
    f.agree()
    f.verify_all()
    f.check_logs()


def check_store(f, node):
    check_answers(f, [answer for answer in f.recorded["answers"] if answer[0] == node.code])
    feeds = {code: list(position) for code, position in node.feeds().items()}
    check(feeds == f.recorded["feeds"], "the feeds have changed: %s" % feeds)


def check_layers_change_nothing(f):
    """Once fr has met HQ, it writes the linked members of 1.0.0 again, with the same values."""
    before = [member for code, words, old in f.recorded["answers"]
              if (code, words) == ("fr", ["members", "list"]) for member in old
              if member["chapter"] == "fr" and "hq_link" in member]
    check(len(before) == 2, before)

    def is_rewritten(old):
        new = record(f.nodes["fr"], old["id"])
        return ((new["seq"] > old["seq"] or f.folder != "1.0.0")
                and matches(new, {**old, "seq": new["seq"]}))

    wait_until(lambda: all(map(is_rewritten, before)), MENDED, "the members have layers")


def for_each_version(test):
    @functools.wraps(test)
    def run():
        for version in VERSIONS:
            test(version)

    return run


@for_each_version
def test_everything_is_there(version):
    with History(version, alone=check_store) as f:
        check_layers_change_nothing(f)
        erasure = f.nodes["fr"].ask("members.erase", id=f.recorded["ids"]["erased"])
        check(erasure["done"] and erasure["clean"], erasure)
        check_nobody_comes_back(f.nodes["fr"])
        check_origins_are_known(f.nodes["lu"])
        check_health(f)


@for_each_version
def test_the_work_goes_on(version):
    with History(version) as f:
        fr, lu, ids = f.nodes["fr"], f.nodes["lu"], f.recorded["ids"]
        check_merge_is_undone(fr, ids)
        check_mirror_knows_its_members(lu)
        check_transfer_ends(fr, lu, ids)
        check_applicants_are_linked(f.hq, fr, ids)
        check_health(f)


@for_each_version
def test_the_encrypted_backup(version):
    with History(version) as f:
        fr = f.nodes["fr"]
        fr.stop()
        os.rename(fr.dir, fr.dir + "-lost")
        restore = ("restore", os.path.join(f.dir, "fr.backup"), "--dir", fr.dir)
        check(f.daemon(*restore, check=False)[0] == 1, "restored without the key")
        f.daemon(*restore, "--identity", os.path.join(f.dir, "backup.key"))
        fr.start()
        f.hurry_until(lambda: fr.status()["node"]["state"] == "ok", HEARD, "fr is back")
        check_answers(f, [(code, words, old) for code, words, old in f.recorded["answers"]
                          if code == "fr" and words[:2] == ["members", "show"]
                          and "hq_link" not in old])
        check_layers_change_nothing(f)
        check_nobody_comes_back(fr)
        f.agree()
        f.verify_all()


if __name__ == "__main__":
    if not WIDE:
        not_applicable("the stores need a machine with 64-bit addresses")
    elif not own_network():
        skip_all("this system does not allow creating a network namespace")
    else:
        main(test_everything_is_there, test_the_work_goes_on, test_the_encrypted_backup)
