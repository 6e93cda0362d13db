/* SPDX-License-Identifier: MPL-2.0 */
/* funding.js - List and total the federation's income, and let HQ add and remove entries.
 *
 * Amounts in different currencies are never added.  Only HQ knows the amounts. */
import { moneyOf, readAmount } from "./amounts.js";
import { openDialog } from "./dialog.js";
import { dialogButton, rowButton } from "./dialog_button.js";
import { el, fill, fillText, replace, update } from "./dom.js";
import { FieldError, field } from "./forms.js";
import { _, locale, number } from "./language.js";
import { say } from "./message.js";
import { heading } from "./pieces.js";
import { ask } from "./server.js";
import { actionColumn, noRows, table } from "./table.js";

const percent = new Intl.NumberFormat(locale, { style: "percent", minimumFractionDigits: 1 });

/* Fetch the entries and the totals.  currencies maps a code to moneyOf() with the total. */
async function askFunding() {
    const [{ income }, years, sources] = await Promise.all([
        ask("funding.list"), ask("funding", { by: "year" }), ask("funding", { by: "source" })]);
    const codes = new Set([...income, ...years.rows, ...sources.rows].map((row) => row.currency).filter(Boolean));
    const currencies = new Map(await Promise.all([...codes].sort().map(async (currency) => {
        const total = sources.rows.filter((row) => row.currency === currency)
            .reduce((sum, row) => sum + row.amount, 0);

        return [currency, { ...await moneyOf(currency), total }];
    })));

    return { income, currencies, years: years.rows, sources: sources.rows };
}

const sayMoney = (currencies, { amount, currency }) => currencies.get(currency).format(amount);

function moneyColumns(currencies) {
    return currencies.size === 0 ? [] : [
        [_("Currency"), (row) => row.currency, "detail wide-only"],
        [_("Amount"), (row) => sayMoney(currencies, row), "figure",
         ({ amount, currency }) => currencies.get(currency).raw(amount)]];
}

function shareColumn(currencies) {
    const share = ({ amount, currency }) =>
        currencies.get(currency).total > 0 ? amount / currencies.get(currency).total : null;

    return currencies.size > 0 && [_("Share (%)"), (row) => share(row) !== null && percent.format(share(row)), "figure",
                                   (row) => share(row) === null ? null : Math.round(1000 * share(row)) / 10];
}

const drawTotals = (title, columns, rows) => el("section", {}, el("h2", {}, title),
    table(title, [...columns, [_("Entries"), (row) => number(row.entries), "figure wide-only"]], rows, { compact: true }));

async function addEntry({ income }) {
    const understood = new Set();
    const run = async ({ source, year, amount = "", currency = "" }) => {
        if (source === undefined) {
            throw new FieldError("source", _("Enter a name."));
        }
        const code = currency.toUpperCase();
        const fields = { source, year: Number(year), currency: code,
                         amount: await readAmount(amount, code, "amount", understood) };

        return (await ask("funding.add", { fields })).income;
    };
    const sources = [...new Set(income.map((entry) => entry.source))];

    return (await openDialog({ title: _("Add income"), confirm: _("Add"), run, content: [
        field("source", _("Source"), { required: true, dir: "auto", list: "sources",
                                       hint: _("Every chapter can see the source and the year, but not the amount.") }),
        el("datalist", { id: "sources" }, sources.map((value) => el("option", { value }))),
        field("year", _("Year"), { type: "number", required: true, min: 1900, max: 9999,
                                   value: new Date().getFullYear() }),
        el("div", { class: "side-by-side" },
           field("amount", _("Amount"), { required: true, inputmode: "decimal" }),
           field("currency", _("Currency"), { required: true, value: income.at(-1)?.currency, pattern: "[A-Za-z]{3}",
                                              maxlength: 3, hint: _("Three letters, such as EUR") })),
    ] }))?.result;
}

const describe = (entry, currencies) => fillText(_("{amount} from {source} in {year}"),
                                                 { ...entry, amount: sayMoney(currencies, entry) });

function drawRemove(entry, currencies, redraw) {
    const remove = async () => {
        await openDialog({ title: _("Remove this entry?"), confirm: _("Remove"), danger: true,
                           content: el("p", {}, describe(entry, currencies)),
                           run: () => ask("funding.remove", { id: entry.id }) });
        await redraw();
    };

    return el("span", { id: entry.id }, rowButton(_("Remove"), describe(entry, currencies), remove, "danger"));
}

function drawFunding({ income, currencies, years, sources }, drawAction) {
    const byShare = (a, b) => (a.currency ?? "").localeCompare(b.currency ?? "") || b.amount - a.amount;
    const money = moneyColumns(currencies);

    return income.length === 0 ? noRows(_("No income has been recorded yet.")) : [
        currencies.size === 0 ? el("p", { class: "detail" }, _("Only headquarters can see the amounts."))
            : el("dl", { class: "figures amounts" }, [...currencies].map(([currency, { format, total }]) => el("div", {},
                el("dt", {}, fill(_("Total in {currency}"), { currency })), el("dd", {}, format(total))))),
        el("div", { class: "two-tables" },
           drawTotals(_("Income by year"), [[_("Year"), (row) => row.key, null, (row) => Number(row.key)], ...money],
                      [...years].sort((a, b) => b.key - a.key)),
           drawTotals(_("Income by source"),
                      [[_("Source"), (row) => el("bdi", {}, row.key)], ...money, shareColumn(currencies)],
                      [...sources].sort(byShare))),
        currencies.size > 1 && el("p", { class: "small" }, _("Each currency has its own totals and shares.")),
        el("h2", {}, _("Entries")),
        table(_("Income"), [
            [_("Source"), (entry) => el("bdi", {}, entry.source)],
            [_("Year"), (entry) => String(entry.year), null, (entry) => entry.year],
            ...money,
            drawAction && actionColumn(drawAction),
        ], [...income].sort((a, b) => b.year - a.year), { compact: true })];
}

export async function showFunding(main, page) {
    const mayEdit = page.isHq && !page.readOnly;
    const view = el("div", {});
    let funding = null;

    const redraw = async () => {
        funding = await askFunding();
        update(view, drawFunding(funding, mayEdit && ((entry) => drawRemove(entry, funding.currencies, redraw))));
    };
    const add = async () => {
        const entry = await addEntry(funding);

        if (entry !== undefined) {
            await redraw();
            say(fill(_("Added: {entry}"), { entry: describe(entry, funding.currencies) }));
        }
    };

    await redraw();
    replace(main, heading(_("Funding"), mayEdit && dialogButton(_("Add income"), add, "main")), view);
}
