/* SPDX-License-Identifier: MPL-2.0 */
/* table_state.js - Keep the member table's search, filters, order and page in the address.
 *
 * The state is {search, home, sort, page} and the FILTERS.  Each value is a text from the address, and ""
 * stands for the default.  `field` names a custom field, and `value` selects by it.  With `home`, the
 * chapter or region has the members that the overview counts for it. */
import { addressOf } from "./navigation.js";

export const PAGE_SIZE = 50;
export const FILTERS = ["status", "class", "from", "to", "country", "tag", "kind", "chapter", "region", "field",
                        "value", "renews", "undated"];
export const LAST_NAME = "last_name"; /* an order, but not a field */

let lastAddress = "#/members";

/* The table as the user last saw it, for links back to it. */
export const lastTableAddress = () => lastAddress;

export function readState(query) {
    return Object.fromEntries(["search", ...FILTERS, "home", "sort", "page"].map((key) => [key, query.get(key) ?? ""]));
}

export function rememberState(state) {
    lastAddress = addressOf("members", state);
    return lastAddress;
}

export const isFiltered = (state) => ["search", ...FILTERS].some((key) => state[key] !== "");

export const pageNumber = (state) => /^[1-9]\d{0,7}$/.test(state.page) ? Number(state.page) : 1;

export function sortOf(state) {
    const [, minus, field] = state.sort.match(/^(-?)(.*)$/s);

    return { field: field || "name", descending: minus !== "" };
}

/* Only headquarters and a member's own chapter see the member's class. */
export const seesClasses = (state, page) => page.isHq || chapterOf(state, page) === page.chapter;

/* The chapter whose members are listed, or undefined for all.  A chapter starts with its own. */
export function chapterOf(state, page) {
    if (state.chapter === "") {
        return page.isHq || state.region !== "" ? undefined : page.chapter;
    }
    return state.chapter === "all" ? undefined : state.chapter;
}
