/* SPDX-License-Identifier: MPL-2.0 */
/* holders.js - Say who holds this node's backup, and how old it is (`node.held` in the reply to "status"). */
import { el, fill } from "./dom.js";
import { _, age, time } from "./language.js";
import { mark } from "./pieces.js";

const refusals = {
    "no-space": _("{name} cannot take the newest backup, because its disk is too full. Tell its administrator."),
    "too-large": _("{name} cannot take the newest backup, because the file is too large. Tell headquarters."),
    "too-often": _("{name} has taken enough for today, and takes the newest backup later."),
    "has-earlier": _("{name} cannot take the newest backup while it keeps an earlier one. Ask for the earlier one to be deleted, if you do not need it."),
};

/* Draw the verdict in a few words. */
export function markHeld({ current, holders, unheld }) {
    const filled = holders.filter((holder) => holder.time !== null);

    if (filled.length === 0) {
        return mark(unheld ? "warn" : "off", _("No other computer has a backup yet"));
    }
    if (!filled.some(({ elsewhere }) => elsewhere)) {
        return mark("warn", _("The backup is only on this computer"));
    }
    return current && !unheld ? mark("good", _("The backup is up to date"))
        : mark(unheld ? "warn" : "off", _("Some changes are not in the backup yet"));
}

function sayHolder({ time: made, age_seconds: seconds, elsewhere }, name) {
    if (made === null) {
        return fill(_("{name} will hold it, and has not received it yet."), { name });
    }
    return fill(elsewhere ? _("Held by {name}. Made: {when}.") : _("Held by {name}, on this same computer. Made: {when}."),
                { name, when: seconds === null ? time(made) : age(seconds) });
}

export function drawHolders({ holders }, nameOf, page) {
    if (holders.length === 0) {
        return el("p", {}, page.isHq ? _("Chapters will hold it automatically.")
            : _("Headquarters holds an encrypted backup of your chapter once it has connected."));
    }
    return el("ul", { class: "holders" }, holders.map((holder) => {
        const name = nameOf(holder.chapter);

        return el("li", {}, sayHolder(holder, name),
                  holder.earlier && [" ", fill(_("It also keeps an earlier backup of {time}."), { time: time(holder.earlier) })],
                  refusals[holder.refusal] && [" ", el("strong", {}, fill(refusals[holder.refusal], { name }))]);
    }));
}
