/* SPDX-License-Identifier: MPL-2.0 */
/* invitations.js - Invite a chapter with a letter to send, and list the invitations. */
import { openDialog } from "./dialog.js";
import { rowButton } from "./dialog_button.js";
import { el, fill, replace, update } from "./dom.js";
import { field, form, guardForm } from "./forms.js";
import { letterOf } from "./invitation_letter.js";
import { _, countries, time } from "./language.js";
import { drawLetter } from "./letter.js";
import { follow } from "./live.js";
import { backLink, heading, mark } from "./pieces.js";
import { regionField } from "./regions.js";
import { ask } from "./server.js";
import { actionColumn, noRows, table } from "./table.js";

const states = { waiting: ["warn", _("Awaiting approval")], open: ["good", _("Invited")],
                 expired: ["off", _("Expired")], used: ["off", _("Has joined")] };

/* write(language) makes the letter. */
async function showLetter(place, write) {
    replace(place, el("div", { class: "card letter" },
        el("h2", {}, el("label", { for: "letter" }, _("Invitation letter"))),
        el("p", {}, _("Copy the letter now, because it is shown only once. Anyone who has it can join as this"
          + " chapter, so send it privately. Attach the chapterd package if you have it.")),
        await drawLetter(write, 16)));
    place.querySelector("textarea").focus();
}

function drawState({ state, key }) {
    return [mark(...states[state] ?? ["off", state]), state === "waiting" &&
        el("div", { class: "small" }, _("Call the chapter and check that it has this key:"), " ", el("code", {}, key))];
}

function drawActions({ id, chapter, name, state }, redraw) {
    const title = name || chapter;
    const withdraw = () => openDialog({
        title: fill(_("Withdraw the invitation for {name}?"), { name: title }), confirm: _("Withdraw"), danger: true,
        content: el("p", {}, _("The letter that you sent will stop working. You can invite the chapter again.")),
        run: () => ask("invite.revoke", { invitation: id }) }).then(redraw);

    return el("span", { id },
              state === "waiting" &&
              rowButton(_("Approve"), title, () => ask("invite.approve", { invitation: id }).then(redraw)),
              rowButton(_("Withdraw"), title, withdraw, "danger"));
}

function drawInvitations(invitations, page, redraw) {
    const isPending = ({ state }) => state === "open" || state === "waiting";

    return invitations.length === 0 ? noRows(_("No chapter has been invited yet.")) : table(_("Invitations"), [
        [_("Chapter"), ({ name, chapter }) => el("bdi", {}, name || chapter)],
        [_("Code"), ({ chapter }) => chapter, "detail"],
        [_("Status"), drawState],
        [_("Valid until"), (one) => isPending(one) && time(one.expires), "detail",
         (one) => isPending(one) ? one.expires.slice(0, 10) : null],
        !page.readOnly && actionColumn((one) => isPending(one) && drawActions(one, redraw)),
    ], invitations);
}

export async function showInvitations(main, page) {
    const letter = el("div", {});
    const list = el("section", { class: "invited" });
    const place = ({ state }) => Object.keys(states).indexOf(state);
    const redraw = async () => {
        const { invitations } = await ask("invite.list");

        invitations.sort((a, b) => place(a) - place(b) || b.expires.localeCompare(a.expires));
        update(list, el("h2", {}, _("Invited chapters")), drawInvitations(invitations, page, redraw));
    };
    const invite = async (given) => {
        const invitation = await ask("invite", { ...given, chapter: given.chapter?.toLowerCase(),
                                                 approve: "approve" in given });

        await showLetter(letter, (code) => letterOf(code, page.name, given.name ?? given.chapter, invitation));
        await redraw();
    };
    const [{ chapters }] = await Promise.all([ask("chapters.list"), follow(list, page, redraw)]);

    replace(main, backLink("#/chapters", _("Chapters")), heading(_("Invitations")), !page.readOnly && guardForm(form([
        field("name", _("Chapter name"), { required: true, dir: "auto" }),
        field("chapter", _("Code"), { required: true, maxlength: 15, pattern: "[A-Za-z][A-Za-z0-9\\-]*",
                                      hint: _("Such as fr or lyon. It cannot be changed later.") }),
        field("country", _("Country"), {}, [["", ""], ...countries()]),
        regionField(chapters),
        field("type", _("Type"), {}, [["", _("Chapter")], ["group", _("Interest group")]]),
        el("label", { class: "choice wide" }, el("input", { type: "checkbox", name: "approve" }),
           _("Require my approval before the chapter joins")),
    ], _("Invite a chapter"), invite), page.signal), letter, list);
}
