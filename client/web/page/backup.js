/* SPDX-License-Identifier: MPL-2.0 */
/* backup.js - Show the last backup, make a new one, and offer a copy to keep elsewhere. */
import { busy, button, el, fill, replace } from "./dom.js";
import { _, language, ago, number, time } from "./language.js";
import { action, say, trouble } from "./message.js";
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
};

const places = {
    "same-disk": _("On the same disk as the members' data"),
    elsewhere: _("On another disk"),
    downloaded: _("Downloaded"),
    unknown: _("Possibly on the same disk as the members' data"),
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

const drawFacts = (...facts) => el("dl", { class: "backup-facts" }, facts.filter(Boolean).map(
    ([label, value]) => [el("dt", {}, label), el("dd", {}, value)]));

function drawDownload(place, page, away, hasKey) {
    const progress = el("progress", { hidden: true, "aria-label": _("Download backup") });
    const download = async () => {
        progress.removeAttribute("value");
        progress.hidden = false;
        await downloadBackup((share) => { progress.value = share; }).finally(() => { progress.hidden = true; });
        say(_("The backup was downloaded. Copy it to a USB stick or another computer."));
        await drawBackup(place, page);
        place.querySelector("#away button").focus();
    };

    return el("div", { class: "card", id: "away" },
        el("div", { class: "apart" }, el("h3", {}, _("Keep a copy somewhere else")),
           hasKey && !page.readOnly && action(_("Download backup"), download, "main")),
        progress,
        away.due && el("p", { class: "due" }, mark("warn", _("A new copy is due."))),
        el("p", {}, _("A backup on this computer is lost if its disk fails or the computer is stolen.")),
        drawFacts([_("Last copy"), away.time === null ? _("None recorded") : time(away.time)],
                  away.place && [_("Place"), places[away.place]]),
        el("p", { class: hasKey ? "hint" : "local-only" }, hasKey
            ? _("The file is encrypted. Only your backup key opens it, so keep that paper in a different place.")
            : _("To download a backup, you need a backup key, which you keep on paper. Ask the person who installed"
              + " or hosts chapterd to create one. For safety, these pages cannot do that."), " ",
           guideLink(_("How backups work"), hasKey ? "guide" : "terminal", "make-a-backup")));
}

function drawList(page) {
    const name = `members-${page.chapter}-${new Date().toISOString().slice(0, 10)}.xlsx`;
    const download = async () => save(name, await (await completed(
        fetch("members.xlsx", { headers: { "Accept-Language": language } }), "reads")).blob());

    return el("div", { class: "card" },
        el("div", { class: "apart" }, el("h3", {}, _("Spreadsheet")), action(_("Download the member list"), download)),
        el("p", { class: "hint" }, _("The spreadsheet has your own members with all their fields, including the"
          + " private ones, and you can import it again. It is not a full backup: it has no history, officers or"
          + " security keys.")));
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
           !page.readOnly && button(_("Back up now"), onclick)),
        backup.due && el("p", { class: "due" }, mark("warn", _("A backup is due.")), " ", reasons[backup.reason]),
        !backup.due && backup.away?.time && !backup.away.due && el("p", {}, mark("good", _("No backup is due."))),
        problems,
        drawFacts(backup.age_seconds !== null && [_("Date"), time(backup.time)],
                  backup.place && [_("Place"), places[backup.place]],
                  backup.place !== "downloaded" && [where.file ? _("File") : _("Folder"),
                                                    el("code", {}, where.file ?? where.directory)]),
        el("p", { class: "hint" }, fill(_("Backups of the last {count} days are kept. Once an erasure"
          + " is complete, the next backup deletes the earlier ones."), { count: number(where.kept) }))),
    drawDownload(place, page, backup.away ?? { time: null }, where.encrypted), drawList(page));
}
