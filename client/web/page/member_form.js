/* SPDX-License-Identifier: MPL-2.0 */
/* member_form.js - Show the form that adds or edits a member.  member_draft.js saves it. */
import { fetchClasses } from "./classes.js";
import { undoButton } from "./bulk.js";
import { openDialog } from "./dialog.js";
import { busy, button, el, fill, replace } from "./dom.js";
import { fieldName, fieldsOf, hasDied, isLinked, isTagsField, LIFE, LINK_NOTE, splitTags, statuses, textOf, withoutLinkFields } from "./fields.js";
import { field, FieldError, markField, unmarkFields } from "./forms.js";
import { _, n_, number } from "./language.js";
import { LifeControl } from "./life_control.js";
import { chapterChoices, sharingHint } from "./member_applications.js";
import { Control } from "./member_controls.js";
import { Draft, MemberGone } from "./member_draft.js";
import { editableFields, groupsOf, isOwnField, isPlainField } from "./member_fields.js";
import { describeAbsence, fetchReport, isRestorable, lookUp } from "./member_record.js";
import { action, say, technicalDetails, trouble } from "./message.js";
import { drawMirrorNote, isMirrored, LISTED, markListed } from "./mirror.js";
import { go, guardLeaving } from "./navigation.js";
import { backLink, heading } from "./pieces.js";
import { ask, chapterNames } from "./server.js";
import { lastTableAddress } from "./table_state.js";
import { drawConsequences, warnings } from "./written.js";

const TAGS_OFFERED = 12;

const proposedEnd = async () => (await ask("members.year")).proposed ?? "";

async function newMember() {
    const today = new Date().toLocaleDateString("sv"); /* 2026-12-31 */

    return { kind: "individual", status: "active", joined: today, expires: await proposedEnd() };
}

function addControl(draft, name, value, special) {
    const id = isOwnField(name) ? `field-own-${draft.controls.size}` : `field-${name}`;

    draft.controls.set(name, new Control(name, id, value, special));
    return draft.controls.get(name);
}

/* Ask for the name of a new field, and put its control before the button. */
async function addField(draft, place) {
    const isSame = (a, b) => a.localeCompare(b, undefined, { sensitivity: "base" }) === 0;
    const answer = await openDialog({
        title: _("Add a field"),
        content: field("new-field", _("Name of the field"), {
            required: true, hint: _("Once a member has a value in it, the field is offered for all members.") }),
        confirm: _("Add the field"),
        run: ({ "new-field": name }) => name ?? Promise.reject(new FieldError("new-field", _("Enter a name."))),
    });

    if (answer !== null) {
        const name = answer.result;
        const control = [...draft.controls.values()].find(({ field: other }) =>
            isSame(other, name) || isSame(fieldName(other), name));

        if (control === undefined) {
            place.before(addControl(draft, name, "").element);
        }
        (control ?? draft.controls.get(name)).input.focus();
    }
}

/* Offer the chapter's tags, so that they are always spelled in the same way. */
function drawTagChoices(control, tags) {
    const has = (tag) => splitTags(control.value).some((other) => other.toLowerCase() === tag.toLowerCase());
    const offered = tags.filter(({ tag }) => !has(tag)).slice(0, TAGS_OFFERED);
    const add = (tag) => {
        control.input.value = [...splitTags(control.value), ...has(tag) ? [] : [tag]].join(", ");
    };

    return offered.length > 0 && el("div", { class: "tag-choices", role: "group", "aria-label": _("Add a tag") },
        offered.map(({ tag }) => button(el("bdi", {}, tag), () => add(tag))));
}

/* Put the box "For life" below the end date.  Where headquarters gives that date, it can only be cleared. */
async function addLifeBox(draft, values) {
    const dates = draft.controls.get("expires");
    const stored = textOf(values, LIFE);
    const place = el("div", {});

    if (values[LISTED]?.has("expires") || (dates.input.disabled && stored === "")) {
        return;
    }
    const box = dates.input.disabled ? new LifeControl(stored, null, "")
        : new LifeControl(values.expires ? "" : stored, dates, stored === "" ? "" : await proposedEnd());

    draft.controls.set(LIFE, box);
    dates.element.replaceWith(place);
    place.append(dates.element, box.element);
    draft.controls.get("member_class")?.element.addEventListener("change", ({ target }) => box.followClass(target.value));
}

function drawGroups(draft, values, facets, classes, page, chapters) {
    const used = withoutLinkFields(facets.fields.map(({ field: name }) => name));
    const tags = [...fieldsOf(values), ...used].find(isTagsField) ?? "tags";
    const fields = new Set([...editableFields(classes), tags, ...fieldsOf(values), ...[...used, ...values[LISTED]?.keys() ?? []].filter(isOwnField)]);
    const adder = el("div", { class: "add-field" }, button(_("Add a field"), () => addField(draft, adder)));
    const drawField = (name) => {
        const control = addControl(draft, name, textOf(values, name), name === "status" && hasDied(values)
            ? { options: Object.entries(statuses), hint: _("This member has died. Another status takes the death back.") } : null);

        if (values[LISTED]?.has(name)) {
            return control.restrictTo(values[LISTED].get(name));
        }
        if (!page.isHq && isLinked(values) &&
            ["kind", classes.length > 0 && "member_class", values[LINK_NOTE] && "expires"].includes(name)) {
            return control.restrictTo(null);
        }
        return name === tags ? el("div", {}, control.element, drawTagChoices(control, facets.tags)) : control.element;
    };

    const isCustom = (name) => name in values && !values.hq_version;
    const isConsent = (name) => facets.fields.some((other) => other.field === name && other.consent);
    const groups = groupsOf([...fields].filter((name) => !isConsent(name) && !(name === "deceased" && hasDied(values)) &&
                                                        (isCustom(name) || isPlainField(name, page))));

    return groups.map(({ key, title, fields: names }) => el("section", { class: `card ${key}` },
        el("h2", {}, title),
        key === "own" && el("p", { class: "hint" }, _("These fields do not unsubscribe a member, and change neither the class nor the chapter.")),
        el("div", { class: "controls" }, names.map(drawField), key === "own" && adder,
            key === "membership" && chapters.length > 1 && addControl(draft, "applies_to", "", { options: chapters, hint: sharingHint }).element)));
}

function showMistakes(problems, mistakes) {
    mistakes.forEach(([control, text]) => markField(control.input, text));
    replace(problems, el("p", { class: "field-error" }, fill(
        n_("Nothing was saved. Correct the marked field.", "Nothing was saved. Correct the {count} marked fields.",
           mistakes.length), { count: number(mistakes.length) })));
}

/* The usual advice, to reload and check, would lose what was typed. */
const drawUnanswered = (error, uncertain) => el("div", { class: "trouble", role: "alert" },
    el("p", {}, el("strong", {}, uncertain ? _("The server did not answer, so your changes may not be saved.")
                                           : _("The server did not answer, so your changes were not saved."))),
    el("p", {}, _("They are still in the form. Keep this page open and try again. Nothing will be saved twice.")),
    technicalDetails(error.details));

/* Explain that the member is gone.  The form keeps what was typed. */
async function drawGone(form, id) {
    const [report, nameOf] = await Promise.all([fetchReport(id), chapterNames()]);
    const restore = async () => {
        await ask("members.restore", { id });
        form.requestSubmit();
    };

    return el("div", { class: "trouble", role: "alert" },
              el("p", {}, el("strong", {}, describeAbsence(report, nameOf))),
              el("p", {}, _("Your changes were not saved. They are still in the form.")),
              report?.state === "removed" && await isRestorable(id) && action(_("Restore and save"), restore));
}

/* Leave the form so that Back does not return to it, and does not show the same page twice. */
function leaveFor(address) {
    const { navigation } = window; /* not every browser has it */

    if (navigation?.entries()[navigation.currentEntry.index - 1]?.url?.endsWith(address)) {
        history.back();
    } else {
        go(address, { replace: true });
    }
}

/* Draw the page again after an undo, unless it is a form, which would lose what was typed. */
const refresh = () => document.querySelector("main .member-form") || go(location.hash, { replace: true });

export async function showForm(main, page, id) {
    const adding = id === undefined;

    if (adding && await isMirrored()) {
        if (!page.signal.aborted) {
            go("#/members", { replace: true }); /* that page says why */
        }
        return;
    }
    const [values, facets] = await Promise.all([
        adding ? newMember() : lookUp(id).then(({ member, link_note: note }) => member && { ...member, [LINK_NOTE]: note }),
        ask("members.facets", { chapter: page.chapter })]);

    if (!adding && values?.chapter !== page.chapter) {
        if (!page.signal.aborted) {
            go(`#/member/${id}`, { replace: true }); /* that page says why */
        }
        return;
    }
    await markListed(adding ? [] : [values]);
    const draft = new Draft(adding ? null : values);
    const back = adding ? lastTableAddress() : `#/member/${id}`;
    const problems = el("div", { class: "problems" });
    const done = el("button", { class: "main" }, adding ? _("Add member") : _("Save"));
    const groups = drawGroups(draft, values, facets, await fetchClasses(), page, adding && page.isHq ? await chapterChoices() : []);
    let saved = false;

    await addLifeBox(draft, values);
    const hasInput = () => !saved && [...draft.controls.values()].some(
        (control) => control.incomplete || control.value !== textOf(values, control.field));

    const save = async () => {
        const mistakes = await draft.mistakes();

        if (mistakes.length > 0) {
            showMistakes(problems, mistakes);
            return;
        }
        const result = await draft.save();

        if (result === null) {
            return;
        }
        saved = true;
        if (!page.signal.aborted) {
            leaveFor(`#/member/${draft.id}`);
        }
        say(fill(adding ? _("{name} was added.") : _("{name} was saved."), { name: draft.controls.get("name").value }),
            result.undo && undoButton(result.undo, refresh), ...drawConsequences(result));
    };
    const showFailure = async (error) => {
        if (page.signal.aborted) {
            say(trouble(error));
        } else if (draft.controls.has(error.field)) {
            showMistakes(problems, [[draft.controls.get(error.field), error.message]]);
        } else if (error.isOutage || error.isUncertain) {
            replace(problems, drawUnanswered(error, draft.isUncertain));
        } else {
            replace(problems, error instanceof MemberGone ? await drawGone(form, draft.id).catch(trouble) : trouble(error));
        }
    };
    /* What is typed while a save is under way would not be part of it. */
    const lock = (locked) => groups.forEach((group) => { group.inert = locked; });
    const onsubmit = async (event) => {
        event.preventDefault();
        unmarkFields(form);
        problems.replaceChildren();
        lock(true);
        await busy(done, () => save().catch(showFailure));
        lock(false);
        const invalid = form.querySelector("[aria-invalid]");

        (invalid ?? done).focus({ preventScroll: invalid === null });
    };
    const form = el("form", { class: "member-form", novalidate: true, onsubmit }, groups,
        el("div", { class: "save-bar" }, problems,
           el("div", { class: "tools" }, el("a", { class: "button", href: back }, _("Cancel")), done)));

    guardLeaving(page.signal, hasInput);
    /* The title has no name, because the browser's history would keep it after an erasure. */
    replace(main, backLink(back, adding ? _("Members") : el("bdi", {}, values.name ?? _("(no name)"))),
            heading(adding ? _("Add a member") : _("Edit member")), values[LISTED] && drawMirrorNote(),
            !page.isHq && isLinked(values) && el("p", { class: "detail" }, warnings["hq-decides"]), form);
}
