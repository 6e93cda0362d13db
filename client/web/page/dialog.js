/* SPDX-License-Identifier: MPL-2.0 */
/* dialog.js - Ask for a confirmation or a few values in a modal dialog. */
import { button, el } from "./dom.js";
import { guardForm, submit } from "./forms.js";
import { _ } from "./language.js";
import { departures } from "./navigation.js";

/* Show a dialog.  Its button, labeled confirm, calls run(values) with the values of the fields in
 * content.  The dialog stays open while that runs, and shows its error if it fails.  Resolve to
 * {result} after success, and to null if the user cancels.  Without confirm, the dialog only informs. */
export function openDialog({ title, content, confirm, danger = false, run = (values) => values }) {
    const problems = el("div", {});
    const closed = new AbortController();
    let outcome = null;
    let running = false;

    const cancel = button(confirm ? _("Cancel") : _("Close"), () => dialog.close());
    const onsubmit = async (event) => {
        event.preventDefault();
        running = cancel.disabled = true;
        await submit(event.target, problems, async (values) => { outcome = { result: await run(values) }; });
        running = cancel.disabled = false;
        if (outcome !== null) {
            dialog.close();
        } else if (!dialog.open) { /* a second Escape closes a dialog in any case */
            dialog.showModal();
        }
    };
    const heading = el("h2", { id: "dialog-title" }, title);
    const body = el("form", { onsubmit }, heading, content, problems,
        el("div", { class: "tools" }, cancel,
           confirm && el("button", { class: danger ? "main danger" : "main" }, confirm)));
    const dialog = el("dialog", { "aria-labelledby": "dialog-title",
                                  oncancel: (event) => running && event.preventDefault() },
                      guardForm(body, closed.signal));

    departures.addEventListener("leave", () => running || dialog.close(), { signal: closed.signal });
    document.body.append(dialog);
    dialog.showModal();
    /* The browser scrolls to the first control, which can be far below what must be read first. */
    if (dialog.scrollTop > 0) {
        heading.tabIndex = -1;
        heading.focus();
        dialog.scrollTop = 0;
    }
    return new Promise((resolve) => dialog.addEventListener("close", () => {
        if (!running) {
            closed.abort();
            dialog.remove();
            resolve(outcome);
        }
    }));
}
