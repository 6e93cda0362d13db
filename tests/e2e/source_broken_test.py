# SPDX-License-Identifier: MPL-2.0
"""Scheduled imports: broken and outdated lists, new columns, and replies from the web UI."""

import email.utils
import json
import os
import time

from api import Api, equal, new_token
from federation import Federation, check, main
from list_server import HEADER, SECRET, ListServer, alarms, list_of, people, runs, stops
from page_server import page_of
from source_test import begin, erase, member


def asks(node, code):
    question, = json.loads(stops(node, "question")["stderr"])["questions"]
    check(question["code"] == code, question)
    return question["choices"][0]["answer"]


def test_a_broken_end():
    whole = list_of(people(20))
    with Federation() as f, ListServer() as server:
        node = begin(f.hq, server)
        path = os.path.join(f.dir, "list.csv")
        with open(path, "wb") as file:
            file.write(whole)
        node.ctl("import", path, "--apply")  # a list that is new here replaces nothing unasked
        for code, body in (("cut-off", whole[:-3]), ("cut-off", whole[:-12]),
                           ("error-text", whole + b"<br />\n<b>Fatal error</b>: no memory\n"),
                           ("error-text", whole + b"ErrorHandler: database error\n"),
                           ("error-text", whole + b"Traceback:\n#0 /a.php(3): f(1, 2, 3, 4)\n")):
            server.serve(body)
            asks(node, code)
            with open(path, "wb") as file:
                file.write(body)
            check(code in node.ctl("--json", "import", path, check=False)[2], "import: " + code)
        server.serve(list_of(people(21)) + b"Total: 21\n")
        runs(node, added=1)
        server.serve(list_of(people(22))[:-1])
        runs(node, "--answer", asks(node, "cut-off"), added=1)
        server.serve(list_of(people(23))[:-1])
        runs(node, added=1)


def test_an_older_list():
    def serve(count, age):
        server.serve(list_of(people(count)),
                     Last_Modified=email.utils.formatdate(time.time() - age, usegmt=True))

    with Federation() as f, ListServer() as server:
        serve(20, 600)
        node = begin(f.hq, server)
        serve(21, 9000)
        stops(node, "older")
        runs(node, "--accept", "older", added=1)
        serve(22, 8000)
        runs(node, added=1)


def test_the_same_value():
    def serve(city, year):
        server.serve(list_of(people(20, "%s,%d-12-31,%d EUR" % (city, year, year - 2050)),
                             HEADER.replace("city", "city,expires,Fee")))

    with Federation() as f, ListServer() as server:
        serve("Lyon", 2090)
        node = begin(f.hq, server)
        serve("Lyon", 2091)
        runs(node, changed=20)
        for city in "Loading...", "#REF!", "Paris":
            serve(city, 2091)
            answer = asks(node, "same-value")
        runs(node, "--answer", answer, changed=20)
        with page_of(node) as page:
            api = Api(page, new_token(node, "crm", "write"))
            for city in "Paris", "Loading...":
                answer = api.send("POST", "/imports", list_of(people(20, city)), apply=True)
        check("same-value" in str(answer.body) and member(node, 1)["city"] == "Paris", answer)


def test_new_and_moved_columns():
    def serve(count, header, cells):
        server.serve(list_of(people(count, cells), HEADER.replace("city", header)))

    with Federation() as f, ListServer() as server:
        node = f.hq
        serve(20, "status", "zorp")
        node.ctl("source", "set", server.link)
        runs(node, "--answer", "pending = zorp", added=20)
        serve(20, "city,status", "Lyon,zorp")
        runs(node, changed=20, left_out=[])
        serve(21, "status,Team,city", "zorp,Choir,Lyon")
        runs(node, added=1, changed=20, left_out=[])
        equal([member(node, 20)[x] for x in ("status", "Team")], ["pending", "Choir"])
        equal(alarms(node) + alarms(node, "notices"), [])
        serve(21, "status,city", "zorp,Lyon")
        stops(node, "header")


def test_a_reply_from_the_web_ui():
    with Federation() as f, ListServer() as server, page_of(f.hq) as page:
        node = begin(f.hq, server, "--absent", "lapse")
        page.enter()

        def report():
            return page.ask("source.report")[1]["report"]

        server.serve(list_of(people(12)))
        stops(node, "missing")
        page.ask("source.answer", fields={"accept": report()["accept"]})
        server.serve(list_of(people(11)))
        stops(node, "missing", "--due")  # the secretary has not seen this list
        check(node.ctl("source", "run", "--due") == (0, "", ""), "a reply is for one run")
        page.ask("source.answer", fields={"accept": report()["accept"]})
        runs(node, "--due", lapsed=9)

        server.serve(list_of(people(11, "Zorpville")))
        stops(node, "question")
        check("Zorpville" in str(report()) and not f.files_contain("hq", "Zorpville"), "stored")
        erase(node, 19)
        check(report() is None, "the report outlives an erasure")
        server.serve(("name,Cannot GET %s\nAnn Abel,x\n" % server.link).encode())
        stops(node, "header")
        check(SECRET not in str(report()), "the report has the link")
        with page_of(node, "--read-only") as reader:
            reader.enter()
            check(reader.ask("source.report")[0] == 403, "a reader sees the report")
            check(reader.ask("source.answer", fields={})[0] == 403, "a reader replies")


def test_a_declared_charset():
    body = "name\nAda Yıldız\n".encode("cp1254")
    with Federation() as f, ListServer() as server:
        f.hq.ctl("source", "set", server.link)
        server.serve(body)
        asks(f.hq, "encoding")
        server.serve(body, Content_Type="text/csv; charset=windows-1254")
        runs(f.hq, added=1)
        check(f.hq.json("members", "list")[0]["name"] == "Ada Yıldız", "the name")


if __name__ == "__main__":
    main(test_a_broken_end, test_an_older_list, test_the_same_value, test_new_and_moved_columns,
         test_a_reply_from_the_web_ui, test_a_declared_charset)
