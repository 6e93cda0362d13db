# SPDX-License-Identifier: MPL-2.0
"""A small HTTP CONNECT or SOCKS5 proxy on loopback, for the tests of chapters behind a proxy.

It connects only to the loopback ports in its `routes`, and resolves no names."""

import base64
import contextlib
import socket
import struct
import threading

STATUS = {"done": 200, "forbidden": 403, "unreachable": 503}
SOCKS_REPLY = {"done": 0, "forbidden": 2, "unreachable": 5}


def receive(connection, size):
    data = connection.recv(size, socket.MSG_WAITALL) if size else b""
    if len(data) < size:
        raise ConnectionError("the client hung up")
    return data


def copy(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_RDWR)


class ForwardProxy:
    """with ForwardProxy("http", {("hq.invalid", 443): 12345}) as proxy: proxy.url, ..."""

    def __init__(self, scheme, routes, login=None):
        self.scheme = scheme
        self.routes = routes  # (host, port) -> a port on 127.0.0.1; all others are forbidden
        self.login = login    # "user:password", or None
        self.answer = None    # bytes that replace every HTTP answer
        self.asked = []       # (host, port) of each request that passed the login
        self.rejected = 0     # wrong passwords
        self.connections = []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        self.url = "%s://%s" % (scheme, self.address)

    def __enter__(self):
        threading.Thread(target=self.accept, daemon=True).start()
        return self

    def __exit__(self, *_):
        self.stop()

    def stop(self):
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()
        self.cut()

    def cut(self):
        for connection in list(self.connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                self.connections.append(client)
                threading.Thread(target=self.serve, args=(client,), daemon=True).start()

    def serve(self, client):
        with client, contextlib.suppress(OSError):
            server = self.http(client) if self.scheme == "http" else self.socks(client)
            if server:
                with server:
                    threading.Thread(target=copy, args=(server, client), daemon=True).start()
                    copy(client, server)

    def admits(self, login):
        if self.login in (None, login):
            return True
        self.rejected += login is not None
        return False

    def connect(self, host, port):
        self.asked.append((host, port))
        if (host, port) not in self.routes:
            return "forbidden", None
        try:
            return "done", socket.create_connection(("127.0.0.1", self.routes[host, port]))
        except OSError:
            return "unreachable", None

    def http(self, client):
        request = b""
        while not request.endswith(b"\r\n\r\n"):
            request += receive(client, 1)
        lines = request.decode().split("\r\n")
        logins = [base64.b64decode(line.split()[-1]).decode() for line in lines
                  if line.startswith("Proxy-Authorization: Basic ")]
        if self.answer is not None:
            return client.sendall(self.answer)
        if not self.admits(logins[0] if logins else None):
            return client.sendall(b'HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm="x"\r\n\r\n')
        host, _, port = lines[0].split()[1].rpartition(":")
        outcome, server = self.connect(host, int(port))
        client.sendall(b"HTTP/1.1 %d Said\r\n\r\n" % STATUS[outcome])
        return server

    def socks(self, client):
        methods = receive(client, receive(client, 2)[1])
        method = 0 if self.login is None else 2
        if method not in methods:
            return client.sendall(b"\5\xff")
        client.sendall(bytes([5, method]))
        if method == 2:
            user = receive(client, receive(client, 2)[1])
            password = receive(client, receive(client, 1)[0])
            if not self.admits((user + b":" + password).decode()):
                return client.sendall(b"\1\1")
            client.sendall(b"\1\0")
        if receive(client, 4)[3] == 1:
            host = socket.inet_ntoa(receive(client, 4))
        else:
            host = receive(client, receive(client, 1)[0]).decode()
        outcome, server = self.connect(host, struct.unpack("!H", receive(client, 2))[0])
        client.sendall(bytes([5, SOCKS_REPLY[outcome], 0, 1]) + bytes(6))
        return server
