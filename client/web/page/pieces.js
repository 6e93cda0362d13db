/* SPDX-License-Identifier: MPL-2.0 */
/* pieces.js - what several parts of the page are made of: figures, marks, tables, forms. */
import { busy, el, fill, replace } from "./dom.js";
import { n_, number } from "./language.js";
import { remedyOf, trouble } from "./message.js";

const ALARMS_SHOWN = 2;

export const headline = (members) => el("h1", {}, el("strong", {}, number(members)), " ",
                                        n_("member", "members", members));

export const verdict = (well, text) => el("p", { class: well ? "well" : "waiting" }, el("span", {}, text));

/* [label, number] each; a number that is not known is left out. */
export function figures(...pairs) {
    return el("dl", { class: "figures" }, pairs.filter(([, value]) => value !== null).map(
        ([label, value]) => el("div", {}, el("dt", {}, label), el("dd", {}, number(value)))));
}

/* tone: good, warn, bad or off.  The word says it, the colour only helps. */
export const mark = (tone, text) => el("span", { class: `mark ${tone}` }, text);

export function drawAlarms(alarms) {
    const sorted = [...alarms].sort((a, b) => (b.level === "critical") - (a.level === "critical"));
    const more = alarms.length - ALARMS_SHOWN;
    const list = (some) => el("ul", { class: "alarms" }, some.map((alarm) =>
        el("li", { class: alarm.level }, el("p", { lang: "en" }, alarm.text), remedyOf(alarm.remedy))));

    return alarms.length > 0 && [
        list(sorted.slice(0, ALARMS_SHOWN)),
        more > 0 && el("details", {},
            el("summary", {}, fill(n_("One more notice", "{count} more notices", more),
                                   { count: number(more) })),
            list(sorted.slice(ALARMS_SHOWN))),
    ];
}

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

/* An input; with options, [value, text] each, a choice. */
export function field(name, label, attributes = {}, options = null) {
    const all = { id: `field-${name}`, name, autocomplete: "off", ...attributes };

    return el("div", { class: "field" }, el("label", { for: all.id }, label),
              options === null ? el("input", all)
                  : el("select", all, options.map(([value, text]) => el("option", { value }, text))));
}

/* send gets what was filled in, by name; what it throws is shown in the form. */
export function form(fields, text, send) {
    const problems = el("div", {});
    const done = el("button", { class: "main" }, text);
    const onsubmit = async (event) => {
        const filled = [...new FormData(event.target)].map(([name, value]) => [name, value.trim()]);

        event.preventDefault();
        problems.replaceChildren();
        try {
            await busy(done, () => send(Object.fromEntries(filled.filter(([, value]) => value !== ""))));
            event.target.reset();
        } catch (error) {
            replace(problems, trouble(error));
        }
    };

    return el("form", { class: "member", onsubmit }, fields, problems, el("div", { class: "tools" }, done));
}

/* Hands a file to the browser. */
export function save(name, blob) {
    const href = URL.createObjectURL(blob);

    el("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60000); /* when it is saved */
}
