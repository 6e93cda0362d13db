/* SPDX-License-Identifier: MPL-2.0 */
/* preferences.js - Remember a user's choices in the browser.  Never store members' data here. */

export function recall(name) {
    try {
        return localStorage.getItem(name);
    } catch {
        return null; /* the browser's settings forbid storage */
    }
}

export function remember(name, value) {
    try {
        localStorage.setItem(name, value);
    } catch {
        /* The choice then lasts until the page is closed. */
    }
}
