/* SPDX-License-Identifier: MPL-2.0 */
/* certificate.js - Show a closed count date's certificate in a form that a board can read and print.
 *
 * The server verifies the signed file, and sends it together with the figures that it read from it.
 * Only the chapters' names, the homes and the warnings come from elsewhere, and the page says so. */
import { moneyOf } from "./amounts.js";
import { drawClasses, hasClasses } from "./day_classes.js";
import { drawNotes, note, noteChapters, noteClosedTwice, notesOfExpired, notesOfMergers, notesOfSigning,
         notesOfVoters } from "./day_notes.js";
import { byHome, countColumns, describeRates, longDate, rowsByHome } from "./day_terms.js";
import { button, el, fill, replace } from "./dom.js";
import { _, date, n_, number } from "./language.js";
import { backLink, heading, save } from "./pieces.js";
import { directMembers, hqLast } from "./regions.js";
import { ask, chapterNames } from "./server.js";
import { table } from "./table.js";

const inGroups = (hex) => el("span", { class: "fingerprint" }, hex.match(/.{4}/g).join(" "));

/* Give the certificate's rows the figures of the date's page, which has each person once. */
function withHomes({ rows }, day) {
    const amountOf = (code) => rows.find(({ chapter }) => chapter === code)?.amount;

    return { ...byHome(day), rows: rowsByHome(day).map((row) => ({ ...row, amount: amountOf(row.chapter) })) };
}

function drawChapters(total, nameOf, money) {
    const signer = ({ chapter, counted_by: by, incoming = [] }) => chapter && [
        by === "hq" || chapter === "hq" ? _("Headquarters") : _("The chapter"),
        notesOfMergers(incoming, nameOf).map((text) => el("div", { class: "small" }, text))];

    return table(`${_("Certificate")} ${total.date}`, [
        [_("Chapter"), ({ chapter }) => chapter === undefined ? _("Total")
            : chapter === "hq" ? directMembers : [el("bdi", {}, nameOf(chapter)), ` (${chapter})`]],
        [_("Signed by"), signer], ...countColumns(total),
        money && [_("Dues"), ({ amount }) => Number.isInteger(amount) && money.format(amount), "figure"],
    ], [...total.rows].sort(hqLast), { total });
}

async function drawCertificate(certificate, fileName, day, nameOf) {
    const { chapters, federation } = certificate;
    const members = certificate.members ?? certificate.memberships;
    const countsTwice = day.linked > 0 && certificate.members === null &&
        note(_("This figure counts a person who joined through headquarters once there and again at each chapter."
          + " The certificate that includes the classes and the dues counts each person once."));
    const shown = countsTwice ? certificate : withHomes(certificate, day);
    const showsHomes = !countsTwice && day.chapters.some((row) => row.members !== row.memberships);
    const warnings = drawNotes(countsTwice, noteClosedTwice(day), notesOfSigning(day, nameOf),
                               notesOfExpired(day, [], nameOf),
        day.members_expired > 0 && note(n_("{count} of these members is overdue.", "{count} of these members are overdue.",
                                           day.members_expired), { count: number(day.members_expired) }),
                               noteChapters(_("Interest groups are left out: {names}."),
                                            day.groups?.map((row) => row.chapter), nameOf));

    return el("article", { class: "paper certificate" },
        el("p", { class: "issuer" }, el("bdi", {}, certificate.name)),
        el("h2", {}, _("Membership certificate")),
        el("p", { class: "certified" }, fill(
            countsTwice ? _("{name} had {count} memberships at the start of {date} (00:00 UTC).") :
            n_("{name} had {count} active member at the start of {date} (00:00 UTC).",
               "{name} had {count} active members at the start of {date} (00:00 UTC).", members),
            { name: certificate.name, count: number(members), date: longDate(certificate.date) })),
        el("p", {}, fill(_("Headquarters signed the total. Chapters that signed their own count: {signed} of"
          + " {count}."), { signed: number(certificate.signed_by.length), count: number(chapters) }), " ",
           noteChapters(_("Headquarters counted on behalf of: {names}."), certificate.counted_by_hq, nameOf)),
        !certificate.federation_compared && drawNotes(el("span", {}, _("It could not be confirmed that this"
          + " certificate belongs to your federation. Compare its fingerprint with one that you trust."))),
        drawChapters(shown, nameOf, certificate.currency && await moneyOf(certificate.currency)),
        showsHomes && el("p", { class: "hint" }, _("People who joined through headquarters are shown once, in their home"
          + " chapter. The signed file has the same total, but its rows list each of their memberships.")),
        certificate.currency && el("p", {}, fill(_("Dues rates: {rates}"), { rates: await describeRates(certificate) })),
        drawClasses(certificate), drawNotes(notesOfVoters(certificate)),
        el("p", { class: "hint" }, _("The certificate does not prove that each member is a real person, that"
          + " no one is counted twice, or when it was signed. The signed file identifies chapters by their"
          + " codes. Their current names were added here.")),
        warnings && [el("h3", {}, _("Notes that are not part of the signed file")), warnings],
        el("section", { class: "checking for-administrator" }, el("h3", {}, _("How to check this certificate")),
           el("p", {}, _("Only the signed file is proof. Anyone who has it can check its signatures with this"
             + " command, after getting the federation's fingerprint from a source that they trust:")),
           el("p", {}, el("code", {}, `chapterctl certificate ${fileName} --federation ${federation}`)),
           el("dl", { class: "facts" },
              el("div", {}, el("dt", {}, _("Fingerprint of the federation")), el("dd", {}, inGroups(federation))),
              el("div", {}, el("dt", {}, _("SHA-256 of the file, for the minutes")),
                 el("dd", {}, inGroups(certificate.sha256))))));
}

export async function showCertificate(main, page, when, detailed) {
    const [certificate, day, nameOf] = await Promise.all([
        ask("certificate", { date: when, detailed: Boolean(detailed) }),
        ask("days.show", { date: when }), chapterNames()]);
    const fileName = `${certificate.date}${detailed ? "-detailed" : ""}.certificate`;
    const bytes = Uint8Array.from(atob(certificate.file), (byte) => byte.charCodeAt(0));

    replace(main, el("div", { class: "paper-tools screen-only" }, backLink(`#/day/${when}`, date(when)),
                     heading(_("Certificate"),
                             button(_("Download the signed file"), () => save(fileName, new Blob([bytes]))),
                             button(_("Print"), () => print(), "main")),
                     (detailed || hasClasses(day) || day.paid_up || day.linked > 0) && el("p", {}, detailed
                         ? el("a", { href: `#/day/${when}/certificate` }, _("Leave out the classes and the dues"))
                         : el("a", { href: `#/day/${when}/certificate/detailed` }, _("Include the classes and the dues"))),
                     drawNotes(certificate.singles_out && note(_("A class has only one member in some chapter, so the"
                       + " signed file may identify that person. Give it only to your auditor.")))),
            await drawCertificate(certificate, fileName, day, nameOf));
}
