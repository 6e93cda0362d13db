# SPDX-License-Identifier: MPL-2.0
"""HQ's list of member classes, and a member's class, in a browser."""

from api import equal
from browser import browser_of, run
from classes_test import add, class_of, declared
from federation import Federation, check
from web_days_test import DIALOG_BUTTON, finish_dialog
from web_member_test import edit, save

FIELD = "#field-member_class"


def change_the_list(hq, browser):
    browser.open("settings")
    browser.sees(".classes:not(:has(table))")
    browser.press("Add a class")
    browser.type("#field-name", "Life Member")
    finish_dialog(browser, "Add the class")
    browser.press("Add a class")
    for name, objection in (("life-member", "already a class"), ("chapter", "reserved")):
        browser.type("#field-name", name)
        browser.press("Add the class", DIALOG_BUTTON)
        browser.sees("#field-name-error", objection)
    browser.fits("class-dialog")
    browser.type("#field-name", "student")
    finish_dialog(browser, "Add the class")
    browser.press("", ".classes [aria-label*=Edit][aria-label*=student]")
    browser.choose("#field-right", "no-vote")
    finish_dialog(browser, "Save")
    browser.sees(".classes td", "No")
    equal(declared(hq), {"life-member": True, "student": False})
    browser.fits("classes")


def test_classes():
    with Federation() as f, browser_of(f.hq) as browser:
        ann = add(f.hq, "Ann Lee")
        edit(browser, ann)
        check(not browser.all(FIELD), "a federation without classes has no such field")
        bo = add(f.hq, "Bo Lee", "member_class=Gold", "applies_to=events")
        edit(browser, bo)
        browser.type(FIELD, "Silver")
        browser.type("input[value=events]", "courses")
        save(browser)
        browser.sees(".member-details tr", "Silver")
        equal([f.hq.json("members", "show", bo)[name] for name in ("member_class", "applies_to")],
              ["Silver", "courses"])
        change_the_list(f.hq, browser)

        edit(browser, ann)
        browser.choose(FIELD, "student")
        browser.fits("class-form")
        save(browser)
        browser.sees(".member-details tr", "student")
        browser.sees(".history", "Class")
        browser.fits("class-member")
        equal(class_of(f.hq, ann), "student")

        f.hq.ctl("classes", "set", "life-member=")
        browser.open("settings")
        browser.press("", ".classes [aria-label*=Remove][aria-label*=student]")
        finish_dialog(browser, "Remove the class")
        browser.sees(".classes:not(:has(table))")
        f.hq.ctl("classes", "set", "senior=vote")
        edit(browser, ann)
        browser.sees(FIELD, "not in use")
        browser.choose(FIELD, "")
        save(browser)
        browser.sees(".member-details")
        equal(class_of(f.hq, ann), None)


if __name__ == "__main__":
    run(test_classes)
