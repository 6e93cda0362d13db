/* SPDX-License-Identifier: MPL-2.0 */
/* member_fields.js - Group a member's fields, and show their values, in the same way on every page
 * about one member. */
import { el } from "./dom.js";
import { fieldValue, isTagsField } from "./fields.js";
import { _, locale } from "./language.js";

const contact = ["name", "email", "phone", "city", "country", "language", "mail"];
const membership = ["status", "kind", "member_class", "external_id", "joined", "expires"];
const events = ["renewal_note_amount", "renewal_note_date", "deceased"]; /* each has a dialog of its own */

const usual = [...contact, ...membership, "notes"];

/* The fields that every form has.  The class is among them only if headquarters has declared classes. */
export const editableFields = (classes) => usual.filter((field) => field !== "member_class" || classes.length > 0);

export const isOwnField = (field) => !usual.includes(field) && !events.includes(field) && !isTagsField(field);

/* At headquarters, the chapters applied to have a card and a dialog of their own. */
export const isPlainField = (field, page) => !page.isHq || field !== "applies_to";

/* Sort field names into groups, each {key, title, fields}.  A group may be empty. */
export function groupsOf(fields) {
    const among = (group) => group.filter((field) => fields.includes(field));

    return [{ key: "contact", title: _("Contact details"), fields: among(contact) },
            { key: "membership", title: _("Membership"), fields: among([...membership, ...events]) },
            { key: "own", title: _("Other details"),
              fields: fields.filter(isOwnField).sort((a, b) => a.localeCompare(b, locale)) },
            { key: "remarks", title: _("Tags and notes"), fields: [...fields.filter(isTagsField), ...among(["notes"])] }];
}

export const drawValue = (field, value) => (value ?? "") === ""
    ? el("span", { class: "no-value" }, _("(empty)"))
    : el("bdi", { class: "value" }, fieldValue(field, value));
