/* SPDX-License-Identifier: MPL-2.0 */
/* welcome.js - Greet a chapter that has no members yet, and lead to the first import. */
import { el, fill, replace } from "./dom.js";
import { currentDraft } from "./draft.js";
import { drawDropZone } from "./drop.js";
import { _ } from "./language.js";
import { drawMirrorNote } from "./mirror.js";
import { go } from "./navigation.js";

export function showWelcome(main, page, mirrored) {
    replace(main, el("div", { class: "welcome" },
        el("h1", {}, fill(_("Welcome, {name}"), { name: page.name })),
        page.readOnly
            ? el("p", { class: "lead" }, _("There are no members yet. They will appear here when a colleague"
              + " with full access adds them."))
            : [el("p", { class: "lead" }, _("Start with the member list that you already have.")),
               currentDraft() && el("p", { class: "card next" }, el("a", { href: "#/lists" },
                   fill(_("Continue importing {file}"), { file: currentDraft().name }))),
               drawDropZone(page.signal, () => go("#/lists")),
               mirrored ? drawMirrorNote() : el("p", { class: "otherwise" }, _("No list yet?"), " ",
                  el("a", { href: "#/add", class: "button" }, _("Add a member")))]));
}
