/* SPDX-License-Identifier: MPL-2.0 */
/* days.js - the days that count: those to come, those that were signed; HQ declares further ones. */
import { el, fill, fillText, replace, update } from "./dom.js";
import { kinds } from "./fields.js";
import { field, form } from "./forms.js";
import { _, date, number } from "./language.js";
import { follow } from "./live.js";
import { mark } from "./pieces.js";
import { ask } from "./server.js";
import { table } from "./table.js";

const LOOK_MS = 10000;

const purposes = { dues: _("Dues"), election: _("Election"), report: _("Report") };

export const purposeOf = (day) => purposes[day.for] ?? (day.date.endsWith("-01") ? _("Monthly count") : "");

export function markDay(day) {
    if (day.closed) {
        return day.closed_twice ? mark("bad", _("Closed twice")) : mark("good", _("Closed"));
    }
    if (!day.opened) {
        return mark("off", _("Upcoming"));
    }
    return day.missing.length === 0 ? mark("good", _("All have signed"))
        : mark("warn", fill(_("Missing: {count}"), { count: number(day.missing.length) }));
}

/* Convert a typed amount to the currency's smallest unit. */
async function readAmount(text, currency) {
    const { amount, ambiguous } = await ask("amount", { text, currency });

    if (amount === null) {
        const { decimals } = await ask("currency", { currency });
        const example = ambiguous ? text.replace(/[.,]/, "") : (1250).toFixed(decimals);

        throw new Error(fillText(ambiguous
            ? _("{text} is not a valid amount. If you mean thousands, write {example}.")
            : _("{text} is not a valid amount. Write it like this: {example}"), { text, example }));
    }
    if (ambiguous && !confirm(fillText(_("The point in {text} will be read as a decimal point, not as a"
      + " thousands separator. Continue?"), { text }))) {
        throw new Error(_("Nothing was changed. Correct the amount and try again."));
    }
    return amount;
}

/* Declare a count date, or change one, from the values of a form. */
export async function declare({ date: day, purpose, currency: typed, ...amounts }) {
    const currency = typed?.toUpperCase();
    let rates;

    for (const [kind, text] of Object.entries(amounts)) {
        rates = { ...rates, [kind]: await readAmount(text, currency) };
    }
    await ask("days.declare", { date: day, purpose, currency, rates });
    location.hash = `#/day/${day}`;
}

export const rateFields = () => [
    field("currency", _("Currency, such as EUR"), { maxlength: 3 }),
    Object.entries(kinds).map(([kind, text]) => field(kind, text, { inputmode: "decimal" })),
];

export const markRates = (day) => day.former_rates?.length > 0 && mark("warn", _("Rates changed"));

function drawForm() {
    return el("details", {}, el("summary", {}, _("Declare a count date")),
        el("p", {}, _("Choose a date at least a week from now. For dues, enter the currency and the"
          + " amount that a chapter owes for each kind of member.")),
        form([field("date", _("Date"), { type: "date", required: true }),
              field("purpose", _("Purpose"), {}, Object.entries(purposes)),
              rateFields()],
             _("Declare this count date"), declare));
}

export async function showDays(main, page) {
    const list = el("div", {});

    await follow(list, page, async () => update(list, table(_("Count dates"), [
        [_("Date"), (day) => el("a", { href: `#/day/${day.date}` }, date(day.date))],
        [_("State"), markDay],
        [_("Purpose"), (day) => [purposeOf(day), " ", markRates(day)]],
        [_("Members"), (day) => day.opened && number(day.memberships), "figure"],
    ], (await ask("days.list")).days.reverse())), LOOK_MS);
    replace(main, el("h1", {}, _("Count dates")),
            el("p", { class: "lead" },
               _("At 00:00 UTC on each count date, every chapter counts its members and signs the"
                 + " result. Dues, elections and reports are based on these counts.")),
            list, page.isHq && !page.readOnly && drawForm());
}
