/* SPDX-License-Identifier: MPL-2.0 */
/* member_fields.js - Group a member's fields, and show their values, in the same way on every page
 * about one member. */
import { el } from "./dom.js";
import { fieldValue } from "./fields.js";
import { _, locale } from "./language.js";

const contact = ["name", "email", "phone", "city", "country", "language", "mail"];
const membership = ["status", "kind", "external_id", "joined", "expires"];
const payment = ["payment_amount", "payment_date"];

export const standardFields = [...contact, ...membership, "notes"];

/* An imported column may be called "Tags". */
export const isTagsField = (field) => field.toLowerCase() === "tags";
export const isOwnField = (field) => !standardFields.includes(field) && !payment.includes(field) && !isTagsField(field);

/* Sort field names into groups, each {key, title, fields}.  A group may be empty. */
export function groupsOf(fields) {
    const among = (group) => group.filter((field) => fields.includes(field));

    return [{ key: "contact", title: _("Contact details"), fields: among(contact) },
            { key: "membership", title: _("Membership"), fields: among([...membership, ...payment]) },
            { key: "own", title: _("Other details"),
              fields: fields.filter(isOwnField).sort((a, b) => a.localeCompare(b, locale)) },
            { key: "remarks", title: _("Tags and notes"), fields: [...fields.filter(isTagsField), ...among(["notes"])] }];
}

/* A chapter may have a field with a name such as "constructor". */
export const textOf = (member, field) => Object.hasOwn(member, field) ? String(member[field] ?? "") : "";

export const splitTags = (text) => text.split(/[,;]/).map((tag) => tag.trim()).filter(Boolean);

const languageNames = new Intl.DisplayNames(locale, { type: "language" });

export function languageName(code) {
    try {
        const name = languageNames.of(code);

        return name === code ? code : name[0].toLocaleUpperCase(locale) + name.slice(1);
    } catch {
        return code; /* the daemon accepts some codes that the browser does not */
    }
}

function valueText(field, value) {
    if (field === "mail" && /^(yes|no)$/i.test(value)) {
        return value.toLowerCase() === "no" ? _("No") : _("Yes");
    }
    return field === "language" ? languageName(value) : fieldValue(field, value);
}

export const drawValue = (field, value) => (value ?? "") === ""
    ? el("span", { class: "no-value" }, _("(empty)"))
    : el("bdi", { class: "value" }, valueText(field, value));
