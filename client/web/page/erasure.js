/* SPDX-License-Identifier: MPL-2.0 */
/* erasure.js - Ask before a person is erased, and then show who has confirmed and what remains. */
import { openDialog } from "./dialog.js";
import { el, fill, replace, update } from "./dom.js";
import { drawRemains } from "./erasure_remains.js";
import { _, locale, number } from "./language.js";
import { follow } from "./live.js";
import { action, hush } from "./message.js";
import { go } from "./navigation.js";
import { backLink, heading, mark } from "./pieces.js";
import { ask } from "./server.js";
import { lastTableAddress, readState, rememberState } from "./table_state.js";

/* The ids that were erased from this page.  A revoked chapter's member stays readable for some seconds. */
export const erasedHere = new Set();

function forgetSearch() {
    rememberState({ ...readState(new URLSearchParams(lastTableAddress().split("?")[1])), search: "", page: "" });
}

/* Erase the person if the user confirms, and go to the page that shows the progress. */
export async function askToErase(id, name) {
    const answer = await openDialog({
        title: fill(_("Erase {name} permanently?"), { name }),
        content: [
            el("p", {}, _("This deletes the person's details and history here, at headquarters and at every other chapter."
              + " Use it when someone asks you to delete their personal data.")),
            el("p", {}, _("Your own backups, spreadsheets and exported files are not changed. The next page lists what you still have to delete.")),
            el("p", {}, el("strong", {}, _("This cannot be undone."))),
            el("label", { class: "choice" }, el("input", { type: "checkbox", id: "erase-understood", required: true }),
               _("I understand that the data cannot be restored"))],
        confirm: _("Erase permanently"),
        danger: true,
        run: () => ask("members.erase", { id }),
    });

    if (answer !== null) {
        erasedHere.add(id);
        hush(); /* a message or the last search may hold the name */
        forgetSearch();
        go(`#/member/${id}`);
    }
}

/* Return [tone, status, explanation]. */
function verdictOf({ done, clean, cut_off: cutOff, purged_here: purgedHere }) {
    if (clean) {
        return ["good", _("Erased everywhere"), _("Headquarters and all chapters have confirmed the erasure.")];
    }
    if (done) {
        return ["warn", _("Erased, with exceptions"), _("The member's record is erased, but some data remains. See the list below.")];
    }
    if (!purgedHere) {
        return ["warn", _("Erasure in progress"), _("The person's data is being deleted from the files on this computer.")];
    }
    return cutOff
        ? ["bad", _("Erased only here"), _("Headquarters does not accept this chapter's changes at the moment, so the erasure cannot reach anyone else.")]
        : ["warn", _("Erased here, waiting for others"), _("The erasure continues automatically, also for those who are offline now. You can leave this page and come back later.")];
}

function drawProgress(progress, nameOf) {
    const [tone, status, explanation] = verdictOf(progress);
    const names = (codes) => codes.map(nameOf).sort((a, b) => a.localeCompare(b, locale)).join(", ");
    const total = progress.confirmed.length + progress.missing.length;
    const rows = [[_("Confirmed"), progress.confirmed], [_("Not confirmed yet"), progress.missing],
                  [_("Cannot be reached"), progress.shut_out]].filter(([, codes]) => codes.length > 0);

    return el("section", { class: "card" }, el("h2", {}, mark(tone, status)), el("p", {}, explanation),
        !progress.done && progress.held && el("p", {}, _("A backup that another computer holds still has this person, and is replaced automatically. In a large federation, that can take up to a day. An earlier backup stays for 14 days, unless its holder deletes it.")),
        progress.missing.length > 0 && el("label", { class: "confirmations" },
            el("progress", { max: total, value: progress.confirmed.length }),
            el("span", {}, fill(_("{count} of {total} confirmed"),
                                { count: number(progress.confirmed.length), total: number(total) }))),
        el("dl", { class: "differences" }, rows.map(([title, codes]) => el("div", {}, el("dt", {}, title), el("dd", {}, names(codes))))));
}

/* Show the page of an erased person.  report is from fetchReport(). */
export async function showErasure(main, page, report, nameOf) {
    const { id } = report;
    const status = el("div", { role: "status" });
    const remains = el("div", {});
    let finished = false;

    replace(main, backLink(lastTableAddress(), _("Members")), heading(_("Erased member")),
            el("div", { class: "erasure" }, status, remains));
    if (report.state === "presumed_erased") {
        replace(status, el("p", {}, _("This person is treated as erased, because they were removed or erased after the backup from which this database was restored.")),
                !page.readOnly && action(_("Erase permanently"), () => askToErase(id, _("Former member")), "danger"));
    } else if (!report.own || page.readOnly) {
        replace(status, el("p", {}, fill(_("{chapter} has erased this person's data."), { chapter: nameOf(report.chapter) })));
    } else {
        /* For a person who is already erased, the command only reports the progress. */
        await follow(status, page, async () => {
            if (!finished) {
                const progress = await ask("members.erase", { id });

                finished = progress.done;
                update(status, drawProgress(progress, nameOf));
                update(remains, drawRemains(progress.remains, nameOf));
            }
        });
    }
}
