/* SPDX-License-Identifier: MPL-2.0 */
/* chapters.h - Suspend, resume, revoke and edit chapters in the roster (HQ's list of chapters).
 *
 * The control commands behind `chapterctl chapters` call this module at headquarters.  It also
 * records the new addresses that chapters announce.  node_turn() calls chapters_turn() on every
 * node to apply the consequences of such changes. */
#ifndef CHAPTERD_HQ_CHAPTERS_H
#define CHAPTERD_HQ_CHAPTERS_H

#include "proto/record.h"

struct link;
struct node;

struct chapters_edit {
    const char *name;    /* NULL: unchanged */
    const char *country; /* NULL: unchanged; "": no country */
    bool has_region;
    struct slice region; /* empty: no region */
    bool has_type;
    bool is_group;
    bool has_records_max;
    bool has_bytes_max;
    uint64_t records_max; /* 0: unlimited */
    uint64_t bytes_max;   /* per tier; 0: unlimited */
};

/* Change a chapter's state or details.  On failure, `*out_error` is a message for the user. */
enum status chapters_set_state(struct node *node, const char *code, enum chapter_state state,
                               const char **out_error) MUST_CHECK;
enum status chapters_edit(struct node *node, const char *code, const struct chapters_edit *edit,
                          const char **out_error) MUST_CHECK;
/* Handle a chapter's announcement of a new address. */
void chapters_on_address(struct node *node, struct link *link, struct slice message);
/* At a restored HQ, close epochs again if their closed head may be lost (R21.13).  Call this in
 * every turn. */
void chapters_turn(struct node *node);

#endif
