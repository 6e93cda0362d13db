/* SPDX-License-Identifier: MPL-2.0 */
/* erasure_remains.js - Explain what may still hold an erased person, by the kinds that "members.erase" reports. */
import { el, fill } from "./dom.js";
import { _, date } from "./language.js";
import { technicalDetails } from "./message.js";

const office = _("An officer entry of {chapter} has this person's name. Unless it is a namesake, it has to be deleted there.");

const texts = {
    office,
    former_office: office,
    unchecked_offices: _("{chapter} no longer knew this person's name, so its list of officers has to be checked by hand."),
    income: _("A funding entry has this person's name. Headquarters has to enter it again under another name."),
    api_token: _("An API token has this person's name. Ask your administrator to revoke it."),
    web_link: _("An access link has this person's name. Revoke it under Settings."),
    author: _("The history names this person as the author of changes to other members. The name disappears when that history expires."),
    former_chapter: _("The person's former chapter, {chapter}, has not finished erasing them. If this item stays, ask that chapter."),
    later_chapter: _("The person moved to {chapter}, which may still have their data. Ask that chapter to erase them too."),
    linked: _("{chapter} has its own record of this person, which stays. If the person wants to be erased there too, tell {chapter}."),
    merged: _("This record was merged into another one, which still has the person's data. Erase that member too."),
    duplicate: _("Another present or removed member has this person's name. Unless it is a namesake, erase that member too."),
    excluded: _("{chapter} is suspended or has left the federation, and may still have the data. Ask that chapter to delete it."),
    dissolved: _("The computers of merged or dissolved chapters may have an old copy of the details that all chapters could see."),
    cut_off: _("Headquarters and the other chapters still have the data. Tell headquarters about this erasure, and send them the address of this page."),
    unrecorded: _("The erasure is not recorded elsewhere yet, so restoring an older backup could bring the person back. Open this page again later."),
    database: _("An external database at {chapter} has not confirmed the erasure yet."),
    database_copy: _("Dumps and logs of an external database may hold the person. Tell its administrator."),
    roll: _("The person was on the voter roll of {date}. Delete them from every export of that roll, including the election service's copy."),
    import: _("The file {file}, imported on {date}, may hold the person. Delete their row from it, and from its file of rows with errors."),
    backup: _("The backup {file} of {date} may hold the person. Delete it when the erasure is done."),
    files: _("{chapter} may have the person in its own files and backups. Ask that chapter to delete them."),
};

/* For an item that lacks one of the details that its usual text names. */
const generalTexts = {
    former_chapter: _("The person may have come from another chapter, which would still have their data. Ask that chapter to erase them too."),
    later_chapter: _("The person moved to another chapter, which may still have their data. Ask that chapter to erase them too."),
    roll: _("The person was on a voter roll. Delete them from every export of that roll."),
    import: _("Imported files that are not named here may hold the person. Delete their row from each one."),
    backup: _("More backups may hold the person. Delete them when the erasure is done."),
    files: _("Delete the person from your spreadsheets and exports, and replace older backups. Ask headquarters and the other chapters to do the same."),
};

function describe(remain, nameOf) {
    const values = { chapter: remain.chapter && nameOf(remain.chapter), file: remain.file, date: remain.date && date(remain.date) };
    const isComplete = (text) => text && [...text.matchAll(/\{(\w+)\}/g)].every(([, name]) => values[name]);
    const text = [texts[remain.kind], generalTexts[remain.kind]].find(isComplete);

    if (!remain.id && ["office", "income", "duplicate"].includes(remain.kind)) {
        return _("More entries of this kind have the person's name. They will appear here as the listed ones are deleted.");
    }
    if (remain.kind === "duplicate") {
        return el("a", { href: `#/member/${remain.id}` }, text);
    }
    return text ? fill(text, values) : el("span", { lang: "en" }, remain.text);
}

function drawList(title, remains, nameOf) {
    return remains.length > 0 && el("section", { class: "card" }, el("h2", {}, title),
        el("ul", {}, remains.map((remain) => el("li", {}, describe(remain, nameOf)))),
        remains.some(({ kind }) => kind === "backup") && el("p", { class: "hint" }, _("chapterd deletes its automatic backups (auto-*) within a day after the erasure is done. Other computers keep theirs for three days of operation.")),
        technicalDetails(remains.map(({ text, remedy }) => `${text} ${remedy}`)));
}

/* The chapters that have not confirmed yet are already shown with the progress. */
export function drawRemains(remains, nameOf) {
    const listed = remains.filter(({ kind }) => kind !== "node");

    return [drawList(_("Not erased yet"), listed.filter((remain) => remain.in_nodes), nameOf),
            drawList(_("Copies to delete by hand"), listed.filter((remain) => !remain.in_nodes), nameOf)];
}
