/* SPDX-License-Identifier: MPL-2.0 */
/* stable_scan.c - Spool the members, drop outdated copies, and sort the rest. */
#include "client/export/stable_scan.h"

#include <string.h>

#include "client/base/interrupt.h"
#include "client/base/sorter.h"
#include "client/output/progress.h"
#include "client/output/report.h"
#include "proto/record.h"

enum exit_code stable_scan_report(struct session *session, enum status status)
{
    return report_temporary(session_options(session), status);
}

static enum exit_code take_member(void *context, struct slice member)
{
    struct stable_scan *scan = context;
    struct sort_record key = { .value = scan->members.size };
    enum status status;
    uint8_t id[ID_SIZE];
    struct slice text;

    if (!mp_map_get_text(member, "id", &text) || !uuid_parse(text, id))
        return own_malformed(scan->session);
    for (size_t i = 0; i < sizeof key.high; i++) {
        key.high = key.high << 8 | id[i];
        key.low = key.low << 8 | id[sizeof key.high + i];
    }
    if ((status = spool_add_item(&scan->members, member)) != OK ||
        (status = sorter_add(scan->by_id, key)) != OK)
        return stable_scan_report(scan->session, status);
    return scan->note(scan->context, member);
}

static enum status keep(struct stable_scan *scan, uint64_t offset)
{
    struct sort_record key = { .value = offset };
    struct slice member = SLICE_NONE;
    const enum status status = spool_next_item(&scan->members, &offset, &member);

    if (status != OK)
        return status;
    (void)mp_map_get_uint(member, "seq", &key.high);
    return sorter_add(scan->by_seq, key);
}

/* An older daemon lists a member again after each edit. */
static enum status keep_last_copies(struct stable_scan *scan)
{
    struct sort_record next;
    enum status reading = sorter_next(scan->by_id, &next);
    enum status status = OK;

    while (reading == OK && status == OK) {
        const struct sort_record copy = next;

        reading = sorter_next(scan->by_id, &next);
        if (reading == NOT_FOUND || next.high != copy.high || next.low != copy.low)
            status = keep(scan, copy.value);
    }
    return reading == OK || reading == NOT_FOUND ? status : reading;
}

enum exit_code stable_scan_read(struct stable_scan *scan, struct session *session,
                                const struct own_chapter *own, own_visit *note, void *context)
{
    enum exit_code exit_code;

    *scan = (struct stable_scan){
        .session = session, .own = own, .note = note, .context = context
    };
    if (sorter_new(SORTER_MEMORY, &scan->by_id) != OK ||
        sorter_new(SORTER_MEMORY, &scan->by_seq) != OK)
        return stable_scan_report(session, NO_MEMORY);
    exit_code = own_members_by_id(session, own, "reading members", take_member, scan);
    if (exit_code == EXIT_OK)
        exit_code = stable_scan_report(session, keep_last_copies(scan));
    sorter_free(&scan->by_id);
    return exit_code;
}

enum exit_code stable_scan_visit(struct stable_scan *scan, own_visit *visit, void *context)
{
    CLEANUP(progress_end) struct progress progress = { 0 };
    struct slice member = SLICE_NONE;
    struct sort_record key;
    enum status status;
    uint64_t done = 0;

    progress_begin(&progress, session_options(scan->session), "exporting",
                   sorter_count(scan->by_seq));
    while ((status = sorter_next(scan->by_seq, &key)) == OK &&
           (status = spool_next_item(&scan->members, &key.value, &member)) == OK) {
        const enum exit_code exit_code = interrupted() ? EXIT_FAILED : visit(context, member);

        if (exit_code != EXIT_OK)
            return exit_code;
        if (++done % CONTROL_PAGE_ROWS_MAX == 0)
            progress_update(&progress, done);
    }
    return status == NOT_FOUND ? EXIT_OK : stable_scan_report(scan->session, status);
}

void stable_scan_done(struct stable_scan *scan)
{
    sorter_free(&scan->by_id);
    sorter_free(&scan->by_seq);
    spool_done(&scan->members);
}
