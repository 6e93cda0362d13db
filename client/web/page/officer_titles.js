/* SPDX-License-Identifier: MPL-2.0 */
/* officer_titles.js - Name the usual officers' seats in the reader's language.
 *
 * A seat is stored as the word that the federation's rules use, which is usually English. */
import { _ } from "./language.js";

const titles = new Map([
    ["chair", _("Chair")],
    ["vice chair", _("Vice chair")],
    ["president", _("President")],
    ["vice president", _("Vice president")],
    ["secretary", _("Secretary")],
    ["treasurer", _("Treasurer")],
    ["membership secretary", _("Membership secretary")],
    ["board member", _("Board member")],
    ["trustee", _("Trustee")],
    ["delegate", _("Delegate")],
    ["auditor", _("Auditor")],
]);

/* Translate a usual seat.  Any other seat is returned as it is. */
export const officerTitle = (seat) => titles.get(seat?.toLowerCase().replace("-", " ")) ?? seat;
