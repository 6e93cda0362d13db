/* SPDX-License-Identifier: MPL-2.0 */
/* chapter.js - one chapter: why it is as it is, in the words of `explain`; its health and officers. */
import { drawAlarms } from "./alarms.js";
import { askChapters, markState } from "./chapters.js";
import { el, fill, update } from "./dom.js";
import { drawHealth } from "./health.js";
import { _, date } from "./language.js";
import { follow } from "./live.js";
import { figures } from "./pieces.js";
import { markGroup } from "./regions.js";
import { askSeats, drawSeats } from "./seats.js";
import { ask } from "./server.js";

function sayDissolved({ dissolved, into }, nodes) {
    const name = nodes.find((one) => one.chapter === into)?.name ?? into;

    return dissolved && el("p", { class: "detail" }, fill(
        into ? _("Dissolved on {day}. Its members were offered to {name}.") : _("Dissolved on {day}."),
        { day: date(dissolved.slice(0, 10)), name }));
}

export function showChapter(main, page, code) {
    return follow(main, page, async () => {
        const [why, { nodes }, seats] = await Promise.all([
            ask("explain", { chapter: code }), askChapters(), askSeats(code)]);
        const chapter = nodes.find((one) => one.chapter === code);

        update(main,
               el("div", { class: "apart" },
                  el("div", {}, el("h1", {}, el("bdi", {}, chapter.name)), markState(chapter),
                     markGroup(chapter), sayDissolved(chapter, nodes),
                     chapter.region && el("p", { class: "detail" },
                                          fill(_("Region: {name}"), { name: chapter.region })),
                     el("p", { class: "detail" },
                        fill(_("Last contact: {when}"), { when: chapter.heard }))),
                  figures([_("Members"), chapter.members])),
               why.cause !== "none" && drawAlarms([why]),
               chapter.health && drawHealth(chapter.health),
               el("h2", {}, _("Seats")),
               chapter.state === "revoked" || chapter.hold_reason === "revoked"
                   ? el("p", { class: "detail" }, _("All terms ended when the chapter was revoked."))
                   : drawSeats(seats));
    });
}
