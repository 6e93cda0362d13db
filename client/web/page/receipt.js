/* SPDX-License-Identifier: MPL-2.0 */
/* receipt.js - Show what an import has done, and keep its figures current while its rows are reviewed. */
import { button, el, fill, replace } from "./dom.js";
import { _ } from "./language.js";
import { askComplete } from "./table_requests.js";
import { drawOutcome, drawRejected, drawSums, drawWaiting } from "./understood.js";

const countOf = { new: "added", same: "changed", skip: "skipped" };

async function askOutcome(page, { classes }) {
    const count = async (filter) => (await askComplete(
        "members.find", { chapter: page.chapter, status: "active", limit: 0, ...filter }, page.signal)).found;

    return { members: await count({}), classes: Object.fromEntries(await Promise.all(
        Object.keys(classes).map(async (name) => [name, await count({ class: name })]))) };
}

export class Receipt {
    #picture;
    #file;
    #outcome;
    #summary = el("div", { class: "card apart" });
    #figures = el("div", {});

    /* preview is the picture that the user has confirmed, and tool goes beside the rows with errors. */
    constructor(picture, preview, file, tool) {
        const wasOvertaken = picture.held_cell_count > preview.held_cell_count || picture.kept > preview.kept;

        this.#picture = { ...picture, skipped: 0, reviewed: 0 };
        this.#file = file;
        this.#outcome = picture.preview.outcome;
        this.element = el("div", { class: "receipt" }, this.#summary,
            wasOvertaken && el("p", { class: "card question overtaken" },
                _("Some members were changed while the preview was open. The import has not overwritten those changes.")),
            this.#figures, drawRejected(picture, tool),
            drawWaiting(picture, _("These rows were left out. Import the file again and answer the questions.")));
        this.#draw();
    }

    #draw() {
        const { import: number, held, doubtful, reviewed, added, changed } = this.#picture;
        const waits = held + doubtful > 0;
        const title = number !== 0 || reviewed + added + changed > 0 ? fill(_("{file} was imported"), { file: this.#file })
            : waits ? _("Nothing was changed yet.") : _("Nothing was changed.");

        replace(this.#summary, el("div", {}, el("h2", { tabindex: "-1" }, title), drawSums(this.#picture)),
                waits ? button(_("Review the waiting rows"), () => document.querySelector(".reviews h2")?.focus(), "main")
                      : el("a", { href: "#/members", class: "button main" }, _("Show the members")));
        replace(this.#figures, drawOutcome(this.#outcome));
    }

    /* Take the answers from review_groups.js into account. */
    async noteAnswers(answers, page) {
        const picture = this.#picture;

        for (const { review, word } of answers.filter((one) => one.finished && one.review.file === this.#file)) {
            if (review.change && picture.held > 0) {
                picture.held--;
                picture.reviewed++;
            } else if (!review.change && picture.doubtful > 0) {
                picture.doubtful--;
                picture.rejected--;
                picture[countOf[word]]++;
            }
        }
        this.#outcome = await askOutcome(page, this.#outcome);
        this.#draw();
    }
}
