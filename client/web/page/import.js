/* SPDX-License-Identifier: MPL-2.0 */
/* import.js - a list is looked at first: what was recognised can be corrected, and each change
 * is shown.  Nothing changes before the one button is pressed. */
import { drawColumns, drawCountries, drawReading } from "./columns.js";
import { busy, button, el, fill, replace } from "./dom.js";
import { currentDraft, discardDraft } from "./draft.js";
import { drawDropZone } from "./drop.js";
import { fieldName, fieldValue } from "./fields.js";
import { _, n_, number } from "./language.js";
import { trouble } from "./message.js";
import { save } from "./pieces.js";
import { drawAnswers, drawQuestions } from "./questions.js";
import { sendList } from "./server.js";
import { drawUnderstood } from "./understood.js";

/* What the page says in a place of its own. */
const quiet = new Set(["encoding-guessed", "columns-read", "column-kept", "column-not-read",
                       "map-remembered", "reviews-wait", "erased-unknown"]);
/* Notices that must be seen without a click. */
const warns = new Set(["joins-later", "stays-lapsed", "lapses-paid", "renewal-kept", "reverts-edit",
                       "map-line-unused"]);

/* --- changes ------------------------------------------------------------------------------ */

function drawChange(row) {
    return el("li", {},
              el("bdi", { class: "who" }, row.name),
              row.reason !== "" && el("p", { class: "reason" },
                  fill(_("Row {line}: {reason}"), { line: number(row.line), reason: row.reason })),
              row.fields.length > 0 && el("dl", {}, row.fields
                  .filter(({ field }) => row.action === "change" || field !== "name")
                  .map((change) => el("div", {},
                      el("dt", {}, el("bdi", {}, fieldName(change.field))),
                      el("dd", {},
                         change.old !== "" && [el("del", {}, el("bdi", {},
                             fieldValue(change.field, change.old))), " "],
                         el("ins", {}, el("bdi", {}, fieldValue(change.field, change.new))))))));
}

function drawChanges(picture, action, title, count, ...more) {
    const rows = picture.rows.filter((row) => row.action === action);

    return count > 0 && el("details", { open: action !== "add" },
        el("summary", {}, fill(title, { count: number(count) })), more,
        el("ul", { class: "changes" }, rows.map(drawChange)),
        count > rows.length && el("p", {}, fill(_("and {count} more"),
                                                { count: number(count - rows.length) })));
}

function drawRefused(picture) {
    return picture.refused.length > 0 && el("ul", {}, picture.refused.map(
        ({ line, reason }) => el("li", { class: "reason" },
                                 fill(_("Row {line}: {reason}"), { line: number(line), reason }))));
}

function drawNotices(picture) {
    const notices = picture.notices.filter((notice) => !quiet.has(notice.code));

    return notices.length > 0 && el("details", { open: notices.some(({ code }) => warns.has(code)) },
        el("summary", {}, _("Good to know")),
        el("ul", {}, notices.map((notice) => el("li", {}, notice.line > 0
            ? fill(_("Row {line}: {text}"), { line: number(notice.line), text: notice.text })
            : notice.text))));
}

/* --- the list under way ------------------------------------------------------------------- */

class List {
    constructor(place, page, draft, imported) {
        Object.assign(this, { place, page, file: draft, bytes: draft.bytes, choices: draft.choices, imported });
    }

    async send(more = {}) {
        return sendList(this.bytes, { ...this.choices, ...more });
    }

    /* Looks at the list with what was chosen for it so far. */
    async look(focus = "h2") {
        const turn = this.turn = Symbol();

        this.place.setAttribute("aria-busy", "true");
        const reply = await this.send().then((response) => response.json()).catch((error) => error);

        if (turn !== this.turn) { /* a later choice is on its way */
            return;
        }
        if (reply instanceof Error) {
            this.drawStop(reply);
        } else {
            this.draw(reply);
        }
        this.place.removeAttribute("aria-busy");
        this.place.querySelector(focus)?.focus();
    }

    choose(choice, focus) {
        Object.assign(this.choices, choice);
        return this.look(focus);
    }

    /* Add a line to the map.  A later line wins over an earlier one. */
    answer(line, focus) {
        return this.choose({ answers: [...this.choices.answers, line] }, focus);
    }

    title(text) {
        return el("h2", { tabindex: "-1" }, text);
    }

    /* Show the questions or the error that stopped the import. */
    drawStop(error) {
        const picture = error.answer ?? {};
        const asks = picture.questions?.some(({ blocking, choices }) => blocking && choices.length > 0);
        const title = asks ? n_("A question about {file}", "Questions about {file}", picture.questions.length)
                           : _("{file} cannot be imported");

        replace(this.place,
                this.title(fill(title, { file: this.file.name })),
                asks ? [el("p", {}, _("Nothing is imported until you answer.")), drawQuestions(this, picture)]
                     : trouble(error),
                drawAnswers(this, picture),
                picture.columns && (asks ? drawReading : drawColumns)(this, picture),
                this.drawEnd(null));
    }

    drawSums(picture) {
        const sums = [
            [picture.added, n_("{count} new member", "{count} new members", picture.added)],
            [picture.changed, n_("{count} changed", "{count} changed", picture.changed)],
            [picture.same, n_("{count} unchanged", "{count} unchanged", picture.same)],
            [picture.doubtful, n_("{count} question", "{count} questions", picture.doubtful)],
            [picture.rejected - picture.doubtful,
             n_("{count} row to fix", "{count} rows to fix",
                picture.rejected - picture.doubtful)],
        ];

        return el("ul", { class: "sums" }, sums.filter(([count]) => count > 0).map(
            ([count, text]) => el("li", {}, fill(text, { count: number(count) }))));
    }

    draw(picture) {
        const changes = picture.added + picture.changed;
        const wrong = picture.rejected - picture.doubtful;
        const go = !this.page.readOnly && changes + picture.doubtful > 0 &&
            button(changes > 0 ? fill(n_("Import {count} change", "Import {count} changes", changes),
                                      { count: number(changes) })
                               : _("Answer the questions"),
                   (event) => busy(event.target, () => this.apply()), "main");

        replace(this.place,
                this.title(fill(_("Preview of {file}"), { file: this.file.name })),
                this.drawSums(picture),
                changes + picture.rejected === 0 && el("p", {}, _("There is nothing new in this file.")),
                picture.questions && el("p", {}, _("Some rows are left out unless you answer:")),
                drawQuestions(this, picture),
                drawRefused(picture),
                this.drawEnd(go),
                drawNotices(picture),
                drawAnswers(this, picture),
                drawCountries(this, picture),
                drawChanges(picture, "ask", _("Questions: {count}"), picture.doubtful,
                            el("p", {}, _("You can answer these questions after the other rows are"
                              + " imported."))),
                drawChanges(picture, "reject", _("Rows to fix: {count}"), wrong,
                            this.drawRejects()),
                drawUnderstood(picture.preview),
                drawReading(this, picture),
                drawChanges(picture, "change", _("Changed: {count}"), picture.changed),
                drawChanges(picture, "add", _("New: {count}"), picture.added));
    }

    drawRejects() {
        return el("p", {}, _("These rows are not imported. Save them to a separate file, fix them"
          + " there, and import that file."), " ",
                  button(_("Save these rows"), async () => {
                      const rows = await (await this.send({ rejects: true })).blob();

                      save(`${this.file.name}.rejects.csv`, rows);
                  }, "quiet"));
    }

    drawEnd(go) {
        return el("div", { class: "tools" }, go,
                  button(_("Another file"), () => {
                      discardDraft();
                      drawImport(this.place, this.page, this.imported);
                  }));
    }

    async apply() {
        try {
            const picture = await (await this.send({ apply: true })).json();

            discardDraft();
            replace(this.place,
                    this.title(picture.import === 0 ? _("Nothing was changed")
                        : fill(_("{file} was imported"), { file: this.file.name })),
                    this.drawSums(picture),
                    drawRefused(picture),
                    picture.rejected > picture.doubtful && this.drawRejects(),
                    this.drawEnd(null));
        } catch (error) {
            this.place.prepend(trouble(error));
        }
        await this.imported();
        this.place.querySelector("h2")?.focus();
    }
}

/* --- the file ----------------------------------------------------------------------------- */

export async function drawImport(place, page, imported) {
    const draft = currentDraft();

    if (draft === null) {
        replace(place, drawDropZone(page.signal, () => drawImport(place, page, imported)));
    } else {
        await new List(place, page, draft, imported).look();
    }
}
