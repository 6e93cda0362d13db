/* SPDX-License-Identifier: MPL-2.0 */
/* classes.js - Get the member classes that headquarters has declared, such as "student". */
import { fillText } from "./dom.js";
import { _ } from "./language.js";
import { ask } from "./server.js";

let latest = [];

/* Resolve to [{name, label, votes, for_life}], sorted by name. */
export async function fetchClasses() {
    latest = (await ask("classes")).rows.map((row) => ({ label: row.name, ...row }));
    return latest;
}

/* Return what people call a class.  A class that was dropped has only its code. */
export const className = (code) => !code || code === "none" ? _("No class")
    : latest.find(({ name }) => name === code)?.label ?? code;

/* Check whether a class's name says that it is for life, as "Life member" does. */
export const isLifeClass = (code) => latest.some(({ name, for_life: forLife }) => name === code && forLife);

export const hasClasses = () => latest.length > 0;

/* List [value, text] for a member's class, from the last fetchClasses().  stored is always among them. */
export function classChoices(stored) {
    const names = ["", ...latest.map(({ name }) => name)];

    return [...names.map((name) => [name, className(name)]),
            ...names.includes(stored) ? [] : [[stored, fillText(_("{name} (not in use)"), { name: stored })]]];
}
