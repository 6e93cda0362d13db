/* SPDX-License-Identifier: MPL-2.0 */
/* member_history.js - Describe the changes to a member in words: who, when, from what to what. */
import { button, el, fill } from "./dom.js";
import { fieldName, withEndChanges, withoutLinkFields } from "./fields.js";
import { _, time } from "./language.js";
import { drawValue, groupsOf } from "./member_fields.js";

const PAGE_SIZE = 8;

/* The daemon gives these two kinds of import a word in place of a file's name. */
export const fileOf = ({ who, file }) => who === "source" ? _("the connected list")
    : file === "import review" ? _("reviewed rows") : file || _("the list");

/* The daemon forgets the file's name when an import can no longer be undone. */
export const importTitle = (past) => past.who === "source" || past.file
    ? fill(_("Import of {file}"), { file: fileOf(past) }) : _("Imported");

function titleOf({ op, who, bulk }) {
    if (who === "transfer" && op !== "edit") {
        return op === "add" ? _("Transferred from another chapter") : _("Transferred to another chapter");
    }
    if (who === "chapters" && bulk) {
        return _("Taken from the member's chapter");
    }
    if (bulk === "undo") {
        return _("Change undone");
    }
    return { add: _("Member added"), remove: _("Member removed") }[op] ??
        { renew: _("Membership renewed"), lapse: _("Marked as lapsed") }[bulk] ?? _("Details edited");
}

/* Without a personal link, the daemon knows only the account on its own computer, as "uid 1000". */
export function authorOf({ who, automatic }) {
    if (who === "headquarters") {
        return _("by headquarters");
    }
    if (automatic) {
        return _("automatically");
    }
    if (who === "source") {
        return _("by the scheduled import");
    }
    return who.startsWith("uid ") ? _("by an administrator") : fill(_("by {name}"), { name: who });
}

/* Elsewhere, "answers" and "home" may be custom fields. */
const answerTitles = { answers: _("Answers of the chapters"), home: _("Home chapter") };

function drawDifferences({ op, who, fields: changes }) {
    const all = withEndChanges(changes);
    const shown = withoutLinkFields(all.map(({ field }) => field));
    const fields = all.filter(({ field }) => shown.includes(field) || field === "hq_link");
    const order = groupsOf(fields.map(({ field }) => field)).flatMap((group) => group.fields);
    const drawDifference = ({ field, before, after }) => el("div", {},
        el("dt", {}, el("bdi", {}, (who === "chapters" && answerTitles[field]) || fieldName(field))),
        el("dd", {}, op === "edit" ? [drawValue(field, before), " → ", drawValue(field, after)]
                                   : drawValue(field, after ?? before)));

    return el("dl", { class: "differences" },
              [...fields].sort((a, b) => order.indexOf(a.field) - order.indexOf(b.field)).map(drawDifference));
}

/* With brief, the long list of values that were added or removed is folded away. */
export function drawChange(change, { brief = false } = {}) {
    const differences = change.fields.length > 0 && drawDifferences(change);

    return el("li", {},
        el("p", {}, el("strong", {}, titleOf(change)), change.who !== "transfer" && [" ", authorOf(change)]),
        el("p", { class: "hint" }, el("time", { datetime: change.time }, time(change.time)),
           change.import && [" · ", importTitle(change)]),
        change.gap && el("p", { class: "hint" }, _("Some later changes are missing from the history, and may be included here.")),
        brief && differences && change.op !== "edit"
            ? el("details", {}, el("summary", {}, _("Details")), differences) : differences);
}

export function drawHistory(report) {
    /* The member's page shows the chapters' answers in words. */
    const changes = report.changes.filter(({ who, bulk, op, fields, gap }) =>
        (who !== "chapters" || bulk) && (op !== "edit" || fields.length > 0 || gap));
    const list = el("ol", { class: "history" });
    const showMore = () => {
        const items = changes.slice(list.children.length, list.children.length + PAGE_SIZE)
            .map((change) => drawChange(change, { brief: true }));

        list.append(...items);
        more.hidden = list.children.length === changes.length;
        return items[0];
    };
    const more = button(_("Show older changes"), () => Object.assign(showMore(), { tabIndex: -1 }).focus());

    showMore();
    return [changes.length === 0 ? el("p", {}, _("No changes are on record.")) : list, more];
}
