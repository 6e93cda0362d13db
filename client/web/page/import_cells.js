/* SPDX-License-Identifier: MPL-2.0 */
/* import_cells.js - Show the cells of a file that are not imported: those that will wait for a review,
 * and those that have not changed in the list.  The user can import them all the same. */
import { counted } from "./bulk.js";
import { el } from "./dom.js";
import { fieldName } from "./fields.js";
import { _, n_ } from "./language.js";
import { drawValue } from "./member_fields.js";
import { drawRows, lineColumn, nameColumn } from "./understood.js";
import { sayWhyWaits } from "./wait_reasons.js";

export const isKeptCell = (notice) => "field" in notice;

const cellColumns = [nameColumn, lineColumn, [_("Field"), (cell) => el("bdi", {}, fieldName(cell.field))],
                     [_("In the list"), (cell) => drawValue(cell.field, cell.file)],
                     [_("Stored here"), (cell) => drawValue(cell.field, cell.here)]];

function drawBox(list, choice, label) {
    const onchange = (event) => list.choose({ [choice]: event.target.checked }, `#${choice}`);

    return el("label", { class: "choice" },
              el("input", { type: "checkbox", id: choice, checked: list.choices[choice], onchange }), label);
}

/* No box subscribes anybody, so none is offered for that alone. */
export function drawHeld(list, { held_cells: cells, held_cell_count: count }) {
    const isOffered = count > cells.length || cells.some(({ reason }) => reason !== "subscribes");

    return [
        drawRows({ look: "held", title: counted(n_("{count} cell will wait for your review", "{count} cells will wait for your review", count), count),
                   hint: _("The rest of each row is imported. Afterwards, you choose which value is right.") },
                 [...cellColumns, [_("Reason"), (cell) => sayWhyWaits(cell.reason), "long"]], cells, count),
        (list.choices.accept || (isOffered && !list.choices.replace)) &&
            drawBox(list, "accept", _("The list is right: import the waiting cells without a review")),
        count > 0 && (list.choices.accept || list.choices.replace) && el("p", { class: "hint" },
            _("A cell still waits if it subscribes someone again, or if its value was changed here after you opened the preview.")),
    ];
}

/* A sheet that never catches up has hundreds of these, so they are folded. */
export function drawKept(list, picture) {
    const { kept } = picture;
    const box = drawBox(list, "replace", _("Import the unchanged and the waiting cells too, and undo the changes made here"));
    const title = counted(n_("{count} cell differs, but has not changed in your list. The stored value stays.",
                             "{count} cells differ, but have not changed in your list. The stored values stay.", kept), kept);

    return [
        kept > 0 && el("details", { class: "kept" }, el("summary", {}, el("span", {}, title)),
            drawRows({ title: _("Unchanged cells") }, cellColumns, picture.notices.filter(isKeptCell), kept),
            !list.choices.replace && box),
        list.choices.replace === true && box,
    ];
}
