/* SPDX-License-Identifier: MPL-2.0 */
/* personal_data.js - Answer a data request: show everything that is held about a person as a document
 * for them to read, and offer it for download and printing.
 *
 * The document has the same content as the report of `chapterctl members history`. */
import { button, el, fill, replace } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { _, date, language, locale, number, time } from "./language.js";
import { drawValue, groupsOf } from "./member_fields.js";
import { drawChange } from "./member_history.js";
import { describeAbsence, fetchReport, isErased, nameIn, watchErasure } from "./member_record.js";
import { go } from "./navigation.js";
import { officerTitle } from "./officer_titles.js";
import { backLink, heading, save } from "./pieces.js";
import { chapterNames } from "./server.js";

/* --- the document --- */

const drawPairs = (pairs) => el("dl", { class: "differences" },
    pairs.map(([title, value]) => el("div", {}, el("dt", {}, el("bdi", {}, title)), el("dd", {}, value))));

function drawFields(entries) {
    const values = new Map(entries);

    return drawPairs(groupsOf([...values.keys()]).flatMap(({ fields }) => fields)
        .map((field) => [fieldName(field), drawValue(field, values.get(field))]));
}

function drawCurrent({ fields, updated }) {
    const audiences = [["federation", _("Shared with headquarters and all chapters")],
                       ["hq", _("Shared between the chapter and headquarters")], ["chapter", _("Held only by the chapter")]];

    return fields.length > 0 && [
        audiences.map(([audience, title]) => {
            const shared = fields.filter(({ tier }) => tier === audience);

            return shared.length > 0 && [el("h4", {}, title), drawFields(shared.map(({ field, value }) => [field, value]))];
        }),
        updated && el("p", { class: "hint" }, fill(_("The shared details were last changed on {time}."), { time: time(updated) }))];
}

const otherTexts = {
    appointment: _("Someone with this name is recorded as having appointed an officer."),
    applied: _("A chapter has received this person's details, because they applied to it. That chapter has a separate report."),
    linked: _("This person joined through headquarters, which has a separate report."),
    income: _("A funding entry has this name as its source."),
    api_token: _("An API token has this name. Changes made with the token are recorded under that name."),
    web_link: _("An access link has this name. Changes made with the link are recorded under that name."),
    person: _("A fingerprint of the e-mail address is kept, so that each person is counted only once."),
    erased: _("A fingerprint shows that an erased membership had the same e-mail address or member number."),
    gone: _("Codes derived from the name, the e-mail address and the member number keep a list from adding this record again."),
    edits: _("Codes derived from former values keep an outdated list from undoing changes."),
    provisional: _("The membership was marked as lapsed for a count date. This is undone if the count was made too early."),
    offered: _("Another chapter or headquarters sent a copy of this record back after a recovery."),
    incomplete: _("Only the most recent names, e-mail addresses and member numbers were compared with other records."),
};

/* The daemon's English text stays, because it holds particulars that the report must not leave out. */
const drawOther = ({ kind, text }) => [el("p", {}, otherTexts[kind] ?? _("Technical note")),
                                       el("p", { class: "hint", lang: "en" }, text)];

/* Return [key in the report, title, function that draws an item] for each list. */
function listsOf(nameOf) {
    const states = { offered: _("Requested"), taken: _("Accepted"), released: _("Accepted"), arrived: _("Completed"),
                     refused: _("Refused"), withdrawn: _("Withdrawn") };
    const sources = { transfer: _("Held for a transfer"), recovery: _("Held from before a recovery"),
                      leftover: _("Left over from the record") };

    return [
        ["memberships", _("Memberships before and after a transfer"), ({ chapter, id, when, dissolved }) => [
            fill(when === "earlier" ? _("Earlier membership of {chapter}, with the ID {id}.")
                                    : _("Later membership of {chapter}, with the ID {id}."), { chapter: nameOf(chapter), id }),
            " ", dissolved ? _("That chapter is closed.") : _("That chapter has a separate report.")]],
        ["transfers", _("Pending and recent transfers"), (transfer) => [
            fill(_("From {from} to {to}: {state} ({time}), as recorded by {chapter}. The ID at the new chapter is {id}."), {
                from: nameOf(transfer.from), to: nameOf(transfer.to), state: states[transfer.state] ?? transfer.state,
                time: time(transfer.since), chapter: nameOf(transfer.chapter), id: transfer.new_id }),
            transfer.encrypted_copy && [" ", _("The record includes the person's details, encrypted for the new chapter.")]]],
        ["offices", _("Offices held under this name"), (office) => drawPairs([
            [_("Name"), office.holder], [_("Office"), `${officerTitle(office.seat)} (${office.body})`], [_("Chapter"), nameOf(office.chapter)],
            [_("Start of term"), date(office.begins)], [_("End of term"), office.ends && date(office.ends)],
            [_("Appointed by"), office.appointed_by]].filter(([, value]) => value))],
        ["rolls", _("Voter rolls"), (roll) => fill(
            _("{date}: number {number} on the roll ({type}), with a random code that proves it."),
            { date: date(roll.date), number: number(roll.number), type: fieldValue("kind", roll.kind) })],
        ["reviews", _("Imported rows that are waiting for review"), (review) => [
            el("p", {}, time(review.time), " · ", review.matched_by === "import" ? _("The import found a resemblance.")
                : fill(_("Matched by: {field}"), { field: fieldName(review.matched_by) })),
            drawFields(Object.entries(review.fields)), review.reason && el("p", { class: "hint" }, review.reason)]],
        ["copies", _("Other copies of the details"), (copy) => [
            el("p", {}, sources[copy.source] ?? copy.source), drawFields(Object.entries(copy.fields))]],
        ["other", _("Other records"), drawOther],
    ];
}

function drawSections(report, nameOf) {
    const list = (items) => items.length > 0 && el("ul", { class: "history" }, items);
    const sections = [
        [_("Current details"), drawCurrent(report)],
        [_("Changes and former values, newest first"), list(report.changes.map((change) => drawChange(change)))],
        ...listsOf(nameOf).map(([key, title, draw]) => [title, list(report[key].map((item) => el("li", {}, draw(item))))])];
    const empty = sections.filter(([, content]) => !content);

    return [sections.filter(([, content]) => content).map(([title, content]) => [el("h3", {}, title), content]),
            empty.length > 0 && [el("h3", {}, _("Nothing is held in these categories")),
                                 el("ul", {}, empty.map(([title]) => el("li", {}, title)))]];
}

function drawDocument(report, nameOf) {
    const chapter = nameOf(report.chapter);
    const zone = new Intl.DateTimeFormat(locale).resolvedOptions().timeZone;
    const state = { member: fill(_("This person is on the member list of {chapter}."), { chapter }),
                    none: _("This person is not on any member list that is held here.") }[report.state];

    return el("article", { class: "card personal-data" },
        el("h2", {}, fill(_("Personal data held by {chapter}"), { chapter: nameOf(report.node) })),
        drawPairs([[_("Name"), nameIn(report)], [_("Association"), report.federation_name], [_("Record ID"), report.id],
                   [_("Date of this report"), time(report.time)], [_("Time zone"), zone],
                   [report.received ? _("Removal recorded here on") : _("Date of removal"), report.removed && time(report.removed)]]
            .filter(([, value]) => value)),
        el("p", {}, state ?? describeAbsence(report, nameOf)),
        !report.own && report.chapter && el("p", {}, fill(_("This report covers only what {chapter} shares. That chapter may hold"
          + " further details, former values and election rolls. Ask it for its own report."), { chapter })),
        drawSections(report, nameOf),
        el("p", { class: "hint" }, report.own && [
            fill(_("Changes and former values are kept for {days} days."), { days: number(report.history_days) }), " "],
           _("This report covers the membership database. It does not cover backups, spreadsheets or other files.")));
}

/* --- the files --- */

const FILE_STYLE = `body { max-width: 46rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif; }
h3 { margin-top: 2rem; border-bottom: 1px solid #ccc; } h4, li p, dl { margin: .25rem 0; } h4 { margin-top: 1rem; }
dl div { display: grid; grid-template-columns: 1fr 2fr; gap: 1rem; } dd { margin: 0; overflow-wrap: anywhere; }
dt, .hint, .no-value { color: #555; } .value { white-space: pre-wrap; }
.history { padding: 0; list-style: none; } .history li { margin: 1rem 0; break-inside: avoid; }`;

/* Make a web page that needs no other file.  The browser escapes the texts when it writes out the elements. */
function fileOf(article) {
    const title = el("title", {}, article.querySelector("h2").textContent);

    return new Blob([`<!DOCTYPE html>\n<html lang="${language}"><meta charset="utf-8">`,
                     "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">", title.outerHTML,
                     `<style>${FILE_STYLE}</style>\n`, article.outerHTML, "</html>\n"], { type: "text/html" });
}

/* --- the page --- */

function drawAdvice(report) {
    const mayBeOthers = ["offices", "reviews", "other"].some((key) => report[key].some(({ kind }) => kind !== "edits"));

    return el("div", { class: "screen-only" },
        el("p", { class: "lead" }, _("This is everything that the database holds about this person. Read it before you send it to them.")),
        mayBeOthers && el("p", { class: "note" }, _("Check that the offices, imported rows and other records are not about someone else with the same name.")),
        report.memberships.filter(({ chapter }) => chapter === report.node).map(({ id }) => el("p", { class: "note" },
            _("This chapter has a second record of this person. Send both reports."), " ",
            el("a", { href: `#/member/${id}/data` }, _("Show the other report")))));
}

export async function showPersonalData(main, page, id) {
    const [report, nameOf] = await Promise.all([fetchReport(id), chapterNames()]);

    if (report === null || isErased(report)) {
        if (!page.signal.aborted) {
            go(`#/member/${id}`, { replace: true }); /* that page says why */
        }
        return;
    }
    const article = drawDocument(report, nameOf);
    const fileName = `${_("Personal data")} ${nameIn(report) ?? id}`.replace(/[^\p{L}\p{M}\p{N}]+/gu, "-").slice(0, 60);
    const json = () => new Blob([JSON.stringify(report, null, 2), "\n"], { type: "application/json" });

    replace(main, backLink(`#/member/${id}`, el("bdi", {}, nameIn(report) ?? _("Member"))),
            el("div", { class: "screen-only" }, heading(_("Personal data"),
               button(_("Print"), () => print()),
               button(_("Download JSON"), () => save(`${fileName}.json`, json())),
               button(_("Download document"), () => save(`${fileName}.html`, fileOf(article)), "main"))),
            drawAdvice(report), article);
    await watchErasure(main, page, id);
}
