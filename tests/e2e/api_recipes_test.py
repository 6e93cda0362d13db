# SPDX-License-Identifier: MPL-2.0
"""Run the recipes for the HTTP API and the query for Paheko in own-tool.md."""

import csv
import io
import os
import pathlib
import re
import shutil
import sqlite3
import subprocess

from api import api_of, equal, member_list, new_token, read
from federation import SLOW, Federation, check, main
from list_server import ListServer, runs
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
        mirror_paheko(f.hq)


def mirror_paheko(node):
    """Run the guide's query on the columns of Paheko's tables that it needs."""
    past, future = "2020-12-31", "2060-12-31"
    people = {  # the category, the subscriptions as (activity, paid, end), and the outcome
        "Paul Roux": (1, [(1, 1, past), (1, 1, future)], ("active", future, None)),
        "Rita Blanc": (1, [(1, 1, past), (1, 0, future), (2, 1, None)], ("lapsed", past, None)),
        "Jean Petit": (1, [(1, 0, future)], ("lapsed", None, None)),
        "Vera Morel": (1, [(1, 1, past), (1, 1, None)], ("active", None, None)),
        "Yves Faure": (1, [(1, 1, past), (1, 0, None)], ("lapsed", past, None)),
        "Emma Girard": (2, [(1, 1, future)], ("active", future, "student")),
        "Anne Garnier": (3, [(1, 1, None)], ("left", None, None))}
    database = sqlite3.connect(":memory:")
    database.executescript("""
        CREATE TABLE users (id, numero, nom, email, ville, date_inscription, lettre_infos,
                            id_category);
        CREATE TABLE users_categories (id, name, hidden);
        CREATE TABLE services (id, label);
        CREATE TABLE services_users (id_user, id_service, paid, expiry_date);
        INSERT INTO users_categories VALUES (1, 'Tous', 0), (2, 'Étudiants', 0), (3, 'Anciens', 1);
        INSERT INTO services VALUES (1, 'Cotisation'), (2, 'Atelier');""")
    for n, (name, (category, subscriptions, _)) in enumerate(people.items(), 100):
        database.execute("INSERT INTO users VALUES (?, ?, ?, NULL, 'Dijon', '2019-03-15', 1, ?)",
                         (n, n, name, category))
        database.executemany("INSERT INTO services_users VALUES (%d, ?, ?, ?)" % n, subscriptions)
    rows = database.execute(re.search('query="(.*?)"', read("client/doc/own-tool.md"), re.S)[1])
    text = io.StringIO()
    csv.writer(text).writerows([[column[0] for column in rows.description], *rows])
    with ListServer() as server:
        server.serve(text.getvalue().encode())
        node.ctl("classes", "set", "student=no-vote")
        node.ctl("source", "set", server.link, "--mode", "mirror")
        runs(node, added=len(people), rejected=0)
    equal(node.ask("source.report")["state"], "fresh")
    equal({x["name"]: (x["status"], x.get("expires"), x.get("member_class"))
           for x in node.json("export")},
          {name: person[2] for name, person in people.items()})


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
