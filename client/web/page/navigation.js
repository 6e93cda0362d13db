/* SPDX-License-Identifier: MPL-2.0 */
/* navigation.js - Read and change the address, and ask before unsaved input is left behind.
 *
 * An address is "#/PATH?QUERY".  The browser keeps that part to itself, so a search for a person's
 * name never reaches a proxy's log. */
import { _ } from "./language.js";

const guards = new Set();
let accepted = location.hash; /* the address of what is on the screen */
let position = history.state?.position ?? history.length; /* of that address in the history */
let onChange = () => {};

/* Sends "leave" when a link or the Back button really leads away, so not if the user chooses to stay. */
export const departures = new EventTarget();

const isDirty = () => [...guards].some((guard) => guard());

export function currentAddress() {
    const [, path, query] = location.hash.match(/^(?:#\/?)?([^?]*)\??(.*)$/s);

    return { path, query: new URLSearchParams(query) };
}

/* Build an address.  Parameters without a value are left out. */
export function addressOf(path, parameters = {}) {
    const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));

    return `#/${path}${String(query) && `?${query}`}`;
}

/* Put an address into the address bar and the history, without drawing its page. */
export function record(address, { replace = false } = {}) {
    if (replace || address === location.hash) {
        history.replaceState({ position }, "", address);
    } else {
        history.pushState({ position: ++position }, "", address);
    }
    accepted = location.hash;
}

/* Show another page, or this one again, without asking.  With replace, Back skips this page. */
export function go(address, options = {}) {
    record(address, options);
    onChange();
}

/* Until signal is aborted, ask before leaving the page whenever hasInput() is true. */
export function guardLeaving(signal, hasInput) {
    guards.add(hasInput);
    signal.addEventListener("abort", () => guards.delete(hasInput));
}

/* Call show whenever another page is to be drawn. */
export function watchAddress(show) {
    onChange = show;
    history.replaceState({ position }, "");
    addEventListener("beforeunload", (event) => isDirty() && event.preventDefault());
    addEventListener("hashchange", () => {
        const reached = history.state?.position ?? position + 1; /* a link adds an entry */

        if (location.hash === accepted) {
            position = reached;
            return;
        }
        history.replaceState({ position: reached }, "");
        if (isDirty() && !confirm(_("Your changes are not saved. Leave this page anyway?"))) {
            history.go(position - reached);
            return;
        }
        position = reached;
        accepted = location.hash;
        departures.dispatchEvent(new Event("leave"));
        show();
    });
}
