# SPDX-License-Identifier: MPL-2.0
"""Ask everything that shows the number of members.  Each function returns {surface: number}."""

import csv
import json
import re

import outsider
from api import read

GROUPINGS = ("chapter", "region", "country", "kind")


def headline(node, *words):
    return int(re.search(r"(?m)^(\d+) members?\b", node.ctl(*words)[1])[1])


def added(rows):
    return sum(row["members"] for row in rows)


def counts(node, groupings, **date):
    total = node.ask("counts", **date)
    statuses = node.ask("counts", by="status", **date)["rows"]
    return {"counts": total["members"], "its kinds": sum(total["members_by_kind"].values()),
            "by status": added(row for row in statuses if row["key"] == "active"),
            **{"by " + by: added(node.ask("counts", by=by, **date)["rows"]) for by in groupings}}


def today(node, api, database=None):
    panels = json.loads(read("client/monitoring/dashboard.json"))["panels"]
    query = next(panel for panel in panels if panel["title"] == "Members")["targets"][0]["expr"]
    metric = re.fullmatch(r"max\((\w+)\{.*\}\)", query)[1]
    found = {**counts(node, (*GROUPINGS, "month")), "terminal": headline(node, "counts"),
             "API": api.get("/counts")["members"],
             "dashboard": int(re.search(r"(?m)^%s (\d+)$" % metric, node.ctl("metrics")[1])[1])}
    for view in ("counts", "counts_by_country") if database else ():
        found["SQL " + view] = added(database.in_step().rows("TABLE " + view))
    return found


def closed(node, date, api, database=None):
    day = node.ask("days.show", date=date)
    points = node.ask("trend")["points"]
    at = [point["date"] for point in points].index(date)
    listed, = (row for row in csv.DictReader(node.ctl("--csv", "days", "list")[1].splitlines())
               if row["date"] == date)
    outsider.compare(node, date)
    found = {**counts(node, GROUPINGS, date=date),
             "days show": headline(node, "days", "show", date),
             "days list": int(listed.get("members", listed["memberships"])),
             "API": api.get("/days/" + date)["members"], "trend": points[at]["members"],
             **{"days show, " + key: added(day[key]) for key in ("chapters", "regions", "classes")},
             **{"trend by " + by: sum(row["members"][at]
                                      for row in node.ask("trend", by=by)["series"])
                for by in GROUPINGS}}
    if database:
        found["SQL"] = added(database.in_step().rows(
            "SELECT members FROM closed_counts WHERE date = '%s'" % date))
    return found


def differing(found, members):
    return {surface: number for surface, number in found.items() if number != members}
