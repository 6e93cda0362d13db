/* SPDX-License-Identifier: MPL-2.0 */
/* past_imports.js - List the recent imports, and undo or redo one after asking.
 *
 * An undo is itself an import, so a redo is the undo of that undo. */
import { openDialog } from "./dialog.js";
import { button, el, fill, replace } from "./dom.js";
import { fieldName } from "./fields.js";
import { _, n_, number, time } from "./language.js";
import { say, technicalDetails, trouble, warn } from "./message.js";
import { ask, pages } from "./server.js";
import { table } from "./table.js";

const LEFT_SHOWN = 100;

const fileOf = (past) => past.who === "source" ? _("Scheduled import") : past.file || _("Unnamed file");
/* Without a personal link, the daemon knows only an account's number, as "uid 1000". */
const authorOf = ({ who }) => who && who !== "source" && !who.startsWith("uid ") ? who : null;
const drawCount = (count, text) => count > 0 && el("li", {}, fill(text, { count: number(count) }));

const describeUndo = ({ added, changed }, file) => ({
    title: fill(_("Undo the import of {file}?"), { file }),
    effects: [
        drawCount(added, n_("{count} member that it added will be removed.",
                            "{count} members that it added will be removed.", added)),
        drawCount(changed, n_("{count} member will get their earlier details back.",
                              "{count} members will get their earlier details back.", changed))],
    confirm: _("Undo import"),
    danger: true,
    outcome: (count) => n_("The import of {file} was undone for {count} member.",
                           "The import of {file} was undone for {count} members.", count),
});

const describeRedo = ({ removed, changed }, file) => ({
    title: fill(_("Redo the import of {file}?"), { file }),
    effects: [
        drawCount(removed, n_("{count} member will be added again.", "{count} members will be added again.",
                              removed)),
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

/* Undo an entry of import.list.  After a failure, the dialog's button continues the work. */
async function reverse(target, file, describe) {
    const { effects, outcome, ...dialog } = describe(target, file);
    let done = 0;
    let left = [];

    const run = async () => {
        left = [];
        for await (const page of pages("import.undo", { import: target.import, time: target.time })) {
            done += page.done;
            left.push(...page.left);
        }
    };
    const content = [el("ul", {}, effects), el("p", {}, _("Anything that was edited since then stays as it is."))];
    const finished = await openDialog({ ...dialog, content, run }) !== null;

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

/* changed() is called after an undo or a redo. */
export async function drawPastImports(place, page, changed) {
    const { days, imports } = await ask("import.list");
    const pasts = imports.filter((one) => !one.undoes);
    const title = fill(n_("Imports in the last day", "Imports in the last {count} days", days),
                       { count: number(days) });
    const drawButton = (past) => button(past.undone_by ? _("Redo import") : _("Undo import"), async () => {
        const undo = imports.find((one) => one.import === past.undone_by); /* newer, so it is listed */

        if (await reverse(undo ?? past, fileOf(past), undo ? describeRedo : describeUndo)) {
            await changed().catch((error) => place.prepend(trouble(error)));
        }
    });

    replace(place, pasts.length > 0 && el("div", { class: "past-imports" }, el("h2", {}, title),
        table(_("Recent imports"), [
            [_("File"), (past) => [el("bdi", {}, fileOf(past)),
                                   Boolean(past.undone_by) && [" ", el("span", { class: "badge" }, _("Undone"))]]],
            [_("Date"), (past) => time(past.time)],
            pasts.some(authorOf) && [_("Imported by"), (past) => authorOf(past) && el("bdi", {}, authorOf(past))],
            [_("Members added"), (past) => number(past.added), "figure"],
            [_("Members updated"), (past) => number(past.changed), "figure"],
            !page.readOnly && [_("Action"), drawButton, "figure screen-only"],
        ], pasts, { download: false })));
}
