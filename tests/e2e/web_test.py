# SPDX-License-Identifier: MPL-2.0
"""The page's server: whom it lets in, what it asks the daemon for them, and lists of members."""

import gzip
import io
import json
import os
import re
import signal
import socket
import subprocess
import urllib.request
import zipfile

from federation import BIN, SLOW, Federation, check, free_port_pair, main, wait_until
from page_server import page_of
from sanitizers import options_with

NAME = "<script>alert(1)</script>"


def test_who_is_let_in():
    with Federation() as f:
        with page_of(f.hq) as page:
            check(page.address.startswith("http://127.0.0.1:%d/?token=" % page.port), page.address)
            ask = b"{}"

            def code(method="POST", path="/api/status", body=ask, **headers):
                return page.request(method, path, body, **headers)[0]

            check(code() == 401, "no cookie")
            check(code("GET", "/members.xlsx", None) == 401, "no cookie, for the export")
            check(code("GET", "/?token=" + "A" * 43, None) == 403, "another token")
            cookie = page.enter()
            check("HttpOnly" in cookie and "SameSite=Strict" in cookie, cookie)
            check(code() == 200, "a browser that was let in")
            check(code(Cookie=page.cookie[:-1] + "_") == 401, "another cookie")
            for origin in (None, "null", "http://evil.example", "https://" + page.host,
                           "http://127.0.0.1:%d" % (page.port + 1), "http://localhost:%d" % page.port):
                check(code(Origin=origin) == 403, "a page of %s" % origin)
            for host in (None, "evil.example", "evil.example:%d" % page.port, "127.0.0.1",
                         "127.0.0.1:%d" % (page.port + 1)):
                check(code(Host=host, Origin="http://%s" % host) in (400, 403), "the host %s" % host)
                check(code("GET", "/", None, Host=host) in (400, 403), "the host %s, to read" % host)
            name = "localhost:%d" % page.port
            check(code(Host=name, Origin="http://" + name) == 200, "its other name")
            check(code("PUT") == 405 and code("DELETE", "/") == 405, "other methods")


def test_sizes():
    with Federation() as f:
        with page_of(f.hq) as page:
            page.enter()
            # Refused by what they state, before they are sent.
            for path, size, code in (("/api/status", 10**6, 413), ("/api/import", 10**9, 413),
                                     ("/api/status", "-1", 400), ("/api/status", "12x", 400),
                                     ("/api/import", 10**18, 413)):
                found = page.request("POST", path, b"", Content_Length=str(size))[0]
                check(found == code, "%s of %s bytes: %s" % (path, size, found))
            # libmicrohttpd refuses a length beyond 64 bits itself, and its versions differ.
            found = page.request("POST", "/api/import", b"", Content_Length=str(10**30))[0]
            check(found in (400, 413), "a length beyond 64 bits: %s" % found)
            check(page.request("POST", "/api/status", b"2\r\n{}\r\n0\r\n\r\n", Content_Length=None,
                               Transfer_Encoding="chunked")[0] == 200, "chunks")
            check(page.request("GET", "/", None, X_Long="x" * 40000)[0] in (413, 431), "long headers")
            for body in (b"", b"[]", b"{", b'{"a":1,"a":2}', b"\xff" * 100, b"[" * 100000):
                check(page.request("POST", "/api/status", body)[0] == 400, "the body %s" % body[:20])
            with socket.create_connection(("127.0.0.1", page.port)) as waiting:
                waiting.sendall(b"POST /api/st")  # who says no more keeps nobody waiting
                check(page.ask("status")[0] == 200, "another one")


def test_what_it_asks():
    """A few commands with a few of their arguments; nothing changes where it is for reading."""
    with Federation() as f:
        added = f.hq.add(name=NAME, email="script@example.org")["id"]
        with page_of(f.hq) as page:
            page.enter()
            check(page.ask("members.get", id=added)[1]["member"]["name"] == NAME, "a member")
            for name, arguments in (("keys.rotate", {}), ("compact", {}), ("", {}), ("status/", {})):
                check(page.ask(name, **arguments)[0] == 404, name)
            check(page.ask("backup", file=os.path.join(f.dir, "x"))[0] == 400, "a backup's path")
            check(page.ask("members.apply", ops=[], confirm=True)[0] == 400, "another argument")
            code, answer = page.ask("members.get", id="01a29590-0000-7000-8000-000000000000")
            check(code == 422 and "no member has the id" in answer["error"], answer)
            check(page.ask("members.apply", ops=[{"op": "remove", "id": added}])[0] == 200, "removed")
            check(page.ask("members.find", search="script")[1]["found"] == 0, "gone")
            check(page.ask("members.restore", id=added)[0] == 200, "put back")
        with page_of(f.hq, "--read-only") as page:
            page.enter()
            check(page.ask("page")[1]["read_only"], "it says so")
            check(page.ask("members.find", search="script")[1]["found"] == 1, "it reads")
            change = [{"op": "remove", "id": added}]
            check(page.ask("members.apply", ops=change)[0] == 403, "a change")
            check(page.ask("members.restore", id=added)[0] == 403, "a member put back")
            check(page.send_list(b"name\nZoe\n")[0] == 200, "a list is looked at")
            check(page.send_list(b"name\nZoe\n", apply=True)[0] == 403, "a list is imported")
            check(f.hq.ask("counts")["memberships"] == 1, "nothing has changed")
            f.hq.stop()
            code, answer = page.ask("status")
            check(code == 502 and "no answer from a daemon" in answer["error"], answer)


def test_finding():
    """Without accents, in any order of words, by name."""
    with Federation() as f:
        for name, city in (("Zoé Durand", "Nîmes"), ("Émile Durand", "Lyon"), ("محمد بن علي", "فاس"),
                           ("Ann O'Neill", "Cork"), ("Long " + "word " * 40 + "Ending", "Ghent")):
            f.hq.add(name=name, city=city, email="%s@example.org" % city.encode().hex())
        with page_of(f.hq) as page:
            page.enter()

            def found(text, **more):
                answer = page.ask("members.find", search=text, **more)[1]
                return answer["found"], [member["name"][:12] for member in answer["members"]]

            check(found("durand") == (2, ["Émile Durand", "Zoé Durand"]), found("durand"))
            check(found("DURAND zoe") == (1, ["Zoé Durand"]), found("DURAND zoe"))
            check(found("nimes")[0] == 1 and found("علي")[0] == 1 and found("oneill")[0] == 1, "each")
            check(found("ending")[0] == 1 and found("nobody")[0] == 0, "the end of a long name")
            check(found("", limit=2) == (5, ["Ann O'Neill", "Émile Durand"]), found("", limit=2))


def test_finding_follows():
    """At a chapter and at HQ the index has what has changed since the last search."""
    with Federation() as f:
        fr = f.join("fr")

        def found(node, text):
            return node.ask("members.find", search=text)["found"]

        def everywhere(text, count):
            wait_until(lambda: found(fr, text) == found(f.hq, text) == count, 30, text)

        everywhere("", 0)
        added = fr.add(name="Łukasz Sørensen", city="Lyon")["id"]
        everywhere("sorensen lukasz", 1)
        fr.ctl("members", "edit", added, "city=Nîmes")  # which makes no change of the feed
        check((found(fr, "nimes"), found(fr, "lyon"), found(f.hq, "nimes")) == (1, 0, 0), "the city")
        fr.ctl("members", "edit", added, "name=Luc Roy")
        everywhere("roy", 1)
        everywhere("lukasz", 0)
        fr.ask("members.erase", id=added)
        everywhere("", 0)


def test_personal_links():
    with Federation() as f:
        fr = f.join("fr")
        put = [{"op": "put", "fields": {"name": "Nora"}}]
        with page_of(fr) as page:
            link = page.address = fr.ctl("web", "invite", "Zoé D")[1].strip()
            check(link.startswith("http://%s/?token=" % page.host), link)
            page.enter()
            check(page.ask("page")[1]["who"] == "Zoé D", "the page knows her")
            fr.add(name="Before")
            check(page.ask("members.apply", ops=put)[0] == 200, "she adds a member")
            fr.add(name="Between")
            check(page.send_list(b"name\nLuc\nMia\n", apply=True)[0] == 200, "she imports")
            fr.add(name="After")
            log = [json.loads(x) for x in fr.ctl("--json", "log", "--chapter", "fr")[1].splitlines()]
            check({x["fields"]["name"]: x["who"] for x in log if "who" in x} ==
                  dict.fromkeys(("Nora", "Luc", "Mia"), "Zoé D"), log)
            check("(by Zoé D)" in fr.ctl("log")[1] and "Zoé D" in fr.ctl("import", "list")[1], "named")
            check(page.ask("members.apply", ops=put, who="Rob")[0] == 400, "in another's name")
            check(page.ask("web.list", secret=link)[0] == 400, "a link is looked up by its secret")
            f.agree()
            check(not f.files_contain("hq", "Zoé D"), "her name has left the chapter")
            for secret in (link, page.cookie):
                check(not f.files_contain("fr", secret.split("=")[1]), "a secret is in a file")
            page.address = fr.json("web", "invite", "Board", "--read-only")["address"]
            page.enter()
            check(page.ask("members.find")[1]["found"] == 6, "the board reads")
            check(page.ask("members.apply", ops=put)[0] == 403, "the board adds")
            check(page.send_list(b"name\nZoe\n", apply=True)[0] == 403, "the board imports")
        check([(x["name"], x["read_only"]) for x in fr.json("web", "list")] ==
              [("Board", True), ("Zoé D", False)], "both are listed")
        for words, code in ((("invite", "Board"), 1), (("invite", "x" * 32), 2), (("invite", "a\nb"), 2),
                            (("invite", "Rob", "--origin", "nowhere"), 2), (("revoke", "Rob"), 1)):
            check(fr.ctl("web", *words, check=False)[0] == code, words)
        for name in ("transfer", "recovery", "daily job", "tiers", "count of May", "uid 0"):
            check(fr.ctl("web", "invite", name, check=False)[0] == 2, name)
        fr.kill()
        fr.start()
        with page_of(fr) as page:  # a link outlasts both processes
            page.address = link
            page.enter()
            check(page.ask("status")[0] == 200, "she is let in again")
            fr.ctl("web", "revoke", "Zoé D")
            check(page.ask("status")[0] == 401, "her open page")
            check(page.request("GET", "/members.xlsx")[0] == 401, "her export")
            check(page.request("GET", "/" + link.split("/")[-1])[0] == 403, "her link")


def test_menu_entry():
    """Chosen twice, for a daemon of the user's own; `cat` is the browser."""
    with Federation() as f:
        os.symlink("/bin/cat", os.path.join(f.dir, "xdg-open"))
        os.symlink("/bin/false", os.path.join(f.dir, "pkexec"))
        address = "127.0.0.1:%d" % free_port_pair()
        environment = {**os.environ, "PATH": f.dir + ":" + os.environ["PATH"], "XDG_RUNTIME_DIR": f.dir,
                       "CHAPTERD_SOCKET": f.hq.socket,
                       "ASAN_OPTIONS": options_with("detect_leaks=0")}
        runs = []

        def choose():
            runs.append(subprocess.Popen(
                [os.path.join(BIN, "../share/chapterd/open-page"), "--listen", address],
                env=environment, stdout=subprocess.PIPE, text=True, start_new_session=True))
            return runs[-1].communicate(timeout=60 * SLOW)[0]

        try:
            for _ in range(2):
                link = re.search('url=(http://%s/.*)"' % address, choose())
                check(link, "the browser is given no link")
                query = link[1].replace("/#/", "/")  # a browser would post the token
                with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(query) as got:
                    check(got.url == "http://%s/" % address, "the link is not taken")
            check(len(f.hq.json("web", "list")) == 1, "one link replaces the other")
            f.hq.stop()
            check("could not be opened" in choose(), "it says nothing of a failure")
        finally:
            os.killpg(runs[0].pid, signal.SIGKILL)  # the server that it has left running


def test_lists():
    """A list is looked at, corrected, imported and taken back; its file is left nowhere."""
    with Federation() as f:
        known = f.hq.add(name="Ann Known", email="ann@example.org", city="Cork")["id"]
        f.hq.add(name="Rob Known", email="rob@example.org")
        text = ("Name;E-Mail;Member since;Town\nZoé New;zoe@example.org;03/04/2024;Nîmes\n"
                "Ann Known;ann@example.org;05/04/2024;Dublin\nBad;nowhere;05/04/2024;\n"
                "Rob Known;other@example.org;;\n").encode("cp1252")
        with page_of(f.hq) as page:
            page.enter()
            code, picture = page.send_list(text)
            check(code == 422 and picture["question"] == "dates", picture)
            for language, word in (("de,fr-CA;q=0.9,en;q=0.8", "jour"), ("es", "día"), ("de", "day")):
                error = page.send_list(text, language)[1]["error"]
                check(word in error, "in %s: %s" % (language, error))
            check([c["holds"] for c in picture["columns"]] == ["name", "email", "joined", "city"],
                  picture["columns"])
            check(picture["columns"][0]["example"] == "Zoé New", picture["columns"])
            code, picture = page.send_list(text, dates="dmy", map=["notes = Town"])
            check(code == 200 and picture["map"] == ["notes = Town"], picture)
            check(any(x["field"] == "notes" and x["new"] == "Dublin"
                      for row in picture["rows"] for x in row.get("fields", [])), "the corrected column")
            code, picture = page.send_list(text, dates="dmy")
            rows = {row["action"]: row for row in picture["rows"]}
            check(set(rows) == {"add", "change", "ask", "reject"}, picture["rows"])
            check([(x["field"], x["here"], x["file"]) for x in picture["held_cells"]] ==
                  [("city", "Cork", "Dublin")], picture["held_cells"])
            check(rows["change"]["id"] == known and "no @" in rows["reject"]["reason"], rows)
            check(f.hq.ask("counts")["memberships"] == 2, "nothing changes before it is wanted")
            code, rejects = page.send_list(text, dates="dmy", rejects=True)
            check("nowhere" in rejects.decode("cp1252"), rejects)
            code, picture = page.send_list(text, dates="dmy", apply=True,
                                           answers=["accept = changes-wait"])
            check((code, picture["added"], picture["changed"]) == (200, 1, 1), picture)
            check(f.hq.ask("members.get", id=known)["member"]["city"] == "Dublin", "accepted")
            review, = page.ask("review.list")[1]["reviews"]
            check(review["fields"]["email"] == "other@example.org", review)
            check(page.ask("review.answer", id=review["id"], answer="skip")[0] == 200, "answered")
            code, _, book = page.request("GET", "/members.xlsx")
            check(code == 200 and zipfile.ZipFile(io.BytesIO(book)).testzip() is None, "the export")
            check(page.ask("import.undo", **{"import": picture["import"]})[1]["done"] == 2, "undone")
            check(f.hq.ask("members.get", id=known)["member"]["city"] == "Cork", "as before")
            check(page.send_list(b"", apply=True)[0] == 422, "an empty file")
            check(page.request("POST", "/api/import", b"name\nZoe\n")[0] == 400, "no choices")


def test_the_map_has_every_country():
    with open(os.path.join(os.path.dirname(__file__), "../../proto/base/country.c"), encoding="utf-8") as file:
        codes = set(re.findall(r'{ "([A-Z]{2})",', file.read()))
    with Federation() as f, page_of(f.hq) as page:
        world = json.loads(gzip.decompress(page.request("GET", "/world.json", Accept_Encoding="gzip")[2]))
    width, height = world["size"]
    drawn = ({code for code, path in world["shapes"].items() if path} |
             {code for code, (x, y) in world["dots"].items() if 0 < x < width and 0 < y < height})
    check("XK" in codes and drawn == codes, "the map differs in %s" % (drawn ^ codes))


def test_where_it_listens():
    with Federation() as f:
        def refused(*options):
            code, _, err = f.hq.ctl("web", *options, check=False)
            return code, " ".join(err.split())

        code, err = refused("--listen", "0.0.0.0:7450")
        check(code == 1 and "--origin" in err, err)
        check(refused("--listen", "7450")[0] == 2 and refused("--origin", "example.org")[0] == 2, "")
        with page_of(f.hq, "--origin", "https://members.example.org") as page:
            check(page.address.startswith("https://members.example.org/#/?token="), page.address)
            page.host = "members.example.org"
            origin = "https://members.example.org"
            check("; Secure" in page.enter(Origin=origin), "the cookie is for HTTPS alone")
            check(page.request("POST", "/api/page", b"{}", Origin=origin)[0] == 200, "by the proxy")
            check(page.request("POST", "/api/page", b"{}", Origin="http://members.example.org")[0] ==
                  403, "without TLS")
            code, headers, _ = page.request("GET", "/")
            check(code == 200 and "default-src 'none'" in headers["Content-Security-Policy"], headers)
            check(json.loads(f.hq.ctl("--json", "status")[1])["node"]["state"], "the daemon is there")
        with page_of(f.hq):
            check(f.hq.json("web", "invite", "Rob")["address"].startswith(origin), "the origin stays")


def test_who_invited_is_logged():
    with Federation() as f, page_of(f.hq) as page:
        page.address = f.hq.json("web", "invite", 'Al "B" C')["address"]
        page.enter()
        check(page.ask("invite", chapter="fr")[0] == 200, "invited")
        with open(f.hq.log) as log:
            check("who=\"Al 'B' C\"" in log.read(), "by whom")


if __name__ == "__main__":
    main(test_who_is_let_in, test_sizes, test_what_it_asks, test_finding, test_lists,
         test_finding_follows, test_personal_links, test_menu_entry,
         test_the_map_has_every_country, test_where_it_listens, test_who_invited_is_logged)
