/* SPDX-License-Identifier: MPL-2.0 */
/* understood.js - Show what an import does with each row, and the totals. */
import { className } from "./classes.js";
import { button, el, fill, replace } from "./dom.js";
import { drawStatus, fieldName, fieldValue, fieldsOf, textOf, withEnd } from "./fields.js";
import { _, country, n_, number } from "./language.js";
import { drawValue } from "./member_fields.js";
import { figures } from "./pieces.js";
import { questionsOf } from "./questions.js";
import { table } from "./table.js";

const ROWS_SHOWN = 5;
const COUNTRIES_SHOWN = 5;

const rowsOf = (picture, action) => picture.rows.filter((row) => row.action === action);
const acceptedRows = (picture, action) =>
    rowsOf(picture, action).filter((row) => !picture.refused.some(({ line }) => line === row.line));
export const lineColumn = [_("Row"), (row) => number(row.row), "line"];
export const nameColumn = [_("Name"), (row) => el("bdi", {}, row.name)];
export const reasonColumn = [_("Reason"), (row) => el("span", { class: "sentence" }, row.reason), "long"];

/* A row that waits for an answer is no error, unless the page has no question to ask. */
export const waitingCount = (picture) => questionsOf(picture).length > 0 ? picture.waiting : 0;

export const drawOutcome = ({ members, never_expire: endless, classes }) => el("div", { class: "card outcome" },
    figures([_("Active members after the import"), members], [_("Of these, never expiring"), endless],
            ...Object.entries(classes).map(([name, count]) => [className(name), count])));

export function drawSums(picture) {
    const { added, changed, same, repeated, doubtful, rejected, held, reviewed, skipped } = picture;
    const waiting = waitingCount(picture);
    const wrong = rejected - doubtful - waiting;
    const sums = [
        [added, n_("{count} new member", "{count} new members", added), "active"],
        [changed, n_("{count} updated", "{count} updated", changed), "pending"],
        [same, n_("{count} unchanged", "{count} unchanged", same), ""],
        [repeated, n_("{count} repeated row", "{count} repeated rows", repeated), ""],
        [held, n_("{count} row to review", "{count} rows to review", held), "lapsed"],
        [reviewed, n_("{count} row reviewed", "{count} rows reviewed", reviewed), "pending"],
        [skipped, n_("{count} row skipped", "{count} rows skipped", skipped), ""],
        [doubtful, n_("{count} person to check", "{count} people to check", doubtful), "lapsed"],
        [waiting, n_("{count} row needs an answer", "{count} rows need an answer", waiting), ""],
        [wrong, n_("{count} row with errors", "{count} rows with errors", wrong), "suspended"],
    ];

    return el("ul", { class: "sums" }, sums.filter(([count]) => count > 0).map(
        ([count, text, look]) => el("li", { class: `badge ${look}` }, fill(text, { count: number(count) }))));
}

/* Draw the first few rows, and the others that the server has sent on request. */
export function drawRows({ look = "", title, hint, tool }, columns, rows, total) {
    const body = el("div", {});
    const show = (count) => replace(body, table(title, columns, rows.slice(0, count), { download: false }),
        total > count && el("p", { class: "detail more" },
            el("span", {}, fill(_("Showing {count} of {total} rows."), { count: number(count), total: number(total) })),
            rows.length > count &&
            button(_("Show more"), () => show(rows.length).querySelector(".scrolls").focus(), "quiet")));

    return total > 0 && el("section", { class: `import-rows ${look}` },
        el("div", { class: "apart" },
           el("div", {}, el("h2", {}, title), hint && el("p", { class: "hint" }, hint)), tool),
        show(Math.min(ROWS_SHOWN, rows.length)));
}

export function drawAdded(picture) {
    const rows = acceptedRows(picture, "add").map((row) => ({ ...row, stored: withEnd(row.stored) }));
    const filledFields = ({ stored }) => Object.entries(stored).filter(([, value]) => value !== "");
    const drawCell = (field, value) => value && (field === "status" ? drawStatus(value)
                                                                    : el("bdi", {}, fieldValue(field, value)));
    const isTelling = (field) => field !== "kind" || rows.some(({ stored }) => stored.kind !== "individual");
    const columns = fieldsOf(Object.fromEntries(rows.flatMap(filledFields))).filter(isTelling).map(
        (field) => [fieldName(field), (row) => drawCell(field, textOf(row.stored, field) || null)]);

    return drawRows({ look: "added", title: _("New members") }, columns, rows, picture.added);
}

function drawChange({ field, old, new: value }) {
    return el("li", {}, el("bdi", { class: "detail" }, fieldName(field)), " ",
              old !== "" && [el("del", {}, el("bdi", {}, fieldValue(field, old))), " → "],
              el("ins", {}, drawValue(field, value)));
}

export const drawChanged = (picture) => drawRows({ look: "changed", title: _("Updated members") }, [
    nameColumn, lineColumn, [_("Changes"), (row) => el("ul", { class: "changes" }, row.fields.map(drawChange)), "long"],
], acceptedRows(picture, "change"), picture.changed);

export const drawDoubtful = (picture) => drawRows(
    { look: "doubtful", title: _("People to check"),
      hint: _("After the import, you decide for each row whether it adds a member.") },
    [nameColumn, lineColumn, reasonColumn], /* the advice after a semicolon is for a rejects file */
    rowsOf(picture, "ask").map((row) => ({ ...row, reason: row.reason.split(";")[0] })), picture.doubtful);

export const drawWaiting = (picture, hint) => drawRows(
    { look: "unanswered", title: _("Rows that need an answer"), hint },
    [nameColumn, lineColumn], picture.waiting_rows, waitingCount(picture));

/* The daemon may refuse a row that passed the importer's own checks. */
export function drawRejected(picture, tool) {
    const waiting = waitingCount(picture);
    const isWrong = (row) => waiting === 0 || !picture.waiting_rows.some(({ line }) => line === row.line);
    const rows = [...rowsOf(picture, "reject").filter(isWrong), ...picture.refused];

    return drawRows({ look: "rejected", title: _("Rows with errors"), tool,
                      hint: _("These rows are left out. Correct them in your file and import it again.") },
                    [[_("Name"), (row) => el("bdi", {}, row.name || _("(empty)"))], lineColumn, reasonColumn],
                    rows, picture.rejected - picture.doubtful - waiting);
}

export function drawTotals({ members, status, country: countries, no_mail: noMail }) {
    const all = Object.entries(countries);
    const others = all.slice(COUNTRIES_SHOWN).reduce((sum, [, count]) => sum + count, 0);

    return members > 0 && el("section", { class: "file-totals" },
        el("h2", {}, _("The members in this file, after the import")),
        el("div", { class: "card" },
           figures(...Object.entries(status).map(([word, count]) => [fieldValue("status", word), count]),
                   [_("Unsubscribed"), noMail || null]),
           all.some(([code]) => code !== "") && figures(
               ...all.slice(0, COUNTRIES_SHOWN).map(
                   ([code, count]) => [code === "" ? _("No country") : country(code), count]),
               [_("Other countries"), others || null])));
}
