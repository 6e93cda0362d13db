# SPDX-License-Identifier: MPL-2.0
"""Each page puts its task first, with at most one banner, and shows names as they were typed."""

import io
import zipfile
from xml.etree import ElementTree

from api import equal
from browser import browser_of, run
from dated import Dated
from federation import check, wait_until
from web_days_test import SHEET, finish_dialog, rows_of

LIST = """Name,E-mail,Paid until,Member class
Ann Due,ann@example.org,2031-12-31,ÉTUDIANT
Bo Due,bo@example.org,2031-12-31,Membre bienfaiteur
Cy Paid,cy@example.org,2032-12-31,
Di Gone,di@example.org,2030-12-31,
"""
BANNERS = """return [...document.querySelectorAll("#banner > *, main p, main div, main ul")].filter(
    (x) => x.offsetWidth > 300 && !["rgba(0, 0, 0, 0)", "rgb(255, 255, 255)", "rgb(247, 246, 243)"]
        .includes(getComputedStyle(x).backgroundColor)).length"""


def texts(browser, selector):
    browser.sees(selector)
    return [" ".join(x.split()) for x in browser.driver.execute_script(
        "return [...document.querySelectorAll(arguments[0])].map((x) => x.innerText)", selector)]


def stored(node, field):
    return {x["name"].split()[0]: x[field]
            for x in node.ask("members.find", chapter=node.code)["members"] if field in x}


def take_first_steps(browser):
    equal(len(texts(browser, ".first-steps a")), 2)
    check("0" not in browser.sees("main").text, "a new headquarters sees zeros")
    browser.press("Set the membership year and the classes")
    for name in "Étudiant", "Membre bienfaiteur":
        browser.press("Add a class")
        browser.type("#field-name", name)
        finish_dialog(browser, "Add the class")
        browser.sees(".classes th", name)
    check(len(browser.sees("main").text.split()) < 120, "the settings explain too much")


def import_and_complete(browser, fr):
    browser.open("lists")
    browser.drop("list.csv", LIST.encode())
    browser.sees(".added td", "Membre bienfaiteur")
    browser.press("Import 4 members")
    browser.sees(".no-country", "4 members have no country")
    equal(stored(fr, "country"), {"Ed": "BE"})
    browser.press("Set country")
    finish_dialog(browser, "Save")
    equal(stored(fr, "country"), {"Ed": "BE", **dict.fromkeys(("Ann", "Bo", "Cy", "Di"), "FR")})
    browser.open("changes")
    browser.press("Undo import")
    browser.sees("dialog", "Undo the later changes first")
    equal(texts(browser, "dialog button"), ["Close"])
    browser.press("Close", "dialog button")
    browser.press("Undo", ".recent-changes [aria-describedby^=change]")
    browser.sees("#message", "undone for 4 members")

    browser.open("members")
    browser.choose("#field-country", " ")
    browser.sees(".count", "4 records")
    browser.press("", ".results:not(.loading) input[aria-label*='Cy Paid']")
    browser.press("Set class")
    browser.press("Étudiant", "dialog option")
    finish_dialog(browser, "Save")
    equal(stored(fr, "member_class")["Cy"], "etudiant")
    browser.open("changes")
    for entry in "Import of list.csv", "Edit: 4 members", "Edit: Cy Paid":
        browser.sees(".recent-changes li", entry)


def copy_the_unpaid(browser, link):
    browser.driver.get("http://%s/" % browser.host)
    browser.driver.execute_script(
        "navigator.clipboard.writeText = async (text) => { window.copied = text; }")
    browser.press(link)
    browser.sees(".count", "Clear filters")
    browser.press("Copy e-mail addresses")
    browser.sees("#message", "were copied")
    equal(browser.driver.execute_script("return copied"), "ann@example.org, bo@example.org")


def look_at_the_table(browser):
    browser.open("members")
    browser.sees(".tasks", "1 applicant")
    browser.sees("td", "Belgium")
    browser.sees("tbody th", "Flo New")
    equal(texts(browser, "thead th"),
          ["Name Sort by last name", "Status", "Class", "Paid until", "E-mail", "Country"])
    equal(browser.driver.execute_script(BANNERS), 1)
    browser.resize(390, 844)
    top = browser.driver.execute_script(
        "return document.querySelector('tbody tr').getBoundingClientRect().top + scrollY")
    check(top <= 844 / 2, "the first member starts at %d" % top)
    browser.resize(1280)


def export_and_import(browser, hidden):
    """Internal columns are hidden, and the file comes back unchanged and without a warning."""
    browser.open("settings")
    browser.press("Backups on this computer")
    name, data = browser.download(lambda: browser.press("Download the member list"))
    header, *rows = rows_of(data)
    with zipfile.ZipFile(io.BytesIO(data)) as package:
        columns = ElementTree.fromstring(package.read("xl/worksheets/sheet1.xml"))
    equal({header[int(x.get("min")) - 1] for x in columns.iter(SHEET + "col") if x.get("hidden")},
          hidden)
    check(not any("_" in x for x in set(header) - hidden), header)
    check("Étudiant" in [row[header.index("Class")] for row in rows], rows)
    browser.open("lists")
    browser.drop(name, data)
    equal(texts(browser, ".sums"), ["%d unchanged" % len(rows)])
    equal([x.text for x in browser.all(".warnings")], [])
    check(not hidden & set(texts(browser, ".columns th")), "the preview lists internal columns")
    browser.press("Cancel")


def read_the_rates(browser):
    browser.open("days")
    browser.press("Declare a count date")
    browser.type("#field-individual", "10")
    equal(texts(browser, "label[for=field-rate-etudiant]"), ["Étudiant"])
    equal(browser.sees("#field-rate-etudiant").get_attribute("placeholder"), "10")
    browser.press("Cancel", "dialog button")
    wait_until(lambda: not browser.all("dialog"), 60, "the dialog closes", 0.05)


def read_an_old_import(browser, f):
    browser.open("lists")
    browser.drop("old.csv", b"name,email\nGil Old,gil@example.org\n")
    browser.press("Import 1")
    browser.sees(".receipt")
    gil = stored(f.hq, "id")["Gil"]
    f.pass_to("2032-02-24 12:00")
    f.pass_a_day()
    f.hurry_until(lambda: not f.hq.ask("members.history", id=gil)["changes"][0]["file"], 60,
                  "the import expires")
    browser.speak("fr")
    browser.open("member/" + gil)
    equal(texts(browser, ".history .hint")[0].split(" · ")[1], "Import")
    browser.speak("en")


def test_calm_pages():
    with Dated(begins="2031-12-09 12:00") as f:
        with browser_of(f.hq) as browser:
            take_first_steps(browser)
        fr = f.join("fr", token=f.invite("fr", "--name", "France", "--country", "FR"))
        fr.add(name="Ed Abroad", country="BE")
        f.hq.ctl("days", "declare", "2032-01-04", "--currency", "EUR", "--rate", "individual=10",
                 "--rate", "etudiant=4", "--rate", "organization=100")
        f.hq.ctl("days", "declare", "2032-01-05", "--for", "election")
        f.agree()
        with browser_of(fr) as browser:
            import_and_complete(browser, fr)
            f.hq.add(name="Flo New", applies_to="fr", member_class="etudiant")
            copy_the_unpaid(browser, "2 have not renewed")
            look_at_the_table(browser)
            browser.press("Dues and elections", "#menu a")
            browser.sees("h1", "Dues and elections")
            equal(texts(browser, ".dues tbody th"), ["Individuals", "Étudiant"])
            equal(texts(browser, ".declared thead th"), ["Date", "Purpose", "Status"])
            equal(browser.driver.execute_script(BANNERS), 1)
            export_and_import(browser, {"hq_id", "hq_link", "hq_version", "updated"})
            f.pass_to("2032-01-06 12:00")
            f.signed("2032-01-05")
            copy_the_unpaid(browser, "2 have lapsed recently")
            fr.stop()
            browser.sees(".banner")
            equal(browser.driver.execute_script(BANNERS), 1)
        wait_until(lambda: stored(f.hq, "answers"), 60, "the chapter's answer")
        with browser_of(f.hq) as browser:
            browser.sees(".overview > section:has(table) + .world svg")
            equal(texts(browser, ".state .figures div"), ["Chapters 1", "Countries 1"])
            export_and_import(browser, {"answers", "hq_version", "updated"})
            read_the_rates(browser)
            read_an_old_import(browser, f)


if __name__ == "__main__":
    run(test_calm_pages)
