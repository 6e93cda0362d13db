/* SPDX-License-Identifier: MPL-2.0 */
/* check.h - Check the structure of an LMDB data file before LMDB reads it.
 *
 * LMDB trusts its pages, so a missing, zeroed or misplaced page can crash the process or
 * corrupt more data. open.c runs this check whenever it opens a store, and map.c runs it after
 * a segmentation fault. */
#ifndef CHAPTERD_STORE_CHECK_H
#define CHAPTERD_STORE_CHECK_H

#include "chapterd/status.h"

#include <stdbool.h>

/* Read and check every page that is in use. Return STORE_DAMAGED for a bad page, or IO if the
 * disk cannot read one. A file in another version of LMDB's format is not checked. */
enum status check_pages(int fd) MUST_CHECK;
/* Check whether the file was written on a system with another word size, which changes the page
 * layout. */
bool check_is_foreign(int fd);

#endif
