/* SPDX-License-Identifier: MPL-2.0 */
/* amounts.h - Tell a plain amount from one with a remark.
 *
 * "25", "€ 25,00" and "25 CHF" are plain.  "25 refunded" is not understood, because its word
 * may reverse it.  Every kind of column about payments reads its cells with this module. */
#ifndef CHAPTERCTL_AMOUNTS_H
#define CHAPTERCTL_AMOUNTS_H

#include "client/import/interpret/distinct.h"

#define AMOUNTS_SIZE_MAX 20 /* a longer cell is a remark, which may contain an amount */

enum amount { AMOUNT_NONE, AMOUNT_NOTHING, AMOUNT_POSITIVE };
/* Judge the first number of a cell, whatever else the cell says. */
enum amount amounts_read(struct slice cell);

/* Return a key for the letters that a column writes with its numbers, such as "zł" or "Inv".
 * Return 0 if it has none. */
uint64_t amounts_unit(const struct distinct *values);
/* Check for a number with more than a currency or the column's unit.  A date is none. */
bool amounts_has_remark(struct slice cell, uint64_t unit);
/* Check whether most cells look like fees, rather than ages or postcodes. */
bool amounts_seem_fees(const struct distinct *values);

#endif
