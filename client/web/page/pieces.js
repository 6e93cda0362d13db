/* SPDX-License-Identifier: MPL-2.0 */
/* pieces.js - what several parts of the page are made of: headings, figures, marks. */
import { el } from "./dom.js";
import { n_, number } from "./language.js";

export const headline = (members) => el("h1", {}, el("strong", {}, number(members)), " ",
                                        n_("member", "members", members));

export const verdict = (well, text) => el("p", { class: well ? "well" : "waiting" }, el("span", {}, text));

/* Draw [label, number, address] each.  The address is optional, and makes the number a link.  A number that is not
 * known is left out, and so is a zero after the first. */
export function figures(...pairs) {
    return el("dl", { class: "figures" }, pairs.filter(([, value], at) => value || (value === 0 && at === 0)).map(
        ([label, value, href]) => el("div", {}, el("dt", {}, label),
                                     el("dd", {}, href ? el("a", { href }, number(value)) : number(value)))));
}

/* tone: good, warn, bad or off.  The word says it, the colour only helps. */
export const mark = (tone, text) => el("span", { class: `mark ${tone}` }, text);

/* The title of a page, with buttons beside it. */
export const heading = (title, ...tools) =>
    el("div", { class: "heading" }, el("h1", {}, title), el("div", { class: "tools" }, tools));

export const backLink = (href, text) => el("a", { href, class: "back" }, text);

/* Link to a section of a guide.  The guides are in English, and open in a tab of their own. */
export const guideLink = (text, guide, section) =>
    el("a", { href: `/${guide}.html${section ? `#${section}` : ""}`, hreflang: "en", target: "_blank" }, text);

/* Hands a file to the browser. */
export function save(name, blob) {
    const href = URL.createObjectURL(blob);

    el("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60000); /* when it is saved */
}

export const mailLink = (address, text = el("bdi", {}, address)) =>
    address && el("a", { href: `mailto:${encodeURIComponent(address).replace("%40", "@")}` }, text);
