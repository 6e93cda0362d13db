/* SPDX-License-Identifier: MPL-2.0 */
/* values.c - Give the small local values of earlier versions today's form. */
#include "daemon/erasure/files.h"
#include "daemon/io/clock.h"
#include "daemon/records/restored.h"
#include "daemon/records/today.h"
#include "daemon/recovery/last_backup.h"
#include "daemon/turn/meta.h"
#include "daemon/turn/self.h"
#include "daemon/turn/state.h"
#include "daemon/turn/turn.h"
#include "daemon/upgrade/steps.h"
#include "proto/base/date.h"

#include <string.h>

#define META_LAST_BACKUPS "last_backups" /* since 0.6.0: one or two records, the newest last */
#define VALUE_SIZE_MAX 2048

/* Copy the last `count` elements of a stored array. */
static enum status copy_elements(struct mp_writer *writer, struct mp_reader *reader,
                                 size_t count)
{
    for (size_t i = 0; i < count; i++)
        mp_write_raw(writer, mp_read_raw(reader, VALUE_SIZE_MAX));
    return mp_reader_finish(reader) == OK ? OK : STORE_DAMAGED;
}

/* --- the last backup (recovery/last_backup.c) --------------------------------------------- */

/* The earliest versions listed only the time and the name of each backup. */
static enum status find_listed_backup(struct node *node, struct backup_facts *facts)
{
    char key[META_NAME_SIZE] = "";
    struct made_backup listed;
    enum status status;

    memcpy(facts->sign_key, node->self->identity.sign.public_key, KEY_SIZE);
    while ((status = files_next_backup(&node->turn->txn, key, &listed)) == OK)
        if (listed.path[0] == '/') /* not a download */
            facts->time_s = listed.time_ms / 1000;
    return status == NOT_FOUND && facts->time_s != 0 ? OK : status;
}

/* A record is [seconds, signing key, edits, has chapters, backup key, place].  Before version
 * 0.6.0 it had the first four, and today's has the first two and the backup key. */
static void read_backup_record(struct mp_reader *reader, struct backup_facts *facts)
{
    const size_t count = mp_read_array(reader, 6);
    const size_t key_at = count == 3 ? 2 : 4;

    facts->time_s = mp_read_uint(reader, UINT64_MAX);
    mp_read_bin_exact(reader, facts->sign_key, KEY_SIZE);
    for (size_t i = 2; i < count; i++)
        if (i == key_at)
            mp_read_text(reader, facts->key, sizeof facts->key);
        else
            (void)mp_read_raw(reader, VALUE_SIZE_MAX);
}

/* Return NOT_FOUND if there has been no backup. */
static enum status find_last_backup(struct node *node, struct backup_facts *facts)
{
    struct mp_reader reader;
    struct slice value;
    enum status status = store_get_meta(&node->turn->txn, META_LAST_BACKUPS, &value);
    const bool is_list = status == OK;

    if (status == NOT_FOUND)
        status = store_get_meta(&node->turn->txn, META_LAST_BACKUP, &value);
    if (status != OK)
        return status == NOT_FOUND ? find_listed_backup(node, facts) : status;
    mp_reader_init(&reader, value);
    for (size_t left = is_list ? mp_read_array(&reader, 2) : 1; left > 0; left--)
        read_backup_record(&reader, facts);
    return mp_reader_finish(&reader) == OK ? OK : STORE_DAMAGED;
}

/* Keep the newest record, and delete the values that served only to ask for backups. */
enum status upgrade_backup_records(struct node *node)
{
    static const char *const dead[] = { META_LAST_BACKUPS, "attended_backup", "restored_from",
                                        "rolls_saved" };
    struct store_txn *txn = &node->turn->txn;
    struct backup_facts facts = { 0 };
    enum status status = find_last_backup(node, &facts);

    if (status == OK)
        status = last_backup_put(txn, &facts);
    else if (status == NOT_FOUND)
        status = OK;
    for (size_t i = 0; i < COUNT_OF(dead) && status == OK; i++)
        status = store_delete_meta(txn, dead[i]);
    return status;
}

/* --- invitations (hq/invitation.c) -------------------------------------------------------- */

/* Version 4 has 14 values and version 5 has 16, the first of which is the version. */
static enum status convert_invitation(struct store_txn *txn, const uint8_t hash[HASH_SIZE],
                                      struct slice value)
{
    uint8_t bytes[VALUE_SIZE_MAX];
    struct mp_writer writer;
    struct mp_reader reader;

    mp_reader_init(&reader, value);
    const size_t count = mp_read_array(&reader, 18);

    if (count != 14 && count != 16)
        return OK;
    (void)mp_read_uint(&reader, 5);
    mp_writer_init(&writer, bytes, sizeof bytes);
    mp_write_array(&writer, 18);
    mp_write_uint(&writer, 6);
    const enum status status = copy_elements(&writer, &reader, count - 1);

    if (count == 14) {
        mp_write_uint(&writer, 0);     /* created */
        mp_write_bool(&writer, false); /* guessed */
    }
    mp_write_text(&writer, "");    /* region */
    mp_write_bool(&writer, false); /* is_group */
    return status == OK ? store_put_invite(txn, hash, mp_writer_bytes(&writer)) : status;
}

enum status upgrade_invitations(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    uint8_t hash[HASH_SIZE];
    struct slice value;
    enum status status = store_next_invite(txn, NULL, hash, &value);

    while (status == OK && (status = convert_invitation(txn, hash, value)) == OK)
        status = store_next_invite(txn, hash, hash, &value);
    return status == NOT_FOUND ? OK : status;
}

/* --- others ------------------------------------------------------------------------------- */

/* The earliest versions stored no trusted time, but the date of their last daily work. */
enum status upgrade_clock(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    uint64_t trusted_s = 0;
    uint64_t day = 0;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_CLOCK_TRUSTED, &trusted_s)) != OK ||
        (status = store_get_meta_uint(txn, META_LAPSE_DAY, &day)) != OK)
        return status;
    if (trusted_s != 0 || day == 0 || day > DATE_MAX || !today_is_storable(day * DATE_SECONDS))
        return OK;
    return store_put_meta_uint(txn, META_CLOCK_TRUSTED, day * DATE_SECONDS);
}

/* Before version 1.5.0, the report lacked a time, and listed ids that an erasure must not leave
 * behind.  Storing it again drops them. */
enum status upgrade_recovery_report(struct node *node)
{
    struct restored report = restored_get(node);

    if (report.time_s == 0)
        return OK;
    if (report.went_back_s == 0 && (report.missed || report.forgotten))
        report.went_back_s = report.time_s;
    return restored_put(node, report);
}

/* Note when the node has left the versions before 1.2.0, if it has ever run one. */
enum status upgrade_time(struct node *node)
{
    struct store_txn *txn = &node->turn->txn;
    uint64_t noted = 0;
    uint64_t boot = 0;
    enum status status;

    if ((status = store_get_meta_uint(txn, META_UPGRADED, &noted)) != OK ||
        (status = store_get_meta_uint(txn, META_BOOT, &boot)) != OK || noted != 0 || boot == 0)
        return status;
    return store_put_meta_uint(txn, META_UPGRADED, 1 + clock_wall_s());
}
