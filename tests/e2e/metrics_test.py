# SPDX-License-Identifier: MPL-2.0
"""Figures for Prometheus: printed, served to this machine alone, and what the alerts and the
dashboard ask of them.  promtool (Debian: prometheus) checks all three where it is installed."""

import contextlib
import http.client
import json
import os
import re
import shutil
import subprocess

from federation import BIN, Federation, check, die_with_parent, free_port_pair, main, wait_until
from sanitizers import options_with
from skips import skip

MONITORING = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "client",
                          "monitoring")
PROMTOOL = shutil.which("promtool")


def promtool(*words, stdin=None):
    if PROMTOOL is None:
        skip("promtool (package prometheus) is not installed")
        return
    run = subprocess.run([PROMTOOL, *words], input=stdin, capture_output=True, text=True, timeout=60)
    check(run.returncode == 0, "promtool %s: %s%s" % (" ".join(words), run.stdout, run.stderr))


def samples(text):
    return {line.rsplit(" ", 1)[0]: int(line.rsplit(" ", 1)[1])
            for line in text.splitlines() if line and line[0] != "#"}


@contextlib.contextmanager
def served(node):
    port = free_port_pair()
    # It may open no file, and so the sanitizers' search for leaks at its end would fail.
    environment = {**os.environ, "ASAN_OPTIONS": options_with("detect_leaks=0")}
    process = subprocess.Popen(
        [os.path.join(BIN, "chapterctl"), "-s", node.socket, "metrics", "--listen",
         "127.0.0.1:%d" % port], stderr=subprocess.PIPE, text=True, env=environment,
        preexec_fn=die_with_parent)
    try:
        check("/metrics" in process.stderr.readline(), "it says where it serves")
        yield port, process
    finally:
        process.terminate()
        check(process.wait(30) == 0, "it ends on SIGTERM")


def fetch(port, path="/metrics", method="GET", **headers):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request(method, path, headers=headers)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def dashboard_expressions():
    with open(os.path.join(MONITORING, "dashboard.json")) as file:
        panels = json.load(file)["panels"]
    return [target["expr"].replace("$instance", ".*").replace("$__rate_interval", "5m")
            for panel in panels for target in panel["targets"]]


def test_figures():
    with Federation() as f:
        fr = f.join("fr")
        check(fr.add(name="Zoé Durand", email="zoe@example.fr", country="FR")["ok"], "a member")
        f.agree()
        fr.ctl("backup", os.path.join(f.dir, "fr.backup"))
        text = fr.ctl("metrics")[1]
        found = samples(text)
        check(found["chapterd_up"] == 1 and found['chapterd_feed_members{chapter="fr"}'] == 1 and
              found["chapterd_changes_written_total"] >= 1, text)
        check(not re.search("Durand|example", text), "figures about a person")
        promtool("check", "metrics", stdin=text)
        known = set(re.findall(r"(?m)^(chapterd_\w+)", text))
        with open(os.path.join(MONITORING, "alerts.yml")) as file:
            asked = re.findall(r"chapterd_\w+", "".join(
                line for line in file if line.strip().startswith("expr:")))
        asked += re.findall(r"chapterd_\w+", " ".join(dashboard_expressions()))
        check(len(asked) > 10 and set(asked) <= known, "unknown: %s" % sorted(set(asked) - known))


def test_alerts_and_dashboard():
    check('max(chapterd_members{instance=~".*"})' in dashboard_expressions(), "the headline")
    promtool("check", "rules", os.path.join(MONITORING, "alerts.yml"))
    promtool("test", "rules", os.path.join(MONITORING, "..", "..", "tests", "e2e", "alerts_test.yml"))
    with Federation() as f:
        path = os.path.join(f.dir, "dashboard.yml")
        with open(path, "w") as file:
            json.dump({"groups": [{"name": "dashboard", "rules": [
                {"record": "panel:%d" % i, "expr": expression}
                for i, expression in enumerate(dashboard_expressions())]}]}, file)
        promtool("check", "rules", path)


def test_served_to_this_machine():
    with Federation() as f:
        with served(f.hq) as (port, process):
            code, text = fetch(port)
            check(code == 200 and samples(text)["chapterd_up"] == 1, text)
            check(fetch(port, "/")[0] == 404, "another path")
            check(fetch(port, method="POST")[0] == 405, "nothing can be written")
            check(fetch(port, Host="evil.example:%d" % port)[0] == 403,
                  "a page whose name leads here")
            check(fetch(port, Host="localhost:%d" % port)[0] == 200, "its own name")
            with open("/proc/%d/status" % process.pid) as status:
                check("NoNewPrivs:\t1" in status.read(), "it has given up its files")
            f.hq.stop()
            check(samples(fetch(port)[1]) == {"chapterd_up": 0}, "the daemon is away")
            f.hq.start()
            wait_until(lambda: samples(fetch(port)[1])["chapterd_up"] == 1, 30, "it is back")
            code, _, err = f.hq.ctl("metrics", "--listen", "127.0.0.1:%d" % port, check=False)
            check(code == 1 and "another program is using it" in " ".join(err.split()), err)
        code, _, err = f.hq.ctl("metrics", "--listen", "chapter.invalid:7449", check=False)
        check(code == 1 and "Use a loopback address" in " ".join(err.split()), err)


if __name__ == "__main__":
    main(test_figures, test_alerts_and_dashboard, test_served_to_this_machine)
