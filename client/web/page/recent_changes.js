/* SPDX-License-Identifier: MPL-2.0 */
/* recent_changes.js - List the recent changes, imports and removed members.  All undoing is here. */
import { counted, drawName, drawState, undoButton } from "./bulk.js";
import { el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf, LIFE } from "./fields.js";
import { _, locale, n_, time } from "./language.js";
import { importTitle } from "./member_history.js";
import { action, trouble } from "./message.js";
import { importButton } from "./past_imports.js";
import { backLink, heading } from "./pieces.js";
import { makeRemoved } from "./removed.js";
import { ask, chapterNames } from "./server.js";
import { lastTableAddress } from "./table_state.js";

const PAGE_ROWS = 10;
const PAGE_NAMES = 500;

function describe({ kind, name, members, member_name: member }, nameOf) {
    const text = {
        edit: new Map([["approve", _("Approved: {members}")], ["decline", _("Declined: {members}")],
                       ["adopt", _("Class or type taken from the chapter: {members}")]]).get(name) ?? _("Edit: {members}"),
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

/* "uid 1000" stands for anyone who used the computer's own account. */
function drawEntry(entry, title, facts, control, ...more) {
    const details = [time(entry.time), !/^(uid \d+|source|chapters)$/.test(entry.who) && entry.who, ...facts].filter(Boolean);

    if (control) {
        control.setAttribute("aria-describedby", title.id);
    }
    return el("li", {},
        el("div", {}, title, el("span", { class: "detail" }, details.map((text, at) => [at > 0 && " · ", el("bdi", {}, text)]))),
        drawAccepted(entry), drawState(entry), control, more);
}

function drawChange(change, page, nameOf, changed) {
    const { bulk, state, fields = [] } = change;
    const title = el("span", { id: `change-${bulk}` }, describe(change, nameOf));

    return drawEntry(change, title,
        [fieldsOf(Object.fromEntries(fields.map((field) => [field === LIFE ? "expires" : field, true]))).map(fieldName).join(", ")],
        change.undoable && !page.readOnly &&
            undoButton(change, changed, state === "done" && !change.accepted ? _("Undo") : _("Undo the rest")),
        drawMembers(change, title.id));
}

const drawImport = (past, control) => drawEntry(past,
    el("span", { id: `import-${past.import}` }, importTitle(past)),
    [past.added > 0 && counted(n_("{count} new member", "{count} new members", past.added), past.added),
     past.changed > 0 && counted(n_("{count} updated", "{count} updated", past.changed), past.changed),
     past.removed > 0 && counted(n_("{count} removed", "{count} removed", past.removed), past.removed)], control);

export async function showChanges(main, page) {
    const [place, removed] = [el("div", { class: "recent-changes" }), el("section", { class: "removed" })];
    const redraw = () => Promise.all([draw(), drawRemoved()]);
    const [nameOf, drawRemoved] = await Promise.all([chapterNames(), makeRemoved(removed, page)]);
    let wanted = PAGE_ROWS;

    async function draw() {
        const { imports } = await ask("import.list");
        const changes = [];
        let answer = {};

        do {
            answer = await ask("bulk.list", { limit: wanted - changes.length, cursor: answer.cursor });
            changes.push(...answer.changes);
        } while (answer.cursor && changes.length < wanted);
        const entries = [...changes, ...imports.filter((one) => !one.undoes)].sort((a, b) => b.time.localeCompare(a.time));

        replace(place, entries.length === 0 ? el("p", { class: "card" }, _("There are no recent changes."))
            : el("ul", { class: "pasts" }, entries.slice(0, wanted).map((entry) => "bulk" in entry
                ? drawChange(entry, page, nameOf, redraw) : drawImport(entry, !page.readOnly && importButton(entry, imports, redraw)))),
            (answer.cursor || entries.length > wanted) && el("div", { class: "tools" }, action(_("Show more"), () => {
                wanted += 10 * PAGE_ROWS;
                return draw();
            })));
    }

    await redraw();
    replace(main, backLink(lastTableAddress(), _("Members")), heading(_("Recent changes")), place, removed);
}
