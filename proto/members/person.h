/* SPDX-License-Identifier: MPL-2.0 */
/* person.h - Tell whether two details describe the same person, and who has unsubscribed.
 *
 * The daemon and its clients share these rules.  Each caller decides how many details must
 * agree.  The keys differ between processes and are never stored.  The functions for names and
 * phone numbers are not thread-safe. */
#ifndef CHAPTERD_PROTO_PERSON_H
#define CHAPTERD_PROTO_PERSON_H

#include "proto/base/text_key.h"

/* Check whether two names differ only in the order of their words, in spaces or in spelling
 * (proto/base/spelling.h).  "Jörg Müller" is the same name as "MUELLER, Joerg". */
bool person_same_name(struct slice a, struct slice b);
/* Hash a name, so that all its spellings get one key, which is never 0.  Different names can
 * share a key, so confirm a match with person_same_name(). */
uint64_t person_name_key(struct slice name);
/* Hash an e-mail address, ignoring case.  Return false only if memory runs out. */
bool person_address_key(struct slice address, uint64_t *out_key) MUST_CHECK;
/* Hash a member number, in which case and leading zeros matter. */
struct text_key person_number_key(struct slice number);
/* Hash the last digits of a phone number.  Return 0 if it is too short to identify anyone. */
uint64_t person_phone_key(struct slice phone);

/* Check whether this value of the field "mail" is an unsubscription. */
bool mail_is_refused(struct slice mail);

#endif
