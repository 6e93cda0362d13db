/* SPDX-License-Identifier: MPL-2.0 */
/* life_control.js - Draw the box "For life" of a member form.  It works like a Control of member_controls.js. */
import { isLifeClass } from "./classes.js";
import { el } from "./dom.js";
import { fieldName, LIFE } from "./fields.js";

export class LifeControl {
    field = LIFE;
    incomplete = false;
    input = el("input", { type: "checkbox", id: "field-life", onchange: () => this.#follow(false) });
    element = el("label", { class: "choice" }, this.input, fieldName(LIFE));
    #stored;
    #dates;
    #date; /* comes back when the box is cleared */
    #byClass = false;

    /* dates is the control of the end date, or null if that cannot be edited.  proposed is the usual end date. */
    constructor(stored, dates, proposed) {
        this.#dates = dates;
        this.#date = proposed;
        this.show(stored);
    }

    show(stored) {
        this.#stored = stored;
        this.input.checked = stored !== "";
        this.#follow(false);
    }

    /* Tick the box for a class such as "Life member".  Another class takes back only that tick. */
    followClass(code) {
        const ticks = isLifeClass(code);

        if (ticks ? !this.input.checked : this.#byClass) {
            this.input.checked = ticks;
            this.#follow(ticks);
        }
    }

    #follow(byClass) {
        const input = this.#dates?.input;

        this.#byClass = byClass;
        if (input === undefined || input.disabled === this.input.checked) {
            return;
        }
        input.disabled = this.input.checked;
        this.#date = input.value || this.#date;
        input.value = input.disabled ? "" : this.#date;
    }

    get value() {
        return this.input.checked ? this.#stored || "yes" : "";
    }
}
