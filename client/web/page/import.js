/* SPDX-License-Identifier: MPL-2.0 */
/* import.js - Preview the draft, let the user correct how it is read, and import it.
 *
 * The server keeps nothing, so every choice sends the file again.  No member changes before the
 * main button is pressed. */
import { drawColumns, drawCountries } from "./columns.js";
import { busy, button, el, fill, replace } from "./dom.js";
import { BOX_ANSWERS, currentDraft, discardDraft } from "./draft.js";
import { drawHeld, drawKept } from "./import_cells.js";
import { drawNotes, drawWarnings } from "./import_notices.js";
import { _, n_, number } from "./language.js";
import { action, say, trouble } from "./message.js";
import { heading, save } from "./pieces.js";
import { drawAnswers, drawQuestions } from "./questions.js";
import { Receipt } from "./receipt.js";
import { sendList } from "./server.js";
import { drawAdded, drawChanged, drawDoubtful, drawOutcome, drawRejected, drawSums, drawTotals, drawWaiting, waitingCount }
    from "./understood.js";

function importLabel({ added, changed, doubtful, held, agreed, read }, waits) {
    const count = added + changed;

    if (count === 0) {
        return doubtful + held > 0 ? _("Continue to the review") : agreed > 0 ? _("Remember this list") : _("Save the answers");
    }
    if (waits) {
        return fill(_("Import only {count} of {total} rows"), { count: number(count), total: number(read) });
    }
    return fill(changed === 0 ? n_("Import {count} member", "Import {count} members", count)
                              : n_("Import {count} change", "Import {count} changes", count),
                { count: number(count) });
}

/* The other modules of the preview receive this object as `list`. */
class Preview {
    constructor(place, page, finish) {
        Object.assign(this, { place, page, finish, draft: currentDraft() });
        this.choices = this.draft.choices;
    }

    send(more = {}) {
        const ticked = Object.keys(BOX_ANSWERS).filter((box) => this.choices[box]);
        const answers = [...this.choices.answers, ...ticked.map((box) => BOX_ANSWERS[box])];

        return sendList(this.draft.bytes, { ...this.choices, answers, ...more });
    }

    /* Read the file with the choices made so far.  Meanwhile the old preview cannot be imported. */
    async look(focus = "h1") {
        const turn = this.turn = Symbol("turn");

        this.place.setAttribute("aria-busy", "true");
        this.place.querySelector("#import")?.setAttribute("disabled", "");
        const reply = await this.send().then((response) => response.json()).catch((error) => error);

        if (turn !== this.turn) { /* a later choice is on its way, or the user has canceled */
            return;
        }
        /* The first time stays, because a later preview could hide an edit among its many rows. */
        this.choices.previewed_ms ??= reply.began_ms;
        this.place.removeAttribute("aria-busy");
        replace(this.place, el("div", { class: "preview" },
                               reply instanceof Error ? this.drawStop(reply) : this.draw(reply)));
        this.place.querySelector("h1").tabIndex = -1;
        (this.place.querySelector(focus) ?? this.place.querySelector("h1")).focus();
    }

    choose(choice, focus) {
        Object.assign(this.choices, choice);
        return this.look(focus);
    }

    /* Add a line to the map.  A later line wins over an earlier one. */
    answer(line, focus) {
        return this.choose({ answers: [...this.choices.answers, line] }, focus);
    }

    drawHeading(title, main) {
        const cancel = () => {
            this.turn = null;
            this.place.removeAttribute("aria-busy");
            discardDraft(this.draft);
            return this.finish(null);
        };

        return heading(fill(title, { file: this.draft.name }), action(_("Cancel"), cancel), main);
    }

    /* Show the questions or the error that stopped the import. */
    drawStop(error) {
        const picture = error.answer ?? {};

        if (picture.questions?.some(({ blocking, choices }) => blocking && choices.length > 0)) {
            return [this.drawHeading(n_("A question about {file}", "Questions about {file}", picture.questions.length)),
                    el("p", { class: "lead" }, _("Nothing is imported until you answer.")),
                    drawQuestions(this, picture), drawAnswers(this, picture), drawColumns(this, picture)];
        }
        return [this.drawHeading(_("{file} cannot be imported"), button(_("Try again"), () => this.look())),
                trouble(error), drawAnswers(this, picture), drawColumns(this, picture)];
    }

    draw(picture) {
        const waits = waitingCount(picture) > 0;
        const hasWork = picture.added + picture.changed + picture.doubtful + picture.held > 0 ||
            (!waits && picture.agreed + this.choices.answers.length > 0);
        const problems = el("div", {});
        const onclick = (event) => busy(event.currentTarget, () => this.apply(picture))
            .catch((error) => replace(problems, trouble(error)));

        return [
            this.drawHeading(_("Preview of {file}"), hasWork && !this.page.readOnly &&
                el("button", { type: "button", id: "import", class: waits ? "" : "main", onclick },
                   el("span", {}, importLabel(picture, waits)))),
            problems, drawOutcome(picture.preview.outcome),
            el("div", { class: "apart" }, drawSums(picture), el("p", { class: "detail" },
                hasWork ? _("Nothing has been saved yet.")
                : waits ? _("Nothing is imported until you answer.") : _("There is nothing to import from this file."))),
            drawQuestions(this, picture), drawWarnings(picture), drawHeld(this, picture),
            drawRejected(picture, this.drawSaveRejects()), hasWork && drawWaiting(picture),
            drawChanged(picture), drawAdded(picture), drawDoubtful(picture), drawKept(this, picture),
            drawTotals(picture.preview.totals), drawNotes(picture), drawAnswers(this, picture), drawColumns(this, picture),
            drawCountries(this, picture),
        ];
    }

    drawSaveRejects() {
        return action(_("Download these rows"), async () =>
            save(`${this.draft.name}.rejects.csv`, await (await this.send({ rejects: true })).blob()));
    }

    async apply(preview) {
        this.place.inert = true; /* the import cannot be canceled or corrected any more */
        try {
            this.draft.importing = this.send({ apply: true }).then((response) => response.json())
                .then((picture) => new Receipt(picture, preview, this.draft.name, this.drawSaveRejects()));
            const receipt = await this.draft.importing;

            this.place.inert = false;
            discardDraft(this.draft);
            if (this.page.signal.aborted) {
                say([...receipt.element.querySelector("h2").childNodes]);
            } else {
                await this.finish(receipt).catch((error) => say(trouble(error)));
            }
        } catch (error) {
            this.place.inert = false;
            this.draft.importing = null;
            if (!this.page.signal.aborted) {
                throw error;
            }
            say(trouble(error));
        }
    }
}

/* Show the current draft.  finish(receipt) is called after the import, and finish(null) on Cancel. */
export async function showPreview(place, page, finish) {
    const preview = new Preview(place, page, finish);

    if (preview.draft.importing) { /* the user has come back, and must not import the file twice */
        replace(place, heading(_("Import members")), el("p", { class: "lead", role: "status" },
                fill(_("{file} is being imported..."), { file: preview.draft.name })));
        const receipt = await preview.draft.importing.catch(() => null);

        if (receipt !== null) {
            await finish(receipt);
            return;
        }
    }
    replace(place, preview.drawHeading(_("Preview of {file}")),
            el("p", { class: "lead", role: "status" }, _("Reading the file...")));
    await preview.look();
}
