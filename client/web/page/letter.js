/* SPDX-License-Identifier: MPL-2.0 */
/* letter.js - Show a text to copy into an e-mail, in a language that the user chooses for its reader. */
import { el } from "./dom.js";
import { field } from "./forms.js";
import { _, language, languages } from "./language.js";
import { action, say, trouble } from "./message.js";

/* write(code) resolves to the text in that language. */
export async function drawLetter(write, rows) {
    const text = el("textarea", { id: "letter", readonly: true, rows });
    const choice = field("letter-language", _("Language of the letter"),
                         { value: language, onchange: () => rewrite().catch((error) => say(trouble(error))) },
                         Object.entries(languages));
    const rewrite = async () => {
        const { value } = choice.querySelector("select");
        const letter = await write(value);

        if (value === choice.querySelector("select").value) {
            Object.assign(text, { value: letter, lang: value });
        }
    };

    await rewrite();
    return [choice, text, el("div", { class: "tools" }, action(_("Copy"), async () => {
        text.select(); /* for Ctrl-C, if the browser denies access to the clipboard */
        await navigator.clipboard.writeText(text.value);
        say(_("Copied."));
    }, "main"))];
}
