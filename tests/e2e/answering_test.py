# SPDX-License-Identifier: MPL-2.0
"""`members applications`, and the alarms and notices about people who have joined at HQ."""

import time

from api import equal
from applying import sign_up
from federation import MENDED, Federation, check, main, wait_until
from operator_test import answer

COMMAND = ("members", "applications")


def own(node):
    """Return the node's own members by name."""
    return {x["name"]: x for x in node.json("members", "list", "--chapter", node.code)}


def waiting(node):
    return [(x["name"], x["chapter"], x["state"]) for x in node.json(*COMMAND)]


def told(node, code):
    status = node.status()
    return next((x for x in status["alarms"] + status["notices"] if x["code"] == code), None)


def until(question, text):
    return wait_until(question, MENDED, text)


def hold_endings(hq, chapter):
    """Let HQ erase six of eleven approved members, and end the memberships of the others."""
    ids = [sign_up(hq, "Leaver%d" % number, chapter.code) for number in range(11)]
    until(lambda: len(leavers(chapter)) == 11, "the applicants arrive")
    chapter.ctl(*COMMAND, "approve", "all")
    chapter.stop()
    hq.apply([{"op": "put", "id": x, "fields": {"status": "left"}} for x in ids[6:]])
    for erased in ids[:6]:
        hq.ask("members.erase", id=erased)
    chapter.start()
    until(lambda: (told(chapter, "endings-waiting") or {}).get("values") == {"count": 6}, "alarm")
    until(lambda: leavers(chapter).count("left") == 5, "only the erasures wait")


def leavers(node):
    return [x["status"] for name, x in own(node).items() if name.startswith("Leaver")]


def check_answers_and_undo(hq, fr):
    ids = {name: x["id"] for name, x in own(fr).items()}
    code, out, err = fr.ctl(*COMMAND, "approve", ids["Ann"], ids["Own"], ids["Walk"], check=False)
    check((code, out) == (4, "approved: 2\n") and "is active, not pending" in err, (code, out, err))
    members = own(fr)
    check(members["Ann"]["joined"] >= time.strftime("%F", time.gmtime(time.time() - 600)), members)
    equal((members["Walk"]["joined"], members["Own"].get("joined")), ("2020-02-02", None))
    equal(fr.ctl(*COMMAND, "decline", ids["Ann"], check=False)[0], 1)
    equal(fr.json(*COMMAND, "decline", "all")["answered"], [ids["Bob"]])
    until(lambda: waiting(hq) == [("Ann", "lu", "not-received")], "HQ has the answers")
    equal([own(hq)[name]["answers"] for name in ("Ann", "Bob")], ["fr:active", "fr:left"])

    equal(fr.json(*COMMAND, "--undo"), {"done": 1, "left": []})
    equal(waiting(fr), [("Bob", "fr", "pending")])
    equal(fr.json(*COMMAND, "--undo"), {"done": 2, "left": []})
    equal((own(fr)["Ann"]["status"], own(fr)["Ann"].get("joined")), ("pending", None))
    equal(fr.ctl(*COMMAND, "--undo", check=False)[0], 1)
    until(lambda: len(waiting(hq)) == 3, "HQ sees the undo")


def check_review_and_erasure(hq, fr):
    person = sign_up(hq, "Own", "fr", email="other@example.org")
    until(lambda: "1 applicant from HQ" in fr.ctl(*COMMAND)[2], "the review is mentioned")
    _, out, err = fr.ctl(*COMMAND, "approve", "all")
    check(out == "approved: 3\n" and "may already be a member, and was left out" in err, (out, err))
    equal(waiting(fr), [("Own", "fr", "pending")])
    fr.ctl(*COMMAND, "--undo")
    question, = fr.ask("review.list")["reviews"]
    merged = fr.json("import", "review", question["id"], "same")
    equal((merged["member"], merged["import"]), (question["member"]["id"], None))
    check(not told(fr, "applicants-in-review"), "the notice ends with the review")
    hq.ask("members.erase", id=person)
    member = own(fr)["Own"]["id"]
    alarm = until(lambda: told(fr, "erased-at-hq"), "the alarm")
    equal(alarm["values"], {"count": 1, "member": member})
    check("status=active" in alarm["text"], alarm)
    equal(fr.ctl("members", "edit", member, "hq_erased=")[2],
          "chapterctl: warning: the record is kept, but its status is left, so the person is not "
          "counted. If they are still a member, set status=active.\n")
    equal(fr.ctl("members", "edit", member, "city=Pau")[2], "")
    until(lambda: not told(fr, "erased-at-hq"), "the alarm ends")


def test_answers():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr", listen=False)
        f.join("lu", listen=False).stop()
        fr.add(name="Own", email="own@example.org")
        fr.add(name="Walk", status="pending", joined="2020-02-02")
        sign_up(hq, "Ann", "fr lu")
        hq.ctl("tiers", "set", "shirt=hq")
        said = hq.ctl("members", "add", "name=Bob", "applies_to=fr", "shirt=M", "hat=L")[2]
        check(said.count("stays in this chapter") == 1 and '"hat"' in said, said)
        until(lambda: waiting(hq) == [("Ann", "fr", "pending"), ("Bob", "fr", "pending"),
                                      ("Ann", "lu", "not-received")], "HQ lists who waits")
        equal([row[0] for row in waiting(fr)], ["Ann", "Bob", "Walk"])
        until(lambda: "lu is offline" in hq.ctl(*COMMAND)[2], "HQ names the offline chapter")
        check_answers_and_undo(hq, fr)
        check_review_and_erasure(hq, fr)
        hq.ctl("chapters", "dissolve", "lu", "--into", "fr", check=False)
        until(lambda: waiting(hq) == [("Ann", "fr", "pending"), ("Bob", "fr", "pending")],
              "nobody waits for a dissolved chapter")


def test_many_answers_are_one_change():
    with Federation() as f:
        f.hq.apply([{"op": "put", "fields": {"name": "P%d" % number, "status": "pending"}}
                    for number in range(2500)])
        equal(len(f.hq.json(*COMMAND, "approve", "all")["answered"]), 2500)
        equal([(x["name"], x["members"]) for x in f.hq.ask("bulk.list")["changes"]],
              [("approve", 2500)])
        equal(f.hq.json(*COMMAND, "--undo")["done"], 2500)


def test_endings_wait_for_confirmation():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        hold_endings(f.hq, fr)
        check("erased 6 members" in told(fr, "endings-waiting")["text"], "the alarm warns")
        held = {"confirmed": False, "due": 6, "erasures": 6, "members": []}
        for options in ([], ["--confirm", "--dry-run"]):
            equal(fr.json("members", "lapse", *options)["endings"], held)
        equal(fr.ask("members.lapse", confirm=True, count=1)["endings"], held)
        asked = answer(fr, ["members", "lapse", "--confirm"], b"n\n", 1)
        check("erased 6 members" in asked, asked)
        equal(leavers(fr).count("active"), 6)
        answer(fr, ["members", "lapse", "--confirm"], b"y\n", 0)
        until(lambda: leavers(fr) == ["left"] * 5 and not told(fr, "endings-waiting"), "they end")


if __name__ == "__main__":
    main(test_answers, test_many_answers_are_one_change, test_endings_wait_for_confirmation)
