/* SPDX-License-Identifier: MPL-2.0 */
/* bulk.js - Make a change to many members in several requests, report it, and undo it. */
import { el, fill, fillText } from "./dom.js";
import { fieldName } from "./fields.js";
import { _, n_, number } from "./language.js";
import { action, say, trouble } from "./message.js";
import { addRefusals } from "./refusals.js";
import { ask, Problem } from "./server.js";

const IDS_PER_REQUEST = 1000;
const NAMES_SHOWN = 500;

addRefusals({
    "bulk-expired": _("This change can no longer be undone."),
    "bulk-undone": _("Someone has undone this change in the meantime."),
    "merge-not-last": _("The member has since been removed, transferred or merged again. Undo that first."),
});

/* Fill in a text that has the place {count}. */
export const counted = (text, count, values = {}) => fill(text, { count: number(count), ...values });

/* Return the title of a dialog: `one` with the member's {name}, or `many` with their {count}. */
export const titleOf = ({ ids, name }, one, many) =>
    name ? fill(one, { name }) : counted(many, ids.length);

export const slices = (ids, size) =>
    Array.from({ length: Math.ceil(ids.length / size) }, (unused, at) => ids.slice(at * size, (at + 1) * size));

export const drawProgress = () => el("p", { class: "hint", role: "status" });

/* Begin a bulk change, and call send(ids, bulk) for one slice of the ids after the other.  Resolve to
 * {bulk, time, total, sent, error}.  Throw if the first request fails, so that the dialog can retry. */
export async function runBulk({ kind, name, ids, size = IDS_PER_REQUEST, progress }, send) {
    const { bulk, time } = await ask("bulk.begin", { kind, name });
    const run = { bulk, time, total: ids.length, sent: 0, error: null };

    try {
        for (const slice of slices(ids, size)) {
            await send(slice, bulk);
            run.sent += slice.length;
            progress?.replaceChildren(fillText(_("{done} of {total} done"),
                                               { done: number(run.sent), total: number(run.total) }));
        }
    } catch (error) {
        if (run.sent === 0) {
            throw error;
        }
        run.error = error;
    }
    return run;
}

/* --- reports --- */

export const drawNote = (...content) => el("p", { class: "note report" }, content);

export function drawName({ id, name }, linked) {
    const text = el("bdi", {}, name ?? _("(no name)"));

    return el("li", {}, linked ? el("a", { href: `#/member/${id}` }, text) : text);
}

/* Draw a sentence about some members, with their names folded away. */
export function drawGroup(sentence, members, linked = true) {
    const rest = members.length - NAMES_SHOWN;

    if (members.every(({ name }) => !name)) {
        return members.length > 0 && drawNote(sentence);
    }
    return el("details", { class: "affected" }, el("summary", {}, el("span", {}, sentence)),
              el("ul", {}, members.slice(0, NAMES_SHOWN).map((member) => drawName(member, linked)),
                 rest > 0 && el("li", {}, counted(_("and {count} more"), rest))));
}

const sayWereSkipped = (count) => n_("{count} member was skipped.", "{count} members were skipped.", count);
const sayWillBeSkipped = (count) => n_("{count} member will be skipped.", "{count} members will be skipped.", count);

/* Draw the failed entries of the daemon's answers, grouped by their reason. */
export function drawFailures(failed, linked = true, textOf = sayWereSkipped) {
    const groups = new Map();

    for (const entry of failed) {
        const { message } = new Problem(422, { ok: false, ...entry });

        groups.set(message, groups.get(message) ?? []);
        groups.get(message).push(entry);
    }
    return [...groups].map(([message, members]) => drawGroup(
        [counted(textOf(members.length), members.length), " ", message], members, linked));
}

/* Do the same for a dry run, in a dialog. */
export const drawForeseen = (failed) => drawFailures(failed, false, sayWillBeSkipped);

/* Ask the same about each slice of the ids, and resolve to the answers. */
export async function askAbout(name, ids, args, size = IDS_PER_REQUEST) {
    const answers = [];

    for (const slice of slices(ids, size)) {
        answers.push(await ask(name, { ...args, ids: slice }));
    }
    return answers;
}

export const sumOf = (answers, key) => answers.reduce((sum, answer) => sum + answer[key], 0);

/* Say how a bulk change ended.  Return whether every request was answered and something was changed. */
export function report({ changed }, run, { text, undoable, notes = [] }) {
    say(text, undoable || run.error ? undoButton(run, changed) : null,
        run.error && [drawNote(fill(_("The work was interrupted after the first {done} of {total} selected members. The request for the next ones failed:"),
                                    { done: number(run.sent), total: number(run.total) })), trouble(run.error)],
        notes);
    changed();
    return run.error === null && undoable;
}

/* --- undoing --- */

/* Draw the badge of an import or a bulk change of which something was undone. */
export const drawState = ({ state }) =>
    state !== "done" && el("span", { class: "badge" }, state === "undone" ? _("Undone") : _("Partly undone"));

function drawLeft(left) {
    const groups = {
        changed: (count) => n_("{count} member was left unchanged, because someone has edited the same fields since.",
                               "{count} members were left unchanged, because someone has edited the same fields since.", count),
        removed: (count) => n_("{count} member was left out, because they have been removed or transferred since.",
                               "{count} members were left out, because they have been removed or transferred since.", count),
        refused: (count) => n_("The change could not be undone for {count} member.",
                               "The change could not be undone for {count} members.", count),
        transferred: (count) => n_("The other chapter has already accepted {count} member, who now belongs to it. Ask that chapter to transfer them back.",
                                   "The other chapter has already accepted {count} members, who now belong to it. Ask that chapter to transfer them back.", count),
    };

    return Object.entries(groups).map(([code, textOf]) => {
        const members = left.filter((member) => member.code === code && !member.field);

        return drawGroup(counted(textOf(members.length), members.length), members, code === "changed");
    });
}

function describeUndo({ done, repeated }) {
    if (done > 0) {
        return counted(n_("The change was undone for {count} member.", "The change was undone for {count} members.", done),
                       done);
    }
    return repeated ? _("This change has already been undone.") : _("Nothing was undone.");
}

async function undo({ bulk, time }, changed) {
    const total = { done: 0, accepted: 0, left: [], repeated: false };
    let error = null;

    try {
        for (let more = true; more;) {
            const answer = await ask("bulk.undo", { bulk, time });

            total.done += answer.done;
            total.accepted += answer.accepted;
            total.left.push(...answer.left);
            total.repeated = answer.repeated;
            more = answer.more;
        }
    } catch (failure) {
        if (total.done + total.left.length === 0) {
            throw failure;
        }
        error = failure;
    }
    say(describeUndo(total), error && action(_("Undo the rest"), () => undo({ bulk, time }, changed)),
        error && [drawNote(_("The undo is not finished.")), trouble(error)], drawLeft(total.left),
        total.left.filter(({ field }) => field).map(({ field }) =>
            drawNote(fill(_("\"{field}\" keeps its value because of a later change."), { field: fieldName(field) }))),
        total.accepted > 0 && drawNote(counted(
            n_("The other chapter had already accepted {count} member, who now stays with you. Let that chapter know.",
               "The other chapter had already accepted {count} members, who now stay with you. Let that chapter know.",
               total.accepted), total.accepted)));
    await changed();
}

export const undoButton = (change, changed, text = _("Undo")) => action(text, () => undo(change, changed));
