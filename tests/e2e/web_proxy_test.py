# SPDX-License-Identifier: MPL-2.0
"""The web UI behind real nginx and Caddy, with the configurations in client/doc/web.md and
daemon/doc/hosting.md.

Only paths, ports and the certificate are changed, so that everything stays on loopback and in the
test's directory."""

import contextlib
import glob
import http.client
import os
import re
import shutil
import socket
import socketserver
import ssl
import subprocess
import threading

from backup_download_test import download
from federation import SLOW, Federation, check, die_with_parent, free_port_pair, main, wait_until
from page_server import FOREIGN_COOKIES, PageServer, page_of
from skips import skip

MANUAL = os.path.join(os.path.dirname(__file__), "../../client/doc/web.md")
HOSTING = os.path.join(os.path.dirname(__file__), "../../daemon/doc/hosting.md")
NAME = "members.example.org"
DOMAIN = "chapters.example.org"
# Debian's nginx.conf includes the manual's file in the same way, and has the same two logs.
NGINX_FRAME = """daemon off; master_process off; pid {0}/pid; error_log {0}/error.log; events {{}}
http {{
    access_log {0}/access.log;
    client_body_temp_path {0}/body; proxy_temp_path {0}/proxy; fastcgi_temp_path {0}/fastcgi;
    uwsgi_temp_path {0}/uwsgi; scgi_temp_path {0}/scgi;
    {1}
}}"""


def from_manual(language, replacements, manual=MANUAL):
    with open(manual, encoding="utf-8") as file:
        text = re.search("```%s\n(.*?)```" % language, file.read(), re.S)[1]
    for old, new in replacements.items():
        check(text.count(old) == 1, "the manual's %s lacks %r" % (language, old))
        text = text.replace(old, new)
    return text


def configure_nginx(folder, port, upstream):
    """Return the configuration, and the arguments that come before its path."""
    site = from_manual("nginx", {
        "listen 443": "listen 127.0.0.1:%d" % port, "127.0.0.1:7450": "127.0.0.1:%d" % upstream,
        "/etc/ssl/certs": folder, "/etc/ssl/private": folder, "/var/log/nginx": folder})
    return NGINX_FRAME.format(folder, site), ["-p", folder, "-e", folder + "/error.log", "-c"]


def configure_host(folder, port, upstream):
    """A host may also have the file of web.md, so this configuration has both."""
    live = "/etc/letsencrypt/live/" + DOMAIN
    site = from_manual("nginx", {
        "listen 443": "listen 127.0.0.1:%d" % port, "listen [::]:443 ssl http2;": "",
        "127.0.0.1:7450": "127.0.0.1:%d" % upstream, "/run/chapterd-host": folder,
        live + "/fullchain.pem": folder + "/members.pem",
        live + "/privkey.pem": folder + "/members.key", "/var/log/nginx": folder}, HOSTING)
    text, arguments = configure_nginx(folder, port, upstream)
    return text.replace("http {", "http {\n" + site, 1), arguments


def configure_caddy(folder, port, upstream):
    return from_manual("caddyfile", {
        "    log default": "admin off\nauto_https off\nlog default",
        "127.0.0.1:7450": "127.0.0.1:%d" % upstream,
        NAME + " {": "https://%s:%d {\nbind 127.0.0.1\ntls %s/members.pem %s/members.key"
                     % (NAME, port, folder, folder),
    }), ["run", "--adapter", "caddyfile", "--config"]


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def logs_in(folder):
    texts = []
    for path in glob.glob(folder + "/*.log"):
        with open(path, encoding="utf-8", errors="replace") as file:
            texts.append(file.read())
    return "".join(texts)


@contextlib.contextmanager
def running(program, configure, folder, port, upstream):
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:prime256v1", "-nodes", "-subj", "/CN=" + NAME, "-addext",
                    "subjectAltName=DNS:" + NAME, "-keyout", "members.key", "-out", "members.pem"],
                   cwd=folder, check=True, capture_output=True)
    text, arguments = configure(folder, port, upstream)
    with open(folder + "/configuration", "w") as file:
        file.write(text)
    with open(folder + "/output.log", "w") as log:
        process = subprocess.Popen([program, *arguments, folder + "/configuration"], stdout=log,
                                   stderr=log, env={"HOME": folder}, preexec_fn=die_with_parent)
    try:
        wait_until(lambda: process.poll() is not None or listens(port), 60, "the proxy listens")
        check(process.poll() is None, "the proxy has ended: " + logs_in(folder))
        yield
    finally:
        process.terminate()
        process.wait(60 * SLOW)


class ProxyClient(PageServer):
    """Sends its requests over TLS to the proxy's port, whatever port the Host header names."""

    scheme = "https"

    def __init__(self, folder, port, host, address):
        self.tls = ssl.create_default_context(cafile=folder + "/members.pem")
        self.port, self.host, self.address, self.cookie = port, host, address, None

    def connect(self):
        connection = http.client.HTTPConnection(NAME)
        connection.sock = self.tls.wrap_socket(
            socket.create_connection(("127.0.0.1", self.port), 60 * SLOW), server_hostname=NAME)
        return connection


def use_link(client):
    """Sign in with both forms of the link.  Return the secrets that went through the proxy."""
    check(client.request("GET", "/")[0] == 200, "the page")
    check(client.ask("page")[0] == 401, "not signed in yet")
    cookie = client.enter()
    check("; Secure" in cookie, cookie)
    code, headers, _ = client.request("GET", "/?token=" + client.token, Cookie=None)
    check((code, headers["Location"], headers["Set-Cookie"]) == (303, "/", cookie), "an old link")
    own = client.cookie
    for foreign in (*FOREIGN_COOKIES, "large=" + "x" * 7500, "larger=" + "x" * 24000):
        client.cookie = foreign + "; " + own
        check(client.ask("page")[0] == 200, "after the cookie " + foreign[:40])
    return [client.token, own.split("=")[1]]


def ask_about_a_person(client):
    """Return the details that went through the proxy."""
    for path in ("?search=lovelace", "/by-external-id/lovelace"):
        check(client.request("GET", "/api/v1/members" + path)[0] == 401, path)
    return ["lovelace"]


def upload(client):
    """Import four megabytes."""
    rows = b"".join(b"Member %d,%s\n" % (i, b"x" * 1000) for i in range(4000))
    code, answer = client.send_list(b"name,notes\n" + rows, apply=True)
    check(code == 200, answer)


def refuse_upload(folder, port):
    """The server refuses before it has the body.  The proxy must pass that answer on."""
    for _ in range(5):
        done = subprocess.run(
            ["curl", "-sS", "--http1.1", "--cacert", folder + "/members.pem", "--connect-to",
             "::127.0.0.1:%d" % port, "--data-binary", "@-", "https://%s/api/v1/imports" % NAME],
            input=b"x" * 1000000, capture_output=True, timeout=60 * SLOW)
        check(b'"no-token"' in done.stdout, done.stdout + done.stderr)


def try_proxy(name, configure):
    program = shutil.which(name, path=os.environ["PATH"] + ":/usr/sbin")
    if program is None or shutil.which("openssl") is None:
        return skip("the packages %s and openssl are not both installed" % name)
    port, upstream = free_port_pair(), free_port_pair()
    secrets = []
    with Federation() as f:
        folder = os.path.join(f.dir, name)
        os.mkdir(folder)
        with running(program, configure, folder, port, upstream):
            for origin, host in (("%s:%d" % (NAME, port),) * 2, (NAME + ":443", NAME)):
                with page_of(f.hq, "--origin", "https://" + origin, port=upstream) as page:
                    link = f.hq.json("web", "invite", host[-20:])["address"]
                    for address in (page.address, link):
                        check(address.startswith("https://%s/#" % host), address)
                        client = ProxyClient(folder, port, host, address)
                        secrets += use_link(client)
                    if host == NAME:
                        refuse_upload(folder, port)
                        secrets += ask_about_a_person(client)
                        upload(client)
                        check(f.hq.ask("counts")["memberships"] == 4000, "all rows have arrived")
                        f.hq.ctl("keys", "backup")
                        download(client)
            # The server is down.  A browser shows the proxy's error page, and asks for its icon.
            old = "/?token=" + client.token
            check(client.request("GET", old)[0] == 502, "an old link, without the server")
            check(client.request("GET", "/favicon.ico", Referer="https://" + NAME + old)[0] == 502,
                  "the icon, without the server")
            wait_until(lambda: "/favicon.ico" in logs_in(folder), 60, "requests are logged")
        logs = logs_in(folder)
        check("/api/sign-in" in logs, "requests are logged")
        found = [line for line in logs.splitlines() if any(x in line for x in secrets)]
        check(not found, "a secret is in a log: %s" % [line[:600] for line in found[:3]])


@contextlib.contextmanager
def relay(path, port):
    """Pass connections from a Unix socket to a port, as chapterd-relay@.service does."""
    def copy(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)

    def handle(proxy, *_):
        with socket.create_connection(("127.0.0.1", port)) as web:
            threading.Thread(target=copy, args=(proxy, web), daemon=True).start()
            copy(web, proxy)

    with socketserver.ThreadingUnixStreamServer(path, handle) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


def try_host(f, folder, port, upstream, suffix):
    """Use HQ and a chapter, whose addresses end with `suffix`.  Return the secrets."""
    def client_of(name, address):
        return ProxyClient(folder, port, "%s.%s%s" % (name, DOMAIN, suffix), address)

    origin = "https://%s." + DOMAIN + suffix
    secrets = []
    with page_of(f.hq, "--origin", origin % "hq", port=upstream), \
            page_of(f.nodes["fr"], "--origin", origin % "fr") as page, \
            relay(folder + "/fr.sock", page.port):
        for node, name, other in ((f.hq, "hq", "fr"), (f.nodes["fr"], "fr", "hq")):
            link = node.json("web", "invite", "Ana" + suffix)["address"]
            client = client_of(name, link)
            secrets += use_link(client) + ask_about_a_person(client)
            for target, code in ((other, 401), ("de", 502)):
                stranger = client_of(target, link)
                check(stranger.request("POST", "/api/page", b"{}", Cookie=client.cookie)[0] == code,
                      "the cookie of %s at %s" % (name, target))
    os.remove(folder + "/fr.sock")
    check(client_of("hq", link).request("GET", "/?token=" + client.token)[0] == 502, "HQ is down")
    return secrets


def test_nginx_of_a_host():
    program = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
    if program is None or shutil.which("openssl") is None:
        return skip("the packages nginx and openssl are not both installed")
    port, upstream = free_port_pair(), free_port_pair()
    with Federation() as f:
        f.join("fr")
        folder = os.path.join(f.dir, "nginx")
        os.mkdir(folder)
        with running(program, configure_host, folder, port, upstream):
            secrets = try_host(f, folder, port, upstream, "")
            secrets += try_host(f, folder, port, upstream, ":%d" % port)
        logs = logs_in(folder)
        check("hq.%s GET 502" % DOMAIN in logs and "fr.%s POST 200" % DOMAIN in logs, logs)
        check(not any(secret in logs for secret in secrets), "a secret is in a log: " + logs)


def test_nginx():
    try_proxy("nginx", configure_nginx)


def test_caddy():
    try_proxy("caddy", configure_caddy)


if __name__ == "__main__":
    main(test_nginx, test_nginx_of_a_host, test_caddy)
