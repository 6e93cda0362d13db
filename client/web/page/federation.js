/* SPDX-License-Identifier: MPL-2.0 */
/* federation.js - the federation at one glance: how many, where, how it grows, who is in step. */
import { drawAlarms } from "./alarms.js";
import { makeChanges } from "./changes.js";
import { askChapters, drawChapters, inStep } from "./chapters.js";
import { el, fill, replace, update } from "./dom.js";
import { drawGrowth } from "./growth.js";
import { _, n_, number } from "./language.js";
import { follow } from "./live.js";
import { makeMap } from "./map.js";
import { trouble } from "./message.js";
import { figures, headline } from "./pieces.js";
import { drawReceiving } from "./progress.js";
import { askSeats, drawNext } from "./seats.js";
import { ask } from "./server.js";
import { table } from "./table.js";

const CHAPTERS_SHOWN = 6;

function sayApart({ groups, revoked }) {
    return [
        groups > 0 && el("p", { class: "small" }, fill(n_(
            "Not included: {count} membership in an interest group.",
            "Not included: {count} memberships in interest groups.",
            groups), { count: number(groups) })),
        revoked > 0 && el("p", { class: "small" }, fill(n_(
            "Not included: {count} member of a revoked chapter.",
            "Not included: {count} members of revoked chapters.",
            revoked), { count: number(revoked) }))];
}

async function drawRegions(place) {
    const { rows } = await ask("counts", { by: "region" });
    const figure = (title, key) => [title, (row) => number(row[key]), "figure"];

    update(place, rows.some((row) => row.key !== null) && [
        el("h2", {}, _("Members by region")),
        table(_("Members by region"), [
            [_("Region"), ({ name }) => el("bdi", {}, name ?? _("(no region)"))],
            figure(_("Members"), "memberships"),
            figure(_("Organizations"), "organizations")], rows)]);
}

function drawState(place, { counts, status }) {
    update(place,
           el("div", { class: "apart" },
              el("div", {}, headline(counts.memberships), inStep(counts), sayApart(counts),
                 drawReceiving(status.node)),
              figures([_("Persons"), counts.persons], [_("Organizations"), counts.organizations],
                      [_("Countries"), counts.countries], [_("Chapters"), counts.chapters_total])),
           drawAlarms(status.alarms));
}

async function drawBoard(place) {
    const next = drawNext(await askSeats("hq"));

    update(place, next && [el("h2", {}, _("Seats of the federation")), next]);
}

export async function showFederation(main, page) {
    const state = el("section", { class: "state" });
    const [world, growth, changes] = ["world", "growth", "news"].map(
        (look) => el("section", { class: `card ${look}` }));
    const chapters = el("section", {});
    const regions = el("section", {});
    const board = el("section", {});
    const drawMap = makeMap(world);
    const drawChanges = makeChanges(changes);
    let drawn = "";

    replace(main, state, world, el("div", { class: "beside" }, growth, changes), regions,
            chapters, board);
    await follow(state, page, async () => {
        const all = await askChapters();
        const now = all.status.feeds.map((feed) => feed.head_hash).join();

        drawState(state, all);
        await Promise.all([
            now !== drawn && drawMap(),
            now !== drawn && ask("trend").then((trend) => drawGrowth(growth, trend),
                                               (error) => replace(growth, trouble(error))),
            now !== drawn && drawRegions(regions),
            now !== drawn && drawBoard(board),
            drawChanges(all.status.feeds, all.counts.as_of)]);
        drawn = now;
        update(chapters,
               el("div", { class: "apart" }, el("h2", {}, _("Chapters")),
                  all.chapters.length > 0 ? el("a", { href: "#/chapters" }, _("All chapters"))
                      : el("a", { href: "#/invitations" }, _("Invite a chapter"))),
               drawChapters(all.chapters.slice(0, CHAPTERS_SHOWN)));
    });
    if (page.isHq) { /* so that the index is there when somebody looks for a member */
        await ask("members.find", { limit: 0 });
    }
}
