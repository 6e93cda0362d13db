# SPDX-License-Identifier: MPL-2.0
"""Hand out held backups, at the terminal and in the browser."""

import os
import stat

from browser import browser_of, run
from dated import Dated
from federation import MENDED, check
from page_server import page_of

HELD = b"chapterd held 1\n"


def file_of(holder, code):
    return next((x for x in holder.ask("held.list")["files"] if x["chapter"] == code), {})


def until_held(f, node):
    f.hurry_until(lambda: node.status()["node"]["held"]["current"], 2 * MENDED, "a held backup")


def check_terminal(f, fr):
    """Return the file."""
    path = os.path.join(f.dir, "fr.backup")
    _, out, err = f.hq.ctl("chapters", "backup", "fr", path)
    check("never need" in err and "chapterd restore FILE --identity -" in err, (out, err))
    check(stat.S_IMODE(os.stat(path).st_mode) == 0o600, "others may read the file")
    check(f.hq.ctl("chapters", "backup", "fr", path, check=False)[0] == 1, "it is overwritten")
    code, _, err = f.hq.ctl("chapters", "backup", "hq", path + "2", check=False)
    check(code == 1 and "fr" in err and not os.path.exists(path + "2"), err)
    line = fr.ctl("status")[1].splitlines()[-1]
    check(line.startswith("backup: held by hq (") and "this machine only; up to date" in line, line)
    check("chapters backup fr FILE" in f.hq.ctl("chapters", "dissolve", "fr", "--dry-run")[1],
          "dissolving does not warn")
    with open(path, "rb") as file:
        return file.read()


def check_hq(f, fr, saved):
    with browser_of(f.hq) as browser:
        browser.open("chapter/fr")
        _, data = browser.download(lambda: browser.press("Download this backup"))
        check(data.startswith(HELD) and data == saved, "the page gives another file")
        fr.ctl("keys", "backup", "--replace")
        f.hurry_until(lambda: file_of(f.hq, "fr")["earlier"], 2 * MENDED, "an earlier file")
        member = fr.json("members", "list", "--chapter", "fr")[0]["id"]
        f.hurry_until(lambda: fr.ask("members.erase", id=member)["held"], MENDED, "an erasure")
        check("14 days" in fr.ctl("members", "erase", member, check=False)[1], "no reason")
        _, data = browser.download(lambda: browser.press("Download the earlier backup"))
        check(data == saved, "the earlier file has changed")
        browser.fits("held")
        browser.press("Dissolve", "main button")
        browser.download(lambda: browser.press("Download the earlier backup", "dialog button"))
        browser.sees("dialog [role=status]", "was downloaded")
        browser.press("Cancel", "dialog button")
        browser.press("Delete", "#held button")
        browser.press("Delete", "dialog button")
        f.hurry_until(lambda: not file_of(f.hq, "fr")["earlier"], MENDED, "it is deleted")


def check_reader(fr):
    with page_of(fr, "--read-only") as page:
        page.enter()
        for name, arguments in (("held.download", {"chapter": "hq"}),
                                ("held.drop", {"chapter": "hq"}),
                                ("held.decline", {"decline": True})):
            check(page.ask(name, **arguments)[0] == 403, "a reader may use " + name)


def check_holder(fr):
    with browser_of(fr) as browser:
        browser.press("Settings")
        browser.sees("#backup", "only on this computer")
        browser.sees("#holding", "kB on this computer, and up to about 5 MB")
        _, data = browser.download(lambda: browser.press("Download this backup"))
        check(data.startswith(HELD) and len(data) == file_of(fr, "hq")["bytes"], "HQ's file")
        browser.press("Decline to hold it")
        browser.sees("#holding", "has declined")
        check(fr.ask("held.list")["declines"], "the choice is not saved")
        browser.press("Agree to hold it")
        browser.sees("#holding button", "Decline to hold it")
        browser.speak("fr")
        browser.open("status")
        browser.sees(".sync-facts", "que sur cet ordinateur")
        browser.fits("held-status")
        browser.speak("en")


def test_held_backups_are_handed_out():
    with Dated() as f:
        fr = f.join("fr")
        fr.add(name="Ann", phone="+33 1 23 45 67 89")
        until_held(f, fr)
        until_held(f, f.hq)
        check_hq(f, fr, check_terminal(f, fr))
        f.hq.stop()
        check_reader(fr)
        check_holder(fr)
        f.hq.start()
        check("will be deleted" in f.hq.ctl("chapters", "revoke", "fr")[2], "no warning")


if __name__ == "__main__":
    run(test_held_backups_are_handed_out)
