/* SPDX-License-Identifier: MPL-2.0 */
/* day_review.js - Draw the table of the chapters whose figures for a count date need a look. */
import { drawProblems, problemsOf } from "./alarms.js";
import { moneyOf } from "./amounts.js";
import { notesOfDifferences } from "./day_classes.js";
import { drawNotes } from "./day_notes.js";
import { el, fillText } from "./dom.js";
import { _, date, number } from "./language.js";
import { askSeats, contactOf, drawContact } from "./seats.js";
import { figureColumn, table } from "./table.js";

const reasons = {
    "silent": _("Its count has not arrived."),
    "older": _("Its version of chapterd is too old for count dates."),
    "forked": _("It signed two conflicting histories of changes."),
    "shut-out": _("Headquarters has suspended or closed it."),
    "late": _("It signed a count, but headquarters closed the date without it."),
    "different": _("Its signed count does not match its member list."),
    "malformed": _("Its signed count is damaged."),
    "wrong-key": _("Its count is not signed with its own key."),
    "too-large": _("Its count is above the number of members that it may have."),
    "replaced": _("Headquarters accepted a different count from the one received here."),
    "not-here": _("The count that headquarters accepted has not arrived here."),
    "left-out": _("The count of headquarters is used instead."),
    "stale-list": _("Its scheduled import was not up to date."),
    "restored": _("It counted right after a restore, so some classes or chapters may be outdated."),
    "open-question": _("Its list had an open question about who counts."),
    "no-classes": _("Its count has no classes."),
    "classes-differ": _("Headquarters counted differently, from the changes that it had received."),
    "signed-two": _("It signed two different counts. The first is used."),
    "counted-early": _("By its clock, the date had not begun."),
    "counted-late": _("It counted late, so later changes are included."),
};

const sayWhy = (row) => [
    ...row.reasons.map((reason) => reasons[reason] ?? reason),
    row.list_read && fillText(_("List last read: {when}"), { when: date(row.list_read.slice(0, 10)) }),
].filter(Boolean).join(" ");

export async function drawReview(day, nameOf, isHq) {
    const rows = day.review ?? [];
    const terms = isHq && rows.length > 0 ? await askSeats(undefined, { deep: true }) : [];
    const contact = (row) => drawContact(contactOf(terms, row.chapter));
    const money = day.currency && await moneyOf(day.currency);
    const count = (title, key) => [title, (row) => row[key] > 0 && number(row[key]), "figure"];

    return [rows.length > 0 && el("section", { class: "day-review" },
        el("h2", {}, _("Chapters that need a look")),
        table(`${_("Chapters that need a look")} ${day.date}`, [
            [_("Chapter"), (row) => el("bdi", {}, nameOf(row.chapter))],
            [_("Problem"), sayWhy],
            count(_("Overdue"), "expired"), count(_("No end date"), "undated"), count(_("May count twice"), "twice"),
            figureColumn(_("Members in doubt"), "members"),
            money && [_("Dues in doubt"), ({ amount }) => amount !== null && money.format(amount), "figure",
                      ({ amount }) => amount && money.raw(amount)],
            ("ask" in rows[0] || rows.some(contact)) &&
            [_("Whom to ask"), (row) => contact(row) ?? el("bdi", {}, row.ask ?? _("Secretary"))],
        ], rows)), drawNotes(notesOfDifferences(day, nameOf)), drawProblems(problemsOf(day.alarms ?? []))];
}
