/* SPDX-License-Identifier: MPL-2.0 */
/* removed.js - List the members whom this chapter has removed, to restore or erase them.
 *
 * The search is not part of the address, where a name would outlast its erasure. */
import { el, fill, fillText, replace } from "./dom.js";
import { askToErase } from "./erasure.js";
import { _, time } from "./language.js";
import { action, say, trouble } from "./message.js";
import { drawMirrorNote, isMirrored, LISTED, markListed } from "./mirror.js";
import { backLink, heading } from "./pieces.js";
import { ask } from "./server.js";
import { table } from "./table.js";
import { lastTableAddress } from "./table_state.js";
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
    const labeled = (text, work, look) => Object.assign(action(text, work, look),
        { ariaLabel: fillText("{text}: {name}", { text, name }) });

    return el("div", { class: "row-actions" }, member.restorable && !member[LISTED] && labeled(_("Restore"), restore),
              labeled(_("Erase permanently"), () => askToErase(id, name), "danger"));
}

function drawTable(results, count, page, redraw) {
    const download = () => results.fetch(Infinity).then(() => results.members);
    const reasonOf = ({ transferred, who, merged_into: kept }) => transferred ? _("Transferred to another chapter")
        : kept ? el("a", { href: `#/member/${kept}` }, _("Merged into another record"))
        : who && !who.startsWith("uid ") ? fill(_("Removed by {name}"), { name: who }) : _("Removed");

    return table(_("Recently removed"), [
        [_("Name"), ({ id, name }) => el("a", { href: `#/member/${id}` }, el("bdi", {}, name ?? _("(no name)")))],
        [_("E-mail"), ({ email }) => email && el("bdi", {}, email)],
        [_("Date"), ({ removed }) => removed && time(removed), null, ({ removed }) => removed?.slice(0, 10)],
        [_("Reason"), (member) => el("span", {}, reasonOf(member))],
        !page.readOnly && [_("Actions"), (member) => drawButtons(member, redraw), "figure"],
    ], results.members.slice(0, count), { download });
}

export async function showRemoved(main, page) {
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

        replace(empty, !failure && asked.members.length === 0 && el("p", { class: "nobody" },
                search.value === "" ? _("No members were removed recently.") : _("No removed member matches your search.")));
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
    await start();
    replace(main, backLink(lastTableAddress(), _("Members")), heading(_("Recently removed")), mirrored && drawMirrorNote(),
            el("p", { class: "lead" }, _("You can restore a removed member for up to 30 days. Their details stay in the history"
              + " for longer. If someone asks you to delete their data, erase them permanently.")),
            el("div", { class: "removed" }, search, empty, list));
}
