/* SPDX-License-Identifier: MPL-2.0 */
/* chapter_dialogs.js - Let HQ edit, suspend and resume a chapter.
 *
 * Each function takes a chapter and all nodes as askChapters() returns them. */
import { openDialog } from "./dialog.js";
import { el, fill } from "./dom.js";
import { FieldError, field } from "./forms.js";
import { _, countries, n_, number } from "./language.js";
import { say } from "./message.js";
import { regionField } from "./regions.js";
import { ask } from "./server.js";

const MIB = 1024 * 1024;

function sayTypeEffect({ type, memberships: count }) {
    return fill(type === "group"
        ? n_("As a chapter, it would add {count} member to the totals, dues and voter rolls.",
             "As a chapter, it would add {count} members to the totals, dues and voter rolls.", count)
        : n_("As an interest group, it would take {count} member out of the totals, dues and voter rolls.",
             "As an interest group, it would take {count} members out of the totals, dues and voter rolls.", count),
    { count: number(count) });
}

export async function editChapter(chapter, nodes) {
    const { entry } = chapter;
    const before = { name: entry.name ?? "", country: entry.country ?? "", region: entry.region ?? "",
                     type: entry.type, records_max: String(entry.records_max),
                     bytes_max: String(Math.ceil(entry.bytes_max / MIB)) };
    const convert = { records_max: Number, bytes_max: (text) => MIB * text };
    const limit = (name, label) => field(name, label, { type: "number", min: 0, required: true, value: before[name] });
    const run = async (values) => {
        const after = { country: "", region: "", type: before.type, ...values };
        const changes = Object.keys(before).filter((key) => after[key] !== before[key])
            .map((key) => [key, (convert[key] ?? String)(after[key])]);

        if (after.name === undefined) {
            throw new FieldError("name", _("Enter a name."));
        }
        if (changes.length > 0) {
            await ask("chapters.edit", { chapter: entry.chapter, ...Object.fromEntries(changes) });
            say(_("Your changes were saved."));
        }
    };

    await openDialog({ title: fill(_("Edit {name}"), { name: chapter.name }), confirm: _("Save"), run, content: [
        field("name", _("Name"), { value: before.name, required: true, dir: "auto" }),
        el("div", { class: "side-by-side" },
           field("country", _("Country"), { value: before.country }, [["", ""], ...countries()]),
           regionField(nodes, before.region)),
        entry.chapter !== "hq" && field("type", _("Type"), {
            value: before.type,
            hint: [sayTypeEffect(chapter), " ", _("Count dates that have already begun do not change.")],
        }, [["chapter", _("Chapter")], ["group", _("Interest group")]]),
        el("details", {}, el("summary", {}, _("Size limits")),
           el("div", { class: "side-by-side" },
              limit("records_max", _("Maximum records")), limit("bytes_max", _("Maximum size (MiB)"))),
           el("p", { class: "hint" }, _("Each member takes at least one record. 0 means no limit."))),
    ] });
}

export async function suspendChapter({ chapter, name, members }) {
    const done = await openDialog({
        title: fill(_("Suspend {name}?"), { name }), confirm: _("Suspend"), danger: true,
        run: () => ask("chapters.suspend", { chapter }),
        content: el("ul", { class: "effects" }, [
            _("Headquarters and the other chapters disconnect from it and stop accepting its changes."),
            fill(n_("Its {count} member stays on record. The totals do not change.",
                    "Its {count} members stay on record. The totals do not change.", members),
                 { count: number(members) }),
            _("The chapter can still erase members and record unsubscriptions. Headquarters receives those"
              + " when you resume it."),
            _("You can resume the chapter at any time."),
        ].map((text) => el("li", {}, text))),
    });

    if (done !== null) {
        say(fill(_("Chapter suspended: {name}"), { name }));
    }
}

export async function resumeChapter({ chapter, name, members }) {
    const done = await openDialog({
        title: fill(_("Resume {name}?"), { name }), confirm: _("Resume"),
        run: () => ask("chapters.resume", { chapter }),
        content: el("ul", { class: "effects" }, [
            fill(n_("The chapter reconnects and can edit its {count} member again.",
                    "The chapter reconnects and can edit its {count} members again.", members),
                 { count: number(members) }),
            _("Headquarters receives the erasures and unsubscriptions that it has recorded in the meantime."),
        ].map((text) => el("li", {}, text))),
    });

    if (done !== null) {
        say(fill(_("Chapter resumed: {name}"), { name }));
    }
}
