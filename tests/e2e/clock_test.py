# SPDX-License-Identifier: MPL-2.0
"""Wrong clocks between real daemons: nothing irreversible happens, and the right clock catches up.

The daily work first runs five seconds after a start, so each case waits for it at most once."""

import os
from concurrent.futures import ThreadPoolExecutor
import signal

from dated import Dated, seconds_of
from days_test import DAY_S, JULY, column, equal, fill, refused
from federation import HEARD, check, main, wait_until

BEGINS = "2031-06-20 12:00"
YEAR_S = 365 * DAY_S
TO_1970_S = 1000 - int(seconds_of(BEGINS))


def switch_off(f, days):
    """Stop every daemon, and let time pass that the boot clocks do not show."""
    for node in f.nodes.values():
        node.stop()
    f.ahead += days * DAY_S


def restart(f, node, wrong_s):
    node.stop()
    f.set_wrong(node.code, wrong_s)
    return node.start()


def let_pass(f, seconds):
    f.ahead += seconds
    f.passed += seconds
    for code in reversed(f.nodes):
        f.write_clock(code)


def clock_alarms(node):
    return [alarm for alarm in node.status()["alarms"] if "clock" in alarm["text"]]


def alarm_with(f, node, text):
    """Return the alarm, which appears when the peers have had a minute to answer."""
    let_pass(f, 61)
    return wait_until(lambda: [a for a in clock_alarms(node) if text in a["text"]], HEARD,
                      "%s at %s" % (text, node.code), 0.05)[0]


def wait_trusted(node):
    wait_until(lambda: "clock_doubt" not in node.json("members", "lapse", check=False), HEARD,
               node.code + " trusts its clock", 0.05)


def lapsed(node):
    return len(node.json("members", "list", "--chapter", node.code, "--status", "lapsed"))


def import_one(node, name):
    path = os.path.join(node.federation.dir, name + ".csv")
    with open(path, "w") as file:
        file.write("name,country\n%s,FR\n" % name)
    node.ctl("import", path, "--apply")


def test_a_chapter_that_starts_ahead_loses_nothing():
    with Dated(begins=BEGINS) as f:
        fr = f.join("fr", listen=False)
        fill(fr, 1, expires="2031-06-20")
        import_one(fr, "Awa")
        removed = fill(fr, 1)[0]
        fr.ctl("members", "remove", removed)
        for wrong_s in (2 * DAY_S, 31 * DAY_S, 5 * YEAR_S):
            restart(f, fr, wrong_s)
            check("clock of hq" in alarm_with(f, fr, "differs")["text"], "HQ is not named")
            check("differs" in fr.json("members", "lapse")["clock_doubt"], "no warning")
            equal((lapsed(fr), len(fr.json("import", "list"))), (0, 1))
        fr.ctl("members", "restore", removed)
        f.set_wrong("fr", 0)
        wait_until(lambda: not clock_alarms(fr), HEARD, "the alarm ends", 0.05)
        f.check_logs()


def test_hq_a_month_ahead_opens_nothing():
    with Dated(begins=BEGINS) as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        switch_off(f, 0)
        restart(f, f.hq, 31 * DAY_S)
        equal(clock_alarms(f.hq), [])
        alarm_with(f, f.hq, "has not been confirmed")
        fill(f.hq, 1)
        fr.start()
        lu.start()
        wait_until(lambda: any("clock confirm" in a["remedy"] for a in clock_alarms(f.hq)),
                   HEARD, "both chapters contradict HQ", 0.05)
        refused(f.hq, ["days", "open", JULY], "chapters' clocks")
        equal(f.hq.ask("days.show", date=JULY)["opened"], None)
        f.set_wrong("hq", 0)
        fill(f.hq, 1)
        fill(fr, 1)
        f.pass_to(JULY)
        equal(column(f.signed(JULY), "memberships"), {"fr": 1, "hq": 2, "lu": 0})
        f.check_logs()


def test_all_catch_up_after_months_despite_one_wrong_peer():
    with Dated(begins=BEGINS) as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        fill(fr, 1, expires="2031-09-10")
        switch_off(f, 90)
        f.hq.start()
        restart(f, lu, YEAR_S)
        alarm_with(f, f.hq, "differs")
        alarm_with(f, lu, "differs")
        equal(f.hq.ask("days.show", date=JULY)["opened"], None)
        fr.start()
        equal(column(f.signed("2031-09-01"), "memberships")["fr"], 1)
        wait_until(lambda: lapsed(fr) == 1, HEARD, "the daily work", 0.1)
        equal(clock_alarms(f.hq) + clock_alarms(fr), [])
        f.check_logs()


def test_an_offline_chapter_waits_for_its_operator():
    with Dated(begins=BEGINS) as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        for node in (fr, lu):
            fill(node, 1, expires="2031-06-21")
        switch_off(f, 3)
        fr.start()
        lu.start()
        equal(clock_alarms(fr), [])
        # A renewal is refused before the client gives up, so it cannot be made unseen later.
        member = fr.json("members", "list")[0]["id"]
        with ThreadPoolExecutor() as pool:
            renewal = pool.submit(refused, fr, ["members", "renew", member], "--until")
            f.hurry_to(f.now() + 9)
            renewal.result()
        check("chapterctl clock confirm" in alarm_with(f, fr, "confirmed")["remedy"], "no remedy")
        refused(lu, ["clock", "confirm", "2031-06-22"], "shows 2031-06-23")
        lu.ctl("clock", "confirm", "2031-06-23")
        equal(clock_alarms(lu), [])
        wait_until(lambda: lapsed(lu) == 1, HEARD, "the daily work", 0.1)
        fill(fr, 1)
        equal(lapsed(fr), 0)  # although it started first
        equal(lu.stop(), 0)
        lu.start()
        let_pass(f, 61)
        equal(clock_alarms(lu), [])


def test_what_is_stored_in_1970_lasts():
    with Dated(begins=BEGINS) as f:
        hq = f.hq
        removed = fill(hq, 1)[0]
        switch_off(f, 35)
        restart(f, hq, TO_1970_S - 35 * DAY_S)
        alarm_with(f, hq, "not set")
        import_one(hq, "Awa")
        hq.ctl("members", "remove", removed)
        token = f.invite("fr")
        wait_trusted(restart(f, hq, 0))
        equal(len(hq.json("import", "list")), 1)
        hq.ctl("members", "restore", removed)
        f.join("fr", token=token)
        let_pass(f, 29 * DAY_S)
        equal(len(hq.json("import", "list")), 1)
        let_pass(f, 2 * DAY_S)
        equal(hq.json("import", "list"), [])
        f.check_logs()


def test_what_is_stored_under_a_clock_ahead_expires():
    with Dated(begins=BEGINS) as f:
        hq = f.hq
        fill(hq, 1)
        restart(f, hq, 5 * YEAR_S)
        alarm_with(f, hq, "40 days")
        import_one(hq, "Awa")
        restart(f, hq, 100 * DAY_S)
        f.invite("fr")
        wait_trusted(restart(f, hq, 0))
        equal([i["state"] for i in hq.json("invite", "list")], ["open"])
        let_pass(f, 32 * DAY_S)
        equal([i["state"] for i in hq.json("invite", "list") if i["state"] != "expired"], [])
        equal(hq.json("import", "list"), [])


def test_steps_while_running():
    with Dated(begins=BEGINS) as f:
        fr = f.join("fr", listen=False)
        fill(fr, 1, expires="2031-06-21")
        f.all_current()
        for wrong_s in (3 * DAY_S, -3 * DAY_S):
            f.set_wrong("fr", wrong_s)
            alarm_with(f, fr, "jumped")
            equal(fr.json("members", "lapse")["lapsed"], 0)
            alarm_with(f, f.hq, "The clock of fr")
            check("clock_doubt" not in f.hq.json("members", "lapse"), "one peer stops HQ")
        f.ahead += 3 * DAY_S  # both were behind, and are corrected
        for code in ("fr", "hq"):
            f.set_wrong(code, 0)
        wait_trusted(fr)
        equal(lapsed(fr), 1)
        f.check_logs()


def test_a_clock_that_resumes_where_it_stopped():
    """A machine without a battery is a week behind until NTP steps its clock."""
    with Dated(begins="2031-06-28 23:40") as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        for date in ("2031-06-28", "2031-07-02"):
            fill(lu, 1, expires=date)
        switch_off(f, 7)
        for node in (lu, fr):
            restart(f, node, -7 * DAY_S + 1800)  # just after midnight
        wait_until(lambda: lapsed(lu) == 1, HEARD, "the daily work for 29 June", 0.1)
        fill(fr, 1)  # really on 5 July
        for code in ("fr", "lu"):
            f.set_wrong(code, 0)
        f.hq.start()
        equal({code: at[:10] for code, at in column(f.signed(JULY), "at").items()},
              {"fr": "2031-07-05", "hq": "2031-07-05", "lu": JULY})
        equal([line.split()[0] for line in f.hq.ctl("days", "close", JULY)[1].splitlines()
               if "counted late" in line], ["fr"])
        wait_until(lambda: lapsed(lu) == 2, HEARD, "the daily work for 5 July", 0.1)
        f.check_logs()


def test_lapses_follow_a_count_date_that_arrives_late():
    """The daily work runs while the chapter is still fetching HQ's opening of a count date."""
    with Dated(begins="2031-06-28 23:40") as f:
        fr, lu = f.join("fr", listen=False), f.join("lu", listen=False)
        for date in ("2031-06-28", "2031-07-02"):
            fill(lu, 1, expires=date)
        switch_off(f, 7)
        restart(f, lu, -7 * DAY_S + 1800)
        wait_until(lambda: lapsed(lu) == 1, HEARD, "the daily work for 29 June", 0.1)
        lu.process.send_signal(signal.SIGSTOP)
        try:
            f.set_wrong("lu", 0)
            f.hq.start()
            fr.start()
            f.signed(JULY, missing=["lu"])
            for _ in range(6):
                fill(f.hq, 4000)
        finally:
            lu.process.send_signal(signal.SIGCONT)
        wait_until(lambda: lapsed(lu) == 2, HEARD, "the daily work for 5 July", 0.1)


def test_a_lone_hq_that_started_ahead_says_what_happened():
    with Dated(begins=BEGINS) as f:
        hq = f.hq
        member = fill(hq, 1, expires="2031-06-25")[0]
        restart(f, hq, 31 * DAY_S)
        f.signed(JULY)
        restart(f, hq, 0)
        alarm_with(f, hq, "lapsed too early")
        hq.ctl("clock", "confirm", "2031-06-20")
        alarm_with(f, hq, JULY + " is open, but has not begun")
        wait_until(lambda: hq.json("members", "show", member)["status"] == "active", HEARD,
                   "the lapse is taken back", 0.1)
        hq.ctl("days", "declare", "2031-07-08")
        f.pass_to("2031-07-08")
        equal(clock_alarms(hq), [])
        f.signed("2031-07-08")


def test_a_wrong_time_zone_is_named():
    with Dated(begins=BEGINS) as f:
        fr = restart(f, f.join("fr", listen=False), 2 * 3600)
        text = alarm_with(f, fr, "time zone")["text"]
        check("It shows 2031-06-20 1" in text and " UTC" in text, text)


if __name__ == "__main__":
    main(test_a_chapter_that_starts_ahead_loses_nothing, test_hq_a_month_ahead_opens_nothing,
         test_all_catch_up_after_months_despite_one_wrong_peer,
         test_an_offline_chapter_waits_for_its_operator, test_what_is_stored_in_1970_lasts,
         test_what_is_stored_under_a_clock_ahead_expires, test_steps_while_running,
         test_a_clock_that_resumes_where_it_stopped,
         test_lapses_follow_a_count_date_that_arrives_late,
         test_a_lone_hq_that_started_ahead_says_what_happened, test_a_wrong_time_zone_is_named)
