/* SPDX-License-Identifier: MPL-2.0 */
/* table.js - Draw a table of figures or records, with a button that saves it as a spreadsheet.
 *
 * A column is [title, cell(row), class, raw(row)], or false.  The first column names the row.  raw is
 * optional and gives the spreadsheet's value: a number, a date as "2026-12-31", money as {amount,
 * decimals} in the smallest unit, a text or null.  Without raw, the spreadsheet has the cell's text,
 * or its number in a column of the class "figure". */
import { el, fillText } from "./dom.js";
import { _, number } from "./language.js";
import { action } from "./message.js";
import { download } from "./server.js";

const CONTROLS = "button, .button, input, select";

function rawValue(value) {
    return typeof value === "string" && /^\d{4}-\d\d-\d\d$/.test(value) ? { date: value } : value ?? null;
}

/* Read a cell as the spreadsheet holds it.  Return undefined if it has nothing but controls. */
function valueOf([, cell, look, raw], row) {
    if (raw) {
        return rawValue(raw(row));
    }
    const drawn = el("div", {}, cell(row));
    const controls = drawn.querySelectorAll(CONTROLS);

    controls.forEach((control) => control.remove());
    drawn.querySelectorAll("div, p, li, br").forEach((block) => block.before(" "));
    const text = drawn.textContent.replace(/[\u2068\u2069]/g, "").trim();
    const whole = Number(text.replace(/[^\d-]/g, ""));

    if (text === "") {
        return controls.length > 0 ? undefined : null;
    }
    return look?.includes("figure") && number(whole) === text ? whole : text;
}

/* Make the rows of the spreadsheet, titles first.  Columns of buttons are left out. */
function sheetOf(columns, rows) {
    const kept = columns.filter(Boolean)
        .map((column) => [el("div", {}, column[0]).textContent, ...rows.map((row) => valueOf(column, row))])
        .filter(([title, ...values]) => values.some((value) => (value ?? null) !== null) ||
                                        (title !== "" && !values.includes(undefined)));

    return Array.from({ length: rows.length + 1 }, (unused, at) => kept.map((values) => values[at] ?? null));
}

function checksum(text) {
    let sum = 0;

    for (let at = 0; at < text.length; at++) {
        sum = (Math.imul(sum, 16777619) ^ text.charCodeAt(at)) >>> 0;
    }
    return sum;
}

/* Draw a button that saves rows as a spreadsheet named after label.  rows may also be a function
 * that fetches them when the button is pressed. */
export function downloadButton(label, columns, rows) {
    const sheet = Array.isArray(rows) ? sheetOf(columns, rows) : null;
    const name = label.replace(/[\p{Cc}\p{Cf}]/gu, "").replace(/[\\/:*?\u0022<>|]/g, "-");
    const control = action(_("Download"), async () =>
        download("spreadsheet", { rows: sheet ?? sheetOf(columns, await rows()) }, `${name}.xlsx`), "quiet download");

    control.ariaLabel = fillText(_("Download: {title}"), { title: label });
    /* update() keeps an old element that looks the same, so other data must make it look different. */
    control.dataset.checksum = checksum(JSON.stringify(sheet));
    return control;
}

/* Make a column for a whole number. */
export const figureColumn = (title, key) =>
    [title, (row) => typeof row[key] === "number" && number(row[key]), "figure", (row) => row[key]];

/* Make a last column for the buttons that draw(row) returns. */
export const actionColumn = (draw) => [_("Actions"), draw, "row-action screen-only"];

/* Draw a text in place of a table that has no rows. */
export const noRows = (text) => el("p", { class: "nobody" }, text);

/* Draw a table.  total is a last row that is set apart.  download is false for no button, or all
 * the rows (as for downloadButton) if the table shows only some.  On a phone, each row becomes a card,
 * unless the table is compact: it then only loses the columns of the class "wide-only".  A column with
 * nothing but zeros or empty cells is only in the spreadsheet. */
export function table(label, columns, rows, { total = null, download: all = true, compact = false } = {}) {
    const saysSomething = (content) => content.querySelector(CONTROLS) || !["", "0"].includes(content.textContent.trim());
    const shown = columns.filter(Boolean).filter(([, cell], at) =>
        at === 0 || [...rows, ...total ? [total] : []].some((row) => saysSomething(el("div", {}, cell(row)))));
    const drawRow = (row) => el("tr", {}, shown.map(([title, cell, look], at) =>
        el(at === 0 ? "th" : "td", { scope: at === 0 && "row", class: look, "data-title": title }, cell(row))));
    const saved = all === true ? rows : all;

    return el("div", { class: compact ? "table compact" : "table" },
        el("div", { class: "scrolls", role: "group", "aria-label": label, tabindex: "0" },
           el("table", {},
              el("thead", {}, el("tr", {}, shown.map(
                  ([title, , look]) => el("th", { scope: "col", class: look }, title)))),
              el("tbody", {}, rows.map(drawRow)),
              total && el("tfoot", {}, drawRow(total)))),
        saved && rows.length > 0 &&
        downloadButton(label, columns, total && Array.isArray(saved) ? [...saved, total] : saved));
}
