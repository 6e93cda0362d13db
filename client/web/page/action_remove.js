/* SPDX-License-Identifier: MPL-2.0 */
/* action_remove.js - Remove the selected members, after saying what that means. */
import { askAbout, counted, drawFailures, drawForeseen, drawProgress, report, runBulk, sumOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { _, n_ } from "./language.js";
import { ask } from "./server.js";

const drawGuard = (count) => el("div", { class: "caution" },
    el("p", {}, _("You are about to remove more than 10% of your members within one day.")),
    el("label", { class: "choice" }, el("input", { type: "checkbox", name: "confirm", required: true }),
       el("span", {}, counted(n_("Yes, remove {count} member", "Yes, remove {count} members", count), count))));

async function send(ids, confirm, progress) {
    const outcome = { removed: 0, failed: [] };

    outcome.run = await runBulk({ kind: "remove", ids, progress }, async (slice, bulk) => {
        const { changed, failed } = await ask("members.remove", { ids: slice, confirm, bulk });

        outcome.removed += changed;
        outcome.failed.push(...failed);
    });
    return outcome;
}

function describe({ name }, removed) {
    if (removed === 0) {
        return _("No member was removed.");
    }
    return name ? fill(_("{name} was removed."), { name })
        : counted(n_("{count} member was removed.", "{count} members were removed.", removed), removed);
}

export async function remove(selection) {
    const { ids, name } = selection;
    const [limits, trial] = await Promise.all([
        ask("bulk.limits", { count: ids.length }), askAbout("members.remove", ids, { confirm: true, dry_run: true })]);
    const count = sumOf(trial, "changed");
    const progress = drawProgress();
    const outcome = await openDialog({
        title: name ? fill(_("Remove {name}?"), { name })
            : counted(n_("Remove {count} member?", "Remove {count} members?", count), count),
        content: [
            drawForeseen(trial.flatMap(({ failed }) => failed)),
            el("p", {}, _("Removed members leave your list and are no longer counted."), " ",
               limits.days === 0 ? _("This cannot be undone.") : counted(
                   n_("You can restore them for {count} day.", "You can restore them for {count} days.", limits.days),
                   limits.days)),
            el("p", {}, _("Removing is not erasing: their details stay in the history. If a person asks you to delete their data, use \"Erase permanently\" on their page instead.")),
            limits.needs_confirm && count > 0 && drawGuard(count), progress],
        confirm: count > 0 && _("Remove"),
        danger: true,
        run: ({ confirm }) => send(ids, confirm !== undefined, progress),
    });

    if (outcome === null) {
        return false;
    }
    const { run, removed, failed } = outcome.result;

    return report(selection, run, { text: describe(selection, removed), undoable: removed > 0, notes: drawFailures(failed) });
}
