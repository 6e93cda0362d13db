# SPDX-License-Identifier: MPL-2.0
"""The way back: of an import, of its undo, and of a member's removal."""

import json
import os
import shutil

from erase_reach_test import remains, when_done
from erase_test import files_hold
from federation import MENDED, Federation, check, main, wait_until

OK, FAILED, USAGE, UNREACHABLE, DIFFERENCES = range(5)

FIRST = """external_id,name,email,city,phone,diet
1,Ann,ann@x.example,Lyon,01,vegan
2,Bob,bob@x.example,Paris,02,
3,Cid,cid@x.example,Nice,03,
"""
SECOND = """external_id,name,email,city,phone,diet
1,Anne,anne@x.example,Metz,01,
2,Bob,bob@x.example,Brest,22,fish
4,Dan,dan@x.example,Lille,04,
5,Eve,eve@x.example,Tours,05,
"""


def write(federation, name, text):
    path = os.path.join(federation.dir, name)
    with open(path, "w") as file:
        file.write(text)
    return path


def people(node):
    """Name -> what people see of a member.  One who is being recovered has none for a moment."""
    return {m.get("name"): {k: v for k, v in m.items() if k not in ("seq", "updated")}
            for m in node.json("members", "list")}


def take(node, path, code=OK):
    """The number of the import."""
    got, out, err = node.ctl("--json", "import", path, "--apply", check=False)
    check(got == code, "exit %d: %s%s" % (got, out, err))
    return json.loads(out)["import_id"]


def undo(node, number, code=OK):
    """Undo an import, and check that a dry run has foretold the result."""
    def run(*options):
        got, out, err = node.ctl("--json", "import", "undo", str(number), *options, check=False)
        check(got == code, "exit %d: %s%s" % (got, out, err))
        return json.loads(out)

    before = people(node), node.json("import", "list")
    dry = run("--dry-run")
    check((people(node), node.json("import", "list")) == before, "the dry run changed something")
    real = run()
    check(dry == {**real, "import": None}, "the dry run says %.600s, the undo %.600s" % (dry, real))
    return real


def state(node, number):
    return [x["state"] for x in node.json("import", "list") if x["import"] == number][0]


def two_imports(f, node):
    """The numbers, and the members before the second."""
    first = take(node, write(f, "first.csv", FIRST))
    before = people(node)
    second = take(node, write(f, "second.csv", SECOND))
    check(set(people(node)) == {"Anne", "Bob", "Cid", "Dan", "Eve"}, people(node))
    return first, second, before


def test_there_and_back():
    with Federation() as f:
        fr = f.join("fr")
        first, second, before = two_imports(f, fr)
        after = people(fr)
        listed = fr.json("import", "list")
        check([(i["import"], i["file"], i["added"], i["changed"]) for i in listed] ==
              [(second, "second.csv", 2, 2), (first, "first.csv", 3, 0)], listed)
        result = undo(fr, second)
        check(result["done"] == 4 and result["left"] == [], result)
        check(people(fr) == before, people(fr))
        # the undo is an import, too
        again = undo(fr, result["import"])
        check(people(fr) == after, people(fr))
        check(undo(fr, second)["done"] == 4 and people(fr) == before, people(fr))
        check(undo(fr, second)["done"] == 0 and people(fr) == before, "twice")
        check(fr.json("import", "list")[0]["undoes"] == second, fr.json("import", "list"))
        check(again["import"] != result["import"], again)
        check(undo(fr, first)["done"] == 3 and people(fr) == {}, people(fr))
        check(fr.ctl("import", "undo", "99", check=False)[0] == FAILED, "no such import")
        f.agree()
        f.verify_all()


def test_the_same_file_twice_is_no_import():
    with Federation() as f:
        path = write(f, "first.csv", FIRST)
        check(take(f.hq, path) == 1, "the first")
        check(take(f.hq, path) is None, "nothing was changed")
        check(len(f.hq.json("import", "list")) == 1, f.hq.json("import", "list"))


def test_what_was_changed_since_stays():
    with Federation() as f:
        _, second, before = two_imports(f, f.hq)
        now = people(f.hq)
        f.hq.ctl("members", "edit", now["Anne"]["id"], "city=Arles")
        f.hq.ctl("members", "edit", now["Dan"]["id"], "phone=44")
        f.hq.ctl("members", "remove", now["Bob"]["id"])
        result = undo(f.hq, second, DIFFERENCES)
        left = {(l["name"], l["field"]): (l["now"], l["before"]) for l in result["left"]}
        check(left == {("Anne", "city"): ("Arles", "Lyon"), ("Dan", None): (None, None),
                       ("Bob", None): (None, None)}, result)
        now = people(f.hq)
        check(set(now) == {"Ann", "Cid", "Dan"}, now)
        check(now["Ann"] == dict(before["Ann"], city="Arles"), now)
        code, out, _ = f.hq.ctl("import", "undo", str(second), check=False)
        check(code == DIFFERENCES and "city was changed after the import" in out and
              "now: Arles" in out and "before the import: Lyon" in out, out)


def test_members_who_were_changed_twice():
    with Federation() as f:
        hq = f.hq
        ann, bob = (hq.add(name=name, external_id=name[0])["id"] for name in ("Ann", "Bob"))
        before = people(hq)
        listed = {"import": hq.ask("import.begin", file="list.csv")["import"]}
        number = listed["import"]

        def put(member, **fields):
            op = {"op": "put", "fields": fields, **({"id": member} if member else {})}
            result, = hq.ask("members.apply", ops=[op], **listed)["results"]
            check(result["ok"], result)
            return result["id"]

        put(put(None, name="Cid"), city="Nice")
        put(ann, external_id="B")
        put(bob, external_id="A")
        result = undo(hq, number)
        check((result["done"], result["removed"]) == (3, 1) and people(hq) == before, result)
        check(state(hq, number) == "undone", "the state after a whole undo")
        check(undo(hq, result["import"])["done"] == 3, "the redo")

        number = take(hq, write(f, "new.csv", "name,email\nDan,d@x.example\nEve,e@x.example\n"))
        dan, eve = (people(hq)[name]["id"] for name in ("Dan", "Eve"))
        for member in (dan, eve):
            hq.ctl("members", "edit", member, "city=Metz")
        check(undo(hq, number, DIFFERENCES)["done"] == 0 and state(hq, number) == "done",
              "an import of which nothing was undone")
        hq.apply([{"op": "put", "id": dan, "fields": {"city": None}}])
        check(undo(hq, number, DIFFERENCES)["removed"] == 1 and state(hq, number) == "partly-undone",
              "an import of which one member stays")


def test_killed_between_and_in_the_midst():
    """Whatever was done when the daemon or chapterctl died: the same undo does the rest."""
    count = 6000
    with Federation() as f:
        rows = "".join("%d,N%d,n%d@x.example\n" % (n, n, n) for n in range(count))
        number = take(f.hq, write(f, "many.csv", "external_id,name,email\n" + rows))
        f.hq.kill()
        f.hq.start()
        check(f.hq.json("counts")["memberships"] == count, "after a kill")
        page = f.hq.ask("import.undo", **{"import": number})  # one page, and then nobody asks on
        check(0 < page["done"] < count and "cursor" in page, page)
        f.hq.kill()
        f.hq.start()
        check(f.hq.json("counts")["memberships"] == count - page["done"], "what was told is done")
        result = undo(f.hq, number)
        check(result["done"] == count - page["done"] and result["import"] == page["import"], result)
        check(f.hq.json("counts")["memberships"] == 0, "all")
        check(undo(f.hq, result["import"])["done"] == count, "and back, both parts")
        check(f.hq.json("counts")["memberships"] == count, "all are there")


def test_erased_people_do_not_come_back():
    with Federation() as f:
        _, second, _ = two_imports(f, f.hq)
        now = people(f.hq)
        gone = undo(f.hq, second)["import"]  # removes Dan and Eve
        f.hq.ctl("members", "erase", now["Dan"]["id"], "--wait", "60")
        f.hq.ctl("members", "erase", now["Anne"]["id"], "--wait", "60")
        undo(f.hq, gone)
        check(set(people(f.hq)) == {"Bob", "Cid", "Eve"}, people(f.hq))
        code, _, err = f.hq.ctl("members", "restore", now["Dan"]["id"], check=False)
        check(code == FAILED and "erased" in err, err)
        f.hq.stop()
        with open(os.path.join(f.hq.dir, "db", "data.mdb"), "rb") as file:
            data = file.read()
        check(b"bob@x.example" in data, "others are there")
        for text in (b"dan@x.example", b"anne@x.example", b"ann@x.example", b"Metz"):
            check(text not in data, text)


def import_twice(f):
    """Import a list, undo that and import it again.  Return the undo and both sets of ids."""
    path = write(f, "list.csv", "external_id,name,email,city\n1,Ann Numbered,,Lyon\n"
                 ",Bob Kept,bob@x.example,Metz\n,Rob Absorbed,rob@x.example,Nice\n,Cid,,Arles\n")
    number = take(f.hq, path)
    old = {name[:3]: member["id"] for name, member in people(f.hq).items()}
    undone = undo(f.hq, number)["import"]
    take(f.hq, path)
    return undone, old, {name[:3]: member["id"] for name, member in people(f.hq).items()}


def erase(node, member):
    """Return the ids of the possible duplicates that the report lists."""
    result = when_done(node, member)
    left = [remain["id"] for remain in remains(result, "duplicate")]
    check(result["clean"] == (not left), result)
    return left


def test_a_redo_after_a_second_import():
    with Federation() as f:
        undone, old, _ = import_twice(f)
        result = undo(f.hq, undone, DIFFERENCES)
        check(result["done"] == 0 and len(result["left"]) == 4, result)
        f.hq.ctl("members", "restore", old["Cid"])

        number = f.hq.ask("import.begin", file="namesakes.csv")["import"]
        f.hq.ask("members.apply", ops=[{"op": "put", "fields": {"name": "Cid"}}] * 2,
                 **{"import": number})
        check(undo(f.hq, undo(f.hq, number)["import"])["done"] == 2, "known namesakes come back")


def test_removed_copies_are_erased():
    with Federation() as f:
        _, _, new = import_twice(f)
        f.hq.ctl("members", "merge", new["Bob"], new["Rob"])
        check(erase(f.hq, new["Ann"]) == erase(f.hq, new["Bob"]) == [], "nothing is listed")
        held = [word for word in (b"Numbered", b"bob@x", b"Absorbed") if files_hold(f.hq, word)]
        check(not held, held)


def test_doubtful_copies_are_reported():
    with Federation() as f:
        _, old, new = import_twice(f)
        check(erase(f.hq, old["Bob"]) == [new["Bob"]] and "Bob Kept" in people(f.hq), "a member")
        check(erase(f.hq, new["Cid"]) == [old["Cid"]], "a name alone proves nothing")
        check(erase(f.hq, old["Cid"]) == erase(f.hq, new["Cid"]) == [], "the remedy works")
        f.hq.ctl("members", "edit", new["Rob"], "email=other@x.example")
        check(erase(f.hq, new["Rob"]) == [old["Rob"]], "only an older version matches")


def test_other_people_are_not_erased():
    with Federation() as f:
        others = []
        for fields in ({"name": "Daniela Roy", "email": "roy@x.example"},
                       {"name": "Daniel Roy", "email": "other@x.example"},
                       {"name": "Daniel Roy", "external_id": "2"},
                       {"name": "Daniel Roth", "external_id": "1"}):
            others.append(f.hq.add(**fields)["id"])
            f.hq.ctl("members", "remove", others[-1])
        member = f.hq.add(name="Daniel Roy", email="roy@x.example", external_id="1")["id"]
        check(erase(f.hq, member) == [], "nobody else is listed")
        removed = {member["id"] for member in f.hq.json("members", "list", "--removed")}
        check(removed == set(others), (removed, others))


def test_a_restored_copy_has_it():
    """Imports that the copy knows can be undone there; of later ones nothing is listed."""
    with Federation() as f:
        fr = f.join("fr")
        first, second, before = two_imports(f, fr)
        kind = {"header": "0a1b"}
        fr.ask("map.put", map=["phone = Tél."], **kind)
        take(fr, write(f, "doubt.csv", "name,email\nCid,other@x.example\n"), DIFFERENCES)
        backup = os.path.join(f.dir, "backup")
        fr.ctl("backup", backup)
        take(fr, write(f, "third.csv", "external_id,name\n9,Ida\n"))
        f.hq_has_all()
        fr.stop()
        shutil.move(fr.dir, fr.dir + ".lost")
        f.daemon("restore", backup, "--dir", fr.dir)
        fr.start()
        wait_until(lambda: "Ida" in people(fr) and fr.status()["node"]["state"] == "ok", 30,
                   "it has recovered")
        check([i["import"] for i in fr.json("import", "list")] == [second, first], "imports")
        check(undo(fr, second)["done"] == 4, "undone")
        now = people(fr)
        now.pop("Ida")
        check(now == before, now)
        check([r["fields"]["name"] for r in fr.json("import", "review")] == ["Cid"], "reviews")
        check(fr.ask("map.get", **kind)["map"] == ["phone = Tél."], "maps")


def test_a_removed_member_comes_back():
    with Federation() as f:
        fr = f.join("fr")
        take(fr, write(f, "first.csv", FIRST))
        before = people(fr)
        member = before["Ann"]["id"]
        code, _, err = fr.ctl("members", "restore", member, check=False)
        check(code == FAILED and "has not been removed" in err, err)
        fr.ctl("members", "remove", member)
        check("Ann" not in people(fr), "removed")
        fr.ctl("members", "restore", member)
        check(people(fr) == before, people(fr))  # also what never left the chapter
        f.agree()
        f.verify_all()
        check(f.hq.json("members", "show", member)["status"] == "active", "at HQ")


def test_many_new_members():
    """Their history is stored in ranges, which must behave like one entry for each change."""
    def changes(name):
        shown = fr.json("members", "history", ids[name])
        return [(change["op"], change["import"]) for change in shown["changes"]]

    count = 3000
    with Federation() as f:
        fr = f.join("fr")
        data = os.path.join(fr.dir, "db", "data.mdb")
        number = take(fr, write(f, "many.csv", "name,email,phone\n" + "".join(
            "M%d,m%d@x.example,01 %08d\n" % (n, n, n) for n in range(count))))
        fr.kill()
        fr.start()
        wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "fr may write")
        ids = {name: member["id"] for name, member in people(fr).items()}
        fr.ctl("members", "edit", ids["M10"], "phone=02")  # takes no sequence number
        fr.ctl("members", "edit", ids["M11"], "name=Edited")
        fr.ctl("members", "edit", ids["M12"], "name=Edited back")
        fr.ctl("members", "edit", ids["M12"], "name=M12")
        fr.apply([{"op": "remove", "id": ids["M13"]}])

        def holds(name):
            with open(data, "rb") as file:
                return bytes.fromhex(ids[name].replace("-", "")) in file.read()

        fr.ask("members.erase", id=ids["M0"])  # the first id of a range is stored in full
        fr.ask("members.erase", id=ids["M14"])
        wait_until(lambda: not holds("M0") and not holds("M14"), 2 * MENDED, "purged", 0.1)
        with open(data, "rb") as file:
            check(file.read().count(b"uid ") < count / 2, "the author is stored for each member")
        check(changes("M15") == changes("M1") == [("add", number)], changes("M15"))
        check(changes("M10") == [("edit", None), ("add", number)], changes("M10"))
        check(changes("M13") == [("remove", None), ("add", number)], changes("M13"))

        fr.ctl("tiers", "set", "phone=hq")
        f.agree()
        backup = os.path.join(f.dir, "backup")
        fr.ctl("backup", backup)
        fr.ctl("members", "edit", ids["M16"], "name=Edited after the backup")
        f.hq_has_all()
        fr.stop()
        shutil.rmtree(fr.dir)
        f.daemon("restore", backup, "--dir", fr.dir)
        fr.start()
        wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "fr has recovered")
        result = undo(fr, number, DIFFERENCES)
        check(result["done"] == count - 6 and len(result["left"]) == 3, result)
        check(set(people(fr)) == {"M10", "Edited", "Edited after the backup"}, people(fr))


if __name__ == "__main__":
    main(test_there_and_back, test_the_same_file_twice_is_no_import,
         test_what_was_changed_since_stays, test_killed_between_and_in_the_midst,
         test_erased_people_do_not_come_back, test_a_restored_copy_has_it,
         test_a_removed_member_comes_back, test_many_new_members,
         test_members_who_were_changed_twice, test_a_redo_after_a_second_import,
         test_removed_copies_are_erased, test_doubtful_copies_are_reported,
         test_other_people_are_not_erased)
