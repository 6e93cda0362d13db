# SPDX-License-Identifier: MPL-2.0
"""The web UI's server over plain HTTP: cookies, origins, languages, and the delivery of files."""

import contextlib
import gettext
import gzip
import io
import json
import os
import shutil
import socket
import subprocess

from federation import BIN, SLOW, Federation, check, free_port_pair, main
from page_server import FOREIGN_COOKIES, page_of

SHARE = os.path.join(BIN, "../share/chapterd")
ORIGIN = "https://members.example.org"


def sign_in_by_query(page, **headers):
    code, headers, _ = page.request("GET", "/?token=" + page.token, **headers)
    check(code == 303 and headers["Cache-Control"] == "no-store", code)
    return headers["Set-Cookie"]


def test_foreign_cookies():
    with Federation() as f, page_of(f.hq) as page:
        own = sign_in_by_query(page).split(";")[0]
        for foreign in (*FOREIGN_COOKIES, "x" + own[:-1] + "_", "a=" + own[:-1] + "_"):
            for page.cookie in (foreign + "; " + own, own + "; " + foreign):
                check(page.ask("page")[0] == 200, page.cookie)
        for page.cookie in ("x" + own, "a=" + own, own + "x", own[:-1], ";;"):
            check(page.ask("page")[0] == 401, page.cookie)


def test_large_cookies():
    with Federation() as f, page_of(f.hq) as page:
        own = sign_in_by_query(page).split(";")[0]
        for size in range(500, 45000, 500):
            page.cookie = "".join("c%d=%s; " % (i, "x" * 244) for i in range(size // 250)) + own
            code = page.request("POST", "/api/page", b"{}")[0]
            check(code in ((200,) if size < 32000 else (200, 431)), "%d bytes: %d" % (size, code))
        check(code == 431, "there is a limit")


def test_proxies_that_change_the_host():
    with Federation() as f:
        with page_of(f.hq, "--origin", ORIGIN + ":8443") as page:
            origin = ORIGIN + ":8443"
            for host in ("members.example.org:8443", "members.example.org", page.host):
                check("; Secure" in page.enter(Host=host, Origin=origin), host)
                check("; Secure" in sign_in_by_query(page, Host=host, Accept="text/html"), host)
            check("; Secure" in sign_in_by_query(page, X_Forwarded_For="192.0.2.1"), "forwarded")
            for host in ("members.example.org:444", "members.example.or", "members.example.org.a"):
                check(page.request("GET", "/", Host=host)[0] == 403, host)
            for other in (ORIGIN, "http://members.example.org", "https://example.org:8443"):
                code = page.request("POST", "/api/sign-in", b"{}", Host="members.example.org",
                                    Origin=other)[0]
                check(code == 403, other)
            check("Secure" not in sign_in_by_query(page) + page.enter(), "on this computer")
            about = page.ask("page")[1]
            check((about["address"], about["local_only"]) == (origin, False), about)
        with page_of(f.hq) as page:
            for body in (b"", b"[]", b'{"token": 1}', b'{"token": "%s"}' % (b"A" * 43)):
                code, headers, _ = page.request("POST", "/api/sign-in", body)
                check(code == 401 and "Set-Cookie" not in headers, body)
            page.enter()
            about = page.ask("page")[1]
            check((about["address"], about["local_only"]) == ("http://" + page.host, True), about)


def test_languages():
    """No locale needs to be installed.  French counts 0 as singular, and Spanish as plural."""
    with Federation() as f, page_of(f.hq) as page:
        page.cookie = sign_in_by_query(page).split(";")[0]
        for languages, text in (("fr", "adresse e-mail"), ("de,es-MX;q=0.8,fr;q=0.5", "correo"),
                                ("en-GB,fr", "e-mail address"), ("fry", "e-mail address")):
            answer = page.send_list(b"name,email\nAna,ana@\n", language=languages)[1]
            check(text in json.dumps(answer, ensure_ascii=False), (languages, answer))
        path = os.path.join(f.dir, "list.csv")
        for rows, variables, text in (
                (0, {"LANG": "fr_SN.UTF-8"}, ": 0 ligne,"), (2, {"LC_ALL": "fr"}, ": 2 lignes,"),
                (0, {"LANG": "es_BO"}, ": 0 filas,"), (1, {"LC_MESSAGES": "es"}, ": 1 fila,"),
                (1, {"LANG": "C.UTF-8", "LANGUAGE": "de:fr"}, ": 1 ligne,"),
                (2, {"LANG": "fr_FR", "LC_ALL": "C", "LANGUAGE": "fr"}, ": 2 rows,")):
            with open(path, "w") as file:
                file.write("name,city\n" + "Ana,Lyon\nLuc,Metz\n"[:9 * rows])
            said = subprocess.run(
                [os.path.join(BIN, "chapterctl"), "-s", f.hq.socket, "import", path], env=variables,
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                encoding="utf-8").stdout
            check(text in said, (variables, said))


def test_slow_links():
    with Federation() as f, page_of(f.hq) as page:
        tags = set()
        names = [name for name in os.listdir(SHARE + "/web") if name[0] != "." and name[-1] != "~"]
        for name in names:
            with open(os.path.join(SHARE, "web", name), "rb") as file:
                content = file.read()
            code, headers, body = page.request("GET", "/" + name, Accept_Encoding="br, gzip")
            if len(content) > 1000 or "Content-Encoding" in headers:
                body = gzip.decompress(body)
            check((code, body, headers["Cache-Control"]) == (200, content, "no-cache"), name)
            code, _, body = page.request("GET", "/" + name, If_None_Match=headers["ETag"])
            check((code, body) == (304, b""), name + " is sent again")
            tags.add((headers["ETag"], content))
        check(len(dict(tags)) == len(tags), "different files have the same tag")
        code, headers, _ = page.request("GET", "/", If_None_Match='W/"0"',
                                        Accept_Encoding="gzip;q=0")
        check(code == 200 and "Content-Encoding" not in headers, "an older version, without gzip")
        check(page.request("GET", "/", If_None_Match="*")[0] == 304, "any version")
        french = gettext.GNUTranslations(io.BytesIO(page.request("GET", "/fr.mo")[2]))
        check(french.gettext("Page not found") != "Page not found", "a text of the page")
        check(french.gettext("is missing") == "is missing", "a text of the command line")

        page.enter()
        headers = page.request("POST", "/api/status", b"{}", Accept_Encoding="gzip")[1]
        check(headers["Content-Encoding"] == "gzip", "data is compressed")
        check(headers["Cache-Control"] == "no-store", "data is never cached")
        puts = json.dumps({"ops": [{"op": "put", "fields": {"name": "Ana"}}] * 30}).encode()
        _, headers, body = page.request("POST", "/api/members.apply", puts, Accept_Encoding="gzip")
        check(len(body) > 1000 and "Content-Encoding" not in headers,
              "the answer to a change is compressed, though such answers can hold a secret")

        # A proxy opens a connection for each file, for several users at once.
        with contextlib.ExitStack() as stack:
            clients = []
            for _ in range(300):
                clients.append(stack.enter_context(
                    socket.create_connection(("127.0.0.1", page.port), 60 * SLOW)))
            for client in reversed(clients):
                client.sendall(b"GET /icon.svg HTTP/1.0\r\nHost: %s\r\n\r\n" % page.host.encode())
            check(all(b" 200 " in client.recv(100) for client in clients), "all are served")


def test_files_that_cannot_be_served():
    with Federation() as f:
        program = os.path.join(f.dir, "bin/chapterctl")
        os.mkdir(os.path.dirname(program))
        shutil.copy(os.path.join(BIN, "chapterctl"), program)
        share = shutil.copytree(SHARE, os.path.join(f.dir, "share/chapterd"))

        def fails_at(path):
            run = subprocess.run(
                [program, "-s", f.hq.socket, "web", "--listen", "127.0.0.1:%d" % free_port_pair()],
                capture_output=True, text=True, timeout=30 * SLOW)
            check(run.returncode == 1 and path in "".join(run.stderr.split()), run.stderr)

        for name, make, remove in (("a.bmp", os.mknod, os.remove), ("a.js", os.mkdir, os.rmdir)):
            make(os.path.join(share, "web", name))
            fails_at("web/" + name)
            remove(os.path.join(share, "web", name))
        shutil.rmtree(share + "/languages")
        fails_at("chapterd/languages")
        os.remove(share + "/web/index.html")
        fails_at("web/index.html")


if __name__ == "__main__":
    main(test_foreign_cookies, test_large_cookies, test_proxies_that_change_the_host,
         test_languages, test_slow_links, test_files_that_cannot_be_served)
