/* SPDX-License-Identifier: MPL-2.0 */
/* stable_scan.c - Spool the members, and sort them by their latest changes. */
#include "client/export/stable_scan.h"

#include "client/base/interrupt.h"
#include "client/base/sorter.h"
#include "client/output/progress.h"
#include "client/output/report.h"

enum exit_code stable_scan_report(struct session *session, enum status status)
{
    return report_temporary(session_options(session), status);
}

static enum exit_code take_member(void *context, struct slice member)
{
    struct stable_scan *scan = context;
    struct sort_record key = { .value = scan->members.size };
    enum status status;

    if (!mp_map_get_uint(member, "seq", &key.high))
        return own_malformed(scan->session);
    if ((status = spool_add_item(&scan->members, member)) != OK ||
        (status = sorter_add(scan->by_seq, key)) != OK)
        return stable_scan_report(scan->session, status);
    return scan->note(scan->context, member);
}

enum exit_code stable_scan_read(struct stable_scan *scan, struct session *session,
                                const struct own_chapter *own, own_visit *note, void *context)
{
    *scan = (struct stable_scan){
        .session = session, .own = own, .note = note, .context = context
    };
    if (sorter_new(SORTER_MEMORY, &scan->by_seq) != OK)
        return stable_scan_report(session, NO_MEMORY);
    return own_members_by_id(session, own, "reading members", take_member, scan);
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
    sorter_free(&scan->by_seq);
    spool_done(&scan->members);
}
