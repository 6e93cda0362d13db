/* SPDX-License-Identifier: MPL-2.0 */
/* day_notes.js - Word the facts that a reader of a count date's figures must know.
 *
 * These are the warnings that the CLI prints with the same figures.  Each function returns a list
 * of notes for drawNotes(). */
import { className } from "./classes.js";
import { describeRates } from "./day_terms.js";
import { el, fill } from "./dom.js";
import { _, date, n_, number, time } from "./language.js";

export function drawNotes(...lists) {
    const notes = lists.flat().filter(Boolean);

    return notes.length > 0 && el("ul", { class: "day-notes" }, notes.map((item) => el("li", {}, item)));
}

/* Make one note.  It is an element, so that lists of notes can be joined. */
export const note = (text, values = {}) => el("span", {}, fill(text, values));

export const noteChapters = (text, codes, nameOf) =>
    codes?.length > 0 && note(text, { names: codes.map(nameOf).join(", ") });

function noteExpired(row, nameOf) {
    const count = row.not_billed || row.lapses_waiting;
    const text = row.not_billed > 0
        ? n_("{name}: the dues leave out {count} membership that had expired before the count date.",
             "{name}: the dues leave out {count} memberships that had expired before the count date.", count)
        : n_("{name}: the dues include {count} membership that had expired before the count date.",
             "{name}: the dues include {count} memberships that had expired before the count date.", count);

    return row.counted_by && row.counted_by !== "today" && count > 0 &&
        el("span", {}, fill(text, { name: nameOf(row.chapter), count: number(count) }),
           row.counted_by === "hq" && [" ", _("This is based on the last changes that headquarters received.")]);
}

/* day is a count date or its dues, and rows have the dues of its chapters. */
export const notesOfExpired = (day, rows, nameOf) => [
    ...rows.map((row) => noteExpired(row, nameOf)),
    noteChapters(_("{names}: it is not known whether the count includes expired memberships."),
                 day.lapses_unknown, nameOf)];

/* row has one chapter's dues. */
export const noteElsewhere = ({ billed_elsewhere: count }) => count > 0 && note(
    n_("{count} member is not billed here. A person who joined through headquarters is billed only to their home chapter.",
       "{count} members are not billed here. A person who joined through headquarters is billed only to their home chapter.",
       count), { count: number(count) });

/* rows have the members who were on their way to one chapter. */
export const notesOfMergers = (rows, nameOf) => rows.filter(({ members }) => members > 0).map(({ chapter, members }) => note(
    n_("Includes {count} member who was on the way from {name}, as counted by headquarters.",
       "Includes {count} members who were on the way from {name}, as counted by headquarters.", members),
    { count: number(members), name: nameOf(chapter) }));

/* row has one chapter's dues. */
export const noteIncoming = ({ incoming: count }) => count > 0 && note(
    n_("The dues include {count} member who was on the way from a dissolved chapter, as counted by headquarters.",
       "The dues include {count} members who were on the way from a dissolved chapter, as counted by headquarters.",
       count), { count: number(count) });

export const noteShare = ({ share, home_labels: labels }) => share !== labels && note(
    _("Members with this home chapter: {share} in the records of headquarters, {labels} in the chapter's own list."
      + " The dues follow headquarters."), { share: number(share), labels: number(labels) });

export const noteWithoutClasses = (codes, nameOf) => noteChapters(
    _("{names}: no figures by class were signed, so all active members count by type, whatever their class"
      + " and paid-until date."), codes, nameOf);

export const notesOfVoters = ({ no_vote: classes, paid_up: paidUp }) => [
    classes?.length > 0 && note(_("Classes without a vote: {names}."), { names: classes.map(className).join(", ") }),
    paidUp && note(_("Members whose paid-until date is before the count date have no vote."))];

export const notesOfRates = (day) => Promise.all([...day.former_rates ?? []].reverse().map(async (former) =>
    note(former.currency ? _("Headquarters changed the rates on {date}. Former rates: {rates}")
                         : _("Headquarters set the rates on {date}. Until then, this count date had no dues."),
         { date: date(former.until.slice(0, 10)), rates: await describeRates(former) })));

export const noteClosedTwice = (day) => day.closed_twice &&
    note(_("Headquarters signed two results for this date, so others may see other figures. Headquarters has to"
      + " compare them, and then tell all chapters which result applies, or set a new count date."));

/* Name the chapters whose own count is in doubt. */
export function notesOfSigning(day, nameOf) {
    const codes = (rows) => rows.map((row) => row.chapter);
    const signed = day.chapters.filter((row) => row.counted_by === "chapter");
    const late = signed.filter((row) => row.at && !row.at.startsWith(`${day.date}T00`) && row.chapter !== "hq");

    return [
        noteChapters(_("{names}: two different counts were signed. The first that reached headquarters"
          + " is used."), codes(day.chapters.filter((row) => row.signed_two)), nameOf),
        noteChapters(_("{names}: by the chapter's clock, the date had not begun when it was counted. If"
          + " the clock at headquarters was ahead, another count date is needed."),
                     codes(signed.filter((row) => !row.at)), nameOf),
        ...late.map((row) => note(_("{name} counted late, so its figures include changes up to {time}."),
                                  { name: nameOf(row.chapter), time: time(row.at) })),
    ];
}
