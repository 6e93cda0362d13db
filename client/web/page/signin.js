/* SPDX-License-Identifier: MPL-2.0 */
/* signin.js - Exchange the token of a personal link for a cookie, and explain a locked page.
 *
 * A link ends in "#/?token=TOKEN".  Browsers do not send that part, so no proxy can log it. */
import { button, el, replace } from "./dom.js";
import { _ } from "./language.js";
import { say, trouble } from "./message.js";
import { record } from "./navigation.js";
import { ask } from "./server.js";

/* Return the token in the address, or null, and put an address such as "#/" in its place.  Links of
 * earlier versions have the token before "#". */
function takeToken(hash) {
    const [, token = null] = location.href.match(/\/\?token=([\w-]*)/) ?? [];

    if (token !== null) {
        /* This counts as a redirect, so Chromium also hides the link in its list of visited pages. */
        location.replace(hash);
        record(`/${hash}`, { replace: true });
    }
    return token;
}

const firstToken = takeToken("#/");
let isLinkRefused = false;

/* Sign in if the page was opened with a link.  Throw if the server refuses the link.  After any other
 * failure, offer to try again in view, because reloading the page would lose the token. */
export async function signIn(view) {
    if (firstToken === null) {
        return;
    }
    try {
        await ask("sign-in", { token: firstToken });
    } catch (error) {
        if (error.code === 401) {
            isLinkRefused = true;
            throw error;
        }
        await new Promise((retry) => {
            replace(view, el("h1", {}, _("Could not sign you in")), trouble(error),
                    button(_("Try again"), retry));
        });
        view.replaceChildren();
        await signIn(view);
    }
}

const refusal = () => _("It may have been revoked or copied incompletely. Open the whole link again, or"
    + " ask the person who gave it to you for a new one.");

export const drawLocked = () => el("div", { class: "card locked" },
    el("h1", {}, isLinkRefused ? _("This link does not work") : _("Open your personal link to sign in")),
    isLinkRefused ? el("p", {}, refusal()) : [
        el("p", {}, _("There is no password. Open the link that you were given, in this browser.")),
        el("p", {}, _("If you have no link, or it no longer works, ask the person who manages your member"
            + " list for a new one."))],
    el("p", { class: "hint" }, _("If chapterd is installed on this computer, you can also open it from"
        + " the applications menu.")));

/* Opening a link in a tab that already shows the page does not load the page again. */
addEventListener("hashchange", (event) => {
    const token = takeToken(new URL(event.oldURL).hash || "#/");

    if (token === null) {
        return;
    }
    event.stopImmediatePropagation();
    ask("sign-in", { token }).then(() => location.reload(), (error) => say(
        error.code === 401 ? `${_("This link does not work")}. ${refusal()}` : trouble(error)));
});
