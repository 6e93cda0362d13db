/* SPDX-License-Identifier: MPL-2.0 */
/* message.js - what has just happened, and what went wrong. */
import { busy, button, el, replace } from "./dom.js";
import { _ } from "./language.js";

const place = document.getElementById("message");

/* Stays until the next one: it may hold the way back. */
export function say(text, ...actions) {
    replace(place, el("div", { class: "said" }, el("p", {}, text), actions,
                      button(_("Close"), hush, "quiet")));
}

export function hush() {
    place.replaceChildren();
}

/* A remedy that is a command is for whoever has a terminal. */
function isCommand(remedy) {
    return /(^|: )(chapter(ctl|d)|df) |(^| )--\w/.test(remedy);
}

export const explanationOf = (code) => el("a", { href: `#/chapter/${code}` }, _("Why, and what to do"));

export function remedyOf(remedy) {
    if (!remedy) {
        return null;
    }
    const [, explained] = remedy.match(/^chapterctl explain ([a-z0-9-]+)$/) ?? [];

    if (explained !== undefined) {
        return el("p", { class: "remedy" }, explanationOf(explained));
    }
    return isCommand(remedy)
        ? el("p", { class: "remedy" }, _("What to do, in a terminal:"), " ", el("code", {}, remedy))
        : el("p", { class: "remedy" }, _("What to do:"), " ", remedy);
}

/* For the place where it happened. */
export function trouble(error) {
    if (!(error instanceof Error)) {
        return null;
    }
    return el("div", { class: "trouble", role: "alert" },
              el("p", {}, el("strong", {}, error.message)), remedyOf(error.remedy));
}

/* A button whose work asks the daemon: a refusal is told. */
export function action(text, work, look = "") {
    return button(text, (event) => busy(event.currentTarget, () => work(event))
        .catch((error) => say(trouble(error))), look);
}
