/* SPDX-License-Identifier: MPL-2.0 */
/* table_pager.js - Draw the buttons that turn the pages of the member table. */
import { el, fill } from "./dom.js";
import { _, number } from "./language.js";
import { PAGE_SIZE } from "./table_state.js";

export const pageCount = (found) => Math.max(1, Math.ceil(found / PAGE_SIZE));

/* turn(number) shows another page.  Pages are counted from 1. */
export function drawPager(current, found, turn) {
    const last = pageCount(found);
    const step = (id, text, to) => el("button",
        { type: "button", id, disabled: to < 1 || to > last, onclick: () => turn(to) }, text);
    const onchange = ({ target }) => turn(Math.min(Math.max(Math.trunc(target.value) || 1, 1), last));

    return last > 1 && el("nav", { class: "pager", "aria-label": _("Pages") },
        el("span", { class: "detail" }, fill(_("{first} to {last} of {count}"), {
            first: number((current - 1) * PAGE_SIZE + 1), last: number(Math.min(current * PAGE_SIZE, found)),
            count: number(found) })),
        el("div", { class: "tools" },
           step("page-previous", _("Previous"), current - 1),
           el("input", { type: "number", id: "page-number", min: 1, max: last, value: current,
                         "aria-label": _("Page"), onchange }),
           el("span", { class: "detail" }, `/ ${number(last)}`),
           step("page-next", _("Next"), current + 1)));
}
