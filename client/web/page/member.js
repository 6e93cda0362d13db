/* SPDX-License-Identifier: MPL-2.0 */
/* member.js - one member: what is known, who sees it, and the way out with the way back. */
import { busy, button, el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf, fieldValue, tiers } from "./fields.js";
import { _ } from "./language.js";
import { say, trouble } from "./message.js";
import { drawOffer } from "./moves.js";
import { ask, change } from "./server.js";

function drawValue(field, value) {
    const text = el("bdi", {}, fieldValue(field, value));

    return field === "email" ? el("a", { href: `mailto:${encodeURIComponent(value)}` }, text) : text;
}

function drawFields(member, seen) {
    const tierOf = new Map(seen.fields.map(({ field, tier }) => [field, tier]));

    return el("table", { class: "fields" },
              el("thead", {}, el("tr", {}, el("th", { scope: "col" }, _("Field")),
                                 el("th", { scope: "col" }, _("Value")),
                                 el("th", { scope: "col" }, _("Who sees it")))),
              el("tbody", {}, fieldsOf(member).map((field) => el("tr", {},
                  el("th", { scope: "row" }, el("bdi", {}, fieldName(field))),
                  el("td", {}, drawValue(field, member[field])),
                  el("td", { class: "seen" }, tiers[tierOf.get(field)] ?? "")))));
}

async function putBack(member) {
    try {
        await ask("members.restore", { id: member.id });
        say(fill(_("{name} was restored."), { name: member.name ?? "" }));
        location.hash = `#/member/${member.id}`;
    } catch (error) {
        say(trouble(error));
    }
}

async function remove(member, place) {
    try {
        await change({ op: "remove", id: member.id });
        say(fill(_("{name} was removed."), { name: member.name ?? "" }),
            button(_("Put back"), (event) => busy(event.target, () => putBack(member))));
        location.hash = "#/members";
    } catch (error) {
        replace(place, trouble(error));
    }
}

export async function showMember(main, page, id) {
    const [{ member, revoked }, seen, { chapters }] = await Promise.all([
        ask("members.get", { id }), ask("members.who_sees", { id }), ask("chapters.list")]);
    const home = chapters.find(({ chapter }) => chapter === member.chapter);
    const problems = el("div", {});
    const own = member.chapter === page.chapter && !page.readOnly;

    replace(main,
            el("h1", {}, el("bdi", {}, member.name ?? _("(no name)"))),
            revoked && el("p", { class: "note" },
                fill(_("{chapter} is revoked, so this member is not counted and gets no mail."),
                     { chapter: home?.name || member.chapter })),
            !revoked && member.chapter !== page.chapter && el("p", { class: "detail" },
                fill(_("This member belongs to {chapter}. Only that chapter can make changes."),
                     { chapter: home?.name || member.chapter })),
            own && el("div", { class: "tools" },
                      el("a", { class: "button main", href: `#/member/${id}/edit` }, _("Change")),
                      button(_("Remove"), (event) => busy(event.target,
                                                          () => remove(member, problems)))),
            problems,
            drawFields(member, seen),
            own && drawOffer(member, chapters));
}
