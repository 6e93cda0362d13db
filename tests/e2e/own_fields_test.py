# SPDX-License-Identifier: MPL-2.0
"""A user's own field keeps working although a feature that is not in use has the same name."""

from api import add, api_of, equal
from applying import becomes, linked, record
from classes_test import import_text, is_refused
from federation import BIN, Federation, check, main
from former import OLDEST, former_programs
from gate_test import ANN, BOB, imported, person
from mirror_test import load, mirror, named, roster

FIRST = {"mirrored": "yes", "member_class": "gold", "applies_to": "newsletter", "hq_link": "home"}
SECOND = {"mirrored": "2024", "member_class": "Silver B", "applies_to": "lu et approuve",
          "hq_link": "extra"}


def own_fields(member):
    return {name: member[name] for name in FIRST if name in member}


def test_custom_until_the_feature_is_used():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        for node in (f.hq, fr):
            ann = add(node, **person(ANN, **FIRST))
            imported(node, [person(BOB, **SECOND)])
            equal([own_fields(named(node, name)) for name in (ANN, BOB)], [FIRST, SECOND])
            node.ctl("members", "edit", ann, *(f"{name}={text}" for name, text in SECOND.items()))
            imported(node, [person(BOB, **FIRST)])
            equal([own_fields(named(node, name)) for name in (ANN, BOB)], [SECOND, FIRST])
        equal([x["name"] for x in fr.json("members", "list", "--search", "silver")], [ANN])
        f.hq_has_all()
        bob = named(fr, BOB)["id"]
        equal(own_fields(record(f.hq, bob)), {})
        fr.ctl("tiers", "set", "member_class=federation")
        f.agree()
        becomes(lu, bob, member_class="gold")

        f.hq.ctl("classes", "set", "gold=vote")
        becomes(lu, bob, member_class=None)
        becomes(f.hq, bob, member_class="gold")
        is_refused(fr, "HQ has declared", "members", "edit", bob, "member_class=bronze")
        imported(f.hq, [person("Cid Roy", applies_to="lu")])
        linked(lu, named(f.hq, "Cid Roy")["id"])
        is_refused(f.hq, "not the code", "members", "add", "name=Dee", "applies_to=newsletter")


def test_a_mirror_has_its_own_mark():
    with Federation() as f:
        hq, rows = f.hq, roster(3, mirrored="yes")
        ann = add(hq, **person(ANN, mirrored="yes"))
        mirror(hq, rows)
        hq.kill()
        hq.start()
        mirror(hq, [{**row, "mirrored": "weekly"} for row in rows[1:]])
        equal([named(hq, rows[0]["name"]), named(hq, rows[1]["name"])["mirrored"]],
              [None, "weekly"])
        for name in ("chapterd:mirrored", "chapterd:other"):
            is_refused(hq, "set automatically", "members", "edit", ann, name + "=yes")
        exported = hq.ctl("export")[1]
        import_text(hq, exported)
        equal(hq.ctl("export")[1], exported)


def test_the_mark_has_one_name():
    with Federation() as f, api_of(hq := f.hq) as api:
        mirror(hq, roster(1))
        listed, = hq.json("members", "list")
        path = "/members/" + listed["id"]
        saved = api.expect(200, "PATCH", path, api.get(path))
        for member in (listed, *hq.json("export"), hq.json("members", "show", listed["id"]),
                       *api.get("/members")["members"], saved["member"],
                       api.get("/changes")["changes"][-1]["member"]):
            equal([name for name in member if "mirror" in name], ["chapterd:mirrored"])
        is_refused(hq, "expected value", "members", "edit", listed["id"], "city=Lyon",
                   "--expect", "mirrored=yes")
        saved = api.expect(200, "PATCH", path, {**api.get(path), "mirrored": "yes"})
        equal(saved["member"]["mirrored"], "yes")


def test_marks_under_the_old_name_hold():
    former = former_programs(OLDEST)
    if former is None:
        return
    with Federation().using(former) as f:
        hq, rows = f.hq, roster(3, Newsletter="no")
        add(hq, **{name: rows[0][name] for name in ("name", "email")})
        mirror(hq, rows)
        load(hq, [person(ANN)], "--apply")
        add(hq, **person(BOB))
        hq.stop()
        hq.bin = BIN
        hq.start()
        load(hq, [{"name": x["name"], "email": x["email"]} for x in rows], "--absent=lapse",
             "--apply")
        equal([named(hq, name)["status"] for name in (ANN, BOB)], ["lapsed", "active"])
        equal(mirror(hq, rows)["changed"], 0)
        mirror(hq, [{**row, "Newsletter": "yes"} for row in rows[1:]])
        equal(named(hq, rows[0]["name"]), None)
        member = named(hq, rows[1]["name"])
        check("mail" not in member and member["mirrored"] == "yes", member)


if __name__ == "__main__":
    main(test_custom_until_the_feature_is_used, test_a_mirror_has_its_own_mark,
         test_the_mark_has_one_name, test_marks_under_the_old_name_hold)
