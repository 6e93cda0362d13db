/* SPDX-License-Identifier: MPL-2.0 */
/* recent_changes.js - List the recent renewals, tags, merges, removals and transfers, each with its undo. */
import { counted, undoButton } from "./bulk.js";
import { el, fill, replace } from "./dom.js";
import { _, n_, time } from "./language.js";
import { action } from "./message.js";
import { backLink, heading } from "./pieces.js";
import { ask, chapterNames } from "./server.js";

const PAGE_ROWS = 25;

function describe({ kind, name, members, member_name: member }, nameOf) {
    const text = {
        renew: _("Renewal: {members}"),
        lapse: _("Marked as lapsed: {members}"),
        tag: _("Tag \"{name}\" added: {members}"),
        untag: _("Tag \"{name}\" removed: {members}"),
        merge: _("Merge: {members}"),
        remove: _("Removal: {members}"),
        transfer: _("Transfer to {name}: {members}"),
    }[kind];

    return fill(text, {
        name: kind === "transfer" ? nameOf(name) : name ?? "…", /* an erasure may have removed the tag */
        members: member ?? el("span", {}, counted(n_("{count} member", "{count} members", members), members)).textContent,
    });
}

function drawChange(change, page, nameOf, changed) {
    const { bulk, state, who } = change;
    const title = el("span", { id: `change-${bulk}` }, describe(change, nameOf));
    const control = state !== "undone" && !page.readOnly &&
        undoButton(change, changed, state === "done" ? _("Undo") : _("Undo the rest"));

    if (control) {
        control.setAttribute("aria-describedby", title.id);
    }
    return el("li", {},
              /* "uid 1000" stands for anyone who used the computer's own account. */
              el("div", {}, title, el("span", { class: "detail" }, time(change.time),
                                      !/^uid \d+$/.test(who) && [" · ", el("bdi", {}, who)])),
              state !== "done" && el("span", { class: "badge" }, state === "undone" ? _("Undone") : _("Partly undone")),
              control);
}

async function drawRecentChanges(page) {
    const place = el("div", { class: "recent-changes" });
    const nameOf = await chapterNames();
    let wanted = PAGE_ROWS;

    async function draw() {
        const changes = [];
        let answer = {};

        do {
            answer = await ask("bulk.list", { limit: wanted - changes.length, cursor: answer.cursor });
            changes.push(...answer.changes);
        } while (answer.cursor && changes.length < wanted);
        replace(place,
                el("p", { class: "lead" }, counted(
                    n_("Renewals, tags, merges, removals and transfers can be undone for {count} day. Later edits are kept.",
                       "Renewals, tags, merges, removals and transfers can be undone for {count} days. Later edits are kept.",
                       answer.days), answer.days)),
                changes.length === 0 ? el("p", { class: "card" }, _("There are no recent changes."))
                    : el("ul", { class: "pasts" }, changes.map(
                        (change) => drawChange(change, page, nameOf, draw))),
                answer.cursor && el("div", { class: "tools" }, action(_("Show more"), () => {
                    wanted += 4 * PAGE_ROWS;
                    return draw();
                })));
    }

    await draw();
    return place;
}

export async function showChanges(main, page) {
    replace(main, backLink("#/members", _("Members")), heading(_("Recent changes")), await drawRecentChanges(page));
}
