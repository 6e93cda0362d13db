/* SPDX-License-Identifier: MPL-2.0 */
/* token_use.h - Record attempts to use an invitation token a second time, with different keys.
 *
 * Such a token has probably leaked.  enrol.c records each case at headquarters, and the status
 * alarms show it to the operator for a week (R16.6). */
#ifndef CHAPTERD_HQ_TOKEN_USE_H
#define CHAPTERD_HQ_TOKEN_USE_H

#include "proto/head.h"

struct node;

#define TOKEN_USES_TOLD ORIGINS_MAX /* one case for each chapter */

struct token_use {
    char code[CODE_SIZE];
    uint8_t first_key[KEY_SIZE]; /* connection keys, as `chapterd join` prints them */
    uint8_t other_key[KEY_SIZE];
    uint64_t time; /* seconds since 1970 */
};

/* Record that the token of chapter `code` was presented again with another key. */
void token_use_note(struct node *node, const char *code, const uint8_t first_key[KEY_SIZE],
                    const uint8_t other_key[KEY_SIZE]);
/* Get the cases from the last week, and return their number. */
size_t token_use_told(struct node *node, struct token_use out_uses[TOKEN_USES_TOLD]);

#endif
