# SPDX-License-Identifier: MPL-2.0
"""A day: HQ declares it, midnight passes, all sign, and a stranger checks the certificate."""

import datetime
import json
import os
import sys
import time

from first_act import HERE, run_shown, show
from screen import plural
from society import Node, check

CHECKER = os.path.abspath(os.path.join(HERE, "..", "..", "proto", "check_certificate.py"))
KEYS = ("memberships", "individuals", "organizations", "affiliates")
DAY_SECONDS = 86400
START_SECONDS = 2, 0.1  # for all daemons, and for each
RATE, STUDENT_RATE = 1250, 500
STUDENTS = 5


def start_ahead(society, nodes, seconds):
    for node in nodes:
        node.start(ahead=seconds)
    society.each(Node.wait_answer, nodes)


def agree(screen, society):
    nodes = society.running()
    society.agreement(nodes, lambda done: screen.progress("in sync", done, len(nodes)))


def signed(society, date, missing):
    def there():
        day = society.hq.json("days", "show", date)
        return day if day["opened"] and day["missing"] == sorted(n.code for n in missing) else None

    return society.wait(there, "the signed counts of " + date, pause=0.2)


def enroll_students(screen, society):
    quebec = society.nodes["qc"]
    with screen.step("classes", "HQ declares a class for students, who pay less and have no vote"):
        run_shown(screen, society.hq, "classes", "set", "student=no-vote")
        agree(screen, society)
        students, twice = [], society.hq.ctl("--json", "members", "dupes")
        for member in quebec.json("members", "list", "--chapter", "qc", "--status", "active",
                                  "--limit", str(10 * STUDENTS)):
            if len(students) == STUDENTS or member["id"] in twice:
                continue
            students.append(member["id"])
            quebec.ctl("members", "edit", member["id"], "member_class=student")
        screen.say("Québec puts %d of its members in that class." % STUDENTS)
        screen.tell("HQ added a class for students, who pay less. Québec has %d of them." % STUDENTS)


def declare(screen, society, date):
    france = society.nodes["fr"]
    with screen.step("declare", "HQ declares a count date for dues and an election"):
        screen.say("HQ first chooses how long an expired member still counts.")
        run_shown(screen, society.hq, "members", "year", "grace_days=0")
        run_shown(screen, society.hq, "days", "declare", date, "--for", "election", "--currency", "EUR",
                  "--rate", "individual=%.2f" % (RATE / 100), "--rate", "student=%.2f" % (STUDENT_RATE / 100))
        zoe, = france.json("members", "list", "--search", "zoe.durand@fr.example")
        eve = datetime.date.fromisoformat(date) - datetime.timedelta(1)
        france.ctl("members", "edit", zoe["id"], "expires=%s" % eve)
        screen.say("Zoé's membership, added above, is set to expire the day before the count date.")
        agree(screen, society)
        screen.tell("HQ chose %s as the count date for dues and an election." % date)
    return zoe["id"]


def pass_midnight(screen, society, date, midnight, zoe):
    nodes = list(society.nodes.values())
    wrong, off = society.nodes["lu"], nodes[3::10]
    with screen.step("midnight", "The count date arrives"):
        society.stop_all()
        ahead = midnight - time.time() - START_SECONDS[0] - START_SECONDS[1] * len(nodes)
        society.ahead = ahead
        start_ahead(society, [node for node in nodes if node not in (wrong, *off)], ahead)
        start_ahead(society, [wrong], ahead - 3 * DAY_SECONDS)
        screen.say("The daemons were restarted with their clocks set a week ahead, to a few seconds"
                   " before midnight. Luxembourg's clock is three days slow.")
        screen.say("%s switched off: %s" % (plural(len(off), "chapter stays", "chapters stay"),
                                            " ".join(node.code for node in off)))
        signed(society, date, off)
        screen.tell("The demo moved the clocks to that date. %s offline at midnight." % (
            plural(len(off), "chapter was", "chapters were")))
        society.nodes["fr"].ctl("members", "edit", zoe, "status=active", "expires=2099-12-31")
        screen.say("Zoé renews after midnight, which is too late for this count date.")
        run_shown(screen, society.hq, "days", "show", date, first=7)
        start_ahead(society, off, ahead)
        day = signed(society, date, [])
        check(all(row["compared"] for row in day["chapters"]),
              "HQ could not match a signed count with its own records.")
        screen.say("Every chapter is online again. All %d signed member counts (tallies) have arrived,"
                   " and each matches HQ's records." % len(day["chapters"]))
        screen.tell("Once online, every chapter signed its count. All counts match HQ's records.")


def close(screen, society, date):
    hq, quebec = society.hq, society.nodes["qc"]
    with open(os.path.join(society.dir, "samples", "expected.json"), encoding="utf-8") as file:
        expected = json.load(file)
    with screen.step("certificate", "HQ closes the count date, and anyone can verify the result"):
        run_shown(screen, hq, "days", "close", date, "--dry-run", first=7)
        day = hq.json("days", "close", date)
        check(all(day[key] == expected[key] for key in KEYS),
              "The count differs from the sample data: %s" % {key: day[key] for key in KEYS})
        screen.say("The final count is %s, which matches the sample data." % (
            plural(day["members"], "member")))
        agree(screen, society)
        run_shown(screen, quebec, "counts", "certificate", date, "-o", "certificate")
        fingerprint = hq.json("status")["node"]["federation"][:16]
        for argv in ([society.chapterctl, "certificate", "certificate", "--federation"],
                     [sys.executable, CHECKER, "certificate"]):
            status, output = screen.run(society.begin, [*argv, fingerprint])
            show(screen, [os.path.basename(word) for word in argv] + [fingerprint], output)
            check(status == 0 and str(expected["memberships"]) in output,
                  "The certificate was not accepted, or it shows the wrong count.")
        screen.say("Two independent programs confirm that the certificate is valid.")
        screen.tell("HQ made the count final. Two independent programs verified its certificate.")
        screen.tell("Québec (qc) looks at its bill:")
        run_shown(screen, quebec, "dues", date, "qc", excerpt=str)
        check(quebec.json("dues", date) == hq.json("dues", date), "Québec and HQ compute different dues.")
        others = expected["by_chapter"]["qc"] - STUDENTS
        check(quebec.json("dues", date, "qc")["total"] == STUDENTS * STUDENT_RATE + others * RATE,
              "Québec's dues differ from the sample data.")
        screen.say("Québec pays for %d students and %s. HQ computes the same amount." % (
            STUDENTS, plural(others, "other member")))
        screen.tell("HQ computes the same amount from its own copy.")
    with screen.step("voters", "HQ lists the voters of all chapters"):
        voters = hq.json("roll", "export", date, "--all", "--kind", "individual")
        check(len(voters) == expected["persons"] - STUDENTS,
              "The list has %d voters, which differs from the sample data." % len(voters))
        run_shown(screen, hq, "roll", "quorum", date, "10%")
        screen.say("roll export --all lists %s. The students are left out, and %s in two chapters"
                   " listed once." % (plural(len(voters), "voter"),
                                      plural(expected["shared"], "person", "people")))
        screen.tell("HQ listed the %s, each person once. Students have no vote." % (
            plural(len(voters), "voter")))


def play(screen, society):
    midnight = (time.time() // DAY_SECONDS + 8) * DAY_SECONDS
    date = time.strftime("%Y-%m-%d", time.gmtime(midnight))
    screen.part("HQ bills the chapters")
    enroll_students(screen, society)
    zoe = declare(screen, society, date)
    pass_midnight(screen, society, date, midnight, zoe)
    close(screen, society, date)
