/* SPDX-License-Identifier: MPL-2.0 */
/* handover.js - Show the checklist for handing over to a successor, as it applies to this user and computer. */
import { el, replace } from "./dom.js";
import { _ } from "./language.js";
import { guideLink } from "./pieces.js";
import { ask } from "./server.js";

const sayWayIn = (isLocal) => !isLocal ? _("Send the link privately. It works on any computer.") : [
    _("The link works only on this computer, so hand over the computer and its password too. There, your successor"
      + " can also choose \"Members (chapterd)\" in the application menu, which needs no link."), " ",
    guideLink(_("If your successor uses another computer, move chapterd there."), "terminal",
              "move-chapterd-to-another-computer")];

const sayWayOut = (page, isLocal) => [
    page.who !== "" ? _("Click \"Revoke\" beside your own name under \"Personal links\".")
        : _("You have no personal link to revoke, because you opened the address that chapterd shows when these"
          + " pages are started. That address stops working when they are stopped, or when their computer restarts."),
    " ", isLocal && _("Ask your successor to change this computer's password, because anyone who can log in can"
      + " get a new link.")];

async function drawHandover(place, page) {
    const [{ local_only: isLocal }, { encrypted }] = await Promise.all([ask("page"), ask("backup.place")]);
    const step = (title, ...text) => el("li", {}, el("strong", {}, title), el("p", {}, text));

    replace(place, el("div", { class: "card" }, el("ol", { class: "checklist" },
        step(_("Give your successor access"),
             _("Click \"Invite a colleague\" and choose \"Full access\"."), " ", sayWayIn(isLocal)),
        step(_("Let your successor sign in"), _("Keep your own access until they can see the member list.")),
        step(_("Record the change"), _("Under \"Officers\", end your term and add your successor.")),
        step(_("Pass on the backups"),
             !encrypted && [_("First have a backup key created, as \"Keep a copy somewhere else\" explains."), " "],
             _("Click \"Download backup\". Give your successor that file and the paper with the backup key, because"
               + " together they restore everything on any computer. Delete your own backups, exports and"
               + " spreadsheets."), " ",
             page.isHq && [_("Hand over the recovery key too."), " "],
             guideLink(_("How backups work"), "guide", "make-a-backup")),
        step(_("End your own access"), sayWayOut(page, isLocal))),
    el("p", {}, guideLink(_("Read these steps in the guide"), "guide", "hand-over-to-a-successor"))));
}

/* A section of settings.js. */
export const handoverSection =
    ["handover", _("Handover"), _("Follow these steps when someone else takes over the member list."), drawHandover];
