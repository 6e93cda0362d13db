/* SPDX-License-Identifier: MPL-2.0 */
/* list.c - Spool rows as MessagePack, and merge-sort their keys.
 *
 * A sort key is two texts, each ending in NUL, and then the offset of the row. */
#include "client/session/list.h"

#include <endian.h>
#include <string.h>

#include "client/output/json.h"
#include "client/output/print.h"
#include "client/output/report.h"
#include "client/session/json_mp.h"

static void check(struct list *list, enum status status)
{
    if (list->code == EXIT_OK)
        list->code = report_temporary(session_options(list->session), status);
}

void list_done(struct list *list)
{
    spool_done(&list->rows);
    for (size_t i = 0; i < LIST_RUNS_MAX; i++)
        spool_done(&list->runs[i]);
    spool_done(&list->order);
    json_decref(list->current);
}

/* --- sorting ------------------------------------------------------------------------------ */

struct run_reader {
    struct spool *run;
    uint64_t offset;
    struct slice key; /* empty at the end */
};

static enum status advance(struct run_reader *reader)
{
    reader->key = SLICE_NONE;
    return reader->offset == reader->run->size
               ? OK
               : spool_next_item(reader->run, &reader->offset, &reader->key);
}

/* No key is the beginning of another. */
static bool comes_first(struct slice a, struct slice b)
{
    return b.size == 0 ||
           (a.size != 0 && memcmp(a.data, b.data, a.size < b.size ? a.size : b.size) < 0);
}

/* Move the keys of one sorted run into another. */
static enum status merge(struct spool *from, struct spool *into)
{
    struct run_reader a = { .run = from };
    struct run_reader b = { .run = into };
    struct spool merged = { 0 };
    enum status status = advance(&a);

    if (status == OK)
        status = advance(&b);
    while (status == OK && a.key.size + b.key.size != 0) {
        struct run_reader *first = comes_first(a.key, b.key) ? &a : &b;

        if ((status = spool_add_item(&merged, first->key)) == OK)
            status = advance(first);
    }
    spool_done(from);
    spool_done(into);
    *into = merged;
    return status;
}

/* Start a run of one key, and merge runs of equal length like the carries of a binary
 * counter. */
static enum status add_key(struct list *list, const json_t *row)
{
    const uint64_t offset = htobe64(list->rows.size);
    char key[2 * (RECORD_SIZE_MAX + 1) + sizeof offset];
    const size_t size = (size_t)snprintf(key, sizeof key, "%.*s%c%.*s", RECORD_SIZE_MAX,
                                         json_text(row, list->sort[0]), '\0', RECORD_SIZE_MAX,
                                         json_text(row, list->sort[1])) +
                        1;
    struct spool run = { 0 };
    enum status status;
    size_t level;

    memcpy(key + size, &offset, sizeof offset);
    status = spool_add_item(&run, slice_of(key, size + sizeof offset));
    for (level = 0; list->runs[level].size != 0; level++)
        if (status == OK)
            status = merge(&list->runs[level], &run);
    list->runs[level] = run;
    return status;
}

static enum status next_sorted(struct list *list, struct slice *out_row)
{
    struct slice key = SLICE_NONE;
    enum status status;
    uint64_t offset;

    for (size_t i = 0; list->offset == 0 && i < LIST_RUNS_MAX; i++)
        if (list->runs[i].size != 0 && (status = merge(&list->runs[i], &list->order)) != OK)
            return status;
    if ((status = spool_next_item(&list->order, &list->offset, &key)) != OK)
        return status;
    memcpy(&offset, key.data + key.size - sizeof offset, sizeof offset);
    offset = be64toh(offset);
    return spool_next_item(&list->rows, &offset, out_row);
}

/* --- rows --------------------------------------------------------------------------------- */

void list_add(struct list *list, const json_t *row)
{
    CLEANUP(mp_writer_done) struct mp_writer writer = { 0 };

    mp_writer_init_heap(&writer, SPOOL_PIECE_MAX);
    check(list, json_mp_write(&writer, row) ? OK : NO_MEMORY);
    if (list->code == EXIT_OK && list->sort[0] != NULL)
        check(list, add_key(list, row));
    if (list->code == EXIT_OK)
        check(list, spool_add_item(&list->rows, mp_writer_bytes(&writer)));
    list->count++;
}

enum exit_code list_fetch(struct list *list, const char *command, json_t *args, const char *key,
                          json_t **out_first)
{
    CLEANUP(pages_done) struct pages pages = pages_of(list->session, command, args);
    json_auto_t *first = NULL;

    while (list->code == EXIT_OK && pages_next(&pages)) {
        const json_t *rows = json_object_get(pages.reply, key);

        JSON_FOR_EACH (row, rows)
            list_add(list, row);
        if (first == NULL && out_first != NULL)
            first = json_incref(pages.reply);
    }
    if (list->code == EXIT_OK)
        list->code = pages.code;
    if (list->code == EXIT_OK && out_first != NULL)
        *out_first = json_incref(first);
    return list->code;
}

json_t *list_next(struct list *list)
{
    struct slice row = SLICE_NONE;
    enum status status;

    json_decref(list->current);
    list->current = NULL;
    if (list->code != EXIT_OK)
        return NULL;
    status = list->sort[0] != NULL ? next_sorted(list, &row)
                                   : spool_next_item(&list->rows, &list->offset, &row);
    if (status == NOT_FOUND)
        list->offset = 0;
    else if (status != OK)
        check(list, status);
    else if ((list->current = json_mp_read(row)) == NULL)
        check(list, NO_MEMORY);
    return list->current;
}

enum exit_code list_print_array(struct list *list)
{
    const json_t *row;

    for (char before = '['; (row = list_next(list)) != NULL; before = ',') {
        fputc(before, stdout);
        check(list, print_json_part(stdout, row) ? OK : NO_MEMORY);
    }
    if (list->code == EXIT_OK)
        fputs(list->count == 0 ? "[]" : "]", stdout);
    return list->code;
}

enum exit_code list_print(struct list *list, const struct options *options,
                          const struct table_column *columns, size_t count)
{
    CLEANUP(table_free) struct table *table = NULL;
    const json_t *row;

    if (options->form == OUTPUT_JSON) {
        if (list_print_array(list) == EXIT_OK)
            fputc('\n', stdout);
        return list->code;
    }
    table = table_new(options, columns, count);
    while ((row = list_next(list)) != NULL)
        table_row_of(table, row);
    return list->code == EXIT_OK ? table_print(table) : list->code;
}
