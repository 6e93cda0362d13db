/* SPDX-License-Identifier: MPL-2.0 */
/* member_controls.js - Draw the control for one field of a member, and read its value back.
 *
 * A browser alters values that it is given: it drops line breaks, and empties a date that it cannot
 * show.  So a control counts as changed only if it differs from what it first showed. */
import { classChoices, hasClasses } from "./classes.js";
import { el } from "./dom.js";
import { fieldName, isTagsField, kinds, languageName, statuses } from "./fields.js";
import { _, countries, locale } from "./language.js";

const LETTERS = [..."abcdefghijklmnopqrstuvwxyz"];

/* List every language that has a two-letter code, without the obsolete codes. */
function languages() {
    return LETTERS.flatMap((a) => LETTERS.map((b) => a + b))
        .filter((code) => languageName(code) !== code && new Intl.Locale(code).language === code)
        .map((code) => [code, languageName(code)])
        .sort((a, b) => a[1].localeCompare(b[1], locale));
}

const choices = new Map([
    ["kind", () => Object.entries(kinds)],
    ["status", () => Object.entries(statuses)],
    ["member_class", classChoices],
    ["country", () => [["", ""], ...countries()]],
    ["language", () => [["", ""], ...languages()]],
    ["mail", () => [["", _("Not stated")], ["yes", _("Yes")], ["no", _("No")]]],
]);

const attributes = new Map([
    ["name", { required: true }],
    ["email", { inputmode: "email", spellcheck: "false", autocapitalize: "off" }],
    ["phone", { type: "tel", dir: "ltr" }],
    ["joined", { type: "date", max: "9999-12-31" }],
    ["expires", { type: "date", max: "9999-12-31" }],
    ["renewal_note_date", { type: "date", max: "9999-12-31" }],
]);

const hints = new Map([
    ["mail", _("With \"No\", the member is left out of mailings.")],
    ["tags", _("Separate tags with commas.")],
]);

function drawSelect(field, stored, options = choices.get(field)(stored)) {
    if (!options.some(([value]) => value === stored)) {
        options.unshift([stored, field === "language" ? languageName(stored) : stored]);
    }
    return el("select", {}, options.map(([value, text]) => el("option", { value, selected: value === stored }, text)));
}

function drawInput(field, stored) {
    const lines = stored.split(/\r\n|\r|\n/).length;

    if (choices.has(field) && (field !== "member_class" || hasClasses())) {
        return drawSelect(field, stored);
    }
    if (field === "notes" || lines > 1) {
        return el("textarea", { rows: Math.min(Math.max(lines + 1, 3), 12), dir: "auto" }, stored);
    }
    const input = el("input", { dir: "auto", ...attributes.get(field), value: stored });

    return input.value === stored ? input : el("input", { dir: "auto", value: stored });
}

export class Control {
    #stored;
    #shown;

    /* The input has no name, because a chapter's field called "elements" would hide the form's own. */
    constructor(field, id, stored, special = null) {
        this.special = special; /* {options, hint}, in place of the usual control */
        this.field = field;
        this.id = id;
        this.element = el("div", { class: "field" });
        this.show(stored);
    }

    show(stored) {
        const hint = this.special?.hint ?? hints.get(isTagsField(this.field) ? "tags" : this.field);
        const input = this.special ? drawSelect(this.field, stored, this.special.options) : drawInput(this.field, stored);

        this.input = Object.assign(input, { id: this.id, autocomplete: "off" });
        this.#stored = stored;
        this.#shown = this.input.value;
        this.element.replaceChildren(el("label", { for: this.id }, el("bdi", {}, fieldName(this.field))), this.input);
        if (hint !== undefined) {
            this.element.append(el("p", { class: "hint", id: `${this.id}-hint` }, hint));
            this.input.setAttribute("aria-describedby", `${this.id}-hint`);
        }
    }

    /* Offer only one other value, or none if it is null.  Return the element. */
    restrictTo(value) {
        [...this.input.options ?? []].filter((option) => !option.selected && option.value !== value).forEach((option) => option.remove());
        this.input.disabled = !(this.input.options?.length > 1);
        this.element.replaceChildren(this.element.firstChild, this.input, el("p", { class: "hint", id: `${this.id}-hint` },
            value === "suspended" && _("A suspension lasts until your list says that the member is active or has left.")));
        return this.element;
    }

    /* A date that is partly typed reads as empty. */
    get incomplete() {
        return this.input.validity.badInput;
    }

    get value() {
        const text = this.input.value;

        if (text === this.#shown) {
            return this.#stored;
        }
        if (this.input.localName !== "textarea" || text.trim() === "") {
            return text.trim();
        }
        return text.replaceAll("\n", this.#stored.match(/\r\n|\r|\n/)?.[0] ?? "\n");
    }
}
