/* SPDX-License-Identifier: MPL-2.0 */
/* seat_dialogs.js - Add, edit, end and remove a term of office.
 *
 * Each dialog resolves like openDialog(), with the daemon's reply as its result. */
import { openDialog } from "./dialog.js";
import { el, fill, fillText } from "./dom.js";
import { field, FieldError } from "./forms.js";
import { _ } from "./language.js";
import { memberSearch } from "./member_search.js";
import { officerTitle } from "./officer_titles.js";
import { ask } from "./server.js";

const USUAL = ["chair", "vice chair", "secretary", "treasurer", "membership secretary", "board member",
               "trustee", "delegate", "auditor"];
const OTHER = "*";

const isSame = (a, b) => a.localeCompare(b, undefined, { sensitivity: "accent" }) === 0;

/* List the usual seats, except those that could be mistaken for a required one. */
function usualSeats(required) {
    const titles = required.map((seat) => officerTitle(seat.replace(/president/i, "chair")));

    return USUAL.filter((seat) => !titles.includes(officerTitle(seat)));
}

/* Draw the list of seats, and a text field that appears for "Other position".  The list shows each seat in the
 * reader's language, and its value is the word that the federation's rules expect. */
function drawSeatFields(seat, required, usual) {
    const listed = !seat || [...required, ...usual].includes(seat);
    const other = field("other", _("Name of the position"), { dir: "auto", value: listed ? null : seat });
    const showOther = (shown) => {
        other.hidden = !shown;
        other.querySelector("input").required = shown;
    };
    const list = field("seat", _("Position"),
                       { required: true, onchange: (event) => showOther(event.target.value === OTHER) }, [["", ""]]);
    const select = list.querySelector("select");
    const options = (seats) => seats.map((value) => el("option", { value }, officerTitle(value)));

    select.append(...required.length === 0 ? options(usual)
        : [el("optgroup", { label: _("Required by the federation") }, options(required)),
           el("optgroup", { label: _("Optional") }, options(usual))],
    el("option", { value: OTHER }, _("Other position")));
    select.value = listed ? seat ?? "" : OTHER;
    showOther(!listed);
    return [list, other];
}

/* Add a term, or edit it if it has an id.  required lists the seats that the federation requires. */
export function editTerm(term, required, page) {
    const usual = usualSeats(required);
    const seatOf = ({ seat, other = "" }) => seat !== OTHER ? seat : other === term.seat ? other
        : [...required, ...usual].find((word) => isSame(officerTitle(word), other)) ?? other;
    const run = (values) => {
        const entered = { ...values, seat: seatOf(values) };
        const names = ["seat", "holder", "begins", "ends", "appointed_by", "body"];

        if (values.ends < values.begins) {
            throw new FieldError("ends", _("The last day must not be before the first day."));
        }
        if (term.id === undefined) {
            return ask("offices.add", { fields: Object.fromEntries(names.map((name) => [name, entered[name]])) });
        }
        /* Send only what the user changed, so that someone else's change to another field stays. */
        const changes = names.map((name) => [name, entered[name] ?? null])
            .filter(([name, value]) => value !== (term[name] || null));

        return changes.length === 0 ? {} : ask("offices.edit", { id: term.id, fields: Object.fromEntries(changes) });
    };

    return openDialog({
        title: term.id ? _("Edit term of office") : _("Add an officer"),
        confirm: _("Save"), run,
        content: [
            drawSeatFields(term.seat, required, usual),
            memberSearch("holder", _("Name"), { required: true, value: term.holder,
                                                placeholder: _("Search the members, or type any name") },
                         { chapter: page.isHq ? undefined : page.chapter }),
            el("div", { class: "side-by-side" },
               field("begins", _("First day"), { type: "date", value: term.begins, required: Boolean(term.id),
                                                 hint: !term.id && _("Today, if left empty") }),
               field("ends", _("Last day"), { type: "date", value: term.ends, hint: _("Optional") }),
               field("appointed_by", _("Appointed by"), { dir: "auto", value: term.appointed_by, hint: _("Optional") }),
               field("body", _("Committee"), { dir: "auto", value: term.body, required: Boolean(term.id),
                                               hint: !term.id && _("Optional") }))],
    });
}

const describe = (term) => ({ name: term.holder, position: officerTitle(term.seat) });

export function endTerm(term) {
    return openDialog({
        title: fillText(_("End the term of {name}?"), describe(term)), confirm: _("End the term"),
        content: [
            el("p", {}, fill(_("{name} will no longer hold the position ({position}). The term stays in the list"
              + " of past terms."), describe(term))),
            field("ends", _("Last day"), { type: "date", min: term.begins,
                                           hint: _("Leave empty to end the term now.") })],
        run: ({ ends }) => ask("offices.end", { id: term.id, ends }),
    });
}

export function removeTerm(term) {
    return openDialog({
        title: _("Remove this entry?"), confirm: _("Remove the entry"), danger: true,
        content: [
            el("p", {}, fill(_("The entry for {name} ({position}) is deleted as if it had never been made. This"
              + " cannot be undone."), describe(term))),
            term.state === "serving" && el("p", {}, _("If this person did hold the position, end the term instead."))],
        run: () => ask("offices.remove", { id: term.id }),
    });
}
