# SPDX-License-Identifier: MPL-2.0
"""Today's daemon opens the stores that each released format left behind: nothing is missing, and
the nodes go on where they stopped.  README.md says what is in them."""

import contextlib
import ctypes
import fcntl
import json
import os
import re
import socket
import struct
import subprocess
import sys
import tarfile

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "e2e"))

from control import rows  # noqa: E402
from crashes import kill_at_each_write  # noqa: E402
from federation import (BIN, MENDED, Federation, Node, check, fit_marker, main,  # noqa: E402
                        wait_until)
from skips import skip_all  # noqa: E402

CLONE_NEWNET, CLONE_NEWUSER = 0x40000000, 0x10000000
SIOCGIFFLAGS, SIOCSIFFLAGS, IFF_UP = 0x8913, 0x8914, 1
WIDE = sys.maxsize > 2**32  # the stores are of a machine with 64-bit addresses
FORMATS = sorted(int(name[len("store-"):]) for name in os.listdir(HERE)
                 if name.startswith("store-"))
FOLDERS = ["47a9a23", *("store-%d" % number for number in FORMATS)]
# keys that store 1's version did not tell
ADDED_TO_COUNTS = {"incomplete": False, "missing": 0, "revoked": 0, "source": "now",
                   "chapters_revoked": 0, "group_rows": [], "groups": 0, "groups_current": 0,
                   "groups_total": 0, "own_group": None, "revoked_rows": [], "linked": 0}


def with_members(figures):
    kinds = {key: figures[key] for key in ("individuals", "organizations", "affiliates")}
    return {**figures, "linked": 0, "members": figures["memberships"], "members_by_kind": kinds}


def own_network():
    """The addresses in these stores are signed, so the nodes dial ports of 127.0.0.1 that another
    program may have today: they get a loopback of their own."""
    libc = ctypes.CDLL(None, use_errno=True)
    user, group = os.geteuid(), os.getegid()
    if libc.unshare(CLONE_NEWNET) != 0:
        if libc.unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0:
            return False
        for name, text in (("setgroups", "deny"), ("uid_map", "%d %d 1" % (user, user)),
                           ("gid_map", "%d %d 1" % (group, group))):
            with open("/proc/self/" + name, "w") as file:
                file.write(text)
    with socket.socket() as any_socket:
        request = struct.pack("16sH14x", b"lo", 0)
        flags = struct.unpack("16sH14x", fcntl.ioctl(any_socket, SIOCGIFFLAGS, request))[1]
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH14x", b"lo", flags | IFF_UP))
    return True


class Released(Federation):
    """The federation in a folder, its nodes not yet started."""

    def __init__(self, folder):
        super().__init__()
        self.folder = folder

    def found(self):
        with tarfile.open(os.path.join(HERE, self.folder, "federation.tar.xz")) as archive:
            archive.extractall(self.dir)
        with open(os.path.join(self.dir, "expected.json")) as file:
            self.expected = json.load(file)
        for code in ("hq", "fr", "lu"):
            self.nodes[code] = Node(self, code)
            if WIDE:
                fit_marker(self.nodes[code].dir)  # else these would be copies of the nodes that ran
        self.hq = self.nodes["hq"]


def without_moment(counts):
    return {k: v for k, v in counts.items() if k not in ("as_of", "chapters_current")}


def same(found, expected, what):
    if found != expected:
        missing = {k: v for k, v in expected.items() if found.get(k) != v}
        check(False, "%s: %d differ, such as %s, now %s" % (
            what, len(missing), *next(((k, v), found.get(k)) for k, v in missing.items())))


def all_is_there(node, expected):
    """Members with their sequence numbers, counts and digests, as that version told them."""
    same({m["id"]: m for m in rows(node.control)}, {m["id"]: m for m in expected["members"]},
         "members at " + node.code)
    same({i: node.ask("members.get", id=i)["member"] for i in expected["shown"]},
         expected["shown"], "members shown at " + node.code)
    same({code: place[2] for code, place in node.feeds().items()}, expected["digests"],
         "digests at " + node.code)
    counts = node.json("counts", "--by", expected["counts"]["by"])
    old = without_moment(expected["counts"])
    del counts["expired"], counts["stale_chapters"]  # these depend on the moment too
    same(without_moment(counts),
         {**ADDED_TO_COUNTS, **with_members(old), "rows": list(map(with_members, old["rows"]))},
         "counts at " + node.code)


def goes_on(f, node, before):
    """The next change has the next number, in the same epoch, and the keys are those that the
    others know: they take it."""
    epoch, seq, _ = before[node.code]
    result = node.add(name="Written by today's daemon", country="FR")
    check(result["ok"] and result["seq"] == seq + 1,
          "%s stood at %d and goes on with %s" % (node.code, seq, result))
    # A chapter of format 1 then publishes its settings.
    last = seq + 1 + (node is not f.hq and f.folder != FOLDERS[-1])
    wait_until(lambda: node.feeds()[node.code][:2] == (epoch, last), MENDED,
               "epoch and seq of " + node.code)


def test_goes_on():
    for folder in FOLDERS:
        with Released(folder) as f:
            for node in f.nodes.values():
                node.start()
                check(node.counters()["rows_recounted"] == 0, "a start that works through all rows")
                all_is_there(node, f.expected[node.code])
            before = f.hq.feeds()
            for node in f.nodes.values():
                wait_until(lambda: node.status()["node"]["state"] == "ok", MENDED,
                           node.code + " is in step")
                goes_on(f, node, before)
            f.agree()
            f.hq_has_all()
            f.verify_all()
            f.check_logs()


def test_crashes_during_the_conversion():
    for folder in FOLDERS[:-1]:
        with Released(folder) as f:
            for node in f.nodes.values():
                all_is_there(kill_at_each_write(node).start(), f.expected[node.code])
            f.verify_all()
            f.check_logs()


def test_backup():
    """A backup of that version brings back also what never left the chapter."""
    for folder in FOLDERS:
        with Released(folder) as f:
            f.hq.start()
            fr = f.nodes["fr"]
            os.rename(fr.dir, fr.dir + "-lost")
            f.daemon("restore", os.path.join(f.dir, "fr.backup"), "--dir", fr.dir)
            kill_at_each_write(fr).start()
            wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "fr is back")
            shown = f.expected["fr"]["shown"]
            same({i: fr.ask("members.get", id=i)["member"] for i in shown}, shown, "members of fr")


def test_on_a_smaller_machine():
    """LMDB's files do not go from 64 bits to 32.  The daemon says so, and a backup does go."""
    for folder in FOLDERS:
        with Released(folder) as f:
            fr = f.nodes["fr"]
            code, _, err = f.daemon("run", "--dir", fr.dir, check=False)
            check(code == 1 and "backup FILE with the original chapterd" in err, err)
            os.rename(fr.dir, fr.dir + "-before")
            f.daemon("restore", os.path.join(f.dir, "fr.backup"), "--dir", fr.dir)
            fr.start()
            shown = f.expected["fr"]["shown"]
            same({i: fr.ask("members.get", id=i)["member"] for i in shown}, shown, "members of fr")
            f.verify_all()


def test_each_format_is_here():
    """Who raises the store's format brings a store of it."""
    out = subprocess.run([os.path.join(BIN, "chapterd"), "version"],
                         check=True, text=True, stdout=subprocess.PIPE).stdout
    newest = int(re.search(r"store format (\d+)", out).group(1))
    check(FORMATS == list(range(1, newest + 1)), "stores of formats %s, not 1 to %d" % (
        FORMATS, newest))


if __name__ == "__main__":
    if not own_network():
        skip_all("this system does not allow creating a network namespace")
    main(test_each_format_is_here, *([test_goes_on, test_crashes_during_the_conversion, test_backup]
                                     if WIDE else [test_on_a_smaller_machine]))
