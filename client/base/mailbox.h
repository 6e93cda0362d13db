/* SPDX-License-Identifier: MPL-2.0 */
/* mailbox.h - Recognize e-mail addresses that are spellings of one mailbox.
 *
 * The rule is that of proto/members/person.h, which ignores case, surrounding white space and
 * Unicode normalization.  In addition, an international domain name equals its ASCII form.  The
 * export of voters uses this module to send each mailbox one ballot. */
#ifndef CHAPTERCTL_MAILBOX_H
#define CHAPTERCTL_MAILBOX_H

#include "proto/base/mp.h"

/* Hash an address, which must be valid UTF-8.  Returns false only if memory runs out. */
bool mailbox_key(struct slice address, uint64_t *out_key) MUST_CHECK;

#endif
