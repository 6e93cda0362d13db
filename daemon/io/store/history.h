/* SPDX-License-Identifier: MPL-2.0 */
/* history.h - Finish a turn's writes to the audit trail.  txn.c calls this before a commit. */
#ifndef CHAPTERD_STORE_HISTORY_H
#define CHAPTERD_STORE_HISTORY_H

#include "daemon/io/store.h"

/* Write the range that store_append_addition() is filling, if there is one. */
enum status history_end_range(struct store_txn *txn) MUST_CHECK;

#endif
