/* SPDX-License-Identifier: MPL-2.0 */
/* draft.js - Keep the file that is being imported, and the choices made for it.
 *
 * The draft outlives the import page, so the user can look something up elsewhere and come back.
 * It is held in memory only, because it contains personal data. */

/* The answer that each box of import_cells.js sends, while its key in the choices is set. */
export const BOX_ANSWERS = { accept: "accept = changes-wait", replace: "accept = reverts-edit" };

let draft = null;

addEventListener("beforeunload", (event) => draft !== null && event.preventDefault());

export const currentDraft = () => draft;

/* Read the file now, because it may be changed or gone later. */
export async function startDraft(file) {
    draft = { name: file.name, bytes: await file.arrayBuffer(), labels: new Map(), importing: null,
              choices: { file: file.name, modified: Math.floor(file.lastModified / 1000), answers: [] } };
}

/* A slow import may end after the user has dropped the next file, which must stay. */
export function discardDraft(finished) {
    if (draft === finished) {
        draft = null;
    }
}
