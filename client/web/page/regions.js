/* SPDX-License-Identifier: MPL-2.0 */
/* regions.js - Show regions and interest groups beside the chapters. */
import { el } from "./dom.js";
import { _ } from "./language.js";
import { mark } from "./pieces.js";
import { table } from "./table.js";

/* A further column for a table of chapters, if any of them has a region. */
export const regionColumn = (rows) => rows.some((row) => row.region) &&
    [_("Region"), ({ region }) => region && el("bdi", {}, region)];

export const markGroup = ({ type }) => type === "group" && [" ", mark("off", _("Interest group"))];

/* Draw a reply's subtotals, if any chapter has a region.  columns: those after the region's name. */
export function drawRegions(title, regions, columns) {
    return Boolean(regions?.some((row) => row.region)) && el("section", { class: "regions" },
        el("h2", {}, title),
        table(title, [
            [_("Region"), ({ region }) => region ? el("bdi", {}, region) : _("(no region)")], ...columns,
        ], regions));
}
