/* SPDX-License-Identifier: MPL-2.0 */
/* status.h - Convert LMDB's return codes to enum status.
 *
 * The files in io/store/ pass the results of their LMDB calls through these functions. */
#ifndef CHAPTERD_STORE_STATUS_H
#define CHAPTERD_STORE_STATUS_H

#include "daemon/io/store.h"

/* Convert an LMDB code or an errno, since LMDB returns both. */
enum status status_of_lmdb(int code) MUST_CHECK;
/* Convert the result of a write. LMDB reports both a full disk and a failing disk as EIO, and
 * this tells them apart as NO_SPACE and IO. */
enum status status_of_write(struct store *store, int code) MUST_CHECK;
/* Check with a test write whether the data file can grow by 1 MiB. */
bool status_file_can_grow(struct store *store);

#endif
