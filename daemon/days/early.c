/* SPDX-License-Identifier: MPL-2.0 */
/* early.c - Compare the moment of a count with what the node has since learned about the time.
 *
 *   "drafted.2027-07-01" -> [wall clock, number of the start, boot clock], times in seconds */
#include "daemon/days/early.h"
#include "daemon/io/clock.h"
#include "daemon/records/calendar.h"
#include "daemon/records/day_start.h"
#include "daemon/records/today.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/date.h"
#include "proto/bug.h"

#include <stdio.h>

#define TOLERANCE_S 3600
#define VALUE_SIZE_MAX 32

static const char *name_of(int32_t date, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_DRAFTED "%s", date_format(date, text));
    return out;
}

/* Return the time, or 0 if the clock may be behind. A draft cannot be made again once members
 * have changed, so such a clock must not discard one. */
static int64_t credible_now_s(struct node *node)
{
    const enum today_doubt doubt = today_doubt(node);

    if (doubt == TODAY_TRUSTED || doubt == TODAY_UNCONFIRMED || doubt == TODAY_FAR_AHEAD)
        return (int64_t)clock_wall_s();
    return today_is_outvoted(node) ? (int64_t)today_stamp_s(node) : 0;
}

enum status early_note_count(struct node *node, int32_t date)
{
    const int64_t now_s = credible_now_s(node);
    uint8_t value[VALUE_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct mp_writer writer;

    mp_writer_init(&writer, value, sizeof value);
    mp_write_array(&writer, 3);
    mp_write_uint(&writer, now_s != 0 ? (uint64_t)now_s : clock_wall_s());
    mp_write_uint(&writer, node->self->boot);
    mp_write_uint(&writer, (uint64_t)clock_boot_ms() / 1000);
    ASSERT(writer.status == OK);
    return store_put_meta(&node->turn->txn, name_of(date, name), mp_writer_bytes(&writer));
}

enum status early_forget(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];

    return store_delete_meta(&node->turn->txn, name_of(date, name));
}

/* Check whether the clock was ahead during the count. Within one run, the boot clock gives the
 * true moment of the count. After a restart, only a count in the future shows the error. */
static bool clock_was_ahead(struct node *node, int32_t date, int64_t now_s)
{
    char name[META_NAME_SIZE];
    struct mp_reader reader;
    struct slice value;
    int64_t wall_s;
    int64_t boot_s;
    uint64_t boot;

    if (store_get_meta(&node->turn->txn, name_of(date, name), &value) != OK)
        return false;
    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 3);
    wall_s = (int64_t)mp_read_uint(&reader, INT64_MAX);
    boot = mp_read_uint(&reader, UINT64_MAX);
    boot_s = (int64_t)mp_read_uint(&reader, INT64_MAX / 2);
    if (mp_reader_finish(&reader) != OK)
        return false;
    if (boot != node->self->boot)
        return now_s + TOLERANCE_S < wall_s;
    return now_s - (clock_boot_ms() / 1000 - boot_s) + TOLERANCE_S < date_midnight(date);
}

bool early_was_counted(struct node *node, int32_t date)
{
    const struct calendar *calendar = calendar_of(node);
    const int64_t now_s = credible_now_s(node);

    if (BUG(EARLY_FIGURES_KEPT))
        return false;
    if (calendar_is_opened(calendar, date)) {
        if (today_trusted(node) != 0 && today_peers_deny(node, date))
            return true;
        /* HQ says that the date has begun, so a clock before it proves nothing. */
        return now_s >= date_midnight(date) && clock_was_ahead(node, date, now_s);
    }
    if (day_start_is_denied(node, date))
        return true;
    return now_s != 0 &&
           (now_s + TOLERANCE_S < date_midnight(date) || clock_was_ahead(node, date, now_s));
}
