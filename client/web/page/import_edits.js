/* SPDX-License-Identifier: MPL-2.0 */
/* import_edits.js - Show where a file disagrees with the changes that were made here, and let the
 * user choose which side wins. */
import { el, fill } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { _, n_, number } from "./language.js";
import { drawRows, lineColumn, nameColumn } from "./understood.js";

export const isKeptCell = (notice) => "field" in notice;
export const revertCount = (picture) => picture.notice_counts["reverts-edit"] ?? 0;

function drawBox(list, choice, label) {
    const onchange = (event) => list.choose({ [choice]: event.target.checked }, `#${choice}`);

    return el("label", { class: "choice" },
              el("input", { type: "checkbox", id: choice, checked: list.choices[choice], onchange }), label);
}

export function drawKept(picture) {
    const drawValue = (key) => (cell) => el("bdi", {}, cell[key] === "" ? _("(empty)") : fieldValue(cell.field, cell[key]));

    return drawRows({
        look: "kept",
        title: fill(n_("{count} outdated cell", "{count} outdated cells", picture.kept), { count: number(picture.kept) }),
        hint: _("These values were changed here, and your file still has the former ones. The changes are kept. Correct"
          + " the cells in your file, and import it again."),
    }, [nameColumn, lineColumn, [_("Column"), (cell) => el("bdi", {}, cell.column === cell.field ? fieldName(cell.field) : cell.column)],
        [_("In your file"), drawValue("file")], [_("Kept here"), drawValue("here")]],
    picture.notices.filter(isKeptCell), picture.kept);
}

export function drawEdits(list, picture) {
    const count = revertCount(picture);

    return [
        drawKept(picture),
        (picture.kept > 0 || list.choices.replace === true) &&
            drawBox(list, "replace", _("Import the outdated cells anyway, and undo the changes made here")),
        count > 0 && el("p", { class: "card question reverts" }, fill(
            n_("This file would overwrite changes to {count} member that may be newer.",
               "This file would overwrite changes to {count} members that may be newer.", count),
            { count: number(count) })),
    ];
}

/* A recovery loses the notes of edits, so no cell can be recognized as outdated. */
export function drawRecovered(list, picture) {
    return ("replaces-recovered" in picture.notice_counts || list.choices.fill === true) &&
        el("div", { class: "card question recovered" },
           el("p", {}, el("strong", {}, _("The details that came back after the recovery may be newer than this file."))),
           drawBox(list, "fill", _("Keep what is stored here: only add new members and fill in empty fields")));
}
