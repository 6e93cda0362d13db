/* SPDX-License-Identifier: MPL-2.0 */
/* edits.c - Collect the pages of "import.edits" in a sorted array. */
#include "client/import/plan/edits.h"

#include <stdlib.h>
#include <string.h>

#include "client/base/interrupt.h"
#include "client/import/match/own.h"
#include "client/import/match/recency.h"
#include "client/output/report.h"

#define CURSOR_SIZE 64

struct edit {
    uint8_t id[ID_SIZE];
    int64_t time_s;
};

static int64_t time_in(struct slice map, const char *key)
{
    return recency_seconds(mp_map_text(map, key), DATES_UNDECIDED);
}

/* Return false if the page is malformed. */
static bool take_page(struct slice page, struct edits *edits, char cursor[CURSOR_SIZE])
{
    struct slice next = SLICE_NONE;
    struct mp_reader reader;

    if (edits->imported_s == 0)
        edits->imported_s = time_in(page, "imported");
    mp_reader_init(&reader, mp_map_get(page, "edits"));
    for (size_t left = mp_read_array(&reader, SIZE_MAX); left > 0 && edits->count < EDITS_MAX;
         left--) {
        const struct slice item = mp_read_raw(&reader, SIZE_MAX);
        struct edit *edit = &edits->list[edits->count++];
        struct slice id;

        if (reader.status != OK || !mp_map_get_text(item, "id", &id) ||
            !uuid_parse(id, edit->id))
            return false;
        edit->time_s = time_in(item, "time");
    }
    (void)mp_map_get_text(page, "cursor", &next);
    return reader.status == OK && slice_copy_text(next, cursor, CURSOR_SIZE);
}

static enum exit_code fetch_page(struct session *session, int64_t since_s, struct edits *edits,
                                 char cursor[CURSOR_SIZE])
{
    uint8_t buffer[2 * CURSOR_SIZE];
    struct slice page = SLICE_NONE;
    struct mp_writer args;
    enum exit_code exit_code;

    mp_writer_init(&args, buffer, sizeof buffer);
    mp_write_map(&args, cursor[0] == '\0' ? 1 : 2);
    if (cursor[0] != '\0')
        mp_write_key_text(&args, "cursor", cursor);
    mp_write_key_uint(&args, "since", since_s < 0 ? 0 : (uint64_t)since_s);
    if ((exit_code = session_send_raw(session, "import.edits", mp_writer_bytes(&args))) !=
            EXIT_OK ||
        (exit_code = session_receive_if_known(session, &page)) != EXIT_OK)
        return exit_code;
    return take_page(page, edits, cursor) ? EXIT_OK : own_malformed(session);
}

/* Sort by id, and keep the latest time of each member. */
static void sort_edits(struct edits *edits)
{
    size_t kept = 0;

    qsort(edits->list, edits->count, sizeof *edits->list, uuid_compare);
    for (size_t i = 0; i < edits->count; i++)
        if (kept == 0 || uuid_compare(&edits->list[kept - 1], &edits->list[i]) != 0)
            edits->list[kept++] = edits->list[i];
        else if (edits->list[i].time_s > edits->list[kept - 1].time_s)
            edits->list[kept - 1] = edits->list[i];
    edits->count = kept;
}

enum exit_code edits_fetch(struct session *session, int64_t since_s, struct edits *out_edits)
{
    struct edits edits = { .list = malloc(EDITS_MAX * sizeof *edits.list) };
    char cursor[CURSOR_SIZE] = "";
    enum exit_code exit_code;

    if (edits.list == NULL) {
        report_error(session_options(session), NULL, "out of memory");
        return EXIT_FAILED;
    }
    do {
        exit_code = fetch_page(session, since_s, &edits, cursor);
    } while (exit_code == EXIT_OK && cursor[0] != '\0' && edits.count < EDITS_MAX &&
             !interrupted());
    if (exit_code != EXIT_OK && exit_code != EXIT_USAGE) {
        edits_done(&edits);
        return exit_code;
    }
    sort_edits(&edits);
    *out_edits = edits;
    return EXIT_OK;
}

void edits_done(struct edits *edits)
{
    free(edits->list);
    memset(edits, 0, sizeof *edits);
}

int64_t edits_time(const struct edits *edits, const uint8_t id[ID_SIZE])
{
    const struct edit *edit =
        edits->count == 0 ? NULL
                          : bsearch(id, edits->list, edits->count, sizeof *edit, uuid_compare);

    return edit == NULL ? 0 : edit->time_s;
}
