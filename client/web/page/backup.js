/* SPDX-License-Identifier: MPL-2.0 */
/* backup.js - Show the last backup, make a new one, and offer a copy to keep elsewhere. */
import { el, fill, replace } from "./dom.js";
import { _, language, ago, time } from "./language.js";
import { action, say, technicalDetails, trouble } from "./message.js";
import { guideLink, mark, save } from "./pieces.js";
import { completed } from "./problem.js";
import { ask, downloadBackup } from "./server.js";

/* Why a backup is due, by the daemon's codes. */
const reasons = {
    none: _("Without a backup, some details would be lost with this computer."),
    old: _("The last backup is more than a month old."),
    keys: _("The security keys were replaced after the last backup."),
    "backup-key": _("The backup key was replaced after the last backup."),
    chapters: _("The last backup was made before any chapter had joined."),
    undated: _("The date was wrong when the last backup was made, or is wrong today."),
    copy: _("Automatic backups on this computer are not enough."),
    roll: _("The newest voter roll is not in any backup."),
    failing: _("The automatic backups are failing."),
};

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

function drawAge({ time: made, age_seconds: age }) {
    if (made === null) {
        return _("No backup yet");
    }
    return age === null ? _("Last backup: date unknown")
        : fill(_("Last backup: {age}"), { age: ago(made, new Date(Date.parse(made) + 1000 * age).toISOString()) });
}

async function downloadList(page) {
    save(`members-${page.chapter}-${new Date().toISOString().slice(0, 10)}.xlsx`,
         await (await completed(fetch("members.xlsx", { headers: { "Accept-Language": language } }), "reads")).blob());
}

export async function drawBackup(place, page) {
    const [{ node: { backup } }, where] = await Promise.all([ask("status", { chapter: "hq" }), ask("backup.place")]);
    const progress = el("progress", { hidden: true, "aria-label": _("Download backup") });
    const problems = el("div", {});
    const finish = async (text) => {
        say(text);
        await drawBackup(place, page);
        place.querySelector("button").focus();
    };
    const download = async () => {
        progress.hidden = false;
        await downloadBackup((share) => { progress.value = share; }).finally(() => { progress.hidden = true; });
        await finish(_("The backup was downloaded. Copy it to a USB stick or another computer."));
    };
    const backUp = () => ask("backup").then(() => finish(_("The backup was saved.")),
                                            (error) => replace(problems, drawFailure(error, where.directory)));

    replace(place, el("div", { class: "card" },
        el("div", { class: "apart" },
           el("h3", {}, backup.away?.time ? fill(_("Last copy somewhere else: {time}"), { time: time(backup.away.time) })
                                          : _("No copy somewhere else yet")),
           where.encrypted ? !page.readOnly && action(_("Download backup"), download, "main")
                           : action(_("Download the member list"), () => downloadList(page))),
        progress,
        (backup.due || backup.away?.due) &&
            el("p", { class: "due" }, mark("warn", _("A backup is due.")), " ", reasons[backup.reason]),
        !where.encrypted && el("p", {}, _("To download a full backup, you need a backup key."), " ",
                               guideLink(_("Instructions for the administrator"), "terminal", "make-a-backup")),
        el("details", {}, el("summary", {}, _("Backups on this computer")),
           el("p", {}, backup.place !== "downloaded" && drawAge(backup), " ", el("code", {}, where.file ?? where.directory)),
           problems, !page.readOnly && action(_("Back up now"), backUp))));
}
