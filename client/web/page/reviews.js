/* SPDX-License-Identifier: MPL-2.0 */
/* reviews.js - Fetch and answer reviews, and ask whether an applicant is an existing member. */
import { el, fill, replace } from "./dom.js";
import { _, n_, number } from "./language.js";
import { say } from "./message.js";
import { drawPersonCard, isApplicant, nameOf } from "./review_cards.js";
import { ask, pages } from "./server.js";
import { drawConsequences } from "./written.js";

/* Fetch the questions about applicants, or else those about imported rows.  member is optional. */
export async function fetchReviews(applicants, member) {
    const reviews = [];

    for await (const page of pages("review.list", { member })) {
        reviews.push(...page.reviews.filter((review) => isApplicant(review) === applicants));
    }
    return reviews;
}

/* Return the arguments of review.answer.  The daemon refuses them if a cell is no longer as it was shown. */
export const answerOf = ({ id, cells }, word) =>
    ({ id, answer: word, cells: cells?.map(({ field, listed, stored }) => ({ field, listed, stored })) });

/* Send an answer, and tell the user what else has followed from it.  field is optional. */
export async function answerReview(review, word, field) {
    const notes = drawConsequences(await ask("review.answer", { ...answerOf(review, word), field }));

    if (notes.length > 0) {
        say(fill(_("{name} was saved."), { name: nameOf(review) }), ...notes);
    }
}

/* answered() receives the id of the record that remains. */
export const drawApplicant = (review, answered) => drawPersonCard(review, async (word) => {
    await answerReview(review, word);
    await answered(word === "same" ? review.member.id : review.id);
});

/* Ask about one applicant at a time.  changed() is called after each answer. */
export async function drawApplicants(place, changed) {
    const reviews = await fetchReviews(true);
    const title = n_("{count} applicant may already be a member", "{count} applicants may already be members", reviews.length);

    replace(place, reviews.length > 0 && [
        el("h2", { tabindex: "-1" }, fill(title, { count: number(reviews.length) })),
        drawApplicant(reviews[0], async () => {
            await Promise.all([drawApplicants(place, changed), changed()]);
            (place.querySelector("h2") ?? place).focus();
        }),
    ]);
}
