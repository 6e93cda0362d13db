/* SPDX-License-Identifier: MPL-2.0 */
/* progress.js - the speed, progress and remaining time of a long transfer. */
import { el, fillText } from "./dom.js";
import { _, n_, number } from "./language.js";

const LONG_SECONDS = 10;

function saySpeed({ slow, bytes_per_second: speed }) {
    return slow && (speed === null ? _("Slow connection.")
        : fillText(_("Slow connection (about {speed} kbit/s)."),
                   { speed: number(Math.ceil(speed / 125)) }));
}

function sayRemaining({ remaining_seconds: seconds }) {
    const minutes = Math.ceil(seconds / 60);

    return seconds !== null &&
        fillText(n_("About {count} minute remaining.", "About {count} minutes remaining.", minutes),
                 { count: number(minutes) });
}

/* Draw nothing for a transfer that is over in a moment. */
function draw(progress, figures) {
    if (!progress?.total || (!progress.slow && (progress.remaining_seconds ?? 0) < LONG_SECONDS)) {
        return false;
    }
    return el("p", { class: "detail" }, [
        saySpeed(progress),
        fillText(figures, { done: number(progress.done), total: number(progress.total) }),
        sayRemaining(progress),
    ].filter(Boolean).join(" "));
}

export const drawReceiving = ({ progress }) =>
    draw(progress, _("{done} of {total} changes received."));

export const drawSending = ({ at_hq: there }) =>
    draw(there.progress, _("{done} of {total} changes sent to headquarters."));
