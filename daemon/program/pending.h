/* SPDX-License-Identifier: MPL-2.0 */
/* pending.h - Keep the invitation token of an unfinished join on disk.
 *
 * `chapterd join` saves the token in DIR/keys before it contacts headquarters, and removes it
 * on success.  An interrupted join can therefore continue without being given the token
 * again. */
#ifndef CHAPTERD_PENDING_H
#define CHAPTERD_PENDING_H

#include "proto/token.h"

#define PENDING_NAME "keys/token" /* in DIR */

/* Read the saved token.  Returns NOT_FOUND if no join is in progress. */
enum status pending_load(const char *dir, char out_text[TOKEN_SIZE_MAX]) MUST_CHECK;
enum status pending_store(const char *dir, const char *text) MUST_CHECK;
/* Check whether the unfinished join was given --preset minimal. */
bool pending_is_minimal(const char *dir);
enum status pending_store_preset(const char *dir, bool minimal) MUST_CHECK;
void pending_remove(const char *dir);

#endif
