/* SPDX-License-Identifier: MPL-2.0 */
/* day_dialogs.js - Declare, edit, withdraw and close a count date at headquarters. */
import { drawProblems, problemsOf } from "./alarms.js";
import { moneyOf, readAmount, typedAmount } from "./amounts.js";
import { drawNotes, noteChapters, notesOfExpired, notesOfSigning } from "./day_notes.js";
import { describeRates, isMonthly, purposeOf, purposes, types } from "./day_terms.js";
import { openDialog } from "./dialog.js";
import { el, fill, fillText } from "./dom.js";
import { askDues } from "./dues.js";
import { field, FieldError } from "./forms.js";
import { _, date, number } from "./language.js";
import { ask } from "./server.js";

const termsOf = (day) => JSON.stringify([day.for, day.currency, day.rates]);

/* Read the currency and all three rates, or neither if no dues are charged. */
async function readRates(values, required, understood) {
    const currency = values.currency?.toUpperCase();
    const rates = {};

    if (types.every(({ kind }) => values[kind] === undefined)) {
        if (required) {
            throw new FieldError("individual", _("Enter at least one rate. It may be 0."));
        }
        return {};
    }
    if (!/^[A-Z]{3}$/.test(currency)) {
        throw new FieldError("currency", _("Enter the currency as three letters, such as EUR."));
    }
    for (const { kind } of types) {
        rates[kind] = await readAmount(values[kind] ?? "0", currency, kind, understood);
    }
    return { currency, rates };
}

/* Draw the fields for the currency and the rates.  The rates' labels follow the currency. */
function drawRates(currency, typed) {
    const rates = types.map(({ kind }) => field(kind, "", { value: typed[kind] }));
    const relabel = (code) => types.forEach(({ per }, at) => {
        rates[at].querySelector("label").textContent =
            fillText(per, { amount: code?.length === 3 ? code.toUpperCase() : _("Amount") });
    });

    relabel(currency);
    return el("fieldset", { class: "rates" }, el("legend", {}, _("Dues rates")),
        el("p", { class: "hint" }, _("What a chapter owes for each active member. An empty rate is 0. A"
          + " negative rate is paid to the chapter.")),
        el("div", { class: "side-by-side" },
           field("currency", _("Currency, such as EUR"),
                 { value: currency, maxlength: 3, oninput: (event) => relabel(event.target.value) }),
           rates));
}

/* Ask for a new count date and declare it.  Resolve to the date, or to undefined after Cancel. */
export async function declareDay() {
    const { days, earliest, latest } = await ask("days.list");
    const understood = new Set();
    const run = async (values) => {
        const known = (await ask("days.list")).days.find((day) => day.date === values.date);

        if (known?.for) {
            throw new FieldError("date", fillText(_("This date is already declared ({purpose}). Choose"
              + " another date, or cancel and use Edit."), { purpose: purposeOf(known) }));
        }
        await ask("days.declare", { date: values.date, purpose: values.purpose,
                                    ...await readRates(values, values.purpose === "dues", understood) });
        return values.date;
    };

    return (await openDialog({
        title: _("Declare a count date"), confirm: _("Declare"), run,
        content: [
            el("div", { class: "side-by-side" },
               field("date", _("Date"), { type: "date", required: true, min: earliest, max: latest,
                   hint: earliest && fillText(_("{date} or later"), { date: date(earliest) }) }),
               field("purpose", _("Purpose"), {}, Object.entries(purposes))),
            drawRates(days.findLast((day) => day.currency)?.currency, {})],
    }))?.result;
}

/* Change the purpose or the rates of a date that is not closed. */
export async function editDay(when) {
    const { days, earliest } = await ask("days.list");
    const day = days.find((one) => one.date === when) ?? await ask("days.show", { date: when });
    const { decimals } = day.currency ? await moneyOf(day.currency) : {};
    const typed = Object.fromEntries(Object.entries(day.rates ?? {}).map(
        ([kind, amount]) => [kind, amount === 0 ? "0" : typedAmount(amount, decimals)]));
    const understood = new Set(Object.values(typed).map((text) => `${text} ${day.currency}`));
    const late = when < earliest;
    const offered = Object.entries(purposes).filter(
        ([purpose]) => !late || (purpose === "election") === (day.for === "election"));
    const run = async (values) => {
        const rates = await readRates(values, values.purpose === "dues" || Boolean(day.currency), understood);

        if (termsOf(await ask("days.show", { date: when })) !== termsOf(day)) {
            throw new Error(_("Someone has just changed this count date, so nothing was saved. Cancel, and"
              + " check the new details."));
        }
        await ask("days.declare", { date: when, purpose: values.purpose, ...rates });
    };

    return openDialog({
        title: fillText(_("Edit the count date {date}"), { date: date(when) }), confirm: _("Save"), run,
        content: [
            field("purpose", _("Purpose"), { value: day.for,
                hint: late && _("It is too late to add or cancel an election on this date.") }, offered),
            drawRates(day.currency ?? days.findLast((one) => one.currency)?.currency, typed),
            day.currency && el("p", { class: "hint" }, _("Chapters will also see the former rates."))],
    });
}

export function withdrawDay(day) {
    return openDialog({
        title: fillText(_("Withdraw the count date {date}?"), { date: date(day.date) }),
        content: [
            el("p", {}, isMonthly(day)
                ? _("Its purpose and rates will be removed. Members are still counted, as on the first of"
                  + " every month.")
                : _("Members will not be counted on this date, so it will have no dues and no voter roll.")),
            el("p", {}, _("You can declare it again up to 7 days before the date."))],
        confirm: _("Withdraw"), danger: true, run: () => ask("days.withdraw", { date: day.date }),
    });
}

export async function closeDay(when, nameOf) {
    const day = await ask("days.show", { date: when });
    const dues = day.currency && await askDues(day);
    const stateOf = (one) => JSON.stringify([termsOf(one), one.missing, types.map(({ key }) => one[key])]);
    const run = async () => {
        if (stateOf(await ask("days.show", { date: when })) !== stateOf(day)) {
            throw new Error(_("The rates or the figures have just changed, so the count date was not"
              + " closed. Cancel, and check them."));
        }
        await ask("days.close", { date: when, without: day.missing });
    };

    return openDialog({
        title: fillText(_("Close the count date {date}?"), { date: date(when) }), confirm: _("Close permanently"),
        run,
        content: [
            el("p", {}, _("Closing makes these figures and rates final. It cannot be undone.")),
            el("p", {}, el("strong", {}, fill(_("Members: {count}"), { count: number(day.memberships) })),
               el("br", {}),
               dues && [el("strong", {}, fill(_("Total dues: {amount}"), { amount: dues.money.format(dues.total) })),
                        el("br", {})],
               await describeRates(day)),
            drawNotes(noteChapters(_("{names}: no valid signed count. Headquarters will use its own count,"
              + " from the last changes that it received."), day.missing, nameOf),
                      notesOfExpired(day.chapters, day.lapses_unknown, nameOf), notesOfSigning(day, nameOf)),
            drawProblems(problemsOf(day.alarms ?? []))],
    });
}
