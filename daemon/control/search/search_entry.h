/* SPDX-License-Identifier: MPL-2.0 */
/* search_entry.h - Pack what the search index knows about one member into one allocation.
 *
 * An entry has everything that is needed to search, filter and sort, so that a request reads
 * only the members of its page from the store.  It is made from a record_view, and therefore
 * has no field that this node may not see. */
#ifndef CHAPTERD_CONTROL_SEARCH_SEARCH_ENTRY_H
#define CHAPTERD_CONTROL_SEARCH_SEARCH_ENTRY_H

#include "daemon/control/search/search_key.h"
#include "proto/members/classes.h"

#define SEARCH_NO_DATE INT32_MAX
#define SEARCH_CHOICE_MAX 100 /* bytes in a value that a filter can select */

struct record_view;

struct search_entry {
    struct search_entry *next; /* in its bucket of the search_table */
    uint8_t id[ID_SIZE];
    uint32_t place;        /* in the list of the search_table */
    int32_t expires;       /* days since 1970 */
    uint32_t last_name_at; /* offsets in `text` */
    uint32_t values_at;
    uint32_t tags_at;
    uint32_t end;
    uint8_t status;                   /* enum member_status */
    uint8_t kind;                     /* enum member_kind */
    uint8_t link_note;                /* enum link_note */
    uint8_t undated;                  /* enum undated */
    uint8_t hq_link;                  /* enum hq_link */
    bool joins_later;                 /* pending only until the join date */
    char country[2];                  /* "\0\0" if there is none */
    char class_name[CLASS_NAME_SIZE]; /* from tier hq; it may not be a declared class */
    char text[]; /* search_text_of(), the last name's key, the values and the tags */
};

/* A field's name, in the form that entries use. */
struct search_field {
    const struct field_rule *rule; /* NULL for a custom field */
    struct slice name;             /* only for a custom field */
};

struct search_value {
    struct search_field field;
    enum search_date_order date_order;
    const char *key;     /* see search_key.h */
    struct slice choice; /* a custom field's trimmed text; empty beyond SEARCH_CHOICE_MAX */
};

struct search_tag {
    uint64_t hash; /* see tags_hash() */
    struct slice text;
};

/* Returns NULL if memory runs out.  Not thread-safe. */
struct search_entry *search_entry_new(struct record_view *member);
/* Overwrite the entry, so that no personal data stays in memory, and free it. */
void search_entry_free(struct search_entry *entry);
const char *search_entry_name_key(const struct search_entry *entry);
/* Iterate over the values or the tags.  Set `*at` to 0 before the first call.  The first value
 * is the name.  No other value is blank.  A tag may occur more than once. */
bool search_entry_next_value(const struct search_entry *entry, size_t *at,
                             struct search_value *out_value);
bool search_entry_next_tag(const struct search_entry *entry, size_t *at,
                           struct search_tag *out_tag);
/* Find the value of a field.  The name of the field "tags" matches in any case. */
bool search_entry_value(const struct search_entry *entry, const struct search_field *field,
                        struct search_value *out_value);
bool search_entry_has_tag(const struct search_entry *entry, uint64_t hash);

#endif
