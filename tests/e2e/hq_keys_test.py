#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""HQ replaces all its keys, the chapters follow, and HQ's old directory becomes useless."""

import os
import shutil
import subprocess

from federation import MENDED, Federation, Node, check, fit_marker, main, wait_until
from hq_restore_test import names


def steal(f):
    """Returns a copy of HQ that signs as HQ does. It needs HQ's port, so only one can run."""
    thief = Node(f, "thief", f.hq.port)
    f.hq.stop()
    shutil.copytree(f.hq.dir, thief.dir, ignore=shutil.ignore_patterns("*.sock"))
    fit_marker(thief.dir)
    f.hq.start()
    return thief


def replace_keys(f, *flags):
    return f.hq.json("keys", "rotate", "--recovery", *flags, stdin=f.recovery_key + "\n")


def not_followed(f):
    return f.hq.ask("keys.show")["not_followed"]


def all_follow(f):
    wait_until(lambda: not not_followed(f), MENDED, "every chapter follows")
    f.agree()


def notices(node):
    return {notice["code"]: notice["text"] for notice in node.status()["notices"]}


def meets_other_key(node):
    return "new keys" in node.ctl("explain", "hq", check=False)[1]


def test_online_chapters_follow():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        lu = f.join("lu")
        mover = fr.add(name="Mover", email="mover@example.org")["id"]
        f.hq.add(name="Kept", email="kept@example.org", city="Geneva")
        f.invite("be")
        thief = steal(f)
        f.all_linked()
        before = f.hq.json("keys", "show")
        check(before["line"] is None and before["not_followed"] == [], before)
        transfer = fr.json("members", "transfer", mover, "--to", "hq")["id"]
        f.agree()

        after = replace_keys(f)
        for key in ("sign_key", "curve_key"):
            check(after[key] != before[key], key + " is the same")
        all_follow(f)
        check(f.hq.status()["alarms"] == [], f.hq.status()["alarms"])
        check(not os.path.exists(f.hq.dir + "/keys/curve.next"), "the former key is still there")
        check(all(i["chapter"] != "be" for i in f.hq.json("invite", "list")), "be is still invited")
        f.join("be", listen=False)

        # A transfer that was sealed for the old key, and a file, both open at HQ.
        f.hq.ctl("members", "transfers", "accept", transfer)
        wait_until(lambda: "Mover" in names(f.hq, "hq"), MENDED, "the transfer arrives")
        check([m.get("city") for m in f.hq.json("members", "list") if m["name"] == "Kept"]
              == ["Geneva"], "HQ lost a local field")
        f.agree()
        f.hq.stop()
        thief.start()
        fr.add(name="Canary", email="canary@example.org")
        thief.add(name="Forged")
        for chapter in (fr, lu):
            wait_until(lambda c=chapter: meets_other_key(c), MENDED, "the old key is refused")
        seen = thief.counters()
        check(seen["hellos"] == 0, "the thief was greeted: %s" % seen)
        check("Canary" not in names(thief, "fr"), "the thief received a member")
        thief.stop()
        fr.ctl("feeds", "export", f.dir + "/fr.feeds")
        # HQ skips a feed of the file while it is fetching that feed from any chapter.
        chapters = f.running()
        for chapter in chapters:
            chapter.stop()
        f.hq.start()
        f.hq.ctl("feeds", "import", f.dir + "/fr.feeds")
        check(names(f.hq, "fr") == ["Canary"], names(f.hq, "fr"))
        for chapter in chapters:
            chapter.start()
        f.agree()
        f.verify_all()


def test_through_another_chapter_after_a_crash():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        lu = f.join("lu")
        token = f.invite("be")
        f.agree()
        fr.stop()
        lu.stop()
        f.hq.ask("keys.rotate", recovery=f.recovery_key)
        f.hq.kill()
        f.hq.start()
        check(not_followed(f) == ["fr", "lu"], not_followed(f))
        lu.start()  # HQ listens with its former key again
        wait_until(lambda: not_followed(f) == ["fr"], MENDED + 20, "lu follows")
        check(notices(f.hq)["keys-not-followed"].endswith(": fr"), notices(f.hq))
        f.hq.stop()
        f.hq.start()
        check(not_followed(f) == ["fr"], "HQ forgot who has followed")
        fr.start()
        all_follow(f)
        check("keys-not-followed" not in notices(f.hq), notices(f.hq))
        code, _, text = f.daemon("join", token, "--dir", f.dir + "/be", "--dial-only", check=False)
        check(code != 0 and "new keys" in text, text)


def refuses_bad_lines(chapter, line):
    with Federation() as other:
        foreign = replace_keys(other)["line"]
    mistyped = line[:40] + ("A" if line[40] != "A" else "B") + line[41:]
    for bad, cause in ((foreign, "did not sign"), (mistyped, "checksum"), (line[:100], "valid")):
        code, _, text = chapter.ctl("hq", bad, check=False)
        check(code == 1 and cause in text, text)


def test_a_deceived_chapter_follows_by_the_line():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        f.agree()
        thief = steal(f)
        f.hq.stop()
        thief.start()
        thief.add(name="Forged")
        for _ in range(23):
            thief.ask("keys.rotate")
        check("used 24 of its 32" in thief.ctl("keys", "rotate")[2], "no warning")
        check("used up" in thief.ctl("keys", "rotate", check=False)[2], "no reserve")
        check(thief.ask("keys.show")["next_key"] is None, "the refusal left a key behind")
        thief.add(name="Forged too")
        wait_until(lambda: fr.feeds()["hq"] == thief.feeds()["hq"], MENDED, "fr is deceived")
        fr.stop()
        thief.stop()

        f.hq.start()
        for _ in range(40):  # gets ahead of the thief
            f.hq.add(name="Real")
        line = replace_keys(f)["line"]
        check("chapterctl hq " + line in f.hq.ctl("keys", "show")[1], "the line is not shown")
        fr.start()
        wait_until(lambda: meets_other_key(fr), MENDED, "fr says what to ask for")
        refuses_bad_lines(fr, line)
        f.hq.stop()
        thief.start()
        wait_until(lambda: thief.counters()["hellos"] > 0, MENDED, "fr still trusts the thief")

        # The line as a mail program quotes it, saved by Notepad.
        mail = "Run: chapterctl hq\r\n> %s\r\n\r\nThank you.\r\n" % "\r\n> ".join(
            line[i:i + 72] for i in range(0, len(line), 72))
        run = subprocess.run([f.bin + "/chapterctl", "-s", fr.socket, "hq", "-"],
                             input=mail.encode("utf-16"), capture_output=True, check=False)
        check(run.returncode == 4 and b"has HQ's new keys" in run.stdout, run)
        fr.add(name="Canary", email="canary@example.org")
        fr.kill()
        fr.start()
        wait_until(lambda: meets_other_key(fr), MENDED, "fr refuses the thief")
        check(names(thief, "fr") == [], "the thief received a member")
        thief.stop()

        f.hq.start()
        all_follow(f)
        check("is connected" in fr.ctl("hq", line)[1], "the line cannot be repeated")
        check(names(f.hq, "hq") == ["Real"] * 40, names(f.hq, "hq"))
        f.hq.ctl("keys", "rotate")
        f.agree()
        replace_keys(f)
        code, _, text = fr.ctl("hq", line, check=False)
        check(code == 1 and "newer keys" in text, text)
        all_follow(f)
        f.verify_all()


def test_a_deceived_chapter_drops_forged_chapters():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        lu = f.join("lu", listen=False)
        lu.add(name="Real", email="real@example.org")
        f.agree()
        thief = steal(f)
        lu.stop()
        f.hq.stop()
        thief.start()
        # New keys come last, because HQ then closes its ports for a moment.
        for code, token in (("ev", ("invite", "ev")), ("lu", ("chapters", "rekey", "lu"))):
            rogue = f.join("rogue-" + code, listen=False, token=thief.json(*token)["token"])
            del f.nodes[rogue.code]
            wait_until(lambda r=rogue: r.ctl("members", "add", "name=Forged", check=False)[0] == 0,
                       MENDED, "the thief writes as " + code)
            wait_until(lambda r=rogue, c=code: fr.feeds().get(c) == r.feeds()[c], MENDED,
                       "fr is deceived")
            rogue.stop()
        fr.add(name="By file", email="file@example.org")
        fr.ctl("feeds", "export", f.dir + "/fr.feeds")
        fr.stop()
        thief.stop()
        check(fr.start().ask("counts")["memberships"] == 4, "fr does not count the forged members")
        fr.stop()

        f.hq.start()
        lu.start()
        line = replace_keys(f)["line"]
        code, text, _ = f.hq.ctl("feeds", "import", f.dir + "/fr.feeds", check=False)
        check(code == 4 and "former keys" in text, text)
        f.hq.stop()
        fr.start().ctl("hq", line, check=False)
        fr.ctl("feeds", "export", f.dir + "/fr-new.feeds")
        fr.stop()
        f.hq.start().ctl("feeds", "import", f.dir + "/fr-new.feeds", check=False)
        check("fr" not in not_followed(f), "a file for the new key does not count")
        fr.start()
        all_follow(f)
        for _ in range(2):
            wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "fr is in sync")
            counts = fr.ask("counts")
            check(counts["memberships"] == 2 and not counts["incomplete"], counts)
            check([x["chapter"] for x in fr.status()["feeds"]] == ["fr", "hq", "lu"], fr.feeds())
            fr.stop()
            fr.start()
        f.verify_all()


if __name__ == "__main__":
    main(test_online_chapters_follow, test_through_another_chapter_after_a_crash,
         test_a_deceived_chapter_follows_by_the_line, test_a_deceived_chapter_drops_forged_chapters)
