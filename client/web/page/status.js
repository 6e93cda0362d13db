/* SPDX-License-Identifier: MPL-2.0 */
/* status.js - Show the sync state, everything that needs attention, and the chapter's health. */
import { confirmLapses } from "./action_lapse.js";
import { drawProblems, problemsOf } from "./alarms.js";
import { el, update } from "./dom.js";
import { askOwnHealth, drawHealth } from "./health.js";
import { markHeld } from "./holders.js";
import { _, age, number } from "./language.js";
import { follow } from "./live.js";
import { action } from "./message.js";
import { heading } from "./pieces.js";
import { drawReceiving, drawSending } from "./progress.js";
import { ask } from "./server.js";
import { refreshSync } from "./sync.js";

const LOOK_MS = 5000;

function drawFacts({ node, peers }, summary, page) {
    const seen = peers.find(({ chapter }) => chapter === "hq")?.last_seen_seconds ?? null;
    const heard = node.heard_seconds ?? null;
    const facts = [
        !page.isHq && summary.unsent !== 0 && [_("Changes waiting to be sent"), summary.unsent === null ? _("Unknown") : number(summary.unsent)],
        !page.isHq && [_("Last contact with headquarters"), seen === null ? _("Unknown") : age(seen)],
        !page.isHq && !summary.hears_hq && heard !== null && [_("Oldest news from online chapters"), age(heard)],
        page.isHq && summary.offline > 0 && [_("Chapters offline"), el("a", { href: "#/chapters" }, number(summary.offline))],
        [_("Backup"), el("a", { href: "#/settings" }, markHeld(node.held))],
    ];

    return el("dl", { class: "sync-facts" }, facts.filter(Boolean).map(
        ([label, value]) => el("div", {}, el("dt", {}, label), el("dd", {}, value))));
}

export function showStatus(main, page) {
    const labels = new Map([["endings-waiting", _("Review and confirm")], ["links-waiting", _("Review and confirm")]]);
    const toolsOf = (code) => labels.has(code) && !page.readOnly &&
        el("p", {}, action(labels.get(code), () => confirmLapses(look)));
    const section = (title, problems) => problems.length > 0 && [el("h2", {}, title), drawProblems(problems, toolsOf)];

    async function look() {
        const [state, status, health] = await Promise.all([
            refreshSync(), ask("status", { chapter: "hq" }), askOwnHealth(page)]);
        const problems = problemsOf([...status.alarms, ...status.notices]);

        update(main, el("div", { class: "status-page" },
            heading(_("Sync status")),
            el("section", { class: "card" },
               el("p", { class: `sync ${state.tone}` }, el("span", {}, state.word)),
               status.node.at_hq && drawSending(status.node), drawReceiving(status.node),
               state.summary && drawFacts(status, state.summary, page)),
            section(_("Current problems"), problems.filter(({ kind }) => kind !== "information")),
            section(_("For your information"), problems.filter(({ kind }) => kind === "information")),
            health.map(drawHealth)));
    }

    return follow(main, page, look, LOOK_MS);
}
