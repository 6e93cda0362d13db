/* SPDX-License-Identifier: MPL-2.0 */
/* access.js - List the personal links to the web UI, invite a colleague, and revoke a link. */
import { openDialog } from "./dialog.js";
import { rowButton } from "./dialog_button.js";
import { button, el, fill, replace } from "./dom.js";
import { field } from "./forms.js";
import { _, time } from "./language.js";
import { say, trouble } from "./message.js";
import { guardLeaving } from "./navigation.js";
import { guideLink } from "./pieces.js";
import { ask } from "./server.js";
import { actionColumn, table } from "./table.js";

const levelOf = (readOnly) => readOnly ? _("Read-only") : _("Full access");

const drawLocalOnly = () => el("p", { class: "local-only" },
    _("Links work only in a browser on this computer. For access from elsewhere, ask your administrator"
      + " to give these pages an HTTPS address."), " ",
    guideLink(_("Instructions for the administrator"), "web", "access-from-other-machines"));

const createLink = async ({ name = "", level }) =>
    ({ name, ...await ask("web.invite", { name, read_only: level !== "full" }) });

function askWhom(isLocal) {
    const drawLevel = (value, hint) => el("label", { class: "choice level" },
        el("input", { type: "radio", name: "level", value, checked: value === "read" }),
        el("span", {}, levelOf(value === "read"), el("span", { class: "hint" }, hint)));

    return openDialog({
        title: _("Invite a colleague"),
        content: [field("name", _("Name"), { required: true, maxlength: 31 }),
                  el("fieldset", { class: "levels" }, el("legend", {}, _("Access")),
                     drawLevel("read", _("Can see and download all member details, but change nothing.")),
                     drawLevel("full", _("Can also edit and erase members, and give or revoke access."))),
                  isLocal && drawLocalOnly()],
        confirm: _("Create link"),
        run: createLink,
    });
}

/* The daemon keeps only a hash, so this is the one time that the link can be shown. */
async function showLink({ name, link, local_only: isLocal }) {
    const shown = new AbortController();
    const text = el("textarea", { id: "link", readonly: true, rows: 3, "aria-label": _("Personal link") }, link);
    const outcome = el("span", { role: "status" });
    const copy = async () => {
        text.select();
        try {
            await navigator.clipboard.writeText(link);
            outcome.textContent = _("Copied.");
        } catch {
            outcome.textContent = _("The link is selected. Press Ctrl+C to copy it.");
        }
    };

    guardLeaving(shown.signal, () => outcome.textContent === "");
    await openDialog({
        title: fill(_("Personal link for {name}"), { name }),
        content: [el("p", {}, _("Copy the link now, because it will not be shown again. Anyone who has it can sign"
                    + " in, so send it privately.")),
                  isLocal && drawLocalOnly(), text,
                  el("div", { class: "copy-link" }, button(_("Copy link"), copy, "main"), outcome)],
    });
    shown.abort();
}

async function revoke({ name }, page, redraw) {
    const isOwn = name === page.who;
    const done = await openDialog({
        title: isOwn ? _("Revoke your own link?") : fill(_("Revoke the link for {name}?"), { name }),
        content: el("p", {}, isOwn ? _("You will be signed out at once. You will need a new link from a colleague"
          + " to sign in again.") : _("The link stops working at once. You can create a new one later.")),
        confirm: _("Revoke link"),
        danger: true,
        run: () => ask("web.revoke", { name }),
    });

    if (done !== null && isOwn) {
        location.reload();
    } else if (done !== null) {
        say(fill(_("The link for {name} was revoked."), { name }));
        await redraw();
    }
}

export async function drawAccess(place, page) {
    const [{ links }, { local_only: isLocal }] = await Promise.all([ask("web.list"), ask("page")]);
    const redraw = async () => {
        await drawAccess(place, page).catch((error) => place.prepend(trouble(error)));
        place.querySelector("button").focus();
    };
    const invite = async () => {
        const created = await askWhom(isLocal);

        if (created !== null) {
            await showLink(created.result);
            await redraw();
        }
    };

    replace(place, el("div", { class: "card" },
        el("div", { class: "apart" }, el("h3", {}, _("Personal links")),
           !page.readOnly && button(_("Invite a colleague"), invite)),
        links.length === 0 ? el("p", { class: "detail" }, _("Nobody has a personal link yet."))
            : table(_("Personal links"), [
                [_("Name"), ({ name }) => [el("bdi", {}, name),
                                           name === page.who && [" ", el("span", { class: "badge" }, _("You"))]]],
                [_("Access"), (link) => levelOf(link.read_only)],
                [_("Created"), (link) => time(link.created)],
                !page.readOnly && actionColumn((link) => rowButton(_("Revoke"), link.name, () => revoke(link, page, redraw), "danger")),
            ], links, { download: false })));
}
