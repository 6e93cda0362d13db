/* SPDX-License-Identifier: MPL-2.0 */
/* live.js - keeps a part of the page up to date while somebody looks at it. */
import { el, update } from "./dom.js";
import { _ } from "./language.js";
import { trouble } from "./message.js";

const LOOK_MS = 2000;

const pause = el("input", { type: "checkbox" });

/* For who reads slowly, or pays for the line. */
export const drawPause = () => el("label", { class: "choice" }, pause, _("Pause updates"));

export const isPaused = () => pause.checked;
export const onPause = (listener) => pause.addEventListener("change", listener);

/* Calls look now, and again until the part is left.  A failure stands before place for as long as
 * it lasts: what is shown is old then. */
export async function follow(place, page, look, everyMs = LOOK_MS) {
    const problems = el("div", { class: "not-updated" });
    const again = async () => {
        if (page.signal.aborted) {
            return;
        }
        if (!document.hidden && !pause.checked) {
            const error = await look().then(() => null, (failure) => failure);

            if (error !== null && !problems.isConnected) {
                place.before(problems);
            }
            update(problems, trouble(error));
        }
        setTimeout(again, everyMs);
    };

    await look();
    setTimeout(again, everyMs);
}
