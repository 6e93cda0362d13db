/* SPDX-License-Identifier: MPL-2.0 */
/* message.js - Say what has just happened, and show what went wrong. */
import { busy, button, el, replace } from "./dom.js";
import { _ } from "./language.js";

const SHOWN_MS = 8000;
const SHOWN_WITH_ACTION_MS = 30000; /* time to notice a mistake and press Undo */
const NEW_MS = 2000; /* a message this new is about the page that is being opened */

const place = document.getElementById("message");

let timer = 0;
let shownAt = 0;
let lastsMs = Infinity;
let takesTab = false; /* the next Tab goes to the message's first button */
let cameFrom = null; /* the element that had the focus before that Tab */

function restartTimer() {
    clearTimeout(timer);
    if (lastsMs !== Infinity) {
        timer = setTimeout(() => place.matches(":hover, :focus-within") || document.hidden ? restartTimer() : hush(),
                           lastsMs);
    }
}

function show(text, actions, stays) {
    const said = el("div", { class: "said" }, el(text instanceof HTMLDivElement ? "div" : "p", {}, text), actions);

    takesTab = said.querySelector("button, a") !== null;
    lastsMs = takesTab ? SHOWN_WITH_ACTION_MS : SHOWN_MS;
    if (stays || said.querySelector(".trouble, .note, details") !== null) {
        lastsMs = Infinity;
    }
    shownAt = performance.now();
    said.append(button(_("Close"), hush, "quiet"));
    replace(place, said);
    restartTimer();
}

/* Show a message that goes away by itself, unless it holds trouble(), a ".note" or details. */
export const say = (text, ...actions) => show(text, actions, false);

/* Show a message that stays until it is closed or another page is opened. */
export const warn = (text, ...actions) => show(text, actions, true);

function returnFocus() {
    (cameFrom?.isConnected && cameFrom !== document.body ? cameFrom : document.getElementById("main"))
        .focus({ preventScroll: true });
}

export function hush() {
    if (place.matches(":focus-within")) {
        returnFocus();
    }
    clearTimeout(timer);
    takesTab = false;
    cameFrom = null;
    place.replaceChildren();
}

/* Call this when another page is opened. */
export function hushOld() {
    if (performance.now() - shownAt > NEW_MS) {
        hush();
    }
}

/* The message is last in the document, so Undo would be a whole table of Tabs away. */
addEventListener("keydown", (event) => {
    const forward = event.key === "Tab" && !event.shiftKey;
    const controls = [...place.querySelectorAll("button, a")];

    if (place.contains(event.target)) {
        if (event.key === "Escape") {
            hush();
        } else if (forward && cameFrom !== null && event.target === controls.at(-1)) {
            event.preventDefault();
            returnFocus();
        }
    } else if (forward && takesTab && document.querySelector("dialog[open]") === null) {
        event.preventDefault();
        takesTab = false;
        cameFrom = document.activeElement;
        controls[0].focus();
    }
});
/* A user who has gone on working expects Tab to move to the next field. */
addEventListener("pointerdown", () => { takesTab = false; });
addEventListener("input", () => { takesTab = false; });

/* Fold away lines of English that are meant for an administrator. */
export const technicalDetails = (lines) => lines.length > 0 && el("details", { class: "technical" },
    el("summary", {}, _("Technical details")), lines.map((line) => el("p", { lang: "en" }, line)));

/* Draw an error, for the place where it happened. */
export function trouble(error) {
    if (!(error instanceof Error)) {
        return null;
    }
    const isBug = [TypeError, RangeError, ReferenceError, SyntaxError].some((kind) => error instanceof kind);

    return el("div", { class: "trouble", role: "alert" },
              el("p", {}, isBug ? _("This page could not be shown correctly. Check your connection and reload it.")
                  : error.message),
              error.remedy ? el("p", { class: "remedy" }, _("What to do:"), " ", error.remedy) : null,
              technicalDetails(isBug ? [String(error)] : error.details ?? []));
}

/* Draw a button for a request.  A failure is shown as a message, unless leaving the page has caused it. */
export function action(text, work, look = "") {
    return button(text, (event) => busy(event.currentTarget, () => work(event))
        .catch((error) => error.name === "AbortError" || say(trouble(error))), look);
}
