# SPDX-License-Identifier: MPL-2.0
"""chapterd-pg keeps the database up to date although nobody reads its log."""

import fcntl
import os
import subprocess

import postgres
from federation import Federation, check, die_with_parent, main, wait_until
from skips import finish


def test_a_full_pipe_and_a_closed_one():
    with Federation() as f, postgres.Server() as server:
        db = server.database("members", f.hq)
        reader, writer = os.pipe()
        os.write(writer, b"\n" * fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ))
        db.process = subprocess.Popen([postgres.PROGRAM, "-s", f.hq.socket, "run"], env=db.env,
                                      stderr=writer, preexec_fn=die_with_parent)
        for count in (1, 2, 3, 4):
            if count == 3:
                os.close(reader)
            check(f.hq.add(name="Member %d" % count)["ok"], "a member")
            wait_until(lambda: db.column("SELECT count(*) FROM member") == [count], 30,
                       "the database has member %d" % count, 0.1)
        check(db.stop() == 0, "a clean stop")


if __name__ == "__main__":
    if not postgres.available():
        finish()
    main(test_a_full_pipe_and_a_closed_one)
