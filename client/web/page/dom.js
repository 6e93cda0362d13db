/* SPDX-License-Identifier: MPL-2.0 */
/* dom.js - makes elements.  A text becomes a text node and nothing else, whoever wrote it. */

function append(parent, children) {
    for (const child of children.flat(Infinity)) {
        if (child !== null && child !== undefined && child !== false) {
            parent.append(child);
        }
    }
}

/* el("a", { href: "#/", class: "way", onclick: f }, "text", otherElement): functions are
 * listeners, true and false set and leave out an attribute. */
export function el(tag, attributes, ...children) {
    return furnish(document.createElement(tag), attributes, children);
}

/* The same for drawings. */
export function svg(tag, attributes, ...children) {
    return furnish(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

function furnish(element, attributes, children) {
    for (const [name, value] of Object.entries(attributes ?? {})) {
        if (typeof value === "function") {
            element.addEventListener(name.slice(2), value);
        } else if (value !== false && value !== null && value !== undefined) {
            element.setAttribute(name, value === true ? "" : value);
        }
    }
    append(element, children);
    return element;
}

export function replace(parent, ...children) {
    parent.replaceChildren();
    append(parent, children);
    return parent;
}

/* As replace, for what is drawn again and again: if nothing differs it stays as it is, and else the
 * reader keeps the place.  An element whose listeners are about one thing must have its id. */
export function update(parent, ...children) {
    const fresh = replace(parent.cloneNode(), children);
    const focused = document.activeElement;
    const scrolled = [...parent.querySelectorAll(".scrolls")].map((old) => old.scrollLeft);
    const opened = [...parent.querySelectorAll("details")].map((old) => old.open);

    fresh.querySelectorAll("details").forEach((one, at) => { one.open = opened[at] ?? false; });
    if (fresh.isEqualNode(parent)) {
        return;
    }
    const keyOf = (one) => [one.closest("li[id]")?.id, one.href ?? one.ariaLabel ?? one.textContent].join();
    const twin = parent.contains(focused) &&
        [...fresh.querySelectorAll(focused.localName)].find((one) => keyOf(one) === keyOf(focused));

    parent.replaceChildren(...fresh.childNodes);
    parent.querySelectorAll(".scrolls").forEach((one, at) => { one.scrollLeft = scrolled[at] ?? 0; });
    if (twin) {
        twin.focus({ preventScroll: true });
    }
}

/* "{name} was removed" with values for its places: pieces for el.  A text of somebody's own may
 * run from right to left: it is kept apart, so that what is around it stays in place. */
export function fill(text, values) {
    return text.split(/\{(\w+)\}/).map((piece, at) => {
        if (at % 2 === 0) {
            return piece;
        }
        const value = values[piece];
        return typeof value === "string" ? el("bdi", {}, value) : String(value);
    });
}

/* The same as a text, for titles and labels. */
export function fillText(text, values) {
    return text.replace(/\{(\w+)\}/g, (_, name) => `\u2068${values[name]}\u2069`);
}

export function button(text, onclick, look = "") {
    return el("button", { type: "button", class: look, onclick }, text);
}

/* While work goes on its button cannot be pressed again. */
export async function busy(control, work) {
    const hadFocus = control === document.activeElement;

    control.disabled = true;
    control.setAttribute("aria-busy", "true");
    try {
        return await work();
    } finally {
        control.disabled = false;
        control.removeAttribute("aria-busy");
        if (hadFocus && document.activeElement === document.body) { /* disabling took the focus away */
            control.focus({ preventScroll: true });
        }
    }
}
