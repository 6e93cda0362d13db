/* SPDX-License-Identifier: MPL-2.0 */
/* send.c - Send the planned changes as pipelined members.apply requests.
 *
 * If chapterctl or the daemon dies, only some of the changes are made.  Running the same import
 * again makes the rest.  A dry run sends the same changes as import.check requests, and
 * handles the replies in the same way. */
#include "client/import/apply/send.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/base/interrupt.h"
#include "client/base/language.h"
#include "client/import/apply/refusals.h"
#include "client/import/apply/rejects.h"
#include "client/import/match/own.h"
#include "client/import/plan/preview.h"
#include "client/import/read/rows.h"
#include "client/output/json.h"
#include "client/output/report.h"
#include "proto/base/words.h"

#define BATCH_OPS_MAX 1024
#define BATCH_SIZE_MAX ((size_t)512 * 1024)
#define REPLANS_MAX 20 /* then a row that is still stale is rejected */
#define BATCHES_UNDER_WAY 8
_Static_assert(BATCHES_UNDER_WAY <= SESSION_WINDOW, "BATCHES_UNDER_WAY");

struct operation {
    uint64_t line; /* 0 for a lapse or a removal */
    enum request_sort sort;
};

struct batch {
    size_t count;
    struct operation operations[BATCH_OPS_MAX];
};

struct application {
    struct import *import;
    /* a ring buffer of the batches in flight and the one being filled */
    struct batch batches[BATCHES_UNDER_WAY + 1];
    size_t first;
    size_t under_way;
    struct mp_writer ops; /* operations of the batch being filled */
    struct mp_writer args;
    struct mp_writer after; /* in a dry run: the last reply's value for the next request */
    uint64_t done[REQUEST_SORTS];
    uint64_t answered;
    struct import_refusals refusals;
    uint64_t lapses_refused;
    bool lapsing;   /* all rows have been answered */
    json_t *listed; /* the ids of the members whom refused rows stand for */
    struct progress progress;
};

static struct batch *filled(struct application *application)
{
    const size_t at = application->first + application->under_way;

    return &application->batches[at % (BATCHES_UNDER_WAY + 1)];
}

/* --- answers ------------------------------------------------------------------------------ */

/* A change that prevents a lapse or a removal counts as made after the import. */
static bool is_overtaken(struct slice cause)
{
    char word[16];

    return cause.size != 0 && slice_copy_text(cause, word, sizeof word) &&
           words_contain("conflict plan-stale no-member erased transferred merged", word);
}

static enum exit_code take_refusal(struct application *application, const struct batch *batch,
                                   struct slice failed)
{
    struct import *import = application->import;
    struct slice cause = SLICE_NONE;
    const struct operation *operation;
    struct slice member;
    enum status status;
    uint64_t at;

    if (!mp_map_get_uint(failed, "at", &at) || at >= batch->count)
        return own_malformed(application->import->session);
    operation = &batch->operations[at];
    application->done[operation->sort]--;
    (void)mp_map_get_text(failed, "cause", &cause);
    if (operation->sort == REQUEST_NOTE)
        return EXIT_OK; /* the next import repeats it */
    if (operation->line == 0) {
        application->lapses_refused += !is_overtaken(cause);
        return EXIT_OK;
    }
    if (mp_map_get_text(mp_map_get(failed, "values"), "member", &member) &&
        json_object_setn_new(application->listed, (const char *)member.data, member.size,
                             json_true()) != 0)
        return state_no_memory(import);
    status = refusals_add(slice_is_text(cause, "plan-stale") && import->replans < REPLANS_MAX
                              ? &import->stale
                              : &application->refusals,
                          operation->line, failed);
    return status == OK ? EXIT_OK : state_spool_failed(application->import, status);
}

/* The result lists the operations that failed, in their order.  All others of the batch were
 * done. */
static enum exit_code take_results(struct application *application, const struct batch *batch,
                                   struct slice result)
{
    enum exit_code exit_code = EXIT_OK;
    struct mp_reader reader;
    uint64_t done = 0;
    size_t failed;

    mp_reader_init(&reader, mp_map_get(result, "failed"));
    failed = mp_read_array(&reader, batch->count);
    if (!mp_map_get_uint(result, "done", &done) || reader.status != OK ||
        done + failed != batch->count)
        return own_malformed(application->import->session);
    for (size_t i = 0; i < batch->count; i++)
        application->done[batch->operations[i].sort]++;
    for (size_t i = 0; i < failed && exit_code == EXIT_OK; i++)
        exit_code = take_refusal(application, batch, mp_read_raw(&reader, SIZE_MAX));
    return exit_code;
}

static enum exit_code receive_batch(struct application *application)
{
    const struct batch *batch = &application->batches[application->first];
    struct slice result = SLICE_NONE;
    enum exit_code exit_code;

    exit_code = session_receive_raw(application->import->session, &result);
    if (exit_code == EXIT_OK)
        exit_code = take_results(application, batch, result);
    if (exit_code != EXIT_OK)
        return exit_code;
    mp_writer_reset(&application->after);
    if (mp_map_get(result, "after").size > 0)
        mp_write_raw(&application->after, mp_map_get(result, "after"));
    application->answered += batch->count;
    application->first = (application->first + 1) % (BATCHES_UNDER_WAY + 1);
    application->under_way--;
    progress_update(&application->progress, application->answered);
    return EXIT_OK;
}

/* --- requests ----------------------------------------------------------------------------- */

static void write_args(struct application *application, size_t count)
{
    const uint64_t plan = application->import->apply ? application->import->lock->plan : 0;
    /* absent_check() has replaced the daemon's guard on removals. */
    const bool confirms = application->import->requests.count[REQUEST_REMOVE] != 0;
    struct mp_writer *args = &application->args;

    mp_writer_reset(args);
    /* Count the keys here, because mp_map_end() would parse every operation. */
    mp_write_map(args, application->import->apply    ? 3u + confirms + (plan != 0)
                       : application->after.size > 0 ? 2
                                                     : 1);
    if (application->import->apply) {
        mp_write_key_bool(args, "brief", true);
        if (confirms)
            mp_write_key_bool(args, "confirm", true);
        mp_write_key_uint(args, "import", application->import->number);
    } else if (application->after.size > 0) {
        mp_write_text(args, "after");
        mp_write_part(args, &application->after);
    }
    mp_write_text(args, "ops");
    mp_write_array(args, count);
    mp_write_part(args, &application->ops);
    if (plan != 0)
        mp_write_key_uint(args, "plan", plan);
}

static enum exit_code send_batch(struct application *application)
{
    struct import *import = application->import;
    const size_t count = filled(application)->count;
    enum exit_code exit_code;

    if (count == 0)
        return EXIT_OK;
    /* A check needs the reply to the one before it. */
    if (application->under_way == (import->apply ? BATCHES_UNDER_WAY : 1) &&
        (exit_code = receive_batch(application)) != EXIT_OK)
        return exit_code;
    write_args(application, count);
    if (application->args.status != OK)
        return state_no_memory(import);
    exit_code =
        session_send_raw(import->session, import->apply ? "members.apply" : "import.check",
                         mp_writer_bytes(&application->args));
    if (exit_code != EXIT_OK)
        return exit_code;
    application->under_way++;
    filled(application)->count = 0;
    mp_writer_reset(&application->ops);
    return EXIT_OK;
}

static enum exit_code add_request(struct application *application,
                                  const struct import_request *request)
{
    struct batch *batch = filled(application);

    mp_write_raw(&application->ops, request->op);
    batch->operations[batch->count++] = (struct operation){ request->line, request->sort };
    if (batch->count < BATCH_OPS_MAX && application->ops.size < BATCH_SIZE_MAX)
        return EXIT_OK;
    return send_batch(application);
}

/* Wait for all outstanding replies, so that the report of what was done is accurate. */
static enum exit_code drain(struct application *application)
{
    enum exit_code exit_code = interrupted() ? EXIT_OK : send_batch(application);

    while (exit_code == EXIT_OK && application->under_way > 0)
        exit_code = receive_batch(application);
    return exit_code;
}

/* A member is not absent if the list has a record that was merged into theirs. */
static enum exit_code add_absent(struct application *application,
                                 const struct import_request *request)
{
    const enum exit_code exit_code = application->lapsing ? EXIT_OK : drain(application);
    struct slice id;

    application->lapsing = true;
    if (exit_code != EXIT_OK)
        return exit_code;
    if (!mp_map_get_text(request->op, "id", &id) ||
        json_object_getn(application->listed, (const char *)id.data, id.size) == NULL)
        return add_request(application, request);
    application->answered++;
    application->import->counts.absent -= application->import->counts.absent > 0;
    return EXIT_OK;
}

/* Start the import in the daemon and get the number that `import undo` needs. */
static enum exit_code begin(struct import *import)
{
    const char *slash = strrchr(import->path, '/');
    json_t *args = json_pack("{s:s}", "file", slash == NULL ? import->path : slash + 1);
    json_t *result = NULL;
    enum exit_code exit_code;

    if (args == NULL) /* a name that is not UTF-8 */
        args = json_pack("{s:s}", "file", "");
    session_finish_when_interrupted(import->session);
    exit_code = session_request(import->session, "import.begin", args, &result);
    if (exit_code == EXIT_OK)
        import->number = (uint64_t)json_count(result, "import");
    json_decref(result);
    json_decref(args);
    return exit_code;
}

static enum exit_code send_all(struct application *application)
{
    struct import *import = application->import;
    enum exit_code exit_code = EXIT_OK;
    struct import_request request;
    enum status status = OK;

    while (exit_code == EXIT_OK && !interrupted() &&
           (status = requests_next(&import->requests, &request)) == OK)
        exit_code = request.line == 0 ? add_absent(application, &request)
                                      : add_request(application, &request);
    if (exit_code == EXIT_OK && status != OK && status != NOT_FOUND)
        exit_code = state_spool_failed(import, status);
    return exit_code == EXIT_OK ? drain(application) : exit_code;
}

/* --- what the daemon refused -------------------------------------------------------------- */

struct refusal_pass {
    struct import_refusals *refusals;
    bool any;
    struct refused_row next;
};

static enum exit_code take_next(struct import *import, struct refusal_pass *pass)
{
    const enum status status = refusals_take(pass->refusals, &pass->next);

    pass->any = status == OK;
    return status == OK || status == NOT_FOUND ? EXIT_OK : state_spool_failed(import, status);
}

static enum exit_code write_refusal(struct import *import, const struct csv_row *row,
                                    void *context)
{
    struct refusal_pass *pass = context;
    enum exit_code exit_code;
    enum status status;

    if (!pass->any || pass->next.line != row->line)
        return EXIT_OK;
    if ((status = preview_withdraw(import)) != OK)
        return state_spool_failed(import, status);
    if (import->view.refused != NULL)
        import->view.refused(import->view.context, import, row, pass->next.reason,
                             pass->next.cause);
    exit_code = rejects_add(import, row, pass->next.reason);
    return exit_code == EXIT_OK ? take_next(import, pass) : exit_code;
}

static enum exit_code write_refusals(struct application *application)
{
    struct refusal_pass pass = { .refusals = &application->refusals };
    struct import *import = application->import;
    enum exit_code exit_code;

    if (application->refusals.count == 0)
        return EXIT_OK;
    if ((exit_code = take_next(import, &pass)) != EXIT_OK)
        return exit_code;
    return rows_each(import, "saving rejected rows", write_refusal, &pass);
}

/* --- all of it ---------------------------------------------------------------------------- */

static void report_part(const struct application *application, uint64_t total)
{
    const struct options *options = application->import->options;
    const uint64_t refused = application->refusals.count + application->lapses_refused;
    char more[64] = "";
    uint64_t made = 0;

    for (size_t i = 0; i < REQUEST_SORTS; i++)
        made += application->done[i];
    if (refused > 0)
        (void)snprintf(
            more, sizeof more,
            ngettext(" (%" PRIu64 " was refused)", " (%" PRIu64 " were refused)", refused),
            refused);
    if (interrupted())
        report_error(
            options, "run the same import again to make the remaining changes",
            ngettext("the import was interrupted after %s%" PRIu64 " of %" PRIu64 " change%s",
                     "the import was interrupted after %s%" PRIu64 " of %" PRIu64 " changes%s",
                     total),
            application->under_way > 0 ? _("at least ") : "", made, total, more);
    else
        notices_add(&application->import->notices, 0, NULL, "made-in-part",
                    ngettext("at least %" PRIu64 " of %" PRIu64
                             " change was made%s. Run the same import again to finish",
                             "at least %" PRIu64 " of %" PRIu64
                             " changes were made%s. Run the same import again to finish",
                             total),
                    made, total, more);
}

static enum exit_code conclude(struct application *application, enum exit_code exit_code)
{
    struct import *import = application->import;
    const uint64_t total = requests_total(&import->requests);

    import->counts.added += application->done[REQUEST_ADD];
    import->counts.changed += application->done[REQUEST_CHANGE];
    import->counts.lapsed += application->done[REQUEST_LAPSE];
    import->counts.removed += application->done[REQUEST_REMOVE];
    if (exit_code != EXIT_OK || application->answered < total) {
        if (import->apply)
            report_part(application, total);
        else if (interrupted())
            report_error(import->options, "run the same command again",
                         "the import was interrupted. Nothing was changed");
        return exit_code == EXIT_OK ? EXIT_FAILED : exit_code;
    }
    exit_code = write_refusals(application);
    if (exit_code == EXIT_OK && application->lapses_refused > 0) {
        report_error(import->options, "chapterctl status",
                     ngettext("%" PRIu64 " absent member could not be lapsed or removed",
                              "%" PRIu64 " absent members could not be lapsed or removed",
                              application->lapses_refused),
                     application->lapses_refused);
        exit_code = EXIT_FAILED;
    }
    return exit_code;
}

enum exit_code send_planned(struct import *import)
{
    struct application *application;
    enum exit_code exit_code;
    enum status status;

    if (requests_total(&import->requests) == 0)
        return EXIT_OK;
    if ((status = requests_order(&import->requests)) != OK)
        return state_spool_failed(import, status);
    if (import->apply && import->number == 0 && (exit_code = begin(import)) != EXIT_OK)
        return exit_code;
    application = calloc(1, sizeof *application);
    if (application == NULL)
        return state_no_memory(import);
    application->import = import;
    application->listed = json_object();
    mp_writer_init_heap(&application->ops, CONTROL_SIZE_MAX);
    mp_writer_init_heap(&application->args, CONTROL_SIZE_MAX);
    mp_writer_init_heap(&application->after, CONTROL_SIZE_MAX);
    progress_begin(&application->progress, import->options,
                   import->apply ? "importing" : "checking", requests_total(&import->requests));
    exit_code = send_all(application);
    progress_end(&application->progress);
    exit_code = conclude(application, exit_code);
    mp_writer_done(&application->ops);
    mp_writer_done(&application->args);
    mp_writer_done(&application->after);
    refusals_done(&application->refusals);
    json_decref(application->listed);
    free(application);
    return exit_code;
}
