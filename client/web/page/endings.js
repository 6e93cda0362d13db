/* SPDX-License-Identifier: MPL-2.0 */
/* endings.js - Name the way in which a chapter was closed, and say where its members went.
 *
 * The daemon calls each of these chapters revoked, and a merged one also dissolved.  The pages use
 * only the most exact word, or "closed" for any of them.  Each function takes a chapter as
 * chapters.list has it. */
import { el, fill } from "./dom.js";
import { _, date } from "./language.js";

export const endingNames = { merged: _("Merged"), dissolved: _("Dissolved"), revoked: _("Revoked") };

/* Return a key of endingNames, or null for a chapter that is part of the federation. */
export function endingOf({ state, dissolved, into }) {
    if (dissolved) {
        return into && into !== "hq" ? "merged" : "dissolved";
    }
    return state === "revoked" ? "revoked" : null;
}

export const sayDissolution = (entry, nameOf) => fill(
    endingOf(entry) === "merged" ? _("Merged into {name} on {day}") : _("Dissolved on {day}"),
    { day: date(entry.dissolved.slice(0, 10)), name: nameOf(entry.into) });

function sayWhere({ into }) {
    if (!into) {
        return _("Headquarters deletes its copy of the members whom no other chapter has taken in.");
    }
    return into === "hq" ? _("Your members become direct members of headquarters.")
        : _("Your members were offered to {name}, which now looks after those whom it has accepted.");
}

/* Tell the secretary of a merged or dissolved chapter where the members went. */
export function drawOwnEnding(page, chapters) {
    const find = (code) => chapters.find(({ chapter }) => chapter === code);
    const nameOf = (code) => find(code)?.name || code;
    const own = find(page.chapter);

    return Boolean(own?.dissolved) && el("section", { class: "card ending" },
        el("h2", {}, sayDissolution(own, nameOf)),
        el("p", {}, fill(sayWhere(own), { name: nameOf(own.into) }), " ",
           _("The list on this computer is an old copy. Ask headquarters when to delete it.")));
}
