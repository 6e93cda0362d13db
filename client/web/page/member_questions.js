/* SPDX-License-Identifier: MPL-2.0 */
/* member_questions.js - Ask the user what to do when a save meets another person's change, a likely
 * duplicate, or a person who was erased. */
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { drawStatus, fieldName, isTagsField, splitTags } from "./fields.js";
import { _, n_ } from "./language.js";
import { drawValue } from "./member_fields.js";

/* Return the two values as one, for the fields in which that makes sense. */
function combine({ field, mine, theirs }) {
    if (mine === "" || theirs === "") {
        return null;
    }
    if (isTagsField(field)) {
        return [...new Set(splitTags(`${theirs},${mine}`))].join(", ");
    }
    if (field !== "notes") {
        return null;
    }
    /* Both people have usually added to the same earlier lines, which must not appear twice. */
    const [first, second] = [theirs.split("\n"), mine.split("\n")];
    const shared = second.findIndex((line, at) => line !== first[at]);

    return shared === -1 ? theirs : [...first, ...second.slice(shared)].join("\n");
}

const optionsOf = (conflict) => [[_("Keep their version"), conflict.theirs], [_("Use my version"), conflict.mine],
                                 [_("Keep both"), combine(conflict)]].filter(([, value]) => value !== null);

/* conflicts: [{field, mine, theirs}].  Return the value chosen for each, or null if the user cancels. */
export async function chooseValues(conflicts) {
    const drawConflict = (conflict, at) => el("fieldset", { class: "conflict" },
        el("legend", {}, el("bdi", {}, fieldName(conflict.field))),
        optionsOf(conflict).map(([text, value], option) => el("label", {},
            el("input", { type: "radio", name: `conflict-${at}`, value: option, required: true }),
            el("span", {}, text), drawValue(conflict.field, value))));
    const answer = await openDialog({
        title: _("Someone else changed this member"),
        content: [el("p", {}, n_("While you were editing, someone else changed the same field. Choose what to keep.",
                                 "While you were editing, someone else changed the same fields. Choose what to keep.",
                                 conflicts.length)),
                  conflicts.map(drawConflict)],
        confirm: _("Save"),
    });

    return answer && conflicts.map((conflict, at) => optionsOf(conflict)[answer.result[`conflict-${at}`]][1]);
}

const anyway = (adding) => adding ? _("Add anyway") : _("Save anyway");

export async function askAboutDuplicates(matches, adding) {
    const reasons = { name: _("Same name"), email: _("Same e-mail address"), external_id: _("Same member number") };
    const drawMatch = ({ field, member }) => el("li", {},
        el("a", { href: `#/member/${member.id}`, target: "_blank" }, el("bdi", {}, member.name ?? _("(no name)"))),
        " ", drawStatus(member.status),
        el("p", { class: "hint" }, el("strong", {}, reasons[field]),
           [member.email, member.city, member.external_id].filter(Boolean).map((text) => [" · ", el("bdi", {}, text)])));

    return null !== await openDialog({
        title: _("This person may already be a member"),
        content: [el("p", {}, _("A person who is listed twice is also counted twice for dues. The links open in a new tab.")),
                  el("ul", { class: "duplicates" }, matches.map(drawMatch))],
        confirm: anyway(adding),
    });
}

export async function askAboutErased(field, adding) {
    return null !== await openDialog({
        title: _("This person may have been erased"),
        content: el("p", {}, fill(_("The value in \"{field}\" matches a person whose data was erased. Continue only if"
          + " that person has joined again, or if this is someone else."), { field: fieldName(field) })),
        confirm: anyway(adding),
    });
}
