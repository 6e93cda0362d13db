/* SPDX-License-Identifier: MPL-2.0 */
/* chapter.js - Show one chapter: its figures, its connection, its health, its officers and its backup. */
import { drawExplanation } from "./alarms.js";
import { editChapter, resumeChapter, suspendChapter } from "./chapter_dialogs.js";
import { askChapters, drawParts, markState } from "./chapters.js";
import { dissolveChapter, mergeChapter } from "./dissolve_dialog.js";
import { drawDissolution } from "./dissolve_progress.js";
import { dialogButton } from "./dialog_button.js";
import { el, fill, replace, update } from "./dom.js";
import { drawHealth, sayLastChange } from "./health.js";
import { drawHeldSection } from "./held_files.js";
import { _, country, number } from "./language.js";
import { follow } from "./live.js";
import { addressOf } from "./navigation.js";
import { backLink, figures, heading } from "./pieces.js";
import { markGroup } from "./regions.js";
import { askSeats, contactOf, drawContact, drawSeats } from "./seats.js";
import { ask } from "./server.js";
import { noRows } from "./table.js";

function drawFacts(chapter) {
    const { region, entry } = chapter;
    const isInTouch = chapter.chapter !== "hq" && entry.state !== "revoked";

    return el("p", { class: "chapter-facts" }, [
        chapter.chapter !== "hq" && markState(chapter),
        markGroup(chapter),
        isInTouch && fill(_("Last contact: {when}"), { when: chapter.heard }),
        chapter.health && sayLastChange(chapter.health),
        chapter.listRead && fill(_("List last read: {when}"), { when: chapter.listRead }),
        entry.country && country(entry.country),
        region && el("a", { href: addressOf("chapters", { region }) }, fill(_("Region: {name}"), { name: region })),
        fill(_("Code: {code}"), { code: chapter.chapter }),
    ].filter(Boolean).map((fact) => el("span", {}, fact)));
}

const drawFigures = (chapter) => el("section", { class: "card" },
    el("div", { class: "key-figures" },
       figures([_("Active members"), chapter.memberships],
               [_("Not active"), Math.max(0, chapter.members - chapter.memberships)]),
       drawParts(chapter)),
    chapter.left_out && el("p", { class: "small" }, _("These members are not in the federation's total.")),
    !chapter.left_out && chapter.counted !== chapter.memberships && el("p", { class: "small" },
        fill(_("Counted here in the federation's total: {count}."), { count: number(chapter.counted) }), " ",
        _("A person who joined through headquarters counts only in their home chapter.")));

/* Draw the actions that limit or end the chapter's part in the federation. */
function drawManagement({ entry, dissolved }, act) {
    const row = (text, control) => el("li", {}, el("div", {}, text), control);

    return entry.chapter !== "hq" && !dissolved && el("section", { class: "screen-only" },
        el("h2", {}, _("Manage this chapter")),
        el("ul", { class: "pasts" },
           entry.state === "enrolled" &&
           row(_("Stop accepting its changes for a while. Its members are still counted."),
               act(_("Suspend"), suspendChapter)),
           row(_("Close the chapter and offer its members to another one."),
               act(_("Merge into another chapter"), mergeChapter, "danger")),
           row(entry.type === "group" ? _("Close the interest group and delete its members' records.")
               : _("Close the chapter. Its members become direct members of headquarters, or are deleted."),
               act(_("Dissolve"), dissolveChapter, "danger"))));
}

export async function showChapter(main, page, code) {
    const mayEdit = page.isHq && !page.readOnly;
    const view = el("div", {});
    let chapter = null;
    let nodes = [];

    /* A button outlives redraws, so it reads the chapter when it is pressed. */
    const act = (text, open, look) => mayEdit && dialogButton(text, () => open(chapter, nodes).then(redraw), look);
    const back = () => backLink("#/chapters", _("Chapters"));
    const redraw = async () => {
        ({ nodes } = await askChapters());
        chapter = nodes.find((node) => node.chapter === code);
        if (chapter === undefined) {
            update(view, back(), heading(_("Chapter not found")));
            return;
        }
        const isRevoked = chapter.entry.state === "revoked";
        const isSuspended = chapter.entry.state === "suspended";
        const nameOf = (other) => nodes.find((node) => node.chapter === other)?.name ?? other;
        const [why, seats, report, held] = await Promise.all([
            !chapter.dissolved && code !== page.chapter && ask("explain", { chapter: code }),
            !isRevoked && askSeats(code, { deep: page.isHq }),
            mayEdit && chapter.dissolved && ask("chapters.dissolve", { chapter: code }),
            !isRevoked && ask("held.list")]);

        update(view, back(),
               heading(el("bdi", {}, chapter.name),
                       !chapter.dissolved && act(_("Edit"), editChapter),
                       isSuspended && act(_("Resume"), resumeChapter, "main"),
                       (page.isHq || code === page.chapter) && chapter.members > 0 &&
                       el("a", { class: isSuspended || isRevoked ? "button" : "button main",
                                 href: addressOf("members", { chapter: code }) }, _("View members"))),
               drawFacts(chapter),
               why && drawExplanation(why, seats && drawContact(contactOf(seats, code))),
               chapter.dissolved && drawDissolution(chapter, nodes, report, act),
               (!chapter.dissolved || chapter.members > 0) && drawFigures(chapter),
               chapter.health && drawHealth(chapter.health),
               !chapter.dissolved && [
                   el("h2", {}, _("Officers")),
                   isRevoked ? noRows(_("All terms ended when the chapter was revoked.")) : drawSeats(seats)],
               held && drawHeldSection(held, chapter, nameOf, page, redraw),
               mayEdit && drawManagement(chapter, act));
    };

    await follow(view, page, redraw);
    replace(main, view);
}
