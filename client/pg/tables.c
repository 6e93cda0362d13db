/* SPDX-License-Identifier: MPL-2.0 */
/* tables.c - Map the fields of records to columns.  schema/ defines the same tables in SQL. */
#include "client/pg/tables.h"

#include <sodium.h>
#include <stdlib.h>
#include <unicase.h>
#include <uninorm.h>

#include "client/pg/row.h"
#include "client/session/json_mp.h"
#include "proto/base/mp_fields.h"
#include "proto/members/day.h"
#include "proto/members/person.h"
#include "proto/record.h"

/* --- taking fields from a record ---------------------------------------------------------- */

struct field {
    struct slice name;
    struct slice raw;
    bool taken;
};

struct fields {
    struct mp_writer *rows;
    size_t count;
    struct field list[TIERS_PUBLISHED * RECORD_FIELDS_MAX];
};

static struct field *find(struct fields *fields, struct slice name)
{
    for (size_t i = 0; i < fields->count; i++)
        if (slice_equal(fields->list[i].name, name))
            return &fields->list[i];
    return NULL;
}

/* Collect a value's fields.  If a field is in both tiers, the first wins, as in the daemon. */
static void gather(struct fields *fields, struct slice value)
{
    struct mp_fields field = mp_fields_of_validated(value, RECORD_FIELDS_MAX, RECORD_SIZE_MAX);

    while (mp_fields_next(&field))
        if (find(fields, field.name) == NULL)
            fields->list[fields->count++] = (struct field){ field.name, field.raw, false };
}

/* Every table begins with chapter, id and seq. */
static void begin_row(struct mp_writer *rows, const char *chapter, const struct record *record,
                      size_t more)
{
    row_begin(rows, 3 + more);
    row_text(rows, chapter);
    row_bytes(rows, slice_of(record->open->id, ID_SIZE));
    row_bigint(rows, (int64_t)record->open->seq);
}

static void begin_fields(struct fields *fields, struct mp_writer *rows,
                         const struct record *record, size_t columns)
{
    fields->rows = rows;
    fields->count = 0;
    gather(fields, record->open->value[TIER_FEDERATION]);
    gather(fields, record->hq);
    begin_row(rows, record->chapter, record, columns);
}

/* Point the reader at the field's value, or at nil if there is no such field. */
static struct field *open_field(struct fields *fields, const char *name,
                                struct mp_reader *out_reader)
{
    struct field *field = find(fields, slice_of_text(name));

    mp_reader_init_validated(out_reader, field != NULL ? field->raw : slice_of("\xc0", 1));
    return field;
}

/* Return true if the caller should write the column.  Otherwise write NULL. */
static bool take(struct fields *fields, struct field *field, bool fits)
{
    if (field == NULL || !fits) {
        row_null(fields->rows);
        return false;
    }
    field->taken = true;
    return true;
}

/* Write a text column and return its value.  If fits is NULL, any text is accepted. */
static struct slice take_text(struct fields *fields, const char *name,
                              bool (*fits)(struct slice text))
{
    struct mp_reader reader;
    struct field *field = open_field(fields, name, &reader);
    const struct slice text = mp_read_str(&reader, RECORD_SIZE_MAX);

    if (!take(fields, field, reader.status == OK && (fits == NULL || fits(text))))
        return SLICE_NONE;
    row_bytes(fields->rows, text);
    return text;
}

static void take_date(struct fields *fields, const char *name)
{
    struct mp_reader reader;
    struct field *field = open_field(fields, name, &reader);
    int32_t days = 0;

    if (take(fields, field, date_parse(mp_read_str(&reader, RECORD_SIZE_MAX), &days)))
        row_date(fields->rows, days);
}

static void take_time(struct fields *fields, const char *name)
{
    struct mp_reader reader;
    struct field *field = open_field(fields, name, &reader);
    const uint64_t seconds = mp_read_uint(&reader, ROW_TIME_MAX);

    if (take(fields, field, reader.status == OK))
        row_time(fields->rows, seconds);
}

static void take_number(struct fields *fields, const char *name)
{
    struct mp_reader reader;
    struct field *field = open_field(fields, name, &reader);
    const int64_t number = mp_read_int(&reader);

    if (take(fields, field, reader.status == OK))
        row_bigint(fields->rows, number);
}

static void take_others(struct fields *fields)
{
    json_auto_t *others = NULL;

    for (size_t i = 0; i < fields->count; i++) {
        const struct field *field = &fields->list[i];
        char name[FIELD_NAME_MAX + 1];

        if (field->taken || !slice_copy_text(field->name, name, sizeof name))
            continue;
        if (others == NULL)
            others = json_object();
        if (json_object_set_new(others, name, json_mp_read_any(field->raw)) != 0)
            fields->rows->status = NO_MEMORY;
    }
    row_jsonb(fields->rows, others);
}

/* --- members ------------------------------------------------------------------------------ */

static bool is_kind(struct slice text)
{
    return member_kind_of(text) != KIND_NONE;
}

static bool is_status(struct slice text)
{
    return member_status_of(text) != MEMBER_NONE;
}

/* A valid address is short enough for an index, and takes one line in a list of addresses. */
static bool is_email(struct slice text)
{
    const char *reason;

    return field_check(field_rule_of(slice_of_text("email")), text, &reason) == OK;
}

/* Normalize the address as the node does when it counts distinct persons.  SQL's lower() would
 * depend on the database's locale. */
static void write_mailbox(struct mp_writer *rows, struct slice email)
{
    bool plain = true;
    uint8_t *lower;
    size_t size = 0;

    for (size_t i = 0; i < email.size; i++)
        plain &= email.data[i] < 0x80 && (email.data[i] < 'A' || email.data[i] > 'Z');
    if (email.size == 0) {
        row_null(rows);
    } else if (plain) {
        row_bytes(rows, email);
    } else if ((lower = u8_tolower(email.data, email.size, NULL, UNINORM_NFC, NULL, &size)) ==
               NULL) {
        rows->status = NO_MEMORY;
    } else {
        row_bytes(rows, slice_of(lower, size));
        free(lower);
    }
}

static void take_unsubscribed(struct fields *fields)
{
    struct mp_reader reader;
    struct field *field = open_field(fields, "mail", &reader);
    const struct slice text = mp_read_str(&reader, RECORD_SIZE_MAX);
    const bool no = mail_is_refused(text);

    if (field != NULL)
        field->taken = no;
    row_boolean(fields->rows, no);
}

/* Write the country and the date of joining as the node counts them, from tier federation
 * alone. */
static void write_shared(struct mp_writer *rows, struct slice value)
{
    struct slice text;
    int32_t days = 0;

    if (mp_map_get_text(value, "country", &text) && country_shaped(text))
        row_bytes(rows, text);
    else
        row_null(rows);
    if (mp_map_get_text(value, "joined", &text) && date_parse(text, &days))
        row_date(rows, days);
    else
        row_null(rows);
}

static void write_member(struct mp_writer *rows, const struct record *record)
{
    struct fields fields;

    begin_fields(&fields, rows, record, 19);
    (void)take_text(&fields, "member_class", NULL);
    (void)take_text(&fields, "kind", is_kind);
    (void)take_text(&fields, "status", is_status);
    (void)take_text(&fields, "name", NULL);
    write_mailbox(rows, take_text(&fields, "email", is_email));
    take_unsubscribed(&fields);
    (void)take_text(&fields, "country", country_shaped);
    (void)take_text(&fields, "language", NULL);
    take_date(&fields, "joined");
    take_date(&fields, "expires");
    (void)take_text(&fields, "city", NULL);
    (void)take_text(&fields, "phone", NULL);
    (void)take_text(&fields, "external_id", NULL);
    (void)take_text(&fields, "notes", NULL);
    take_time(&fields, "updated");
    take_others(&fields);
    write_shared(rows, record->open->value[TIER_FEDERATION]);
}

/* --- the others --------------------------------------------------------------------------- */

/* Accept only entries that a node would add to its roster, so that each code has one row. */
static void write_chapter(struct mp_writer *rows, const struct record *record)
{
    const struct slice value = record->open->value[TIER_FEDERATION];
    uint8_t federation[HASH_SIZE];
    struct roster_entry entry;
    struct slice state;
    uint8_t id[ID_SIZE];

    if (strcmp(record->chapter, "hq") != 0 || roster_entry_read(value, &entry) != OK ||
        !mp_map_get_text(value, "state", &state) ||
        sodium_hex2bin(federation, HASH_SIZE, record->federation, 2 * HASH_SIZE, NULL, NULL,
                       NULL) != 0)
        return;
    roster_id_of(federation, entry.code, id);
    if (memcmp(id, record->open->id, ID_SIZE) != 0)
        return;
    begin_row(rows, entry.code, record, 8);
    row_text(rows, entry.name);
    row_text(rows, entry.country);
    row_bytes(rows, state);
    row_text(rows, entry.address);
    row_text(rows, entry.region);
    row_text(rows, entry.is_group ? "group" : "chapter");
    if (entry.dissolved == 0)
        row_null(rows);
    else
        row_time(rows, entry.dissolved);
    row_text(rows, entry.into);
}

static void write_office(struct mp_writer *rows, const struct record *record)
{
    struct fields fields;

    begin_fields(&fields, rows, record, 7);
    (void)take_text(&fields, "body", NULL);
    (void)take_text(&fields, "seat", NULL);
    (void)take_text(&fields, "holder", NULL);
    (void)take_text(&fields, "appointed_by", NULL);
    take_date(&fields, "begins");
    take_date(&fields, "ends");
    take_others(&fields);
}

static void write_income(struct mp_writer *rows, const struct record *record)
{
    struct fields fields;

    if (strcmp(record->chapter, "hq") != 0) /* no chapter can add to the federation's sums */
        return;
    begin_fields(&fields, rows, record, 5);
    (void)take_text(&fields, "source", NULL);
    take_number(&fields, "year");
    take_number(&fields, "amount");
    (void)take_text(&fields, "currency", NULL);
    take_others(&fields);
}

static void write_countries(struct mp_writer *rows, const struct figures *figures)
{
    json_auto_t *countries = json_object();

    for (size_t i = 0; i < COUNTRIES; i++) {
        const json_int_t count = (json_int_t)kinds_sum(figures->by_country[i]);
        char code[3];

        if (count != 0 && json_object_set_new(countries, figures_country_code(i, code),
                                              json_integer(count)) != 0)
            rows->status = NO_MEMORY;
    }
    row_jsonb(rows, countries);
}

static void write_groups(struct mp_writer *rows, struct slice groups)
{
    json_auto_t *codes = groups.size == 0 ? json_array() : json_mp_read_any(groups);

    if (codes == NULL)
        rows->status = NO_MEMORY;
    row_jsonb(rows, codes);
}

static void write_lines(struct mp_writer *rows, const struct breakdown *breakdown)
{
    json_auto_t *lines = json_array();

    for (size_t i = 0; i < breakdown->count; i++) {
        const struct breakdown_line *line = &breakdown->lines[i];
        json_t *object = json_pack(
            "{s:s?, s:I, s:I, s:I, s:I}", "class", line->name[0] == '\0' ? NULL : line->name,
            "individuals", (json_int_t)line->active[KIND_INDIVIDUAL - 1], "organizations",
            (json_int_t)line->active[KIND_ORGANIZATION - 1], "affiliates",
            (json_int_t)line->active[KIND_AFFILIATE - 1], "expired",
            (json_int_t)kinds_sum(line->expired));

        if (json_array_append_new(lines, object) != 0)
            rows->status = NO_MEMORY;
    }
    row_jsonb(rows, lines);
}

/* Only HQ may publish a tally for another chapter. */
static void write_tally(struct mp_writer *rows, const struct record *record)
{
    char mark[2 * DAY_MARK_SIZE + 1];
    uint8_t hash[HASH_SIZE];
    struct breakdown breakdown;
    struct tally_record read;

    if (tally_record_read(record->open->value[TIER_FEDERATION], &read) != OK ||
        (strcmp(record->chapter, "hq") != 0 && strcmp(record->chapter, read.tally.code) != 0))
        return;
    begin_row(rows, record->chapter, record, 9 + KINDS);
    row_bytes(rows, tally_breakdown(&read, &breakdown));
    write_lines(rows, &breakdown);
    row_date(rows, read.tally.date);
    row_text(rows, read.tally.code);
    if (read.tally.at == 0)
        row_null(rows);
    else
        row_time(rows, read.tally.at);
    for (size_t kind = 0; kind < KINDS; kind++)
        row_bigint(rows, read.tally.active[kind]);
    write_countries(rows, &read.figures);
    crypto_hash_sha256(hash, read.envelope.data, read.envelope.size);
    hex_format(hash, DAY_MARK_SIZE, mark);
    row_text(rows, mark);
    write_groups(rows, read.groups);
    row_bigint(rows, (int64_t)breakdown_linked(&breakdown, (uint32_t[KINDS]){ 0 }));
}

/* Write a row for a count date that HQ has closed. */
static void write_result(struct mp_writer *rows, const struct record *record)
{
    json_auto_t *marks = json_object();
    struct day day;

    if (strcmp(record->chapter, "hq") != 0 ||
        day_read(record->open->value[TIER_FEDERATION], &day) != OK || !day.closed)
        return;
    for (size_t i = 0; i < day.result.count; i++) {
        char mark[2 * DAY_MARK_SIZE + 1];

        hex_format(day.tallies[i].mark, DAY_MARK_SIZE, mark);
        if (json_object_set_new(marks, day.tallies[i].code, json_string(mark)) != 0)
            rows->status = NO_MEMORY;
    }
    begin_row(rows, record->chapter, record, 5 + KINDS);
    if (day.result.has_supplement)
        row_bytes(rows, slice_of(day.result.breakdowns, HASH_SIZE));
    else
        row_null(rows);
    row_date(rows, day.result.terms.date);
    row_text(rows, day_purpose_name(day.result.terms.purpose));
    for (size_t kind = 0; kind < KINDS; kind++)
        row_bigint(rows, day.result.active[kind]);
    row_jsonb(rows, marks);
    row_bigint(rows, (int64_t)day_result_members(&day.result));
}

/* Read only the record that a node reads. */
static void write_classes(struct mp_writer *rows, const struct record *record)
{
    struct classes classes;
    uint8_t id[ID_SIZE];

    classes_record_id(id);
    if (strcmp(record->chapter, "hq") != 0 || memcmp(id, record->open->id, ID_SIZE) != 0)
        return;
    classes_read(record->open->value[TIER_FEDERATION], &classes);
    for (size_t i = 0; i < classes.count; i++) {
        begin_row(rows, record->chapter, record, 2);
        row_text(rows, classes.list[i].name);
        row_boolean(rows, classes.list[i].votes);
    }
}

const struct derived_table tables[TABLE_COUNT] = {
    { "member", RECORD_MEMBER,
      "member_class, kind, status, name, email, mailbox, unsubscribed, country, language,"
      " joined, expires, city, phone, external_id, notes, updated, other, shared_country,"
      " shared_joined",
      "chapter", write_member, "" },
    { "chapter", RECORD_CHAPTER,
      "name, country, state, address, region, type, dissolved, dissolved_into", "'hq'",
      write_chapter, "" },
    { "office", RECORD_OFFICE, "body, seat, holder, appointed_by, begins, ends, other",
      "chapter", write_office, "" },
    { "income", RECORD_INCOME, "source, year, amount, currency, other", "chapter", write_income,
      "" },
    { "tally", RECORD_TALLY,
      "breakdown, classes, date, counted, counted_at, individuals, organizations, affiliates,"
      " countries, mark, groups, linked",
      "chapter", write_tally, "" },
    { "result", RECORD_DAY,
      "breakdowns, date, purpose, individuals, organizations, affiliates, marks, members",
      "chapter", write_result, "" },
    { "class", RECORD_CLASSES, "name, votes", "chapter", write_classes, ", name" },
};
