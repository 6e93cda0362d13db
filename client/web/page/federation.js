/* SPDX-License-Identifier: MPL-2.0 */
/* federation.js - Show the federation at a glance: its members, their countries, growth and chapters. */
import { askChapters, drawChapters, drawParts, inStep } from "./chapters.js";
import { button, el, fill, replace, update } from "./dom.js";
import { endingNames, endingOf } from "./endings.js";
import { drawGrowth } from "./growth.js";
import { _, n_, number, time } from "./language.js";
import { makeLatestChanges } from "./latest_changes.js";
import { follow } from "./live.js";
import { makeMap } from "./map.js";
import { trouble } from "./message.js";
import { figures, headline } from "./pieces.js";
import { drawReceiving } from "./progress.js";
import { drawRegionTotals } from "./region_totals.js";
import { askSeats, drawNext } from "./seats.js";
import { ask } from "./server.js";
import { drawTasks } from "./tasks.js";

const CHAPTERS_SHOWN = 4;

const withKinds = (counts) => ({ ...counts, ...counts.members_by_kind });

/* Count the memberships beyond each person's first.  Only HQ can tell people apart. */
const extraOf = ({ individuals, persons }) => Math.max(0, individuals - (persons ?? individuals));

function drawNotes({ counts, chapters }) {
    const note = (count, text, values) =>
        count > 0 && el("p", { class: "small" }, fill(text, { ...values, count: number(count) }));
    const { expired, groups } = counts;

    return el("div", { class: "notes" },
        note(expired, n_("{count} of these members is overdue.", "{count} of these members are overdue.", expired)),
        note(groups, n_("Not included: {count} membership in an interest group.",
                        "Not included: {count} memberships in interest groups.", groups)),
        chapters.filter(({ entry }) => endingOf(entry)).map(({ apart, name, entry }) =>
            note(apart, n_("Not included: {count} member of {name} ({status}).",
                           "Not included: {count} members of {name} ({status}).", apart),
                 { name, status: endingNames[endingOf(entry)] })));
}

function drawState(all, countries) {
    const { status, chapters } = all;
    const counts = withKinds(all.counts);

    return [
        el("div", { class: "apart" },
           el("div", {}, headline(counts.members), inStep(counts), drawReceiving(status.node)),
           el("div", { class: "key-figures" }, drawParts(counts, extraOf(counts)), counts.chapters_total > 0 &&
              figures([_("Chapters"), counts.chapters_total], [_("Countries"), countries.rows.filter((row) => row.key).length]))),
        drawNotes({ counts, chapters })];
}

function drawChapterList(page, { nodes, chapters }) {
    const isLong = chapters.length > CHAPTERS_SHOWN + 1;

    return chapters.length > 0 && [
        el("div", { class: "apart" }, el("h2", {}, _("Chapters")), el("a", { href: "#/chapters", class: "screen-only" }, _("All chapters"))),
        el("div", { class: isLong && "screen-only" }, drawChapters(page, nodes, { most: CHAPTERS_SHOWN })),
        isLong && el("div", { class: "print-only" }, drawChapters(page, nodes))];
}

const drawFirstSteps = (page) => el("div", { class: "welcome screen-only" },
    el("h1", {}, fill(_("Welcome, {name}"), { name: page.name })),
    el("ol", { class: "card first-steps" }, [
        ["#/settings", _("Set the membership year and the classes")], ["#/invitations", _("Invite a chapter")],
    ].map(([href, text]) => el("li", {}, el("a", { href }, text)))));

function drawRegionList(page, { nodes }) {
    const totals = drawRegionTotals(page, nodes);

    return totals && [el("div", { class: "apart" }, el("h2", {}, _("Members by region")),
                         el("a", { href: "#/regions", class: "screen-only" }, _("Regions"))), totals];
}

async function drawBoard(place) {
    const next = drawNext(await askSeats("hq"));

    update(place, next && [el("h2", {}, _("Officers of the federation")), next]);
}

export async function showFederation(main, page) {
    const state = el("section", { class: "state" });
    const [world, growth, changes] = ["world", "growth", "news screen-only"].map(
        (look) => el("section", { class: `card ${look}` }));
    const [chapters, regions, board] = [el("section", {}), el("section", {}), el("section", {})];
    const printedAt = el("p", { class: "print-only detail" });
    const [tasks, steps] = [el("div", {}), el("div", {})];
    const overview = el("div", { class: "overview" },
        printedAt, state, chapters, world, el("div", { class: "beside" }, growth, changes), regions, board,
        el("div", { class: "tools" }, button(_("Print this overview"), () => print())));
    const drawMap = makeMap(world);
    const drawChanges = makeLatestChanges(changes, page);
    let countries = null;
    let drawn = "";

    replace(main, steps, tasks, overview);
    await follow(state, page, async () => {
        const all = await askChapters();
        const { counts, status } = all;
        const version = JSON.stringify([status.feeds.map((feed) => feed.head_hash), counts.rows,
                                        counts.as_of.slice(0, 10)]);
        const hasChanged = version !== drawn;

        if (hasChanged) {
            countries = await ask("counts", { by: "country" });
            countries.rows = countries.rows.map(withKinds).filter((row) => row.members > 0);
        }
        update(steps, all.chapters.length === 0 && page.isHq && !page.readOnly && drawFirstSteps(page));
        overview.hidden = steps.hasChildNodes() && counts.members === 0;
        world.hidden = !countries.rows.some((row) => row.key);
        update(printedAt, fill(_("Active members as of {time}"), { time: time(counts.as_of) }));
        update(state, drawState(all, countries));
        update(regions, drawRegionList(page, all));
        update(chapters, drawChapterList(page, all));
        await Promise.all([
            hasChanged && page.isHq && drawTasks(page).then((line) => update(tasks, line)),
            hasChanged && !world.hidden && drawMap(countries),
            hasChanged && ask("trend").then((trend) => drawGrowth(growth, trend, counts),
                                            (error) => replace(growth, trouble(error))),
            hasChanged && drawBoard(board),
            drawChanges(status.feeds, counts.as_of)]);
        drawn = version;
    });
}
