# SPDX-License-Identifier: MPL-2.0
"""HQ's list of all voters has a person once, even if the chapters give them different kinds."""

import csv

from dated import Dated
from federation import main
from support import equal, write

DAY = "2032-01-01"


def voters(hq, *options):
    out = hq.ctl("roll", "export", DAY, "--all", *options)[1]
    return sorted(row["name"] for row in csv.DictReader(out.splitlines()))


def test_an_individual_who_is_an_affiliate_elsewhere():
    """Kim and Lou have opposite kinds, so the order of the chapters does not matter."""
    kinds = {"de": {"Kim": "affiliate", "Lou": "individual", "Max": "affiliate"},
             "fr": {"Kim": "individual", "Lou": "affiliate", "Max": "affiliate"}}
    with Dated(begins="2031-12-10 12:00") as f:
        hq = f.hq
        for code, people in kinds.items():
            rows = "".join(f"{name},{name.lower()}@example.org,{kind}\n"
                           for name, kind in people.items())
            f.join(code).ctl("import", write(f, "list.csv", "name,email,kind\n" + rows), "--apply")
        hq.ctl("days", "declare", DAY, "--for", "election")
        f.agree()
        f.hq_has_all()
        f.pass_to(DAY)
        f.signed(DAY)
        hq.ctl("days", "close", DAY)
        equal(voters(hq), ["Kim", "Lou", "Max"])
        equal(voters(hq, "--kind", "individual"), ["Kim", "Lou"])
        equal(voters(hq, "--kind", "affiliate"), ["Max"])
        equal(hq.json("roll", "quorum", DAY, "1/2")["voters"], 2)


if __name__ == "__main__":
    main(test_an_individual_who_is_an_affiliate_elsewhere)
