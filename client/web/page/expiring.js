/* SPDX-License-Identifier: MPL-2.0 */
/* expiring.js - Warn of the memberships that expire before a count date, on the page of the dues.
 *
 * The daemon chooses the dates, and counts by the rule that it will apply on them. */
import { moneyOf } from "./amounts.js";
import { el, fill } from "./dom.js";
import { _, date, n_, number } from "./language.js";
import { addressOf } from "./navigation.js";
import { ask } from "./server.js";

const TERMS_KEPT_MS = 60000;

/* An estimate reads every member, so it is asked for again only if it is old or the counts differ. */
let kept = { key: null };

/* The dues also cover those who renew at headquarters, so they have their own number of members. */
async function askTerms({ date: when }, page) {
    const day = await ask("days.show", { date: when });
    const dues = day.currency && !page.isHq && await ask("dues.estimate", { date: when, chapter: page.chapter });
    const { amount, count } = dues?.rows?.[0]?.expiring ?? {};

    return { paidUp: day.paid_up, count, amount: amount > 0 && (await moneyOf(day.currency)).format(amount) };
}

function sayCounted({ expired, in_grace: inGrace, waiting }, { paidUp, count, amount }) {
    const cost = amount && [fill(
        n_("Dues at stake: {amount} for {count} member.", "Dues at stake: {amount} for {count} members.", count),
        { amount, count: number(count) }), count > expired && [" ", _("This includes members who renew at headquarters.")]];

    if (paidUp) {
        return [_("Only paid-up members count on that date. These members are left out unless they renew first."), cost];
    }
    return [
        inGrace > 0 && fill(n_("{count} will still be counted, because of the grace period.",
                               "{count} will still be counted, because of their grace period.", inGrace),
                            { count: number(inGrace) }),
        waiting > 0 && fill(n_("{count} will still be counted, unless you mark that member as lapsed first.",
                               "{count} will still be counted, unless you mark them as lapsed first.", waiting),
                            { count: number(waiting) }),
        inGrace + waiting === 0 && _("Members who do not renew will lapse and will not be counted."), cost,
    ];
}

function drawWarning(day, terms, page) {
    const list = { status: "active", to: day.expires_to, chapter: page.isHq && page.chapter, renews: !page.isHq && "here" };

    return el("p", { class: "expiring" },
        el("strong", {}, fill(n_("{count} membership will have expired by the count on {date}.",
                                 "{count} memberships will have expired by the count on {date}.", day.expired),
                              { count: number(day.expired), date: date(day.date) })),
        sayCounted(day, terms).filter(Boolean).map((sentence) => [" ", sentence]), " ",
        el("a", { href: addressOf("members", list) }, _("Show these members")));
}

export async function drawExpiring(page) {
    const { count_dates: days } = await ask("members.year");
    const key = JSON.stringify([days, Math.floor(Date.now() / TERMS_KEPT_MS)]);

    if (kept.key !== key || kept.page !== page) {
        kept = { key, page, terms: await Promise.all(days.map((day) => askTerms(day, page))) };
    }
    return days.length > 0 &&
        el("div", { class: "notice screen-only" }, days.map((day, at) => drawWarning(day, kept.terms[at], page)));
}
