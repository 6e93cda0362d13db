/* SPDX-License-Identifier: MPL-2.0 */
/* seats.js - Show a chapter's officers and the federation's board, with the seats that are vacant. */
import { dialogButton, rowButton } from "./dialog_button.js";
import { el, fill, replace, update } from "./dom.js";
import { askOwnHealth } from "./health.js";
import { _, date } from "./language.js";
import { action, say } from "./message.js";
import { officerTitle } from "./officer_titles.js";
import { heading, mailLink, mark } from "./pieces.js";
import { editTerm, endTerm, removeTerm } from "./seat_dialogs.js";
import { ask, pages } from "./server.js";
import { actionColumn, noRows, table } from "./table.js";

const DEFAULT_BODIES = ["board", "officers"];

const text = (value) => value ? el("bdi", {}, value) : null;

/* Get a chapter's terms, in the order in which they end.  options are those of "offices.list". */
export async function askSeats(chapter, options = {}) {
    const terms = [];

    for await (const page of pages("offices.list", { chapter, ...options })) {
        terms.push(...page.offices);
    }
    return terms;
}

/* Choose whom to write to: the chapter's secretary, or else another officer with an address. */
export function contactOf(terms, chapter) {
    const known = terms.filter((term) => term.chapter === chapter && term.state === "serving" && term.email);

    return known.find((term) => /se[ck]r/i.test(term.seat)) ?? known[0];
}

export const drawContact = (term) => term && mailLink(term.email, fill(_("Write to {name}"), { name: term.holder }));

/* Draw the button that copies one address for each chapter that isWanted(entry of the roster) accepts. */
export const drawCopyContacts = (isWanted) => action(_("Copy the secretaries' addresses"), async () => {
    const terms = await askSeats(undefined, { deep: true });
    const chapters = (await ask("chapters.list")).chapters
        .filter((row) => row.chapter !== "hq" && row.state !== "revoked" && isWanted(row));
    const addresses = [...new Set(chapters.flatMap((row) => contactOf(terms, row.chapter)?.email ?? []))];
    const names = chapters.filter((row) => !contactOf(terms, row.chapter)).map((row) => row.name || row.chapter).join(", ");

    await (await import("./action_export.js")).copy(
        { addresses }, names ? [el("p", {}, fill(_("No officer's address is known for: {names}."), { names }))] : []);
});

/* Get the seats that the federation requires of this chapter, and those that are held. */
async function askRequired(page) {
    const [health] = await askOwnHealth(page);

    return health?.rules.find(({ rule }) => rule === "offices") ?? { wanted: [], found: [] };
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
    return term.vacant ? mark("warn", _("Vacant (required)"))
        : [text(term.holder), term.state === "coming" && [" ", el("span", { class: "badge" }, _("Upcoming"))]];
}

function drawTerms(label, terms, actions) {
    return el("div", { class: "terms" }, table(label, [
        [_("Position"), (term) => [text(officerTitle(term.seat)), term.body && !DEFAULT_BODIES.includes(term.body) &&
                                   el("div", { class: "small" }, text(term.body))]],
        [_("Name"), drawHolder],
        terms.some((term) => term.email) && [_("E-mail"), (term) => mailLink(term.email)],
        terms.some((term) => term.appointed_by) && [_("Appointed by"), (term) => text(term.appointed_by)],
        [_("First day"), (term) => date(term.begins), "detail", (term) => term.begins],
        [_("Last day"), (term) => date(term.ends), "detail", (term) => term.ends],
        actions,
    ], terms));
}

/* Draw present and upcoming terms.  actions is a further column. */
export function drawSeats(terms, actions = false, label = _("Officers")) {
    return terms.length === 0 ? noRows(_("No one has been added yet.")) : drawTerms(label, terms, actions);
}

export async function showSeats(main, page) {
    const own = el("div", {});
    let required = [];

    const change = (open) => async () => {
        const outcome = await open();

        await redraw();
        if (outcome?.result.office?.overlaps?.length > 0) {
            say(_("This term overlaps another term in the same position. If the position has only one holder"
              + " at a time, check the dates of both terms."));
        }
    };
    const drawActions = (term) => {
        const act = (label, open, look) => rowButton(label, term.holder || officerTitle(term.seat), change(open), look);

        return el("span", { "data-term": JSON.stringify(term) }, term.vacant
            ? act(_("Fill this position"), () => editTerm({ seat: term.seat }, required, page))
            : [act(_("Edit"), () => editTerm(term, required, page)),
               term.state === "serving" && act(_("End term"), () => endTerm(term)),
               act(_("Remove"), () => removeTerm(term), "danger")]);
    };
    const actions = !page.readOnly && actionColumn(drawActions);
    const redraw = async () => {
        const [terms, { wanted, found }] = await Promise.all([askSeats(page.chapter, { all: true }), askRequired(page)]);
        const vacant = wanted.filter((seat) => !found.includes(seat)).map((seat) => ({ seat, vacant: true }));
        const present = terms.filter((term) => term.state !== "ended");
        const past = terms.filter((term) => term.state === "ended").reverse();

        required = wanted;
        update(own, drawSeats([...vacant, ...present], actions), page.isHq && drawNext(present),
               past.length > 0 && el("details", { class: "past-terms" }, el("summary", {}, _("Past terms")),
                                     drawTerms(_("Past terms"), past, actions)));
    };
    const [board] = await Promise.all([page.isHq ? [] : askSeats("hq"), redraw()]);

    replace(main, heading(_("Officers"), !page.readOnly && dialogButton(_("Add an officer"),
                                                                change(() => editTerm({}, required, page)), "main")),
            own, board.length > 0 && el("section", { class: "board" }, el("h2", {}, _("Officers of the federation")),
                                        drawSeats(board, false, _("Officers of the federation")), drawNext(board)));
}
