/* SPDX-License-Identifier: MPL-2.0 */
/* member_draft.js - Work out what a member form has changed, and save that without losing anything.
 *
 * A draft remembers the stored values on which the user's changes are based.  It sends only the
 * fields that differ from those, and the daemon refuses them if someone else was faster. */
import { textOf } from "./fields.js";
import { askAboutDuplicates, askAboutErased, chooseValues } from "./member_questions.js";
import { lookUp } from "./member_record.js";
import { _ } from "./language.js";
import { ask, change, Problem } from "./server.js";

const IDENTIFYING = ["name", "email", "external_id"];

/* The member was removed, transferred or erased while the form was open. */
export class MemberGone extends Error {}

/* The page chooses a new member's id, so that sending the member twice cannot add two.  It is a
 * UUID of version 4.  crypto.randomUUID() is missing on pages without HTTPS. */
function newId() {
    const bytes = crypto.getRandomValues(new Uint8Array(16));

    bytes[6] = 0x40 | (bytes[6] & 0x0f);
    bytes[8] = 0x80 | (bytes[8] & 0x3f);
    return [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("")
        .replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

const fieldsFrom = (controls, valueOf) =>
    Object.fromEntries(controls.map((control) => [control.field, valueOf(control) || null]));

export class Draft {
    controls = new Map();
    #base;
    #exists;
    #unanswered = []; /* the fields of each save that may or may not have arrived */

    /* member is null for a new member. */
    constructor(member) {
        this.id = member?.id ?? newId();
        this.#exists = member !== null;
        this.#base = new Map(Object.keys(member ?? {}).map((field) => [field, textOf(member, field)]));
    }

    /* Whether a save was sent whose outcome is not known. */
    get isUncertain() {
        return this.#unanswered.length > 0;
    }

    #baseOf = ({ field }) => this.#base.get(field) ?? "";

    #changed() {
        return [...this.controls.values()].filter((control) => control.value !== this.#baseOf(control));
    }

    /* Return [control, message] for each mistake.  A dry run with one operation per field finds them all. */
    async mistakes() {
        const incomplete = [...this.controls.values()].filter((control) => control.incomplete);
        const name = this.controls.get("name");
        const checked = this.#changed().filter((control) => control.value !== "");
        const ops = checked.map(({ field, value }) => ({ op: "put", again: true, fields: { name: "-", [field]: value } }));
        /* If the dry run fails as a whole, the save reports the reason. */
        const { failed } = await ask("import.check", { ops }).catch(() => ({ failed: [] }));
        const nameless = name.value === "" && (!this.#exists || this.#baseOf(name) !== "");

        return [...nameless ? [[name, _("Enter a name.")]] : [],
                ...incomplete.map((control) => [control, _("Enter a complete date, or clear the field.")]),
                ...failed.filter((failure) => failure.field)
                    .map((failure) => [checked[failure.at], new Problem(422, failure).message])];
    }

    /* Read the stored member, and take note of earlier saves that arrived although their answer did not. */
    async #refresh() {
        const { member } = await lookUp(this.id);

        if (member === undefined) {
            if (this.#exists) {
                throw new MemberGone();
            }
            return null;
        }
        for (const [field, value] of this.#unanswered.flatMap(Object.entries)) {
            if (!this.#exists || textOf(member, field) === (value ?? "")) {
                this.#base.set(field, value ?? "");
            }
        }
        this.#exists = true;
        return member;
    }

    /* Let the user decide about fields that someone else has changed too.  Return false if they cancel. */
    async #settleConflicts(member) {
        const stale = this.#changed().filter((control) => textOf(member, control.field) !== this.#baseOf(control));
        const conflicts = stale.map(({ field, value }) => ({ field, mine: value, theirs: textOf(member, field) }))
            .filter(({ mine, theirs }) => mine !== theirs);
        const chosen = conflicts.length === 0 ? [] : await chooseValues(conflicts);

        if (chosen === null) {
            return false;
        }
        stale.forEach(({ field }) => this.#base.set(field, textOf(member, field)));
        conflicts.forEach(({ field }, at) => this.controls.get(field).show(chosen[at]));
        return true;
    }

    /* List the likely duplicates that this save would create. */
    async #newDuplicates(member) {
        const changed = this.#changed().filter(({ field }) => IDENTIFYING.includes(field));
        const keyOf = (match) => `${match.field} ${match.member.id}`;

        if (changed.length === 0) {
            return [];
        }
        const fields = { ...Object.fromEntries(IDENTIFYING.map((field) => [field, member?.[field] ?? null])),
                         ...fieldsFrom(changed, ({ value }) => value) };
        const [after, before] = await Promise.all([
            ask("members.similar", { id: this.id, fields }),
            member === null ? { similar: [] } : ask("members.similar", { id: this.id })]);

        return after.similar.filter((match) => !before.similar.map(keyOf).includes(keyOf(match)));
    }

    async #send(again) {
        const changed = this.#changed();
        const fields = fieldsFrom(changed, ({ value }) => value);
        const expect = this.#exists ? fieldsFrom(changed, this.#baseOf) : undefined;

        if (changed.length === 0) {
            return {};
        }
        if (!this.#exists) {
            fields.expires ??= null; /* or the daemon would fill in the date that the user has cleared */
            if (fields.kind === "individual") {
                delete fields.kind; /* the form's default must not overrule the kind at a chapter */
            }
        }
        try {
            return await change({ op: "put", id: this.id, fields, expect, again, by_hand: true });
        } catch (error) {
            if (error.isUncertain) {
                this.#unanswered.push(fields);
            }
            throw error;
        }
    }

    /* Return the daemon's result, or null if the user went back to the form. */
    async save() {
        let duplicatesAccepted = false;
        let again = false;

        for (;;) {
            const member = this.#exists || this.#unanswered.length > 0 ? await this.#refresh() : null;

            if (member !== null && !await this.#settleConflicts(member)) {
                return null;
            }
            const duplicates = duplicatesAccepted ? [] : await this.#newDuplicates(member);

            if (duplicates.length > 0 && !await askAboutDuplicates(duplicates, member === null)) {
                return null;
            }
            duplicatesAccepted = true;
            try {
                return await this.#send(again);
            } catch (error) {
                if (!again && error.cause === "matches-erased") {
                    again = await askAboutErased(error.field, member === null);
                    if (!again) {
                        return null;
                    }
                } else if (!["conflict", "no-member"].includes(error.cause) || !this.#exists) {
                    throw error;
                }
            }
        }
    }
}
