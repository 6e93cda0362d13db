/* SPDX-License-Identifier: MPL-2.0 */
/* day.js - one day: who has signed which figure, its closing, its certificate and its dues. */
import { markDay, purposeOf } from "./days.js";
import { el, fill, fillText, update } from "./dom.js";
import { kinds } from "./fields.js";
import { _, date, moneyIn, number } from "./language.js";
import { follow } from "./live.js";
import { action, say, trouble } from "./message.js";
import { figures, mark, save, table } from "./pieces.js";
import { ask, chapterNames } from "./server.js";

const nameCell = (row) => el("bdi", {}, row.name || row.chapter);

function markTally(row) {
    if (row.signed_two) {
        return mark("bad", _("Signed twice"));
    }
    if (row.compared === false) {
        return mark("bad", _("Differs from member list"));
    }
    if (row.counted_by !== "chapter") {
        return mark("warn", row.counted_by === "hq" ? _("Counted by headquarters") : _("Missing"));
    }
    return mark("good", row.compared ? _("Signed and compared") : _("Signed"));
}

function drawTallies(day, nameOf) {
    const lacks = (row) => day.missing.includes(row.chapter);
    const absent = day.missing.filter((code) => !day.chapters.some((row) => row.chapter === code))
        .map((chapter) => ({ chapter, name: nameOf(chapter) }));

    return [el("h2", {}, _("Chapters")), table(_("Chapters"), [
        [_("Chapter"), nameCell], [_("State"), markTally],
        [_("Members"), (row) => "memberships" in row && number(row.memberships), "figure"],
    ], [...absent, ...day.chapters].sort((a, b) => lacks(b) - lacks(a)))];
}

function drawClosing(day, nameOf, redraw) {
    const without = day.missing.length > 0 &&
        fillText(_("The count made by headquarters will be used for: {names}."),
                 { names: day.missing.map(nameOf).join(", ") });

    return el("div", { class: "tools" }, action(_("Close this count date"), async () => {
        if (confirm([_("Once a count date is closed, its figures can never be changed."
          + " Close it?"), without || ""].join("\n"))) {
            await ask("days.close", { date: day.date, without: without ? day.missing : undefined });
            await redraw();
        }
    }, "main"), without);
}

function drawCertificate(day, page) {
    const name = `${day.date}.certificate`;

    return el("section", { class: "card" }, el("h2", {}, _("Certificate")),
        el("p", {}, _("The certificate is a file with these figures and all signatures. It contains no"
          + " member names. Anyone can verify it with this command:")),
        el("p", {}, el("code", {}, `chapterctl certificate ${name} --federation ${page.federation}`)),
        action(_("Save the certificate"), async () => {
            const { certificate, sha256 } = await ask("days.certificate", { date: day.date });

            save(name, new Blob([Uint8Array.from(atob(certificate), (byte) => byte.charCodeAt(0))]));
            say(fill(_("Record the certificate's SHA-256 checksum in the minutes: {hash}"), { hash: sha256 }));
        }, "main"));
}

/* At a chapter: its own statement. */
async function drawDues(day, page) {
    const money = moneyIn(day.currency, (await ask("currency", { currency: day.currency })).decimals);
    const counted = day.closed && (page.isHq || day.chapters.some((row) => row.chapter === page.chapter));
    const dues = counted && await ask("dues", { date: day.date,
                                                chapter: page.isHq ? undefined : page.chapter });
    const rated = Object.entries(kinds).filter(([kind]) => day.rates[kind]);
    const countOf = (row, kind) => row.items.find((item) => item.kind === kind)?.count ?? 0;

    return el("section", { class: "dues" },
        el("div", { class: "apart" }, el("h2", {}, _("Dues")),
           dues && el("strong", {}, fill(_("Total: {amount}"), { amount: money(dues.total) }))),
        !dues && el("ul", {}, rated.map(([kind, text]) => el("li", {}, text, " ", money(day.rates[kind])))),
        dues && table(_("Dues"), [
            [_("Chapter"), nameCell],
            ...rated.map(([kind, text]) => [
                text, (row) => `${number(countOf(row, kind))} × ${money(day.rates[kind])}`, "figure"]),
            [_("Owes"), (row) => el("strong", {}, money(row.amount)), "figure"],
        ], dues.rows),
        rated.some(([kind]) => day.rates[kind] < 0) &&
            el("p", { class: "small" }, _("A negative amount is owed by headquarters to the chapter.")));
}

export async function showDay(main, page, when) {
    const nameOf = await chapterNames();
    const redraw = async () => {
        const day = await ask("days.show", { date: when });

        update(main,
               el("div", { class: "apart" },
                  el("div", {}, el("h1", {}, date(day.date)),
                     el("p", { class: "tools" }, markDay(day), el("span", { class: "detail" }, purposeOf(day)))),
                  day.opened && figures([_("Members"), day.memberships],
                                        [_("Organizations"), day.organizations])),
               day.opened && !day.closed && page.isHq && !page.readOnly && drawClosing(day, nameOf, redraw),
               day.closed && drawCertificate(day, page),
               day.currency && await drawDues(day, page).catch(trouble),
               day.opened && drawTallies(day, nameOf));
    };

    await follow(main, page, redraw);
}
