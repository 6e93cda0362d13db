/* SPDX-License-Identifier: MPL-2.0 */
/* backup.js - Show who holds this node's backup, and make or download one by hand. */
import { drawKeyReminder } from "./backup_key.js";
import { el, fill, replace } from "./dom.js";
import { drawHolders, markHeld } from "./holders.js";
import { _, age, language } from "./language.js";
import { action, say, technicalDetails, trouble } from "./message.js";
import { save } from "./pieces.js";
import { completed } from "./problem.js";
import { ask, chapterNames, downloadBackup } from "./server.js";

/* Why a backup has failed, by the daemon's codes. */
const failures = {
    NO_SPACE: _("There is not enough free space in {directory}. Free some space on that disk and try again."),
    DENIED: _("chapterd is not allowed to write to {directory}. Ask your administrator."),
    NOT_FOUND: _("The folder {directory} does not exist. If it is on an external disk, connect the disk."),
    IO: _("The disk that holds {directory} reports an error. Ask your administrator."),
};

function drawFailure(error, directory) {
    const text = failures[error.status];

    return text === undefined ? trouble(error) : el("div", { class: "trouble", role: "alert" },
        el("p", {}, el("strong", {}, _("No backup was made. Your members and earlier backups are unchanged."))),
        el("p", {}, fill(text, { directory })), technicalDetails(error.details ?? []));
}

function drawAge({ time: made, age_seconds: seconds }) {
    if (made === null) {
        return _("No backup yet");
    }
    return seconds === null ? _("Last backup: date unknown") : fill(_("Last backup: {age}"), { age: age(seconds) });
}

async function downloadList(page) {
    save(`members-${page.chapter}-${new Date().toISOString().slice(0, 10)}.xlsx`,
         await (await completed(fetch("members.xlsx", { headers: { "Accept-Language": language } }), "reads")).blob());
}

export async function drawBackup(place, page) {
    const [{ node: { backup, held } }, where, nameOf] = await Promise.all([
        ask("status", { chapter: "hq" }), ask("backup.place"), chapterNames()]);
    const progress = el("progress", { hidden: true, "aria-label": _("Download backup") });
    const last = el("p", {});
    const problems = el("div", {});
    const drawLast = (made, { file, directory }) => replace(last, drawAge(made), " ", el("code", {}, file ?? directory));
    const download = async () => {
        progress.hidden = false;
        await downloadBackup("backup.download", {}, (share) => { progress.value = share; })
            .finally(() => { progress.hidden = true; });
        say(_("The backup was downloaded. Copy it to a USB stick or another computer."));
    };
    const backUp = () => ask("backup").then((made) => {
        replace(problems);
        drawLast({ age_seconds: 0 }, made);
        say(_("The backup was saved."));
    }, (error) => replace(problems, drawFailure(error, where.directory)));

    replace(place, el("div", { class: "card" },
        el("div", { class: "apart" }, el("h3", {}, markHeld(held)), !page.readOnly && action(_("Download backup"), download)),
        progress,
        !where.encrypted && drawKeyReminder(),
        drawHolders(held, nameOf, page),
        held.holders.length > 0 && el("p", { class: "hint" }, page.isHq
            ? _("The backup is sent automatically. Only the recovery key opens it, so keep that paper safe.")
            : _("The backup is sent automatically. Only your paper key opens it, so keep that paper safe.")),
        el("details", {}, el("summary", {}, _("Backups on this computer")),
           drawLast(backup, where), problems,
           el("div", { class: "tools" },
              !page.readOnly && action(_("Back up now"), backUp),
              action(_("Download the member list"), () => downloadList(page))))));
}
