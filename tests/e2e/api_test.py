# SPDX-License-Identifier: MPL-2.0
"""The HTTP API's frame: its description, tokens, errors, limits and crashes."""

import concurrent.futures
import contextlib
import http.client
import itertools
import json
import random
import re
import select
import signal
import socket
import time
import urllib.parse

from api import (DOCUMENT, OPERATIONS, Api, add, api_of, equal, member_list, new_token, own_members,
                 read)
from federation import SLOW, Federation, check, main, wait_until
from page_server import page_of

# The scopes that each one includes.
SCOPES = {"apply": {"apply"}, "check": {"check"}, "read": {"check", "read"},
          "write": {"apply", "check", "read", "write"}}
MIB = 1024 * 1024
CHUNKED = {"Transfer-Encoding": "chunked", "Content-Length": None}


def scope_of(operation):
    return operation["security"][0]["token"][0] if operation["security"] else "none"


def query_of(operation):
    return sorted(x["name"] for x in operation.get("parameters", []) if x["in"] == "query")


def test_routes_are_documented():
    table = read("client/web/api/routes.h").replace("\\\n", "")
    rows = re.findall(r'X\("(\w+)",\s+"(\S+)",\s+\w+,\s+(\w+),\s+\w+,\s+"(.*?)"\)', table)
    equal({(method, path): (scope.lower(), names.split()) for method, path, scope, names in rows},
          {key: (scope_of(x), query_of(x)) for key, x in OPERATIONS.items()})
    equal(set(re.findall(r"(?m)^\| `(\w+) (/\S+)` \| (\w+)", read("client/doc/api.md"))),
          {(*key, scope_of(x)) for key, x in OPERATIONS.items() if x["security"]})


def test_every_route_checks_its_token():
    with Federation() as f, page_of(f.hq) as page:
        values = {"id": add(f.hq, name="Ana"), "external_id": 1, "import": 1, "date": "2031-07-01"}
        tokens = {scope: new_token(f.hq, scope, scope) for scope in SCOPES}
        revoked = new_token(f.hq, "old", "write")
        Api(page, revoked).get("/status")
        f.hq.ctl("web", "token", "revoke", "old")
        link = f.hq.json("web", "invite", "Ana")["token"]
        page.enter()  # The cookie is sent with every request below, and must not count.
        before = own_members(f.hq)
        equal(Api(page, None).get("/openapi.json"), DOCUMENT)
        requests = [(scope_of(x), method, path.format(**values),
                     {"name": "Eve"} if "requestBody" in x else None)
                    for (method, path), x in OPERATIONS.items() if path != "/openapi.json"]
        for needed, *request in requests:
            for token in (None, revoked, link, page.token, tokens["write"][:-1], "\xff"):
                Api(page, token).expect(401, *request)
            for scope in (x for x in SCOPES if needed not in SCOPES[x]):
                equal(Api(page, tokens[scope]).expect(403, *request)["cause"], "wrong-scope")
        with page_of(f.hq, "--read-only") as locked:
            for needed, *request in requests:
                code = Api(locked, tokens["write"]).send(*request).code
                equal(code == 403, needed in ("apply", "write"))
        equal(own_members(f.hq), before)
        for needed, *request in requests:
            check(Api(page, tokens[needed]).send(*request).code not in (401, 403), request)
        equal(page.ask("web.token_add")[0], 404)
        for token in tokens.values():
            equal(page.ask("sign-in", token=token)[0], 401)
            check(not f.files_contain("hq", token), "the token is stored")


def test_a_token_named_after_a_person():
    with Federation() as f:
        member = add(f.hq, name="Ana Silva")
        new_token(f.hq, "Ana Silva", "read")
        other = f.hq.json("members", "history", member)["other"]
        check("api_token" in [x["kind"] for x in other], other)
        wait_until(lambda: "api_token" in [x["kind"] for x in
                                           f.hq.ask("members.erase", id=member)["remains"]],
                   30, "the erasure's report names the token")


def test_malformed_requests():
    with Federation() as f, api_of(f.hq) as api:
        for query in ("staus=active", "status=actif", "status=active&status=left", "limit=0",
                      "limit=1001", "limit=-1", "limit=1x", "cursor=x", "search=%ff", "%ff=1",
                      "chapter=hq%00x", "chapter=", "expires_before=1.2.2030"):
            api.expect(400, "GET", "/members?" + query)
        for query in ("apply", "apply=yes", "aply=true", "mode=all", "answer=nonsense",
                      "apply=2", "apply[0]=1", "answer[x]=name%3Dname"):
            api.expect(400, "POST", "/imports?" + query, member_list(1))
        for body in (b"", b"[]", b"name=Ana", b'{"name":"A","name":"B"}', b'{"name":"Zo\xe9"}',
                     b'{"name":"A\\u0000B"}'):
            equal(api.expect(400, "POST", "/members", body)["cause"], "invalid-json")
        api.expect(400, "PUT", "/members/by-external-id/1%002", {"name": "Ana"})
        api.expect(400, "GET", "/members/7")
        api.expect(404, "GET", "/member")
        api.expect(404, "GET", "/members", chapter="xx")
        equal(api.send("DELETE", "/members").headers["Allow"], "GET, POST")
        api.expect(403, "GET", "/status", None, {"Host": "other.example.org"})
        for header in ({"Content-Type": "multipart/form-data"}, {"Content-Encoding": "gzip"}):
            api.expect(415, "POST", "/imports", member_list(1), header, apply=True)
        equal(own_members(f.hq), [])
        api.expect(201, "POST", "/members", '{"name": "Zoé"}'.encode("utf-8-sig"))
        f.hq.stop()
        check(f.dir not in str(api.expect(503, "GET", "/status")), "the socket's path is shown")


def test_random_requests():
    """Whatever is sent, the answer fits the document and is no server error."""
    rng = random.Random(1)
    with Federation() as f, api_of(f.hq) as api:
        texts = [add(f.hq, name="Ana"), "hq", "1", "true", "2031-07-01", "", " ", "é" * 700, "%s%n",
                 "9" * 30, "a/b", '"', "\r\nX: y", "\0", "gaEuoA"]
        cursor = api.get("/changes")["cursor"]
        for (method, path), operation in rng.choices(list(OPERATIONS.items()), k=250):
            path = re.sub("{.*}", urllib.parse.quote(rng.choice(texts), safe=""), path)
            query = {name: rng.choice(texts) for name in query_of(operation)
                     if name != "wait" and rng.random() < 0.2}
            body = {rng.choice(["name", "email", "id", rng.choice(texts)]):
                    rng.choice([*texts, None, 1.5, []]) for _ in range(rng.randrange(3))}
            check(api.send(method, path, body, **query).code < 500, (method, path, body, query))
        for at in range(1, len(cursor)):
            api.expect(400, "GET", "/changes", after=cursor[:at])
            changed = cursor[:at] + rng.choice("AZaz09-_") + cursor[at + 1:]
            check(api.send("GET", "/changes", after=changed).code in (200, 400), changed)


def test_limits():
    with Federation() as f, api_of(f.hq) as api:
        # Only the headers are sent, so these answers cannot have waited for a body.
        api.expect(413, "POST", "/imports", None, {"Content-Length": str(64 * MIB + 1)})
        api.expect(413, "POST", "/members", None, {"Content-Length": str(MIB // 4 + 1)})
        Api(api.page, None).expect(401, "POST", "/imports", None, {"Content-Length": str(MIB)})
        # A client that reads only after it has sent everything gets the refusal too.
        api.expect(413, "POST", "/members", b" " * (20 * MIB))
        api.expect(201, "POST", "/members", b'{"name": "Ana"}'.ljust(MIB // 4))
        site = Api(api.page, new_token(f.hq, "site", "check"))
        for served in range(5000):
            answer = site.send("POST", "/membership-checks", {})
            if answer.code == 429:
                break
        check(answer.code == 429 and served >= 600, "%d after %d requests" % (answer.code, served))
        api.get("/counts")
        time.sleep(int(answer.headers["Retry-After"]))
        equal(site.is_active(email="a@example.org"), False)


def begin_upload(api, size, start):
    connection = api.page.connect()
    connection.request("POST", "/api/v1/imports?apply=true", start,
                       {"Authorization": "Bearer " + api.token, "Content-Length": str(size)})
    return connection


def test_uploads_hold_up_nothing():
    with Federation() as f, api_of(f.hq) as api:
        stalled = [begin_upload(api, 64 * MIB, b"name\n") for _ in range(2)]
        for _ in range(3):
            api.expect(200, "POST", "/imports", member_list(1))
        for connection in stalled:
            connection.close()
        api.get("/counts")
        data = member_list(20000)
        revoked = Api(api.page, new_token(f.hq, "old", "write"))
        connection = begin_upload(revoked, len(data), data[:10])
        api.get("/counts")
        f.hq.ctl("web", "token", "revoke", "old")
        connection.send(data[10:])
        equal(connection.getresponse().status, 401)
        # The same list is sent twice at once.  Stopping the daemon keeps the import running.
        uploads = [begin_upload(api, len(data), data) for _ in range(2)]
        wait_until(lambda: f.hq.ask("import.list")["imports"], 120, "the import begins", 0)
        f.hq.process.send_signal(signal.SIGSTOP)
        try:
            api.get("/openapi.json")
        finally:
            f.hq.process.send_signal(signal.SIGCONT)
        equal(sorted(json.load(x.getresponse()).get("added", -1) for x in uploads), [0, 20000])


def in_chunks(data, size=50000):
    pieces = [data[at:at + size] for at in range(0, len(data), size)]
    return b"".join(b"%x\r\n%s\r\n" % (len(x), x) for x in (*pieces, b""))


def test_chunked_bodies():
    def send(client, code, path, data, size=50000):
        return client.expect(code, "POST", path, in_chunks(data, size), CHUNKED)

    with Federation() as f, api_of(f.hq) as api:
        ana = b'{"name": "Ana"}'
        equal(send(api, 201, "/members", ana, 1)["member"]["name"], "Ana")
        send(api, 400, "/members", b"")
        send(api, 201, "/members", ana.ljust(MIB // 4))
        send(api, 413, "/members", ana.ljust(MIB // 4 + 1))
        rows = b"name,notes\n" + b"".join(b"M %d,%s\n" % (i, b"x" * 4000) for i in range(300))
        done = send(api, 200, "/imports?apply=1", rows)
        equal((done["added"], done["rejected"]), (300, 0))
        equal({x.get("notes") for x in own_members(f.hq)}, {None, "x" * 4000})
        send(Api(api.page, None), 401, "/imports", rows)
        send(api, 413, "/imports", b" " * (64 * MIB + 1), MIB)
        # Both uploads fit only if the refused one has given its memory back.
        stalled = [begin_upload(api, 64 * MIB, b"name\n") for _ in range(2)]
        api.get("/counts")
        send(api, 503, "/imports", rows)
        equal(select.select([x.sock for x in stalled], [], [], 0)[0], [])
        for connection in stalled:
            connection.close()
        api.page.enter()
        for method, path, code in (("POST", "/api/page", 200), ("GET", "/", 413)):
            equal(api.page.request(method, path, in_chunks(b"{}"), **CHUNKED)[0], code)


def exchange(api, line, *headers, body=b""):
    """Send one request as it is.  Return the status, once the server has closed the connection."""
    with socket.create_connection(("127.0.0.1", api.page.port), 10 * SLOW) as client:
        client.sendall("\r\n".join([line, "Host: " + api.page.host, "Authorization: Bearer "
                                    + api.token, *headers, "", ""]).encode() + body)
        with client.makefile("rb") as answer:
            return int(answer.read().split()[1])


def test_unusual_framing():
    with Federation() as f, api_of(f.hq) as api:
        chunked, close = "Transfer-Encoding: chunked", "Connection: close"
        post, ana = "POST /api/v1/members HTTP/1.1", b'{"name": "Ana"}'
        for headers in ((chunked, "Content-Length: 15"), (chunked, chunked)):
            equal(exchange(api, post, *headers, body=in_chunks(ana)), 400)
        # libmicrohttpd 1.0.10 refuses this transfer coding itself, with status 501.
        code = exchange(api, post, "Transfer-Encoding: gzip, chunked", body=in_chunks(ana))
        check(code in (400, 501), code)
        equal(exchange(api, post[:-1] + "0", chunked, body=in_chunks(ana)), 400)
        equal(exchange(api, post, "Content-Length: 15", "Content-Length: 16", body=ana), 400)
        equal(own_members(f.hq), [])
        equal(exchange(api, post, close, *["Content-Length: 15"] * 2, body=ana), 201)
        equal(exchange(api, "GET %s/counts HTTP/1.1" % api.url, close), 200)
        equal(exchange(api, "GET http://other.example.org/api/v1/counts HTTP/1.1", close), 404)
        path = "/members/" + own_members(f.hq)[0]["id"]
        etag = api.send("GET", path).headers["ETag"]
        for method, name, code in (("GET", "If-None-Match", 304), ("DELETE", "If-Match", 204)):
            equal(exchange(api, "%s /api/v1%s HTTP/1.1" % (method, path), close, name + ': "old"',
                           name + ": " + etag), code)


def test_refusals_wait_for_a_proxy():
    """A host's relay drops the answer if the server closes while the body is still coming."""
    with Federation() as f, api_of(f.hq, "--origin", "https://members.example.org") as api:
        def begin(token, **more):
            connection = api.page.connect()
            connection.request("POST", "/api/v1/imports", b"", {
                "Host": "members.example.org", "Authorization": "Bearer " + token,
                "Content-Length": str(MIB), **more})
            return connection

        stalled = [begin_upload(api, 64 * MIB, b"name\n") for _ in range(2)]
        api.get("/counts")
        for token, code in (("revoked", 401), (api.token, 503)):
            with contextlib.closing(begin(token, Expect="100-continue")) as connection:
                equal(connection.getresponse().status, code)
            with contextlib.closing(begin(token)) as connection:
                api.get("/counts")  # The server has now seen the headers.
                equal(select.select([connection.sock], [], [], 0)[0], [])
                connection.send(b" " * MIB)
                equal(connection.getresponse().status, code)
        for connection in stalled:
            connection.close()


def write_until_failure(api, numbers, acknowledged):
    for number in itertools.islice(numbers, 1000):
        try:
            answer = api.send("PUT", "/members/by-external-id/%d" % number,
                              {"name": "Member %d" % number, "notes": "stays in the chapter"})
        except (OSError, http.client.HTTPException):
            break
        if answer.code != 201:
            equal(answer.code, 503)
            break
        acknowledged.append(answer.body["member"])


def test_kill_loses_nothing_acknowledged():
    numbers, acknowledged = itertools.count(), []
    with Federation() as f, concurrent.futures.ThreadPoolExecutor(3) as pool:
        token = new_token(f.hq, "crm", "write")
        for kills_server in (False, True, False, True):
            with page_of(f.hq, exit_code=-signal.SIGKILL if kills_server else 0) as page:
                goal = len(acknowledged) + 15
                writers = [pool.submit(write_until_failure, Api(page, token), numbers, acknowledged)
                           for _ in range(3)]
                wait_until(lambda: len(acknowledged) >= goal, 60, "some writes succeed")
                if kills_server:
                    page.process.kill()
                f.hq.kill()
                for writer in writers:
                    writer.result()
            stored = own_members(f.hq.start())
            equal([member for member in acknowledged if member not in stored], [])
        # Sending everything again adds nobody twice.
        with page_of(f.hq) as page:
            sent = next(numbers)
            for number in range(sent):
                Api(page, token).send("PUT", "/members/by-external-id/%d" % number, {"name": "M"})
        equal(len(own_members(f.hq)), sent)
        f.verify_all()


if __name__ == "__main__":
    main(test_routes_are_documented, test_every_route_checks_its_token,
         test_a_token_named_after_a_person, test_malformed_requests, test_random_requests,
         test_limits, test_uploads_hold_up_nothing, test_chunked_bodies, test_unusual_framing,
         test_refusals_wait_for_a_proxy, test_kill_loses_nothing_acknowledged)
