/* SPDX-License-Identifier: MPL-2.0 */
/* web.c - Handle the "web.*" commands, which manage personal links and API tokens.
 *
 * The web server has no files of its own, so the daemon stores these credentials.  For each
 * name, the meta table holds {created, hash, read_only} of a link, or {created, hash, scope} of
 * a token.  Only the hash of a secret is stored.  Both also have a random `serial`, which
 * during a recovery is the instance that the node has asked for. */
#include "daemon/control/commands.h"
#include "daemon/control/values.h"
#include "daemon/io/clock.h"
#include "daemon/members/authors.h"
#include "daemon/own/revocations.h"
#include "daemon/own/tiers.h"
#include "daemon/records/list_source.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/trust/roster.h"
#include "daemon/trust/signing.h"
#include "daemon/turn/log.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "proto/scope.h"
#include "proto/source_stop.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#define SECRET_SIZE_MIN 32
#define HASH_TEXT_SIZE (2 * HASH_SIZE + 1)

/* The two kinds are stored apart, so that a secret of one kind never works as the other. */
struct kind {
    const char *prefix; /* in the meta table */
    const char *noun;
    const char *plural;
    const char *list_command;
    const char *revoke_command;
};
static const struct kind links = { META_WEB_LINK, "link", "links", "chapterctl web list",
                                   "chapterctl web revoke NAME   (then invite again)" };
static const struct kind tokens = { META_API_TOKEN, "token", "tokens",
                                    "chapterctl web token list",
                                    "chapterctl web token revoke NAME   (then add it again)" };

/* A link or a token, and an iterator over all of its kind.  The key "" is before the first. */
struct credential {
    const struct kind *kind;
    char key[META_NAME_SIZE];
    struct slice value;
};

static const char *name_of(const struct credential *credential)
{
    return credential->key + strlen(credential->kind->prefix);
}

static enum status next_credential(struct store_txn *txn, struct credential *credential)
{
    const struct credential last = *credential;

    return store_next_meta(txn, last.kind->prefix, last.key, credential->key,
                           &credential->value);
}

static void write_credential(struct mp_writer *writer, const struct credential *credential)
{
    uint64_t created = 0;
    uint64_t read_only = 1;
    struct slice scope;

    (void)mp_map_get_uint(credential->value, "created", &created);
    (void)mp_map_get_uint(credential->value, "read_only", &read_only);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "created");
    value_write_time(writer, created);
    mp_write_key_text(writer, "name", name_of(credential));
    if (mp_map_get_text(credential->value, "scope", &scope))
        value_write_key_text(writer, "scope", scope);
    else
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

/* Look up the credential with the request's name, in a write transaction.  NOT_FOUND does not
 * set the request's error. */
static enum status find_named(struct request *request, struct credential *credential)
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
    (void)snprintf(credential->key, sizeof credential->key, "%s%.*s", credential->kind->prefix,
                   (int)name.size, (const char *)name.data);
    if ((txn = turn_write(request->node)) == NULL)
        return request->node->turn->error;
    return store_get_meta(txn, credential->key, &credential->value);
}

/* Log the change of a credential, if `status` says that it was made.  The line names nobody,
 * because an erasure cannot reach the log. */
static enum status log_change(const struct request *request, const struct kind *kind,
                              const char *event, enum status status)
{
    if (status == OK)
        log_event(LOG_NOTICE, "event=web_%s_%s uid=%lld", kind->noun, event,
                  (long long)request->uid);
    return turn_check(request->node, status);
}

static enum status add_credential(struct request *request, const struct kind *kind,
                                  struct mp_writer *writer)
{
    struct store_txn *txn = &request->node->turn->txn;
    struct credential credential = { .kind = kind };
    struct slice address = slice_of_text("");
    uint8_t bytes[HASH_TEXT_SIZE + 96];
    char hash[HASH_TEXT_SIZE];
    struct mp_writer value;
    enum status status;

    if (ARGUMENT(request, secret)->text.size < SECRET_SIZE_MIN)
        return request_error(request, USAGE, "chapterctl help web",
                             "\"secret\" must have at least %d bytes", SECRET_SIZE_MIN);
    /* Earlier versions allow this name for a link, so a node without a source still does. */
    if (slice_is_text(ARGUMENT(request, name)->text, SOURCE_AUTHOR) &&
        (kind == &tokens || request->node->list_source->every_s != 0))
        return request_refuse(request, REFUSAL("name-reserved", .field = "name"), USAGE,
                              "choose another name",
                              "that name is reserved for scheduled imports");
    if ((status = find_named(request, &credential)) == OK)
        return request_refuse(request, REFUSAL("link-exists", .field = "name"), EXISTS,
                              kind->revoke_command, "%s already has a %s", name_of(&credential),
                              kind->noun);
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
    mp_write_map(&value, 4);
    mp_write_key_uint(&value, "created", clock_wall_s());
    mp_write_key_text(&value, "hash", hash_secret(request, hash));
    if (kind == &tokens)
        value_write_key_text(&value, "scope", ARGUMENT(request, scope)->text);
    else
        mp_write_key_uint(&value, "read_only", ARGUMENT(request, read_only)->flag);
    const uint64_t wanted = request->node->signing->own_epoch.wanted;

    mp_write_key_uint(&value, "serial", wanted != 0 ? wanted : randombytes_random());
    return log_change(request, kind, "created",
                      store_put_meta(txn, credential.key, mp_writer_bytes(&value)));
}

static enum status revoke_credential(struct request *request, const struct kind *kind,
                                     struct mp_writer *writer)
{
    struct credential credential = { .kind = kind };
    enum status status = find_named(request, &credential);

    if (status == NOT_FOUND)
        return request_refuse(request, REFUSAL("gone"), status, kind->list_command,
                              "%s has no %s", name_of(&credential), kind->noun);
    if (status != OK)
        return status;
    write_credential(writer, &credential);
    if ((status = revocations_add(request->node, credential.value)) == OK)
        status = store_delete_meta(&request->node->turn->txn, credential.key);
    return log_change(request, kind, "revoked", status);
}

/* If the request has a secret, list only the credential with that secret. */
static bool is_listed(const struct request *request, const struct credential *credential)
{
    char hash[HASH_TEXT_SIZE];
    struct slice kept;

    return !ARGUMENT(request, secret)->given ||
           (mp_map_get_text(credential->value, "hash", &kept) &&
            slice_is_text(kept, hash_secret(request, hash)));
}

/* R26.7: an old copy of this node may hold a credential that was revoked later. */
static enum status check_current(struct request *request, const struct credential *credential)
{
    struct node *node = request->node;
    uint64_t serial = 0;

    if (node->roster->count <= 1 && !node->signing->recovering)
        return OK;
    if (signing_awaits_peers(node)) {
        request->due_ms = signing_wait_end_ms(node);
        return AGAIN;
    }
    if (mp_map_get_uint(credential->value, "serial", &serial) &&
        serial == node->signing->own_epoch.wanted)
        return OK;
    if (signing_sound(node) && !node->tier_config->unconfirmed &&
        (node->signing->hello_done || today_doubt(node) != TODAY_UNCONFIRMED ||
         !today_is_pending(node)) &&
        !restored_lacks_changes(node))
        return OK;
    return request_refuse(
        request, REFUSAL("recovering"), REFUSED, "chapterctl status",
        "links and tokens do not work until this node has caught up with the others");
}

static enum status list_credentials(struct request *request, const struct kind *kind,
                                    struct mp_writer *writer)
{
    CLEANUP(mp_writer_done) struct mp_writer rows = { 0 };
    struct credential credential = { .kind = kind };
    struct store_txn *txn = NULL;
    size_t count = 0;
    enum status status = request_read(request, &txn);

    if (status != OK)
        return status;
    mp_writer_init_heap(&rows, CONTROL_SIZE_MAX);
    while ((status = next_credential(txn, &credential)) == OK)
        if (is_listed(request, &credential)) {
            if (ARGUMENT(request, secret)->given &&
                (status = check_current(request, &credential)) != OK)
                return status;
            write_credential(&rows, &credential);
            count++;
        }
    if (status != NOT_FOUND)
        return request_store_error(request, status);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, kind->plural);
    mp_write_array(writer, count);
    mp_write_part(writer, &rows);
    mp_map_end(writer, map);
    return rows.status;
}

enum status control_web_invite(struct request *request, struct mp_writer *writer)
{
    return add_credential(request, &links, writer);
}

enum status control_web_list(struct request *request, struct mp_writer *writer)
{
    return list_credentials(request, &links, writer);
}

enum status control_web_revoke(struct request *request, struct mp_writer *writer)
{
    return revoke_credential(request, &links, writer);
}

enum status control_web_token_add(struct request *request, struct mp_writer *writer)
{
    if (scope_of(ARGUMENT(request, scope)->text) == SCOPE_NONE)
        return request_error(request, USAGE, "chapterctl help web token",
                             "the scope must be read, write, check or apply");
    return add_credential(request, &tokens, writer);
}

enum status control_web_token_list(struct request *request, struct mp_writer *writer)
{
    return list_credentials(request, &tokens, writer);
}

enum status control_web_token_revoke(struct request *request, struct mp_writer *writer)
{
    return revoke_credential(request, &tokens, writer);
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
