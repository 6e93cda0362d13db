/* SPDX-License-Identifier: MPL-2.0 */
/* latest_changes.js - List the latest changes to members on the overview.
 *
 * Only a member's own chapter keeps earlier versions.  For another chapter's member, the list says
 * whether the member is new, and gives the status and the paid-until date after the change. */
import { el, fill, replace, update } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { _, ago, date } from "./language.js";
import { ask } from "./server.js";

const SHOWN = 5;

/* A version 7 id starts with the time at which the member was added, in milliseconds.  The change's
 * time is in whole seconds, and may come from a separate reading of the clock. */
const isNew = ({ id, time }) => id[14] === "7" &&
    Math.abs(Math.floor(parseInt(id.replace("-", "").slice(0, 12), 16) / 1000) - Date.parse(time) / 1000) <= 1;

function sayChange(change) {
    const { op, step, fields } = change;

    if (op === "remove") {
        return _("Removed");
    }
    if (step ? step.op === "add" : isNew(change)) {
        return _("Added");
    }
    if (step?.fields.length > 0) {
        return fill(_("Changed: {fields}"), { fields: step.fields.map(({ field }) => fieldName(field)).join(", ") });
    }
    return fill(fields.expires ? _("Updated: {status}, paid until {day}") : _("Updated: {status}"),
                { status: fieldValue("status", fields.status), day: date(fields.expires) });
}

function drawChange(change, feeds, now) {
    const feed = feeds.find(({ chapter }) => chapter === change.chapter);
    const name = el("bdi", {}, change.fields?.name ?? change.name ?? _("A member"));

    return el("li", {},
              change.op === "remove" ? name : el("a", { href: `#/member/${change.id}` }, name),
              el("span", { class: "small" }, ago(change.time, now)),
              el("span", { class: "small what" }, sayChange(change), " · ",
                 el("bdi", {}, feed?.name || change.chapter)));
}

/* Fetch the history's entry for a change, or null if it has none. */
async function askStep({ id, time }) {
    const { changes } = await ask("members.history", { id }).catch(() => ({ changes: [] }));

    return changes.find((step) => step.time === time && !step.gap) ?? null;
}

/* Return a function that draws the list, given the feeds of `status` and the daemon's time.  It reads
 * a feed's last changes again whenever the feed has changed, so an erased member disappears. */
export function makeLatestChanges(place, page) {
    const list = el("ul", {});
    const read = new Map(); /* code -> the state of its feed when it was last read */
    let changes = [];

    const readNews = async (feeds, moved) => {
        const after = Object.fromEntries(feeds.map(
            (feed) => [feed.chapter, moved.includes(feed) ? Math.max(0, feed.seq - SHOWN) : feed.seq]));
        const news = (await ask("log", { after })).changes.filter(({ type, time }) => type === "member" && time);
        const isRead = ({ chapter }) => moved.some((feed) => feed.chapter === chapter);

        moved.forEach((feed) => read.set(feed.chapter, feed));
        changes = [...news.filter(isRead).reverse(), ...changes.filter((change) => !isRead(change))]
            .sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
        await Promise.all(changes.slice(0, SHOWN)
            .filter(({ chapter, op, step }) => chapter === page.chapter && op === "put" && step === undefined)
            .map(async (change) => { change.step = await askStep(change); }));
    };

    return async (feeds, now) => {
        const moved = feeds.filter(({ chapter, head_hash: hash, hq_seq: seq }) =>
            read.get(chapter)?.head_hash !== hash || read.get(chapter).hq_seq !== seq);

        if (moved.length > 0) {
            await readNews(feeds, moved);
        }
        update(list, changes.length === 0 && el("li", { class: "detail" }, _("No changes yet.")),
               changes.slice(0, SHOWN).map((change) => drawChange(change, feeds, now)));
        if (list.parentNode === null) {
            replace(place, el("h2", {}, _("Latest changes")), list);
        }
    };
}
