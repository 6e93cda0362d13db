# SPDX-License-Identifier: MPL-2.0
"""The configuration file, before it is in force and while the daemon runs."""

import os
import signal

from federation import Federation, check, main, wait_until


def write(path, text):
    with open(path, "wb") as file:
        file.write(text.encode() if isinstance(text, str) else text)


def wrong(node, text, *expected):
    """Each wrong line is named, in order, with its remedy."""
    path = os.path.join(node.federation.dir, "draft.conf")
    write(path, text)
    code, out, error = node.ctl("config", "check", path, check=False)
    check(code == 1, "exit %d: %s%s" % (code, out, error))
    found = [line[len(path) + 1:].split(":")[0] for line in out.splitlines()
             if line.startswith(path)]
    check(found == [str(line) for line, _ in expected], "%s in %s" % (found, out))
    for _, remedy in expected:
        check(remedy in out, "no \"%s\" in %s" % (remedy, out))
    check(out.count("  try: ") == len(expected), out)


def test_every_wrong_line():
    with Federation() as f:
        wrong(f.hq, "listn = *:7440\nlog_level = debug\nsandbox\n\tcore_dumps = no\n"
                    "store_size = 3\nlog_level = debug\nlog_format = xml\n",
              (1, "did you mean listen?"), (3, "comment"), (4, "use spaces"),
              (5, "from 16M to"), (6, "remove one"), (7, "text or json"))
        wrong(f.hq, "log_level = debug\r\nlog_format = xml\r\nsandbox = no\r\n",
              (2, "text or json"))
        wrong(f.hq, "\ufefflog_format = xml\r\n", (1, "text or json"))
        path = os.path.join(f.dir, "draft.conf")
        write(path, b"# caf\xe9\n")
        code, _, error = f.hq.ctl("config", "check", path, check=False)
        check(code == 1 and "draft.conf:1: the line is not valid UTF-8" in error, error)
        write(path, b"# M\xfcnchen\nst\xf6re = 5\nlisten = caf\xe9\nlog_format = xml\n")
        code, out, error = f.daemon("check-config", path, check=False)
        check(code == 1 and all(x in error for x in (
            "draft.conf:1: the line is not valid UTF-8", "draft.conf:4: ")),
              out + error)
        write(path, "# long\n" * 10000)
        code, out, _ = f.hq.ctl("config", "check", path, check=False)
        check(code == 1 and "larger than 64 KiB" in out, out)
        check("event=config" not in open(f.hq.log).read(), "to look at a file is no event")


def test_what_changes_and_when():
    with Federation() as f:
        path = os.path.join(f.hq.dir, "chapterd.conf")
        write(path, '\ufeffcore_dumps = yes\r\n\r\nlog_level = "debug"\r\nlog_format = json\r\n')
        expected = [("log_format", "text", "json", False), ("log_level", "notice", "debug", False),
                    ("core_dumps", "no", "yes", True)]

        def changes(command):
            return [(c["setting"], c["from"], c["to"], c["restart"])
                    for c in f.hq.json("config", command)["changes"]]

        def logged(text):
            with open(f.hq.log) as log:
                return text in log.read()

        check(changes("check") == expected, changes("check"))
        check(not logged("config_read"), "a look changes nothing")
        check(changes("reload") == expected, "reload tells the same")
        check(logged('"settings":"core_dumps"') and logged('"restart_needed":"yes"'),
              "the log is JSON now, and names what waits")
        check(changes("reload") == expected[-1:], "what is in force changes no more")
        shown = f.hq.json("config", "show")
        check([shown.get(x) for x in ("log_level", "core_dumps", "redo_log", "config_file")] ==
              ["debug", "no", "yes", path], "what is in force is shown: %s" % shown)

        write(path, "log_format = text\nlog_levle = debug\n")
        code, out, _ = f.hq.ctl("config", "reload", check=False)
        check(code == 1 and "did you mean log_level?" in out, out)
        check(changes_of_format(f.hq, path) == "json", "nothing of a wrong file is taken")

        write(path, "log_format = text\n")
        f.hq.process.send_signal(signal.SIGHUP)
        wait_until(lambda: logged(" event=config_read "), 20, "SIGHUP does the same")


def changes_of_format(node, path):
    """log_format as it is in force."""
    write(path, "log_format = text\n")
    return next(c["from"] for c in node.json("config", "check")["changes"]
                if c["setting"] == "log_format")


if __name__ == "__main__":
    main(test_every_wrong_line, test_what_changes_and_when)
