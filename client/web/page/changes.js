/* SPDX-License-Identifier: MPL-2.0 */
/* changes.js - what changes while one looks. */
import { el, replace, update } from "./dom.js";
import { _, ago } from "./language.js";
import { ask } from "./server.js";

const SHOWN = 5;

function drawChange(change, feeds, now) {
    const feed = feeds.find(({ chapter }) => chapter === change.chapter);

    return el("li", {},
              change.op === "remove" ? el("span", {}, _("A member was removed"))
                  : el("a", { href: `#/member/${change.id}` },
                       el("bdi", {}, change.fields.name ?? _("A member"))),
              el("span", { class: "small" }, ago(change.time, now)),
              el("bdi", { class: "small" }, feed?.name || change.chapter));
}

/* Returns what draws it, given the feeds of `status` and the daemon's time.  The last few changes of
 * a feed are read anew whenever it has moved: an import is no flood, and who was erased goes. */
export function makeChanges(place) {
    const list = el("ul", {});
    const read = new Map(); /* code -> the state of its feed then */
    const removed = new Map(); /* id -> when that was seen: a removal bears no time */
    let changes = [];

    const readNews = async (feeds, moved, now) => {
        const after = Object.fromEntries(feeds.map(
            (feed) => [feed.chapter, moved.includes(feed) ? Math.max(0, feed.seq - SHOWN) : feed.seq]));
        const news = (await ask("log", { after })).changes.filter(({ type }) => type === "member");

        for (const change of news.filter(({ op }) => op === "remove")) {
            if (change.seq > read.get(change.chapter)?.seq) {
                removed.set(change.id, now);
            }
            change.time = removed.get(change.id);
        }
        moved.forEach((feed) => read.set(feed.chapter, feed));
        const isRead = ({ chapter }) => moved.some((feed) => feed.chapter === chapter);

        changes = [...news.filter((change) => change.time && isRead(change)).reverse(),
                   ...changes.filter((change) => !isRead(change))]
            .sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
    };

    return async (feeds, now) => {
        const moved = feeds.filter(({ chapter, head_hash: hash, hq_seq: seq }) =>
            read.get(chapter)?.head_hash !== hash || read.get(chapter).hq_seq !== seq);

        if (moved.length > 0) {
            await readNews(feeds, moved, now);
        }
        update(list, changes.length === 0 && el("li", { class: "detail" }, _("Nothing yet.")),
               changes.slice(0, SHOWN).map((change) => drawChange(change, feeds, now)));
        if (list.parentNode === null) {
            replace(place, el("h2", {}, _("Latest changes")), list);
        }
    };
}
