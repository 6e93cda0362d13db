/* SPDX-License-Identifier: MPL-2.0 */
/* import_notices.js - Show the importer's notices: warnings above the rows, and the rest below. */
import { button, el, fill } from "./dom.js";
import { fieldName, withoutLinkFields } from "./fields.js";
import { isKeptCell } from "./import_cells.js";
import { _, language, n_, number } from "./language.js";
import { warnings } from "./written.js";

const SHOWN = 3; /* notices of one kind, before the others are folded */

/* Notices that the page shows in another way, or that ask nothing of the user. */
const shownElsewhere = new Set(["encoding-guessed", "columns-read", "column-kept", "column-not-read", "country-read",
                                "map-remembered", "reviews-wait", "changes-wait", "sheet-chosen", "category-unknown"]);
/* Notices that only explain.  Any other one is a warning, so that a new kind is not missed. */
const harmless = new Set(["names-joined", "names-turned", "dates-decided", "date-completed", "calendar-read",
                          "text-repaired", "matched-by-name", "column-shortened", "joined-kept",
                          "row-is-header", "encoding-ignored", "superseded"]);

/* The page has its own texts for these. */
const texts = {
    "joins-later": warnings["joins-later"],
    "calendar-remembered": _("The dates are not read in the Gregorian calendar, because of an earlier answer."
      + " You can change it under \"Your answers\"."),
    "joined-kept": _("The file has a later date in \"Member since\". The earlier date is kept."),
    "rejoins": _("This person had left, and the row makes them an active member again. If that is wrong, correct the row"
      + " or delete it."),
};

const listOf = (items) => new Intl.ListFormat(language).formatToParts(items)
    .map(({ type, value }) => type === "element" ? el("bdi", { class: "who" }, value) : value);
const moreOf = (count) => fill(n_("and {count} more row", "and {count} more rows", count),
                               { count: number(count) });

const textOf = ({ code, text }) => texts[code] ?? text;

/* Notices of one kind with the same text become one line, which names their rows. */
function drawKind(total, notices) {
    const drawText = (notice) => el("span", { class: "sentence" }, textOf(notice));
    const drawPlace = ({ row, name }) =>
        [fill(_("Row {line}"), { line: number(row) }), name ? [" · ", el("bdi", {}, name)] : null];
    const drawOne = (notice) => el("li", {},
        notice.line > 0 && el("span", { class: "where" }, drawPlace(notice)), drawText(notice));
    const fold = (summary, items) => el("details", {}, el("summary", {}, el("span", {}, summary)),
        el("ul", { class: "findings" }, items,
           total > notices.length && el("li", {}, el("span", {}, moreOf(total - notices.length)))));

    if (total <= SHOWN) {
        return notices.map(drawOne);
    }
    if (notices.every((notice) => notice.line > 0 && textOf(notice) === textOf(notices[0]))) {
        return el("li", {},
            el("span", { class: "where" }, fill(n_("{count} row", "{count} rows", total), { count: number(total) })),
            drawText(notices[0]),
            fold(_("Which rows?"), notices.map((notice) => el("li", {}, el("span", {}, drawPlace(notice))))));
    }
    return [notices.slice(0, SHOWN).map(drawOne), el("li", {}, fold(
        fill(n_("{count} more like this", "{count} more like this", total - SHOWN), { count: number(total - SHOWN) }),
        notices.slice(SHOWN).map(drawOne)))];
}

/* The kept cells have their own table.  Some share a code with other notices. */
function drawNotices(picture, isWanted) {
    const codes = Object.keys(picture.notice_counts).filter((code) => !shownElsewhere.has(code) && isWanted(code));

    return codes.flatMap((code) => {
        const notices = picture.notices.filter((notice) => notice.code === code && !isKeptCell(notice));

        return notices.length > 0 ? [drawKind(picture.notice_counts[code] - (picture.kept_counts[code] ?? 0), notices)] : [];
    });
}

function drawColumnFindings(picture) {
    const shown = withoutLinkFields(picture.preview.columns.map(({ field }) => field ?? ""));
    const custom = picture.preview.columns
        .filter(({ holds, extra, field }, at) => holds === "own" && extra && fieldName(field) === field &&
                                                 shown.includes(field) && at !== picture.class_column && at !== picture.chapter_column)
        .map(({ column }) => column);
    const dropped = picture.preview.columns.filter(({ holds, filled }) => holds === "nothing" && filled > 0)
        .map(({ column }) => column || _("(empty)"));
    const check = (text) => button(text, () => document.getElementById("columns").focus(), "quiet");

    return [
        custom.length > 0 && el("li", {}, el("span", {}, fill(
            n_("{count} column was not recognized and is kept as a custom field:",
               "{count} columns were not recognized and are kept as custom fields:", custom.length),
            { count: number(custom.length) }), " ", listOf(custom), ". ",
            check(_("Check the columns")))),
        dropped.length > 0 && el("li", {}, el("span", {}, fill(
            n_("{count} column is not imported:", "{count} columns are not imported:", dropped.length),
            { count: number(dropped.length) }), " ", listOf(dropped), ".")),
        picture.sheet && el("li", {}, el("span", {},
            fill(_("The file has several sheets. Only \"{sheet}\" is imported."), { sheet: picture.sheet }), " ",
            check(_("Choose another sheet")))),
    ].filter(Boolean);
}

export function drawWarnings(picture) {
    const findings = [...drawColumnFindings(picture), ...drawNotices(picture, (code) => !harmless.has(code))];

    return findings.length > 0 && el("section", { class: "card question warnings", "aria-label": _("Warnings") },
                                     el("ul", { class: "findings" }, findings));
}

export function drawNotes(picture) {
    const notes = drawNotices(picture, (code) => harmless.has(code));

    return notes.length > 0 && el("section", {}, el("h2", {}, _("Good to know")),
                                  el("div", { class: "card" }, el("ul", { class: "findings" }, notes)));
}
