# SPDX-License-Identifier: MPL-2.0
"""Run the recipes for the HTTP API in own-tool.md.  Only the server's address is replaced."""

import os
import pathlib
import re
import shutil
import subprocess

from api import api_of, equal, member_list, new_token, read
from federation import SLOW, Federation, check, main
from skips import skip


def recipe(heading, language, api):
    section = read("client/doc/own-tool.md").split("## " + heading)[1]
    text = re.search("```%s\n(.*?)```" % language, section, re.S)[1]
    text = text.replace("https://members.example.org/api/v1", api.url)
    check("https://" not in text, "the recipe names another server")
    return text


def run(command, **environment):
    done = subprocess.run(command, env={"PATH": os.defpath, **environment}, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60 * SLOW)
    return done.returncode, done.stdout


def test_curl_from_cron():
    with Federation() as f, api_of(f.join("fr")) as api:
        home = pathlib.Path(f.dir)
        (home / "chapterd-token").write_text("Authorization: Bearer %s\n" % api.token)
        (home / "send-members").write_text(recipe("Send your list", "sh", api))
        command = recipe("Send your list", "crontab", api).split(maxsplit=5)[5]

        def night(data):
            (home / "members.csv").write_bytes(data)
            return run(["/bin/sh", "-c", command], HOME=f.dir)

        for count in (30, 30, 29):
            equal(night(member_list(count)), (0, ""))
            f.agree()
            equal(f.hq.ask("counts")["memberships"], count)
        for data, reason in ((member_list(5), "10%"), (b"", "empty"),
                             (member_list(29) + b",nameless@example.org,FR\n", '"line":31')):
            code, output = night(data)
            check(code == 1 and reason in output, output)
        equal(api.get("/counts")["memberships"], 29)
        f.nodes["fr"].add(name="Olga Offen")
        code, output = night(member_list(29))
        check(code == 1 and "Olga Offen" in output, output)
        f.nodes["fr"].ctl("web", "token", "revoke", "crm")
        code, output = night(member_list(29))
        check(code == 1 and "revoked" in output, output)


def test_members_only_website():
    if shutil.which("php") is None:
        return skip("the package php-cli is not installed")
    with Federation() as f, api_of(f.hq) as api:
        f.hq.add(name="Ana", email="ana+web@example.org")
        f.hq.add(name="Bo", email="bo@example.org", status="lapsed")
        token = new_token(f.hq, "website", "check")
        page = pathlib.Path(f.dir, "page.php")
        page.write_text(recipe("Let only members", "php", api)
                        + "echo is_active_member($argv[1]) ? 'welcome' : 'sorry';")
        for email, word in (("Ana+web@example.org", "welcome"), ("bo@example.org", "sorry"),
                            ('","email":"ana+web@example.org', "sorry")):
            equal(run(["php", page, email], CHAPTERD_TOKEN=token), (0, word))
        f.hq.stop()
        code, output = run(["php", page, "ana+web@example.org"], CHAPTERD_TOKEN=token)
        check(code != 0 and "could not be checked" in output, output)


if __name__ == "__main__":
    main(test_curl_from_cron, test_members_only_website)
