# SPDX-License-Identifier: MPL-2.0
"""A reader of the log that stands still does not stall the daemon, and neither the daemon nor
chapterctl gives up on the other for having been kept from running."""

import contextlib
import fcntl
import http.client
import os
import pty
import re
import select
import signal
import socket
import subprocess
import termios
import time
import tty

import msgpack

from control import Control
from federation import SLOW, Federation, check, die_with_parent, free_port_pair, main, wait_until

LINE = re.compile(r"\S+Z (notice|warning) event=\w+( \w+=(\"[^\"]*\"|[^\s\"]+))*")
PAUSE_S = 5.5  # longer than the time that a peer gets for its handshake


def start_with_log(node, descriptor):
    node.stop()
    node.process = subprocess.Popen([os.path.join(node.bin, "chapterd"), "run", "--dir", node.dir],
                                    stdin=subprocess.DEVNULL, stderr=descriptor,
                                    preexec_fn=die_with_parent)
    wait_until(node.answers, 30, "the daemon answers")
    node.control.close()


def dropped(node):
    return node.ask("status")["counters"]["log_lines_dropped"]


def log_until_dropped(node):
    """Each reload logs one line.  Returns their number."""
    for count in range(50, 20000, 50):
        for _ in range(50):
            node.ask("config.reload")
        if dropped(node):
            return count
    check(False, "no line was dropped")


def read_until(descriptor, text):
    data = b""
    while not re.search(text.encode() + b".*\n", data):
        check(select.select([descriptor], [], [], 30 * SLOW)[0], "the log lacks " + text)
        data += os.read(descriptor, 65536)
    return data.decode()


def stall(node, reader, writer, stop=lambda: None, resume=lambda: None):
    flags = fcntl.fcntl(writer, fcntl.F_GETFL)
    start_with_log(node, writer)
    read_until(reader, "event=ready")
    stop()
    logged = log_until_dropped(node)
    lost = dropped(node)
    check("chapterd_log_lines_dropped_total %d\n" % lost in node.ctl("metrics")[1], "the metric")
    check(any(n["text"].startswith("%d log line" % lost) for n in node.status()["notices"]),
          "status tells")
    check(fcntl.fcntl(writer, fcntl.F_GETFL) == flags, "the descriptor's flags were changed")
    resume()
    lines = read_until(reader, "event=log_dropped").splitlines()
    check(all(LINE.fullmatch(line) for line in lines), "a torn line")
    check("lines=%d " % lost in lines[-1], lines[-1])
    check(sum("event=config_read" in line for line in lines) == logged - lost,
          "each line is either written or counted")
    node.ask("config.reload")
    read_until(reader, "event=config_read")


def test_pipe():
    with Federation() as f:
        reader, writer = os.pipe()
        fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, 4096)
        stall(f.hq, reader, writer)
        os.write(writer, b"\n" * fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ))
        check(f.hq.stop() == 0, "a clean stop with a full pipe")
        start_with_log(f.hq, writer)
        os.close(reader)
        f.hq.ask("config.reload")
        wait_until(lambda: dropped(f.hq) >= 2, 30, "lines without a reader are counted")


def test_socket():
    """As under systemd."""
    with Federation() as f:
        reader, writer = socket.socketpair()
        writer.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
        stall(f.hq, reader.fileno(), writer.fileno())


def test_stopped_terminal():
    with Federation() as f:
        reader, writer = pty.openpty()
        tty.setraw(writer)
        stall(f.hq, reader, writer, lambda: termios.tcflow(writer, termios.TCOOFF),
              lambda: termios.tcflow(writer, termios.TCOON))


def test_a_client_that_pauses_in_its_handshake():
    """The client is a plain socket that speaks ZMTP 3.0, so that the pause has a known place."""
    with Federation() as f, socket.socket(socket.AF_UNIX) as client:
        client.settimeout(30 * SLOW)
        client.connect(f.hq.socket)
        check(client.recv(1) == b"\xff", "the daemon has begun its handshake")
        time.sleep(PAUSE_S)
        ready = b"\x05READY\x0bSocket-Type\0\0\0\x06DEALER"
        request = msgpack.packb([1, 1, "version", {}])
        heard = b""
        greeting = b"\xff" + bytes(8) + b"\x7f\3\0" + b"NULL".ljust(52, b"\0")
        for message, answer in ((greeting, b"NULL"),
                                (bytes([4, len(ready)]) + ready, b"ROUTER"),
                                (bytes([0, len(request)]) + request, b"store_format")):
            try:
                client.sendall(message)
                while answer not in heard:
                    part = client.recv(4096)
                    check(part, "the daemon closed the connection")
                    heard += part
            except ConnectionError:
                check(False, "the daemon closed the connection")


def test_a_client_that_is_kept_from_running():
    """Its timeout passes while it is stopped.  That is not the daemon's silence."""
    with Federation() as f:
        f.hq.process.send_signal(signal.SIGSTOP)
        client = subprocess.Popen([os.path.join(f.bin, "chapterctl"), "-s", f.hq.socket, "-t", "5",
                                   "status"], stdout=subprocess.DEVNULL, preexec_fn=die_with_parent)

        def waits():
            with open("/proc/%d/stat" % client.pid) as stat, contextlib.suppress(OSError):
                return stat.read().split()[2] == "S" and any(
                    int(fd.name) > 2 and os.readlink(fd).startswith("socket:")
                    for fd in os.scandir("/proc/%d/fd" % client.pid))

        wait_until(waits, 30, "the client has connected")
        time.sleep(0.5)  # nothing shows when its timeout begins to run
        client.send_signal(signal.SIGSTOP)
        f.hq.process.send_signal(signal.SIGCONT)
        time.sleep(PAUSE_S)
        client.send_signal(signal.SIGCONT)
        check(client.wait(30 * SLOW) == 0, "the client gave up")


def test_a_client_that_waits_while_many_come_and_go():
    with Federation() as f, Control(f.hq.socket) as patient:
        f.hq.add(name="Ann")
        position = patient.ask("heads")["position"]
        waiting = patient.send("heads", {"position": position, "wait_ms": 60000})
        patient.ask("version")
        for _ in range(1100):
            with Control(f.hq.socket) as other:
                other.ask("version", 30 * SLOW)
        f.hq.add(name="Bob")
        reply = patient.receive(30 * SLOW)
        check(reply and reply[0] == waiting, "the waiting client was forgotten")


def test_the_metrics_server_with_a_full_pipe():
    with Federation() as f:
        reader, writer = os.pipe()
        os.write(writer, b"\n" * fcntl.fcntl(writer, fcntl.F_GETPIPE_SZ))
        address = "127.0.0.1:%d" % free_port_pair()
        server = subprocess.Popen([os.path.join(f.bin, "chapterctl"), "-s", f.hq.socket, "metrics",
                                   "--listen", address], stderr=writer, preexec_fn=die_with_parent)

        def serves():
            with contextlib.suppress(OSError), \
                    contextlib.closing(http.client.HTTPConnection(address, timeout=5)) as client:
                client.request("GET", "/metrics")
                return b"chapterd_up 1" in client.getresponse().read()

        try:
            wait_until(serves, 30, "the server answers")
            read_until(reader, "serving http")
        finally:
            server.kill()
            server.wait()


if __name__ == "__main__":
    main(test_pipe, test_socket, test_stopped_terminal, test_a_client_that_pauses_in_its_handshake,
         test_a_client_that_is_kept_from_running, test_a_client_that_waits_while_many_come_and_go,
         test_the_metrics_server_with_a_full_pipe)
