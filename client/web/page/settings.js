/* SPDX-License-Identifier: MPL-2.0 */
/* settings.js - Show the settings page: membership year, classes, backup and access. */
import { drawAccess } from "./access.js";
import { drawBackup } from "./backup.js";
import { drawClassList } from "./class_list.js";
import { el, replace } from "./dom.js";
import { drawHolding } from "./held_files.js";
import { _ } from "./language.js";
import { trouble } from "./message.js";
import { guideLink, heading } from "./pieces.js";
import { drawYear } from "./year.js";

/* A section that fails to load does not take the others with it. */
async function drawSection(page, [id, title, help, draw]) {
    const place = el("div", {});

    try {
        await draw(place, page);
    } catch (error) {
        replace(place, trouble(error));
    }
    return el("section", { id, class: "setting", "aria-labelledby": `${id}-title` },
              el("div", {}, el("h2", { id: `${id}-title` }, title), el("p", { class: "detail" }, help)), place);
}

export async function showSettings(main, page) {
    const sections = [
        ["year", _("Membership year"), guideLink(_("How the year works"), "guide", "set-your-membership-year"), drawYear],
        page.isHq && ["classes", _("Classes"), guideLink(_("How classes work"), "hq", "classes"), drawClassList],
        ["backup", _("Backup"), guideLink(_("How backups work"), "guide", "keep-your-paper-key"), drawBackup],
        !page.isHq && ["holding", _("Backup of headquarters"), _("Up to three chapters hold it, in case headquarters loses its computer."), drawHolding],
        ["access", _("Access"), guideLink(_("Hand over to a successor"), "guide", "hand-over-to-a-successor"), drawAccess],
    ].filter(Boolean);

    replace(main, heading(_("Settings")), await Promise.all(sections.map((section) => drawSection(page, section))));
}
