/* SPDX-License-Identifier: MPL-2.0 */
/* latest_changes.js - List the latest changes to members on the overview.
 *
 * Only a member's own chapter keeps earlier versions.  For another chapter's member, it is unknown what
 * changed or whether the member is new, so the list gives the status and paid-until date afterward. */
import { el, fill, replace, update } from "./dom.js";
import { fieldName, fieldValue, withEndChanges, withoutLinkFields } from "./fields.js";
import { _, ago, date } from "./language.js";
import { ask } from "./server.js";

const SHOWN = 5;

function sayChange({ op, step, fields }) {
    if (op === "remove") {
        return _("Removed");
    }
    if (step?.op === "add") {
        return _("Added");
    }
    if (step?.who === "chapters" && !step.bulk) {
        return _("A chapter has received or answered the application");
    }
    if (step?.fields.length > 0) {
        const names = withoutLinkFields(withEndChanges(step.fields).map(({ field }) => field)).map(fieldName);

        return fill(_("Changed: {fields}"), { fields: names.join(", ") });
    }
    return fill(fields.expires ? _("{status}, paid until {day}") : "{status}",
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
    const steps = changes.filter((step) => step.time === time);

    /* Times are in whole seconds, so of several entries any could be the right one. */
    return steps.length === 1 && !steps[0].gap ? steps[0] : null;
}

/* Fetch all changes after these positions.  The daemon may send them in several parts. */
async function askLog(after) {
    const reply = await ask("log", { after });

    return reply.more ? [...reply.changes, ...await askLog(reply.after)] : reply.changes;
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
        const news = (await askLog(after)).filter(({ type, time }) => type === "member" && time);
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
        update(list, changes.length === 0 && el("li", { class: "detail" }, _("No recent changes.")),
               changes.slice(0, SHOWN).map((change) => drawChange(change, feeds, now)));
        if (list.parentNode === null) {
            replace(place, el("h2", {}, _("Latest changes")), list);
        }
    };
}
