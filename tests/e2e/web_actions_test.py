# SPDX-License-Identifier: MPL-2.0
"""The dialogs and reports of the web UI's actions on selected members."""

import codecs
import os
import shutil
import time

from browser import browser_of, run
from bulk_test import PAID, add, change, get, people, rows_of
from federation import MENDED, Federation, check, wait_until

START = """const [name, selection] = arguments;
import("/actions.js").then((actions) => actions[name]({ changed() {}, ...selection }));"""
CLIPBOARD = """const refuses = arguments[0];
navigator.clipboard.writeText = async (text) => {
    if (refuses) { throw new DOMException("refused", "NotAllowedError"); }
    window.copied = text;
};"""
CUT_SECOND_REQUEST = """const real = window.fetch;
let seen = 0;
window.fetch = (address, options) => address.endsWith("members.tag") && ++seen === 2
    ? Promise.reject(new TypeError("offline")) : real(address, options);"""


def start(browser, action, ids, **more):
    browser.driver.execute_script(START, action, {"page": {"chapter": "fr"}, "ids": ids, **more})


def confirm(browser, label, outcome):
    browser.press(label, "dialog button.main")
    browser.sees("#message", outcome)


def renew(browser, fr, ids):
    odd = add(fr, {"name": "<b>Endless</b>"}, {"name": "Pending", "status": "pending"})
    fr.ask("members.renew", ids=ids[:1])
    start(browser, "renewMembers", ids + odd)
    browser.type("dialog #field-amount", "25")
    browser.fits("renew")
    confirm(browser, "Renew", "40 members were renewed.")
    browser.sees("#message", "1 member is still not active")
    browser.press("never expires", "#message summary")
    browser.sees("#message li", "<b>Endless</b>")
    browser.fits("renewed")
    check(all(get(fr, ids[1], "renewal_note_amount", "renewal_note_date")), "the payment's note")
    browser.press("Renew anyway")
    browser.sees("#message", "1 member was renewed until Jan 31, 2092.")
    browser.press("Undo", "#message button")
    browser.sees("#message", "The change was undone for 1 member.")

    fr.ask("members.renew", ids=ids[1:2], date="2099-01-31")
    browser.driver.refresh()
    browser.sees(".recent-changes li", "Renewal: 40 members")
    browser.driver.execute_script(
        "document.querySelectorAll('.recent-changes details')[1].open = true")
    browser.sees(".recent-changes details a", "Member 39")
    browser.fits("changes")
    browser.press("Undo", ".recent-changes button")
    browser.sees("#message", "The change was undone for 39 members.")
    browser.sees("#message", "1 member was left unchanged")
    check(get(fr, ids[2], "expires") == [PAID], "the undo")
    browser.sees(".recent-changes .badge", "Partly undone")


def edit_and_undo(browser, fr, member):
    def save(city):
        browser.open("member/%s/edit" % member)
        browser.type("#field-city", city)
        browser.press("Save", "main button")
        browser.sees(".member-details", city)

    save("Nice")
    browser.fits("edited")
    browser.press("Undo", "#message button")
    browser.sees(".member-details", "Lyon")
    save("Metz")
    browser.open("changes")
    check("City" in browser.sees(".recent-changes li", "Edit: Member 5").text, "the field")
    browser.press("Undo", ".recent-changes button")
    browser.sees("#message", "The change was undone for 1 member.")
    check(get(fr, member, "city") == ["Lyon"], "the edit is undone")


def tag_and_remove(browser, fr):
    many = add(fr, *people("Many", 1001))
    start(browser, "tagMembers", many, tags=["Youth"])
    browser.type("dialog #field-name", "a, b")
    browser.press("Add tag", "dialog button.main")
    browser.sees("dialog .field-error", "without commas")
    browser.fits("tag")
    browser.driver.execute_script(CUT_SECOND_REQUEST)
    browser.type("dialog #field-name", "Board")
    confirm(browser, "Add tag", "after the first 1,000 of 1,001")
    browser.press("Undo", "#message button")
    browser.sees("#message", "The change was undone for 1,000 members.")

    fr.ask("members.remove", ids=many[:1])
    start(browser, "removeMembers", many)
    browser.sees("dialog h2", "Remove 1,000 members?")
    browser.sees("dialog", "1 member will be skipped.")
    browser.sees("dialog", "restore them for 30 days")
    browser.fits("remove")
    check(browser.all("dialog input:invalid"), "a mass removal needs no confirmation")
    browser.press("Yes, remove 1,000 members", "dialog label")
    confirm(browser, "Remove", "1,000 members were removed.")


def copy_and_export(browser, fr, ids):
    chosen = ids[:2] + add(fr, {"name": "No", "email": "no@example.org", "mail": "no"})
    addresses = "member0@example.org, member1@example.org"
    browser.driver.execute_script(CLIPBOARD, False)
    start(browser, "copyAddresses", chosen)
    browser.sees("#message", "2 addresses were copied. Paste them into the Bcc field")
    browser.sees("#message", "has unsubscribed")
    check(browser.driver.execute_script("return copied") == addresses, "the clipboard")
    browser.press("has unsubscribed", "#message summary")
    browser.sees("#message a[href='#/member/%s']" % chosen[2], "No")
    browser.fits("addresses")
    browser.press("Include them: this is about their membership")
    browser.sees("#message", "3 addresses were copied.")
    check(browser.driver.execute_script("return copied") == addresses + ", no@example.org",
          "the clipboard")
    browser.driver.execute_script(CLIPBOARD, True)
    start(browser, "copyAddresses", chosen)
    check(browser.sees("dialog textarea").get_property("value") == addresses, "the fallback")
    browser.press("Close", "dialog button")
    browser.sees("#message button", "Include them")

    start(browser, "exportMembers", chosen[::-1], columns=["name"])
    browser.press("CSV", "dialog label")
    browser.fits("export")
    name, data = browser.download(lambda: confirm(browser, "Download", "3 records were exported."))
    check(data.startswith(codecs.BOM_UTF8), "Excel needs a byte order mark")
    check(name == "members-fr.csv" and [x["id"] for x in rows_of(data[3:])] == chosen[::-1], data)


def test_actions():
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        f.all_have_roster([fr, lu])
        ids = add(fr, *people("Member", 40, expires=PAID, notes="shy", phone="1", city="Lyon"))
        with browser_of(fr) as browser:
            browser.open("changes")
            renew(browser, fr, ids)
            edit_and_undo(browser, fr, ids[5])
            tag_and_remove(browser, fr)
            copy_and_export(browser, fr, ids)
            start(browser, "transferMembers", ids[:4])
            fr.ask("members.remove", ids=ids[3:4], confirm=True)
            browser.choose("#new-chapter", "lu")
            browser.sees("dialog", "3 members will be offered.")
            browser.press("Phone", "dialog .private label")
            browser.fits("transfer")
            confirm(browser, "Request transfer", "Chapter lu was asked to accept 3 members.")
        add(lu, {"name": "Namesake", "email": "member0@example.org"})
        wait_until(lambda: lu.ask("transfers.count")["waiting"] == [{"chapter": "fr", "count": 3}],
                   60, "the offers")
        for offer in lu.ask("transfers.list")["transfers"]:
            check("phone" in offer["fields"] and "notes" not in offer["fields"], offer)
        with browser_of(lu) as browser:
            browser.sees(".tasks")
            browser.press("3 open transfers")
            browser.press("Accept all 3 from Chapter fr")
            browser.sees("#message", "2 transfers were accepted.")
            browser.sees("#message", "already has this e-mail address")
            browser.press("Close", "#message button")
            browser.sees("#finished", "Member 1")
            browser.sees("#finished", "Member 2")
            wait_until(lambda: len(browser.all("#incoming li")) == 1, 60, "one transfer is left")
            browser.fits("transfers")
            browser.press("Accept", "#incoming li button")
            browser.press("Add as a new member", "dialog label")
            confirm(browser, "Accept", "The transfer of Member 0 was accepted.")
        wait_until(lambda: len(fr.ask("transfers.finished")["transfers"]) == 3, 60, "the transfers")
        with browser_of(fr) as browser:
            browser.open("changes")
            entry = browser.sees(".recent-changes li", "Transfer to Chapter lu: 3 members").text
            check("Accepted" in entry and "Undo" not in entry, entry)
            browser.fits("changes-accepted")


def test_undo_after_a_restore():
    """An Undo button from before a restore leaves alone the change that has its number now."""
    with Federation() as f:
        fr = f.join("fr")
        ids = add(fr, {"name": "Ann"})
        backup = os.path.join(f.dir, "fr.backup")
        fr.json("backup", backup)

        def import_and_tag(name):
            path = os.path.join(f.dir, name + ".csv")
            with open(path, "w") as file:
                file.write("name,email\n%s,%s@example.org\n" % (name, name))
            fr.ctl("import", path, "--apply")
            imported, = fr.ask("import.list")["imports"]
            return imported["import"], change(fr, "tag", ids, name=name)[0]

        def restore_and_reuse(name):
            time.sleep(1)  # the times of changes are whole seconds
            f.agree()
            fr.stop()
            shutil.rmtree(fr.dir)
            f.daemon("restore", backup, "--dir", fr.dir)
            fr.start()
            wait_until(lambda: fr.status()["node"]["state"] == "ok", MENDED, "fr has recovered")
            check(import_and_tag(name) == numbers, "the numbers are not reused")
            return fr.json("members", "list")

        def is_refused(place, members):
            browser.sees(place, "a backup has been restored since")
            check(fr.json("members", "list") == members, "another change was undone")

        numbers = import_and_tag("first")
        with browser_of(fr) as browser:
            browser.open("changes")
            browser.sees(".recent-changes li", "first")
            members = restore_and_reuse("second")
            browser.press("Undo", ".recent-changes button")
            is_refused("#message", members)

            browser.driver.refresh()
            browser.press("Undo import", ".recent-changes button:enabled")
            browser.sees("dialog")
            members = restore_and_reuse("third")
            browser.press("Undo import", "dialog button")
            is_refused("dialog", members)


if __name__ == "__main__":
    run(test_actions, test_undo_after_a_restore)
