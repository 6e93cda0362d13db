/* SPDX-License-Identifier: MPL-2.0 */
/* moves.js - members who move to another chapter: the offer, and its answer. */
import { el, fill, update } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { field, form } from "./forms.js";
import { _, n_, number } from "./language.js";
import { action, say, trouble } from "./message.js";
import { ask, chapterNames, pages } from "./server.js";
import { drawConsequences } from "./written.js";

const MOVES_SHOWN = 50;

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
                 el("span", {}, fill(sentenceOf(move), { name, from: nameOf(move.for ?? move.from), to: nameOf(move.to) })),
                 ["email", "joined", "expires"].filter((key) => move.fields[key]).map(
                     (key) => el("span", { class: "detail" }, fieldName(key), " ",
                                 el("bdi", {}, fieldValue(key, move.fields[key]))))),
              move.waits && [answer(_("Accept"), "accept", "main"), answer(_("Refuse"), "refuse")],
              !move.incoming && ["offered", "refused"].includes(move.state) &&
                  answer(_("Withdraw"), "withdraw"));
}

async function acceptAll(chapter) {
    let accepted = 0;
    let skipped = 0;

    for await (const result of pages("transfers.answer_all", { answer: "accept", chapter })) {
        accepted += result.answered;
        skipped += result.skipped.length;
    }
    say(fill(n_("One transfer was accepted.", "{count} transfers were accepted.", accepted),
             { count: number(accepted) }),
        ...skipped === 0 ? [] : [el("p", { class: "note" }, fill(
            n_("One transfer was skipped. Click its \"Accept\" button to see why.",
               "{count} transfers were skipped. Click the \"Accept\" button of each to see why.", skipped),
            { count: number(skipped) }))]);
}

/* One button for each chapter that has several offers waiting. */
function drawAcceptAll(moves, nameOf, redraw) {
    const senders = moves.filter((move) => move.waits).map((move) => move.for ?? move.from);

    return [...new Set(senders.filter((code, at) => senders.indexOf(code) !== at))].map(
        (code) => el("p", {}, action(fill(_("Accept all from {from}"), { from: nameOf(code) }), async () => {
            await acceptAll(code);
            await redraw();
        }, "main")));
}

export async function drawMoves(place, page) {
    const { transfers, more } = await ask("transfers.list", { limit: MOVES_SHOWN });
    const moves = transfers.filter(sentenceOf);
    const nameOf = moves.length > 0 && await chapterNames();
    const redraw = () => drawMoves(place, page);

    update(place, (moves.length > 0 || more) && [
        el("h2", {}, _("Transfers")),
        !page.readOnly && drawAcceptAll(moves, nameOf, redraw),
        el("ul", { class: "pasts moves" }, moves.map((move) => drawMove(move, page, nameOf, redraw))),
        more && el("p", { class: "note" }, _("There are more transfers. To list them all, run:"), " ",
                   el("code", {}, "chapterctl members transfers"))]);
}

/* Name the fields that nobody outside this chapter has seen, and let each be left out. */
async function drawPrivateFields(place, member) {
    const { fields } = await ask("transfers.preview", { id: member.id });

    update(place, fields.filter(({ tier, sent, needed }) => tier === "chapter" && sent && !needed).map(
        ({ field: name }) => el("p", {}, el("label", {},
            el("input", { type: "checkbox", name: `without:${name}` }), " ",
            fill(_("Leave out the private field \"{field}\""), { field: fieldName(name) })))));
}

async function drawEffects(place, member, to) {
    const { effects = [] } = to === "" ? {} : await ask("transfers.preview", { id: member.id, to });
    const texts = {
        to_group: _("That is an interest group. The member leaves your chapter, and no longer counts"
          + " for the totals, dues or elections."),
        from_group: _("That is a chapter. If the member also belongs to another chapter, they will"
          + " pay and vote twice."),
        preset_ends: _("That chapter does not use the privacy preset, so all chapters may see the"
          + " member's country and dates."),
    };

    update(place, effects.map((effect) => el("p", { class: "note" }, el("strong", {}, texts[effect]))));
}

export function drawOffer(member, chapters) {
    const others = chapters.filter(({ chapter, state }) => chapter !== member.chapter && state === "enrolled")
        .map(({ chapter, name }) => [chapter, name || chapter]).sort((a, b) => a[1].localeCompare(b[1]));
    const choices = el("div", {});
    const effects = el("div", { role: "status" });
    const onchange = (event) =>
        drawEffects(effects, member, event.target.value).catch((error) => update(effects, trouble(error)));
    const ontoggle = (event) => event.target.open &&
        drawPrivateFields(choices, member).catch((error) => update(choices, trouble(error)));

    return others.length > 0 && el("details", { ontoggle }, el("summary", {}, _("Transfer to another chapter")),
        el("p", {}, _("The other chapter receives the member's details. The member stays in your"
          + " chapter until the other chapter accepts.")),
        form([field("to", _("Chapter"), { required: true, onchange }, [["", ""], ...others]), effects, choices],
             _("Ask that chapter"),
             async ({ to, ...checked }) => {
                 const without = Object.keys(checked).map((key) => key.slice("without:".length));

                 await ask("members.transfer", { id: member.id, to, without });
                 location.hash = "#/members";
             }));
}

/* Resolve to a one-line notice with a link if any transfer is unfinished, and else to null. */
export async function drawWaitingTransfers() {
    const { waiting, offered, refused, twice } = await ask("transfers.count");
    const incoming = waiting.reduce((sum, { count }) => sum + count, 0);
    const sentences = [
        [twice, n_("{count} member is in two chapters after a transfer.", "{count} members are in two chapters after a transfer.", twice)],
        [incoming, n_("{count} transfer is waiting for your answer.", "{count} transfers are waiting for your answer.", incoming)],
        [refused, n_("{count} transfer was refused.", "{count} transfers were refused.", refused)],
        [offered, n_("{count} transfer is waiting for another chapter.", "{count} transfers are waiting for other chapters.", offered)],
    ].filter(([count]) => count > 0).map(([count, text]) => [fill(text, { count: number(count) }), " "]);

    return sentences.length === 0 ? null
        : el("p", { class: "waiting-transfers screen-only" }, sentences, el("a", { href: "#/transfers" }, _("View transfers")));
}
