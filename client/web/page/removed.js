/* SPDX-License-Identifier: MPL-2.0 */
/* removed.js - List the members whom this chapter has removed, to restore or erase them.
 *
 * The search is not part of the address, where a name would outlast its erasure. */
import { rowButton } from "./dialog_button.js";
import { el, fill, replace } from "./dom.js";
import { askToErase } from "./erasure.js";
import { _, time } from "./language.js";
import { action, say, trouble } from "./message.js";
import { drawMirrorNote, isMirrored, LISTED, markListed } from "./mirror.js";
import { ask } from "./server.js";
import { actionColumn, table } from "./table.js";
import { drawConsequences } from "./written.js";

const PAGE_SIZE = 50;
const TYPING_PAUSE_MS = 200;

/* Read results on demand.  The daemon's pages may be short or empty, so they are joined here. */
class Results {
    members = [];
    #request;
    #complete = false;

    constructor(search) {
        this.#request = { search, limit: 4 * PAGE_SIZE };
    }

    async fetch(count) {
        while (!this.#complete && this.members.length < count) {
            const request = this.#request;
            const { members, cursor } = await ask("members.removed", request);

            if (request === this.#request) { /* or a download has fetched this page meanwhile */
                this.members.push(...members);
                this.#request = { ...request, cursor };
                this.#complete = cursor === undefined;
            }
        }
    }
}

function drawButtons(member, redraw) {
    const { id } = member;
    const name = member.name ?? _("(no name)");
    const restore = async () => {
        const result = await ask("members.restore", { id });

        say([fill(_("{name} was restored."), { name }), ...drawConsequences(result)],
            el("a", { href: `#/member/${id}` }, _("Show the member")));
        await redraw();
    };

    return [member.restorable && !member[LISTED] && rowButton(_("Restore"), name, restore),
            rowButton(_("Erase permanently"), name, () => askToErase(id, name), "danger")];
}

function drawTable(results, count, page, redraw) {
    const download = () => results.fetch(Infinity).then(() => results.members);
    const reasonOf = ({ transferred, who, merged_into: kept }) => transferred ? _("Transferred to another chapter")
        : kept ? el("a", { href: `#/member/${kept}` }, _("Merged into another record"))
        : who && !who.startsWith("uid ") ? fill(_("Removed by {name}"), { name: who }) : _("Removed");

    return table(_("Removed members"), [
        [_("Name"), ({ id, name }) => el("a", { href: `#/member/${id}` }, el("bdi", {}, name ?? _("(no name)")))],
        [_("E-mail"), ({ email }) => email && el("bdi", {}, email)],
        [_("Date"), ({ removed }) => removed && time(removed), null, ({ removed }) => removed?.slice(0, 10)],
        [_("Reason"), (member) => el("span", {}, reasonOf(member))],
        !page.readOnly && actionColumn((member) => drawButtons(member, redraw)),
    ], results.members.slice(0, count), { download });
}

/* Resolve to a function that loads the list into place. */
export async function makeRemoved(place, page) {
    const search = el("input", { type: "search", id: "removed-search", autocomplete: "off", spellcheck: "false",
                                 "aria-label": _("Search removed members"), placeholder: _("Search removed members") });
    const empty = el("div", { role: "status" });
    const list = el("div", {});
    const mirrored = await isMirrored();
    let results = null;
    let timer = 0;

    const show = async (count) => {
        const asked = results;
        const failure = await asked.fetch(count + 1).then(() => markListed(mirrored ? asked.members : [])).catch((error) => error);

        if (asked !== results) {
            return; /* a newer search has begun */
        }
        const showMore = async () => {
            await show(count + PAGE_SIZE);
            list.querySelectorAll("tbody th a")[count]?.focus();
        };

        place.hidden = !failure && asked.members.length === 0 && search.value === "";
        replace(empty, !failure && asked.members.length === 0 && el("p", { class: "nobody" },
                _("No removed member matches your search.")));
        replace(list, failure ? trouble(failure) : asked.members.length > 0 && [
            drawTable(asked, count, page, () => start(count)),
            asked.members.length > count && el("div", { class: "tools" }, action(_("Show more"), showMore))]);
    };
    const start = (count = PAGE_SIZE) => {
        results = new Results(search.value);
        return show(count);
    };

    search.addEventListener("input", () => {
        clearTimeout(timer);
        timer = setTimeout(start, TYPING_PAUSE_MS);
    });
    replace(place, el("h2", {}, _("Removed members")), mirrored && drawMirrorNote(), search, empty, list);
    return start;
}
