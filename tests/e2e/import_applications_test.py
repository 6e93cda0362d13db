# SPDX-License-Identifier: MPL-2.0
"""HQ's list names the chapters that people apply to, and a chapter's list takes them over."""

import base64
import datetime
import io
import pathlib
import re
import zipfile
from xml.etree import ElementTree

from api import api_of, equal
from applying import approve, begin_applications, linked, members, sign_up
from dry_run_test import check_outcome
from federation import Federation, check, main, wait_until
from import_classes_test import NAMES, codes, give, listed
from list_server import ListServer, alarms, runs, written
from mirror_test import load, named, roster, text_of
from page_server import page_of
from waiting_cells import accept
from web_days_test import SHEET, rows_of

MIRROR = ("--apply", "--mode=mirror")
HIDDEN = re.compile("chapterd:(?!mirrored)")


def until(question, wanted, text):
    wait_until(lambda: question() == wanted, 30, text)


def own(node, field):
    return [x.get(field) for x in sorted(members(node), key=lambda x: x["name"])]


def check_unchanged(node, text):
    for options in (), ("--apply",), MIRROR:
        before = written(node)
        result = give(node, text, options=options)
        check(result["same"] == 3 and not codes(result), (options, text, result["same"]))
        check(options == MIRROR or written(node) == before, "the import has written")


def check_cells(hq):
    def read(cell):
        result = give(hq, "name,Applies to\nZoe Roy,\"%s\"\n" % cell, options=())
        check("column-kept" not in codes(result, "notices"), "the column is called private")
        check("custom field" not in str(result.get("preview")), "the column is called custom")
        return ([x["samples"][0] for x in result["questions"]] if codes(result)
                else result["preview"]["rows"][0]["fields"].get("applies_to"))

    for cell, wanted in {"DE  dc,de": "de dc", "washington, d.c. | Germany": "dc de", " ;": None,
                         "Germany\ndc": "de dc", "None": "none", "Rio de Janeiro; de; hq":
                         ["Rio de Janeiro", "hq"], "East Germany": ["East Germany"]}.items():
        equal(read(cell), wanted)


def check_adoption(hq, de):
    """The page asks about a column of chapters, and the preview tells what the links change."""
    hq.ctl("classes", "set", "student=vote")
    rows = [("Dee Fox", "active", "student"), ("Eva Gil", "lapsed", ""), ("Fay Hart", "active", "")]
    for name, _, _ in rows:
        de.add(name=name, email=name[:3] + "@example.org")
    wait_until(lambda: "Fay Hart" in str(hq.ask("members.list", chapter="de")), 30, "HQ's copy")
    text = "Name,Email,Status,Grade,Section\n" + "".join(
        "%s,%s@example.org,%s,%s,Germany\n" % (x[0], x[0][:3], *x[1:]) for x in rows)
    with page_of(hq) as page:
        page.enter()
        stop = page.send_list(text.encode())[1]
        check("which-chapters" in codes(stop), stop)
        equal([x["answer"] for x in stop["questions"][-1]["choices"]],
              ["applies_to = Section", "applies_to = none"])
        check("which-class" not in codes(stop), stop)
    unasked = give(hq, text, "member_class = none", options=())["preview"]["rows"][0]["fields"]
    check("applies_to" not in unasked, "a script's list has changed its meaning")
    result = give(hq, text.replace("Fay@", "other@"), "applies_to = Section",
                  "member_class = Grade", options=())
    equal([x["text"].split(": ")[1] for x in result["notices"] if x["code"].startswith("links-")],
          ["2, such as Dee Fox, Eva Gil", "1, such as Eva Gil", "1, such as Dee Fox"])


def check_outdated_export(hq, de):
    """What HQ's record made an export show does not become the chapter's own answer."""
    person = sign_up(hq, "Gil Hahn", "de")
    approve(de, person)
    for mistake, status in ("status=lapsed", "lapsed"), ("applies_to=none", "left"):
        hq.ctl("members", "edit", person, mistake)
        linked(de, person, status=status)
        export = de.ctl("export")[1]
        hq.ctl("members", "edit", person, "status=active", "applies_to=de")
        linked(de, person, status="active", hq_link="home")
        equal(give(de, export)["changed"], 0)


def check_hidden(node, api):
    member = named(node, NAMES[1])["id"]
    node.ctl("members", "edit", member, "status=left", "email=covered@example.org")
    for command in (["export"], ["tiers", "list"], ["members", "history", member], ["log"],
                    ["members", "show", member], ["members", "list"]):
        check(not HIDDEN.search(node.ctl(*command)[1]), command)
    for reply in (api.get("/members"), api.get("/changes"), node.ask("bulk.list"),
                  node.ask("members.find", search="Bob"), node.ask("members.facets")):
        check(not HIDDEN.search(str(reply)), reply)


def check_workbooks(hq, de, dc):
    """A workbook keeps the daemon's columns, but hides them."""
    def columns(data):
        header = rows_of(data)[0]
        with zipfile.ZipFile(io.BytesIO(data)) as package:
            sheet = ElementTree.fromstring(package.read("xl/worksheets/sheet1.xml"))
        return header, {header[int(x.get("min")) - 1] for x in sheet.iter(SHEET + "col")
                        if x.get("hidden")}

    path = pathlib.Path(hq.federation.dir, "members.xlsx")
    for node, hidden in ((hq, {"answers", "chapterd:mirrored", "home", "hq_version"}),
                         (de, {"hq_id", "hq_link", "hq_version"})):
        node.ctl("export", "--for", "excel", "-o", str(path))
        header = node.ctl("export")[1].splitlines()[0].split(",")
        found, found_hidden = columns(path.read_bytes())
        equal((sorted(found), found_hidden), (sorted(header + ["updated"]), hidden | {"updated"}))
        result = node.json("import", str(path))
        equal((result["same"], codes(result)), (3, []))
    with page_of(dc) as page:  # of another chapter's members, it sees only hq_link
        page.enter()
        member = named(de, NAMES[0])["id"]
        until(lambda: member in dc.ask("members.find", chapter="de", brief=True)["ids"], True, "dc")
        answer = page.ask("export", ids=[member], format="excel")[1]
        equal(columns(base64.b64decode(answer["file"]))[1], {"hq_link", "updated"})


def check_guard(hq):
    people = [{name: x[name] for name in ("name", "email", "status", "applies_to")}
              for x in members(hq)]

    def questions(count, change, *options):
        text = text_of([x | change for x in people[:count]] + people[count:])
        return codes(give(hq, text, options=options))

    for change, in_an_update in (({"applies_to": "none"}, "changes-wait"),
                                 ({"status": "left"}, "many-leave")):
        equal(questions(12, change, *MIRROR), ["many-leave"])
        equal(questions(12, change), [in_an_update])
        equal(questions(7, change, "--mode=mirror"), [])
    equal(questions(12, {"status": "lapsed"}, "--mode=mirror"), [])
    equal(questions(12, change, *MIRROR, "--force"), [])


def test_the_list_at_hq():
    with Federation() as f, api_of(f.hq) as api:
        hq = f.hq
        de, dc = (f.join(code, token=f.invite(code, "--name", name))
                  for code, name in (("de", "Germany"), ("dc", "Washington, D.C.")))
        begin_applications(hq, "de")
        check_cells(hq)
        text = listed("Chapter", '"Washington, D.C., Germany"', "Deutschland", "Global")
        result = give(hq, text, "applies_to = Chapter")
        equal((codes(result), result["added"]), (["unknown-chapter"] * 2, 1))
        equal([x["answer"] for x in result["questions"][0]["choices"]],
              ["chapter %s = Deutschland" % code for code in ("dc", "de", "none")])
        give(hq, text, "chapter de = Deutschland", "chapter none = Global")
        equal(own(hq, "applies_to"), ["dc de", "de", "none"])
        until(lambda: own(hq, "answers"), ["dc:pending de:pending", "de:pending", None], "answers")
        check_unchanged(hq, text)

        give(hq, listed("applies_to", "dc de", "de", "de"))
        accept(hq, applies_to="de")  # this is another list
        until(lambda: own(de, "status"), ["pending"] * 3, "de has its applicants")
        exports = {node: node.ctl("export")[1] for node in (hq, de)}
        de.ctl("members", "edit", named(de, NAMES[0])["id"], "status=active", "joined=")
        until(lambda: own(de, "hq_link"), ["home", "extra", "extra"], "de is the home")
        until(lambda: own(hq, "home"), ["de", None, None], "HQ names the home")
        check_unchanged(hq, exports[hq])  # The daemon's fields are out of date in both.
        check_unchanged(de, re.sub("(Ann Abel.*)pending", r"\1active", exports[de]))
        for node in hq, de:
            check_unchanged(node, node.ctl("export")[1])
        check_workbooks(hq, de, dc)
        layers = de.ask("members.list", chapter="de", own=True)["members"]
        check(not any("name" in x or "email" in x for x in layers), "an export has been copied")
        for node in hq, de:
            node.ctl("members", "edit", named(node, NAMES[0])["id"], "external_id=1")
        until(lambda: own(de, "hq_number")[0], "1", "de has HQ's number")
        with api_of(de) as at_de:
            for client in api, at_de:
                path = "/members/by-external-id/1"
                for method in "PUT", "PATCH":
                    member = client.get(path)
                    target = path if method == "PUT" else "/members/" + member["id"]
                    saved = client.expect(200, method, target, member)["member"]
                    equal((saved, "hq_version" in saved), (member, True))
            check_hidden(de, at_de)

        equal(give(hq, listed("applies_to", "", "", ""), options=MIRROR)["same"], 3)
        result = give(hq, listed("applies_to", "de", "none", "dc de"), options=())
        notice, = (x["text"] for x in result["notices"] if x["code"] == "leaves-chapter")
        check(result["changed"] == 3 and notice.startswith("2 people"), result)

        give(dc, "name,applies_to\nZoe Roy,Atlantis\n")
        equal(own(dc, "applies_to"), [None, "Atlantis"])
        check_hidden(hq, api)
        check_adoption(hq, de)
        check_outdated_export(hq, de)

        dc.stop()
        hq.ctl("chapters", "revoke", "dc")
        hq.ctl("chapters", "dissolve", "dc", "--into", "de")
        result = give(hq, listed("applies_to", "de", "de", "dc"), options=())
        check(result["changed"] == 2 and "leaves-chapter" not in codes(result, "notices"), result)


def check_entering(hq, fr, api, tool):
    """A list or a PUT approves an applicant, and leaves a near match to the daemon's question."""
    names = ["Dee Fox", "Eva Gil", "Fay Hart", "Gus Ives", "Hal Jung"]
    people = [sign_up(hq, name, "fr", expires="2099-01-01") for name in names]
    dee, eva, fay, gus, hal = ({key: linked(fr, person)[key] for key in ("name", "email")}
                               for person in people)
    rows = [dee, gus | {"email": "gus@example.com"}]
    result = load(fr, rows, "--apply")
    equal((result["changed"], result["added"], result["preview"]["totals"]["status"]),
          (1, 1, {"active": 2}))
    equal(load(fr, rows, "--apply")["same"], 2)
    api.expect(200, "PUT", "/members/by-external-id/950", eva)
    load(fr, [fay | {"status": "pending"}], "--apply")
    equal([named(fr, name)["status"] for name in names[:3]], ["active", "active", "pending"])

    for person in people[:2]:  # An import spares a member who changes while it runs.
        linked(fr, person, hq_link="home")
    rows = tool + [dict.fromkeys(tool[0], "") | row | {"status": "active"}
                   for row in (rows[1], hal | {"email": "hal@example.com"})]
    result = load(fr, rows, *MIRROR)
    equal((result["added"], result["removed"]), (1, 2))  # Dee and Fay came from a list.
    until(lambda: sorted(x["id"] for x in fr.json("import", "review")),
          sorted(linked(fr, person, status="pending")["id"] for person in people[3:]), "questions")
    load(fr, rows + [dict.fromkeys(tool[0], "") | eva], "--apply")
    for lapsed in 1, 0:  # HQ charges Eva, so only the chapter's layer lapses.
        result = load(fr, rows, "--absent=lapse", "--apply")
        equal(result["lapsed"], lapsed)
        check_outcome(fr, result)


def test_a_chapter_that_mirrors_its_own_tool():
    with Federation() as f, ListServer() as server, api_of(f.join("fr")) as api:
        hq, fr = f.hq, f.nodes["fr"]
        tool = [{key: row[key] for key in ("external_id", "name", "email")}
                | {"status": "active", "country": "FR"} for row in roster(8)]

        def run(**wanted):
            tool.reverse()  # An unchanged list would not be downloaded.
            server.serve(text_of(tool).encode())
            runs(fr, **{"added": 0, "changed": 0, "removed": 0, "missing": 0, **wanted})
            equal(alarms(fr), [])

        def ann(node, *fields):
            member = node.ask("members.get", id=ids[node])["member"]
            return [member.get(field) for field in fields]

        fr.ctl("source", "set", server.link, "--mode", "mirror")
        run(added=8)
        hq.apply([{"op": "put", "fields": {"name": name, "email": "p%d@hq.example.org" % i,
                                           "country": "BE", "applies_to": "fr"}}
                  for i, name in enumerate(NAMES + ["Person %d" % i for i in range(80)])])
        until(lambda: own(fr, "status").count("pending"), 83, "the applicants arrive")
        ids = {node: named(node, NAMES[0])["id"] for node in (hq, fr)}
        pending = api.get("/members", chapter="fr", status="pending")["members"]
        fr.apply([{"op": "put", "id": x["id"], "fields": {"status": "active"}}
                  for x in pending if x["name"] not in NAMES])
        run()
        equal(load(fr, tool, "--absent=lapse", "--apply")["absent"], 0)
        for option in "--absent=lapse", "--mode=mirror":
            refused = load(fr, tool[:2], option, "--apply", status=(1,))
            check("10%" in refused["stderr"], "HQ's members hide that the list is short")

        tool += [{"external_id": str(900 + NAMES.index(x["name"])), "name": x["name"],
                  "email": x["email"], "country": "FR",
                  "status": ("active", "left", "pending")[NAMES.index(x["name"])]}
                 for x in pending if x["name"] in NAMES]
        run(changed=3)
        until(lambda: own(hq, "answers")[:3], ["fr:active", "fr:left", "fr:pending"], "answers")
        until(lambda: ann(fr, "hq_link"), ["home"], "fr is the home")
        equal(ann(fr, "external_id", "country", "status"), ["900", "BE", "active"])
        run()

        hq.ctl("members", "edit", ids[hq], "email=new@example.org", "name=Zoe Quist",
               "expires=2099-01-01")
        until(lambda: ann(fr, "email", "expires"), ["new@example.org", "2099-01-01"], "HQ's change")
        run()
        mine = {"name": NAMES[0], "email": "p0@hq.example.org"}
        equal(load(fr, [mine])["same"], 1)
        equal(load(fr, [{"name": "Zoe Quist", "email": "new@example.org"}])["changed"], 1)
        for number in "900", "":
            fr.ctl("members", "edit", ids[fr], "external_id=" + number)
            saved = api.expect(200, "PUT", "/members/by-external-id/900", mine)
            equal(saved["member"]["id"], ids[fr])
        for edit, status in ("status=lapsed", "lapsed"), ("applies_to=none", "left"):
            hq.ctl("members", "edit", ids[hq], edit)
            until(lambda: ann(fr, "status"), [status], "HQ's ending arrives")
            run()
            preview = load(fr, [mine | {"country": "LU"}],
                           "--answer", "accept = changes-wait")["preview"]
            equal(preview["totals"]["status"], {status: 1})
            equal(preview["rows"][0]["fields"]["country"], "BE")
            check("chapterd:" not in str(preview), preview)

        whole, tool = tool, [row for row in tool if row["name"] != NAMES[0]]
        run(removed=1, missing=1)
        tool = whole
        run(added=1)
        equal(ann(fr, "status", "name"), ["left", "Zoe Quist"])
        hq.ctl("members", "edit", ids[hq], "status=active", "applies_to=fr")
        until(lambda: ann(hq, "answers", "home"), ["fr:active", "fr"], "the link is back")
        until(lambda: ann(fr, "hq_link"), ["home"], "the label has arrived")
        whole, tool = tool, [row for row in tool if row["name"] != NAMES[0]]
        run(removed=1, missing=1)
        until(lambda: ann(hq, "answers"), ["fr:removed"], "HQ sees the removal")
        tool = whole
        run(added=1)
        until(lambda: ann(hq, "answers", "home"), ["fr:active", "fr"], "the link is back")
        hq.ctl("members", "remove", ids[hq])
        until(lambda: ann(fr, "name", "country", "expires", "status"),
              [NAMES[0], "FR", None, "active"], "the chapter's own values remain")
        check_entering(hq, fr, api, tool)
        check_guard(hq)


def test_warnings_about_what_hq_decides():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        hq.ctl("classes", "set", "student=vote")
        year = datetime.date.today().year + 1
        member = approve(fr, sign_up(hq, "Ann Lee", "fr", expires=f"{year}-12-31"))
        f.agree()
        for field, value, wanted in (("expires", f"{year}-12-31", []), ("city", "Lyon", []),
                                     ("expires", f"{year + 1}-12-31", ["renews-at-hq"]),
                                     ("email", "new@example.org", ["hq-decides"]),
                                     ("member_class", "student", ["hq-decides"])):
            result = give(fr, f"id,name,{field}\n{member},Ann Lee,{value}\n", options=())
            equal(codes(result, "warnings"), wanted)


def test_members_who_lapsed_at_hq_are_not_active():
    with Federation() as f:
        hq, fr = f.hq, f.join("fr")
        names = "Ann", "Bea", "Cem", "Dan", "Eva", "Fay", "Gus", "Hal"
        for name in names:
            fr.add(name=name, email=name.lower() + "@example.org")
        for name in "Ann", "Hal":  # Only Ann is in the file.
            linked(fr, sign_up(hq, name, "fr", status="lapsed"), status="lapsed")
        result = give(fr, "name,email,status\n" + "".join(
            f"{name},{name.lower()}@example.org,left\n" for name in names[:6]), options=())
        check("5 of the 6 active" in str(result["questions"]), result["questions"])


if __name__ == "__main__":
    main(test_the_list_at_hq, test_a_chapter_that_mirrors_its_own_tool,
         test_warnings_about_what_hq_decides, test_members_who_lapsed_at_hq_are_not_active)
