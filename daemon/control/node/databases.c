/* SPDX-License-Identifier: MPL-2.0 */
/* databases.c - Handle "databases.confirm", "databases.leave" and "databases.list".
 *
 * These commands track the external databases that mirror this node.  An erasure is complete
 * only when each of them has confirmed it. */
#include "daemon/erasure/databases.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/erasure/confirmations.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/base/words.h"

/* The result of looking up the request's database name. */
struct search {
    bool found;
    struct database database;
    size_t count; /* all registered databases */
};

static enum status search_name(struct request *request, struct search *out)
{
    struct database database = { .name = "" };
    struct store_txn *txn = NULL;
    enum status status;

    *out = (struct search){ .found = false };
    if ((status = request_read(request, &txn)) != OK)
        return status;
    for (; (status = databases_next(txn, &database)) == OK; out->count++)
        if (slice_is_text(ARGUMENT(request, name)->text, database.name)) {
            out->found = true;
            out->database = database;
        }
    return status == NOT_FOUND ? OK : request_store_error(request, status);
}

static bool are_horizons(struct slice map)
{
    struct slice last = SLICE_NONE;
    struct mp_reader reader;

    mp_reader_init(&reader, map);
    for (size_t left = mp_read_map(&reader, ORIGINS_MAX); left > 0; left--) {
        if (!code_valid(mp_read_key(&reader, &last)))
            return false;
        (void)mp_read_uint(&reader, SEQ_MAX);
    }
    return mp_reader_finish(&reader) == OK;
}

static void log_database(const struct request *request, const char *event, const char *name)
{
    log_event(LOG_NOTICE, "event=%s name=\"%s\" uid=%lld", event, name,
              (long long)request->uid);
}

enum status control_databases_confirm(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    struct database said = { .address = ARGUMENT(request, address)->text,
                             .horizons = ARGUMENT(request, after)->text };
    struct search known;
    bool awaited;
    enum status status;

    if (!slice_copy_text(ARGUMENT(request, name)->text, said.name, sizeof said.name) ||
        !words_name_valid(said.name, sizeof said.name))
        return request_error(request, USAGE, "use a shorter name without special characters",
                             "a database name must be 1 to %d bytes of printable text",
                             DATABASE_NAME_SIZE - 1);
    if (!are_horizons(said.horizons))
        return request_error(request, USAGE, "let chapterd-pg send this request",
                             "\"after\" must be a map from chapter codes to sequence numbers");
    if ((status = search_name(request, &known)) != OK)
        return status;
    if (!known.found && known.count >= DATABASES_MAX)
        return request_error(
            request, REFUSED,
            "chapterd-pg leave NAME   (unregisters a database that is no longer used)",
            "this node already has the maximum of %d databases", DATABASES_MAX);
    mp_write_map(writer, 0);
    if (known.found && slice_equal(known.database.address, said.address) &&
        slice_equal(known.database.horizons, said.horizons))
        return OK;
    awaited = known.found &&
              databases_is_awaited(&node->turn->txn, node->self->code, &known.database);
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = turn_check(node, databases_put(&node->turn->txn, &said))) != OK)
        return status;
    if (!known.found)
        log_database(request, "database_follows", said.name);
    if (awaited) /* otherwise this node's pending compaction notifies the peers */
        confirmations_tell_all(node);
    return OK;
}

enum status control_databases_leave(struct request *request, struct mp_writer *writer)
{
    struct node *node = request->node;
    char quote[CONTROL_QUOTE_SIZE];
    struct search known;
    enum status status;

    if ((status = search_name(request, &known)) != OK)
        return status;
    if (!known.found)
        return request_error(request, NOT_FOUND,
                             "chapterd-pg status   (lists the registered databases)",
                             "no database named \"%s\" is registered with this node",
                             request_quote(ARGUMENT(request, name)->text, quote));
    if (turn_write(node) == NULL)
        return node->turn->error;
    if ((status = turn_check(node, databases_delete(&node->turn->txn, known.database.name))) !=
        OK)
        return status;
    log_database(request, "database_left", known.database.name);
    confirmations_tell_all(node);
    mp_write_map(writer, 0);
    return OK;
}

enum status control_databases_list(struct request *request, struct mp_writer *writer)
{
    struct store_txn *txn = &request->node->turn->txn;
    struct database database = { .name = "" };
    struct search all;
    enum status status;

    if ((status = search_name(request, &all)) != OK)
        return status;
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "databases");
    mp_write_array(writer, all.count);
    while ((status = databases_next(txn, &database)) == OK) {
        const size_t entry = mp_map_begin(writer);
        mp_write_text(writer, "address");
        mp_write_str(writer, database.address);
        mp_write_key_bool(writer, "awaited",
                          databases_is_awaited(txn, request->node->self->code, &database));
        mp_write_key_text(writer, "name", database.name);
        mp_map_end(writer, entry);
    }
    mp_map_end(writer, map);
    return status == NOT_FOUND ? OK : request_store_error(request, status);
}
