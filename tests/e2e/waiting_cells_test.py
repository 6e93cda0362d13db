# SPDX-License-Identifier: MPL-2.0
"""Cells that wait for a review: how they are shown and answered, and when they go."""

import json
import os

from api import api_of
from dated import Dated
from federation import MENDED, Failed, Federation, check, main, wait_until
from former import former_programs, restart
from questions_test import on_terminal
from support import equal, write
from waiting_cells import changes, waiting

FAILED, USAGE, REJECTS = 1, 2, 4
PAST, RUNS, LATER = "2020-12-31", "2090-12-31", "2091-12-31"


def address(name):
    return name.split()[0].lower() + "@example.org"


def give(node, header, rows, name="list.csv", *options):
    """Import {person: the cells after the name and the address}."""
    text = "name,email,%s\n" % header + "".join(
        "%s,%s,%s\n" % (person, address(person), cells) for person, cells in rows.items())
    code, out, err = node.ctl("--json", "import", write(node.federation, name, text), "--apply",
                              "--force", *options, check=False)
    check(code in (0, REJECTS), out + err)
    return json.loads(out)


def add(node, name, **fields):
    return node.json("members", "add", "name=" + name, "email=" + address(name),
                     *("%s=%s" % pair for pair in fields.items()))["id"]


def member(node, name):
    found, = [row for row in node.json("members", "list") if row["name"] == name]
    return found


def values(node, name, *fields):
    found = member(node, name)
    if "expires" not in found and any(field.endswith("life") for field in found):
        found["expires"] = "life"
    return [found.get(field) for field in fields]


def edit(node, name, *fields):
    node.ctl("members", "edit", member(node, name)["id"], *fields)


def review_of(node, name):
    found, = [review for review in changes(node) if review["member"]["name"] == name]
    return found


def answer(node, name, *words):
    return node.json("import", "review", review_of(node, name)["id"], *words)


def in_review(node):
    return sum(notice["values"]["count"] for notice in node.status()["notices"]
               if notice["code"] == "rows-in-review")


def test_one_answer_for_each_cell():
    with Federation() as f:
        hq = f.hq
        give(hq, "city,hat,coat", {"Ann Abel": "Lyon,,"}, "first.csv")
        edit(hq, "Ann Abel", "phone=555 0101")
        other = ("phone,city,shirt,size", {"Ann Abel": "555 0202,Metz,,"}, "other.csv")
        equal(give(hq, *other)["waiting"], 1)
        hq.kill()
        hq.start()
        review = review_of(hq, "Ann Abel")
        equal([review[key] for key in ("file", "row", "group")], ["other.csv", 2, "differs"])
        equal([(cell["field"], cell["listed"], cell["stored"], cell["stored_by"]["file"])
               for cell in review["cells"]],
              [("city", "Metz", "Lyon", "first.csv"), ("phone", "555 0202", "555 0101", None)])
        shown = hq.ctl("import", "review")[1]
        for text in ('"Metz"', '"Lyon", imported from first.csv', '"555 0101", set by',
                     "from other.csv, row 2", "import review differs accept"):
            check(text in shown, shown)
        equal(in_review(hq), 1)
        for *words, code in ("accept", "street", FAILED), ("accept", "", USAGE), ("new", FAILED):
            equal(hq.ctl("import", "review", review["id"], *words, check=False)[0], code)
        equal(hq.ctl("import", "review", "all", "accept", "city", check=False)[0], USAGE)
        equal(hq.json("import", "review", "all", "same")["answered"], 0)

        answer(hq, "Ann Abel", "reject", "phone")
        give(hq, *other)
        equal(waiting(hq), [{"city": "Metz"}])
        number = answer(hq, "Ann Abel", "accept", "city")["import"]
        equal((values(hq, "Ann Abel", "city", "phone"), in_review(hq)), (["Metz", "555 0101"], 0))
        equal(give(hq, *other)["waiting"], 0)
        hq.ctl("import", "undo", str(number))
        equal(values(hq, "Ann Abel", "city"), ["Lyon"])
        give(hq, *other)
        equal(waiting(hq), [{"city": "Metz"}])

        # The member gets the listed value, and then another one.
        edit(hq, "Ann Abel", "city=Metz")
        equal(in_review(hq), 0)
        edit(hq, "Ann Abel", "city=Nice")
        equal((give(hq, *other)["waiting"], values(hq, "Ann Abel", "city")), (0, ["Nice"]))


def test_an_accepted_value_is_stored_as_shown():
    with Federation() as f:
        hq = f.hq
        orders = [(), ("status", "expires"), ("expires", "status")]
        names = iter(["Ann Abel", "Bob Ito", "Cid Roy", "Dee Fox", "Eve Lund", "Fay Moss"])
        cases = [(next(names), end, order) for end in (RUNS, "life") for order in orders]
        for name, _, _ in cases:
            add(hq, name, status="left", expires=PAST)
        give(hq, "status,expires", {name: "active," + end for name, end, _ in cases})
        for name, end, order in cases:
            equal(review_of(hq, name)["fields"], {"status": "active", "expires": end})
            for field in [(field,) for field in order] or [()]:
                answer(hq, name, "accept", *field)
            equal((order, values(hq, name, "status", "expires")), (order, ["active", end]))

        header = "city,mail,expires,a,b"
        give(hq, header, {"Gus Hart": "Lyon,no,life,,"}, "own.csv", "--answer=nothing = a")
        for name, _, _ in cases:
            hq.ctl("members", "remove", member(hq, name)["id"], "--confirm")
        again = (header, {"Gus Hart": ",yes,%s,," % PAST}, "own.csv")
        give(hq, *again)
        review = review_of(hq, "Gus Hart")
        equal((review["group"], [(cell["reason"], cell["stored"]) for cell in review["cells"]]),
              ("subscribes", [("emptied", "Lyon"), ("shortens", "life"), ("subscribes", "no")]))
        hq.ctl("import", "review", "subscribes", "accept")
        for _ in range(2):
            city, mail, end = values(hq, "Gus Hart", "city", "mail", "expires")
            equal((city, mail == "no", end, waiting(hq)), (None, False, PAST, []))
            give(hq, *again)
        check(not any(field.endswith("life") for field in member(hq, "Gus Hart")), "the mark")


def test_one_answer_for_many_rows():
    with Federation() as f:
        hq = f.hq
        names = ["%s Roy%s" % (first, first.lower()) for first in (
            "Ann Bob Cid Dee Eve Fay Gus Hal Ida Jon Kim Lou").split()]
        give(hq, "city,hat,coat", dict.fromkeys(names, "Lyon,,"))
        wrong = ("city,a,b,c", dict.fromkeys(names, "Metz,,,"), "wrong.csv")
        give(hq, *wrong)
        shown = hq.ctl("import", "review")[1]
        check("12 rows wait" in shown and "and 2 more rows" in shown, shown)
        equal(hq.ctl("-v", "import", "review")[1].count('"Metz"'), 12)
        equal(hq.ctl("import", "review", "other.csv", "reject", check=False)[0], USAGE)
        equal(hq.json("import", "review", "wrong.csv", "reject"), {"answered": 12, "refused": 0})
        out = hq.ctl("import", os.path.join(f.dir, "wrong.csv"))[1]
        check(out.count("but the row gives") == 3 and "and 9 more cells" in out, out)

        path = write(f, "new.csv", "name,email,city,d,e,f\n" + "".join(
            "%s,%s,Nice,,,\n" % (name, address(name)) for name in names))
        out = hq.ctl("import", path, "--apply", check=False)[1]
        check("12 rows have cells that wait" in out, out)
        seen = review_of(hq, names[0])
        edit(hq, names[0], "city=Brest")
        try:
            hq.ask("review.answer", id=seen["id"], answer="accept", cells=seen["cells"])
            refused = False
        except Failed as error:
            refused = "has changed since it was shown" in str(error)
        check(refused, "an answer about another value")
        code, out, _ = hq.ctl("import", "review", seen["group"], "accept", check=False)
        check(code == REJECTS and "answered: 11, still waiting: 1" in out, out)
        equal([values(hq, name, "city") for name in names[:2]], [["Brest"], ["Nice"]])
        hq.ctl("import", "undo", str(max(item["import"] for item in hq.json("import", "list"))))
        equal({values(hq, name, "city")[0] for name in names[1:]}, {"Lyon"})
        offers = hq.ctl("completion", "offer", "--", "import", "review", "e")[1]
        equal(sorted(offers.replace(":", "").split()), ["earlier-value", "emptied"])


def test_at_a_terminal():
    with Federation() as f:
        hq = f.hq
        add(hq, "Ann Abel", status="left", expires=PAST, city="Lyon")
        for name in "Bob Ito", "Cid Roy":
            add(hq, name, city="Lyon")
        path = write(f, "list.csv", "name,email,city,expires\nAnn Abel,ann@example.org,Metz,%s\n"
                     "Bob Ito,bob@example.org,Metz,%s\nCid Roy,cid@example.org,Metz,%s\n"
                     % (RUNS, RUNS, RUNS))
        code, shown = on_terminal(["import", path, "--apply"], "2\n", node=hq)
        check(code == REJECTS and 'Bob Ito, city: "Lyon" -> "Metz"' in shown, shown)
        equal(on_terminal(["import", "review"], "4\n", "q\n", node=hq)[0], 0)
        equal(in_review(hq), 3)
        # Ann's city stays, and her end date and her status are taken.  Then the other group.
        code, shown = on_terminal(["import", "review"], "3\n", "x\n", "2\n", "1\n", "1\n", "1\n",
                                  node=hq)
        check(code == 0 and "no rows are waiting" in shown and "warning" not in shown, shown)
        equal(values(hq, "Ann Abel", "city", "expires", "status"), ["Lyon", RUNS, "active"])
        equal(values(hq, "Cid Roy", "city"), ["Metz"])


def test_cells_follow_their_member():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        names = ["Ann Abel", "Bob Ito", "Cid Roy", "Dee Fox", "Eve Lund"]
        ann, bob, cid, dee, eve = (add(hq, name, city="Lyon") for name in names)
        give(hq, "city", {name: "Town of " + name[:3] for name in names})
        equal(len(hq.json("members", "history", ann)["reviews"]), 1)
        hq.ctl("members", "remove", ann, "--confirm")
        hq.ctl("members", "erase", bob, "--wait", "60")
        f.agree()
        hq.ctl("members", "transfer", cid, "--to", "fr")
        wait_until(lambda: fr.json("members", "transfers"), MENDED, "the offer")
        fr.ctl("members", "transfers", "accept", "all")
        wait_until(lambda: in_review(hq) == 2, MENDED, "the cells go with the transfer")
        kept = hq.json("members", "add", "name=Dee Fox-Lee", "city=Nice")["id"]
        hq.ctl("members", "merge", kept, dee)
        equal(sorted((review["member"]["id"], review["fields"]["city"]) for review in changes(hq)),
              sorted([(kept, "Town of Dee"), (eve, "Town of Eve")]))

        # An undo takes the cells of its own import, and leaves the earlier ones.
        edit(hq, "Eve Lund", "phone=555 0101")
        result = give(hq, "city,phone", {"Eve Lund": "Town of Eve,555 0202", "Fay Moss": ","})
        check({"city": "Town of Eve", "phone": "555 0202"} in waiting(hq), waiting(hq))
        hq.ctl("import", "undo", str(result["import_id"]))
        equal(review_of(hq, "Eve Lund")["fields"], {"city": "Town of Eve"})
        hq.stop()
        check(not f.files_contain("hq", "Town of Bob"), "the erased member's cell")


def test_a_put_keeps_the_cells_of_an_earlier_one():
    with Federation() as f, api_of(f.hq) as api:
        def put(**fields):
            return api.expect(200, "PUT", "/members/by-external-id/7", fields)

        add(f.hq, "Ann Abel", external_id="7", city="Lyon", phone="555 0101")
        edit(f.hq, "Ann Abel", "city=Nice", "phone=555 0202")
        equal([warning["code"] for warning in put(city="Lyon")["warnings"]], ["changes-wait"])
        put(phone="555 0101")
        review = review_of(f.hq, "Ann Abel")
        equal((review["fields"], review["row"]), ({"city": "Lyon", "phone": "555 0101"}, None))
        put(city="Nice")
        equal(waiting(f.hq), [{"phone": "555 0101"}])


def test_hq_sees_the_rows_that_could_change_a_count():
    with Dated(begins="2031-12-20 12:00") as f:
        fr = f.join("fr")
        f.hq.ctl("days", "declare", "2032-01-01", "--currency=EUR", "--rate=individual=10")
        add(fr, "Ann Abel", status="left")
        for name in "Bob Ito", "Cid Roy":
            add(fr, name, city="Lyon")
        give(fr, "status,city", {"Ann Abel": "active,", "Bob Ito": "active,Metz"})
        fr.ctl("import", write(f, "who.csv", "name,email\nCid Roy,cid@work.example\n"), "--apply",
               check=False)
        equal(in_review(fr), 3)
        f.agree()
        f.pass_to("2032-01-01 00:10")
        f.signed("2032-01-01")
        row, = f.hq.json("days", "show", "2032-01-01")["review"]
        equal([row[key] for key in ("chapter", "in_review", "members")], ["fr", 2, 2])
        shown = f.hq.ctl("days", "close", "2032-01-01", "--dry-run", check=False)[1]
        check("in review: 2" in " ".join(shown.split()), shown)
        f.pass_to("2034-01-01 12:00")
        f.hurry_until(lambda: in_review(fr) < 3, MENDED, "the daily work drops the old question")
        equal((in_review(fr), len(waiting(fr))), (2, 2))


def test_beside_the_last_release():
    former = former_programs()
    if former is None:
        return
    with Dated(begins="2031-12-20 12:00").using(former) as f:
        fr = f.join("fr")
        f.hq.ctl("days", "declare", "2032-01-01")
        add(fr, "Cid Roy")
        fr.ctl("import", write(f, "who.csv", "name,email\nCid Roy,cid@work.example\n"), "--apply",
               check=False)
        restart(fr)
        review, = fr.json("import", "review")
        equal([review[key] for key in ("group", "file", "row")], ["similar", None, None])
        f.agree()
        f.pass_to("2032-01-01 00:10")
        f.signed("2032-01-01")
        f.hq.ctl("days", "close", "2032-01-01")
        fr.ctl("import", "review", review["id"], "same")
        equal(values(fr, "Cid Roy", "email"), ["cid@work.example"])
        f.agree()


if __name__ == "__main__":
    main(test_one_answer_for_each_cell, test_an_accepted_value_is_stored_as_shown,
         test_one_answer_for_many_rows, test_at_a_terminal, test_cells_follow_their_member,
         test_a_put_keeps_the_cells_of_an_earlier_one,
         test_hq_sees_the_rows_that_could_change_a_count, test_beside_the_last_release)
