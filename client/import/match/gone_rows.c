/* SPDX-License-Identifier: MPL-2.0 */
/* gone_rows.c - Send unmatched rows to "import.check", and keep its answers by line. */
#include "client/import/match/gone_rows.h"

#include "client/import/match/load.h"
#include "client/import/match/match.h"
#include "client/import/read/rows.h"
#include "client/output/json.h"

#define BATCH_ROWS 256
#define CELL_SIZE_MAX 512 /* a longer cell is invalid in each of the screened fields */
#define KEY_FIELDS 4

static const char *const fields[] = { "id",     "external_id", "email",  "name",
                                      "status", "joined",      "expires" };

struct screening {
    json_t *ops;
    json_t *kept; /* id of a kept member, or "" -> the value of state_gone_row() */
    uint64_t lines[BATCH_ROWS];
    bool by_name[BATCH_ROWS]; /* the row was sent without its address */
};

static bool note_namesake(struct import *import, uint64_t line)
{
    return json_object_setn_new_nocheck(import->gone_namesakes, (const char *)&line,
                                        sizeof line, json_true()) == 0;
}

bool gone_rows_has_namesake(const struct import *import, uint64_t line)
{
    return json_object_getn(import->gone_namesakes, (const char *)&line, sizeof line) != NULL;
}

static enum exit_code send_rows(struct import *import, struct screening *screening)
{
    json_auto_t *args = json_pack("{s:O}", "ops", screening->ops);
    json_auto_t *reply = NULL;
    const enum exit_code exit_code =
        session_request(import->session, "import.check", args, &reply);
    const json_t *failed = json_object_get(reply, "failed");
    uint64_t refused = 0; /* the line of the last row that was refused as it is */

    JSON_FOR_EACH (refusal, failed) {
        const char *id = json_text(json_object_get(refusal, "values"), "member");
        const size_t at = (size_t)json_count(refusal, "at") % BATCH_ROWS;
        const uint64_t line = screening->lines[at];

        if (screening->by_name[at]) {
            if (line != refused && !note_namesake(import, line))
                return state_no_memory(import);
            continue;
        }
        refused = line;
        if (json_object_get(screening->kept, id) == NULL)
            (void)json_object_set_new(screening->kept, id, json_object());
        /* A comparison, which has no preview, shows the rows of moved and erased people. */
        if (json_flag(refusal, "gone") && (id[0] != '\0' || import->preview != NULL) &&
            json_object_setn_nocheck(import->gone_rows, (const char *)&line, sizeof line,
                                     json_object_get(screening->kept, id)) != 0)
            return state_no_memory(import);
    }
    (void)json_array_clear(screening->ops);
    return exit_code;
}

static void set_text(json_t *object, const char *name, struct slice text)
{
    if (text.size != 0 && text.size <= CELL_SIZE_MAX)
        (void)json_object_set_new(object, name,
                                  json_stringn((const char *)text.data, text.size));
}

/* Return false if memory runs out. */
static bool add_op(struct import *import, struct screening *screening,
                   const struct csv_row *row, bool by_name)
{
    json_t *values = json_object();

    for (size_t i = 1; i < COUNT_OF(fields); i++) {
        const size_t place = columns_place(&import->columns, fields[i]);

        if (place != COLUMN_NONE && !import->columns.column[place].for_new &&
            !(by_name && place == import->columns.email))
            set_text(values, fields[i], columns_cell(row, place));
    }
    screening->lines[json_array_size(screening->ops)] = row->line;
    screening->by_name[json_array_size(screening->ops)] = by_name;
    return json_array_append_new(
               screening->ops, json_pack("{s:o, s:s}", "fields", values, "op", "screen")) == 0;
}

static enum exit_code screen_row(struct import *import, const struct csv_row *row,
                                 void *context)
{
    struct screening *screening = context;
    struct findings findings;
    struct row_keys keys;

    if (row->broken[0] != '\0' || match_keys_of(&import->columns, row, &keys) != OK)
        return EXIT_OK;
    const enum status status = join_take_findings(&import->join, row->line, &findings);

    if (status != OK)
        return state_spool_failed(import, status);
    if (findings.by[FINDING_ID].member != 0 ||
        (keys_are_bare(&keys) && findings.namesake_count > 1) ||
        (!keys.has_id &&
         findings.by[keys.has_external_id ? FINDING_EXTERNAL_ID : FINDING_PERSON].member != 0))
        return EXIT_OK;
    /* A number of its own shows that the row is someone else's.  An address does not. */
    if (!add_op(import, screening, row, false) ||
        (keys.has_email && !keys.has_external_id && !keys.has_id &&
         import->mode != PLAN_MIRROR && !add_op(import, screening, row, true)))
        return state_no_memory(import);
    return json_array_size(screening->ops) + 2 <= BATCH_ROWS ? EXIT_OK
                                                             : send_rows(import, screening);
}

static enum exit_code find_kept(struct import *import, json_t *kept)
{
    const enum exit_code exit_code = load_remaining(import);
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(&import->members, &number, &member)) == OK) {
        const struct slice id = existing_text(&member, "id");
        json_t *keys = json_object_getn(kept, (const char *)id.data, id.size);

        for (size_t i = 0; keys != NULL && i < KEY_FIELDS; i++)
            set_text(keys, fields[i], existing_text(&member, fields[i]));
    }
    return status == NOT_FOUND ? exit_code : state_spool_failed(import, status);
}

/* The daemon watches some fields once anybody was erased, transferred or merged. */
static bool knows_gone(struct slice limits)
{
    struct mp_reader watched;

    mp_reader_init(&watched, mp_map_get(limits, "watched"));
    return mp_read_array(&watched, SIZE_MAX) > 0;
}

enum exit_code gone_rows_find(struct import *import, bool *out_redirected)
{
    json_auto_t *ops = json_array();
    json_auto_t *kept = json_pack("{s:{}}", "");
    struct screening screening = { .ops = ops, .kept = kept };
    struct slice limits = SLICE_NONE;
    enum exit_code exit_code;
    enum status status;

    if (import->read_only || import->gone_rows != NULL)
        return EXIT_OK;
    if ((exit_code = session_ask_raw(import->session, "import.limits", &limits)) != EXIT_OK ||
        !knows_gone(limits))
        return exit_code;
    import->gone_rows = json_object();
    import->gone_namesakes = json_object();
    if ((status = join_keep_findings(&import->join)) != OK)
        return state_spool_failed(import, status);
    if ((exit_code = rows_each(import, "checking", screen_row, &screening)) != EXIT_OK ||
        (exit_code = send_rows(import, &screening)) != EXIT_OK)
        return exit_code;
    *out_redirected = json_object_size(kept) > 1;
    if (*out_redirected)
        return find_kept(import, kept);
    status = join_rewind(&import->join);
    return status == OK ? EXIT_OK : state_spool_failed(import, status);
}
