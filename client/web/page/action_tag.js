/* SPDX-License-Identifier: MPL-2.0 */
/* action_tag.js - Add a tag to the selected members, or remove one. */
import { counted, drawFailures, drawProgress, report, runBulk, titleOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { field } from "./forms.js";
import { _, n_ } from "./language.js";
import { addRefusals } from "./refusals.js";
import { ask } from "./server.js";

addRefusals({ "not-a-tag": _("Enter one short tag, without commas or semicolons.") });

function drawKinds() {
    const choice = (value, text) => el("label", { class: "choice" }, el("input", {
        type: "radio", name: "kind", value, checked: value === "tag",
        onchange: ({ target }) => { target.form.querySelector("button.main").textContent = text; },
    }), text);

    return el("div", { class: "choices", role: "radiogroup", "aria-labelledby": "dialog-title" },
              choice("tag", _("Add tag")), choice("untag", _("Remove tag")));
}

async function send(ids, { kind, name = "" }, progress) {
    const outcome = { kind, name, changed: 0, failed: [] };

    outcome.run = await runBulk({ kind, name, ids, progress }, async (slice, bulk) => {
        const { changed, failed } = await ask(`members.${kind}`, { ids: slice, name, bulk });

        outcome.changed += changed;
        outcome.failed.push(...failed);
    });
    return outcome;
}

function describe({ kind, name, changed, failed, run }) {
    const same = run.sent - changed - failed.length;
    const [done, already] = kind === "tag"
        ? [n_("The tag \"{tag}\" was added to {count} member.", "The tag \"{tag}\" was added to {count} members.", changed),
           n_("{count} member already had it.", "{count} members already had it.", same)]
        : [n_("The tag \"{tag}\" was removed from {count} member.", "The tag \"{tag}\" was removed from {count} members.", changed),
           n_("{count} member did not have it.", "{count} members did not have it.", same)];

    return [changed > 0 ? counted(done, changed, { tag: name }) : fill(_("Nothing was changed for the tag \"{tag}\"."), { tag: name }),
            same > 0 && [" ", counted(already, same)]];
}

export async function tag(selection) {
    const { ids, tags = [] } = selection;
    const progress = drawProgress();
    const outcome = await openDialog({
        title: titleOf(selection, _("Tags of {name}"), n_("Tags of {count} member", "Tags of {count} members", ids.length)),
        content: [drawKinds(),
                  field("name", _("Tag"), { required: true, autofocus: true, maxlength: 60, list: "known-tags",
                                            hint: _("Choose an existing tag or type a new one. Other tags stay as they are.") }),
                  el("datalist", { id: "known-tags" }, tags.map((value) => el("option", { value }))), progress],
        confirm: _("Add tag"),
        run: (values) => send(ids, values, progress),
    });

    if (outcome === null) {
        return false;
    }
    const { run, changed, failed } = outcome.result;

    return report(selection, run, { text: describe(outcome.result), undoable: changed > 0, notes: drawFailures(failed) });
}
