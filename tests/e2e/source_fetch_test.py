# SPDX-License-Identifier: MPL-2.0
"""How a scheduled import gets its list: limits, redirects, credentials, proxies and files."""

import base64
import gzip
import json
import os
import re
import shutil
import subprocess
import tempfile
from unittest import mock

from federation import BIN, Federation, check, free_port_pair, main
from forward_proxy import ForwardProxy
from list_server import PATH, ListServer, list_of, people, runs, shown, stops
from skips import skip
from transcript import ROOT
from web_proxy_test import NGINX_FRAME, running

LIST = list_of(people(20))
SIZE_MAX = 64 << 20
LONG_AGO = "Sat, 01 Jan 2022 00:00:00 GMT"
OWNER = 2001
FETCH = BIN + "/../libexec/chapterd/chapterd-fetch"


def write(f, name, data):
    """Write a file that was saved a minute ago, so that no run waits for it to settle."""
    path = os.path.join(f.dir, name)
    with open(path, "wb") as file:
        file.write(data)
    os.chmod(path, 0o600)
    os.utime(path, (os.path.getmtime(path) - 60,) * 2)
    return path


def certify(f):
    """Return a file with a key and its certificate."""
    return write(f, "server.pem", subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
         "-nodes", "-subj", "/CN=lists", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "-"],
        check=True, capture_output=True).stdout)


def test_mistakes_keep_the_old_source():
    with Federation() as f, ListServer() as server:
        link, path = server.link, write(f, "list.csv", LIST)
        check("no source" in runs(f.hq, status=1)["stderr"], "a run without a source")
        check("not encrypted" in f.hq.ctl("source", "set", link)[2], "no warning about HTTP")
        before = shown(f.hq)
        for text, *words in (
                ("5 minutes", link, "--every", "1m"), ("30 days", link, "--every", "31d"),
                ("--timeout", link, "--timeout", "0"), ("--absent", link, "--absent", "drop"),
                ("--answer", link, "--answer", "what"), ("https://", "file://" + path),
                ("password", link.replace("//", "//ann:pw@")), ("bytes", link + "x" * 5000),
                ("cannot read", path + "x"), ("regular file", f.dir), ("empty", ""),
                ("USER:PASSWORD", link, "--credentials", path),
                ("only for a link", path, "--credentials", path)):
            code, _, error = f.hq.ctl("source", "set", *words, check=False)
            check(code in (1, 2) and text in error, "%s: %s" % (text, error))
        runs(f.hq, "--accept", "empty", status=2)
        check(shown(f.hq) == before and not server.requests, "a mistake had an effect")


def test_limits_and_cut_downloads():
    packed = gzip.compress(LIST)
    with Federation() as f, ListServer() as server:
        f.hq.ctl("source", "set", server.link)
        for detail, body, answer in (
                ("cut short", LIST, {"Content_Length": len(LIST) + 50}),
                ("cut short", LIST[:-3], {"Content_Length": None}),
                ("cut short", LIST[:-3], {"Content_Length": "9" * 20}),
                ("with br", LIST, {"Content_Encoding": "BR"}),
                ("cut short", b"%x\r\n%s\r\n" % (len(LIST), LIST),
                 {"Content_Length": None, "Transfer_Encoding": "chunked"}),
                ("cut short", packed[:-10], {"Content_Encoding": "gzip"}),
                ("64 MiB", bytes(SIZE_MAX + 1), {"Content_Length": None}),
                ("64 MiB", LIST, {"Content_Length": SIZE_MAX + 1}),
                ("too many HTTP headers", LIST, {"X%d" % n: "x" * 999 for n in range(400)}),
                ("64 MiB", gzip.compress(bytes(1 << 20)) * 65, {"Content_Encoding": "gzip"}),
                ("206", LIST, {"status": 206}), ("304", b"", {"status": 304}),
                ("refuses access", LIST, {"status": 401}),
                ("more than 5", b"", {"status": 302, "Location": PATH}),
                ("plain HTTP", b"", {"status": 302, "Location": "file://" + write(f, "x", LIST)})):
            server.serve(body, **answer)
            stops(f.hq, "unreadable", detail=detail)
        server.serve(packed, Content_Encoding="gzip")
        runs(f.hq, added=20)
        server.serve(list_of(people(21)), Content_Length=None)
        runs(f.hq, added=1)
        server.open.clear()
        f.hq.ctl("source", "set", server.link, "--timeout", "1s")
        stops(f.hq, "unreadable", detail="time limit")


def fetch(location, options=(), **settings):
    """Run chapterd-fetch by itself, check that it delivers LIST, and return its result."""
    job = {"location": location, "directory": "/", "uid": os.geteuid(), "settings": settings,
           "options": {"timeout_seconds": 60, **dict(options)}}
    with tempfile.NamedTemporaryFile() as copy:
        done = subprocess.run(
            ["sh", "-c", 'exec "$0" 3>"$1"', FETCH, copy.name],
            input=json.dumps(job), capture_output=True, text=True)
        check(done.returncode == 0 and copy.read() == LIST, done)
    return json.loads(done.stdout)


def test_what_servers_send():
    with ListServer() as server:
        for body, answer in ((gzip.compress(LIST), {"Content_Encoding": "X-Gzip"}),
                             (LIST, {"Content_Encoding": "UTF-8"}), (LIST, {"status": 203})):
            server.serve(body, **answer)
            check("saved" not in fetch(server.link), "a date that the server did not give")
        for value, charset in (("text/csv; charset=windows-1254", "windows-1254"),
                               ('text/csv;header=present; Charset="KOI8-R"; a=b', "KOI8-R"),
                               ("text/csv; x-charset=a", None), ("text/csv; charset=", None),
                               ("text/csv; charset=a//IGNORE", None), (None, None),
                               ("text/csv; charset=" + "a" * 41, None)):
            server.serve(LIST, Content_Type=value)
            check(fetch(server.link).get("charset") == charset, value)
        server.serve(status=302, Location=server.link + "/a b%2Fc.csv?d=e f&g=%2B",
                     Last_Modified="Mon, 01 Jan 2024 00:00:00 GMT")
        server.serve(LIST, path=PATH + "/a%20b%2Fc.csv?d=e+f&g=%2B", Last_Modified=LONG_AGO)
        check(fetch(server.link)["saved"] == 1640995200, "the date is the list's")
        server.serve(status=302, Location=server.link + "/signed?s=a%2fb")
        server.serve(LIST, path=PATH + "/signed?s=a%2fb", Last_Modified=LONG_AGO)
        check(fetch(server.link)["saved"] == 1640995200, "a signed link was respelled")


def test_no_proxy_applies_to_each_redirect():
    with ListServer() as server, ListServer() as proxy:
        inside = server.link.replace("127.0.0.1", "localhost")
        proxy.serve(status=302, path=inside, Location=server.link)
        proxy.serve(status=502, path=server.link)
        for entry in "127.0.0.1", "[::ffff:127.0.0.1]", "::ffff:0:0/96":
            fetch(inside, proxy="http://127.0.0.1:%d" % proxy.server_port, no_proxy=entry)
        check(len(proxy.requests) == len(server.requests) == 3, "one request goes each way")


def test_conditional_requests():
    with Federation() as f, ListServer() as server:
        f.hq.ctl("source", "set", server.link)
        for count in 20, 21:  # a time that has not passed yet says nothing about a change
            server.serve(list_of(people(count)), ETag='"1"',
                         Last_Modified="Fri, 01 Jan 2100 00:00:00 GMT")
            runs(f.hq, outcome="imported")
        server.serve(list_of(people(22)), ETag=None, Last_Modified=LONG_AGO)
        runs(f.hq, added=1)
        runs(f.hq, outcome="unchanged")
        check(server.status == 304, "the time is a condition too")
        notes = f.hq.ask("source.show")["source"]["notes"]
        notes["version"]["time"] -= 86400
        f.hq.ask("source.end", notes=notes, outcome="ok")
        runs(f.hq, outcome="unchanged")
        check(server.status == 200, "the whole list is fetched once a day")
        server.serve(status=302, Location="/login")
        server.serve(b"<html></html>", path="/login", Last_Modified=LONG_AGO)
        stops(f.hq, "not-a-list")


def test_credentials_stay_with_their_server():
    with Federation() as f, ListServer() as server, ListServer() as other:
        login = write(f, "login", b"ann:p%41ss: word\r\nX-Api-Key: k3y-canary\r\n")
        basic = "Basic " + base64.b64encode(b"ann:p%41ss: word").decode()
        server.serve(status=302, Location="/next", Set_Cookie="guest=1; Path=/next")
        server.serve(status=307, path="/next", Location=other.link)
        f.hq.ctl("source", "set", server.link, "--credentials", login)
        runs(f.hq, added=20)
        sent = [(r["Authorization"], r["X-Api-Key"], r["Cookie"], r["Referer"])
                for r in server.requests + other.requests]
        check(sent == [(basic, "k3y-canary", None, None), (basic, "k3y-canary", "guest=1", None),
                       (None,) * 4], sent)
        check(not f.files_contain("hq", "k3y-canary"), "the daemon has the credentials")
        fetch(server.link, {"credentials": write(f, "login", b"Cookie: a=1\ncookie: b=2\n")})
        sent = [r.get_all("Cookie") for r in server.requests[2:] + other.requests[1:]]
        check(sent == [["a=1; b=2"], ["guest=1; a=1; b=2"], None], sent)


def test_https_and_proxies():
    if shutil.which("openssl") is None:
        return skip("the package openssl is not installed")
    with Federation() as f, ListServer(certify(f)) as server, ListServer() as plain:
        f.hq.ctl("source", "set", server.link)
        stops(f.hq, "unreadable", detail="certificate")
        with mock.patch.dict(os.environ, SSL_CERT_FILE=f.dir + "/server.pem",
                             https_proxy=plain.link):
            runs(f.hq, added=20)
            server.serve(status=302, Location=plain.link)
            stops(f.hq, "unreadable", detail="unencrypted")
            check(not plain.requests, "a request went out unencrypted")
            server.serve(LIST)
            target = "127.0.0.1", server.server_port
            for scheme in "http", "socks5":
                with ForwardProxy(scheme, {target: server.server_port}, "ann:1%41") as proxy:
                    write(f, "hq/proxy-login", b"\nann:1%41\n")
                    settings = 'proxy = "%s"\nproxy_credentials = proxy-login\n' % proxy.url
                    f.hq.options = ["--config", write(f, "chapterd.conf", settings.encode())]
                    f.hq.stop()
                    runs(f.hq.start(), outcome="unchanged")
                    check(proxy.asked == [target], "%s: %s" % (scheme, proxy.asked))
                stops(f.hq, "unreadable")


def test_files():
    with Federation() as f:
        path = write(f, "list.csv", LIST)
        f.hq.ctl("source", "set", os.path.relpath(path))
        runs(f.hq, added=20)
        with subprocess.Popen(["sh", "-c", 'echo >>"$0"; echo; while echo >>"$0"; do sleep 0.05; '
                               'done', path], stdout=subprocess.PIPE) as writer:
            try:
                writer.stdout.readline()
                stops(f.hq, "unreadable", detail="still being written")
            finally:
                writer.kill()
        os.remove(path)
        stops(f.hq, "unreadable", detail="cannot read")
        workbook = os.path.join(f.dir, "list.xlsx")
        f.hq.ctl("export", "--for", "excel", "-o", workbook)
        os.utime(workbook, (1, 1))
        f.hq.ctl("source", "set", workbook)
        runs(f.hq, outcome="imported", import_id=None, missing=0)


def test_files_that_the_timer_cannot_read():
    if os.geteuid() != 0:
        return skip("acting as another user and mounting need root")
    with Federation() as f:
        path = write(f, "list.csv", LIST)
        service = subprocess.run(
            ["unshare", "--mount", "sh", "-ec", "mount -t tmpfs none /var/lib; cd /var/lib; "
             'mkdir chapterd; mount --bind "$1" chapterd; '
             '"$0" -s chapterd/control.sock source set /home/ann/list.csv',
             os.path.abspath(BIN + "/chapterctl"), f.hq.dir], capture_output=True, text=True)
        check("the timer cannot read" in service.stderr, service.stderr)
        os.chmod(f.dir, 0o755)
        for owned in f.hq.dir, f.hq.socket:
            os.chown(owned, OWNER, OWNER)
        error = f.hq.ctl("source", "set", path, check=False)[2]
        check("Permission denied" in error, "root reads the file: " + error)
        os.chown(path, OWNER, OWNER)
        f.hq.ctl("source", "set", path)
        runs(f.hq, added=20)


def test_a_mounted_file_is_replaced():
    if os.geteuid() != 0:
        return skip("mounting needs root")
    with Federation() as f:
        path, mounted = write(f, "list.csv", LIST), write(f, "mounted.csv", b"")
        f.hq.ctl("source", "set", mounted)
        shell = subprocess.run(
            ["unshare", "--mount", "sh", "-ec", 'mount --bind "$2" "$3"; "$0" -s "$1" source run; '
             'mv "$4" "$2"; "$0" -s "$1" source run', BIN + "/chapterctl", f.hq.socket, path,
             mounted, write(f, "new.csv", list_of(people(21)))], capture_output=True, text=True)
        check("20 added" in shell.stdout and "Mount its directory" in shell.stderr, shell)
        check(shown(f.hq)["state"] == "stopped", "the old list counts as fresh")


def test_the_guides_recipe():
    nginx = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
    if nginx is None or shutil.which("openssl") is None:
        return skip("the packages nginx and openssl are not both installed")
    with open(os.path.join(ROOT, "client/doc/own-tool.md"), encoding="utf-8") as file:
        recipe = re.search("## Keep a shared spreadsheet\n.*?```sh\n(.*?)```", file.read(), re.S)[1]
    check(re.findall("://([^/]*)", recipe) == ["cloud.example.org"], "the recipe's link")

    def configure(folder, port, _):
        site = """server {{ listen 127.0.0.1:{0} ssl; ssl_certificate {1}; ssl_certificate_key {1};
            gzip on; gzip_types *; root {2}; location = {3} {{ return 303 /list.csv; }} }}"""
        return (NGINX_FRAME.format(folder, site.format(port, certify(f), folder, PATH)),
                ["-p", folder, "-e", folder + "/error.log", "-c"])

    port = free_port_pair()
    with Federation() as f, mock.patch.dict(os.environ, SSL_CERT_FILE=f.dir + "/server.pem"):
        fr = f.join("fr")
        write(f, "list.csv", LIST)
        with running(nginx, configure, f.dir, port, None):
            shell = subprocess.run(
                ["sh", "-ec", 'sudo() { "$@"; }\n' +
                 recipe.replace("cloud.example.org", "127.0.0.1:%d" % port)],
                env={**os.environ, "CHAPTERD_SOCKET": fr.socket, "LANGUAGE": "en",
                     "PATH": os.path.abspath(BIN) + ":" + os.environ["PATH"]},
                stdin=subprocess.DEVNULL, capture_output=True, text=True)
            check(shell.returncode == 0 and "--apply" not in shell.stdout and
                  re.search("20 to add.*20 added.*fresh", shell.stdout, re.S), shell)
            runs(fr, outcome="unchanged")
            write(f, "list.csv", list_of(people(21)))
            runs(fr, added=1)
        with open(f.dir + "/access.log", encoding="utf-8") as file:
            check(file.read().count('" 304 ') == 1, "nginx sent an unchanged list again")
        f.agree()
        check(f.hq.ask("counts")["memberships"] == 21, "the members reach HQ")


if __name__ == "__main__":
    main(test_mistakes_keep_the_old_source, test_limits_and_cut_downloads,
         test_what_servers_send, test_no_proxy_applies_to_each_redirect,
         test_conditional_requests, test_credentials_stay_with_their_server,
         test_https_and_proxies, test_files, test_files_that_the_timer_cannot_read,
         test_a_mounted_file_is_replaced, test_the_guides_recipe)
