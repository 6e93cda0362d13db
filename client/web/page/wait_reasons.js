/* SPDX-License-Identifier: MPL-2.0 */
/* wait_reasons.js - Say why an imported cell waits for a review (proto/members/wait_reason.h). */
import { _ } from "./language.js";

/* The most serious reason comes first. */
export const waitReasons = new Map([
    ["subscribes", _("The list subscribes someone who had unsubscribed.")],
    ["returns", _("The list brings back someone who has left or is suspended.")],
    ["shortens", _("The list takes paid time away.")],
    ["still-paid", _("The membership has ended here, but the list still has it as paid.")],
    ["emptied", _("A cell was emptied in the list.")],
    ["both-changed", _("The value was changed both in the list and here.")],
    ["earlier-value", _("The list brings back an earlier value, as an old copy would.")],
    ["differs", _("The values differ, and nothing shows which is newer.")],
]);

export const sayWhyWaits = (code) => waitReasons.get(code) ?? waitReasons.get("differs");
