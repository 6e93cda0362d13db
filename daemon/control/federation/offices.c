/* SPDX-License-Identifier: MPL-2.0 */
/* offices.c - Handle the "offices.*" commands, which list and record terms of office. */
#include "daemon/governance/offices.h"
#include "daemon/control/commands.h"
#include "daemon/control/federation/offices.h"
#include "daemon/control/form.h"
#include "daemon/control/listing.h"
#include "daemon/control/search/lookup.h"
#include "daemon/control/values.h"
#include "daemon/erasure/erase.h"
#include "daemon/io/clock.h"
#include "daemon/own/typed_records.h"
#include "daemon/records/today.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/self.h"

#include <stdio.h>

#define LISTER "chapterctl offices list --all"
#define OVERLAPS_MAX 20 /* listed in a reply */
#define WARNING_SIZE (HOLDER_TEXT_MAX + 512)

/* overlaps is NULL in a list, and otherwise holds the ids of the terms that overlap this
 * one. */
static void write_office(struct mp_writer *writer, const char *chapter, bool revoked,
                         const struct office *office, struct slice email,
                         const struct listing *overlaps)
{
    const int32_t today = clock_wall_day();

    const size_t map = mp_map_begin(writer);
    value_write_key_text(writer, "appointed_by", office->appointed_by);
    value_write_key_date(writer, "begins", office->begins);
    value_write_key_text(writer, "body", office->body);
    mp_write_key_text(writer, "chapter", chapter);
    mp_write_key_bool(writer, "chapter_revoked", revoked);
    if (email.size != 0)
        value_write_key_text(writer, "email", email);
    value_write_key_date_if(writer, "ends", office->ends != OFFICE_OPEN_END, office->ends);
    value_write_key_text(writer, "holder", office->holder);
    value_write_key_uuid(writer, "id", office->id);
    if (overlaps != NULL)
        listing_write(writer, "overlaps", overlaps);
    value_write_key_text(writer, "seat", office->seat);
    mp_write_key_text(writer, "state",
                      revoked || office_has_ended(office, today) ? "ended"
                      : office_is_held(office, today)            ? "serving"
                                                                 : "coming");
    mp_map_end(writer, map);
}

void offices_write_term(struct mp_writer *writer, const char *chapter, bool revoked,
                        const struct office *office)
{
    write_office(writer, chapter, revoked, office, SLICE_NONE, NULL);
}

static bool is_wanted(const struct request *request, bool revoked, const struct office *office)
{
    const struct argument *body = ARGUMENT(request, body);
    const struct argument *expiring = ARGUMENT(request, expiring);

    if (body->given && !offices_same_name(body->text, office->body))
        return false;
    if (revoked && !ARGUMENT(request, all)->flag)
        return false;
    if (!expiring->given)
        return ARGUMENT(request, all)->flag || !office_has_ended(office, clock_wall_day());
    return office->ends != OFFICE_OPEN_END &&
           (uint64_t)(date_month(office->ends) / 12) == expiring->number;
}

/* Find the address of the one member with that name.  Anyone can apply under any name, so
 * applicants do not count, and neither do those who were declined or have left. */
static struct slice address_of(struct request *request, uint32_t feed, struct slice name)
{
    struct lookup lookup = {
        .node = request->node, .feed = feed, .trait = TRAIT_NAME, .text = name
    };
    struct slice email = SLICE_NONE, status;
    struct found_member member;
    uint8_t holder[ID_SIZE];
    bool found = false;

    while (ARGUMENT(request, deep)->flag && lookup_next(&lookup, &member) == OK) {
        if (!record_view_text(&member.view, "status", &status) ||
            !(slice_is_text(status, "active") || slice_is_text(status, "lapsed")))
            continue;
        if (found && memcmp(holder, member.change.id, ID_SIZE) != 0)
            return SLICE_NONE;
        found = true;
        memcpy(holder, member.change.id, ID_SIZE);
        (void)record_view_text(&member.view, "email", &email);
    }
    return email;
}

static enum status list_feed(struct request *request, uint32_t feed, struct listing *listing)
{
    CLEANUP(offices_done) struct offices offices = { 0 };
    const enum status status = offices_load(request->node, feed, &offices);

    for (size_t i = 0; i < offices.count; i++)
        if (is_wanted(request, offices.revoked, &offices.list[i]))
            write_office(listing_add(listing),
                         request->node->feeds->list[feed]->replica.feed.origin, offices.revoked,
                         &offices.list[i], address_of(request, feed, offices.list[i].holder),
                         NULL);
    return status;
}

/* List HQ's offices first.  A page ends between two chapters, and its cursor is the code of the
 * next chapter. */
enum status control_offices_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing listing = { 0 };
    const struct node *node = request->node;
    const uint32_t hq = feeds_find(node, "hq");
    uint32_t order[ORIGINS_MAX];
    const size_t count = feeds_order(node, order);
    const char *next = NULL;
    char from[CODE_SIZE];
    uint32_t only;
    enum status status;

    if ((status = request_feed(request, ARGUMENT(request, chapter), &only)) != OK ||
        (ARGUMENT(request, deep)->flag && (status = lookup_await(request, only)) != OK))
        return status;
    if (!slice_copy_text(ARGUMENT(request, cursor)->text, from, sizeof from))
        return form_wrong(request, "cursor", "is not valid for this command");
    listing_init(&listing);
    if (from[0] == '\0')
        status = list_feed(request, only != NO_PEER ? only : hq, &listing);
    for (size_t i = 0; i < count && only == NO_PEER && next == NULL && status == OK; i++) {
        const char *code = node->feeds->list[order[i]]->replica.feed.origin;

        if (order[i] == hq || strcmp(code, from) < 0)
            continue;
        if (listing.items.size >= CONTROL_PAGE_SIZE)
            next = code;
        else
            status = list_feed(request, order[i], &listing);
    }
    const size_t map = mp_map_begin(writer);
    if (next != NULL)
        mp_write_key_text(writer, "cursor", next);
    listing_write(writer, "offices", &listing);
    mp_map_end(writer, map);
    return status;
}

static void write_warning(struct mp_writer *writer, const struct office *other, size_t count)
{
    const struct slice holder =
        other->holder.size != 0 ? other->holder : slice_of_text("an unknown holder");
    char text[WARNING_SIZE];
    char begins[DATE_TEXT_SIZE];
    char ends[DATE_TEXT_SIZE];
    char id[UUID_TEXT_SIZE];

    uuid_format(other->id, id);
    (void)snprintf(
        text, sizeof text,
        "this term overlaps the term of %.*s (%s to %s)%s in the same seat. Your "
        "change is saved. If the seat has only one holder at a time, end the earlier "
        "term: chapterctl offices end ID --on DATE. The other term has the id %s.",
        (int)holder.size, (const char *)holder.data, date_format(other->begins, begins),
        other->ends == OFFICE_OPEN_END ? "no end date" : date_format(other->ends, ends),
        count > 1 ? " and others" : "", id);
    mp_write_key_text(writer, "warning", text);
}

/* Store an office.  The reply is written first, because the office may point into the store. */
static enum status put(struct request *request, const struct office *office,
                       struct mp_writer *writer)
{
    CLEANUP(listing_done) struct listing overlaps = { 0 };
    struct typed_records records =
        typed_records_of(request->node, request->node->feeds->own, RECORD_OFFICE);
    struct office named = { .ends = OFFICE_OPEN_END };
    struct office other;
    struct change record;

    listing_init(&overlaps);
    while (overlaps.count < OVERLAPS_MAX && typed_records_next(&records, &record)) {
        if (!office_read(&record, &other) || !offices_overlap(office, &other))
            continue;
        if (overlaps.count == 0 || other.ends > named.ends)
            named = other;
        value_write_uuid(listing_add(&overlaps), other.id);
    }
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "office");
    write_office(writer, request->node->self->code, false, office, SLICE_NONE, &overlaps);
    if (overlaps.count != 0)
        write_warning(writer, &named, overlaps.count);
    mp_map_end(writer, map);
    return form_written(request, offices_put(request->node, office));
}

/* Overwrite the parts of an office that the request's fields name. */
static enum status read_fields(struct request *request, struct office *office)
{
    static const char *const names[] = { "appointed_by", "begins", "body",
                                         "ends",         "holder", "seat" };
    enum status status;

    if ((status = form_known(request, names, COUNT_OF(names))) != OK ||
        (status = form_text(request, "seat", SEAT_TEXT_MAX, false, &office->seat)) != OK ||
        (status = form_text(request, "holder", HOLDER_TEXT_MAX, false, &office->holder)) !=
            OK ||
        (status = form_text(request, "body", SEAT_TEXT_MAX, false, &office->body)) != OK ||
        (status = form_text(request, "appointed_by", SEAT_TEXT_MAX, true,
                            &office->appointed_by)) != OK ||
        (status = form_date(request, "begins", &office->begins)) != OK ||
        (status = form_date(request, "ends", &office->ends)) != OK)
        return status;
    if (office->ends < office->begins)
        return form_refuse(request, REFUSAL("ends-before-begin"), "ends",
                           "must not be before \"begins\", which defaults to today");
    return OK;
}

/* Read this node's office that the argument "id" names. */
static enum status get_own(struct request *request, struct office *out)
{
    struct node *node = request->node;
    struct change record;

    if (typed_records_get(node, node->feeds->own, RECORD_OFFICE, ARGUMENT(request, id)->id,
                          &record) &&
        office_read(&record, out))
        return OK;
    return request_refuse(request, REFUSAL("gone"), NOT_FOUND, LISTER,
                          "%s has no term of office with that id", node->self->code);
}

enum status control_offices_add(struct request *request, struct mp_writer *writer)
{
    struct office office = { .body = slice_of_text(request->node->self->is_hq ? "board"
                                                                              : "officers"),
                             .begins = today_stamp_date(request->node),
                             .ends = OFFICE_OPEN_END };
    enum status status;

    if ((status = read_fields(request, &office)) != OK ||
        (status = form_may_write(request, NULL)) != OK)
        return status;
    if ((status = typed_records_new_id(request->node, RECORD_OFFICE, office.id)) != OK)
        return form_written(request, status);
    return put(request, &office, writer);
}

static bool is_named(const struct request *request, const char *field)
{
    return mp_map_get(ARGUMENT(request, fields)->text, field).size != 0;
}

/* Read the office as the request changes it.  A field that is named replaces the old value. */
static enum status read_edited(struct request *request, struct office *out)
{
    const enum status status = get_own(request, out);

    if (status != OK)
        return status;
    if (is_named(request, "seat"))
        out->seat = SLICE_NONE;
    if (is_named(request, "holder"))
        out->holder = SLICE_NONE;
    if (is_named(request, "body"))
        out->body = SLICE_NONE;
    if (is_named(request, "appointed_by"))
        out->appointed_by = SLICE_NONE;
    if (is_named(request, "ends")) {
        out->ends = OFFICE_OPEN_END;
        out->left = false;
    }
    return read_fields(request, out);
}

/* A name that is replaced is purged like one that is removed, because it may be a mistake or
 * belong to a member who was erased. */
enum status control_offices_edit(struct request *request, struct mp_writer *writer)
{
    const bool renames = is_named(request, "holder") || is_named(request, "appointed_by");
    struct office office = { .ends = OFFICE_OPEN_END };
    enum status status;

    if ((status = form_may_write(request, NULL)) != OK)
        return status;
    /* Check the fields before the purge is prepared.  Preparing writes, so read them again. */
    if (renames &&
        ((status = read_edited(request, &office)) != OK ||
         (status = erase_prepare_office(request->node, ARGUMENT(request, id)->id)) != OK))
        return status;
    if ((status = read_edited(request, &office)) != OK ||
        (status = put(request, &office, writer)) != OK)
        return status;
    return renames ? typed_records_wipe(request->node) : OK;
}

enum status control_offices_end(struct request *request, struct mp_writer *writer)
{
    const struct argument *ends = ARGUMENT(request, ends);
    int32_t day = today_stamp_date(request->node);
    struct office office = { .ends = OFFICE_OPEN_END };
    enum status status;

    if (ends->given && !date_parse(ends->text, &day))
        return request_refuse(request, REFUSAL("not-a-date", .field = "ends"), USAGE,
                              "chapterctl help offices end",
                              "the last day must be a valid date in the format YYYY-MM-DD");
    if ((status = form_may_write(request, NULL)) != OK ||
        (status = get_own(request, &office)) != OK)
        return status;
    if (day < office.begins)
        return request_refuse(request, REFUSAL("ends-before-begin", .field = "ends"), REFUSED,
                              "chapterctl offices remove ID   (deletes the term instead)",
                              "that term would end before it begins");
    if (!ends->given && office_has_ended(&office, day))
        return request_refuse(request, REFUSAL("term-ended"), REFUSED,
                              "chapterctl offices end ID --on DATE   (changes its last day)",
                              "that term has already ended");
    office.ends = day;
    office.left = !ends->given;
    return put(request, &office, writer);
}

enum status control_offices_remove(struct request *request, struct mp_writer *writer)
{
    enum status status;

    if ((status = form_may_write(request, NULL)) != OK ||
        (status = erase_prepare_office(request->node, ARGUMENT(request, id)->id)) != OK ||
        (status = form_remove(request, RECORD_OFFICE, LISTER, writer)) != OK)
        return status;
    return typed_records_wipe(request->node); /* the record held a person's name */
}
