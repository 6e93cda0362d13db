# SPDX-License-Identifier: MPL-2.0
"""Download an encrypted backup from the web server, and move a chapter with it."""

import contextlib
import os
import socket

from api import Api, new_token
from control import Control, Refused
from dated import Dated
from federation import MENDED, Federation, Node, check, main, wait_until
from list_server import ListServer, runs
from page_server import page_of
from sanitizers import limit_quarantine

AGE = b"age-encryption.org/v1\n"


def download(page):
    """Return the name and the bytes of a backup."""
    code, headers, data = page.request("POST", "/api/backup.download", b"{}")
    check(code == 200 and data.startswith(AGE), (code, data[:200]))
    check(len(data) == int(headers["Backup-Size"]), headers)
    return headers.get_filename(), data


def enter_as(node, page, *words):
    page.address = node.json("web", "invite", *words)["address"]
    page.enter()


def test_who_may_download():
    with Federation() as f, page_of(f.hq) as page:
        hq = f.hq
        hq.add(name="Quirin Vogel")
        recipient = f.join("fr").json("keys", "show")["backup_key"]
        api = Api(page, new_token(hq, "crm", "write"))

        def cannot_set_the_key():
            before = hq.ask("keys.show")["backup_key"]
            for name in "keys.backup", "backup", "backup.download":
                for more in {}, {"confirm": True}:
                    check(page.ask(name, recipient=recipient, **more)[0] in (400, 404), name)
            for path in "/keys.backup", "/keys/backup", "/backup", "/../backup.download":
                api.expect(404, "POST", path, {"recipient": recipient})
            check(hq.ask("keys.show")["backup_key"] == before, "the key has changed")

        check(page.ask("backup.download")[0] == 401, "a stranger")
        enter_as(hq, page, "Thief")
        cannot_set_the_key()
        check(b"Quirin" not in download(page)[1], "a member in the clear")
        check(page.ask("backup")[0] == 200, "a local backup")
        check(page.ask("backup", unencrypted=True)[0] == 400, "a backup in clear text")
        check(page.ask("backup.read", offset=0, limit=100)[0] == 404, "the page reads a backup")
        hq.ctl("keys", "backup")
        cannot_set_the_key()
        enter_as(hq, page, "Reader", "--read-only")
        check(page.ask("backup.download")[0] == 403, "a reader")


def peak_memory(process):
    with open("/proc/%d/status" % process.pid) as status:
        return next(int(x.split()[1]) * 1024 for x in status if x.startswith("VmHWM:"))


def stall(page):
    """Begin a download, and read nothing after its headers."""
    connection = page.connect()
    connection.sock = socket.socket()
    connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
    connection.sock.connect(("127.0.0.1", page.port))
    connection.request("POST", "/api/backup.download", b"{}",
                       {"Cookie": page.cookie, "Origin": "http://" + page.host})
    return connection, connection.getresponse()


def test_slow_and_repeated_downloads():
    def held():
        folder = "/proc/%d/fd/" % hq.process.pid
        count = 0
        for descriptor in os.listdir(folder):
            with contextlib.suppress(FileNotFoundError):  # it was closed
                count += "/download" in os.readlink(folder + descriptor)
        return count

    limit_quarantine(0)  # this would affect later cases, so this one is the last
    with Federation() as f, page_of(f.hq) as page:
        hq = f.hq
        member = hq.apply([{"op": "put", "fields": {"name": "Member %d" % i, "notes": "x" * 1000}}
                           for i in range(12000)])[0]["id"]
        hq.ctl("keys", "backup")
        daily = hq.json("backup")["file"]
        stamp = os.stat(daily).st_mtime_ns
        page.enter()
        page.ask("page")
        before = peak_memory(page.process)
        stalled = [stall(page) for _ in range(3)]
        check([answer.status for _, answer in stalled] == [200] * 3 and held() == 3, held())
        check(page.ask("backup.download")[1]["cause"] == "downloads-running", "a fourth")
        name = stalled[0][1].headers.get_filename()
        with Control(hq.socket) as other:
            try:
                check(not other.ask("backup.read", offset=0, limit=100), "another client reads")
            except Refused:
                pass

        wait_until(lambda: hq.ask("members.erase", id=member)["done"], MENDED, "an erasure")
        check(name in str(hq.ask("members.erase", id=member)["remains"]), "its report")
        size = len(stalled[0][1].read())
        check(peak_memory(page.process) - before < size / 2, "the server holds the file")
        for connection, answer in stalled:
            answer.close()
            connection.close()
        wait_until(lambda: hq.ask("version") and held() == 0, MENDED, "the files are freed")
        check(os.stat(daily).st_mtime_ns == stamp, "a download has replaced the daily backup")

        leftover = os.path.join(hq.dir, "download.chapterd-part")
        check(not [x for x in os.listdir(hq.dir) if x.startswith("download")], "a file is left")
        hq.kill()
        with open(leftover, "w"):
            pass
        check(not os.path.exists(hq.start() and leftover), "the file of a crash is left")


def test_a_move_needs_only_the_file_and_the_paper():
    with Dated() as f, ListServer() as server:
        host = f.join("fr", listen=False)
        host.ctl("tiers", "set", "email=chapter")
        member = host.add(name="Ann", email="ann@example.org", phone="+33 1 23 45 67 89")["id"]
        host.ctl("source", "set", server.link)
        runs(host, added=20)
        token = new_token(host, "crm", "write")
        with page_of(host, "--origin", "https://fr.host.example") as page:
            enter_as(host, page, "Marie")
            link = page.address
            name, data = download(page)
        with open(os.path.join(f.dir, name), "wb") as file:
            file.write(data)
        tiers = host.json("tiers", "list")

        moved = f.nodes["moved"] = Node(f, "moved")
        f.daemon("restore", file.name, "--dir", moved.dir, "--identity", "-", stdin=host.paper)
        moved.start()
        wait_until(lambda: moved.status()["node"]["state"] == "quarantined", MENDED, "it waits")
        check("+33" in moved.ctl("export")[1], "an export while the host's node is running")
        host.stop()
        f.hurry_until(lambda: moved.status()["node"]["state"] == "ok", 300, "the move")
        check(moved.add(name="Bob")["ok"], "the chapter can be edited")
        check(moved.ask("members.get", id=member)["member"]["email"] and
              moved.json("tiers", "list") == tiers, "the local fields and the tiers")
        runs(moved, outcome="unchanged")
        with page_of(moved) as page:
            page.address = link
            page.enter()
            download(page)
            check(page.host in moved.json("web", "invite", "Paul")["address"], "a link to the host")
            check(Api(page, token).get("/members/" + member)["phone"], "the token")


if __name__ == "__main__":
    main(test_who_may_download, test_a_move_needs_only_the_file_and_the_paper,
         test_slow_and_repeated_downloads)
