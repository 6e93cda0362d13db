# SPDX-License-Identifier: MPL-2.0
"""HQ's list of member classes, and the class of a single member."""

import os

from api import api_of, equal
from federation import MENDED, Federation, check, main, wait_until


def declared(node):
    return {row["name"]: row["votes"] for row in node.json("classes")}


def is_refused(node, words, *args):
    code, _, error = node.ctl(*args, check=False)
    check(code != 0 and words in " ".join(error.split()), "%s: %d, %s" % (args, code, error))


def test_the_list():
    with Federation() as f:
        fr = f.join("fr")
        check(declared(f.hq) == {} and "no classes" in f.hq.ctl("classes")[2], "none at first")
        f.hq.ctl("classes", "set", "student=vote", "fellow=vote")
        f.hq.ctl("classes", "set", "student=no-vote", "senior=vote", "fellow=", "unknown=")
        wanted = {"senior": True, "student": False}
        f.agree()
        check(declared(fr) == declared(f.hq) == wanted, str(declared(fr)))

        is_refused(fr, "only HQ", "classes", "set", "fellow=vote")
        for name in ("none", "chapter", "affiliate", "None", "a\x01b"):
            is_refused(f.hq, "cannot be the name", "classes", "set", "b=vote", name + "=vote")
        is_refused(f.hq, "must be vote or no-vote", "classes", "set", "senior=", "student=yes")
        many = ["c%d=vote" % i for i in range(15)]
        is_refused(f.hq, "at most 16", "classes", "set", *many)
        check(declared(f.hq) == wanted, "a refused request changes nothing")
        f.hq.ctl("classes", "set", *many, "student=")
        f.agree()
        check(list(declared(fr)) == sorted(declared(f.hq)) and len(declared(fr)) == 16, "full")


def test_a_class_has_the_typed_name():
    with Federation() as f:
        fr = f.join("fr")
        names = ["Étudiant", "Honorary member", "Part-time student A", "Part-time student B",
                 "学生", "<25", ">25"]
        f.hq.ctl("classes", "set", "honorary-member=vote")
        f.hq.ctl("classes", "set", *(name + "=vote" for name in names))
        f.hq.ctl("classes", "set", "etudiant=no-vote", "<25=")
        names.remove("<25")
        f.agree()
        codes = {x["label"]: x["name"] for x in fr.json("classes")}
        equal(sorted(codes), sorted(names))
        import_text(fr, "name,status,member_class\n" + "".join(
            "Member %d,active,%s\n" % (at, name.upper()) for at, name in enumerate(names)))
        equal([x["member_class"] for x in fr.ask("members.find")["members"]],
              [codes[name] for name in names])


def add(node, name, *fields):
    return node.ctl("members", "add", "name=" + name, *fields)[1].split()[1]


def class_of(node, member):
    return node.json("members", "show", member).get("member_class")


def import_text(node, text, *answers):
    path = os.path.join(node.federation.dir, "list.csv")
    with open(path, "w") as file:
        file.write(text)
    node.ctl("import", path, "--apply", *("--answer=" + x for x in answers))


def test_a_members_class():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        ann = add(fr, "Ann", "zip=1")
        header = fr.ctl("export")[1].splitlines()[0]
        f.hq.ctl("classes", "set", "student=no-vote", "senior=vote")
        f.agree()
        is_refused(fr, "HQ has declared", "members", "add", "name=Bo", "member_class=Student")
        fr.ctl("members", "edit", ann, "member_class=student")
        f.agree()
        equal([class_of(node, ann) for node in (fr, f.hq, lu)], ["student", "student", None])
        for tier in ("federation", "chapter"):
            is_refused(fr, "HQ alone", "tiers", "set", "member_class=" + tier)

        exported = fr.ctl("export")[1]
        equal(exported.splitlines()[0], header + ",member_class")
        import_text(fr, exported.replace(",student", ",senior"), "accept = changes-wait")
        equal(class_of(fr, ann), "senior")
        import_text(fr, "Name,Member Class\nBo Lee,Gold\n", "own = Member Class",
                    "member_class = none")
        bo, = fr.json("members", "list", "--search", "Bo Lee")
        equal(fr.json("members", "show", bo["id"]).get("Member Class"), "Gold")
        import_text(fr, fr.ctl("export")[1].replace("Gold", "Silver"))
        equal(fr.json("members", "show", bo["id"]).get("Member Class"), "Silver")
        with api_of(fr) as api:
            path = "/members/" + ann
            equal(api.expect(422, "PATCH", path, {"member_class": "x"})["field"], "member_class")
            api.expect(200, "PATCH", path, {"member_class": "student"})
            equal(api.get(path)["member_class"], "student")


def test_a_dropped_class_stays():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.hq.ctl("classes", "set", "student=no-vote")
        f.agree()
        ann, twin = add(fr, "Ann", "member_class=student"), add(fr, "Ann B.")
        f.hq.ctl("classes", "set", "student=")
        f.agree()
        is_refused(fr, "HQ has declared", "members", "edit", twin, "member_class=student")
        fr.ctl("members", "edit", ann, "city=Lyon", "member_class=student")
        fr.ctl("members", "remove", ann)
        fr.ctl("members", "restore", ann)
        fr.ctl("members", "merge", twin, ann)
        equal(class_of(fr, twin), "student")

        preview = fr.ask("transfers.preview", id=twin, to="lu")["fields"]
        check("member_class" in [row["field"] for row in preview], preview)
        transfer = fr.json("members", "transfer", twin, "--to", "lu")["id"]
        wait_until(lambda: lu.ask("transfers.list")["transfers"], MENDED, "the offer arrives")
        lu.ctl("members", "transfers", "accept", transfer)
        arrived = wait_until(lambda: lu.json("members", "list", "--chapter", "lu"), MENDED,
                             "the member arrives")
        f.agree()
        equal(class_of(f.hq, arrived[0]["id"]), "student")


def test_an_earlier_custom_field():
    """An earlier version stored any text under this name, in the tier that the chapter chose."""
    with Federation() as f:
        fr = f.join("fr")
        fr.ctl("tiers", "set", "member_clasz=chapter")
        ann, bo, cy = (add(fr, "Member", "member_clasz=" + x)
                       for x in ("Gold A", "gold", "student"))
        fr.stop()
        with open(os.path.join(fr.dir, "db", "data.mdb"), "r+b") as file:
            renamed = file.read().replace(b"member_clasz", b"member_class")
            file.seek(0)
            file.write(renamed)
        fr.start()
        fr.ctl("members", "edit", ann, "city=Lyon", "member_class=Gold A")
        fr.ctl("members", "remove", ann)
        fr.ctl("members", "restore", ann)
        fr.ctl("members", "edit", bo, "country=FR")
        f.hq.ctl("classes", "set", "student=no-vote")
        wait_until(lambda: class_of(f.hq, cy) == "student", MENDED, "a class reaches HQ")
        f.agree()
        equal([class_of(fr, ann), class_of(fr, bo)], ["Gold A", "gold"])
        equal([class_of(f.hq, ann), class_of(f.hq, bo)], [None, None])


if __name__ == "__main__":
    main(test_a_class_has_the_typed_name,
         test_the_list, test_a_members_class, test_a_dropped_class_stays,
         test_an_earlier_custom_field)
