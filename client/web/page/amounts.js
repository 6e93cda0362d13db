/* SPDX-License-Identifier: MPL-2.0 */
/* amounts.js - Read and write amounts of money.  The server parses them, so that it agrees with the CLI. */
import { fillText } from "./dom.js";
import { FieldError } from "./forms.js";
import { _, language, moneyIn } from "./language.js";
import { ask } from "./server.js";

const currencies = new Map();
const understoodOnPage = new Set();

/* Resolve to {decimals, format(amount), raw(amount)}.  raw is for a spreadsheet. */
export async function moneyOf(currency) {
    if (!currencies.has(currency)) {
        const { decimals } = await ask("currency", { currency });

        currencies.set(currency, { decimals, format: moneyIn(currency, decimals),
                                   raw: (amount) => ({ amount, decimals }) });
    }
    return currencies.get(currency);
}

/* Write an amount as a user would type it. */
export function typedAmount(amount, decimals) {
    const digits = String(Math.abs(amount)).padStart(decimals + 1, "0");
    const whole = digits.length - decimals;
    const point = decimals === 0 ? "" : language === "en" ? "." : ",";

    return `${amount < 0 ? "-" : ""}${digits.slice(0, whole)}${point}${digits.slice(whole)}`;
}

/* Convert a typed amount to the currency's smallest unit, or throw a FieldError for the field `name`.
 * An amount that could mean thousands is refused once, and then added to the set `understood`. */
export async function readAmount(text, currency, name, understood = understoodOnPage) {
    const { amount, ambiguous } = await ask("amount", { text, currency });
    const example = ambiguous ? text.replace(/[.,]/, "") : "";

    if (amount === null) {
        const { decimals } = await moneyOf(currency);

        throw new FieldError(name, fillText(ambiguous
            ? _("{text} is not a valid amount. If you mean thousands, write {example}.")
            : _("{text} is not a valid amount. Write it like this: {example}"),
        { text, example: example || typedAmount(1250 * 10 ** decimals, decimals) }));
    }
    if (ambiguous && !understood.has(`${text} ${currency}`)) {
        understood.add(`${text} ${currency}`);
        throw new FieldError(name, fillText(_("{text} will be read as a number with decimals. If you mean"
          + " thousands, write {example}. Otherwise, confirm again."), { text, example }));
    }
    return amount;
}
