# SPDX-License-Identifier: MPL-2.0
"""What check tells a monitoring system: what lasts, not what passes."""

import signal

from federation import HEARD, Federation, check, main, wait_until


def state(node, *words):
    """(exit code, its one line)"""
    code, out, err = node.ctl(*words[:-1], "check", *words[-1].split(), check=False)
    check(out.count("\n") == 1 and out.count("|") <= 1 and not err, out + err)
    return code, out


def becomes(node, code, words, text):
    return wait_until(lambda: state(node, words)[0] == code and text in state(node, words)[1],
                      HEARD, "check %s of %s is %d: %s" % (words, node.code, code, text), 0.2)


def test_hq_away():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        becomes(fr, 0, "", "fr is ok, 2 of 2 feeds are current")
        f.hq.stop()
        becomes(fr, 1, "-w 1s", "HQ has been unreachable")
        check(fr.add(name="Ann")["ok"], "fr writes")
        becomes(fr, 1, "-w 1s", "changes have been waiting to reach HQ")
        becomes(fr, 2, "-w 1s -c 3s", "HQ has been unreachable")
        wait_until(lambda: fr.status()["alarms"], HEARD, "an alarm")
        code, text = state(fr, "-w 1h")
        check(code == 0, "an alarm that may pass is none: " + text)
        f.hq.start()
        becomes(fr, 0, "", "2 of 2 feeds are current")


def test_who_cannot_work():
    with Federation() as f:
        fr = f.join("fr", listen=False)
        becomes(fr, 0, "", "current")
        f.hq.ctl("chapters", "suspend", "fr")
        becomes(fr, 2, "", "HQ has suspended this chapter (try: contact HQ")
        becomes(f.hq, 0, "", "hq is")
        f.hq.process.send_signal(signal.SIGSTOP)
        check(state(f.hq, "-t", "1", "")[0] == 2, "a daemon that hangs")
        f.hq.process.send_signal(signal.SIGCONT)


if __name__ == "__main__":
    main(test_hq_away, test_who_cannot_work)
