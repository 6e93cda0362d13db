# SPDX-License-Identifier: MPL-2.0
"""Chapters join and sync through HTTP and SOCKS5 proxies, and every refusal is explained.

HQ advertises a name that only the test's proxy knows, so no connection can avoid the proxy."""

import os
import re
import subprocess

from federation import (BIN, MENDED, SLOW, Federation, Node, check, free_port_pair, main,
                        wait_until)
from forward_proxy import ForwardProxy
from sanitizers import preload_options

HQ = "hq.example.invalid"
PASSWORD = "s3cr:t@é/#"
LOGIN = "ana:" + PASSWORD
ABOUT_PORTS = r"\b(ports?|proxy)\b"
ENCODED = "ana:s3cr%3At%40%C3%A9%2F%23"


def write(path, text):
    with open(path + ".new", "wb") as file:
        file.write(text if isinstance(text, bytes) else text.encode())
    os.replace(path + ".new", path)
    return path


def read(path):
    with open(path, "rb") as file:
        return file.read().decode(errors="replace")


class Behind(Federation):
    """HQ is known as HQ:public_port.  The chapters' name server does not know that name."""

    def __init__(self, public_port=443):
        super().__init__()
        self.public_port = public_port
        names = write(os.path.join(self.dir, "names"), HQ + " gone\nproxy.invalid gone\n")
        self.prefix = ["env", "NAMES=" + names, "ASAN_OPTIONS=" + preload_options(),
                       "LD_PRELOAD=" + os.path.abspath(os.path.join(BIN, "libnames.so"))]

    def found(self):
        os.mkdir(os.path.join(self.dir, "hq"), 0o700)
        super().found()
        self.hq.stop()
        write(os.path.join(self.hq.dir, "chapterd.conf"),
              "advertise = %s:%d\n" % (HQ, self.public_port))
        self.hq.start()
        wait_until(lambda: HQ in self.hq.json("chapters", "show", "hq")["address"], MENDED,
                   "HQ announces its name")
        self.routes = {(HQ, self.public_port): self.hq.port}

    def run_under(self, node):
        return self.prefix

    def try_join(self, code, token, *options, **variables):
        """Returns the exit code and everything that join printed."""
        run = subprocess.run(
            [*self.prefix, os.path.join(BIN, "chapterd"), "join", token, "--dir",
             os.path.join(self.dir, code), *options], env=dict(os.environ, **variables),
            stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=90 * SLOW)
        said = run.stdout + run.stderr
        check("s3cr" not in said, "join shows the password: " + said)
        return run.returncode, said

    def join_through(self, code, *options, **variables):
        status, said = self.try_join(code, self.invite(code), *options, **variables)
        check(status == 0, said)
        node = self.nodes[code] = Node(self, code)
        node.start().wait_roster()
        return node, said


def ports_findings(node):
    return [x for x in node.ask("doctor", seconds=20)["findings"]
            if re.search(ABOUT_PORTS, x["text"])]


def has_alarm(node, words):
    return any(words in alarm["text"] for alarm in node.status()["alarms"])


def check_no_port_warning(node):
    wait_until(lambda: "event=one_port_used" in read(node.log), MENDED,
               node.code + " uses one port")
    alarms = node.status()["alarms"]
    check(not any(re.search(ABOUT_PORTS, alarm["text"]) for alarm in alarms), alarms)
    findings = ports_findings(node)
    check(not any(x["remedy"] for x in findings), findings)
    check(any("only the first port" in x["text"] for x in findings), findings)
    warnings = [line for line in read(node.log).splitlines()
                if " warning " in line and re.search(ABOUT_PORTS, line)]
    check(not warnings, warnings)


def test_http_proxy_from_the_environment():
    """The proxy allows only port 443 and wants a password.  The daemon gets no variables."""
    with Behind() as f, ForwardProxy("http", f.routes, LOGIN) as proxy:
        fr, _ = f.join_through("fr", "--listen", "127.0.0.1:%d" % free_port_pair(),
                               ALL_PROXY="http://%s@%s" % (ENCODED, proxy.address))
        os.mkdir(os.path.join(f.dir, "ml"), 0o700)
        conf = write(os.path.join(f.dir, "ml", "chapterd.conf"), 'history_days = 99\nproxy = ""')
        ml, said = f.join_through("ml", https_proxy="%s@%s/" % (ENCODED, proxy.address),
                                  HTTPS_PROXY="http://127.0.0.1:1", ALL_PROXY="127.0.0.1:1",
                                  no_proxy="*.example.org, 10.0.0.0/8,192.168.*,[::2]:443,"
                                  "%s:443,10.0.0.0/33" % HQ)
        check("Using the proxy %s from https_proxy" % proxy.url in said, said)
        check("port 444" not in said and said.count("An entry of no_proxy is ignored") == 4, said)
        check(read(conf) == 'history_days = 99\nproxy = "%s"\n' % proxy.url +
              'proxy_credentials = "proxy-credentials"\n'
              'no_proxy = "localhost,127.0.0.0/8,::1,example.org,10.0.0.0/8"\n', read(conf))
        check(os.stat(os.path.join(ml.dir, "proxy-credentials")).st_mode & 0o777 == 0o600, "mode")
        ml.add(name="Awa")
        f.agree()
        wait_until(lambda: "event=link_up peer=fr" in read(ml.log), MENDED, "ml dials fr")
        check({host for host, _ in proxy.asked} == {HQ}, proxy.asked)
        for node in (ml, f.hq):
            check_no_port_warning(node)
        check(ml.json("explain", "hq")["cause"] != "one-port", "explain")
        backup = os.path.join(f.dir, "backup")
        ml.ctl("backup", backup)
        shown = [ml.ctl(*command, check=False)[1] for command in (
            ["status", "-v"], ["doctor"], ["config", "show"], ["report"], ["metrics"])]
        check(not any("s3cr" in text for text in (*shown, read(ml.log), read(backup))), shown)
        fr.stop()
        proxy.cut()
        ml.add(name="Moussa")
        f.agree()


def test_socks_proxy_that_forbids_other_ports():
    """HQ is not on port 443, so only the chapter knows that one port is intended."""
    with Behind(7440) as f, ForwardProxy("socks5h", f.routes, LOGIN) as proxy:
        file = write(os.path.join(f.dir, "login.txt"), "\ufeff" + LOGIN + "\r\n")
        options = ["--proxy", proxy.url, "--proxy-credentials", file]
        port = free_port_pair()
        fr, _ = f.join_through("fr", "--listen", "127.0.0.1:%d" % port, *options)
        ml, said = f.join_through("ml", *options)
        check("port 7441" not in said, said)
        wait_until(lambda: "event=link_not_allowed peer=fr" in read(ml.log), MENDED,
                   "the proxy forbids the link to fr")
        fr.add(name="Anne")
        f.agree()
        for node in (ml, f.hq):
            check_no_port_warning(node)
        check(any("forbids 1 direct connection" in x["text"] for x in ports_findings(ml)), "doctor")
        check(any("could not test the second" in x["text"] for x in ports_findings(f.hq)), "probe")
        check(proxy.asked.count(("127.0.0.1", port)) <= 3, proxy.asked)


def test_a_port_that_is_blocked_by_accident():
    """The proxy allows the second port, but nothing answers there."""
    with Behind(7440) as f, ForwardProxy("http", f.routes) as proxy:
        f.routes[HQ, 7441] = free_port_pair()
        ml, said = f.join_through("ml", "--proxy", proxy.url)
        check("port 7441 cannot be reached" in said, said)
        wait_until(lambda: has_alarm(ml, "port 7441") and has_alarm(f.hq, "but not port"), MENDED,
                   "both ends name the port")


def test_hq_on_port_443_alone():
    """The second port is closed at HQ, and not forbidden by the proxy."""
    with Behind() as f, ForwardProxy("http", f.routes) as proxy:
        f.routes[HQ, 444] = free_port_pair()
        ml, _ = f.join_through("ml", "--proxy", proxy.url)
        for node in (ml, f.hq):
            check_no_port_warning(node)


def test_join_names_the_cause():
    with Behind(7440) as f:
        token = f.invite("ml")

        def fails(words, *options, **variables):
            status, said = f.try_join("ml", token, *options, **variables)
            check(status == 1 and words in said and "\x1b" not in said, (words, said))

        for scheme in ("http", "socks5"):
            with ForwardProxy(scheme, {}, LOGIN) as proxy:
                right = "%s://%s@%s" % (scheme, ENCODED, proxy.address)
                fails("requires a user name and password", "--proxy", proxy.url)
                fails("rejects the user name or password", all_proxy=right.replace("@", "x@"))
                check(proxy.rejected == 1, proxy.rejected)
                fails("forbids connections to %s, port 7440" % HQ, all_proxy=right)
                proxy.routes[HQ, 7440] = free_port_pair()
                fails("reports that it cannot connect to " + HQ, all_proxy=right)
                fails("cannot be resolved", all_proxy=right, NO_PROXY=".example.invalid")
                fails("if this network requires a proxy", "--proxy", "none", all_proxy=right)
                fails("must not contain a user name or password", "--proxy", right)
        with ForwardProxy("http", {}) as proxy:
            proxy.answer = b"HTTP/1.1 407 \x1b[2J\r\nProxy-Authenticate: NTLM\r\n\r\n"
            fails("such as NTLM", "--proxy", proxy.url)
            proxy.answer = b"SSH-2.0-\x1b[2J\r\n"
            fails("does not answer like a proxy", "--proxy", proxy.url)
            file = write(os.path.join(f.dir, "login.txt"), LOGIN.encode("utf-16"))
            fails("UTF-16", "--proxy", proxy.url, "--proxy-credentials", file)
        fails("It is down", "--proxy", "127.0.0.1:%d" % free_port_pair())
        fails("cannot resolve its name", "--proxy", "proxy.invalid:3128")
        fails("with TLS", https_proxy="https://%s@proxy.invalid" % ENCODED)
        check(not os.path.exists(os.path.join(f.dir, "ml", "chapterd.conf")), "nothing is saved")


def test_loopback_ignores_the_environment():
    with Federation() as f, ForwardProxy("http", {}) as proxy:
        os.environ["https_proxy"] = proxy.url
        try:
            fr = f.join("fr", listen=False)
        finally:
            del os.environ["https_proxy"]
        check(not proxy.connections and "proxy" not in read(fr.log), proxy.asked)


def test_a_preloaded_library_sees_connections():
    """Programs such as proxychains replace connect() to send everything through a proxy."""
    with Behind() as f, ForwardProxy("http", f.routes) as proxy:
        token = f.invite("ml")
        f.prefix[-1] += ":" + os.path.abspath(os.path.join(BIN, "libmeddle.so"))
        status, said = f.try_join("ml", token, "--proxy", proxy.url,
                                  MEDDLE=write(os.path.join(f.dir, "meddle"), "no-connect"))
        check(status == 1 and "cannot be reached" in said and not proxy.connections, said)


def test_the_password_changes():
    """The daemon tries a wrong password once, and a corrected file without a restart."""
    with Behind() as f, ForwardProxy("http", f.routes, LOGIN) as proxy:
        variables = {"https_proxy": "%s@%s" % (ENCODED, proxy.address)}
        fr, _ = f.join_through("fr", "--listen", "127.0.0.1:%d" % free_port_pair(), **variables)
        ml, _ = f.join_through("ml", **variables)
        f.agree()
        fr.stop()
        ml.stop()
        write(os.path.join(ml.dir, "chapterd.conf"),  # without no_proxy, both links log in
              "proxy = %s\nproxy_credentials = proxy-credentials\n" % proxy.url)
        proxy.login = "ana:new"
        ml.start()
        words = "the proxy %s rejects the user name or password" % proxy.url
        wait_until(lambda: has_alarm(ml, words), MENDED, "status names the cause")
        check(words in ml.ctl("explain", "hq", check=False)[1].replace("\n", " "), "explain")
        check(any(words in x["text"] and x["remedy"] for x in ports_findings(ml)), "doctor")
        check(words in read(ml.log) and proxy.rejected == 1, proxy.rejected)
        file = write(os.path.join(ml.dir, "proxy-credentials"), "ana:new \n")
        wait_until(lambda: has_alarm(ml, "USER:PASSWORD"), MENDED, "status names the file")
        status, _, said = f.daemon("check-config", "--dir", ml.dir, check=False)
        check(status == 1 and "ends with a space" in said, said)
        write(file, "ana:new\n")
        ml.add(name="Awa")
        f.agree()
        check(proxy.rejected == 1, proxy.rejected)


def test_a_password_in_the_settings_is_not_repeated():
    with Federation() as f:
        for line in ("proxy = http://ana:s3cret@proxy.invalid", "proxy = ana:s3cr#t@proxy.invalid",
                     "proxy_credentials = ana:s3cret"):
            write(os.path.join(f.hq.dir, "chapterd.conf"), line + "\n")
            status, out, said = f.daemon("check-config", "--dir", f.hq.dir, check=False)
            said += out + "".join(f.hq.ctl("config", "reload", check=False)[1:]) + read(f.hq.log)
            check(status == 1 and "invalid value" in said and "s3cr" not in said, said)


if __name__ == "__main__":
    main(test_http_proxy_from_the_environment, test_socks_proxy_that_forbids_other_ports,
         test_a_port_that_is_blocked_by_accident, test_hq_on_port_443_alone,
         test_join_names_the_cause, test_loopback_ignores_the_environment,
         test_a_preloaded_library_sees_connections, test_the_password_changes,
         test_a_password_in_the_settings_is_not_repeated)
