# SPDX-License-Identifier: MPL-2.0
"""The rule for a member's status in every way of writing, renewals, warnings about dates and
duplicates, and edits that expect a value."""

import json
import os
import re
import time

from dated import Dated, seconds_of
from federation import HEARD, check, main, wait_until
from page_server import page_of

OK, FAILED, USAGE, UNREACHABLE, SOME_FAILED = range(5)
PAST, YESTERDAY, TODAY, FUTURE = "2030-01-31", "2031-06-19", "2031-06-20", "2032-01-31"
UNKNOWN = "01890a5d-ac96-774b-bcce-b302099a8057"

# status before, new expiry date, status named, status after
CASES = [("lapsed", FUTURE, None, "active"), ("lapsed", TODAY, None, "active"),
         ("lapsed", YESTERDAY, None, "lapsed"), ("lapsed", FUTURE, "lapsed", "lapsed"),
         ("lapsed", FUTURE, "pending", "pending"), ("suspended", FUTURE, None, "suspended"),
         ("suspended", YESTERDAY, None, "suspended"), ("left", FUTURE, None, "left"),
         ("pending", FUTURE, None, "pending"), ("active", YESTERDAY, None, "lapsed"),
         ("active", TODAY, None, "active")]


def add(node, **fields):
    result = node.ask("members.apply", ops=[{"op": "put", "fields": fields}])["results"][0]
    check(result["ok"], result)
    return result["id"]


def show(node, member):
    return node.ask("members.get", id=member)["member"]


def codes(result):
    return [warning["code"] for warning in result.get("warnings", [])]


def flat(text):
    return " ".join(text.split())


def write(f, *lines):
    path = os.path.join(f.dir, "list.csv")
    with open(path, "w") as file:
        file.write("\n".join(lines) + "\n")
    os.utime(path, (time.time() + f.ahead,) * 2)  # by the daemon's clock
    return path


def add_cases(node, prefix, cases=CASES):
    return [add(node, name="%s %d" % (prefix, i), status=was,
                expires=FUTURE if was == "active" else PAST)
            for i, (was, _, _, _) in enumerate(cases)]


def check_cases(node, ids, way, cases=CASES):
    for member, case in zip(ids, cases):
        found = show(node, member)
        check((found["status"], found["expires"]) == (case[3], case[1]), (way, case, found))


def test_every_way_of_writing_agrees():
    with Dated() as f:
        changes = [{"expires": expires, **({"status": status} if status else {})}
                   for _, expires, status, _ in CASES]
        ids = add_cases(f.hq, "Edit")
        said = [f.hq.ctl("members", "edit", member, *("%s=%s" % x for x in fields.items()))
                for member, fields in zip(ids, changes)]
        check_cases(f.hq, ids, "edit")
        check("from lapsed to active" in said[0][1] and not said[0][2], said[0])
        check("stays lapsed" in flat(said[2][2]) and "stays lapsed" in flat(said[3][2]), said)
        check("still not active" in flat(said[5][2]), said[5])
        check("from active to lapsed" in said[9][1], said[9])

        ids = add_cases(f.hq, "Apply")
        results = f.hq.apply({"op": "put", "id": i, "fields": x} for i, x in zip(ids, changes))
        check_cases(f.hq, ids, "apply")
        check(results[0]["status_change"] == {"from": "lapsed", "to": "active"}, results[0])
        check(codes(results[2]) == ["still-lapsed"], results[2])
        check("status_change" not in results[4], results[4])

        # A cell that only repeats the status is no instruction: see test_an_edited_export_renews.
        # A list's new term for someone who has left waits for a person (true_changes_test.py).
        listed = [case for case in CASES if case[0] not in (case[2], "left")]
        ids = add_cases(f.hq, "Import", listed)
        before = [show(f.hq, member) for member in ids]
        path = write(f, "id,name,expires,status", *(
            "%s,Import %d,%s,%s" % (ids[i], i, case[1], case[2] or "")
            for i, case in enumerate(listed)))
        _, preview, notices = f.hq.ctl("-v", "import", path)
        for member, (was, _, _, after) in zip(ids, listed):
            shown = preview.split(member)[1].split("change ")[0]
            check(('status: "%s" -> "%s"' % (was, after) in shown) if was != after
                  else "status:" not in shown, (was, after, shown))
        check(flat(notices).count("stays lapsed") == 1, notices)
        f.hq.ctl("import", path, "--apply")
        check_cases(f.hq, ids, "import", listed)
        check(f.hq.json("import", path)["same"] == len(listed), "the same list changes nothing")

        f.hq.ctl("import", "undo", "1")
        for old in before:
            found = show(f.hq, old["id"])
            check((found["status"], found["expires"]) == (old["status"], old["expires"]), found)


def test_an_edited_export_renews():
    with Dated() as f:
        ann = add(f.hq, name="Ann", status="lapsed", expires=PAST)
        path = write(f, *f.hq.ctl("export")[1].replace(PAST, FUTURE).splitlines())
        f.hq.ctl("import", path, "--apply")
        check(show(f.hq, ann)["status"] == "active", show(f.hq, ann))
        for saved in YESTERDAY, FUTURE:
            os.utime(path, (seconds_of(saved),) * 2)
            again = f.hq.json("import", path)
            check(again["changed"] == 0 and codes(again) == ["edit-kept"], again)


def test_undo_and_restore_are_exact():
    with Dated() as f:
        f.await_daily_work()  # some active members have expired
        # The rule would reactivate the first when the date goes back, and lapse the second.
        ann = add(f.hq, name="Ann", status="lapsed", expires=FUTURE)
        bob = add(f.hq, name="Bob", status="active", expires=PAST)
        f.hq.ctl("import", write(f, "id,name,expires", "%s,Ann,%s" % (ann, PAST),
                                 "%s,Bob,%s" % (bob, FUTURE)), "--apply")
        f.hq.ctl("import", "undo", "1")
        for member in (ann, bob):
            f.hq.ctl("members", "remove", member, "--confirm")
            f.hq.ctl("members", "restore", member)
        found = [(show(f.hq, x)["status"], show(f.hq, x)["expires"]) for x in (ann, bob)]
        check(found == [("lapsed", FUTURE), ("active", PAST)], found)


def test_reviews_and_filling():
    with Dated() as f:
        f.await_daily_work()  # some active members have expired
        ann = add(f.hq, name="Ann Bee", email="a@x.org", status="lapsed", expires=PAST)
        bob = add(f.hq, name="Bob Cox", email="b@x.org", status="suspended", expires=FUTURE)
        dan = add(f.hq, name="Dan Orr", email="d@x.org", expires=FUTURE)
        f.hq.ctl("import", write(f, "name,email,status,expires", "Eve Fox,a@x.org,lapsed," + FUTURE,
                                 "Gus Hay,b@x.org,," + PAST, "Ida Jay,d@x.org,active," + PAST),
                 "--apply", check=False)
        out = f.hq.ctl("import", "review", "all", "same")[1]
        check("from lapsed to active" in out and "answered: 3" in out, out)
        check([show(f.hq, x)["status"] for x in (ann, bob, dan)] ==
              ["active", "suspended", "active"], out)

        for status, expires in (("lapsed", FUTURE), ("active", PAST)):
            cid = add(f.hq, name="Cid", status=status)
            f.hq.ctl("import", write(f, "id,name,expires", "%s,Cid,%s" % (cid, expires)), "--apply",
                     "--mode", "fill")
            found = show(f.hq, cid)
            check((found["status"], found["expires"]) == (status, expires), found)


def test_renew():
    with Dated() as f:
        for fields, options, until, status in [
                ({"expires": "2031-12-31"}, [], "2032-12-31", "active"),
                ({"expires": TODAY}, ["--years", "3"], "2034-06-20", "active"),
                ({"expires": "2032-02-29"}, [], "2033-02-28", "active"),
                ({"expires": "2032-02-29"}, ["--years", "4"], "2036-02-29", "active"),
                ({"expires": PAST, "status": "lapsed"}, [], "2032-06-20", "active"),
                ({"expires": PAST}, [], "2032-06-20", "active"),
                ({"status": "lapsed"}, [], "2032-06-20", "active"),
                ({"expires": FUTURE, "status": "lapsed"}, ["--until", FUTURE], FUTURE, "active"),
                ({"expires": PAST, "status": "suspended"}, ["--until", FUTURE], FUTURE,
                 "suspended")]:
            member = add(f.hq, name="Ann", **fields)
            for word in ("renewed", "unchanged"):
                out = f.hq.ctl("members", "renew", member, *options)[1]
                found = show(f.hq, member)
                check(out.startswith(word) and until in out and
                      (found["expires"], found["status"]) == (until, status), (fields, out, found))

        ann, endless = add(f.hq, name="Ann", expires=FUTURE), add(f.hq, name="Endless")
        code, out, _ = f.hq.ctl("--json", "members", "renew", ann, endless, UNKNOWN, ann,
                                check=False)
        check(code == SOME_FAILED and
              [x["ok"] for x in json.loads(out)] == [True, False, False, True], out)
        check(show(f.hq, ann)["expires"] == "2033-01-31", "named twice, renewed once")
        check("expires" not in show(f.hq, endless), "no end was set")
        f.hq.ctl("members", "renew", ann, "--again")
        code, _, error = f.hq.ctl("members", "renew", ann, "--until", FUTURE, check=False)
        check(code == FAILED and "already runs until 2034-01-31" in flat(error), error)
        for options in (["--until", YESTERDAY], ["--until", "2040-02-30"], ["--years", "0"],
                        ["--years", "1", "--until", "2040-01-01"]):
            check(f.hq.ctl("members", "renew", ann, *options, check=False)[0] == USAGE, options)

        late = add(f.hq, name="Late", status="lapsed", expires=PAST)
        f.hq.ctl("members", "renew", late)
        f.pass_to("2031-06-21 08:00")
        check(f.hq.json("members", "renew", late)[0]["repeated"], "a retry on the next morning")
        f.pass_to("2031-06-22 08:00")
        check(f.hq.json("members", "renew", late)[0]["expires"] == "2033-06-20", "a new renewal")


def test_grace_period():
    with Dated() as f:
        f.hq.ctl("members", "year", "grace_days=30")
        path = write(f, "name,expires", "Within,2031-05-21", "Beyond,2031-05-20")
        f.hq.ctl("import", path, "--apply")
        within, beyond = f.hq.json("members", "list")
        check((within["status"], beyond["status"]) == ("active", "lapsed"), (within, beyond))
        renewed = f.hq.json("members", "renew", within["id"], beyond["id"])
        check([x["expires"] for x in renewed] == ["2032-05-21", "2032-06-20"], renewed)


def test_a_wrong_clock_ends_and_renews_nothing():
    with Dated() as f:
        ann = add(f.hq, name="Ann", expires=FUTURE)
        f.set_wrong("hq", 3 * 365 * 86400)
        f.hq.ctl("members", "edit", ann, "expires=2032-12-31")
        code, _, error = f.hq.ctl("members", "renew", ann, check=False)
        check(code == FAILED and "clock" in error, error)
        found = show(f.hq, ann)
        check((found["status"], found["expires"]) == ("active", "2032-12-31"), found)


def test_expires_before_and_transfers():
    def names(node, *options):
        _, out, error = node.ctl("--json", "members", "list", "--expires-before", FUTURE, *options)
        return sorted(member.get("name", "") for member in json.loads(out)), error

    with Dated() as f:
        fr = f.join("fr")
        add(fr, name="Soon", expires="2032-01-30", country="FR", joined="2031-09-01")
        add(fr, name="Gone", expires=PAST, status="lapsed")
        add(fr, name="On the day", expires=FUTURE)
        add(fr, name="Never")
        for tier in ("federation", "hq", "chapter"):
            fr.ctl("tiers", "set", "expires=" + tier)
            check(names(fr) == (["Gone", "Soon"], ""), names(fr))
            wanted = [] if tier == "chapter" else ["Gone", "Soon"]
            wait_until(lambda: names(f.hq)[0] == wanted and
                       ("4 members of fr" in names(f.hq)[1]) == (tier == "chapter"), HEARD, tier)
        check(names(fr, "--status", "lapsed")[0] == ["Gone"], "with a status")
        check(names(fr, "--country", "FR", "--search", "soon")[0] == ["Soon"], "with a search")

        fr.ctl("members", "transfer", fr.ask("members.list", search="Soon")["members"][0]["id"],
               "--to", "hq")
        offers = wait_until(lambda: f.hq.json("members", "transfers"), HEARD, "the offer")
        _, out, error = f.hq.ctl("--json", "members", "transfers", "accept", offers[0]["id"])
        check(codes(json.loads(out)) == ["joins-later"] and "joined" in error, (out, error))


def test_warnings():
    with Dated() as f:
        _, out, error = f.hq.ctl("members", "add", "name=Odile", "joined=2031-06-22")
        check('"joined"' in error and "not counted" in flat(error), error)
        check(f.hq.ask("counts")["memberships"] == 0, "she counts")
        check(f.hq.ctl("members", "edit", out.split()[1], "joined=" + TODAY)[2] == "", "today")
        later = {"op": "put", "fields": {"name": "Later", "joined": FUTURE}}
        _, out, error = f.hq.ctl("members", "apply", "-", stdin=json.dumps(later))
        check(json.loads(out)["warnings"][0]["field"] == "joined" and "joined" in error, error)
        brief = f.hq.ask("members.apply", brief=True, ops=[later, later])
        check(codes(brief) == ["joins-later"] and brief["warnings"][0]["count"] == 2, brief)
        check(codes(f.hq.add(name="Overdue", expires=PAST)) == ["overdue"], "a date that passed")

        path = write(f, "name,joined", "Now," + TODAY, "Not Yet," + FUTURE,
                     "Old Hand,2001-02-03", "Founder,1999-02-03")
        check(re.search('line 3: ".*": the join date', f.hq.ctl("import", path)[2]), "the preview")
        warnings = f.hq.json("import", path)["warnings"]
        check([(x["code"], x["line"]) for x in warnings] == [("joins-later", 3)], warnings)
        with page_of(f.hq) as page, open(path, "rb") as file:
            page.enter()
            preview = page.send_list(file.read())[1]
            check("joins-later" in [x["code"] for x in preview["notices"]], preview)


def test_duplicates():
    with Dated() as f:
        f.hq.apply({"op": "put", "fields": {"name": "Person %d" % i}} for i in range(6000))
        zoe = add(f.hq, name="Zoé Petit", email="zoe@example.org", external_id="7")
        for fields, field in [(["name=PETIT, Zoe"], "name"),
                              (["name=Z. P.", "email=Zoe@Example.org"], "email"),
                              (["name=Z. P.", "external_id=7"], "external_id"),
                              (["name=Zoé Petit", "external_id=8"], None),
                              (["name=Zoé Tipet", "email=z.oe@example.org"], None)]:
            result = f.hq.json("members", "add", *fields)
            check([(x["code"], x["field"], x["member"]) for x in result.get("warnings", [])] ==
                  ([("likely-duplicate", field, zoe)] if field else []), (fields, result))
            f.hq.ctl("members", "remove", result["id"])
        error = f.hq.ctl("members", "add", "name=Zoé Petit")[2]
        check("duplicate" in error and zoe in error, error)


def test_expect():
    with Dated() as f:
        ann = add(f.hq, name="Ann", city="Paris", notes="private")
        f.hq.ctl("members", "edit", ann, "city=Nice", "--expect", "city=Paris",
                 "--expect", "notes=private", "--expect", "phone=")
        code, _, error = f.hq.ctl("members", "edit", ann, "city=Lyon", "phone=1",
                                  "--expect", "city=Paris", check=False)
        check(code == FAILED and 'city: is "Nice"' in flat(error), error)
        check(show(f.hq, ann)["city"] == "Nice" and "phone" not in show(f.hq, ann), "unchanged")
        put = {"op": "put", "id": ann, "expect": {"city": "Nice"}}
        results = f.hq.apply([
            {**put, "fields": {"city": "Metz"}}, {**put, "fields": {"city": "Pau"}},
            {"op": "remove", "id": ann, "expect": {"city": None}},
            {"op": "put", "fields": {"name": "No id"}, "expect": {}},
            {"op": "remove", "id": ann, "expect": {"city": "Metz"}},
            {"op": "put", "id": ann, "fields": {"name": "Back"}, "expect": {}}])
        check([x["ok"] for x in results] == [True, False, False, False, True, False], results)
        check(results[1]["conflict"] == {"field": "city", "value": "Metz"}, results[1])


if __name__ == "__main__":
    main(test_every_way_of_writing_agrees, test_an_edited_export_renews,
         test_undo_and_restore_are_exact,
         test_reviews_and_filling, test_renew, test_grace_period,
         test_a_wrong_clock_ends_and_renews_nothing, test_expires_before_and_transfers,
         test_warnings, test_duplicates, test_expect)
