/* SPDX-License-Identifier: MPL-2.0 */
/* lists.js - Show the import page: the preview of the current draft, or else the drop zone, the
 * rows that wait for an answer and the recent imports. */
import { el, replace } from "./dom.js";
import { currentDraft } from "./draft.js";
import { drawDropZone } from "./drop.js";
import { showPreview } from "./import.js";
import { _ } from "./language.js";
import { hush } from "./message.js";
import { drawMirrorNote, isMirrored } from "./mirror.js";
import { drawPastImports } from "./past_imports.js";
import { heading } from "./pieces.js";
import { drawReviews } from "./reviews.js";
import { drawOwnTool, drawSource } from "./source.js";

/* receipt tells what the last import did.  It goes as soon as an undo makes it untrue. */
async function showStart(main, page, receipt) {
    const mirrored = await isMirrored().catch(() => false); /* the receipt must still be shown */
    const reviews = el("section", { tabindex: "-1" });
    const source = el("section", {});
    const pasts = el("section", {});
    const redrawPasts = () => drawPastImports(pasts, page, () => {
        receipt?.remove();
        return redraw();
    });
    const redraw = () => Promise.all([!page.readOnly && drawReviews(reviews, redrawPasts), redrawPasts(),
                                      !page.readOnly && drawSource(source, page)]);

    replace(main, heading(_("Import members")), receipt, mirrored && drawMirrorNote(), source, reviews,
            drawDropZone(page.signal, () => showLists(main, page)), drawOwnTool(), pasts);
    receipt?.querySelector("h2").focus();
    await redraw();
}

export async function showLists(main, page) {
    if (currentDraft() === null) {
        await showStart(main, page, null);
    } else {
        hush();
        await showPreview(main, page, (receipt) => showStart(main, page, receipt));
    }
}
