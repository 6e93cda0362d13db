/* SPDX-License-Identifier: MPL-2.0 */
/* lists.js - Show the import page: the preview of the current draft, or else the drop zone and the
 * rows that wait for an answer. */
import { setCountry } from "./actions.js";
import { dialogButton } from "./dialog_button.js";
import { el, fill, replace } from "./dom.js";
import { currentDraft } from "./draft.js";
import { drawDropZone } from "./drop.js";
import { showPreview } from "./import.js";
import { _, n_, number } from "./language.js";
import { hush } from "./message.js";
import { drawMirrorNote, isMirrored } from "./mirror.js";
import { heading } from "./pieces.js";
import { drawReviewPlace, drawWaitingRows } from "./review_groups.js";
import { drawOwnTool, drawSource } from "./source.js";
import { idsOf } from "./table_requests.js";

/* A member may live abroad, so the chapter's country is offered and never assumed. */
async function offerCountry(place, page) {
    const ids = await idsOf({ chapter: page.chapter, country: "" }, page.signal);
    const changed = () => page.signal.aborted || offerCountry(place, page);

    replace(place, ids.length > 0 && el("p", { class: "card apart no-country" },
        el("span", {}, fill(n_("{count} member has no country.", "{count} members have no country.", ids.length),
                            { count: number(ids.length) })),
        dialogButton(_("Set country"), () => setCountry({ page, ids, expect: { country: null }, changed }))));
}

/* receipt tells what the last import did. */
async function showStart(main, page, receipt) {
    const mirrored = await isMirrored().catch(() => false); /* the receipt must still be shown */
    const [reviews, source, offer] = [drawReviewPlace(), el("section", {}), el("div", {})];
    const zone = drawDropZone(page.signal, () => showLists(main, page));

    replace(main, heading(_("Import members"), el("a", { href: "#/changes" }, _("Recent changes"))),
            receipt?.element, offer, mirrored && drawMirrorNote(), source,
            receipt ? [reviews, zone] : [zone, reviews], drawOwnTool());
    receipt?.element.querySelector("h2").focus();
    await Promise.all(page.readOnly ? []
        : [drawWaitingRows(reviews, { changed: (answers) => receipt?.noteAnswers(answers, page) }), drawSource(source, page),
           receipt && !page.isHq && offerCountry(offer, page)]);
}

export async function showLists(main, page) {
    if (currentDraft() === null) {
        await showStart(main, page, null);
    } else {
        hush();
        await showPreview(main, page, (receipt) => showStart(main, page, receipt));
    }
}
