/* SPDX-License-Identifier: MPL-2.0 */
/* record.h - a record as this node may see it: the fields of the tiers that it holds. */
#ifndef CHAPTERD_CONTROL_MEMBERS_RECORD_H
#define CHAPTERD_CONTROL_MEMBERS_RECORD_H

#include "proto/record.h"

struct node;
struct node_feed;
struct store_txn;

#define FIELD_VIEWS_MAX (3 * RECORD_FIELDS_MAX + 8)

struct field_view {
    struct slice name;
    struct slice raw;
};

struct record_view {
    struct node *node;
    const struct node_feed *feed;
    struct store_txn *txn;
    const struct change *change; /* its federation value is there */
    struct slice hq;             /* SLICE_NONE if this node does not hold it */
    struct slice chapter;        /* tier chapter, own members only */
    struct field_view fields[FIELD_VIEWS_MAX];
    size_t field_count;
    uint8_t id[UUID_TEXT_SIZE + 1]; /* raw values that are not stored so */
    uint8_t code[CODE_SIZE + 1];
    uint8_t seq[9];
    uint8_t updated[32];
};

/* Looks up the tiers; with_private: tier chapter, too.  Fields are gathered by the writers. */
enum status record_view_init(struct record_view *view, struct node *node,
                             const struct node_feed *feed, struct store_txn *txn,
                             const struct change *change, bool with_private) MUST_CHECK;
/* The contract's map of a member. */
void record_view_write_member(struct record_view *view, struct mp_writer *writer);
/* The fields alone, without id, chapter, seq and updated. */
void record_view_write_fields(struct record_view *view, struct mp_writer *writer);
bool record_view_text(const struct record_view *view, const char *name, struct slice *out_text);

#endif
