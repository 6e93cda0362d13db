/* SPDX-License-Identifier: MPL-2.0 */
/* federation.js - Show the federation at a glance: its members, their countries, growth and chapters. */
import { askChapters, drawChapters, inStep } from "./chapters.js";
import { button, el, fill, replace, update } from "./dom.js";
import { endingNames, endingOf } from "./endings.js";
import { drawGrowth } from "./growth.js";
import { _, n_, number, time } from "./language.js";
import { makeLatestChanges } from "./latest_changes.js";
import { follow } from "./live.js";
import { makeMap } from "./map.js";
import { trouble } from "./message.js";
import { drawWaitingApplicants } from "./moves.js";
import { figures, headline } from "./pieces.js";
import { drawReceiving } from "./progress.js";
import { drawRegionTotals } from "./region_totals.js";
import { askSeats, drawNext } from "./seats.js";
import { ask } from "./server.js";
import { noRows } from "./table.js";

const CHAPTERS_SHOWN = 6;

const withKinds = (counts) => ({ ...counts, ...counts.members_by_kind });

/* Count the memberships beyond each person's first.  Only HQ can tell people apart. */
const extraOf = ({ individuals, persons }) =>
    persons === null || persons > individuals ? null : individuals - persons;

/* Draw the figures whose sum is the number of members. */
function drawParts(counts) {
    const extra = extraOf(counts);
    const parts = figures(extra === null ? [_("Individuals"), counts.individuals] : [_("Distinct people"), counts.persons],
                          [_("Organizations"), counts.organizations],
                          [_("Affiliates"), counts.affiliates || null],
                          [_("Extra memberships"), extra || null]);

    parts.classList.add("sum");
    return parts;
}

function drawNotes({ counts, chapters }) {
    const note = (count, text, values) =>
        count > 0 && el("p", { class: "small" }, fill(text, { ...values, count: number(count) }));
    const { expired, groups } = counts;
    const extra = extraOf(counts);

    return el("div", { class: "notes" },
        note(expired, n_("{count} of these members is overdue.", "{count} of these members are overdue.", expired)),
        note(extra, n_("{count} extra membership has the e-mail address of someone who is already counted, such as"
                       + " a member of two chapters.",
                       "{count} extra memberships have the e-mail addresses of people who are already counted, such as"
                       + " members of two chapters.", extra)),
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
           el("div", { class: "key-figures" }, drawParts(counts),
              figures([_("Countries"), countries.rows.filter((row) => row.key).length],
                      [_("Chapters"), counts.chapters_total]))),
        drawNotes({ counts, chapters })];
}

function drawChapterList(page, { nodes, chapters }) {
    const isLong = chapters.length > CHAPTERS_SHOWN + 1;
    const way = chapters.length > 0 ? ["#/chapters", _("All chapters")]
        : page.isHq && !page.readOnly && ["#/invitations", _("Invite a chapter")];

    return [
        el("div", { class: "apart" }, el("h2", {}, _("Chapters")),
           way && el("a", { href: way[0], class: "screen-only" }, way[1])),
        chapters.length === 0 ? noRows(_("No chapter has joined yet."))
            : el("div", { class: isLong && "screen-only" }, drawChapters(page, nodes, { most: CHAPTERS_SHOWN })),
        isLong && el("div", { class: "print-only" }, drawChapters(page, nodes))];
}

function drawRegionList(page, { nodes }) {
    const totals = drawRegionTotals(page, nodes);

    return totals && [el("div", { class: "apart" }, el("h2", {}, _("Members by region")),
                         el("a", { href: "#/regions", class: "screen-only" }, _("Regions"))), totals];
}

async function drawBoard(place) {
    const next = drawNext(await askSeats("hq"));

    update(place, next && [el("h2", {}, _("Board of the federation")), next]);
}

export async function showFederation(main, page) {
    const state = el("section", { class: "state" });
    const [world, growth, changes] = ["world", "growth", "news screen-only"].map(
        (look) => el("section", { class: `card ${look}` }));
    const [chapters, regions, board] = [el("section", {}), el("section", {}), el("section", {})];
    const printedAt = el("p", { class: "print-only detail" });
    const applicants = el("div", {});
    const drawMap = makeMap(world);
    const drawChanges = makeLatestChanges(changes, page);
    let countries = null;
    let drawn = "";

    replace(main, applicants, el("div", { class: "overview" },
        printedAt, state, world, el("div", { class: "beside" }, growth, changes), regions, chapters, board,
        el("div", { class: "tools" }, button(_("Print this overview"), () => print()))));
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
        update(printedAt, fill(_("Active members as of {time}"), { time: time(counts.as_of) }));
        update(state, drawState(all, countries));
        update(regions, drawRegionList(page, all));
        update(chapters, drawChapterList(page, all));
        await Promise.all([
            drawWaitingApplicants(page).then((line) => update(applicants, line)),
            hasChanged && drawMap(countries),
            hasChanged && ask("trend").then((trend) => drawGrowth(growth, trend, counts),
                                            (error) => replace(growth, trouble(error))),
            hasChanged && drawBoard(board),
            drawChanges(status.feeds, counts.as_of)]);
        drawn = version;
    });
    if (page.isHq) { /* so that the index is ready when someone searches for a member */
        await ask("members.find", { limit: 0 });
    }
}
