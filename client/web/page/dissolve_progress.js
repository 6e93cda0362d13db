/* SPDX-License-Identifier: MPL-2.0 */
/* dissolve_progress.js - Show how far a chapter's dissolution has come, and the next step. */
import { mergeRemaining, offerAgain, placeRemaining } from "./dissolve_dialog.js";
import { el, fill } from "./dom.js";
import { sayDissolution } from "./endings.js";
import { _, locale, n_, number } from "./language.js";
import { figures, mark } from "./pieces.js";

const REFUSALS = ["refused", "hq-refused", "full"];

/* Say what the dissolution waits for and what to do.  {name} is the chapter that it waits for. */
function textOf({ cause, offered, refused, held }) {
    switch (cause) {
    case "working":
        return _("Headquarters is processing the members. You can leave this page.");
    case "fetching":
        return _("Headquarters is fetching the chapter's last changes. You can leave this page.");
    case "hq-full":
        return _("Headquarters has reached its size limit. Open {hq}, click Edit and raise the limits.");
    case "damaged":
        return _("The copy of this chapter's members at headquarters is damaged. Restore headquarters from a"
          + " backup. Or have another chapter import this chapter's own export, and then delete the remaining"
          + " members.");
    case "cannot-write":
        return _("Headquarters cannot save changes at the moment. It continues once that is fixed.");
    case "offered":
        return n_("{name} has yet to accept or refuse {offered} member. Ask its secretary to open Transfers.",
                  "{name} has yet to accept or refuse {offered} members. Ask its secretary to open Transfers.",
                  offered);
    case "suspended":
        return _("{name} is suspended and cannot accept members. Resume it.");
    case "behind":
        return _("Headquarters is waiting for the latest changes of {name}.");
    case "in-transfer":
        return n_("{name} has yet to finish an earlier transfer of {held} member. Make sure that it is online.",
                  "{name} has yet to finish earlier transfers of {held} members. Make sure that it is online.", held);
    case "refused":
        return n_("{name} has refused {refused} member. If it already has this person, repeat the offer,"
                  + " so that it can merge the two records.",
                  "{name} has refused {refused} members. If it already has these people, repeat the offer,"
                  + " so that it can merge their records.", refused);
    case "hq-refused":
        return n_("Headquarters has not taken {refused} member. The e-mail address may be that of a direct"
                  + " member or of an erased person.",
                  "Headquarters has not taken {refused} members. Their e-mail addresses may be those of direct"
                  + " members or of erased people.", refused);
    case "revoked":
        return _("{name} is closed and cannot take the remaining members. Choose where they go.");
    case "full":
        return _("{name} may have reached its size limit. Raise the limits on its page and offer the members"
          + " again, or choose another chapter.");
    case "unconfirmed":
        return _("Waiting for these chapters to delete their copies: {missing}. Make sure that they are online.");
    case "database":
        return _("A PostgreSQL database has not deleted its copy yet. Ask its administrator to check chapterd-pg.");
    default:
        return null;
    }
}

function drawWait(report, nameOf) {
    const link = (code) => el("a", { href: `#/chapter/${code}` }, el("bdi", {}, nameOf(code)));
    const text = textOf(report);

    if (text === null) { /* the daemon is of another version */
        return el("p", { lang: "en" }, report.waits_for);
    }
    const values = { offered: number(report.offered), refused: number(report.refused), held: number(report.held),
                     missing: new Intl.ListFormat(locale).format(report.missing.map(nameOf)) };

    return el("p", {}, text.split(/(\{(?:name|hq)\})/).map((piece) =>
        piece === "{name}" ? link(report.awaited) : piece === "{hq}" ? link("hq") : fill(piece, values)));
}

/* report is the reply to chapters.dissolve, or false if this user cannot ask for it.  act(text, open)
 * draws a button that opens a dialog. */
export function drawDissolution({ entry, members }, nodes, report, act) {
    const nameOf = (code) => nodes.find((node) => node.chapter === code)?.name ?? code;
    const isStuck = report && !report.working && members > 0 && entry.into !== null;

    return el("section", { class: "card dissolution" },
        el("div", { class: "apart" }, el("h2", {}, sayDissolution(entry, nameOf)),
           report && (report.done ? mark("good", _("Complete")) : mark("warn", _("In progress")))),
        report && (report.done
            ? el("p", {}, _("All other chapters have deleted their copies. Last step: ask the chapter's former"
              + " officers to delete its data, backups and exports from their computers."))
            : [drawWait(report, nameOf),
               figures([_("Awaiting an answer"), report.offered || null], [_("Refused"), report.refused || null],
                       [_("In transfer"), report.held || null])]),
        report?.linked > 0 && figures([_("Still on the list of headquarters"), report.linked]),
        isStuck && el("div", { class: "tools" },
            report.cause === "hq-refused" && act(_("Merge those with the same name and address"), mergeRemaining, "main"),
            act(_("Move or delete the remaining members"), placeRemaining,
                report.refused > 0 && report.cause !== "hq-refused" ? "main" : ""),
            REFUSALS.includes(report.cause) && act(_("Offer them again"), offerAgain)));
}
