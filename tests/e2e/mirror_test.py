# SPDX-License-Identifier: MPL-2.0
"""--mode mirror: after any sequence of lists, the members are those of the last list.

MIRROR_SEEDS=FIRST:LAST runs other random histories."""

import csv
import datetime
import io
import json
import os
import random

from api import Api, new_token
from dry_run_test import check_outcome
from federation import CLEARED, Federation, check, main
from list_server import ListServer, alarms, runs, stops, written
from page_server import page_of
from transfers_test import answer, offer, sees
from waiting_cells import accept

FIRST = "Ana Anne Bruno Clara Denis Eva Hugo Ida".split()
LAST = "Arnaud Bertin Caron Delmas Engel Fabre Graf Hamel Joly Klein".split()
SHAPES = (("external_id", "name", "email", "phone", "city", "joined", "expires", "status", "mail"),
          ("external_id", "name", "email", "kind", "joined", "Date of leaving", "Shirt size"),
          ("name", "email", "city", "expires", "mail"),
          ("name", "phone", "city", "country", "status"))
# These questions guard against a broken list, and a small random one can look like that.
ACCEPTED = [word for code in ("most-lapse", "most-expired", "most-renamed", "most-readdressed",
                              "second-copy")
            for word in ("--answer", "accept = " + code)]


def day(days):
    return (datetime.date.today() + datetime.timedelta(days=days)).isoformat()


def text_of(rows, columns=None):
    text = io.StringIO()
    writer = csv.DictWriter(text, columns or list(rows[0]), extrasaction="ignore")
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue()


def load(node, rows, *options, columns=None, status=(0,)):
    path = os.path.join(node.dir, "..", node.code + "-list.csv")
    with open(path, "w") as file:
        file.write(text_of(rows, columns))
    code, out, error = node.ctl("--json", "import", path, *options, check=False)
    check(code in status, "import exits with %d: %s%s" % (code, out[:1500], error))
    return {**json.loads(out or "{}"), "stderr": error}


def mirror(node, rows, *options, **more):
    return load(node, rows, "--mode", "mirror", "--apply", *options, **more)


def members(node, chapter=None):
    return node.ask("members.list", chapter=chapter or node.code, limit=1000)["members"]


def named(node, name):
    found = [member for member in members(node) if member["name"] == name]
    check(len(found) <= 1, found)
    return found[0] if found else None


def facts(node):
    return sorted(sorted((key, value) for key, value in member.items()
                         if key not in ("id", "seq", "updated")) for member in members(node))


def codes(result):
    return [notice["code"] for notice in result["notices"]]


def roster(count, **more):
    return [{"external_id": str(101 + i), "name": "%s %s" % (FIRST[i % 8], LAST[i % 10]),
             "email": "m%d@example.org" % i, "city": "Dijon", **more} for i in range(count)]


class Tool:
    """Another program's members.  Few names and addresses make namesakes and couples common."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.rows, self.deleted = [], []
        for _ in range(14):
            self.add()

    def value(self, column):
        pick, number = self.random.choice, self.random.randrange
        return pick({"name": ["%s %s" % (pick(FIRST), pick(LAST))],
                     "email": ["m%d@example.org" % number(60)] * 5 + [""],
                     "phone": ["+33 6 39 98 00 %02d" % number(40)] * 3 + [""],
                     "city": ["Dijon", "Metz", "Brest", ""], "country": ["FR", "BE", ""],
                     "kind": ["individual", "individual", "organization", ""],
                     "joined": [day(-number(800, 5000))] * 5 + [""],
                     "expires": [day(number(30, 700))] * 3 + [day(-number(30, 700)), ""],
                     "status": ["active"] * 4 + ["left", "lapsed", "pending", "suspended"],
                     "mail": ["no", "", ""], "Shirt size": ["S", "M", "XL", ""],
                     "Date of leaving": ["", "", "9999-12-31", day(-40), day(90)]}[column])

    def add(self):
        """The tool gives out the lowest free number."""
        taken = {row["external_id"] for row in self.rows}
        number = next(str(i) for i in range(101, 999) if str(i) not in taken)
        columns = sorted({column for shape in SHAPES for column in shape} - {"external_id"})
        self.rows.append({"external_id": number, **{name: self.value(name) for name in columns}})

    def change(self, columns):
        rows, dice = self.rows, self.random.random()
        row, other = self.random.sample(rows, 2)
        if dice < 0.15:
            self.add()
        elif dice < 0.3 and len(rows) > 8:
            rows.remove(row)
            self.deleted.append(row)
        elif dice < 0.4 and self.deleted:
            self.add()
            back = self.deleted.pop(self.random.randrange(len(self.deleted)))
            rows[-1] = {**back, "external_id": rows[-1]["external_id"]}
        elif dice < 0.5:
            column = self.random.choice(columns)
            row[column], other[column] = other[column], row[column]
        elif dice < 0.55:
            self.random.shuffle(rows)
        else:
            for column in self.random.sample([c for c in columns if c != "external_id"], 2):
                row[column] = self.value(column)


def follow(seed):
    tool, columns = Tool(seed), SHAPES[seed % len(SHAPES)]
    # A rejected row leaves its member alone, so the rows of one person must not contradict.
    options = ("--force", "--answer", "accept = several-rows", *ACCEPTED)
    if "expires" in columns:
        options += ("--answer", "active = empty cells in expires")
    usual = {"columns": columns, "status": (0, 4)}  # a row may repeat another
    with Federation() as f:
        for step in range(12):
            for _ in range(tool.random.randint(1, 6)):
                tool.change(columns)
            tried = load(f.hq, tool.rows, "--mode", "mirror", *options, **usual)
            done = mirror(f.hq, tool.rows, *options, **usual)
            where = "seed %d, list %d:\n%s" % (seed, step, text_of(tool.rows, columns))
            check(all(tried[key] == done[key] for key in ("added", "changed", "removed")),
                  "the dry run differs, " + where)
            if step % 4 != 3:
                continue
            before = written(f.hq)
            mirror(f.hq, tool.rows, *options, **usual)
            check(written(f.hq) == before, "the same list changes members again, " + where)
            with Federation() as fresh:
                mirror(fresh.hq, tool.rows, *options, **usual)
                have, wanted = facts(f.hq), facts(fresh.hq)
            check(have == wanted, "%s\nonly here: %s\nonly at a fresh node: %s" % (
                where, [m for m in have if m not in wanted], [m for m in wanted if m not in have]))


def test_random_histories():
    first, last = map(int, os.environ.get("MIRROR_SEEDS", "1:8").split(":"))
    for seed in range(first, last + 1):
        follow(seed)


def test_who_keeps_a_record():
    with Federation() as f:
        node, rows = f.hq, roster(12, joined="2019-03-15")
        mirror(node, rows)
        ids = {member["external_id"]: member["id"] for member in members(node)}
        for number in ("101", "102", "103"):
            node.ctl("members", "edit", ids[number], "notes=private")
        rows[0].update(name="Ana Sommer", email="sommer@example.net", city="")
        rows[1].update(name="Yusuf Okafor", email="yusuf@example.net", joined=day(0))
        away = rows.pop(2)
        done = mirror(node, rows)
        check((done["added"], done["changed"], done["removed"]) == (1, 1, 2), done)
        ana, yusuf = named(node, "Ana Sommer"), named(node, "Yusuf Okafor")
        check(ana["id"] == ids["101"] and ana["notes"] == "private" and "city" not in ana, ana)
        check(yusuf["external_id"] == "102" and "notes" not in yusuf, "a reused number inherits")
        mirror(node, rows + [{**away, "email": "moved@example.net", "city": ""}])
        back = named(node, away["name"])
        check((back["id"], back["notes"], back.get("city")) == (ids["103"], "private", None), back)
        before = facts(node)
        node.ctl("import", "undo", str(mirror(node, roster(9))["import_id"]))
        check(facts(node) == before, "an undo of a mirror")

        row = {**rows[0], "external_id": "5a3c91e7-b211-4205-b9a1-9f1682388c19"}
        mirror(node, [row], "--force")
        done = mirror(node, [{**row, "name": "Li Na", "email": "li@example.net", "joined": day(0)}])
        check((done["added"], done["changed"]) == (0, 1), "a UUID is never reused")


def test_many_namesakes_keep_their_records():
    with Federation() as f:
        node, others = f.hq, roster(20)
        bare = [{"name": "Kim Min", "phone": "010 5550 %04d" % i, "joined": "20%d-03-15" % (i + 10)}
                for i in range(12)]
        columns = [*others[0], "phone", "joined"]
        mirror(node, others + bare, columns=columns)
        ids = {member["id"] for member in members(node)}
        check(mirror(node, others + bare, columns=columns)["added"] == 0, "the same list again")
        check(mirror(node, others, "--force", columns=columns)["removed"] == 12, "all leave")
        mirror(node, others + bare, columns=columns)
        check({member["id"] for member in members(node)} == ids, "a namesake has a new record")


def test_only_the_lists_own_unsubscription_ends():
    with Federation() as f:
        node, rows = f.hq, roster(8, newsletter="yes")

        def unsubscribed():
            return sorted(m["external_id"] for m in members(node) if m.get("mail") == "no")

        def unsubscribe_here(at):
            node.ctl("members", "edit", named(node, rows[at]["name"])["id"], "mail=no")

        mirror(node, rows)
        unsubscribe_here(0)
        unsubscribe_here(1)
        mirror(node, [{**row, "newsletter": "no"} for row in rows[:6]] + rows[6:])
        unsubscribe_here(2)
        load(node, [{"email": rows[3]["email"], "mail": "no"}], "--apply")
        mirror(node, [rows[0], {**rows[2], "newsletter": "no"}, *rows[3:5], *rows[6:]])
        check("still-unsubscribed" in codes(mirror(node, rows)), "the notice")
        check(unsubscribed() == ["101", "102", "103", "104"], unsubscribed())


def test_who_stays_and_who_stays_out():
    with Federation() as f, ListServer() as server:
        fr, de, rows = f.join("fr"), f.join("de"), roster(12)
        f.all_have_roster([fr, de])
        load(fr, rows, "--apply")
        mirror(de, [{"external_id": "7", "name": "Max Mover", "email": "max@example.org"}])
        fr.add(name="Olga Offen", email="olga@example.org", status="pending")
        f.agree()
        for old, new, name in (de, fr, "Max Mover"), (fr, de, rows[1]["name"]):
            answer(new, "accept", offer(old, new, named(old, name)["id"]))
            sees(old)
            sees(new)
        fr.ctl("members", "erase", named(fr, rows[2]["name"])["id"], "--wait", str(CLEARED),
               timeout=2 * CLEARED)
        fr.ctl("members", "edit", named(fr, rows[3]["name"])["id"], "status=suspended")
        fr.ctl("source", "set", server.link, "--mode", "mirror")
        server.serve(text_of(rows[1:]).encode())
        result = runs(fr, status=4, added=0, changed=0, removed=1, rejected=1)
        check(sorted(m["name"] for m in result["missing_members"]) == ["Max Mover", "Olga Offen"]
              and "source-missing" in alarms(fr), result)
        check(named(fr, rows[3]["name"])["status"] == "suspended", "the list has no status")
        f.agree()
        check(rows[0]["name"] not in [m["name"] for m in members(f.hq, "fr")], "HQ keeps the name")

        added = [{"external_id": "200", "name": "Max Mover", "email": "max@example.org"},
                 {"external_id": "201", "name": "Olga Offen", "email": "olga@example.org"}]
        server.serve(text_of(rows[3:] + added).encode())
        runs(fr, added=0, changed=2)
        check(named(fr, "Olga Offen")["status"] == "active" and not alarms(fr), alarms(fr))
        fr.ctl("members", "edit", named(fr, rows[4]["name"])["id"], "city=Metz")
        server.serve(text_of(rows[3:] + added[::-1]).encode())  # the same rows, downloaded again
        runs(fr, outcome="imported", changed=1)
        server.serve(text_of(rows[3:]).encode())
        runs(fr, removed=2)
        transfer = offer(fr, de, named(fr, rows[11]["name"])["id"])
        server.serve(text_of(rows[3:11]).encode())
        runs(fr, removed=0, missing=0)
        answer(de, "accept", transfer)


def test_a_second_record_from_a_join_form_changes_nothing():
    with Federation() as f:
        rows = [{"name": row["name"], "email": row["email"]} for row in roster(3)]
        mirror(f.hq, rows)
        f.hq.add(**rows[0], status="pending")
        before = written(f.hq)
        check(codes(mirror(f.hq, rows)).count("not-in-list") == 1, "the warning")
        check(written(f.hq) == before, "the listed member was replaced")


def check_only_the_listed_lapse(node, rows):
    rows = [{"name": x["name"], "email": x["email"]} for x in rows]
    zoe = {"name": "Zoe Quist", "email": "zoe@example.org"}
    added = node.add(**zoe)["id"]
    for command in "remove", "restore":
        node.ctl("members", command, added)
    load(node, rows + [zoe])
    result = load(node, rows, "--absent=lapse", "--apply")
    check(result["lapsed"] == 0 and "not-in-list" in codes(result), result)
    before = written(node), members(node), node.json("import", "list")
    load(node, rows + [zoe], "--apply")
    check((written(node), members(node), node.json("import", "list")) == before, "a visible change")
    check_outcome(node, load(node, rows, "--absent=lapse", "--apply"))
    check(named(node, zoe["name"])["status"] == "lapsed", "the list has had her")


def check_outcome_of_a_return(node, rows):
    rows = [{"name": x["name"], "email": x["email"]} for x in rows]
    node.ctl("members", "edit", named(node, rows[-1]["name"])["id"], "expires=" + day(90))
    for listed in rows[:-1], rows:
        check_outcome(node, mirror(node, listed))


def test_guards():
    with Federation() as f, ListServer() as server:
        node, rows = f.hq, roster(20)
        check("--absent keep" in mirror(node, rows, "--absent", "keep", status=(2,))["stderr"],
              "contradicting options")
        with page_of(node) as page:
            api = Api(page, new_token(node, "crm", "write"))
            api.expect(200, "POST", "/imports", text_of(rows).encode(), mode="mirror", apply="true")
            api.expect(422, "POST", "/imports", text_of(rows[6:]).encode(), mode="mirror",
                       apply="true")
            done = api.expect(200, "POST", "/imports", text_of(rows[5:]).encode(), mode="mirror",
                              apply="true")
            check(done["removed"] == 5, done)
        invalid = [{**rows[5], "email": "no address"}, *rows[7:], {**rows[0], "email": "a@"}]
        done = mirror(node, invalid, status=(4,))
        check((done["rejected"], done["removed"]) == (2, 1) and named(node, rows[5]["name"]), done)
        blank = mirror(node, [{**row, "city": ""} for row in rows[7:]], status=(1,))
        check("same-value" in blank["stderr"], "a column that has become empty")
        node.ctl("source", "set", server.link, "--mode", "mirror")
        server.serve(text_of(rows[13:]).encode())
        check(len(stops(node, "missing")["missing_members"]) == 7, "who would be removed")
        check(node.ask("source.report")["report"]["removed"] == 7, "the figure for the web UI")
        runs(node, "--accept", "missing", removed=7)


def test_most_lapse_far_down_a_list():
    with Federation() as f:
        rows = [{"name": "%s %s" % (FIRST[i % 8], LAST[i // 8]), "email": "m%d@example.org" % i,
                 "Paid": "%d.50" % (20 + i)} for i in range(70)]
        options = ("--apply", "--answer", "paid = Paid", "--answer", "lapsed = 0 in Paid")
        load(f.hq, rows, *options)
        unpaid = [{**row, "Paid": "0"} for row in rows]
        stopped = load(f.hq, rows[:32] + unpaid[32:], *options, status=(1,))
        check("most-lapse" in stopped["stderr"], stopped)
        load(f.hq, rows[:32] + unpaid[32:], *options, "--answer", "accept = most-lapse")
        check(sum(x["status"] == "lapsed" for x in members(f.hq)) == 38, "the answer applies")


def test_broken_lists():
    with Federation() as f, ListServer() as server:
        node, rows = f.hq, roster(20, status="left", phone="")
        rows[0]["status"] = "active"
        node.ctl("source", "set", server.link, "--mode", "mirror")
        server.serve(text_of(rows).encode())
        runs(node, added=20)
        most, loading = text_of(rows[:17]), text_of([{**r, "phone": "Loading..."} for r in rows])
        for code, text in (("cut-off", most + "118,Anne Ha\r\n"),
                           ("error-text", most[:-2] + "PHP Fatal error: no memory\r\n"),
                           ("error-text", most + "Service Unavailable\r\n"),
                           ("same-value", text_of([{**row, "status": ""} for row in rows])),
                           ("same-value", loading)):
            server.serve(text.encode())
            check(code in stops(node, "question")["stderr"], text)
        runs(node, "--answer", "accept = same-value", changed=20)
        server.serve(text_of(rows).encode())
        runs(node, changed=20)
        done = mirror(node, rows[:19] + [{**rows[19], "external_id": "101"}], status=(4,))
        check((done["rejected"], done["removed"]) == (1, 0), "a mistyped number removes its member")


def test_the_last_notice_is_withdrawn():
    with Federation() as f:
        rows = roster(3, **{"Date of leaving": ""})
        rows[1]["Date of leaving"] = "2020-06-30"
        mirror(f.hq, [{**rows[0], "Date of leaving": day(90)}, *rows[1:]])
        mirror(f.hq, rows)
        check("expires" not in named(f.hq, rows[0]["name"]), members(f.hq))


def test_a_new_property_of_a_vcard():
    card = "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ana Arnaud\r\nEMAIL:ana@example.org\r\n%sEND:VCARD\r\n"
    with Federation() as f, ListServer() as server:
        f.hq.ctl("source", "set", server.link, "--mode", "mirror")
        server.serve((card % "").encode())
        runs(f.hq, added=1)
        server.serve((card % "TEL:+33 6 39 98 00 01\r\n").encode())
        runs(f.hq, changed=1)


def test_an_update_ends_outdated_facts():
    with Federation() as f:
        node, rows = f.hq, roster(12, **{"Start Date": "2015-03-10",
                                         "Date of leaving": "9999-12-31"})

        def update(first, *options, waits=None):
            load(node, [{**rows[0], **row} for row in first] + rows[1:], "--apply", *options,
                 status=(4 if waits else 0,))
            if waits:
                accept(node, **waits)
            member = named(node, rows[0]["name"])
            return member["status"], member.get("expires")

        check(update([{"Date of leaving": day(90)}]) == ("active", day(90)), "notice is given")
        check(update([{"Date of leaving": day(200)}]) == ("active", day(200)), "it is postponed")
        check(update([{}]) == ("active", None), "it is withdrawn")
        left = {"Date of leaving": "2023-12-20"}
        check(update([left])[0] == "left", "the member leaves")
        back = {"Start Date": "2025-01-15", "Date of leaving": ""}
        check(update([left, back], waits={"status": "active"})[0] == "active", "the member rejoins")
        check(update([], "--absent", "lapse")[0] == "lapsed", "one of twelve needs no --force")
        former = {"status": "active", "Date of leaving": "9999-12-31"}
        check(update([{}], "--absent", "lapse", waits=former)[0] == "active", "the member returns")
        check_only_the_listed_lapse(node, rows)

        ana = {"name": rows[0]["name"], "email": rows[0]["email"]}
        load(node, [{**ana, "expires": "2020-06-30"}], "--apply")
        load(node, [{**ana, "expires": "Lifetime"}], "--apply")
        member = named(node, ana["name"])
        check((member["status"], member.get("expires")) == ("active", None), member)
        node.ctl("members", "edit", member["id"], "status=pending")
        check("still-pending" in codes(load(node, [ana])), "an applicant stays pending unsaid")
        check_outcome_of_a_return(node, rows)
        load(node, [{**ana, "joined": "2024-13-14", "mail": "no"}], "--apply", status=(4,))
        check(named(node, ana["name"]).get("mail") == "no", "a rejected row's unsubscription")


if __name__ == "__main__":
    main(test_random_histories, test_who_keeps_a_record, test_many_namesakes_keep_their_records,
         test_only_the_lists_own_unsubscription_ends, test_who_stays_and_who_stays_out,
         test_a_second_record_from_a_join_form_changes_nothing, test_guards,
         test_most_lapse_far_down_a_list,
         test_broken_lists, test_the_last_notice_is_withdrawn, test_a_new_property_of_a_vcard,
         test_an_update_ends_outdated_facts)
