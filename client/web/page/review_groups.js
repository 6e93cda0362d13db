/* SPDX-License-Identifier: MPL-2.0 */
/* review_groups.js - Show the imported rows that wait for an answer, grouped by their reason.
 *
 * One click answers a cell, a row, a group or a whole file. */
import { counted, slices } from "./bulk.js";
import { button, el, fill, fillText, replace } from "./dom.js";
import { _, n_, number } from "./language.js";
import { say, trouble } from "./message.js";
import { backLink, heading } from "./pieces.js";
import { answerButton, drawChangeCard, drawPersonCard, groupOf, listOf } from "./review_cards.js";
import { answerOf, answerReview, fetchReviews } from "./reviews.js";
import { ask, Problem } from "./server.js";
import { waitReasons } from "./wait_reasons.js";

const ROWS_FIRST = 3; /* of each group */
const ROWS_MORE = 20;
const ANSWERS_PER_REQUEST = 100;

const groupTitles = new Map([
    ["edited", _("The member was changed here after the list was imported.")], ...waitReasons,
    ["similar", _("The row resembles a member, but may be another person.")],
    ["unmatched", _("The row may be a new member, or someone who is already known.")],
]);
const order = [...groupTitles.keys()];
const rankOf = (review) => order.indexOf(groupOf(review));
const byPlace = (a, b) => rankOf(a) - rankOf(b) || (a.file ?? "").localeCompare(b.file ?? "") || a.row - b.row ||
    a.id.localeCompare(b.id);
const refusalOf = (review) => review.change ? "reject" : "skip";

function sayRefused(error) {
    if (error.isOutage) {
        throw error;
    }
    say(trouble(error));
    return [];
}

/* A row that the daemon refuses keeps waiting, and does not hold up the others. */
async function answerAll(rows, wordOf, progress) {
    const answers = [];
    let reply = {};
    let failure = null;

    for (const some of slices(rows, ANSWERS_PER_REQUEST)) {
        reply = await ask("review.answers", { answers: some.map((review) => answerOf(review, wordOf(review))), import: reply.import });
        failure = reply.refusal ? new Problem(422, reply.refusal) : failure;
        answers.push(...some.filter(({ id }) => reply.answered.includes(id)).map((review) => ({ review, word: wordOf(review) })));
        progress.replaceChildren(fillText(_("{done} of {total} done"), { done: number(answers.length), total: number(rows.length) }));
    }
    const left = rows.length - answers.length;

    say([counted(n_("{count} row was answered.", "{count} rows were answered.", answers.length), answers.length),
         left > 0 && [" ", counted(n_("{count} row was not.", "{count} rows were not.", left), left)]], trouble(failure));
    return answers;
}

class WaitingRows {
    #reviews = [];
    #shown = new Map(); /* group -> the number of rows that are drawn */
    #working = false;

    constructor(place, { member, changed = () => {}, empty = null }) {
        Object.assign(this, { place, member, changed, empty });
    }

    /* Fetch the rows again: those about one member, or else all. */
    async fetch(member = this.member) {
        const others = this.#reviews.filter((review) => member !== undefined && review.member?.id !== member);

        this.#reviews = [...others, ...await fetchReviews(false, member)].sort(byPlace);
    }

    /* send() resolves to the answers that were taken.  Draw what is left, also after a refusal. */
    async #answer(member, send) {
        const at = [...this.place.querySelectorAll(".review")].indexOf(document.activeElement.closest(".review"));

        if (this.#working) {
            return;
        }
        this.#working = true;
        try {
            const answers = await send();

            await this.fetch(member);
            const waiting = new Set(this.#reviews.map(({ id }) => id));

            this.draw();
            this.#focus(at);
            await this.changed(answers.map((answer) => ({ ...answer, finished: !waiting.has(answer.review.id) })));
        } finally {
            this.#working = false;
        }
    }

    #focus(at) {
        const cards = this.place.querySelectorAll(".review");

        (cards[Math.min(at, cards.length - 1)] ?? this.place.querySelector("h2") ?? this.place).focus();
    }

    /* offers is a list of [text, wordOf(review)]. */
    #drawOffers(rows, offers) {
        const progress = el("div", { class: "hint" });

        return [el("div", { class: "tools" }, offers.map(([text, wordOf]) => answerButton(counted(text, rows.length),
            () => this.#answer(undefined, () => answerAll(rows, wordOf, progress)), progress))), progress];
    }

    #drawFile(rows) {
        return el("div", { class: "review-file apart" },
            el("span", {}, fill(_("Was {file} the wrong list?"), { file: listOf(rows[0]) })),
            this.#drawOffers(rows, [[n_("Reject its {count} row", "Reject its {count} rows", rows.length), refusalOf]]));
    }

    #drawFiles() {
        const files = [...Map.groupBy(this.#reviews, ({ file }) => file)].filter(([file, rows]) => file && rows.length > 1);

        return files.length > 0 && this.member === undefined && el("div", { class: "card" },
            files.map(([, rows]) => this.#drawFile(rows)),
            el("p", { class: "hint" }, _("What was already imported stays. You can undo that under \"Recent changes\".")));
    }

    #drawCard(review) {
        return (review.change ? drawChangeCard : drawPersonCard)(review, (word, field) => this.#answer(review.member?.id,
            () => answerReview(review, word, field).then(() => [{ review, word }], sayRefused)));
    }

    #drawGroup([group, rows]) {
        const count = Math.min(rows.length, this.#shown.get(group) ?? ROWS_FIRST);
        const offers = rows[0].change
            ? [[_("Use the list's values for all {count}"), () => "accept"], [_("Keep the stored values for all {count}"), refusalOf]]
            : [...rows.every(({ member }) => member) ? [[_("All {count} are the same people"), () => "same"]] : [],
               [_("Add all {count} as new members"), () => "new"], [_("Skip all {count}"), refusalOf]];
        const showMore = () => {
            const at = [...this.place.querySelectorAll(".review")].indexOf(cards.at(-1));

            this.#shown.set(group, count + ROWS_MORE);
            this.draw();
            this.#focus(at + 1);
        };
        const cards = rows.slice(0, count).map((review) => this.#drawCard(review));

        return el("div", { class: "review-group" },
            el("h3", {}, groupTitles.get(group) ?? groupTitles.get("unmatched")),
            rows.length > 1 && this.#drawOffers(rows, offers), cards,
            rows.length > count && el("p", { class: "detail more" },
                el("span", {}, fill(_("Showing {count} of {total} rows."), { count: number(count), total: number(rows.length) })),
                button(_("Show more"), showMore, "quiet")));
    }

    draw() {
        const count = this.#reviews.length;

        replace(this.place, count === 0 ? this.empty : [
            el("h2", { tabindex: "-1" }, counted(n_("One row needs your answer", "{count} rows need your answer", count), count)),
            el("p", { class: "lead" }, _("Until you answer, what is stored here stays as it is.")), this.#drawFiles(),
            [...Map.groupBy(this.#reviews, groupOf)].map((group) => this.#drawGroup(group)),
        ]);
    }
}

export const drawReviewPlace = () => el("section", { class: "reviews screen-only", tabindex: "-1" });

/* Fill a place from drawReviewPlace().  The options are:
 *
 *   member   show only the rows about this member
 *   changed  is called with [{review, word, finished}] after answers; finished is false while a cell still waits
 *   empty    is shown if no row waits */
export async function drawWaitingRows(place, options) {
    const rows = new WaitingRows(place, options);

    await rows.fetch();
    rows.draw();
}

export async function showReview(main) {
    const place = drawReviewPlace();

    await drawWaitingRows(place, { empty: el("p", { class: "nobody" }, _("No row needs an answer.")) });
    replace(main, backLink("#/members", _("Members")),
            heading(_("Review of imported rows"), el("a", { href: "#/changes" }, _("Recent changes"))), place);
}
