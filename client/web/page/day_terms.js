/* SPDX-License-Identifier: MPL-2.0 */
/* day_terms.js - Describe a count date's purpose, state and rates, for all pages about count dates. */
import { moneyOf } from "./amounts.js";
import { sumOf } from "./chapters.js";
import { className } from "./classes.js";
import { fillText } from "./dom.js";
import { _, locale, n_, number } from "./language.js";
import { mark } from "./pieces.js";
import { figureColumn } from "./table.js";

export const purposes = { dues: _("Dues"), election: _("Election"), report: _("Report") };

/* The types of members: the daemon's word, the key of their number, and their title. */
export const types = [
    { kind: "individual", key: "individuals", title: _("Individuals"), per: _("{amount} per individual") },
    { kind: "organization", key: "organizations", title: _("Organizations"),
      per: _("{amount} per organization") },
    { kind: "affiliate", key: "affiliates", title: _("Affiliates"), per: _("{amount} per affiliate") },
];

/* Describe the rate of a type, a class or the chapter itself. */
export const rateNamed = (name) => types.find(({ kind }) => kind === name) ?? (name === "chapter"
    ? { title: _("Fixed amount"), per: _("{amount} per chapter") }
    : { title: className(name), per: _("{amount} per member of the class {name}") });

export const titleOfDays = () => _("Dues and elections");

/* Write a date in full, for a document. */
export const longDate = (text) =>
    new Intl.DateTimeFormat(locale, { dateStyle: "long", timeZone: "UTC" }).format(new Date(text));

export const isMonthly = (day) => day.date.endsWith("-01");

export function purposeOf(day) {
    if (day.currency && day.for && day.for !== "dues") {
        return fillText(_("{purpose}, with dues"), { purpose: purposes[day.for] });
    }
    return purposes[day.for] ?? (isMonthly(day) ? _("Monthly count") : _("Count date"));
}

export function markDay(day) {
    const missing = day.missing.length;

    if (day.closed) {
        return day.closed_twice ? mark("bad", _("Closed twice")) : mark("good", _("Closed"));
    }
    if (!day.opened) {
        return mark("off", _("Upcoming"));
    }
    return missing === 0 ? mark("good", _("Open, all have signed")) : mark("warn", fillText(
        n_("Open, {count} chapter missing", "Open, {count} chapters missing", missing),
        { count: number(missing) }));
}

/* Resolve to a text such as "€12.50 per individual, €300.00 per organization". */
export async function describeRates({ currency, rates, paid_up: paidUp }) {
    if (!currency) {
        return _("No dues");
    }
    const { format } = await moneyOf(currency);
    const kinds = types.map(({ kind }) => kind);
    const charged = [...kinds.filter((kind) => rates[kind] !== 0),
                     ...Object.keys(rates).filter((name) => !kinds.includes(name))];
    const unbroken = (amount) => format(amount).replace("-", "-\u2060"); /* keep the sign on its line */

    return [...(charged.length > 0 ? charged : kinds.slice(0, 1))
        .map((name) => fillText(rateNamed(name).per, { amount: unbroken(rates[name]), name: className(name) })),
            ...paidUp ? [_("only for paid-up members")] : []].join(", ");
}

/* Show each person at their home, in place of the memberships. */
export const byHome = (row) => ({ ...row, individuals: 0, organizations: 0, affiliates: 0, ...row.members_by_kind,
                                  memberships: row.members });

/* List a date's chapters by home.  The members of an open merger are in the receiver's row, as on its statement. */
export function rowsByHome(day) {
    const rows = day.chapters.filter((row) => row.counted_by).map(byHome);
    const keys = [...types.map(({ key }) => key), "members", "memberships", "members_expired"];

    return rows.filter(({ into }) => !rows.some((row) => row.chapter === into)).map((row) => {
        const incoming = rows.filter(({ into }) => into === row.chapter);

        return { ...row, incoming, ...Object.fromEntries(keys.map((key) => [key, sumOf([row, ...incoming], key)])) };
    });
}

/* Make the columns for the numbers of members.  Types that nobody has are left out. */
export function countColumns(total) {
    const used = types.filter(({ key }) => total[key] > 0);

    return [...used.length > 1 ? used.map(({ title, key }) => figureColumn(title, key)) : [],
            figureColumn(total.members === total.memberships ? _("Members") : _("Memberships"), "memberships")];
}
