/* SPDX-License-Identifier: MPL-2.0 */
/* action_set.js - Give the selected members a country or a class. */
import { counted, drawFailures, drawNote, drawProgress, report, runBulk, titleOf } from "./bulk.js";
import { classChoices } from "./classes.js";
import { openDialog } from "./dialog.js";
import { fieldName } from "./fields.js";
import { field } from "./forms.js";
import { _, countries, n_ } from "./language.js";
import { ask } from "./server.js";
import { warnings } from "./written.js";

/* selection.expect has the values that a member must still have. */
async function set(selection, name, attributes, choices) {
    const { ids, expect = {} } = selection;
    const progress = drawProgress();
    const results = [];
    const outcome = await openDialog({
        title: titleOf(selection, _("Edit {name}"), n_("Edit {count} member", "Edit {count} members", ids.length)),
        content: [field("choice", fieldName(name), attributes, choices), progress],
        confirm: _("Save"),
        run: ({ choice = null }) => runBulk({ kind: "edit", ids, progress }, async (slice, bulk) => {
            const ops = slice.map((id) => ({ op: "put", id, fields: { [name]: choice }, expect }));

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

    return set(selection, "country", { value: own.country, required: true }, [["", ""], ...countries()]);
}

export const setClass = (selection) => set(selection, "member_class", {}, classChoices(""));
