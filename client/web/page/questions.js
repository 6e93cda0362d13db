/* SPDX-License-Identifier: MPL-2.0 */
/* questions.js - Show an import's questions, and the answers given so far.
 *
 * The server supplies each question's text, samples and choices.  Every answer is a line of the
 * import's map, and import.js sends the list again with that line. */
import { drawRowCount, meanings } from "./columns.js";
import { busy, button, el, fillText } from "./dom.js";
import { kinds, statuses } from "./fields.js";
import { _, country } from "./language.js";

const BUTTONS_MAX = 4; /* more choices become a list */
const NO_CLASS = "none";

const capitalized = (text) => text.replace(/^\p{Ll}/u, (letter) => letter.toUpperCase());
const className = (name) => name === NO_CLASS ? _("No class") : name;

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
    const lines = () => [
        ...values.map((value, at) => boxes[at].checked ? value.if_member : value.if_not),
        ...classes?.chosen || selects.some((select) => select && select.value !== NO_CLASS)
            ? [...values.flatMap(({ word }, at) => selects[at] ? `class ${selects[at].value} = ${word}` : []),
               `member_class = ${classes.column}`] : [],
    ];

    return [
        [classes && el("p", { class: "hint" }, _("If a value stands for one of headquarters' classes, choose it too.")),
         values.map(({ value, rows }, at) => el("div", { class: "category" },
             el("label", { class: "choice" }, boxes[at],
                el("span", {}, el("bdi", {}, value || _("(empty)")), drawRowCount(rows))), selects[at]))],
        button(_("The ticked values are members"), (event) =>
            busy(event.currentTarget, () => list.choose({ answers: [...list.choices.answers, ...lines()] }))),
    ];
}

/* Offer many choices as one list.  Choosing is not yet answering, since arrow keys change a list. */
function drawList(id, choices, answer) {
    const select = el("select", { "aria-labelledby": id, onchange: () => { confirm.disabled = false; } },
                      el("option", { value: "", selected: true, disabled: true }, _("Choose an answer")),
                      choices.map(({ label }, at) => el("option", { value: String(at) }, capitalized(label))));
    const confirm = button(_("Use this answer"), (event) => answer(choices[Number(select.value)], event));

    confirm.disabled = true;
    return [select, confirm];
}

function drawQuestion(list, { text, samples, choices, values, classes, blocking }, at) {
    const id = `question-${at}`;
    const saysMore = samples.length > 1 || samples.some((sample) => !text.includes(sample));
    const answer = (choice, event) => {
        list.draft.labels.set(choice.answer, capitalized(choice.label));
        return busy(event.currentTarget, () => list.answer(choice.answer));
    };
    const offered = values ? choices.slice(-1) : choices;
    const [boxes, confirm] = values ? drawValues(list, values, classes) : [];

    return el("div", { class: "card question", role: "group", "aria-labelledby": id },
              el("p", { id }, capitalized(text)),
              saysMore && el("ul", { class: "samples", "aria-label": _("For example") },
                  samples.map((sample) => el("li", {}, el("bdi", {}, sample)))),
              boxes,
              !blocking && el("p", { class: "hint" }, _("Some rows are left out unless you answer.")),
              el("div", { class: "tools" }, confirm, offered.length > BUTTONS_MAX ? drawList(id, offered, answer)
                  : offered.map((choice) => button(capitalized(choice.label), (event) => answer(choice, event)))));
}

export function drawQuestions(list, picture) {
    return (picture.questions ?? []).map((question, at) => drawQuestion(list, question, at));
}

const valueMeanings = { yes: _("Yes"), no: _("No"), no_mail: _("Unsubscribed"), empty: _("no effect"),
                        member_class: _("Class") };
const settings = { dates: _("Dates"), calendar: _("Calendar"), names: _("Names with a comma"), sheet: _("Sheet"),
                   encoding: _("Character encoding"), header_row: _("Row with the headings"),
                   hidden_rows: _("Hidden rows"), hidden_columns: _("Hidden columns"),
                   struck_rows: _("Struck-out rows") };
const settingValues = new Map(Object.entries({
    dmy: _("Day first: 25/12/2020"), mdy: _("Month first: 12/25/2020"), ymd: _("Year first: 2020/12/25"),
    last_first: _("The last name comes first"), as_written: _("Keep as written"), none: _("None"),
    skip: _("Do not import"), import: _("Import"), left: statuses.left }));

/* Put a line of the map into words.  A remembered line has no label from this visit. */
function describe(list, line) {
    const [, left = "", text] = line.match(/^((?:class )?\S+?) ?= ?(.*)$/s) ?? [];

    if (left === "member_class" && text === NO_CLASS) {
        return _("No column has the class");
    }
    const meaning = left.startsWith("class ") ? className(left.slice("class ".length))
        : meanings.get(left) ?? statuses[left] ?? kinds[left] ?? (/^[A-Z]{2}$/.test(left) && country(left));

    if (meaning || (left in valueMeanings && !list.draft.labels.has(line))) {
        return `\u2068${text}\u2069 → ${meaning || valueMeanings[left]}`;
    }
    return list.draft.labels.get(line) ?? (left in settings
        ? `${settings[left]} → \u2068${settingValues.get(text) ?? capitalized(text)}\u2069`
        : _("Import the file despite a warning"));
}

/* List the map in use, including remembered lines.  Removing a line asks its question again. */
export function drawAnswers(list, picture) {
    const lines = picture.map ?? [...list.choices.map ?? [], ...list.choices.answers];
    const drawAnswer = (line) => el("li", {}, el("span", {}, describe(list, line)), el("button", {
        type: "button", class: "quiet",
        "aria-label": fillText(_("Reset: {answer}"), { answer: describe(list, line) }),
        onclick: () => list.choose({ map: lines.filter((other) => other !== line), answers: [] }),
    }, _("Reset")));

    return lines.length > 0 && el("section", {}, el("h2", {}, _("Your answers")),
        el("p", { class: "hint" }, _("When you import the file, these answers are remembered for the next file with"
          + " the same columns.")),
        el("ul", { class: "card answers" }, lines.map(drawAnswer)));
}
