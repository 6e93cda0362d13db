/* SPDX-License-Identifier: MPL-2.0 */
/* alarms.js - Show the daemon's alarms, notices and explanations in the reader's language. */
import { alarmTexts, unknownAlarm } from "./alarm_texts.js";
import { el, fill } from "./dom.js";
import { explanationTexts } from "./explanation_texts.js";
import { _, date, number } from "./language.js";
import { technicalDetails } from "./message.js";
import { officerTitle } from "./officer_titles.js";

const LINES_MAX = 5; /* for alarms with the same code */

const tones = { blocking: "bad", connection: "warn", urgent: "warn", reminders: "reminder", information: "info" };

/* [codes, address, text] of the page on which the reader can act. */
const links = [
    [["chapters-silent"], "#/chapters", _("Chapters")],
    [["store-deleted", "live-copy"], "#/settings", _("Make a backup")],
    [["backup-unheld", "holds-hq-backup"], "#/settings", _("Settings")],
    [["backup-key-unsaved"], "#/key", _("Print your paper key")],
    [["approval-waiting"], "#/invitations", _("Show invitations")],
    [["transfers-waiting", "transfers-refused", "transfers-unanswered", "counted-twice", "counted-nowhere",
      "transfer-stuck"],
     "#/transfers", _("View transfers")],
    [["term-ended", "term-ending", "officers-lost"], "#/seats", _("Show officers")],
    [["source-unreadable", "source-too-short", "source-header", "source-question", "source-undone", "source-stopped",
      "source-rejected", "list-question"], "#/lists", _("Show the scheduled import")],
    [["lapses-foreseen", "year-offered", "year-suggested"], "#/settings", _("Set the membership year")],
    [["grace-unset"], "#/settings", _("Choose a grace period")],
    [["applicants-in-review"], "#/members?status=pending", _("Show applicants")],
    [["joins-far-ahead"], "#/members?status=pending", _("Show these members")],
    [["rows-in-review"], "#/review", _("Review the waiting rows")],
    [["amounts-lost"], "#/funding", _("Show funding")],
];

const drawChapterLink = ({ code, values }) => /^chapter-(?!syncing|ahead)/.test(code) && values?.chapter &&
    [" ", el("a", { href: `#/chapter/${values.chapter}` }, _("Show officers"))];

const drawHeldLink = ({ code, values }) => code === "backup-earlier" && values?.cause === "held" &&
    [" ", el("a", { href: `#/chapter/${values.chapter}` }, _("Show the backup"))];

function drawLink(code) {
    const [, href, text] = links.find(([codes]) => codes.includes(code)) ?? [];

    return href !== undefined && [" ", el("a", { href }, text)];
}

const drawMemberLink = (id) => id !== undefined && [" ", el("a", { href: `#/member/${id}` }, _("Show member"))];

function sayAlarm(text, { code, values: { cause, chapter, name, count = 0, date: day } = {} }) {
    const shown = code?.startsWith("term-") ? officerTitle(name) : name || chapter;

    return fill(typeof text === "function" ? text(count, day, cause) : text, { name: shown, count: number(count), date: date(day) });
}

/* A failed backup has a date once the failures have lasted, and then belongs in the banner. */
function about({ code, values }) {
    const row = alarmTexts.get(code) ?? unknownAlarm;

    return code === "backup-failed" && values?.date ? { ...row, kind: "urgent" } : row;
}

/* Group alarms by code, the most important first, as {code, kind, tone, lines, details}.
 *
 * A lost connection is often only the effect of another problem, and "your changes are saved" can
 * contradict that problem.  Such an alarm adds nothing but its technical details to the root cause. */
export function problemsOf(alarms) {
    const problems = [];

    for (const alarm of [...alarms].sort((a, b) => about(a).rank - about(b).rank)) {
        const { kind, text } = about(alarm);
        const isEffect = kind === "connection" && problems.length > 0;

        if (!isEffect && (problems.length === 0 || problems.at(-1).code !== alarm.code)) {
            problems.push({ code: alarm.code, kind, tone: tones[kind], lines: [], details: [] });
        }
        const problem = isEffect ? problems[0] : problems.at(-1);

        if (!isEffect && (problem.lines.length === 0 || alarm.values?.name || alarm.values?.date)) {
            problem.lines.push([sayAlarm(text, alarm), problem.lines.length === 0 && drawLink(alarm.code),
                                drawMemberLink(alarm.values?.member), drawChapterLink(alarm), drawHeldLink(alarm)]);
        }
        problem.details.push(...[alarm.text, alarm.remedy].filter(Boolean));
    }
    return problems;
}

function drawLines(lines) {
    const draw = (some) => some.map((line) => el("p", {}, line));

    return [draw(lines.slice(0, LINES_MAX)), lines.length > LINES_MAX && el("details", { class: "technical" },
        el("summary", {}, _("Show all")), draw(lines.slice(LINES_MAX)))];
}

/* toolsOf(code) can add buttons to a problem. */
export const drawProblems = (problems, toolsOf = () => null) => problems.length > 0 && el("ul", { class: "alarms" },
    problems.map(({ code, tone, lines, details }) =>
        el("li", { class: tone }, drawLines(lines), toolsOf(code), technicalDetails(details))));

/* Draw the reply to "explain", or nothing if all is well. */
export function drawExplanation({ cause_detail: detail, own, name, chapter, dissolved, text, remedy }, link) {
    if (detail === "none") {
        return false;
    }
    const [tone, ofOther, ownCode] = explanationTexts.get(detail) ?? ["warn", unknownAlarm.text];
    const code = own && dissolved ? "dissolved" : own && chapter === "hq" && detail === "recovering" ? "hq-recovering" : ownCode;
    const words = (own && code) || !ofOther ? alarmTexts.get(code).text : ofOther;

    return drawProblems([{ tone, lines: [fill(words, { name: name || chapter })], details: [text, remedy].filter(Boolean) }],
                        () => link && el("p", {}, link));
}
