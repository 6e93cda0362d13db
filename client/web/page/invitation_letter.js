/* SPDX-License-Identifier: MPL-2.0 */
/* invitation_letter.js - Write the letter that invites a chapter, in the language of its reader. */
import { translatorInto } from "./language.js";

export async function letterOf(language, federation, name, { token, expires }) {
    const _ = await translatorInto(language);
    const day = new Intl.DateTimeFormat(language, { dateStyle: "long", timeZone: "UTC" }).format(new Date(expires));
    const values = { federation, name, time: `${day}, ${expires.slice(11, 16)} UTC` };
    const filled = (text) => text.replace(/\{(\w+)\}/g, (whole, key) => values[key]);
    const steps = [
        filled(_("Ask {federation} for the package file chapterd_*.deb. You can also build it from chapterd's"
          + " source code, as the README explains under \"Install\".")),
        `${_("Install the package on a computer that stays on and runs Debian 12 or 13:")}\n`
          + "sudo apt install ./chapterd_*.deb",
        `${_("Join the federation:")}\nsudo chapterd join ${token}`,
        `${_("Open the web UI and import your list of members:")}\nsudo chapterctl web`,
        _("Print the paper key when the page asks you to, and keep the sheet. You need it if the computer is lost."),
    ];

    return [filled(_("{federation} invites {name} to join. This invitation can be used once and expires on {time}.")),
            ...steps.map((step, at) => `${at + 1}. ${step}`)].join("\n\n");
}
