/* SPDX-License-Identifier: MPL-2.0 */
/* dues.js - Draw the dues of one chapter or of all chapters.  The daemon computes every amount. */
import { moneyOf } from "./amounts.js";
import { sumOf } from "./chapters.js";
import { drawNotes, noteElsewhere, noteIncoming, noteShare } from "./day_notes.js";
import { rateNamed } from "./day_terms.js";
import { el, fill, fillText } from "./dom.js";
import { _, date, number } from "./language.js";
import { drawRegions, regionColumn } from "./regions.js";
import { ask } from "./server.js";
import { figureColumn, table } from "./table.js";

/* Get the dues of all chapters, or of one.  Until the date is closed, they are an estimate. */
export async function askDues(day, chapter, without) {
    const dues = await ask(day.closed ? "dues" : "dues.estimate", { date: day.date, chapter, without });

    return { ...dues, money: await moneyOf(dues.currency),
             state: day.closed ? "final" : day.opened ? "provisional" : "estimate" };
}

/* Like askDues() for one chapter, but resolve to null if it was not billed.  day is from days.show. */
export async function askDuesOf(day, chapter) {
    const takesPart = day.missing.includes(chapter) || day.chapters.some((row) => row.chapter === chapter);
    const dues = (takesPart || !day.closed) && await askDues(day, chapter);

    return dues && dues.rows.length > 0 ? dues : null;
}

const states = { final: _("Final"), provisional: _("Provisional"), estimate: _("Estimate") };

const counters = { chapter: _("The chapter"), hq: _("Headquarters"), today: _("Estimate") };

export const markDues = ({ state }) => el("span", { class: `badge dues-${state}` }, states[state]);

export const explainState = ({ state }) => ({
    final: _("Headquarters has closed this count date. The figures and the rates are final."),
    provisional: _("Headquarters has not closed this count date. The figures and the rates may still change."),
    estimate: _("This estimate is based on today's active members. It will change if members join, lapse or"
      + " leave before the count date."),
})[state];

const itemOf = (row, name) => row.items.find((item) => item.name === name);
const isUsed = (item) => item.count > 0;

const amountColumn = (money, currency) =>
    [`${_("Amount")} (${currency})`, (row) => money.format(row.amount), "figure", (row) => money.raw(row.amount)];

/* Draw a chapter's members by type and class, times the rate. */
export function drawItems({ money, currency, date: when, state }, row) {
    const items = row.items.filter(isUsed).map((item) =>
        ({ ...item, title: rateNamed(item.name).title, count: item.name === "chapter" ? null : item.count }));
    const count = row.individuals + row.organizations + row.affiliates;
    const title = fillText(_("Dues of {name}"), { name: row.name || row.chapter });

    return el("div", { class: "items" }, table(`${title} ${when} (${states[state]})`, [
        [_("Type"), (item) => item.title],
        figureColumn(_("Members"), "count"),
        [_("Rate"), (item) => "rate" in item && item.count !== null && `×\u00a0${money.format(item.rate)}`, "figure",
         (item) => "rate" in item ? money.raw(item.rate) : null],
        amountColumn(money, currency),
    ], items, { total: { title: _("Total"), count, amount: row.amount }, compact: true }));
}

export function drawOwed({ money, state }, { amount }) {
    const [byChapter, byHq] = state === "final"
        ? [_("Amount billed"), _("Headquarters owes the chapter")]
        : [_("Estimated amount due"), _("Headquarters would owe the chapter")];

    return el("p", { class: "owed" }, el("span", {}, amount < 0 ? byHq : byChapter), " ",
              el("strong", {}, money.format(Math.abs(amount))));
}

/* Draw one chapter's dues in a card.  title is the content of its heading. */
export function drawDuesCard(title, dues, notes = false) {
    const [row] = dues.rows;

    return el("section", { class: `card dues ${dues.state}` },
        el("div", { class: "apart" }, el("h2", {}, title), markDues(dues)),
        drawOwed(dues, row),
        dues.state === "final" && row.amount > 0 && el("p", {}, fill(_("Due on {date}"), { date: date(dues.due) })),
        drawItems(dues, row), drawNotes(noteIncoming(row), noteElsewhere(row), noteShare(row)),
        notes,
        el("p", { class: "screen-only" },
           el("a", { href: `#/day/${dues.date}/statements/${row.chapter}` }, _("View statement"))));
}

/* Draw the dues of all chapters.  day is from days.show. */
export function drawAllDues(day, dues) {
    const { money, rows, currency } = dues;
    const name = (text) => `${text} ${dues.date} (${states[dues.state]})`;
    const amount = amountColumn(money, currency);
    const { memberships: atHq, members: direct } = day.chapters.find((row) => row.chapter === "hq") ?? {};

    return el("section", { class: "dues" },
        el("div", { class: "heading" }, el("h2", {}, _("Dues"), " ", markDues(dues)), rows.length > 0 &&
           el("a", { class: "button", href: `#/day/${dues.date}/statements` }, _("All statements"))),
        el("p", { class: "detail" },
           atHq > 0 && [day.linked > 0 || direct < atHq
               ? _("A person who joined through headquarters is billed only to their home chapter.")
               : fill(_("Direct members of headquarters ({count}) are not billed."), { count: number(atHq) }), " "],
           rows.some((row) => row.amount < 0) && _("A negative amount is owed by headquarters to the chapter.")),
        table(name(_("Dues")), [
            [_("Chapter"), (row) => row.chapter === undefined ? _("Total")
                : el("a", { href: `#/day/${dues.date}/statements/${row.chapter}` },
                     el("bdi", {}, row.name || row.chapter))],
            regionColumn(rows),
            day.opened && rows.some((row) => row.counted_by !== "chapter") &&
                [_("Counted by"), (row) => counters[row.counted_by]],
            rows.some((row) => row.not_billed > 0) && figureColumn(_("Overdue, not billed"), "not_billed"),
            rows.some((row) => row.billed_elsewhere > 0) && figureColumn(_("Not billed here"), "billed_elsewhere"),
            ...dues.items.filter(isUsed).map((item) => [`${rateNamed(item.name).title} × ${money.format(item.rate)}`,
                (row) => number(itemOf(row, item.name).count), "figure", (row) => itemOf(row, item.name).count]),
            amount,
        ], rows, { total: { amount: dues.total, items: dues.items, not_billed: sumOf(rows, "not_billed") } }),
        drawRegions(`${_("Dues by region")}${day.closed ? "" : ` (${states[dues.state]})`}`, dues.regions,
                    [figureColumn(_("Chapters"), "chapters"), amount], name(_("Dues by region"))));
}
