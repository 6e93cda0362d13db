# SPDX-License-Identifier: MPL-2.0
"""What the commands say where chapters differ in their type or in their privacy choices."""

from days_test import equal, fill
from federation import HEARD, Federation, check, main, wait_until
from regions_test import has, lines_of


def check_invitations(f):
    f.hq.ctl("chapters", "edit", "youth", "--region", "West")
    f.invite("chess", "--region", "East", "--type", "group")
    equal([(row["chapter"], row["region"], row["type"]) for row in f.hq.json("invite", "list")],
          [("be", None, "chapter"), ("chess", "East", "group"), ("youth", "West", "group")])
    has(lines_of(f.hq, "invite", "list")[0], "REGION TYPE")


def check_counts(f):
    """A group is in no total, so its preset explains nothing about one."""
    hq, be, youth = f.nodes.values()
    equal(hq.ask("counts")["withholding"], ["be"])
    equal(be.ask("members.list", country="DE")["withholding"], ["youth"])
    for node in (hq, be):
        equal(lines_of(node, "counts", "--by", "country")[-2:],
              ["COUNTRY NAME MEMBERSHIPS", "BE Belgium 2"])
    equal(lines_of(be, "counts", "--by", "month")[-1], "2001-02 2")
    check("BE" not in be.ctl("--csv", "counts", "--by", "country")[1], "the rows add up")
    check("already in the total" not in youth.ctl("counts", "--by", "country")[1], "not its own")


def check_transfers(f, member):
    hq, be, youth = f.nodes.values()
    for node, to, effects in ((be, "youth", ["to_group"]), (be, "hq", ["preset_ends"]),
                              (youth, "hq", ["from_group", "preset_ends"]), (hq, "be", [])):
        preview = node.json("members", "transfer", "--all", "--to", to, "--dry-run")
        equal(preview["effects"], effects)
    has(be.ctl("members", "transfer", "--all", "--to", "hq", "--dry-run")[2], "privacy preset")
    has(be.ctl("members", "transfer", member, "--to", "youth")[2], "no longer counts")
    has(youth.ctl("--json", "members", "transfer", "--all", "--to", "be")[2], "vote twice")


def check_a_suspension(hq, be):
    be.ctl("retention", "set", "3")
    check("blocked" not in be.json("retention", "show"), "the rule does not run")
    hq.ctl("chapters", "suspend", "be")
    wait_until(lambda: "nobody at the moment, because HQ" in be.ctl("retention", "show")[1], HEARD,
               "the rule says that it waits", 0.1)


def test_differences():
    with Federation() as f:
        be = f.join("be")
        youth = f.join("youth", token=f.invite("youth", "--type", "group"))
        for node in (be, youth):
            node.ctl("tiers", "preset", "minimal")
        member = fill(be, 2, country="BE", joined="2001-02-03")[0]
        fill(youth, 1, country="DE")
        f.agree()
        f.hq_has_all()
        check_invitations(f)
        check_counts(f)
        check_transfers(f, member)
        check_a_suspension(f.hq, be)
        f.check_logs()


if __name__ == "__main__":
    main(test_differences)
