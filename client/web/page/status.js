/* SPDX-License-Identifier: MPL-2.0 */
/* status.js - Show the sync state, everything that needs attention, and the chapter's health. */
import { drawProblems, problemsOf } from "./alarms.js";
import { openDialog } from "./dialog.js";
import { button, el, fill, update } from "./dom.js";
import { askOwnHealth, drawHealth } from "./health.js";
import { _, ago, n_, number } from "./language.js";
import { follow } from "./live.js";
import { say } from "./message.js";
import { heading } from "./pieces.js";
import { drawReceiving, drawSending } from "./progress.js";
import { ask } from "./server.js";
import { refreshSync } from "./sync.js";

const LOOK_MS = 5000;

const sayAge = (seconds) => ago(new Date(0).toISOString(), new Date(seconds * 1000).toISOString());

function drawFacts({ node, peers }, summary, page) {
    const seen = peers.find(({ chapter }) => chapter === "hq")?.last_seen_seconds ?? null;
    const backup = node.backup?.age_seconds ?? null;
    const facts = [
        !page.isHq && [_("Changes waiting to be sent"), summary.unsent === null ? _("Unknown") : number(summary.unsent)],
        !page.isHq && [_("Last contact with headquarters"), seen === null ? _("Unknown") : sayAge(seen)],
        page.isHq && [_("Chapters offline"), el("a", { href: "#/chapters" }, number(summary.offline))],
        [_("Last backup"), el("a", { href: "#/settings" }, backup === null ? _("None recorded") : sayAge(backup))],
    ];

    return el("dl", { class: "sync-facts" }, facts.filter(Boolean).map(
        ([label, value]) => el("div", {}, el("dt", {}, label), el("dd", {}, value))));
}

async function confirmLapses(redraw) {
    const done = await openDialog({
        title: _("Mark expired members as lapsed?"),
        content: el("p", {}, _("Lapsed members are not counted. Renew those who have paid first. If you renew a member later, they become active again.")),
        confirm: _("Mark as lapsed"),
        run: () => ask("members.lapse", { confirm: true }),
    });

    if (done !== null) {
        const { lapsed } = done.result;

        say(fill(n_("{count} member was marked as lapsed.", "{count} members were marked as lapsed.", lapsed),
                 { count: number(lapsed) }));
        await redraw();
    }
}

export function showStatus(main, page) {
    const toolsOf = (code) => code === "lapses-waiting" && !page.readOnly &&
        el("p", {}, button(_("Mark as lapsed"), () => confirmLapses(look)));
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
