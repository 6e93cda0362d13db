/* SPDX-License-Identifier: MPL-2.0 */
/* actions.js - Act on a selection of members, for the member table and for a member's page.
 *
 * A selection is {page, ids, name, tags, columns, undated, changed}.  ids is in the table's order, and name is
 * given for a single member.  tags lists the existing tags, and columns the fields that the table shows.
 * undated says that the members were chosen because they have no end date.
 * changed() is called after a change, and again after its undo.  Each action reports its own outcome,
 * and resolves to true if it was done.  Its code is fetched when it is first used. */
import { hush, say, trouble } from "./message.js";

const lazy = (file, name) => async (selection) => {
    hush(); /* an old message must not pass for this action's outcome */
    try {
        return await (await import(`./${file}.js`))[name](selection);
    } catch (error) {
        say(trouble(error));
        return false;
    }
};

export const renewMembers = lazy("action_renew", "renew");
export const approveMembers = lazy("action_answer", "approve");
export const declineMembers = lazy("action_answer", "decline");
export const chooseChapters = lazy("action_apply", "chooseChapters");
export const tagMembers = lazy("action_tag", "tag");
export const setCountry = lazy("action_set", "setCountry");
export const setClass = lazy("action_set", "setClass");
export const setForLife = lazy("action_set", "setForLife");
export const recordDeath = lazy("action_death", "record");
export const correctDeath = lazy("action_death", "correct");
export const copyAddresses = lazy("action_export", "copyAddresses");
export const exportMembers = lazy("action_export", "exportFile");
export const transferMembers = lazy("action_transfer", "transfer");
export const mergeMembers = lazy("action_merge", "merge");
export const removeMembers = lazy("action_remove", "remove");
