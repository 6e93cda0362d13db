# SPDX-License-Identifier: MPL-2.0
"""The redo log in real daemons: what waits for its flush, a kill, its loss, backups, the way back."""

import os
import threading
import time

from control import Control
from federation import MENDED, Federation, check, main, wait_until
from trouble_test import Meddle, names


def log_of(node):
    return os.path.join(node.dir, "db", "redo.log")


def put(name):
    return {"ops": [{"op": "put", "fields": {"name": name}}]}


def write(node, *these):
    for name in these:
        wait_until(lambda: node.add(name=name)["ok"], MENDED, node.code + " writes")
    return set(these)


def test_a_kill_a_stop_and_no_log():
    with Federation() as f:
        written = write(f.hq, "A", "B", "C", "D")
        f.hq.kill()
        check(os.stat(log_of(f.hq)).st_mode & 0o777 == 0o600, "others can read the log")
        f.hq.start()
        written |= write(f.hq, "E", "F", "G")
        check(names(f.hq) == written and f.hq.feeds()["hq"][0] == 1, "it does not just go on")
        check(f.hq.stop() == 0 and not os.path.exists(log_of(f.hq)), "a stop leaves a log")
        with open(os.path.join(f.hq.dir, "chapterd.conf"), "w") as file:
            file.write("redo_log = no\n")
        f.hq.start()
        written |= write(f.hq, "H", "I", "J")
        check(names(f.hq) == written and not os.path.exists(log_of(f.hq)), "redo_log = no")


def test_a_chapter_that_lost_its_log_recovers():
    with Federation() as f:
        fr = f.join("fr")
        written = write(fr, "A", "B", "C", "D")
        f.agree()
        f.hq_has_all()
        fr.kill()
        f.hq.stop()  # so nobody tells it
        os.unlink(log_of(fr))
        fr.start()
        check(fr.status()["node"]["state"] == "recovering", "the loss was not noticed")
        f.hq.start()
        written |= write(fr, "E")
        check(names(fr) == written, "members are lost")
        f.agree()


def check_restores(f, node, backup, written):
    for each in f.running():
        each.kill()
    os.rename(node.dir, node.dir + ".before")
    f.daemon("restore", backup, "--dir", node.dir)
    check(names(node.start()) >= written, "the backup lacks what was acknowledged before it")


def test_backup_and_verify_while_every_turn_writes():
    with Federation() as f:
        fr = f.join("fr")
        written = list(write(fr, "First"))
        ending = threading.Event()

        def go_on():
            while not ending.is_set():
                name = "N %d" % len(written)
                fr.ask("members.apply", **put(name))
                written.append(name)

        writer = threading.Thread(target=go_on)
        writer.start()
        try:
            wait_until(lambda: len(written) > 20, MENDED, "writes")
            fr.ctl("verify", "--deep")
            before = set(written)
            fr.ctl("backup", os.path.join(f.dir, "backup"))
        finally:
            ending.set()
            writer.join()
        check_restores(f, fr, os.path.join(f.dir, "backup"), before)


def test_a_backup_has_what_no_checkpoint_can_take():
    with Federation() as f:
        fr = f.join("fr", start=False)
        meddle = Meddle(f)
        fr.start(prefix=meddle.prefix).wait_roster()
        written = write(fr, "A", "B", "C", "D")
        meddle.begin("read-only")
        fr.ctl("backup", os.path.join(f.dir, "backup"))
        check_restores(f, fr, os.path.join(f.dir, "backup"), written)


def test_what_waits_for_the_flush():
    with Federation() as f:
        fr = f.join("fr", start=False)
        lu = f.join("lu")
        meddle = Meddle(f)
        fr.start(prefix=meddle.prefix).wait_roster()
        write(fr, "A", "B", "C")
        f.agree()
        before = f.hq.feeds()["fr"]
        with Control(fr.socket) as control:
            meddle.begin("slow-flush")
            number = control.send("members.apply", put("D"))
            check(control.socket.poll(300) == 0, "acknowledged before it is durable")
            check(f.hq.feeds()["fr"] == before, "published before it is durable")
            meddle.end()
            check(control.receive(MENDED)[:2] == (number, 0), "it is not acknowledged")

        def shown_early():  # not if the same turn, or one before it, promises something
            f.agree()
            with Control(fr.socket) as control:
                control.send("log", {"chapter": "lu", "after": {"lu": lu.feeds()["lu"][1]},
                                     "wait_ms": 20000})
                time.sleep(0.1)
                meddle.begin("slow-flush")
                lu.ask("members.apply", **put("E"))
                shown = control.socket.poll(1000)
                meddle.end()
            return shown

        write(lu, "First")
        wait_until(shown_early, 60, "another's change is shown before the flush")


def test_events_of_others_share_a_flush():
    with Federation() as f:
        lu = f.join("lu")
        fr = f.join("fr", listen=False, start=False)  # it has nobody to send hints to
        meddle = Meddle(f)
        fr.start(prefix=meddle.prefix).wait_roster()
        write(lu, "First")

        def shown(control, number):
            seq = lu.ask("members.apply", **put("E%d" % number))["results"][0]["seq"]
            control.send("log", {"chapter": "lu", "after": {"lu": seq - 1}, "wait_ms": 20000})
            return control.socket.poll(1000) and control.receive(MENDED)[1] == 0

        def three_are_shown():  # not if a beat or a checkpoint comes between
            f.agree()
            with Control(fr.socket) as control:
                meddle.begin("slow-flush")
                result = all(shown(control, number) for number in range(3))
                meddle.end()
            return result

        wait_until(three_are_shown, 60, "three changes are shown, one by one, without a flush")


if __name__ == "__main__":
    main(test_a_kill_a_stop_and_no_log, test_a_chapter_that_lost_its_log_recovers,
         test_backup_and_verify_while_every_turn_writes,
         test_a_backup_has_what_no_checkpoint_can_take, test_what_waits_for_the_flush,
         test_events_of_others_share_a_flush)
