/* SPDX-License-Identifier: MPL-2.0 */
/* state.c - Load the shelves, and keep struct held_stored in the meta table:
 *
 *   "held" -> [the numbers of NUMBERS, declines, [holder, ...], [HQ's holders], [guests]]
 *   holder =  [code, same machine, current, passed on, refusal, made, earlier]
 *
 * The serial number must be in the store, so that a backup carries it. */
#include "daemon/held/state.h"

#include "daemon/io/file.h"
#include "daemon/trust/signing.h"
#include "daemon/trust/standing.h"
#include "daemon/turn/feeds.h"
#include "daemon/turn/links.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/turn.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#define STORED_SIZE (ORIGINS_MAX * CODE_SIZE + 512)
#define RETRY_MAX_MS 3600000

/* clang-format off */
#define NUMBERS(X)                                                                             \
    X(version.epoch) X(version.serial) X(version.resumed) X(contents) X(urgent) X(waiting_s)   \
    X(unheld_s) X(pace.differences.used) X(pace.differences.at_ms) X(pace.bases.used)          \
    X(pace.bases.at_ms) X(pace.base_s) X(holding_s)
/* clang-format on */
#define STORED_COUNT (13 + 4)

/* --- the stored part ---------------------------------------------------------------------- */

static struct slice encode(const struct held_stored *stored, uint8_t bytes[STORED_SIZE])
{
    struct mp_writer writer;

    mp_writer_init(&writer, bytes, STORED_SIZE);
    mp_write_array(&writer, STORED_COUNT);
#define WRITE(name) mp_write_uint(&writer, (uint64_t)stored->name);
    NUMBERS(WRITE)
#undef WRITE
    mp_write_bool(&writer, stored->declines);
    mp_write_array(&writer, HELD_HOLDERS_MAX);
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        const struct held_holder *holder = &stored->holders[i];

        mp_write_array(&writer, 7);
        mp_write_text(&writer, holder->code);
        mp_write_bool(&writer, holder->is_same_machine);
        mp_write_bool(&writer, holder->is_current);
        mp_write_bool(&writer, holder->is_passed_on);
        mp_write_uint(&writer, holder->refusal);
        mp_write_uint(&writer, holder->made_s);
        mp_write_uint(&writer, holder->earlier_s);
    }
    held_write_codes(&writer, &stored->hq_holders);
    held_write_codes(&writer, &stored->guests);
    ASSERT(writer.status == OK);
    return mp_writer_bytes(&writer);
}

static bool decode(struct slice value, struct held_stored *stored)
{
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    mp_read_array_exact(&reader, STORED_COUNT);
#define READ(name) stored->name = (typeof(stored->name))mp_read_uint(&reader, UINT64_MAX);
    NUMBERS(READ)
#undef READ
    stored->declines = mp_read_bool(&reader);
    mp_read_array_exact(&reader, HELD_HOLDERS_MAX);
    for (int i = 0; i < HELD_HOLDERS_MAX; i++) {
        struct held_holder *holder = &stored->holders[i];

        mp_read_array_exact(&reader, 7);
        mp_read_text(&reader, holder->code, sizeof holder->code);
        holder->is_same_machine = mp_read_bool(&reader);
        holder->is_current = mp_read_bool(&reader);
        holder->is_passed_on = mp_read_bool(&reader);
        holder->refusal = (enum held_outcome)mp_read_uint(&reader, HELD_OUTCOME_LAST);
        holder->made_s = mp_read_uint(&reader, INT64_MAX);
        holder->earlier_s = mp_read_uint(&reader, INT64_MAX);
    }
    held_read_codes(&reader, HELD_HOLDERS_MAX, &stored->hq_holders);
    held_read_codes(&reader, ORIGINS_MAX, &stored->guests);
    return mp_reader_finish(&reader) == OK && stored->version.serial < SEQ_MAX &&
           stored->version.resumed <= stored->version.serial;
}

bool held_state_is_stored(const struct node *node, struct store_txn *txn)
{
    uint8_t bytes[STORED_SIZE];
    struct slice value;

    return store_get_meta(txn, META_HELD, &value) == OK &&
           slice_equal(value, encode(&node->held->stored, bytes));
}

/* A turn can fail after this, so look again soon. */
void held_state_store(struct node *node)
{
    uint8_t bytes[STORED_SIZE];
    struct store_txn *txn = turn_read(node);

    if (txn == NULL || held_state_is_stored(node, txn) || (txn = turn_write(node)) == NULL)
        return;
    (void)turn_check(node, store_put_meta(txn, META_HELD, encode(&node->held->stored, bytes)));
    held_due_at(node, turn_now(node) + 1000);
}

/* --- owners ------------------------------------------------------------------------------- */

struct held_owner *held_find_owner(const struct node *node, const char *code)
{
    for (size_t i = 0; i < node->held->owner_count; i++)
        if (strcmp(node->held->owners[i]->shelf.owner, code) == 0)
            return node->held->owners[i];
    return NULL;
}

struct held_owner *held_make_owner(struct node *node, const char *code)
{
    struct held *held = node->held;
    struct held_owner *owner = held_find_owner(node, code);

    if (owner != NULL || held->owner_count == ORIGINS_MAX ||
        (owner = calloc(1, sizeof *owner)) == NULL)
        return owner;
    (void)slice_copy_text(slice_of_text(code), owner->shelf.owner, CODE_SIZE);
    owner->shelf.dir = node->self->dir;
    return held->owners[held->owner_count++] = owner;
}

struct held_owner *held_own(const struct node *node)
{
    return node->held->owners[0];
}

static int is_code(const struct dirent *entry)
{
    return code_valid(slice_of_text(entry->d_name));
}

static enum status load_shelves(struct node *node)
{
    struct dirent **entries = NULL;
    char path[PATH_MAX];
    enum status status = file_path(path, node->self->dir, "held");
    const int count = status == OK ? scandir(path, &entries, is_code, alphasort) : 0;

    if (count < 0 && errno != ENOENT)
        return status_of_errno(errno);
    for (int i = 0; i < count; i++) {
        struct held_owner *owner = held_make_owner(node, entries[i]->d_name);

        if (status == OK)
            status = owner == NULL ? NO_MEMORY : shelf_load(&owner->shelf);
        if (status == NOT_FOUND) /* somebody's file, and no shelf */
            status = OK;
        free(entries[i]);
    }
    free(entries);
    return status;
}

/* A damaged record starts anew.  The holders then set their files aside. */
enum status held_state_load(struct node *node)
{
    CLEANUP(store_abort) struct store_txn txn = { 0 };
    struct slice value;
    enum status status;

    if (held_make_owner(node, node->self->code) == NULL)
        return NO_MEMORY;
    if ((status = load_shelves(node)) != OK ||
        (status = store_begin_read(node->turn->store, &txn)) != OK ||
        (status = store_get_meta(&txn, META_HELD, &value)) != OK)
        return status == NOT_FOUND ? OK : status;
    if (!decode(value, &node->held->stored))
        memset(&node->held->stored, 0, sizeof node->held->stored);
    return OK;
}

void held_state_done(struct node *node)
{
    for (size_t i = 0; i < node->held->owner_count; i++) {
        shelf_done(&node->held->owners[i]->shelf);
        free(node->held->owners[i]);
    }
}

/* --- peers and timers --------------------------------------------------------------------- */

bool held_is_sound(const struct node *node)
{
    return signing_sound(node) && !signing_awaits_peers(node) && !signing_waits(node) &&
           !node->turn->damage.is_local && signing_own_key_in_force(node) &&
           !signing_is_forked(node) && standing_of(node) == STANDING_ENROLLED &&
           feeds_own_mark(node)->seq != 0;
}

bool held_is_elsewhere(const struct held_holder *holder)
{
    return holder->made_s != 0 && (!holder->is_same_machine || holder->is_passed_on);
}

int held_find_holder(const struct node *node, const char *code)
{
    for (int i = 0; i < HELD_HOLDERS_MAX; i++)
        if (strcmp(node->held->stored.holders[i].code, code) == 0)
            return i;
    return -1;
}

struct link *held_link_to(struct node *node, const char *code)
{
    struct link *link = code[0] == '\0' ? NULL : links_to_chapter(node, code);

    return link != NULL && link->greeted &&
                   node->links->contacts[link->peer].software >= HELD_SOFTWARE
               ? link
               : NULL;
}

const char *held_code_of(const struct node *node, const struct link *link)
{
    return node->feeds->peers[link->peer]->code;
}

int64_t held_quiet_ms(const struct node *node)
{
    const unsigned quiet_s = node->self->config.held_quiet_s;

    return 1000 * (int64_t)(quiet_s != 0 ? quiet_s : HELD_QUIET_S);
}

void held_due_at(struct node *node, int64_t at_ms)
{
    node->held->due_ms = MIN(node->held->due_ms, at_ms);
}

void held_due_now(struct node *node)
{
    held_due_at(node, turn_now(node));
}

bool held_retry_take(struct node *node, struct held_retry *retry)
{
    const bool is_due = retry->pause_ms == 0 || turn_now(node) >= retry->at_ms;

    if (is_due) {
        retry->pause_ms = MIN(2 * MAX(retry->pause_ms, held_quiet_ms(node)), RETRY_MAX_MS);
        retry->at_ms = turn_now(node) + retry->pause_ms;
    }
    held_due_at(node, retry->at_ms);
    return is_due;
}

void held_retry_put_off(struct node *node, struct held_retry *retry)
{
    retry->pause_ms = 0;
    (void)held_retry_take(node, retry);
}
