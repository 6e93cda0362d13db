/* SPDX-License-Identifier: MPL-2.0 */
/* mailbox.h - Recognize e-mail addresses that are spellings of one mailbox.
 *
 * The rule is that of proto/members/person.h, which ignores case, surrounding white space and
 * Unicode normalization.  In addition, an international domain name equals its ASCII form.  The
 * export of voters uses this module to send each mailbox one ballot. */
#ifndef CHAPTERCTL_MAILBOX_H
#define CHAPTERCTL_MAILBOX_H

#include "proto/base/mp.h"

#define MAILBOX_SIZE 1280 /* an address of up to 1,023 bytes, with room for any domain */

/* Write an address without surrounding space, and with its domain in ASCII if it is a valid
 * name.  Return INVALID if it is too long or has no "@", or NO_MEMORY. */
enum status mailbox_in_ascii(struct slice address, char out[MAILBOX_SIZE]) MUST_CHECK;
/* Hash an address, which must be valid UTF-8.  Returns false only if memory runs out. */
bool mailbox_key(struct slice address, uint64_t *out_key) MUST_CHECK;

#endif
