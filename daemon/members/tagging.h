/* SPDX-License-Identifier: MPL-2.0 */
/* tagging.h - Add a tag to one of this chapter's members, or remove one.
 *
 * The tags are read and written in one step, so two people who tag the same member at the same
 * time lose nothing.  "members.tag", "members.untag" and their undo call this module. */
#ifndef CHAPTERD_MEMBERS_TAGGING_H
#define CHAPTERD_MEMBERS_TAGGING_H

#include "daemon/members/imports.h"
#include "daemon/members/tags.h"

struct tagging {
    struct slice tag; /* valid and trimmed */
    bool add;
    struct import *bulk; /* may be NULL */
    const char *who;
    char field[sizeof TAGS_FIELD]; /* for a member who has no tags yet; "": TAGS_FIELD */
};

/* The member who was tagged last, and probably shows how the field is spelled. */
struct tag_example {
    uint8_t id[ID_SIZE];
};

/* Set tagging->field to the spelling that this chapter's members already use, such as "Tags",
 * so that an export has one column of tags. */
enum status tagging_choose_field(struct node *node, struct tagging *tagging) MUST_CHECK;

/* `*out_changed` is false if the member's tags were already as requested. */
enum status tagging_apply(struct node *node, const struct tagging *tagging,
                          const uint8_t id[ID_SIZE], bool *out_changed,
                          struct write_result *out_result) MUST_CHECK;

#endif
