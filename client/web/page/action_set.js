/* SPDX-License-Identifier: MPL-2.0 */
/* action_set.js - Give the selected members a country, a class or a membership for life. */
import { counted, drawFailures, drawNote, drawProgress, report, runBulk, titleOf } from "./bulk.js";
import { classChoices, isLifeClass } from "./classes.js";
import { openDialog } from "./dialog.js";
import { el } from "./dom.js";
import { fieldName, LIFE } from "./fields.js";
import { field } from "./forms.js";
import { _, countries, n_ } from "./language.js";
import { ask } from "./server.js";
import { warnings } from "./written.js";

/* selection.expect has the values that a member must still have.  fieldsOf() gets the dialog's values. */
async function set(selection, content, fieldsOf) {
    const { ids, expect = {} } = selection;
    const progress = drawProgress();
    const results = [];
    const outcome = await openDialog({
        title: titleOf(selection, _("Edit {name}"), n_("Edit {count} member", "Edit {count} members", ids.length)),
        content: [content, progress],
        confirm: _("Save"),
        run: (values) => runBulk({ kind: "edit", ids, progress }, async (slice, bulk) => {
            const ops = slice.map((id) => ({ op: "put", id, fields: fieldsOf(values), expect }));

            results.push(...(await ask("members.apply", { ops, bulk })).results);
        }),
    });
    const count = results.filter(({ ok }) => ok).length;
    const isCovered = selection.hasLinked || results.some((result) => result.warnings?.some(({ code }) => code === "hq-decides"));

    return outcome !== null && report(selection, outcome.result, {
        text: counted(n_("{count} member was saved.", "{count} members were saved.", count), count), undoable: count > 0,
        notes: [drawFailures(results.filter(({ ok }) => !ok)), isCovered && drawNote(warnings["hq-decides"])] });
}

export async function setCountry(selection) {
    const own = (await ask("chapters.list")).chapters.find(({ chapter }) => chapter === selection.page.chapter);

    return set(selection, field("choice", fieldName("country"), { value: own.country, required: true }, [["", ""], ...countries()]),
               ({ choice }) => ({ country: choice }));
}

/* A class such as "Life member" brings up the box "For life", and ticks it. */
export function setClass(selection) {
    const box = el("input", { type: "checkbox", name: "life" });
    const forLife = el("label", { class: "choice", hidden: true }, box, fieldName(LIFE));
    const onchange = ({ target }) => {
        box.checked = isLifeClass(target.value);
        forLife.hidden = !box.checked;
    };

    return set(selection, [field("choice", fieldName("member_class"), { onchange }, classChoices("")), forLife],
               ({ choice = null }) => ({ member_class: choice, ...box.checked && { expires: "life" } }));
}

export const setForLife = (selection) =>
    set(selection, el("p", {}, _("These memberships will be for life. They need no renewal.")), () => ({ expires: "life" }));
