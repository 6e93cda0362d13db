/* SPDX-License-Identifier: MPL-2.0 */
/* chapters.js - List the chapters with their status, size, health and last contact. */
import { el, fill, replace, update } from "./dom.js";
import { endingNames, endingOf } from "./endings.js";
import { lastChangeOf, markHealth } from "./health.js";
import { _, ago, locale, number } from "./language.js";
import { follow } from "./live.js";
import { addressOf, record } from "./navigation.js";
import { figures, heading, mark, verdict } from "./pieces.js";
import { directMembers, markGroup, regionColumn, regionNames } from "./regions.js";
import { drawCopyContacts } from "./seats.js";
import { ask } from "./server.js";
import { refreshSync } from "./sync.js";
import { noRows, table } from "./table.js";

/* The color, the word, and how much attention the state needs. */
const states = {
    current: ["good", _("Up to date"), 0],
    behind: ["warn", _("Catching up"), 0],
    stale: ["warn", _("Offline"), 2],
    suspended: ["warn", _("Suspended"), 2],
    forked: ["bad", _("Updates blocked"), 4],
    revoked: ["off", endingNames.revoked, -2],
    merged: ["off", endingNames.merged, -3],
    dissolved: ["off", endingNames.dissolved, -3],
};
/* A chapter that is in sync is up to date only if the list of its scheduled import is too. */
const sourceStates = {
    waiting: ["warn", _("List not read yet"), 1],
    incomplete: ["warn", _("List incomplete"), 1],
    overdue: ["warn", _("Import overdue"), 2],
    stopped: ["warn", _("Import stopped"), 2],
};
const sourceStateOf = ({ state, source }) => state === "current" ? sourceStates[source?.state] : undefined;
const stateOf = (chapter) => states[endingOf(chapter.entry)] ?? states[chapter.hold_reason] ??
    sourceStateOf(chapter) ?? states[chapter.state] ?? ["warn", chapter.state, 2];
const attention = (chapter) => stateOf(chapter)[2] + ((chapter.health?.state ?? "good") !== "good");

export const markState = (chapter) => mark(...stateOf(chapter));

export const sumOf = (rows, key) => rows.reduce((sum, row) => sum + row[key], 0);

let offlineBefore = null;

/* The header polls less often, and must not contradict the page. */
function keepHeaderCurrent(feeds) {
    const offline = feeds.filter((feed) => feed.state === "stale").length;

    if (offline !== offlineBefore) {
        offlineBefore = offline;
        refreshSync();
    }
}

/* Fetch the state of the federation.  nodes has headquarters and the chapters, first those that need
 * attention, then by size.  `counted` is a node's share of the total, in which a person who joined through
 * headquarters belongs to their home chapter.  `apart` has the active members who are not in the total. */
export async function askChapters() {
    const [status, counts, { health, regions }, roster] = await Promise.all([
        ask("status"), ask("counts", { by: "chapter" }), ask("health"), ask("chapters.list")]);
    const byCode = (rows, key) => new Map(rows.map((row) => [row[key], row]));
    const entries = byCode(roster.chapters, "chapter");
    const healths = byCode(health, "chapter");
    const counted = byCode(counts.rows, "key");
    const apart = byCode([...counts.group_rows, ...counts.revoked_rows], "key");
    const nodes = status.feeds.map((feed) => {
        const entry = entries.get(feed.chapter) ?? {};
        const { memberships = 0, individuals = 0, organizations = 0, affiliates = 0 } =
            counted.get(feed.chapter) ?? apart.get(feed.chapter) ?? {};

        return {
            ...feed, entry, memberships, individuals, organizations, affiliates,
            members: feed.members - (feed.moved ?? 0),
            region: entry.region, type: entry.type, dissolved: entry.dissolved,
            name: feed.name || feed.chapter,
            counted: counted.get(feed.chapter)?.members ?? 0,
            hasRow: counted.has(feed.chapter),
            linked: counted.get(feed.chapter)?.linked ?? 0,
            byKind: counted.get(feed.chapter)?.members_by_kind,
            apart: apart.has(feed.chapter) ? memberships : 0,
            health: healths.get(feed.chapter),
            heard: feed.head_time === null ? _("unknown") : ago(feed.head_time, counts.as_of),
            listRead: feed.source?.last_read && ago(feed.source.last_read, counts.as_of),
        };
    });

    keepHeaderCurrent(status.feeds);
    nodes.sort((a, b) => attention(b) - attention(a) || b.counted - a.counted ||
                         a.name.localeCompare(b.name, locale));
    return { status, counts, regions, nodes, chapters: nodes.filter((node) => node.chapter !== "hq") };
}

export function inStep({ chapters_current: current, chapters_total: total, incomplete, stale_lists: stale }) {
    const some = fill(_("{current} of {total} chapters are up to date."),
                      { current: number(current), total: number(total) });

    if (stale) {
        return verdict(false, [current < total && [some, " "], _("Some scheduled imports are not up to date.")]);
    }
    if (incomplete && current === total) {
        return verdict(false, _("Some changes have not arrived yet."));
    }
    return total > 0 && verdict(current === total, current === total ? _("All chapters are up to date.") : some);
}

/* Draw the figures whose sum is the number of members, unless that is a single figure.  extra is the number of
 * memberships beyond each person's first. */
export function drawParts({ individuals, organizations, affiliates }, extra = 0) {
    const parts = [[extra > 0 ? _("Distinct people") : _("Individuals"), individuals - extra],
                   [_("Organizations"), organizations], [_("Affiliates"), affiliates],
                   [_("Extra memberships"), extra, "#/duplicates"]].filter(([, count]) => count > 0);

    return parts.length > 1 && Object.assign(figures(...parts), { className: "figures sum" });
}

/* Check whether a node's share of the total has other people than its own list. */
const goesByHome = (node) => node.linked > 0 || node.counted + node.apart !== node.memberships;

/* Draw a number of active members of some nodes.  At HQ, which knows their names, it links to their list. */
export function drawMembers(page, count, filter, nodes) {
    const home = nodes.some(goesByHome) && "yes";

    return page.isHq && count > 0 && filter
        ? el("a", { href: addressOf("members", { ...filter, status: "active", home }) }, number(count))
        : number(count);
}

/* Make a row that stands for several chapters. */
const subtotal = (name, rows) => ({ name, counted: sumOf(rows, "counted"), apart: sumOf(rows, "apart") });

function drawName(row) {
    if (row.chapter === undefined) {
        return row.name;
    }
    return [el("a", { href: `#/chapter/${row.chapter}` },
               row.chapter === "hq" ? directMembers : el("bdi", {}, row.name)),
            markGroup(row)];
}

/* Draw nodes with their total.  Chapters beyond `most` share one row, so that the rows still add up. */
export function drawChapters(page, nodes, { most = Infinity, detailed = false } = {}) {
    const chapters = nodes.filter((node) => node.chapter !== "hq");
    const direct = nodes.filter((node) => node.chapter === "hq" && node.hasRow);
    const rest = chapters.length > most + 1 ? chapters.slice(most) : [];
    const others = subtotal(fill(_("{count} others"), { count: number(rest.length) }), rest);
    const isChapter = (row) => row.chapter !== undefined && row.chapter !== "hq";
    const isInTouch = (row) => isChapter(row) && row.entry.state !== "revoked";
    const members = (row, key) => drawMembers(page, row[key], row.chapter && { chapter: row.chapter }, [row]);

    return chapters.length + direct.length > 0 && table(_("Chapters"), [
        [_("Chapter"), drawName],
        regionColumn(nodes),
        [_("Status"), (row) => isChapter(row) && markState(row)],
        chapters.some(({ health }) => health?.rules.length > 0) &&
        [_("Health"), ({ health }) => health && markHealth(health)],
        [_("Last contact"), (row) => isInTouch(row) && row.heard, "detail screen-only",
         (row) => isInTouch(row) ? row.head_time?.slice(0, 10) : null],
        detailed &&
        [_("Last change"), ({ health }) => health && lastChangeOf(health), "detail", ({ health }) => health?.last_change ?? null],
        nodes.some((node) => node.listRead) &&
        [_("List last read"), (row) => row.listRead, "detail screen-only", (row) => row.source?.last_read?.slice(0, 10) ?? null],
        detailed && [_("Version"), (row) => row.entry?.version, "detail screen-only"],
        [_("Members"), (row) => !row.left_out && members(row, "counted"), "figure"],
        nodes.some((node) => node.apart > 0) &&
        [_("Not in the total"), (row) => row.apart > 0 && members(row, "apart"), "figure"],
    ], [...rest.length > 0 ? [...chapters.slice(0, most), others] : chapters, ...direct],
    { total: subtotal(_("Total"), nodes), download: [...chapters, ...direct] });
}

export async function showChapters(main, page) {
    const [summary, filter, list] = [el("div", {}), el("div", {}), el("div", {})];
    let region = page.query.get("region") ?? "";
    let all = null;

    const onchange = (event) => {
        region = event.target.value;
        record(addressOf("chapters", { region }));
        draw();
    };
    const draw = () => {
        const regions = [...new Set([...regionNames(all.nodes), region])].filter(Boolean);
        const shown = all.nodes.filter((node) => region === "" || node.region === region);

        update(summary, inStep(all.counts));
        update(filter, regions.length > 0 && el("div", { class: "tools" }, el("label", {}, _("Region"),
            el("select", { id: "region", onchange }, ["", ...regions].map((name) =>
                el("option", { value: name, selected: name === region }, name || _("All regions")))))));
        update(list, region && el("p", { class: "print-only" }, fill(_("Region: {name}"), { name: region })),
               drawChapters(page, shown, { detailed: page.isHq }) ||
               noRows(region ? _("This region has no chapters.") : _("No chapter has joined yet.")));
    };

    await follow(list, page, async () => {
        all = await askChapters();
        draw();
    });
    replace(main,
            heading(_("Chapters"), all.chapters.length > 0 && el("a", { class: "button", href: "#/regions" }, _("Regions")),
                    page.isHq && all.chapters.length > 0 && drawCopyContacts((row) => region === "" || row.region === region),
                    page.isHq && el("a", { class: "button main", href: "#/invitations" },
                                    page.readOnly ? _("Invitations") : _("Invite a chapter"))),
            el("div", { class: "apart above-table" }, summary, filter), list);
}
