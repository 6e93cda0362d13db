# SPDX-License-Identifier: MPL-2.0
"""Who lapses: the same tallies whenever a node was on, the grace period, and lapses that a wrong
clock caused."""

import json

import restores
from dated import Dated
from federation import HEARD, check, main, wait_until

JULY, AUGUST, SEPTEMBER = "2031-07-01", "2031-08-01", "2031-09-01"
DAY_S = 86400


def equal(found, wanted):
    check(found == wanted, "%r, not %r" % (found, wanted))


def fill(node, *groups):
    """Add active members from (count, expiry date or None), and return their ids."""
    dates = [expires for count, expires in groups for _ in range(count)]
    lines = node.apply([{"op": "put", "fields": {"name": "M %d" % n, "status": "active",
                                                 "expires": expires}}
                        for n, expires in enumerate(dates)])
    check(len(lines) == len(dates) and all(line["ok"] for line in lines), lines[:3])
    return [line["id"] for line in lines]


def figures(day, code):
    """Return a chapter's counted members, and how many of them had expired."""
    row, = [row for row in day["chapters"] if row["chapter"] == code]
    check(row["compared"] is not False, row)
    return row["memberships"], row["lapses_waiting"]


def having(node, status):
    members = node.json("members", "list", "--chapter", node.code, "--status", status)
    return {member["id"] for member in members}


def told(node, kind, text):
    def found():
        return [entry for entry in node.status()[kind] if text in entry["text"]]

    return wait_until(found, HEARD, "%s: %s" % (kind, text), 0.1)[0]


def set_grace(node, days):
    node.ctl("members", "year", "grace_days=%d" % days)


def hold_lapses(node, tier="chapter"):
    """Make lapses wait for a week, as they do after a restore of private end dates."""
    node.ctl("tiers", "set", "expires=" + tier)
    restores.save(node)
    restores.go_back(node)
    restores.recover(node)


def go_offline(f, until="2031-06-20 13:00"):
    """Stop HQ, and let its last heartbeat grow too old to deny a date."""
    f.agree()
    f.hq.stop()
    for node in f.nodes.values():
        if node.running():
            wait_until(lambda: f.files_contain(node.code, "event=link_down peer=hq"), HEARD,
                       node.code + " has lost HQ")
    f.pass_to(until)


def test_an_outage_changes_no_tally():
    with Dated() as f:
        on, off = f.join("fr"), f.join("lu")
        for node in (on, off):
            fill(node, (100, None), (8, "2031-06-22"), (8, "2031-06-24"), (8, "2031-06-26"),
                 (30, "2031-06-28"), (7, "2031-06-30"), (3, JULY), (4, "2031-07-31"),
                 (40, "2031-09-02"))
        f.agree()
        off.stop()
        for date in ("2031-06-23", "2031-06-25", "2031-06-27", "2031-06-29"):
            f.pass_to(date + " 12:00")
            on.ctl("members", "lapse")
        for date in (JULY, AUGUST, SEPTEMBER):
            f.pass_to(date + " 12:00")
            f.signed(date, ["lu"])
            on.ctl("members", "lapse")
        f.pass_to("2031-09-05")
        f.hq.stop()
        fill(off.start(), (1, None))
        f.hq.start()
        for date, counted in ((JULY, 147), (AUGUST, 140), (SEPTEMBER, 140)):
            day = f.signed(date)
            equal((figures(day, "fr"), figures(day, "lu")), ((counted, 0), (counted, 0)))
        f.check_logs()


def test_the_first_edit_waits_for_the_lapses():
    with Dated() as f:
        fr = f.join("fr")
        ids = fill(fr, (90, None), (10, "2031-06-22"))
        fr.stop()
        f.pass_to("2031-06-25")
        fr.start().ctl("members", "remove", ids[0])
        equal(having(fr, "lapsed"), set(ids[90:]))


def test_past_dates_lapse_however_many():
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        lu.ctl("tiers", "set", "expires=chapter")
        f.pass_to("2031-06-30 12:00")
        for node in (f.hq, fr, lu):
            fill(node, (10, None), (20, "2031-06-30"),
                 *((1, "2031-06-%02d" % day) for day in range(1, 20)))
        f.pass_to(JULY)
        day = f.signed(JULY)
        equal([figures(day, code) for code in ("hq", "fr", "lu")], [(10, 0)] * 3)


def test_members_lapse_when_the_machine_wakes_up():
    with Dated() as f:
        ids = fill(f.hq, (1, "2031-06-22"), (9, None))
        f.await_daily_work()
        f.pass_to("2031-06-25 08:00")
        f.hurry_until(lambda: having(f.hq, "lapsed") == {ids[0]}, HEARD, "the lapse")


def test_a_grace_period():
    with Dated() as f:
        fr = f.join("fr")
        set_grace(fr, 31)
        equal(fr.json("members", "year")["grace_days"], 31)
        ids = fill(fr, (20, "2031-06-30"), (9, JULY), (3, None))
        f.pass_to(JULY)
        equal(figures(f.signed(JULY), "fr"), (32, 20))
        equal(fr.json("members", "lapse", "--confirm"),
              {"confirmed": True, "due": 0, "lapsed": 0, "in_grace": 20})
        told(fr, "notices", "20 expired memberships are in the grace period of 31 days")
        check("members lapse" not in json.dumps(fr.status()["alarms"]), fr.status())
        late = fr.add(name="Entered In Grace", expires="2031-06-30")["id"]
        check(late in having(fr, "active"), "no grace for a new member")
        f.pass_to(AUGUST)
        equal(figures(f.signed(AUGUST), "fr"), (12, 9))
        equal(having(fr, "lapsed"), set(ids[:20]) | {late})
        for wrong in ("366", "-1", "1000", "soon"):
            code, out, err = fr.ctl("members", "year", "grace_days=" + wrong, check=False)
            check(code != 0 and "from 0 to 365" in out + err, (wrong, code, out, err))


def confirm_clock(f, node, days_ahead, date):
    f.set_wrong(node.code, days_ahead * DAY_S)
    node.ctl("clock", "confirm", date)


def test_only_the_daemons_early_lapses_are_taken_back():
    with Dated() as f:
        hq = f.hq
        set_grace(hq, 2)
        hq.ctl("tiers", "set", "expires=chapter")
        early = fill(hq, (20, "2031-06-22"), (1, "2031-06-19"))
        due, before, meanwhile, again = fill(hq, (1, "2031-06-17"), (1, "2031-06-22"),
                                             (1, "2031-12-31"), (1, "2031-06-22"))
        hq.ctl("members", "edit", before, "status=lapsed")
        confirm_clock(f, hq, 8, "2031-06-28")
        wait_until(lambda: len(having(hq, "lapsed")) == 24, HEARD, "the early lapses", 0.1)
        for member, *changes in ((before, "country=FR"), (early[0], "country=FR"),
                                 (meanwhile, "status=lapsed"),
                                 (again, "status=active", "status=lapsed")):
            for change in changes:
                hq.ctl("members", "edit", member, change)
        listed = hq.add(name="Entered As Lapsed", status="lapsed", expires="2031-06-22")["id"]
        confirm_clock(f, hq, 0, "2031-06-20")
        wait_until(lambda: f.files_contain("hq", "event=lapses_undone members=21"), HEARD,
                   "the lapses are taken back", 0.1)
        equal(having(hq, "active"), set(early))
        equal(having(hq, "lapsed"), {due, before, meanwhile, again, listed})


def test_early_lapses_are_taken_back_before_a_count():
    """The chapter runs with the right date again only when a count is due."""
    with Dated() as f:
        fr = f.join("fr")
        f.pass_to(JULY)
        f.signed(JULY)
        f.hq.ctl("days", "declare", "2031-07-09", "--for", "report")
        fill(fr, (20, "2031-07-15"), (1, "2031-07-05"))
        go_offline(f, JULY + " 01:00")
        confirm_clock(f, fr, 20, "2031-07-21")
        wait_until(lambda: len(having(fr, "lapsed")) == 21, HEARD, "the early lapses", 0.1)
        fr.stop()
        f.set_wrong("fr", 0)
        f.pass_to("2031-07-09 12:00")
        f.hq.start()
        fr.start()
        equal(figures(f.signed("2031-07-09"), "fr"), (20, 0))


def lapse_by_a_wrong_clock(f, fr):
    """Lapse 1,500 members for two count dates, and edit some.  Return who must stay lapsed."""
    ids = fill(fr, *((100, "2031-06-%d" % day) for day in range(21, 31)),
               *((100, "2031-07-%d" % day) for day in range(21, 26)), (1000, None))
    before = fr.json("members", "show", ids[9])
    go_offline(f)
    f.set_wrong("fr", 45 * DAY_S)
    fr.ctl("members", "edit", ids[0], "city=Lyon")
    equal(len(having(fr, "lapsed")), 1500)
    fr.ctl("members", "edit", ids[1], "status=left")
    fr.ctl("members", "edit", ids[2], "status=active")
    fr.ctl("members", "edit", ids[2], "status=lapsed")
    fr.ctl("members", "remove", ids[3])

    def check_undone():
        wait_until(lambda: f.files_contain("fr", "event=lapses_undone members=1497"), HEARD,
                   "the lapses are undone", 0.1)
        equal(having(fr, "lapsed"), {ids[2]})
        equal(having(fr, "left"), {ids[1]})
        equal(fr.json("members", "show", ids[0])["city"], "Lyon")
        equal(dict(fr.json("members", "show", ids[9]), seq=0), dict(before, seq=0))

    return check_undone


def test_lapses_are_undone_when_the_clock_is_set_back():
    with Dated() as f:
        fr = f.join("fr")
        check_undone = lapse_by_a_wrong_clock(f, fr)
        fr.kill()
        f.set_wrong("fr", 0)
        fr.start()
        check_undone()
        f.hq.start()
        f.pass_to(JULY)
        equal(figures(f.signed(JULY), "fr"), (1500, 0))
        f.check_logs()


def test_lapses_are_undone_when_hq_denies_the_date():
    with Dated() as f:
        fr = f.join("fr")
        check_undone = lapse_by_a_wrong_clock(f, fr)
        f.hq.start()
        check_undone()
        f.agree()
        f.check_logs()


def test_an_early_draft_is_not_signed_once_its_date_has_come():
    with Dated() as f:
        restarted, stepped = f.join("fr"), f.join("lu")
        for node in (restarted, stepped):
            fill(node, (2, None), (1, "2031-06-25"))
        go_offline(f)
        for node, days_ahead in ((restarted, 30), (stepped, 12)):
            f.set_wrong(node.code, days_ahead * DAY_S)
            fill(node, (1, None))  # after the count by its clock, but really in June
            equal(len(having(node, "lapsed")), 1)
        restarted.stop()
        f.pass_to("2031-07-05")
        for node in (restarted, stepped):
            f.set_wrong(node.code, 0)
        restarted.start()
        f.hq.start()
        day = f.signed(JULY)
        equal((figures(day, "fr"), figures(day, "lu")), ((3, 0), (3, 0)))


def test_a_clock_that_is_behind_discards_no_draft():
    with Dated() as f:
        fr = f.join("fr")
        fill(fr, (2, None), (1, "2031-06-25"))
        go_offline(f)
        f.pass_to("2031-07-05")
        fill(fr, (1, None))
        for days_ahead in (-400, 0):
            fr.stop()
            f.set_wrong("fr", days_ahead * DAY_S)
            fr.start().status()
        f.hq.start()
        equal(figures(f.signed(JULY), "fr"), (2, 0))


def test_a_clock_years_ahead_counts_nothing():
    with Dated() as f:
        fr = f.join("fr")
        fill(fr, (3, "2031-06-25"))
        go_offline(f)
        f.set_wrong("fr", 5 * 365 * DAY_S)
        fill(fr, (1, None))
        equal(having(fr, "lapsed"), set())


if __name__ == "__main__":
    main(test_an_outage_changes_no_tally, test_the_first_edit_waits_for_the_lapses,
         test_past_dates_lapse_however_many, test_only_the_daemons_early_lapses_are_taken_back,
         test_early_lapses_are_taken_back_before_a_count,
         test_members_lapse_when_the_machine_wakes_up, test_a_grace_period,
         test_lapses_are_undone_when_the_clock_is_set_back,
         test_lapses_are_undone_when_hq_denies_the_date,
         test_an_early_draft_is_not_signed_once_its_date_has_come,
         test_a_clock_that_is_behind_discards_no_draft, test_a_clock_years_ahead_counts_nothing)
