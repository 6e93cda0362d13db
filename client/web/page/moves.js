/* SPDX-License-Identifier: MPL-2.0 */
/* moves.js - Point to unfinished transfers from the member list.  transfers.js has their page. */
import { el, fill } from "./dom.js";
import { _, n_, number } from "./language.js";
import { ask } from "./server.js";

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
