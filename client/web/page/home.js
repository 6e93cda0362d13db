/* SPDX-License-Identifier: MPL-2.0 */
/* home.js - how many members there are, whether headquarters has them, and the members. */
import { drawAlarms } from "./alarms.js";
import { membersOf } from "./chapters.js";
import { el, fill, replace, update } from "./dom.js";
import { askOwnHealth, drawHealth } from "./health.js";
import { _, n_, number } from "./language.js";
import { follow } from "./live.js";
import { explanationOf } from "./message.js";
import { drawMoves } from "./moves.js";
import { drawPeople } from "./people.js";
import { headline, verdict } from "./pieces.js";
import { drawReceiving, drawSending } from "./progress.js";
import { ask } from "./server.js";

function atHeadquarters({ at_hq: there }) {
    if (there.behind_changes === 0) {
        return { well: true, text: _("Headquarters is up to date.") };
    }
    const missing = there.behind_changes;
    return {
        well: false,
        text: missing === null
            ? _("Headquarters has not received all changes yet.")
            : fill(n_("Headquarters has not confirmed the last change yet.",
                      "Headquarters has not confirmed the last {count} changes yet.", missing),
                   { count: number(missing) }),
    };
}

async function drawState(place, page) {
    const [status, counts, health] = await Promise.all([
        ask("status", { chapter: page.chapter }), ask("counts", { by: "chapter" }),
        askOwnHealth(page)]);
    const { well, text } = atHeadquarters(status.node);

    update(place, headline(membersOf(counts, page.chapter)),
           verdict(well, [text, !well && [" ", explanationOf("hq")]]),
           drawSending(status.node), drawReceiving(status.node), drawAlarms(status.alarms),
           health.filter((own) => own.state !== "good").map(drawHealth));
}

export async function showHome(main, page) {
    const state = page.isHq ? el("h1", {}, _("Members of all chapters"))
                            : el("section", { class: "state" });
    const moves = el("section", {});
    const people = el("section", { "aria-label": _("Members") });
    const counted = () => state.querySelector("h1")?.textContent;
    let findAgain = null;
    let listed = null;

    await follow(state, page, async () => {
        const before = counted();

        await Promise.all([!page.isHq && drawState(state, page), drawMoves(moves, page)]);
        /* The list follows once the number stands still: not all through an import. */
        if (findAgain !== null && counted() === before && listed !== before) {
            listed = before;
            await findAgain();
        }
    });
    listed = counted();
    replace(main, state, moves, people);
    findAgain = await drawPeople(people, page);
}
