# SPDX-License-Identifier: MPL-2.0
"""Upgrade a federation with linked members from version 1.0.0."""

from api import equal
from applications_test import answer_review, catch_up, edit
from applying import approve, becomes, linked, members, sign_up
from federation import MENDED, Federation, main, wait_until
from former import OLDEST, former_programs, restart

BOOKKEEPING = {"seq", "updated", "hq_version", "hq_id", "hq_link"}


def rows(chapter):
    return {m["id"]: {name: m[name] for name in m.keys() - BOOKKEEPING}
            for m in members(chapter) if not m["name"].startswith("Marker")}


def waiting(chapter):
    endings = chapter.ask("members.lapse", dry_run=True).get("endings", {"members": []})
    return {member["name"]: member["changes"] for member in endings["members"]}


def play(order):
    if not (former := former_programs(OLDEST)):
        return
    with Federation().using(former) as f:
        hq, de = f.hq, f.join("de")
        for name in "Matched", "Unlinked", "Reviewed":
            de.add(name=name, email=name.lower() + "@example.org")
        at_hq = {name: sign_up(hq, name, "de", expires="2098-12-31", language="en")
                 for name in ("Plain", "Renewed", "Corrected", "Declined", "Lapsed")}
        here = {name: approve(de, person) for name, person in at_hq.items()}
        at_hq["Matched"] = sign_up(hq, "Matched", "de")
        answer_review(de, "same")
        at_hq["Unlinked"] = sign_up(hq, "Unlinked", "de", status="lapsed")
        at_hq["Reviewed"] = sign_up(hq, "Reviewed", "de")
        edit(de, here["Renewed"], "expires=2099-12-31")
        edit(de, here["Corrected"], "language=de")
        edit(de, here["Declined"], "status=left")
        for name in "Matched", "Lapsed":
            edit(hq, at_hq[name], "status=lapsed")
        becomes(de, here["Lapsed"], status="lapsed")
        before, rewritten_after = rows(de), de.feeds()["de"][1]

        hq.stop()
        de.stop()
        for code in order:
            restart(f.nodes[code])
            if code == "de":
                equal(rows(de), before)
        catch_up(f, de)
        wait_until(lambda: all("hq_version" in m and m["seq"] > rewritten_after
                               for m in members(de) if "hq_id" in m),
                   MENDED, "de has HQ's values for its linked members")
        equal(rows(de), before)
        for status in "lapsed", "active":
            edit(hq, at_hq["Plain"], "status=" + status)
            becomes(de, here["Plain"], status=status)
        becomes(de, here["Plain"], hq_link="home")
        changes = {"Matched": "status: active -> lapsed", "Unlinked": "status: active -> lapsed",
                   "Corrected": "language: de -> en"}
        wait_until(lambda: waiting(de) == changes, MENDED, "exactly these changes wait")
        linked(de, at_hq["Reviewed"], hq_link="home")
        equal(de.ask("review.list")["reviews"], [])
        equal([a["code"] for a in de.status()["alarms"]], ["links-waiting"])
        equal(rows(de), before)

        de.ctl("members", "lapse", "--confirm")
        for name in "Matched", "Unlinked":
            linked(de, at_hq[name], status="lapsed", hq_link="extra")
        becomes(de, here["Corrected"], language="en")
        wait_until(lambda: not de.status()["alarms"], MENDED, "the alarm ends")
        # HQ's former values are not taken for the chapter's, and the chapter's are still there.
        for name in here:
            edit(hq, at_hq[name], "status=active", "language=", "expires=")
        becomes(de, here["Corrected"], language="de", expires=None)
        becomes(de, here["Renewed"], language=None, expires="2099-12-31")
        becomes(de, here["Declined"], language=None, status="left")
        for name in "Plain", "Lapsed":
            becomes(de, here[name], language=None, expires=None, status="active")
        equal(waiting(de), {})


def test_hq_first():
    play(["hq", "de"])


def test_the_chapter_first():
    play(["de", "hq"])


if __name__ == "__main__":
    main(test_hq_first, test_the_chapter_first)
