/* SPDX-License-Identifier: MPL-2.0 */
/* alarm_texts.js - Word the daemon's alarms and notices (daemon/control/diagnosis/alarm_code.h).
 *
 * Each text says what happened, whether data is safe, and who should do what.  A text can be a
 * function of the alarm's count, date and cause.  The most important alarm comes first. */
import { _, n_ } from "./language.js";

/* Changes cannot be saved here. */
const blocking = {
    "store-deleted": _("The database file has been deleted, so changes cannot be saved. Do not switch this computer off. Make a backup now, and tell your administrator."),
    "store-damaged": _("The database on this computer is damaged, and changes may not be saved. Tell your administrator now, and keep your backups."),
    "store-full": _("Changes cannot be saved, because the disk is full or read-only. Earlier changes are safe. Tell your administrator now."),
    "dissolved": _("Headquarters has closed this chapter. You can still view, export and erase members, but not edit them."),
    "revoked": _("Headquarters has revoked this chapter. You can still view, export and erase members, but not edit them."),
    "suspended": _("Headquarters has suspended this chapter. Your data is safe, but you cannot edit members. Contact headquarters."),
    "superseded": _("Another computer has taken over for this chapter, so you cannot make changes here. Ask your administrator which one to use."),
    "hq-recovering": _("This installation was copied or restored, and changes cannot be saved yet. Your administrator must finish the recovery with the recovery key."),
    "recovering": _("Your data is being recovered. You can view members, and edit them again when it has finished. Keep this computer online."),
    "old-key": _("Changes cannot be saved, because this computer's security key is out of date. Tell your administrator."),
};

/* Changes are saved but do not reach headquarters.  The first of these explains the others. */
const connection = {
    "hq-refuses": _("Headquarters is refusing the connection, and may have suspended this chapter. Your changes are saved here but not sent. Contact headquarters."),
    "over-limit": _("This chapter has more members than headquarters allows. Your changes are saved here but not sent. Ask headquarters to raise the limit."),
    "hq-not-accepting": _("Headquarters is not accepting changes. Yours are saved and will be sent automatically. If this continues, tell headquarters."),
    "cannot-connect": _("This computer cannot connect to headquarters. Your changes are saved and will be sent later. Ask your administrator to check the network settings."),
    "no-network": _("This computer has no internet connection. Your changes are saved and will be sent automatically."),
    "hq-offline": _("Headquarters is offline. Your changes are saved and will be sent automatically."),
};

/* Somebody must act soon, or data or figures may be wrong. */
const urgent = {
    "peer-too-old": _("The software of {name} is too old to sync with this computer. No data is lost. Ask the administrator there to update it."),
    "cannot-restart": _("This installation would not start again. Do not switch this computer off, and tell your administrator now."),
    "limit-reached": _("You cannot add members, because the size limit set by headquarters has been reached. Ask headquarters to raise it."),
    "store-nearly-full": _("The database is nearly full. Your changes are still being saved. Ask your administrator to enlarge it."),
    "clock": _("The date on this computer or another one may be wrong. You can keep working, but expiry and counts may be affected. Ask your administrator to check the clocks."),
    "hq-frozen": _("The data from headquarters is inconsistent and is no longer updated here. Your own data is safe. Tell headquarters."),
    "invitation-reused": _("Two computers used the invitation for {name}. Ask that chapter whether it was able to join. If not, your administrator must replace its keys."),
    "count-over-limit": _("The member count cannot be sent, because the size limit set by headquarters has been reached. Ask headquarters to raise it."),
    "source-unreadable": _("The scheduled import cannot download your list. Your members are unchanged. Check that the list is still shared, or tell your administrator."),
    "source-too-short": _("The scheduled import has stopped, because many members are missing from your list. Your members are unchanged."),
    "source-header": _("The scheduled import has stopped, because the columns of your list have changed. Your members are unchanged."),
    "source-question": _("The scheduled import has stopped, because something in your list is unclear."),
    "join-form-closed": _("Your join form accepts nobody, because too many applicants are waiting. Approve or decline some of them."),
    "source-undone": _("The scheduled import has stopped, because one of its imports was undone."),
    "source-stopped": _("The scheduled import has stopped, so your members may be out of date."),
    "source-overdue": _("The scheduled import has not run on time, so your members may be out of date. Tell your administrator."),
    "source-rejected": (count) => n_("The scheduled import left out {count} row of your list.",
                                     "The scheduled import left out {count} rows of your list.", count),
    "links-waiting": (count) => n_("Since the update, headquarters decides the details of people on both lists. The change to {count} member waits until you confirm.",
                                   "Since the update, headquarters decides the details of people on both lists. The changes to {count} members wait until you confirm.", count),
    "endings-waiting": (count) => n_("Headquarters has erased {count} of your members. Nothing changes here until you confirm.",
                                     "Headquarters has erased {count} of your members. They stay as they are until you confirm.", count),
    "backup-key-unsaved": _("The key that opens your backup is only on this computer, and would be lost with it."),
};

/* Why an automatic backup failed (daemon/io/backup_fault.h). */
const backupCauses = {
    "missing": _("The backup disk is not connected, or its folder is missing."),
    "unmounted": _("The backup disk does not seem to be connected."),
    "full": _("The backup disk is full."),
    "read-only": _("The backup disk is read-only."),
    "permission": _("The permission to write to the backup folder is missing."),
    "sandbox": _("A security setting blocks the backup folder."),
    "disk-error": _("A disk reports an error."),
    "long-path": _("The name of the backup folder is too long."),
    "damaged": _("The database is damaged."),
    "memory": _("This computer is short of memory."),
    "busy": _("Another backup was still running."),
    "interrupted": _("The membership service stopped during the backup."),
};

/* Why no other machine holds the backup.  Settings explains a holder's refusal. */
const unheldCauses = {
    "offline": _("Keep it online until Settings says that the backup is up to date."),
    "same-machine": _("The backup is held only on this same computer. Download a backup and keep it elsewhere, and tell your administrator."),
    "no-holder": _("No other computer can hold the backup yet. Download a backup and keep it elsewhere, and tell your administrator."),
    "unwritten": _("The backup cannot be written. Ask your administrator to check the disk."),
};

/* Somebody should look at these.  They are shown on the status page only. */
const reminders = {
    "recovery-waits": _("The recovery cannot continue yet. If this lasts, tell your administrator."),
    "erased-only-here": _("People whom you erased are erased only on this computer so far. Ask headquarters to erase them too."),
    "surplus": _("Some changes were left out of a recovery and have been set aside. Your administrator must keep or discard them."),
    "fields-lost": (count, day) => day
        ? _("This computer went back to its state of {date}. Any later changes to private details, such as phone numbers and notes, are lost. If there were any, delete erased people from your latest spreadsheet, and import it.")
        : _("This computer has lost the private details of its members, such as phone numbers and notes. Delete erased people from your latest spreadsheet, and import it."),
    "sharing-limited": _("The recovery may have lost some settings. Until your administrator confirms them, nobody lapses and new values are not shared."),
    "closed-twice": _("Headquarters signed two results for {date}, because a restore had lost the first. Compare the figures with those that the chapters see. Then tell all chapters which result applies, or set a new count date."),
    "roll-lost": _("The voter roll of {date} is lost, but the count remains valid. Ask your administrator to restore a later backup, or tell the organizers of the election. Headquarters can usually still list the voters."),
    "amounts-lost": _("Some funding entries lost their amounts in a recovery, so the totals are wrong. Enter them again."),
    "officers-lost": _("The names of some officers were lost in a recovery. Enter them again."),
    "erased-present": (count) => n_("{name}: {count} person who was erased is still in the list of members. Erase this person again.",
                                    "{name}: {count} people who were erased are still in the list of members. Erase them again.", count),
    "erased-at-hq": (count) => n_("Headquarters has erased {count} person who is also your own member. Decide whether to erase them here too.",
                                  "Headquarters has erased {count} people who are also your own members. Decide whether to erase them here too.", count),
    "end-from-hq": (count) => n_("Headquarters has removed its record of {count} member, who will lapse after the end date that it gave. Renew the member if they pay your chapter.",
                                 "Headquarters has removed its record of {count} members, who will lapse after the end date that it gave. Renew those who pay your chapter.", count),
    "life-ends-at-hq": (count) => n_("{count} life member has an end date at headquarters, and will lapse without a renewal there. Ask headquarters to tick \"For life\".",
                                     "{count} life members have an end date at headquarters, and will lapse without a renewal there. Ask headquarters to tick \"For life\".", count),
    "member-twice": (count) => n_("{name}: {count} person is a member twice after a transfer. Agree which record stays, and remove the other.",
                                  "{name}: {count} people are members twice after a transfer. Agree which records stay, and remove the others.", count),
    "number-twice": (count) => n_("{name}: {count} member has the same member number as another. Merge the two, or change one number.",
                                  "{name}: {count} members have the same member number as another. Merge the duplicates, or change their numbers.", count),
    "lapsed-paid-up": (count) => n_("{name}: {count} member has paid, but was lapsed by mistake and is not counted. Set the status to active.",
                                    "{name}: {count} members have paid, but were lapsed by mistake and are not counted. Set their status to active.", count),
    "member-nameless": (count) => n_("{count} member has no name. Enter it from your own records, or ask the former chapter.",
                                     "{count} members have no name. Enter the names from your own records, or ask the former chapter.", count),
    "member-lost": _("Some transferred members are in no chapter. Ask your administrator to enter them again."),
    "transfer-stuck": (count) => n_("{name}: {count} transfer is stuck. Have both chapters online at the same time, then answer or withdraw it if it remains.",
                                    "{name}: {count} transfers are stuck. Have both chapters online at the same time, then answer or withdraw those that remain.", count),
    "counted-twice": _("After a transfer, some members are counted in two chapters. Agree with the other chapter which of you removes them."),
    "counted-nowhere": _("Some transferred members are not counted until their new chapter is online again. Wait, or withdraw the transfer."),
    "not-compacted": _("Erased data is still on the disk, because there is too little space to clean it up. Ask your administrator to free some."),
    "database-behind": _("Erasures are not complete until the database {name} confirms them. Ask your administrator to check it."),
    "live-copy": _("This installation was copied while it was running, so phone numbers and notes may be wrong or missing. Check them, and make a backup."),
    "audit-unfinished": _("The search for members who are counted twice or not at all has not finished. Look again in a minute."),
    "backup-stuck": _("A backup has been running for over an hour, and erasures are waiting for it. Ask your administrator to check the backup disk."),
    "backup-unheld": (count, day, cause) => [
        _("No other computer has a backup of your changes since {date}. They would be lost with this computer."),
        unheldCauses[cause] ?? _("Settings shows why."),
    ].join(" "),
    "backup-failed": (count, day, cause) => [
        day ? _("Automatic backups have been failing since {date}.") : _("The last automatic backup failed."),
        backupCauses[cause], _("Tell your administrator."),
    ].filter(Boolean).join(" "),
    "backup-earlier": (count, day, cause) => cause === "own"
        ? _("An earlier backup of yours, from {date}, has been set aside for 14 days. If phone numbers or notes are missing here, ask its holder for it. Erasures wait until it is deleted.")
        : _("{name}: an earlier backup of {date} has been set aside for 14 days, after a recovery or a new paper key. It may have phone numbers and notes that the newer one lacks. Erasures wait until it is deleted."),
    "approval-waiting": (count) => n_("{count} chapter is waiting for your approval to join.",
                                      "{count} chapters are waiting for your approval to join.", count),
    "applicants-in-review": (count) => n_("{count} applicant may already be your member. Check whether this is the same person.",
                                          "{count} applicants may already be your members. Check whether these are the same people.", count),
    "rows-in-review": (count) => n_("{count} imported row is waiting for your answer.",
                                    "{count} imported rows are waiting for your answer.", count),
    "keys-not-followed": (count) => n_("{count} chapter does not have the new keys of headquarters yet: {name}. Ask your administrator to send them.",
                                       "{count} chapters do not have the new keys of headquarters yet: {name}. Ask your administrator to send them.", count),
    "transfers-waiting": (count) => n_("{count} transfer is waiting for your answer.",
                                       "{count} transfers are waiting for your answer.", count),
    "transfers-refused": (count) => n_("{count} transfer was refused. The member stays in your chapter.",
                                       "{count} transfers were refused. The members stay in your chapter.", count),
    "transfers-unanswered": _("Some transfers have had no answer for a week. The members are still in your chapter. Ask the other chapter."),
    "lapses-foreseen": (count) => n_("{count} membership expires before the count on {date}, and will not be counted. Renew it if it has been paid.",
                                     "{count} memberships expire before the count on {date}, and will not be counted. Renew those that have been paid.", count),
    "grace-unset": _("Choose a grace period for the federation. Until you do, members lapse on the day after their end date."),
    "joins-far-ahead": (count) => n_("{count} member has a join date that is over a year ahead, and is not counted until then. Check the year.",
                                     "{count} members have a join date that is over a year ahead, and are not counted until then. Check the year.", count),
    "removals-refused": _("An unusually large number of removals was stopped. If you intended them, remove those members again and confirm."),
    "term-ended": _("{name}: the term of office ended on {date}. Enter the successor."),
    "term-ending": _("{name}: the term of office ends on {date}. Enter the successor."),
    "retention-paused": _("Former members are not being erased automatically since the recovery. Check that no renewal is missing, then ask your administrator to turn it on again."),
    "retention-unconfirmed": _("Some former members were entered with an old date. They are not erased until your administrator confirms the list."),
    "chapters-silent": (count) => n_("{count} chapter has been silent for weeks: {name}. Ask it to check its computer.", "{count} chapters have been silent for weeks: {name}. Ask them to check their computers.", count),
    "chapter-forked": _("{name} is running on two computers, so its updates are paused. Other chapters are not affected. Ask that chapter to stop one of them."),
    "chapter-diverged": _("The data of {name} is inconsistent, so its updates are paused until it has recovered. Other chapters are not affected. Tell that chapter."),
    "list-question": _("An imported list has an open question about who counts. Answer it on the import page. If it is not shown there, import the list there once."),
    "source-missing": (count) => n_("{count} member is not in the list of the scheduled import. Add them to the list, or change their status here if they have left.",
                                    "{count} members are not in the list of the scheduled import. Add them to the list, or change their status here if they have left.", count),
    "chapter-source": _("The scheduled import of {name} has stopped or is late, so its figures may be out of date. Tell that chapter."),
    "chapter-over-limit": _("{name} has exceeded its size limit, so its updates are paused. No data is lost. Headquarters can raise the limit."),
    "chapter-removals": _("{name} removed an unusually large number of members in one day ({count}). Ask that chapter whether this was intended."),
    "copy-damaged": _("This computer's copy of the data of {name} is damaged and is being fetched again. Ask your administrator to check the disk."),
    "port-blocked": _("A firewall is blocking part of the connection with {name}. No data is lost, but updates may be late. Tell your administrator."),
};

/* Nobody needs to act. */
const information = {
    "long-sync": _("A large update is under way. You can keep working, but figures may be incomplete until it has finished."),
    "chapter-syncing": _("A large update is under way with {name}. Figures may be incomplete until it has finished."),
    "chapter-ahead": _("{name} has newer changes that have not arrived here yet. They will arrive automatically."),
    "chapter-refuses": _("{name} is refusing a direct connection. Updates normally still arrive through headquarters."),
    "dissolving": _("Headquarters is still passing on or deleting the members of {name}."),
    "in-grace": (count) => n_("{count} expired membership is still active during the grace period. Renew it if it has been paid.",
                              "{count} expired memberships are still active during the grace period. Renew those that have been paid.", count),
    "year-offered": _("Headquarters has set a membership year. Choose whether your chapter follows it."),
    "year-suggested": _("Most of your memberships end on the same day. If you set that day, new and renewed memberships end on it too."),
    "holds-hq-backup": _("Your chapter now holds an encrypted backup of headquarters. This takes disk space and internet traffic every day. Settings shows how much, and lets you decline."),
    "log-dropped": _("Some lines of the technical log were not written. No member data is affected."),
};

/* code -> {kind, rank, text} */
export const alarmTexts = new Map(
    Object.entries({ blocking, connection, urgent, reminders, information })
        .flatMap(([kind, texts]) => Object.entries(texts).map(([code, text]) => ({ code, kind, text })))
        .map(({ code, kind, text }, rank) => [code, { kind, rank, text }]));

/* For a code of a newer daemon. */
export const unknownAlarm = {
    kind: "reminders", rank: alarmTexts.size,
    text: _("There is a technical notice. Show its details to your administrator."),
};
