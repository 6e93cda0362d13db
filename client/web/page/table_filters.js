/* SPDX-License-Identifier: MPL-2.0 */
/* table_filters.js - Draw the member table's search box and filters. */
import { className } from "./classes.js";
import { el, fillText, replace } from "./dom.js";
import { fieldName, fieldValue, isTagsField, kinds, statuses } from "./fields.js";
import { field, markField, unmarkFields } from "./forms.js";
import { _, country, locale, number } from "./language.js";
import { chapterOf, FILTERS, seesClasses } from "./table_state.js";

const TYPING_PAUSE_MS = 150;
const MONTHS_OFFERED = 13;
const CUSTOM = "custom";
const UNDATED = "undated";
const BLANK = " "; /* selects the members who have no value */

const byText = (options) => options.sort((a, b) => a[1].localeCompare(b[1], locale));

/* The choices for "Paid until".  Each value is "FROM/TO". */
function expiryRanges() {
    const now = new Date();
    const at = (month, day) => new Date(Date.UTC(now.getFullYear(), now.getMonth() + month, day));
    const iso = (month, day) => at(month, day).toISOString().slice(0, 10);
    const months = new Intl.DateTimeFormat(locale, { month: "long", year: "numeric", timeZone: "UTC" });
    const today = now.getDate();

    return [["/", _("Any date")], [`/${iso(0, today - 1)}`, _("Already expired")],
            [`${iso(0, today)}/${iso(0, today + 60)}`, _("In the next 60 days")],
            ...Array.from({ length: MONTHS_OFFERED }, (unused, month) =>
                [`${iso(month, 1)}/${iso(month + 1, 0)}`, months.format(at(month, 1))]),
            [UNDATED, _("No end date")], [CUSTOM, _("Other dates")]];
}

function drawExpiry(state, change) {
    const ranges = expiryRanges();
    const range = state.undated === "" ? `${state.from}/${state.to}` : UNDATED;
    const value = ranges.some(([offered]) => offered === range) ? range : CUSTOM;
    const onDate = ({ target }) => {
        const [from, to] = dates.querySelectorAll("input");

        unmarkFields(dates);
        if (!from.validity.valid || !to.validity.valid) {
            return; /* the year is still being typed */
        }
        if (to.value !== "" && from.value > to.value) {
            markField(target, _("The range ends before it begins."));
        } else {
            change({ from: from.value, to: to.value, undated: "" });
        }
    };
    const drawDate = (key, label) => field(key, label, {
        type: "date", value: state[key], min: "1970-01-01", max: "9999-12-31", onchange: onDate,
    });
    const dates = el("div", { class: "dates", hidden: value !== CUSTOM },
                     drawDate("from", _("From")), drawDate("to", _("To")));
    const onchange = ({ target }) => {
        const [from, to] = target.value === UNDATED ? ["", ""] : target.value.split("/");

        dates.hidden = target.value !== CUSTOM;
        if (dates.hidden) {
            unmarkFields(dates);
            dates.querySelectorAll("input").forEach((input, at) => { input.value = [from, to][at]; });
            change({ from, to, undated: target.value === UNDATED ? "yes" : "" });
        }
    };

    return [field("expiry", fieldName("expires"), { value, onchange }, ranges), dates];
}

/* A list with nothing to choose is left out.  A value from the address is shown even if it is unknown. */
function drawChoice(key, label, value, options, onChoice) {
    const all = options.some(([offered]) => offered === value) ? options : [...options, [value, value]];

    return all.length > 1 && field(key, label, { value, onchange: ({ target }) => onChoice(target.value) }, all);
}

const isCut = (facets) => Boolean(facets.values_cut || facets.tags_cut || facets.fields_cut || facets.countries_cut);

function drawChoices(state, page, { facets, chapters, classes }, change) {
    const choice = (key, label, options) =>
        drawChoice(key, label, state[key], [["", _("All")], ...options], (value) => change({ [key]: value }));
    const regions = new Set(chapters.map(({ region }) => region).filter(Boolean));
    const listed = chapterOf(state, page) ?? "all";
    const wide = page.isHq || listed !== page.chapter;

    return [
        choice("status", fieldName("status"), [...Object.entries(statuses), ["overdue", _("Overdue")]]),
        (state.class !== "" || (classes.length > 0 && seesClasses(state, page))) &&
            choice("class", fieldName("member_class"), [...classes, "none"].map((name) => [name, className(name)])),
        drawExpiry(state, change),
        choice("country", fieldName("country"),
               byText(facets.countries.filter((row) => row.country).map((row) => [row.country, country(row.country)]))
                   .concat([[BLANK, _("No country")]])),
        choice("tag", _("Tag"), byText(facets.tags.map(({ tag }) => [tag, tag]))),
        (page.isHq || state.kind !== "") && choice("kind", fieldName("kind"), Object.entries(kinds)),
        wide && drawChoice("chapter", fieldName("chapter"), listed,
            [["all", _("All")], ...byText(chapters.map(({ chapter, name }) => [chapter, name || chapter]))],
            (chapter) => change(page.isHq ? { chapter: chapter === "all" ? "" : chapter } : { chapter, class: "" })),
        wide && choice("region", _("Region"), byText([...regions].map((region) => [region, region]))),
        drawChoice("field", _("Other field"), state.field, [["", _("None")], ...byText(facets.fields
            .filter((row) => !isTagsField(row.field)).map((row) => [row.field, fieldName(row.field)]))],
            (name) => change({ field: name, value: "" })),
        state.field !== "" && choice("value", el("bdi", {}, fieldName(state.field)), [[BLANK, _("(empty)")],
            ...byText((facets.values ?? []).map(({ value }) => [value, fieldValue(state.field, value)]))]),
        isCut(facets) && el("p", { class: "hint screen-only" }, _("Long lists offer only the most common choices.")),
    ];
}

function drawSearch(state, page, change) {
    let timer = 0;
    const oninput = ({ target }) => {
        clearTimeout(timer);
        timer = setTimeout(() => page.signal.aborted || change({ search: target.value }), TYPING_PAUSE_MS);
    };
    const input = el("input", { type: "search", id: "search", value: state.search, autocomplete: "off",
                                spellcheck: "false", enterkeyhint: "search", dir: "auto", oninput,
                                placeholder: _("Name, e-mail, city, member number") });

    return el("div", { class: "field search" }, el("label", { for: "search" }, _("Search")), input);
}

/* change(values) is called with the parts of the state that the user has changed.  Return the form, and
 * a function that redraws its lists for a state and the {facets, chapters, classes} that they offer. */
export function drawFilters(state, page, change) {
    const choices = el("div", { id: "filter-choices" });
    const toggle = el("button", { type: "button", id: "filter-button", "aria-controls": "filter-choices",
                                  "aria-expanded": "false", onclick: () =>
        toggle.setAttribute("aria-expanded", toggle.getAttribute("aria-expanded") === "false") });
    const element = el("form", { class: "filters", role: "search", onsubmit: (event) => event.preventDefault() },
                       drawSearch(state, page, change), toggle, choices);
    let offered = "";

    const redraw = (current, lists, always) => {
        const used = FILTERS.filter((key) =>
            current[key] !== "" && key !== "field" && !(key === "to" && current.from !== "")).length;
        const fresh = drawChoices(current, page, lists, change);
        const values = JSON.stringify([chapterOf(current, page), lists.facets.tags.map(({ tag }) => tag),
                                       lists.facets.countries.map((row) => row.country),
                                       lists.facets.fields.map((row) => row.field).sort(), current.field,
                                       lists.facets.values?.map((row) => row.value).sort(), isCut(lists.facets)]);
        const focused = choices.contains(document.activeElement) && document.activeElement.id;

        replace(toggle, used === 0 ? _("Filters") : fillText(_("Filters ({count})"), { count: number(used) }));
        if (always || values !== offered) { /* otherwise leave the lists alone while they are in use */
            offered = values;
            replace(choices, fresh);
            document.getElementById(focused)?.focus();
        }
    };

    return { element, redraw };
}
