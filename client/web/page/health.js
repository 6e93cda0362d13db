/* SPDX-License-Identifier: MPL-2.0 */
/* health.js - Show whether a chapter meets the federation's rules, and what it should do. */
import { el, fill } from "./dom.js";
import { _, date, locale, number } from "./language.js";
import { officerTitle } from "./officer_titles.js";
import { mark, verdict } from "./pieces.js";
import { ask } from "./server.js";

const states = { good: ["good", _("Good")], "at-risk": ["warn", _("At risk")],
                 failing: ["bad", _("Failing")] };

/* Resolve to a list of one.  It is empty at headquarters and at a revoked chapter. */
export async function askOwnHealth(page) {
    return page.isHq ? [] : ask("health", { chapter: page.chapter }).then(
        ({ health }) => health, (error) => error.code === 422 ? [] : Promise.reject(error));
}

export function markHealth({ state, rules }) {
    return rules.length === 0 ? mark("off", _("No rules")) : mark(...states[state] ?? ["warn", state]);
}

/* Give the day on which a person or a list last changed the chapter's members. */
export const lastChangeOf = ({ last_change: day }) => day ? date(day) : _("not known");

/* Only headquarters and the chapter itself have that day. */
export const sayLastChange = (row) => row.last_change !== undefined &&
    fill(_("Last change by a person or a list: {when}"), { when: lastChangeOf(row) });

function sayRule({ rule, kept, wanted, found, remedy }) {
    switch (rule) {
    case "members_min":
        return [fill(_("Members: {found} (minimum: {wanted})."),
                     { found: number(found), wanted: number(wanted) }),
                !kept && [" ", _("Recruit new members, or ask lapsed members to renew.")]];
    case "offices":
        return kept ? _("All required positions are filled.")
            : fill(_("Vacant offices: {seats}. The chapter can fill them on its Officers page."), {
                seats: new Intl.ListFormat(locale).format(wanted.filter((seat) => !found.includes(seat)).map(officerTitle)),
            });
    case "days_missed_max":
        return [fill(_("Counts missed in a row: {found} (maximum: {wanted})."),
                     { found: number(found), wanted: number(wanted) }),
                !kept && [" ", _("Keep the chapter's computer on and connected.")]];
    default:
        return el("span", { lang: "en" }, remedy || rule);
    }
}

/* An undated problem has today's date, which would move every day, so that date is not shown. */
export function drawHealth(health) {
    return health.rules.length > 0 && el("section", { class: "card health" },
        el("div", { class: "apart" }, el("h2", {}, _("Chapter health")),
           el("span", {}, markHealth(health), !health.undated && health.since &&
              [" ", fill(_("since {day}"), { day: date(health.since.slice(0, 10)) })])),
        health.rules.map((rule) => verdict(rule.kept, sayRule(rule))));
}
