# SPDX-License-Identifier: MPL-2.0
"""Break ordinary things.  The first screen of status or doctor must name the cause, and the
remedy must work as it is printed."""

import contextlib
import json
import os
import re
import shutil
import signal
import socket
import subprocess

from dated import DAY_S, Dated
from federation import BIN, HEARD, Failed, Federation, check, main, wait_until
from metrics_test import MONITORING, promtool
from terminal_test import on_terminal


def screen(node, *words):
    """Return what a terminal of 80 by 24 shows, as one line.  All of it must fit."""
    text = on_terminal(node, *words, env={"NO_COLOR": "1"})
    check(sum(1 + max(len(x) - 1, 0) // 80 for x in text.splitlines()) < 24, "too long: " + text)
    return " ".join(re.sub(r"\\\r?\n", "", text).split())  # a shell joins continued lines too


def shows(node, command, pattern):
    found = re.search(pattern, text := screen(node, *command.split()))
    check(found, "%s lacks %r: %s" % (command, pattern, text))
    return found


def shell(command):
    subprocess.run(command, shell=True, check=True, capture_output=True,
                   env={**os.environ, "PATH": BIN + ":" + os.environ["PATH"]})


def becomes_well(node):
    node.answer_grace()
    with contextlib.suppress(Failed):
        wait_until(lambda: "all is well" in node.ctl("status")[1], HEARD, "")
    shows(node, "status", "^%s: all is well" % node.code)


def configure(node, text):
    with open(node.dir + "/chapterd.conf", "w") as file:
        file.write(text)


def codes(node):
    status = node.status()
    return [x["code"] for x in status["alarms"] + status["notices"]]


def feed(node, code):
    return next(x for x in node.status()["feeds"] if x["chapter"] == code)


def test_a_daemon_that_does_not_answer():
    with Federation() as f:
        hq = f.hq
        becomes_well(hq)
        shows(hq, "doctor", "would start again.*This computer has no problem")

        hq.process.send_signal(signal.SIGSTOP)
        shell(shows(hq, "-t 0.3 status", r"busy or hangs.*(kill -9 %d), then" % hq.process.pid)[1])
        hq.process.wait()
        shows(hq, "doctor", "not running, but it would start try: chapterd run --dir " + hq.dir)
        check(hq.ctl("doctor", check=False)[0] == 3, "the exit code without a daemon")
        hq.start()

        os.remove(hq.socket)
        shell(shows(hq, "doctor", r"socket was deleted.*(kill -9 %d), then" % hq.process.pid)[1])
        hq.process.wait()
        with socket.create_server((f.host, hq.port + 1)):
            shows(hq, "status", "cannot start: port %d or .* in use" % hq.port)
        hq.start()

        configure(hq, "listen = 192.0.2.1:%d\n" % hq.port)
        shows(hq, "doctor", "would not start again: this machine cannot listen.*1 problem needs")
        configure(hq, 'log_level = debug\nstore_size = "a lot"\nlisen = dial-only\n')
        shows(hq, "doctor", "would not start again: .*chapterd.conf:2: ")
        with_daemon = hq.ctl("--json", "config", "check", check=False)
        hq.stop()
        check(hq.ctl("--json", "config", "check", check=False) == with_daemon, with_daemon)
        shows(hq, "status", "cannot start: .*chapterd.conf:2: ")
        configure(hq, "store_size = 1G\n")
        check("is valid" in hq.ctl("config", "check", hq.dir + "/chapterd.conf")[1], "a good file")

        os.chmod(hq.dir + "/keys/sign", 0o644)
        shell(shows(hq, "doctor", r"have access to the key file.*run (chmod 600 \S+)")[1])
        hq.start()
        becomes_well(hq)
        hq.stop()
        os.truncate(hq.dir + "/db/data.mdb", 8192)
        shows(hq, "doctor", "cannot start: the database in .* is damaged")
        shutil.rmtree(hq.dir + "/db")
        shows(hq, "doctor", "cannot start: the database in .* is missing.*chapterd restore")


def rescue(f, node, command, cause):
    found = shows(node, command, cause + r".*try: (chapterctl .*?backup) FILE .*aside, and run "
                  "(chapterd restore) FILE --dir DIR --identity -")
    path = os.path.join(f.dir, command)
    shell("%s %s" % (found[1], path))
    node.stop()
    os.rename(node.dir, path + ".before")
    shell("echo %s | %s %s --dir %s --identity -" % (node.paper, found[2], path, node.dir))
    node.start()
    wait_until(lambda: node.status()["node"]["state"] == "ok", HEARD, "the recovery")


def test_files_deleted_under_a_daemon():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        os.rename(fr.dir + "/db", f.dir + "/trash")
        check(codes(fr) == ["store-deleted"], "an alarm before any write")
        check(fr.ctl("members", "add", "name=Al", check=False)[0] == 1, "a write to the trash")
        os.rename(f.dir + "/trash", fr.dir + "/db")
        becomes_well(fr)

        fr.add(name="Ann", phone="0123")
        shutil.rmtree(fr.dir + "/db")
        code, _, error = fr.ctl("members", "add", "name=Bob", check=False)
        check(code == 1 and "deleted" in error and "backup FILE" in error, error)
        f.hq.add(name="Cy")
        check([fr.ctl(x, check=False)[0] for x in ("check", "doctor")] == [2, 4], "exit codes")
        rescue(f, fr, "status", "^fr: 1 alarm.*was deleted")

        fr.add(name="Di", phone="0456")
        os.remove(fr.dir + "/keys/curve")
        check("cannot-restart" in codes(fr), "status is silent about the key")
        rescue(f, fr, "doctor", "a key file in .* is missing")
        phones = {x["name"]: x.get("phone") for x in fr.json("export")}
        check(phones == {"Ann": "0123", "Di": "0456"}, phones)
        f.agree()


def heard_metric(node):
    return int(re.search(r'heard_timestamp_seconds{chapter="lu"} (\d+)', node.ctl("metrics")[1])[1])


def check_alert(f, before, after):
    """Replay the metric for 9 days, with the restart on day 3.  promtool's time begins at 0."""
    labels = {"instance": "hq", "chapter": "lu", "severity": "info"}
    texts = {"summary": "hq has not heard from lu for a week", "remedy": "chapterctl status lu"}
    series = 'chapterd_feed_heard_timestamp_seconds{instance="hq",chapter="lu"}'
    test = {"interval": "1d",
            "input_series": [{"series": series, "values": "0x2 stale %d+0x5" % (after - before)}],
            "alert_rule_test": [
                {"eval_time": "6d", "alertname": "ChapterSilent"},
                {"eval_time": "8d", "alertname": "ChapterSilent",
                 "exp_alerts": [{"exp_labels": labels, "exp_annotations": texts}]}]}
    with open(f.dir + "/alert.yml", "w") as file:
        json.dump({"rule_files": [os.path.abspath(MONITORING + "/alerts.yml")],
                   "evaluation_interval": "1d", "tests": [test]}, file)
    promtool("test", "rules", file.name)


def test_a_silent_chapter():
    with Dated(begins="2031-12-20 12:00") as f:
        hq, fr, lu = f.hq, f.join("fr"), f.join("lu", listen=False)
        configure(hq, "backups_copied = yes\n")
        hq.ctl("config", "reload")
        becomes_well(hq)
        f.pass_a_day()
        wait_until(lambda: "12-21" in feed(hq, "lu")["head_time"], HEARD, "a later contact")
        lu.kill()
        f.hurry_to(f.now() + 100)
        shows(hq, "status", "^hq: no alarm, 1 node out of date .*LAST HEARD lu .*unreachable")
        f.hurry_to(f.now() + 30)
        before, turns = heard_metric(hq), hq.counters()["turns"]
        f.hurry_to(f.now() + 130)
        check(hq.counters()["turns"] == turns, "the heartbeats of fr cause writes")
        f.pass_to("2031-12-24 13:00")  # HQ sleeps
        check(heard_metric(hq) == before, "sleep moves the last contact")
        hq.kill()
        hq.start()
        check_alert(f, before, heard_metric(hq))

        f.pass_to("2032-01-20 13:00")
        f.hurry_to(f.now() + 40)
        hq.ctl("backup", "--due")
        shows(hq, "status", r"^hq: no alarm, .*, 1 notice .*for weeks: lu \(30 days\)")
        shows(hq, "status lu", "^lu, .*: unreachable .*2031-12-21.* for 30 days")
        code, text, _ = hq.ctl("check", check=False)
        check(code == 1 and "lu (30 days)" in text, text)
        check("out of date: lu" in hq.ctl("counts", "lu")[2], "counts says nothing")
        lu.start()
        becomes_well(hq)
        hq.kill()
        lu.kill()
        check("2032-01-20" in feed(hq.start(), "lu")["head_time"], "a crash forgets the return")

        fr.stop()
        hq.stop()
        f.pass_to("2032-01-23 14:00")
        fr.start()
        figures = json.loads(fr.ctl("--json", "check", check=False)[1])["perfdata"]
        check(figures["silence"] // DAY_S == 3, figures)


def test_a_restarted_hq_that_nobody_reaches():
    with Dated(begins="2025-01-10 12:00") as f:
        fr = f.join("fr", listen=False)
        becomes_well(f.hq)
        fr.stop()
        f.hq.stop()
        code, text, _ = f.hq.start().ctl("check", check=False)  # which runs on the real date
        check(code == 2 and "no chapter has been connected" in text, text)


def test_each_cause_once():
    with Dated() as f:
        fr = f.join("fr", listen=False)
        becomes_well(fr)
        f.hq.stop()
        fr.add(name="Ann")
        ids = [fr.add(name=name)["id"] for name in ("Al", "Bo", "Cy", "Di")]
        shows(fr, "status hq", "^hq, [^(]*: unreachable ")
        f.hurry_to(f.now() + 100)
        check(codes(fr) == ["hq-offline"], codes(fr))
        shows(fr, "status", "^fr: 1 alarm.*saved here.*HQ is unreachable.*try: at hq")
        f.hq.start()
        f.hurry_to(f.now() + 40)
        becomes_well(fr)

        f.hq.ctl("chapters", "edit", "fr", "--records-max", "5")
        wait_until(lambda: codes(fr) == ["limit-reached"], HEARD, "the limit")
        f.hq.ctl(*shows(fr, "status", "size limit.*at hq: chapterctl (.*?) N")[1].split(), "99")
        becomes_well(fr)

        f.hq.ctl("chapters", "suspend", "fr")
        wait_until(lambda: codes(fr) == ["suspended"], HEARD, "the suspension")
        for member in ids:
            fr.ask("members.erase", id=member)
        listed = [sum(x in fr.ctl("status", *v)[1] for x in ids) for v in ((), ("-v",))]
        check(listed == [3, 4], listed)
        shell(shows(f.hq, "status fr", ": suspended .*next: (chapterctl .*? resume fr)")[1])
        f.hurry_to(f.now() + 40)
        becomes_well(fr)


if __name__ == "__main__":
    main(test_a_daemon_that_does_not_answer, test_files_deleted_under_a_daemon,
         test_a_silent_chapter, test_a_restarted_hq_that_nobody_reaches, test_each_cause_once)
