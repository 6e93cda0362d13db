/* SPDX-License-Identifier: MPL-2.0 */
/* erase.c - Handle "members.erase": erase a member and report the progress of the erasure. */
#include "daemon/erasure/erase.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/server.h"
#include "daemon/control/values.h"
#include "daemon/own/fields.h"

#include <stdlib.h>

static void write_codes(struct mp_writer *writer, const char *key, char (*codes)[CODE_SIZE],
                        size_t count)
{
    mp_write_text(writer, key);
    mp_write_array(writer, count);
    for (size_t i = 0; i < count; i++)
        mp_write_text(writer, codes[i]);
}

static void write_databases(struct mp_writer *writer, const struct erase_report *report)
{
    mp_write_text(writer, "databases");
    mp_write_array(writer, report->database_count);
    for (size_t i = 0; i < report->database_count; i++) {
        const size_t map = mp_map_begin(writer);
        mp_write_key_text(writer, "name", report->databases[i].name);
        mp_write_key_text(writer, "node", report->databases[i].node);
        mp_map_end(writer, map);
    }
}

/* Describe the first unfinished step of the erasure, or return NULL if it is complete. */
static const char *waits_for(const struct erase_report *report)
{
    if (!report->forgotten && !report->hq_stated)
        return "HQ has not confirmed the removal yet";
    if (!report->forgotten)
        return "the record of the removal is about to be deleted";
    if (!report->history_purged)
        return "this node is still deleting the member from its history";
    if (report->database_count != 0)
        return "a database has not confirmed the erasure yet";
    if (report->waiting_count != 0)
        return "some nodes have not confirmed the erasure yet";
    return NULL;
}

static void write_report(struct mp_writer *writer, const uint8_t id[ID_SIZE],
                         struct erase_report *report)
{
    const char *waiting = waits_for(report);

    const size_t map = mp_map_begin(writer);
    write_codes(writer, "confirmed", report->confirmed, report->confirmed_count);
    write_databases(writer, report);
    mp_write_key_bool(writer, "done", waiting == NULL);
    mp_write_text(writer, "id");
    value_write_uuid(writer, id);
    write_codes(writer, "missing", report->waiting, report->waiting_count);
    mp_write_key_uint(writer, "seq", report->seq);
    write_codes(writer, "shut_out", report->shut_out, report->shut_out_count);
    mp_write_text(writer, "waits_for");
    if (waiting == NULL)
        mp_write_nil(writer);
    else
        mp_write_text(writer, waiting);
    mp_map_end(writer, map);
}

/* Returns NOT_FOUND if that id has not been erased. */
static enum status answer_report(struct request *request, struct mp_writer *writer,
                                 const uint8_t id[ID_SIZE], struct erase_report *report)
{
    const enum status status = erase_report(request->node, id, report);

    if (status == OK)
        write_report(writer, id, report);
    return status == OK || status == NOT_FOUND ? status : request_store_error(request, status);
}

static enum status erase_now(struct request *request, struct mp_writer *writer,
                             const uint8_t id[ID_SIZE], struct erase_report *report)
{
    struct write_result result;
    char who[32];
    enum status status;

    /* A repeated command only reports progress, so it works even if the node cannot sign. */
    if ((status = answer_report(request, writer, id, report)) != NOT_FOUND)
        return status;
    if ((status = server_may_write(request)) != OK)
        return status;
    request_name_writer(request, who, sizeof who);
    request->ops = 1;
    if ((status = erase_member(request->node, id, who, &result)) != OK)
        return status;
    if (result.status != OK)
        return request_error(request, result.status, "chapterctl members list --search TEXT",
                             "%s", result.error);
    if ((status = answer_report(request, writer, id, report)) == NOT_FOUND)
        status = request_error(request, INVALID, "check the daemon's log",
                               "the erasure was not recorded");
    return status;
}

enum status control_members_erase(struct request *request, struct mp_writer *writer)
{
    /* Allocate before writing, so that an error never follows a successful erasure. */
    struct erase_report *report = calloc(1, sizeof *report);
    enum status status;

    if (report == NULL)
        return request_error(request, NO_MEMORY, "try again", "the daemon is out of memory");
    status = erase_now(request, writer, ARGUMENT(request, id)->id, report);
    free(report);
    return status;
}
