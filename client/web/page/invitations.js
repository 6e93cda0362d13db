/* SPDX-License-Identifier: MPL-2.0 */
/* invitations.js - a new chapter: its token with the three steps, as a text to send; who was invited. */
import { el, fill, replace, update } from "./dom.js";
import { field, form } from "./forms.js";
import { _, countries, date, time } from "./language.js";
import { follow } from "./live.js";
import { action, say } from "./message.js";
import { mark } from "./pieces.js";
import { ask } from "./server.js";

const states = { waiting: ["warn", _("Awaiting approval")], open: ["good", _("Open")],
                 expired: ["off", _("Expired")], used: ["off", _("Has joined")] };

function letterOf(page, name, { token, expires }) {
    const values = { federation: page.name, name, /* its reader may live in another zone */
                     time: `${date(expires.slice(0, 10))}, ${expires.slice(11, 16)} UTC` };

    return [
        _("{federation} invites {name} to join. This invitation can be used once and expires on {time}.")
            .replace(/\{(\w+)\}/g, (whole, key) => values[key]),
        `1. ${_("Install the package on a computer that stays on:")}\nsudo apt install ./chapterd_*.deb`,
        `2. ${_("Join the federation:")}\nsudo chapterd join ${token}`,
        `3. ${_("Open the web UI and import your list of members:")}\nsudo chapterctl web`,
    ].join("\n\n");
}

function drawLetter(place, letter) {
    const text = el("textarea", { id: "letter", readonly: true, rows: 13 }, letter);

    replace(place, el("div", { class: "card" },
        el("label", { for: "letter" }, _("Send this text through a channel that you both trust. It will"
          + " not be shown again.")),
        text,
        el("div", { class: "tools" }, action(_("Copy"), async () => {
            text.select(); /* for Ctrl-C, where the browser keeps its clipboard to itself */
            await navigator.clipboard.writeText(letter);
            say(_("Copied."));
        }, "main"))));
    text.focus();
}

function drawInvitation({ id, chapter, name, state, expires, key }, page, redraw) {
    const act = (text, command, look) => !page.readOnly &&
        action(text, () => ask(command, { invitation: id }).then(redraw), look);

    return el("li", { id },
              el("div", {}, el("span", { class: "who" }, el("bdi", {}, name || chapter)),
                 state === "open" && el("span", { class: "detail" },
                                        fill(_("Valid until {time}"), { time: time(expires) })),
                 state === "waiting" && el("span", { class: "detail" },
                     _("Call the chapter and check that it has this key:"), " ", el("code", {}, key))),
              mark(...states[state] ?? ["off", state]),
              state === "waiting" && act(_("Approve"), "invite.approve", "main"),
              ["open", "waiting"].includes(state) && act(_("Revoke"), "invite.revoke"));
}

export async function showInvitations(main, page) {
    const letter = el("div", {});
    const list = el("section", {});
    const place = ({ state }) => Object.keys(states).indexOf(state);
    const redraw = async () => {
        const { invitations } = await ask("invite.list");

        invitations.sort((a, b) => place(a) - place(b) || b.expires.localeCompare(a.expires));
        update(list, el("h2", {}, _("Invited chapters")),
               invitations.length === 0 ? el("p", { class: "detail" }, _("Nothing yet."))
                   : el("ul", { class: "pasts" }, invitations.map((one) => drawInvitation(one, page, redraw))));
    };

    await follow(list, page, redraw);
    replace(main, el("h1", {}, _("Invitations")), !page.readOnly && form([
        field("name", _("Name of the chapter"), { required: true, dir: "auto" }),
        field("chapter", _("Short code, such as fr"), { required: true, maxlength: 15 }),
        field("country", _("Country"), {}, [["", ""], ...countries()]),
        field("region", _("Region"), { dir: "auto" }),
        field("type", _("Type"), {}, [["", _("Chapter")], ["group", _("Interest group")]]),
        el("label", { class: "choice wide" }, el("input", { type: "checkbox", name: "approve" }),
           _("Require my approval before the chapter joins")),
    ], _("Invite a chapter"), async (given) => {
        drawLetter(letter, letterOf(page, given.name, await ask("invite", {
            ...given, chapter: given.chapter?.toLowerCase(), approve: "approve" in given })));
        await redraw();
    }), letter, list);
}
