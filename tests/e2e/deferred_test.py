# SPDX-License-Identifier: MPL-2.0
"""Bursts of updates in real daemons, whose stores then defer writes (io/store/deferred.h)."""

import ctypes
import os
import shutil
import signal
import tempfile

from federation import CLEARED, MENDED, Federation, check, main, wait_until
from redo_test import check_restores, write
from trouble_test import names

MEMBERS = 900  # too few for a merge to begin during one burst
JOURNAL, MDB_SET_RANGE = b"store.deferred.", 17


class Value(ctypes.Structure):
    _fields_ = [("size", ctypes.c_size_t), ("data", ctypes.POINTER(ctypes.c_char))]


def first_key_from(directory, start):
    lmdb, ref = ctypes.CDLL("liblmdb.so.0"), ctypes.byref
    env, txn, meta, value = ctypes.c_void_p(), ctypes.c_void_p(), ctypes.c_uint(), Value()
    cursor, key = ctypes.c_void_p(), Value(len(start), ctypes.create_string_buffer(start))
    error = (lmdb.mdb_env_create(ref(env)) or lmdb.mdb_env_set_maxdbs(env, 1)
             or lmdb.mdb_env_open(env, directory.encode(), 0, 0o600)
             or lmdb.mdb_txn_begin(env, None, 0, ref(txn))
             or lmdb.mdb_dbi_open(txn, b"meta", 0, ref(meta))
             or lmdb.mdb_cursor_open(txn, meta, ref(cursor))
             or lmdb.mdb_cursor_get(cursor, ref(key), ref(value), MDB_SET_RANGE))
    check(error == 0, "LMDB's error %d" % error)
    found = key.data[:key.size]
    lmdb.mdb_txn_abort(txn)
    lmdb.mdb_env_close(env)
    return found


def has_journal(node):
    """Look into a copy of the data file, because LMDB refuses a store that is in use."""
    with tempfile.TemporaryDirectory() as copy:
        if node.running():
            node.process.send_signal(signal.SIGSTOP)
            os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
        shutil.copy(os.path.join(node.dir, "db", "data.mdb"), copy)
        if node.running():
            node.process.send_signal(signal.SIGCONT)
        return first_key_from(copy, JOURNAL).startswith(JOURNAL)


def chapter_with_members(f):
    fr = f.join("fr")
    write(fr, "First")
    fr.apply([{"op": "put", "fields": {"name": "Member %d" % i}} for i in range(MEMBERS)])
    f.agree()
    return fr, [member["id"] for member in fr.json("members", "list", "--chapter", "fr")]


def rename_all(node, ids, word):
    """The turn is too large for the redo log, so the journal is in the data file afterward."""
    for i in range(3):  # a daemon starts its redo log in its first turns
        edit = [{"op": "put", "id": ids[0], "fields": {"name": "%s %d" % (word, i)}}]
        wait_until(lambda edit=edit: node.apply(edit)[0]["ok"], MENDED, "the chapter writes")
    new = ["%s %04d" % (word, i) for i in range(len(ids))]
    node.ask("members.apply", ops=[{"op": "put", "id": member, "fields": {"name": name}}
                                   for member, name in zip(ids, new)])
    return set(new)


def test_a_kill_a_quiet_time_and_a_stop():
    with Federation() as f:
        fr, ids = chapter_with_members(f)
        written = rename_all(fr, ids, "Killed")
        fr.kill()
        check(has_journal(fr), "no write was deferred")
        check(names(fr.start()) == written, "the kill lost updates or brought old rows back")
        wait_until(lambda: not has_journal(fr), MENDED, "an idle daemon merges", 0.3)
        written = rename_all(fr, ids, "Stopped")
        check(fr.stop() == 0 and not has_journal(fr), "a clean stop leaves a journal")
        check(names(fr.start()) == written, "the merge changed the members")
        f.agree()
        f.hq_has_all()
        for node in (fr, f.hq):
            node.ctl("verify", "--deep")


def test_an_erasure_and_a_backup_right_after_a_burst():
    with Federation() as f:
        fr, ids = chapter_with_members(f)
        rename_all(fr, ids, "Former")
        rename_all(fr, ids, "Latest")
        fr.ctl("members", "erase", ids.pop(), "--wait", str(CLEARED), timeout=2 * CLEARED)
        traces = [b"%s %04d" % (word, len(ids)) for word in (b"Former", b"Latest")]

        def is_gone(node):
            with open(os.path.join(node.dir, "db", "data.mdb"), "rb") as file:
                data = file.read()
            return not any(trace in data for trace in traces)

        check(is_gone(fr) and is_gone(f.hq), "old rows have survived the erasure")
        written = rename_all(fr, ids, "Saved")
        fr.ctl("verify", "--deep")
        fr.ctl("backup", os.path.join(f.dir, "backup"))
        check_restores(f, fr, os.path.join(f.dir, "backup"), written)
        check(names(fr) == written, "the backup has old rows")


if __name__ == "__main__":
    main(test_a_kill_a_quiet_time_and_a_stop, test_an_erasure_and_a_backup_right_after_a_burst)
