/* SPDX-License-Identifier: MPL-2.0 */
/* backup.js - Show the last backup, make a new one, and offer a copy to keep elsewhere.
 *
 * A backup holds the node's secret keys, so it never passes through the browser. */
import { busy, button, el, fill, replace } from "./dom.js";
import { _, language, ago, number, time } from "./language.js";
import { action, say, trouble } from "./message.js";
import { guideLink, mark, save } from "./pieces.js";
import { completed } from "./problem.js";
import { ask } from "./server.js";

/* Why a backup is due, by the daemon's codes. */
const reasons = {
    none: _("Without a backup, some details would be lost with this computer."),
    old: _("The last backup is more than a month old."),
    keys: _("The security keys were replaced after the last backup."),
    chapters: _("The last backup was made before any chapter had joined."),
    undated: _("The date was wrong when the last backup was made, or is wrong today."),
    roll: _("The newest voter roll is not in any backup."),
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
        el("p", {}, fill(text, { directory })));
}

function drawAge({ time: made, age_seconds: age }) {
    if (made === null) {
        return _("No backup yet");
    }
    return age === null ? _("Last backup: date unknown")
        : fill(_("Last backup: {age}"), { age: ago(made, new Date(Date.parse(made) + 1000 * age).toISOString()) });
}

function drawFacts(backup, { directory, file }) {
    const facts = [backup.age_seconds !== null && [_("Date"), time(backup.time)],
                   file ? [_("File"), el("code", {}, file)] : [_("Folder"), el("code", {}, directory)]];

    return el("dl", { class: "backup-facts" }, facts.filter(Boolean).map(
        ([label, value]) => [el("dt", {}, label), el("dd", {}, value)]));
}

function drawCopy(page) {
    const name = `members-${page.chapter}-${new Date().toISOString().slice(0, 10)}.xlsx`;
    const download = async () => save(name, await (await completed(
        fetch("members.xlsx", { headers: { "Accept-Language": language } }), "reads")).blob());

    return el("div", { class: "card" },
        el("div", { class: "apart" }, el("h3", {}, _("Keep a copy somewhere else")),
           action(_("Download the member list"), download)),
        el("p", {}, _("A backup on this computer is lost if its disk fails or the computer is stolen. Download the"
          + " member list and keep it in a safe place, such as a USB stick.")),
        el("p", { class: "hint" }, _("The spreadsheet has your own members with all their fields, including the"
          + " private ones, and you can import it again. It is not a full backup: it has no history, officers or"
          + " security keys.")),
        page.isHq && el("p", { class: "headquarters" }, _("Headquarters cannot be rebuilt from a spreadsheet. Ask"
          + " your administrator to copy each backup file to another place.")));
}

export async function drawBackup(place, page) {
    const [{ node: { backup } }, where] = await Promise.all([ask("status", { chapter: "hq" }), ask("backup.place")]);
    const problems = el("div", {});
    const backUp = async () => {
        problems.replaceChildren();
        await ask("backup");
        say(_("The backup was saved."));
        await drawBackup(place, page);
        place.querySelector("button").focus();
    };
    const onclick = (event) => busy(event.currentTarget, backUp)
        .catch((error) => replace(problems, drawFailure(error, where.directory)));

    replace(place, el("div", { class: "card" },
        el("div", { class: "apart" }, el("h3", {}, drawAge(backup)),
           !page.readOnly && button(_("Back up now"), onclick, "main")),
        backup.due && el("p", { class: "due" }, mark("warn", _("A backup is due.")), " ", reasons[backup.reason]),
        !backup.due && backup.time !== null && el("p", {}, mark("good", _("No backup is due."))),
        problems, drawFacts(backup, where),
        el("p", { class: "hint" }, fill(_("One backup per day is kept, and only the newest {count}. Once an erasure"
          + " is complete, the next backup deletes the earlier ones. A backup contains secret keys, so it cannot be"
          + " downloaded here."), { count: number(where.kept) }), " ",
           guideLink(_("How to copy a full backup to a USB stick"), "terminal", "make-a-backup"))),
    drawCopy(page));
}
