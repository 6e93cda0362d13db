# SPDX-License-Identifier: MPL-2.0
"""HQ's pages in a real browser: the overview, chapters, regions, funding and invitations."""

import os
import re

from api import equal
from browser import browser_of, run
from counts_linked_test import fill
from dated import Dated
from federation import Federation, check, wait_until
from page_server import page_of
from web_download_test import download_table

NAME = "<script>alert(1)</script>"
CONFIRM = "dialog button.main:enabled"

MAP_VIEW = """const map = document.querySelector(".world svg");
const { x, y, width, height } = map.viewBox.baseVal;
const boxes = [...map.querySelectorAll(":not(.shade-0)")].map((shape) => shape.getBBox());

return [width, boxes.every((box) => box.x >= x && box.x + box.width <= x + width &&
                                    box.y >= y && box.y + box.height <= y + height)];"""
HEADER = """const name = document.querySelector("header .name bdi");

return [name.scrollWidth > name.clientWidth || name.scrollHeight > name.clientHeight + 2,
        new Set([...document.querySelectorAll("#menu a")].map((link) => link.offsetTop)).size];"""


def put(node, *members):
    results = node.apply({"op": "put", "fields": {"name": "A member", **x}} for x in members)
    check(all(result["ok"] for result in results), results)
    return results


def person(name, **fields):
    return {"name": name, "email": name.lower() + "@example.org", **fields}


def numbers(browser, selector):
    texts = browser.driver.execute_script(
        "return [...document.querySelectorAll(arguments[0])].map((x) => x.textContent)", selector)
    return [int(re.sub(r"\D", "", text) or 0) for text in texts]


def entry_of(f, code):
    return f.hq.ask("chapters.show", chapter=code)["chapter"]


def confirm(browser, text):
    browser.press(text, CONFIRM)
    wait_until(lambda: not browser.all("dialog"), 60, "the dialog closes", 0.05)


def confirm_preview(browser, text):
    """Confirm a dissolution.  Its preview says whether the chapter is online, and every change of
    the roster makes the nodes reconnect, so the dialog may rightly ask again."""
    for _ in range(5):
        browser.press(text, CONFIRM)
        wait_until(lambda: not browser.all("dialog:not(:has([role=alert]))"), 60, "an answer", 0.05)
        if not browser.all("dialog"):
            return
        browser.sees("dialog [role=alert]", "have just changed")
    check(False, "the preview keeps changing")


def check_sums(browser):
    """Of 8 members, with 3 more in an interest group and a revoked chapter."""
    browser.sees("h1", "8 members")
    check(numbers(browser, ".sum dd") == [5, 1, 1, 1], numbers(browser, ".sum dd"))
    browser.sees(".sum", "Extra memberships\n1")
    browser.sees(".notes", "Not included: 2 memberships in interest groups.")
    browser.sees(".notes", "Not included: 1 member of Chapter be (Revoked).")
    browser.sees(".figures div", "Countries\n4")
    browser.sees(".countries", "7 in 4 countries + 1 with no country")
    check(numbers(browser, ".ranks .figure") == [3, 2, 1, 1, 1], "the list of countries")
    shaded = {x.get_attribute("data-country") for x in browser.all("[data-country]:not(.shade-0)")}
    check(shaded == {"FR", "JP", "LU", "US"}, shaded)
    for title in ("Chapters", "Members by region"):
        *rows, total = [row[-2:] for row in download_table(browser, title)[1:]]
        check([sum(row[at] or 0 for row in rows) for at in (0, 1)] == total == [8, 3], rows)
        browser.sees("[aria-label='%s'] tfoot" % title, "8\t3")
    rows = download_table(browser, "Members by country")
    check(rows[1] == ["France", "FR", 3, 0, 0, 3] and sum(x[-1] for x in rows[1:]) == 8, rows)
    check(download_table(browser, "Growth")[-1][1:3] == ["Today", 8], "the chart's last point")


def test_overview():
    """The figures on the screen add up, and follow what happens at the chapters."""
    with Dated(begins="2031-06-20 12:00") as f:
        fr = f.join("fr", token=f.invite("fr", "--region", "West"))
        lu = f.join("lu", token=f.invite("lu", "--name", NAME))
        group = f.join("ig", token=f.invite("ig", "--type", "group", "--region", "West"))
        be = f.join("be")
        old = {"joined": "2001-05-06"}
        changed = put(fr, person("Ann", country="FR", **old), person("Bob", country="FR", **old),
                      person("Cem", **old), {"kind": "affiliate", "country": "JP", **old},
                      person("Dan", country="DE", status="lapsed", **old))[1]["id"]
        put(lu, person("Ann", country="LU", **old), person("Eva", country="LU", **old),
            {"kind": "organization", "country": "US", **old})
        put(group, person("Ann", country="BR"), person("Gil", country="BR"))
        put(be, person("Hal", country="BE"))
        direct = put(f.hq, person("Ida", country="FR", **old))[0]["id"]
        f.agree()
        f.hq_has_all()
        f.hq.ask("chapters.revoke", chapter="be")
        f.pass_to("2031-07-01 12:00")
        f.signed("2031-07-01")
        with browser_of(f.hq) as browser:
            browser.sees(".sum", "Distinct people\n5")
            check_sums(browser)
            browser.sees("tr", NAME)
            browser.sees(".gain", "+0 since Jul 1")
            browser.sees("a[href='#/members?chapter=fr&status=active']", "4")
            check(not browser.all("a[href*='members?region']"), "a link to a list with a group")
            browser.fits("federation")
            check(browser.driver.execute_script(MAP_VIEW)[1], "the map cuts off a country")
            for width in (390, 900, 1280):
                browser.resize(width)
                is_cut, rows = browser.driver.execute_script(HEADER)
                check(not is_cut and rows == 1, "the header at %d: %s" % (width, (is_cut, rows)))

            added = put(fr, person("Arta", country="XK", joined="2031-06-20"))[0]["id"]
            fr.ctl("members", "edit", changed, "expires=2099-12-31")
            f.pass_to("2031-07-01 12:30")  # the history tells its entries apart by their times
            f.hq.ctl("members", "edit", direct, "country=ES")
            browser.sees(".gain", "+1 since Jul 1")
            browser.sees("[data-country=XK]:not(.shade-0)")
            for member, text in ((added, "Active"), (direct, "Changed: Country"),
                                 (changed, "Active, paid until Dec 31, 2099")):
                browser.sees(".news li:has(a[href*='%s'])" % member, text)
            fr.ask("members.erase", id=added)
            wait_until(lambda: not browser.all("main", "Arta"), 60, "an erased member disappears")
            check([row[1] for row in download_table(browser, "Growth")[1:]]
                  == ["Count date", "Today"], "the chart has estimates")
            fr.ctl("members", "year", "grace_days=30")
            fr.ctl("members", "edit", changed, "expires=2031-06-30")
            browser.sees(".notes", "1 of these members is overdue.")
        with browser_of(f.hq, "--read-only") as browser:
            browser.open("chapter/be")
            browser.sees("main", "All terms ended")
            browser.sees("main", "has been revoked, so its changes are no longer accepted")
            check(not browser.all("main button:not(.download)"), "a button for a reader")
        with browser_of(be) as browser:  # a revoked chapter keeps its members
            browser.sees("main a", "Hal")
            browser.sees("#banner", "Headquarters has revoked this chapter.")
            browser.open("federation")
            browser.sees(".sum", "Individuals")


def follow_the_numbers(browser):
    """Ann is also a member of fr, and Cem is an applicant there.  Both count elsewhere."""
    for query, names in (("chapter=de", ["Acme", "Ann", "Bob"]), ("chapter=lu", ["Ann", "Dan"]),
                         ("region=East", ["Acme", "Ann", "Bob"]), ("chapter=hq", ["Cem"])):
        browser.open("federation")
        browser.press(str(len(names)), ".overview a[href^='#/members?%s&']" % query)
        browser.sees(".count strong", "%d member" % len(names))
        equal([x.text for x in browser.all(".members tbody th")], names)
    browser.fits("members-by-home")
    browser.choose("#field-chapter", "fr")
    browser.sees(".members tbody th", "Ann")
    browser.open("chapter/fr")
    browser.sees(".card", "Counted here in the federation's total: 0.")


def read_the_certificate(f, browser):
    f.signed("2031-07-01")
    f.hq.ctl("days", "close", "2031-07-01")
    browser.open("day/2031-07-01/certificate/detailed")
    browser.sees(".certificate tr", "Headquarters (direct members)")
    browser.sees(".certificate .hint", "shown once, in their home chapter")
    browser.fits("certificate-homes")


def test_linked_members():
    """A person who joined at HQ counts once, in each figure of the overview."""
    with Dated() as f:
        fill(f)
        f.pass_to("2031-07-01")
        f.signed("2031-07-01", at=f.nodes["lu"])
        for node, parts in ((f.hq, [4, 1, 1]), (f.nodes["lu"], [5, 1])):
            with browser_of(node) as browser:
                browser.open("federation")
                browser.sees("h1", "6 members")
                check(numbers(browser, ".sum dd") == parts, numbers(browser, ".sum dd"))
                browser.sees(".countries", "6 in 2 countries")
                check(download_table(browser, "Growth")[-1][1:3] == ["Today", 6], "the chart")
                browser.sees(".gain", "+0 since Jul 1")
                for title in ("Chapters", "Members by region"):
                    browser.sees("[aria-label='%s'] tfoot" % title, "6")
                    header, *_, total = download_table(browser, title)
                    equal(total[header.index("Members")], 6)
                    check("Memberships" not in header, "%s has a second total" % title)
                browser.fits("federation-linked")
                if node is f.hq:
                    follow_the_numbers(browser)
                    read_the_certificate(f, browser)
        with page_of(f.nodes["lu"]) as page:
            page.enter()
            code, answer = page.ask("members.find", chapter="de", by_home=True)
            check(code == 422 and "only HQ" in answer["error"], answer)


def test_extra_memberships():
    """The number leads to a person in two chapters and to a repeated record, not to a couple."""
    with Federation() as f:
        fr, lu = f.join("fr"), f.join("lu")
        put(fr, person("Ann"), {**person("Bo"), "name": "Bo Müller"},
            {**person("Bo"), "name": "MUELLER, Bo"}, person("Cem"), {**person("Cem"), "name": "Di"})
        put(lu, person("Ann"))
        f.agree()
        f.hq_has_all()
        with browser_of(f.hq) as browser:
            browser.press("2", ".sum a")
            browser.sees("tbody tr", "Ann (Chapter fr)")
            browser.sees("tbody tr", "Ann (Chapter lu)")
            browser.sees("tbody tr", "MUELLER, Bo (Chapter fr)")
            equal([x.text for x in browser.all("tbody th")], ["ann@example.org", "bo@example.org"])
            browser.press("Accept", "[aria-label*='ann@']")
            browser.sees("tr:first-child .badge", "Accepted")
            equal(f.hq.json("members", "dupes"), [])
            browser.fits("duplicates")
            browser.press("Bo Müller")
            browser.sees("h1", "Bo Müller")


def edit_chapters(f, browser):
    browser.open("chapter/lu")
    browser.press("Edit")
    browser.type("#field-name", NAME)
    browser.choose("#field-country", "LU")
    f.hq.ask("chapters.edit", chapter="lu", region="West")  # must survive the save
    confirm(browser, "Save")
    browser.sees("h1", NAME)
    check([entry_of(f, "lu")[key] for key in ("country", "region")] == ["LU", "West"], "the edit")
    browser.fits("chapter")

    browser.open("regions")
    browser.press("Edit", "td button")
    browser.type("#field-region", "WEST")
    browser.press("Chapter fr", "dialog label")
    f.hq.ask("chapters.edit", chapter="be", region="West")
    confirm(browser, "Save")
    check({entry_of(f, code)["region"] for code in ("be", "fr", "lu")} == {"WEST"}, "the new name")
    browser.press("New region")
    browser.type("#field-region", "west")
    browser.press("Chapter be", "dialog label")
    browser.press("Save", CONFIRM)
    browser.sees(".field-error", "Another region already has this name.")
    browser.type("#field-region", "North")
    confirm(browser, "Save")
    browser.sees("a[href='#/members?region=North&status=active']", "1")
    browser.fits("regions")
    browser.press("North", "th a")
    browser.sees("tr", "Chapter be")
    check(not browser.all("tr", "Chapter fr"), "a chapter of another region is listed")
    browser.press("1", "td a")
    browser.sees("main a", "Hal")
    check(not browser.all("main a", "Eva"), "a member of another chapter is listed")


def suspend_and_dissolve(f, browser):
    browser.open("chapter/be")
    browser.press("Suspend", "main button")
    browser.sees("dialog", "Its 1 member stays on record")
    confirm(browser, "Suspend")
    check(entry_of(f, "be")["state"] == "suspended", "not suspended")
    browser.press("Resume", "main button")
    confirm(browser, "Resume")
    check(entry_of(f, "be")["state"] == "enrolled", "not resumed")

    browser.press("Dissolve", "main button")
    browser.type("#field-code", "be\n")
    check(browser.all("#field-to:invalid"), "the members' fate has a default")
    browser.choose("#field-to", "(delete)")
    browser.sees("dialog", "1 member is permanently deleted")
    browser.type("#field-code", "fr\n")
    browser.sees(".field-error", "not the chapter's code")
    f.agree()  # be knows that it is resumed
    put(f.nodes["be"], person("Late"))
    f.agree()
    f.hq_has_all()
    browser.type("#field-code", "be\n")
    browser.sees("dialog", "have just changed")
    browser.sees("dialog", "2 members are permanently deleted")
    check(entry_of(f, "be")["dissolved"] is None, "dissolved with figures that nobody saw")
    confirm_preview(browser, "Dissolve")
    browser.sees(".dissolution h2", "Dissolved on")


def check_merger_under_way(f, browser):
    """Eva is accepted, and Ann has no answer yet."""
    browser.sees(".key-figures", "Active members\n1")
    check(not browser.all(".key-figures", "Not active"), "a moved member is shown as inactive")
    browser.sees(".chapter-facts", "Merged")
    browser.open("federation")
    browser.sees(".notes", "Not included: 1 member of %s (Merged)." % NAME)
    browser.sees("[data-country=LU]:not(.shade-0)")
    width, has_all = browser.driver.execute_script(MAP_VIEW)
    check(width == 250 and has_all, "the map of two small countries is %d wide" % width)
    with browser_of(f.nodes["lu"]) as own:
        own.sees(".ending", "Merged into Chapter fr on")
        own.sees(".ending", "Your members were offered to Chapter fr")
        own.fits("merged-members")
        check(not own.all("body", "issolved") + own.all("body", "evoked"), "another name")
    browser.driver.get("http://%s/" % browser.host)
    browser.open("chapter/lu")


def merge(f, browser):
    fr = f.nodes["fr"]
    browser.open("chapter/lu")
    browser.press("Merge into another chapter")
    browser.sees("dialog", "2 members are offered to Chapter fr")
    browser.type("#field-code", "lu")
    browser.fits("merge")
    confirm_preview(browser, "Merge")
    browser.sees(".dissolution", "Chapter fr has yet to accept or refuse 2 members")
    wait_until(lambda: sum(x["waits"] for x in fr.json("members", "transfers")) == 2, 60, "offers")
    fr.ctl("members", "transfers", "accept", "all", check=False)  # skips Ann, who is there already
    check_merger_under_way(f, browser)
    fr.ctl("members", "transfers", "refuse", "all")
    browser.sees(".dissolution", "Chapter fr has refused 1 member")
    browser.fits("dissolution")
    wait_until(lambda: f.hq.ask("status", chapter="lu")["feeds"][0]["members"] == 1, 60, "one left")
    browser.press("Move or delete the remaining members")
    browser.choose("#field-to", "(delete)")
    browser.sees("dialog", "1 member is permanently deleted")
    browser.type("#field-code", "lu")
    confirm_preview(browser, "Confirm")
    browser.sees(".dissolution", "Complete")
    names = sorted(member["name"] for member in f.hq.json("members", "list"))
    check(names == ["Ann", "Eva"], names)


def test_chapters():
    """HQ edits, groups, suspends, dissolves and merges chapters without a terminal."""
    with Federation() as f:
        fr, lu, be = (f.join(code) for code in ("fr", "lu", "be"))
        put(fr, person("Ann", country="BE"))
        put(lu, person("Ann"), person("Eva", country="LU"))
        put(be, person("Hal"))
        f.agree()
        f.hq_has_all()
        with browser_of(f.hq) as browser:
            edit_chapters(f, browser)
            suspend_and_dissolve(f, browser)
            merge(f, browser)


def check_funding(f, browser):
    for fields in ("source=Grant year=2025 amount=300 currency=JPY",
                   "source=Gifts year=2025 amount=250 currency=EUR"):
        f.hq.ctl("funding", "add", *fields.split())
    browser.press("Funding", "nav a")
    browser.press("Add income")
    for name, text in (("source", "Grant"), ("year", "2025"), ("currency", "eur"),
                       ("amount", "1.000\n")):
        browser.type("#field-" + name, text)
    browser.sees(".field-error", "If you mean thousands")
    browser.type("#field-amount", "750,00\n")
    browser.sees(".figures", "€1,000.00")
    browser.fits("funding")
    rows = download_table(browser, "Income by source")[1:]
    check(rows == [["Grant", "EUR", 750, 75, 1], ["Gifts", "EUR", 250, 25, 1],
                   ["Grant", "JPY", 300, 100, 1]], rows)
    browser.sees("[aria-label='Income by year'] tr", "2025\tEUR\t€1,000.00")
    browser.press("Remove", "td button")
    browser.sees("dialog", "Gifts")
    confirm(browser, "Remove")
    check({x["source"] for x in f.hq.json("funding", "list")} == {"Grant"}, "the wrong entry went")


def check_invitation(f, browser):
    browser.open("invitations")
    browser.type("#field-chapter", "be")
    browser.type("#field-name", "Belgique")
    browser.press("Require my approval", "label")
    browser.press("Invite a chapter", "button")
    letter = browser.sees("#letter")
    check("README" in letter.get_property("value"), "the letter names no source of the package")
    browser.choose("#field-letter-language", "fr")
    wait_until(lambda: "invite Belgique à" in letter.get_property("value"), 60, "a French letter")
    token = letter.get_property("value").split("chapterd join ")[1].split()[0]
    f.daemon("join", token, "--dir", os.path.join(f.dir, "be"), "--dial-only", check=False)
    browser.sees(".invited code", f.hq.json("invite", "list")[0]["key"])
    browser.fits("invitations")
    browser.press("Approve")
    browser.sees(".invited", "Has joined")
    f.join("be", listen=False, token=token)
    browser.press("Chapters", "nav a")
    browser.sees("tr", "Belgique\tUp to date")
    browser.sees("tbody td[data-title='Version']", f.hq.json("version")["version"])


def test_funding_and_invitation():
    """Currencies are kept apart, and a chapter joins with a letter in its own language."""
    with Federation() as f, browser_of(f.hq) as browser:
        check_funding(f, browser)
        check_invitation(f, browser)


if __name__ == "__main__":
    run(test_overview, test_extra_memberships, test_linked_members, test_chapters,
        test_funding_and_invitation)
