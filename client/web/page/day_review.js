/* SPDX-License-Identifier: MPL-2.0 */
/* day_review.js - Draw the table of the chapters whose figures for a count date need a look. */
import { drawProblems, problemsOf } from "./alarms.js";
import { moneyOf } from "./amounts.js";
import { notesOfDifferences } from "./day_classes.js";
import { sayDoubts } from "./day_doubts.js";
import { drawNotes } from "./day_notes.js";
import { el, fill, fillText } from "./dom.js";
import { sayLastChange } from "./health.js";
import { _, date, n_, number } from "./language.js";
import { askSeats, contactOf, drawContact } from "./seats.js";
import { figureColumn, table } from "./table.js";

const reasons = {
    "silent": _("Its count has not arrived."),
    "forked": _("It signed two conflicting histories of changes."),
    "shut-out": _("Headquarters has suspended or closed it."),
    "late": _("It signed a count, but headquarters closed the date without it."),
    "different": _("Its signed count does not match its member list."),
    "malformed": _("Its signed count is damaged."),
    "wrong-key": _("Its count is not signed with its own key."),
    "too-large": _("Its count is above the number of members that it may have."),
    "replaced": _("Headquarters accepted a different count from the one received here."),
    "not-here": _("The count that headquarters accepted has not arrived here."),
    "left-out": _("The count of headquarters is used instead."),
    "stale-list": _("Its scheduled import was not up to date."),
    "restored": _("It counted right after a restore, so some classes or chapters may be outdated."),
    "open-question": _("Its list had an open question about who counts. Importing the list again shows the question."),
    "no-classes": _("Its version of chapterd is too old to count by class."),
    "classes-differ": _("Headquarters counted differently, from the changes that it had received."),
    "signed-two": _("It signed two different counts. The first is used."),
    "counted-early": _("By its clock, the date had not begun."),
    "counted-late": _("It counted late, so later changes are included."),
};

function sayDecline({ before, lost, now, since }, shrank) {
    const values = { before: number(before ?? 0), count: number(lost), now: number(now), date: since && date(since) };

    if (shrank) {
        return fillText(_("Its members have fallen from {before} on {date} to {now}."), values);
    }
    return fillText(since ? _("Many members have lapsed since {date} ({count}).") : _("All its members have lapsed ({count})."),
                    values);
}

const sayWhy = (row) => [
    ...row.reasons.map((reason) => ["shrank", "many-lapsed"].includes(reason) ? sayDecline(row.decline, reason === "shrank")
        : reasons[reason] ?? reason),
    row.decline && _("Ask whether all payments were entered."),
    row.list_read && fillText(_("List last read: {when}"), { when: date(row.list_read.slice(0, 10)) }),
].filter(Boolean).join(" ");

const sayInReview = ({ in_review: count }) => count > 0 && fill(
    n_("{count} imported row was waiting for an answer that could change the count. The secretary answers it on the import page.",
       "{count} imported rows were waiting for answers that could change the count. The secretary answers them on the import page.",
       count), { count: number(count) });

/* Each number of people leads to their names, if this node has them. */
function drawProblem(day, row) {
    const href = `#/day/${day.date}/doubts/${row.chapter}`;

    return [sayWhy(row), sayLastChange(row), ...sayDoubts(row).map((text) => row.named > 0 ? el("a", { href }, text) : text), sayInReview(row)]
        .filter(Boolean).map((line) => el("div", {}, line));
}

/* Draw the table.  Nobody can change a closed date, so its table is folded. */
export async function drawReview(day, nameOf, isHq) {
    const rows = day.review ?? [];
    const terms = isHq && rows.length > 0 ? await askSeats(undefined, { deep: true }) : [];
    const contact = (row) => row.chapter !== "hq" && drawContact(contactOf(terms, row.chapter));
    const money = day.currency && await moneyOf(day.currency);
    const title = day.closed ? _("In doubt when the date was closed") : _("Chapters that need a look");
    const drawn = rows.length > 0 && table(`${title} ${day.date}`, [
        [_("Chapter"), (row) => el("bdi", {}, nameOf(row.chapter))],
        [_("Problem"), (row) => drawProblem(day, row)],
        figureColumn(_("Members in doubt"), "members"),
        money && [_("Dues in doubt"), ({ amount }) => amount !== null && money.format(amount), "figure",
                  ({ amount }) => amount && money.raw(amount)],
        [_("Whom to ask"), (row) => contact(row) || (row.chapter !== "hq" && row.ask && el("bdi", {}, row.ask))],
    ], rows);

    return [drawn && (day.closed ? el("details", { class: "day-review screen-only" }, el("summary", {}, title), drawn)
                          : el("section", { class: "day-review" }, el("h2", {}, title), drawn)),
            drawNotes(notesOfDifferences(day, nameOf)), drawProblems(problemsOf(day.alarms ?? []))];
}
