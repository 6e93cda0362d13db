/* SPDX-License-Identifier: MPL-2.0 */
/* day_doubts.js - Name the people in doubt of one chapter on a count date, and say what to do. */
import { el, fill, fillText, replace } from "./dom.js";
import { statuses } from "./fields.js";
import { _, date, n_, number } from "./language.js";
import { backLink, heading } from "./pieces.js";
import { chapterNames, pages } from "./server.js";
import { noRows, table } from "./table.js";

const SHOWN_MAX = 200;

/* By the key of its number in the review: what a doubt is, and how to end it. */
const doubts = {
    no_home: {
        say: (count) => n_("{count} person has no home chapter, and is billed nowhere.",
                           "{count} people have no home chapter, and are billed nowhere.", count),
        remedy: _("The membership is active at headquarters. The chapter has ended or suspended it, or has not"
          + " answered for over 30 days. Ask why. Then end it at headquarters too, or change the person's chapters."),
    },
    similar: {
        say: (count) => n_("{count} applicant resembles a member, and may count twice.",
                           "{count} applicants resemble members, and may count twice.", count),
        remedy: _("The name or the e-mail address is that of a member. Ask the secretary to check that in the"
          + " list of applicants, and to approve or decline."),
    },
    twice: {
        say: (count) => n_("{count} person counts twice.", "{count} people count twice.", count),
        remedy: _("Ask the secretary to merge, transfer or remove the extra record. If a person really belongs to two"
          + " chapters, accept that under Extra memberships in the overview."),
    },
    past_grace: {
        say: (count) => n_("{count} membership has ended, but is not marked as lapsed.",
                           "{count} memberships have ended, but are not marked as lapsed.", count),
        remedy: _("Ask the secretary to enter the renewals, and to follow the advice on the status page."),
    },
    undated: {
        say: (count) => n_("{count} member has no end date.", "{count} members have no end date.", count),
        remedy: _("These members count as paid up. Give each an end date, or tick For life."),
    },
};

const sayCount = (key, count) => fill(doubts[key].say(count), { count: number(count) });

/* Return a sentence for each kind of doubt in a row of the review. */
export const sayDoubts = (row) => Object.keys(doubts).filter((key) => row[key] > 0)
    .map((key) => sayCount(key, row[key]));

function drawPeople(key, people, label, nameOf) {
    const name = (person) => el("bdi", {}, person.name ?? _("(no name)"));

    return people.length > 0 && el("section", {},
        el("h2", {}, sayCount(key, people.length)),
        el("p", { class: "detail" }, doubts[key].remedy),
        table(label, [
            [_("Name"), (person) => person.status ? el("a", { href: `#/member/${person.id}` }, name(person))
                : _("Removed since")],
            [_("E-mail"), (person) => person.email && el("bdi", {}, person.email)],
            [_("Also counted in"), (person) => person.also_in && el("bdi", {}, nameOf(person.also_in))],
            [_("Status today"), (person) => statuses[person.status]],
        ], people.slice(0, SHOWN_MAX), { download: people }),
        people.length > SHOWN_MAX && el("p", { class: "hint" },
            fill(_("These are the first {count}. The download has all of them."), { count: number(SHOWN_MAX) })));
}

export async function showDoubts(main, page, when, chapter) {
    const nameOf = await chapterNames();
    const title = fillText(_("People in doubt: {name}"), { name: nameOf(chapter) });
    const people = [];

    for await (const { members } of pages("roll.list", { date: when, doubts: true, chapter })) {
        people.push(...members);
    }
    replace(main, backLink(`#/day/${when}`, date(when)), heading(title),
            people.length === 0 ? noRows(_("Nobody is in doubt."))
                : el("p", {}, _("This is the state when the count date began. A correction applies from the next"
                  + " count date.")),
            Object.keys(doubts).map((key) =>
                drawPeople(key, people.filter(({ doubt }) => doubt === key), `${title} ${when}`, nameOf)));
}
