/* SPDX-License-Identifier: MPL-2.0 */
/* days.js - List the count dates.  A chapter sees its own dues first, and headquarters declares dates. */
import { declareDay, editDay } from "./day_dialogs.js";
import { drawNotes, note, noteClosedTwice, notesOfExpired, notesOfRates, noteWithoutClasses } from "./day_notes.js";
import { describeRates, isMonthly, markDay, purposeOf, titleOfDays } from "./day_terms.js";
import { dialogButton, rowButton } from "./dialog_button.js";
import { el, fill, fillText, replace, update } from "./dom.js";
import { askDuesOf, drawDuesCard } from "./dues.js";
import { drawExpiring } from "./expiring.js";
import { _, date, number } from "./language.js";
import { follow } from "./live.js";
import { trouble } from "./message.js";
import { go } from "./navigation.js";
import { guideLink, heading, mark } from "./pieces.js";
import { ask } from "./server.js";
import { actionColumn, noRows, table } from "./table.js";

const LOOK_MS = 10000;

async function drawOwnDuesOf({ date: when }, page) {
    const day = await ask("days.show", { date: when });
    const dues = await askDuesOf(day, page.chapter);
    const title = fill(day.opened ? _("Dues for {date}") : _("Next dues: {date}"), { date: date(when) });

    return dues && drawDuesCard(title, dues, drawNotes(
        noteClosedTwice(dues),
        dues.rows[0].counted_by === "hq" &&
            note(_("Headquarters counted the members, from the last changes that it had received.")),
        notesOfExpired(dues, dues.rows, () => page.name), noteWithoutClasses(dues.without_classes, () => page.name),
        await notesOfRates(dues)));
}

/* Draw the chapter's dues for the latest closed date, for a later one that is open, and for the next. */
async function drawOwnDues(days, page) {
    const charged = days.filter((day) => day.currency);
    const dates = new Set([charged.findLast((day) => day.closed), charged.findLast((day) => day.opened),
                           charged.find((day) => !day.opened)].filter(Boolean));
    const cards = (await Promise.all([...dates].map((day) => drawOwnDuesOf(day, page).catch(trouble))))
        .filter(Boolean);

    return cards.length === 0 ? noRows(_("No dues have been set for this chapter."))
        : el("div", { class: "cards" }, cards);
}

async function drawDates(label, days, edit) {
    const rows = await Promise.all(days.map(async (day) =>
        ({ ...day, terms: day.currency && await describeRates(day) })));

    return table(label, [
        [_("Date"), (day) => el("a", { href: `#/day/${day.date}` }, date(day.date)), "date", (day) => day.date],
        days.some((day) => day.for) && [_("Purpose"), (day) => [
            purposeOf(day), day.terms && el("div", { class: "small" }, day.terms),
            day.former_rates?.length > 0 && el("div", { class: "small" }, mark("warn", _("Rates changed")))]],
        [_("Status"), markDay],
        [_("Members in the federation"), (day) => day.opened && number(day.members), "figure"],
        edit && actionColumn((day) => !day.closed && rowButton(_("Edit"), date(day.date), () => edit(day.date))),
    ], rows.reverse());
}

export async function showDays(main, page) {
    const mayChange = page.isHq && !page.readOnly;
    const shown = el("div", {});
    const edit = mayChange && (async (when) => {
        await editDay(when);
        await redraw();
    });
    const redraw = async () => {
        const { days } = await ask("days.list");
        const monthly = days.filter((day) => !day.for && isMonthly(day));
        const declared = days.filter((day) => !monthly.includes(day));

        update(shown, !page.isHq && [await drawOwnDues(days, page), el("h2", {}, _("Count dates"))],
               declared.length > 0 ? el("div", { class: "declared" }, await drawDates(_("Count dates"), declared, edit))
                   : noRows(_("Headquarters has not declared a count date yet.")),
               await drawExpiring(page),
               monthly.length > 0 && el("details", { class: "monthly" },
                  el("summary", {},
                     fillText(_("Automatic monthly counts ({count})"), { count: number(monthly.length) })),
                  await drawDates(_("Monthly counts"), monthly, edit)));
    };
    const declare = async () => {
        const when = await declareDay();

        if (when !== undefined) {
            go(`#/day/${when}`);
        }
    };

    await follow(shown, page, redraw, LOOK_MS);
    replace(main, heading(titleOfDays(), mayChange && dialogButton(_("Declare a count date"), declare, "main")), shown,
            el("p", { class: "detail screen-only" }, guideLink(_("How count dates work"),
                ...page.isHq ? ["hq", "count-dates"] : ["guide", "dues-and-elections"])));
}
