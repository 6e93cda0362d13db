/* SPDX-License-Identifier: MPL-2.0 */
/* record.h - Combine all the fields of a record that this node can see.
 *
 * A record's fields are stored in up to three groups (tiers), according to who may see them:
 * every node, only HQ and the chapter, or only the chapter.  The handlers that list, search and
 * show members use a record_view to merge the tiers that this node has. */
#ifndef CHAPTERD_CONTROL_MEMBERS_RECORD_H
#define CHAPTERD_CONTROL_MEMBERS_RECORD_H

#include "proto/record.h"

struct node;
struct node_feed;
struct store_txn;

#define FIELD_VIEWS_MAX (3 * RECORD_FIELDS_MAX + 10)
#define RECORD_VERSION_SIZE 33

struct field_view {
    struct slice name;
    struct slice raw;
};

struct record_view {
    struct node *node;
    const struct node_feed *feed;
    struct store_txn *txn;
    const struct change *change; /* always has the federation tier */
    struct slice hq;             /* SLICE_NONE if this node does not hold it */
    struct slice chapter;        /* only for this chapter's members */
    struct field_view fields[FIELD_VIEWS_MAX];
    size_t field_count;
    uint8_t id[UUID_TEXT_SIZE + 1]; /* encoded values of the fields that the daemon supplies */
    uint8_t code[CODE_SIZE + 1];
    uint8_t seq[9];
    uint8_t updated[32];
};

/* Look up the record's tiers, including the chapter tier if with_private is set.  The write
 * functions below collect the fields. */
enum status record_view_init(struct record_view *view, struct node *node,
                             const struct node_feed *feed, struct store_txn *txn,
                             const struct change *change, bool with_private) MUST_CHECK;
/* Collect the stored fields in `fields`, in no particular order. */
void record_view_gather(struct record_view *view);
/* Get the value of a collected field.  Returns false if it is not a text. */
bool field_view_text(const struct field_view *field, struct slice *out_text);
/* Write the map of a member, as specified in proto/CONTROL.md. */
void record_view_write_member(struct record_view *view, struct mp_writer *writer);
/* Do the same, but show a linked member in the chapter's view (proto/members/layers.h). */
void record_view_write_own(struct record_view *view, struct mp_writer *writer);

/* What only the hidden fields tell about one of this chapter's linked members. */
enum link_note { LINK_NOTE_NONE, LINK_NOTE_DECLINED, LINK_NOTE_RENEWS_AT_HQ };
enum link_note record_view_link_note(const struct record_view *view);
const char *link_note_name(enum link_note note);
/* Write only the stored fields, without id, chapter, seq and updated. */
void record_view_write_fields(struct record_view *view, struct mp_writer *writer);
/* Hash the visible fields and the sequence number into hexadecimal digits.  Unlike the sequence
 * number, the version also changes with a field that stays in the chapter. */
void record_view_version(const struct record_view *view, char out[RECORD_VERSION_SIZE]);
bool record_view_text(const struct record_view *view, const char *name, struct slice *out_text);

#endif
