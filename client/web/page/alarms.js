/* SPDX-License-Identifier: MPL-2.0 */
/* alarms.js - Show the daemon's alarms. */
import { el, fill } from "./dom.js";
import { n_, number } from "./language.js";
import { technicalDetails } from "./message.js";

const ALARMS_SHOWN = 2;

export function drawAlarms(alarms) {
    const sorted = [...alarms].sort((a, b) => (b.level === "critical") - (a.level === "critical"));
    const more = alarms.length - ALARMS_SHOWN;
    const list = (some) => el("ul", { class: "alarms" }, some.map((alarm) =>
        el("li", { class: alarm.level }, el("p", { lang: "en" }, alarm.text), technicalDetails([alarm.remedy]))));

    return alarms.length > 0 && [
        list(sorted.slice(0, ALARMS_SHOWN)),
        more > 0 && el("details", {},
            el("summary", {}, fill(n_("One more notice", "{count} more notices", more),
                                   { count: number(more) })),
            list(sorted.slice(ALARMS_SHOWN))),
    ];
}

/* Draw the reply to "explain", or nothing if all is well. */
export const drawExplanation = (why) => why.cause !== "none" && drawAlarms([why]);
