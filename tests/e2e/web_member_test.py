# SPDX-License-Identifier: MPL-2.0
"""The member form and a member's page in a browser: safe saving, data requests and erasure."""

import contextlib
import json
import os
import time

from browser import browser_of, run
from dated import Dated
from federation import Federation, check, wait_until

NAME = "<img src=x onerror=alert(1)> Zoé"
# The request reaches the server, but the page sees a broken connection.
LOSE_NEXT_ANSWER = """const real = fetch;
window.fetch = async (address, options) => {
    const response = await real(address, options);
    if (address.endsWith("members.apply")) {
        window.fetch = real;
        throw new TypeError("lost");
    }
    return response;
};"""


def stored(node, member):
    found = node.ask("members.get", id=member)["member"]
    return {field: value for field, value in found.items() if field not in ("seq", "updated")}


def control(browser, label):
    return "#" + browser.sees(".member-form label", label).get_attribute("for")


def edit(browser, member):
    browser.open("member/%s/edit" % member)
    browser.sees(".member-form")


def save(browser, label="Save"):
    browser.press(label, ".save-bar button:enabled")


def confirm(browser, label):
    browser.press(label, "dialog button:enabled")


def erase(browser):
    browser.press("Erase permanently", "main button")
    browser.press("I understand", "dialog label")
    confirm(browser, "Erase permanently")


def is_saved(browser):
    browser.sees(".member-page .history")


@contextlib.contextmanager
def second_window(browser):
    """Work in another window, and then return to the first."""
    driver = browser.driver
    first = driver.current_window_handle
    driver.switch_to.new_window("window")
    driver.get("http://%s/" % browser.host)
    browser.sees("main h1")
    try:
        yield
    finally:
        driver.close()
        driver.switch_to.window(first)


def check_untouched_values(node, browser):
    odd = {"Address": "12 Long Road\r\nFlat 3\r\nSampletown", "Postal": "\nBox 1\rTown\n",
           "city": " Paris ", "notes": "\nfirst\n\n", "language": "x-private", "mail": "NO",
           "renewal_note_date": "last spring", "elements": "a", "__proto__": "b"}
    ann = node.add(name="Ann Bee", status="lapsed", expires="2030-01-31")["id"]
    node.ask("members.apply", ops=[{"op": "put", "id": ann, "fields": odd}])
    before = stored(node, ann)
    check(odd.items() <= before.items(), before)
    browser.open("removed")
    browser.sees("main", "Recent changes")
    browser.open("member/" + ann)
    browser.press("Edit", "main a")
    browser.type("#field-email", "nowhere")
    browser.type("#field-phone", "1" * 70)
    browser.sees("#field-joined").send_keys("12")
    save(browser)
    browser.sees(".problems", "Correct the 3 marked fields")
    browser.sees("#field-email[aria-invalid] + .field-error", "Enter an e-mail address")
    browser.sees("#field-phone[aria-invalid] + .field-error", "too long")
    browser.sees("#field-joined[aria-invalid] + .field-error", "Enter a complete date")
    browser.fits("member-form")
    browser.decline_to_leave("Cancel", ".save-bar a")
    wait_until(lambda: browser.driver.current_url.endswith("/edit"), 60, "the form stays")
    browser.type("#field-email", "ann@example.org")
    browser.type("#field-phone", "123")
    browser.choose("#field-joined", "2020-12-01")
    browser.choose("#field-expires", "2032-01-31")
    save(browser)
    browser.sees("#message", "the membership is now: Active")
    check(stored(node, ann) == {**before, "email": "ann@example.org", "phone": "123",
                                "joined": "2020-12-01", "expires": "2032-01-31",
                                "status": "active"}, stored(node, ann))
    is_saved(browser)
    browser.driver.back()
    browser.sees("h1", "Recent changes")  # and not the form

    edit(browser, ann)
    browser.sees(control(browser, "Address")).send_keys("\nUK")
    save(browser)
    is_saved(browser)
    check(stored(node, ann)["Address"] == odd["Address"] + "\r\nUK", stored(node, ann))


def check_adding(node, browser):
    node.ctl("members", "edit", node.json("members", "list")[0]["id"], "Newsletter=yes")
    browser.open("add")
    browser.type("#field-name", "BEE Ann")
    check(not browser.all("label", "Newsletter"), "there is one place to unsubscribe")
    browser.type(control(browser, "elements"), "offered")
    browser.press("Add a field")
    browser.type("#field-new-field", "Group\n")
    browser.type(control(browser, "Group"), "Youth")
    browser.choose("#field-joined", "2031-09-01")
    save(browser, "Add member")
    browser.sees("dialog a", "Ann Bee")
    check(node.ask("counts")["memberships"] == 1, "the warning comes first")
    browser.driver.execute_script(LOSE_NEXT_ANSWER)
    confirm(browser, "Add anyway")
    browser.sees(".problems", "did not answer, so your changes may not be saved")
    browser.type(control(browser, "Group"), "Seniors")
    save(browser, "Add member")
    is_saved(browser)
    added, = [x for x in node.json("members", "list") if x["name"] == "BEE Ann"]
    found = stored(node, added["id"])
    check((found["Group"], found["elements"]) == ("Seniors", "offered"), found)
    check(found["expires"] > time.strftime("%F"), "a date is suggested")

    edit(browser, added["id"])
    browser.type("#field-email", "ANN@example.org\n")
    browser.sees("dialog", "Same e-mail address")
    confirm(browser, "Save anyway")
    is_saved(browser)


def check_two_editors(node, browser):
    bob = node.add(name="Bob", city="Paris", notes="Founder")["id"]
    edit(browser, bob)
    browser.sees("#field-notes").send_keys("\nWants the paper newsletter")
    for field, text in (("city", "Lyon"), ("phone", "2"), ("external_id", "7")):
        browser.type("#field-" + field, text)
    with second_window(browser):
        edit(browser, bob)
        browser.sees("#field-notes").send_keys("\nPaid in cash")
        for field, text in (("city", "Nice"), ("phone", "1"), ("email", "bob@example.org")):
            browser.type("#field-" + field, text)
        save(browser)
        is_saved(browser)
    save(browser)
    browser.press("Keep their version\nNice", "dialog label")
    browser.press("Use my version\n2", "dialog label")
    browser.press("Keep both", "dialog label")
    browser.fits("member-conflict")
    node.ctl("members", "edit", bob, "external_id=8")  # while the question is open
    confirm(browser, "Save")
    browser.press("Use my version\n7", "dialog label")
    confirm(browser, "Save")
    is_saved(browser)
    found = stored(node, bob)
    check(found["notes"] == "Founder\nPaid in cash\nWants the paper newsletter", found)
    check([found[field] for field in ("city", "phone", "email", "external_id")] ==
          ["Nice", "2", "bob@example.org", "7"], found)
    return bob


def check_interruptions(node, browser, member):
    edit(browser, member)
    browser.type("#field-city", "Brest")
    node.ctl("members", "remove", member)
    node.stop()
    save(browser)
    browser.sees(".problems", "did not answer, so your changes were not saved")
    node.start()
    save(browser)
    browser.sees(".problems", "This member was removed")
    browser.press("Restore and save")
    is_saved(browser)
    check(stored(node, member)["city"] == "Brest", "what was typed is saved")


def check_renewal(node, browser):
    member = node.add(name="Dora", expires="2098-06-30")["id"]
    browser.open("member/" + member)
    browser.sees("h1", "Dora")
    browser.press("Renew", "main button")
    confirm(browser, "Renew")
    browser.sees(".member-summary", "2099")
    browser.sees(".history li", "Membership renewed")
    browser.press("Undo", "#message button")
    browser.sees(".member-summary", "2098")


def check_similar(node):
    def matches(**arguments):
        return [x["field"] for x in node.ask("members.similar", **arguments)["similar"]]

    cat = node.add(name="Cat Dee", external_id="1")["id"]
    check(matches(fields={"name": "dee cat"}) == ["name"], "the same name")
    check(matches(fields={"name": "Cat Dee", "external_id": "2"}) == [], "a namesake")
    check(matches(fields={"name": "Cat Dee"}, id=cat) == [], "the member who is being edited")
    check(matches(fields={"name": 1, **{"f%03d" % i: "x" for i in range(500)}}) == [], "odd fields")


def check_death(node, browser):
    member = node.add(name="Omar Joly", expires="2099-12-31")["id"]
    browser.open("member/" + member)
    browser.press("More actions")
    browser.press("Record a death", "main button")
    confirm(browser, "Record the death")
    browser.sees(".member-summary .badge", "Deceased")
    check(not browser.all("main button", "Renew"), "a member who has died can be renewed")
    check(stored(node, member)["deceased"] == "yes", stored(node, member))
    edit(browser, member)
    browser.sees(".member-form .hint", "Another status takes the death back")
    browser.open("member/" + member)
    browser.press("More actions")
    browser.press("Take the death back", "main button")
    confirm(browser, "Take the death back")
    browser.sees(".member-summary .badge", "Active")
    node.ctl("members", "edit", member, "deceased=yes")
    edit(browser, member)
    browser.choose("#field-status", "active")
    save(browser)
    browser.sees(".member-summary .badge", "Active")


def test_saving():
    with Dated() as f, browser_of(f.hq) as browser:
        check_untouched_values(f.hq, browser)
        check_adding(f.hq, browser)
        check_interruptions(f.hq, browser, check_two_editors(f.hq, browser))
        check_renewal(f.hq, browser)
        check_similar(f.hq)
        check_death(f.hq, browser)


def check_data_request(node, browser, member):
    browser.open("member/" + member)
    browser.sees(".member-summary", "Paid until")
    browser.sees(".history li", "Lyon → Nice")
    check(not browser.all(".history li", "Paris → Lyon"), "the history comes in pages")
    browser.press("Show older changes")
    browser.fits("member")
    browser.press("Who sees these details")
    browser.sees("h4", "Shared between the chapter and headquarters")
    check("cursor" in node.ask("members.history", id=member), "the report has several pages")
    _, data = browser.download(lambda: browser.press("Download JSON"))
    report = node.json("members", "history", member)
    check({**json.loads(data), "time": 0} == {**report, "time": 0}, "the same as in the terminal")
    name, data = browser.download(lambda: browser.press("Download document"))
    check(name.endswith("-Zoé.html") and b"<img" not in data, name)
    for text in ("&lt;img src=x", "zoe@example.org", "Paris", "Treasurer", "Held only by"):
        check(text.encode() in data, "the document has " + text)


def check_removed(node, browser, moved):
    browser.open("member/" + moved)
    browser.sees(".former-member", "This member moved to Testing Society")
    browser.open("member/01a29590-0000-7000-8000-000000000000")
    browser.sees("h1", "Member not found")
    ids = [x["id"] for x in node.ask("members.apply", ops=[
        {"op": "put", "fields": {"name": "Person %02d" % i}} for i in range(55)])["results"]]
    node.ask("members.apply", ops=[{"op": "remove", "id": x} for x in ids], confirm=True)
    browser.open("member/" + ids[1])
    browser.sees(".former-member", "This member was removed")
    browser.press("Restore", "main button")
    is_saved(browser)
    browser.open("removed")
    browser.press("Show more")
    browser.sees("tr", "Person 00")
    browser.type("#removed-search", "person 00")
    wait_until(lambda: len(browser.all("tbody tr")) == 1, 60, "one match")
    browser.fits("removed")
    browser.press("Restore", "main button")
    browser.sees("main", "No removed member matches")
    check(stored(node, ids[0])["name"] == "Person 00", "restored")


def check_erasure(f, node, browser, member):
    node.ctl("backup", os.path.join(f.dir, "december.backup"))
    node.ask("members.apply", ops=[{"op": "remove", "id": member}], confirm=True)
    f.hq.stop()
    browser.open("members?search=Zoé&status=active")
    browser.sees("main", "No member")
    browser.open("removed")
    browser.sees("tbody tr:first-child", NAME)
    erase(browser)
    browser.sees(".erasure", "waiting for others")
    browser.sees(".erasure dl div", "Not confirmed yet")
    browser.sees(".erasure li", "december.backup")
    shown = browser.driver.current_url + browser.driver.page_source
    check("Zo" not in shown and "status=active" in shown, "the name is gone, but no other filter")
    browser.fits("erasure")
    f.hq.start()
    browser.sees(".erasure", "Erased, with exceptions")
    browser.sees(".erasure li", "An officer entry")

    browser.open("add")
    browser.type("#field-name", "Someone else")
    browser.type("#field-email", "zoe@example.org\n")
    browser.sees("dialog", "may have been erased")
    confirm(browser, "Add anyway")
    is_saved(browser)


def check_suspended_chapter(f, node, browser, erased):
    f.hq.ctl("chapters", "suspend", "fr")
    wait_until(lambda: node.ask("members.erase", id=erased)["cut_off"], 60, "the suspension")
    browser.press("More actions")
    erase(browser)
    browser.sees(".erasure", "Erased only here")


def check_revoked_chapter(f, member):
    """Headquarters may erase another chapter's member only once that chapter is revoked."""
    with browser_of(f.hq) as browser:
        browser.open("member/" + member)
        browser.sees("main", "Only that chapter can make changes")
        check(not browser.all("main button"), "a button that would change something")
        f.hq.ctl("chapters", "revoke", "fr")
        browser.sees("main .note", "is closed")  # the page notices the change by itself
        browser.press("More actions")
        erase(browser)
        wait_until(lambda: not browser.all("dialog"), 60, "the erasure")
        check(browser.sees("main h1").text == "Erased member", "the member is shown again")
        browser.sees(".erasure li", "Chapter fr is suspended or has left")


def test_page():
    with Federation() as f:
        fr = f.join("fr")
        zoe = fr.add(name=NAME, email="zoe@example.org", city="Paris", expires="2099-12-31")["id"]
        other = fr.add(name="Karim Benali")["id"]
        moved = fr.add(name="Nora Petit")["id"]
        edits = [{"city": "Lyon"}] + [{"notes": "%d %s" % (i, "word " * 1600)} for i in range(70)]
        edits += [{"notes": None}] + [{"phone": str(i)} for i in range(16)] + [{"city": "Nice"}]
        fr.ask("members.apply", ops=[{"op": "put", "id": zoe, "fields": x} for x in edits])
        fr.ctl("offices", "add", "seat=treasurer", "holder=" + NAME)
        fr.ctl("members", "transfer", moved, "--to", "hq")
        offer, = wait_until(lambda: f.hq.ask("transfers.list")["transfers"], 60, "the offer")
        f.hq.ask("transfers.answer", id=offer["id"], answer="accept")
        wait_until(lambda: fr.ask("members.removed")["members"], 60, "the transfer")
        with browser_of(fr) as browser:
            check_data_request(fr, browser, zoe)
            check_removed(fr, browser, moved)
            check_erasure(f, fr, browser, zoe)
            check_suspended_chapter(f, fr, browser, zoe)
        check_revoked_chapter(f, other)


if __name__ == "__main__":
    run(test_saving, test_page)
