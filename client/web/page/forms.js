/* SPDX-License-Identifier: MPL-2.0 */
/* forms.js - Build form fields and forms, and show an error at the field that it is about. */
import { busy, el, replace } from "./dom.js";
import { trouble } from "./message.js";
import { guardLeaving } from "./navigation.js";

/* A mistake in one field, found by the page itself. */
export class FieldError extends Error {
    constructor(name, message) {
        super(message);
        this.field = name;
    }
}

/* Draw a labeled input.  With options, [value, text] each, draw a list to choose from. */
export function field(name, label, { hint, ...attributes } = {}, options = null) {
    const all = { id: `field-${name}`, name, autocomplete: "off", ...attributes };
    const described = { ...all, "aria-describedby": hint ? `${all.id}-hint` : null };
    const drawOption = ([value, text]) => el("option", { value, selected: value === all.value }, text);

    return el("div", { class: "field" }, el("label", { for: all.id }, label),
              options === null ? el("input", described)
                  : el("select", { ...described, value: null }, options.map(drawOption)),
              hint && el("p", { class: "hint", id: `${all.id}-hint` }, hint));
}

export function markField(control, text) {
    const id = `${control.id}-error`;

    control.after(el("p", { class: "field-error", id, role: "alert" }, text));
    control.setAttribute("aria-invalid", "true");
    control.setAttribute("aria-describedby", `${id} ${control.id}-hint`);
}

export function unmarkFields(element) {
    element.querySelectorAll(".field-error").forEach((error) => error.remove());
    element.querySelectorAll("[aria-invalid]").forEach((control) => control.removeAttribute("aria-invalid"));
}

/* The form's values by name.  Empty fields are left out. */
const valuesOf = (element) => Object.fromEntries(
    [...new FormData(element)].map(([name, value]) => [name, value.trim()]).filter(([, value]) => value !== ""));

/* Run send(values) for a form.  An error is shown at the control named by error.field, or else in
 * problems.  Return whether send succeeded. */
export async function submit(element, problems, send) {
    unmarkFields(element);
    problems.replaceChildren();
    try {
        await busy(element.querySelector("button:not([type=button])"), () => send(valuesOf(element)));
        return true;
    } catch (error) {
        const control = [...element.elements].find(({ name }) => name !== "" && name === error.field);

        if (control === undefined) {
            replace(problems, trouble(error));
        } else {
            markField(control, error.message);
            control.focus();
        }
        return false;
    }
}

/* Ask before the page is left while the form holds input that was not sent. */
export function guardForm(element, signal) {
    let typed = false;

    element.addEventListener("input", () => { typed = true; });
    element.addEventListener("reset", () => { typed = false; });
    guardLeaving(signal, () => typed && element.isConnected);
    return element;
}

/* Draw a form with one button.  It is emptied after send(values) has succeeded. */
export function form(fields, text, send) {
    const problems = el("div", {});
    const onsubmit = async (event) => {
        event.preventDefault();
        if (await submit(event.target, problems, send)) {
            event.target.reset();
        }
    };

    return el("form", { class: "member", onsubmit }, fields, problems,
              el("div", { class: "tools" }, el("button", { class: "main" }, text)));
}
