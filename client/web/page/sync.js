/* SPDX-License-Identifier: MPL-2.0 */
/* sync.js - Keep the status in the header and the banner up to date, on every page. */
import { problemsOf } from "./alarms.js";
import { el, fill, replace, update } from "./dom.js";
import { _, n_, number } from "./language.js";
import { isPaused, onPause } from "./live.js";
import { requests } from "./problem.js";
import { ask } from "./server.js";

const CALM_MS = 15000;
const CHANGING_MS = 3000; /* for a state that is about to end */
const CHANGING_POLLS_MAX = 20; /* after that, the state is not about to end */
const AFTER_CHANGE_MS = 500; /* time for headquarters to confirm a change */

const banner = document.getElementById("banner");

let isHq = false;
let state = null; /* what is shown */
let polls = 0; /* in that state */
let asked = 0; /* the number of the latest question or change; older answers are outdated */
let latest = null; /* the promise of the state that was last asked for */
let timer = 0;
let onBack = () => {};

const syncing = { tone: "busy", word: _("Syncing"), changing: true };

function stateOfFailure(error) {
    if (error.code === 401) {
        return { tone: "bad", word: _("Signed out"), failed: true,
                 text: _("You are no longer signed in. Your saved changes are safe. Open your personal link again.") };
    }
    return {
        tone: "bad", word: _("Disconnected"), failed: true, changing: true, details: error.details,
        text: error.code === 502 && error.answer.error !== undefined
            ? _("The membership service is not responding. Saved changes are safe, but you cannot make new ones. If this continues, tell your administrator.")
            : _("This page has lost its connection. Saved changes are safe, but you cannot make new ones. It will reconnect by itself."),
    };
}

function stateOfProblem({ code, kind, tone, lines: [text] }) {
    const offline = code === "hq-offline" || code === "no-network";
    const word = offline ? _("Offline") : kind === "connection" ? _("Not syncing")
        : kind === "blocking" ? _("Read-only") : _("Action needed");

    return { tone, word, text, code };
}

/* Say "Up to date" only if the daemon knows that it is. */
function stateOfSync({ state: sync, hears_hq: hearsHq, unsent, offline }) {
    if (sync === "quarantined" || sync === "recovering") {
        return { tone: "bad", word: _("Read-only") };
    }
    if (!isHq && !hearsHq) {
        return { tone: "off", word: _("Connecting"), changing: true };
    }
    if (sync === "catching-up" || unsent !== 0) {
        return syncing;
    }
    return isHq && offline > 0
        ? { tone: "off", word: fill(n_("{count} chapter offline", "{count} chapters offline", offline), { count: number(offline) }) }
        : { tone: "good", word: _("Up to date") };
}

function stateOf(summary) {
    const problems = problemsOf(summary.alarms);
    const root = problems.find(({ kind }) => ["blocking", "connection", "urgent"].includes(kind));

    return { ...root ? stateOfProblem(root) : stateOfSync(summary), summary,
             reminders: root ? [] : problems.filter(({ kind }) => kind === "reminders").map(({ code }) => code) };
}

/* The polled summary has no English texts, so fetch them when they are unfolded. */
async function fillDetails({ target }) {
    if (target.open) {
        const lines = state.details ?? await ask("status", { chapter: "hq" }).then(
            ({ alarms }) => problemsOf(alarms).find(({ code }) => code === state.code)?.details, () => []);

        replace(target.lastChild, (lines ?? []).map((line) => el("p", { lang: "en" }, line)));
    }
}

function drawBanner({ tone, text, code, details, failed }) {
    const sentence = el("p", {}, text, ["endings-waiting", "links-waiting"].includes(code) &&
        [" ", el("a", { href: "#/status" }, _("See what to do"))]);

    if (!text) {
        banner.replaceChildren();
    } else if (!banner.querySelector("p")?.isEqualNode(sentence)) { /* or the details would close */
        replace(banner, el("div", { class: `banner ${tone}${failed ? " failed" : ""}` }, sentence,
            (code || details?.length > 0) && el("details", { class: "technical", ontoggle: fillDetails },
                el("summary", {}, _("Technical details")), el("div", {}))));
    }
}

/* A green status would tell a reader without a backup that the data is safe. */
function withBackup(shown) {
    const others = shown.reminders?.filter((code) => code !== "backup-unheld");

    return shown.tone === "good" && others.length < shown.reminders.length
        ? { tone: "warn", word: _("Not backed up"), reminders: others } : shown;
}

function drawHeaderStatus(shown) {
    const { tone, word, reminders: { length: count } = [] } = withBackup(shown);

    update(document.getElementById("sync"),
        el("a", { href: "#/status", class: `sync ${tone}`, title: _("Show the sync status") }, el("span", {}, word),
           count > 0 && el("span", { class: "reminders", role: "img",
                                     "aria-label": `${_("Needs attention")} (${count})` }, number(count))));
}

function schedule(ms) {
    clearTimeout(timer);
    timer = setTimeout(() => document.hidden || isPaused() || refreshSync(), ms);
}

/* Ask now.  Resolve to the state: {tone, word, text?, summary?}. */
export async function refreshSync() {
    const question = ++asked;

    latest = ask("sync").then(stateOf, stateOfFailure);
    const next = await latest;
    const isBack = state?.failed && !next.failed;

    if (question === asked) {
        polls = next.word === state?.word ? polls + 1 : 0;
        state = next;
        if (!isPaused()) {
            drawHeaderStatus(state);
        }
        drawBanner(state);
        schedule(state.changing && polls < CHANGING_POLLS_MAX ? CHANGING_MS : CALM_MS);
        if (isBack) {
            onBack();
        }
    }
    return next;
}

/* Return the count of an alarm or a notice in the latest poll, or 0. */
export const countOfAlarm = async (wanted) =>
    (await latest)?.summary?.alarms.find(({ code }) => code === wanted)?.values?.count ?? 0;

function noteChange() {
    asked++;
    if (state?.tone === "good" && !isPaused()) {
        drawHeaderStatus({ ...state, ...syncing });
    }
    schedule(AFTER_CHANGE_MS);
}

/* Start to poll.  back() is called whenever the server answers again after an outage. */
export function startSync(page, back) {
    isHq = page.isHq;
    onBack = back;
    banner.setAttribute("role", "status");
    requests.addEventListener("change", noteChange);
    requests.addEventListener("outage", () => state?.failed || schedule(0));
    document.addEventListener("visibilitychange", () => schedule(0));
    addEventListener("online", () => schedule(0));
    onPause(() => isPaused() ? drawHeaderStatus({ tone: "off", word: _("Paused") }) : refreshSync());
    refreshSync();
}

/* For a page that could not start: load it again as soon as the server answers. */
export function reloadWhenBack() {
    setTimeout(() => ask("sync").then(() => location.reload(),
                                      (error) => error.isOutage ? reloadWhenBack() : location.reload()), CHANGING_MS);
}
