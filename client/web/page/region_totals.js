/* SPDX-License-Identifier: MPL-2.0 */
/* region_totals.js - Draw the table of chapters and members by region. */
import { drawMembers, sumOf } from "./chapters.js";
import { el } from "./dom.js";
import { _, number } from "./language.js";
import { addressOf } from "./navigation.js";
import { regionNames } from "./regions.js";
import { figureColumn, table } from "./table.js";

function totalsOf(nodes) {
    const counted = nodes.filter((node) => !node.left_out);
    const kinds = counted.map((node) => node.byKind).filter(Boolean);
    const sums = ["individuals", "organizations", "affiliates"].map((key) => [key, sumOf(kinds, key)]);

    return { ...Object.fromEntries(sums), counted: sumOf(nodes, "counted"), apart: sumOf(nodes, "apart"),
             chapters: counted.filter((node) => node.chapter !== "hq").length };
}

/* nodes is from askChapters().  more is a further column. */
export function drawRegionTotals(page, nodes, more = false) {
    const nodesIn = (region) => nodes.filter((node) => node.region === region);
    const named = regionNames(nodes).map((region) => ({ region, ...totalsOf(nodesIn(region)) }))
        .sort((a, b) => b.counted - a.counted);
    const others = { name: _("(no region)"), ...totalsOf(nodes.filter((node) => !node.region)) };
    const total = { name: _("Total"), ...totalsOf(nodes) };
    /* A region's member list includes its interest groups, so it would not match the figure. */
    const isListed = (region) => region &&
        !nodesIn(region).some((node) => node.apart > 0 && node.entry.state !== "revoked");

    return named.length > 0 && [table(_("Members by region"), [
        [_("Region"), ({ region, name }) => name ??
            el("a", { href: addressOf("chapters", { region }) }, el("bdi", {}, region))],
        figureColumn(_("Chapters"), "chapters"),
        total.organizations + total.affiliates > 0 && figureColumn(_("Individuals"), "individuals"),
        figureColumn(_("Organizations"), "organizations"),
        total.affiliates > 0 && figureColumn(_("Affiliates"), "affiliates"),
        [_("Members"), ({ counted, region }) =>
            drawMembers(page, counted, isListed(region) && { region }, nodesIn(region)), "figure"],
        total.apart > 0 && [_("Not in the total"), ({ apart }) => apart > 0 && number(apart), "figure"],
        more,
    ], others.chapters + others.counted + others.apart > 0 ? [...named, others] : named, { total }),
    total.apart > 0 && el("p", { class: "small" }, _("Members of interest groups and of closed chapters"
      + " are not in the total."))];
}
