/* SPDX-License-Identifier: MPL-2.0 */
/* trail.c - Write and read arrivals and departures (R24.12). */
#include "daemon/gate/trail.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/erased.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "proto/members/custody.h"
#include "proto/members/transfer.h"

#include <sodium.h>
#include <string.h>

/* Hide or reveal the other id.  Reading it takes the member's id, so the records reveal no id
 * once the person is erased and trail_forget() has run. */
static void mask(enum record_type type, const uint8_t member[ID_SIZE], uint8_t other[ID_SIZE])
{
    uint8_t input[16 + 1 + ID_SIZE] = "chapterd mask 1";
    uint8_t pad[ID_SIZE];

    input[16] = (uint8_t)type;
    memcpy(input + 17, member, ID_SIZE);
    crypto_generichash(pad, sizeof pad, input, sizeof input, NULL, 0);
    for (size_t i = 0; i < ID_SIZE; i++)
        other[i] ^= pad[i];
}

/* What a departure says about the arrival (R24.15). */
enum trail_end { END_UNKNOWN, END_ARRIVED, END_LOST };

/* What a record has besides the other membership. */
struct extras {
    bool names_member;
    enum trail_end end;
    const struct slice *without; /* may be NULL */
    struct slice hq;             /* the value of tier hq */
};

static enum status put(struct node *node, enum record_type type, const uint8_t member[ID_SIZE],
                       struct trail_stop other, struct extras extras)
{
    uint8_t bytes[128 + TRANSFER_WITHOUT_MAX * TRANSFER_NAME_HASH_SIZE];
    uint8_t id[ID_SIZE];
    struct mp_writer writer;

    mask(type, member, other.member);
    mp_writer_init(&writer, bytes, sizeof bytes);
    const size_t map = mp_map_begin(&writer);
    if (extras.end == END_ARRIVED)
        mp_write_key_bool(&writer, "arrival", true);
    mp_write_key_text(&writer, "chapter", other.chapter);
    if (extras.end == END_LOST)
        mp_write_key_bool(&writer, "lost", true);
    if (extras.names_member) {
        mp_write_text(&writer, "member");
        mp_write_bin(&writer, member, ID_SIZE);
    }
    mp_write_text(&writer, "other");
    mp_write_bin(&writer, other.member, ID_SIZE);
    if (extras.without != NULL) {
        mp_write_text(&writer, "without");
        mp_write_bin(&writer, extras.without->data, extras.without->size);
    }
    mp_map_end(&writer, map);
    ASSERT(writer.status == OK);
    erased_record_id(type, member, id);
    return typed_records_put(node, type, id, mp_writer_bytes(&writer), extras.hq);
}

enum status trail_put(struct node *node, enum record_type type, const uint8_t member[ID_SIZE],
                      const struct trail_stop *other)
{
    const enum status status = put(node, type, member, *other,
                                   (struct extras){ .names_member = type == RECORD_DEPARTURE });

    return status == TOO_LARGE ? OK : status;
}

enum status trail_put_merge(struct node *node, const uint8_t member[ID_SIZE],
                            const struct trail_stop *keep, struct slice facts)
{
    return put(node, RECORD_DEPARTURE, member, *keep,
               (struct extras){ .names_member = true, .hq = facts });
}

enum status trail_depart(struct node *node, const struct transfer *transfer)
{
    const struct trail_stop later = trail_after(transfer);
    struct trail_stop former;
    const struct extras extras = {
        .names_member = true,
        .end = trail_follow(node, RECORD_ARRIVAL, &later, &former) == OK ? END_ARRIVED
                                                                         : END_UNKNOWN,
        .without = transfer->state == TRANSFER_RELEASED ? &transfer->without : NULL
    };
    const enum status status = put(node, RECORD_DEPARTURE, transfer->member, later, extras);

    return status == TOO_LARGE ? OK : status;
}

enum status trail_give_up(struct node *node, const uint8_t member[ID_SIZE],
                          const struct trail_stop *later)
{
    return put(node, RECORD_DEPARTURE, member, *later,
               (struct extras){ .names_member = true, .end = END_LOST });
}

static bool get_id(const struct change *record, const char *key, uint8_t out_id[ID_SIZE])
{
    return mp_map_get_bin(record->value[TIER_FEDERATION], key, out_id, ID_SIZE);
}

static bool read_other(const struct change *record, const uint8_t member[ID_SIZE],
                       struct trail_stop *out_other)
{
    struct trail_stop other = { .chapter = "" };
    struct slice code;

    if (!mp_map_get_text(record->value[TIER_FEDERATION], "chapter", &code) ||
        !code_valid(code) || !slice_copy_text(code, other.chapter, CODE_SIZE) ||
        !get_id(record, "other", other.member))
        return false;
    mask(record->type, member, other.member);
    *out_other = other;
    return true;
}

enum status trail_follow(struct node *node, enum record_type type,
                         const struct trail_stop *stop, struct trail_stop *out_other)
{
    uint8_t id[ID_SIZE];
    struct change record;
    enum status status;

    erased_record_id(type, stop->member, id);
    status = typed_records_read(node, feeds_find(node, stop->chapter), type, id, &record);
    return status == OK && !read_other(&record, stop->member, out_other) ? NOT_FOUND : status;
}

enum status trail_arrival_seq(struct node *node, const struct trail_stop *stop,
                              uint64_t *out_seq)
{
    uint8_t id[ID_SIZE];
    struct change record;

    erased_record_id(RECORD_ARRIVAL, stop->member, id);
    const enum status status =
        typed_records_read(node, feeds_find(node, stop->chapter), RECORD_ARRIVAL, id, &record);

    if (status == OK)
        *out_seq = record.seq;
    return status;
}

enum status trail_has_moved(struct node *node, const struct trail_stop *here, bool *out_moved)
{
    const struct trail_stop at_hq = trail_at("hq", here->member);
    struct trail_stop other;
    enum status status = trail_follow(node, RECORD_ARRIVAL, &at_hq, &other);

    *out_moved = status == OK;
    /* The member kept their id in an earlier move, which may have led to this chapter. */
    if (status == OK && strcmp(other.chapter, here->chapter) != 0 &&
        (status = trail_follow(node, RECORD_DEPARTURE, &at_hq, &other)) == OK)
        *out_moved = strcmp(other.chapter, here->chapter) != 0;
    return status == NOT_FOUND ? OK : status;
}

bool trail_read_departure(const struct change *record, uint8_t out_member[ID_SIZE],
                          struct trail_stop *out_later)
{
    return get_id(record, "member", out_member) && read_other(record, out_member, out_later);
}

enum status trail_forget(struct node *node, const uint8_t member[ID_SIZE])
{
    const struct trail_stop here = trail_here(node, member);
    struct trail_stop later;
    const enum status status = trail_follow(node, RECORD_DEPARTURE, &here, &later);

    if (status != OK)
        return status == NOT_FOUND ? OK : status;
    return put(node, RECORD_DEPARTURE, member, later, (struct extras){ .names_member = false });
}

bool trail_is_forgotten(struct node *node, const struct trail_stop *stop)
{
    uint8_t id[ID_SIZE];
    struct change record;

    erased_record_id(RECORD_DEPARTURE, stop->member, id);
    return typed_records_get(node, feeds_find(node, stop->chapter), RECORD_DEPARTURE, id,
                             &record) &&
           !get_id(&record, "member", id);
}

enum status trail_is_member(struct node *node, const struct trail_stop *stop,
                            bool *out_is_member)
{
    struct change record;
    const enum status status = typed_records_read(node, feeds_find(node, stop->chapter),
                                                  RECORD_MEMBER, stop->member, &record);

    *out_is_member = status == OK;
    return status == NOT_FOUND ? OK : status;
}

/* --- memberships that follow from ids ----------------------------------------------------- */

struct trail_stop trail_at(const char *chapter, const uint8_t member[ID_SIZE])
{
    struct trail_stop stop = { .chapter = "" };

    (void)slice_copy_text(slice_of_text(chapter), stop.chapter, CODE_SIZE);
    memcpy(stop.member, member, ID_SIZE);
    return stop;
}

struct trail_stop trail_here(const struct node *node, const uint8_t member[ID_SIZE])
{
    return trail_at(node->self->code, member);
}

struct trail_stop trail_after(const struct transfer *transfer)
{
    uint8_t member[ID_SIZE];

    transfer_new_member(transfer, member);
    return trail_at(transfer->to, member);
}

struct trail_stop trail_after_transfer(const struct trail_stop *former, const char *to)
{
    struct transfer transfer = { .seq = 0 };

    memcpy(transfer.from, former->chapter, CODE_SIZE);
    (void)slice_copy_text(slice_of_text(to), transfer.to, CODE_SIZE);
    memcpy(transfer.member, former->member, ID_SIZE);
    transfer_derive_id(&transfer, 0);
    return trail_after(&transfer);
}

struct trail_stop trail_after_offer(const struct trail_stop *former, const char *to)
{
    struct transfer offer;

    custody_offer(former->chapter, former->member, to, &offer);
    return trail_after(&offer);
}

bool trail_find_dissolved(const struct node *node, const struct trail_stop *stop,
                          struct trail_stop *former)
{
    if (strcmp(former->chapter, "hq") != 0)
        return false;
    for (uint32_t i = 0; i < node->feeds->replica.feed_count; i++) {
        const struct node_feed *feed = node->feeds->list[i];
        const struct trail_stop dissolved = trail_at(feed->stored.origin, former->member);

        if (feed->replica.revoked && memcmp(trail_after_offer(&dissolved, stop->chapter).member,
                                            stop->member, ID_SIZE) == 0) {
            *former = dissolved;
            return true;
        }
    }
    return false;
}

bool trail_go_back(struct node *node, struct trail_stop *stop)
{
    struct trail_stop former;

    if (trail_follow(node, RECORD_ARRIVAL, stop, &former) != OK)
        return false;
    (void)trail_find_dissolved(node, stop, &former);
    *stop = former;
    return true;
}
