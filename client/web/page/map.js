/* SPDX-License-Identifier: MPL-2.0 */
/* map.js - members by country: a map, and the same figures as a list.  ../world.py made the shapes. */
import { el, fill, replace, svg, update } from "./dom.js";
import { _, country, number } from "./language.js";
import { ask } from "./server.js";

const SHADES = 5;
const DOT_RADIUS = 6;

/* Where each shade begins: round numbers, each some times the one before, up to the largest. */
function stepsTo(most) {
    const steps = Array.from({ length: SHADES },
                             (unused, at) => Math.round((most ** (at / SHADES)).toPrecision(1)));

    return [...new Set(steps)];
}

async function drawShapes() {
    const { size, shapes, dots } = await (await fetch("/world.json")).json();

    return svg("svg", { viewBox: `0 0 ${size.join(" ")}`, role: "img",
                        "aria-label": _("World map. The list that follows has the same figures.") },
        Object.entries(shapes).map(([code, d]) => svg("path", { d, "data-country": code })),
        Object.entries(dots).map(
            ([code, [cx, cy]]) => svg("circle", { cx, cy, r: DOT_RADIUS, "data-country": code })));
}

function drawCountry(row, most) {
    const line = el("li", {}, el("span", {}, row.key ? country(row.key) : _("Not specified")), " ",
                    el("span", { class: "figure" }, number(row.memberships)));

    line.style.setProperty("--share", `${(100 * row.memberships / most).toFixed(1)}%`);
    return line;
}

/* Returns what draws it, and draws it anew. */
export function makeMap(place) {
    const list = el("ol", { class: "ranks", tabindex: "0", "aria-label": _("Members by country") });
    const legend = el("span", { class: "legend", "aria-hidden": "true" });
    const pointed = el("span", { class: "pointed", "aria-hidden": "true" });
    const withheld = el("div", {});
    let members = new Map();
    let map = null;

    const onpointerover = ({ target: { dataset: { country: code } } }) => replace(pointed,
        code && [country(code), " ", el("strong", {}, number(members.get(code) ?? 0))]);

    return async () => {
        const [{ rows, withholding }, shapes] = await Promise.all([
            ask("counts", { by: "country" }), map ?? drawShapes()]);
        const steps = stepsTo(rows.find((row) => row.key)?.memberships || 1);
        const shade = (count) => `shade-${Math.ceil(
            SHADES * steps.filter((step) => step <= count).length / steps.length)}`;

        members = new Map(rows.map((row) => [row.key, row.memberships]));
        for (const shape of shapes.children) {
            shape.setAttribute("class", shade(members.get(shape.dataset.country) ?? 0));
        }
        update(legend, steps.map((step) => el("span", { class: shade(step) }, `${number(step)}+`)));
        update(list, rows.map((row) => drawCountry(row, rows[0].memberships)));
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
                    list);
        }
    };
}
