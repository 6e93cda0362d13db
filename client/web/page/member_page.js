/* SPDX-License-Identifier: MPL-2.0 */
/* member_page.js - Show one member with their details and history, or say what became of them. */
import { approveMembers, chooseChapters, correctDeath, declineMembers, recordDeath, removeMembers, renewMembers, transferMembers } from "./actions.js";
import { el, fill, replace } from "./dom.js";
import { askToErase, erasedHere, showErasure } from "./erasure.js";
import { drawStatus, fieldName, fieldsOf, hasDied, isApplicant, isForLife, isLinked, isTagsField, LIFE, shownStatus, splitTags, withEnd } from "./fields.js";
import { _, date, time } from "./language.js";
import { follow } from "./live.js";
import { drawApplications, drawLinkNotes } from "./member_applications.js";
import { drawValue, groupsOf, isPlainField } from "./member_fields.js";
import { drawHistory } from "./member_history.js";
import { describeAbsence, destinationOf, fetchReport, isErased, isRestorable, lookUp, nameIn,
         watchErasure } from "./member_record.js";
import { action, say, trouble } from "./message.js";
import { drawMirrorNote, LISTED, listRenews, markListed } from "./mirror.js";
import { addressOf, go } from "./navigation.js";
import { backLink, heading, mailLink } from "./pieces.js";
import { drawReviewPlace, drawWaitingRows } from "./review_groups.js";
import { drawApplicant, fetchReviews } from "./reviews.js";
import { ask, chapterNames } from "./server.js";
import { lastTableAddress } from "./table_state.js";
import { drawConsequences } from "./written.js";

const LOOK_MS = 5000;

/* Draw the member's page again, unless the user has gone elsewhere, as may happen before an undo. */
const redraw = (id) => location.hash === `#/member/${id}` && go(location.hash);

const drawDataLink = (id) => el("a", { class: "button", href: `#/member/${id}/data` }, _("Download personal data"));
const drawEraseButton = (id, name) => action(_("Erase permanently"), () => askToErase(id, name), "danger");

/* --- a member --- */

function drawDetail(field, value) {
    if (isTagsField(field)) {
        return el("span", { class: "tag-links" }, splitTags(value).map((tag) =>
            el("a", { class: "tag", href: addressOf("members", { tag }) }, el("bdi", {}, tag))));
    }
    return field === "email" ? mailLink(value, drawValue(field, value)) : drawValue(field, value);
}

function drawDetails(member, page) {
    const shown = fieldsOf(member).filter((field) => !member.hq_version || isPlainField(field, page));
    const drawRow = (field) => el("tr", {},
        el("th", { scope: "row" }, el("bdi", {}, fieldName(field))), el("td", {}, drawDetail(field, member[field])));

    return groupsOf(shown).filter(({ fields }) => fields.length > 0).map(({ title, fields }) =>
        el("section", { class: "card" }, el("h2", {}, title),
           el("table", { class: "member-details" }, el("tbody", {}, fields.map(drawRow)))));
}

function drawSummary(member, own, linkNote, today) {
    return el("p", { class: "member-summary" }, drawStatus(shownStatus(member, today), linkNote),
              member.expires ? el("strong", {}, fill(_("Paid until {date}"), { date: date(member.expires) }))
                  : isForLife(member) ? el("strong", {}, _("For life")) : own && el("span", {}, _("No expiry date")),
              member[LIFE] && linkNote === "renews-at-hq" && member.expires && el("span", {}, _("Life member of this chapter")),
              linkNote === "renews-at-hq" && el("span", {}, _("Renews at headquarters")),
              member.mail?.trim().toLowerCase() === "no" && el("span", {}, _("Unsubscribed from mailings")));
}

function drawPendingTransfer(report, nameOf) {
    const offer = report.transfers.find(({ chapter, from, state }) =>
        chapter === report.chapter && from === chapter && state === "offered");

    return offer && el("p", { class: "note" },
        fill(_("A transfer to {chapter} was requested."), { chapter: nameOf(offer.to) }), " ",
        el("a", { href: "#/transfers" }, _("View transfers")));
}

function drawMember(main, page, { member, revoked, link_note: linkNote, today, applications, question }, nameOf) {
    const { id, name = _("(no name)") } = member;
    const own = member.chapter === page.chapter;
    const editable = own && !page.readOnly;
    const erasable = (own || (page.isHq && revoked)) && !page.readOnly;
    const chapter = nameOf(member.chapter);
    const changed = () => redraw(id);
    const act = (text, work, look) => action(text, () => work({ page, ids: [id], name, member, today, changed, undated: !member.expires }), look);
    const notes = el("div", {},
        revoked && el("p", { class: "note" }, fill(_("{chapter} is closed, so this record is not counted or used for mail."), { chapter })),
        !revoked && !own && el("p", { class: "detail" },
            fill(_("This member belongs to {chapter}. Only that chapter can make changes."), { chapter })),
        member[LISTED] && drawMirrorNote(), own && drawLinkNotes(member, editable, changed),
        question && drawApplicant(question, (kept) => go(`#/member/${kept}`, { replace: true })));
    const reviews = drawReviewPlace();
    const history = el("div", {}, el("p", { class: "hint" }, _("Loading the history")));

    replace(main, backLink(lastTableAddress(), _("Members")),
        el("div", { class: "heading" },
           el("div", {}, el("h1", {}, el("bdi", {}, name)), drawSummary(member, own, linkNote, today)),
           editable && el("div", { class: "tools" }, el("a", { class: "button", href: `#/member/${id}/edit` }, _("Edit")),
                          isApplicant(member)
                              ? !member[LISTED] && [act(_("Decline"), declineMembers), !question && act(_("Approve"), approveMembers, "main")]
                              : !linkNote && !hasDied(member) && !listRenews(member) && !isForLife(member) && act(_("Renew"), renewMembers, "main"))),
        notes, reviews,
        el("div", { class: "member-page" },
           el("div", {}, applications, drawDetails(linkNote === "declined" ? { ...member, status: null } : withEnd(member), page),
                  el("p", { class: "screen-only" }, el("a", { href: `#/member/${id}/data` }, _("Who sees these details")))),
           el("div", {},
              el("details", { class: "card screen-only" }, el("summary", {}, _("More actions")),
                 el("div", { class: "more-actions" }, drawDataLink(id),
                    editable && page.isHq && !member[LISTED]?.has("applies_to") && act(_("Choose chapters"), chooseChapters),
                    editable && (hasDied(member) ? act(_("Take the death back"), correctDeath) : act(_("Record a death"), recordDeath)),
                    editable && [!isLinked(member) && act(_("Transfer"), transferMembers), !member[LISTED] && act(_("Remove"), removeMembers)],
                    erasable && drawEraseButton(id, name))),
              own && el("section", { class: "card" }, el("h2", {}, _("History")), history))));
    if (editable) {
        drawWaitingRows(reviews, { member: id, changed }).catch((error) => replace(reviews, trouble(error)));
    }
    if (own) {
        fetchReport(id).then((report) => {
            replace(history, drawHistory(report));
            replace(notes, [...notes.children], drawPendingTransfer(report, nameOf));
        }).catch((error) => replace(history, trouble(error)));
    }
}

/* Draw the page again when someone else has changed the member. */
function watchMember(main, page, found) {
    const { id } = found.member;
    let isFirstLook = true;

    return follow(main, page, async () => {
        const now = isFirstLook ? found : await lookUp(id);

        isFirstLook = false;
        if (JSON.stringify(now) !== JSON.stringify(found) && !page.signal.aborted && !document.querySelector("dialog[open]")) {
            redraw(id);
        }
    }, LOOK_MS);
}

/* --- a former member --- */

async function drawFormerMember(main, page, report, nameOf) {
    const { id, own } = report;
    const name = nameIn(report) ?? _("Former member");
    const editable = own && !page.readOnly;
    const removed = report.state === "removed";
    const [restorable] = await Promise.all([own && removed && isRestorable(id), markListed([report])]);
    const destination = !removed && destinationOf(report);
    const restore = async () => {
        const result = await ask("members.restore", { id });

        redraw(id);
        say([fill(_("{name} was restored."), { name }), ...drawConsequences(result)]);
    };

    replace(main, backLink(lastTableAddress(), _("Members")), heading(el("bdi", {}, name)),
        el("section", { class: "card former-member" },
           el("p", {}, el("strong", {}, describeAbsence(report, nameOf))),
           report.removed && el("p", { class: "hint" }, time(report.removed)),
           own && removed && (report[LISTED] ? drawMirrorNote() : el("p", {}, restorable
               ? _("You can restore the member for a limited time. Their details stay in the history until you erase them or the history expires.")
               : _("The member can no longer be restored. If they rejoin, add them as a new member."))),
           el("div", { class: "tools" },
              editable && restorable && !report[LISTED] && action(_("Restore"), restore, "main"),
              destination && el("a", { class: "button", href: `#/member/${destination.id}` }, _("Show the new membership")),
              drawDataLink(id), editable && drawEraseButton(id, name))),
        report.changes.length > 0 && el("section", { class: "card former-member" }, el("h2", {}, _("History")), drawHistory(report)));
}

export async function showMember(main, page, id) {
    if (erasedHere.has(id)) {
        await showErasure(main, page, { id, own: true }, await chapterNames());
        return;
    }
    const [found, nameOf] = await Promise.all([lookUp(id), chapterNames()]);

    if (found.member !== undefined) {
        const [applications] = await Promise.all([drawApplications(found.member, nameOf), markListed([found.member])]);
        const question = found.member.status === "pending" && !page.readOnly && (await fetchReviews(true)).find((review) => review.id === id);

        drawMember(main, page, { ...found, applications, question }, nameOf);
        await watchMember(main, page, found);
        return;
    }
    const report = await fetchReport(id);

    if (report === null || report.state === "none") {
        replace(main, backLink(lastTableAddress(), _("Members")), heading(_("Member not found")),
                el("p", {}, describeAbsence(report, nameOf)), report && el("div", { class: "tools" }, drawDataLink(id)));
    } else if (isErased(report)) {
        await showErasure(main, page, report, nameOf);
    } else {
        await drawFormerMember(main, page, report, nameOf);
        await watchErasure(main, page, id);
    }
}
