/* SPDX-License-Identifier: MPL-2.0 */
/* action_lapse.js - Confirm the erasures and changes from headquarters that wait.  The same request
 * makes the lapses that wait after a restore, so the dialog names those members too. */
import { counted, drawGroup, undoButton } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el } from "./dom.js";
import { fieldName, fieldValue } from "./fields.js";
import { _, locale, n_ } from "./language.js";
import { say } from "./message.js";
import { ask } from "./server.js";

function drawMembers({ lapsed, members }) {
    const sentence = counted(n_("{count} member will be marked as lapsed.", "{count} members will be marked as lapsed.",
                                lapsed), lapsed);
    const group = drawGroup(sentence, members.sort((a, b) => (a.name ?? "").localeCompare(b.name ?? "", locale)), false);

    if (!group) {
        return el("p", {}, sentence);
    }
    group.open = true;
    group.querySelector("ul")?.setAttribute("tabindex", "0"); /* a long list scrolls */
    if (lapsed > members.length) {
        group.querySelector("ul")?.append(el("li", {}, counted(_("and {count} more"), lapsed - members.length)));
    }
    return group;
}

/* Translate the daemon's "status: active -> lapsed, expires: none -> 2030-12-31". */
const sayChanges = (text) => text.replace(/(\w+): (.*?) -> (.*?)(?=, [^,:]+: |$)/g, (all, field, ...values) =>
    `${fieldName(field)}: ${values.slice(0, 2).map((value) => value === "none" ? _("(empty)") : fieldValue(field, value)).join(" → ")}`);

const drawChanges = (members, count) => el("details", { class: "affected long", open: true },
    el("summary", {}, el("span", {}, counted(n_("{count} member will change to match the record at headquarters.",
                                                "{count} members will change to match their records at headquarters.", count), count))),
    el("ul", { tabindex: "0" }, members.map(({ name, changes }) => el("li", {}, el("bdi", {}, name), ` (${sayChanges(changes)})`)),
       count > members.length && el("li", {}, counted(_("and {count} more"), count - members.length))),
    el("p", {}, _("If your chapter collects its own fee from them, say so in Settings first.")));

/* Without the tick, the expired members lapse and all the endings go on waiting. */
const drawEndings = ({ due, erasures, members = [] }, required) => el("div", { class: "caution" },
    due > erasures && drawChanges(members, due - erasures),
    erasures > 0 && el("p", {}, counted(n_("Headquarters has erased {count} of your members. If you confirm, the same happens here.",
                                           "Headquarters has erased {count} of your members. If you confirm, the same happens to them here.", erasures), erasures),
       " ", _("If you did not expect this, ask headquarters first.")),
    erasures > 0 && el("label", { class: "choice" }, el("input", { type: "checkbox", name: "erase", required }),
        el("span", {}, counted(n_("Yes, erase {count} member. This cannot be undone.",
                                  "Yes, erase {count} members. This cannot be undone.", erasures), erasures))));

export async function confirmLapses(changed) {
    const preview = await ask("members.lapse", { confirm: true, dry_run: true });
    const { endings } = preview;
    const onlyEndings = endings !== undefined && preview.lapsed === 0;
    const done = await openDialog({
        title: onlyEndings ? _("Follow the changes at headquarters?") : _("Mark expired members as lapsed?"),
        content: [!onlyEndings && [el("p", {}, _("Lapsed members are not counted. Renew those who have paid first. If you renew a member later, they become active again.")),
                                   drawMembers(preview)],
                  endings && drawEndings(endings, onlyEndings)],
        confirm: (endings !== undefined || preview.lapsed > 0) && _("Confirm"),
        danger: endings?.erasures > 0,
        run: ({ erase }) => ask("members.lapse", { confirm: true, count: erase ? endings.erasures : 0 }),
    });

    if (done !== null) {
        const { lapsed, bulk, endings: settled } = done.result;

        say([!onlyEndings && counted(n_("{count} member was marked as lapsed.", "{count} members were marked as lapsed.", lapsed), lapsed),
             " ", (settled || onlyEndings) && (settled?.confirmed === false ? _("The changes from headquarters are still waiting.")
                                                                            : _("The changes from headquarters are being made."))],
            bulk !== undefined && undoButton(done.result, changed));
        await changed();
    }
}
