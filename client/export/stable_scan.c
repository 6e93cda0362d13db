/* SPDX-License-Identifier: MPL-2.0 */
/* stable_scan.c - Defer members that change during the listing until the listing ends.
 *
 * Only then is their latest version known. */
#include "client/export/stable_scan.h"

#include <errno.h>
#include <string.h>

#include "client/base/sorter.h"
#include "client/base/spool.h"
#include "client/base/temporary.h"
#include "client/output/report.h"
#include "proto/record.h"

struct walk {
    struct session *session;
    own_visit *visit;
    void *context;
    uint64_t seq;       /* the chapter's sequence number when the listing began */
    struct sorter *ids; /* all members received; the value is 0, or 1 + the offset in later */
    struct spool later; /* members that changed since then and may have been visited already */
};

enum exit_code stable_scan_report(struct session *session, enum status status)
{
    const struct options *options = session_options(session);

    if (status == NO_MEMORY)
        report_error(options, NULL, "out of memory");
    else
        report_error(
            options, "choose a directory with free disk space: TMPDIR=DIR chapterctl export",
            "cannot write temporary files in %s: %s", temporary_directory(), strerror(errno));
    return EXIT_FAILED;
}

enum status stable_scan_keep(struct spool *spool, struct slice member, uint64_t *out_place)
{
    const uint64_t size = member.size;
    enum status status;

    if (size > SPOOL_PIECE_MAX)
        return TOO_LARGE;
    *out_place = spool->size + 1;
    if ((status = spool_add(spool, &size, sizeof size)) != OK)
        return status;
    return spool_add(spool, member.data, member.size);
}

enum status stable_scan_kept(struct spool *spool, uint64_t place, struct slice *out_member)
{
    const uint8_t *bytes = NULL;
    uint64_t size = 0;
    enum status status = spool_get(spool, place - 1, sizeof size, &bytes);

    if (status != OK)
        return status;
    memcpy(&size, bytes, sizeof size);
    status = spool_get(spool, place - 1 + sizeof size, (size_t)size, &bytes);
    *out_member = slice_of(bytes, (size_t)size);
    return status;
}

uint64_t stable_scan_next_place(uint64_t place, struct slice member)
{
    return place + sizeof(uint64_t) + member.size;
}

/* Members arrive in order of their sequence numbers.  A member whose number is at most the
 * chapter's number at the start is arriving for the first time. */
static enum exit_code take_member(void *context, struct slice member)
{
    struct walk *walk = context;
    struct sort_record key = { 0 };
    enum status status = OK;
    uint8_t id[ID_SIZE];
    struct slice text;
    uint64_t seq;

    if (!mp_map_get_text(member, "id", &text) || !uuid_parse(text, id) ||
        !mp_map_get_uint(member, "seq", &seq))
        return own_malformed(walk->session);
    memcpy(&key.high, id, sizeof key.high);
    memcpy(&key.low, id + sizeof key.high, sizeof key.low);
    if (seq > walk->seq)
        status = stable_scan_keep(&walk->later, member, &key.value);
    if (status == OK)
        status = sorter_add(walk->ids, key);
    if (status != OK)
        return stable_scan_report(walk->session, status);
    return seq > walk->seq ? EXIT_OK : walk->visit(walk->context, member);
}

static enum exit_code visit_later(struct walk *walk, uint64_t place)
{
    struct slice member = SLICE_NONE;
    const enum status status = stable_scan_kept(&walk->later, place, &member);

    return status == OK ? walk->visit(walk->context, member)
                        : stable_scan_report(walk->session, status);
}

/* Visits the members of `later` that have not been visited before, each in its newest
 * version. */
static enum exit_code visit_rest(struct walk *walk)
{
    struct sort_record last = { 0 };
    struct sort_record key;
    bool visited = true;
    enum exit_code exit_code = EXIT_OK;
    enum status status;

    if (walk->later.size == 0)
        return EXIT_OK;
    while ((status = sorter_next(walk->ids, &key)) == OK && exit_code == EXIT_OK) {
        const bool same = key.high == last.high && key.low == last.low;

        if (!same && !visited)
            exit_code = visit_later(walk, last.value);
        visited = same ? visited : key.value == 0;
        last = key;
    }
    if (status != OK && status != NOT_FOUND)
        return stable_scan_report(walk->session, status);
    return exit_code == EXIT_OK && !visited ? visit_later(walk, last.value) : exit_code;
}

enum exit_code stable_scan_members(struct session *session, const struct own_chapter *own,
                                   const char *label, own_visit *visit, void *context)
{
    struct walk walk = {
        .session = session, .visit = visit, .context = context, .seq = own->seq
    };
    enum exit_code exit_code;

    if (sorter_new(SORTER_MEMORY, &walk.ids) != OK)
        return stable_scan_report(session, NO_MEMORY);
    exit_code = own_members(session, own, label, take_member, &walk);
    if (exit_code == EXIT_OK)
        exit_code = visit_rest(&walk);
    sorter_free(&walk.ids);
    spool_done(&walk.later);
    return exit_code;
}
