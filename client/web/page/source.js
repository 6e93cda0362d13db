/* SPDX-License-Identifier: MPL-2.0 */
/* source.js - Show why the scheduled import has stopped, and take the secretary's reply.
 *
 * The server cannot fetch the list.  It passes the reply to the next run of the timer, and
 * client/source/exchange.h describes both directions. */
import { el, fill, replace } from "./dom.js";
import { _, language, number, time } from "./language.js";
import { action } from "./message.js";
import { figures, guideLink } from "./pieces.js";
import { drawQuestions } from "./questions.js";
import { ask } from "./server.js";
import { drawRows, lineColumn, reasonColumn } from "./understood.js";

const LOOK_MS = 3000;

const causes = {
    "unreadable": _("The list cannot be downloaded. Check that it is still shared."),
    "not-a-list": _("The link leads to a login page or to something else that is not a list."),
    "empty": _("The list has no usable row."),
    "older": _("The list is dated earlier than the last one, and could undo newer changes."),
    "header": _("A column was removed or renamed. The list now has these columns:"),
    "question": _("Correct the list, or answer the questions."),
    "missing": _("Many members are not in the list."),
    "rejects": _("Some rows have errors, and may belong to members who would no longer be counted."),
    "undone": _("An import of this list was undone. Correct the list before you go on."),
    "restored": _("A backup was restored. Check that the list is up to date, and has nobody who was erased."),
};

const drawWhoConnects = () => [_("Only your administrator, or your host, can set or change the link to your list."), " ",
                               guideLink(_("Instructions for the administrator"), "own-tool")];

export const drawOwnTool = () => el("details", { class: "card own-tool" }, el("summary", {}, _("Keep your own tool")),
    el("p", {}, _("You can go on working in an online spreadsheet or another program, and let chapterd read its list every hour.")),
    el("ol", {}, [_("In your tool, create a read-only link that downloads the list, if possible as an Excel file."),
                  [_("Pass the link on privately."), " ", drawWhoConnects()],
                  _("Come back to this page to check the first import and answer any questions.")].map((step) => el("li", {}, step))));

const drawSamples = (texts) => texts?.length > 0 &&
    el("ul", { class: "samples" }, texts.map((text) => el("li", {}, el("bdi", {}, text))));

const namesOf = async (ids = []) => (await Promise.all(ids.map(
    (id) => ask("members.get", { id }).then(({ member }) => member.name, () => null)))).filter(Boolean);

function drawOpen(report, list) {
    const asked = report.questions?.[language] ?? report.questions?.en ?? [];
    const questions = asked.filter(
        ({ choices }) => !choices.some(({ answer }) => list.choices.answers.includes(answer)));

    return drawQuestions(list, { questions });
}

const drawRejects = ({ rejects, rejected }) => rejects && drawRows(
    { look: "rejected", title: _("Rows that were left out"), hint: _("Correct them in your list, or answer the questions about them.") },
    [lineColumn, reasonColumn], rejects[language] ?? rejects.en, rejected);

async function drawStop(cause, report) {
    const missing = await namesOf(report.missing);

    return [
        el("p", {}, causes[cause] ?? _("The list could not be imported. If this continues, tell your administrator.")),
        drawSamples(report.columns),
        report.added + report.changed + report.absent + report.removed > 0 && figures(
            [_("New members"), report.added], [_("Changed members"), report.changed],
            report.removed > 0 ? [_("To be removed"), report.removed] : [_("Not in the list"), report.absent]),
        drawSamples(missing.length < report.absent
            ? [...missing, `+ ${number(report.absent - missing.length)}`] : missing),
        el("p", { class: "hint" }, drawWhoConnects()),
    ];
}

async function draw(place, page, source) {
    const { cause, waiting, last_read: lastRead } = source;
    const report = source.report?.cause === (cause ?? "ok") ? source.report : {};
    const reply = { accept: {}, answers: [], ...source.reply };
    const send = async (fields) => draw(place, page, await ask("source.answer", { fields }));
    const list = { draft: { labels: new Map() }, choices: reply, choose: ({ answers }) => send({ ...reply, answers }) };
    const turn = place.turn = Symbol("turn");

    replace(place, source.state !== "none" && el("div", { class: "card source" },
        el("h2", {}, cause ? _("The scheduled import has stopped") : _("Scheduled import")),
        lastRead && el("p", { class: "detail" },
                       fill(_("The list was last read on {time}."), { time: time(lastRead) })),
        cause && await drawStop(cause, report), drawOpen(report, list), drawRejects(report),
        waiting && el("p", { class: "lead", role: "status" }, _("The list will be read again within five minutes.")),
        el("div", { class: "tools" },
           report.accept && !waiting &&
               action(_("Import this list anyway"), () => send({ ...reply, accept: { ...reply.accept, ...report.accept } })),
           !waiting && action(_("Read the list again"), () => send({})))));

    const look = async () => {
        if (place.isConnected && !page.signal.aborted && turn === place.turn) {
            const now = await ask("source.report").catch(() => source);

            if (now.waiting) {
                setTimeout(look, LOOK_MS);
            } else {
                await draw(place, page, now);
            }
        }
    };
    if (waiting) {
        setTimeout(look, LOOK_MS);
    }
}

export async function drawSource(place, page) {
    await draw(place, page, await ask("source.report"));
}
