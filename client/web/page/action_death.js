/* SPDX-License-Identifier: MPL-2.0 */
/* action_death.js - Record that a member has died, or take back a death that was recorded by mistake. */
import { drawFailures, report, runBulk } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { field } from "./forms.js";
import { _ } from "./language.js";
import { ask } from "./server.js";
import { drawConsequences } from "./written.js";

/* valueOf() gets the dialog's values, and returns the field "deceased". */
async function save(selection, dialog, valueOf, text) {
    const { ids, name, member: { status } } = selection;
    let result;
    const outcome = await openDialog({
        ...dialog,
        title: fill(dialog.title, { name }),
        run: (values) => runBulk({ kind: "edit", ids }, async ([id], bulk) => {
            const ops = [{ op: "put", id, fields: { deceased: valueOf(values) }, expect: { status } }];

            [result] = (await ask("members.apply", { ops, bulk })).results;
        }),
    });

    return outcome !== null && report(selection, outcome.result, {
        text: result.ok ? fill(text, { name }) : _("Nothing was changed."), undoable: result.ok,
        notes: result.ok ? drawConsequences(result) : drawFailures([result]) });
}

export const record = (selection) => save(selection, {
    title: _("Record the death of {name}?"),
    content: [el("p", {}, _("The membership ends, and the person gets no mail and no ballot. No list or renewal changes that."
                + " Headquarters is told, and so are the other chapters of a person who joined there.")),
              field("date", _("Date of death, if you know it"), { type: "date", max: selection.today })],
    confirm: _("Record the death"),
}, ({ date }) => date || "yes", _("The death of {name} was recorded."));

export const correct = (selection) => save(selection, {
    title: _("Is {name} alive?"),
    content: el("p", {}, _("The death is taken back, and the membership gets its former status again.")),
    confirm: _("Take the death back"),
}, () => "no", _("The death of {name} was taken back."));
