/* SPDX-License-Identifier: MPL-2.0 */
/* ahead.c - Read rows with double buffering.
 *
 * Each batch is filled by a thread of its own, which is joined before the batch is read.  No
 * lock is therefore needed. */
#include "client/csv/ahead.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#define BATCH_ROWS 4096
#define BATCH_CELLS (12 * BATCH_ROWS)
#define BATCH_TEXT_SIZE (8 * CSV_ROW_SIZE_MAX)

struct batch_row {
    uint64_t line;
    uint64_t offset;
    const char *broken; /* NULL if the row is intact */
    uint16_t count;
    bool ascii;
};

struct position {
    size_t row;
    size_t cell;
    size_t text;
};

struct batch {
    struct csv_reader *reader;
    const struct catalog *language; /* for the reasons of broken rows */
    struct position end;
    enum status status; /* OK if more rows may follow */
    int error;          /* the errno of that status */
    struct batch_row rows[BATCH_ROWS];
    struct slice cells[BATCH_CELLS];
    uint8_t text[BATCH_TEXT_SIZE];
};

struct csv_ahead {
    struct batch *current;
    struct batch *next;
    struct position at; /* in the current batch */
    bool running;
    pthread_t thread;
    struct csv_row row;
    struct batch batches[2];
};

static const void *keep_text(struct batch *batch, const void *text, size_t size)
{
    uint8_t *copy = batch->text + batch->end.text;

    ASSERT(size <= BATCH_TEXT_SIZE - batch->end.text);
    batch->end.text += size;
    return size == 0 ? copy : memcpy(copy, text, size);
}

/* Copy all cells at once.  The reader has them in one buffer, in their order. */
static void keep_cells(struct batch *batch, const struct slice *cells, size_t count)
{
    const uint8_t *begin = cells[0].data;
    const uint8_t *copy = keep_text(
        batch, begin, (size_t)(cells[count - 1].data - begin) + cells[count - 1].size);
    struct slice *kept = &batch->cells[batch->end.cell];

    for (size_t i = 0; i < count; i++)
        kept[i] = slice_of(copy + (cells[i].data - begin), cells[i].size);
    batch->end.cell += count;
}

static void keep_row(struct batch *batch, const struct csv_row *row)
{
    batch->rows[batch->end.row++] = (struct batch_row){
        .line = row->line,
        .offset = csv_reader_offset(batch->reader),
        .broken =
            row->broken[0] == '\0' ? NULL : keep_text(batch, row->broken, sizeof row->broken),
        .count = (uint16_t)row->count,
        .ascii = csv_reader_is_ascii(batch->reader),
    };
    if (row->count > 0)
        keep_cells(batch, row->cells, row->count);
}

/* Check whether the largest row would fit, along with the reason why it is broken. */
static bool has_room(const struct batch *batch)
{
    return batch->end.row < BATCH_ROWS && batch->end.cell + CSV_COLUMNS_MAX <= BATCH_CELLS &&
           batch->end.text + 2 * CSV_ROW_SIZE_MAX <= BATCH_TEXT_SIZE;
}

static void *fill(void *context)
{
    struct batch *batch = context;
    const struct csv_row *row;

    language_set(batch->language);
    batch->end = (struct position){ 0 };
    while (has_room(batch) && (batch->status = csv_reader_next(batch->reader, &row)) == OK)
        keep_row(batch, row);
    batch->error = errno;
    return NULL;
}

static bool start_thread(struct csv_ahead *ahead)
{
    sigset_t all;
    sigset_t before;
    bool started;

    (void)sigfillset(&all); /* Ctrl-C must reach the caller's thread */
    (void)pthread_sigmask(SIG_SETMASK, &all, &before);
    started = pthread_create(&ahead->thread, NULL, fill, ahead->next) == 0;
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    return started;
}

static void take_next_batch(struct csv_ahead *ahead)
{
    struct batch *const batch = ahead->next;

    if (ahead->running)
        (void)pthread_join(ahead->thread, NULL);
    else
        (void)fill(batch);
    ahead->next = ahead->current;
    ahead->current = batch;
    ahead->at = (struct position){ 0 };
    ahead->running = batch->status == OK && start_thread(ahead);
}

enum status csv_ahead_open(struct csv_reader *reader, struct csv_ahead **out_ahead)
{
    struct csv_ahead *ahead = calloc(1, sizeof *ahead);

    if (ahead == NULL)
        return NO_MEMORY;
    ahead->current = &ahead->batches[0];
    ahead->next = &ahead->batches[1];
    ahead->current->reader = ahead->next->reader = reader;
    ahead->current->language = ahead->next->language = language_get();
    take_next_batch(ahead);
    *out_ahead = ahead;
    return OK;
}

void csv_ahead_close(struct csv_ahead **ahead)
{
    if (*ahead != NULL && (*ahead)->running)
        (void)pthread_join((*ahead)->thread, NULL);
    free(*ahead);
    *ahead = NULL;
}

enum status csv_ahead_next(struct csv_ahead *ahead, struct csv_ahead_row *out_row)
{
    struct csv_row *const row = &ahead->row;
    const struct batch_row *kept;

    while (ahead->at.row == ahead->current->end.row) {
        if (ahead->current->status != OK) {
            errno = ahead->current->error;
            return ahead->current->status;
        }
        take_next_batch(ahead);
    }
    kept = &ahead->current->rows[ahead->at.row++];
    row->line = kept->line;
    row->count = kept->count;
    row->broken[0] = '\0';
    if (kept->broken != NULL)
        memcpy(row->broken, kept->broken, sizeof row->broken);
    memcpy(row->cells, &ahead->current->cells[ahead->at.cell], row->count * sizeof *row->cells);
    ahead->at.cell += row->count;
    *out_row = (struct csv_ahead_row){ row, kept->ascii, kept->offset };
    return OK;
}
