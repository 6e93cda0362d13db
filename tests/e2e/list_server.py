# SPDX-License-Identifier: MPL-2.0
"""A web server on loopback that serves a list of members, and helpers for scheduled imports."""

import contextlib
import hashlib
import http.server
import json
import ssl
import threading

from federation import check

SECRET = "Xk3pQ9wLm2"
PATH = "/s/%s/download" % SECRET
HEADER = "external_id,name,email,city\n"


def people(count, city="Lyon"):
    return ["M%d,Zoé Durand%s,zoe%d@example.org,%s\n" % (
        n, "".join(chr(97 + int(digit)) * 2 for digit in str(n)), n, city) for n in range(count)]


def moved(count):
    """Give the people different new cities, since one for all would raise a question."""
    return [row.replace("Lyon", "Paris %d" % n) for n, row in enumerate(people(count))]


def list_of(rows, header=HEADER):
    return (header + "".join(rows)).encode()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.requests.append(self.headers)
        self.server.open.wait()
        status, given, body = self.server.answers[self.path]
        headers = {"Content-Length": len(body), "ETag": '"%s"' % hashlib.sha256(body).hexdigest(),
                   **given}
        conditions = (("If-None-Match", "ETag"), ("If-Modified-Since", "Last-Modified"))
        if status == 200 and any(self.headers.get(a, "") == headers.get(b) for a, b in conditions):
            status, body = 304, b""
        self.server.status = status
        with contextlib.suppress(OSError):
            self.send_response(status)
            for name, value in headers.items():
                if value is not None:
                    self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class ListServer(http.server.ThreadingHTTPServer):
    """with ListServer() as server: server.serve(data); server.link"""

    def __init__(self, certificate=None):
        super().__init__(("127.0.0.1", 0), Handler)
        if certificate:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(certificate)
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.link = "http%s://127.0.0.1:%d%s" % ("s" * bool(certificate), self.server_port, PATH)
        self.answers, self.requests = {}, []
        self.status = None  # of the last answer
        self.open = threading.Event()  # clear it to hold the answers back
        self.open.set()
        self.serve(list_of(people(20)))
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def serve(self, body=b"", status=200, path=PATH, **headers):
        """A header whose value is None is left out."""
        self.answers[path] = status, {k.replace("_", "-"): v for k, v in headers.items()}, body

    def __exit__(self, *_):
        self.open.set()
        self.shutdown()
        self.server_close()


def shown(node):
    return node.json("source", "show")["source"]


def alarms(node, key="alarms"):
    return [alarm["code"] for alarm in node.ask("status")[key] if "source" in alarm["code"]]


def feed_of(node, code):
    return node.ask("status", chapter=code)["feeds"][0]


def written(node):
    return feed_of(node, node.code)["seq"], node.ask("import.list")


def runs(node, *options, status=0, **wanted):
    """Run the source, and check the exit status and some fields of the result."""
    code, out, error = node.ctl("--json", "source", "run", *options, check=False)
    result = json.loads(out or "{}")
    check(code == status and all(result.get(key) == value for key, value in wanted.items()),
          "wanted %s and %s, got %d: %s%s" % (status, wanted, code, out[:600], error))
    check(SECRET not in out + error, "a run prints the link")
    return {**result, "stderr": error}


def stops(node, cause, *options, detail=""):
    """Check that a run stops, writes nothing, raises an alarm and does not count as a read."""
    before = written(node), node.ask("source.show")["source"]["last_read"]
    result = runs(node, *options, status=1, outcome="stopped", cause=cause)
    source = node.ask("source.show")["source"]
    check(detail in result["stderr"], "%r is not in %s" % (detail, result["stderr"]))
    check((written(node), source["last_read"]) == before, "a stopped run has written")
    check((source["state"], source["cause"]) == ("stopped", cause) and alarms(node), source)
    return result
