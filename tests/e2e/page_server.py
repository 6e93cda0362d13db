# SPDX-License-Identifier: MPL-2.0
"""chapterctl web for a test, and a browser's requests to it."""

import contextlib
import http.client
import json
import os
import subprocess

from federation import BIN, SLOW, check, die_with_parent, free_port_pair
from sanitizers import options_with

# Other sites of a domain set cookies like these, and browsers send them unchanged.
FOREIGN_COOKIES = ("consent=necessary:yes,analytics:no", 'json={"a":"b c"}', "path=a\\b", "nameless")


class PageServer:
    """What a browser would say, unless a header is given: None leaves it out."""

    scheme = "http"

    def __init__(self, process, port):
        self.process = process
        self.address = process.stdout.readline().strip()
        self.port = port
        self.host = "127.0.0.1:%d" % self.port
        self.cookie = None

    def connect(self):
        return http.client.HTTPConnection("127.0.0.1", self.port, timeout=60 * SLOW)

    def request(self, method, path, body=None, **headers):
        """(code, headers, body)"""
        sent = {"Host": self.host, "Cookie": self.cookie}
        if method == "POST":
            sent["Origin"] = self.scheme + "://" + self.host
        sent.update((name.replace("_", "-"), value) for name, value in headers.items())
        connection = self.connect()
        try:
            connection.putrequest(method, path, skip_host=True, skip_accept_encoding=True)
            if body is not None and "Content-Length" not in sent:
                sent["Content-Length"] = str(len(body))
            for name, value in sent.items():
                if value is not None:
                    connection.putheader(name, value)
            connection.endheaders(body)
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()
        finally:
            connection.close()

    @property
    def token(self):
        return self.address.split("/?token=")[1]

    def enter(self, **headers):
        """Sign in with the link in self.address, as the page does.  Return Set-Cookie."""
        body = json.dumps({"token": self.token}).encode()
        code, headers, _ = self.request("POST", "/api/sign-in", body, **headers)
        check(code == 200, "signing in gives %s" % code)
        self.cookie = headers["Set-Cookie"].split(";")[0]
        return headers["Set-Cookie"]

    def ask(self, name, **arguments):
        """(code, answer) of a question by the page's scripts."""
        code, _, body = self.request("POST", "/api/" + name, json.dumps(arguments).encode())
        return code, json.loads(body)

    def send_list(self, data, language="en", **choices):
        """(code, answer) of a list of members."""
        body = json.dumps({"file": "list.csv", **choices}).encode() + b"\n" + data
        code, headers, answer = self.request("POST", "/api/import", body, Accept_Language=language)
        return code, json.loads(answer) if "json" in headers["Content-Type"] else answer


@contextlib.contextmanager
def page_of(node, *options, port=None, exit_code=0):
    # It may open few files, and so the sanitizers' search for leaks at its end would fail.
    working = os.path.join(node.federation.dir, "working")
    os.makedirs(working, exist_ok=True)
    environment = {**os.environ, "ASAN_OPTIONS": options_with("detect_leaks=0"), "TMPDIR": working}
    port = port or free_port_pair()
    process = subprocess.Popen(
        [os.path.join(BIN, "chapterctl"), "-s", node.socket, "web", "--listen",
         "127.0.0.1:%d" % port, *options], stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL, text=True, env=environment, preexec_fn=die_with_parent)
    try:
        yield PageServer(process, port)
    finally:
        process.terminate()
        check(process.wait(30 * SLOW) == exit_code, "it ends on SIGTERM")
        process.stdout.close()
        check(os.listdir(working) == [], "it leaves files: %s" % os.listdir(working))
