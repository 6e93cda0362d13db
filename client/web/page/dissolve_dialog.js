/* SPDX-License-Identifier: MPL-2.0 */
/* dissolve_dialog.js - Preview and confirm the merger or dissolution of a chapter.
 *
 * The warnings are those of client/commands/chapters/dissolve.c.  A confirmed request without a
 * receiver deletes the members, so the user must choose that explicitly.  Each exported function
 * takes a chapter and all nodes as askChapters() returns them. */
import { openDialog } from "./dialog.js";
import { el, fill, replace } from "./dom.js";
import { FieldError, field } from "./forms.js";
import { downloadButton, fileOf } from "./held_files.js";
import { _, locale, n_, number } from "./language.js";
import { trouble } from "./message.js";
import { directMembers } from "./regions.js";
import { ask } from "./server.js";

const DELETE = "(delete)"; /* a choice that is no chapter's code */

const counted = (count, text, values = {}) => count > 0 && fill(text, { ...values, count: number(count) });
const warning = (text) => text && el("strong", {}, text);

function sayContact({ suspended, current, revoked }) {
    if (suspended) {
        return _("The chapter is suspended, so headquarters lacks the erasures and unsubscriptions that it has"
          + " recorded since. To get them, resume it first.");
    }
    if (current) {
        return _("Private fields, such as phone numbers, are not passed on. To keep them, first ask the"
          + " chapter to select all its members and transfer them.");
    }
    return !revoked && _("The chapter is offline. Changes that it has not sent are lost, and so are private"
      + " fields, such as phone numbers.");
}

function sayHandover(preview, count, receiver) {
    const { into, nameless, withholding } = preview;

    return [
        into === "hq"
            ? counted(count, n_("{count} member becomes a direct member of headquarters.",
                                "{count} members become direct members of headquarters.", count))
            : [counted(count, n_("{count} member is offered to {receiver}.",
                                 "{count} members are offered to {receiver}.", count), { receiver }), " ",
               _("Until that chapter accepts them, they are left out of all counts and mailing lists.")],
        _("They keep their join date, their paid-until date and the other fields that headquarters holds."),
        warning(counted(nameless, n_("Headquarters lacks the name of {count} member, and passes on"
                                     + " \"(name unknown)\".",
                                     "Headquarters lacks the names of {count} members, and passes on"
                                     + " \"(name unknown)\".", nameless))),
        warning(withholding !== undefined && _("The chapter hides its members' countries and dates from other"
          + " chapters. These become visible unless the new chapter hides them too.")),
        warning(sayContact(preview))];
}

function sayDeletion({ unsubscribed }, count) {
    return [
        warning(counted(count, n_("{count} member is permanently deleted everywhere, even if paid up.",
                                  "{count} members are permanently deleted everywhere, even if paid up.", count))),
        counted(unsubscribed, n_("{count} of them has unsubscribed from mailings. Other chapters that have this"
                                 + " person should record that too.",
                                 "{count} of them have unsubscribed from mailings. Other chapters that have these"
                                 + " people should record that too.", unsubscribed))];
}

function drawPreview(preview, nodes) {
    const { name, members, active, elsewhere, linked = 0, into } = preview;
    const count = members - elsewhere - linked;
    const receiver = nodes.find((node) => node.chapter === into)?.name ?? into;

    return preview.preview && el("ul", { class: "effects" }, [
        fill(n_("{name} has {count} member ({active} active).", "{name} has {count} members ({active} active).",
                members), { name, count: number(members), active: number(active) }),
        counted(elsewhere, n_("{count} of them already belongs to another chapter and stays there.",
                              "{count} of them already belong to another chapter and stay there.", elsewhere)),
        linked > 0 && fill(into && into !== "hq"
            ? n_("{count} of them is an applicant or former member from headquarters, which passes open applications on to {receiver}.",
                 "{count} of them are applicants or former members from headquarters, which passes open applications on to {receiver}.", linked)
            : n_("{count} of them joined through headquarters and stays on its list.",
                 "{count} of them joined through headquarters and stay on its list.", linked), { count: number(linked), receiver }),
        ...count <= 0 ? [] : into ? sayHandover(preview, count, receiver) : sayDeletion(preview, count),
        !preview.revoked && _("The chapter is permanently excluded from the federation."),
        !preview.dissolved && _("Its officers are deleted. The figures, dues and certificates of past count"
          + " dates stay."),
        warning(_("This cannot be undone.")),
    ].filter(Boolean).map((text) => el("li", {}, text)));
}

/* Draw the warning about the chapter's entry in "held.list".  A message would be hidden behind the dialog. */
function drawHeldWarning({ chapter, time, earlier }) {
    const outcome = el("div", { role: "status" });
    const tell = (content) => replace(outcome, content);

    return el("div", { class: "held-warning" },
        el("p", {}, warning(_("The backup that headquarters holds for this chapter will be deleted.")), " ",
           _("It may be the only copy of phone numbers and notes. To keep it, download it first.")),
        el("div", { class: "tools" }, time && downloadButton(chapter, false, tell), earlier && downloadButton(chapter, true, tell)),
        outcome);
}

/* choices are the [value, text] of the places where the members can go. */
async function confirmDissolution(chapter, nodes, { title, confirm, choices }) {
    const code = chapter.chapter;
    const held = fileOf(await ask("held.list"), code);
    const effects = el("div", { "aria-live": "polite" });
    let chosen = null;
    let shown = null; /* the preview on the screen, as JSON */

    const requestFor = (to) => to !== DELETE ? { chapter: code, to }
        : { chapter: code, ...chapter.dissolved && { remaining: "purge" } };
    const show = (preview) => {
        shown = JSON.stringify(preview);
        replace(effects, drawPreview(preview, nodes));
    };
    const choose = async (to) => {
        [chosen, shown] = [to, null];
        replace(effects);
        if (to !== "") {
            await ask("chapters.dissolve", requestFor(to)).then(
                (preview) => to === chosen && show(preview),
                (error) => to === chosen && replace(effects, trouble(error)));
        }
    };
    const run = async ({ to, code: typed }) => {
        if (typed?.toLowerCase() !== code) {
            throw new FieldError("code", _("This is not the chapter's code."));
        }
        const preview = await ask("chapters.dissolve", requestFor(to));

        if (preview.preview && JSON.stringify(preview) !== shown) {
            show(preview);
            throw new Error(_("The details above have just changed. Check them and confirm again."));
        }
        if (preview.preview) { /* otherwise someone else has already decided */
            await ask("chapters.dissolve", { ...requestFor(to), confirm: true });
        }
    };

    if (choices.length === 1) {
        await choose(choices[0][0]);
    }
    await openDialog({ title, confirm, danger: true, run, content: [
        field("to", _("Where do the members go?"), { required: true, onchange: (event) => choose(event.target.value) },
              choices.length === 1 ? choices : [["", ""], ...choices]),
        effects,
        held && drawHeldWarning(held),
        field("code", fill(_("To confirm, type the chapter's code: {code}"), { code }),
              { required: true, autocapitalize: "none", spellcheck: "false" })] });
}

/* List the chapters to choose from.  The daemon has the last word on whether one can take members. */
function receiversOf(chapter, nodes) {
    return nodes.filter((node) => ![chapter.chapter, "hq", chapter.entry.into].includes(node.chapter) &&
                                  node.entry.state === "enrolled" && node.type === chapter.type)
        .map((node) => [node.chapter, node.name]).sort((a, b) => a[1].localeCompare(b[1], locale));
}

const headquartersFor = ({ type, entry }) => type === "group" || entry.into === "hq" ? []
    : [["hq", directMembers]];
const deletion = [DELETE, _("Nowhere: delete them permanently")];

export function mergeChapter(chapter, nodes) {
    const title = fill(_("Merge {name}"), { name: chapter.name });
    const choices = receiversOf(chapter, nodes);

    return choices.length > 0 ? confirmDissolution(chapter, nodes, { title, confirm: _("Merge"), choices })
        : openDialog({ title, content: el("p", {}, _("No other chapter can take these members. It must be of"
          + " the same type, and not suspended.")) });
}

export const dissolveChapter = (chapter, nodes) => confirmDissolution(chapter, nodes, {
    title: fill(_("Dissolve {name}"), { name: chapter.name }), confirm: _("Dissolve"),
    choices: [...headquartersFor(chapter), deletion] });

/* Decide about the members whom a dissolved chapter still has. */
export const placeRemaining = (chapter, nodes) => confirmDissolution(chapter, nodes, {
    title: _("Remaining members"), confirm: _("Confirm"),
    choices: [...receiversOf(chapter, nodes), ...headquartersFor(chapter), deletion] });

export function offerAgain({ chapter, entry }, nodes) {
    const receiver = nodes.find((node) => node.chapter === entry.into)?.name ?? entry.into;
    const text = entry.into === "hq"
        ? _("The remaining members become direct members of headquarters, even if that creates duplicates or"
            + " brings back people who were erased.")
        : _("The members who were not accepted are offered to {receiver} again.");

    return openDialog({ title: _("Remaining members"), confirm: _("Confirm"),
                        content: el("p", {}, fill(text, { receiver })),
                        run: () => ask("chapters.dissolve", { chapter, remaining: "offer", confirm: true }) });
}

export const mergeRemaining = ({ chapter }) => openDialog({
    title: _("Remaining members"), confirm: _("Merge"),
    content: el("p", {}, _("Everyone who has the name and e-mail address of a direct member is merged into that member."
                           + " The earliest join date, the latest paid-until date and any unsubscription always stay.")),
    run: () => ask("chapters.dissolve", { chapter, remaining: "merge", confirm: true }),
});
