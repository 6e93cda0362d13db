# SPDX-License-Identifier: MPL-2.0
"""The settings page: backups, the copy of the member list, personal links and the language."""

import json
import os
import re
import shutil

from browser import browser_of, run
from federation import BIN, Federation, check, wait_until
from page_server import page_of

PRIVATE = {"phone": "+33 1 23 45 67 89", "notes": "Two\nlines", "Team": "Choir"}


def check_backup(node, browser):
    folder = os.path.join(os.path.realpath(node.dir), "backups")
    browser.press("Backups on this computer")
    browser.sees("#backup", "No backup yet")
    with open(folder, "w"):  # a file in the way
        pass
    browser.press("Back up now")
    browser.sees("#backup .trouble", "No backup was made.")
    os.unlink(folder)
    browser.press("Back up now")
    browser.sees("#backup", "Last backup: ")
    browser.sees("#backup h3", "No other computer has a backup yet")
    name, = os.listdir(folder)
    browser.sees("#backup code", os.path.join(folder, name))
    check(not browser.all("#backup .trouble"), "the failure is no longer shown")
    restored = os.path.join(node.federation.dir, "restored")
    node.federation.daemon("restore", os.path.join(folder, name), "--dir", restored)
    shutil.rmtree(restored)


def check_copy(node, browser):
    """The importer takes the downloaded list back, with its private fields, also elsewhere."""
    member = node.add(name="Ann", email="ann@example.org", **PRIVATE)["id"]
    name, data = browser.download(lambda: browser.press("Download the member list"))
    node.apply([{"op": "put", "id": member, "fields": dict.fromkeys(PRIVATE)}])
    with Federation() as fresh:
        for target, answers in ((node, ["accept = reverts-edit"]), (fresh.hq, [])):
            with page_of(target) as page:
                page.enter()
                code, result = page.send_list(data, file=name, apply=True, answers=answers)
            check(code == 200 and result["rejected"] == 0, result)
            stored = target.ask("members.get", id=member)["member"]
            check(PRIVATE.items() <= stored.items(), stored)


def invite(browser, name, level):
    browser.press("Invite a colleague")
    browser.type("#field-name", name)
    browser.press(level, "dialog label")
    browser.press("Create link")


def take_link(browser):
    link = browser.sees("#link").get_attribute("value")
    browser.sees("dialog .local-only", "only in a browser on this computer")
    browser.press("Copy link")
    browser.sees("dialog [role=status]:not(:empty)")
    browser.press("Close", "dialog button")
    return link


def sign_in(browser, link):
    browser.driver.get("about:blank")
    browser.driver.get(link)
    browser.press("Settings")


def revoke(browser, name, question):
    browser.press("Revoke", "#access button[aria-label*='%s']" % name)
    browser.sees("dialog h2", question)
    browser.press("Revoke link")


def check_access(node, browser):
    invite(browser, "Marie", "Full access")
    sign_in(browser, take_link(browser))
    invite(browser, "Marie", "Read-only")
    browser.sees("dialog .field-error", "already has access")
    browser.type("#field-name", "<b>Paul")
    browser.press("Create link")
    link = take_link(browser)
    browser.sees("#access tr", "<b>Paul")
    browser.fits("settings")
    check([(x["name"], x["read_only"]) for x in node.ask("web.list")["links"]] ==
          [("<b>Paul", True), ("Marie", False)], "the levels of access")
    check(link.split("token=")[1] not in browser.driver.page_source, "the link is shown once")

    revoke(browser, "Paul", "Revoke the link for <b>Paul?")
    browser.sees("#message", "was revoked")
    browser.choose("#language", "fr")
    browser.press("Sauvegardes sur cet ordinateur")
    browser.press("Sauvegarder maintenant")
    browser.sees("#message", "La sauvegarde")
    browser.choose("#language", "en")
    revoke(browser, "Marie", "Revoke your own link?")
    wait_until(lambda: browser.all("main h1") and not browser.all("#menu a"), 60, "signing out")
    check(not node.ask("web.list")["links"], "both links are revoked")

    with open(node.log) as file:
        log = file.read()
    for event in ("web_link_created", "web_link_revoked"):
        check("event=" + event in log, "%s is not logged" % event)
    check("Marie" not in log and "Paul" not in log, "the log has a name that cannot be erased")


def test_settings_page():
    with Federation() as f, browser_of(f.hq) as browser:
        browser.press("Settings")
        check_backup(f.hq, browser)
        check_copy(f.hq, browser)
        check_access(f.hq, browser)


def check_guide_links(browser):
    """Each link leads to a section that this server has, and the pictures there are served."""
    links = {link.get_attribute("href") for link in browser.all("a[hreflang]")}
    check(len(links) >= 4, links)
    for link in sorted(links):
        check(link.startswith("http://%s/" % browser.host), link)
        browser.driver.get(link)
        browser.sees(":target" if "#" in link else "h1")
        check(all(x.get_property("naturalWidth") for x in browser.all("img")), "a picture")
    browser.driver.get("http://%s/guide.html" % browser.host)
    browser.fits("guide")
    browser.driver.get("http://%s/terminal.html" % browser.host)
    browser.press("members merge")
    browser.sees(":target", "members merge")
    browser.resize(360)
    for name in os.listdir(os.path.join(BIN, "../share/chapterd/guides")):
        if name.endswith(".html"):
            browser.driver.get("http://%s/%s" % (browser.host, name))
            width = browser.driver.execute_script("return document.documentElement.scrollWidth")
            check(width <= 360, "%s is %d pixels wide on a phone" % (name, width))


def download_backup(node, browser):
    """Return the saved file."""
    name, data = browser.download(lambda: browser.press("Download backup"))
    browser.sees("#message", "The backup was downloaded")
    browser.fits("backup")
    with open(os.path.join(node.federation.dir, name), "wb") as file:
        file.write(data)
    return file.name


def test_the_key_is_printed():
    """The sheet alone restores a backup, and only a visitor with full access sees it."""
    with Federation() as f:
        f.keeps_papers = False
        fr = f.join("fr")
        secret = fr.ask("keys.waiting")["secret"]
        with page_of(fr, "--read-only") as page:
            page.enter()
            check(page.ask("keys.waiting")[0] == 403, "a reader sees the key")
            check(page.ask("keys.confirm", secret=secret)[0] == 403, "a reader confirms the key")
        with browser_of(fr) as browser:
            browser.sees("#banner a", "Print your paper key")
            browser.press("Settings")
            browser.press("Download backup")
            browser.sees("#message", "Print your paper key first")
            browser.press("Print your paper key", "#backup a")
            browser.sees(".key-sheet", "backups of Chapter fr")
            sheet = browser.all(".key-sheet")[0].text
            browser.fits("key")
            check(len(re.findall(rb"/Type /Page\b", browser.printed())) == 1, "it is not one sheet")
            browser.press("I have the key on paper")
            browser.type("#field-ending", secret[-9:-1])
            browser.press("Confirm", "dialog button")
            browser.sees("dialog .field-error", "not the last eight characters")
            check(not browser.all(".paper-key", "AGE"), "the key can be copied from the screen")
            browser.type("#field-ending", secret[-8:].lower())
            browser.press("Confirm", "dialog button")
            browser.sees("#message", "Keep the sheet")
            wait_until(lambda: not browser.all("#banner *"), 10, "the banner is gone")
            browser.open("key")
            browser.sees("main", "No key is waiting")
        fr.ctl("backup", f.dir + "/file")
        f.daemon("restore", f.dir + "/file", "--dir", f.dir + "/new", "--identity", "-",
                 stdin=sheet)


def test_handover():
    """An administrator follows the guide, and the chapter moves to the successor's computer."""
    with Federation() as f:
        fr = f.join("fr")
        fr.add(name="Ann", **PRIVATE)
        with browser_of(fr) as browser:
            browser.press("Settings")
            browser.sees("#access a", "Hand over to a successor")
            invite(browser, "Marie", "Full access")
            token = take_link(browser).split("token=")[1]
            backup = download_backup(fr, browser)
            check_guide_links(browser)
        fr.stop()
        shutil.rmtree(fr.dir)
        f.daemon("restore", backup, "--dir", fr.dir, "--identity", "-", stdin=fr.paper)
        fr.start()
        wait_until(lambda: fr.status()["node"]["state"] == "ok", 60, "HQ accepts the move")
        with browser_of(fr) as browser:
            sign_in(browser, "http://%s/#/?token=%s" % (browser.host, token))
            browser.sees("footer", "Signed in as Marie")
            check(fr.add(name="Bob")["ok"], "the chapter can be edited again")


def post(page, call, arguments):
    code, _, body = page.request("POST", "/api/" + call, json.dumps(arguments).encode())
    return code, json.loads(body)


def test_direct_requests():
    """A browser supplies no path and no secret, and a reader changes nothing."""
    def check_refused(page):
        for name, arguments in (("backup", {}), ("web.invite", {"name": "Eve", "read_only": True}),
                                ("web.revoke", {"name": "Paul"})):
            check(post(page, name, arguments)[0] == 403, "a reader may use " + name)
        link, = page.ask("web.list")[1]["links"]
        check(set(link) == {"name", "read_only", "created"}, link)

    with Federation() as f:
        with page_of(f.hq) as page:
            page.enter()
            secret = {"secret": "x" * 43}
            for name, arguments in (("backup", {"file": os.path.join(f.dir, "chosen")}),
                                    ("web.invite", {"name": "Eve", "read_only": True, **secret}),
                                    ("web.invite", {"name": "Eve"}), ("web.list", secret)):
                check(post(page, name, arguments)[0] == 400, "%s takes %s" % (name, arguments))
            page.address = post(page, "web.invite", {"name": "Paul", "read_only": True})[1]["link"]
            page.enter()
            check_refused(page)
        with page_of(f.hq, "--read-only") as page:
            page.enter()
            check_refused(page)
        check(f.hq.ask("backup.place")["file"] is None, "no backup was made")


if __name__ == "__main__":
    run(test_settings_page, test_the_key_is_printed, test_handover, test_direct_requests)
