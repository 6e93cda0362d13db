/* SPDX-License-Identifier: MPL-2.0 */
/* preview.c - Count the members that an import leaves, and keep a few of them whole. */
#include "client/import/plan/preview.h"

#include <stdlib.h>
#include <string.h>

#include "client/import/plan/linked.h"
#include "client/import/plan/preview_columns.h"
#include "client/import/read/row_place.h"
#include "client/import/state.h"
#include "client/import/text.h"
#include "client/output/json.h"
#include "proto/base/mp_fields.h"
#include "proto/members/life.h"
#include "proto/members/person.h"

#define SAMPLES_SHOWN 3
#define SAMPLES_MAX 12
#define UNCOUNTED OUTCOME_GROUPS
#define COUNTRIES (26 * 26 + 1) /* 0 stands for no country */

/* What a row adds to the totals. */
struct facts {
    uint64_t line;
    uint16_t country;
    uint16_t status;
    uint16_t no_mail;
    uint8_t group_before, group_after;
};

struct sample {
    uint64_t line;
    unsigned sort; /* rows of one sort have the same action, status and consent */
    json_t *row;   /* NULL if it was withdrawn */
};

struct preview {
    struct preview_columns *columns;
    size_t country; /* canonical columns, or COLUMN_NONE */
    size_t mail;
    struct spool facts; /* of each row, in case the daemon refuses it */
    uint64_t withdrawn; /* the offset in facts up to which rows were looked for */
    uint64_t members;
    uint64_t by_status[MEMBER_STATUS_COUNT];
    uint64_t by_country[COUNTRIES];
    uint64_t no_mail;
    uint64_t groups[UNCOUNTED + 1]; /* of the whole chapter */
    uint64_t sorts;                 /* one bit for each sort that has a sample */
    size_t sample_count;
    struct sample samples[SAMPLES_MAX];
};
_Static_assert(4 * MEMBER_STATUS_COUNT <= 64, "each sort has a bit");

enum status preview_new(const struct import *import, struct preview **out_preview)
{
    struct preview *preview = calloc(1, sizeof *preview);

    if (preview == NULL)
        return NO_MEMORY;
    preview->country = columns_of_field(&import->columns, "country");
    preview->mail = columns_of_field(&import->columns, "mail");
    if ((preview->columns = preview_columns_new(import, preview->mail)) == NULL) {
        free(preview);
        return NO_MEMORY;
    }
    *out_preview = preview;
    return OK;
}

void preview_free(struct preview **preview)
{
    if (*preview == NULL)
        return;
    for (size_t i = 0; i < (*preview)->sample_count; i++)
        json_decref((*preview)->samples[i].row);
    preview_columns_free((*preview)->columns);
    spool_done(&(*preview)->facts);
    free(*preview);
    *preview = NULL;
}

/* --- totals ------------------------------------------------------------------------------- */

/* Searching for the encoded name is much faster than decoding a member who lacks the field.
 * The size in front of the name tells "mail" from "email". */
static bool may_have(const struct import_member *member, const char *field)
{
    uint8_t key[16];
    struct mp_writer writer;

    mp_writer_init(&writer, key, sizeof key);
    mp_write_text(&writer, field);
    return memmem(member->fields.data, member->fields.size, key, writer.size) != NULL;
}

/* Return the value that a field has after the import. */
static struct slice value_after(const struct import *import, const struct import_member *member,
                                size_t column, const char *field)
{
    struct slice text = SLICE_NONE;

    if (member != NULL && member->layered)
        return layers_get(&import->after, field).shown;
    for (size_t i = 0; i < import->plan.change_count && column != COLUMN_NONE; i++)
        if (import->plan.changes[i].column == column)
            return import->plan.changes[i].text;
    if (member != NULL && column != COLUMN_NONE)
        return import->values[column];
    if (member != NULL && may_have(member, field))
        (void)mp_map_get_text(member->fields, field, &text);
    return text;
}

/* Return a field as the member shows it, after the plan unless that is NULL. */
static struct slice shown(const struct import *import, const struct import_member *member,
                          const struct plan *plan, const char *field)
{
    if (member != NULL && member->layered)
        return layers_get(plan != NULL ? &import->after : &import->before, field).shown;
    for (size_t i = 0; plan != NULL && i < plan->change_count; i++)
        if (strcmp(import->columns.column[plan->changes[i].column].name, field) == 0)
            return plan->changes[i].text;
    return member != NULL && may_have(member, field) ? existing_text(member, field)
                                                     : SLICE_NONE;
}

static uint8_t group_of(const struct import *import, const struct import_member *member,
                        const struct plan *plan)
{
    const struct slice status = shown(import, member, plan, "status");

    if (status.size == 0 ? plan == NULL : member_status_of(status) != MEMBER_ACTIVE)
        return UNCOUNTED;
    return outcome_group(&import->classes, shown(import, member, plan, CLASS_FIELD),
                         life_expires(shown(import, member, plan, "expires")));
}

void preview_count_member(struct import *import, const struct import_member *member,
                          const struct plan *plan)
{
    if (member->layered)
        linked_derive(import, member, plan, plan != NULL ? &import->after : &import->before);
    import->preview->groups[group_of(import, member, plan)]++;
}

void preview_count_return(struct import *import, const json_t *kept)
{
    const char *const fields[] = { "status", CLASS_FIELD, "expires" };
    struct slice texts[COUNT_OF(fields)];

    for (size_t i = 0; i < COUNT_OF(fields); i++)
        if ((texts[i] = slice_of_text(json_text(kept, fields[i]))).size == 0)
            texts[i] = shown(import, NULL, &import->plan, fields[i]);
    import->preview->groups[group_of(import, NULL, &import->plan)]--;
    if (texts[0].size == 0 || member_status_of(texts[0]) == MEMBER_ACTIVE)
        import->preview
            ->groups[outcome_group(&import->classes, texts[1], life_expires(texts[2]))]++;
}

void preview_count_others(struct import *import)
{
    for (size_t i = 0; i < COUNT_OF(import->members.skipped); i++)
        import->preview->groups[i] += import->members.skipped[i];
}

json_t *preview_outcome(const struct import *import)
{
    const uint64_t *groups = import->preview->groups;
    json_t *classes = json_object();
    uint64_t members = 0, endless = 0;

    for (size_t i = 0; i <= import->classes.count; i++, groups += 2) {
        const uint64_t both = groups[0] + groups[1];

        members += both;
        endless += groups[1];
        if (import->classes.count > 0)
            json_set_count(classes, i == 0 ? MAP_NONE : import->classes.list[i - 1].name, both);
    }
    return json_pack("{s:I, s:I, s:o}", "members", (json_int_t)members, "never_expire",
                     (json_int_t)endless, "classes", classes);
}

static bool is_letter(uint8_t byte)
{
    return byte >= 'A' && byte <= 'Z';
}

static struct facts facts_of(const struct import *import, uint64_t line,
                             const struct import_member *member)
{
    const struct preview *preview = import->preview;
    const struct slice country = value_after(import, member, preview->country, "country");
    struct facts facts = { .line = line, .status = MEMBER_ACTIVE };
    struct slice status = SLICE_NONE;

    if (import->columns.status != COLUMN_NONE ||
        (member != NULL && (!member->active || member->layered)))
        status = value_after(import, member, import->columns.status, "status");
    if (status.size > 0)
        facts.status = (uint16_t)member_status_of(status);
    if (facts.status == MEMBER_ACTIVE && import->columns.joined != COLUMN_NONE &&
        statuses_joins_later(&import->plan.statuses,
                             value_after(import, member, import->columns.joined, "joined")))
        facts.status = MEMBER_PENDING;
    if (country.size == 2 && is_letter(country.data[0]) && is_letter(country.data[1]))
        facts.country = (uint16_t)(1 + (country.data[0] - 'A') * 26 + (country.data[1] - 'A'));
    facts.no_mail = mail_is_refused(value_after(import, member, preview->mail, "mail"));
    if (import->plan.action != PLAN_SAME) {
        facts.group_before = group_of(import, member, NULL);
        facts.group_after = group_of(import, member, &import->plan);
    }
    return facts;
}

/* step is 1 to add a row, or UINT64_MAX to subtract it. */
static void count(struct preview *preview, const struct facts *facts, uint64_t step)
{
    preview->members += step;
    preview->groups[facts->group_before] -= step;
    preview->groups[facts->group_after] += step;
    preview->by_status[facts->status] += step;
    preview->by_country[facts->country] += step;
    preview->no_mail += facts->no_mail ? step : 0;
}

static void name_status(size_t index, char out[16])
{
    (void)snprintf(out, 16, "%s",
                   index == MEMBER_NONE ? "" : member_status_name((enum member_status)index));
}

static void name_country(size_t index, char out[16])
{
    out[0] = index == 0 ? '\0' : (char)('A' + (index - 1) / 26);
    out[1] = index == 0 ? '\0' : (char)('A' + (index - 1) % 26);
    out[2] = '\0';
}

/* Return the counts that are not 0 as an object, with the largest first. */
static json_t *describe_counts(const uint64_t *counts, size_t size,
                               void (*name)(size_t index, char out[16]))
{
    bool taken[COUNTRIES] = { false };
    json_t *object = json_object();

    for (;;) {
        size_t best = size;
        char key[16];

        for (size_t i = 0; i < size; i++)
            if (!taken[i] && counts[i] > (best == size ? 0 : counts[best]))
                best = i;
        if (best == size)
            return object;
        taken[best] = true;
        name(best, key);
        json_set_count(object, key, counts[best]);
    }
}

/* --- complete rows ------------------------------------------------------------------------ */

static void set_field(json_t *fields, struct slice name, struct slice value)
{
    char *key = text_whole(name);
    char *text = value.size == 0 ? NULL : text_whole(value);

    if (key != NULL && (value.size == 0 || layers_is_hidden(name)))
        (void)json_object_del(fields, key);
    else if (key != NULL && text != NULL && !column_is_daemons(key) && strcmp(key, "id") != 0)
        json_set_text(fields, key, text);
    free(key);
    free(text);
}

static void set_stored_fields(json_t *fields, struct slice member)
{
    struct mp_fields field = mp_fields_of(member, SIZE_MAX, SIZE_MAX);
    struct slice text;

    while (mp_fields_next_text(&field, &text))
        set_field(fields, field.name, text);
}

json_t *preview_fields(const struct import *import, const struct import_member *member)
{
    json_auto_t *fields = json_pack("{s:s, s:s}", "kind", member_kind_name(KIND_INDIVIDUAL),
                                    "status", member_status_name(MEMBER_ACTIVE));
    json_t *ordered = json_object();

    if (member != NULL)
        set_stored_fields(fields, member->fields);
    for (size_t i = 0; i < import->plan.change_count; i++) {
        const struct plan_change *change = &import->plan.changes[i];
        const char *name = import->columns.column[change->column].name;

        if (change->column == import->columns.expires) {
            set_field(fields, slice_of_text(name), life_expires(change->text));
            set_field(fields, slice_of_text(LIFE_FIELD),
                      life_is(change->text) ? slice_of_text(LIFE_YES) : SLICE_NONE);
        } else {
            set_field(fields, slice_of_text(name), change->text);
        }
    }
    for (size_t i = 0; member != NULL && member->layered && i < import->after.count; i++)
        if (!slice_is_text(import->after.fields[i].name, LIFE_FIELD))
            set_field(fields, import->after.fields[i].name, import->after.fields[i].shown);
    if (member != NULL)
        (void)json_object_del(fields, member->mirror_field);
    (void)json_object_set(ordered, "name", json_object_get(fields, "name"));
    for (size_t i = 0; i < columns_canonical_count; i++)
        (void)json_object_set(ordered, columns_canonical[i],
                              json_object_get(fields, columns_canonical[i]));
    (void)json_object_update_missing(ordered, fields);
    return ordered;
}

/* Keep the first rows, and the first row of each sort. */
static void keep_sample(struct import *import, const struct facts *facts,
                        const struct import_member *member)
{
    struct preview *preview = import->preview;
    const bool add = import->plan.action == PLAN_ADD;
    const unsigned sort = 4U * facts->status + 2U * facts->no_mail + add;

    if (import->plan.action == PLAN_SAME || preview->sample_count == SAMPLES_MAX ||
        (preview->sample_count >= SAMPLES_SHOWN && (preview->sorts >> sort & 1) != 0))
        return;
    preview->sorts |= 1ULL << sort;
    preview->samples[preview->sample_count++] =
        (struct sample){ facts->line, sort,
                         row_place_add(import, facts->line,
                                       json_pack("{s:s, s:o}", "action", add ? "add" : "change",
                                                 "fields", preview_fields(import, member))) };
}

/* Prefer rows of different sorts, because they show more. */
static json_t *describe_samples(const struct preview *preview)
{
    bool chosen[SAMPLES_MAX] = { false };
    json_t *rows = json_array();
    uint64_t sorts = 0;
    size_t count = 0;

    for (int round = 0; round < 2; round++)
        for (size_t i = 0; i < preview->sample_count && count < SAMPLES_SHOWN; i++) {
            const struct sample *sample = &preview->samples[i];

            if (chosen[i] || sample->row == NULL || (round == 0 && (sorts >> sample->sort & 1)))
                continue;
            sorts |= 1ULL << sample->sort;
            chosen[i] = true;
            count++;
        }
    for (size_t i = 0; i < preview->sample_count; i++)
        if (chosen[i])
            (void)json_array_append(rows, preview->samples[i].row);
    return rows;
}

/* --- all of it ---------------------------------------------------------------------------- */

enum status preview_add(struct import *import, const struct csv_row *row,
                        const struct import_member *member)
{
    struct preview *preview = import->preview;
    struct facts facts;

    if (import->plan.action == PLAN_REJECT)
        return OK;
    facts = facts_of(import, row->line, member);
    count(preview, &facts, 1);
    keep_sample(import, &facts, member);
    preview_columns_add(preview->columns, import, row, member != NULL);
    return import->plan.action == PLAN_SAME ? OK
                                            : spool_add(&preview->facts, &facts, sizeof facts);
}

enum status preview_withdraw(struct import *import)
{
    struct preview *preview = import->preview;
    const uint64_t line = import->file_row->line;
    struct facts facts = { 0 };

    while (facts.line < line && preview->withdrawn < preview->facts.size) {
        const uint8_t *bytes = NULL;
        const enum status status =
            spool_get(&preview->facts, preview->withdrawn, sizeof facts, &bytes);

        if (status != OK)
            return status;
        memcpy(&facts, bytes, sizeof facts);
        preview->withdrawn += facts.line <= line ? sizeof facts : 0;
    }
    if (facts.line != line)
        return OK;
    count(preview, &facts, UINT64_MAX);
    preview_columns_withdraw(preview->columns, import->file_row);
    for (size_t i = 0; i < preview->sample_count; i++)
        if (preview->samples[i].line == line) {
            json_decref(preview->samples[i].row);
            preview->samples[i].row = NULL;
        }
    return OK;
}

json_t *preview_describe(struct import *import)
{
    const struct preview *preview = import->preview;

    return json_pack(
        "{s:o, s:o, s:o, s:{s:I, s:o, s:o, s:I}}", "outcome", preview_outcome(import),
        "columns", preview_columns_describe(preview->columns, import), "rows",
        describe_samples(preview), "totals", "members", (json_int_t)preview->members, "status",
        describe_counts(preview->by_status, MEMBER_STATUS_COUNT, name_status), "country",
        describe_counts(preview->by_country, COUNTRIES, name_country), "no_mail",
        (json_int_t)preview->no_mail);
}
