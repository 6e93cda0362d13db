/* SPDX-License-Identifier: MPL-2.0 */
/* key_file.h - Read the secret backup key that the option --identity names.
 *
 * restore.c calls this before it drops its privileges. */
#ifndef CHAPTERD_PROGRAM_KEY_FILE_H
#define CHAPTERD_PROGRAM_KEY_FILE_H

#include "proto/base/age_key.h"

/* Read the file, or standard input for "-".  If it has no key, print why and return false. */
bool key_file_read(const char *path, struct age_identities *out_keys) MUST_CHECK;
void key_file_wipe(struct age_identities *keys);

#endif
