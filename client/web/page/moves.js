/* SPDX-License-Identifier: MPL-2.0 */
/* moves.js - members who move to another chapter: the offer, and its answer. */
import { el, fill, update } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { _ } from "./language.js";
import { action, say } from "./message.js";
import { field, form } from "./pieces.js";
import { ask, chapterNames } from "./server.js";
import { drawConsequences } from "./written.js";

function sentenceOf({ state, incoming, waits }) {
    if (waits) {
        return _("{from} asks to transfer {name} to this chapter.");
    }
    return {
        offered: _("{to} has not yet answered the request to transfer {name}."),
        refused: !incoming && _("{to} refused the transfer of {name}."),
        taken: _("{name} is being transferred from {from} to {to}."),
        released: _("{name} is being transferred from {from} to {to}."),
        twice: _("{name} is a member of both {from} and {to}. One of the two chapters must remove the member."),
    }[state];
}

function drawMove(move, page, nameOf, redraw) {
    const name = move.name || _("A member");
    const answer = (text, word, look) => !page.readOnly && action(text, async () => {
        const result = await ask("transfers.answer", { id: move.id, answer: word });

        say(fill(_("Your answer about {name} is being sent."), { name }), ...drawConsequences(result));
        await redraw();
    }, look);

    return el("li", { id: move.id },
              el("div", {},
                 el("span", {}, fill(sentenceOf(move), { name, from: nameOf(move.from), to: nameOf(move.to) })),
                 ["email", "joined", "expires"].filter((key) => move.fields[key]).map(
                     (key) => el("span", { class: "detail" }, fieldName(key), " ",
                                 el("bdi", {}, fieldValue(key, move.fields[key]))))),
              move.waits && [answer(_("Accept"), "accept", "main"), answer(_("Refuse"), "refuse")],
              !move.incoming && ["offered", "refused"].includes(move.state) &&
                  answer(_("Withdraw"), "withdraw"));
}

export async function drawMoves(place, page) {
    const moves = (await ask("transfers.list")).transfers.filter(sentenceOf);
    const nameOf = moves.length > 0 && await chapterNames();

    update(place, moves.length > 0 && [
        el("h2", {}, _("Transfers")),
        el("ul", { class: "pasts moves" },
           moves.map((move) => drawMove(move, page, nameOf, () => drawMoves(place, page))))]);
}

export function drawOffer(member, chapters) {
    const others = chapters.filter(({ chapter, state }) => chapter !== member.chapter && state === "enrolled")
        .map(({ chapter, name }) => [chapter, name || chapter]).sort((a, b) => a[1].localeCompare(b[1]));

    return others.length > 0 && el("details", {}, el("summary", {}, _("Transfer to another chapter")),
        el("p", {}, _("The other chapter receives the member's details. The member stays in your"
          + " chapter until the other chapter accepts.")),
        form(field("to", _("Chapter"), { required: true }, [["", ""], ...others]), _("Ask that chapter"),
             async ({ to }) => {
                 await ask("members.transfer", { id: member.id, to });
                 location.hash = "#/members";
             }));
}
