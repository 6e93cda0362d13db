/* SPDX-License-Identifier: MPL-2.0 */
/* action_renew.js - Renew the selected members, with an optional note of their payment. */
import { counted, drawFailures, drawGroup, drawNote, drawProgress, report, runBulk, titleOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill, fillText } from "./dom.js";
import { field } from "./forms.js";
import { _, date, n_, number } from "./language.js";
import { action } from "./message.js";
import { addRefusals } from "./refusals.js";
import { ask } from "./server.js";

const YEARS = [1, 2, 3, 5, 10];
const UNTIL = "until";

addRefusals({
    "date-passed": _("Choose today or a later date."),
    "never-expires": _("A membership without a paid-until date never expires, so a renewal would shorten it. To set a date, edit the member."),
    "runs-longer": _("The membership is already paid until a later date."),
    "beyond-calendar": _("A membership cannot run that long."),
});

function localToday() {
    const now = new Date();

    return new Date(now - now.getTimezoneOffset() * 60000).toISOString().slice(0, 10);
}

function drawPeriod() {
    const until = field("date", _("Paid until"), { type: "date", required: true, disabled: true });
    const hint = el("p", { class: "hint", id: "renew-rule" },
                    _("The time is added to the current paid-until date. If a membership has ended, it starts again today."));
    const onchange = ({ target }) => {
        until.hidden = until.querySelector("input").disabled = target.value !== UNTIL;
        hint.hidden = !until.hidden;
    };
    const period = field("years", _("Renew for"), { onchange }, [
        ...YEARS.map((years) => [years, fillText(n_("{count} year", "{count} years", years), { count: number(years) })]),
        [UNTIL, _("Until a date")]]);

    until.hidden = true;
    period.querySelector("select").setAttribute("aria-describedby", hint.id);
    return [el("div", { class: "side-by-side" }, period, until), hint];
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
    const inactive = results.filter(({ ok, status }) => ok && status !== "active");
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
        drawFailures(results.filter(({ ok }) => !ok)),
        drawGroup(counted(n_("{count} member is still not active, because a renewal reactivates only lapsed members. Edit their status to count them.",
                             "{count} members are still not active, because a renewal reactivates only lapsed members. Edit their status to count them.",
                             inactive.length), inactive.length), inactive),
    ] });
}

export async function renew(selection) {
    const { ids } = selection;
    const progress = drawProgress();
    const outcome = await openDialog({
        title: titleOf(selection, _("Renew {name}"), n_("Renew {count} member", "Renew {count} members", ids.length)),
        content: [drawPeriod(), drawPayment(ids.length), progress],
        confirm: _("Renew"),
        run: ({ years, ...terms }) => send(ids, years === UNTIL ? terms : { ...terms, years: Number(years) }, progress),
    });

    return outcome !== null && conclude(selection, outcome.result);
}
