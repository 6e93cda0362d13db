#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""HQ replaces all its keys while it recovers from a theft or a restore."""

from federation import MENDED, Federation, check, free_port_pair, main, wait_until
from hq_keys_test import all_follow, replace_keys, steal
from hq_restore_test import back_up, names, restore


def recover(f):
    f.hq.stop()
    f.daemon("recover", "--dir", f.hq.dir, stdin=f.recovery_key)
    f.hq.start()


def test_the_thief_has_made_hq_recover():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        f.agree()
        thief = steal(f)
        f.hq.stop()
        thief.start()
        thief.add(name="Forged")
        wait_until(lambda: fr.feeds()["hq"] == thief.feeds()["hq"], MENDED, "fr is deceived")
        thief.stop()
        f.hq.start()
        wait_until(lambda: f.hq.feeds()["hq"] == fr.feeds()["hq"], MENDED, "HQ fetches its feed")
        f.hq.stop()
        thief.start().ctl("keys", "rotate")  # HQ never fetches what follows
        thief.add(name="Forged too")
        wait_until(lambda: fr.feeds()["hq"] == thief.feeds()["hq"], MENDED, "fr follows the thief")
        thief.stop()
        f.hq.start()
        wait_until(lambda: f.hq.counters()["hellos"] > 0, MENDED, "fr reports what it holds")
        code, _, text = f.hq.ctl("keys", "rotate", "--recovery", stdin=f.recovery_key, check=False)
        check(code == 1 and "--confirm" in text, text)
        check(replace_keys(f, "--confirm")["not_followed"] == [], "fr did not follow")
        recover(f)
        wait_until(lambda: fr.feeds()["hq"][0] == 2, MENDED, "the next epoch reaches fr")
        f.agree()
        f.verify_all()


def listen_at(f, port):
    f.hq.options = ["--config", f.dir + "/hq.conf"]
    with open(f.dir + "/hq.conf", "w") as file:
        file.write("listen = 127.0.0.1:%d\nadvertise = 127.0.0.1:%d\n" % (port, f.hq.port))


def test_the_thiefs_changes_are_left_out():
    """The manual's way to get rid of a revocation that HQ has already fetched."""
    with Federation() as f:
        fr = f.join("fr", listen=False)
        lu = f.join("lu", listen=False)
        f.agree()
        backup = back_up(f)
        thief = steal(f)
        f.hq.stop()
        thief.start().ctl("chapters", "revoke", "lu")
        wait_until(lambda: fr.feeds()["hq"] == thief.feeds()["hq"], MENDED, "fr is deceived")
        thief.stop()
        f.hq.start()
        wait_until(lambda: f.hq.feeds()["hq"] == fr.feeds()["hq"], MENDED, "HQ fetches its feed")
        replace_keys(f)
        recover(f)
        wait_until(lambda: fr.feeds()["hq"][0] == 2, MENDED, "the next epoch reaches fr")

        listen_at(f, free_port_pair())  # no chapter can connect
        restore(f, backup)
        replace_keys(f)
        recover(f)
        wait_until(lambda: f.hq.feeds()["hq"][0] == 2, MENDED, "HQ begins its next epoch")
        line = replace_keys(f)["line"]
        listen_at(f, f.hq.port)
        f.hq.stop()
        f.hq.start()
        for chapter in (fr, lu):
            chapter.ctl("hq", line, check=False)
        all_follow(f)
        lu.add(name="Still enrolled")
        f.agree()
        f.verify_all()


def test_a_backup_from_before_the_change():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        f.agree()
        backup = back_up(f)
        replace_keys(f)
        f.hq.ctl("chapters", "edit", "fr", "--name", "Renamed")
        f.agree()
        restore(f, backup)
        fr.ctl("hq", replace_keys(f)["line"])
        wait_until(lambda: f.hq.feeds()["hq"] == fr.feeds()["hq"], MENDED, "HQ fetches its feed")
        replace_keys(f)
        recover(f)
        wait_until(lambda: fr.feeds()["hq"][0] == 3, MENDED, "the next epoch reaches fr")
        all_follow(f)
        check([c["name"] for c in f.hq.json("chapters", "list") if c["chapter"] == "fr"]
              == ["Renamed"], "a change after the backup is lost")
        f.verify_all()


def test_a_forgotten_key_appears_after_the_recovery():
    with Federation() as f:
        fr = f.join("fr")
        lu = f.join("lu", listen=False)
        backup = back_up(f)
        f.agree()
        fr.stop()
        f.hq.ctl("chapters", "edit", "lu", "--name", "Renamed")
        replace_keys(f)
        f.agree(nodes=[f.hq, lu])
        lu.stop()
        restore(f, backup)
        fr.start()
        replace_keys(f)
        recover(f)
        wait_until(lambda: fr.feeds()["hq"][0] == 2, MENDED, "the next epoch reaches fr")
        f.hq.add(name="Kept", email="kept@example.org")
        f.agree(nodes=[f.hq, fr])
        held = fr.feeds()["hq"]

        f.hq.stop()  # HQ learns of the key only through fr
        lu.start()
        wait_until(lambda: fr.ask("keys.show")["changes_of_hq"] == 2, MENDED, "fr has both keys")
        lu.stop()
        f.hq.start()
        wait_until(lambda: "keys rotate --recovery" in str(f.hq.status()["alarms"]), MENDED,
                   "HQ says what to do")
        for _ in range(2):
            check(fr.feeds().get("hq") == held, "fr dropped HQ's feed")
            check(fr.add(name="Meanwhile")["ok"], "fr cannot write")
            fr.kill()
            fr.start()
        lu.start()
        replace_keys(f)
        recover(f)
        wait_until(lambda: lu.feeds()["hq"][0] == 3, MENDED, "the next epoch reaches lu")
        all_follow(f)
        check(names(f.hq, "hq") == ["Kept"], names(f.hq, "hq"))
        f.verify_all()


if __name__ == "__main__":
    main(test_the_thief_has_made_hq_recover, test_the_thiefs_changes_are_left_out,
         test_a_backup_from_before_the_change, test_a_forgotten_key_appears_after_the_recovery)
