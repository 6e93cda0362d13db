/* SPDX-License-Identifier: MPL-2.0 */
/* web.c - Handle the "web.*" commands, which manage personal links to the web UI.
 *
 * The web server has no files of its own, so the daemon stores the links.  The meta table holds
 * {created, hash, read_only} for each name.  Only the hash of a link's secret is stored. */
#include "daemon/control/commands.h"
#include "daemon/control/values.h"
#include "daemon/io/clock.h"
#include "daemon/members/authors.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define SECRET_SIZE_MIN 32
#define HASH_TEXT_SIZE (2 * HASH_SIZE + 1)

/* A link, and an iterator over all links by name.  A zeroed one is before the first link. */
struct personal_link {
    char key[META_NAME_SIZE];
    struct slice value;
};

static enum status next_link(struct store_txn *txn, struct personal_link *link)
{
    const struct personal_link last = *link;

    return store_next_meta(txn, META_WEB_LINK, last.key, link->key, &link->value);
}

static void write_link(struct mp_writer *writer, const struct personal_link *link)
{
    uint64_t created = 0;
    uint64_t read_only = 1;

    (void)mp_map_get_uint(link->value, "created", &created);
    (void)mp_map_get_uint(link->value, "read_only", &read_only);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "created");
    value_write_time(writer, created);
    mp_write_key_text(writer, "name", link->key + strlen(META_WEB_LINK));
    mp_write_key_bool(writer, "read_only", read_only != 0);
    mp_map_end(writer, map);
}

static const char *hash_secret(const struct request *request, char out[HASH_TEXT_SIZE])
{
    const struct slice secret = ARGUMENT(request, secret)->text;
    uint8_t hash[HASH_SIZE];

    (void)crypto_generichash(hash, sizeof hash, secret.data, secret.size, NULL, 0);
    hex_format(hash, sizeof hash, out);
    return out;
}

/* Look up the link with the request's name, in a write transaction.  NOT_FOUND does not set the
 * request's error. */
static enum status find_named(struct request *request, struct personal_link *link)
{
    const struct slice name = ARGUMENT(request, name)->text;
    struct store_txn *txn;

    if (authors_name_reserved(name))
        return request_refuse(request, REFUSAL("name-reserved", .field = "name"), USAGE,
                              "choose another name",
                              "that name is reserved for changes that the daemon makes itself");
    if (!authors_name_valid(name))
        return request_refuse(request, REFUSAL("invalid", .field = "name"), USAGE,
                              "use a shorter name without special characters",
                              "a name must be 1 to %d bytes long, with no control characters "
                              "and no space at either end",
                              AUTHOR_SIZE - 1);
    (void)snprintf(link->key, sizeof link->key, META_WEB_LINK "%.*s", (int)name.size,
                   (const char *)name.data);
    if ((txn = turn_write(request->node)) == NULL)
        return request->node->turn->error;
    return store_get_meta(txn, link->key, &link->value);
}

/* Log the change of a link, if `status` says that it was made.  The line names nobody, because
 * an erasure cannot reach the log. */
static enum status log_change(const struct request *request, const char *event,
                              enum status status)
{
    if (status == OK)
        log_event(LOG_NOTICE, "event=%s uid=%lld", event, (long long)request->uid);
    return turn_check(request->node, status);
}

enum status control_web_invite(struct request *request, struct mp_writer *writer)
{
    struct store_txn *txn = &request->node->turn->txn;
    struct personal_link link = { .key = "" };
    struct slice address = slice_of_text("");
    uint8_t bytes[HASH_TEXT_SIZE + 64];
    char hash[HASH_TEXT_SIZE];
    struct mp_writer value;
    enum status status;

    if (ARGUMENT(request, secret)->text.size < SECRET_SIZE_MIN)
        return request_error(request, USAGE, "chapterctl web invite NAME",
                             "\"secret\" must have at least %d bytes", SECRET_SIZE_MIN);
    if ((status = find_named(request, &link)) == OK)
        return request_refuse(request, REFUSAL("link-exists", .field = "name"), EXISTS,
                              "chapterctl web revoke NAME   (then invite again)",
                              "%s already has a link", link.key + strlen(META_WEB_LINK));
    if (status != NOT_FOUND)
        return status;
    if ((status = store_get_meta(txn, META_WEB_ORIGIN, &address)) == NOT_FOUND)
        status = store_get_meta(txn, META_WEB_ADDRESS, &address);
    if (status != OK && status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "address");
    mp_write_str(writer, address);
    mp_map_end(writer, map);
    mp_writer_init(&value, bytes, sizeof bytes);
    mp_write_map(&value, 3);
    mp_write_key_uint(&value, "created", clock_wall_s());
    mp_write_key_text(&value, "hash", hash_secret(request, hash));
    mp_write_key_uint(&value, "read_only", ARGUMENT(request, read_only)->flag);
    return log_change(request, "web_link_created",
                      store_put_meta(txn, link.key, mp_writer_bytes(&value)));
}

enum status control_web_revoke(struct request *request, struct mp_writer *writer)
{
    struct personal_link link = { .key = "" };
    const enum status status = find_named(request, &link);

    if (status == NOT_FOUND)
        return request_refuse(request, REFUSAL("gone"), status, "chapterctl web list",
                              "%s has no link", link.key + strlen(META_WEB_LINK));
    if (status != OK)
        return status;
    write_link(writer, &link);
    return log_change(request, "web_link_revoked",
                      store_delete_meta(&request->node->turn->txn, link.key));
}

/* If the request has a secret, list only the link with that secret. */
static bool is_listed(const struct request *request, const struct personal_link *link)
{
    char hash[HASH_TEXT_SIZE];
    struct slice kept;

    return !ARGUMENT(request, secret)->given ||
           (mp_map_get_text(link->value, "hash", &kept) &&
            slice_is_text(kept, hash_secret(request, hash)));
}

enum status control_web_list(struct request *request, struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    struct personal_link link = { .key = "" };
    struct store_txn *txn = NULL;
    size_t count = 0;
    enum status status = request_read(request, &txn);

    if (status != OK)
        return status;
    mp_writer_init_heap(&rows, CONTROL_SIZE_MAX);
    while ((status = next_link(txn, &link)) == OK)
        if (is_listed(request, &link)) {
            write_link(&rows, &link);
            count++;
        }
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "links");
    mp_write_array(writer, count);
    mp_write_part(writer, &rows);
    mp_map_end(writer, map);
    return rows.status;
}

enum status control_web_serve(struct request *request, struct mp_writer *writer)
{
    const char *key = ARGUMENT(request, confirm)->flag ? META_WEB_ORIGIN : META_WEB_ADDRESS;
    struct store_txn *txn = turn_write(request->node);

    if (txn == NULL)
        return request->node->turn->error;
    mp_write_map(writer, 0);
    return turn_check(request->node,
                      store_put_meta(txn, key, ARGUMENT(request, address)->text));
}
