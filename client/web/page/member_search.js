/* SPDX-License-Identifier: MPL-2.0 */
/* member_search.js - Draw a text field that suggests members while the user types. */
import { button, el, fill, replace } from "./dom.js";
import { field } from "./forms.js";
import { _, number } from "./language.js";
import { trouble } from "./message.js";
import { ask } from "./server.js";

const SHOWN = 6;
const PAUSE_MS = 200;

/* Draw the field, with attributes as for field().  chapter limits the search, and choose(member) is
 * called after the user has picked a member.  none is shown if nobody matches. */
export function memberSearch(name, label, attributes, { chapter, choose = () => {}, none = null }) {
    const drawn = field(name, label, { dir: "auto", ...attributes });
    const input = drawn.querySelector("input");
    const matches = el("div", { class: "matches", "aria-live": "polite" });
    let newest = 0;

    const drawMatch = (member) => button(
        [el("bdi", {}, member.name), " ", el("bdi", { class: "detail" }, member.email ?? member.city)], () => {
            newest++;
            input.value = member.name;
            input.focus();
            replace(matches);
            choose(member);
        });
    const search = async (turn) => {
        const text = input.value.trim();
        const { members = [], found = 0, complete = true } =
            text && await ask("members.find", { search: text, chapter, once: true, limit: SHOWN });

        if (turn !== newest || !input.isConnected) {
            return;
        }
        if (!complete) {
            replace(matches, el("p", { class: "hint" }, _("Searching")));
            later();
            return;
        }
        replace(matches, members.filter((member) => member.name).map(drawMatch),
                found > SHOWN && el("p", { class: "hint" }, fill(_("{count} more. Keep typing to narrow the list."),
                                                                 { count: number(found - SHOWN) })),
                text && found === 0 && none && el("p", { class: "hint" }, none));
    };
    const later = () => {
        const turn = ++newest;

        setTimeout(() => turn === newest && search(turn).catch((error) => replace(matches, trouble(error))),
                   PAUSE_MS);
    };

    input.addEventListener("input", later);
    drawn.addEventListener("keydown", (event) => {
        const stops = [input, ...matches.querySelectorAll("button")];
        const next = stops[stops.indexOf(event.target) + { ArrowDown: 1, ArrowUp: -1 }[event.key]];

        if (next !== undefined) {
            event.preventDefault();
            next.focus();
        }
    });
    drawn.append(matches);
    return drawn;
}
