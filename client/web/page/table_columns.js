/* SPDX-License-Identifier: MPL-2.0 */
/* table_columns.js - Choose the member table's columns, and draw its header and its rows. */
import { openDialog } from "./dialog.js";
import { el, fillText } from "./dom.js";
import { answersOf, drawStatus, fieldName, fieldValue, isTagsField, LINK_NOTE, shownStatus, splitTags, standardFields, textOf, withEnd }
    from "./fields.js";
import { _ } from "./language.js";
import { recall, remember } from "./preferences.js";
import { LAST_NAME } from "./table_state.js";

const LONG_VALUE = 28; /* a cell may cut it off, so it gets a tooltip */

let chosen = readChoice();

function readChoice() {
    try {
        return JSON.parse(recall("columns")).map(String);
    } catch {
        return null; /* the user has not chosen any */
    }
}

/* Headquarters does not see the chapters' cities and tags. */
const usualOf = (page) =>
    ["status", "member_class", "expires", "email", ...page.isHq ? ["kind", "country"] : ["city", "country", "tags"]];

/* The type says something only if it is not the usual one. */
export const filledFields = (member) => Object.entries(withEnd(member))
    .filter(([field, value]) => value && (field !== "kind" || value !== "individual"))
    .map(([field]) => isTagsField(field) ? "tags" : field);

/* The fields to show.  Those that are in use for the order or a filter are always among them. */
export const columnsOf = (page, inUse, severalChapters, hasClasses, filled) =>
    [...new Set(["name", ...severalChapters ? ["chapter"] : [],
                 ...(chosen ?? usualOf(page).filter((field) => filled.has(field)))
                     .filter((field) => hasClasses || field !== "member_class"),
                 ...inUse.filter((field) => field && field !== LAST_NAME)])];

/* Let the user choose among the standard fields and ownFields.  Resolve to whether they did. */
export async function chooseColumns(page, ownFields, hasClasses) {
    const shown = chosen ?? usualOf(page);
    const own = ownFields.filter((field) => !isTagsField(field));
    const offered = [...new Set([...usualOf(page), ...standardFields, ...own, ...shown])]
        .filter((field) => field !== "name" && (hasClasses || field !== "member_class"));
    const drawChoice = (field, at) => el("label", { class: "choice" },
        el("input", { type: "checkbox", name: at, checked: shown.includes(field) }),
        el("bdi", {}, fieldName(field)));
    const answer = await openDialog({
        title: _("Columns"), confirm: _("Apply"),
        content: el("div", { class: "column-choices" }, offered.map(drawChoice)),
    });

    if (answer !== null) {
        chosen = offered.filter((field, at) => at in answer.result);
        remember("columns", JSON.stringify(chosen));
    }
    return answer !== null;
}

const ordersOf = (field) => field === "name" ? [field, LAST_NAME] : [field];
const orderName = (order) => order === LAST_NAME ? _("Last name") : fieldName(order);
const directionOf = (sort) => sort.descending ? "descending" : "ascending";

/* Return the address's value that chooses an order, or reverses the current one.  A name that begins
 * with "-" would be read as another field, reversed.  It sorts only downward. */
const nextSort = (order, sort) =>
    (order === sort.field && !sort.descending) || order.startsWith("-") ? `-${order}` : order;

/* sort is {field, descending}.  onSort receives the new value for the address. */
export function drawHeaderCell(field, sort, onSort) {
    const drawButton = (order) => el("button", {
        type: "button", id: `sort-${encodeURIComponent(order)}`, class: order === sort.field && directionOf(sort),
        onclick: () => onSort(nextSort(order, sort)),
    }, el("bdi", {}, order === LAST_NAME ? _("Sort by last name") : fieldName(order)));

    return el("th", { scope: "col", "aria-sort": ordersOf(field).includes(sort.field) && directionOf(sort) },
              el("div", {}, ordersOf(field).map(drawButton)));
}

/* On a phone, the rows are cards, and this cell takes the place of the columns' titles. */
export const drawOrderChoice = (columns, sort, onSort) => el("td", { class: "order" },
    el("label", { for: "order" }, _("Sort by")),
    el("select", { id: "order", onchange: ({ target }) => onSort(nextSort(target.value, sort)) },
       [...new Set(columns.flatMap(ordersOf))].map((order) =>
           el("option", { value: order, selected: order === sort.field }, orderName(order)))),
    el("button", { type: "button", id: "reverse", class: directionOf(sort), "aria-label": _("Reverse the order"),
                   onclick: () => onSort(nextSort(sort.field, sort)) }));

const nameOf = (member) => member.name || _("(no name)");

function drawValue(member, field, chapterName, today) {
    const value = textOf(member, field);

    switch (field) {
    case "status":
        return value !== "" && drawStatus(shownStatus(member, today), member[LINK_NOTE]);
    case "chapter":
        return [[value, "active"], ...answersOf(member)].filter(([, answer]) => !["left", "removed"].includes(answer))
            .map(([code, answer], at) => [at > 0 && ", ", el("bdi", {}, chapterName(code)),
                                          answer !== "active" && ` (${fieldValue("status", answer)})`]);
    case "tags":
        return Object.keys(member).filter(isTagsField).flatMap((key) => splitTags(textOf(member, key)))
            .map((tag) => el("bdi", { class: "tag" }, tag));
    default:
        return value !== "" && el("bdi", { title: value.length > LONG_VALUE && value }, fieldValue(field, value));
    }
}

export function drawRow(member, columns, chapterName, today) {
    return el("tr", {},
        el("td", { class: "pick" }, el("label", {}, el("input", {
            type: "checkbox", id: `pick-${member.id}`, value: member.id,
            "aria-label": fillText(_("Select {name}"), { name: nameOf(member) }) }))),
        el("th", { scope: "row" },
           el("a", { href: `#/member/${member.id}`, id: `open-${member.id}` }, el("bdi", {}, nameOf(member)))),
        columns.slice(1).map((field) => el("td", { "data-field": field, "data-title": fieldName(field) },
                                           drawValue(field === "expires" ? withEnd(member) : member, field, chapterName, today))));
}
