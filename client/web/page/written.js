/* SPDX-License-Identifier: MPL-2.0 */
/* written.js - Show what the daemon reports about a member that it has written: a status that
 * followed the expiry date, and warnings. */
import { el, fill } from "./dom.js";
import { fieldValue } from "./fields.js";
import { _ } from "./language.js";

/* By the daemon's codes.  Its own texts name command-line fields and are not translated. */
export const warnings = {
    "joins-later": _("The date in \"Member since\" is in the future, so the member is not"
      + " counted until then. If the date is wrong, correct it."),
    "still-lapsed": _("The membership is still lapsed. To renew it, enter a date in \"Paid until\""
      + " that has not passed, or choose \"Active\"."),
    "status-kept": _("The membership is still not active, because a new date reactivates only"
      + " lapsed members. To count this member, choose \"Active\"."),
    "still-left": _("This person has the status \"Left\" and is not counted. If they are still a member,"
      + " click \"Edit\" and choose \"Active\"."),
    "still-deceased": _("This member has died, so the membership stays ended. If that is a mistake, take the death back on"
      + " the member's page."),
    "correction-waits": _("The status stays \"Left\" until headquarters has received the correction."),
    "overdue": _("The date in \"Paid until\" has passed, so the membership is due to lapse."),
    "end-gained": _("One of the two records has no end date. If this is a life member, tick \"For life\""
      + " after the merge."),
    "life-kept": _("The member stays a life member, and the other record's end date is dropped."),
    "end-filled": _("The member had no end date, so the membership now ends with the membership year."),
    "cut-off": _("The unsubscription is saved here, but headquarters does not accept this"
      + " chapter's changes at the moment. Ask headquarters to stop writing to this address."),
    "likely-duplicate": _("Another member has the same member number. Change one of the numbers, or merge the two records."),
    "hq-decides": _("The record at headquarters decides what is shown and counted for this member. Ask headquarters to change it."),
    "renews-at-hq": _("The membership at headquarters needs its own renewal. When it lapses, the member lapses here too."),
    "rejoins": _("This person had left, and is now an active member again. If the row was out of date, edit the member."),
    "number-dropped": _("The former member number now belongs to someone else, and was not restored."),
};

function drawNote(...content) {
    return el("p", { class: "note" }, content);
}

export function drawConsequences(result) {
    return [result.status_change && drawNote(
                fill(_("Because of the date in \"Paid until\", the membership is now: {status}."),
                     { status: fieldValue("status", result.status_change.to) })),
            ...(result.warnings ?? []).map(({ code, text }) => drawNote(warnings[code] ?? text))]
        .filter(Boolean);
}
