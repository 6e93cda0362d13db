/* SPDX-License-Identifier: MPL-2.0 */
/* backup_key.js - Show a chapter's backup key as a sheet to print, until the secretary confirms that she has it. */
import { openDialog } from "./dialog.js";
import { button, el, fill, replace } from "./dom.js";
import { FieldError, field } from "./forms.js";
import { _, date } from "./language.js";
import { action, say } from "./message.js";
import { go } from "./navigation.js";
import { ask } from "./server.js";

const PREFIX = "AGE-SECRET-KEY-1";

const command = (text) => el("pre", { lang: "en" }, el("code", {}, text));

/* The spaces between the groups do not matter to `chapterd restore`. */
const drawKey = (secret) => el("p", { class: "paper-key", translate: "no" }, PREFIX, el("br", {}),
    secret.slice(PREFIX.length).match(/.{1,20}/g).map((row) => [row.match(/.{1,4}/g).join(" "), el("br", {})]));

const drawSheet = (page, secret) => el("article", { class: "paper key-sheet" },
    el("h2", {}, fill(_("Paper key for the backups of {name}"), { name: page.name })),
    el("p", {}, date(new Date().toISOString().slice(0, 10))),
    drawKey(secret),
    el("p", {}, _("Keep this sheet in a safe place, away from the computer, and pass it on to your successor."
      + " Anyone who has this key and a backup can read your members' details.")),
    el("h3", {}, _("If the computer is lost or broken")),
    el("ol", { class: "for-administrator" },
       el("li", {}, fill(_("Ask headquarters for the backup file of your chapter ({code}). They download it from your"
         + " chapter's page. Headquarters never needs this sheet."), { code: page.chapter })),
       el("li", {}, _("Install chapterd on the new computer. Do not join the federation again.")),
       el("li", {}, _("Run this command, with the name of the file in place of FILE. Type the key above, and then an"
         + " empty line."), command("sudo chapterd restore FILE --identity -")),
       el("li", {}, _("Start chapterd, and open its page. You can edit members once it has reached headquarters."),
          command("sudo systemctl enable --now chapterd\nsudo chapterctl web"))),
    el("p", {}, _("If someone else runs chapterd for you, follow these steps together.")));

const sendEnding = ({ ending }) => ask("keys.confirm", { secret: ending ?? "" }).catch((error) => {
    throw error.cause === "key-mistyped" ? new FieldError("ending", error.message) : error;
});

/* Hide the sheet meanwhile, so that the answer can only come from the paper. */
async function confirmKey(sheet) {
    sheet.style.visibility = "hidden";
    const outcome = await openDialog({
        title: _("Check your sheet"), confirm: _("Confirm"), run: sendEnding,
        content: [field("ending", _("The last eight characters of the key"),
                        { required: true, spellcheck: "false", autocapitalize: "characters" }),
                  el("p", {}, _("After this, the key is deleted from the computer and cannot be shown again."))],
    });

    sheet.style.visibility = "";
    if (outcome !== null) {
        say(_("Thank you. Keep the sheet in a safe place."));
        go("#/");
    }
}

export async function showKey(main, page) {
    const title = el("h1", {}, _("Print your paper key"));
    const { secret } = page.readOnly ? {} : await ask("keys.waiting");

    if (!secret) {
        replace(main, title, el("p", {}, page.readOnly ? _("Only a colleague with full access can see the paper key.")
            : _("No key is waiting here. If your sheet is lost, ask your administrator for a new key.")));
        return;
    }
    const sheet = drawSheet(page, secret);

    replace(main, el("div", { class: "key-intro screen-only" }, title,
        el("p", {}, _("Headquarters keeps an encrypted backup of your chapter. Only this key opens it."
          + " Print the sheet, or copy the key by hand.")),
        el("div", { class: "tools" }, button(_("Print"), () => print(), "main"),
           action(_("I have the key on paper"), () => confirmKey(sheet)))), sheet);
}

/* For the backup card in Settings. */
export const drawKeyReminder = () => el("p", {}, _("Nobody has the key that opens this backup yet."), " ",
                                        el("a", { href: "#/key" }, _("Print your paper key")));
