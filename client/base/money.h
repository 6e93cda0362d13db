/* SPDX-License-Identifier: MPL-2.0 */
/* money.h - Convert amounts of money between text and integers.
 *
 * The daemon stores an amount as a whole number of the currency's smallest unit, such as cents.
 * The commands for dues and income, and the web UI, use this module to parse and print
 * amounts. */
#ifndef CHAPTERCTL_MONEY_H
#define CHAPTERCTL_MONEY_H

#include <stdbool.h>
#include <stdint.h>

#define MONEY_TEXT_SIZE 48
#define MONEY_CURRENCY_SIZE 4

/* Check that text is three letters, and copy it in upper case.  The daemon checks it against
 * ISO 4217. */
bool money_currency(const char *text, char out[MONEY_CURRENCY_SIZE]);
/* Parse an amount such as "1250", "-12.5", "12,50", "25.000.000" or "1 250,50".  Return false
 * if it has more decimals than ISO 4217 gives the currency.  An ambiguous amount is accepted
 * only if it has a point and the currency has enough decimals. */
bool money_parse(const char *text, const char *currency, int64_t *out_amount);
/* Check whether the only separator could mark thousands or decimals, as in "1.250". */
bool money_is_ambiguous(const char *text);
/* Format an amount, such as "1250.00", and return out. */
const char *money_format(int64_t amount, const char *currency, char out[MONEY_TEXT_SIZE]);

#endif
