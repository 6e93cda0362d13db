/* SPDX-License-Identifier: MPL-2.0 */
/* chapter.js - one chapter: why it is as it is, in the words of `explain`; its health and officers. */
import { askChapters, markState } from "./chapters.js";
import { el, fill, update } from "./dom.js";
import { drawHealth } from "./health.js";
import { _ } from "./language.js";
import { follow } from "./live.js";
import { drawAlarms, figures } from "./pieces.js";
import { askSeats, drawSeats } from "./seats.js";
import { ask } from "./server.js";

export function showChapter(main, page, code) {
    return follow(main, page, async () => {
        const [why, { nodes }, seats] = await Promise.all([
            ask("explain", { chapter: code }), askChapters(), askSeats(code)]);
        const chapter = nodes.find((one) => one.chapter === code);

        update(main,
               el("div", { class: "apart" },
                  el("div", {}, el("h1", {}, el("bdi", {}, chapter.name)), markState(chapter),
                     el("p", { class: "detail" },
                        fill(_("Last contact: {when}"), { when: chapter.heard }))),
                  figures([_("Members"), chapter.members])),
               why.cause !== "none" && drawAlarms([why]),
               chapter.health && drawHealth(chapter.health),
               el("h2", {}, _("Seats")), drawSeats(seats));
    });
}
