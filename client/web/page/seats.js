/* SPDX-License-Identifier: MPL-2.0 */
/* seats.js - Show a chapter's officers and the federation's board, with the seats that are vacant. */
import { dialogButton } from "./dialog_button.js";
import { el, fill, fillText, replace, update } from "./dom.js";
import { _, date } from "./language.js";
import { say } from "./message.js";
import { officerTitle } from "./officer_titles.js";
import { heading, mark } from "./pieces.js";
import { editTerm, endTerm, removeTerm } from "./seat_dialogs.js";
import { ask, pages } from "./server.js";
import { table } from "./table.js";

const DEFAULT_BODIES = ["board", "officers"];

const text = (value) => value ? el("bdi", {}, value) : null;

/* Get a chapter's terms, in the order in which they end.  With all, include those that have ended. */
export async function askSeats(chapter, all = false) {
    const terms = [];

    for await (const page of pages("offices.list", { chapter, all })) {
        terms.push(...page.offices);
    }
    return terms;
}

/* Get the seats that the federation requires of this chapter, and those that are held. */
async function askRequired(page) {
    const { health } = page.isHq ? { health: [] } : await ask("health", { chapter: page.chapter }).catch(
        (error) => error.code === 422 ? { health: [] } : Promise.reject(error)); /* a revoked chapter */

    return health[0]?.rules.find(({ rule }) => rule === "offices") ?? { wanted: [], found: [] };
}

export function drawNext(terms) {
    const [ends] = terms.map((term) => term.ends).filter(Boolean).sort();

    return ends !== undefined && el("div", { class: "card next" },
        el("p", {}, el("strong", {}, fill(_("Next end of term: {day}"), { day: date(ends) }))),
        el("ul", {}, terms.filter((term) => term.ends === ends).map((term) => {
            const name = term.holder || officerTitle(term.seat);

            return el("li", {}, term.appointed_by
                ? fill(_("{name} (successor appointed by {body})"), { name, body: term.appointed_by }) : text(name));
        })));
}

function drawHolder(term) {
    return term.vacant ? mark("warn", _("Vacant, but required"))
        : [text(term.holder), term.state === "coming" && [" ", el("span", { class: "badge" }, _("Upcoming"))]];
}

function drawTerms(label, terms, actions) {
    return el("div", { class: "terms" }, table(label, [
        [_("Position"), (term) => [text(officerTitle(term.seat)), term.body && !DEFAULT_BODIES.includes(term.body) &&
                                   el("div", { class: "small" }, text(term.body))]],
        [_("Name"), drawHolder],
        terms.some((term) => term.appointed_by) && [_("Appointed by"), (term) => text(term.appointed_by)],
        [_("First day"), (term) => date(term.begins), "detail", (term) => term.begins],
        [_("Last day"), (term) => date(term.ends), "detail", (term) => term.ends],
        actions,
    ], terms));
}

/* Draw present and upcoming terms.  actions is a further column. */
export function drawSeats(terms, actions = false, label = _("Officers")) {
    return terms.length === 0 ? el("p", { class: "card" }, _("No one has been entered yet."))
        : drawTerms(label, terms, actions);
}

export async function showSeats(main, page) {
    const title = page.isHq ? _("Board") : _("Officers");
    const own = el("div", {});
    let required = [];

    const change = (label, open, look) => dialogButton(label, async () => {
        const outcome = await open();

        await redraw();
        if (outcome?.result.office?.overlaps?.length > 0) {
            say(_("This term overlaps another term in the same position. If the position has only one holder"
              + " at a time, check the dates of both terms."));
        }
    }, look);
    const drawActions = (term) => {
        const controls = term.vacant
            ? [change(_("Fill this position"), () => editTerm({ seat: term.seat }, required, page), "quiet")]
            : [change(_("Edit"), () => editTerm(term, required, page), "quiet"),
               term.state === "serving" && change(_("End term"), () => endTerm(term), "quiet"),
               change(_("Remove"), () => removeTerm(term), "quiet danger")].filter(Boolean);

        controls.forEach((control) => {
            control.ariaLabel = fillText(_("{action}: {name}"),
                                         { action: control.textContent, name: term.holder || officerTitle(term.seat) });
        });
        return el("span", { class: "term-actions", "data-term": JSON.stringify(term) }, controls);
    };
    const actions = !page.readOnly && [_("Actions"), drawActions, "figure screen-only"];
    const redraw = async () => {
        const [terms, { wanted, found }] = await Promise.all([askSeats(page.chapter, true), askRequired(page)]);
        const vacant = wanted.filter((seat) => !found.includes(seat)).map((seat) => ({ seat, vacant: true }));
        const present = terms.filter((term) => term.state !== "ended");
        const past = terms.filter((term) => term.state === "ended").reverse();

        required = wanted;
        update(own, drawSeats([...vacant, ...present], actions, title), page.isHq && drawNext(present),
               past.length > 0 && el("details", { class: "past-terms" }, el("summary", {}, _("Past terms")),
                                     drawTerms(_("Past terms"), past, actions)));
    };
    const [board] = await Promise.all([page.isHq ? [] : askSeats("hq"), redraw()]);

    replace(main, heading(title, !page.readOnly && change(page.isHq ? _("Add a board member") : _("Add an officer"),
                                                          () => editTerm({}, required, page), "main")),
            own, board.length > 0 && el("section", { class: "board" }, el("h2", {}, _("Board of the federation")),
                                        drawSeats(board, false, _("Board")), drawNext(board)));
}
