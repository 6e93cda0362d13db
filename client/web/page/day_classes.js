/* SPDX-License-Identifier: MPL-2.0 */
/* day_classes.js - Show the figures by class of a count date or a detailed certificate. */
import { className } from "./classes.js";
import { note } from "./day_notes.js";
import { el, fillText } from "./dom.js";
import { _, number } from "./language.js";
import { figureColumn, table } from "./table.js";

const titleOf = (row) => className(row.class);

export const hasClasses = ({ classes }) => Boolean(classes?.some((row) => row.class));

export function drawClasses(day) {
    return hasClasses(day) && el("section", { class: "by-class" }, el("h2", {}, _("Members by class")),
        table(`${_("Members by class")} ${day.date}`, [
            [_("Class"), titleOf], figureColumn(_("Members"), "members"),
            day.classes.some((row) => row.members_expired > 0) && figureColumn(_("Of these, overdue"), "members_expired"),
        ], day.classes, { compact: true }));
}

/* Until the date is closed, name the chapters whose paid-up members headquarters counts differently. */
export function notesOfDifferences(day, nameOf) {
    const links = (row) => row.linked > 0 ? ` ${fillText(_("(through headquarters: {linked}, not billed here: {count})"),
        { linked: number(row.linked), count: number(row.billed_elsewhere) })}` : "";
    const list = (rows) => rows?.map((row) => `${titleOf(row)} ${number(row.memberships - row.expired)}${links(row)}`)
        .join(", ") || _("No figures by class");

    return day.chapters.filter((row) => row.classes_at_hq && !day.closed).map((row) => note(
        _("{name} signed these numbers of paid-up members: {own}. From the changes that it had received,"
          + " headquarters counted: {hq}."),
        { name: nameOf(row.chapter), own: list(row.classes), hq: list(row.classes_at_hq) }));
}
