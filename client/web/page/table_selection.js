/* SPDX-License-Identifier: MPL-2.0 */
/* table_selection.js - Keep the members that are selected in the table, and offer actions on them. */
import { button, el, fill, replace } from "./dom.js";
import { _, n_, number } from "./language.js";
import { action } from "./message.js";
import { idsOf } from "./table_requests.js";

/* [label, function in actions.js, whether it changes the members] */
const ACTIONS = [
    [_("Renew"), "renewMembers", true],
    [_("Edit tags"), "tagMembers", true],
    [_("Copy e-mail addresses"), "copyAddresses", false],
    [_("Export"), "exportMembers", false],
    [_("Transfer"), "transferMembers", true],
    [_("Remove"), "removeMembers", true],
];

export class Selection {
    #members = new Map(); /* id -> {chapter, name}, as far as they are known */
    #page;
    #run;
    #view = null;

    /* run(function name, {ids, name}) performs an action, and resolves to whether it was done. */
    constructor(page, run) {
        this.#page = page;
        this.#run = run;
        this.bar = el("div", { class: "selection", role: "group", "aria-label": _("Selected members") });
    }

    /* Attach to a newly drawn table.  view is {table, members, found, request}. */
    attach(view) {
        this.#view = view;
        view.members.filter(({ id }) => this.#members.has(id)).forEach((member) => this.#set(member, true));
        view.table.addEventListener("change", ({ target }) => {
            view.members.filter(({ id }) => target.id === "pick-all" || id === target.value)
                .forEach((member) => this.#set(member, target.checked));
            this.#draw();
        });
        this.#draw();
    }

    clear() {
        this.#members.clear();
        this.#draw();
    }

    #set({ id, chapter, name }, selected) {
        if (selected) {
            this.#members.set(id, { chapter, name });
        } else {
            this.#members.delete(id);
        }
    }

    async #selectAll() {
        const { request } = this.#view;
        const ids = await idsOf(request, this.#page.signal);

        if (JSON.stringify(request) === JSON.stringify(this.#view.request)) {
            this.#members = new Map(ids.map((id) => [id, { chapter: request.chapter }]));
            this.#draw();
            this.bar.querySelector(".tools button")?.focus();
        }
    }

    async #act(name, changes) {
        const ids = [...this.#members.keys()];
        const only = ids.length === 1 ? this.#members.get(ids[0]).name : undefined;

        if (await this.#run(name, { ids, name: only }) && changes) {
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
        const offered = ACTIONS.filter(([, , changes]) => !changes || (own && !this.#page.readOnly));

        this.bar.hidden = count === 0;
        replace(this.bar, count > 0 && [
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
               offered.map(([label, name, changes]) => action(label, () => this.#act(name, changes),
                   { renewMembers: "main", removeMembers: "danger" }[name]))),
        ]);
    }
}
