/* SPDX-License-Identifier: MPL-2.0 */
/* main.js - the frame, and which part of the page an address means.  A part is a function that
 * fills an element; a further one is a row in the table. */
import { button, el, fill, fillText, replace } from "./dom.js";
import { _ } from "./language.js";
import { drawPause } from "./live.js";
import { hush, trouble } from "./message.js";
import { ask } from "./server.js";

const main = document.getElementById("main");

/* Address, the file and the function that fill the page, where the header shows it to be, and
 * whether it changes anything.  A file is fetched when it is needed. */
const parts = [
    [/^federation$/, "federation", "showFederation", "federation"],
    [/^chapters$/, "chapters", "showChapters", "chapters"],
    [/^chapter\/([a-z0-9-]+)$/, "chapter", "showChapter", "chapters"],
    [/^invitations$/, "invitations", "showInvitations", "chapters"],
    [/^members$/, "home", "showHome", "members"],
    [/^member\/([0-9a-f-]{36})$/, "member", "showMember", "members"],
    [/^member\/([0-9a-f-]{36})\/edit$/, "form", "showForm", "members", true],
    [/^add$/, "form", "showForm", "members", true],
    [/^lists$/, "lists", "showLists", "lists"],
    [/^days$/, "days", "showDays", "days"],
    [/^day\/(\d{4}-\d\d-\d\d)$/, "day", "showDay", "days"],
    [/^seats$/, "seats", "showSeats", "seats"],
];

/* The first is where the page opens. */
const waysOf = (page) => page.isHq
    ? [["federation", _("Federation")], ["chapters", _("Chapters")], ["members", _("Members")],
       ["days", _("Count dates")], ["seats", _("Seats")], ["lists", _("Import")]]
    : [["members", _("Members")], ["lists", _("Import")], ["days", _("Count dates")],
       ["seats", _("Seats")], ["federation", _("Federation")]];

let ending = new AbortController();

function drawHeader(page, here) {
    replace(document.querySelector("header"),
            el("a", { href: "#/", class: "name" }, el("img", { src: "icon.svg", alt: "" }),
               el("bdi", {}, page.name)),
            el("nav", { "aria-label": _("Main menu") }, waysOf(page).map(([way, text]) =>
                el("a", { href: `#/${way}`, "aria-current": here === way && "page" }, text))));
}

function drawFooter(about) {
    replace(document.querySelector("footer"),
            el("span", {}, `chapterd ${about.version}`),
            about.who !== "" && el("span", {}, fill(_("Signed in as {name}"), { name: about.who })),
            about.read_only && el("span", {}, _("Read-only")),
            drawPause());
}

async function show(page) {
    const here = location.hash.slice(2) || waysOf(page)[0][0];
    const [address, file, name, way] = parts.find(
        ([pattern, , , , writes]) => pattern.test(here) && !(writes && page.readOnly)) ?? [];
    const view = el("div", {}); /* its own: a part that is late must not draw over the next */

    ending.abort();
    ending = new AbortController();
    const { signal } = ending;

    drawHeader(page, way);
    replace(main, view);
    try {
        if (address === undefined) {
            replace(view, el("h1", {}, _("Page not found")));
        } else {
            await (await import(`./${file}.js`))[name](view, { ...page, signal }, here.match(address)[1]);
        }
    } catch (error) {
        replace(view, el("h1", {}, _("Something went wrong")), trouble(error),
                button(_("Try again"), () => location.reload()));
    }
    document.title = fillText("{title} - {name}", {
        title: main.querySelector("h1")?.textContent ?? "", name: page.name,
    });
}

async function begin() {
    const skip = document.querySelector(".skip");

    skip.textContent = _("Skip to the content");
    skip.addEventListener("click", (event) => {
        event.preventDefault(); /* the address names a part of the page */
        main.focus();
    });
    try {
        const [about, { node }] = await Promise.all([ask("page"), ask("status", { chapter: "hq" })]);
        const page = { readOnly: about.read_only, chapter: node.chapter, name: node.name,
                       isHq: node.role === "hq", federation: node.federation };

        addEventListener("hashchange", () => {
            show(page);
            main.focus(); /* so that a screen reader goes on here */
            scrollTo(0, 0);
        });
        drawFooter(about);
        await show(page);
    } catch (error) {
        hush();
        replace(main, el("h1", {}, error.code === 401 ? _("This page is locked")
                                                      : _("The members cannot be shown")),
                trouble(error),
                error.code !== 401 && button(_("Try again"), () => location.reload()));
    }
}

begin();
