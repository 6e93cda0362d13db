/* SPDX-License-Identifier: MPL-2.0 */
/* action_export.js - Copy the selected members' e-mail addresses, or save the members as a file. */
import { counted, drawGroup, drawNote, titleOf } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { el, fill, fillText } from "./dom.js";
import { _, locale, n_, number } from "./language.js";
import { action, hush, say } from "./message.js";
import { save } from "./pieces.js";
import { ask } from "./server.js";

const reasons = {
    unsubscribed: (count) => n_("{count} has unsubscribed", "{count} have unsubscribed", count),
    resigned: (count) => n_("{count} has left", "{count} have left", count),
    no_address: (count) => n_("{count} has no e-mail address on record here", "{count} have no e-mail address on record here", count),
    sharing: (count) => n_("{count} shares an address that is already included", "{count} share addresses that are already included", count),
    revoked: (count) => n_("{count} belongs to a closed chapter", "{count} belong to closed chapters", count),
    other_type: (count) => n_("{count} belongs in the other CiviCRM file", "{count} belong in the other CiviCRM file", count),
    missing: (count) => n_("{count} is no longer a member", "{count} are no longer members", count),
};

const describeReason = (reason, count) => fillText(reasons[reason](count), { count: number(count) });

/* Say how many of the records were left out, and why.  Return false if none were. */
function describeLeftOut(leftOut) {
    const total = Object.values(leftOut).reduce((sum, count) => sum + count, 0);
    const parts = Object.keys(reasons).filter((reason) => leftOut[reason] > 0)
        .map((reason) => describeReason(reason, leftOut[reason]));

    return total > 0 && counted(
        n_("{count} record was left out: {reasons}.", "{count} records were left out: {reasons}.", total),
        total, { reasons: parts.join(", ") });
}

/* --- addresses --- */

const adviseBcc = () => _("Paste them into the Bcc field, so that the recipients do not see each other's addresses.");

async function putOnClipboard(text) {
    try {
        await navigator.clipboard.writeText(text);
        return true;
    } catch { /* refused, or missing because the page is not served securely */
        return false;
    }
}

/* Link to the members who get no mail, by reason, and offer to include those who have unsubscribed. */
function drawSkipped({ addresses, left_out: counts, skipped, membership }, include) {
    const drawReason = (reason) => {
        const members = skipped.filter((member) => member.reason === reason)
            .map(({ id, name }) => ({ id, name: name ?? _("(no name)") }))
            .sort((a, b) => a.name.localeCompare(b.name, locale));
        const sentence = fill(_("Left out: {reason}."), { reason: describeReason(reason, counts[reason]) });

        return [members.length > 0 ? drawGroup(sentence, members) : drawNote(sentence),
                reason === "unsubscribed" && membership?.addresses.length > addresses.length &&
                    drawNote(action(_("Include them: this is about their membership"), include))];
    };

    return Object.keys(reasons).filter((reason) => counts[reason] > 0).map(drawReason);
}

function showAddresses(text, count) {
    const box = el("textarea", { id: "addresses", readonly: true, autofocus: true, rows: 8, dir: "ltr",
                                 "aria-labelledby": "dialog-title", onfocus: () => box.select() }, text);

    return openDialog({
        title: counted(n_("{count} e-mail address", "{count} e-mail addresses", count), count),
        content: [el("p", {}, _("Your browser did not allow automatic copying. Select and copy the addresses below."), " ", adviseBcc()),
                  box],
    });
}

export async function copy(list, skipped = drawSkipped(list, () => copy(list.membership))) {
    const count = list.addresses.length;
    const text = list.addresses.join(", ");

    if (count === 0) {
        say(_("There are no addresses to copy."), skipped);
    } else if (await putOnClipboard(text)) {
        say([counted(n_("{count} address was copied.", "{count} addresses were copied.", count), count),
             count > 1 && [" ", adviseBcc()]], skipped);
    } else {
        hush();
        await showAddresses(text, count);
        if (skipped.length > 0) {
            say(counted(n_("{count} e-mail address", "{count} e-mail addresses", count), count), skipped);
        }
    }
    return count > 0;
}

export const copyAddresses = async ({ ids }) => copy(await ask("addresses", { ids }));

/* --- files --- */

function drawFormats(onchange) {
    const formats = [
        ["excel", "Excel", _("You can edit this file and import it again.")],
        ["plain", "CSV", _("Plain text for other programs.")],
        ["mailchimp", "Mailchimp", _("Each address once, without those who have unsubscribed.")],
        ["civicrm", "CiviCRM", _("Contacts with their memberships.")],
    ];

    return el("fieldset", { onchange }, el("legend", {}, _("Format")), formats.map(([value, name, hint], at) =>
        el("label", { class: "choice" }, el("input", { type: "radio", name: "format", value, checked: at === 0 }),
           el("span", {}, name, el("span", { class: "hint" }, hint)))));
}

async function fetchFile({ ids, page }, format, columns) {
    const { file, ...summary } = await ask("export", { ids, format, columns });
    const suffix = { excel: ".xlsx", plain: ".csv" }[format] ?? `-${format}.csv`;
    const mark = format === "plain" ? "\ufeff" : ""; /* without a byte order mark, Excel garbles accents */

    if (summary.rows > 0) {
        save(`members-${page.chapter}${suffix}`, new Blob([mark, Uint8Array.from(atob(file), (byte) => byte.charCodeAt(0))]));
    }
    return { ...summary, format };
}

function drawAdvice(selection, { format, left_out: leftOut, foreign, mixed, substituted, marked }) {
    const more = (text, other) => action(text, async () => {
        const { rows } = await fetchFile(selection, other);

        if (rows === 0) {
            say(_("There was nothing to export."));
        }
    });

    return [
        foreign > 0 && drawNote(_("For members of other chapters, the file has only the details that those chapters share with you.")),
        format === "mailchimp" && leftOut.unsubscribed + leftOut.resigned + leftOut.revoked > 0 && drawNote(
            _("Mailchimp keeps writing to addresses that it already has until you unsubscribe them there."), " ",
            more(_("Download the addresses to unsubscribe"), "mailchimp-unsubscribed")),
        mixed && drawNote(_("CiviCRM imports people and organizations separately, and this file has both."), " ",
                          more(_("Download people only"), "civicrm-individuals"), " ",
                          more(_("Download organizations only"), "civicrm-organizations")),
        substituted > 0 && drawNote(counted(
            n_("{count} member has no join date. CiviCRM needs one, so the file uses the date of their last change or an earlier paid-until date.",
               "{count} members have no join date. CiviCRM needs one, so the file uses the date of their last change or an earlier paid-until date.",
               substituted), substituted)),
        marked > 0 && drawNote(counted(n_("{count} cell looked like a formula and now has an apostrophe in front.",
                                          "{count} cells looked like formulas and now have an apostrophe in front.", marked), marked)),
    ];
}

export async function exportFile(selection) {
    const { ids, columns } = selection;
    const only = el("input", { type: "checkbox", name: "only" });
    const onchange = ({ target }) => { only.disabled = !["excel", "plain"].includes(target.value); };
    const outcome = await openDialog({
        title: titleOf(selection, _("Export {name}"),
                       n_("Export {count} record", "Export {count} records", ids.length)),
        content: [drawFormats(onchange),
                  columns && el("label", { class: "choice apart-above" }, only, _("Only the columns shown in the table"))],
        confirm: _("Download"),
        run: (values) => fetchFile(selection, values.format, values.only && columns),
    });

    if (outcome === null) {
        return false;
    }
    const { rows, left_out: counts } = outcome.result;
    const leftOut = describeLeftOut(counts);

    say(rows === 0 ? _("There was nothing to export.")
            : counted(n_("{count} record was exported.", "{count} records were exported.", rows), rows),
        leftOut && drawNote(leftOut), drawAdvice(selection, outcome.result));
    return rows > 0;
}
