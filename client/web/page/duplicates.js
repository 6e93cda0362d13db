/* SPDX-License-Identifier: MPL-2.0 */
/* duplicates.js - Name the people who have extra memberships, at headquarters. */
import { rowButton } from "./dialog_button.js";
import { el, replace, update } from "./dom.js";
import { _, locale } from "./language.js";
import { backLink, heading } from "./pieces.js";
import { ask, chapterNames } from "./server.js";
import { actionColumn, noRows, table } from "./table.js";

/* Each row is the list of the memberships at one e-mail address. */
const isAccepted = (members) => members.every(({ kept }) => kept);
const emailOf = (members) => members[0].email;

function drawTable(rows, nameOf, accept) {
    const drawMember = ({ id, name, chapter }) => el("div", {},
        el("a", { href: `#/member/${id}` }, el("bdi", {}, name || _("(no name)"))),
        " (", el("bdi", {}, nameOf(chapter)), ")");

    return table(_("Extra memberships"), [
        [_("E-mail"), (members) => el("bdi", {}, emailOf(members))],
        [_("Memberships"), (members) => el("div", {}, members.map(drawMember))],
        [_("Status"), (members) => isAccepted(members) && el("span", { class: "badge" }, _("Accepted"))],
        accept && actionColumn((members) =>
            !isAccepted(members) && rowButton(_("Accept"), emailOf(members), () => accept(members))),
    ], rows);
}

export async function showDuplicates(main, page) {
    if (!page.isHq) {
        replace(main, el("h1", {}, _("Page not found")));
        return;
    }
    const [{ addresses: rows }, nameOf] = await Promise.all([ask("duplicates"), chapterNames()]);
    const list = el("div", {});
    const accept = async (members) => {
        for (const member of members) {
            await ask("members.dupes_keep", { chapter: member.chapter, id: member.id });
            member.kept = true;
        }
        draw();
    };
    const draw = () => update(list, rows.length === 0 ? noRows(_("Nobody has an extra membership."))
                                                      : drawTable(rows, nameOf, !page.readOnly && accept));

    rows.sort((a, b) => isAccepted(a) - isAccepted(b) || emailOf(a).localeCompare(emailOf(b), locale));
    draw();
    replace(main, backLink("#/federation", _("Overview")), heading(_("Extra memberships")),
            rows.length > 0 && el("p", {}, _("These memberships share an e-mail address, and each of them is counted."
              + " If that is a mistake, ask the chapters to transfer or merge the records. Otherwise, accept them.")),
            list);
}
