/* SPDX-License-Identifier: MPL-2.0 */
/* columns.js - Show how a file's columns, countries, dates and characters are read, and let the
 * user correct that. */
import { className } from "./classes.js";
import { el, fill } from "./dom.js";
import { fieldName, fieldValue, statuses, withoutLinkFields } from "./fields.js";
import { _, countries, country, n_, number } from "./language.js";
import { table } from "./table.js";

const standard = (...fields) => Object.fromEntries(fields.map((field) => [field, fieldName(field)]));

/* What a column can hold, in groups.  The keys are those of the importer's table (headers.h). */
const groups = [
    [_("No standard field"), { own: _("Keep as a custom field"), nothing: _("Do not import") }],
    [_("Name"), { name: _("Full name"), first_name: _("First name"), middle_name: _("Middle name"),
                  last_name: _("Last name"), second_last_name: _("Second last name"),
                  organization_name: _("Organization name"), birth_name: _("Name at birth"),
                  nickname: _("Nickname") }],
    [_("Contact details"), { ...standard("email", "phone", "city", "country", "language"),
                             country_guess: _("Country (estimated)") }],
    [_("Membership"), { ...standard("external_id", "kind", "status", "joined", "expires"),
                        term_start: _("Start of the current term"), year: _("Membership year"),
                        left_on: _("Date of resignation"), enrolled: _("Is a member (yes or no)"),
                        paid: _("Has paid"), paid_on: _("Payment date"), paused: _("Is suspended (yes or no)"),
                        gone: _("Has resigned (yes or no)"), category: _("Category"), chapter: _("Chapter") }],
    [_("Mailings"), { ...standard("mail"), opt_in: _("Subscribed (yes or no)"), opt_out: _("Unsubscribed (yes or no)"),
                      unsubscribed: _("Unsubscribed, if filled in"), cleaned: _("E-mail bounces, if filled in") }],
    [_("Other details"), { ...standard("notes"), birth_date: _("Date of birth"), recorded: _("Date of the entry"),
                   row_number: _("Row number"), id: _("ID assigned by chapterd") }],
];

export const meanings = new Map(groups.flatMap(([, choices]) => Object.entries(choices)));

const encodings = ["UTF-8", "UTF-16", "Windows-1252", "Windows-1250", "Windows-1251", "Windows-1253",
                   "Windows-1254", "Windows-1255", "Windows-1256", "Windows-1257", "ISO-8859-15",
                   "IBM850", "IBM852", "Macintosh", "GB18030", "Big5", "Shift_JIS", "EUC-JP", "EUC-KR",
                   "Windows-874", "Windows-1258"];

const drawOptions = (options, chosen) =>
    options.map(([value, text]) => el("option", { value, selected: value === chosen }, text));
const drawSelect = (id, label, options, choose) =>
    el("select", { id, "aria-label": label, onchange: (event) => choose(event.target.value) }, options);

/* Write a line of the import's map, which has no line breaks and reads \uXXXX as an escape. */
export const mapLine = (left, name) => `${left} = ${name.replaceAll("\\", "\\u005c").replace(/[\r\n]+/g, " ")}`;

export const drawRowCount = (rows) => el("span", { class: "small" }, " ",
                                         fill(n_("({count} row)", "({count} rows)", rows), { count: number(rows) }));

/* Dates are spelled out, so that a swapped day and month can be seen. */
function storedText({ field }, stored) {
    if (stored === "") {
        return _("no effect");
    }
    /* The importer lists a value's effects as "status=left, mail=no". */
    const effects = stored.replace("mail=no", _("Unsubscribed")).replace(
        field === "status" ? /^(\w+)/ : /\bstatus=(\w+)/, (all, word) => Object.hasOwn(statuses, word) ? statuses[word] : all)
        .replace(/member_class=(.*)$/, (all, code) => className(code)).replace(/applies_to=none$/, _("No chapter")).replace("applies_to=", "")
        .replace(/\bkind=(\w+)/, (all, kind) => fieldValue("kind", kind));

    return effects === stored ? fieldValue(field, stored) : effects;
}

function drawExamples(column) {
    const drawOne = (file, stored, rows) => el("li", {}, el("bdi", {}, file),
        stored !== null && storedText(column, stored) !== file && [" → ", el("bdi", {}, storedText(column, stored))],
        rows !== null && drawRowCount(rows));

    return el("ul", { class: "examples" },
              column.examples.map(({ file, stored, rows }) => drawOne(file || _("(empty)"), stored, rows)),
              column.other_rows > 0 && drawOne(_("other values"), column.other_stored, column.other_rows));
}

/* The map names the columns of the classes and of the chapters in lines of their own. */
function drawMeaning(list, picture, { name, holds, at, read }) {
    const roles = [["member_class", _("Class"), picture.class_column], ["applies_to", _("Chapters applied to"), picture.chapter_column]]
        .filter(([, , column]) => column !== undefined);
    const role = roles.find(([, , column]) => column === at)?.[0];
    const options = groups.map(([label, choices]) => el("optgroup", { label },
        drawOptions([...Object.entries(choices), ..."status" in choices ? roles : []], role ?? holds)));
    const choose = (chosen) => list.choose({
        map: picture.map.filter((line) => line !== mapLine(holds, name)),
        answers: [...role ? [mapLine(role, "none")] : [], mapLine(chosen, name)] }, `#column-${at}`);

    return el("div", {},
        drawSelect(`column-${at}`, name, [!meanings.has(holds) && drawOptions([[holds, fieldName(holds)]], holds), options], choose),
        read?.fill_only && el("p", { class: "hint" }, _("Only fills in an empty field.")));
}

function drawFormat(list, picture) {
    const { dates = "", encoding = picture.encoding } = list.choices;
    const found = encodings.includes(encoding) ? encodings : [encoding, ...encodings];
    const orders = [["", _("Detect from the file")], ["dmy", _("Day first: 25/12/2020")],
                    ["mdy", _("Month first: 12/25/2020")]];
    const drawChoice = (name, label, options, chosen) => el("label", {}, label,
        drawSelect(name, label, drawOptions(options, chosen), (value) => list.choose({ [name]: value }, `#${name}`)));

    return el("div", { class: "tools format" },
        picture.sheet && el("label", {}, _("Sheet"), el("input", { id: "sheet", value: picture.sheet,
            onchange: (event) => list.answer(mapLine("sheet", event.target.value), "#sheet") })),
        drawChoice("dates", _("Dates"), orders, dates),
        encoding !== undefined && !/\.(xlsx|xlsm|ods)$/i.test(list.draft.name) &&
            drawChoice("encoding", _("Character encoding"), found.map((name) => [name, name]), encoding));
}

export function drawColumns(list, picture) {
    const shown = withoutLinkFields((picture.columns ?? []).map(({ name }) => name === fieldName("applies_to") ? "applies_to" : name));
    const isStamp = (name) => name === "updated" && picture.columns.some(({ holds }) => holds === "id"); /* of an export */
    const columns = (picture.columns ?? []).map((column, at) => ({ ...column, at, read: picture.preview?.columns[at] }))
        .filter(({ name }) => name !== "" && !isStamp(name) && (name === fieldName("applies_to") || shown.includes(name)));

    return columns.length > 0 && el("section", { class: "columns" },
        el("h2", { id: "columns", tabindex: "-1" }, _("How the file is read")), drawFormat(list, picture),
        table(_("Columns"), [
            [_("Column"), ({ name }) => el("bdi", {}, name)],
            [_("Import as"), (column) => drawMeaning(list, picture, column)],
            [_("Examples"), ({ read, example }) => read ? drawExamples(read) : el("bdi", {}, example ?? "")],
        ], columns, { download: false }));
}

/* The list of all countries is long, so a choice gets it only when the user comes to it. */
function drawCountry(list, { name, code, at }) {
    const id = `country-${at}`;
    const select = drawSelect(id, name, drawOptions([[code, code ? country(code) : _("Not recognized")]], code),
                              (chosen) => list.answer(mapLine(chosen, name), `#${id}`));
    const offerAll = () => select.length === 1 && select.append(...drawOptions(countries(), null));

    select.addEventListener("focus", offerAll);
    select.addEventListener("pointerdown", offerAll);
    return select;
}

export function drawCountries(list, picture) {
    const spellings = Object.entries(picture.countries ?? {}).map(([name, code], at) => ({ name, code, at }));

    return spellings.length > 0 && el("details", {
        class: "spellings",
        open: list.draft.showsCountries ?? spellings.some(({ code }) => code === ""),
        ontoggle: (event) => { list.draft.showsCountries = event.target.open; },
    }, el("summary", {}, _("Countries")), table(_("Countries"), [
        [_("In the file"), ({ name }) => el("bdi", {}, name)],
        [_("Import as"), (spelling) => drawCountry(list, spelling)],
    ], spellings, { download: false }));
}
