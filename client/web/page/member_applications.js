/* SPDX-License-Identifier: MPL-2.0 */
/* member_applications.js - Show a member's applications at headquarters, and their effect at a chapter. */
import { undoButton } from "./bulk.js";
import { el } from "./dom.js";
import { endingNames, endingOf } from "./endings.js";
import { answersOf, fieldValue, isApplicant } from "./fields.js";
import { _, locale } from "./language.js";
import { action, say } from "./message.js";
import { ask, change } from "./server.js";
import { drawConsequences, warnings } from "./written.js";

const answerNames = new Map([
    ["pending", _("Waiting for an answer")], ["active", _("Approved")], ["left", _("Declined or left")],
    ["removed", _("Removed by the chapter")], [undefined, _("Not received by the chapter yet")],
]);

const linkTexts = new Map([
    ["pending", _("Joined at headquarters, and applies to this chapter.")],
    ["home", _("Joined at headquarters. This chapter is billed for the member.")],
    ["extra", _("Joined at headquarters. This chapter is not billed for the member.")],
    ["ended", _("Joined at headquarters, but is no longer linked to the record there.")],
]);

/* The codes in a record of headquarters.  Without a version, the field is an ordinary one. */
export const appliedTo = ({ hq_version: version, applies_to: codes }) => version && codes && codes !== "none" ? codes.split(" ") : [];

export const sharingHint = _("City and phone stay at headquarters, unless your administrator shares these fields with the chapters.");

/* List [code, name] for the chapters that take applications, and for those in `chosen`. */
export const chapterChoices = async (chosen = []) => [["", _("None")], ...(await ask("chapters.list")).chapters
    .filter(({ chapter, state }) => chapter !== "hq" && (state !== "revoked" || chosen.includes(chapter)))
    .map(({ chapter, name }) => [chapter, name || chapter]).sort((a, b) => a[1].localeCompare(b[1], locale))];

export async function drawApplications(member, nameOf) {
    if (member.chapter !== "hq" || !member.hq_version) {
        return null;
    }
    const { chapters } = await ask("chapters.list");
    const sayEnding = (code) => endingNames[endingOf(chapters.find(({ chapter }) => chapter === code) ?? {})];
    const answers = new Map(answersOf(member));
    const codes = new Set([...appliedTo(member), ...answers.keys()]);
    const drawRow = (code) => el("tr", {},
        el("th", { scope: "row" }, el("bdi", {}, nameOf(code))),
        el("td", {}, sayEnding(code) ?? answerNames.get(answers.get(code)) ?? fieldValue("status", answers.get(code)),
           code === member.home && el("div", { class: "small" }, _("Home chapter, billed for this member"))));

    return codes.size > 0 && el("section", { class: "card applications" },
        el("h2", {}, _("Chapters applied to")), el("table", { class: "member-details" }, el("tbody", {}, [...codes].map(drawRow))));
}

/* Draw a chapter's notes about a member who joined at headquarters. */
export function drawLinkNotes(member, editable, changed) {
    const text = linkTexts.get(member.hq_link === "extra" && isApplicant(member) ? "pending" : member.hq_link);
    const keep = async () => {
        const result = await change({ op: "put", id: member.id, fields: { hq_erased: null }, expect: { hq_erased: member.hq_erased } });

        say(_("The record stays in this chapter."), result.undo && undoButton(result.undo, changed), drawConsequences(result));
        changed();
    };

    return [Boolean(text) && el("p", { class: "detail" }, text),
            member.hq_erased && el("p", { class: "notice" },
                _("Headquarters has erased this person. If their request covers this chapter too, use \"Erase permanently\"."), " ",
                member.status === "left" && `${warnings["still-left"]} `,
                editable && action(_("Keep the member"), keep))];
}
