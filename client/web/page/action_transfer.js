/* SPDX-License-Identifier: MPL-2.0 */
/* action_transfer.js - Offer the selected members to another chapter, with the chosen fields. */
import { askAbout, counted, drawFailures, drawForeseen, drawProgress, report, runBulk, sumOf, titleOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill, update } from "./dom.js";
import { fieldName, fieldsOf } from "./fields.js";
import { field } from "./forms.js";
import { _, locale, n_ } from "./language.js";
import { say, trouble } from "./message.js";
import { addRefusals } from "./refusals.js";
import { ask } from "./server.js";

const IDS_PER_REQUEST = 256;

addRefusals({ "too-many-left-out": _("At most {limit} fields can be left out. Select more fields.") });

/* Return name -> {needed, isPrivate} for the members' fields that not every chapter sees. */
async function readFields(ids) {
    const found = new Map();

    for (const { fields } of await askAbout("transfers.preview", ids, {}, IDS_PER_REQUEST)) {
        for (const { field: name, tier, needed } of fields) {
            found.set(name, { needed, isPrivate: tier === "chapter" || Boolean(found.get(name)?.isPrivate) });
        }
    }
    return found;
}

/* A field that has never left the chapter goes along only if the user selects it. */
function drawFields(found) {
    const drawField = (name) => {
        const { needed, isPrivate } = found.get(name);

        return el("label", { class: "choice" },
                  el("input", { type: "checkbox", value: name, checked: needed || !isPrivate, disabled: needed }),
                  el("bdi", {}, fieldName(name)));
    };
    const names = fieldsOf(Object.fromEntries(found));
    const secret = names.filter((name) => found.get(name).isPrivate);

    return el("div", { class: "sent-fields" },
        el("fieldset", {}, el("legend", {}, _("Details that the other chapter receives")),
           el("div", { class: "choices" }, names.filter((name) => !found.get(name).isPrivate).map(drawField)),
           el("p", { class: "hint" }, _("The type, status and dates, and anything else that every chapter can already see, always go along."))),
        secret.length > 0 && el("fieldset", { class: "private" }, el("legend", {}, _("Seen only by your chapter so far")),
           el("div", { class: "choices" }, secret.map(drawField)),
           el("p", { class: "hint" }, _("Select those that the other chapter may have. The rest is not passed on."))));
}

const sayAlready = (count) => count > 0 && counted(
    n_("{count} member had already been offered to that chapter.",
       "{count} members had already been offered to that chapter.", count), count);

/* Say what a dry run of the transfer has found. */
async function drawEffects(ids, to) {
    const trial = await askAbout("transfers.preview", ids, { to }, IDS_PER_REQUEST);
    const offered = sumOf(trial, "offered");
    const texts = {
        to_group: _("That is an interest group. The member leaves your chapter, and no longer counts"
          + " for the totals, dues or elections."),
        from_group: _("That is a chapter. If the member also belongs to another chapter, they will"
          + " pay and vote twice."),
        preset_ends: _("That chapter does not use the privacy preset, so all chapters may see the"
          + " member's country and dates."),
    };

    return [el("p", {}, counted(n_("{count} member will be offered.", "{count} members will be offered.", offered), offered),
               " ", sayAlready(sumOf(trial, "already"))),
            drawForeseen(trial.flatMap(({ skipped }) => skipped)),
            trial[0].effects.map((effect) => el("p", { class: "caution" }, texts[effect]))];
}

async function send(ids, to, without, progress) {
    const outcome = { to, offered: 0, already: 0, skipped: [] };

    outcome.run = await runBulk({ kind: "transfer", name: to, ids, size: IDS_PER_REQUEST, progress }, async (slice, bulk) => {
        const { offered, already, skipped } = await ask("transfers.offer", { ids: slice, to, without, bulk });

        outcome.offered += offered;
        outcome.already += already;
        outcome.skipped.push(...skipped);
    });
    return outcome;
}

function describe({ name }, { offered, already }, chapter) {
    const asked = name ? fill(_("{chapter} was asked to accept {name}."), { chapter, name })
        : counted(n_("{chapter} was asked to accept {count} member.", "{chapter} was asked to accept {count} members.", offered),
                  offered, { chapter });

    return [offered > 0 ? asked : _("No new transfer was requested."), " ",
            sayAlready(already), " ", el("a", { href: "#/transfers" }, _("View transfers"))];
}

export async function transfer(selection) {
    const { ids, page } = selection;
    const [{ chapters }, found] = await Promise.all([ask("chapters.list"), readFields(ids)]);
    const others = chapters.filter(({ chapter, state }) => chapter !== page.chapter && state === "enrolled")
        .map(({ chapter, name }) => [chapter, name || chapter]).sort((a, b) => a[1].localeCompare(b[1], locale));
    const effects = el("div", { role: "status" });
    const fields = drawFields(found);
    const progress = drawProgress();
    const onchange = async ({ target, target: { value: to } }) => {
        update(effects);
        const drawn = to !== "" && await drawEffects(ids, to).catch(trouble);

        if (target.value === to) {
            update(effects, drawn);
        }
    };

    if (others.length === 0) {
        say(_("There is no other chapter to transfer members to."));
        return false;
    }
    const outcome = await openDialog({
        title: titleOf(selection, _("Transfer {name}"),
                       n_("Transfer: {count} member selected", "Transfer: {count} members selected", ids.length)),
        content: [field("to", _("New chapter"), { id: "new-chapter", required: true, onchange, hint: _("Members stay in your chapter until the other chapter accepts.") },
                        [["", ""], ...others]), effects, fields, progress],
        confirm: _("Request transfer"),
        run: ({ to }) => send(ids, to, [...fields.querySelectorAll("input:not(:checked)")].map(({ value }) => value), progress),
    });

    if (outcome === null) {
        return false;
    }
    const { run, to, offered, skipped } = outcome.result;

    return report(selection, run, { text: describe(selection, outcome.result, new Map(others).get(to)),
                                    undoable: offered > 0, notes: drawFailures(skipped) });
}
