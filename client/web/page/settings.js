/* SPDX-License-Identifier: MPL-2.0 */
/* settings.js - Show the settings page: membership year, backup, access and language. */
import { drawAccess } from "./access.js";
import { drawBackup } from "./backup.js";
import { el, replace } from "./dom.js";
import { field } from "./forms.js";
import { handoverSection } from "./handover.js";
import { _, chooseLanguage, language, languages } from "./language.js";
import { trouble } from "./message.js";
import { heading } from "./pieces.js";
import { drawYear } from "./year.js";

function drawLanguage(place) {
    replace(place, el("div", { class: "card" }, field("language", _("Show these pages in"),
        { value: language, onchange: (event) => chooseLanguage(event.target.value) }, Object.entries(languages))));
}

/* A section that fails to load does not take the others with it. */
async function drawSection(page, [id, title, purpose, draw]) {
    const place = el("div", {});

    try {
        await draw(place, page);
    } catch (error) {
        replace(place, trouble(error));
    }
    return el("section", { id, class: "setting", "aria-labelledby": `${id}-title` },
              el("div", {}, el("h2", { id: `${id}-title` }, title), el("p", { class: "detail" }, purpose)), place);
}

export async function showSettings(main, page) {
    const sections = [
        ["year", _("Membership year"), _("If all memberships end on the same day, new and renewed members get that day."),
         drawYear],
        ["backup", _("Backup"), _("Some details, such as phone numbers and notes, exist only on this computer."),
         drawBackup],
        ["access", _("Access"), _("Each colleague signs in with a personal link. Changes are recorded under their"
          + " name."), drawAccess],
        ...page.readOnly ? [] : [handoverSection],
        ["language-setting", _("Language"), _("This choice applies to this browser only."), drawLanguage],
    ];

    replace(main, heading(_("Settings")), await Promise.all(sections.map((section) => drawSection(page, section))));
}
