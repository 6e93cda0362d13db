# SPDX-License-Identifier: MPL-2.0
"""The commands about days, for golden_test.py: a federation of its own, whose clocks move."""

import os

from dated import Dated
from federation import Node

VOTE, JULY = "2031-06-28", "2031-07-01"
VOTER = "00000000-0000-4000-8000-000000000001"
RATES = ["--currency", "EUR", "--rate", "individual=12.50", "--rate", "affiliate=-40"]

BEFORE = [
    ("days-declare-no-grace", "hq", ["days", "declare", JULY, *RATES], 1),
    ("members-year-hq", "hq", ["members", "year", "grace_days=0"], 0),
    ("days-declare", "hq", ["days", "declare", JULY, *RATES], 0),
    ("days-declare-json", "hq", ["--json", "days", "declare", VOTE, "--for", "election"], 0),
    ("days-declare-soon", "hq", ["days", "declare", "2031-06-22"], 1),
    ("days-declare-rate", "hq", ["days", "declare", JULY, "--rate", "individual=12,500"], 2),
    ("days-declare-not-hq", "fr", ["days", "declare", JULY], 1),
    ("days-declare-currency", "hq",
     ["days", "declare", JULY, "--currency", "YEN", "--rate", "individual=900"], 2),
    ("days-declare-report", "hq", ["days", "declare", "2032-06-28", "--for", "report"], 0),
    ("days-withdraw", "hq", ["days", "withdraw", "2032-06-28"], 0),
    ("days-withdraw-again", "hq", ["days", "withdraw", "2032-06-28"], 1),
    ("days-declare-monthly", "hq", ["days", "declare", "2032-07-01", "--for", "report"], 0),
    ("days-withdraw-json", "hq", ["--json", "days", "withdraw", "2032-07-01"], 0),
    ("clock-confirm", "fr", ["clock", "confirm", "2031-06-20"], 0),
    ("clock-confirm-json", "fr", ["--json", "clock", "confirm", "2031-06-20"], 0),
    ("clock-confirm-other", "fr", ["clock", "confirm", "2031-06-21"], 1),
    ("days-open-early", "hq", ["days", "open", JULY], 1),
    ("days-show-none", "hq", ["days", "show", "2031-06-29"], 1),
    ("days-show-no-date", "hq", ["days", "show", "1/7/2031"], 2),
    ("counts-at-before", "fr", ["counts", "--at", "2030-01-15"], 0),
]
OPEN = [
    ("days-open", "hq", ["days", "open", JULY], 0),
    ("days-open-json", "hq", ["--json", "days", "open", JULY], 0),
    ("days-show", "hq", ["days", "show", JULY], 0),
    ("days-show-v", "hq", ["days", "show", VOTE, "-v"], 0),
    ("days-show-json", "hq", ["--json", "days", "show", JULY], 0),
    ("dues-open", "fr", ["dues", JULY], 1),
    ("counts-certificate-open", "hq", ["counts", "certificate", JULY, "-o", "july"], 1),
    ("days-close-missing", "hq", ["days", "close", JULY], 1),
    ("days-close", "hq", ["days", "close", JULY, "--without", "qc"], 0),
    ("days-close-json", "hq", ["--json", "days", "close", VOTE], 0),
]
CLOSED = [
    ("days-list", "lu", ["days", "list"], 0),
    ("days-list-json", "lu", ["--json", "days", "list"], 0),
    ("days-list-word", "lu", ["days", "list", "all"], 2),
    ("counts-at", "lu", ["counts", "--at", JULY, "--by", "chapter"], 0),
    ("counts-trend", "lu", ["counts", "--trend"], 0),
    ("counts-trend-country", "lu", ["counts", "--trend", "--by", "country"], 0),
    ("counts-trend-csv", "lu", ["--csv", "counts", "--trend", "--by", "kind"], 0),
    ("counts-certificate", "hq", ["counts", "certificate", JULY, "-o", "july"], 0),
    ("counts-certificate-json", "lu", ["--json", "counts", "certificate", VOTE, "-o", "vote"], 0),
    ("certificate", "none", ["certificate", "july"], 0),
    ("certificate-json", "lu", ["--json", "certificate", "july"], 0),
    ("certificate-wrong", "none", ["certificate", "hq.log"], 1),
    ("certificate-wrong-json", "none", ["--json", "certificate", "hq.log"], 1),
    ("dues", "hq", ["dues", JULY], 0),
    ("dues-csv", "hq", ["--csv", "dues", JULY], 0),
    ("dues-statement", "fr", ["dues", JULY, "fr"], 0),
    ("dues-json", "fr", ["--json", "dues", JULY, "fr"], 0),
    ("roll-export", "lu", ["roll", "export", VOTE], 0),
    ("roll-export-json", "lu", ["--json", "roll", "export", VOTE], 0),
    ("roll-export-none", "lu", ["roll", "export", JULY], 1),
    ("roll-quorum", "lu", ["roll", "quorum", VOTE, "10%"], 0),
    ("roll-quorum-json", "lu", ["--json", "roll", "quorum", VOTE, "33.34"], 0),
    ("roll-quorum-fraction", "lu", ["roll", "quorum", VOTE, "2/3"], 0),
    ("roll-quorum-wrong", "lu", ["roll", "quorum", VOTE, "110%"], 2),
    ("roll-prove", "lu", ["roll", "prove", VOTE, VOTER], 0),
    ("roll-prove-json", "lu", ["--json", "roll", "prove", VOTE, VOTER], 0),
    ("roll-prove-elsewhere", "fr", ["roll", "prove", VOTE, VOTER], 1),
    ("roll-check", "fr", ["roll", "check", "LINE"], 0),
    ("roll-check-json", "none", ["--json", "roll", "check", "LINE", "--certificate", "vote"], 0),
    ("roll-check-other-day", "none", ["roll", "check", "LINE", "--certificate", "july"], 1),
]
COMMANDS = BEFORE + OPEN + CLOSED
WORDS = [(r"chapterdroll1\.[A-Za-z0-9_-]+", "LINE"),
         (r"(fingerprint|compare it with) [0-9a-f]{16}\b", r"\1 N")]


def play(run):
    """What run says of each row."""
    with Dated("Golden Society") as f:
        f.answers_grace = False
        fr, lu, qc = f.join("fr"), f.join("lu"), f.join("qc", listen=False)
        f.nodes["none"] = Node(f, "none")
        for n in range(24):
            fr.add(name="M", country="FR", joined="%d-%02d-10" % (2029 + n // 12, n % 12 + 1))
        for node in (fr, qc):
            node.add(name="Club", kind="affiliate", country="CA", joined="2031-02-01")
        lu.apply([{"op": "put", "id": VOTER, "fields": {
            "name": "=Zoé", "email": "zoe@example.lu", "country": "LU", "joined": "2030-05-05"}}])
        f.agree()
        f.all_current()
        here = os.getcwd()
        os.chdir(f.dir)
        try:
            said = [run(f, *row) for row in BEFORE]
            f.pass_to(VOTE)
            f.agree()
            f.signed(VOTE)
            qc.stop()
            f.pass_to(JULY)
            f.signed(JULY, missing=["qc"])
            said += [run(f, *row) for row in OPEN]
            f.agree()
            line = lu.ask("roll.prove", date=VOTE, id=VOTER)["line"]
            return said + [run(f, name, at, [line if w == "LINE" else w for w in words], code)
                           for name, at, words, code in CLOSED]
        finally:
            os.chdir(here)
