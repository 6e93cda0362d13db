/* SPDX-License-Identifier: MPL-2.0 */
/* election.js - Show an election's voters and quorum, this chapter's voter roll, and voters' proofs.
 *
 * One choice of who votes applies to all parts, so that they agree. */
import { sumOf } from "./chapters.js";
import { drawNotes, note, noteChapters } from "./day_notes.js";
import { types } from "./day_terms.js";
import { el, fill, replace } from "./dom.js";
import { kinds } from "./fields.js";
import { field, markField, unmarkFields } from "./forms.js";
import { _, date, n_, number } from "./language.js";
import { memberSearch } from "./member_search.js";
import { action, trouble } from "./message.js";
import { figures, save } from "./pieces.js";
import { recall, remember } from "./preferences.js";
import { ask, download } from "./server.js";

/* Return a function that fills place with the result of draw().  Only its latest call counts, and the
 * former result is dimmed meanwhile. */
function refresher(place, draw) {
    let newest = 0;

    return async () => {
        const turn = ++newest;

        place.setAttribute("aria-busy", "true");
        const drawn = await draw(() => turn === newest).catch(trouble);

        if (turn === newest) {
            replace(place, drawn);
            place.removeAttribute("aria-busy");
        }
    };
}

const drawVerdict = (good, ...text) => el("p", { class: `verdict ${good ? "good" : "bad"}` }, text);

const sayOtherType = (kind) => fill(_("Members of this type ({type}) do not vote."),
                                    { type: kinds[kind] });

const hasLinked = (day, page) => day.chapters.some((row) => row.chapter === page.chapter && row.linked > 0);

const sayLinkedVote = _("Members who joined through headquarters are on its roll instead.");

const noteMergers = ({ day, page, nameOf }) => noteChapters(
    _("Members who were on the way from {names} are in the list at headquarters instead."),
    day.mergers?.filter(({ into }) => into === page.chapter).map(({ chapter }) => chapter), nameOf);

/* Name the number of individuals in the list of all voters.  Other types vote only by choice. */
export const titleOfVoters = ({ voters }) =>
    voters.organizations + voters.affiliates > 0 ? _("Individual voters") : _("Voters");

function quorumPart({ day, nameOf, voting }) {
    const result = el("div", { role: "status" });
    const share = field("share", _("Quorum in your bylaws"),
                        { value: recall(`quorum ${day.date}`),
                          hint: _("A percentage such as 10%, or a fraction such as 2/3") });
    const input = share.querySelector("input");
    const compute = (text) => ask("roll.quorum", { date: day.date, kinds: voting(), share: text });
    const refresh = refresher(result, async (isNewest) => {
        const text = input.value.trim().replace(/\s*(%|\/)\s*/g, "$1").replace(",", ".");
        const wanted = text === "" ? { quorum: null } : await compute(text);
        const all = wanted.quorum === null ? await compute("100%") : wanted;

        if (isNewest()) {
            unmarkFields(share);
            if (text !== "" && wanted.quorum === null) {
                markField(input, _("Enter a share above 0% and at most 100%."));
            }
        }
        return [figures([_("Voters in the federation"), all.voters], [_("Quorum"), wanted.quorum]),
                el("p", { class: "hint" }, all.at_most
                    ? _("These figures are upper limits, because headquarters lacks a complete list of the voters and"
                      + " cannot tell who is in two chapters.")
                    : _("The quorum is rounded up. Each person counts once.")),
                drawNotes(noteChapters(_("{names}: included in these figures, but without a voter roll. These"
                  + " members cannot get proofs."), all.without_roll, nameOf),
                          noteChapters(_("{names}: the voter roll may have been lost in a recovery after the"
                            + " count. Only the chapter itself can tell."), all.roll_in_doubt, nameOf))];
    });

    input.addEventListener("input", () => {
        remember(`quorum ${day.date}`, input.value);
        refresh();
    });
    return { refresh, drawn: [share, result] };
}

const sayMayNotVote = (name, ...why) => drawVerdict(false, fill(_("{name} may not vote."), { name }), " ", why);

/* Offer a proof of this node's roll.  askPlace() resolves to the answer of "roll.look_up". */
function drawProof({ day, page }, askPlace) {
    const saveProof = async () => {
        const { number: serial, proof } = await askPlace();

        if (proof === null) {
            throw new Error(_("There is no proof for this record, because another record of the person was counted."));
        }
        save(`proof-${day.date}-${page.chapter}-${serial}.txt`, new Blob([proof, "\n"]));
    };

    return !page.readOnly && [action(_("Download the proof"), saveProof), el("p", { class: "hint" },
        _("Anyone who holds the proof can use it. Give it only to this member."))];
}

async function lookUpOnRoll(election, { id, name }) {
    const { day, page, voting } = election;
    const place = await ask("roll.look_up", { date: day.date, id });

    if (place.number === null) {
        return drawVerdict(false, fill(day.paid_up || day.no_vote.length > 0 || hasLinked(day, page)
            ? _("{name} may not vote here: not a member of this chapter with a right to vote when the count"
              + " date began.")
            : _("{name} may not vote here: not an active member of this chapter when the count date began."), { name }), " ",
                           hasLinked(day, page) && [sayLinkedVote, " "],
                           noteMergers(election) || _("For someone who was transferred here since then, ask the former chapter."));
    }
    if (!voting().includes(place.kind)) {
        return sayMayNotVote(name, sayOtherType(place.kind));
    }
    return [drawVerdict(true, fill(_("{name} may vote, as number {number} on the roll."), { name, number: place.number })),
            drawProof(election, () => place)];
}

/* Any record of a person leads to the same row of the list of all voters. */
async function lookUpInList(election, { id, chapter, name }) {
    const { day, page, nameOf, voting } = election;
    const { members: [voter], voter_list: list } = await ask("roll.list", { date: day.date, all: true, id, chapter });

    if (voter === undefined && list.chapters.some((row) => row.chapter === chapter && row.withholds)) {
        return drawVerdict(false, fill(_("The voters of {chapter} are not in the list. Ask that chapter whether {name}"
          + " may vote."), { name, chapter: nameOf(chapter) }));
    }
    if (voter === undefined) {
        return sayMayNotVote(name, _("This person is not in the list of all voters."));
    }
    if (!voting().includes(voter.kind)) {
        return sayMayNotVote(name, sayOtherType(voter.kind));
    }
    return [drawVerdict(true, fill(_("{name} may vote, as number {number} in the list of all voters."),
                                   { name, number: voter.number })),
            hasRoll(day, voter) && (voter.chapter === page.chapter
                ? drawProof(election, () => ask("roll.look_up", { date: day.date, id: voter.id }))
                : el("p", { class: "hint" }, fill(_("For a proof, ask {chapter}."), { chapter: nameOf(voter.chapter) })))];
}

function lookUpPart(election) {
    const { isHq, chapter } = election.page;
    const result = el("div", { role: "status" });
    let member = null;

    const refresh = refresher(result, async () => member && (isHq ? lookUpInList : lookUpOnRoll)(election, member));
    const choose = (chosen) => {
        member = chosen;
        refresh();
    };

    return { refresh, drawn: [
        memberSearch("voter", _("Look up a member"), { type: "search", oninput: () => choose(null) }, {
            chapter: isHq ? undefined : chapter, choose,
            none: _("No current member matches."),
        }), result] };
}

/* Say how the list of all voters differs from the numbers that the chapters signed. */
function notesOfList({ chapters }, nameOf) {
    const values = (row) => ({ name: nameOf(row.chapter), signed: number(row.signed), found: number(row.found) });
    const [repeated, erased] = ["repeated", "erased"].map((key) => sumOf(chapters, key));

    return [
        repeated > 0 && note(n_("{count} person was counted twice, and is listed once.",
                                "{count} people were counted twice, and are listed once.", repeated),
                             { count: number(repeated) }),
        erased > 0 && note(n_("{count} voter has been erased since the count, and is not listed.",
                              "{count} voters have been erased since the count, and are not listed.", erased),
                           { count: number(erased) }),
        ...chapters.filter((row) => row.found !== row.signed || row.withholds || row.uncertain > 0).map((row) => note(row.withholds
            ? _("{name} withholds names or end dates, so its voters ({signed}) are not in the file. Ask it for its roll.")
            : _("{name}: signed voters: {signed}, found at headquarters: {found}. Members changed before headquarters could" +
                " note them, so check this part of the list with the chapter."), values(row)))];
}

function rollPart({ day, page, nameOf, voting }) {
    const all = page.isHq || undefined;
    const result = el("div", {});
    const count = (text, value) => value > 0 && note(text, { count: number(value) });
    const saveRoll = (roll) => download("roll.export", {
        date: day.date, kinds: voting(), all, types: kinds,
        titles: [all ? _("Number in the list") : _("Number on the roll"), _("ID"), _("Type"), _("Name"), _("E-mail"),
                 ...all ? [_("Chapter"), _("Same e-mail as number"), _("Home chapter")] : []],
        names: Object.fromEntries(roll.voter_list?.chapters.map(({ chapter }) => [chapter, nameOf(chapter)]) ?? []),
    }, `${_("Voter roll")}${all ? "" : ` ${page.chapter}`} ${day.date}.xlsx`);
    const refresh = refresher(result, async () => {
        const roll = await ask("roll.summary", { date: day.date, kinds: voting(), all });
        const deceased = all ? sumOf(roll.voter_list.chapters, "deceased") : roll.deceased;

        return [
            el("div", { class: "apart" }, figures([all ? _("Voters") : _("Voters on this roll"), roll.voters]),
               action(all ? _("Download all voters") : _("Download the roll"), () => saveRoll(roll), all && "main")),
            drawNotes(
                all && notesOfList(roll.voter_list, nameOf),
                count(n_("{count} voter was removed, erased or transferred since the count, and is listed only"
                  + " by number.", "{count} voters were removed, erased or transferred since the count, and are"
                  + " listed only by number.", roll.gone), roll.gone),
                count(n_("{count} voter has died, and gets no ballot.", "{count} voters have died, and get no ballot.", deceased),
                      deceased),
                count(n_("{count} voter has no usable e-mail address.",
                         "{count} voters have no usable e-mail address.", roll.no_address), roll.no_address),
                count(n_("{count} voter has the same e-mail address as another voter.",
                         "{count} voters have the same e-mail address as another voter.", roll.shared_mailbox),
                      roll.shared_mailbox))];
    });

    return { refresh, drawn: result };
}

function checkPart({ day, nameOf, voting }) {
    const result = el("div", { role: "status" });
    const drawn = field("proof", _("Check a voter's proof"),
                        { hint: _("Paste the proof of a member of any chapter."), spellcheck: "false" });
    const input = drawn.querySelector("input");
    const refresh = refresher(result, async () => {
        const proof = input.value.trim();

        if (proof === "") {
            return null;
        }
        const verdict = await ask("roll.check", { proof });

        if (!verdict.valid) {
            return drawVerdict(false, _("This proof is not valid. Ask the member's chapter for it again."));
        }
        if (verdict.date !== day.date) {
            return drawVerdict(false, fill(_("This proof is for another election, on {date}."),
                                           { date: date(verdict.date) }));
        }
        /* A proof names nobody, so it cannot have the voter's number in the list of all voters. */
        return voting().includes(verdict.kind)
            ? drawVerdict(true, fill(_("Valid: a voter on the roll of {name}. Record the proof's code, {code}, and"
              + " accept it only once."), { code: `${verdict.chapter}-${verdict.number}`, name: nameOf(verdict.chapter) }))
            : drawVerdict(false, sayOtherType(verdict.kind));
    });

    input.addEventListener("input", refresh);
    return { refresh, drawn: [drawn, result] };
}

export const hasRoll = (day, { chapter }) => day.chapters.some((row) => row.chapter === chapter && row.roll);

function explainRoll(election) {
    const { day, page } = election;

    if (day.groups?.some((row) => row.chapter === page.chapter)) {
        return _("An interest group has no voter roll. Its members vote through their chapters.");
    }
    if (!hasRoll(day, page) && !page.isHq) {
        return day.chapters.some((row) => row.chapter === page.chapter && row.counted_by === "hq")
            ? _("Headquarters lists this chapter's voters from its own copy. They cannot get proofs.")
            : _("This chapter has no signed voter roll for this date.");
    }
    return page.isHq ? _("The voters of all chapters, with each person once.")
        : [_("The members who had a vote when the count date began, with their current names and addresses."),
           hasLinked(day, page) && [" ", sayLinkedVote], " ", noteMergers(election)];
}

/* Draw the election of a count date that has begun.  Resolve to {drawn, refresh()}. */
export async function drawElection(day, page, nameOf) {
    const hasChoice = day.organizations + day.affiliates > 0;
    const chosen = ((hasChoice && recall(`voting ${day.date}`)) || "individual").split(" ");
    const boxes = types.map(({ kind }) => el("input", { type: "checkbox", value: kind, checked: chosen.includes(kind) }));
    const voting = () => boxes.filter((box) => box.checked).map((box) => box.value);
    const election = { day, page, nameOf, voting };
    const quorum = page.isHq && day.closed && quorumPart(election);
    const own = [rollPart, lookUpPart].map((part) => (page.isHq || hasRoll(day, page)) && part(election));
    const check = checkPart(election);
    const refresh = () => Promise.all([quorum, ...own, check].map((part) => part && part.refresh()));
    const onchange = ({ target }) => {
        target.checked ||= voting().length === 0;
        remember(`voting ${day.date}`, voting().join(" "));
        refresh();
    };

    await refresh();
    return { refresh, drawn: el("section", { class: "election" },
        hasChoice && el("fieldset", { onchange }, el("legend", {}, _("Who votes")),
           boxes.map((box, at) => el("label", { class: "choice" }, box, types[at].title))),
        el("div", { class: "cards" },
           quorum && el("section", { class: "card quorum" }, el("h2", {}, _("Quorum")), quorum.drawn),
           el("section", { class: "card roll" }, el("h2", {}, _("Voter roll")),
              el("p", { class: "hint" }, explainRoll(election)), own[0].drawn)),
        el("details", { class: "screen-only proof" }, el("summary", {}, _("Voters' proofs")),
           el("p", {}, _("A proof is one line of text that shows that a member is on a chapter's voter roll, without" +
               " naming the member. Members get it from their own chapter's secretary.")),
           own[1].drawn, check.drawn)) };
}
