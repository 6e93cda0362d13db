/* SPDX-License-Identifier: MPL-2.0 */
/* review_cards.js - Draw one entry of review.list, with a button for each answer.
 *
 * The caller's answer(word, field) sends the answer.  If that fails, the card shows the error. */
import { busy, button, el, fill, fillText, replace } from "./dom.js";
import { fieldName, fieldsOf, fieldValue, textOf, withEnd } from "./fields.js";
import { _, number, time } from "./language.js";
import { drawValue } from "./member_fields.js";
import { authorOf, fileOf, importTitle } from "./member_history.js";
import { trouble } from "./message.js";
import { sayWhyWaits } from "./wait_reasons.js";

export const isApplicant = (review) => !review.change && review.fields.hq_link !== undefined;
export const nameOf = (review) => (review.change ? review.member?.name : review.fields.name) ?? _("(no name)");
/* A value that was stored after the row began to wait is not overwritten along with the row's usual group. */
export const groupOf = ({ group, cells }) => cells?.some(({ edited }) => edited) ? "edited" : group;
export const listOf = ({ file }) => fileOf({ who: file, file });

/* An answer moves the next question under the pointer, so the second half of a double click is dropped. */
export const answerButton = (text, work, problems) => button(text, (event) => event.detail < 2 &&
    busy(event.currentTarget, work).catch((error) => replace(problems, trouble(error))));

const sayOrigin = (review) => review.file && [
    el("bdi", {}, listOf(review)), review.row && [" · ", fill(_("Row {line}"), { line: number(review.row) })]];

/* --- who the person is --- */

function drawPair({ fields: row, member: stored }) {
    const member = stored && withEnd(stored);
    const sides = [[row.hq_link ? _("Applicant") : _("In the file"), withEnd(row)], member && [_("Existing member"), member]].filter(Boolean);
    /* Headquarters does not always take the member's class for an applicant who has none. */
    const differs = (field) => new Set(sides.map(([, who]) => textOf(who, field))
        .filter((text) => text || (row.hq_link && field === "member_class"))).size > 1;
    const drawRow = (field) => el("tr", { class: differs(field) ? "differs" : null },
        el("th", { scope: "row" }, el("bdi", {}, fieldName(field))),
        sides.map(([, who]) => el("td", {}, el("bdi", {}, fieldValue(field, textOf(who, field))))));

    return el("table", { class: "pair" },
        el("thead", {}, el("tr", {}, el("td", {}), sides.map(([title]) => el("th", { scope: "col" }, title)))),
        el("tbody", {}, fieldsOf({ ...member, ...withEnd(row) }).filter((field) => !row.hq_link || field !== "status").map(drawRow)));
}

export function drawPersonCard(review, answer) {
    const applies = isApplicant(review);
    const problems = el("div", {});
    const offer = (text, word) => answerButton(text, () => answer(word), problems);

    return el("div", { class: "card question review", tabindex: "-1" },
        el(applies ? "h3" : "h4", {}, fill(review.member ? _("Is {name} the same person as this member?")
                                                        : _("Is {name} a new member?"), { name: nameOf(review) })),
        el("p", { class: "detail sentence" }, applies
            ? _("This person joined at headquarters and applies to your chapter. A member already has the same name or e-mail address.")
            : review.reason),
        !applies && review.file && el("p", { class: "hint" }, sayOrigin(review)), drawPair(review), problems,
        el("div", { class: "tools" },
           review.member && offer(_("Same person: update the member"), "same"),
           offer(applies ? _("Another person: keep the applicant") : _("Add as a new member"), "new"),
           !applies && offer(_("Skip this row"), "skip")));
}

/* --- which value is right --- */

const sayWriter = (writer) => writer && [
    writer.import ? importTitle(writer) : fill(_("Edited {by}"), { by: el("span", {}, authorOf(writer)).textContent }),
    el("time", { datetime: writer.time }, time(writer.time))];

function drawCell(review, cell, answer, problems) {
    const { field, reason, listed, stored, stored_by: writer } = cell;
    const drawSide = (title, value, origin, text, word) => {
        const control = answerButton(text, () => answer(word, field), problems);

        control.ariaLabel = fillText(_("{answer}: {value} ({field} of {name})"), {
            answer: text, value: drawValue(field, value).textContent, field: fieldName(field), name: nameOf(review) });
        return el("div", { class: `side ${word}` }, el("span", { class: "small" }, title), drawValue(field, value),
                  el("span", { class: "small origin" }, origin), control);
    };

    return el("div", { class: "cell" },
        el("p", {}, el("bdi", { class: "who" }, fieldName(field)),
           reason !== groupOf(review) && el("span", { class: "hint" }, sayWhyWaits(reason))),
        drawSide(_("In the list"), listed, sayOrigin(review), _("Use this"), "accept"),
        drawSide(_("Stored here"), stored, sayWriter(writer), _("Keep this"), "reject"));
}

export function drawChangeCard(review, answer) {
    const problems = el("div", {});
    const name = el("bdi", {}, nameOf(review));

    return el("div", { class: "card question review", tabindex: "-1" },
        el("h4", {}, review.member ? el("a", { href: `#/member/${review.member.id}` }, name) : name),
        review.cells.map((cell) => drawCell(review, cell, answer, problems)), problems,
        review.cells.length > 1 && el("div", { class: "tools" },
            answerButton(_("Use this row's values"), () => answer("accept"), problems),
            answerButton(_("Keep this member's values"), () => answer("reject"), problems)));
}
