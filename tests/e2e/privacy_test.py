# SPDX-License-Identifier: MPL-2.0
"""The preset that withholds fields from other chapters, and the rule that erases former members."""

import os
import pty
import shutil
import subprocess
import uuid

from dated import Dated
from federation import MENDED, Node, check, main, wait_until
from former import OLDEST, former_programs, upgrade_all

PERSON = {"name": "Zoé Durand", "country": "BE", "joined": "2001-02-03", "expires": "2040-05-06"}
CLUB = {"name": "Canary Club", "kind": "organization"}
YEAR_S = 365 * 86400
SHARED = {"id", "chapter", "seq", "kind", "status", "updated"}


def member(node, record):
    return node.ask("members.get", id=record)["member"]


def names(node):
    return {m["name"] for m in node.ask("members.list", chapter=node.code)["members"]}


def decline(node, *args):
    """Run a command at a terminal and answer no.  Return what it printed."""
    ours, theirs = pty.openpty()
    os.write(ours, b"n\n")
    run = subprocess.run([os.path.join(node.bin, "chapterctl"), "-s", node.socket, *args],
                         stdin=theirs, stderr=theirs, stdout=subprocess.PIPE, text=True, timeout=60)
    os.close(ours)
    os.close(theirs)
    check(run.returncode == 1, "exit %d: %s" % (run.returncode, run.stdout))
    return run.stdout


def wait_epoch(node, epoch):
    wait_until(lambda: node.feeds().get(node.code, (0,))[0] == epoch, MENDED, "a new epoch")


def join_in_two_steps(f, code):
    """Give the preset only to a first attempt, which has to wait for HQ's approval."""
    node = f.nodes[code] = Node(f, code)
    token = f.invite(code, "--approve")
    check(f.daemon("join", token, "--dir", node.dir, "--preset", "least", check=False)[0] == 2,
          "a mistyped preset is refused")
    first = f.daemon("join", token, "--dir", node.dir, "--preset", "minimal", check=False)
    check(first[0] == 1 and "--preset minimal" in first[2], first)
    f.hq.ctl("invite", "approve", f.hq.ask("invite.list")["invitations"][0]["id"])
    check("minimal" in f.daemon("join", "--dir", node.dir)[1], "join states the preset")
    node.start().wait_roster()
    return node


def check_readers(f, fr, lu):
    for node in (f.hq, fr, lu):
        for args in ((), ("--by", "country"), ("--by", "month"), ("--at", "2024-01-01")):
            text = node.ctl("counts", *args)[1]
            check("fr and lu withhold" in text, "%s %s: %s" % (node.code, args, text))
        counts = node.ask("counts")
        check(counts["memberships"] == 3 and counts["withholding"] == ["fr", "lu"], counts)
    _, out, err = lu.ctl("members", "list", "--country", "BE")
    check(out.count("Zoé") == 1 and "fr withholds" in err, out + err)
    for node in (f.hq, fr):
        _, out, err = node.ctl("members", "list", "--chapter", "fr", "--country", "BE")
        check("Zoé" in out and "withhold" not in err, out + err)
        rows = node.json("members", "count", "--chapter", "fr", "--by", "country")
        check(rows == [{"key": "", "memberships": 1}, {"key": "BE", "memberships": 1}], rows)
    rows = fr.json("members", "count", "--chapter", "fr", "--by", "month")
    check(rows[1:] == [{"key": "2001-02", "memberships": 1}], rows)


def test_preset():
    with Dated() as f:
        lu = join_in_two_steps(f, "lu")
        fr = f.join("fr")
        fr.ask("tiers.set", fields={"joined": "chapter", "city": "federation"})
        wait_until(lambda: f.hq.ask("counts").get("withholding") == ["lu"], MENDED, "published")
        # The preset survives a lost disk, although no member shows it.
        lu.stop()
        shutil.rmtree(lu.dir)
        os.remove(lu.log)
        f.daemon("join", f.hq.json("chapters", "rekey", "lu")["token"], "--dir", lu.dir)
        wait_epoch(lu.start(), 2)
        first = lu.add(**PERSON)["id"]
        check(uuid.UUID(first).version == 4, "the id has a time: " + first)

        wait_until(lambda: f.files_contain("lu", "event=compacted"), MENDED, "the first purge")
        person, club = fr.add(city="Lyon", **PERSON)["id"], fr.add(**CLUB)["id"]
        f.agree()
        check(set(member(fr, first)) == SHARED, member(fr, first))
        check(member(lu, club)["name"] == CLUB["name"], "the default shares this name")
        changes = fr.json("tiers", "preset", "minimal", "--dry-run")
        check([(c["field"], c["to"]) for c in changes] ==
              [(name, "hq") for name in ("city", "country", "expires", "name")], changes)
        check("as unknown" in decline(fr, "tiers", "preset", "minimal"), "it explains first")
        check(fr.ask("tiers.list")["preset"] == "default", "a preview changes nothing")

        check(fr.json("tiers", "preset", "minimal")["changed"] == 2, "both are rewritten")
        check(fr.ctl("tiers", "set", "country=federation", check=False)[0] == 1, "it widens")
        wait_until(lambda: set(member(lu, club)) == SHARED, MENDED, "the name is withdrawn")
        f.hq_has_all()
        check(set(member(lu, person)) == SHARED, member(lu, person))
        at_hq = member(f.hq, person)
        check(at_hq["country"] == "BE" and "expires" in at_hq and "joined" not in at_hq, at_hq)
        check(PERSON.items() <= member(fr, person).items(), member(fr, person))
        check_readers(f, fr, lu)
        wait_until(lambda: not f.files_contain("lu", CLUB["name"]), MENDED, "lu purges the name")

        fr.ctl("tiers", "preset", "default")
        wait_until(lambda: "name" in member(lu, club), MENDED, "the default is back")
        check(member(lu, person)["country"] == "BE" and "joined" not in member(lu, person),
              member(lu, person))
        check(lu.ask("counts")["withholding"] == ["lu"], "fr no longer withholds")


def preview(node, *args):
    """Name -> (state, due date) of each former member."""
    shown = node.json("retention", "show", "--all", *args)
    return {m["name"]: (m["state"], m["due"]) for m in shown["members"]}


def notices(node):
    return " ".join(notice["text"] for notice in node.ask("status")["notices"])


def add_former_members(f, fr):
    ids = {name: fr.add(name=name, email=name + "@example.fr", **fields)["id"] for name, fields in {
        "old": {"status": "lapsed", "expires": "2020-12-31"},
        "soon": {"status": "lapsed", "expires": "2030-06-22"},
        "renews": {"status": "lapsed", "expires": "2030-06-22"},
        "moves": {"status": "lapsed", "expires": "2020-12-31"},
        "undated": {"status": "left", "joined": "1999-01-01"},
        "paid": {"status": "left", "expires": "2033-02-28"},
        "stale": {"status": "suspended", "expires": "2020-12-31"},
        "pending": {"status": "pending", "expires": "2020-12-31"}}.items()}
    fr.ctl("members", "transfer", ids["moves"], "--to", "hq")
    f.set_wrong("fr", -3 * YEAR_S)
    fr.ctl("members", "edit", ids["stale"], "status=left")
    f.set_wrong("fr", 0)
    return ids


def test_retention():
    with Dated(begins="2031-06-20 12:00") as f:
        fr = f.join("fr")
        fr.ask("tiers.set", fields={"expires": "chapter"})
        ids = add_former_members(f, fr)
        check(fr.json("retention", "show")["years"] is None, "the rule is off by default")
        check(preview(fr, "--years", "1") == {
            "old": ("due", "2022-01-01"), "moves": ("in_transfer", "2022-01-01"),
            "soon": ("later", "2031-06-23"), "renews": ("later", "2031-06-23"),
            "undated": ("later", "2032-06-21"), "stale": ("later", "2032-06-21"),
            "paid": ("later", "2032-06-21")}, preview(fr, "--years", "1"))
        for years in ("0", "101", "1.5", "two"):
            check(fr.ctl("retention", "set", years, check=False)[0] == 2, "it takes " + years)
        text = decline(fr, "retention", "set", "1")
        check(ids["old"] in text and "2031-06-23" in text and names(fr) == set(ids), text)

        check(fr.json("retention", "set", "1")["erased"] == 1, "one member is due")
        check(names(fr) == set(ids) - {"old"}, names(fr))
        check(fr.json("members", "erase", ids["old"], "--wait", "30")["done"], "all confirm")
        check(not f.files_contain("fr", "old@example.fr") and
              not f.files_contain("hq", "old@example.fr"), "a file keeps the erased member")
        check(fr.add(name="old", email="old@example.fr", status="lapsed",
                     expires="2020-12-31")["ok"], "the person cannot simply be entered again")
        fr.ctl("members", "renew", ids["renews"])

        f.set_wrong("fr", 5 * YEAR_S)
        check("in doubt" in fr.ctl("retention", "set", "1", check=False)[2], "the clock jumped")
        f.pass_to("2031-06-23 00:10")
        check(names(fr) == set(ids), "a wrong clock erases")
        f.set_wrong("fr", 0)  # the daily work begins when the clock is right again
        wait_until(lambda: "1 former member was entered" in notices(fr), MENDED, "the daily job")
        check(names(fr) == set(ids) - {"soon"}, names(fr))
        check(preview(fr)["old"][0] == "unconfirmed", "a new entry waits for the operator")

        before = preview(fr)
        for name in ("undated", "paid", "stale"):
            fr.ctl("members", "edit", ids[name], "mail=no")
        fr.ask("tiers.set", fields={"email": "chapter"})
        check(preview(fr) == before, "an edit starts the years again: %s" % preview(fr))
        fr.ctl("members", "edit", ids["renews"], "expires=2023-06-22")
        check(preview(fr)["renews"][0] == "unconfirmed", "a mistyped year erases a member")
        fr.ctl("members", "edit", ids["renews"], "expires=2032-06-22")

        backup = os.path.join(f.dir, "backup")
        fr.ctl("backup", backup)
        check(fr.json("retention", "off")["years"] is None, "the rule stays on")
        f.agree()
        fr.stop()
        shutil.rmtree(fr.dir)
        f.daemon("restore", backup, "--dir", fr.dir)
        wait_epoch(fr.start(), 2)
        check(fr.json("retention", "show")["years"] is None, "the backup's rule is back")
        f.pass_to("2032-06-21 00:10")
        wait_until(lambda: fr.ctl("retention", "show", check=False)[0] == 0, MENDED, "the date")
        check({"undated", "stale"} <= names(fr), "the backup's rule erases")
        fr.ctl("retention", "set", "1")
        check(names(fr) == {"renews", "moves", "pending"}, names(fr))
        row = {"name": "paid", "email": "paid@example.fr", "expires": "2033-02-28"}
        check(fr.ask("import.check", ops=[{"op": "screen", "fields": row}])["done"] == 0,
              "the rest of the old term brings back someone who left")


def test_retention_after_an_upgrade():
    if not (former := former_programs(OLDEST)):
        return
    with Dated().using(former) as f:
        hq = f.hq
        row = {"name": "Olga Berg", "email": "olga@example.org"}
        hq.add(**row, status="lapsed", expires="2020-12-31")
        hq.add(name="early", status="left", expires="2035-12-31")
        hq.ctl("retention", "set", "1")
        upgrade_all(f)
        check(preview(hq) == {"early": ("later", "2032-06-21")}, preview(hq))
        f.pass_to("2032-07-01")
        f.pass_a_day()
        f.hurry_until(lambda: "before an upgrade" in notices(hq), MENDED, "the daily job asks")
        check(hq.json("retention", "set", "1")["erased"] == 1, "the answer erases the member")
        ops = [{"op": "screen", "fields": {**row, "expires": "2033-12-31"}}]
        check(hq.ask("import.check", ops=ops)["done"] == 1, "an older erasure bars a new term")


if __name__ == "__main__":
    main(test_preset, test_retention, test_retention_after_an_upgrade)
