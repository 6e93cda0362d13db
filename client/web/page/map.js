/* SPDX-License-Identifier: MPL-2.0 */
/* map.js - Show the members by country, as a map and as a list.  ../world.py makes the shapes. */
import { el, fill, replace, svg, update } from "./dom.js";
import { _, country, n_, number } from "./language.js";
import { downloadButton, figureColumn } from "./table.js";

const SHADES = 5;
const DOT_RADIUS = 6;
const ZOOM_MAX = 8; /* the outlines are too coarse for more */
const MARGIN = 1.25;

/* Choose the round numbers at which the shades begin, on a logarithmic scale. */
function stepsTo(most) {
    const steps = Array.from({ length: SHADES },
                             (unused, at) => Math.round((most ** (at / SHADES)).toPrecision(1)));

    return [...new Set(steps)];
}

async function drawShapes() {
    const { size, shapes, dots } = await (await fetch("/world.json")).json();

    return svg("svg", { "data-size": size.join(" "), role: "img",
                        "aria-label": _("Map. The list that follows has the same figures.") },
        Object.entries(shapes).map(([code, d]) => svg("path", { d, "data-country": code })),
        Object.entries(dots).map(
            ([code, [cx, cy]]) => svg("circle", { cx, cy, r: DOT_RADIUS, "data-country": code })));
}

/* Show the part of the world that has members, in the same proportions.  The map must be on the page. */
function zoom(map) {
    const size = map.dataset.size.split(" ").map(Number);
    const boxes = [...map.querySelectorAll(":not(.shade-0)")].map((shape) => shape.getBBox());
    const spans = [["x", "width"], ["y", "height"]].map(([start, length], axis) => boxes.length === 0 ? [0, size[axis]]
        : [Math.min(...boxes.map((box) => box[start])), Math.max(...boxes.map((box) => box[start] + box[length]))]);
    const share = Math.min(1, Math.max(1 / ZOOM_MAX, ...spans.map(([from, to], axis) => MARGIN * (to - from) / size[axis])));
    const shown = size.map((length) => length * share);
    const corner = spans.map(([from, to], axis) =>
        Math.max(0, Math.min(size[axis] - shown[axis], (from + to - shown[axis]) / 2)));

    map.setAttribute("viewBox", [...corner, ...shown].map(Math.round).join(" "));
    map.querySelectorAll("circle").forEach((dot) => dot.setAttribute("r", DOT_RADIUS * Math.sqrt(share)));
}

const nameOf = ({ key }) => key ? country(key) : _("No country given");

function sayTotal(known, unknown) {
    const members = known.reduce((sum, row) => sum + row.members, 0);

    return [fill(n_("{members} in {count} country", "{members} in {count} countries", known.length),
                 { members: number(members), count: number(known.length) }),
            unknown && [" + ", fill(_("{members} with no country"), { members: number(unknown.members) })]];
}

function drawDownload(rows) {
    return downloadButton(_("Members by country"), [
        [_("Country"), nameOf], [_("Code"), (row) => row.key],
        figureColumn(_("Individuals"), "individuals"), figureColumn(_("Organizations"), "organizations"),
        figureColumn(_("Affiliates"), "affiliates"), figureColumn(_("Members"), "members")], rows);
}

function drawCountry(row, most) {
    const line = el("li", {}, el("span", {}, nameOf(row)), " ",
                    el("span", { class: "figure" }, number(row.members)));

    line.style.setProperty("--share", `${(100 * row.members / most).toFixed(1)}%`);
    return line;
}

/* Return a function that draws a reply to `counts` by country. */
export function makeMap(place) {
    const list = el("ol", { class: "ranks", tabindex: "0", "aria-label": _("Members by country") });
    const legend = el("span", { class: "legend", "aria-hidden": "true" });
    const pointed = el("span", { class: "pointed", "aria-hidden": "true" });
    const withheld = el("div", {});
    const summary = el("div", { class: "apart small" });
    let members = new Map();
    let map = null;

    const onpointerover = ({ target: { dataset: { country: code } } }) => replace(pointed,
        code && [country(code), " ", el("strong", {}, number(members.get(code) ?? 0))]);

    return async ({ rows, withholding }) => {
        const shapes = map ?? await drawShapes();
        const known = rows.filter((row) => row.key);
        const unknown = rows.find((row) => !row.key);
        const listed = unknown ? [...known, unknown] : known;
        const steps = stepsTo(known[0]?.members || 1);
        const shade = (count) => `shade-${Math.ceil(
            SHADES * steps.filter((step) => step <= count).length / steps.length)}`;

        members = new Map(rows.map((row) => [row.key, row.members]));
        for (const shape of shapes.children) {
            shape.setAttribute("class", shade(members.get(shape.dataset.country) ?? 0));
        }
        update(legend, steps.map((step) => el("span", { class: shade(step) }, `${number(step)}+`)));
        update(list, listed.map((row) => drawCountry(row, rows[0].members)));
        update(summary, rows.length > 0 && [el("span", {}, sayTotal(known, unknown)), drawDownload(listed)]);
        update(withheld, withholding !== undefined && el("p", { class: "small" }, fill(
            _("These chapters do not share their members' countries: {chapters}."),
            { chapters: withholding.join(", ") })));
        if (map === null) {
            map = shapes;
            replace(place,
                    el("div", { onpointerover },
                       el("div", { class: "apart" }, el("h2", {}, _("Members by country")), pointed), map,
                       el("div", { class: "apart small" }, legend, _("Map: Natural Earth")),
                       withheld),
                    el("div", { class: "countries" }, list, summary));
        }
        zoom(map);
    };
}
