/* SPDX-License-Identifier: MPL-2.0 */
/* confirmations.h - Write into a reply which nodes and databases have confirmed a purge.
 *
 * The replies to "members.erase" and "chapters.dissolve" share these keys. */
#ifndef CHAPTERD_CONTROL_PRIVACY_CONFIRMATIONS_H
#define CHAPTERD_CONTROL_PRIVACY_CONFIRMATIONS_H

#include "daemon/erasure/progress.h"
#include "proto/base/mp.h"

/* Write a key and one of the report's lists of nodes. */
void confirmations_write_codes(struct mp_writer *writer, const char *key,
                               const char (*codes)[CODE_SIZE], size_t count);
/* Write the key "databases". */
void confirmations_write_databases(struct mp_writer *writer, const struct erase_report *report);

#endif
