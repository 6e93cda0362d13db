/* SPDX-License-Identifier: MPL-2.0 */
/* server.js - questions to chapterctl web, which asks the daemon. */
import { language } from "./language.js";
import { save } from "./pieces.js";
import { completed, effectOf, Problem } from "./problem.js";

export { Problem };

const send = (name, body) => fetch(`/api/${name}`, { method: "POST", body, headers: { "Accept-Language": language } });
const post = (name, body, effect = effectOf(name)) => completed(send(name, body), effect);

export async function ask(name, args = {}) {
    return (await post(name, JSON.stringify(args), args.dry_run ? "reads" : undefined)).json();
}

/* Ask for a file, and hand it to the browser under the given name. */
export async function download(name, args, fileName) {
    save(fileName, await (await post(name, JSON.stringify(args))).blob());
}

/* Download an encrypted backup, and save it once all of it has arrived.  onProgress gets 0 to 1. */
export async function downloadBackup(name, args, onProgress = () => {}) {
    let received = 0;
    const watch = (response) => new Response(response.body.pipeThrough(new TransformStream({
        transform(piece, stream) {
            received += piece.length;
            onProgress(received / Number(response.headers.get("Backup-Size") ?? Infinity));
            stream.enqueue(piece);
        },
    })), response);
    const response = await completed(send(name, JSON.stringify(args)).then(watch), "reads");
    const [, file] = /"(.+)"/.exec(response.headers.get("Content-Disposition")) ?? [];

    if (received !== Number(response.headers.get("Backup-Size"))) { /* a proxy has ended it early */
        throw new Problem(0, {}, "reads");
    }
    save(file, await response.blob());
}

/* All of a list that comes in pages: the daemon's answers, one after the other. */
export async function* pages(name, args = {}) {
    let cursor = {};

    do {
        const page = await ask(name, { ...args, ...cursor });
        yield page;
        cursor = page.cursor ? { cursor: page.cursor } : null;
    } while (cursor !== null);
}

/* A list of members with what was chosen for it.  The server keeps neither. */
export function sendList(file, choices) {
    return post("import", new Blob([JSON.stringify(choices), "\n", file]), choices.apply ? "import" : "reads");
}

/* One change of one member: the daemon's result for it.  An edit's result has `undo`, if it changed anything. */
export async function change(operation) {
    const { results: [result], undo } = await ask("members.apply", { ops: [operation], undoable: Boolean(operation.expect) });

    if (!result.ok) {
        throw new Problem(422, result);
    }
    return { ...result, undo };
}

/* code -> name, of every chapter. */
export async function chapterNames() {
    const { chapters } = await ask("chapters.list");

    return (code) => chapters.find(({ chapter }) => chapter === code)?.name || code;
}
