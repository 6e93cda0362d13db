/* SPDX-License-Identifier: MPL-2.0 */
/* action_lapse.js - Name the expired members who wait for confirmation, and mark them as lapsed. */
import { counted, drawGroup, undoButton } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el } from "./dom.js";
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

export async function confirmLapses(changed) {
    const preview = await ask("members.lapse", { confirm: true, dry_run: true });
    const done = await openDialog({
        title: _("Mark expired members as lapsed?"),
        content: [el("p", {}, _("Lapsed members are not counted. Renew those who have paid first. If you renew a member later, they become active again.")),
                  drawMembers(preview)],
        confirm: preview.lapsed > 0 && _("Mark as lapsed"),
        run: () => ask("members.lapse", { confirm: true }),
    });

    if (done !== null) {
        const { lapsed, bulk } = done.result;

        say(counted(n_("{count} member was marked as lapsed.", "{count} members were marked as lapsed.", lapsed), lapsed),
            bulk !== undefined && undoButton(done.result, changed));
        await changed();
    }
}
