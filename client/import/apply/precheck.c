/* SPDX-License-Identifier: MPL-2.0 */
/* precheck.c - Compare the reply to "import.limits" with the most that the file can add. */
#include "client/import/apply/precheck.h"

#include <string.h>

#include "proto/members/application.h"

#define RECORD_OVERHEAD 160 /* bytes of a new member that come from no column */
#define FIELD_OVERHEAD 16   /* bytes of a field besides its name and its cell */

void precheck_note_member(struct precheck *precheck, struct slice member)
{
    struct mp_reader reader;
    size_t fields;

    mp_reader_init_validated(&reader, member);
    fields = mp_read_map(&reader, SIZE_MAX);
    if (fields > precheck->member_fields)
        precheck->member_fields = fields;
    if (member.size > precheck->member_size)
        precheck->member_size = member.size;
}

/* Return an upper bound for the bytes by which the chapter grows.  A value may be longer than
 * its cell, and a change may move a member's old fields to another tier. */
static uint64_t growth_max(const struct import *import, uint64_t rows)
{
    uint64_t row_size = RECORD_OVERHEAD;

    for (size_t i = 0; i < import->columns.count; i++)
        row_size += strlen(import->columns.column[i].name) + FIELD_OVERHEAD;
    return rows * row_size + 2 * import->input.size + import->members.spool.size;
}

static bool read_watched(struct import *import, struct slice list)
{
    struct mp_reader reader;
    size_t count;

    /* The daemon refuses to add a linked member. */
    for (size_t at = 0; at < import->columns.count; at++)
        import->requests.precheck.watched[at] =
            strcmp(import->columns.column[at].name, HQ_LINK_FIELD) == 0;
    mp_reader_init(&reader, list);
    count = mp_read_array(&reader, RECORD_FIELDS_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct slice field = mp_read_str(&reader, FIELD_NAME_MAX);

        for (size_t at = 0; at < import->columns.count; at++)
            import->requests.precheck.watched[at] |=
                slice_is_text(field, import->columns.column[at].name);
    }
    return reader.status == OK;
}

/* If a limit is missing, the precheck stays off and every request is checked. */
static void read_limits(struct import *import, struct slice reply)
{
    struct precheck *precheck = &import->requests.precheck;
    const uint64_t rows = values_row_count(import->row_values);
    uint64_t additions = 0;
    uint64_t bytes = 0;

    precheck->on = mp_map_get_uint(reply, "additions", &additions) &&
                   mp_map_get_uint(reply, "bytes", &bytes) &&
                   mp_map_get_uint(reply, "member_bytes", &precheck->size_max) &&
                   mp_map_get_uint(reply, "member_fields", &precheck->fields_max) &&
                   read_watched(import, mp_map_get(reply, "watched")) &&
                   growth_max(import, rows) <= bytes;
    precheck->additions_fit = rows <= additions;
}

enum exit_code precheck_ask(struct import *import)
{
    struct slice reply = SLICE_NONE;
    enum exit_code exit_code;

    import->requests.precheck.all = !import->apply && import->read_only;
    if (import->apply || import->read_only)
        return EXIT_OK;
    exit_code = session_ask_raw(import->session, "import.limits", &reply);
    if (exit_code == EXIT_OK)
        read_limits(import, reply);
    return exit_code;
}

void precheck_note_unchecked(struct import *import)
{
    if (!import->requests.precheck.all || import->counts.added + import->counts.changed == 0)
        return;
    notices_add(&import->notices, 0, NULL, "not-checked",
                "you have read-only access, so the rows were not checked for erased people, "
                "members of other chapters or size limits. The import may refuse some rows");
}
