/* SPDX-License-Identifier: MPL-2.0 */
/* day_form.js - Draw and read the fields for a count date's terms: who counts, the rates and how to pay. */
import { moneyOf, readAmount, typedAmount } from "./amounts.js";
import { className, fetchClasses } from "./classes.js";
import { rateNamed, types } from "./day_terms.js";
import { el, fillText } from "./dom.js";
import { field, FieldError } from "./forms.js";
import { _ } from "./language.js";

const kinds = types.map(({ kind }) => kind);

const isClass = (name) => !kinds.includes(name) && name !== "chapter";

/* A class may have the name of another field. */
const fieldOf = (name) => kinds.includes(name) ? name : `rate-${name}`;

const checkbox = (name, checked, text) =>
    el("label", { class: "choice" }, el("input", { type: "checkbox", name, checked }), text);

/* Read the currency and all rates.  A class without a rate of its own gets null. */
async function readRates(names, values, understood) {
    const currency = values.currency?.toUpperCase();
    const rates = {};

    if (names.every((name) => values[fieldOf(name)] === undefined)) {
        throw new FieldError("individual", _("Enter at least one rate. It may be 0."));
    }
    if (!/^[A-Z]{3}$/.test(currency)) {
        throw new FieldError("currency", _("Enter the currency as three letters, such as EUR."));
    }
    for (const name of names) {
        const text = values[fieldOf(name)] ?? (kinds.includes(name) ? "0" : null);

        rates[name] = text && await readAmount(text, currency, fieldOf(name), understood);
    }
    return { currency, rates };
}

/* Draw the fields for the currency and the rates.  The rates' labels follow the currency. */
function drawRates(names, currency, typed) {
    const rates = names.map((name) => field(fieldOf(name), "", { value: typed.get(name) }));
    const relabel = (code) => names.forEach((name, at) => {
        rates[at].querySelector("label").textContent = isClass(name) ? className(name)
            : fillText(rateNamed(name).per, { amount: code?.length === 3 ? code.toUpperCase() : _("Amount") });
    });
    /* A class without a rate of its own pays the rate of each member's type. */
    const showEffective = () => {
        const inputs = rates.map((rate) => rate.querySelector("input"));

        names.forEach((name, at) => {
            inputs[at].placeholder = (isClass(name) && inputs[0].value.trim()) || "0";
        });
    };

    relabel(currency);
    showEffective();
    rates[0].addEventListener("input", showEffective);
    return [
        el("p", { class: "hint" }, _("What a chapter owes for each active member. A negative rate is paid to the chapter.")),
        el("div", { class: "side-by-side" },
           field("currency", _("Currency, such as EUR"),
                 { value: currency, maxlength: 3, oninput: (event) => relabel(event.target.value) }),
           rates)];
}

export const drawPayment = ({ due, payment }) => [
    field("due", _("Due date"), { type: "date", value: due, required: Boolean(due),
                                  hint: !due && _("If empty, 30 days after the count date") }),
    el("div", { class: "field" }, el("label", { for: "field-payment" }, _("Payment instructions")),
       el("textarea", { id: "field-payment", name: "payment", rows: 3, "aria-describedby": "field-payment-hint" },
          payment),
       el("p", { class: "hint", id: "field-payment-hint" },
          _("Shown on the statements of this and later count dates, for example a bank account.")))];

/* Return the payment details that differ from the date's.  For a new date, the instructions were only proposed. */
export function readPayment(day, { due, payment = "" }) {
    const text = payment.replaceAll("\r\n", "\n");
    const changed = text !== (day.payment ?? "") || (day.date === undefined && text !== "");

    return { ...due !== undefined && due !== day.due && { due }, ...changed && { payment: text } };
}

/* Resolve to {drawn, read(values)}.  purpose is the field for the purpose.  The rates are shown only if the
 * date has dues. */
export async function drawTerms(day, purpose, currency) {
    const names = [...kinds, ...(await fetchClasses()).map(({ name }) => name), "chapter"];
    const { decimals } = day.currency ? await moneyOf(day.currency) : {};
    const typed = new Map(Object.entries(day.rates ?? {}).map(
        ([name, amount]) => [name, amount === 0 ? "0" : typedAmount(amount, decimals)]));
    const understood = new Set([...typed.values()].map((text) => `${text} ${day.currency}`));
    const dues = el("fieldset", { class: "rates" }, el("legend", {}, _("Dues rates")),
                    drawRates(names, currency, typed), drawPayment(day));
    const also = checkbox("charged", false, _("Also charge dues on this date"));
    const show = () => {
        also.hidden = Boolean(day.currency) || purpose.querySelector("select").value === "dues";
        dues.hidden = dues.disabled = !also.hidden && !also.querySelector("input").checked;
    };
    const read = async (values) => ({
        purpose: values.purpose, paid_up: "paid_up" in values,
        ...!dues.disabled && { ...await readRates(names, values, understood), ...readPayment(day, values) },
    });

    [purpose, also].forEach((control) => control.addEventListener("change", show));
    show();
    return { read, drawn: [
        checkbox("paid_up", Boolean(day.paid_up),
                 _("Only paid-up members are billed and may vote, whatever a chapter's grace period is")),
        also, dues] };
}
