/* SPDX-License-Identifier: MPL-2.0 */
/* money.h - amounts as people write them, and as whole numbers of a currency's smallest
 * unit. */
#ifndef CHAPTERCTL_MONEY_H
#define CHAPTERCTL_MONEY_H

#include <stdbool.h>
#include <stdint.h>

#define MONEY_TEXT_SIZE 48
#define MONEY_CURRENCY_SIZE 4

/* Three letters, as capitals.  No list is asked: currencies come faster than releases. */
bool money_currency(const char *text, char out[MONEY_CURRENCY_SIZE]);
/* "1250", "-12.5"; with no more decimals than the currency (ISO 4217) has, and no grouping. */
bool money_parse(const char *text, const char *currency, int64_t *out_amount);
/* "1250.00"; returns out. */
const char *money_format(int64_t amount, const char *currency, char out[MONEY_TEXT_SIZE]);

#endif
