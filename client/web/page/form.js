/* SPDX-License-Identifier: MPL-2.0 */
/* form.js - a new member, or changes to one: only what was changed is sent, so that what others
 * change meanwhile stays.  The daemon refuses a change to a field that someone else has changed. */
import { busy, button, el, fill, fillText, replace } from "./dom.js";
import { fieldName, fieldsOf, fieldValue, kinds, statuses } from "./fields.js";
import { _, countries } from "./language.js";
import { say, trouble } from "./message.js";
import { ask, change, Problem } from "./server.js";
import { drawConsequences, drawDuplicates } from "./written.js";

const choices = {
    kind: () => Object.entries(kinds),
    status: () => Object.entries(statuses),
    country: () => [["", ""], ...countries()],
};

const inputs = {
    name: { required: true, autocomplete: "off", dir: "auto" },
    email: { inputmode: "email", autocomplete: "off" },
    phone: { type: "tel", autocomplete: "off" },
    joined: { type: "date" },
    expires: { type: "date" },
    language: { placeholder: "fr", autocomplete: "off" },
};

const always = ["name", "kind", "status", "email", "phone", "city", "country", "language", "joined",
                "expires", "external_id", "notes"];

function drawControl(field, value) {
    const id = `field-${field}`;

    if (field in choices) {
        const options = choices[field]();

        if (!options.some(([code]) => code === value)) {
            options.push([value, value]);
        }
        return el("select", { id, name: field }, options.map(
            ([code, text]) => el("option", { value: code, selected: code === value }, text)));
    }
    return field === "notes" ? el("textarea", { id, name: field, rows: 4, dir: "auto" }, value)
                             : el("input", { id, name: field, value, ...inputs[field] });
}

/* {field: text, or null for what was emptied}, of those that differ. */
function changesOf(form, member) {
    const fields = {};

    for (const [field, value] of new FormData(form)) {
        const text = value.trim();

        if (text !== String(member[field] ?? "")) {
            fields[field] = text === "" ? null : text;
        }
    }
    return fields;
}

/* Take over the other person's value as the expected one, so that saving again replaces it. */
function explainConflict(member, { field, value }) {
    member[field] = value;
    return new Problem(409, {
        error: value === null
            ? fillText(_("Nothing was saved, because someone else has emptied \"{field}\"."),
                       { field: fieldName(field) })
            : fillText(_("Nothing was saved, because someone else has changed \"{field}\" to \"{value}\"."),
                       { field: fieldName(field), value: fieldValue(field, value) }),
        remedy: _("To replace that value with yours, save again. To keep it, cancel."),
    });
}

async function save(form, member) {
    const fields = changesOf(form, member);

    if (member.id === undefined) {
        for (const field of Object.keys(fields)) {
            if (fields[field] === null) {
                delete fields[field];
            }
        }
        return change({ op: "put", fields });
    }
    if (Object.keys(fields).length === 0) {
        return { id: member.id };
    }
    const expect = Object.fromEntries(Object.keys(fields).map((field) => [field, member[field] ?? null]));

    return change({ op: "put", id: member.id, fields, expect }).catch((error) => {
        throw error.answer?.conflict ? explainConflict(member, error.answer.conflict) : error;
    });
}

export async function showForm(main, page, id) {
    const today = new Date().toLocaleDateString("sv"); /* 2026-12-31 */
    const member = id === undefined ? { kind: "individual", status: "active", joined: today }
                                    : (await ask("members.get", { id })).member;
    const shown = id === undefined ? {} : member;
    const problems = el("div", {});
    const done = el("button", { class: "main" }, id === undefined ? _("Add") : _("Save"));
    const own = fieldsOf(member).filter((field) => !always.includes(field));
    const fields = [...always, ...own];

    const submit = async (event) => {
        event.preventDefault();
        problems.replaceChildren();
        try {
            const [saved, duplicates] = await busy(done, async () => {
                const result = await save(event.target, shown);

                return [result, id === undefined ? await drawDuplicates(result.id) : []];
            });

            say(fill(id === undefined ? _("{name} was added.") : _("{name} was saved."),
                     { name: event.target.elements.name.value }),
                ...drawConsequences(saved), ...duplicates);
            location.hash = `#/member/${saved.id}`;
        } catch (error) {
            replace(problems, trouble(error));
            problems.scrollIntoView({ block: "center" });
        }
    };
    replace(main,
            el("h1", {}, id === undefined ? _("Add a member")
                                          : fill(_("Change {name}"), { name: member.name ?? "" })),
            el("form", { class: "member", onsubmit: submit },
               fields.map((field) => el("div", { class: `field ${field === "notes" ? "wide" : ""}` },
                   el("label", { for: `field-${field}` }, fieldName(field)),
                   drawControl(field, String(member[field] ?? "")))),
               problems,
               el("div", { class: "tools wide" }, done,
                  button(_("Cancel"), () => history.back()))));
}
