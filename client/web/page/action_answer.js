/* SPDX-License-Identifier: MPL-2.0 */
/* action_answer.js - Approve or decline the selected applicants.  The daemon skips other members. */
import { counted, drawFailures, drawGroup, report, runBulk } from "./bulk.js";
import { _, n_ } from "./language.js";
import { addRefusals } from "./refusals.js";
import { fetchReviews } from "./reviews.js";
import { ask } from "./server.js";

addRefusals({ "not-pending": _("Only pending members can be approved or declined.") });

async function answer(selection, name, status, textOf) {
    const results = [];
    const asked = status === "active" ? (await fetchReviews(true)).filter(({ id }) => selection.ids.includes(id)) : [];
    const ids = selection.ids.filter((id) => !asked.some((review) => review.id === id));
    const run = await runBulk({ kind: "edit", name, ids }, async (slice, bulk) => {
        const ops = slice.map((id) => ({ op: "put", id, fields: { status }, expect: { status: "pending" } }));

        results.push(...(await ask("members.apply", { ops, bulk })).results);
    });
    const failed = results.filter(({ ok }) => !ok).map((result) => result.conflict ? { ...result, cause: "not-pending" } : result);
    const lapsed = results.filter((result) => result.status_change?.to === "lapsed");
    const count = results.length - failed.length;

    return report(selection, run, {
        text: counted(textOf(count), count), undoable: count > 0,
        notes: [drawFailures(failed), drawGroup(counted(n_("{count} of them is lapsed.", "{count} of them are lapsed.",
                                                           lapsed.length), lapsed.length), lapsed),
                drawGroup(counted(n_("{count} applicant was left out, because they may already be a member. Answer that question first.",
                                     "{count} applicants were left out, because they may already be members. Answer those questions first.",
                                     asked.length), asked.length), asked.map(({ id, fields }) => ({ id, name: fields.name })))],
    });
}

export const approve = (selection) => answer(selection, "approve", "active",
    (count) => n_("{count} applicant was approved.", "{count} applicants were approved.", count));

export const decline = (selection) => answer(selection, "decline", "left",
    (count) => n_("{count} applicant was declined.", "{count} applicants were declined.", count));
