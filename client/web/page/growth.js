/* SPDX-License-Identifier: MPL-2.0 */
/* growth.js - one line: the members over the years, and in what time they double. */
import { el, fill, fillText, svg, update } from "./dom.js";
import { _, n_, date, number } from "./language.js";
import { table } from "./table.js";

const SIZE = 1000; /* of the drawing, both ways: it is stretched to its place */

function sayDoubling(months) {
    return months < 24 ? fill(n_("Doubles in {count} month", "Doubles in {count} months", months),
                              { count: number(months) })
                       : fill(_("Doubles in {count} years"), { count: number(months / 12) });
}

function drawLine(points) {
    const [first, last] = [points[0], points.at(-1)];
    const most = Math.max(1, ...points.map((point) => point.memberships));
    const unit = 10 ** Math.floor(Math.log10(most));
    const top = Math.ceil(most / unit) * unit;
    const age = (point) => Date.parse(point.date) - Date.parse(first.date);
    const line = points.map((point) => [SIZE * age(point) / (age(last) || 1),
                                        SIZE * (1 - point.memberships / top)].map(Math.round)).join(" ");
    const label = fillText(_("Number of members: {first} on {begin}, {last} on {end}"), {
        first: number(first.memberships), begin: date(first.date),
        last: number(last.memberships), end: date(last.date) });

    return el("div", { class: "chart small", role: "img", "aria-label": label },
              el("div", { class: "scale" }, [top, top / 2, 0].map(
                  (step) => el("span", {}, Number.isInteger(step) && number(step)))),
              svg("svg", { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none" },
                  svg("polygon", { points: `0,${SIZE} ${line} ${SIZE},${SIZE}` }),
                  [0, SIZE / 2, SIZE].map((y) => svg("line", { x2: SIZE, y1: y, y2: y })),
                  svg("polyline", { points: line })),
              el("div", { class: "apart" }, [first, last].map((end) => el("span", {}, date(end.date)))));
}

export function drawGrowth(place, { points, doubling_months: months, chapters_revoked: revoked,
                                    withholding }) {
    const estimated = points.some((point) => point.source === "joined");
    const years = points.filter((point, at) => at === points.length - 1 ||
                                               point.date.slice(0, 4) !== points[at - 1]?.date.slice(0, 4));

    update(place,
           el("div", { class: "apart" }, el("h2", {}, _("Growth")),
              months !== null && el("span", { class: "doubling" }, sayDoubling(months))),
           points.length < 2 ? el("p", { class: "detail" }, _("The chart appears from the second"
             + " month on.")) : [
               drawLine(points),
               estimated && el("p", { class: "small" },
                   _("Figures before the first count date are based on the dates on which today's"
                     + " members joined.")),
               estimated && revoked > 0 && el("p", { class: "small" },
                   _("Those figures leave out revoked and dissolved chapters, except for members"
                     + " whom another chapter took in.")),
               estimated && withholding !== undefined && el("p", { class: "small" }, fill(
                   _("These chapters do not share those dates, so their members are shown from the"
                     + " start: {chapters}."), { chapters: withholding.join(", ") })),
               points.at(-1).missing > 0 && el("p", { class: "small" },
                   _("Some chapters have not signed the latest count yet. They are shown with their"
                     + " previous figures.")),
               el("details", {}, el("summary", {}, _("Year by year")),
                  table(_("Growth"), [[_("Date"), (point) => date(point.date)],
                                      [_("Members"), (point) => number(point.memberships), "figure"],
                                      years.some((point) => point.groups > 0) && [
                                          _("In interest groups"), (point) => number(point.groups),
                                          "figure"]],
                        years.reverse()))]);
}
