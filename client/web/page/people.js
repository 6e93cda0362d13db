/* SPDX-License-Identifier: MPL-2.0 */
/* people.js - finds members while one types, and says whose membership ends soon. */
import { button, el, fill, replace, update } from "./dom.js";
import { fieldValue, statuses } from "./fields.js";
import { _, country, date, n_, number } from "./language.js";
import { action, trouble } from "./message.js";
import { ask } from "./server.js";

const PAUSE_MS = 30;
const SHOWN = 50;
const SHOWN_MAX = 1000;
const SOON_DAYS = 60;
const SOON_SHOWN = 5;

function drawRow(member, detail) {
    const place = [member.city, member.country && country(member.country)].filter(Boolean);

    return el("li", {}, el("a", { href: `#/member/${member.id}` },
        el("bdi", { class: "who" }, member.name ?? _("(no name)")),
        el("span", { class: "detail" }, el("bdi", {}, member.email ?? "")),
        el("span", { class: "detail" }, el("bdi", {}, place.join(", "))),
        detail));
}

const drawStatus = (member) => member.status === "active" || !member.status
    ? el("span", {})
    : el("span", { class: `badge ${member.status}` }, fieldValue("status", member.status));

async function drawSoon(place, page) {
    const find = (limit) => ask("members.find", { chapter: page.chapter, days: SOON_DAYS, limit });
    const { found, members } = await find(SOON_SHOWN);
    const list = el("ul", { class: "people" });
    const draw = (shown) => replace(list, shown.map(
        (member) => drawRow(member, el("span", { class: "ends" }, date(member.expires)))));

    if (found === 0) {
        return;
    }
    draw(members);
    replace(place,
            el("h2", {}, fill(n_("One membership ends within {days} days",
                                 "{count} memberships end within {days} days", found),
                              { count: number(found), days: SOON_DAYS })),
            list,
            found > SOON_SHOWN && action(found > SHOWN_MAX ? _("Show more") : _("Show all of them"),
                                         async (event) => {
                draw((await find(SHOWN_MAX)).members);
                event.target.remove();
                list.querySelector(`li:nth-child(${SOON_SHOWN + 1}) a`)?.focus();
            }, "quiet"));
}

/* One question is under way at a time; the newest wish waits for it, older ones are forgotten. */
function makeFinder(page, search, status, result) {
    const usual = page.isHq ? undefined : page.chapter; /* headquarters finds everybody */
    const count = el("p", { class: "count", role: "status" }); /* it stays, and so is read out */
    const list = el("div", {});
    let chapter = usual;
    let limit = SHOWN;
    let asking = false;
    let again = false;

    replace(result, count, list);
    const choose = (code) => {
        chapter = code;
        find();
    };
    const drawRevoked = ({ chapter: code, members, shown }) => el("p", { class: "note" }, shown
        ? fill(_("{chapter} is revoked, so these members are not counted and get no mail."),
               { chapter: code })
        : [fill(n_("One member of the revoked chapter {chapter} is left out.",
                   "{count} members of the revoked chapter {chapter} are left out.", members),
                { count: number(members), chapter: code }),
           " ", button(_("Show"), () => choose(code), "quiet")]);
    const draw = ({ found, active, members, complete, revoked = [] }) => {
        const left = found - members.length;
        const sum = search.value || status.value ? _("{count} found, {active} active")
                                                 : _("{count} in total, {active} active");

        again ||= !complete && !page.signal.aborted;
        replace(count, !complete ? _("Still searching.") : found === 0 ? _("No members found.")
            : fill(sum, { count: number(found), active: number(active) }));
        update(list, revoked.map(drawRevoked),
                chapter !== usual && button(_("Back to all members"), () => choose(usual), "quiet"),
                el("ul", { class: "people" },
                   members.map((member) => drawRow(member, drawStatus(member)))),
                left > 0 && (limit < SHOWN_MAX
                    ? button(_("Show more"), () => find(limit * 4), "quiet")
                    : el("p", {}, _("There are more results. Type part of a name to narrow the search."))));
    };

    const find = async (wanted = SHOWN) => {
        limit = Math.min(wanted, SHOWN_MAX);
        again = asking;
        if (asking) {
            return;
        }
        asking = true;
        try {
            do {
                again = false;
                draw(await ask("members.find", { chapter, search: search.value, limit,
                                                 status: status.value || undefined }));
            } while (again);
        } catch (error) {
            replace(list, trouble(error));
        } finally {
            asking = false;
        }
    };
    return find;
}

/* Returns what searches anew. */
export async function drawPeople(place, page) {
    const search = el("input", { type: "search", id: "search", autocomplete: "off",
                                 spellcheck: "false", enterkeyhint: "search" });
    const status = el("select", { id: "status" }, el("option", { value: "" }, _("Everybody")),
                      Object.entries(statuses).map(([value, text]) => el("option", { value }, text)));
    const result = el("div", {});
    const soon = el("section", { class: "soon" });
    const find = makeFinder(page, search, status, result);
    let timer = 0;

    search.addEventListener("input", () => {
        clearTimeout(timer);
        timer = setTimeout(find, PAUSE_MS);
        soon.hidden = search.value !== "";
    });
    status.addEventListener("change", () => find());
    replace(place,
            el("form", { class: "find", role: "search", onsubmit: (event) => event.preventDefault() },
               el("div", { class: "wide" }, el("label", { for: "search" }, _("Find a member")), search),
               el("div", {}, el("label", { for: "status" }, _("Show")), status)),
            el("div", { class: "tools" },
               !page.readOnly && el("a", { class: "button main", href: "#/add" }, _("Add a member")),
               !page.readOnly && el("a", { class: "button spare", href: "#/lists" }, _("Import a list")),
               el("a", { class: "button", href: "members.xlsx", download: "members.xlsx" },
                  page.isHq ? _("Export direct members for Excel") : _("Export for Excel"))),
            soon, result);
    await find();
    await drawSoon(soon, page).catch((error) => replace(soon, trouble(error)));
    return find;
}
