/* SPDX-License-Identifier: MPL-2.0 */
/* about.c - Handle "chapters.list", "chapters.show", "config", "report" and "version". */
#include "daemon/control/node/about.h"
#include "chapterd/version.h"
#include "daemon/control/commands.h"
#include "daemon/control/request.h"
#include "daemon/control/values.h"
#include "daemon/own/history.h"
#include "daemon/sync/hello.h"
#include "daemon/trust/roster.h"
#include "daemon/turn/config.h"
#include "daemon/turn/log.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"

#include <lmdb.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistring/version.h>

static const char *state_name(enum chapter_state state)
{
    static const char *const names[] = { "enrolled", "suspended", "revoked" };

    return names[state];
}

void about_write_chapter(struct mp_writer *writer, struct node *node,
                         const struct roster_entry *entry)
{
    const uint32_t software =
        entry->state == CHAPTER_REVOKED ? 0 : hello_version_of(node, entry->code);
    char version[VERSION_TEXT_SIZE];

    const size_t map = mp_map_begin(writer);
    mp_write_key_text(writer, "address", entry->address);
    mp_write_key_uint(writer, "bytes_max", entry->bytes_max);
    mp_write_key_text(writer, "chapter", entry->code);
    mp_write_key_text(writer, "country", entry->country);
    value_write_key_hex(writer, "curve_key", entry->curve_key, KEY_SIZE);
    value_write_key_time(writer, "dissolved", entry->dissolved);
    mp_write_key_uint(writer, "epoch", entry->epoch);
    value_write_key_hex(writer, "former_key",
                        sodium_is_zero(entry->former_key, KEY_SIZE) ? NULL : entry->former_key,
                        KEY_SIZE);
    value_write_key_uint_if(writer, "former_seq", entry->former_seq != 0, entry->former_seq);
    value_write_key_text(writer, "into", slice_of_text(entry->into));
    mp_write_key_text(writer, "name", entry->name);
    mp_write_key_uint(writer, "records_max", entry->records_max);
    value_write_key_text(writer, "region", slice_of_text(entry->region));
    value_write_key_hex(writer, "sign_key", entry->sign_key, KEY_SIZE);
    mp_write_key_text(writer, "state", state_name(entry->state));
    mp_write_key_text(writer, "type", entry->is_group ? "group" : "chapter");
    value_write_key_uint_if(writer, "until_epoch", entry->until_epoch != 0, entry->until_epoch);
    value_write_key_uint_if(writer, "until_seq", entry->until_seq != 0, entry->until_seq);
    value_write_key_string(writer, "version", value_version(software, version));
    mp_map_end(writer, map);
}

enum status control_chapters_list(struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;

    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "chapters");
    mp_write_array(writer, node->roster->count);
    for (size_t i = 0; i < node->roster->count; i++)
        about_write_chapter(writer, request->node, &node->roster->list[i]->entry);
    mp_map_end(writer, map);
    return OK;
}

enum status control_chapters_show(struct request *request, struct mp_writer *writer)
{
    const char *code = ARGUMENT(request, chapter)->code;
    const struct roster_node *place = roster_find(request->node, code);

    if (place == NULL)
        return request_unknown_chapter(request, code);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "chapter");
    about_write_chapter(writer, request->node, &place->entry);
    mp_map_end(writer, map);
    return OK;
}

static uint64_t store_size(const struct node *node)
{
    return node->self->config.store_size != 0 ? node->self->config.store_size
                                              : STORE_SIZE_DEFAULT;
}

/* Write a setting that belongs to the surrounding program and not to the node. */
static void write_setting(struct mp_writer *writer, const struct node *node, const char *name)
{
    const struct node_config *config = &node->self->config;

    mp_write_key_text(writer, name, config->setting != NULL ? config->setting(name) : "");
}

enum status control_config(struct request *request, struct mp_writer *writer)
{
    const struct node *node = request->node;
    char path[sizeof node->self->dir + sizeof CONTROL_PATH_SUFFIX];

    if (node->self->config.control_path != NULL)
        (void)snprintf(path, sizeof path, "%s", node->self->config.control_path);
    else
        (void)snprintf(path, sizeof path, "%s%s", node->self->dir, CONTROL_PATH_SUFFIX);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "settings");
    const size_t settings = mp_map_begin(writer);
    mp_write_key_text(writer, "advertise", node->self->advertise);
    write_setting(writer, node, "backup_dir");
    write_setting(writer, node, "backups_copied");
    mp_write_key_text(writer, "chapter", node->self->code);
    write_setting(writer, node, "config_file");
    mp_write_key_text(writer, "control_socket", path);
    write_setting(writer, node, "core_dumps");
    mp_write_key_text(writer, "dir", node->self->dir);
    value_write_key_hex(writer, "federation", node->self->federation, HASH_SIZE);
    mp_write_key_text(writer, "federation_name", node->self->genesis.name);
    mp_write_key_uint(writer, "history_days", history_days(node));
    mp_write_key_text(writer, "hq_address", node->self->hq_address);
    mp_write_key_text(writer, "listen", node->self->listen);
    write_setting(writer, node, "log_format");
    write_setting(writer, node, "log_level");
    write_setting(writer, node, "no_proxy");
    write_setting(writer, node, "proxy");
    write_setting(writer, node, "proxy_credentials");
    write_setting(writer, node, "redo_log");
    mp_write_key_text(writer, "role", node->self->is_hq ? "hq" : "chapter");
    write_setting(writer, node, "sandbox");
    mp_write_key_uint(writer, "store_size", store_size(node));
    mp_write_key_uint(writer, "store_used", store_used_bytes(node->turn->store));
    mp_map_end(writer, settings);
    mp_map_end(writer, map);
    return OK;
}

enum status control_report(struct request *request, struct mp_writer *writer)
{
    char *text = malloc(LOG_KEPT_SIZE);
    size_t lines = 0;
    size_t size;

    if (text == NULL)
        return request_error(request, NO_MEMORY, "try again later",
                             "the daemon is out of memory");
    size = log_recent(text);
    for (size_t i = 0; i < size; i++)
        lines += text[i] == '\n';
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "events");
    mp_write_array(writer, lines);
    for (size_t at = 0; lines > 0; lines--) {
        const size_t length = strcspn(text + at, "\n");

        mp_write_str(writer, slice_of(text + at, length));
        at += length + 1;
    }
    mp_map_end(writer, map);
    free(text);
    return OK;
}

enum status control_version(struct request *request, struct mp_writer *writer)
{
    char unistring[32];

    char libzmq[TRANSPORT_VERSION_SIZE];

    (void)request;
    transport_version(libzmq);
    (void)snprintf(unistring, sizeof unistring, "%d.%d", _libunistring_version >> 16,
                   _libunistring_version >> 8 & 0xff);
    const size_t map = mp_map_begin(writer);
    mp_write_text(writer, "libraries");
    const size_t libraries = mp_map_begin(writer);
    mp_write_key_text(writer, "libsodium", sodium_version_string());
    mp_write_key_text(writer, "libunistring", unistring);
    mp_write_key_text(writer, "libzmq", libzmq);
    mp_write_key_text(writer, "lmdb", mdb_version(NULL, NULL, NULL));
    mp_write_key_text(writer, "msgpack-c", msgpack_version());
    mp_map_end(writer, libraries);
    mp_write_key_uint(writer, "protocol", PROTOCOL_VERSION);
    mp_write_key_uint(writer, "store_format", STORE_FORMAT);
    mp_write_key_text(writer, "version", CHAPTERD_VERSION);
    mp_map_end(writer, map);
    return OK;
}
