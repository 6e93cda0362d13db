/* SPDX-License-Identifier: MPL-2.0 */
/* link_write.h - Pass the changes that follow from applications to the gate. */
#ifndef CHAPTERD_APPLICATIONS_LINK_WRITE_H
#define CHAPTERD_APPLICATIONS_LINK_WRITE_H

#include "daemon/own/write.h"

#define LINK_RETRY_MS 500 /* the pause after REFUSED */

/* A list of these is sorted by name, and ends with a zeroed one. */
struct link_field {
    const char *name;
    const char *text; /* "" deletes the field, and NULL leaves it alone */
};

/* Check whether members may change now.  They may not during a recovery or a count. */
bool link_may_write(struct node *node);
/* Do the same for lost values (FROM_REFILL), which must be back before a count that is due. */
bool link_may_repair(struct node *node);
/* Write a map of `fields`, and of those in the map `others` that they do not replace. */
enum status link_fields(const struct link_field *fields, struct slice others,
                        struct mp_writer *writer) MUST_CHECK;
/* Put `fields` and op.fields into a member.  Return REFUSED if members may not change now.  A
 * refusal by the gate is only logged.  The chapter asks HQ again when it has more room. */
enum status link_write(struct node *node, const uint8_t id[ID_SIZE], struct write_op op,
                       const struct link_field *fields) MUST_CHECK;

/* Do the same for the upkeep of a link.  The arguments after `id` are the fields. */
#define LINK_UPDATE(node, id, ...)                                                             \
    link_write(node, id, (struct write_op){ .source = FROM_LINK },                             \
               (struct link_field[]){ __VA_ARGS__, { 0 } })

#endif
