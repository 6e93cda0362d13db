/* SPDX-License-Identifier: MPL-2.0 */
/* tasks.js - Link to what is waiting for the user, in one line above the member list or the overview. */
import { el, fill } from "./dom.js";
import { _, n_, number } from "./language.js";
import { addressOf } from "./navigation.js";
import { ask } from "./server.js";
import { countOfAlarm } from "./sync.js";
import { askComplete } from "./table_requests.js";

const RENEWAL_DAYS = 30; /* before a membership ends */
const LAPSED_DAYS = 90; /* after it has ended */

const link = (count, text, href) => count > 0 && el("a", { href }, fill(text, { count: number(count) }));
const addDays = (day, days) => new Date(Date.parse(day) + days * 86400000).toISOString().slice(0, 10);

/* The applicants at headquarters are those of all chapters.  The other tasks are the node's own. */
export async function drawTasks(page) {
    const find = (filter) => askComplete("members.find", { ...filter, limit: 0 }, page.signal);
    const [{ found: allPending, joining = 0, today }, { waiting, offered, refused, twice }, year] = await Promise.all([
        find({ status: "pending", chapter: page.isHq ? undefined : page.chapter }), ask("transfers.count"), ask("members.year")]);
    const pending = allPending - joining;
    const unpaid = async (status, { from, to }, textOf) => {
        const { found } = await find({ status, expires_from: from, expires_to: to, chapter: page.chapter, renews_here: true });

        return link(found, textOf(found) + (page.isHq ? ` (${_("Headquarters")})` : ""),
                    addressOf("members", { status, from, to, ...page.isHq ? { chapter: "hq" } : { renews: "here" } }));
    };
    const transfers = waiting.reduce((sum, { count }) => sum + count, offered + refused + twice);
    const links = (await Promise.all([
        !page.readOnly && countOfAlarm("rows-in-review").then((count) =>
            link(count, n_("{count} imported row to review", "{count} imported rows to review", count), "#/review")),
        unpaid("active", { to: addDays(today, RENEWAL_DAYS) },
               (count) => n_("{count} has not renewed", "{count} have not renewed", count)),
        unpaid("lapsed", { from: addDays(today, -LAPSED_DAYS), to: addDays(today, -1) },
               (count) => n_("{count} has lapsed recently", "{count} have lapsed recently", count)),
        year.ends && find({ undated: true, chapter: page.chapter }).then(({ found }) =>
            link(found, n_("{count} has no end date", "{count} have no end date", found), "#/members?undated=yes")),
        link(pending, n_("{count} applicant", "{count} applicants", pending), "#/members?status=pending"),
        link(joining, n_("{count} joins later", "{count} join later", joining), "#/members?status=pending"),
        link(transfers, n_("{count} open transfer", "{count} open transfers", transfers), "#/transfers"),
        year.suggested_ends && !page.readOnly && el("a", { href: "#/settings" }, _("Set the membership year")),
    ])).filter(Boolean);

    return links.length > 0 && el("p", { class: "notice tasks screen-only" }, links);
}
