/* SPDX-License-Identifier: MPL-2.0 */
/* dialog_button.js - Draw a button whose work opens a dialog. */
import { button, fillText } from "./dom.js";
import { _ } from "./language.js";
import { say, trouble } from "./message.js";

/* Unlike action(), the button is not disabled meanwhile, so the focus can return to it when the dialog
 * closes.  A second click is ignored until then. */
export function dialogButton(text, work, look = "") {
    let working = false;

    return button(text, async () => {
        const done = () => { working = false; };

        if (working) {
            return;
        }
        working = true;
        document.addEventListener("close", done, { capture: true, once: true });
        await work().catch((error) => say(trouble(error)));
        done();
    }, look);
}

/* Draw such a button for a table's row.  name says which row, for screen readers. */
export const rowButton = (text, name, work, look = "") => Object.assign(
    dialogButton(text, work, `quiet ${look}`), { ariaLabel: fillText(_("{action}: {name}"), { action: text, name }) });
