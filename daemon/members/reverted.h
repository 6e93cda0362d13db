/* SPDX-License-Identifier: MPL-2.0 */
/* reverted.h - Keep track of the members whom one request has reverted while undoing an import.
 *
 * An import may change a member several times, but undo.c counts the member once.  A dry run
 * stores nothing, so it also keeps here the versions that its later steps build on. */
#ifndef CHAPTERD_MEMBERS_REVERTED_H
#define CHAPTERD_MEMBERS_REVERTED_H

#include "daemon/own/fields.h"
#include "daemon/own/id_table.h"

#define REVERTED_SIZE_MAX (16 * 1024 * 1024) /* of `versions`; a request should end there */

enum reverted_how { REVERTED_ADDED, REVERTED_CHANGED, REVERTED_REMOVED, REVERTED_HOW_COUNT };

/* A zeroed struct is empty. */
struct reverted {
    uint64_t members[REVERTED_HOW_COUNT];
    struct id_table steps;
    struct mp_writer versions;
};

void reverted_done(struct reverted *reverted);
/* Count a step.  `values` is the version that a dry run would have stored, or else NULL. */
enum status reverted_note(struct reverted *reverted, const uint8_t id[ID_SIZE],
                          enum reverted_how how,
                          const struct slice values[TIERS_ALL]) MUST_CHECK;
/* Get the version that a dry run noted last.  It is valid until the next note. */
bool reverted_version(const struct reverted *reverted, const uint8_t id[ID_SIZE],
                      struct slice out_values[TIERS_ALL]);

#endif
