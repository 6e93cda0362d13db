/* SPDX-License-Identifier: MPL-2.0 */
/* transfers.js - Show the incoming, outgoing and finished transfers, and answer them. */
import { drawChoice, drawMerge } from "./action_merge.js";
import { counted, drawFailures, drawNote } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill, replace, update } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { _, n_, time } from "./language.js";
import { follow } from "./live.js";
import { action, say, trouble } from "./message.js";
import { backLink, heading } from "./pieces.js";
import { ask, chapterNames, pages } from "./server.js";
import { drawConsequences } from "./written.js";

const PAGE_ROWS = 25;

/* --- answers --- */

/* Suggest merging the person with the member who has their e-mail address. */
async function acceptKnown(id, name, reason) {
    const preview = await ask("members.merge_preview", { id }).catch((error) => error);
    const possible = !(preview instanceof Error);
    const outcome = await openDialog({
        title: fill(_("Is {name} the same person as this member?"), { name }),
        content: [el("p", {}, reason),
                  possible ? [drawMerge(preview, [[_("Existing member"), preview.keep], [_("In the transfer"), preview.other]]),
                              drawChoice("answer", "merge", _("Same person: merge the records"), true)] : trouble(preview),
                  drawChoice("answer", "accept", _("Add as a new member"), !possible)],
        confirm: _("Accept"),
        run: ({ answer }) => ask("transfers.answer", { id, answer, confirm: answer === "accept" }),
    });

    return outcome?.result;
}

async function accept({ id }, name) {
    const send = (confirm) => ask("transfers.answer", { id, answer: "accept", confirm });

    try {
        return await send(false);
    } catch (error) {
        if (error.cause === "email-taken") {
            return acceptKnown(id, name, error.message);
        }
        if (error.cause !== "matches-erased") {
            throw error;
        }
        return (await openDialog({ title: fill(_("Accept {name} anyway?"), { name }), content: el("p", {}, error.message),
                                   confirm: _("Accept anyway"), run: () => send(true) }))?.result;
    }
}

function drawAnswers(move, name, redraw) {
    const control = (text, work, said) => {
        const drawn = action(text, async () => {
            const result = await work();

            if (result) {
                say(fill(said, { name }), drawConsequences(result));
            }
            await redraw();
        });

        drawn.setAttribute("aria-describedby", `name-${move.id}`);
        return drawn;
    };
    const answer = (word) => () => ask("transfers.answer", { id: move.id, answer: word });

    return el("span", { class: "answers" },
        move.waits && [control(_("Accept"), () => accept(move, name), _("The transfer of {name} was accepted.")),
                       control(_("Refuse"), answer("refuse"), _("The transfer of {name} was refused."))],
        !move.incoming && !move.for && ["offered", "refused"].includes(move.state) &&
            control(move.state === "offered" ? _("Withdraw request") : _("Dismiss"), answer("withdraw"),
                    _("The transfer of {name} was withdrawn.")));
}

async function acceptAll(chapter, answer = "accept") {
    const skipped = [];
    const warnings = new Map();
    let accepted = 0;
    let behind = false;

    for await (const result of pages("transfers.answer_all", { answer, chapter })) {
        accepted += result.answered;
        behind ||= result.behind;
        skipped.push(...result.skipped);
        result.warnings?.forEach((warning) => warnings.set(warning.code, warning));
    }
    say(counted(n_("{count} transfer was accepted.", "{count} transfers were accepted.", accepted), accepted),
        answer === "accept" && skipped.some(({ cause }) => cause === "email-taken") &&
            action(_("Merge those with the same name and address"), () => acceptAll(chapter, "merge")),
        drawFailures(skipped, false), skipped.length > 0 && drawNote(_("Answer the remaining transfers one by one.")),
        drawConsequences({ warnings: [...warnings.values()] }),
        behind && drawNote(_("More requests from that chapter may still be on their way.")));
}

/* --- lists --- */

function stateOf({ state, incoming, waits }) {
    if (waits) {
        return _("From {from}");
    }
    return {
        offered: _("Waiting for {to} to answer"),
        refused: incoming ? _("From {from}, refused") : _("Refused by {to}. The member stays in your chapter."),
        taken: _("Accepted, moving from {from} to {to}"),
        released: _("Accepted, moving from {from} to {to}"),
        arrived: _("Accepted, moving from {from} to {to}"),
        withdrawn: _("Withdrawn"),
        twice: _("Now a member of both {from} and {to}. One of the two chapters must remove the member."),
    }[state];
}

function drawMove(move, { page, nameOf, redraw }) {
    const name = move.name || _("A member");
    const details = ["email", "joined", "expires"].filter((key) => move.fields[key]).map(
        (key) => [" · ", key !== "email" && [fieldName(key), " "], el("bdi", {}, fieldValue(key, move.fields[key]))]);

    return el("li", { id: move.id },
              el("div", {}, el("strong", { id: `name-${move.id}` }, el("bdi", {}, name)),
                 el("span", { class: "detail" },
                    fill(stateOf(move), { from: nameOf(move.for ?? move.from), to: nameOf(move.to) }), details)),
              !page.readOnly && drawAnswers(move, name, redraw));
}

function drawFinished({ incoming, chapter, member, name, time: when }, { nameOf }) {
    const text = el("bdi", {}, name ?? _("A member"));

    return el("li", {},
              el("div", {}, el("strong", {}, incoming && name ? el("a", { href: `#/member/${member}` }, text) : text),
                 el("span", { class: "detail" }, fill(incoming ? _("Arrived from {chapter}") : _("Moved to {chapter}"),
                                                      { chapter: nameOf(chapter) }))),
              el("span", { class: "detail" }, time(when)));
}

/* Fetch the first list.wanted rows of a list. */
async function fetchRows({ command, filter, wanted }) {
    const rows = [];
    let answer = {};

    do {
        answer = await ask(command, { ...filter, limit: wanted - rows.length, cursor: answer.cursor });
        rows.push(...answer.transfers);
    } while (answer.cursor && rows.length < wanted);
    return { rows, more: Boolean(answer.cursor) };
}

function drawList(list, { rows, more }, view, tools) {
    const showMore = () => {
        list.wanted += 4 * PAGE_ROWS;
        return view.redraw();
    };

    return el("section", { id: list.id },
              el("div", { class: "heading" }, el("h2", {}, list.title), tools && el("div", { class: "tools" }, tools)),
              rows.length === 0 ? el("p", { class: "detail" }, list.empty)
                  : el("ul", { class: "pasts" }, rows.map((row) => list.draw(row, view))),
              more && el("div", { class: "tools" }, action(_("Show more"), showMore)));
}

const drawAcceptAll = (waiting, { page, nameOf, redraw }) => !page.readOnly &&
    waiting.filter(({ count }) => count > 1).map(({ chapter, count }, at) => action(
        el("span", {}, counted(_("Accept all {count} from {chapter}"), count, { chapter: nameOf(chapter) })),
        () => acceptAll(chapter).finally(redraw), at === 0 ? "main" : ""));

export async function showTransfers(main, page) {
    const lists = [
        { id: "incoming", title: _("Incoming"), empty: _("No chapter is asking you to accept a member."),
          command: "transfers.list", filter: { to: page.chapter }, draw: drawMove },
        { id: "outgoing", title: _("Outgoing"), empty: _("To transfer members, select them in the member list and choose \"Transfer\"."),
          command: "transfers.list", filter: { chapter: page.chapter }, draw: drawMove },
        { id: "finished", title: _("Recently completed"), empty: _("No transfer was completed recently."),
          command: "transfers.finished", draw: drawFinished },
    ].map((list) => ({ ...list, wanted: PAGE_ROWS }));
    const place = el("div", { class: "transfers" });
    let drawn = null; /* the counts for which the lists were fetched */
    let newest = 0;

    /* The lists can be long, so they are fetched again only when the counts have changed. */
    async function look(always = false) {
        const counts = await ask("transfers.count");

        if (!always && JSON.stringify(counts) === drawn) {
            return;
        }
        const turn = ++newest;
        const [nameOf, ...fetched] = await Promise.all([chapterNames(), ...lists.map(fetchRows)]);
        const view = { page, nameOf, redraw: () => look(true) };

        if (turn === newest) {
            drawn = JSON.stringify(counts);
            update(place, lists.map((list, at) =>
                drawList(list, fetched[at], view, at === 0 && drawAcceptAll(counts.waiting, view))));
        }
    }

    replace(main, backLink("#/members", _("Members")), heading(_("Transfers")), place);
    await follow(place, page, look);
}
