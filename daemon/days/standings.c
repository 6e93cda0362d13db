/* SPDX-License-Identifier: MPL-2.0 */
/* standings.c - Keep a draft's marks in the meta table:
 *
 *   "counted.2027-07-01._standings" -> [0, fee, grace, marks], in the order of the feed */
#include "daemon/days/standings.h"
#include "daemon/days/checked.h"
#include "daemon/days/counting.h"
#include "daemon/days/rolls.h"
#include "daemon/gate/link_facts.h"
#include "daemon/records/calendar.h"
#include "daemon/records/member_scan.h"
#include "daemon/trust/counted.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/members/tally.h"

#include <stdio.h>

#define MARK_SIZE (1 + ROLL_MARK_SIZE)
/* The parts of a mark's first byte.  The upper level applies if HQ's record has an end date. */
#define MARK_LEVEL 7u
#define MARK_UPPER_SHIFT 3
#define MARK_HAS_END 64u
#define OVERHEAD 32 /* the bytes of a value around its marks */

static enum standing_level level_of(const struct change *row, const struct change *record,
                                    struct standing_terms terms, enum member_status shown)
{
    const enum member_status status =
        link_facts_status(record, row, terms.year, terms.active_on, terms.is_on_the_way);

    if (status == MEMBER_SUSPENDED)
        return STANDING_SUSPENDED;
    if (status == MEMBER_LAPSED)
        return STANDING_LAPSED;
    if (status != MEMBER_ACTIVE)
        return shown == MEMBER_PENDING ? STANDING_PENDING : STANDING_LEFT;
    terms.year.grace_days = 0;
    return link_facts_status(record, row, terms.year, terms.date, terms.is_on_the_way) ==
                   MEMBER_ACTIVE
               ? STANDING_PAID
               : STANDING_IN_GRACE;
}

struct standing standings_of(const struct change *row, const struct change *record,
                             struct standing_terms terms)
{
    const struct slice values[TIERS_ALL] = { row->value[TIER_FEDERATION], row->value[TIER_HQ] };
    struct member_facts facts = { .kind = KIND_NONE };

    if (row->tiers & TIERS_FEDERATION)
        member_facts_of(values[TIER_FEDERATION], &facts);
    if (facts.status == MEMBER_ACTIVE && !hq_link_is_linked(facts.hq_link))
        return (struct standing){ .level = STANDING_COUNTED };
    if (facts.hq_link == HQ_LINK_NONE)
        return (struct standing){ .level = STANDING_NONE };
    return (struct standing){ .level = level_of(row, record, terms, facts.status),
                              .has_end = terms.year.fee != FEE_HQ && counting_has_end(values) };
}

struct change standings_record(bool has_end_date)
{
    static const char undated[] = "\x82\xa4kind\xaaindividual\xa6status\xa6"
                                  "active";
    static const char dated[] = "\x83\xa7"
                                "expires\xaa"
                                "9999-12-31\xa4kind\xaaindividual\xa6status\xa6"
                                "active";
    static const char newest[] = "\x81\xaahq_version\xb3"
                                 "4611686018427387904";

    return (struct change){ .type = RECORD_MEMBER,
                            .tiers = TIERS_BOTH,
                            .value = { slice_of_text(has_end_date ? dated : undated),
                                       slice_of_text(newest) } };
}

/* --- marks -------------------------------------------------------------------------------- */

struct encoded {
    uint64_t until;
    struct year year;
    struct slice marks;
};

static void write_encoded(struct mp_writer *writer, struct encoded encoded)
{
    mp_write_array(writer, 4);
    mp_write_uint(writer, encoded.until);
    mp_write_uint(writer, encoded.year.fee);
    mp_write_uint(writer, (uint64_t)year_grace(encoded.year));
    mp_write_bin(writer, encoded.marks.size != 0 ? (const void *)encoded.marks.data : "",
                 encoded.marks.size);
}

static bool read_encoded(struct slice value, struct encoded *out)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, 4);
    *out = (struct encoded){ .until = mp_read_uint(&reader, SEQ_MAX) };
    out->year.fee = (enum fee)mp_read_uint(&reader, FEE_CHAPTER);
    out->year.grace_days = (int32_t)mp_read_uint(&reader, YEAR_GRACE_MAX);
    out->marks = mp_read_bin(&reader, UINT32_MAX);
    return mp_reader_finish(&reader) == OK && out->marks.size % MARK_SIZE == 0;
}

static const char *name_of(int32_t date, char out[META_NAME_SIZE])
{
    char text[DATE_TEXT_SIZE];

    (void)snprintf(out, META_NAME_SIZE, META_COUNTED "%s._standings", date_format(date, text));
    return out;
}

/* The chapter may not know yet what HQ's record says, so a mark has both cases. */
static void write_mark(const struct change *row, struct standing_terms terms,
                       struct mp_writer *marks)
{
    const struct change undated = standings_record(false);
    const struct change dated = standings_record(true);
    const struct standing standing = standings_of(row, &undated, terms);
    uint8_t mark[1 + ID_SIZE];

    if (standing.level == STANDING_NONE)
        return;
    mark[0] = (uint8_t)(standing.level | (standing.has_end ? MARK_HAS_END : 0) |
                        standings_of(row, &dated, terms).level << MARK_UPPER_SHIFT);
    roll_mark(row->id, mark + 1);
    mp_write_raw(marks, slice_of(mark, MARK_SIZE));
}

enum status standings_note(struct node *node, int32_t date)
{
    if (node->self->is_hq || !calendar_of(node)->applications ||
        counted_as(node, node->feeds->own) != COUNTED_IN_TOTAL)
        return OK;
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, node->feeds->own);
    CLEANUP(mp_writer_done) struct mp_writer marks = { 0 };
    CLEANUP(mp_writer_done) struct mp_writer value = { 0 };
    const struct standing_terms terms = { year_of(node), date, date, false };
    char name[META_NAME_SIZE];

    mp_writer_init_heap(&marks, UINT32_MAX);
    mp_writer_init_heap(&value, UINT32_MAX);
    while (member_scan_next(&scan))
        write_mark(&scan.row, terms, &marks);
    if (member_scan_result(&scan) != OK)
        return member_scan_result(&scan);
    if (marks.status != OK)
        return marks.status;
    write_encoded(&value, (struct encoded){ 0, terms.year, mp_writer_bytes(&marks) });
    return value.status == OK
               ? checked_put(&node->turn->txn, name_of(date, name), mp_writer_bytes(&value))
               : value.status;
}

enum status standings_forget(struct node *node, int32_t date)
{
    char name[META_NAME_SIZE];

    return store_delete_meta(&node->turn->txn, name_of(date, name));
}

static enum status index_marks(struct slice marks, struct id_table *table)
{
    enum status status = OK;

    for (size_t at = 0; at < marks.size && status == OK; at += MARK_SIZE) {
        const uint8_t first[ID_SIZE] = { marks.data[at] };
        uint8_t key[ID_SIZE] = { 0 };

        memcpy(key, marks.data + at + 1, ROLL_MARK_SIZE);
        status = id_table_add(table, key, first);
    }
    return status;
}

/* Write the marks of the rows that have changed since `seq`.  If they do not fit, the writer
 * fails. */
static enum status write_changed(struct node *node, struct slice marks, uint64_t seq,
                                 struct mp_writer *writer)
{
    CLEANUP(member_scan_close)
    struct member_scan scan = member_scan_feed(node, node->feeds->own);
    CLEANUP(id_table_done) struct id_table table = { 0 };
    const struct id_entry *found;
    uint8_t mark[1 + ID_SIZE];

    scan.status = index_marks(marks, &table);
    member_scan_limit(&scan, &seq, UINT64_MAX, SIZE_MAX);
    while (member_scan_next(&scan)) {
        roll_mark(scan.row.id, mark + 1);
        if ((found = id_table_next(&table, mark + 1, NULL)) == NULL)
            continue;
        mark[0] = found->id[0];
        mp_write_raw(writer, slice_of(mark, MARK_SIZE));
    }
    return member_scan_result(&scan);
}

enum status standings_add(struct node *node, const struct tally *tally,
                          uint8_t buffer[RECORD_SIZE_MAX], struct slice *value)
{
    const struct calendar_day *day = calendar_find(calendar_of(node), tally->date);
    uint8_t changed[RECORD_SIZE_MAX];
    char name[META_NAME_SIZE];
    struct encoded encoded;
    struct mp_writer writer;
    struct slice noted;
    enum status status = checked_get(&node->turn->txn, name_of(tally->date, name), &noted);

    if (status != OK || !read_encoded(noted, &encoded) ||
        value->size + OVERHEAD >= RECORD_SIZE_MAX)
        return status == NOT_FOUND || status == STORE_DAMAGED ? OK : status;
    const size_t room = RECORD_SIZE_MAX - OVERHEAD - value->size;

    encoded.until = SEQ_MAX;
    /* A tally stays in the feed permanently, so a monthly one marks only the changed rows. */
    if (encoded.marks.size > room || day == NULL || day->purpose == FOR_NOTHING) {
        mp_writer_init(&writer, changed, room);
        if ((status = write_changed(node, encoded.marks, tally->seq, &writer)) != OK)
            return status;
        encoded.until = writer.status == OK ? feeds_own_mark(node)->seq : 0;
        encoded.marks = slice_of(changed, writer.size);
    }
    struct mp_reader others;

    mp_reader_init(&others, *value);
    mp_writer_init(&writer, buffer, RECORD_SIZE_MAX);
    mp_write_map(&writer, 1 + mp_read_map(&others, RECORD_FIELDS_MAX));
    mp_write_text(&writer, "standings");
    write_encoded(&writer, encoded);
    if (value->size != 0)
        mp_write_raw(&writer, slice_of(others.at, (size_t)(others.end - others.at)));
    ASSERT(writer.status == OK);
    *value = mp_writer_bytes(&writer);
    return OK;
}

enum status standings_read(struct slice value, struct year *year, struct standing_marks *out)
{
    struct encoded encoded;

    if (!read_encoded(mp_map_get(value, "standings"), &encoded))
        return OK;
    *year = encoded.year;
    out->until = encoded.until;
    return index_marks(encoded.marks, &out->table);
}

bool standings_find(const struct standing_marks *marks, const uint8_t mark[ID_SIZE],
                    uint64_t seq, bool hq_has_end_date, struct standing *out)
{
    const struct id_entry *found = id_table_next(&marks->table, mark, NULL);
    const unsigned first = found != NULL ? found->id[0] : 0;

    if (found == NULL && seq > marks->until)
        return false;
    out->level = (first >> (hq_has_end_date ? MARK_UPPER_SHIFT : 0)) & MARK_LEVEL;
    out->has_end = (first & MARK_HAS_END) != 0;
    return true;
}

void standings_done(struct standing_marks *marks)
{
    id_table_done(&marks->table);
}
