/* SPDX-License-Identifier: MPL-2.0 */
/* second_result.c - Publish a contradicted result, and verify it at HQ. */
#include "daemon/days/second_result.h"
#include "daemon/days/ledger.h"
#include "daemon/days/publish.h"
#include "daemon/records/calendar.h"
#include "daemon/trust/hq_keys.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/base/date.h"

#include <string.h>

/* --- at a chapter ------------------------------------------------------------------------- */

static enum status publish(struct node *node, const struct day *day)
{
    const int32_t date = day->result.terms.date;
    uint8_t value[RECORD_SIZE_MAX];
    struct mp_writer writer;
    struct store_row row;
    const char *error;
    const char *remedy;
    enum status status = calendar_get_row(node, RECORD_DAY, node->self->code, "hq", date, &row);

    if (status != NOT_FOUND)
        return status;
    if (signing_ready(node, &error, &remedy) != OK)
        return AGAIN;
    mp_writer_init(&writer, value, sizeof value);
    mp_write_map(&writer, 1);
    mp_write_text(&writer, "result");
    mp_write_bin(&writer, day->envelope.data, day->envelope.size);
    /* A higher limit changes HQ's feed, which leads here again. */
    if ((status = publish_make_room(node, 1, writer.size)) != OK)
        return status == TOO_LARGE ? OK : status;
    return publish_put(node, RECORD_DAY, "hq", date, mp_writer_bytes(&writer));
}

/* --- at HQ -------------------------------------------------------------------------------- */

static struct slice result_in(struct slice value)
{
    struct mp_reader reader;

    mp_reader_init(&reader, mp_map_get(value, "result"));
    return mp_read_bin(&reader, RECORD_SIZE_MAX);
}

/* A restored HQ may have replaced its key before the head that the result names. */
static bool is_signed_by_hq(const struct node *node, struct slice envelope)
{
    for (size_t i = 0; i < node->hq_keys->count; i++)
        if (day_result_verify(envelope, node->hq_keys->read[i].sign_key) == OK)
            return true;
    return day_result_verify(envelope, node->self->genesis.sign_key) == OK;
}

/* Check whether HQ has signed that result, although it has closed the date with another. */
static bool contradicts(const struct node *node, struct slice envelope, const struct day *day)
{
    struct day_result result;

    return day->closed && !slice_equal(envelope, day->envelope) &&
           day_result_read(envelope, &result) == OK &&
           result.terms.date == day->result.terms.date &&
           memcmp(result.federation, node->self->federation, HASH_SIZE) == 0 &&
           is_signed_by_hq(node, envelope);
}

static bool has_other_result(struct node *node, const char *code, const struct day *day)
{
    struct store_row row;

    return calendar_get_row(node, RECORD_DAY, code, "hq", day->result.terms.date, &row) == OK &&
           contradicts(node, result_in(row.value[TIER_FEDERATION]), day);
}

static enum status note(struct node *node, int32_t date)
{
    char text[DATE_TEXT_SIZE];

    log_event(LOG_WARNING, "event=closed_twice date=%s remedy=\"chapterctl status\"",
              date_format(date, text));
    return ledger_note_second(node, date);
}

/* HQ's own feed has another result if it was fetched back after the second closing. */
static enum status search_feeds(struct node *node, const struct ledger_day *held)
{
    if (!held->day.closed || ledger_second_s(node, held->day.result.terms.date) != 0)
        return OK;
    for (size_t i = 0; i < node->feeds->replica.feed_count; i++)
        if (has_other_result(node, node->feeds->list[i]->stored.origin, &held->day))
            return note(node, held->day.result.terms.date);
    return OK;
}

enum status second_result_note(struct node *node, struct slice value)
{
    const struct slice envelope = result_in(value);
    struct day_result result;
    struct ledger_day held;
    enum status status;

    if (!node->self->is_hq || day_result_read(envelope, &result) != OK)
        return OK;
    if ((status = ledger_get_day(node, result.terms.date, &held)) != OK)
        return status;
    return ledger_second_s(node, result.terms.date) == 0 &&
                   contradicts(node, envelope, &held.day)
               ? note(node, result.terms.date)
               : OK;
}

bool second_result_is_at(struct node *node, const char *code, int32_t date)
{
    struct ledger_day held;

    return ledger_get_day(node, date, &held) == OK && has_other_result(node, code, &held.day);
}

enum status second_result_turn(struct node *node)
{
    const struct calendar *calendar = calendar_of(node);
    struct ledger_day held;
    enum status status = OK;

    for (size_t i = 0; i < calendar->count && status == OK; i++) {
        if ((status = ledger_get_day(node, calendar->list[i].date, &held)) != OK)
            break;
        if (node->self->is_hq)
            status = search_feeds(node, &held);
        else if (held.closed_twice)
            status = publish(node, &held.day);
    }
    return status;
}
