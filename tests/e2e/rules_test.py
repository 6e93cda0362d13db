# SPDX-License-Identifier: MPL-2.0
"""A chapter's health over the years and through changes of the rules, and overlapping terms."""

import datetime
import re

from dated import Dated
from federation import check, main


def set_rules(f, *rules):
    f.hq.ctl("health", "rules", "set", *rules)


def is_everywhere(f, *wanted):
    f.agree()
    for node in f.running():
        found = [(row["state"], row["since"]) for row in node.ask("health")["health"]]
        check(found == list(wanted), "%s says %s, not %s" % (node.code, found, wanted))


def count(f, date):
    f.pass_to(date + " 09:00")
    f.signed(date)


def test_changed_rules():
    with Dated() as f:
        big, small = f.join("big"), f.join("small")
        big.apply([{"op": "put", "fields": {"name": "Member %d" % i}} for i in range(4)])
        big.ctl("offices", "add", "seat=chair", "holder=Ann")
        small.add(name="Bob")
        set_rules(f, "members_min=3", "grace_days=7")
        f.agree()
        text = f.hq.ctl("health")[1] + f.hq.ctl("health", "small")[1]
        undated = re.sub(r"(?m)(?<!since) 2031-06-20$", "", text)  # without the last changes
        check("2031" not in undated and text.count("next count date") == 2, text)
        check([row["undated"] for row in f.hq.json("health")] == [False, True], "no count yet")
        count(f, "2031-07-01")
        check("at-risk since 2031-07-01" in f.hq.ctl("health", "small")[1], "the count dates it")
        f.pass_to("2031-07-10")
        good, failing = ("good", None), ("failing", "2031-07-08")
        is_everywhere(f, good, failing)
        for rule in ("members_min=2", "grace_days=", "grace_days=15", "days_missed_max=3"):
            set_rules(f, rule)
            is_everywhere(f, good, failing)

        f.pass_to("2031-07-11")
        set_rules(f, "members_min=0")  # a slip that is corrected on the same day
        set_rules(f, "members_min=5")
        is_everywhere(f, ("at-risk", "2031-07-11"), failing)

        f.pass_to("2031-07-12")
        set_rules(f, "members_min=", "offices=chair")
        is_everywhere(f, good, ("at-risk", "2031-07-12"))
        f.pass_to("2031-07-28")
        set_rules(f, "offices=treasurer,Chair")
        is_everywhere(f, ("at-risk", "2031-07-28"), ("failing", "2031-07-27"))


def test_since_over_the_years():
    """More count dates than three years have, and more changes than the history of a rule holds."""
    with Dated() as f:
        f.join("fr")
        set_rules(f, "members_min=100", "offices=chair")
        f.agree()
        for month in range(6, 6 + 43):
            count(f, str(datetime.date(2031 + month // 12, month % 12 + 1, 1)))
            set_rules(f, "members_min=%d" % (50 + month % 7))
        is_everywhere(f, ("failing", "2031-09-29"))
        rules = f.hq.json("health", "fr")[0]["rules"]
        check([rule["since"] for rule in rules] == ["2031-07-01"] * 2, rules)


def test_overlapping_terms():
    def add(holder, begins, *more):
        return f.hq.json("offices", "add", "seat=chair", "holder=" + holder, "begins=" + begins,
                         *more)

    with Dated() as f:
        ann = add("Ann", "2029-07-01", "ends=2031-06-30")
        bob = add("Bob", "2031-07-01")
        elsewhere = add("Cy", "2031-01-01", "body=council")
        check(ann["overlaps"] == bob["overlaps"] == elsewhere["overlaps"] == [], "no overlap")
        longer = f.hq.json("offices", "end", ann["id"], "--on", "2031-07-01")
        check(longer["overlaps"] == [bob["id"]], longer)
        check(f.hq.ctl("offices", "end", ann["id"], "--on", "2031-06-30")[2] == "", "corrected")
        warning = " ".join(f.hq.ctl("offices", "add", "seat=CHAIR", "holder=Di")[2].split())
        check("overlaps the term of Bob (2031-07-01 to no end date) and others" in warning,
              warning)
        check(len(f.hq.json("offices", "list")) == 4, "the term is saved")


if __name__ == "__main__":
    main(test_changed_rules, test_since_over_the_years, test_overlapping_terms)
