/* SPDX-License-Identifier: MPL-2.0 */
/* action_renew.js - Renew the selected members, with an optional note of their payment. */
import { counted, drawFailures, drawGroup, drawNote, drawProgress, report, runBulk, slices, titleOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill, fillText, replace } from "./dom.js";
import { field } from "./forms.js";
import { _, date, n_, number } from "./language.js";
import { action } from "./message.js";
import { addRefusals } from "./refusals.js";
import { ask, Problem } from "./server.js";

const YEARS = [1, 2, 3, 5, 10];
const UNTIL = "until";
const IDS_PER_PREVIEW = 1000;
const DATES_LISTED = 4;

addRefusals({
    "deceased": _("This member has died."),
    "date-passed": _("Choose today or a later date."),
    "not-an-amount": _("Write the amount in digits, such as 25."),
    "never-expires": _("A membership without a paid-until date never expires, so a renewal would shorten it. To set a date, edit the member."),
    "runs-longer": _("The membership is already paid until a later date."),
    "beyond-calendar": _("A membership cannot run that long."),
});

function localToday() {
    const now = new Date();

    return new Date(now - now.getTimezoneOffset() * 60000).toISOString().slice(0, 10);
}

const renewsAtHq = ({ warnings = [] }) => warnings.some(({ code }) => code === "renews-at-hq");

const drawAtHq = (members, linked) => drawGroup(counted(
    n_("{count} member renews at headquarters, and is active only while the membership there is.",
       "{count} members renew at headquarters, and are active only while their memberships there are.", members.length), members.length), members, linked);

function drawNewDates(results) {
    const dates = results.filter(({ ok, repeated }) => ok && !repeated).map(({ expires }) => expires).sort();
    const distinct = [...new Set(dates)];
    const repeated = results.filter((result) => result.repeated).length;
    const sayCount = (day) => {
        const count = dates.filter((other) => other === day).length;

        return counted(n_("{count} member will be paid until {date}.", "{count} members will be paid until {date}.", count),
                       count, { date: date(day) });
    };
    const lines = results.length === 1 ? dates.map((day) => fill(_("New paid-until date: {date}"), { date: date(day) }))
        : distinct.length <= DATES_LISTED ? distinct.map(sayCount)
        : [counted(_("{count} members will be paid until dates from {first} to {last}."), dates.length,
                   { first: date(dates[0]), last: date(dates.at(-1)) })];
    const failed = results.filter(({ ok }) => !ok);
    const reasons = failed.map((failure) => new Problem(422, failure).message);

    return [lines.map((line) => el("p", {}, el("strong", {}, line))), drawAtHq(results.filter(renewsAtHq), false),
            repeated > 0 && el("p", {}, counted(
                n_("{count} member will be skipped, because they already got this renewal in the last 24 hours.",
                   "{count} members will be skipped, because they already got this renewal in the last 24 hours.",
                   repeated), repeated)),
            failed.length > 0 && el("p", {}, counted(
                n_("{count} member cannot be renewed.", "{count} members cannot be renewed.", failed.length),
                failed.length), [...new Set(reasons)].map((reason) => [" ", reason]))];
}

/* Return a function that shows in `place` what a renewal with the given terms would do. */
function previewer(ids, always, place) {
    let asked = 0;

    return async (terms) => {
        const ticket = ++asked;
        const results = [];
        let failure = null;

        place.replaceChildren();
        for (const slice of terms === null ? [] : slices(ids, IDS_PER_PREVIEW)) {
            await ask("members.renew", { ...terms, ...always, ids: slice, dry_run: true })
                .then((answer) => results.push(...answer.results), (error) => { failure = error; });
            if (failure !== null || ticket !== asked || !place.isConnected) {
                break;
            }
        }
        if (ticket === asked) {
            replace(place, failure === null ? drawNewDates(results) : el("p", {}, failure.message));
        }
    };
}

function drawPeriod(ids, always) {
    const newDates = el("div", { class: "new-dates", role: "status" });
    const preview = previewer(ids, always, newDates);
    const onchange = () => {
        const years = period.querySelector("select").value;
        const day = until.querySelector("input");

        until.hidden = day.disabled = years !== UNTIL;
        preview(until.hidden ? { years: Number(years) } : day.value === "" ? null : { date: day.value });
    };
    const until = field("date", _("Paid until"), { type: "date", required: true, max: "9999-12-31", onchange });
    const period = field("years", _("Renew for"), { onchange }, [
        ...YEARS.map((years) => [years, fillText(n_("{count} year", "{count} years", years), { count: number(years) })]),
        [UNTIL, _("Until a date")]]);

    onchange();
    return [el("div", { class: "side-by-side" }, period, until), newDates];
}

function drawPayment(count) {
    const paid = field("paid", _("Payment date"), { type: "date" });
    const day = paid.querySelector("input");
    let chosen = false;

    /* An amount without a date could be from any year. */
    const oninput = ({ target }) => {
        if (!chosen) {
            day.value = target.value.trim() === "" ? "" : localToday();
        }
    };

    day.addEventListener("input", () => { chosen = true; });
    return el("fieldset", {}, el("legend", {}, _("Payment (optional)")),
              el("div", { class: "side-by-side" },
                 field("amount", count === 1 ? _("Amount paid") : _("Amount per member"), { maxlength: 20, oninput }), paid),
              el("p", { class: "hint" }, _("For your chapter's records only. This replaces the note of the previous renewal, which stays in the history.")));
}

async function send(ids, terms, progress) {
    const results = [];
    const run = await runBulk({ kind: "renew", ids, progress }, async (slice, bulk) =>
        results.push(...(await ask("members.renew", { ...terms, ids: slice, bulk })).results));

    return { run, results, terms };
}

function describe({ name }, renewed) {
    const count = renewed.length;
    const until = count > 0 && renewed.every(({ expires }) => expires === renewed[0].expires) && date(renewed[0].expires);

    if (count === 0) {
        return _("No membership was renewed.");
    }
    if (name) {
        return fill(_("{name} was renewed until {date}."), { name, date: until });
    }
    return until
        ? counted(n_("{count} member was renewed until {date}.", "{count} members were renewed until {date}.", count),
                  count, { date: until })
        : counted(n_("{count} member was renewed.", "{count} members were renewed.", count), count);
}

function conclude(selection, { run, results, terms }) {
    const renewed = results.filter(({ changed }) => changed);
    const repeated = results.filter((result) => result.repeated && !result.changed);
    const same = results.filter((result) => result.ok && !result.repeated && !result.changed);
    const inactive = results.filter((result) => result.ok && result.status !== "active" && !renewsAtHq(result));
    const noted = same.length > 0 && Boolean(terms.amount ?? terms.paid);
    const again = async () =>
        conclude(selection, await send(repeated.map(({ id }) => id), { ...terms, confirm: true }));

    return report(selection, run, { text: describe(selection, renewed), undoable: renewed.length > 0 || noted, notes: [
        drawGroup(counted(n_("{count} member was skipped, because they already got this renewal in the last 24 hours.",
                             "{count} members were skipped, because they already got this renewal in the last 24 hours.",
                             repeated.length), repeated.length), repeated),
        repeated.length > 0 && drawNote(action(_("Renew anyway"), again)),
        drawGroup([counted(n_("{count} member was already paid until that date.",
                              "{count} members were already paid until that date.", same.length), same.length),
                   noted && [" ", _("The payment was noted.")]], same),
        drawFailures(results.filter(({ ok }) => !ok)), drawAtHq(results.filter(renewsAtHq)),
        drawGroup(counted(n_("{count} member is still not active, because a renewal reactivates only lapsed members. Edit their status to count them.",
                             "{count} members are still not active, because a renewal reactivates only lapsed members. Edit their status to count them.",
                             inactive.length), inactive.length), inactive),
    ] });
}

export async function renew(selection) {
    const { ids } = selection;
    const progress = drawProgress();
    /* Without a membership year, a missing end date is nothing to fix. */
    const undated = selection.undated && (await ask("members.year")).ends;
    const always = { renews_here: true, ...undated && { undated: true } };
    const outcome = await openDialog({
        title: titleOf(selection, _("Renew {name}"), n_("Renew {count} member", "Renew {count} members", ids.length)),
        content: [drawPeriod(ids, always), drawPayment(ids.length), progress],
        confirm: _("Renew"),
        run: ({ years, ...terms }) => send(ids, { ...terms, ...always, ...years !== UNTIL && { years: Number(years) } }, progress),
    });

    return outcome !== null && conclude(selection, outcome.result);
}
