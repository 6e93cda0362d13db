/* SPDX-License-Identifier: MPL-2.0 */
/* payment.c - Read and write the record {"date": date, "due": date, "instructions": text}. */
#include "daemon/days/payment.h"
#include "daemon/days/publish.h"
#include "daemon/records/calendar.h"
#include "daemon/turn/turn.h"

#include <ctype.h>
#include <stdio.h>

#define VALUE_SIZE_MAX (PAYMENT_TEXT_MAX + 64)

/* What HQ has set for one date. */
struct declared {
    bool has_due, has_instructions;
    struct payment payment;
};

static enum status read_declared(struct node *node, int32_t date, struct declared *out)
{
    struct store_row row;
    struct slice text;
    uint64_t due = 0;
    const enum status status = calendar_get_row(node, RECORD_PAYMENT, "hq", "hq", date, &row);

    *out = (struct declared){ .has_due = false };
    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    out->has_due = mp_map_get_uint(row.value[TIER_FEDERATION], "due", &due) && due <= DATE_MAX;
    out->payment.due = (int32_t)due;
    out->has_instructions =
        mp_map_get_text(row.value[TIER_FEDERATION], "instructions", &text) &&
        slice_copy_text(text, out->payment.instructions, sizeof out->payment.instructions);
    return OK;
}

enum status payment_get(struct node *node, int32_t date, struct payment *out)
{
    const struct calendar *calendar = calendar_of(node);
    struct declared declared;
    enum status status = read_declared(node, date, &declared);
    const int32_t due = declared.has_due ? declared.payment.due : date + PAYMENT_DAYS;

    for (size_t i = calendar->count; i > 0 && status == OK && !declared.has_instructions; i--)
        if (calendar->list[i - 1].date < date)
            status = read_declared(node, calendar->list[i - 1].date, &declared);
    *out = declared.payment;
    out->due = due;
    return status;
}

static enum status publish(struct node *node, int32_t date, const struct declared *declared)
{
    uint8_t value[VALUE_SIZE_MAX];
    struct mp_writer writer;
    enum status status;

    mp_writer_init(&writer, value, sizeof value);
    const size_t map = mp_map_begin(&writer);
    mp_write_key_uint(&writer, "date", (uint64_t)date);
    if (declared->has_due)
        mp_write_key_uint(&writer, "due", (uint64_t)declared->payment.due);
    if (declared->has_instructions)
        mp_write_key_text(&writer, "instructions", declared->payment.instructions);
    mp_map_end(&writer, map);
    ASSERT(writer.status == OK);
    if ((status = publish_make_room(node, 1, writer.size)) == TOO_LARGE)
        return status;
    if (status == OK)
        status = publish_put(node, RECORD_PAYMENT, "hq", date, mp_writer_bytes(&writer));
    return turn_check(node, status);
}

/* Give the new instructions to the later dates that only repeat the former ones.  Returns
 * TOO_LARGE unless the feed has room for all of them, and for `date` itself. */
static enum status correct_later(struct node *node, int32_t date, const char *former,
                                 const char *instructions)
{
    const struct calendar *calendar = calendar_of(node);
    int32_t dates[CALENDAR_DAYS_MAX];
    struct declared declared;
    size_t count = 0;
    enum status status;

    for (size_t i = 0; i < calendar->count; i++) {
        if (calendar->list[i].date <= date)
            continue;
        if ((status = read_declared(node, calendar->list[i].date, &declared)) != OK)
            return status;
        if (!declared.has_instructions)
            continue;
        if (strcmp(declared.payment.instructions, former) != 0)
            break;
        dates[count++] = calendar->list[i].date;
    }
    status = count == 0 ? OK : publish_make_room(node, count + 1, (count + 1) * VALUE_SIZE_MAX);
    for (size_t i = 0; i < count && status == OK; i++) {
        if ((status = read_declared(node, dates[i], &declared)) != OK)
            return status;
        memcpy(declared.payment.instructions, instructions, strlen(instructions) + 1);
        status = publish(node, dates[i], &declared);
    }
    return status;
}

enum status payment_set(struct node *node, int32_t date, const int32_t *due,
                        const struct slice *instructions)
{
    struct declared declared;
    struct payment *payment = &declared.payment;
    struct payment former;
    enum status status;

    if ((status = payment_get(node, date, &former)) != OK ||
        (status = read_declared(node, date, &declared)) != OK)
        return turn_check(node, status);
    if (due != NULL) {
        declared.has_due = true;
        payment->due = *due;
    }
    if (instructions != NULL)
        declared.has_instructions =
            slice_copy_text(*instructions, payment->instructions, sizeof payment->instructions);
    if (instructions != NULL && strcmp(former.instructions, payment->instructions) != 0)
        status = correct_later(node, date, former.instructions, payment->instructions);
    if (status == TOO_LARGE)
        return status;
    return status == OK ? publish(node, date, &declared) : turn_check(node, status);
}

enum status payment_clear(struct node *node, int32_t date)
{
    struct declared declared;
    const enum status status = read_declared(node, date, &declared);

    if (status != OK || (!declared.has_due && !declared.has_instructions))
        return turn_check(node, status);
    return publish(node, date, &(struct declared){ .has_due = false });
}

const char *payment_reference(int32_t date, const char *code, char out[PAYMENT_REFERENCE_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)date_format(date, text);
    (void)snprintf(out, PAYMENT_REFERENCE_SIZE, "DUES-%.4s%.2s%.2s-%.15s", text, text + 5,
                   text + 8, code);
    for (char *at = out; *at != '\0'; at++)
        *at = (char)toupper((unsigned char)*at);
    return out;
}
