/* SPDX-License-Identifier: MPL-2.0 */
/* table_selection.js - Keep the members that are selected in the table, and offer actions on them. */
import { hasClasses } from "./classes.js";
import { button, el, fill, update } from "./dom.js";
import { isApplicant, isForLife, isLinked, isTagsField, LINK_NOTE } from "./fields.js";
import { _, n_, number } from "./language.js";
import { action, warn } from "./message.js";
import { LISTED, listRenews, markListed } from "./mirror.js";
import { idsOf } from "./table_requests.js";

/* [label, function in actions.js, whether it changes the members, the number of members if that is fixed] */
const ANSWERS = [[_("Approve"), "approveMembers", true], [_("Decline"), "declineMembers", true]];
const ACTIONS = [
    [_("Renew"), "renewMembers", true],
    [_("For life"), "setForLife", true],
    [_("Edit tags"), "tagMembers", true],
    [_("Set country"), "setCountry", true],
    [_("Set class"), "setClass", true],
    [_("Copy e-mail addresses"), "copyAddresses", false],
    [_("Export"), "exportMembers", false],
    [_("Transfer"), "transferMembers", true],
    [_("Merge"), "mergeMembers", true, 2],
    [_("Remove"), "removeMembers", true],
];

export class Selection {
    #members = new Map(); /* id -> the member, as far as the fields are known */
    #page;
    #source;
    #since = null; /* the table's position when the first member was selected */
    #clearings = 0; /* so that a late answer selects nobody */
    #anchor = null; /* the id of the member who was last clicked, where a range begins */
    #acting = false;
    #view = null;

    /* source.run(function name, {ids, name}) performs an action, and resolves to whether it was done.
     * source.position() and source.matchesSince(position) tell what has changed among the members. */
    constructor(page, source) {
        this.#page = page;
        this.#source = source;
        this.bar = el("div", { class: "selection", role: "group", "aria-label": _("Selected members") });
    }

    /* Attach to a newly drawn table.  view is {table, members, found, request}. */
    attach(view) {
        this.#view = view;
        view.members.filter(({ id }) => this.#members.has(id)).forEach((member) => this.#set(member, true));
        view.table.addEventListener("click", (event) => this.#pick(event));
        view.table.addEventListener("mousedown", (event) => /* or Shift would select the rows' text */
            event.shiftKey && event.target.closest(".pick") && event.preventDefault());
        view.table.addEventListener("keydown", (event) => { /* the actions may be a hundred Tabs away */
            if (event.key === "Enter" && event.target.matches(".pick input")) {
                event.preventDefault();
                this.#focusActions();
            }
        });
        this.#draw();
    }

    clear() {
        this.#clearings++;
        this.#anchor = null;
        this.#members.clear();
        this.#draw();
    }

    /* Toggle a row, or all rows.  With Shift, do the same to the rows since the last click. */
    #pick(event) {
        const { target, shiftKey } = event;
        const { table, members } = this.#view;
        const box = target.closest(".pick")?.querySelector("input");

        /* A label passes its click on to the box, but in Firefox not with Shift. */
        if (!box || (target !== box && !shiftKey) || table.closest(".loading")) {
            return;
        }
        if (target !== box) {
            event.preventDefault();
            box.checked = !box.checked;
        }
        const at = members.findIndex(({ id }) => id === box.value);
        const anchor = shiftKey ? members.findIndex(({ id }) => id === this.#anchor) : -1;
        const ends = [at, anchor < 0 ? at : anchor];

        if (this.#members.size === 0) {
            this.#since = this.#source.position();
        }
        (at < 0 ? members : members.slice(Math.min(...ends), Math.max(...ends) + 1))
            .forEach((member) => this.#set(member, box.checked));
        this.#anchor = box.value;
        this.#draw();
    }

    #focusActions() {
        this.bar.querySelector(".tools button")?.focus();
    }

    #set(member, selected) {
        if (selected) {
            this.#members.set(member.id, member);
        } else {
            this.#members.delete(member.id);
        }
    }

    async #selectAll() {
        const { request } = this.#view;
        const clearings = this.#clearings;
        const all = (await idsOf(request, this.#page.signal)).map((id) => ({ id, chapter: request.chapter, status: request.status }));

        await markListed(this.#page.mirrored ? all : []);
        if (clearings === this.#clearings && JSON.stringify(request) === JSON.stringify(this.#view.request)) {
            this.#members = new Map(all.map((member) => [member.id, member]));
            this.#draw();
            this.#focusActions();
        }
    }

    /* Deselect members who have left the list since they were selected.  If a colleague has just
     * renewed them, they must not be renewed twice.  Return whether the action can go ahead. */
    async #isCurrent() {
        const clearings = this.#clearings;
        const matches = await this.#source.matchesSince(this.#since);
        const gone = [...this.#members.keys()].filter((id) => matches?.has(id) === false);

        if (clearings !== this.#clearings) {
            return false;
        }
        if (gone.length > 0) {
            gone.forEach((id) => this.#members.delete(id));
            this.#draw();
            warn(fill(n_("{count} member is no longer on this list and was deselected. Check your selection and try again.",
                         "{count} members are no longer on this list and were deselected. Check your selection and try again.",
                         gone.length), { count: number(gone.length) }));
        }
        return gone.length === 0 && this.#members.size > 0;
    }

    /* On a slow link there is time to press a second button before the first dialog opens. */
    async #actOnce(name, changes) {
        if (!this.#acting) {
            this.#acting = true;
            await this.#act(name, changes).finally(() => { this.#acting = false; });
        }
    }

    async #act(name, changes) {
        if (changes && !await this.#isCurrent()) {
            return;
        }
        const ids = [...this.#members.keys()];
        const only = ids.length === 1 ? this.#members.get(ids[0]).name : undefined;
        const hasLinked = !this.#page.isHq && [...this.#members.values()].some(isLinked);

        if (await this.#source.run(name, { ids, name: only, hasLinked }) && changes) {
            this.clear();
        }
    }

    #markRows() {
        const { table, members } = this.#view;
        const here = members.filter(({ id }) => this.#members.has(id)).length;

        for (const box of table.querySelectorAll("input")) {
            box.checked = box.id === "pick-all" ? here === members.length : this.#members.has(box.value);
            box.indeterminate = box.id === "pick-all" && here > 0 && here < members.length;
        }
        return here;
    }

    #draw() {
        if (this.#view === null) {
            return;
        }
        const { members, found } = this.#view;
        const here = this.#markRows();
        const count = this.#members.size;
        const own = [...this.#members.values()].every(({ chapter }) => chapter === this.#page.chapter);
        const listed = [...this.#members.values()].filter((member) => member[LISTED]);
        const pending = listed.some(isApplicant) ? 0 : [...this.#members.values()].filter(isApplicant).length;
        const actions = pending === count ? [...ANSWERS, ...ACTIONS] : [...ACTIONS, ...pending > 0 ? ANSWERS : []];
        const hqDecides = !this.#page.isHq && [...this.#members.values()].every(isLinked);
        const useless = { transferMembers: [...this.#members.values()].every(isLinked), removeMembers: listed.length > 0,
                          setCountry: hqDecides || listed[0]?.[LISTED].has("country"), mergeMembers: hqDecides,
                          setClass: hqDecides || !hasClasses() || listed[0]?.[LISTED].has("member_class"),
                          tagMembers: [...listed[0]?.[LISTED].keys() ?? []].some(isTagsField),
                          renewMembers: listed.some(listRenews) || [...this.#members.values()].every((member) => member[LINK_NOTE] || isForLife(member)),
                          setForLife: !this.#view.request.undated };
        const offered = actions.filter(([, name, changes, needed = count]) => !useless[name] &&
            needed === count && (!changes || (own && !this.#page.readOnly)));

        this.bar.hidden = count === 0;
        update(this.bar, count > 0 && [
            el("p", {},
               el("strong", { role: "status" }, fill(n_("{count} selected", "{count} selected", count), { count: number(count) })),
               count > here && el("span", { class: "detail" },
                   fill(_("({count} not on this page)"), { count: number(count - here) })),
               here === members.length && found > members.length && count !== found && action(
                   fill(_("Select all {count}"), { count: number(found) }), () => this.#selectAll(), "quiet"),
               button(_("Clear selection"), () => this.clear(), "quiet")),
            el("div", { class: "tools" },
               !own && !this.#page.readOnly && el("span", { class: "detail" },
                   _("Only a member's own chapter can make changes.")),
               offered.map(([label, name, changes]) => action(label, () => this.#actOnce(name, changes),
                   { [actions[0][1]]: "main", removeMembers: "danger" }[name]))),
        ]);
    }
}
