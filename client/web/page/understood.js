/* SPDX-License-Identifier: MPL-2.0 */
/* understood.js - Show what an import has understood: totals, columns and a few whole members. */
import { el, fill } from "./dom.js";
import { fieldName, fieldValue, fieldsOf } from "./fields.js";
import { _, country, n_, number } from "./language.js";
import { figures } from "./pieces.js";
import { table } from "./table.js";

const COUNTRIES_SHOWN = 8;

function drawTotals({ status, country: countries, no_mail: noMail }) {
    const all = Object.entries(countries);
    const others = all.slice(COUNTRIES_SHOWN).reduce((sum, [, count]) => sum + count, 0);

    return el("section", { class: "card totals", "aria-labelledby": "totals" },
        el("h2", { id: "totals" }, _("The members in this file, after the import")),
        figures(...Object.entries(status).map(([word, count]) => [fieldValue("status", word), count]),
                [_("Want no mail"), noMail]),
        all.some(([code]) => code !== "") && figures(
            ...all.slice(0, COUNTRIES_SHOWN).map(
                ([code, count]) => [code === "" ? _("No country") : country(code), count]),
            [_("Other countries"), others > 0 ? others : null]));
}

const rowCount = (rows) => el("span", { class: "small" }, " ",
                              fill(n_("({count} row)", "({count} rows)", rows), { count: number(rows) }));

/* Dates are spelled out, so that a swapped day and month can be seen. */
function drawStored({ field }, stored) {
    if (stored === "") {
        return _("no effect");
    }
    return stored === "mail=no" ? _("Wants no mail") : fieldValue(field, stored);
}

function drawExample(column, { file, stored, rows }) {
    const shown = drawStored(column, stored);

    return el("li", {}, el("bdi", {}, file === "" ? _("(empty)") : file),
              shown !== file && [" → ", el("bdi", {}, shown)], rows !== null && rowCount(rows));
}

function drawExamples(column) {
    const others = column.other_stored ?? null;

    return el("ul", { class: "examples" },
              column.examples.map((example) => drawExample(column, example)),
              column.other_rows > 0 && el("li", {}, _("other values"),
                  others !== null && [" → ", el("bdi", {}, drawStored(column, others))],
                  rowCount(column.other_rows)));
}

function drawMember({ line, fields }) {
    return el("li", {},
              el("bdi", { class: "who" }, fields.name), " ",
              el("span", { class: "small" }, fill(_("Row {line}"), { line: number(line) })),
              el("dl", {}, fieldsOf(fields).filter((field) => field !== "name").map(
                  (field) => el("div", {}, el("dt", {}, el("bdi", {}, fieldName(field))),
                                el("dd", {}, el("bdi", {}, fieldValue(field, fields[field])))))));
}

export function drawUnderstood({ columns, rows, totals }) {
    return [
        totals.members > 0 && drawTotals(totals),
        el("details", { open: true, class: "understood" },
           el("summary", {}, _("What each column means")),
           table(_("What each column means"), [
               [_("Column"), (column) => el("bdi", {}, column.column)],
               [_("Is read as"), (column) => column.meaning],
               [_("For example"), drawExamples],
           ], columns)),
        rows.length > 0 && el("details", { open: true },
            el("summary", {}, _("A few members, as they will be stored")),
            el("ul", { class: "stored" }, rows.map(drawMember))),
    ];
}
