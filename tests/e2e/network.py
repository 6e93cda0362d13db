# SPDX-License-Identifier: MPL-2.0
"""Run a federation over slow, lossy or metered lines, with real TCP in network namespaces.

    with Networked() as f:
        f.join("fr")
        line = f.add_line("ml", kbit=64, round_trip_s=0.6)
        f.join("ml", listen=False)

The test and most nodes share one private namespace. A node with a line has a namespace of its own,
and a thread carries its IP packets between two TUN devices. No packet can leave the machine."""

import collections
import contextlib
import ctypes
import fcntl
import os
import random
import select
import socket
import struct
import subprocess
import sys
import threading
import time

from federation import Federation

CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TUN_NO_PI = 0x400454CA, 0x1001
SYN, RST, ACK = 0x02, 0x04, 0x10
CENTER = "10.77.0.1"  # the address of all nodes without a line
MISSING = (None if os.geteuid() == 0 and os.path.exists("/dev/net/tun")
           else "slow lines need root and /dev/net/tun")

libc = ctypes.CDLL(None, use_errno=True)


def check_call(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def current_namespace():
    return os.open("/proc/thread-self/ns/net", os.O_RDONLY)


@contextlib.contextmanager
def inside(namespace):
    """Move this thread into a namespace, or into a new one if it is None. Sockets, threads and
    processes that are created meanwhile stay there."""
    before = current_namespace()
    try:
        if namespace is None:
            check_call(libc.unshare(CLONE_NEWNET))
            ip("link set lo up")
        else:
            check_call(libc.setns(namespace, CLONE_NEWNET))
        yield
    finally:
        check_call(libc.setns(before, CLONE_NEWNET))
        os.close(before)


def ip(command):
    subprocess.run(["ip", *command.split()], check=True)


def switch_on(setting):
    """Change a kernel setting of the current namespace."""
    with open(f"/proc/sys/net/ipv4/{setting}", "w") as file:
        file.write("1")


def open_tun(name, address, peer):
    tun = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN_NO_PI))
    ip(f"address add {address} peer {peer} dev {name}")
    ip(f"link set {name} up txqueuelen 10000")
    return tun


def checksum(data):
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    while total >> 16:
        total = (total & 0xFFFF) + (total >> 16)
    return struct.pack("!H", total ^ 0xFFFF)


def reset_for(packet):
    """Build the TCP reset with which a router answers a packet of an unknown connection."""
    addresses = packet[16:20] + packet[12:16]
    tcp = packet[22:24] + packet[20:22] + packet[28:32] + struct.pack("!IBBH", 0, 0x50, RST, 0)
    tcp += checksum(addresses + struct.pack("!HH", socket.IPPROTO_TCP, 20) + tcp) + bytes(2)
    header = struct.pack("!BBHIBB", 0x45, 0, 40, 0, 64, socket.IPPROTO_TCP)
    return header + checksum(header + addresses) + addresses + tcp


class Direction:
    """One direction of a line."""

    def __init__(self, source, target):
        self.source, self.target = source, target
        self.in_flight = collections.deque()  # (time of arrival, packet)
        self.busy_until = 0
        self.bytes = 0  # of the IP packets that the line has carried


class Line:
    """A line between the current namespace and a new one. It carries TCP over IPv4."""

    def __init__(self, number, **quality):
        self.address = f"10.77.1.{number}"
        with inside(None):
            self.namespace = current_namespace()
            far = open_tun("line", self.address, CENTER)
            ip(f"route add default via {CENTER}")
            switch_on("ip_nonlocal_bind")  # free_port_pair() tries ports at CENTER
        near = open_tun(f"line{number}", CENTER, self.address)
        self.down, self.up = Direction(near, far), Direction(far, near)
        self.set(**quality)
        self.block(lambda port: False)
        self.connections = set()
        self.dead_until = 0
        self.resets = True
        self.random = random.Random(number)
        self.stop_read, self.stop_write = os.pipe()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def set(self, kbit=None, round_trip_s=0, loss=0, queue_s=2):
        """Set the rate of each direction (None: unlimited), the delay, the share of packets that
        are lost, and the longest wait in the modem's queue."""
        self.kbit, self.round_trip_s, self.loss, self.queue_s = kbit, round_trip_s, loss, queue_s

    def block(self, is_blocked):
        """Drop attempts to connect to the ports for which is_blocked(port) is true."""
        self.is_blocked = is_blocked

    def cut(self, seconds=0, resets=True):
        """Carry nothing for that long, and forget all connections, as a restarted router does.
        Their later packets are answered with a reset, or else dropped silently."""
        self.dead_until = time.monotonic() + seconds
        self.resets = resets
        self.connections = set()

    def bytes(self):
        return self.down.bytes + self.up.bytes

    def far(self):
        """with line.far(): work at the far end."""
        return inside(self.namespace)

    def close(self):
        os.close(self.stop_write)
        self.thread.join()
        for descriptor in (self.stop_read, self.down.source, self.up.source, self.namespace):
            os.close(descriptor)

    def admits(self, direction, packet):
        if packet[0] != 0x45 or packet[9] != socket.IPPROTO_TCP:
            return False
        if time.monotonic() < self.dead_until:
            return False
        connection = frozenset((packet[12:16] + packet[20:22], packet[16:20] + packet[22:24]))
        flags = packet[33]
        if flags & (SYN | ACK) == SYN:
            if self.is_blocked(int.from_bytes(packet[22:24], "big")):
                direction.bytes += len(packet)
                return False
            self.connections.add(connection)
        if connection not in self.connections and self.resets and not flags & RST:
            os.write(direction.source, reset_for(packet))
        return connection in self.connections

    def send(self, direction, packet):
        now = time.monotonic()
        if not self.admits(direction, packet) or direction.busy_until - now > self.queue_s:
            return
        direction.bytes += len(packet)
        duration = len(packet) * 8 / (1000 * self.kbit) if self.kbit else 0
        direction.busy_until = max(direction.busy_until, now) + duration
        if self.random.random() >= self.loss:  # a lost packet has used the line, too
            direction.in_flight.append((direction.busy_until + self.round_trip_s / 2, packet))

    def run(self):
        with contextlib.suppress(PermissionError):  # a line does not slow down on a busy machine
            os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), -20)
        directions = {d.source: d for d in (self.down, self.up)}
        poller = select.poll()
        for descriptor in (*directions, self.stop_read):
            poller.register(descriptor, select.POLLIN)
        while True:
            due = [d.in_flight[0][0] for d in directions.values() if d.in_flight]
            wait_ms = 1000 * max(0, min(due) - time.monotonic()) if due else None
            for descriptor, _ in poller.poll(wait_ms):
                if descriptor == self.stop_read:
                    return
                self.send(directions[descriptor], os.read(descriptor, 65536))
            for direction in directions.values():
                while direction.in_flight and direction.in_flight[0][0] <= time.monotonic():
                    packet = direction.in_flight.popleft()[1]
                    if time.monotonic() >= self.dead_until:
                        os.write(direction.target, packet)


class Networked(Federation):
    """A federation in a private namespace. With hq_line=True, HQ is behind f.lines["hq"]."""

    host = CENTER

    def __init__(self, name="Testing Society", hq_line=False):
        super().__init__(name)
        self.hq_line = hq_line
        self.lines = {}
        self.stack = contextlib.ExitStack()

    def found(self):
        self.stack.enter_context(inside(None))
        ip(f"address add {CENTER} dev lo")
        switch_on("ip_forward")
        if self.hq_line:
            self.add_line("hq")
        with self.at("hq"):
            super().found()

    def __exit__(self, *exception):
        try:
            super().__exit__(*exception)
        finally:
            self.stack.__exit__(*sys.exc_info())

    def add_line(self, code, **quality):
        """Put a node behind a line. Call this before the node joins."""
        self.lines[code] = Line(len(self.lines) + 1, **quality)
        self.stack.callback(self.lines[code].close)
        return self.lines[code]

    def at(self, code):
        """with f.at("ml"): work in that node's namespace."""
        return self.lines[code].far() if code in self.lines else contextlib.nullcontext()

    def run_under(self, node):
        if node.code not in self.lines:
            return []
        return ["nsenter", f"--net=/proc/{os.getpid()}/fd/{self.lines[node.code].namespace}"]

    def place(self, node):
        host = self.lines[node.code].address if node.code in self.lines else CENTER
        return ["--listen", f"{host}:{node.port}"]

    def join(self, code, *args, **options):
        with self.at(code):
            return super().join(code, *args, **options)
