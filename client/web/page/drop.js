/* SPDX-License-Identifier: MPL-2.0 */
/* drop.js - Draw the drop zone that takes a member list for import. */
import { el, replace, svg } from "./dom.js";
import { startDraft } from "./draft.js";
import { _ } from "./language.js";

const SIZE_MAX = 64 * 1024 * 1024;

const drawIcon = () => svg("svg", { viewBox: "0 0 24 24", "aria-hidden": "true" },
    svg("path", { d: "M6 3h8l5 5v13H6zM14 3v5h5M12.5 18v-6M10 14.5l2.5-2.5 2.5 2.5" }));

/* Call taken() once the chosen file has become the draft.  Until signal is aborted, the whole window
 * accepts the drop, because a browser leaves the page to open a file that misses the zone. */
export function drawDropZone(signal, taken) {
    const problems = el("div", {});
    const refuse = (text) => replace(problems, el("p", { class: "trouble", role: "alert" }, text));
    const take = async (files) => {
        if (files.length > 1) {
            refuse(_("Drop one file at a time."));
        } else if (files[0]?.size > SIZE_MAX) {
            refuse(_("This file is too large to upload. Split it and import the parts."));
        } else if (files.length === 1) {
            await startDraft(files[0]).then(taken, () => refuse(_("The file could not be read. Choose it again.")));
        }
    };
    const input = el("input", { type: "file", id: "file", accept: ".csv,.txt,.tsv,.xlsx,.xlsm,.ods,.vcf",
                                onchange: () => take(input.files) });
    const zone = el("div", { class: "drop" }, drawIcon(),
        el("p", { class: "invitation" }, _("Drop your member list here")),
        input, el("label", { for: "file", class: "button" }, _("Choose a file")),
        el("p", { class: "hint" }, _("You can use files from Excel, LibreOffice, CiviCRM, Mailchimp and other"
          + " programs. You will see a preview before anything is changed.")));

    for (const type of ["dragover", "dragleave", "drop"]) {
        addEventListener(type, (event) => {
            if (zone.isConnected && event.dataTransfer.types.includes("Files")) {
                event.preventDefault();
                zone.classList.toggle("over", type === "dragover");
                if (type === "drop") {
                    take(event.dataTransfer.files);
                }
            }
        }, { signal });
    }
    return [problems, zone];
}
