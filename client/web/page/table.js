/* SPDX-License-Identifier: MPL-2.0 */
/* table.js - Draw a table of figures or records. */
import { el } from "./dom.js";

/* columns: [title, cell of a row, class] each, or false; the first names the row. */
export function table(label, columns, rows) {
    const shown = columns.filter(Boolean);

    return el("div", { class: "scrolls", role: "group", "aria-label": label, tabindex: "0" },
        el("table", {},
           el("thead", {}, el("tr", {}, shown.map(
               ([title, , look]) => el("th", { scope: "col", class: look }, title)))),
           el("tbody", {}, rows.map((row) => el("tr", {}, shown.map(([title, cell, look], at) =>
               el(at === 0 ? "th" : "td", { scope: at === 0 && "row", class: look, "data-title": title },
                  cell(row))))))));
}
