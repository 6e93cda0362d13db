/* SPDX-License-Identifier: MPL-2.0 */
/* table_requests.js - Ask the daemon for the members that the member table shows or selects. */
import { kinds, LINK_NOTE, statuses } from "./fields.js";
import { _, countries, locale } from "./language.js";
import { ask } from "./server.js";
import { chapterOf, LAST_NAME, PAGE_SIZE, sortOf } from "./table_state.js";

const IDS_PER_REQUEST = 20000;
const ATTEMPTS = 3;

/* A field that is stored as a code is sorted by the names that the reader sees. */
function orderOf(field, chapters) {
    const names = new Map([
        ["country", countries], ["status", () => Object.entries(statuses)], ["kind", () => Object.entries(kinds)],
        ["chapter", () => chapters.map(({ chapter, name }) => [chapter, name || chapter])],
    ]).get(field)?.();

    return names?.sort((a, b) => a[1].localeCompare(b[1], locale)).map(([code]) => code);
}

/* The arguments of members.find, without those for paging. */
export function requestOf(state, page, { chapters, facets }) {
    const { search, status, kind, country, tag, region, from, to } = state;
    const { field, descending } = sortOf(state);
    const sorted = field === LAST_NAME ? facets.last_names ?? "name" : field;
    const all = { search, status, kind, country, tag, region, expires_from: from, expires_to: to, class: state.class,
                  fields: state.field && state.value && { [state.field]: state.value }, renews_here: state.renews === "here",
                  chapter: chapterOf(state, page), sort: `${descending ? "-" : ""}${sorted}`,
                  by: field === LAST_NAME && "last_name", order: orderOf(field, chapters), once: true,
                  by_home: page.isHq && state.home !== "", undated: state.undated !== "",
                  ...status === "overdue" && { status: "active", overdue: true } };

    return { ...Object.fromEntries(Object.entries(all).filter(([, value]) => value)), ...country && { country: country.trim() } };
}

/* Ask until the daemon has looked at every member. */
export async function askComplete(name, args, signal) {
    for (;;) {
        const reply = await ask(name, args);

        signal.throwIfAborted();
        if (reply.complete) {
            return reply;
        }
    }
}

/* Return a text that differs whenever a member of the chapter, or of any chapter, may have changed. */
export const positionOf = async (chapter, signal) =>
    (await askComplete("members.find", { chapter, brief: true, limit: 0 }, signal)).position;

/* Fetch a page, counted from 1.  The daemon sends very large members in several parts. */
export async function pageOf(request, number, signal) {
    let reply = { members: [], cut: true };

    while (reply.cut) {
        const { members } = reply;

        reply = await askComplete("members.find", { ...request, limit: PAGE_SIZE - members.length,
                                                    offset: (number - 1) * PAGE_SIZE + members.length }, signal);
        reply.link_notes?.forEach((note, at) => { reply.members[at][LINK_NOTE] = note; });
        reply.members.unshift(...members);
    }
    return reply;
}

/* Fetch the ids of all matches.  A change between two requests could shift a member out of both, so
 * start again if there was one. */
export async function idsOf(request, signal) {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const next = (offset) =>
            askComplete("members.find", { ...request, brief: true, limit: IDS_PER_REQUEST, offset }, signal);
        const first = await next(0);
        let { ids, position } = first;

        while (ids.length < first.found && position === first.position) {
            const reply = await next(ids.length);

            ids = ids.concat(reply.ids);
            position = reply.position;
        }
        if (position === first.position) {
            return ids;
        }
    }
    throw new Error(_("The members are being changed right now. Try again in a moment."));
}
