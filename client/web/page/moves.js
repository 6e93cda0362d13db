/* SPDX-License-Identifier: MPL-2.0 */
/* moves.js - Point to waiting applicants and unfinished transfers, from the member list or the overview. */
import { el, fill } from "./dom.js";
import { _, n_, number } from "./language.js";
import { ask } from "./server.js";

/* Resolve to a one-line notice about the pending members, at headquarters those of all chapters. */
export async function drawWaitingApplicants(page) {
    const { found, complete } = await ask("members.find", { status: "pending", chapter: page.isHq ? undefined : page.chapter, limit: 0 });

    return complete && found > 0 && el("p", { class: "waiting-applicants screen-only" },
        fill(n_("{count} application is waiting for an answer.", "{count} applications are waiting for an answer.", found),
             { count: number(found) }), " ", el("a", { href: "#/members?status=pending" }, _("Show applicants")));
}

/* Resolve to a one-line notice about the most urgent unfinished transfers, or to null. */
export async function drawWaitingTransfers() {
    const { waiting, offered, refused, twice } = await ask("transfers.count");
    const incoming = waiting.reduce((sum, { count }) => sum + count, 0);
    const [count, text] = [
        [twice, n_("{count} member is in two chapters after a transfer.", "{count} members are in two chapters after a transfer.", twice)],
        [incoming, n_("{count} transfer is waiting for your answer.", "{count} transfers are waiting for your answer.", incoming)],
        [refused, n_("{count} transfer was refused.", "{count} transfers were refused.", refused)],
        [offered, n_("{count} transfer is waiting for another chapter.", "{count} transfers are waiting for other chapters.", offered)],
    ].find(([found]) => found > 0) ?? [];

    return text === undefined ? null
        : el("p", { class: "waiting-transfers screen-only" }, fill(text, { count: number(count) }), " ",
             el("a", { href: "#/transfers" }, _("View transfers")));
}
