/* SPDX-License-Identifier: MPL-2.0 */
/* past_imports.js - Undo or redo an import after asking.
 *
 * An undo is itself an import, so a redo is the undo of that undo. */
import { counted, drawGroup, sumOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { fieldName } from "./fields.js";
import { _, n_, number } from "./language.js";
import { fileOf } from "./member_history.js";
import { action, say, technicalDetails, warn } from "./message.js";
import { pages } from "./server.js";

const LEFT_SHOWN = 100;

const drawCount = (count, text) => count > 0 && el("li", {}, fill(text, { count: number(count) }));

/* These two take the numbers of a dry run. */
const describeUndo = ({ added, changed, removed }, file) => ({
    title: fill(_("Undo the import of {file}?"), { file }),
    effects: [
        drawCount(removed, n_("{count} member that it added will be removed.",
                              "{count} members that it added will be removed.", removed)),
        drawCount(added, n_("{count} member that it removed will be restored.",
                            "{count} members that it removed will be restored.", added)),
        drawCount(changed, n_("{count} member will get their earlier details back.",
                              "{count} members will get their earlier details back.", changed))],
    confirm: _("Undo import"),
    danger: true,
    outcome: (count) => n_("The import of {file} was undone for {count} member.",
                           "The import of {file} was undone for {count} members.", count),
});

const describeRedo = ({ added, changed, removed }, file) => ({
    title: fill(_("Redo the import of {file}?"), { file }),
    effects: [
        drawCount(added, n_("{count} member will be added again.", "{count} members will be added again.", added)),
        drawCount(removed, n_("{count} member will be removed again.", "{count} members will be removed again.", removed)),
        drawCount(changed, n_("{count} member will get the details from the file again.",
                              "{count} members will get the details from the file again.", changed))],
    confirm: _("Redo import"),
    outcome: (count) => n_("The import of {file} was applied again to {count} member.",
                           "The import of {file} was applied again to {count} members.", count),
});

/* An entry is about one field of a member, or about the whole member. */
function drawLeft(left) {
    const drawEntry = ({ name, field }) => el("li", {}, el("bdi", {}, name ?? _("(no name)")), " · ",
        field ? fill(_("\"{field}\" was edited after the import."), { field: fieldName(field) })
              : _("This member has changed since the import, or could not be put back."));

    return left.length > 0 && el("details", { class: "affected" },
        el("summary", {}, el("span", {}, fill(n_("{count} entry was left as it is", "{count} entries were left as they are",
                                                 left.length), { count: number(left.length) }))),
        el("ul", {}, left.slice(0, LEFT_SHOWN).map(drawEntry)),
        technicalDetails([...new Set(left.filter(({ field }) => !field).map(({ reason }) => reason))]));
}

/* Name the members for whom a dry run has left something as it is. */
function drawStaying(left) {
    const groups = [
        [({ code, field }) => code === "changed" && !field, (count) => n_(
            "{count} member stays, because they were changed after the import.",
            "{count} members stay, because they were changed after the import.", count)],
        [({ code, field }) => code === "changed" && field, (count) => n_(
            "{count} member keeps details that were changed since.",
            "{count} members keep details that were changed since.", count)],
        [({ code }) => code !== "changed", (count) => n_(
            "{count} member has left or cannot be put back, and is skipped.",
            "{count} members have left or cannot be put back, and are skipped.", count)],
    ];

    return groups.map(([belongs, textOf]) => {
        const members = [...new Map(left.filter(belongs).map((entry) => [entry.id, entry])).values()];

        return drawGroup(counted(textOf(members.length), members.length), members, false);
    });
}

async function tryUndo(request) {
    const answers = [];

    for await (const page of pages("import.undo", { ...request, dry_run: true })) {
        answers.push(page);
    }
    const [done, added, removed] = ["done", "added", "removed"].map((key) => sumOf(answers, key));

    return { done, added, removed, changed: done - added - removed, left: answers.flatMap(({ left }) => left) };
}

/* Undo an entry of import.list.  After a failure, the dialog's button continues the work. */
async function reverse(target, file, describe) {
    const request = { import: target.import, time: target.time };
    const trial = await tryUndo(request);
    const { effects, outcome, ...dialog } = describe(trial, file);
    let done = 0;
    let left = [];

    const run = async () => {
        left = [];
        for await (const page of pages("import.undo", request)) {
            done += page.done;
            left.push(...page.left);
        }
    };
    const content = [trial.done === 0 ? el("p", {}, _("No member will be changed."),
                         trial.left.length > 0 && [" ", _("Undo the later changes first.")]) : el("ul", {}, effects),
                     drawStaying(trial.left)];
    const finished = await openDialog({ ...dialog, confirm: trial.done > 0 && dialog.confirm, content, run }) !== null;

    if (finished) {
        say(done === 0 ? _("Nothing was changed.") : fill(outcome(done), { file, count: number(done) }),
            drawLeft(left));
    } else if (done > 0) {
        warn(fill(n_("The work was interrupted after {count} member and is not complete.",
                     "The work was interrupted after {count} members and is not complete.", done),
                  { count: number(done) }));
    }
    return finished || done > 0;
}

/* past is one of imports, which also has its undo, because that is newer. */
export const importButton = (past, imports, changed) =>
    action(past.state === "done" ? _("Undo import") : _("Redo import"), async () => {
        const undo = past.state === "done" ? null : imports.find((one) => one.import === past.undone_by);

        if (await reverse(undo ?? past, fileOf(past), undo ? describeRedo : describeUndo)) {
            await changed();
        }
    });
