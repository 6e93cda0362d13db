# SPDX-License-Identifier: MPL-2.0
"""The review of imported rows in a real browser, and edits made while a preview is open."""

from browser import browser_of, run
from federation import Federation, check, wait_until
from support import equal, write

HEADER = "Name,Email,City,Phone,Expires\n"
NAMES = ["Ann Abel", "Bob Ito", "Cy Fox", "Di Roy", "Eve Sand", "Flo Webb", "Gus Ng"]


def list_of(header=HEADER, **cells):
    """Return the club's list.  An argument replaces the cells after one member's address."""
    return (header + "".join(
        "%s,%s@example.org,%s\n" % (name, first, cells.get(first, "Metz,0123,2060-12-31"))
        for name in NAMES for first in [name.split()[0]])).encode()


def stored(node, field):
    return {x["name"].split()[0]: x.get(field) for x in node.json("export")}


def waits_for(browser, count):
    browser.sees(".reviews h2", "One row" if count == 1 else "%d rows" % count)


def check_cells(node, browser, ids):
    """The preview says what will wait.  Each cell has both values, their origins and an answer."""
    node.ctl("members", "edit", ids["Ann"], "city=Lille")
    node.ctl("members", "edit", ids["Bob"], "city=Brest")
    node.add(name="Hal Ott", email="hal@example.org")
    browser.drop("club.csv",
                 list_of(Ann="Nice,,2060-12-31") + b"Hal Ott,ott@example.org,Pau,,2060-12-31\n")
    browser.sees(".held h2", "2 cells will wait")
    browser.sees(".held tr", "changed both in the list and here")
    browser.sees("details.kept:not([open])", "1 cell differs")
    browser.sees(".sums", "6 unchanged")
    equal([x.text for x in browser.all(".question")], [])
    browser.fits("review-preview")
    browser.press("Continue to the review")
    browser.press("Review the waiting rows")
    waits_for(browser, 2)
    browser.sees(".side.accept", "club.csv · Row 2")
    browser.sees(".side.accept", "(empty)")
    check("Edited by" in browser.sees(".side.reject", "Lille").text, "the edit is not named")
    check("Import of club.csv" in browser.sees(".side.reject", "0123").text, "no file is named")
    browser.fits("review-receipt")
    browser.sees("button[aria-label^='\u2068Use this'][aria-label*=Nice]").send_keys("\n")
    wait_until(lambda: len(browser.all(".cell")) == 1, 60, "one cell is left")
    check(browser.all(".review:focus"), "the keyboard has lost its place")
    equal((stored(node, "city")["Ann"], stored(node, "phone")["Ann"]), ("Nice", "0123"))
    browser.press("Keep this")
    browser.sees(".sums", "1 row reviewed")
    browser.press("Add as a new member")
    browser.sees(".sums", "1 new member")
    browser.sees(".outcome", "9")
    browser.sees(".receipt a", "Show the members")
    equal((stored(node, "city")["Bob"], stored(node, "phone")["Ann"]), ("Brest", "0123"))


def check_groups(node, browser, ids):
    """One click answers a group or a file, but not a row that has changed since it was drawn."""
    def send(name, header, **cells):
        path = write(node.federation, name, list_of(header, **cells))
        equal(node.ctl("import", path, "--apply", check=False)[0], 4)

    everyone = dict.fromkeys(ids, "Oslo")
    send("wrong.csv", "Name,Email,Town\n", **everyone)
    browser.speak("en")
    browser.press("7 imported rows to review", ".tasks a")
    browser.sees(".more", "Showing 3 of 7 rows")
    equal(len(browser.all(".review")), 3)
    browser.fits("review-group")
    browser.press("Show more")
    browser.press("Gus Ng", ".review a")
    browser.press("Use this", ".reviews:has(~ .member-page) button")
    browser.sees(".member-details", "Oslo")
    browser.open("review")
    browser.press("Reject its 6 rows")
    browser.sees(".reviews", "No row needs an answer")
    equal([name for name, city in stored(node, "city").items() if city == "Oslo"], ["Gus"])

    send("terms.csv", "Full name,Email,Paid until\n", **dict.fromkeys(ids, "2059-06-30"))
    browser.open("lists")
    browser.sees(".review-group h3", "takes paid time away")
    browser.sees(".side.accept", "Jun 30, 2059")
    node.ctl("members", "edit", ids["Di"], "expires=2061-12-31")
    browser.press("Use the list's values for all 7")
    browser.sees("#message", "1 row was not")
    browser.sees("#message", "changed this field in the meantime")
    browser.sees(".review-group h3", "changed here after")
    waits_for(browser, 1)
    browser.sees(".side.reject", "Dec 31, 2061")
    equal(list(stored(node, "expires").values()).count("2059-06-30"), 6)
    browser.press("Keep this")
    wait_until(lambda: not browser.all(".review"), 60, "the last row is answered")


def check_edits_during_a_preview(node, browser, ids):
    """Not even the box that accepts doubtful cells overwrites such an edit."""
    node.ctl("members", "edit", ids["Eve"], "phone=0456")
    browser.drop("club.csv", list_of(Ann="Nice,,2060-12-31", Di="Metz,0777,2060-12-31",
                                     Eve="Metz,0888,2060-12-31", Flo="Metz,0999,2060-12-31"))
    browser.press("The list is right", "label")
    browser.sees("#import:enabled", "Import 3 changes")
    node.ctl("members", "edit", ids["Di"], "phone=0555")
    browser.press("Import 3 changes")
    browser.sees(".overtaken", "while the preview was open")
    browser.sees(".side.reject", "0555")
    equal([stored(node, "phone")[x] for x in ("Di", "Eve", "Flo")], ["0555", "0888", "0999"])


def test_review():
    with Federation() as f, browser_of(f.hq) as browser:
        browser.open("lists")
        browser.drop("club.csv", list_of())
        browser.press("Import 7 members")
        browser.sees(".receipt")
        ids = stored(f.hq, "id")
        for step in (check_cells, check_groups, check_edits_during_a_preview):
            step(f.hq, browser, ids)


if __name__ == "__main__":
    run(test_review)
