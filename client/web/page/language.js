/* SPDX-License-Identifier: MPL-2.0 */
/* language.js - texts, numbers and dates in the reader's language.  Code has plain English in
 * _() and n_(); client/po/update finds it there, for the catalogues of chapterctl. */
import { recall, remember } from "./preferences.js";

export const languages = { en: "English", fr: "Français", es: "Español" };

/* The user's choice comes before the browser's languages.  The browser's region is kept, because it
 * decides how dates and numbers are written. */
const chosen = recall("language");
const spoken = Object.hasOwn(languages, chosen) ? [chosen] : Object.keys(languages);

export const locale = navigator.languages.find((name) => spoken.includes(name.split("-")[0])) ?? spoken[0];
export const language = locale.slice(0, 2);

export function chooseLanguage(code) {
    remember("language", code);
    location.reload();
}

/* A catalogue as msgfmt writes it: English -> the forms for one and for many. */
async function readCatalogue(code) {
    const view = new DataView(await (await fetch(`/${code}.mo`)).arrayBuffer());
    const little = view.getUint32(0, true) === 0x950412de;
    const uint = (at) => view.getUint32(at, little);
    const text = (table, i) => new TextDecoder().decode(
        new Uint8Array(view.buffer, uint(table + 8 * i + 4), uint(table + 8 * i)));

    return new Map(Array.from({ length: uint(8) }, (_, i) =>
        [text(uint(12), i).split("\0")[0], text(uint(16), i).split("\0")]));
}

document.documentElement.lang = language;
/* Without its catalogue the page is in English. */
const texts = language === "en" ? new Map() : await readCatalogue(language).catch(() => new Map());
const plurals = new Intl.PluralRules(language);

export function _(text) {
    return texts.get(text)?.[0] ?? text;
}

/* Get a function like _() for another language than the page's. */
export async function translatorInto(code) {
    const catalogue = code === language ? texts : code === "en" ? new Map() : await readCatalogue(code);

    return (text) => catalogue.get(text)?.[0] ?? text;
}

/* The form for that number of things. */
export function n_(one, many, count) {
    return (texts.get(one) ?? [one, many])[plurals.select(count) === "one" ? 0 : 1];
}

/* The browser takes long to make a format: each is made when it is first needed. */
function format(Kind, options) {
    let made = null;

    return () => (made ??= new Kind(locale, options));
}

const numbers = format(Intl.NumberFormat, { maximumFractionDigits: 1 });
const dates = format(Intl.DateTimeFormat, { dateStyle: "medium", timeZone: "UTC" });
const times = format(Intl.DateTimeFormat, { dateStyle: "medium", timeStyle: "short" });
const spans = format(Intl.RelativeTimeFormat, { numeric: "auto" });
const regions = format(Intl.DisplayNames, { type: "region", fallback: "code" });

export const number = (value) => numbers().format(value);

/* "2026-12-31" as a person writes it; anything else as it is. */
export function date(text) {
    return /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text))
        ? dates().format(new Date(text)) : text;
}

export function time(text) {
    const value = new Date(text);

    return Number.isNaN(value.getTime()) ? text : times().format(value);
}

/* "5 minutes ago".  Both times are the daemon's: the reader's clock may be wrong. */
export function ago(then, now) {
    const seconds = (Date.parse(now) - Date.parse(then)) / 1000;
    const [unit, length] = [["day", 86400], ["hour", 3600], ["minute", 60]]
        .find(([, least]) => seconds >= least) ?? [];

    return unit === undefined ? _("just now") : spans().format(-Math.floor(seconds / length), unit);
}

/* The same for an age in seconds. */
export const age = (seconds) => ago(new Date(0).toISOString(), new Date(seconds * 1000).toISOString());

/* "61 kB", "13.2 MB" */
export function bytes(count) {
    const [unit, value] = count < 1e6 ? ["kilobyte", Math.ceil(count / 1e3)] : ["megabyte", count / 1e6];

    return value.toLocaleString(locale, { style: "unit", unit, maximumFractionDigits: 1 });
}

/* "A, B and C" */
export const listOf = (names) => new Intl.ListFormat(locale).format(names);

/* amount: in the currency's smallest unit.  Browsers differ from ISO 4217 in how many decimals
 * that is, so the server says it. */
export function moneyIn(currency, decimals) {
    const amounts = new Intl.NumberFormat(locale, { style: "currency", currency,
        minimumFractionDigits: decimals, maximumFractionDigits: decimals });

    return (amount) => amounts.format(`${amount}e-${decimals}`);
}

export function country(code) {
    return /^[A-Z]{2}$/.test(code) ? regions().of(code) : code;
}

/* [code, name] of every country, by name.  The browser knows them: of all codes those are left
 * out that are no place, or an old name of another one. */
export function countries() {
    const letters = [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"];
    const none = new Set(["AC", "CP", "CQ", "DG", "EA", "EU", "EZ", "IC", "QO", "TA", "UN", "XA",
                          "XB", "ZZ"]);

    return letters.flatMap((a) => letters.map((b) => a + b))
        .filter((code) => !none.has(code) && country(code) !== code &&
                          new Intl.Locale(`und-${code}`).region === code)
        .map((code) => [code, country(code)])
        .sort((a, b) => a[1].localeCompare(b[1], locale));
}
