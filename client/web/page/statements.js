/* SPDX-License-Identifier: MPL-2.0 */
/* statements.js - Show the dues statement of one chapter, or of all, for printing on a page each. */
import { drawNotes, noteClosedTwice, noteElsewhere, noteIncoming, noteShare, notesOfExpired, notesOfRates,
         noteWithoutClasses } from "./day_notes.js";
import { longDate } from "./day_terms.js";
import { button, el, fill, replace } from "./dom.js";
import { askDues, askDuesOf, drawItems, drawOwed, explainState, markDues } from "./dues.js";
import { _, date, locale } from "./language.js";
import { backLink, heading } from "./pieces.js";
import { ask, chapterNames } from "./server.js";
import { noRows } from "./table.js";

const sources = {
    chapter: _("Counted and signed by the chapter"),
    hq: _("Counted by headquarters, from the last changes that it had received"),
    today: _("Active members on the statement date"),
};

function drawStatement(dues, row, nameOf, notes) {
    const fact = (title, value) => el("div", {}, el("dt", {}, title), el("dd", {}, value));
    const own = (codes) => codes?.filter((code) => code === row.chapter);
    const owes = row.amount > 0;

    return el("article", { class: "paper statement" },
        el("p", { class: "issuer" }, el("bdi", {}, nameOf("hq"))),
        el("div", { class: "apart" }, el("h2", {}, _("Dues statement")), markDues(dues)),
        el("dl", { class: "facts" },
           fact(_("Chapter"), [el("bdi", {}, nameOf(row.chapter)), ` (${row.chapter})`]),
           fact(_("Reference"), row.reference),
           fact(_("Statement date"), dues.state === "final" ? longDate(dues.closed_at ?? dues.date)
               : new Date().toLocaleDateString(locale, { dateStyle: "long" })),
           fact(_("Count date"), fill(_("{date}, at 00:00 UTC"), { date: longDate(dues.date) })),
           fact(_("Member count"), sources[row.counted_by]),
           owes && fact(_("Due date"), longDate(dues.due))),
        drawItems(dues, row), drawOwed(dues, row),
        owes && dues.state === "final" && dues.payment && el("section", { class: "payment" },
            el("h3", {}, _("How to pay")), el("p", { class: "instructions", dir: "auto" }, dues.payment),
            el("p", {}, fill(_("Please quote the reference {reference}."), { reference: row.reference }))),
        el("p", { class: "closing" }, explainState(dues)),
        drawNotes(noteClosedTwice(dues), notesOfExpired({ ...dues, lapses_unknown: own(dues.lapses_unknown) }, [row], nameOf),
                  noteIncoming(row), noteElsewhere(row), noteShare(row), noteWithoutClasses(own(dues.without_classes), nameOf),
                  notes.map((note) => note.cloneNode(true))));
}

export async function showStatements(main, page, when, chapter) {
    const [day, nameOf] = await Promise.all([ask("days.show", { date: when }), chapterNames()]);
    const dues = day.currency && await (chapter ? askDuesOf(day, chapter) : askDues(day));
    const notes = await notesOfRates(dues ?? day);
    const rows = dues?.rows ?? [];

    replace(main, el("div", { class: "paper-tools screen-only" }, backLink(`#/day/${when}`, date(when)),
                     heading(chapter ? _("Dues statement") : _("Dues statements"),
                             rows.length > 0 && button(_("Print"), () => print(), "main"))),
            rows.length === 0 && noRows(_("No dues are owed for this count date.")),
            rows.map((row) => drawStatement(dues, row, nameOf, notes)));
}
