/* SPDX-License-Identifier: MPL-2.0 */
/* day_classes.js - Show the figures by class of a count date or a detailed certificate. */
import { note } from "./day_notes.js";
import { el } from "./dom.js";
import { _, number } from "./language.js";
import { figureColumn, table } from "./table.js";

const titleOf = (row) => row.class ?? _("No class");

export const hasClasses = ({ classes }) => Boolean(classes?.some((row) => row.class));

export function drawClasses(day) {
    return hasClasses(day) && el("section", { class: "by-class" }, el("h2", {}, _("Members by class")),
        table(`${_("Members by class")} ${day.date}`, [
            [_("Class"), titleOf], figureColumn(_("Members"), "memberships"),
            day.classes.some((row) => row.expired > 0) && figureColumn(_("Of these, expired"), "expired"),
        ], day.classes, { compact: true }));
}

/* Until the date is closed, name the chapters whose paid-up members headquarters counts differently. */
export function notesOfDifferences(day, nameOf) {
    const list = (rows) => rows?.map((row) => `${titleOf(row)} ${number(row.memberships - row.expired)}`).join(", ")
        || _("No figures by class");

    return day.chapters.filter((row) => row.classes_at_hq && !day.closed).map((row) => note(
        _("{name} signed these numbers of paid-up members: {own}. From the changes that it had received,"
          + " headquarters counted: {hq}."),
        { name: nameOf(row.chapter), own: list(row.classes), hq: list(row.classes_at_hq) }));
}
