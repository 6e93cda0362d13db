/* SPDX-License-Identifier: MPL-2.0 */
/* day.js - one day: who has signed which figure, its closing, its certificate and its dues. */
import { declare, markDay, purposeOf, rateFields } from "./days.js";
import { el, fill, fillText, replace, update } from "./dom.js";
import { kinds } from "./fields.js";
import { form } from "./forms.js";
import { _, date, moneyIn, n_, number } from "./language.js";
import { follow } from "./live.js";
import { action, say, trouble } from "./message.js";
import { figures, mark, save } from "./pieces.js";
import { drawRegions, regionColumn } from "./regions.js";
import { ask, chapterNames } from "./server.js";
import { table } from "./table.js";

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
        [_("Chapter"), nameCell], regionColumn(day.chapters), [_("State"), markTally],
        [_("Members"), (row) => "memberships" in row && number(row.memberships), "figure"],
    ], [...absent, ...day.chapters].sort((a, b) => lacks(b) - lacks(a)))];
}

function drawDayRegions({ regions }) {
    return drawRegions(_("Members by region"), regions, [
        [_("Chapters"), (row) => number(row.chapters), "figure"],
        regions?.some((row) => row.not_counted > 0) &&
            [_("Chapters not counted"), (row) => number(row.not_counted), "figure"],
        [_("Members"), (row) => number(row.memberships), "figure"],
    ]);
}

function drawGroups({ groups }) {
    return groups?.length > 0 && el("section", { class: "groups" },
        el("h2", {}, _("Interest groups")),
        el("p", {}, _("Their members also belong to a chapter, so they are left out of the figures above,"
          + " of dues and of elections.")),
        table(_("Interest groups"), [
            [_("Interest group"), nameCell], regionColumn(groups),
            [_("Members"), (row) => row.memberships === null ? _("Missing") : number(row.memberships), "figure"],
        ], groups));
}

function drawExpired(day, nameOf) {
    const notes = day.chapters.filter((row) => row.counted_by && row.lapses_waiting > 0).map((row) => fill(
        n_("{name}: the count includes {count} membership that had expired before the count date.",
           "{name}: the count includes {count} memberships that had expired before the count date.",
           row.lapses_waiting),
        { name: row.name || row.chapter, count: number(row.lapses_waiting) }));

    if (day.lapses_unknown?.length > 0) {
        notes.push(fill(_("{names}: it is not known whether the count includes expired memberships."),
                        { names: day.lapses_unknown.map(nameOf).join(", ") }));
    }
    return notes.length > 0 && el("ul", { class: "alarms expired" },
                                  notes.map((note) => el("li", { class: "warning" }, el("p", {}, note))));
}

function drawWithdrawal(day) {
    return el("div", { class: "tools" }, action(_("Withdraw this count date"), async () => {
        if (confirm(_("A withdrawn count date can be declared again only until 7 days before it. The"
          + " first of a month is still counted, without a purpose or rates. Withdraw it?"))) {
            await ask("days.withdraw", { date: day.date });
            location.hash = "#/days";
        }
    }));
}

function drawRatesForm(when, redraw) {
    return el("details", {}, el("summary", {}, _("Change the rates")),
        el("p", {}, _("Rates that you leave empty stay as they are, unless you change the currency."
          + " Chapters will see the former rates too.")),
        form(rateFields(), _("Save the rates"), async (values) => {
            await declare({ date: when, ...values });
            await redraw();
        }));
}

const moneyOf = async (currency) => moneyIn(currency, (await ask("currency", { currency })).decimals);

async function drawFormerRates(day) {
    const describe = async ({ currency, rates, until }) => {
        const money = currency && await moneyOf(currency);
        const before = money && Object.entries(kinds).map(([kind, text]) => `${text} ${money(rates[kind])}`);

        return el("li", {}, fill(_("Headquarters changed the rates on {date}. Former rates: {rates}"),
                                 { date: date(until.slice(0, 10)), rates: before?.join(", ") ?? _("No dues") }));
    };

    return el("ul", { class: "former-rates" }, await Promise.all([...day.former_rates].reverse().map(describe)));
}

const ratesOf = (day) => JSON.stringify([day.currency, day.rates]);

function drawClosing(day, nameOf, redraw) {
    const without = day.missing.length > 0 &&
        fillText(_("The count made by headquarters will be used for: {names}."),
                 { names: day.missing.map(nameOf).join(", ") });

    return el("div", { class: "tools" }, action(_("Close this count date"), async () => {
        if (confirm([_("Once a count date is closed, its figures can never be changed."
          + " Close it?"), without || ""].join("\n"))) {
            if (ratesOf(await ask("days.show", { date: day.date })) !== ratesOf(day)) {
                await redraw();
                throw new Error(_("Someone has just changed the rates, so the count date was not closed."
                  + " Check the new rates."));
            }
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
    const money = await moneyOf(day.currency);
    const counted = day.closed && (page.isHq || day.chapters.some((row) => row.chapter === page.chapter));
    const dues = counted && await ask("dues", { date: day.date,
                                                chapter: page.isHq ? undefined : page.chapter });
    const rated = Object.entries(kinds).filter(([kind]) => day.rates[kind]);
    const countOf = (row, kind) => row.items.find((item) => item.kind === kind)?.count ?? 0;

    return el("section", { class: "dues" },
        el("div", { class: "apart" }, el("h2", {}, _("Dues")),
           dues && el("strong", {}, fill(_("Total: {amount}"), { amount: money(dues.total) }))),
        day.groups?.some((row) => row.chapter === page.chapter) &&
            el("p", {}, _("An interest group owes no dues.")),
        !dues && el("ul", {}, rated.map(([kind, text]) => el("li", {}, text, " ", money(day.rates[kind])))),
        dues && table(_("Dues"), [
            [_("Chapter"), nameCell], regionColumn(dues.rows),
            ...rated.map(([kind, text]) => [
                text, (row) => `${number(countOf(row, kind))} × ${money(day.rates[kind])}`, "figure"]),
            [_("Owes"), (row) => el("strong", {}, money(row.amount)), "figure"],
        ], dues.rows),
        dues && drawRegions(_("Dues by region"), dues.regions, [
            [_("Chapters"), (row) => number(row.chapters), "figure"],
            [_("Owes"), (row) => el("strong", {}, money(row.amount)), "figure"],
        ]),
        rated.some(([kind]) => day.rates[kind] < 0) &&
            el("p", { class: "small" }, _("A negative amount is owed by headquarters to the chapter.")));
}

export async function showDay(main, page, when) {
    const nameOf = await chapterNames();
    const mayChange = page.isHq && !page.readOnly;
    const shown = el("div", {});
    /* The form is outside the part that is redrawn, so that typing is not interrupted. */
    const ratesForm = drawRatesForm(when, () => redraw());
    const redraw = async () => {
        const day = await ask("days.show", { date: when });

        ratesForm.hidden = day.closed;
        ratesForm.querySelector("#field-currency").defaultValue = day.currency ?? "";
        update(shown,
               el("div", { class: "apart" },
                  el("div", {}, el("h1", {}, date(day.date)),
                     el("p", { class: "tools" }, markDay(day), el("span", { class: "detail" }, purposeOf(day)))),
                  day.opened && figures([_("Members"), day.memberships],
                                        [_("Organizations"), day.organizations])),
               drawExpired(day, nameOf),
               mayChange && day.opened && !day.closed && drawClosing(day, nameOf, redraw),
               mayChange && !day.opened && (day.for || !day.date.endsWith("-01")) && drawWithdrawal(day),
               day.closed && drawCertificate(day, page),
               day.currency && await drawDues(day, page).catch(trouble),
               day.former_rates?.length > 0 && await drawFormerRates(day),
               day.opened && [drawTallies(day, nameOf), drawDayRegions(day), drawGroups(day)]);
    };

    await follow(shown, page, redraw);
    replace(main, shown, mayChange && ratesForm);
}
