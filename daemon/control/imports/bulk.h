/* SPDX-License-Identifier: MPL-2.0 */
/* bulk.h - Share the steps of the commands that act on a list of members.
 *
 * Such a command takes the argument "ids", and gives a result for each id.  With the argument
 * "bulk", its changes are recorded as part of a bulk change, which can be undone in one step
 * (members/imports.h). */
#ifndef CHAPTERD_CONTROL_IMPORTS_BULK_H
#define CHAPTERD_CONTROL_IMPORTS_BULK_H

#include "daemon/control/request.h"
#include "daemon/members/imports.h"
#include "daemon/members/later_removals.h"

struct bulk_ids {
    struct mp_reader reader;
    size_t left;
};

/* Check the argument "ids", and begin to read it. */
enum status bulk_ids_open(struct request *request, struct bulk_ids *out_ids) MUST_CHECK;
/* Read the next id.  ids->left must not be 0. */
void bulk_ids_next(struct bulk_ids *ids, uint8_t out_id[ID_SIZE]);

struct bulk {
    struct import record; /* its number is 0 if the request names no bulk change */
    char who[IMPORT_WHO_SIZE];
};

/* A restored node gives out again the numbers that were used after its backup.  Check by the
 * argument "time" that the client means the import or bulk change that has the number now. */
enum status bulk_check_time(struct request *request, const struct import *record) MUST_CHECK;
/* Read the bulk change that the argument "bulk" names, or set the request's error. */
enum status bulk_get(struct request *request, struct import *out_record) MUST_CHECK;
/* Check that the node may write, and that the bulk change, if the request names one, was begun
 * with this action and subject.  An edit's subject is only a label.  If the bulk change can no
 * longer be undone, the changes go unrecorded. */
enum status bulk_open(struct request *request, enum bulk_action action, struct slice subject,
                      struct bulk *out_bulk) MUST_CHECK;
/* Return the record to pass to imports_apply(), which may be NULL. */
struct import *bulk_record(struct bulk *bulk);
/* Store the record after the request's changes. */
enum status bulk_close(struct request *request, const struct bulk *bulk) MUST_CHECK;

/* Put the last version of a current or removed member in out_entry->before. */
enum status bulk_last_version(struct node *node, struct store_txn *txn,
                              struct later_removals *removals, const uint8_t id[ID_SIZE],
                              struct history_entry *out_entry) MUST_CHECK;
/* Write the key "name", which is nil unless this chapter has the member. */
void bulk_write_name(struct node *node, struct mp_writer *writer, const uint8_t id[ID_SIZE]);
/* Write the result for a member who could not be changed. */
void bulk_write_failure(struct node *node, struct mp_writer *writer, const uint8_t id[ID_SIZE],
                        struct refusal refusal, enum status status, const char *error);
/* Do the same for a write that was refused. */
void bulk_write_refusal(struct node *node, struct mp_writer *writer, const uint8_t id[ID_SIZE],
                        const struct write_result *result);

#endif
