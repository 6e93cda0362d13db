/* SPDX-License-Identifier: MPL-2.0 */
/* questions.js - Show an import's questions, and the answers given so far.
 *
 * The server supplies each question's text, samples and choices.  Every answer is a line of the
 * import's map, and import.js sends the list again with that line. */
import { className } from "./classes.js";
import { drawRowCount, mapLine, meanings } from "./columns.js";
import { busy, button, el, fillText } from "./dom.js";
import { kinds, statuses } from "./fields.js";
import { BOX_ANSWERS } from "./draft.js";
import { _, countries, country } from "./language.js";

const BUTTONS_MAX = 4; /* more choices become a list */
const WORDS_MAX = 20; /* further countries are asked about after these */
const NO_CLASS = "none";
/* Each of these questions is about one word of a column, which is its sample. */
const ABOUT_A_WORD = ["unknown-chapter", "unknown-class", "unknown-value", "which-country", "unknown-country"];

const capitalized = (text) => text.replace(/^\p{Ll}/u, (letter) => letter.toUpperCase());
const labelOf = (code, { label }) => code === "unknown-class" ? label : capitalized(label);

/* Add a question for each country that is not recognized.  The importer asks none, since it would have
 * too many choices for a terminal.  Leave out the question that import_cells.js asks with a box. */
export function questionsOf({ questions = [], countries: spellings = {}, columns }) {
    const column = columns?.find(({ holds }) => holds === "country")?.name;
    const isAsked = (name) => questions.some(({ code, samples }) => code === "which-country" && samples[0] === name);
    const unknown = Object.keys(spellings).filter((name) => spellings[name] === "" && !isAsked(name));

    return [...questions.filter(({ code }) => code !== "changes-wait"), ...unknown.slice(0, WORDS_MAX).map((name) => ({
        code: "unknown-country", column, samples: [name],
        choices: countries().map(([code, label]) => ({ label, answer: mapLine(code, name) })) }))];
}

function drawClass({ names }, value) {
    const drawOption = (name) => el("option", { value: name, selected: name === value.class }, className(name));

    return el("select", { "aria-label": fillText(_("Class of {value}"), { value: value.value }), disabled: !value.member },
              [NO_CLASS, ...names].map(drawOption));
}

/* Let the user tick the categories that are members, and give them classes if there are any.  Each
 * choice is a line of the map.  If no value gets a class, the column is not that of the classes. */
function drawValues(list, values, classes) {
    const selects = values.map((value) => classes && value.word !== undefined && drawClass(classes, value));
    const boxes = values.map(({ member }, at) => el("input", { type: "checkbox", checked: member,
        onchange: (event) => selects[at] && selects[at].toggleAttribute("disabled", !event.target.checked) }));
    const kindSelects = values.map(({ value, open }) => open && value !== "" && el("select",
        { "aria-label": fillText(_("Type of {value}"), { value }) },
        Object.entries(kinds).map(([kind, label]) => el("option", { value: kind }, label))));
    const lines = () => [
        ...values.flatMap((value, at) => kindSelects[at] && kindSelects[at].value !== "individual"
            ? value.if_member.replace("active", kindSelects[at].value) : []),
        ...values.map((value, at) => boxes[at].checked ? value.if_member : value.if_not),
        ...classes?.chosen || selects.some((select) => select && select.value !== NO_CLASS)
            ? [...values.flatMap(({ word }, at) => selects[at] ? `class ${selects[at].value} = ${word}` : []),
               `member_class = ${classes.column}`] : [],
    ];

    return [
        [classes && el("p", { class: "hint" }, _("If a value stands for one of headquarters' classes, choose it too.")),
         values.map(({ value, rows }, at) => el("div", { class: "category" },
             el("label", { class: "choice" }, boxes[at],
                el("span", {}, el("bdi", {}, value || _("(empty)")), drawRowCount(rows))), selects[at], kindSelects[at]))],
        button(_("The ticked values are members"), (event) =>
            busy(event.currentTarget, () => list.choose({ answers: [...list.choices.answers, ...lines()] }))),
    ];
}

function answerWith(list, chosen, event) {
    chosen.forEach(({ answer, label }) => list.draft.labels.set(answer, capitalized(label)));
    return busy(event.currentTarget,
                () => list.choose({ answers: [...list.choices.answers, ...chosen.map(({ answer }) => answer)] }));
}

/* Return a list for each question, and then one button.  Choosing is not yet answering, since arrow keys
 * change a list. */
function drawLists(list, questions, namingOf) {
    const selects = questions.map(({ code, choices }, at) => el("select",
        { ...namingOf(at), onchange: () => { confirm.disabled = false; } },
        el("option", { value: "", selected: true, disabled: true }, _("Choose an answer")),
        choices.map((choice, value) => el("option", { value: String(value) }, labelOf(code, choice)))));
    const confirm = button(questions.length > 1 ? _("Use these answers") : _("Use this answer"), (event) =>
        answerWith(list, questions.flatMap(({ choices }, at) => choices[selects[at].value] ?? []), event));

    confirm.disabled = true;
    return [...selects, confirm];
}

const drawCard = (id, text, blocking, content, tools) =>
    el("div", { class: "card question", role: "group", "aria-labelledby": id }, el("p", { id }, text), content,
       !blocking && el("p", { class: "hint" }, _("Some rows are left out unless you answer.")),
       el("div", { class: "tools" }, tools));

function drawQuestion(list, question, id) {
    const { code, text, samples, choices, values, classes, blocking, waits } = question;
    const saysMore = samples.length > 1 || samples.some((sample) => !text.includes(sample));
    const offered = values ? choices.slice(-1) : choices;
    const [boxes, confirm] = values ? drawValues(list, values, classes) : [];

    return drawCard(id, capitalized(text), blocking || (waits && !values),
        [saysMore && el("ul", { class: "samples", "aria-label": _("For example") },
                        samples.map((sample) => el("li", {}, el("bdi", {}, sample)))), boxes],
        [confirm, offered.length > BUTTONS_MAX ? drawLists(list, [question], () => ({ "aria-labelledby": id }))
            : offered.map((choice) => button(labelOf(code, choice), (event) => answerWith(list, [choice], event)))]);
}

/* Ask about several words of one column at once. */
function drawWords(list, questions, id) {
    const [{ code, column }] = questions;
    const words = questions.map(({ samples }) => samples[0] ?? _("(empty)"));
    const controls = drawLists(list, questions, (at) => ({ "aria-label": words[at] }));
    const text = code === "unknown-class" ? _("Which class does each value in the column \"{column}\" stand for?")
                                          : _("What does each value in the column \"{column}\" mean?");

    return drawCard(id, fillText(text, { column }), questions.some(({ blocking }) => blocking),
                    words.map((word, at) => el("div", { class: "category" }, el("bdi", {}, word), controls[at])),
                    controls.at(-1));
}

export function drawQuestions(list, picture) {
    const groups = new Map();

    for (const question of questionsOf(picture)) {
        const { code, column } = question;
        const key = ABOUT_A_WORD.includes(code) ? `${code === "unknown-class"} ${column}` : question;

        groups.set(key, [...groups.get(key) ?? [], question]);
    }
    return [...groups.values()].map((group, at) => group.length === 1 && group[0].text
        ? drawQuestion(list, group[0], `question-${at}`) : drawWords(list, group, `question-${at}`));
}

const valueMeanings = { yes: _("Yes"), no: _("No"), no_mail: _("Unsubscribed"), empty: _("no effect"),
                        pays: _("Has to pay"), exempt: _("Counts without paying"),
                        no_payments: _("Does not say who has paid"),
                        member_class: _("Class"), applies_to: _("Chapters applied to") };
const settings = { dates: _("Dates"), calendar: _("Calendar"), names: _("Names with a comma"), sheet: _("Sheet"),
                   encoding: _("Character encoding"), header_row: _("Row with the headings"),
                   hidden_rows: _("Hidden rows"), hidden_columns: _("Hidden columns"),
                   struck_rows: _("Struck-out rows"), paid_until: _("Paid until") };
const settingValues = new Map(Object.entries({
    dmy: _("Day first: 25/12/2020"), mdy: _("Month first: 12/25/2020"), ymd: _("Year first: 2020/12/25"),
    last_first: _("The last name comes first"), as_written: _("Keep as written"), none: _("None"),
    skip: _("Do not import"), import: _("Import"), left: statuses.left }));

/* A line names a long cell, or a whole row, by a key that means nothing to a reader. */
const withoutKey = (text) => text.replace(/\.\.\.#[\da-f]+$/, "…").replace(/^…$/, _("One row of the list"));

/* Put a line of the map into words.  A remembered line has no label from this visit. */
function describe(list, line) {
    const [, left = "", text] = line.match(/^((?:class |chapter (?!=))?\S+?) ?= ?(.*)$/s) ?? [];

    if (["member_class", "applies_to"].includes(left) && text === NO_CLASS) {
        return left === "applies_to" ? _("No column has the chapters") : _("No column has the class");
    }
    if (left === "has_paid" && !list.draft.labels.has(line)) {
        const [, owed, column] = text.match(/^(no )?entry in (.*)$/s) ?? [];

        return column === undefined ? text === "all" ? _("Everyone in the list has paid") : _("Only those without an end date get one from this list")
            : fillText(owed ? _("An amount in \"{column}\" is still owed") : _("An entry in \"{column}\" means paid"), { column });
    }
    if (text?.startsWith("rows with only a name #")) {
        return left === "empty" ? _("Rows with only a name are headings") : _("Rows with only a name are members");
    }
    const meaning = left.startsWith("chapter ") ? left.slice("chapter ".length).replace(/^none$/, _("No chapter"))
        : left.startsWith("class ") ? className(left.slice("class ".length))
        : meanings.get(left) ?? statuses[left] ?? kinds[left] ?? (/^[A-Z]{2}$/.test(left) && country(left));

    if (meaning || (left in valueMeanings && !list.draft.labels.has(line))) {
        return `\u2068${withoutKey(text)}\u2069 → ${meaning || valueMeanings[left]}`;
    }
    return list.draft.labels.get(line) ?? (left in settings
        ? `${settings[left]} → \u2068${settingValues.get(text) ?? capitalized(text)}\u2069`
        : _("Import the file despite a warning"));
}

/* List the map in use, including remembered lines.  Removing a line asks its question again. */
export function drawAnswers(list, picture) {
    const lines = (picture.map ?? [...list.choices.map ?? [], ...list.choices.answers])
        .filter((line) => !Object.values(BOX_ANSWERS).includes(line));
    const drawAnswer = (line) => el("li", {}, el("span", {}, describe(list, line)), el("button", {
        type: "button", class: "quiet",
        "aria-label": fillText(_("Reset: {answer}"), { answer: describe(list, line) }),
        onclick: () => list.choose({ map: lines.filter((other) => other !== line), answers: [] }),
    }, _("Reset")));

    return lines.length > 0 && el("section", {}, el("h2", {}, _("Your answers")),
        el("ul", { class: "card answers" }, lines.map(drawAnswer)));
}
