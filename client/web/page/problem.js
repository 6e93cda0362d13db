/* SPDX-License-Identifier: MPL-2.0 */
/* problem.js - Describe a failed request in the reader's language.
 *
 * The message is made from codes: the daemon's cause if there is one, or else its status code, or
 * else the HTTP status.  The daemon's English text is only ever shown as a technical detail. */
import { _ } from "./language.js";
import { describeRefusal } from "./refusals.js";

const NO_ANSWER = 0; /* in place of an HTTP status */
const DAEMON_SILENT = 502;

/* What each request does: "reads", "writes" in one transaction, or writes in "steps". */
const effects = new Map([["effects", "reads"], ["page", "reads"], ["status", "reads"], ["sync", "reads"]]);

export function learnEffects(known) {
    Object.entries(known).forEach(([name, effect]) => effects.set(name, effect));
}

/* Sends "change" after a request that may have changed data, and "outage" if the server is silent. */
export const requests = new EventTarget();

/* Assume the worst of a request that is not known yet.  The three in the list need write
 * access, but their failure must not suggest that members may have changed. */
export const effectOf = (name) => ["bulk.begin", "keys.waiting", "source.report"].includes(name)
    ? "reads" : effects.get(name) ?? "steps";

function describeStatus(status) {
    switch (status) {
    case "AGAIN":
    case "LOCKED":
    case "TIMEOUT":
        return _("The system is busy. Try again in a moment.");
    case "NOT_FOUND":
        return _("This entry was not found. Someone may have removed it.");
    case "EXISTS":
        return _("This entry already exists.");
    case "INVALID":
    case "USAGE":
        return _("The request was not accepted. Check what you entered.");
    case "TOO_LARGE":
        return _("This is more than can be handled at once.");
    case "DENIED":
        return _("This is not permitted. Ask your administrator.");
    case "REFUSED":
        return _("This is not possible at the moment.");
    case "NO_SPACE":
        return _("There is no storage space left. Ask your administrator to free some.");
    default:
        return _("An unexpected error occurred. If it happens again, tell your administrator.");
    }
}

function describeSilence(code) {
    switch (code) {
    case NO_ANSWER:
        return _("The connection to the server was lost. Check your internet connection.");
    case 413:
        return _("This is too large for the web server. Split the file, or ask your administrator to raise the limit.");
    case 504:
        return _("The server took too long to answer.");
    default:
        return _("The server is not responding. If this continues, tell your administrator.");
    }
}

const sayUncertain = (effect) => effect === "import"
    ? _("The import may have been made all the same, or may still be running. Wait a few minutes, then check the list of past imports before you import the file again.")
    : _("Your change may have been saved all the same. Reload the page and check before you try again.");

const sayUnsaved = (effect) => effect === "writes"
    ? _("Nothing was saved.")
    : _("If part of the work was already done, that part is saved.");

/* Whether the request may have reached the daemon although no answer came back. */
const isUnanswered = (code, answer) => answer.error === undefined && code !== 422
    ? code !== 413 : code === DAEMON_SILENT && answer.code !== undefined;

/* Return [what happened, what became of the change]. */
function describe(code, answer, effect) {
    const changes = effect !== "reads";

    if (answer.error === undefined && code !== 422) { /* not an answer of our server */
        return [describeSilence(code), changes && (isUnanswered(code, answer) ? sayUncertain(effect) : _("Nothing was saved."))];
    }
    if (code === DAEMON_SILENT) {
        return [_("The membership service is not responding. If this continues, tell your administrator."),
                changes && isUnanswered(code, answer) && sayUncertain(effect)];
    }
    const specific = describeRefusal(answer);

    return specific === null ? [describeStatus(answer.code), changes && sayUnsaved(effect)]
        : [specific, effect === "import" && sayUnsaved(effect)];
}

/* A failed request.
 *   code     the HTTP status, or 0 if no complete answer came
 *   status   the name of the daemon's status code, such as "NOT_FOUND"
 *   cause    the daemon's cause code, such as "not-an-email", with its `values`
 *   field    the field or argument that was refused
 *   isOutage whether the server or the daemon gave no answer
 *   isUncertain whether the request may have changed data all the same
 *   details  lines in English, for an administrator
 *   remedy   what to do, if the web server has translated the error itself
 * answer is the reply's body, or the result of one failed change. */
export class Problem extends Error {
    constructor(code, answer, effect = "writes") {
        /* A skipped transfer has no code. */
        const translated = answer.error !== undefined && code !== DAEMON_SILENT &&
            answer.code === undefined && answer.ok === undefined;

        super(translated ? answer.error : describe(code, answer, effect).filter(Boolean).join(" "));
        this.code = code;
        this.isOutage = code === NO_ANSWER || (code >= DAEMON_SILENT && code <= 504);
        this.isUncertain = effect !== "reads" && isUnanswered(code, answer);
        this.status = answer.code;
        this.cause = answer.cause;
        this.field = answer.field;
        this.values = answer.values ?? {};
        this.remedy = (translated && answer.remedy) || "";
        this.details = answer.error === undefined ? [code !== NO_ANSWER && `HTTP ${code}`].filter(Boolean)
            : [answer.error, answer.remedy].filter((line) => line && !translated);
        this.answer = answer;
    }
}

async function readResponse(responding, effect) {
    let response;
    let body;

    try {
        response = await responding;
        body = await response.blob();
    } catch {
        throw new Problem(NO_ANSWER, {}, effect);
    }
    const isJson = response.headers.get("Content-Type")?.startsWith("application/json");
    const answer = isJson ? await new Response(body).json().catch(() => null) : null;

    if (!response.ok) {
        throw new Problem(response.status, typeof answer?.error === "string" ? answer : {}, effect);
    }
    /* A proxy can end a body early without an error, or answer with its own sign-in page. */
    if (isJson ? answer === null : body.type.startsWith("text/html")) {
        throw new Problem(NO_ANSWER, {}, effect);
    }
    return new Response(body, { headers: response.headers });
}

/* Wait for the whole response, and throw a Problem unless the request has succeeded. */
export async function completed(responding, effect) {
    try {
        return await readResponse(responding, effect);
    } catch (error) {
        if (error.isOutage || error.code === 401) {
            requests.dispatchEvent(new Event("outage"));
        }
        throw error;
    } finally {
        if (effect !== "reads") {
            requests.dispatchEvent(new Event("change"));
        }
    }
}
