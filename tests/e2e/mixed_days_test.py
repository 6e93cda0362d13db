# SPDX-License-Identifier: MPL-2.0
"""The last release and this one agree on the dues and the certificates of a count date."""

import os

from api import equal
from applying import approve, sign_up
from dated import Dated
from days_test import bytes_of, fill
from federation import BIN, main
from former import former_programs
from outsider import compare

PLAIN, LARGE, SHARED = "2031-06-28", "2031-06-29", "2031-06-30"


def declare(f, date, currency, rate):
    f.hq.ctl("days", "declare", date, "--for", "dues", "--currency", currency, "--rate",
             "individual=" + rate)


def check_same(f, total, command, **args):
    f.agree()
    answers = [node.ask(command, **args) for node in f.nodes.values()]
    for answer in answers:
        equal((answer["total"], answer["former_rates"]), (total, answers[0]["former_rates"]))
    return answers[0]


def close(f, date, total, versions):
    estimate = check_same(f, total, "dues.estimate", date=date)
    f.pass_to(date)
    f.signed(date)
    f.hq.ctl("days", "close", date)
    equal(check_same(f, total, "dues", date=date)["former_rates"], estimate["former_rates"])
    for options in [], ["--detailed"]:
        paths = [os.path.join(f.dir, "".join([code, date, *options])) for code in f.nodes]
        for node, path in zip(f.nodes.values(), paths):
            node.ctl("counts", "certificate", date, "-o", path, *options)
            equal(bytes_of(path), bytes_of(paths[0]))
            node.ctl("certificate", paths[0])
    for node in f.nodes.values():
        equal(compare(node, date), versions)
    return estimate


def close_three_dates(at_hq, at_chapter):
    with Dated().using(at_hq) as f:
        fill(f.join("de"), 1)
        fr = f.using(at_chapter).join("fr")
        fill(fr, 2)
        declare(f, PLAIN, "EUR", "12")
        declare(f, PLAIN, "EUR", "10")
        declare(f, LARGE, "IDR", "99000000")
        declare(f, SHARED, "EUR", "7")  # before anybody has applied
        former, = close(f, PLAIN, 3000, (1, 2))["former_rates"]
        equal(former["rates"]["individual"], 1200)
        close(f, LARGE, 29700000000, (1, 2))
        approve(fr, sign_up(f.hq, "Ann Lee", "fr"))
        f.hurry_until(lambda: fr.ask("dues.estimate", date=SHARED)["total"] == 2800, 60, "a home")
        close(f, SHARED, 2800, (4, 3))
        f.verify_all()


def test_the_last_release_as_a_chapter():
    if former := former_programs():
        close_three_dates(BIN, former)


def test_the_last_release_as_hq():
    if former := former_programs():
        close_three_dates(former, BIN)


if __name__ == "__main__":
    main(test_the_last_release_as_a_chapter, test_the_last_release_as_hq)
