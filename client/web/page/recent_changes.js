/* SPDX-License-Identifier: MPL-2.0 */
/* recent_changes.js - List the recent changes to members, each with its members and its undo. */
import { counted, drawName, drawState, undoButton } from "./bulk.js";
import { el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf } from "./fields.js";
import { _, locale, n_, time } from "./language.js";
import { action, trouble } from "./message.js";
import { backLink, heading } from "./pieces.js";
import { ask, chapterNames } from "./server.js";

const PAGE_ROWS = 25;
const PAGE_NAMES = 500;

function describe({ kind, name, members, member_name: member }, nameOf) {
    const text = {
        edit: new Map([["approve", _("Approved: {members}")], ["decline", _("Declined: {members}")]]).get(name) ??
            _("Edit: {members}"),
        lapse: _("Marked as lapsed: {members}"),
        renew: _("Renewal: {members}"),
        tag: _("Tag \"{name}\" added: {members}"),
        untag: _("Tag \"{name}\" removed: {members}"),
        merge: _("Merge: {members}"),
        remove: _("Removal: {members}"),
        transfer: _("Transfer to {name}: {members}"),
    }[kind] ?? "{members}";

    return fill(text, {
        name: kind === "transfer" ? nameOf(name) : name ?? "…", /* an erasure may have removed the tag */
        members: member ?? el("span", {}, counted(n_("{count} member", "{count} members", members), members)).textContent,
    });
}

/* Draw the change's members, folded away.  They are fetched when the user unfolds them. */
function drawMembers({ bulk, time: when }, titleId) {
    const place = el("div", {});
    const members = [];

    async function load(cursor) {
        const answer = await ask("bulk.list", { bulk, time: when, cursor, limit: PAGE_NAMES });

        members.push(...answer.members);
        members.sort((a, b) => (a.name ?? "").localeCompare(b.name ?? "", locale));
        replace(place, el("ul", {}, members.map((member) => drawName(member, true))),
                answer.cursor ? action(_("Show more"), () => load(answer.cursor))
                    : members.length === 0 && el("p", { class: "hint" }, _("These members have been erased.")));
    }
    const ontoggle = ({ target }) =>
        target.open && members.length === 0 && load().catch((error) => replace(place, trouble(error)));

    return el("details", { class: "affected", ontoggle },
              el("summary", { "aria-describedby": titleId }, _("Show members")), place);
}

function drawAccepted({ accepted, members }) {
    return accepted > 0 && el("span", { class: "badge active" }, accepted === members ? _("Accepted")
        : counted(n_("{count} accepted", "{count} accepted", accepted), accepted));
}

function drawChange(change, page, nameOf, changed) {
    const { bulk, state, who, fields = [] } = change;
    const title = el("span", { id: `change-${bulk}` }, describe(change, nameOf));
    const edited = fieldsOf(Object.fromEntries(fields.map((field) => [field, true]))).map(fieldName);
    const control = change.undoable && !page.readOnly &&
        undoButton(change, changed, state === "done" && !change.accepted ? _("Undo") : _("Undo the rest"));

    if (control) {
        control.setAttribute("aria-describedby", title.id);
    }
    return el("li", {},
              /* "uid 1000" stands for anyone who used the computer's own account. */
              el("div", {}, title, el("span", { class: "detail" }, time(change.time),
                                      !/^uid \d+$/.test(who) && [" · ", el("bdi", {}, who)],
                                      edited.length > 0 && [" · ", el("bdi", {}, edited.join(", "))])),
              drawAccepted(change), drawState(change), control, drawMembers(change, title.id));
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
                    n_("A change can be undone for {count} day. Later edits are kept.",
                       "A change can be undone for {count} days. Later edits are kept.", answer.days), answer.days)),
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
