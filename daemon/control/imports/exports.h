/* SPDX-License-Identifier: MPL-2.0 */
/* exports.h - Handle "export.made" and "export.imported", for exports that do not hold their
 * time.
 *
 * A value that was typed into such an export must not overwrite a later edit.  Nothing shows
 * which export a file is, so the import assumes the oldest one that may still be out. */
#ifndef CHAPTERD_CONTROL_IMPORTS_EXPORTS_H
#define CHAPTERD_CONTROL_IMPORTS_EXPORTS_H

#include "daemon/io/store.h"

/* Get the time of that export, or 0 if there has never been one. */
enum status exports_since_ms(struct store_txn *txn, uint64_t *out_ms) MUST_CHECK;

#endif
