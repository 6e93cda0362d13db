/* SPDX-License-Identifier: MPL-2.0 */
/* table_notes.js - Say above the member table whom it may be missing, and why. */
import { el, fill } from "./dom.js";
import { _, locale, n_, number } from "./language.js";
import { addressOf } from "./navigation.js";
import { chapterOf, seesClasses } from "./table_state.js";

const CHAPTERS_NAMED = 3;

function sayRevoked({ chapter: code, members, shown }, state, nameOf) {
    const chapter = nameOf(code);

    return shown
        ? fill(_("{chapter} is closed, so its records are not counted or used for mail."), { chapter })
        : [fill(n_("One member of the closed chapter {chapter} is left out.",
                   "{count} members of the closed chapter {chapter} are left out.", members),
                { count: number(members), chapter }), " ",
           el("a", { href: addressOf("members", { ...state, chapter: code, page: "" }) }, _("Show"))];
}

/* A field that a chapter keeps to itself looks like an empty one, so a filter cannot find it. */
function sayHidden({ dates_seen: dates = [], withholding = [] }, nameOf) {
    const undated = dates.filter((row) => row.dated === 0 && row.undated > 0).map((row) => row.chapter);
    const codes = [...new Set([...undated, ...withholding])];
    const chapters = codes.length > CHAPTERS_NAMED ? number(codes.length)
                                                   : new Intl.ListFormat(locale).format(codes.map(nameOf));

    return codes.length > 0 && fill(
        _("This filter misses members whose details are not visible here. Chapters affected: {chapters}."),
        { chapters });
}

const listsGroups = (state, page, chapters) => chapterOf(state, page) === undefined && state.region === "" &&
    chapters.some((chapter) => chapter.type === "group" && chapter.state !== "revoked");

export function drawNotes(reply, state, page, chapters, nameOf) {
    return [
        ...(reply.revoked ?? []).map((row) => sayRevoked(row, state, nameOf)),
        sayHidden(reply, nameOf),
        state.tag !== "" && chapterOf(state, page) !== page.chapter &&
            _("Chapters usually keep their tags private, so this filter may miss their members."),
        state.value !== "" && chapterOf(state, page) !== page.chapter &&
            _("Chapters usually keep their custom fields private, so these look empty here."),
        state.class !== "" && !seesClasses(state, page) &&
            _("Only your own members are listed, because the classes of other chapters' members are not visible here."),
        page.isHq && state.home !== "" &&
            _("A person who joined through headquarters counts only in their home chapter."),
        listsGroups(state, page, chapters) &&
            _("This list includes interest groups, which the federation's totals leave out."),
        reply.incomplete && _("This list may be incomplete, because some changes have not arrived yet."),
    ].filter(Boolean).map((text) => el("p", { class: "hint list-note" }, text));
}
