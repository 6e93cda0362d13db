/* SPDX-License-Identifier: MPL-2.0 */
/* remains_search.h - Describe a search for what remains of an erased person.
 *
 * remains.c and remains_chapters.c add their findings through these functions. */
#ifndef CHAPTERD_ERASURE_REMAINS_SEARCH_H
#define CHAPTERD_ERASURE_REMAINS_SEARCH_H

#include "daemon/erasure/erase.h"
#include "daemon/gate/trail.h"

#define REMAINS_COMMAND_SIZE 256
#define REMAINS_NAMED_MAX 100 /* records of one kind with the person's name that are listed */

struct remain {
    const char *kind;
    const char *chapter; /* where to act, or NULL if that is unknown */
    const uint8_t *id;   /* of the office or member there, or NULL */
    bool in_nodes;       /* it is in the files of a node, as opposed to a copy elsewhere */
    bool awaited;        /* the erasure is not done until it is gone */
    const char *file;    /* the name of a backup or an imported file, or NULL */
    const char *date;    /* of that file or of a roll, or NULL */
    const char *text;
    const char *remedy;
};

/* The strings of a remain are valid only during the call. */
typedef void remains_visit(void *context, const struct remain *remain);

struct remains_search {
    struct node *node;
    struct trail_stop here;
    uint8_t record[ID_SIZE]; /* the id of the erasure record */
    const struct erase_report *report;
    remains_visit *visit;
    void *context;
};

/* Report a finding with a formatted text. */
void remains_add(const struct remains_search *search, struct remain remain, const char *format,
                 ...) __attribute__((format(printf, 3, 4)));
/* Report how many of `count` records are beyond REMAINS_NAMED_MAX, if any.  `one` and `many`
 * are the subject and the verb, such as "office has". */
void remains_add_rest(const struct remains_search *search, const char *kind, size_t count,
                      const char *one, const char *many);
/* Report that a chapter could not check its offices. */
void remains_add_nameless(const struct remains_search *search, const char *chapter);
/* Format a remedy that runs a command on `id` at a chapter.  Returns `out`. */
const char *remains_command(const struct remains_search *search, const char *words,
                            const uint8_t id[ID_SIZE], const char *chapter, const char *more,
                            char out[REMAINS_COMMAND_SIZE]);
/* Make a finding whose remedy is to erase that membership. */
struct remain remains_at_chapter(const struct remains_search *search, const char *kind,
                                 const struct trail_stop *stop, const char *more,
                                 char remedy[REMAINS_COMMAND_SIZE]);

bool remains_is_revoked(const struct node *node, const char *code);
enum status remains_get_fact(struct node *node, const uint8_t record[ID_SIZE], const char *fact,
                             bool *out_holds) MUST_CHECK;
/* Check whether this node still knew any name of the member when it erased them. */
enum status remains_knows_name(struct node *node, const uint8_t record[ID_SIZE],
                               bool *out_knows) MUST_CHECK;

#endif
