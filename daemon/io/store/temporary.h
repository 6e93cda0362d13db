/* SPDX-License-Identifier: MPL-2.0 */
/* temporary.h - Manage the temporary directories in which new stores are prepared.
 *
 * create.c, compact.c and install.c complete a store there before they rename it, so a crash
 * never leaves a partial store under the real name. */
#ifndef CHAPTERD_STORE_TEMPORARY_H
#define CHAPTERD_STORE_TEMPORARY_H

#include "daemon/io/store.h"

#include <limits.h>

#define TEMPORARY_NAME "db.tmp-" /* followed by six random characters */
/* Create a temporary directory in `dir`, after removing any that a crash left behind. */
enum status temporary_make(const char *dir, char out_path[PATH_MAX]) MUST_CHECK;
enum status temporary_remove(const char *dir); /* removes all of them */

#endif
