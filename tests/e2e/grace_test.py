# SPDX-License-Identifier: MPL-2.0
"""HQ is asked for a grace period, and the chapters inherit its answer."""

from dated import Dated
from federation import MENDED, check, main, wait_until
from former import former_programs, restart
from restores import alarm

JULY, LATER = "2031-07-01", "2031-07-15"


def equal(got, wanted):
    check(got == wanted, "%r is not %r" % (got, wanted))


def grace_of(node, *words):
    year = node.json("members", "year", *words)
    return year["grace_days"], year["grace_from"]


def published(node):
    return {change["chapter"]: change["fields"] for change in node.ask("log", limit=500)["changes"]
            if change["type"] == "settings"}


def is_asked(hq, date):
    code, _, error = hq.ctl("days", "declare", date, "--for", "election", check=False)
    return code == 1 and "members year grace_days=" in error and "still billed" in error


def test_a_new_federation():
    with Dated() as f:
        f.answers_grace = False
        hq, fr = f.hq, f.join("fr")
        fr.ctl("members", "year", "ends=06-30")
        fr.add(name="Pays late", expires="2031-06-30")
        hq.ctl("members", "year", "ends=12-31")
        check(is_asked(hq, JULY) and is_asked(hq, LATER), "a date is declared without the answer")
        equal([day["for"] for day in hq.ask("days.list")["days"]], [None])
        check(alarm(hq, "grace-unset") and not alarm(fr, "grace-unset"), "only HQ has the notice")

        equal(grace_of(hq, "ends=", "grace_days=0"), (0, "own"))
        equal(alarm(hq, "grace-unset"), None)
        hq.ctl("days", "declare", JULY, "--for", "election")
        hq.ctl("members", "year", "grace_days=10")
        f.agree()
        equal(grace_of(fr), (10, "hq"))
        equal(grace_of(fr, "grace_days=0"), (0, "own"))
        equal(grace_of(fr, "grace_days=hq"), (10, "hq"))
        f.agree()
        f.hq_has_all()
        fr.stop()  # so HQ counts, with what it knows of the chapter's year
        f.pass_to(JULY + " 09:00")
        wait_until(lambda: f.signed(JULY, missing=["fr"])["chapters"], MENDED, "HQ counts")
        equal(hq.json("days", "close", JULY, "--without", "fr")["members"], 1)


def test_after_an_upgrade():
    if not (former := former_programs()):
        return
    with Dated().using(former) as f:
        f.answers_grace = False
        hq, fr = f.hq, f.join("fr")
        fr.ctl("members", "year", "ends=06-30")
        hq.ctl("days", "declare", JULY, "--currency", "EUR", "--rate", "individual=10")
        restart(hq)
        check(alarm(hq, "grace-unset") and is_asked(hq, LATER), "HQ is not asked")
        hq.ctl("days", "declare", JULY, "--for", "election", "--currency", "EUR", "--rate",
               "individual=12", "--payment", "cash")
        f.agree()
        f.pass_to(JULY + " 09:00")
        f.signed(JULY)
        check(hq.json("days", "close", JULY)["closed"], "the declared date does not close")

        # R26.5: the older chapter inherits nothing, and HQ must not assume that it does.
        hq.ctl("members", "year", "grace_days=30")
        hq.ctl("days", "declare", LATER, "--for", "election")
        fr.add(name="Pays late", expires="2031-07-10")
        f.agree()
        f.hq_has_all()
        fr.stop()
        f.pass_to(LATER + " 09:00")
        f.signed(LATER, missing=["fr"])
        equal(hq.json("days", "close", LATER, "--without", "fr")["members"], 0)
        restart(fr)
        equal(grace_of(fr), (30, "hq"))
        f.hurry_until(lambda: published(hq)["fr"] == {"ends": 630, "hq_grace": 1}, MENDED,
                      "HQ knows that the chapter inherits")


if __name__ == "__main__":
    main(test_a_new_federation, test_after_an_upgrade)
