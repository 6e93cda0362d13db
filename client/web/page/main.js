/* SPDX-License-Identifier: MPL-2.0 */
/* main.js - the frame, and which part of the page an address means.  A part is a function that
 * fills an element; a further one is a row in routes.js.
 *
 * A part receives `page`: {chapter, name, federation, isHq, readOnly, who, query, signal}.  query holds
 * the address's parameters, and signal is aborted when the user leaves the part. */
import { fetchClasses } from "./classes.js";
import { button, el, fill, fillText, replace } from "./dom.js";
import { _, chooseLanguage, language, languages } from "./language.js";
import { drawPause } from "./live.js";
import { hush, hushOld, trouble } from "./message.js";
import { currentAddress, watchAddress } from "./navigation.js";
import { guideLink } from "./pieces.js";
import { learnEffects } from "./problem.js";
import { menuOf, routes } from "./routes.js";
import { ask } from "./server.js";
import { drawLocked, signIn } from "./signin.js";
import { reloadWhenBack, startSync } from "./sync.js";

const main = document.getElementById("main");

let ending = new AbortController();

function drawHeader(page) {
    const toggle = ({ currentTarget }) =>
        currentTarget.setAttribute("aria-expanded", currentTarget.getAttribute("aria-expanded") === "false");

    replace(document.querySelector("header"),
            el("a", { href: "#/", class: "name" }, el("img", { src: "icon.svg", alt: "" }),
               el("bdi", {}, page.name)),
            el("button", { type: "button", id: "menu-button", "aria-controls": "menu", onclick: toggle },
               _("Menu")),
            el("nav", { id: "menu", "aria-label": _("Main menu") }),
            el("div", { id: "sync" }));
}

function drawMenu(page, here) {
    document.getElementById("menu-button").setAttribute("aria-expanded", "false");
    replace(document.getElementById("menu"), menuOf(page).map(([path, text]) =>
        el("a", { href: `#/${path}`, "aria-current": here === path && "page" }, text)));
}

const drawLanguages = () => el("select",
    { id: "language", "aria-label": _("Language"), onchange: (event) => chooseLanguage(event.target.value) },
    Object.entries(languages).map(([code, name]) =>
        el("option", { value: code, lang: code, selected: code === language }, name)));

function drawFooter(about, page) {
    replace(document.querySelector("footer"),
            guideLink(_("Guide for secretaries"), "guide"),
            page.isHq && guideLink(_("Guide for headquarters"), "hq"),
            el("span", {}, `chapterd ${about.version}`),
            el("span", {}, about.who === "" ? _("Signed in as an administrator")
                : fill(_("Signed in as {name}"), { name: about.who })),
            about.read_only && el("span", {}, _("Read-only")),
            drawPause(), drawLanguages());
}

async function show(page) {
    const { path, query } = currentAddress();
    const here = path || menuOf(page)[0][0];
    const [address, file, name, way] = routes.find(
        ([pattern, , , , writes]) => pattern.test(here) && !(writes && page.readOnly)) ?? [];
    const view = el("div", {}); /* its own: a part that is late must not draw over the next */

    ending.abort();
    ending = new AbortController();
    const { signal } = ending;

    drawMenu(page, way);
    replace(main, view);
    try {
        if (address === undefined) {
            replace(view, el("h1", {}, _("Page not found")));
        } else {
            await (await import(`./${file}.js`))[name](view, { ...page, query, signal },
                                                       ...here.match(address).slice(1));
        }
    } catch (error) {
        view.className = "not-shown";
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
        await signIn(main);
        const [about, { node }] = await Promise.all([ask("page"), ask("status", { chapter: "hq" }),
                                                     ask("effects").then(learnEffects), fetchClasses()]);
        const page = { readOnly: about.read_only, chapter: node.chapter, name: node.name,
                       isHq: node.role === "hq", federation: node.federation, who: about.who };

        watchAddress(() => {
            hushOld();
            show(page);
            main.focus(); /* so that a screen reader goes on here */
            scrollTo(0, 0);
        });
        drawHeader(page);
        drawFooter(about, page);
        startSync(page, () => main.querySelector(".not-shown") && show(page));
        await show(page);
    } catch (error) {
        hush();
        if (error.isOutage) {
            reloadWhenBack();
        }
        replace(document.querySelector("footer"), guideLink(_("Guide for secretaries"), "guide"), drawLanguages());
        replace(main, error.code === 401 ? drawLocked() : [
            el("h1", {}, _("The members cannot be shown")), trouble(error),
            button(_("Try again"), () => location.reload())]);
    }
}

begin();
