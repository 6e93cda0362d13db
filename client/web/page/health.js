/* SPDX-License-Identifier: MPL-2.0 */
/* health.js - does a chapter keep the federation's rules, and what should it do? */
import { el, fill } from "./dom.js";
import { _, date, number } from "./language.js";
import { mark, verdict } from "./pieces.js";
import { ask } from "./server.js";

const states = { good: ["good", _("Good")], "at-risk": ["warn", _("At risk")],
                 failing: ["bad", _("Failing")] };

/* A list of one; of none at headquarters, and at a chapter that is revoked. */
export function askOwnHealth(page) {
    return ask("health", { chapter: page.chapter }).then(
        ({ health }) => health, (error) => error.code === 422 ? [] : Promise.reject(error));
}

export function markHealth({ state, rules }) {
    return rules.length === 0 ? mark("off", _("No rules")) : mark(...states[state] ?? ["warn", state]);
}

function sayRule({ rule, kept, wanted, found, remedy }) {
    switch (rule) {
    case "members_min":
        return [fill(_("Members: {found} (minimum: {wanted})."),
                     { found: number(found), wanted: number(wanted) }),
                !kept && [" ", _("Recruit new members, or ask lapsed members to renew.")]];
    case "offices":
        return kept ? _("All required seats are filled.")
            : fill(_("Vacant seats: {seats}. The chapter can enter its officers under Seats."),
                   { seats: wanted.filter((seat) => !found.includes(seat)).join(", ") });
    case "days_missed_max":
        return [fill(_("Count dates not signed: {found} (maximum: {wanted})."),
                     { found: number(found), wanted: number(wanted) }),
                !kept && [" ", _("Keep the chapter's computer on and connected.")]];
    default:
        return remedy || rule;
    }
}

export function drawHealth(health) {
    return health.rules.length > 0 && el("section", { class: "card health" },
        el("div", { class: "apart" }, el("h2", {}, _("Health")),
           el("span", {}, markHealth(health), !health.undated && health.since &&
              [" ", fill(_("since {day}"), { day: date(health.since.slice(0, 10)) })])),
        health.rules.map((rule) => verdict(rule.kept, sayRule(rule))));
}
