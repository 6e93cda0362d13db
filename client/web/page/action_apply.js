/* SPDX-License-Identifier: MPL-2.0 */
/* action_apply.js - At headquarters, choose the chapters to which a member applies. */
import { undoButton } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { field } from "./forms.js";
import { _, number } from "./language.js";
import { appliedTo, chapterChoices, sharingHint } from "./member_applications.js";
import { say } from "./message.js";
import { change } from "./server.js";

export async function chooseChapters({ member, name, changed }) {
    const before = appliedTo(member);
    const options = await chapterChoices(before);
    const lists = el("div", { onchange: () => lists.lastChild.querySelector("select").value && addList("") });
    const addList = (value) => lists.append(field(
        `choice-${lists.children.length}`, fill(_("Choice {count}"), { count: number(lists.children.length + 1) }),
        { value }, options));

    [...before, ""].forEach(addList);
    const outcome = await openDialog({
        title: fill(_("Chapters of {name}"), { name }),
        content: [el("p", {}, _("Each chapter approves or declines the application. If you take a chapter off the list, the membership there ends.")),
                  lists, el("p", { class: "hint" }, sharingHint)],
        confirm: _("Save"),
        run: (values) => change({ op: "put", id: member.id, fields: { applies_to: Object.values(values).join(" ") || "none" },
                                  expect: { applies_to: member.applies_to ?? null } }),
    });

    if (outcome !== null) {
        say(fill(_("{name} was saved."), { name }), outcome.result.undo && undoButton(outcome.result.undo, changed));
        changed();
    }
    return outcome !== null;
}
