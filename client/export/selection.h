/* SPDX-License-Identifier: MPL-2.0 */
/* selection.h - Read the members with the given ids, and keep them for several passes.
 *
 * The web UI exports a selection, or copies its addresses.  The members may belong to any
 * chapter, and have the fields that this node may see. */
#ifndef CHAPTERCTL_SELECTION_H
#define CHAPTERCTL_SELECTION_H

#include "client/base/spool.h"
#include "client/import/match/own.h"

/* A zeroed struct is empty. */
struct selection {
    struct session *session;
    struct spool members;
    uint64_t count;
    uint64_t missing; /* ids that no member has */
    uint64_t foreign; /* members of other chapters than this node's */
    json_t *chapters; /* the code of every chapter -> whether HQ has revoked it */
};

/* Read the members.  `ids` is an array, in which a repeated id counts once.  Report any
 * failure.  Call selection_done() in any case. */
enum exit_code selection_read(struct session *session, const json_t *ids,
                              struct selection *selection) MUST_CHECK;
/* Add a member who has been read in another way.  This is for selection_visit_sharing(). */
enum exit_code selection_add(struct session *session, struct slice member,
                             struct selection *selection) MUST_CHECK;
void selection_done(struct selection *selection);
/* Visit the members in the order of the ids. */
enum exit_code selection_visit(struct selection *selection, own_visit *visit,
                               void *context) MUST_CHECK;
/* Visit at least all members, of any chapter, who have the e-mail address of a selected one. */
enum exit_code selection_visit_sharing(struct selection *selection, own_visit *visit,
                                       void *context) MUST_CHECK;
bool selection_is_revoked(const struct selection *selection, struct slice member);

#endif
