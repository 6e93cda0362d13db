/* SPDX-License-Identifier: MPL-2.0 */
/* held_files.js - Offer the backups that this node holds for others, and let a chapter decline to hold HQ's. */
import { openDialog } from "./dialog.js";
import { dialogButton } from "./dialog_button.js";
import { el, fill, replace } from "./dom.js";
import { _, bytes, listOf, time } from "./language.js";
import { action, say, trouble } from "./message.js";
import { ask, chapterNames, downloadBackup } from "./server.js";

const SMALL_FILE_TRAFFIC = 5e6; /* bytes a day: a small file may be sent many times (daemon/core/held_pace.h) */

export const fileOf = (held, code) => held.files.find(({ chapter }) => chapter === code);

const row = (text, ...tools) => el("li", {}, el("div", {}, text), tools);

/* Draw a button that downloads a held file.  tell() shows the outcome. */
export const downloadButton = (chapter, earlier, tell = say) => action(
    earlier ? _("Download the earlier backup") : _("Download this backup"),
    () => downloadBackup("held.download", { chapter, earlier }).then(
        () => tell(_("The backup was downloaded. It is encrypted, so you can send it by e-mail.")),
        (error) => tell(trouble(error))));

const dropEarlier = ({ chapter, earlier }, name) => openDialog({
    title: _("Delete the earlier backup?"), confirm: _("Delete"), danger: true,
    run: () => ask("held.drop", { chapter }),
    content: [
        el("p", {}, fill(_("The backup of {time} may be the only copy of phone numbers and notes. Ask {name} first."),
                         { time: time(earlier.time), name })),
        el("p", {}, el("strong", {}, _("This cannot be undone.")))],
});

/* Draw an entry of "held.list".  redraw() is called after a change. */
function drawHeldFile(file, name, page, redraw) {
    const { chapter, earlier } = file;

    return [
        el("ul", { class: "pasts" },
           file.time && row(el("span", {}, fill(_("Backup of {time} ({size})"), { time: time(file.time), size: bytes(file.bytes) })),
                            !page.readOnly && downloadButton(chapter, false)),
           earlier && row([el("span", {}, fill(_("Earlier backup of {time} ({size})"), { time: time(earlier.time), size: bytes(earlier.bytes) })),
                           el("span", { class: "hint" },
                              fill(_("From before a recovery or a new paper key. It is kept until {time}."), { time: time(earlier.until) }))],
                          !page.readOnly && [downloadButton(chapter, true),
                                             dialogButton(_("Delete"), () => dropEarlier(file, name).then(redraw), "danger")])),
        el("p", { class: "hint" }, chapter === "hq"
            ? _("If headquarters loses its computer, send it this file. Only its recovery key opens the file, and you never need that key.")
            : _("If the chapter loses its computer, send it this file. Only its paper key opens the file, and you never need that key."))];
}

const sayHqHolders = ({ hq_holders: codes }, nameOf) => codes.length === 0
    ? _("No chapter holds the backup of headquarters yet.")
    : fill(_("The backup of headquarters is held by {names}."), { names: listOf(codes.map(nameOf)) });

/* Draw the section of a chapter's page. */
export function drawHeldSection(held, { chapter, name }, nameOf, page, redraw) {
    const file = fileOf(held, chapter);
    const note = chapter === "hq" ? sayHqHolders(held, nameOf)
        : page.isHq && !file && _("Headquarters has no backup of this chapter yet. The chapter sends it automatically when it is online and has up-to-date software.");

    return (file || note) && el("section", { id: "held", class: "screen-only" }, el("h2", {}, _("Backup")),
        note && el("p", {}, note), file && drawHeldFile(file, name, page, redraw));
}

function sayCost({ declines, files }) {
    const size = files.reduce((sum, file) => sum + (file.bytes ?? 0), 0);

    if (declines) {
        return size === 0 ? _("Your chapter has declined to hold it.")
            : _("Your chapter has declined to hold it. The file stays here until headquarters has answered.");
    }
    return size === 0
        ? _("Holding it takes disk space and internet traffic every day. You can decline, for example if you pay for traffic.")
        : fill(_("Holding it takes {size} on this computer, and up to about {traffic} of internet traffic a day. You can decline, for example if you pay for traffic."),
               { size: bytes(size), traffic: bytes(Math.max(size, SMALL_FILE_TRAFFIC)) });
}

/* HQ passes on the files of chapters that would be lost together with it. */
function drawPassedOn({ files }, nameOf) {
    const codes = files.map(({ chapter }) => chapter).filter((code) => code !== "hq");

    return codes.length > 0 && el("p", {}, _("This computer also holds the backups of these chapters, which share a computer with headquarters:"),
        codes.map((code, at) => [at === 0 ? " " : ", ", el("a", { href: `#/chapter/${code}` }, el("bdi", {}, nameOf(code)))]));
}

/* Draw the section of a chapter's settings. */
export async function drawHolding(place, page) {
    const [held, nameOf] = await Promise.all([ask("held.list"), chapterNames()]);
    const file = fileOf(held, "hq");
    const redraw = async (outcome) => {
        if (outcome !== null) {
            say(_("Your changes were saved."));
            await drawHolding(place, page);
            place.querySelector(".tools button").focus();
        }
    };

    replace(place, el("div", { class: "card" },
        el("h3", {}, sayHqHolders(held, nameOf)),
        file && drawHeldFile(file, nameOf("hq"), page, redraw),
        drawPassedOn(held, nameOf),
        el("p", {}, sayCost(held)),
        !page.readOnly && el("div", { class: "tools" }, action(held.declines ? _("Agree to hold it") : _("Decline to hold it"),
            () => ask("held.decline", { decline: !held.declines }).then(redraw)))));
}
