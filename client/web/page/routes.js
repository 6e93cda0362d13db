/* SPDX-License-Identifier: MPL-2.0 */
/* routes.js - List the pages of the web UI and the entries of its menu. */
import { _ } from "./language.js";

/* [path, module, function, menu entry, whether the page is only for making changes].  A module is
 * fetched when it is first needed.  The function is called as show(element, page, ...groups), with
 * the groups that the path captures.  main.js describes page. */
export const routes = [
    [/^federation$/, "federation", "showFederation", "federation"],
    [/^duplicates$/, "duplicates", "showDuplicates", "federation"],

    [/^chapters$/, "chapters", "showChapters", "chapters"],
    [/^chapter\/([a-z0-9-]+)$/, "chapter", "showChapter", "chapters"],
    [/^invitations$/, "invitations", "showInvitations", "chapters"],
    [/^regions$/, "regions_page", "showRegions", "chapters"],
    [/^funding$/, "funding", "showFunding", "funding"],

    [/^members$/, "members", "showMembers", "members"],
    [/^(?:changes|removed)$/, "recent_changes", "showChanges", "members"],
    [/^transfers$/, "transfers", "showTransfers", "members"],
    [/^member\/([0-9a-f-]{36})$/, "member_page", "showMember", "members"],
    [/^member\/([0-9a-f-]{36})\/data$/, "personal_data", "showPersonalData", "members"],
    [/^member\/([0-9a-f-]{36})\/edit$/, "member_form", "showForm", "members", true],
    [/^add$/, "member_form", "showForm", "members", true],

    [/^lists$/, "lists", "showLists", "lists"],
    [/^review$/, "review_groups", "showReview", "lists", true],
    [/^settings$/, "settings", "showSettings", "settings"],
    [/^key$/, "backup_key", "showKey", "settings"],

    [/^days$/, "days", "showDays", "days"],
    [/^day\/(\d{4}-\d\d-\d\d)$/, "day", "showDay", "days"],
    [/^day\/(\d{4}-\d\d-\d\d)\/doubts\/([a-z0-9-]+)$/, "day_doubts", "showDoubts", "days"],
    [/^day\/(\d{4}-\d\d-\d\d)\/statements(?:\/([a-z0-9-]+))?$/, "statements", "showStatements", "days"],
    [/^day\/(\d{4}-\d\d-\d\d)\/certificate(\/detailed)?$/, "certificate", "showCertificate", "days"],

    [/^status$/, "status", "showStatus", null],

    [/^seats$/, "seats", "showSeats", "seats"],
];

/* [path, text] of each entry.  The web UI opens at the first. */
export const menuOf = (page) => page.isHq
    ? [["federation", _("Overview")], ["chapters", _("Chapters")], ["members", _("Members")],
       ["days", _("Dues and elections")], ["seats", _("Officers")], ["funding", _("Funding")],
       ["lists", _("Import")], ["settings", _("Settings")]]
    : [["members", _("Members")], ["lists", _("Import")], ["days", _("Dues and elections")],
       ["seats", _("Officers")], ["federation", _("Federation")], ["settings", _("Settings")]];
