/* SPDX-License-Identifier: MPL-2.0 */
/* member_applications.js - Show a member's applications at headquarters, and their effect at a chapter. */
import { undoButton } from "./bulk.js";
import { el } from "./dom.js";
import { fieldValue } from "./fields.js";
import { _ } from "./language.js";
import { action, say } from "./message.js";
import { change } from "./server.js";

const answerNames = new Map([
    ["pending", _("Waiting for an answer")], ["active", _("Approved")], ["left", _("Declined or resigned")],
    ["removed", _("Removed by the chapter")], [undefined, _("Not received by the chapter yet")],
]);

const wordsOf = (text = "") => text.split(" ").filter((word) => word !== "" && word !== "none");

/* The codes in a record of headquarters.  Without a version, the field is an ordinary one. */
export const appliedTo = (member) => member.hq_version ? wordsOf(member.applies_to) : [];

export function drawApplications(member, nameOf) {
    const answers = new Map(wordsOf(member.answers).map((word) => word.split(":")));
    const codes = new Set([...appliedTo(member), ...answers.keys()]);
    const drawRow = (code) => el("tr", {},
        el("th", { scope: "row" }, el("bdi", {}, nameOf(code))),
        el("td", {}, answerNames.get(answers.get(code)) ?? fieldValue("status", answers.get(code))),
        el("td", { class: "audience" }, code === member.home && _("Home chapter, billed for this member")));

    return member.chapter === "hq" && member.hq_version && codes.size > 0 && el("section", { class: "card applications" },
        el("h2", {}, _("Chapters applied to")), el("table", { class: "member-details" }, el("tbody", {}, [...codes].map(drawRow))));
}

/* Draw a chapter's notes about a member who joined at headquarters. */
export function drawLinkNotes(member, editable, changed) {
    const keep = async () => {
        const { undo } = await change({ op: "put", id: member.id, fields: { hq_erased: null }, expect: { hq_erased: member.hq_erased } });

        say(_("The member stays in this chapter."), undo && undoButton(undo, changed));
        changed();
    };

    return [member.hq_link && el("p", { class: "detail" }, fieldValue("hq_link", member.hq_link)),
            member.hq_erased && el("p", { class: "caution" },
                _("Headquarters has erased this person. If their request covers this chapter too, use \"Erase permanently\"."), " ",
                editable && action(_("Keep the member"), keep))];
}
