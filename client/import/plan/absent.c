/* SPDX-License-Identifier: MPL-2.0 */
/* absent.c - Walk the members that no row has matched.
 *
 * A mirror removes those who came from a list.  The others came by a transfer, a join form or
 * the like, and the tool has not heard of them yet. */
#include "client/import/plan/absent.h"

#include <inttypes.h>
#include <string.h>

#include "client/base/interrupt.h"
#include "client/base/language.h"
#include "client/import/match/own.h"
#include "client/import/plan/linked.h"
#include "client/import/plan/row_dates.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/words.h"
#include "proto/members/guard.h"

static bool is_absent(const struct import_member *member)
{
    return !member->outdated && !member->mentioned && member->line == 0;
}

/* Leave an absent member whom only HQ has entered out of every count.
 *  Otherwise many such members would hide from the guards that a list is too short. */
static bool skip_if_sent(struct import *import, const struct import_member *member)
{
    if (existing_is_entered(member, import->code))
        return false;
    import->members.count--;
    import->members.active_count -= member->active;
    return true;
}

static void tell(struct import *import, const struct import_member *member)
{
    if (import->view.absent != NULL)
        import->view.absent(import->view.context, import, member);
}

/* --- keeping or lapsing ------------------------------------------------------------------- */

static enum status lapse(struct import *import, const struct reverts *reverts,
                         const struct import_member *member)
{
    const struct paid_term term = existing_term(member);
    struct paid_term shown = term;

    if (member->layered) {
        linked_derive(import, member, NULL, &import->before);
        shown.status = layers_get(&import->before, "status").shown;
        shown.expires = layers_get(&import->before, "expires").shown;
    }
    if (!paid_time_runs(term, import->plan.statuses.today) ||
        !reverts_row_is_older(reverts, import, NULL, member))
        return requests_add_lapse(&import->requests, member->id,
                                  import->lock->plan != 0 ? &shown : NULL);
    row_dates_note_spared(import, existing_text(member, "name"));
    return OK;
}

static enum status keep_or_lapse(struct import *import, const struct reverts *reverts)
{
    struct import_member member;
    uint64_t number = 0;
    enum status status;

    while ((status = existing_next(&import->members, &number, &member)) == OK) {
        if (!member.active || !is_absent(&member) || skip_if_sent(import, &member))
            continue;
        import->counts.absent++;
        tell(import, &member);
        if (import->lapse && (status = lapse(import, reverts, &member)) != OK)
            return status;
    }
    import->many_absent =
        guard_is_exceeded(import->counts.absent, import->members.active_count);
    return status == NOT_FOUND ? OK : status;
}

/* --- in a mirror -------------------------------------------------------------------------- */

enum exit_code absent_check_daemon(struct import *import)
{
    static const char added[] = "\x82\xa5"
                                "added\xc3\xa5"
                                "since\xce\xff\xff\xff\xff";
    struct slice reply = SLICE_NONE;
    enum exit_code exit_code;

    if (import->mode != PLAN_MIRROR)
        return EXIT_OK;
    exit_code = session_send_raw(import->session, "import.edits", slice_of_text(added));
    if (exit_code == EXIT_OK)
        exit_code = session_receive_if_known(import->session, &reply);
    if (exit_code != EXIT_USAGE)
        return exit_code;
    report_error(import->options, "upgrade chapterd and restart it",
                 "this chapterd is too old for --mode mirror. Nothing was changed");
    return EXIT_FAILED;
}

struct mirror {
    struct import *import;
    struct sorter
        *unmarked;   /* ids with the member's number, or with 0 if an import added them */
    json_t *offered; /* the ids of the members who are offered to other chapters */
    uint64_t active_removed;
};

static void mirror_done(struct mirror *mirror)
{
    sorter_free(&mirror->unmarked);
    json_decref(mirror->offered);
}

/* A secretary may delete a member in the tool before the other chapter has taken them. */
static enum exit_code fetch_offered(struct mirror *mirror)
{
    json_auto_t *args = json_object();
    CLEANUP(pages_done)
    struct pages pages = pages_of(mirror->import->session, "transfers.list", args);

    mirror->offered = json_object();
    while (!interrupted() && pages_next(&pages)) {
        const json_t *transfers = json_object_get(pages.reply, "transfers");

        for (size_t i = 0; i < json_array_size(transfers); i++) {
            const json_t *transfer = json_array_get(transfers, i);

            if (!json_flag(transfer, "incoming") &&
                words_contain("offered taken", json_text(transfer, "state")) &&
                json_object_set_new(mirror->offered, json_text(transfer, "member"),
                                    json_true()) != 0)
                return state_no_memory(mirror->import);
        }
    }
    return pages.ended || pages.code != EXIT_OK ? pages.code : EXIT_FAILED;
}

static bool is_offered(const struct mirror *mirror, const struct import_member *member)
{
    char id[UUID_TEXT_SIZE];

    uuid_format(member->id, id);
    return json_object_get(mirror->offered, id) != NULL;
}

static enum status settle(struct mirror *mirror, const struct import_member *member,
                          bool listed)
{
    struct import *import = mirror->import;
    const struct slice name = existing_text(member, "name");

    import->counts.absent += member->active;
    if (listed) {
        mirror->active_removed += member->active;
        if (!import->apply) /* afterward, the member is no longer missing */
            tell(import, member);
        notices_add(&import->notices, 0, NULL, "removes",
                    "%.*s is no longer in the list, and is removed", (int)name.size,
                    name.size == 0 ? "" : (const char *)name.data);
        return requests_add_removal(&import->requests, member->id, import->apply);
    }
    if (!member->active && member_status_of(existing_term(member).status) != MEMBER_PENDING)
        return OK;
    import->counts.outsiders++;
    row_dates_note_outsider(import, name);
    tell(import, member);
    return OK;
}

static enum status settle_marked(struct mirror *mirror)
{
    struct import_member member;
    uint64_t number = 0;
    enum status status = sorter_new(JOIN_LESS_MEMORY, &mirror->unmarked);

    while (status == OK &&
           (status = existing_next(&mirror->import->members, &number, &member)) == OK)
        if (is_absent(&member) && !is_offered(mirror, &member) &&
            !skip_if_sent(mirror->import, &member))
            status = existing_is_mirrored(&member)
                         ? settle(mirror, &member, true)
                         : sorter_add_id(mirror->unmarked, member.id, number);
    return status == NOT_FOUND ? OK : status;
}

/* Only the history knows the members that an import in another mode has added. */
static enum exit_code add_imported(struct mirror *mirror)
{
    struct import *import = mirror->import;
    json_auto_t *args = json_pack("{s:b, s:i}", "added", true, "since", 0);
    CLEANUP(pages_done) struct pages pages = pages_of(import->session, "import.edits", args);

    while (!interrupted() && pages_next(&pages)) {
        const json_t *edits = json_object_get(pages.reply, "edits");

        for (size_t i = 0; i < json_array_size(edits); i++) {
            uint8_t id[ID_SIZE];
            enum status status;

            if (!uuid_parse(slice_of_text(json_text(json_array_get(edits, i), "id")), id))
                return own_malformed(import->session);
            if ((status = sorter_add_id(mirror->unmarked, id, 0)) != OK)
                return state_spool_failed(import, status);
        }
    }
    return pages.ended || pages.code != EXIT_OK ? pages.code : EXIT_FAILED;
}

static enum status settle_unmarked(struct mirror *mirror)
{
    struct sort_record last = { .value = 1 };
    struct import_member member;
    struct sort_record record;
    enum status status;

    while ((status = sorter_next(mirror->unmarked, &record)) == OK) {
        const bool imported =
            last.value == 0 && last.high == record.high && last.low == record.low;

        if (record.value != 0 &&
            ((status = existing_get(&mirror->import->members, record.value, &member)) != OK ||
             (status = settle(mirror, &member, imported)) != OK))
            return status;
        last = record;
    }
    return status == NOT_FOUND ? OK : status;
}

static enum exit_code remove_listed(struct import *import)
{
    CLEANUP(mirror_done) struct mirror mirror = { .import = import };
    const struct import_members *members = &import->members;
    enum exit_code exit_code;
    enum status status;

    if ((exit_code = fetch_offered(&mirror)) != EXIT_OK)
        return exit_code;
    if ((status = settle_marked(&mirror)) != OK)
        return state_spool_failed(import, status);
    if (sorter_count(mirror.unmarked) > 0 && (exit_code = add_imported(&mirror)) != EXIT_OK)
        return exit_code;
    if ((status = settle_unmarked(&mirror)) != OK)
        return state_spool_failed(import, status);
    import->many_absent = guard_is_exceeded(mirror.active_removed, members->active_count) ||
                          guard_is_exceeded(requests_count(&import->requests, REQUEST_REMOVE),
                                            members->count - members->outdated_count);
    return EXIT_OK;
}

enum exit_code absent_plan(struct import *import, const struct reverts *reverts)
{
    if (import->mode == PLAN_MIRROR)
        return remove_listed(import);
    const enum status status = keep_or_lapse(import, reverts);

    return status == OK ? EXIT_OK : state_spool_failed(import, status);
}

/* --- the guard ---------------------------------------------------------------------------- */

enum exit_code absent_check(struct import *import)
{
    const bool mirrors = import->mode == PLAN_MIRROR;
    const uint64_t absent =
        mirrors ? requests_count(&import->requests, REQUEST_REMOVE) : import->counts.absent;
    /* A list without a usable row must not empty even the smallest chapter. */
    const bool many =
        import->many_absent || (absent > 0 && import->counts.rows == import->counts.rejected);

    import->rejects_may_be_absent = import->lapse && absent > 0 && import->unknown_rejects > 0;
    if (!import->lapse || import->force || (!many && !import->rejects_may_be_absent))
        return EXIT_OK;
    if (!import->apply) {
        notices_add(&import->notices, 0, NULL, "needs-force",
                    "the import will need a confirmation, because %s",
                    !many     ? _("rejected rows may belong to members who seem to be absent")
                    : mirrors ? _("more than a tenth of the members would be removed")
                              : _("more than a tenth of the active members would lapse"));
        return EXIT_OK;
    }
    if (many && mirrors)
        report_error(
            import->options,
            "check that the file is complete. If it is, run the command again with --force",
            "%llu members are no longer in %s. Removing more than 10%% at once needs "
            "confirmation. Nothing was changed",
            (unsigned long long)absent, import->path);
    else if (many)
        report_error(
            import->options,
            "check that the file is complete. If it is, run the command again with --force",
            "%llu of %llu active members are not in %s. Lapsing more than 10%% at "
            "once needs confirmation. Nothing was changed",
            (unsigned long long)absent, (unsigned long long)import->members.active_count,
            import->path);
    else
        report_error(import->options,
                     "fix the rejected rows in the file and import it again, or add --force",
                     ngettext("%llu rejected row may belong to a member who seems to be "
                              "absent. Nothing was changed",
                              "%llu rejected rows may belong to members who seem to be absent. "
                              "Nothing was changed",
                              import->unknown_rejects),
                     (unsigned long long)import->unknown_rejects);
    return EXIT_FAILED;
}
