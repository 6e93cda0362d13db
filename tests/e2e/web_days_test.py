# SPDX-License-Identifier: MPL-2.0
"""Test count dates, dues statements, certificates, elections and officers in a real browser."""

import csv
import hashlib
import io
import os
import re
import zipfile
from xml.etree import ElementTree

from browser import browser_of, run
from dated import Dated
from days_test import equal, fill
from dues_classes_test import count_without_hq
from dues_linked_test import RATES, join_both
from federation import Federation, check, wait_until
from lapse_test import hold_lapses
from page_server import page_of
from web_actions_test import CLIPBOARD

VOTE, JULY, NEXT_YEAR = "2031-06-28", "2031-07-01", "2032-07-01"
DIALOG_BUTTON = "dialog button:enabled"
SHEET = "{http://schemas.openxmlformats.org/spreadsheetml/2006/main}"


def rows_of(workbook):
    """Read a workbook.  Numbers become floats, and empty cells become empty texts."""
    with zipfile.ZipFile(io.BytesIO(workbook)) as package:
        root = ElementTree.fromstring(package.read("xl/worksheets/sheet1.xml"))
    check(root.find(".//" + SHEET + "f") is None, "the workbook has a formula")
    rows = []
    for row in root.iter(SHEET + "row"):
        rows.append([""] * len(rows[0] if rows else row))
        for cell in row:
            text = "".join(cell.itertext())
            column = ord(cell.get("r")[0]) - ord("A")
            rows[-1][column] = text if cell.get("t") or not text else float(text)
    return rows


def count_pages(browser, scale=1):
    return len(re.findall(rb"/Type\s*/Page\b", browser.printed(scale)))


def paper_text(browser):
    """Return the text that is visible in print."""
    browser.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"media": "print"})
    text = browser.driver.execute_script("return document.body.innerText")
    browser.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"media": ""})
    return text


def finish_dialog(browser, label):
    browser.press(label, DIALOG_BUTTON)
    wait_until(lambda: not browser.all("dialog"), 60, "the dialog closes")


def declare_and_withdraw(f, browser):
    browser.press("Dues and elections")
    browser.sees(".declared tr", "Jun 28, 2031")
    check(not browser.all(".declared tr", "Jul 1, 2031"), "a monthly count counts as declared")
    browser.press("Declare a count date")
    picker = browser.sees("#field-date")
    for limit, beyond in (("min", "2031-06-26"), ("max", "2036-06-24")):
        f.hq.ctl("days", "declare", picker.get_attribute(limit), "--for", "report")
        f.hq.ctl("days", "withdraw", picker.get_attribute(limit))
        equal(f.hq.ctl("days", "declare", beyond, "--for", "report", check=False)[0], 1)
    equal([picker.get_attribute("min"), picker.get_attribute("max")], ["2031-06-27", "2036-06-23"])
    browser.choose("#field-date", VOTE)
    browser.choose("#field-purpose", "report")
    browser.press("Declare", DIALOG_BUTTON)
    browser.sees("#field-date-error", "already declared")
    equal(f.hq.json("days", "show", VOTE)["for"], "election")
    browser.choose("#field-date", JULY)
    browser.choose("#field-purpose", "dues")
    browser.type("#field-currency", "iqd")  # three decimals, of which browsers know none
    browser.sees("label[for=field-individual]", "IQD")
    browser.type("#field-individual", "1.2345\n")
    browser.sees("#field-individual-error", "is not a valid amount")
    browser.fits("day-declare")
    browser.type("#field-individual", "25.000\n")
    browser.sees("#field-individual-error", "If you mean thousands")
    browser.type("#field-individual", "12,35\n")
    browser.sees(".day-summary", "12.350")
    browser.sees(".dues h2", "Estimate")
    browser.sees(".dues tfoot", "259.350")
    browser.open("day/" + VOTE)
    browser.press("Withdraw this count date")
    browser.press("Withdraw", DIALOG_BUTTON)
    browser.sees("h1", "Dues and elections")
    equal(f.hq.json("days", "list")[0]["date"], JULY)


def edit_and_close(f, browser):
    browser.sees(".declared tr", "chapter missing")
    browser.fits("days")
    browser.press("Jul 1, 2031")
    browser.sees(".day-review tr", "20 memberships have ended, but are not marked as lapsed.")
    browser.sees(".day-review tr", "Chapter lu\t\nIts count has not arrived")
    browser.press("Edit", ".heading button")
    equal(browser.sees("#field-individual").get_property("value"), "12.350")
    browser.type("#field-currency", "eur")
    browser.type("#field-organization", "-0.10")
    browser.type("#field-individual", "12.50")
    finish_dialog(browser, "Save")
    browser.sees(".day-notes", "12.350")
    browser.sees(".regions tr", "<b>West\t1\t22")
    browser.sees(".groups tr", "youth\t7")
    browser.press("All statements")
    browser.sees(".statement")
    equal(paper_text(browser).count("Provisional"), 2)
    browser.open("day/" + JULY)
    browser.press("Close this count date")
    browser.sees("dialog .day-review tr", "has not arrived.\n\t1\t€12.50")
    browser.fits("day-close")
    browser.sees("dialog", "Members: 23\nTotal dues: €262.30")
    f.hq.ctl("days", "declare", JULY, "--currency", "EUR", "--rate", "individual=5")
    browser.press("Close permanently")
    browser.sees("dialog [role=alert]", "have just changed")
    equal(f.hq.json("days", "show", JULY)["closed"], False)
    finish_dialog(browser, "Cancel")
    browser.press("Close this count date")
    finish_dialog(browser, "Close permanently")
    browser.sees(".dues h2", "Final")
    browser.fits("day")


def check_statements(f, browser):
    _, workbook = browser.download(lambda: browser.press("Download", ".dues button"))
    equal(rows_of(workbook)[1:], [["Chapter fr", "<b>West", "The chapter", 20, 2, 99.8],
                                  ["Chapter lu", "", "Headquarters", 1, 0, 5],
                                  ["Total", "", "", 21, 2, 104.8]])
    equal(f.hq.json("dues", JULY)["total"], 10480)
    browser.press("All statements")
    browser.sees(".statement tr", "Individuals\t20\t×\xa0€5.00\t€100.00")
    browser.sees(".statement .facts", "Statement date\nJuly 1, 2031")
    browser.sees(".statement .owed", "Amount billed")
    browser.fits("statements")
    equal(count_pages(browser), 2)
    equal(count_pages(browser, scale=0.5), 2)  # although both would fit on one
    text = paper_text(browser)
    check(text.count("Final") == 2 and "Provisional" not in text, text)
    check(not re.search("Print|Overview|Download|chapterd", text), "controls are on paper: " + text)
    check(text.count("had expired") == 1 and "Counted by headquarters" in text, text)


def check_certificate(f, browser):
    browser.open("day/%s/certificate" % JULY)
    browser.sees(".certified", "Testing Society had 23 active members")
    browser.sees(".certificate p", "1 of 2. Headquarters counted on behalf of: Chapter lu.")
    browser.sees(".certificate tr", "Chapter lu (lu)\tHeadquarters\t1")
    browser.fits("certificate")
    equal(count_pages(browser), 1)
    name, signed = browser.download(lambda: browser.press("Download the signed file"))
    _, command, named, *options = browser.sees(".checking code").text.split()
    equal(named, name)
    with open(os.path.join(f.dir, name), "wb") as file:
        file.write(signed)
    verdict = f.nodes["fr"].json(command, os.path.join(f.dir, name), *options)
    equal([verdict["memberships"], verdict["federation_compared"]], [23, True])
    equal([x.text.replace(" ", "") for x in browser.all(".fingerprint")],
          [verdict["federation"], hashlib.sha256(signed).hexdigest()])


def test_dues():
    with Dated() as f:
        fr = f.join("fr")
        fill(fr, 20, expires="2031-06-30")
        fill(fr, 2, kind="organization")
        fill(fr, 1, status="lapsed")
        fill(f.join("lu"), 1)
        fill(f.join("youth", token=f.invite("youth", "--type", "group")), 7)
        f.hq.ctl("chapters", "edit", "fr", "--region", "<b>West")
        f.hq.ctl("days", "declare", VOTE, "--for", "election")
        f.agree()
        f.nodes["lu"].stop()
        with browser_of(f.hq) as browser:
            declare_and_withdraw(f, browser)
            f.pass_to("2031-06-30")
            hold_lapses(fr)
            f.pass_to(JULY)
            f.signed(JULY, missing=["lu"])
            f.hq.ctl("days", "declare", NEXT_YEAR, "--currency", "EUR", "--rate", "individual=6")
            browser.open("days?again")
            edit_and_close(f, browser)
            check_statements(f, browser)
            f.agree()
            check_certificate(f, browser)
        fr.add(name="Joined later")
        equal(f.nodes["youth"].ask("dues.estimate", date=NEXT_YEAR, chapter="youth")["rows"], [])
        with browser_of(fr) as browser:
            browser.press("Dues", "#menu a")
            browser.sees(".dues.final .owed", "€99.80")
            browser.sees(".dues.final", "20 memberships that had expired")
            browser.sees(".dues.estimate .owed", "€126.00")
            check(not browser.all("main button", "Declare"), "a chapter can declare a date")
            _, workbook = browser.download(lambda: browser.press("Download", ".final button"))
            equal(rows_of(workbook)[2:],
                  [["Organizations", 2, -0.1, -0.2], ["Total", 22, "", 99.8]])
            browser.fits("dues")
            browser.press("View statement")
            browser.sees(".statement", "Testing Society")
            equal(count_pages(browser), 1)


def declare_with_classes(browser):
    browser.press("Dues and elections")
    browser.press("Declare a count date")
    browser.choose("#field-date", VOTE)
    browser.choose("#field-purpose", "election")
    check(not browser.sees("#field-individual").is_displayed(), "an election shows rates")
    browser.press("Only paid-up members", "dialog label")
    browser.press("Also charge dues", "dialog label")
    for name, text in (("currency", "EUR"), ("individual", "10"), ("rate-student", "4"),
                       ("rate-chapter", "100"), ("payment", "<b>Bank</b>\nXX00 1234")):
        browser.type("#field-" + name, text)
    check("10" in browser.sees("#field-rate-student").get_attribute("placeholder"), "an empty rate")
    browser.fits("day-declare-classes")
    finish_dialog(browser, "Declare")
    browser.sees(".day-summary", "class \u2068student\u2069, only for paid-up members")
    browser.sees(".day-notes", "Classes without a vote: student")
    browser.sees(".dues tfoot", "€134.00")


def check_linked_members(f, fr, browser):
    """One more person joins through HQ, so two chapters and HQ have a record of them."""
    when = "2031-07-15"
    de = f.join("de")
    ann = join_both(f, de, fr, "Ann Lee")[0]
    f.hq.ctl("days", "declare", when, "--for", "election", *RATES)
    f.agree()
    f.pass_to(when)
    f.signed(when)
    browser.open("day/" + when)
    browser.press("Close this count date")
    browser.sees("dialog", "Members: 11\nTotal dues: €110.00")
    finish_dialog(browser, "Close permanently")
    browser.sees(".day-summary", "11")
    browser.sees(".counts tfoot", "Total\t\t11\t6\t10")
    browser.fits("day-linked")
    browser.press("All statements")
    browser.sees(".statement .day-notes", "1 member is not billed here")
    browser.fits("statement-linked")
    f.agree()
    browser.open("day/%s/certificate" % when)
    browser.sees(".certified", "had 11 active members")
    browser.sees(".certificate .hint", "shown once, in their home chapter")
    browser.sees(".certificate tfoot", "11")
    browser.press("Include the classes and the dues")
    browser.sees(".certified", "had 11 active members")
    browser.fits("certificate-linked")
    check_share_notes(f, de, ann, browser)
    with browser_of(fr) as at_fr:
        at_fr.open("day/" + when)
        at_fr.sees(".dues .day-notes", "1 member is not billed here")
        at_fr.press("Voters' proofs")
        look_up(at_fr, "Ann Lee", "are on its roll instead")
        at_fr.fits("day-linked-chapter")


def check_share_notes(f, de, ann, browser):
    """de has not heard that Ann now prefers fr, and has a member who is also on HQ's list."""
    when = "2031-08-01"
    for node in de, f.hq:
        node.add(name="Eva Paz", email="eva.paz@example.org")
    f.hq.ctl("days", "declare", when, *RATES)
    f.agree()
    de.stop()
    f.hq.ctl("members", "edit", ann, "applies_to=fr de")
    f.pass_to(when)
    f.signed(when, missing=["de"])
    browser.open("day/" + when)
    browser.sees(".day-review a", "1 person counts twice")
    f.hq.ctl("days", "close", when, "--without", "de")
    browser.press("All statements")
    browser.sees(".statement .day-notes", "0 in the records of headquarters, 1 in the chapter's")


def test_classes_and_payment():
    with Dated() as f:
        fr = f.join("fr")
        f.hq.ctl("classes", "set", "student=no-vote")
        f.hq.ctl("members", "year", "grace_days=30")
        f.agree()
        fill(fr, 3)
        fill(fr, 1, member_class="student")
        fill(fr, 6, expires="2031-06-27")
        f.hq.ctl("classes", "set", "student=")
        f.hq.ctl("days", "declare", VOTE, "--for", "election", "--paid-up")
        f.agree()
        f.hq_has_all()
        fr.stop()  # so it counts without the class
        f.hq.ctl("classes", "set", "student=no-vote")
        f.hq.ctl("days", "withdraw", VOTE)
        with browser_of(f.hq) as browser:
            declare_with_classes(browser)
            count_without_hq(f, fr, VOTE)
            browser.open("day/%s?again" % VOTE)
            browser.sees(".day-notes", "paid-up members: No class 4. From the changes")
            browser.press("Close this count date")
            browser.sees("dialog", "Members: 10\nTotal dues: €140.00")
            browser.press("Use the count of headquarters", "dialog label")
            browser.sees("dialog", "Members: 10\nTotal dues: €134.00")
            browser.fits("day-close-classes")
            finish_dialog(browser, "Close permanently")
            browser.sees(".dues tfoot", "€134.00")
            browser.sees(".by-class tr", "No class\t9\t6")
            browser.press("Payment details")
            browser.choose("#field-due", "2031-09-30")
            finish_dialog(browser, "Save")
            browser.fits("day-classes")
            browser.press("All statements")
            browser.sees(".statement .facts", "September 30, 2031")
            browser.sees(".statement .payment", "<b>Bank</b>\nXX00 1234")
            browser.sees(".statement .payment", "DUES-20310628-FR")
            browser.sees(".statement .day-notes", "the dues leave out")
            browser.fits("statement-classes")
            f.agree()
            browser.open("day/%s/certificate" % VOTE)
            browser.press("Include the classes and the dues")
            browser.sees(".certificate tr", "€134.00")
            browser.sees(".day-notes", "may identify that person")
            browser.fits("certificate-classes")
            check_linked_members(f, fr, browser)


def look_up(browser, name, verdict):
    browser.type("#field-voter", name)
    browser.press(name, ".matches button")
    browser.sees(".proof .verdict", verdict)


def check_next_step(browser, day, step, request):
    browser.open("day/" + day)
    browser.sees(".election-steps li", step)
    letter = browser.sees("#letter").get_attribute("value")
    check(request in letter and "2031" in letter and "{" not in letter, letter)


def check_quorum(f, browser):
    browser.type("#field-share", "3/2")
    browser.sees("#field-share-error")
    browser.type("#field-share", "12,5 %")
    browser.sees(".quorum .figures", "Quorum\n38")
    browser.type("#field-share", "2/3")
    equal(f.hq.json("roll", "quorum", VOTE, "2/3")["quorum"], 203)
    browser.sees(".quorum .figures", "304\nQuorum\n203")
    browser.press("Organizations", ".election label")
    browser.sees(".quorum .figures", "305\nQuorum\n204")
    browser.press("Organizations", ".election label")
    browser.sees(".quorum .figures", "304\nQuorum\n203")


def check_next_steps(f):
    """One election is declared, one is open and one is closed."""
    f.hq.ctl("days", "declare", "2031-12-01", "--for", "election")
    with browser_of(f.hq) as browser:
        check_next_step(browser, "2031-12-01", "Come back on the count date", "December 1, 2031")
        browser.open("day/" + JULY)
        browser.sees(".election-steps li:only-child", "Close this count date")
        check(not browser.all("#letter"), "a reminder although no count is missing")
        browser.open("day/" + VOTE)
        browser.sees(".election-steps li", "Download all voters")
        check_quorum(f, browser)
        _, workbook = browser.download(lambda: browser.press("Download all voters"))
        equal([[row[1], row[5]] for row in rows_of(workbook)[1:]],
              [[x["id"], x["chapter"]]
               for x in f.hq.json("roll", "export", VOTE, "--all", "--kind", "individual")])
        check(not browser.all("#letter"), "a chapter that shares its names is asked for a file")
        f.nodes["fr"].ctl("tiers", "set", "name=chapter")
        f.hq_has_all()
        browser.driver.refresh()
        check_next_step(browser, VOTE, "Download all voters", "Download the roll")
        browser.sees(".letter", "Send it only to: Chapter fr.")
        browser.sees(".roll .day-notes", "Chapter fr withholds")
        browser.fits("election-closed")
        browser.choose("#field-letter-language", "fr")
        browser.sees("#letter[lang=fr]")


def copy_contacts(browser, message):
    browser.driver.execute_script(CLIPBOARD + "window.copied = null;", False)
    browser.press("Copy the secretaries' addresses")
    browser.sees("#message", message)
    equal(wait_until(lambda: browser.driver.execute_script("return copied"), 30, "a copy"),
          "sue@example.org")


def test_contacts():
    link = " a[href='mailto:sue@example.org']"
    with Dated() as f:
        fr, lu = f.join("fr"), f.join("lu")
        for node, seat, name in ((fr, "chair", "Cy"), (fr, "secretary", "Sue"),
                                 (lu, "chair", "Al")):
            node.add(name=name, email=name.lower() + "@example.org")
            node.ask("offices.add", fields={"seat": seat, "holder": name})
        fr.add(name="Sue", email="applicant@example.org", status="pending")
        lu.add(name="Al", email="namesake@example.org")
        f.hq.ctl("days", "declare", VOTE, "--for", "election")
        f.agree()
        f.hq_has_all()
        check("@" not in str(lu.ask("offices.list", deep=True)), "a chapter sees an address")
        fr.stop()
        f.pass_to(VOTE)
        f.signed(VOTE, missing=["fr"])
        check("@" not in str(f.hq.ask("days.show", date=VOTE)), "the group sees an address")
        with browser_of(f.hq) as browser:
            browser.open("chapters")
            copy_contacts(browser, "No officer's address is known for: Chapter lu.")
            check_next_step(browser, VOTE, "counts that are missing", "Switch on the computer")
            browser.sees(".day-review" + link, "Write to Sue")
            copy_contacts(browser, "1 address was copied")
            browser.fits("contacts-day")
            browser.open("chapter/fr")
            browser.sees(".terms", "cy@example.org")
            browser.sees(".alarms" + link, "Write to Sue")
            browser.fits("contacts")
        f.hq.ctl("days", "close", VOTE, "--without", "fr")
        fr.start()
        f.agree()
        with browser_of(fr) as browser:
            browser.open("day/" + VOTE)
            browser.sees(".roll", "Headquarters lists this chapter's voters")
            check(not browser.all(".election fieldset"), "a choice among individuals only")


def test_election():
    with Dated() as f:
        fr = f.join("fr")
        gone, *_ = fill(fr, 300)  # more than one page of the roll
        ann = fr.add(name="=Ann Abel", email="ann@example.org")["id"]
        fr.add(name="Bob Abel", email="ANN@example.org")
        fr.add(name="Acme", kind="organization")
        fill(f.hq, 2)
        f.hq.ctl("days", "declare", VOTE, "--for", "election")
        f.hq.ctl("days", "declare", JULY, "--for", "election")
        f.agree()
        f.pass_to(JULY)
        f.signed(VOTE)
        f.signed(JULY)
        f.hq.ctl("days", "close", VOTE)
        f.agree()
        fr.add(name="Too Late")
        fr.apply([{"op": "remove", "id": gone}])
        check_next_steps(f)
        with browser_of(fr) as browser:
            browser.open("day/" + VOTE)
            browser.sees(".election-steps", "If headquarters asks for your voters")
            for warning in ("1 voter was removed", "299 voters have no", "1 voter has the same"):
                browser.sees(".roll .day-notes", warning)
            _, workbook = browser.download(lambda: browser.press("Download the roll"))
            exported = fr.json("roll", "export", VOTE, "--kind", "individual")
            equal([row[:2] + row[3:] for row in rows_of(workbook)[1:]],
                  [[x.get(key) or "" for key in ("number", "id", "name", "email")]
                   for x in exported])
            printed = fr.ctl("roll", "export", VOTE, "--kind", "individual")[1]
            equal(len(list(csv.reader(io.StringIO(printed)))), 303)
            browser.press("Voters' proofs")
            look_up(browser, "Too Late", "not an active member")
            look_up(browser, "Acme", "Acme may not vote")
            browser.press("Organizations", ".election label")
            browser.sees(".proof .verdict", "Acme may vote")
            look_up(browser, "Ann Abel", "Ann Abel may vote")
            _, proof = browser.download(lambda: browser.press("Download the proof"))
            equal(proof.decode(), fr.ctl("roll", "prove", VOTE, ann)[1])
            browser.choose("#field-proof", proof.decode())
            browser.sees(".proof .verdict", "Valid: a voter on the roll of")
            browser.fits("election")
            browser.choose("#field-proof", fr.ctl("roll", "prove", JULY, ann)[1])
            browser.sees(".proof .verdict", "for another election")
            browser.choose("#field-proof", proof.decode()[:-9])
            browser.sees(".proof .verdict", "not valid")
        with page_of(fr, "--read-only") as page:
            page.enter()
            _, place = page.ask("roll.look_up", date=VOTE, id=ann)
            check(place["number"] and place["proof"] is None, place)
            equal(page.ask("roll.quorum", date=JULY, share="10%")[0], 422)
            equal(page.ask("roll.summary", date=VOTE, kinds=[1])[0], 422)


def test_officers():
    with Federation() as f:
        fr = f.join("fr")
        fr.add(name="Agnès Gagné", email="agnes@example.org")
        f.hq.ctl("offices", "add", "seat=trustee", "holder=<b>Tom", "appointed_by=IETF",
                 "ends=2099-06-30")
        f.hq.ctl("health", "rules", "set", "offices=chair,treasurer")
        f.agree()
        with browser_of(fr) as browser:
            browser.speak("fr")
            browser.open("seats")
            browser.sees(".board .next", "<b>Tom")
            equal(len(browser.all(".terms .mark.warn")), 2)
            browser.press("", ".heading button")
            browser.sees("#field-seat").send_keys("Trés")
            browser.type("#field-holder", "agnes")
            browser.sees(".matches button")
            browser.fits("officer")
            browser.press("Agnès Gagné", ".matches button")
            browser.choose("#field-ends", "2098-12-31")
            browser.press("", "dialog button.main")
            browser.sees(".terms tr", "Agnès Gagné")
            equal(len(browser.all(".terms .mark.warn")), 1)
            term, = fr.ask("offices.list", chapter="fr")["offices"]
            equal(term["seat"], "treasurer")
            browser.fits("officers")

            browser.speak("en")
            browser.open("seats")
            browser.press("Edit", ".terms button")
            browser.choose("#field-holder", "x" * 500)
            browser.press("Save", DIALOG_BUTTON)
            browser.sees("dialog [role=alert]")
            equal(fr.ask("offices.list", chapter="fr")["offices"], [term])
            fr.ask("offices.edit", id=term["id"], fields={"appointed_by": "Assembly"})
            browser.choose("#field-ends", "")
            browser.type("#field-holder", "محمد بن علي")
            finish_dialog(browser, "Save")
            browser.sees(".terms tr", "محمد بن علي")
            equal(fr.ask("offices.list", chapter="fr")["offices"],
                  [{**term, "holder": "محمد بن علي", "ends": None, "appointed_by": "Assembly"}])

            browser.press("Add an officer")
            browser.choose("#field-seat", "*")
            browser.type("#field-other", "Treasurer")
            browser.type("#field-holder", "Bob\n")
            browser.sees(".said", "overlaps another term")
            browser.press("", "[aria-label*=Remove][aria-label*=Bob]")
            finish_dialog(browser, "Remove the entry")
            browser.press("", "[aria-label*='End term'][aria-label*='محمد']")
            browser.press("End the term")
            browser.sees(".past-terms")
            equal(len(browser.all(".terms .mark.warn")), 2)
            left, = fr.ask("offices.list", chapter="fr", all=True)["offices"]
            equal(left["state"], "ended")


if __name__ == "__main__":
    run(test_dues, test_classes_and_payment, test_contacts, test_election, test_officers)
