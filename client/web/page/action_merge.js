/* SPDX-License-Identifier: MPL-2.0 */
/* action_merge.js - Merge two records of one person, after showing the daemon's result beside them. */
import { undoButton } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf, fieldValue, textOf, withEnd } from "./fields.js";
import { _ } from "./language.js";
import { say } from "./message.js";
import { ask } from "./server.js";
import { drawConsequences } from "./written.js";

/* Draw a reply to "members.merge_preview".  sides is [title, fields] for each of the two records. */
export function drawMerge(preview, sides) {
    const merged = withEnd(preview.merged);
    const columns = [...sides.map(([title, fields]) => [title, withEnd(fields)]), [_("After the merge"), merged]];
    const drawCell = (field, text) => el("td", {}, text !== "" &&
        el(text === textOf(merged, field) ? "span" : "del", {}, el("bdi", {}, fieldValue(field, text))));
    const drawRow = (field) => el("tr", {}, el("th", { scope: "row" }, el("bdi", {}, fieldName(field))),
                                  columns.map(([, fields]) => drawCell(field, textOf(fields, field))));

    return el("div", { class: "merge" },
        el("table", {},
           el("thead", {}, el("tr", {}, el("td", {}), columns.map(([title]) => el("th", { scope: "col" }, title)))),
           el("tbody", {}, fieldsOf({ ...withEnd(preview.keep), ...withEnd(preview.other) }).map(drawRow))),
        el("p", { class: "hint" }, _("Crossed-out values are dropped. The earliest join date, the latest end date and any unsubscription always stay.")),
        drawConsequences(preview));
}

export const drawChoice = (name, value, text, checked) =>
    el("label", { class: "choice" }, el("input", { type: "radio", name, value, checked }), el("span", {}, text));

export async function merge({ ids, changed }) {
    const requests = ids.map((member, at) => ({ member, id: ids[1 - at] }));
    const previews = await Promise.all(requests.map((request) => ask("members.merge_preview", request)));
    const sides = [[_("First record"), previews[0].keep], [_("Second record"), previews[0].other]];
    const place = el("div", {}, drawMerge(previews[0], sides));
    const outcome = await openDialog({
        title: _("Merge two records of the same person"),
        content: [
            el("fieldset", { onchange: ({ target }) => replace(place, drawMerge(previews[target.value], sides)) },
               el("legend", {}, _("Where they differ, keep")),
               el("div", { class: "choices" }, sides.map(([title], at) => drawChoice("keep", String(at), title, at === 0)))),
            place],
        confirm: _("Merge"),
        run: ({ keep }) => ask("members.merge", requests[keep]),
    });

    if (outcome !== null) {
        say(fill(_("The two records of {name} were merged."), { name: outcome.result.merged.name ?? _("(no name)") }),
            undoButton(outcome.result, changed), drawConsequences(outcome.result));
        changed();
    }
    return outcome !== null;
}
