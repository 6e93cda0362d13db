/* SPDX-License-Identifier: MPL-2.0 */
/* election_steps.js - Say what to do next in an election, and write headquarters' letter to the secretaries. */
import { el, fill } from "./dom.js";
import { hasRoll } from "./election.js";
import { _, translatorInto } from "./language.js";
import { drawLetter } from "./letter.js";
import { drawCopyContacts } from "./seats.js";

const stageOf = ({ opened, closed }) => closed ? "closed" : opened ? "open" : "declared";

const stepsOfHq = {
    declared: [
        _("Send the letter to the secretaries, so that their lists are complete before the count."),
        _("Come back on the count date. Each chapter then freezes its own voter roll, and nobody can be added."),
    ],
    open: [
        _("Look under \"Chapters that need a look\" for counts that are missing. Send the letter to those chapters."),
        _("Click \"Close this count date\". The list of voters is then final."),
    ],
    closed: [
        _("Click \"Download all voters\"."),
        _("Enter the quorum of your bylaws, and hold the vote. chapterd does not send ballots or count votes."),
    ],
};

const stepsOfChapter = {
    declared: [
        _("Before the count date, enter all new members and renewals, and check their e-mail addresses."),
        _("Keep this computer switched on and online on the count date."),
    ],
    open: [_("Keep this computer online until \"Settings\" says that the backup is up to date. Only your chapter has its voter roll.")],
    closed: [_("If headquarters asks for your voters, click \"Download the roll\" and send the file privately.")],
};

/* Return the opening and the requests of each letter.  _ translates into the reader's language. */
const lettersIn = (_) => ({
    declared: [
        _("{federation} is holding an election. The voters will be counted on {date} at 00:00 UTC, and nobody can"
          + " be added afterward."),
        _("Before the count date, enter all new members and renewals, and check their e-mail addresses."),
        _("If chapterd runs on your own computer, keep it switched on and online on that date."),
    ],
    open: [
        _("{federation} is waiting for your chapter's count of {date}, which it needs for the election."),
        _("Switch on the computer that runs chapterd, and connect it to the internet. It sends the count by itself."),
        _("Open chapterd, and tell us if the status at the top does not change to \"Up to date\" or"
          + " \"Not backed up\"."),
    ],
    closed: [
        _("{federation} has counted the voters of {date}. Only your chapter has its voter roll, so please send it"
          + " to us."),
        _("Open chapterd, click \"Dues and elections\", and then click the election of {date}."),
        _("Under \"Who votes\", tick the types of member that have a vote under our bylaws."),
        _("Click \"Download the roll\". The file has names and addresses, so send it to us privately."),
    ],
});

async function writeLetter(code, day, federation) {
    const [opening, ...requests] = lettersIn(await translatorInto(code))[stageOf(day)];
    const date = new Intl.DateTimeFormat(code, { dateStyle: "long", timeZone: "UTC" }).format(new Date(day.date));

    return [opening, ...requests.map((text, at) => `${at + 1}. ${text}`)].join("\n\n")
        .replace(/\{(\w+)\}/g, (whole, key) => ({ federation, date })[key]);
}

export async function drawElectionSteps(day, page, nameOf) {
    const list = day.closed && day.voter_list;
    const asked = (list?.chapters ?? []).filter((row) => row.withholds).map((row) => row.chapter);
    const isGroup = day.groups?.some((row) => row.chapter === page.chapter);
    const isComplete = stageOf(day) === "open" && day.missing.length === 0;
    const steps = (page.isHq ? stepsOfHq : stepsOfChapter)[stageOf(day)].slice(isComplete ? -1 : 0);

    return !isGroup && (page.isHq || !day.opened || hasRoll(day, page)) && el("section", { class: "card election-steps screen-only" },
        el("div", {}, el("h2", {}, _("What to do next")),
           el(steps.length > 1 ? "ol" : "ul", {}, steps.map((step) => el("li", {}, step)))),
        page.isHq && !isComplete && (!day.closed || asked.length > 0) && el("div", { class: "letter" },
            el("h2", {}, el("label", { for: "letter" }, _("Letter to the secretaries"))),
            day.closed && el("p", {}, fill(_("Send it only to: {names}."), { names: asked.map(nameOf).join(", ") })),
            el("p", {}, drawCopyContacts(({ chapter, type }) =>
                day.opened ? (day.closed ? asked : day.missing).includes(chapter) : type !== "group")),
            await drawLetter((code) => writeLetter(code, day, page.name), 9)));
}
