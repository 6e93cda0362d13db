/* SPDX-License-Identifier: MPL-2.0 */
/* explanation_texts.js - Word the causes in the reply to "explain" (CAUSE_TABLE in control.h).
 *
 * A row is [tone, text about another chapter, code in alarm_texts.js for the reader's own chapter].
 * Either of the last two serves for both if the other is missing. */
import { _ } from "./language.js";

export const explanationTexts = new Map(Object.entries({
    "alone": ["warn", _("This computer is not connected to any other. Your changes are saved and will be sent automatically. If this continues, check the internet connection.")],
    "behind": ["info", _("Changes by {name} are on their way. You do not need to do anything.")],
    "clock": ["warn", _("The clock at {name} differs from this computer's. No data is lost, but changes may show the wrong time. Ask the administrators to check both clocks."), "clock"],
    "damaged": ["warn", _("This computer's copy of the data of {name} is damaged and is being fetched again. Ask your administrator to check the disk.")],
    "delayed": ["warn", _("News from {name} is arriving late, so its figures may be out of date. No data is lost. If this continues, ask that chapter to check its connection.")],
    "diverged": ["bad", _("The data of {name} is inconsistent, so its updates are paused until it has recovered. Other chapters are not affected. Tell that chapter."), "recovering"],
    "forked": ["bad", _("{name} is running on two computers, so its updates are paused. Other chapters are not affected. Ask that chapter to stop one of them.")],
    "full-disk": ["bad", null, "store-full"],
    "hq-away": ["warn", _("Headquarters is offline, so the figures of {name} cannot be confirmed as current. You do not need to do anything."), "hq-offline"],
    "never-met": ["warn", _("{name} has joined, but has not been online yet. Ask them to switch on their computer and connect it to the internet.")],
    "not-signing": ["warn", _("{name} is online but is not sending updates, so its figures may be out of date. Ask them to look at their status page.")],
    "not-taken": ["warn", null, "hq-not-accepting"],
    "one-port": ["warn", _("A firewall is blocking part of the connection with {name}. No data is lost, but updates may be late. Tell your administrator.")],
    "over-limit": ["warn", _("{name} has exceeded its size limit, so its updates are paused. No data is lost. Headquarters can raise the limit."), "over-limit"],
    "quarantined": ["bad", null, "superseded"],
    "recovering": ["warn", _("{name} is recovering its data. Its updates will resume automatically."), "recovering"],
    "refused": ["bad", _("{name} is refusing the connection from this computer. Your data is safe. If this continues, contact headquarters."), "hq-refuses"],
    "revoked": ["info", _("{name} has been revoked, so its changes are no longer accepted."), "revoked"],
    "slow": ["info", _("Changes by {name} are on their way over a slow connection. You do not need to do anything.")],
    "starting": ["info", _("This computer has just started and has not heard from {name} yet. Wait a minute or two.")],
    "surplus": ["warn", null, "surplus"],
    "suspended": ["warn", _("{name} is suspended. Its data is kept, but its changes are not accepted until headquarters resumes it."), "suspended"],
    "too-old": ["warn", _("The software of {name} is too old to sync with this computer. No data is lost. Ask the administrator there to update it.")],
    "unreachable": ["warn", _("{name} is offline, so its figures may be out of date. Its changes will arrive when it is back. If this continues, ask them to check their computer.")],
}));
