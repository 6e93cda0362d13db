/* SPDX-License-Identifier: MPL-2.0 */
/* actions.js - Act on a selection of members, for the member table and for a member's page.
 *
 * A selection is {page, ids, name, tags, columns, changed}.  ids is in the table's order, and name is
 * given for a single member.  tags lists the existing tags, and columns the fields that the table shows.
 * changed() is called after a change, and again after its undo.  Each action resolves to true if it was
 * done. */
import { openDialog } from "./dialog.js";
import { fill } from "./dom.js";
import { field } from "./forms.js";
import { _, n_, number } from "./language.js";
import { say } from "./message.js";
import { save } from "./pieces.js";
import { ask, change } from "./server.js";

const membersOf = (ids) => Promise.all(ids.map(async (id) => (await ask("members.get", { id })).member));

async function act({ changed }, title, content, work) {
    const outcome = await openDialog({ title, content, confirm: title, run: work });

    if (outcome !== null) {
        say(fill(n_("One member was changed.", "{count} members were changed.", outcome.result),
                 { count: number(outcome.result) }));
        changed();
    }
    return outcome !== null;
}

const succeeded = ({ results }) => results.filter(({ ok, changed }) => ok && changed !== false).length;

export const renewMembers = (selection) => act(selection, _("Renew"), [],
    async () => succeeded(await ask("members.renew", { ids: selection.ids })));

export const tagMembers = (selection) => act(selection, _("Add tag"), field("tag", _("Tag"), { required: true }),
    async ({ tag }) => (await Promise.all((await membersOf(selection.ids)).map(({ id, tags }) => change(
        { op: "put", id, expect: { tags: tags ?? null }, fields: { tags: tags ? `${tags}, ${tag}` : tag } })))).length);

export const removeMembers = (selection) => act(selection, _("Remove"), [],
    async () => succeeded(await ask("members.apply", { ops: selection.ids.map((id) => ({ op: "remove", id })) })));

export const transferMembers = (selection) => act(selection, _("Transfer"), field("to", _("Chapter")),
    async ({ to }) => (await Promise.all(selection.ids.map((id) => ask("members.transfer", { id, to })))).length);

export async function copyAddresses({ ids }) {
    const members = (await membersOf(ids)).filter(({ email, mail }) => email && mail !== "no");

    await navigator.clipboard.writeText([...new Set(members.map(({ email }) => email))].join(", "));
    say(_("The addresses were copied."));
    return true;
}

export async function exportMembers({ ids }) {
    save("members.json", new Blob([JSON.stringify(await membersOf(ids))]));
    return true;
}
