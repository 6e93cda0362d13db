/* SPDX-License-Identifier: MPL-2.0 */
/* growth.js - Chart the number of members over time, up to today. */
import { el, fill, fillText, svg, update } from "./dom.js";
import { _, date, locale, number } from "./language.js";
import { downloadButton, figureColumn, table } from "./table.js";

const SIZE = 1000; /* of the drawing in both directions; it is stretched to fit */
const TICKS_MAX = 5;

/* Compare today with 1 January, or with the nearest point if there is none for that day. */
function sayGain(points) {
    const today = points.at(-1);
    const newYear = `${today.date.slice(0, 4)}-01-01`;
    const base = points.findLast((point) => point.date <= newYear) ?? points[0];
    const gain = new Intl.NumberFormat(locale, { signDisplay: "always" })
        .format(today.members - base.members);

    return fill(base.date === newYear ? _("{gain} this year") : _("{gain} since {day}"),
                { gain, day: date(base.date) });
}

/* Choose round numbers from 0 to at least `most`. */
function valueTicks(most) {
    const unit = 10 ** Math.max(0, Math.floor(Math.log10(most / TICKS_MAX)));
    const step = unit * [1, 2, 5, 10].find((factor) => most <= TICKS_MAX * factor * unit);

    return Array.from({ length: Math.ceil(most / step) + 1 }, (unused, at) => at * step);
}

/* Choose round years or months between two dates, as [time, label] each. */
function timeTicks(first, last) {
    const monthOf = (day) => 12 * day.slice(0, 4) + Number(day.slice(5, 7)) - 1;
    const [from, to] = [monthOf(first) + !first.endsWith("-01"), monthOf(last)];
    const step = [1, 2, 3, 6, 12, 24, 60, 120].find((months) => to - from < TICKS_MAX * months) ?? 240;
    const format = new Intl.DateTimeFormat(locale, { year: "numeric", month: step < 12 ? "short" : undefined,
                                                     timeZone: "UTC" });
    const ticks = [];

    for (let month = Math.ceil(from / step) * step; month <= to; month += step) {
        const time = Date.UTC(Math.floor(month / 12), month % 12);

        ticks.push([time, format.format(time)]);
    }
    return ticks;
}

function drawLine(points) {
    const [first, last] = [points[0], points.at(-1)];
    const values = valueTicks(Math.max(1, ...points.map((point) => point.members)));
    const times = timeTicks(first.date, last.date);
    const begin = Date.parse(first.date);
    const xOf = (time) => Math.round(SIZE * (time - begin) / (Date.parse(last.date) - begin || 1));
    const yOf = (value) => Math.round(SIZE * (1 - value / values.at(-1)));
    const line = points.map((point) => [xOf(Date.parse(point.date)), yOf(point.members)]).join(" ");
    const label = fillText(_("Number of members: {first} on {begin}, {last} on {end}"), {
        first: number(first.members), begin: date(first.date),
        last: number(last.members), end: date(last.date) });
    const drawTime = ([time, text]) => {
        const tick = el("span", {}, text);

        tick.style.setProperty("--at", `${100 * xOf(time) / SIZE}%`);
        return tick;
    };

    return el("div", { class: "chart small", role: "img", "aria-label": label },
              el("div", { class: "scale" }, values.map((value) => el("span", {}, number(value))).reverse()),
              svg("svg", { viewBox: `0 0 ${SIZE} ${SIZE}`, preserveAspectRatio: "none" },
                  svg("polygon", { points: `0,${SIZE} ${line} ${SIZE},${SIZE}` }),
                  values.map(yOf).map((y) => svg("line", { x2: SIZE, y1: y, y2: y })),
                  times.map(([time]) => svg("line", { x1: xOf(time), x2: xOf(time), y1: SIZE, y2: SIZE * 1.03 })),
                  svg("polyline", { points: line })),
              el("div", { class: "times" }, times.map(drawTime)));
}

/* trend and counts are the daemon's replies.  The line ends at today's figure from counts.  It leaves out the
 * estimates, which include only today's members and so could never fall. */
export function drawGrowth(place, trend, counts) {
    const today = { ...counts, date: counts.as_of.slice(0, 10) };
    const points = [...trend.points.filter((point) => point.source === "tallies"), today];
    const years = points.filter((point, at) => point === today ||
                                               point.date.slice(0, 4) !== points[at - 1]?.date.slice(0, 4));
    const sources = { tallies: _("Count date"), now: _("Today") };
    const columns = [
        [_("Date"), (point) => date(point.date), null, (point) => point.date],
        [_("Based on"), (point) => sources[point.source], "detail"],
        figureColumn(_("Members"), "members"),
        points.some((point) => point.groups > 0) && figureColumn(_("In interest groups"), "groups")];

    place.hidden = points.length < 2;
    update(place,
           el("div", { class: "apart" }, el("h2", {}, _("Growth")),
              el("span", { class: "gain" }, sayGain(points))),
           !place.hidden && [
               drawLine(points), trend.points.at(-1).missing > 0 && el("p", { class: "small" },
                _("Some chapters have not signed the latest count yet. They are shown with their previous figures.")),
               el("div", { class: "below-chart screen-only" },
                  el("details", {}, el("summary", {}, _("Year by year")),
                     table(_("Growth"), columns, years.reverse(), { download: false, compact: true })),
                  downloadButton(_("Growth"), columns, points))]);
}
