/* SPDX-License-Identifier: MPL-2.0 */
/* day_dialogs.js - Declare, edit, withdraw and close a count date at headquarters. */
import { drawPayment, drawTerms, readPayment } from "./day_form.js";
import { note } from "./day_notes.js";
import { drawReview } from "./day_review.js";
import { describeRates, isMonthly, purposeOf, purposes, types } from "./day_terms.js";
import { openDialog } from "./dialog.js";
import { el, fill, fillText, replace } from "./dom.js";
import { askDues } from "./dues.js";
import { titleOfVoters } from "./election.js";
import { field, FieldError } from "./forms.js";
import { _, date, number } from "./language.js";
import { trouble } from "./message.js";
import { ask } from "./server.js";
import { asksGrace, graceField } from "./year.js";

const termsOf = (day) => JSON.stringify([day.for, day.currency, day.rates, day.paid_up]);

const lastCurrency = (days) => days.findLast((day) => day.currency)?.currency;

/* Ask for the grace period, which headquarters must choose before it declares a date. */
const drawGrace = (asks) => asks && graceField(_("Grace period in days"), { required: true });

async function declare(when, terms, { grace_days: grace }) {
    if (grace !== undefined) {
        await ask("members.year_set", { fields: { grace_days: Number(grace) } });
    }
    await ask("days.declare", { date: when, ...terms });
}

/* Ask for a new count date and declare it.  Resolve to the date, or to undefined after Cancel. */
export async function declareDay() {
    const [{ days, earliest, latest }, year] = await Promise.all([ask("days.list"), ask("members.year")]);
    const purpose = field("purpose", _("Purpose"), {}, Object.entries(purposes));
    const { payment } = await ask("days.show", { date: days.at(-1).date });
    const terms = await drawTerms({ payment }, purpose, lastCurrency(days));
    const run = async (values) => {
        const known = (await ask("days.list")).days.find((day) => day.date === values.date);

        if (known?.for) {
            throw new FieldError("date", fillText(_("This date is already declared ({purpose}). Choose"
              + " another date, or cancel and use Edit."), { purpose: purposeOf(known) }));
        }
        await declare(values.date, await terms.read(values), values);
        return values.date;
    };

    return (await openDialog({
        title: _("Declare a count date"), confirm: _("Declare"), run,
        content: [
            el("div", { class: "side-by-side" },
               field("date", _("Date"), { type: "date", required: true, min: earliest, max: latest,
                   hint: earliest && fillText(_("{date} or later"), { date: date(earliest) }) }),
               purpose),
            drawGrace(asksGrace(year)), terms.drawn],
    }))?.result;
}

/* Change the terms of a date that is not closed. */
export async function editDay(when) {
    const [{ days, earliest }, day, year] = await Promise.all(
        [ask("days.list"), ask("days.show", { date: when }), ask("members.year")]);
    const late = when < earliest;
    const offered = Object.entries(purposes).filter(
        ([name]) => !late || (name === "election") === (day.for === "election"));
    const purpose = field("purpose", _("Purpose"), { value: day.for,
        hint: late && _("It is too late to add or cancel an election on this date.") }, offered);
    const terms = await drawTerms(day, purpose, day.currency ?? lastCurrency(days));
    const run = async (values) => {
        const changed = await terms.read(values);

        if (termsOf(await ask("days.show", { date: when })) !== termsOf(day)) {
            throw new Error(_("Someone has just changed this count date, so nothing was saved. Cancel, and"
              + " check the new details."));
        }
        await declare(when, changed, values);
    };

    return openDialog({
        title: fillText(_("Edit the count date {date}"), { date: date(when) }), confirm: _("Save"), run,
        content: [purpose, drawGrace(asksGrace(year) && !day.for && !day.opened), terms.drawn,
                  day.currency && el("p", { class: "hint" }, _("Chapters will also see the former rates."))],
    });
}

/* Change when and how to pay, which is possible even after the date is closed. */
export function editPayment(day) {
    return openDialog({
        title: _("Payment details"), confirm: _("Save"), content: drawPayment(day),
        run: (values) => {
            const changed = readPayment(day, values);

            return Object.keys(changed).length > 0 && ask("days.declare", { date: day.date, ...changed });
        },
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

/* Draw the totals that closing gives if headquarters uses its own count for the chapters in `replaced`. */
async function drawTotals(when, replaced, nameOf) {
    const without = replaced.map((row) => row.chapter);
    const day = await ask("days.close", { date: when, without, dry_run: true });
    const dues = day.currency && await askDues(day, undefined, without);
    const list = day.voter_list;
    const line = (text, values) => [el("strong", {}, fill(text, values)), el("br", {})];

    return [el("p", { role: "status" },
        list && line(_("{title}: {count}"), { title: titleOfVoters(list), count: number(list.voters.individuals) }),
        line(_("Members: {count}"), { count: number(day.members) }),
        dues && line(_("Total dues: {amount}"), { amount: dues.money.format(dues.total) }),
        (dues || !list) && await describeRates(day)), await drawReview(day, nameOf, true)];
}

export async function closeDay(when, nameOf) {
    const day = await ask("days.show", { date: when });
    const stateOf = (one) =>
        JSON.stringify([termsOf(one), one.missing, one.classes, types.map(({ key }) => one[key])]);
    const totals = el("div", {}, await drawTotals(when, [], nameOf));
    const differing = day.chapters.filter((row) => row.classes_at_hq);
    const replaced = () => differing.filter((row, at) => boxes[at].checked);
    let drawing = Promise.resolve();
    const onchange = () => {
        drawing = drawing.then(async () => replace(totals, await drawTotals(when, replaced(), nameOf).catch(trouble)));
    };
    const boxes = differing.map(() => el("input", { type: "checkbox", onchange }));
    const run = async () => {
        if (stateOf(await ask("days.show", { date: when })) !== stateOf(day)) {
            throw new Error(_("The rates or the figures have just changed, so the count date was not"
              + " closed. Cancel, and check them."));
        }
        await ask("days.close", { date: when, without: [...day.missing, ...replaced().map((row) => row.chapter)] });
    };

    return openDialog({
        title: fillText(_("Close the count date {date}?"), { date: date(when) }), confirm: _("Close permanently"),
        run,
        content: [
            el("p", {}, day.for === "election" && !day.currency
                ? _("Closing makes the voters and these figures final. It cannot be undone.")
                : _("Closing makes these figures and rates final. It cannot be undone.")), totals,
            day.missing.length > 0 && el("p", {}, _("Where a valid count is missing, headquarters uses its own, from the" +
                " last changes that it received."), " ", day.for === "election" &&
                _("Those voters are on the list of all voters, but cannot get proofs.")),
            differing.map(({ chapter }, at) => el("label", { class: "choice" }, boxes[at], note(day.for === "election"
                ? _("Use the count of headquarters for {name}. Its voters then cannot get proofs.")
                : _("Use the count of headquarters for {name}."), { name: nameOf(chapter) })))],
    });
}
