/* SPDX-License-Identifier: MPL-2.0 */
/* currency.h - Validate three-letter currency codes.
 *
 * The daemon checks a code when an operator enters it.  It never checks a stored or received
 * record, because another version may know other codes. */
#ifndef CHAPTERD_PROTO_CURRENCY_H
#define CHAPTERD_PROTO_CURRENCY_H

#include "proto/base/mp.h"

bool currency_valid(struct slice code); /* requires upper case */

#endif
