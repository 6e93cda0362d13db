/* SPDX-License-Identifier: MPL-2.0 */
/* chapters.js - the chapters with their state, size, health and last sign of life. */
import { el, fill, replace, update } from "./dom.js";
import { markHealth } from "./health.js";
import { _, ago, number } from "./language.js";
import { follow } from "./live.js";
import { mark, verdict } from "./pieces.js";
import { drawRegions, markGroup, regionColumn } from "./regions.js";
import { ask } from "./server.js";
import { table } from "./table.js";

/* The colour, the word, and how much attention it needs. */
const states = {
    current: ["good", _("Up to date"), 0],
    behind: ["warn", _("Catching up"), 0],
    stale: ["warn", _("No contact"), 2],
    suspended: ["warn", _("Suspended"), 2],
    forked: ["bad", _("Frozen"), 4],
    revoked: ["off", _("Revoked"), -2],
    dissolved: ["off", _("Dissolved"), -3],
};
const stateOf = (chapter) => chapter.dissolved ? states.dissolved
    : states[chapter.hold_reason] ?? states[chapter.state] ?? ["warn", chapter.state, 2];
const attention = (chapter) => stateOf(chapter)[2] + ((chapter.health?.state ?? "good") !== "good");

export const markState = (chapter) => mark(...stateOf(chapter));

/* The active members of a chapter, also of an interest group or a revoked chapter. */
export function membersOf({ rows, group_rows: groups = [], revoked_rows: revoked = [] }, code) {
    return [...rows, ...groups, ...revoked].find((row) => row.key === code)?.memberships ?? 0;
}

function sayMembers({ members, left_out: leftOut }) {
    return leftOut && members > 0 ? fill(_("{count} (not in the total)"), { count: number(members) })
                                  : number(members);
}

/* chapters: who needs attention first, then by size.  nodes: with headquarters. */
export async function askChapters() {
    const [status, counts, { health, regions }, roster] = await Promise.all([
        ask("status"), ask("counts", { by: "chapter" }), ask("health"), ask("chapters.list")]);
    const entryOf = (code) => {
        const { region, type, dissolved, into } = roster.chapters.find((row) => row.chapter === code) ?? {};

        return { region, type, dissolved, into };
    };
    const nodes = status.feeds.map((feed) => ({
        ...feed,
        ...entryOf(feed.chapter),
        name: feed.name || feed.chapter,
        members: membersOf(counts, feed.chapter),
        health: health.find((row) => row.chapter === feed.chapter),
        heard: feed.head_time === null ? _("unknown") : ago(feed.head_time, counts.as_of),
    }));

    nodes.sort((a, b) => attention(b) - attention(a) || b.members - a.members);
    return { status, counts, regions, nodes, chapters: nodes.filter((node) => node.chapter !== "hq") };
}

export function inStep({ chapters_current: current, chapters_total: total, incomplete }) {
    if (incomplete && current === total) {
        return verdict(false, _("Some changes have not arrived yet."));
    }
    return total > 0 && verdict(current === total, current === total
        ? _("All chapters are up to date.")
        : fill(_("{current} of {total} chapters are up to date."),
               { current: number(current), total: number(total) }));
}

export function drawChapters(chapters) {
    return chapters.length === 0 ? el("p", { class: "detail" }, _("No chapter has joined yet."))
        : table(_("Chapters"), [
            [_("Chapter"), (row) => [el("a", { href: `#/chapter/${row.chapter}` }, el("bdi", {}, row.name)),
                                     markGroup(row)]],
            regionColumn(chapters),
            [_("State"), markState],
            [_("Members"), sayMembers, "figure"],
            [_("Health"), ({ health }) => health && markHealth(health)],
            [_("Last contact"), ({ heard }) => heard, "detail"],
        ], chapters);
}

export async function showChapters(main, page) {
    const list = el("div", {});

    await follow(list, page, async () => {
        const { counts, regions, chapters } = await askChapters();

        update(list, inStep(counts), drawChapters(chapters),
               chapters.some(({ health }) => health?.rules.length > 0) &&
               drawRegions(_("Health by region"), regions, [
                   [_("Failing"), (row) => number(row.failing), "figure"],
                   [_("At risk"), (row) => number(row.at_risk), "figure"],
                   [_("Good"), (row) => number(row.good), "figure"],
               ]));
    });
    replace(main,
            el("div", { class: "apart" }, el("h1", {}, _("Chapters")),
               page.isHq && el("a", { class: "button main", href: "#/invitations" }, _("Invitations"))),
            list);
}
