/* SPDX-License-Identifier: MPL-2.0 */
/* day.js - Show one count date: its warnings, its election, its dues and each chapter's count. */
import { sumOf } from "./chapters.js";
import { drawClasses } from "./day_classes.js";
import { closeDay, editDay, editPayment, withdrawDay } from "./day_dialogs.js";
import { drawNotes, noteClosedTwice, notesOfMergers, notesOfRates, notesOfVoters } from "./day_notes.js";
import { drawReview } from "./day_review.js";
import { byHome, countColumns, describeRates, isMonthly, markDay, purposeOf, rowsByHome, titleOfDays } from "./day_terms.js";
import { dialogButton } from "./dialog_button.js";
import { el, fill, replace, update } from "./dom.js";
import { askDues, askDuesOf, drawAllDues, drawDuesCard } from "./dues.js";
import { drawElection, hasRoll, titleOfVoters } from "./election.js";
import { drawElectionSteps } from "./election_steps.js";
import { _, date, number, time } from "./language.js";
import { follow } from "./live.js";
import { trouble } from "./message.js";
import { go } from "./navigation.js";
import { backLink, figures, heading, mark } from "./pieces.js";
import { directMembers, drawRegions, hqLast, regionColumn } from "./regions.js";
import { ask, chapterNames } from "./server.js";
import { figureColumn, table } from "./table.js";

const nameCell = ({ chapter, name }) => chapter === undefined ? _("Total")
    : chapter === "hq" ? directMembers : el("bdi", {}, name || chapter);

function markCount(row) {
    if (row.signed_two) {
        return mark("bad", _("Signed twice"));
    }
    if (row.compared === false) {
        return mark("bad", _("Differs from member list"));
    }
    if (row.counted_by !== "chapter") {
        return mark("warn", row.counted_by === "hq" ? _("Counted by headquarters") : _("Missing"));
    }
    return mark("good", row.compared ? _("Signed and verified") : _("Signed"));
}

function explainCount(day, row) {
    const why = day.why_missing.find(({ chapter }) => chapter === row.chapter);

    if (why !== undefined) {
        return !day.closed && why.heard && fill(_("Last contact: {when}"), { when: time(why.heard) });
    }
    return row.compared === null && (row.changed_since > 0
        ? fill(_("Matches the member list, apart from later changes ({count})."),
               { count: number(row.changed_since) })
        : _("It could not be compared with the member list."));
}

function drawCounts(day, nameOf) {
    const votersIn = (code) =>
        day.voter_list?.chapters.find((row) => row.chapter === code)?.voters_by_home.individuals;
    const counted = rowsByHome(day).map((row) => ({ ...row, voters: votersIn(row.chapter) }));
    const total = { ...byHome(day), members_expired: sumOf(counted, "members_expired"),
                    voters: day.voter_list?.voters.individuals };
    const lacks = (row) => day.missing.includes(row.chapter);
    /* A count that is not used is not part of the total, so its figures are left out. */
    const absent = day.missing.filter((code) => !counted.some((row) => row.chapter === code)).map((chapter) => {
        const { region, signed_two: twice, compared } = day.chapters.find((row) => row.chapter === chapter) ?? {};

        return { chapter, name: nameOf(chapter), region, signed_two: twice, compared };
    });
    const drawState = (row) => {
        const why = row.chapter && explainCount(day, row);

        return row.chapter && [markCount(row), [why, ...notesOfMergers(row.incoming ?? [], nameOf)].filter(Boolean)
            .map((text) => el("div", { class: "small" }, text))];
    };

    return el("section", { class: "counts" }, el("h2", {}, _("Members by chapter")),
        table(`${_("Members by chapter")} ${day.date}`, [
            [_("Chapter"), nameCell], regionColumn(day.chapters), [_("Status"), drawState], ...countColumns(total),
            figureColumn(_("Overdue"), "members_expired"),
            day.voter_list && figureColumn(titleOfVoters(day.voter_list), "voters"),
        ], [...absent, ...counted].sort((a, b) => lacks(b) - lacks(a) || hqLast(a, b)), { total }),
        day.closed && absent.length > 0 &&
            el("p", { class: "hint" }, _("The total also includes the counts that are missing here.")));
}

function drawDayRegions({ date: when, regions }) {
    return drawRegions(_("Members by region"), regions, [
        figureColumn(_("Chapters"), "chapters"),
        regions?.some((row) => row.not_counted > 0) && figureColumn(_("Chapters not counted"), "not_counted"),
        figureColumn(_("Members"), "members"),
    ], `${_("Members by region")} ${when}`);
}

function drawGroups({ date: when, groups }) {
    return groups?.length > 0 && el("section", { class: "groups" },
        el("h2", {}, _("Interest groups")),
        el("p", { class: "detail" }, _("Their members also belong to a chapter, so they do not count toward"
          + " the figures above, dues or elections.")),
        table(`${_("Interest groups")} ${when}`, [
            [_("Interest group"), nameCell], regionColumn(groups),
            [_("Members"), (row) => row.memberships === null ? _("Missing") : number(row.memberships), "figure"],
        ], groups, { compact: true }));
}

async function drawDues(day, page) {
    if (page.isHq) {
        return drawAllDues(day, await askDues(day));
    }
    const dues = await askDuesOf(day, page.chapter);

    return dues ? drawDuesCard(_("Dues"), dues) : el("p", {}, _("No dues are owed for this count date."));
}

function drawTools(day, page, nameOf, redraw) {
    const change = (text, work, look) => dialogButton(text, async () => {
        await work();
        await redraw();
    }, look);

    if (day.closed) {
        return [page.isHq && !page.readOnly && day.currency && change(_("Payment details"), () => editPayment(day)),
                el("a", { class: "button", href: `#/day/${day.date}/certificate` }, _("Certificate"))];
    }
    return page.isHq && !page.readOnly && [
        change(_("Edit"), () => editDay(day.date)),
        day.opened ? change(_("Close this count date"), () => closeDay(day.date, nameOf), "main")
            : (day.for || !isMonthly(day)) && dialogButton(_("Withdraw this count date"), async () => {
                if (await withdrawDay(day)) {
                    go("#/days", { replace: true });
                }
            }, "danger")];
}

const votersOf = ({ voter_list: list }) => list ? [[titleOfVoters(list), list.voters.individuals]] : [];

async function drawSummary(day, page, nameOf, redraw) {
    return [
        heading(date(day.date), drawTools(day, page, nameOf, redraw)),
        el("div", { class: "apart day-summary" },
           el("div", {}, el("p", {}, el("strong", {}, purposeOf(day)), markDay(day)),
              day.currency && el("p", { class: "detail" }, await describeRates(day)),
              !day.opened && el("p", { class: "detail" },
                                _("Every chapter will count its active members at 00:00 UTC on this date."))),
           day.opened && figures(...votersOf(day), [_("Members in the federation"), day.members])),
        drawNotes(noteClosedTwice(day), day.for === "election" && notesOfVoters(day),
                  await notesOfRates(day))];
}

/* Only headquarters can count the federation's voters with each person once. */
async function askDay(when, page) {
    const { days } = await ask("days.list");
    const isElection = days.some((day) => day.date === when && day.for === "election");

    return ask("days.show", { date: when, deep: page.isHq && isElection });
}

export async function showDay(main, page, when) {
    const nameOf = await chapterNames();
    const [summary, election, tables] = [el("div", {}), el("div", {}), el("div", {})];
    let [electionState, votersState, parts] = ["", "", null];
    let newest = 0;

    const redraw = async () => {
        const turn = ++newest;
        const day = await askDay(when, page);
        const above = await drawSummary(day, page, nameOf, redraw);
        const dues = day.currency && await drawDues(day, page).catch(trouble);
        const rows = day.review?.filter((row) => page.isHq || (row.chapter === page.chapter && !day.closed));
        const review = await drawReview({ ...day, review: rows }, nameOf, page.isHq);
        const state = day.for === "election" ? JSON.stringify(
            [day.opened, day.closed, hasRoll(day, page), day.missing.length > 0, day.organizations + day.affiliates > 0]) : "";
        const voters = JSON.stringify(day.voter_list);

        if (turn !== newest) {
            return;
        }
        update(summary, above, !day.closed && review);
        update(tables, dues, day.opened && [
            drawCounts(day, nameOf),
            el("div", { class: "two-tables" }, drawClasses(day), drawDayRegions(day), drawGroups(day)),
            day.closed && review]);
        /* The election has fields, so it is drawn again only when its parts change. */
        if (state !== electionState) {
            [electionState, votersState] = [state, voters];
            parts = state && day.opened && await drawElection(day, page, nameOf);
            replace(election, state && [await drawElectionSteps(day, page, nameOf), parts?.drawn]);
        } else if (voters !== votersState && parts) {
            votersState = voters;
            await parts.refresh();
        }
    };

    await follow(summary, page, redraw);
    replace(main, backLink("#/days", titleOfDays()), summary, election, tables);
}
