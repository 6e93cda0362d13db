/* SPDX-License-Identifier: MPL-2.0 */
/* seats.js - who holds which seat, who leaves next, and who appoints the successor. */
import { el, fill, fillText, replace, update } from "./dom.js";
import { field, form } from "./forms.js";
import { askOwnHealth, drawHealth } from "./health.js";
import { _, date } from "./language.js";
import { action, say } from "./message.js";
import { ask, pages } from "./server.js";
import { table } from "./table.js";

const text = (value) => value ? el("bdi", {}, value) : null;

/* Who leaves next is the first. */
export async function askSeats(chapter) {
    const seats = [];

    for await (const page of pages("offices.list", { chapter })) {
        seats.push(...page.offices);
    }
    return seats;
}

export function drawNext(seats) {
    const ends = seats.map((seat) => seat.ends).filter(Boolean).sort()[0];

    return ends !== undefined && el("div", { class: "card next" },
        el("p", {}, el("strong", {}, fill(_("Next end of term: {day}"), { day: date(ends) }))),
        el("ul", {}, seats.filter((seat) => seat.ends === ends).map((seat) => el("li", {},
            seat.appointed_by ? fill(_("{name} (successor appointed by {body})"),
                                     { name: seat.holder || seat.seat, body: seat.appointed_by })
                              : text(seat.holder || seat.seat)))));
}

/* more: a further column. */
export function drawSeats(seats, more = false) {
    return seats.length === 0 ? el("p", { class: "detail" }, _("No seat has been entered.")) : [
        drawNext(seats),
        table(_("Seats"), [
            [_("Seat"), (seat) => [text(seat.seat), el("div", { class: "small" }, text(seat.body))]],
            [_("Holder"), (seat) => text(seat.holder)],
            [_("Appointed by"), (seat) => text(seat.appointed_by)],
            [_("From"), (seat) => date(seat.begins), "detail"],
            [_("Until"), (seat) => date(seat.ends), "detail"],
            more,
        ], seats)];
}

function sayOverlap(office) {
    return office.overlaps?.length > 0 && _("This term overlaps another term in the same seat. If the"
      + " seat has only one holder at a time, check the dates of both terms.");
}

function drawEnd(seat, redraw) {
    return el("span", { id: seat.id }, action(_("End now"), async () => {
        if (confirm(fillText(_("End the term of {name} now?"), { name: seat.holder }))) {
            const overlap = sayOverlap((await ask("offices.end", { id: seat.id })).office);

            if (overlap) {
                say(overlap);
            }
            await redraw();
        }
    }, "quiet"));
}

function drawForm(redraw) {
    return el("details", {}, el("summary", {}, _("Enter a seat")), form([
        field("seat", _("Seat"), { required: true, dir: "auto" }),
        field("holder", _("Holder"), { required: true, dir: "auto" }),
        field("body", _("Body"), { dir: "auto" }),
        field("appointed_by", _("Appointed by"), { dir: "auto" }),
        field("begins", _("From"), { type: "date" }),
        field("ends", _("Until"), { type: "date" }),
    ], _("Add"), async (fields) => {
        const { office } = await ask("offices.add", { fields });

        say([fill(_("{name} was added."), { name: fields.holder }), " ", sayOverlap(office)]);
        await redraw();
    }));
}

export async function showSeats(main, page) {
    const own = el("div", {});
    const redraw = async () => {
        const seats = await askSeats(page.chapter);
        const health = page.isHq ? [] : await askOwnHealth(page);

        update(own, drawSeats(seats, !page.readOnly && [_("Term"), (seat) => drawEnd(seat, redraw)]),
               health.map(drawHealth));
    };
    const [board] = await Promise.all([page.isHq ? [] : askSeats("hq"), redraw()]);

    replace(main, el("h1", {}, _("Seats")), own, !page.readOnly && drawForm(redraw),
            board.length > 0 && [el("h2", {}, _("Seats of the federation")), drawSeats(board)]);
}
