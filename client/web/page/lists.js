/* SPDX-License-Identifier: MPL-2.0 */
/* lists.js - lists of members: a new one is dropped here, rows that may mean somebody wait for
 * an answer, and what was imported can be taken back. */
import { busy, button, el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf, fieldValue } from "./fields.js";
import { _, n_, number, time } from "./language.js";
import { say, trouble } from "./message.js";
import { drawImport } from "./import.js";
import { ask, pages } from "./server.js";
import { drawConsequences } from "./written.js";

/* --- who is who --------------------------------------------------------------------------- */

function drawPair(review) {
    const row = review.fields;
    const member = review.member ?? {};
    const fields = [...new Set([...fieldsOf(row), ...fieldsOf(member)])];
    const cell = (who, field) => el("td", {}, el("bdi", {},
        who[field] === undefined || who[field] === null ? "" : fieldValue(field, who[field])));

    return el("table", { class: "pair" },
              el("thead", {}, el("tr", {}, el("td", {}), el("th", { scope: "col" }, _("In the list")),
                                 el("th", { scope: "col" }, _("Member")))),
              el("tbody", {}, fields.map((field) => el("tr",
                  { class: member[field] && row[field] && member[field] !== row[field] && "differs" },
                  el("th", { scope: "row" }, el("bdi", {}, fieldName(field))),
                  cell(row, field), cell(member, field)))));
}

function drawReview(review, answered) {
    const problems = el("div", {});
    const name = review.fields.name ?? "";
    const answer = (text, word, look) => button(text, (event) => busy(event.target, async () => {
        try {
            const notes = drawConsequences(await ask("review.answer", { id: review.id, answer: word }));

            if (notes.length > 0) {
                say(fill(_("{name} was saved."), { name }), ...notes);
            }
            answered();
        } catch (error) {
            replace(problems, trouble(error));
        }
    }), look);

    return el("li", {},
              el("h3", {}, review.member ? fill(_("Is {name} the same person as this member?"), { name })
                                         : fill(_("Is {name} a new member?"), { name })),
              el("p", {}, review.reason),
              drawPair(review), problems,
              el("div", { class: "tools" },
                 review.member && answer(_("Yes, the same"), "same", "main"),
                 answer(review.member ? _("No, somebody new") : _("Yes, somebody new"), "new"),
                 answer(_("Leave it out"), "skip")));
}

async function drawReviews(place) {
    const reviews = [];

    for await (const page of pages("review.list")) {
        reviews.push(...page.reviews);
    }
    if (reviews.length === 0) {
        place.replaceChildren();
        return;
    }
    const title = el("h2", { tabindex: "-1" },
                     fill(n_("One row needs your answer", "{count} rows need your answer",
                             reviews.length), { count: number(reviews.length) }));

    replace(place, title,
            el("ul", { class: "reviews" }, drawReview(reviews[0], async () => {
                await drawReviews(place);
                (place.querySelector("h2") ?? place).focus();
            })));
}

/* --- what was imported -------------------------------------------------------------------- */

/* Takes an import back; an undo can be taken back, too. */
export async function undo(target) {
    let done = 0;
    const left = [];

    for await (const page of pages("import.undo", { import: target })) {
        done += page.done;
        left.push(...page.left);
    }
    say(fill(n_("The changes to one member were undone.", "The changes to {count} members were undone.", done),
             { count: number(done) }),
        left.length > 0 && el("details", {},
            el("summary", {}, fill(n_("One change was not undone", "{count} changes were"
              + " not undone", left.length),
                                   { count: number(left.length) })),
            el("ul", {}, left.slice(0, 100).map((one) => el("li", {}, el("bdi", {}, one.name ?? ""),
                ": ", one.field ? [fieldName(one.field), " "] : "", one.reason)))));
}

function drawPast(list, page, redraw) {
    const undone = list.undone_by !== null && list.undone_by !== undefined;
    const act = (text, target) => !page.readOnly && button(text, (event) => busy(event.target,
        () => undo(target).then(redraw, (error) => say(trouble(error)))));

    return el("li", {},
              el("div", {}, el("bdi", { class: "who" }, list.file || _("A list")),
                 el("span", { class: "detail" }, time(list.time))),
              el("span", { class: "detail" }, undone
                  ? _("Undone")
                  : fill(_("{added} added, {changed} changed"),
                         { added: number(list.added), changed: number(list.changed) })),
              undone ? act(_("Import it again"), list.undone_by) : act(_("Undo"), list.import));
}

async function drawPasts(place, page, redraw) {
    const { imports } = await ask("import.list");
    const lists = imports.filter((one) => one.undoes === null || one.undoes === undefined);

    replace(place, lists.length > 0 && [
        el("h2", {}, _("Imports in the last 30 days")),
        el("ul", { class: "pasts" }, lists.map((list) => drawPast(list, page, redraw))),
    ]);
}

/* --- all ---------------------------------------------------------------------------------- */

export async function showLists(main, page) {
    const list = el("section", {});
    const reviews = el("section", { tabindex: "-1" });
    const pasts = el("section", {});
    const redraw = async () => {
        await Promise.all([!page.readOnly && drawReviews(reviews), drawPasts(pasts, page, redraw)]);
    };

    await redraw();
    replace(main, el("h1", {}, _("Import a list")), list, reviews, pasts);
    drawImport(list, page, redraw);
}
