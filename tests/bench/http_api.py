#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""Measure how the HTTP API's requests grow with the number of members.

http_api.py             28,000 and 280,000 members
http_api.py 500 5000    any other two numbers of members

Prints a Markdown table.  Needs a release build."""

import argparse
import json
import os
import statistics
import sys
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "e2e"))
from api import Api, api_of, member_list, new_token  # noqa: E402
from federation import Federation, check  # noqa: E402
from table import milliseconds  # noqa: E402

RUNS = 51


def send(api: Api, method: str, path: str, body: bytes | None = None) -> Any:
    """Send a request without validating the answer, which would take most of the time."""
    code, _, data = api.page.request(method, "/api/v1" + path, body,
                                     Authorization="Bearer " + api.token)
    check(code in (200, 201), data)
    return json.loads(data)


def read_all(api: Api, path: str, parameter: str, goes_on: str) -> None:
    page = send(api, "GET", path + "?limit=1000")
    while page[goes_on]:
        page = send(api, "GET", "%s?limit=1000&%s=%s" % (path, parameter, page["cursor"]))


def median(api: Api, method: str, path: str, body: str) -> float:
    """Time a request, with another number in place of "#" each time."""
    return statistics.median(
        milliseconds(lambda: send(api, method, path.replace("#", n), body.replace("#", n).encode()))
        for n in map(str, range(RUNS)))


def measure(count: int) -> dict[str, float]:
    with Federation() as f, api_of(f.hq) as api:
        f.hq.ask("chapters.edit", chapter="hq", records_max=2 * count + 200)
        reader = Api(api.page, new_token(f.hq, "reader", "read"))
        data, put = member_list(count), "/members/by-external-id/#"
        imported = milliseconds(lambda: send(api, "POST", "/imports?apply=true", data))
        f.hq_has_all(600)  # HQ counts the new persons in the background.
        return {
            "Import the list": imported,
            "List all members": milliseconds(lambda: read_all(api, "/members", "cursor", "cursor")),
            "List all changes": milliseconds(lambda: read_all(reader, "/changes", "after", "more")),
            "First check, which builds the index": milliseconds(
                lambda: send(api, "POST", "/membership-checks", b'{"email": "a@example.org"}')),
            "Check an unknown address": median(api, "POST", "/membership-checks",
                                               '{"email": "new#@example.org"}'),
            "Add by external id": median(api, "PUT", put,
                                         '{"name": "New #", "email": "new#@example.org"}'),
            "Update by external id": median(api, "PUT", put, '{"name": "Edited #"}'),
        }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("small", type=int, nargs="?", default=28000)
    parser.add_argument("large", type=int, nargs="?", default=280000)
    sizes = parser.parse_args()
    small, large = measure(sizes.small), measure(sizes.large)
    print(f"| | {sizes.small:,} members | {sizes.large:,} members | Ratio |\n|---|--:|--:|--:|")
    for name, time in small.items():
        print(f"| {name} | {time:,.1f} ms | {large[name]:,.1f} ms | {large[name] / time:.1f} |")
    print("\nLoad of this machine: %.1f" % os.getloadavg()[0])


if __name__ == "__main__":
    main()
