#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""What a restored HQ has forgotten does no harm: neither a rekey nor its own members' names."""

import os
import shutil

from dated import Dated
from federation import MENDED, check, main, wait_until


def back_up(f):
    path = os.path.join(f.dir, "hq.backup")
    f.hq.ctl("backup", path)
    return path


def restore(f, backup):
    f.hq.stop()
    shutil.rmtree(f.hq.dir)
    f.daemon("restore", backup, "--dir", f.hq.dir)
    f.hq.start()


def recover(f):
    f.hq.stop()
    f.daemon("recover", "--dir", f.hq.dir, stdin=f.recovery_key)
    f.hq.start()
    wait_until(lambda: f.hq.feeds()["hq"][0] == 2, MENDED, "HQ begins its next epoch")


def rekey(f, node):
    """Replaces the chapter's directory and keys, and returns the epoch in which it goes on."""
    node.stop()
    shutil.rmtree(node.dir)
    token = f.hq.json("chapters", "rekey", node.code)["token"]
    f.daemon("join", token, "--dir", node.dir, "--dial-only")
    node.start()
    epoch = next(c["epoch"] for c in f.hq.json("chapters", "list") if c["chapter"] == node.code)
    wait_until(lambda: node.feeds().get(node.code, (0,))[0] == epoch, MENDED, "the epoch begins")
    return epoch


def names(node, chapter):
    return sorted(m.get("name", "") for m in node.json("members", "list", "--chapter", chapter))


def test_a_forgotten_rekey():
    with Dated() as f:
        fr = f.join("fr", listen=False)
        lu = f.join("lu", listen=False)
        fr.add(name="Before", email="before@example.org")
        f.agree()
        f.hq_has_all()
        backup = back_up(f)
        lu.stop()
        forgotten = rekey(f, fr)
        fr.add(name="Between", email="between@example.org")
        restore(f, backup)
        lu.start()
        recover(f)
        export = os.path.join(f.dir, "fr.csv")
        fr.ctl("export", "-o", export)
        check(rekey(f, fr) > forgotten, "epoch %d was opened twice" % forgotten)
        told = [alarm["text"] for alarm in fr.status()["alarms"]]
        check(not any("could not find" in text for text in told), "nothing was lost: %s" % told)
        fr.ctl("import", export, "--mode", "fill", "--apply")
        f.agree()
        f.hq_has_all()
        check(names(f.hq, "fr") == ["Before", "Between"], names(f.hq, "fr"))
        f.verify_all()


def test_a_member_without_a_name_lapses():
    with Dated() as f:
        f.join("fr", listen=False)
        backup = back_up(f)
        member = f.hq.add(name="Only HQ knew", expires="2031-06-30")["id"]
        f.agree()
        last = f.hq.feeds()["hq"]
        restore(f, backup)
        wait_until(lambda: f.hq.feeds()["hq"] == last, MENDED, "HQ fetches its feed back")
        recover(f)
        check(names(f.hq, "hq") == [""], "the name was expected to be lost")
        f.pass_to("2031-07-01 00:00:05")
        f.signed("2031-07-01")
        status = f.hq.json("members", "show", member)["status"]
        check(status == "lapsed", "the expired member is " + status)
        named = f.hq.add(name="Named")["id"]
        check(f.hq.ctl("members", "edit", named, "name=", check=False)[0] != 0,
              "a name was removed")


def test_members_who_were_removed_at_the_backup_keep_their_details():
    with Dated() as f:
        f.join("fr", listen=False)
        details = [{"name": "Ann", "email": "ann@example.org", "external_id": "1"},
                   {"name": "Band", "email": "band@example.org", "kind": "organization"}]
        members = [f.hq.add(country="FR", **fields)["id"] for fields in details]
        for member in members:
            f.hq.ctl("members", "remove", member)
        backup = back_up(f)
        for member in members:
            f.hq.ctl("members", "restore", member)
            f.hq.ctl("members", "edit", member, "country=")
        f.agree()
        last = f.hq.feeds()["hq"]
        restore(f, backup)
        wait_until(lambda: f.hq.feeds()["hq"] == last, MENDED, "HQ fetches its feed back")
        recover(f)
        for member, fields in zip(members, details):
            wait_until(lambda: fields.items() <= f.hq.json("members", "show", member).items(),
                       MENDED, "the details of %s are back" % fields["name"])
            check(not f.hq.json("members", "show", member).get("country"), "an edit was undone")


if __name__ == "__main__":
    main(test_a_forgotten_rekey, test_a_member_without_a_name_lapses,
         test_members_who_were_removed_at_the_backup_keep_their_details)
