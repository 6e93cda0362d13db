#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Test "members.find" and "members.facets", from which the web UI draws the member table.

The model filters and sorts an unfiltered "members.list", which does not use the search index.
CHAPTERD_SEED chooses other members and requests."""

import collections
import csv
import datetime
import itertools
import os
import random
import re
import unicodedata

from api import api_of
from control import Refused
from dated import Dated
from federation import SLOW, Federation, check, main, wait_until
from page_server import page_of

SEED = int(os.environ.get("CHAPTERD_SEED", "1"))
STANDARD = {"id", "chapter", "seq", "updated", "name", "email", "city", "country", "kind", "status",
            "expires", "joined", "external_id", "phone", "notes", "language"}
REGIONS = {"hq": "", "fr": "Europe"}
KINDS = ["individual", "organization", "affiliate"]
STATUSES = ["active", "pending", "lapsed", "suspended", "left"]
# None is in the past, because a background job would then change the status.
DATES = ["2080-05-05", "2090-12-31", "2091-01-01", "2091-01-31", "2091-02-01"]
TAGS = ["board", "Board", "bénévole", "BÉNÉVOLE", "benevole", "board 2", "Ελλάς"]
# Own fields: each text with the value that it stands for.
MEANINGS = {
    "Dues": {"-20": -20, "-2.5": -2.5, "€-2": -2, "0": 0, "0,125": 0.125, "2": 2, "2.00": 2,
             "9.75": 9.75, "9,8": 9.8, "10": 10, "$25": 25, "25,50 €": 25.5, "900 USD": 900,
             "1,200": 1200, "1 200,50 EUR": 1200.5, "1.300,25": 1300.25,
             "$1,000,000.01": 1000000.01},
    "Born": {"31/01/1980": 19800131, "1.2.1980": 19800201, "02/01/1980": 19800102,
             "1980-01-15": 19800115, "09/12/1979": 19791209, "25-12-2001": 20011225},
}
VALUES = {
    "name": ["Zoé Durand", "zoe durand", "Émile Roy", "Emma Roy", "Ann O'Neill", "Ольга",
             "Club 2", "Club 10"],
    "city": ["Nîmes", "nimes", "Lyon", "Évry", "Zürich"],
    "country": ["FR", "BE", "SN"],
    "expires": DATES,
    "external_id": ["2", "10", "007", "M-2", "M-10", "m-9"],
    "notes": ["plan next\nyear", "Treasurer"],
    "Interests": ["IPv6", "DNS, IPv6", "Éthique", " "],
    **{field: list(meanings) for field, meanings in MEANINGS.items()},
}
SORTS = [*VALUES, "chapter", "kind", "status", "updated", "Nobody has this"]
SEARCHES = ["ipv6", "ROY em", "ann", "treasurer", "benevole", "nimes zoe", "durandn", "boardb",
            "ольга"]


def fold(text):
    return "".join(c for c in unicodedata.normalize("NFKD", text.casefold()) if c.isalnum())


def key_of(member, field):
    """Return something that sorts like the value, or None if the value is blank."""
    text = member.get(field, "").strip()
    if not text:
        return None
    if field in MEANINGS:
        return MEANINGS[field][text]
    parts = [part for part in re.split(r"(\d+)", text) if fold(part)]
    return sum(([(0, int(part))] if part.isdigit() else [(1, ord(c)) for c in fold(part)]
                for part in parts), [])


def tags_of(member):
    lists = [text for field, text in member.items() if field.lower() == "tags"]
    return [tag.strip() for tag in re.split("[,;]", ",".join(lists)) if tag.strip()]


def words_of(member):
    free = [text for field, text in member.items()
            if field == "notes" or (field not in STANDARD and field.lower() != "tags")]
    whole = [member.get(field, "") for field in ("name", "city", "external_id")]
    return [fold(word) for word in whole + " ".join(free + tags_of(member)).split()]


FILTERS = {
    "chapter": lambda member, code: member["chapter"] == code,
    "region": lambda member, region: REGIONS[member["chapter"]].lower() == region.lower(),
    "kind": lambda member, kind: member["kind"] == kind,
    "status": lambda member, status: member["status"] == status,
    "country": lambda member, country: member.get("country", "") == country.upper(),
    "tag": lambda member, tag: tag.strip().casefold() in map(str.casefold, tags_of(member)),
    "expires_from": lambda member, date: member.get("expires", "") >= date,
    "expires_to": lambda member, date: member.get("expires", "9") <= date,
    "search": lambda member, text: all(any(fold(word) in other for other in words_of(member))
                                       for word in text.split()),
}
CHOICES = {"chapter": list(REGIONS), "region": ["", "Europe", "EUROPE"], "kind": KINDS,
           "status": STATUSES, "country": ["FR", "be", ""], "tag": [*TAGS, " board ", "boar"],
           "expires_from": DATES[:3], "expires_to": DATES[2:], "search": SEARCHES}


def sort_by(members, field, descending=False):
    filled = [member for member in members if key_of(member, field) is not None]
    blank = [member for member in members if key_of(member, field) is None]
    return sorted(filled, key=lambda member: key_of(member, field), reverse=descending) + blank


def model(members, filters, sort, order):
    found = [m for m in members if all(FILTERS[name](m, filters[name]) for name in filters)]
    by_name = sort_by(sorted(found, key=lambda member: member["id"]), "name")
    field, descending = sort.removeprefix("-"), sort.startswith("-")
    keys = [key_of({field: value}, field) for value in order]

    def rank(member):
        key = key_of(member, field)
        if key is None or key not in keys:
            return len(keys)
        return -keys.index(key) if descending else keys.index(key)

    return sorted(sort_by(by_name, field, descending), key=rank)


def listed(node, **filters):
    page = node.ask("members.list", **filters)
    members = page["members"]
    while "cursor" in page:
        page = node.ask("members.list", cursor=page["cursor"], **filters)
        members += page["members"]
    return members


def random_fields(chance):
    fields = {field: chance.choice(values) for field, values in VALUES.items()
              if field == "name" or chance.random() < 0.7}
    tags = chance.choice([", ", ";", " ,, "]).join(chance.sample(TAGS, chance.randrange(4)))
    return {**fields, "kind": chance.choice(KINDS), "status": chance.choice(STATUSES),
            **({chance.choice(["tags", "Tags"]): tags} if tags else {})}


def put(node, *members):
    ops = [{"op": "put", "fields": fields, "again": True} for fields in members]
    results = node.ask("members.apply", ops=ops)["results"]
    check(all(result["ok"] for result in results), results)
    return [result["id"] for result in results]


def import_some(node, chance):
    path = os.path.join(node.federation.dir, "list.csv")
    with open(path, "w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([("name", "external_id", "Tags")] + [
            ("Imported %d" % chance.getrandbits(40), chance.getrandbits(40), chance.choice(TAGS))
            for _ in range(5)])
    node.ctl("import", path, "--apply")


def change_some(node, chance):
    """Add, edit and remove members.  Some edits touch only a field that is not shared."""
    put(node, *(random_fields(chance) for _ in range(25)))
    ids = [member["id"] for member in listed(node, chapter=node.code)]
    chance.shuffle(ids)
    ops = [{"op": "put", "id": ids.pop(), "fields": {field: chance.choice([*VALUES[field], None])}}
           for field in VALUES if field != "name"]
    ops += [{"op": "put", "id": ids.pop(), "fields": random_fields(chance)} for _ in range(5)]
    ops += [{"op": "remove", "id": ids.pop()} for _ in range(3)]
    ops = [{**op, "again": True} if op["op"] == "put" else op for op in ops]
    failed = node.ask("members.apply", ops=ops, confirm=True, brief=True)["failed"]
    check(failed == [], failed)


def check_requests(node, members, chance):
    for _ in range(60):
        names = chance.sample(list(CHOICES), chance.randrange(3))
        filters = {name: chance.choice(CHOICES[name]) for name in names}
        sort = chance.choice(["", "-"]) + chance.choice(SORTS)
        values = {**CHOICES, **VALUES}.get(sort.removeprefix("-"), [])
        order = chance.choices(values, k=chance.choice([0, 3])) if values else []
        wanted = model(members, filters, sort, order)
        offset = chance.choice([0, chance.randrange(len(wanted) + 2)])
        limit = chance.choice([1, 7, 1000])
        asked = {**filters, "sort": sort, "offset": offset, "limit": limit,
                 **({"order": order} if order else {})}
        case = "seed %d, at %s: %s" % (SEED, node.code, asked)
        page = node.ask("members.find", **asked)
        check(page["found"] == len(wanted) and page["complete"], (case, page["found"]))
        active = sum(member["status"] == "active" for member in wanted)
        check(page["active"] == active, (case, page["active"], active))
        pairs = list(itertools.zip_longest(page["members"], wanted[offset:offset + limit]))
        check(all(a == b for a, b in pairs), (case, [(a, b) for a, b in pairs if a != b][:2]))
        brief = node.ask("members.find", brief=True, **asked)
        check(brief["ids"] == [member["id"] for member in page["members"]], (case, brief))
        check("members" not in brief, case)
    for text in SEARCHES:
        check(listed(node, search=text) == [m for m in members if FILTERS["search"](m, text)], text)


def check_facets(node, members, **arguments):
    def counted(key, names_of):
        counts = collections.Counter(name for member in members for name in set(names_of(member)))
        return [{key: name, "count": counts[name]}
                for name in sorted(counts, key=lambda n: (-counts[n], n))]

    tags = sorted((tag for member in members for tag in tags_of(member)), reverse=True)
    spellings = {tag.casefold(): tag for tag in tags}
    facets = node.ask("members.facets", **arguments)
    check(facets == {
        "complete": True,
        "countries": counted("country", lambda m: [m["country"]] if "country" in m else []),
        "fields": counted("field", lambda m: [n for n in m if n not in STANDARD and m[n].strip()]),
        "tags": counted("tag", lambda m: [spellings[tag.casefold()] for tag in tags_of(m)]),
    }, "seed %d, at %s: %s" % (SEED, node.code, facets))


def test_against_a_model():
    """HQ sees the chapter's dues, but none of its other custom fields."""
    chance = random.Random(SEED)
    with Federation() as f:
        fr = f.join("fr", token=f.invite("fr", "--region", REGIONS["fr"]))
        fr.ask("tiers.set", fields={"Dues": "hq"})
        for round_number in range(4):
            for node in (f.hq, fr):
                if round_number == 1:
                    import_some(node, chance)
                change_some(node, chance)
                if round_number == 2:
                    erased = chance.choice(listed(node, chapter=node.code))
                    node.ask("members.erase", id=erased["id"])
            f.agree()
            f.hq_has_all()
            for node in (f.hq, fr):
                members = listed(node)
                check_requests(node, members, chance)
                check_facets(node, members)
                check_facets(node, [m for m in members if m["chapter"] == "fr"], chapter="fr")
        check(fr.ask("members.find", chapter="fr", search="ipv6")["found"] > 0, "a custom field")
        check(f.hq.ask("members.find", chapter="fr", search="ipv6")["found"] == 0, "not at HQ")
        undated = sum("expires" not in member for member in listed(f.hq, chapter="fr"))
        seen, = f.hq.ask("members.find", expires_to=DATES[0])["dates_seen"]
        check((seen["chapter"], seen["undated"]) == ("fr", undated), seen)


def test_dates_with_the_month_first():
    with Federation() as f:
        dates = ["01/02/2020", "01/31/2020", "02/01/2020", "12/01/2020"]
        put(f.hq, *({"name": "N", "Paid": date, "tags": "clear" if "31" in date else "unclear"}
                    for date in dates))
        for filters, wanted in (({}, dates), ({"tag": "unclear"}, dates[:1] + dates[2:])):
            found = f.hq.ask("members.find", sort="Paid", **filters)["members"]
            check([member["Paid"] for member in found] == wanted, found)


def test_last_names():
    names = ["Zoe Abel", "Ben Baker Jr.", "Cole, Yan", "Dairy Union", "Al van Eck (Treasurer)",
             "Fox",
             "Ana Gil Ruiz", "Bo Hill", "Cy Hill III", "Al Young", "山田 花子", "田中 一郎"]
    with Federation() as f:
        for name in reversed(names):
            f.hq.add(name=name, **{"Dairy Union": {"kind": "organization"},
                                   "Ana Gil Ruiz": {"Apellidos": "Gil Ruiz"}}.get(name, {}))

        def order(sort):
            return [x["name"]
                    for x in f.hq.ask("members.find", sort=sort, by="last_name")["members"]]

        check(order("Apellidos") == names, order("Apellidos"))
        check(order("name") == names[:6] + names[7:9] + names[6:7] + names[9:], order("name"))
        check(order("-name")[2:4] == ["Al Young", "Ana Gil Ruiz"], order("-name"))
        with page_of(f.hq) as page:
            page.enter()
            check(page.ask("members.facets")[1]["last_names"] == "Apellidos",
                  "the field is not known")


def test_custom_field_filter():
    groups = ["A+", " a+ ", "A-", "Éveil", "éVEIL", "x" * 101, " ", None]
    with Federation() as f:
        for at, group in enumerate(groups):
            f.hq.add(name=str(at), **({"Group": group} if group else {}))
        for value, wanted in (("A+", "01"), ("A-", "2"), ("A", ""), ("ÉVEIL", "34"), ("", "67")):
            found = f.hq.ask("members.find", fields={"Group": value})["members"]
            check("".join(x["name"] for x in found) == wanted, "%r selects %s" % (value, found))
        values = f.hq.ask("members.facets", name="Group")["values"]
        check([(x["value"], x["count"]) for x in values] == [("A+", 2), ("Éveil", 2), ("A-", 1)],
              values)


def test_class_filter():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.all_have_roster([fr, lu])
        f.hq.ctl("classes", "set", "student=no-vote", "senior=vote", "fellow=vote")
        f.agree()
        for name, status, of in (("A", "active", "student"), ("B", "lapsed", "student"),
                                 ("C", "active", "fellow")):
            fr.add(name=name, status=status, member_class=of)
        fr.add(name="D")
        lu.add(name="E")
        f.hq.ctl("classes", "set", "fellow=")
        f.agree()
        f.hq_has_all()
        count = ("members", "count", "--chapter", "fr", "--by", "class")
        for node, name, wanted in ((fr, "student", "AB"), (fr, "none", "CD"),
                                   (f.hq, "student", "AB"),
                                   (f.hq, "none", "CDE"), (lu, "student", ""), (lu, "none", "E")):
            for members in (node.json("members", "list", "--class", name),
                            node.ask("members.find", **{"class": name})["members"]):
                check("".join(x["name"] for x in members) == wanted, (node.code, name, members))
        for node in (fr, f.hq):
            rows = node.json(*count)
            check({x["key"]: x["memberships"] for x in rows} ==
                  {"none": 2, "senior": 0, "student": 1}, rows)
        for node, words in ((lu, count),
                            (lu, ("members", "list", "--chapter", "fr", "--class", "none")),
                            (fr, ("members", "list", "--class", "fellow"))):
            code, out, error = node.ctl(*words, check=False)
            check(code != 0 and out == "" and "class" in error, (words, code, out, error))
        with api_of(fr) as api:
            check([x["name"] for x in api.get("/members?class=student")["members"]] == ["A", "B"],
                  "the API")
            api.expect(400, "GET", "/members?class=none&chapter=lu")


def test_position():
    with Federation() as f:
        def position():
            return f.hq.ask("members.find", brief=True)["position"]

        first, second = put(f.hq, {"name": "Ada"}, {"name": "Bea"})
        seen = [position()]
        check(position() == seen[0], "it stays while nothing changes")
        for op in ({"op": "put", "id": first, "fields": {"tags": "board"}},
                   {"op": "remove", "id": second}, {"op": "put", "fields": {"name": "Cy"}}):
            f.hq.apply([op])
            seen.append(position())
        f.hq.stop()
        f.hq.start()
        seen.append(position())
        check(len(set(seen)) == len(seen), seen)


def check_limits_through_the_web_server(page, count, facets):
    page.enter()
    check(page.ask("members.facets", chapter="hq") == (200, facets), "the same facets")
    first, rest = (page.ask("members.find", brief=True, offset=at)[1] for at in (0, 20000))
    check(len(first["ids"]) == 20000 and len({*first["ids"], *rest["ids"]}) == count, "all ids")
    _, last = page.ask("members.find", sort="-name", offset=count - 2, region="",
                       kind="individual", country="", order=["N 7"])
    check([member["name"] for member in last["members"]] == ["N 1", "N 0"], last)
    check("cut" not in last, "a whole page")


def test_limits():
    """A partial result always says so."""
    count = 20100
    with Federation() as f:
        for start in range(0, count, 2010):
            put(f.hq, *({"name": "N %d" % n, "tags": "t%d" % n}
                        for n in range(start, start + 2010)))
        early = f.hq.ask("members.find", brief=True, wait_ms=0)
        check(not early["complete"] and early["ids"] == [] and "position" not in early, early)
        f.hq.stop()
        f.hq.start()
        check(not f.hq.ask("members.facets", wait_ms=0)["complete"], "the facets are partial too")
        facets = f.hq.ask("members.facets", seconds=60)
        check(len(facets["tags"]) == 1000 and facets["tags_cut"], "a cut list")
        check("fields_cut" not in facets, "a whole list")
        with page_of(f.hq) as page:
            check_limits_through_the_web_server(page, count, facets)
        check(f.hq.ask("members.find", offset=2 ** 64 - 1)["members"] == [], "beyond the end")
        put(f.hq, *({"name": "Long", "notes": "x" * 8000} for _ in range(200)))
        long = f.hq.ask("members.find", search="long", limit=200)
        check(long["cut"] and 0 < len(long["members"]) < long["found"], "a cut page")


def test_bad_arguments():
    with Federation() as f:
        for arguments, words in (
                ({"sort": ""}, "cannot be sorted"), ({"sort": "-"}, "cannot be sorted"),
                ({"sort": "id"}, 'sorted by "id"'), ({"sort": "x" * 65}, "cannot be sorted"),
                ({"order": ["FR", 1]}, "1000 texts"), ({"order": ["FR"] * 1001}, "1000 texts"),
                ({"offset": -1}, '"offset" must be a number'), ({"kind": "person"}, "not a kind"),
                ({"country": "France"}, "not a country code"),
                ({"region": "Mars"}, 'in the region "Mars"'),
                ({"by": "id"}, "last_name"), ({"fields": {}}, "one custom field"),
                ({"fields": {"city": "Lyon"}}, "one custom field"),
                ({"fields": {"a": 1}}, "with a text"),
                ({"fields": {"a": "1", "b": "2"}}, "one custom field"),
                ({"tag": "a,b"}, "not a tag"), ({"tag": " "}, "not a tag"),
                ({"expires_to": "31/01/2027"}, '"expires_to" must be a date'),
                ({"expires_from": "2027-02-01", "expires_to": "2027-01-31"}, "is later than")):
            try:
                answer = f.hq.control.ask("members.find", 10 * SLOW, **arguments)
            except Refused as refused:
                answer = refused.error
            check(words in answer, (arguments, answer))


def test_history_expires_before_it_is_indexed():
    """The index learns from the history of an edit that only this chapter can see."""
    with Dated() as f:
        fr = f.join("fr", start=False)
        with open(os.path.join(fr.dir, "chapterd.conf"), "a") as file:
            file.write("history_days = 0\n")
        fr.start().wait_roster()
        member = fr.add(name="Ada")["id"]
        check(fr.ask("members.find", search="zebra")["found"] == 0, "before the edit")
        fr.apply([{"op": "put", "id": member, "fields": {"notes": "zebra"}}])
        now = datetime.datetime(2031, 6, 20, 12)

        def has_expired():
            nonlocal now
            now += datetime.timedelta(minutes=20)
            f.pass_to(str(now))
            fr.ask("members.find", chapter="hq")  # keeps the whole index in memory
            return not fr.ask("members.history", id=member)["changes"]

        wait_until(has_expired, 120, "the history is deleted", 0.25)
        check(fr.ask("members.find", search="zebra")["found"] == 1, "the edit is not found")


if __name__ == "__main__":
    main(test_against_a_model, test_dates_with_the_month_first, test_position, test_limits,
         test_last_names, test_custom_field_filter, test_class_filter,
         test_bad_arguments,
         test_history_expires_before_it_is_indexed)
