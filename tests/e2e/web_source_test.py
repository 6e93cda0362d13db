# SPDX-License-Identifier: MPL-2.0
"""A secretary restarts a scheduled import in the browser, and works beside a mirrored list."""

import json
import pathlib

from browser import browser_of, run
from federation import Federation, check
from list_server import HEADER, SECRET, ListServer, list_of, people, runs, stops


NOTE = "kept in another tool"


def check_offers(browser, place, offered, withheld):
    for text in offered:
        browser.sees(place + " :is(button, a)", text)
    for text in withheld:
        check(not browser.all(place + " button", text), "%s offers %s" % (place, text))


def check_warning(node, wanted, *words, **options):
    _, out, error = node.ctl("--json", "members", *words, **options)
    check((NOTE in error) == wanted and NOTE not in out, (words, out, error))


def check_the_steps(node, server, browser):
    server.serve(b"<!doctype html><html><body>Log in</body></html>")
    stops(node, "not-a-list")
    for language, badge, who, title, note in (
            ("fr", "À traiter", "Seul votre administrateur", "Garder votre propre outil",
             "autre outil"),
            ("es", "Por revisar", "Solo su administrador", "Conservar su propia",
             "otra herramienta"),
            ("en", "Action needed", "Only your administrator", "Keep your own tool", NOTE)):
        browser.speak(language)
        browser.open("lists")
        browser.sees("#sync", badge)
        browser.sees(".mirror", note)
        browser.sees(".source", who)
        browser.press(title)
        browser.sees(".own-tool li a[href='/own-tool.html']")
    browser.fits("own-tool")
    check(SECRET not in browser.driver.page_source and not browser.all(".own-tool input"),
          "the page has the link")
    browser.driver.get("http://%s/guide.html" % browser.host)
    browser.press("connect it to chapterd")
    browser.sees("h1", "Keep your own tool")
    browser.speak("en")


def check_mirrored_pages(node, browser, listed, other, removed):
    browser.open("add")
    browser.sees(".members-page .mirror", NOTE)
    check(not browser.all("main a", "Add a member"), "a mirrored chapter offers to add a member")
    browser.press("", "input[value='%s']" % other)
    check_offers(browser, ".selection", ["Renew", "Remove"], [])
    browser.press("", "input[value='%s']" % listed)
    check_offers(browser, ".selection", ["Merge", "Edit tags", "Transfer"], ["Renew", "Remove"])
    browser.open("removed")
    check_offers(browser, ".removed", ["Erase"], ["Restore"])
    browser.open("member/" + removed)
    check_offers(browser, ".former-member", ["Erase"], ["Restore"])
    browser.open("member/" + other)
    browser.press("More actions")
    check_offers(browser, "main", ["Renew", "Remove"], [])
    browser.open("member/" + listed)
    browser.sees(".mirror", NOTE)
    check("mirrored" not in browser.sees("main").text.lower(), "the page shows the mark")
    browser.press("More actions")
    check_offers(browser, "main", ["Erase", "Transfer"], ["Renew", "Remove"])
    browser.press("Edit")
    for field in ("name", "email", "city", "expires"):
        browser.sees("#field-%s:disabled" % field)
    check([x.text for x in browser.all("#field-status option")] == ["Active", "Suspended"],
          "the statuses")
    browser.fits("mirror-form")
    browser.press("Suspended", "#field-status option")
    browser.press("", "#field-mail:enabled option[value=no]")
    browser.type("#field-phone", "0123")
    browser.press("Save")
    browser.sees(".member-summary", "Unsubscribed")
    runs(node, "--again", changed=0)
    member = node.ask("members.get", id=listed)["member"]
    check((member["status"], member["mail"], member["phone"]) == ("suspended", "no", "0123"),
          member)


def check_a_mirror(node, server, browser):
    ids = {x["external_id"]: x["id"] for x in node.json("export")}
    listed, header = ids["M1"], HEADER.replace("city", "city,expires,mail")
    rows = people(20, "Lyon,2060-12-31,yes")

    def send(*options):
        path = pathlib.Path(node.federation.dir, "list.csv")
        path.write_bytes(list_of(rows, header))
        node.ctl("import", str(path), *options)

    node.ctl("source", "remove")
    send("--apply")
    send("--mode", "mirror")
    check("fields" not in node.ask("mirror.get", ids=[]),
          "a dry run or an update counts as a mirror")
    send("--mode", "mirror", "--apply")
    browser.open("members")
    browser.sees(".members")
    browser.open("changes")
    check("·" not in browser.sees(".recent-changes li", "Import of").text,
          "a first mirror is listed with updated members")
    check_warning(node, True, "edit", listed, "city=Nice")
    node.ctl("import", "undo", str(node.ask("import.list")["imports"][0]["import"]))
    check(node.ask("import.list")["imports"][1]["state"] == "undone",
          "the first mirror is not undone")
    check_warning(node, False, "edit", listed, "city=Metz")

    rows[2] = rows[2].replace("yes", "no")
    server.serve(list_of(rows[:-1], header))
    node.ctl("source", "set", server.link, "--mode", "mirror")
    runs(node, removed=1)
    other = node.json("members", "add", "name=Olga Offen", "expires=2060-12-31")["id"]
    check_mirrored_pages(node, browser, listed, other, ids["M19"])
    for words in (("renew", other), ("edit", listed, "status=active", "mail=yes", "notes=x"),
                  ("edit", ids["M2"], "status=suspended")):
        check_warning(node, False, *words)
    runs(node, "--again", changed=0)
    for words in (("renew", listed), ("edit", ids["M2"], "mail=yes"),
                  ("edit", ids["M3"], "status=left"),
                  ("remove", ids["M4"], "--confirm"), ("restore", ids["M19"])):
        check_warning(node, True, *words)
    for field in ("city", "notes"):
        check_warning(node, field == "city", "apply", "-",
                      stdin=json.dumps({"op": "put", "id": ids["M5"], "fields": {field: "Nice"}}))
    runs(node, "--again", added=1, changed=4, removed=1)
    check_the_steps(node, server, browser)
    node.ctl("source", "remove")
    browser.open("members")
    browser.sees("main a", "Add a member")
    browser.open("member/" + listed)
    browser.press("More actions")
    check_offers(browser, "main", ["Renew", "Remove"], [])


def test_a_stopped_source():
    def serve(count, header="status", cells="zorp"):
        server.serve(list_of(people(count, cells), HEADER.replace("city", header)))

    def reply(text, selector="button", **wanted):
        browser.press(text, ".source " + selector)
        browser.sees(".source [role=status]")
        runs(node, "--due", **wanted)

    with Federation() as f, ListServer() as server, browser_of(f.hq) as browser:
        node = f.hq
        serve(20)
        node.ctl("source", "set", server.link)
        stops(node, "question", "--due")
        browser.speak("fr")
        browser.open("lists")
        browser.sees(".source .question", "colonne")
        browser.fits("source-question")
        browser.speak("en")
        browser.open("lists")
        browser.press("Active", ".source .question option")
        reply("Use this answer", added=20)
        browser.sees(".source", "last read")
        serve(10)
        reply("Read the list again", status=1, cause="missing")
        browser.sees(".source .samples", "Durand")
        browser.fits("source-missing")
        check(SECRET not in browser.driver.page_source, "the page has the link")
        reply("Import this list anyway", missing=10)
        serve(10, "status,Date left", "zorp,2090-01-31")
        reply("Read the list again", changed=0)
        reply("No, leave it out", changed=0)
        check(not node.ask("source.show")["source"]["notes"]["questions"], "it is answered")
        serve(10, "status,city", "zorp,Lyon")
        reply("Read the list again", changed=10)
        server.serve(list_of([*people(10, "zorp,Lyon"), "M99,Al Ng,nowhere,zorp,Pau\n"],
                             HEADER.replace("city", "status,city")))
        runs(node, status=4, rejected=1)
        browser.open("status")
        browser.sees(".alarms li", "left out 1 row")
        browser.press("Show the scheduled import", ".alarms a")
        check("12" in browser.sees(".source .rejected tr", "has no @").text, "the row's number")
        browser.fits("source-rejected")
        check_a_mirror(node, server, browser)


if __name__ == "__main__":
    run(test_a_stopped_source)
