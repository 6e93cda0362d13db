/* SPDX-License-Identifier: MPL-2.0 */
/* mirror.js - Show what the daemon says a mirrored list decides, so that no page offers to change it. */
import { el } from "./dom.js";
import { _ } from "./language.js";
import { ask } from "./server.js";

const IDS_PER_REQUEST = 1000;

const askList = (ids) => ask("mirror.get", { ids });

/* The key under which a member of the list has its fields, each with the value that may still be set. */
export const LISTED = Symbol("listed");

export async function markListed(members) {
    for (let at = 0; at < members.length; at += IDS_PER_REQUEST) {
        const some = members.slice(at, at + IDS_PER_REQUEST);
        const { fields, ids } = await askList(some.map(({ id }) => id));

        some.filter(({ id }) => ids.includes(id)).forEach((member) => { member[LISTED] = new Map(Object.entries(fields)); });
    }
}

export const isMirrored = async () => "fields" in await askList([]);

/* A renewal sets the end date, and makes the member active. */
export const listRenews = (member) => member[LISTED]?.has("expires") || (member[LISTED] && member.status === "lapsed");

export const drawMirrorNote = () => el("p", { class: "mirror screen-only" },
    _("This list is kept in another tool. Add, renew, change and remove its members there."));
