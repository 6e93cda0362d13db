/* SPDX-License-Identifier: MPL-2.0 */
/* refusals.js - Translate the causes for which the daemon refuses a request (proto/refusal.h). */
import { fillText } from "./dom.js";
import { _, date, number } from "./language.js";

const texts = new Map(Object.entries({
    /* A value */
    "amount-too-large": _("This amount is too large."),
    "automatic": _("This field is filled in automatically and cannot be changed."),
    "bad-field-name": _("Give the field a shorter name."),
    "control-character": _("Remove the line breaks, tabs and other invisible characters."),
    "invalid": _("This value is not valid."),
    "not-a-country": _("Choose a country from the list."),
    "not-a-currency": _("Enter a three-letter currency code, such as EUR or USD."),
    "not-a-date": _("Enter a valid date."),
    "not-a-language": _("Enter a language code, such as fr or pt-BR."),
    "not-a-region": _("Choose a shorter or different name for the region."),
    "not-a-year": _("Enter a year, such as 2026."),
    "not-an-email": _("Enter an e-mail address, such as name@example.org."),
    "required": _("This field is required."),
    "too-long": _("This is too long. The limit is {limit} characters, or fewer with accents or other alphabets."),

    /* This chapter */
    "busy": _("The system is busy. Try again in a moment."),
    "chapter-full": _("Nothing more can be saved, because the size limit set by headquarters has been reached. Headquarters can raise it."),
    "clock": _("This is not possible while the computer's date is in doubt. Ask your administrator to check its clock."),
    "copy-damaged": _("This computer's copy of another chapter's data is damaged and is being fetched again. Try again later."),
    "gone": _("This entry was not found. Someone may have removed it."),
    "hq-only": _("Only headquarters can do this."),
    "not-joined-yet": _("Changes cannot be saved until headquarters has been reached for the first time. Try again later."),
    "too-many-applicants": _("Too many applicants are waiting. The limit is {limit}."),
    "old-key": _("Changes cannot be saved, because this computer's security key is out of date. Tell your administrator."),
    "recovering": _("Changes cannot be saved while your data is being recovered. Try again when the recovery has finished."),
    "revoked": _("Changes cannot be saved, because headquarters has closed this chapter."),
    "store-damaged": _("The database on this computer is damaged, so this is not possible. Tell your administrator now, and keep your backups."),
    "suspended": _("Changes cannot be saved, because headquarters has suspended this chapter."),

    /* A member */
    "already-member": _("A member already has this name and e-mail address."),
    "conflict": _("Someone else changed this field in the meantime."),
    "erased": _("This person was erased permanently. If they rejoin, add them as a new member."),
    "many-removals": _("An unusually large number of members would be removed in one day, so this needs to be confirmed."),
    "matches-erased": _("This matches a person who was erased permanently. Check that they want to be a member again."),
    "member-too-large": _("This member's record is too long. Shorten the notes or other long fields."),
    "merged": _("This record was merged into another one. To separate them, undo the merge."),
    "moved-away": _("This member was transferred to another chapter. Ask that chapter to transfer them back."),
    "no-member": _("This member is no longer in the chapter. They may have been removed or transferred."),
    "number-reused": _("This can no longer be undone, because a backup has been restored since. Reload the page."),
    "number-taken": _("Another member already has this member number."),
    "other-chapter": _("This member belongs to another chapter. Only that chapter can make changes."),
    "plan-stale": _("The members changed during the import. Import the file again to finish."),
    "too-many-fields": _("This member has too many fields. Empty one before you add another."),
    "too-many-merges": _("At most {limit} records can be merged into one member. Edit the member by hand, and remove the other record."),
    "too-old": _("This was too long ago and can no longer be undone."),

    /* An application to a chapter */
    "renews-at-hq": _("Members who joined at headquarters renew there. If your chapter collects its own fee, say so in Settings."),
    "linked-member": _("This is not possible for a member who joined at headquarters. Ask headquarters to change their record."),
    "too-many-chapters applies_to": _("Choose at most {limit} chapters."),
    "unknown-chapter": _("There is no chapter with the code {chapter}."),

    /* A transfer */
    "cannot-receive": _("This chapter cannot receive these members. Choose another one."),
    "email-taken": _("A member of your chapter already has this e-mail address."),
    "part-of-dissolution": _("This transfer is part of merging or dissolving a chapter, and cannot be withdrawn."),
    "transfer-arrived": _("The member has already arrived. Ask the other chapter to transfer them back."),
    "merge-linked": _("These members belong to two different records at headquarters. Ask headquarters to merge those."),
    "transfer-linked": _("This person joined through headquarters and cannot be transferred. Headquarters can change their chapters instead."),
    "transfer-pending": _("A transfer of this member is already under way."),
    "transfer-released": _("The other chapter may already have added this member. Check with them first."),
    "transfer-settled": _("This transfer has already been answered or withdrawn."),
    "transferred": _("This member was transferred to another chapter ({chapter}). Ask that chapter to transfer them back."),

    /* An officer */
    "ends-before-begin": _("The last day cannot be before the first day."),
    "term-ended": _("This term of office has already ended."),

    /* A class */
    "bad-class-name": _("Use a short name with letters or digits. The names none, chapter, individual, organization and affiliate are reserved."),
    "class-in-use": _("This class is still needed for the count date {date}. Remove its rate there, or wait until that date is closed."),
    "class-still-counted": _("There can be at most {limit} classes, and the election on {date} still counts a class that was removed. Remove another class, or wait until that date is closed."),
    "unknown-class": _("Headquarters does not have this class. Choose another one."),
    "too-many-classes": _("There can be at most {limit} classes."),

    /* A count date */
    "count-begun": _("This count has already begun and can no longer be withdrawn."),
    "count-closed": _("This count is closed and can no longer be changed."),
    "count-not-begun": _("This count has not begun yet."),
    "count-open": _("This count is not closed yet, so its figures may still change."),
    "date-too-far": _("Choose a date within the next {limit} years."),
    "date-too-soon": _("Choose {date} or later. Chapters need {limit} days' notice."),
    "due-too-early": _("The due date cannot be before the count date."),
    "election-fixed": _("An election can only be changed until {limit} days before it."),
    "figures-missing": _("Some chapters have not sent their figures yet."),
    "grace-unset": _("Choose a grace period first, under Settings."),
    "has-signed": _("A chapter ({chapter}) has just sent its figures and can no longer be left out."),
    "homes-lost": _("Headquarters was restored from a backup made before this date, and members have changed since. It cannot tell which chapter pays for whom. Set a new count date for the dues. You can close this one with rates of 0."),
    "no-count": _("There is no count for this date."),
    "no-details": _("This date was closed without figures by class."),
    "no-dues": _("There are no dues for this date."),
    "no-figures": _("This count cannot be closed, because there are no figures for one chapter ({chapter}). Declare another count date."),
    "no-roll": _("No voter roll is available here for this date."),
    "not-on-roll": _("This person is not on the voter roll."),
    "not-received": _("Some of the figures have not arrived here yet. Try again later."),
    "rates-required": _("Enter a currency and at least one rate."),
    "result-not-shared": _("No chapter has received the result yet. Try again when a chapter is online."),
    "roll-damaged": _("The list of voters is damaged on this computer, but the count remains valid. Ask your administrator to restore a backup."),
    "too-many-dates": _("No more count dates can be added. Use the first of a month."),

    /* A chapter, at headquarters */
    "already-done": _("This has already been done. Reload the page to see the current state."),
    "chapter-revoked": _("This chapter is closed."),
    "code-taken": _("Another chapter has or had this code. Choose a different one."),
    "invitation-unused": _("No chapter has asked to join with this invitation yet."),
    "invitation-used": _("The chapter has already joined with this invitation."),
    "no-address": _("Chapters cannot be invited until headquarters has a public address. Ask your administrator to set one."),
    "no-chapter": _("There is no chapter with the code {chapter}."),
    "other-type": _("Members cannot be passed between a chapter and an interest group."),
    "still-sending": _("This chapter is still sending changes. Try again when it is up to date."),
    "too-many-chapters": _("There are too many chapters or open invitations. Withdraw the invitations that you no longer need."),

    /* Access and backups */
    "backup-running": _("Another backup is being made. Try again when it has finished."),
    "downloads-running": _("Too many backups are being downloaded. Try again in ten minutes."),
    "key-unsaved": _("Print your paper key first. Without it, nobody could open the file."),
    "key-mistyped": _("These are not the last eight characters of the key. Check your sheet, or cancel to see the key again."),
    "no-key-waits": _("Someone else has just confirmed or replaced this key. Ask your colleagues which sheet to keep."),
    "link-exists": _("Someone with this name already has access."),
    "name-reserved": _("This name is reserved. Choose another one."),
}));

/* Add {cause: text} for causes that only one page can meet. */
export function addRefusals(more) {
    Object.entries(more).forEach(([cause, text]) => texts.set(cause, text));
}

/* Return null if the cause is unknown. */
export function describeRefusal({ cause, field, values = {} }) {
    const text = texts.get(`${cause} ${field}`) ?? texts.get(cause);

    return text ? fillText(text, { chapter: values.chapter, date: date(values.date), limit: number(values.limit) }) : null;
}
