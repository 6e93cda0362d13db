/* SPDX-License-Identifier: MPL-2.0 */
/* regions.js - Show regions and interest groups beside the chapters. */
import { el } from "./dom.js";
import { field } from "./forms.js";
import { _, locale } from "./language.js";
import { table } from "./table.js";

export const REGION_LENGTH_MAX = 63;

export const regionNames = (rows) => [...new Set(rows.map((row) => row.region).filter(Boolean))]
    .sort((a, b) => a.localeCompare(b, locale));

/* A further column for a table of chapters, if any of them has a region. */
export const regionColumn = (rows) => rows.some((row) => row.region) &&
    [_("Region"), ({ region }) => region && el("bdi", {}, region)];

/* Draw an input for a chapter's region, which suggests the regions of rows. */
export function regionField(rows, value = null) {
    const input = field("region", _("Region"), { value, dir: "auto", list: "regions", maxlength: REGION_LENGTH_MAX });

    input.append(el("datalist", { id: "regions" }, regionNames(rows).map((name) => el("option", { value: name }))));
    return input;
}

export const markGroup = ({ type }) => type === "group" &&
    [" ", el("span", { class: "badge" }, _("Interest group"))];

export const directMembers = _("Headquarters (direct members)");

/* Sort headquarters after the chapters. */
export const hqLast = (a, b) => (a.chapter === "hq") - (b.chapter === "hq");

/* Draw a reply's subtotals, if any chapter has a region.  columns are those after the region's name,
 * and label names the download. */
export function drawRegions(title, regions, columns, label = title) {
    return Boolean(regions?.some((row) => row.region)) && el("section", { class: "regions" },
        el("h2", {}, title),
        table(label, [
            [_("Region"), ({ region }) => region ? el("bdi", {}, region) : _("(no region)")], ...columns,
        ], regions, { compact: true }));
}
