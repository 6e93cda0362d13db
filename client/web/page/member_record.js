/* SPDX-License-Identifier: MPL-2.0 */
/* member_record.js - Fetch what is held about one person, who may no longer be a member. */
import { fill } from "./dom.js";
import { _ } from "./language.js";
import { follow } from "./live.js";
import { go } from "./navigation.js";
import { ask, pages } from "./server.js";

const ERASURE_LOOK_MS = 10000;

const isNotFound = (error) => error.status === "NOT_FOUND";

/* Return {member, revoked}, or {} if there is no such member. */
export const lookUp = (id) => ask("members.get", { id }).catch((error) => isNotFound(error) ? {} : Promise.reject(error));

/* Join all pages of the person's history, as `chapterctl members history --json` does.  Return null
 * if nothing is held. */
export async function fetchReport(id) {
    const report = {};

    try {
        for await (const page of pages("members.history", { id })) {
            for (const [key, items] of Object.entries(page).filter(([, value]) => Array.isArray(value))) {
                report[key] = (report[key] ?? []).concat(items);
            }
            Object.assign(report, page.record);
        }
    } catch (error) {
        return isNotFound(error) ? null : Promise.reject(error);
    }
    return report;
}

export const isErased = (report) => ["erased", "presumed_erased"].includes(report.state);

/* Take the person's data off the screen when someone else erases them. */
export function watchErasure(main, page, id) {
    let isFirstLook = true;

    return follow(main, page, async () => {
        const report = !isFirstLook && await fetchReport(id);

        isFirstLook = false;
        if (report && isErased(report) && !page.signal.aborted) {
            go(`#/member/${id}`, { replace: true });
        }
    }, ERASURE_LOOK_MS);
}

/* The name of a person who is no longer a member is in the change that removed them. */
export const nameIn = (report) => report.fields.find(({ field }) => field === "name")?.value ??
    report.changes.flatMap(({ fields }) => fields).find(({ field, before }) => field === "name" && before)?.before;

/* Return the chapter to which the person was transferred and their id there, if that is known. */
export function destinationOf(report) {
    const transfer = report.transfers.find(({ from, state }) =>
        from === report.chapter && ["taken", "released", "arrived"].includes(state));

    return report.memberships.find(({ when }) => when === "later") ??
        (transfer && { chapter: transfer.to, id: transfer.new_id });
}

/* Say in one sentence why the person is not a member.  nameOf(code) is a chapter's name. */
export function describeAbsence(report, nameOf) {
    if (report === null || report.state === "none") {
        return _("There is no member at this address. The link may be wrong, or the member was removed long ago.");
    }
    if (isErased(report)) {
        return _("This person's data was erased.");
    }
    if (report.state === "merged") {
        return _("This record was merged into another record of the same person.");
    }
    if (report.state !== "transferred") {
        return fill(_("This member was removed from {chapter}."), { chapter: nameOf(report.chapter) });
    }
    const destination = destinationOf(report);

    return destination ? fill(_("This member moved to {chapter}."), { chapter: nameOf(destination.chapter) })
                       : _("This member moved to another chapter.");
}

/* Check whether the daemon would restore a removed member. */
export async function isRestorable(id) {
    for await (const { members } of pages("members.removed", { search: id })) {
        if (members.length > 0) {
            return members[0].restorable;
        }
    }
    return false;
}
