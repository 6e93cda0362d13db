# SPDX-License-Identifier: MPL-2.0
"""A client of the HTTP API that checks every answer against the OpenAPI document."""

import collections
import contextlib
import json
import os
import re
import urllib.parse

import jsonschema

from federation import check
from page_server import page_of

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), "../.."))
Answer = collections.namedtuple("Answer", "code headers body")


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


DOCUMENT = json.loads(read("client/web/api/openapi.json"))


def strict(part):
    """Resolve references, and forbid undocumented keys unless a schema expressly allows them."""
    if isinstance(part, list):
        return [strict(item) for item in part]
    if not isinstance(part, dict):
        return part
    if "$ref" in part:
        _, _, kind, name = part["$ref"].split("/")
        return strict(DOCUMENT["components"][kind][name])
    closed = {"additionalProperties": False} if "properties" in part else {}
    return {**closed, **{key: strict(value) for key, value in part.items()}}


OPERATIONS = {(method.upper(), path): strict(operation)
              for path, item in DOCUMENT["paths"].items() for method, operation in item.items()}
OTHER_ERROR = strict(DOCUMENT["components"]["responses"]["Error"])


def equal(found, wanted):
    check(found == wanted, "%.1500r instead of %.1500r" % (found, wanted))


def validate(method, path, answer):
    described = OTHER_ERROR
    for (known, pattern), operation in OPERATIONS.items():
        if known == method and re.fullmatch(re.sub("{.*}", "[^/]+", pattern), path.split("?")[0]):
            described = operation["responses"].get(str(answer.code), OTHER_ERROR)
    for name, header in described.get("headers", {}).items():
        check(name in answer.headers or not header["required"], "%s lacks %s" % (path, name))
    equal(answer.headers["Cache-Control"], "no-store")
    if "content" not in described:
        return equal(answer.body, None)
    (kind, content), = described["content"].items()
    equal(answer.headers["Content-Type"], kind)
    validator = jsonschema.Draft202012Validator(content["schema"],
                                                format_checker=jsonschema.FormatChecker())
    for error in validator.iter_errors(answer.body):
        check(False, "%s %s: %s at %s" % (method, path, error.message, list(error.path)))
    if answer.code >= 400:
        equal(answer.body["status"], answer.code)


class Api:
    def __init__(self, page, token):
        self.page, self.token = page, token
        self.url = "http://%s/api/v1" % page.host

    def send(self, method, path, body=None, headers=None, **query):
        if query:
            path += "?" + urllib.parse.urlencode(query, doseq=True)
        if isinstance(body, dict):
            body = json.dumps(body).encode()
        sent = {"Authorization": self.token and "Bearer " + self.token, "Origin": None}
        code, received, data = self.page.request(method, "/api/v1" + path, body,
                                                 **{**sent, **(headers or {})})
        answer = Answer(code, received, json.loads(data) if data else None)
        validate(method, path, answer)
        return answer

    def expect(self, code, method, path, body=None, headers=None, **query):
        """Return the body of an answer that must have this status."""
        answer = self.send(method, path, body, headers, **query)
        check(answer.code == code, "%s %s: %d instead of %d: %.1500s"
              % (method, path, answer.code, code, answer.body))
        return answer.body

    def get(self, path, **query):
        return self.expect(200, "GET", path, **query)

    def is_active(self, **key):
        return self.expect(200, "POST", "/membership-checks", key)["active"]


def new_token(node, name, scope):
    return node.json("web", "token", "add", name, "--scope", scope)["token"]


@contextlib.contextmanager
def api_of(node, *options):
    """Serve the node's API.  The client has a token named crm, with the scope write."""
    with page_of(node, *options) as page:
        yield Api(page, new_token(node, "crm", "write"))


def member_list(count):
    return b"name,email,country\n" + b"".join(
        b"Member %d,m%d@example.org,FR\n" % (i, i) for i in range(count))


def own_members(node):
    return node.json("members", "list", "--chapter", node.code)


def add(node, **fields):
    """Add a member without the API, and return the id."""
    return node.add(**fields)["id"]
