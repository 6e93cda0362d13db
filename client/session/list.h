/* SPDX-License-Identifier: MPL-2.0 */
/* list.h - Collect, sort and print a long list of JSON objects in a fixed amount of memory.
 *
 * Commands use this for lists that can have a row for every member.  A long list waits in
 * temporary files.  The first failure is reported at once and kept in `code`.  Later calls then
 * do nothing. */
#ifndef CHAPTERCTL_LIST_H
#define CHAPTERCTL_LIST_H

#include "client/base/spool.h"
#include "client/output/table.h"
#include "client/session/session.h"

#define LIST_RUNS_MAX 64

/* Set `session`, and `sort` if the order matters.  Start with zero in the other fields. */
struct list {
    struct session *session;
    const char *sort[2]; /* the keys of the texts to sort by; equal rows keep their order */
    enum exit_code code;
    uint64_t count;
    struct spool rows;
    struct spool runs[LIST_RUNS_MAX]; /* runs[n] is empty, or has 2^n sort keys in order */
    struct spool order;               /* all sort keys in order, once reading has begun */
    uint64_t offset;                  /* of the next row, or of its sort key */
    json_t *current;
};

void list_done(struct list *list);
void list_add(struct list *list, const json_t *row);
/* Repeat a request until the reply has no cursor, and add the rows under `key`.  Unless
 * out_first is NULL, it receives the first reply, which the caller releases. */
enum exit_code list_fetch(struct list *list, const char *command, json_t *args, const char *key,
                          json_t **out_first) MUST_CHECK;
/* Return the next row, which is valid until the next call.  Return NULL after a failure or at
 * the end, so check `code`.  The call after the end starts again.  Add no more rows. */
json_t *list_next(struct list *list);
/* Print the rows as a JSON array, without ending the line. */
enum exit_code list_print_array(struct list *list) MUST_CHECK;
/* Print the rows as a table, as CSV or as JSON, whichever the options say. */
enum exit_code list_print(struct list *list, const struct options *options,
                          const struct table_column *columns, size_t count) MUST_CHECK;

#endif
