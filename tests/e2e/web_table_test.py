# SPDX-License-Identifier: MPL-2.0
"""The member table in a real browser: columns, order, filters, paging, address and selection."""

from browser import browser_of, run
from federation import Federation, check, wait_until

COUNT = 1130  # more than one request of members.find can list
MARKUP = "<a href=x>First</a>"
ALL_IN_SIGHT = """return [...document.querySelectorAll(".rows *")].every(
    (x) => x.getBoundingClientRect().right <= innerWidth);"""
GO_BACK_BUT_STAY = """const here = location.href;
window.confirm = () => false;
addEventListener("hashchange", ({ newURL }) => newURL === here && arguments[0]());
history.back();"""
# Draw the tasks and the latest changes while the daemon's replies come in parts.
DRAW_FROM_PARTS = """const done = arguments[0];
const load = (name) => import(new URL(name, document.querySelector("script[type=module]").src));
const whole = window.fetch;
const asked = new Set();
window.fetch = async (url, options) => {
    const reply = await whole(url, options);
    if (url.endsWith("/log")) {
        const { changes, after } = await reply.json();
        const part = changes.slice(0, 2);
        return new Response(JSON.stringify({ changes: part, more: changes.length > 2,
                                             after: { ...after, fr: part.at(-1)?.seq } }));
    }
    if (!url.endsWith("/members.find") || asked.has(options.body)) {
        return reply;
    }
    asked.add(options.body);
    return new Response(JSON.stringify({ ...await reply.json(), found: 1, complete: false }));
};
(async () => {
    const page = { chapter: "fr", signal: new AbortController().signal };
    const tasks = await (await load("tasks.js")).drawTasks(page);
    const { feeds } = await (await load("server.js")).ask("status");
    const place = document.createElement("div");
    await (await load("latest_changes.js")).makeLatestChanges(place, page)(
        feeds.filter(({ chapter }) => chapter === "fr"), new Date().toISOString());
    return [tasks.textContent, place.querySelector("li").textContent];
})().catch((error) => [String(error), ""]).then((texts) => {
    window.fetch = whole;
    done(texts);
});"""


def fields_of(at):
    return {"name": "Member %04d" % at, "email": "m%d@example.org" % at, "Shelf": str(COUNT - at),
            "country": "BE" if at % 10 == 0 else "FR", "expires": "2090-%02d-15" % (at % 12 + 1),
            "status": "pending" if at % 50 == 0 else "active",
            **({"Group": "Youth"} if at % 100 == 7 else {}),
            **({"Surname": "Zed"} if at == 5 else {}),
            **({"tags": "board, Press"} if at < 3 else {})}


def shows(browser, count, first):
    """Wait until the table has settled with this many matches and this first row."""
    browser.sees(".count", count)
    browser.sees(".results:not(.loading) tbody tr:first-child th", first)


def address(browser):
    return browser.driver.execute_script("return location.hash")


def check_order_and_paging(browser):
    browser.sees(".count strong", "1,108 members")  # 23 are pending
    shows(browser, "1,131 records", MARKUP)
    visible = browser.driver.execute_script(
        "return [...document.querySelectorAll('tbody tr')]"
        ".filter((row) => row.getBoundingClientRect().bottom <= innerHeight).length")
    check(visible >= 10, "only %d rows are visible without scrolling" % visible)
    browser.type("#page-number", "23\n")
    shows(browser, "1,131", "Member 1099")
    check(len(browser.all("tbody tr")) == 31, "the last page")
    browser.press("Columns")
    browser.press("Shelf", "dialog label")
    browser.press("Apply")
    browser.press("Shelf", "th button")
    shows(browser, "1,131", "Member 1129")
    browser.press("Shelf", "th button")
    shows(browser, "1,131", "Member 0000")
    browser.sees("th[aria-sort=descending]", "Shelf")
    browser.open("members?sort=country")
    browser.sees(".results:not(.loading) tbody tr:first-child", "Belgium")
    browser.open("members?sort=-country")
    browser.sees(".results:not(.loading) tbody tr:first-child", "Switzerland")  # CH is before FR
    browser.open("members?page=999")
    shows(browser, "1,131", "Member 1099")
    browser.sees("th", "Shelf")


def check_filters_in_the_address(browser):
    browser.choose("#field-country", "BE")
    shows(browser, "113 records", "Member 0000")
    browser.choose("#field-expiry", "custom")
    browser.choose("#field-from", "2090-11-15")
    browser.choose("#field-to", "2090-11-15")
    shows(browser, "19 records", "Member 0010")
    browser.choose("#field-status", "pending")
    shows(browser, "3 records", "Member 0250")
    browser.driver.refresh()
    shows(browser, "3 records", "Member 0250")
    browser.press("Member 0250", "tbody a")
    browser.sees("h1", "Member 0250")
    browser.driver.back()
    shows(browser, "3 records", "Member 0250")
    browser.driver.back()
    shows(browser, "19 records", "Member 0010")
    check(browser.sees("#field-status").get_property("value") == "", "the filter follows Back")
    browser.press("Clear filters")
    shows(browser, "1,131", MARKUP)
    browser.sees("#field-tag option", "Press")
    browser.choose("#field-tag", "Press")
    shows(browser, "3 records", "Member 0000")
    browser.type("#search", "m2@")
    shows(browser, "1 member", "Member 0002")
    check(address(browser) == "#/members?search=m2%40&tag=Press", address(browser))
    browser.open("members?status=nonsense")
    browser.sees(".results [role=alert]")
    check(not browser.all("tbody tr"), "rows are shown for a filter that was refused")


def check_last_names_and_phones(browser):
    browser.open("members")
    shows(browser, "1,131", MARKUP)
    browser.press("by last name", "th button")
    shows(browser, "1,131", "Member 0000")
    browser.resize(390)
    check(browser.driver.execute_script(ALL_IN_SIGHT), "the table scrolls sideways on a phone")
    browser.press("", "#reverse")
    shows(browser, "1,131", "Member 0005")  # by the field Surname
    browser.choose("#order", "name")
    shows(browser, "1,131", MARKUP)
    browser.resize(1280, 800)


def check_custom_field_and_ranges(browser):
    browser.choose("#field-field", "Shelf")
    browser.sees(".filters .hint", "only the most common")
    browser.choose("#field-field", "Group")
    browser.sees("#field-value option", "Youth")
    check(not browser.all(".filters .hint"), "a complete list has a hint")
    browser.choose("#field-value", " ")
    shows(browser, "1,119 records", MARKUP)
    browser.choose("#field-value", "Youth")
    browser.driver.refresh()
    shows(browser, "12 members", "Member 0007")
    browser.sees("tbody td", "Youth")
    browser.press("", "tbody tr:nth-child(9) input")
    browser.shift_click("tbody tr:nth-child(2) input")
    browser.sees(".selection strong", "8 selected")
    browser.shift_click("tbody tr:nth-child(4) label", -15)  # beside the box
    browser.sees(".selection strong", "5 selected")
    check(len(browser.all("tbody tr:nth-child(n+5):nth-child(-n+9) :checked")) == 5,
          "another range")
    browser.fits("members-by-field")


def check_replies_in_parts(browser):
    tasks, latest = browser.driver.execute_async_script(DRAW_FROM_PARTS)
    check("23 applicants" in tasks, tasks)
    check("Member 1129" in latest, latest)


def check_selection(browser, node):
    browser.open("members?country=BE")
    shows(browser, "113 records", "Member 0000")
    browser.press("", "#pick-all")
    browser.sees(".selection strong", "50 selected")
    browser.press("Select all 113")
    browser.sees(".selection", "(63 not on this page)")
    browser.press("", "tbody input")
    browser.press("Next")
    browser.sees(".results:not(.loading) tbody tr:first-child:has(:checked)", "Member 0500")
    browser.sees(".selection strong", "112 selected")
    browser.type("#search", "member 05")
    wait_until(lambda: not browser.all(".count", "113 records"), 60, "the search")
    browser.sees(".selection", "not on this page")
    browser.fits("members")
    browser.choose("#field-country", "FR")
    wait_until(lambda: not browser.all(".selection button"), 60, "a filter clears the selection")
    browser.open("members?search=newcomer")
    browser.sees(".nobody")
    check(not browser.all(".summary button:not([hidden])", "Export"), "an empty list has an export")
    node.add(name="Ann Newcomer")
    shows(browser, "1 member", "Ann Newcomer")


def check_stale_selection(browser, node):
    """A member who has left the list is not acted on, and staying on the page keeps a dialog."""
    browser.open("members?tag=board")
    shows(browser, "3 records", "Member 0000")
    browser.press("", "#pick-all")
    node.ctl("members", "edit", browser.sees("tbody input").get_property("value"), "tags=Press")
    browser.sees("#pick-all").send_keys("\n")
    browser.press("Renew", ".selection button:focus")
    browser.sees("#message", "1 member is no longer on this list")
    browser.press("Renew", ".selection button:enabled")
    browser.sees("dialog h2", "2")
    browser.type("dialog #field-amount", "25")
    browser.driver.execute_async_script(GO_BACK_BUT_STAY)
    browser.press("Cancel", "dialog[open] button")


def check_classes(browser, hq, fr):
    check(not browser.all("#field-class") and not browser.all("th", "Class"),
          "there are no classes yet")
    hq.ctl("classes", "set", "student=no-vote")
    wait_until(lambda: fr.ask("classes")["rows"], 60, "the classes")
    fr.ctl("members", "edit", browser.sees("tbody input").get_property("value"),
           "member_class=student")
    browser.open("members")
    shows(browser, "1,132 records", MARKUP)
    browser.choose("#field-class", "none")
    shows(browser, "1,131 records", MARKUP)
    browser.choose("#field-class", "student")
    wait_until(lambda: len(browser.all("tbody tr")) == 1, 60, "one student")
    browser.sees("tbody td", "student")
    browser.fits("members-by-class")
    browser.open("members?chapter=all&class=none")
    browser.sees(".list-note", "Only your own members")
    browser.choose("#field-chapter", "hq")
    wait_until(lambda: len(browser.all("tbody tr")) == 1, 60, "the member of HQ")
    check(not browser.all("#field-class") and not browser.all("th", "Class"),
          "others' classes are shown")


def check_headquarters(browser):
    browser.press("Members", "nav a")
    shows(browser, "1,133 records", MARKUP)
    browser.sees("th", "Class")
    browser.choose("#field-region", "Europe")
    shows(browser, "1,132 records", MARKUP)
    browser.press("", "#pick-all")
    browser.sees(".selection", "Only a member's own chapter can make changes.")
    check(not browser.all(".selection button", "Renew"), "HQ may renew a chapter's members")
    browser.open("members?chapter=hq")
    shows(browser, "1 member", "Direct Member")
    browser.press("", "#pick-all")
    browser.sees(".selection button", "Renew")
    browser.open("members?tag=board")
    browser.sees(".list-note", "keep their tags private")


def test_table():
    with Federation() as f:
        fr = f.join("fr")
        f.hq.ctl("chapters", "edit", "fr", "--region", "Europe")
        f.hq.add(name="Direct Member")
        fr.add(name=MARKUP, country="CH")
        fr.apply([{"op": "put", "fields": fields_of(at)} for at in range(COUNT)])
        with browser_of(fr) as browser:
            check_order_and_paging(browser)
            check_filters_in_the_address(browser)
            check_last_names_and_phones(browser)
            check_custom_field_and_ranges(browser)
            check_replies_in_parts(browser)
            check_selection(browser, fr)
            check_stale_selection(browser, fr)
            check_classes(browser, f.hq, fr)
        f.agree()
        f.hq_has_all()
        with browser_of(f.hq) as browser:
            check_headquarters(browser)


if __name__ == "__main__":
    run(test_table)
