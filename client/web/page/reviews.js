/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.js - Ask, one row at a time, whether an imported row or an applicant is an existing member. */
import { busy, button, el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf, fieldValue, textOf, withEnd } from "./fields.js";
import { _, n_, number } from "./language.js";
import { say, trouble } from "./message.js";
import { ask, pages } from "./server.js";
import { drawConsequences } from "./written.js";

const isApplicant = (review) => review.fields.hq_link !== undefined;

function drawPair({ fields: row, member: stored }) {
    const member = stored && withEnd(stored);
    const sides = [[row.hq_link ? _("Applicant") : _("In the file"), row], member && [_("Existing member"), member]].filter(Boolean);
    /* Headquarters does not always take the member's class for an applicant who has none. */
    const differs = (field) => new Set(sides.map(([, who]) => textOf(who, field))
        .filter((text) => text || (row.hq_link && field === "member_class"))).size > 1;
    const drawRow = (field) => el("tr", { class: differs(field) ? "differs" : null },
        el("th", { scope: "row" }, el("bdi", {}, fieldName(field))),
        sides.map(([, who]) => el("td", {}, el("bdi", {}, fieldValue(field, textOf(who, field))))));

    return el("table", { class: "pair" },
        el("thead", {}, el("tr", {}, el("td", {}), sides.map(([title]) => el("th", { scope: "col" }, title)))),
        el("tbody", {}, fieldsOf({ ...member, ...row }).filter((field) => !row.hq_link || field !== "status").map(drawRow)));
}

export function drawReview(review, answered) {
    const applies = isApplicant(review);
    const problems = el("div", {});
    const name = review.fields.name ?? "";
    const answer = (text, word) => button(text, (event) => busy(event.target, async () => {
        const notes = drawConsequences(await ask("review.answer", { id: review.id, answer: word }));

        if (notes.length > 0) {
            say(fill(_("{name} was saved."), { name }), ...notes);
        }
        await answered(word === "same" ? review.member.id : review.id);
    }).catch((error) => replace(problems, trouble(error))));

    return el("div", { class: "card question review" },
        el("h3", {}, fill(review.member ? _("Is {name} the same person as this member?")
                                        : _("Is {name} a new member?"), { name })),
        el("p", { class: "detail sentence" }, applies
            ? _("This person joined at headquarters and applies to your chapter. A member already has the same name or e-mail address.")
            : review.reason), drawPair(review), problems,
        el("div", { class: "tools" },
           review.member && answer(_("Same person: update the member"), "same"),
           answer(applies ? _("Another person: keep the applicant") : _("Add as a new member"), "new"),
           !applies && answer(_("Skip this row"), "skip")));
}

/* Fetch the questions about applicants, or else those about imported rows. */
export async function fetchReviews(applicants) {
    const reviews = [];

    for await (const page of pages("review.list")) {
        reviews.push(...page.reviews.filter((review) => isApplicant(review) === applicants));
    }
    return reviews;
}

/* changed() is called after each answer. */
export async function drawReviews(place, changed, applicants = false) {
    const reviews = await fetchReviews(applicants);
    const title = applicants ? n_("{count} applicant may already be a member", "{count} applicants may already be members", reviews.length)
                             : n_("One row needs your answer", "{count} rows need your answer", reviews.length);

    replace(place, reviews.length > 0 && [
        el("h2", { tabindex: "-1" }, fill(title, { count: number(reviews.length) })),
        drawReview(reviews[0], async () => {
            await Promise.all([drawReviews(place, changed, applicants), changed()]);
            (place.querySelector("h2") ?? place).focus();
        }),
    ]);
}
