/* SPDX-License-Identifier: MPL-2.0 */
/* sorter.c - Sort records with an external merge sort.
 *
 * Each full buffer is sorted and written to a temporary file as a run.  A heap merges the runs.
 * Whenever there are SORTER_RUNS_MAX runs, they are merged into one. */
#include "client/base/sorter.h"

#include <endian.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "client/base/temporary.h"

#define BUCKETS 256
#define FEW 32 /* so few records are sorted faster by insertion */

/* A sorted run: the records that are left in the file, and those that are in the buffer. */
struct run {
    uint64_t at; /* in records */
    uint64_t end;
    struct sort_record *records;
    size_t next;
    size_t count;
};

struct sorter {
    struct sort_record *records;
    size_t capacity;
    size_t count;
    size_t next; /* read position, if no file is used */
    uint64_t total;
    bool reading;
    bool has_file;
    int fd;
    uint64_t written; /* records in the file */
    size_t run_count;
    struct run runs[SORTER_RUNS_MAX];
    struct run *heap[SORTER_RUNS_MAX]; /* the runs that have records left, smallest first */
    size_t heap_size;
};

enum status sorter_new(size_t memory, struct sorter **out_sorter)
{
    struct sorter *sorter = calloc(1, sizeof *sorter);

    ASSERT(memory >= 2 * SORTER_RUNS_MAX * sizeof(struct sort_record));
    if (sorter == NULL)
        return NO_MEMORY;
    sorter->capacity = memory / sizeof *sorter->records;
    sorter->records = malloc(sorter->capacity * sizeof *sorter->records);
    if (sorter->records == NULL) {
        free(sorter);
        return NO_MEMORY;
    }
    *out_sorter = sorter;
    return OK;
}

void sorter_free(struct sorter **sorter)
{
    if (*sorter == NULL)
        return;
    if ((*sorter)->has_file)
        (void)close((*sorter)->fd);
    free((*sorter)->records);
    free(*sorter);
    *sorter = NULL;
}

uint64_t sorter_count(const struct sorter *sorter)
{
    return sorter->total;
}

static bool is_before(const struct sort_record *a, const struct sort_record *b)
{
    if (a->high != b->high)
        return a->high < b->high;
    if (a->low != b->low)
        return a->low < b->low;
    return a->value < b->value;
}

static void sort_few(struct sort_record *records, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        const struct sort_record record = records[i];
        size_t at = i;

        for (; at > 0 && is_before(&record, &records[at - 1]); at--)
            records[at] = records[at - 1];
        records[at] = record;
    }
}

/* Eight adjacent bits of a record. */
struct digit {
    int word; /* 0: high, 1: low, 2: value */
    int shift;
};

static uint64_t word_of(const struct sort_record *record, int word)
{
    return word == 0 ? record->high : word == 1 ? record->low : record->value;
}

static uint8_t bucket_of(const struct sort_record *record, struct digit digit)
{
    return (uint8_t)(word_of(record, digit.word) >> digit.shift);
}

/* Find the first bits in which the records differ.  Return false if all records are equal. */
static bool find_digit(const struct sort_record *records, size_t count, struct digit *out_digit)
{
    for (int word = 0; word < 3; word++) {
        uint64_t differences = 0;

        for (size_t i = 1; i < count; i++)
            differences |= word_of(&records[i], word) ^ word_of(&records[0], word);
        if (differences != 0) {
            *out_digit = (struct digit){ word, MAX(56 - __builtin_clzll(differences), 0) };
            return true;
        }
    }
    return false;
}

/* Move each record to its bucket, and return where the buckets end. */
static void distribute(struct sort_record *records, size_t count, struct digit digit,
                       size_t out_ends[BUCKETS])
{
    size_t next[BUCKETS] = { 0 };
    size_t end = 0;

    for (size_t i = 0; i < count; i++)
        next[bucket_of(&records[i], digit)]++;
    for (size_t bucket = 0; bucket < BUCKETS; bucket++) {
        out_ends[bucket] = end + next[bucket];
        next[bucket] = end;
        end = out_ends[bucket];
    }
    /* Each swap puts one record in its place.  Taking the next record rather than the displaced
     * one lets the processor wait for several cache misses at once. */
    for (size_t placed = 0; placed < count;)
        for (size_t bucket = 0; bucket < BUCKETS; bucket++)
            for (size_t at = next[bucket]; at < out_ends[bucket]; at++, placed++) {
                const struct sort_record record = records[at];
                struct sort_record *const to = &records[next[bucket_of(&record, digit)]++];

                records[at] = *to;
                *to = record;
            }
}

/* Sort in place by radix (McIlroy, Bostic and McIlroy, "Engineering Radix Sort", 1993).  The
 * recursion is at most one level deep for each byte of a record. */
static void sort(struct sort_record *records, size_t count)
{
    size_t ends[BUCKETS];
    struct digit digit;

    if (count <= FEW) {
        sort_few(records, count);
    } else if (find_digit(records, count, &digit)) {
        distribute(records, count, digit, ends);
        for (size_t bucket = 0, begin = 0; bucket < BUCKETS; begin = ends[bucket++])
            if (ends[bucket] - begin > 1)
                sort(records + begin, ends[bucket] - begin);
    }
}

static enum status write_records(const struct sorter *sorter, int fd, uint64_t at)
{
    return temporary_write(fd, sorter->records, sorter->count * sizeof *sorter->records,
                           at * sizeof *sorter->records);
}

/* --- merging ------------------------------------------------------------------------------ */

static enum status refill(const struct sorter *sorter, struct run *run)
{
    const size_t share = sorter->capacity / SORTER_RUNS_MAX;
    const uint64_t left = run->end - run->at;
    const size_t count = left < share ? (size_t)left : share;
    const enum status status = temporary_read(
        sorter->fd, run->records, count * sizeof *run->records, run->at * sizeof *run->records);

    if (status != OK)
        return status;
    run->at += count;
    run->next = 0;
    run->count = count;
    return OK;
}

static bool run_is_before(const struct run *a, const struct run *b)
{
    return is_before(&a->records[a->next], &b->records[b->next]);
}

static void sift_down(struct sorter *sorter, size_t place)
{
    struct run *run = sorter->heap[place];

    for (;;) {
        size_t child = 2 * place + 1;

        if (child + 1 < sorter->heap_size &&
            run_is_before(sorter->heap[child + 1], sorter->heap[child]))
            child++;
        if (child >= sorter->heap_size || !run_is_before(sorter->heap[child], run))
            break;
        sorter->heap[place] = sorter->heap[child];
        place = child;
    }
    sorter->heap[place] = run;
}

/* Give each run its share of the buffer, and build the heap. */
static enum status begin_merging(struct sorter *sorter)
{
    enum status status;

    sorter->heap_size = 0;
    for (size_t i = 0; i < sorter->run_count; i++) {
        struct run *run = &sorter->runs[i];

        run->records = sorter->records + i * (sorter->capacity / SORTER_RUNS_MAX);
        if ((status = refill(sorter, run)) != OK)
            return status;
        sorter->heap[sorter->heap_size++] = run;
    }
    for (size_t i = sorter->heap_size; i-- > 0;)
        sift_down(sorter, i);
    return OK;
}

static enum status merge_next(struct sorter *sorter, struct sort_record *out_record)
{
    struct run *run = sorter->heap[0];
    enum status status;

    if (sorter->heap_size == 0)
        return NOT_FOUND;
    *out_record = run->records[run->next++];
    if (run->next == run->count) {
        if (run->at == run->end)
            sorter->heap[0] = sorter->heap[--sorter->heap_size];
        else if ((status = refill(sorter, run)) != OK)
            return status;
    }
    if (sorter->heap_size > 0)
        sift_down(sorter, 0);
    return OK;
}

/* Merge all runs into a single run in a new file. */
static enum status merge_runs(struct sorter *sorter)
{
    enum { PIECE = 1024 };
    struct sort_record piece[PIECE];
    uint64_t written = 0;
    enum status status;
    size_t count;
    int fd;

    if ((status = begin_merging(sorter)) != OK || (status = temporary_open(&fd)) != OK)
        return status;
    do {
        for (count = 0; count < PIECE; count++)
            if ((status = merge_next(sorter, &piece[count])) != OK)
                break;
        if (status == OK || status == NOT_FOUND) {
            const enum status wrote =
                temporary_write(fd, piece, count * sizeof piece[0], written * sizeof piece[0]);

            written += count;
            status = wrote == OK ? status : wrote;
        }
    } while (status == OK);
    if (status != NOT_FOUND) {
        (void)close(fd);
        return status;
    }
    (void)close(sorter->fd);
    sorter->fd = fd;
    sorter->written = written;
    sorter->runs[0] = (struct run){ .end = written };
    sorter->run_count = 1;
    return OK;
}

/* --- runs --------------------------------------------------------------------------------- */

static enum status write_run(struct sorter *sorter)
{
    enum status status;

    sort(sorter->records, sorter->count);
    if (!sorter->has_file) {
        if ((status = temporary_open(&sorter->fd)) != OK)
            return status;
        sorter->has_file = true;
    }
    if ((status = write_records(sorter, sorter->fd, sorter->written)) != OK)
        return status;
    sorter->runs[sorter->run_count++] =
        (struct run){ .at = sorter->written, .end = sorter->written + sorter->count };
    sorter->written += sorter->count;
    sorter->count = 0;
    return sorter->run_count == SORTER_RUNS_MAX ? merge_runs(sorter) : OK;
}

enum status sorter_add(struct sorter *sorter, struct sort_record record)
{
    enum status status;

    ASSERT(!sorter->reading);
    if (sorter->count == sorter->capacity && (status = write_run(sorter)) != OK)
        return status;
    sorter->records[sorter->count++] = record;
    sorter->total++;
    return OK;
}

enum status sorter_add_id(struct sorter *sorter, const uint8_t id[ID_SIZE], uint64_t value)
{
    uint64_t halves[2];

    memcpy(halves, id, sizeof halves);
    return sorter_add(sorter,
                      (struct sort_record){ be64toh(halves[0]), be64toh(halves[1]), value });
}

static enum status begin_reading(struct sorter *sorter)
{
    enum status status = OK;

    sorter->reading = true;
    if (!sorter->has_file)
        sort(sorter->records, sorter->count);
    else if (sorter->count == 0 || (status = write_run(sorter)) == OK)
        status = begin_merging(sorter);
    return status;
}

enum status sorter_next(struct sorter *sorter, struct sort_record *out_record)
{
    enum status status;

    if (!sorter->reading && (status = begin_reading(sorter)) != OK)
        return status;
    if (sorter->has_file)
        return merge_next(sorter, out_record);
    if (sorter->next == sorter->count)
        return NOT_FOUND;
    *out_record = sorter->records[sorter->next++];
    return OK;
}
