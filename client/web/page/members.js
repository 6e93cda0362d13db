/* SPDX-License-Identifier: MPL-2.0 */
/* members.js - Show the member table, which is a chapter's home page.
 *
 * The daemon searches, filters and sorts.  The page holds one page of rows, and the address holds the
 * rest of the state (table_state.js). */
import { fetchClasses } from "./classes.js";
import { button, el, fill, replace, update } from "./dom.js";
import { drawOwnEnding } from "./endings.js";
import { withoutLinkFields } from "./fields.js";
import { _, n_, number } from "./language.js";
import { follow } from "./live.js";
import { action, trouble } from "./message.js";
import { drawMirrorNote, isMirrored, markListed } from "./mirror.js";
import { go, record } from "./navigation.js";
import { heading } from "./pieces.js";
import { ask } from "./server.js";
import { chooseColumns, columnsOf, drawHeaderCell, drawOrderChoice, drawRow, filledFields } from "./table_columns.js";
import { drawFilters } from "./table_filters.js";
import { drawNotes } from "./table_notes.js";
import { drawPager, pageCount } from "./table_pager.js";
import { askComplete, idsOf, pageOf, positionOf, requestOf } from "./table_requests.js";
import { Selection } from "./table_selection.js";
import { chapterOf, FILTERS, isFiltered, LAST_NAME, pageNumber, readState, rememberState, seesClasses, sortOf }
    from "./table_state.js";
import { drawTasks } from "./tasks.js";

const REFRESH_MS = 5000;

class MemberTable {
    #page;
    #state;
    #lists; /* {facets, chapters, classes}: what the filters offer */
    #filters;
    #selection;
    /* While it is loading, the keyboard must not select from the old rows either. */
    #results = el("div", { class: "results", onclick: (event) =>
        event.target.matches(".loading .pick input") && event.preventDefault() });
    #questions = el("section", { tabindex: "-1", hidden: true });
    #summary = el("p", { class: "count", role: "status" });
    #listButtons = [[_("Copy e-mail addresses"), "copyAddresses"], [_("Export"), "exportMembers"]].map(([text, name]) =>
        action(text, async () => this.#run(name, { ids: await idsOf(this.#request(), this.#page.signal) }), "quiet"));
    #filled = new Set(); /* the fields that any row has had, so that no column goes during a search */
    #loads = 0;     /* counts the requests, so that a late answer is dropped */
    #drawn = null;  /* the answer on the screen, as JSON */
    #position = null;

    constructor(page, chapters, classes) {
        this.#page = page;
        this.#state = readState(page.query);
        this.#lists = { chapters, classes, facets: { fields: [], tags: [], countries: [] } };
        this.#filters = drawFilters(this.#state, page, (values) => this.#change(values));
        this.#selection = new Selection(page, {
            run: (name, members) => this.#run(name, members), position: () => this.#position,
            matchesSince: (position) => this.#matchesSince(position) });
        this.#filters.redraw(this.#state, this.#lists, true);
        rememberState(this.#state);
    }

    draw() {
        const choose = async () => await chooseColumns(this.#page, this.#lists.facets.fields.map(({ field }) => field),
                                                       this.#hasClasses()) && this.load();

        return [this.#filters.element, this.#questions,
                el("div", { class: "table-bar" },
                   el("div", { class: "summary" }, this.#summary, el("div", { class: "tools" },
                      this.#listButtons, action(_("Columns"), choose, "quiet"))),
                   this.#selection.bar),
                this.#results];
    }

    /* Load again if any member has changed.  Asking that takes far fewer bytes than the rows. */
    async refresh() {
        const position = await positionOf(this.#chapter(), this.#page.signal);

        if (position !== this.#position) {
            this.#position = position;
            await this.load({ withLists: true, quietly: true });
        }
    }

    async load({ withLists = false, quietly = false } = {}) {
        const ticket = ++this.#loads;
        const state = this.#state;

        /* Until the answer arrives, the old rows must not be taken for the new list. */
        this.#results.classList.toggle("loading", !quietly || this.#results.classList.contains("loading"));
        try {
            const lists = withLists && this.#loadLists();

            if (sortOf(state).field === LAST_NAME) {
                await lists; /* they name the field that holds the last names */
            }
            const request = this.#request();
            const [reply] = await Promise.all([pageOf(request, pageNumber(state), this.#page.signal), lists, this.#loadQuestions()]);

            await markListed(this.#page.mirrored ? reply.members : []);
            if (ticket !== this.#loads) {
                return;
            }
            if (pageNumber(state) > pageCount(reply.found)) {
                await this.#change({ page: String(pageCount(reply.found)) }, { replace: true });
                return;
            }
            this.#filters.redraw(state, this.#lists, false);
            reply.members.flatMap(filledFields).forEach((field) => this.#filled.add(field));
            this.#drawResults(reply, request);
        } catch (error) {
            if (ticket !== this.#loads) {
                return;
            }
            this.#position = this.#drawn = null;
            this.#summary.replaceChildren();
            replace(this.#results, trouble(error), el("div", { class: "tools" },
                    action(_("Try again"), () => this.load({ withLists: true })), this.#drawClear()));
        }
        this.#results.classList.remove("loading");
    }

    /* Return the ids that pass the filters, whatever the search, or null if no member has changed. */
    async #matchesSince(position) {
        const { signal } = this.#page;

        if (position === await positionOf(this.#chapter(), signal)) {
            return null;
        }
        const [ids] = await Promise.all([
            idsOf({ ...this.#request(), search: undefined, once: false }, signal), this.load({ quietly: true })]);

        return new Set(ids);
    }

    #request() {
        return requestOf(this.#state, this.#page, this.#lists);
    }

    /* Return the chapter that holds all the listed records, if there is one. */
    #chapter() {
        return this.#page.isHq && this.#state.home !== "" ? undefined : chapterOf(this.#state, this.#page);
    }

    async #loadQuestions() {
        this.#questions.hidden = this.#state.status !== "pending" || this.#page.readOnly;
        if (!this.#questions.hidden) {
            await (await import("./reviews.js")).drawApplicants(this.#questions, () => this.load());
        }
    }

    async #loadLists() {
        const chapter = this.#chapter();
        const name = this.#state.field;
        const facets = await askComplete("members.facets", { chapter, name }, this.#page.signal);

        if (chapter === this.#chapter() && name === this.#state.field) {
            const shown = new Set(withoutLinkFields(facets.fields.map(({ field }) => field)));

            this.#lists.facets = { ...facets, fields: facets.fields.filter(({ field }) => shown.has(field)) };
        }
    }

    /* Apply a change of the search, the filters, the order or the page.  Typing on makes no further
     * entry in the browser's history.  A selection lasts across searches, so that a secretary can
     * collect members by name, but a filter starts a new one. */
    #change(values, { replace: inPlace = "search" in values && this.#state.search !== "" } = {}) {
        const chapter = this.#chapter();
        /* Only the overview's figures go by home.  Any other choice lists a chapter's own records. */
        const home = ["chapter", "region", "status"].some((key) => key in values) ? "" : this.#state.home;

        this.#state = { ...this.#state, page: "", home, ...values };
        record(rememberState(this.#state), { replace: inPlace });
        if (FILTERS.some((key) => key in values)) {
            this.#selection.clear();
        }
        return this.load({ withLists: chapter !== this.#chapter() || "field" in values });
    }

    async #run(name, members) {
        const actions = await import("./actions.js");
        const changed = () => this.#page.signal.aborted || this.load({ withLists: true });

        return actions[name]({ ...members, page: this.#page, columns: this.#columns(), changed, undated: this.#state.undated !== "",
                               tags: this.#lists.facets.tags.map(({ tag }) => tag) });
    }

    #columns() {
        const inUse = [sortOf(this.#state).field, this.#state.field, this.#state.class && "member_class"];

        return columnsOf(this.#page, inUse, this.#chapter() === undefined, this.#hasClasses(), this.#filled);
    }

    #hasClasses() {
        return this.#lists.classes.length > 0 && seesClasses(this.#state, this.#page);
    }

    #chapterName(code) {
        return this.#lists.chapters.find(({ chapter }) => chapter === code)?.name || code;
    }

    #drawClear() {
        return isFiltered(this.#state) && button(_("Clear filters"), () => go("#/members"), "quiet");
    }

    #drawTable({ members, today }, columns) {
        const sort = sortOf(this.#state);
        const onSort = (value) => this.#change({ sort: value });

        return el("table", { class: "members", "aria-label": _("Members") },
            el("thead", {}, el("tr", {},
               el("td", { class: "pick" }, el("label", {},
                  el("input", { type: "checkbox", id: "pick-all", "aria-label": _("Select all on this page") }))),
               columns.map((field) => drawHeaderCell(field, sort, onSort)), drawOrderChoice(columns, sort, onSort))),
            el("tbody", {}, members.map((member) => drawRow(member, columns, (code) => this.#chapterName(code), today))));
    }

    #drawResults(reply, request) {
        const { members, found, counted } = reply;
        const columns = this.#columns();
        const content = JSON.stringify([this.#state, columns, reply]);
        const focused = this.#results.contains(document.activeElement) && document.activeElement.id;
        const scrolled = this.#results.querySelector(".rows")?.scrollLeft ?? 0;
        const turn = (page) => this.#change({ page: page === 1 ? "" : String(page) }).then(() => scrollTo(0, 0));

        if (content === this.#drawn) {
            return;
        }
        const table = this.#drawTable(reply, columns);
        const rows = el("div", { class: "rows" }, table);

        this.#drawn = content;
        this.#listButtons.forEach((control) => { control.hidden = found === 0; });
        replace(this.#summary, [
            (counted > 0 || found === 0) && [n_("{count} member", "{count} members", counted), counted],
            found !== counted && [n_("{count} record", "{count} records", found), found],
        ].filter(Boolean).map(([text, count], at) => el(at === 0 ? "strong" : "span", {}, fill(text, { count: number(count) }))),
                this.#drawClear());
        replace(this.#results, drawNotes(reply, this.#state, this.#page, this.#lists.chapters,
                                         (code) => this.#chapterName(code)),
                found === 0 ? el("p", { class: "nobody" }, _("No members found.")) : rows,
                drawPager(pageNumber(this.#state), found, turn));
        this.#selection.attach({ table, members, found, request });
        rows.scrollLeft = scrolled;
        document.getElementById(focused)?.focus({ preventScroll: true });
    }
}

function drawHeading(page, mirrored) {
    const link = (path, text, look) => el("a", { href: `#/${path}`, class: look }, text);

    return heading(_("Members"),
                   link("changes", _("Recent changes")), link("transfers", _("Transfers")),
                   !page.readOnly && !mirrored && link("add", _("Add a member"), "button main"));
}

async function isEmpty(page) {
    const request = { chapter: page.isHq ? undefined : page.chapter, limit: 0 };

    return (await askComplete("members.find", request, page.signal)).found === 0;
}

/* Greet an empty chapter.  The table takes over when the first members arrive. */
async function showEmpty(main, page, mirrored, tasks, lookForTasks) {
    const welcome = el("div", {});
    const [{ showWelcome }, removed] = await Promise.all([
        import("./welcome.js"), ask("members.removed", { limit: 1 })]);

    showWelcome(welcome, page, mirrored);
    replace(main, removed.members.length > 0 && drawHeading(page, mirrored), tasks, welcome);
    await follow(tasks, page, async () => await isEmpty(page) ? lookForTasks() : go("#/members", { replace: true }),
                 REFRESH_MS);
}

export async function showMembers(main, page) {
    const [{ chapters }, classes, empty, mirrored] = await Promise.all([
        ask("chapters.list"), fetchClasses(), !isFiltered(readState(page.query)) && isEmpty(page), isMirrored()]);
    const tasks = el("div", {});
    const lookForTasks = async () => update(tasks, await drawTasks(page));

    main.className = "members-page";
    if (empty) {
        await showEmpty(main, page, mirrored, tasks, lookForTasks);
        return;
    }
    const table = new MemberTable({ ...page, mirrored }, chapters, classes.map(({ name }) => name));

    replace(main, drawHeading(page, mirrored), drawOwnEnding(page, chapters), mirrored && drawMirrorNote(), tasks,
            table.draw());
    await follow(tasks, page, () => Promise.all([table.refresh(), lookForTasks()]), REFRESH_MS);
}
